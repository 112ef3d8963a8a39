/* The fields of the objects that are read, as of Kubernetes 1.34, and what becomes of each.
 *
 * A field that the table lacks, or whose value has another type, is refused, as by the API server's strict validation. A
 * noted field is ignored, and is checked only if the table gives its type.
 * The other files refuse what the simulation cannot honour, because that
 * depends on use: a hostPath that only a sidecar mounts does no harm.
 *
 * A row lists NAME:TYPE, or just NAME for text. A type is another section, [TYPE] for a list, {TYPE} for a map, words with
 * | between them, or one of: count, flag, quantity, either (a count or text), any.
 * scenarios/manual/reference/containers.md summarises it for users. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <assert.h>
#include <strings.h>

#define NODES "ignored, as each pod has a node with one processor to itself"
#define PRIVILEGES "ignored, as all containers have the same privileges and kernel settings"
#define CLUSTER "ignored, as the simulation has no API server, registry or terminal"
#define STORAGE "ignored, as each volume is on its pod's disk"
#define NETWORK "ignored, as the simulation has its own network and name server"
#define CHANGES "ignored, as pods are not scaled, and are updated one at a time"

#define OBJECT "apiVersion kind metadata:metadata status:any "

static const struct row {
    const char *section;
    const char *fields;
    const char *note; /* NULL if they are read. */
} rows[] = {
    {"metadata",
     "name namespace labels:{text} annotations:{text} generateName uid resourceVersion selfLink "
     "generation:any "
     "creationTimestamp deletionTimestamp deletionGracePeriodSeconds:any finalizers:any ownerReferences:any "
     "managedFields:any",
     NULL},
    {"selector", "matchLabels:{text} matchExpressions:[expression]", NULL},
    {"expression", "key operator:In|NotIn|Exists|DoesNotExist values:[text]", NULL},

    {"StatefulSet", OBJECT "spec:set", NULL},
    {"set",
     "replicas:count ordinals:ordinals serviceName podManagementPolicy:OrderedReady|Parallel "
     "selector:selector "
     "updateStrategy:strategy minReadySeconds:count template:template "
     "volumeClaimTemplates:[PersistentVolumeClaim]",
     NULL},
    {"set", "revisionHistoryLimit persistentVolumeClaimRetentionPolicy", CHANGES},
    {"ordinals", "start:count", NULL},
    {"strategy", "type:RollingUpdate|OnDelete rollingUpdate:rolling", NULL},
    {"rolling", "partition:count", NULL},
    {"rolling", "maxUnavailable", CHANGES},
    {"template", "metadata:metadata spec:pod", NULL},

    {"pod",
     "containers:[container] initContainers:[container] volumes:[volume] terminationGracePeriodSeconds:count "
     "securityContext:podSecurity hostAliases:[alias] dnsConfig:dns restartPolicy:Always| "
     "dnsPolicy:ClusterFirst|ClusterFirstWithHostNet|Default|None hostNetwork:flag setHostnameAsFQDN:flag "
     "hostnameOverride readinessGates:any activeDeadlineSeconds:any ephemeralContainers:any "
     "schedulingGates:any serviceAccountName serviceAccount automountServiceAccountToken:flag "
     "enableServiceLinks:flag hostPID:flag shareProcessNamespace:flag",
     NULL},
    {"pod",
     "affinity:affinity tolerations nodeSelector nodeName topologySpreadConstraints priority "
     "priorityClassName "
     "preemptionPolicy schedulerName overhead os runtimeClassName resources resourceClaims",
     NODES},
    {"pod", "imagePullSecrets", CLUSTER},
    {"pod", "hostIPC hostUsers", PRIVILEGES},
    {"pod", "hostname subdomain", "ignored, as a StatefulSet replaces them"},
    {"podSecurity",
     "runAsUser:count runAsGroup:count runAsNonRoot:flag fsGroup:count supplementalGroups:[count] "
     "fsGroupChangePolicy:Always|OnRootMismatch",
     NULL},
    {"podSecurity",
     "supplementalGroupsPolicy sysctls seLinuxOptions seLinuxChangePolicy seccompProfile "
     "appArmorProfile windowsOptions",
     PRIVILEGES},
    {"affinity", "nodeAffinity:any podAffinity:any podAntiAffinity:any", NULL},
    {"alias", "ip hostnames:[text]", NULL},
    {"dns", "searches:[text] options:[pair]", NULL},
    {"dns", "nameservers", NETWORK},
    {"pair", "name value", NULL},

    {"container",
     "name image command:[text] args:[text] workingDir env:[variable] envFrom:[variables] ports:[port] "
     "resources:resources volumeMounts:[mount] volumeDevices:any startupProbe:probe readinessProbe:probe "
     "livenessProbe:probe lifecycle:lifecycle securityContext:security restartPolicy:Always|Never|OnFailure "
     "restartPolicyRules:any terminationMessagePath",
     NULL},
    {"container", "imagePullPolicy:Always|IfNotPresent|Never terminationMessagePolicy stdin stdinOnce tty",
     CLUSTER},
    {"container", "resizePolicy", NODES},
    {"security", "runAsUser:count runAsGroup:count runAsNonRoot:flag readOnlyRootFilesystem:flag", NULL},
    {"security",
     "capabilities privileged allowPrivilegeEscalation procMount seLinuxOptions seccompProfile "
     "appArmorProfile "
     "windowsOptions",
     PRIVILEGES},
    {"port", "name containerPort:count protocol:TCP|UDP|SCTP", NULL},
    {"port", "hostPort hostIP", NETWORK},
    {"resources", "limits:limits", NULL},
    {"resources", "requests:{quantity} claims", NODES},
    {"limits", "cpu:quantity memory:quantity", NULL},
    {"limits", "ephemeral-storage:quantity hugepages-2Mi hugepages-1Gi", NODES},

    {"variable", "name value valueFrom:source", NULL},
    {"source",
     "fieldRef:field resourceFieldRef:resource configMapKeyRef:datum secretKeyRef:datum fileKeyRef:any",
     NULL},
    {"field", "apiVersion fieldPath", NULL},
    {"resource", "containerName resource divisor:quantity", NULL},
    {"datum", "name key optional:flag", NULL},
    {"variables", "prefix configMapRef:reference secretRef:reference", NULL},
    {"reference", "name optional:flag", NULL},

    {"probe",
     "exec:exec httpGet:http tcpSocket:tcp grpc:any initialDelaySeconds:count periodSeconds:count "
     "timeoutSeconds:count successThreshold:count failureThreshold:count terminationGracePeriodSeconds:count",
     NULL},
    {"lifecycle", "postStart:hook preStop:hook", NULL},
    {"lifecycle", "stopSignal", "ignored, as by Kubernetes without the feature gate ContainerStopSignals"},
    {"hook", "exec:exec httpGet:http sleep:sleep tcpSocket:tcp", NULL},
    {"exec", "command:[text]", NULL},
    {"http", "port:either path host scheme:HTTP|HTTPS httpHeaders:[pair]", NULL},
    {"tcp", "port:either host", NULL},
    {"sleep", "seconds:count", NULL},

    {"mount", "name mountPath subPath subPathExpr readOnly:flag", NULL},
    {"mount", "mountPropagation recursiveReadOnly", STORAGE},
    {"volume",
     "name emptyDir:emptyDir persistentVolumeClaim:claimed ephemeral:ephemeral configMap:configMap "
     "secret:secret downwardAPI:downward projected:projected hostPath:any csi:any nfs:any image:any "
     "awsElasticBlockStore:any azureDisk:any azureFile:any cephfs:any cinder:any fc:any flexVolume:any "
     "flocker:any gcePersistentDisk:any gitRepo:any glusterfs:any iscsi:any photonPersistentDisk:any "
     "portworxVolume:any quobyte:any rbd:any scaleIO:any storageos:any vsphereVolume:any",
     NULL},
    {"emptyDir", "medium sizeLimit:quantity", NULL},
    {"claimed", "claimName readOnly:flag", NULL},
    {"ephemeral", "volumeClaimTemplate:PersistentVolumeClaim", NULL},
    {"configMap", "name optional:flag defaultMode:count items:[file]", NULL},
    {"secret", "secretName optional:flag defaultMode:count items:[file]", NULL},
    {"file", "key path mode:count", NULL},
    {"downward", "defaultMode:count items:[downwardFile]", NULL},
    {"downwardFile", "path mode:count fieldRef:field resourceFieldRef:resource", NULL},
    {"projected", "defaultMode:count sources:[projection]", NULL},
    {"projection",
     "configMap:projectedData secret:projectedData downwardAPI:downward serviceAccountToken:any", NULL},
    {"projection", "clusterTrustBundle podCertificate", CLUSTER},
    {"projectedData", "name optional:flag items:[file]", NULL},

    {"PersistentVolumeClaim", OBJECT "spec:claim", NULL},
    {"claim",
     "volumeMode:Filesystem|Block resources:sizes "
     "accessModes:[ReadWriteOnce|ReadWriteOncePod|ReadWriteMany|ReadOnlyMany]",
     NULL},
    {"sizes", "requests:{quantity} limits:{quantity}", NULL},
    {"claim", "storageClassName selector volumeName volumeAttributesClassName", STORAGE},
    {"claim", "dataSource dataSourceRef", "ignored, as every volume starts empty"},

    {"Service", OBJECT "spec:service", NULL},
    {"service",
     "selector:{text} ports:[servicePort] clusterIP clusterIPs:[text] publishNotReadyAddresses:flag "
     "type:ClusterIP|NodePort|LoadBalancer|ExternalName externalName sessionAffinity:None|ClientIP",
     NULL},
    {"service",
     "externalIPs externalTrafficPolicy internalTrafficPolicy trafficDistribution ipFamilies "
     "ipFamilyPolicy sessionAffinityConfig loadBalancerIP loadBalancerClass "
     "loadBalancerSourceRanges allocateLoadBalancerNodePorts healthCheckNodePort",
     NETWORK},
    {"servicePort", "name port:count targetPort:either protocol:TCP|UDP|SCTP", NULL},
    {"servicePort", "nodePort appProtocol", NETWORK},

    {"NetworkPolicy", OBJECT "spec:policy", NULL},
    {"policy", "podSelector:selector policyTypes:[Ingress|Egress] ingress:[ingress] egress:[egress]", NULL},
    {"ingress", "from:[peer] ports:[policyPort]", NULL},
    {"egress", "to:[peer] ports:[policyPort]", NULL},
    {"peer", "podSelector:selector namespaceSelector:selector ipBlock:any", NULL},
    {"policyPort", "port:either endPort:count protocol:TCP|UDP|SCTP", NULL},

    {"ServiceAccount", OBJECT "automountServiceAccountToken:flag secrets:any imagePullSecrets:any", NULL},
    {"ConfigMap", OBJECT "data:{text} binaryData:{text} immutable:flag", NULL},
    {"Secret", OBJECT "data:{text} stringData:{text} type immutable:flag", NULL},

    {"PodDisruptionBudget", OBJECT "spec:budget", NULL},
    {"budget",
     "selector:selector minAvailable:either maxUnavailable:either "
     "unhealthyPodEvictionPolicy:IfHealthyBudget|AlwaysAllow",
     NULL},
};

