/* Names the place in the Compose file that can explain a finding.
 *
 * A cause never decides a verdict, and needs evidence from the run: data that a member had is gone when it starts
 * again, or the fault has happened that makes one of its settings matter. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/members/members.h"

#include "sim/base/environment.h"
#include "sim/base/text.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/cause.h"
#include "sim/check/finding/finding.h"
#include "sim/servers/linux/inspect.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/host/mounts.h"
#include "sim/servers/server/kubernetes/network.h"
#include "sim/world/quorums.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* A hook that removes members, lost data and an unusable folder come first, and then a cause for each trigger. */
enum {
    CAUSE_REMOVAL,
    CAUSE_LOSS,
    CAUSE_SHARED,
    CAUSE_READ_ONLY,
    CAUSE_HAZARD,
    CAUSE_COUNT = CAUSE_HAZARD + SERVER_TRIGGER_COUNT
};

enum { STORE_PATH_MAX = sizeof(struct server_store) + 1 };

static void store_path(const struct server_store *store, char out[STORE_PATH_MAX])
{
    (void)snprintf(out, STORE_PATH_MAX, "%s/%s", store->folder, store->part);
}

static void count_name(void *context, const char *name)
{
    *(uint32_t *)context += name[0] != '.';
}

static bool was_removed_by_hook(const struct server_node *node)
{
    const struct service_pod *pod = server_pod_of(node->machine);
    bool is_removed = server_is_removed(node) || node->machine->end == MEMBER_END_REMOVED;
    return pod && pod->has_run_pre_stop && (pod->was_removed || is_removed);
}

void server_member_look_for_data(struct server_node *node, enum server_loss loss)
{
    struct server_container *container = node->container;
    struct service_pod *pod = server_pod_of(node->machine);
    if (pod) {
        pod->was_removed |= was_removed_by_hook(node);
    }
    if (server_pod_is_initialising(node) || (pod && pod->was_removed && loss == SERVER_LOSS_BY_SCRIPT)) {
        return; /* The folder is not mounted yet, or the member must join without its data. */
    }
    for (int i = 0; i < SERVER_STORES_MAX && node->served_hash != 0 && container->loss == SERVER_LOSS_NONE;
         i++) {
        const struct server_store *store = &container->settings.stores[i];
        char path[STORE_PATH_MAX];
        uint32_t count = 0;
        if (store->folder[0] == '\0') {
            continue;
        }
        store_path(store, path);
        (void)linux_inspect_list(node->kernel, path, count_name, &count);
        if (count == 0) {
            container->loss = loss;
            container->lost = *store;
            sim_app_note(node->world, node->machine->number,
                         base_bytes_of("starts without the data that it had"));
        }
    }
}

/* The innermost, or NULL. */
static const struct service_mount *mount_of(const struct server_node *node, const struct server_store *store)
{
    const struct server_service *service = server_service_of(node->machine);
    char path[STORE_PATH_MAX];
    store_path(store, path);
    for (uint32_t i = service->mount_count; i-- > 0;) {
        if (server_path_below(path, service->mounts[i].settings.path)) {
            return &service->mounts[i];
        }
    }
    return NULL;
}

static bool has_key(const struct server_service *service, const char *key)
{
    return deployment_field(&service->spec->place, key) != NULL;
}

static struct server_hazard describe_removal(const struct server_node *node)
{
    if (!was_removed_by_hook(node)) {
        return (struct server_hazard){0};
    }
    return (struct server_hazard){
        .text =
            "preStop removed it from the cluster, and a hook can be interrupted or run on several pods at "
            "once; delete the hook, since a pod that keeps its claim need not leave",
        .object = &deployment_action(server_service_of(node->machine)->spec, "pre_stop")->place};
}

static bool is_volatile(const struct service_mount *mount)
{
    return !mount || mount->settings.kind == LINUX_MOUNT_MEMORY || mount->settings.is_anonymous ||
           mount->source.ends_with_pod;
}

static struct server_hazard describe_volatile_pod(const struct server_node *node,
                                                  const struct server_store *store)
{
    const struct service_mount *mount = mount_of(node, store);
    struct server_hazard cause = {.key = "volumeMounts",
                                  .object = &server_service_of(node->machine)->spec->place};
    const char *fate = "is in none of its volumeMounts, so every restart empties it; mount a claim there";
    if (mount) {
        cause.object = &mount->source.volume;
        cause.key = "emptyDir";
        fate =
            "is on an emptyDir, which ends with its pod; replace that with a claim in volumeClaimTemplates";
    }
    (void)snprintf(cause.text, sizeof cause.text, "its data folder %.90s %s", store->folder, fate);
    return cause;
}

