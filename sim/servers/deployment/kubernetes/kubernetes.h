/* Reads rendered Kubernetes manifests into the containers of sim/servers/deployment/compose/compose.h, one for each pod of a StatefulSet.
 *
 * The reader does what the API server and the kubelet do before a container starts: it applies defaults, matches
 * selectors, resolves named ports, ConfigMaps and Secrets, and expands $(NAME). What changes over time is left to the run.
 *
 * An object marked @ below has a place: `line`; `file`, unless it is the first file; and `lines`, which gives the line of
 * each field that the manifest spells out, by its name there. A field that has its default is not in `lines`, and a
 * finding then names `line`. Times are in seconds.
 *
 * CONTAINER @ has these keys of compose.h. Its `lines` and `files` also know the keys of a Compose service.
 *
 *   name, hostname, service, replica     the pod's name, twice; the StatefulSet's name; a number from 1
 *   image, entrypoint, command, environment, working_dir, stop_grace_period, read_only, memory, cpus, hosts
 *   user, groups             "UID" or "UID:GID"; fsGroup and supplementalGroups
 *   restart                  "always"; "on-failure" for an init container
 *   networks                 one network, without aliases: a pod's names come from `pod.services`
 *   mounts                   a list of MOUNT
 *   contents                 the files of ConfigMaps, Secrets and the downward API. One that is not text has `hex`
 *                            instead of `text`
 *   notes, member, client, exits, setting_places; and, always empty: names, links, depends_on, post_start, ulimits, excluded
 *
 * It has no `health`, and the image's HEALTHCHECK does not apply. Further keys:
 *
 *   container                its name in the manifest
 *   group                    runAsGroup, if there is no runAsUser
 *   must_not_be_root         runAsNonRoot
 *   probes                   {startup, readiness, liveness}, each a PROBE if given
 *   hooks                    {post_start, pre_stop}, each an ACTION if given
 *   protects_first_process   it has a process namespace of its own
 *   pod                      POD; missing in an init container
 *   cluster                  in the first container only: {domain, services}, as in sim/servers/deployment/description.h
 *
 * POD @ (the template's spec)
 *   name, namespace, ordinal, labels
 *   subdomain                the StatefulSet's serviceName, or "". The pod has a name of its own only under the
 *                            Service that `is_governing`
 *   set @                    {name, replicas, first_ordinal, policy: "OrderedReady" or "Parallel", min_ready,
 *                            update: "RollingUpdate" or "OnDelete", partition}. Its place is that of the spec
 *   init_containers          a list of CONTAINER, in order. Their `name` is the pod's too
 *   sidecars                 a list of {container, image} @, which do not run; a note says so
 *   grace_period, fs_group   the second only if given
 *   trusts_volume_root       fsGroupChangePolicy is OnRootMismatch
 *   ports                    the numbers of its containers' ports, by name
 *   ingress, egress          {name, allowances} @, if a NetworkPolicy isolates it
 *   searches, ndots          for resolv.conf: a list of domains, and a number
 *   services                 those that select the pod: a list of {name, slot, is_headless, is_governing, publishes_unready,
 *                            ports: a list of {name if given, protocol, port, target}} @. The place is that of the spec
 *   budgets                  those that select the pod: a list of {name, expected, desired_healthy, evicts_unready} @.
 *                            `expected` counts the selected pods; percentages are resolved. `evicts_unready` is the
 *                            policy AlwaysAllow. `has_no_limit` marks one that allows no disruption for that reason
 *
 * ACTION @ has a `kind`, and by kind:
 *   exec    command, a list of strings
 *   http    port, path, scheme ("HTTP" or "HTTPS"), headers (an object), and host if it is not the pod's address
 *   tcp     port, and host likewise
 *   sleep   seconds
 * PROBE @ is an ACTION with initial_delay, period, timeout, failure_threshold and success_threshold, and with
 * grace_period if given. Its `lines` cover the probe's fields and its action's, such as `path`.
 *
 * MOUNT @ has type, source, target, read_only, nocopy (always true), mode, uid and gid as in compose.h, and:
 *   volume @                 {name}, with the place of its entry in `volumes` or `volumeClaimTemplates`
 *   lifetime                 "claim": outlasts the pod. The type is volume, and the source the claim's name
 *                            "pod": an emptyDir. The type is volume, and the source POD/VOLUME
 *                            "container": a read-only tmpfs, which `contents` fills
 *   is_memory                an emptyDir with the medium Memory, which a power loss empties
 *   size                     the bytes that a claim requests, or an emptyDir's sizeLimit
 *   sub_path                 a relative path in the volume, if given
 * The containers of a pod share a volume by its source. mode, uid and gid describe the root of a new volume. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_KUBERNETES_KUBERNETES_H
#define SIM_KUBERNETES_KUBERNETES_H

#include "sim/servers/deployment/compose/compose.h"

/* These stand for values that each new pod gets. They may occur anywhere in `environment`, `entrypoint`, `command` and
 * the `text` of `contents`, and the run replaces them. Each starts with U+FDD0, which is reserved for such uses. */
#define KUBERNETES_MARK "\xef\xb7\x90"
#define KUBERNETES_POD_IP KUBERNETES_MARK "podIP"
#define KUBERNETES_POD_UID KUBERNETES_MARK "podUID"

#define KUBERNETES_NODE_PREFIX "node-" /* With the pod's name, that of its node. */

enum {
    KUBERNETES_DOMAIN_BYTES_MAX = 59, /* So that the longest name of a pod fits into 255. */
    KUBERNETES_SERVICES_OF_POD_MAX = 64,
    KUBERNETES_DNS_PORT = 53,
    KUBERNETES_ANY_PEER = -1, /* These two are the peers of an allowance that are no pod. */
    KUBERNETES_NAME_SERVER = -2
};

/* What follows the user in the value of --login. */
const char *kubernetes_login_source(const char *login);
/* Whether that has the form SECRET/KEY. The reader then puts the value into each container's `client`. */
bool kubernetes_is_secret_key(const char *source);

/* Is the first of these files, which are as in compose_options, a manifest rather than a Compose file? */
bool kubernetes_is_manifest(const char *paths);

/* Like compose_read. The options must have no variables or folders. `server` may be NULL; it is the name of the server
 * under test, which helps to tell its container from sidecars. From then on, sim/base/environment.h hides the values of
 * the Secrets. */
json_t *kubernetes_read(const struct compose_options *options, const char *server,
                        char error[COMPOSE_ERROR_MAX]);

#endif