enum { ROW_COUNT = sizeof rows / sizeof rows[0], WORD_MAX = 64 };

struct field {
    const struct row *row;
    char name[WORD_MAX];
    char type[WORD_MAX];
};

/* Finds the section's first field whose name passes the test. */
static bool find_field(const char *section, const char *key, bool (*test)(const char *name, const char *key),
                       struct field *out)
{
    for (const struct row *row = rows; row < rows + ROW_COUNT; row++) {
        const char *at = strcmp(row->section, section) == 0 ? row->fields : "";
        for (size_t size; *at != '\0'; at += size + (at[size] == ' ')) {
            size_t name_size = strcspn(at, ": ");
            size = strcspn(at, " ");
            assert(name_size < WORD_MAX && size - name_size < WORD_MAX);
            *out = (struct field){.row = row, .type = "text"};
            memcpy(out->name, at, name_size);
            if (name_size < size) {
                memset(out->type, 0, sizeof out->type);
                memcpy(out->type, at + name_size + 1, size - name_size - 1);
            }
            if (test(out->name, key)) {
                return true;
            }
        }
    }
    return false;
}

static bool is_same(const char *name, const char *key)
{
    return strcmp(name, key) == 0;
}

/* They differ only in case, or within two neighbouring letters. */
static bool is_similar(const char *name, const char *key)
{
    size_t name_end = strlen(name);
    size_t key_end = strlen(key);
    size_t start = 0;
    while (start < name_end && strncasecmp(name + start, key + start, 1) == 0) {
        start++;
    }
    while (name_end > start && key_end > start &&
           strncasecmp(name + name_end - 1, key + key_end - 1, 1) == 0) {
        name_end--;
        key_end--;
    }
    return strlen(name) > 3 && name_end - start <= 2 && key_end - start <= 2;
}

