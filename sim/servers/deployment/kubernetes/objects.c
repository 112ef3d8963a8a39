/* Lists the objects of all files, as `kubectl apply` would create them.
 *
 * Eight kinds are read. Any other is named in a note, unless its API group cannot have it: a misspelt Service would
 * otherwise look like a cluster whose members cannot find each other. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/inside.h"

#include <errno.h>

#define RENDER "render it first, as with: helm template NAME CHART > manifest.yaml"

enum { OBJECTS_MAX = 1000 };

static const struct {
    const char *version;
    const char *read;
    const char *others;
} groups[] = {
    {"v1", "Service ConfigMap Secret PersistentVolumeClaim ServiceAccount",
     "Pod PodTemplate ReplicationController Namespace Node Endpoints PersistentVolume "
     "LimitRange ResourceQuota Event Binding"},
    {"apps/v1", "StatefulSet", "Deployment DaemonSet ReplicaSet ControllerRevision"},
    {"policy/v1", "PodDisruptionBudget", "Eviction"},
    {"networking.k8s.io/v1", "NetworkPolicy", "Ingress IngressClass IPAddress ServiceCIDR"},
};

struct loading {
    struct kubernetes_manifest *manifest;
    struct kubernetes_object **end;
    uint32_t count;
    const struct yaml_node *workload; /* The first that is no StatefulSet. */
};

/* --- files --- */

/* Returns NULL after an error. */
static const struct yaml_node *try_parsing(struct compose_reader *reader, const char *bytes, size_t size,
                                           uint32_t first_line)
{
    if (setjmp(reader->failure) != 0) {
        return NULL;
    }
    return compose_parse_documents(reader, bytes, size, first_line);
}

/* A template is rarely valid YAML, and the parser's complaint would not say why. Valid text may have braces too. */
static void refuse_template(struct compose_reader *reader, const char *text, uint32_t line)
{
    for (const char *at = text; *at != '\0'; line++) {
        size_t size = strcspn(at, "\n");
        const char *braces = memmem(at, size, "{{", 2);
        if (braces && strcspn(at, "#\"'") > (size_t)(braces - at)) {
            compose_refuse(reader, line, "found {{, so this may be a template; " RENDER);
            return;
        }
        at += size + (at[size] == '\n');
    }
}

/* Returns NULL after an error. `text` receives the file's text. */
static const struct yaml_node *parse_file(struct compose_reader *reader, const char *path, const char **text)
{
    uint32_t start = compose_add_source(reader, 0, (struct compose_source){.path = path})
                     << COMPOSE_LINE_BITS;
    *text = compose_read_file(reader, path);
    if (!*text) {
        compose_fail(reader, start, "%s", strerror(errno));
    }
    jmp_buf outer;
    memcpy(outer, reader->failure, sizeof outer);
    const struct yaml_node *documents = try_parsing(reader, *text, strlen(*text), start + 1);
    memcpy(reader->failure, outer, sizeof outer);
    if (!documents) {
        refuse_template(reader, *text, start + 1);
    }
    return documents;
}

static json_t *look_for_objects(struct compose_reader *reader, const void *context)
{
    bool *is_found = *(bool *const *)context;
    const char *text;
    compose_find_folder(reader);
    const struct yaml_node *documents = parse_file(reader, reader->path, &text);
    if (!documents) {
        *is_found = strncmp(text, "apiVersion:", strlen("apiVersion:")) == 0 ||
                    strstr(text, "\napiVersion:") || strstr(text, "\nkind:") ||
                    strstr(text, "\"apiVersion\":");
    }
    for (const struct yaml_item *item = documents ? documents->items : NULL; item; item = item->next) {
        *is_found |= yaml_get(item->value, "apiVersion") || yaml_get(item->value, "kind");
    }
    return json_null();
}

bool kubernetes_is_manifest(const char *paths)
{
    char ignored[COMPOSE_ERROR_MAX]; /* Either reader meets the same error. */
    bool is_found = false;
    bool *result = &is_found;
    (void)compose_run(&(struct compose_options){.path = paths}, look_for_objects, &result, ignored);
    return is_found;
}

/* --- objects --- */