static struct server_hazard describe_loss(const struct server_node *node)
{
    const struct server_service *service = server_service_of(node->machine);
    const struct server_container *container = node->container;
    const struct service_mount *mount = mount_of(node, &container->lost);
    struct server_hazard cause = {.key = "volumes"};
    const char *fate = NULL;
    if (container->loss == SERVER_LOSS_NONE) {
        return cause;
    }
    if (service->pod && container->loss == SERVER_LOSS_WHILE_DOWN && is_volatile(mount)) {
        return describe_volatile_pod(node, &container->lost);
    }
    if (container->loss != SERVER_LOSS_WHILE_DOWN) {
        cause.key = has_key(service, "entrypoint") ? "entrypoint" : "command";
        fate = container->loss == SERVER_LOSS_BY_MOVE ? "is not the one that it had before its restart"
                                                      : "was emptied by its entry script at a restart";
    } else if (!mount) {
        fate = "is on no volume, and was empty after a restart";
    } else if (mount->settings.kind == LINUX_MOUNT_MEMORY) {
        cause.key = has_key(service, "tmpfs") ? "tmpfs" : "volumes";
        fate = "is on a tmpfs, and was empty after a restart";
    } else if (mount->settings.is_anonymous) {
        fate = "is on an anonymous volume, and was empty after a restart";
    } else {
        fate = "was empty after a restart";
    }
    (void)snprintf(cause.text, sizeof cause.text, "its data folder %.100s %s", container->lost.folder, fate);
    return cause;
}

static struct server_hazard describe_sharing(const struct server_node *node)
{
    const struct server_store *store = &node->container->settings.stores[0];
    const struct service_mount *mount = mount_of(node, store);
    struct server_hazard cause = {.key = "volumes"};
    if (!mount || mount->settings.kind != LINUX_MOUNT_SHARED) {
        return cause;
    }
    for (uint32_t number = 1; number <= node->world->member_count; number++) {
        const struct server_node *other = node->world->machines[number]->target_state;
        const struct service_mount *its = mount_of(other, store);
        if (other != node && its && its->settings.kind == LINUX_MOUNT_SHARED &&
            its->share_slot == mount->share_slot &&
            strcmp(other->container->settings.stores[0].folder, store->folder) == 0) {
            (void)snprintf(cause.text, sizeof cause.text,
                           "its data folder %.100s is also another member's, on the same volume",
                           store->folder);
        }
    }
    return cause;
}

/* A member that has served has found a way to write, for example through a link. */
static struct server_hazard describe_read_only(const struct server_node *node)
{
    const struct server_service *service = server_service_of(node->machine);
    const struct server_store *stores = node->container->settings.stores;
    struct server_hazard cause = {0};
    if (node->served_hash != 0 || !node->container->has_seen[SERVER_AFTER_START]) {
        return cause;
    }
    for (int i = 0; i < SERVER_STORES_MAX && stores[i].folder[0] != '\0' && !cause.key; i++) {
        const struct service_mount *mount = mount_of(node, &stores[i]);
        if (mount && mount->settings.is_read_only) {
            cause.object = &mount->source.place;
            cause.key = "readOnly";
            (void)snprintf(cause.text, sizeof cause.text, "its data folder %.100s is mounted read-only; %s",
                           stores[i].folder,
                           service->pod ? "mount a claim there, without readOnly"
                                        : "remove :ro or read_only");
        } else if (!mount && service->spec->is_read_only) {
            cause.key = "read_only";
            (void)snprintf(
                cause.text, sizeof cause.text,
                "its data folder %.100s is on no volume, and %s forbids writing there; mount one above it",
                stores[i].folder, service->pod ? "readOnlyRootFilesystem" : "read_only");
        }
    }
    return cause;
}