static bool is_section(const char *type)
{
    const struct row *row = rows;
    while (row < rows + ROW_COUNT && strcmp(row->section, type) != 0) {
        row++;
    }
    return row < rows + ROW_COUNT;
}

static bool asks_for_nothing(const struct yaml_node *value)
{
    return value->kind == YAML_TEXT ? value->text[0] == '\0' || kubernetes_truth_of(value) == 0
                                    : !value->items;
}

/* Returns what was expected, or NULL. The value is never quoted, since it may be a Secret's. */
static const char *check_scalar(struct compose_reader *reader, const struct yaml_node *node, const char *type)
{
    if (strcmp(type, "flag") == 0) {
        return kubernetes_truth_of(node) < 0 ? "true or false, without quotes" : NULL;
    }
    if (strcmp(type, "quantity") == 0) {
        return kubernetes_quantity_of(node) < 0 ? "a quantity such as 512Mi" : NULL;
    }
    bool is_number = compose_number(reader, node) != NULL;
    if (strcmp(type, "count") == 0 || (strcmp(type, "either") == 0 && is_number)) {
        return kubernetes_count_of(reader, node) < 0 ? "a whole number from 0 to 2147483647, without quotes"
                                                     : NULL;
    }
    if (node->kind != YAML_TEXT) {
        return "text";
    }
    if (is_number || kubernetes_truth_of(node) >= 0) {
        return "text; put the value in quotes";
    }
    if (strstr(node->text, KUBERNETES_MARK)) {
        return "text without the character U+FDD0";
    }
    if (!strchr(type, '|') || node->text[0] == '\0') {
        return NULL;
    }
    char *words = compose_format(reader, "%s", type);
    for (char *bar; (bar = strchr(words, '|'));) {
        *bar = bar[1] != '\0' ? ' ' : '\0';
    }
    return compose_is_among(node->text, words) ? NULL : compose_format(reader, "one of: %s", words);
}