/* Kubernetes' own groups have no dot, unless they end in k8s.io. Others may reuse a kind's name. */
static bool is_read(struct compose_reader *reader, const struct yaml_node *node, const char *version,
                    const char *kind)
{
    for (size_t i = 0; i < sizeof groups / sizeof groups[0]; i++) {
        bool is_in_group = strcmp(version, groups[i].version) == 0;
        if (compose_is_among(kind, groups[i].read) && (is_in_group || !strchr(version, '.'))) {
            if (!is_in_group) {
                compose_refuse(reader, kubernetes_line(node, "apiVersion"),
                               "apiVersion: current Kubernetes has no %s in %.60s; use %s", kind, version,
                               groups[i].version);
            }
            return true;
        }
    }
    for (size_t i = 0; i < sizeof groups / sizeof groups[0]; i++) {
        if (strcmp(version, groups[i].version) == 0 && !compose_is_among(kind, groups[i].others)) {
            compose_refuse(reader, kubernetes_line(node, "kind"),
                           "kind: %s has no \"%.60s\"; check its spelling and the apiVersion", version, kind);
        }
    }
    return false;
}

static void note_other(struct loading *loading, const struct yaml_node *node, const char *kind)
{
    struct compose_reader *reader = loading->manifest->reader;
    const struct yaml_node *metadata = yaml_get(node, "metadata");
    uint32_t line = kubernetes_line(node, "kind");
    loading->manifest->has_role |= compose_is_among(kind, "RoleBinding ClusterRoleBinding");
    if (!compose_is_among(kind, "Pod Deployment DaemonSet ReplicaSet ReplicationController Job CronJob")) {
        compose_note(reader, line, "objects that have no effect in the simulation",
                     compose_format(reader, "%.60s", kind));
        return;
    }
    const char *subject = compose_format(reader, "%s %.100s", kind, kubernetes_text(metadata, "name", ""));
    if (yaml_get(yaml_get(metadata, "annotations"), "helm.sh/hook")) {
        compose_note(reader, line, "Helm's hooks, which do not run", subject);
        return;
    }
    compose_note(reader, line, "not run, as only the pods of StatefulSets are", subject);
    struct yaml_item *item = compose_allocate(reader, sizeof *item);
    *item = (struct yaml_item){.next = loading->manifest->other_workloads, .value = node};
    loading->manifest->other_workloads = item;
    if (!loading->workload) {
        loading->workload = node;
    }
}

static void add_document(struct loading *loading, const struct yaml_node *node)
{
    struct compose_reader *reader = loading->manifest->reader;
    const char *version = kubernetes_text(node, "apiVersion", NULL);
    const char *kind = kubernetes_text(node, "kind", NULL);
    if (node->kind == YAML_NULL || (node->kind == YAML_MAP && !node->items)) {
        return;
    }
    if (version && !kind && yaml_get(node, "name") && yaml_get(node, "version")) {
        compose_refuse(reader, node->line, "found the description of a Helm chart; " RENDER);
    } else if (!version || !kind) {
        compose_refuse(
            reader, node->line,
            "found a document without %s; each must be a Kubernetes object, so add that or remove it",
            version ? "kind" : "apiVersion");
    } else if (strcmp(kind, "Kustomization") == 0) {
        compose_refuse(
            reader, node->line,
            "found a Kustomization; render it first, with: kubectl kustomize FOLDER > manifest.yaml");
    } else if (strlen(kind) >= 4 && strcmp(kind + strlen(kind) - 4, "List") == 0 &&
               yaml_list(node, "items")) {
        for (const struct yaml_item *item = yaml_list(node, "items"); item; item = item->next) {
            add_document(loading, item->value);
        }
    } else if (strcmp(kind, "List") == 0) {
        compose_note(reader, node->line, "lists without items", kind);
    } else if (!is_read(reader, node, version, kind)) {
        note_other(loading, node, kind);
    } else if (++loading->count > OBJECTS_MAX) {
        compose_fail(reader, node->line, "found more than %d objects, which is the limit", OBJECTS_MAX);
    } else {
        const struct yaml_node *metadata = yaml_get(node, "metadata");
        struct kubernetes_object *object = compose_allocate(reader, sizeof *object);
        kubernetes_check_fields(reader, node, kind);
        *object = (struct kubernetes_object){.kind = kind,
                                             .name = kubernetes_required(reader, metadata ? metadata : node,
                                                                         "name", "metadata"),
                                             .space = kubernetes_text(metadata, "namespace", NULL),
                                             .node = node,
                                             .spec = yaml_get(node, "spec")};
        kubernetes_validate(reader, object);
        *loading->end = object;
        loading->end = &object->next;
    }
}

/* --- namespaces --- */

/* The namespace in the first SERVICE.NAMESPACE.svc of any text in the tree, or NULL. */
static const char *find_mention(struct compose_reader *reader, const struct yaml_node *node,
                                const char *prefix)
{
    for (const char *at = yaml_text_of(node); (at = strstr(at, prefix));) {
        at += strlen(prefix);
        size_t size = strspn(at, "abcdefghijklmnopqrstuvwxyz0123456789-");
        if (size > 0 && strncmp(at + size, ".svc", 4) == 0) {
            return compose_format(reader, "%.*s", (int)size, at);
        }
    }
    const char *found = NULL;
    for (const struct yaml_item *item = node->items; item && !found; item = item->next) {
        found = find_mention(reader, item->value, prefix);
    }
    return found;
}