/* Whether there are several clusters, and the member's has no quorum of the members. */
static bool is_split_off(const struct server_node *node)
{
    const struct sim_world *world = node->world;
    uint64_t own = node->machine->as_member.cluster_id;
    uint64_t same = 0;
    bool has_other = false;
    for (uint32_t number = 1; number <= world->member_count; number++) {
        uint64_t id = world->machines[number]->as_member.cluster_id;
        same |= (uint64_t)(id == own) << (number - 1);
        has_other |= id != 0 && id != own;
    }
    return own != 0 && has_other && !sim_can_serve_among_all(world, same);
}

static bool has_happened(const struct server_node *node, int trigger, const struct check_finding *finding)
{
    if (trigger == SERVER_AFTER_SPLIT) {
        return is_split_off(node);
    }
    /* This checker reports what a power loss would lose, without waiting for one. */
    bool lacks_sync =
        finding && finding->checker == CHECK_PERSISTED && finding->machine == node->machine->number;
    return node->container->has_seen[trigger] || (trigger == SERVER_AFTER_POWER_LOSS && lacks_sync);
}

/* `finding` may be NULL. */
static struct server_hazard cause_of(const struct server_node *node, int kind,
                                     const struct check_finding *finding)
{
    if (kind == CAUSE_REMOVAL) {
        return describe_removal(node);
    }
    if (kind == CAUSE_LOSS) {
        return describe_loss(node);
    }
    if (kind == CAUSE_SHARED) {
        return describe_sharing(node);
    }
    if (kind == CAUSE_READ_ONLY) {
        return describe_read_only(node);
    }
    int trigger = kind - CAUSE_HAZARD;
    return has_happened(node, trigger, finding) ? node->container->settings.hazards[trigger]
                                                : (struct server_hazard){0};
}

static void append_name(char *list, size_t capacity, const char *lead, const struct sim_machine *machine)
{
    size_t used = strlen(list);
    (void)snprintf(list + used, capacity - used, "%s%s", used > 0 ? ", " : lead,
                   server_service_name(server_service_of(machine), 0));
}

static const char *place_of(const struct server_node *node, const struct server_hazard *cause,
                            char buffer[SERVICE_PLACE_MAX])
{
    const struct server_service *service = server_service_of(node->machine);
    const struct deployment_place *setting = deployment_field(&service->spec->settings, cause->setting);
    if (setting || cause->object) {
        return service_short_place_of(node, setting ? setting : cause->object, cause->key, buffer);
    }
    bool is_imported =
        cause->setting[0] != '\0' && strcmp(cause->key, "environment") == 0 && has_key(service, "env_file");
    return service_short_place(node, is_imported ? "env_file" : cause->key, buffer);
}

/* Describes the first member that has this kind of cause, and lists the others. Returns false if none has. */
static bool describe(const struct sim_world *world, int kind, const struct check_finding *finding,
                     char out[CHECK_LIMIT_TEXT_MAX])
{
    char others[80] = "";
    char place[SERVICE_PLACE_MAX];
    out[0] = '\0';
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct sim_machine *machine = world->machines[number];
        struct server_hazard cause = cause_of(machine->target_state, kind, finding);
        if (cause.text[0] != '\0' && out[0] != '\0') {
            append_name(others, sizeof others, "; likewise ", machine);
        } else if (cause.text[0] != '\0') {
            sim_environment_hide_in(cause.text, sizeof cause.text, SIM_HIDE_LONG);
            (void)snprintf(out, CHECK_LIMIT_TEXT_MAX, "%.50s: %.40s (%.3s): %s",
                           place_of(machine->target_state, &cause, place),
                           server_service_name(server_service_of(machine), 0), machine->name, cause.text);
        }
    }
    sim_text_append(out, CHECK_LIMIT_TEXT_MAX, "%s", others);
    return out[0] != '\0';
}

/* Its peers can refill a member, so a run may hold although a folder does not outlast its container. */
static void note_volatile_stores(const struct server_node *node)
{
    const struct server_store *stores = node->container->settings.stores;
    for (int i = 0; i < SERVER_STORES_MAX; i++) {
        const struct service_mount *mount = mount_of(node, &stores[i]);
        if (stores[i].folder[0] == '\0' || !is_volatile(mount)) {
            continue;
        }
        char place[SERVICE_PLACE_MAX];
        struct server_store shown = stores[i];
        sim_environment_hide_in(shown.folder, sizeof shown.folder, SIM_HIDE_LONG);
        if (server_pod_of(node->machine)) {
            struct server_hazard cause = describe_volatile_pod(node, &shown);
            check_limit(node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s: %s: %s",
                        place_of(node, &cause, place), server_service_of(node->machine)->spec->set,
                        cause.text);
            continue;
        }
        check_limit(
            node->world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
            "%s: %s (%s): `down` and `up` lose its data in %s, unless that links to a named volume or bind",
            service_short_place(node, "volumes", place),
            server_service_name(server_service_of(node->machine), 0), node->machine->name, shown.folder);
    }
}