static void check_value(struct compose_reader *reader, const struct yaml_item *item, const char *key,
                        const char *type);

static void check_section(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                          const char *section)
{
    for (const struct yaml_item *item = map->items; item; item = item->next) {
        struct field field;
        if (find_field(section, item->key, is_same, &field)) {
            if (!field.row->note || strcmp(field.type, "text") != 0) {
                check_value(reader, item, item->key, field.type);
            }
            if (field.row->note && !asks_for_nothing(item->value)) {
                compose_note(reader, item->line, field.row->note, item->key);
            }
        } else if (strcmp(section, "limits") == 0 && strchr(item->key, '/')) { /* A device of the node. */
            compose_note(reader, item->line, NODES, item->key);
        } else if (find_field(section, item->key, is_similar, &field)) {
            compose_refuse(reader, item->line, "%.100s: the field \"%.100s\" is unknown; did you mean %s?",
                           key, item->key, field.name);
        } else {
            compose_refuse(
                reader, item->line,
                "%.100s: the field \"%.100s\" is unknown here; check its indentation, or remove it", key,
                item->key);
        }
    }
}

static void check_value(struct compose_reader *reader, const struct yaml_item *item, const char *key,
                        const char *type)
{
    const struct yaml_node *node = item->value;
    const char *expected = NULL;
    if (node->kind == YAML_NULL || strcmp(type, "any") == 0) {
        return;
    }
    if (type[0] == '[' && node->kind != YAML_LIST) {
        expected = "a list";
    } else if ((type[0] == '{' || is_section(type)) && node->kind != YAML_MAP) {
        expected = "a map";
    } else if (type[0] == '[' || type[0] == '{') {
        const char *inner = compose_format(reader, "%.*s", (int)strlen(type) - 2, type + 1);
        for (const struct yaml_item *part = node->items; part; part = part->next) {
            check_value(reader, part, part->key ? part->key : key, inner);
        }
    } else if (is_section(type)) {
        check_section(reader, node, key, type);
    } else {
        expected = check_scalar(reader, node, type);
    }
    if (expected) {
        compose_refuse(reader, item->line, "%.100s: expected %s", key, expected);
    }
}

void kubernetes_check_fields(struct compose_reader *reader, const struct yaml_node *node, const char *kind)
{
    assert(node->kind == YAML_MAP);
    assert(is_section(kind));
    check_section(reader, node, kind, kind);
}