/* Objects without a namespace get the one of kubectl's command line, which is unknown here. Charts write it into some
 * objects, or only into their peers' names. */
static const char *guess_namespace(const struct kubernetes_manifest *manifest,
                                   const struct kubernetes_object *set)
{
    struct compose_reader *reader = manifest->reader;
    const char *service = kubernetes_text(set->spec, "serviceName", NULL);
    const char *space = set->space;
    for (const struct kubernetes_object *object = manifest->objects; object && !space;
         object = object->next) {
        space = object->space;
    }
    for (const struct kubernetes_object *object = manifest->objects; object && service && !space;
         object = object->next) {
        if (strcmp(object->kind, "Secret") != 0) {
            space = find_mention(reader, object->node, compose_format(reader, "%s.", service));
        }
    }
    return space ? space : "default";
}

static void set_namespaces(const struct kubernetes_manifest *manifest, const struct kubernetes_object *set)
{
    struct compose_reader *reader = manifest->reader;
    const char *space = guess_namespace(manifest, set);
    for (struct kubernetes_object *object = manifest->objects; object; object = object->next) {
        if (!object->space && strcmp(space, "default") != 0) {
            compose_note(reader, object->node->line,
                         "objects without a namespace are taken to be in the one that the manifest mentions",
                         space);
        }
        object->space = object->space ? object->space : space;
    }
}

static bool is_named(const struct kubernetes_object *object, const char *kind, const char *space,
                     const char *name)
{
    return strcmp(object->name, name) == 0 && strcmp(object->kind, kind) == 0 &&
           strcmp(object->space, space) == 0;
}

static void drop_replaced(struct kubernetes_manifest *manifest)
{
    for (struct kubernetes_object **link = &manifest->objects; *link;) {
        const struct kubernetes_object *object = *link;
        const struct kubernetes_object *later = object->next;
        while (later && !is_named(later, object->kind, object->space, object->name)) {
            later = later->next;
        }
        if (later) {
            compose_note(manifest->reader, later->node->line, "repeated objects, of which the last counts",
                         compose_format(manifest->reader, "%s %.100s", later->kind, later->name));
            *link = object->next;
        } else {
            link = &(*link)->next;
        }
    }
}

static _Noreturn void refuse_without_set(const struct loading *loading)
{
    struct compose_reader *reader = loading->manifest->reader;
    const char *kind = kubernetes_text(loading->workload, "kind", NULL);
    if (!kind) {
        compose_fail(reader, COMPOSE_MAIN_SOURCE << COMPOSE_LINE_BITS | 1,
                     "found no StatefulSet; name the file that has it too. For an operator, save what it "
                     "has created: kubectl get statefulset,service,configmap,secret,pdb -o yaml");
    }
    compose_fail(reader, kubernetes_line(loading->workload, "kind"), "found a %s, but no StatefulSet; %s",
                 kind,
                 strcmp(kind, "Pod") == 0
                     ? "pass a static pod of etcd with --server-config"
                     : "only the pods of StatefulSets run, so describe the servers as one");
}

void kubernetes_load(struct kubernetes_manifest *manifest)
{
    struct compose_reader *reader = manifest->reader;
    struct loading loading = {.manifest = manifest, .end = &manifest->objects};
    const char *paths = reader->options->path;
    compose_find_folder(reader);
    do {
        size_t size = compose_first_path_size(paths);
        const char *text;
        const struct yaml_node *documents =
            parse_file(reader, compose_format(reader, "%.*s", (int)size, paths), &text);
        if (!documents) {
            longjmp(reader->failure, 1);
        }
        for (const struct yaml_item *item = documents->items; item; item = item->next) {
            add_document(&loading, item->value);
        }
        paths += size;
    } while (*paths++ == ':');

    const struct kubernetes_object *set = manifest->objects;
    while (set && strcmp(set->kind, "StatefulSet") != 0) {
        set = set->next;
    }
    if (!set) {
        refuse_without_set(&loading);
    }
    set_namespaces(manifest, set);
    drop_replaced(manifest);
}

struct kubernetes_object *kubernetes_find(const struct kubernetes_pod *pod, const char *kind,
                                          const char *name)
{
    struct kubernetes_object *object = pod->manifest->objects;
    while (object && !is_named(object, kind, pod->set->space, name)) {
        object = object->next;
    }
    return object;
}