enum { NETWORKS_TEXT_MAX = 140 };

static const char *describe_networks(const struct sim_machine *machine, char out[NETWORKS_TEXT_MAX])
{
    const struct server_service *service = server_service_of(machine);
    char place[SERVICE_PLACE_MAX];
    (void)snprintf(out, NETWORKS_TEXT_MAX, "%.50s: %.40s",
                   service_short_place(machine->target_state, "networks", place),
                   server_service_name(service, 0));
    for (uint32_t i = 0; i < service->spec->network_count; i++) {
        const char *key = service->spec->networks[i].key;
        sim_text_append(out, NETWORKS_TEXT_MAX, "%s%s", i == 0 ? " on " : ", ",
                        key ? key : service->spec->networks[i].name);
    }
    return out;
}

/* Describes the first two members that share no network. Returns false if there are none. */
static bool describe_separation(const struct sim_world *world, char out[CHECK_LIMIT_TEXT_MAX])
{
    char first[NETWORKS_TEXT_MAX];
    char second[NETWORKS_TEXT_MAX];
    for (uint32_t a = 1; a <= world->member_count; a++) {
        for (uint32_t b = a + 1; b <= world->member_count; b++) {
            if (!server_can_reach(world->machines[a], world->machines[b])) {
                (void)snprintf(out, CHECK_LIMIT_TEXT_MAX, "%s shares no network with %s",
                               describe_networks(world->machines[a], first),
                               describe_networks(world->machines[b], second));
                return true;
            }
        }
    }
    return false;
}

/* A run can end before it has created its services. */
static bool are_bound(const struct sim_world *world)
{
    return world->target->deployment && server_service_of(world->machines[world->member_count]);
}

void server_members_explain(struct sim_world *world, struct check_finding *finding)
{
    if (!are_bound(world)) {
        return;
    }
    bool has_cause = false;
    char text[CHECK_LIMIT_TEXT_MAX];
    for (int kind = 0; kind < CAUSE_COUNT; kind++) {
        if (describe(world, kind, finding, text)) {
            check_finding_note(finding, "%s", text);
            check_finding_suggest(finding, NULL, text);
            has_cause = true;
        }
    }
    if (describe_separation(world, text)) {
        check_finding_note(finding, "%s", text);
    }
    if (!has_cause && finding->machine >= 1 && finding->machine <= world->member_count) {
        const struct sim_machine *machine = world->machines[finding->machine];
        char place[SERVICE_PLACE_MAX];
        check_finding_note(finding, "%s: %s is the %s %s",
                           service_short_place(machine->target_state, NULL, place), machine->name,
                           server_pod_of(machine) ? "pod" : "service",
                           server_service_name(server_service_of(machine), 0));
    }
}

void server_members_note(struct sim_world *world)
{
    const struct server *server = world->target->context;
    char text[CHECK_LIMIT_TEXT_MAX] = "";
    if (server->project && !server->members && world->member_count > 0) {
        check_skipped(world->check, CHECK_EVIDENCE_SKIPPED_SERVICES, server->driver->name, "");
    }
    if (!are_bound(world)) {
        return;
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        append_name(text, sizeof text, "", world->machines[number]);
    }
    check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "the members, from m1 on, are the %s %s%s",
                server_pod_host(world->target) ? "pods" : "services", text,
                server->options.binary_count > 0 ? "; they run their images' binaries, not --server-binary"
                                                 : "");
    if (server_pod_host(world->target) && pod_client_service(world->target)) {
        check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL,
                    "clients without endpoints of their own connected through the Service %s",
                    pod_client_service(world->target));
    }
    for (uint32_t number = 1; number <= world->member_count; number++) {
        note_volatile_stores(world->machines[number]->target_state);
    }
    if (describe_separation(world, text)) {
        check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s", text);
    }
    if (describe(world, CAUSE_HAZARD + SERVER_AFTER_START, NULL, text)) {
        check_limit(world->check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s", text);
    }
}
