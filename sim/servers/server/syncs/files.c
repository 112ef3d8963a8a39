/* Knows which files of a member have unsynced writes, and reports those that are renamed into place. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/syncs/syncs.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/check/evidence.h"
#include "sim/servers/debug/debug.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/disk/chosen_files.h"
#include "sim/world/disk/posix.h"
#include "sim/world/faults/turns.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

enum { RENAME_NOTES_MAX = 32 }; /* In a run. Each needs a stack trace. */

/* A disk reuses `file` after a deletion, but not `number`. */
struct dirty_file {
    struct sim_disk *disk;
    disk_file file;
    uint64_t number;
    uint64_t last_write;
};

struct running_sync {
    int tid;
    uint64_t write_count; /* It covers the writes up to this one. */
    uint64_t begun_ns;
};

struct server_dirty_files {
    uint64_t write_count;
    struct dirty_file *files;
    uint32_t file_count, file_capacity;
    struct running_sync *syncs;
    uint32_t sync_count, sync_capacity;
    struct server_latest_sync latest;
};

struct server_syncs *server_syncs_of(const struct sim_world *world)
{
    struct server_run *run = world->target_state;
    if (!run->syncs) {
        run->syncs = sim_allocate(sizeof *run->syncs);
    }
    return run->syncs;
}

void server_syncs_forget(struct server_node *node)
{
    if (node->dirty) {
        free(node->dirty->files);
        free(node->dirty->syncs);
        free(node->dirty);
        node->dirty = NULL;
    }
}

static struct dirty_file *find_file(const struct server_dirty_files *dirty, const struct sim_disk *disk,
                                    disk_file file)
{
    for (uint32_t slot = dirty->file_count; slot-- > 0;) {
        if (dirty->files[slot].file == file && dirty->files[slot].disk == disk) {
            return &dirty->files[slot];
        }
    }
    return NULL;
}

bool server_syncs_has_dirty(const struct server_node *node)
{
    return node->dirty && node->dirty->file_count > 0;
}

bool server_syncs_is_dirty(const struct server_node *node, struct sim_disk *disk, disk_file file)
{
    const struct dirty_file *found = node->dirty ? find_file(node->dirty, disk, file) : NULL;
    return found && found->number == sim_disk_attributes(disk, file)->number &&
           sim_disk_file_size(disk, file) > 0;
}

static void see_write(struct server_dirty_files *dirty, const struct linux_file_event *event)
{
    struct dirty_file *file = find_file(dirty, event->disk, event->file);
    if (!file) {
        dirty->files = sim_grow(dirty->files, &dirty->file_capacity, dirty->file_count + 1, sizeof *file);
        file = &dirty->files[dirty->file_count++];
    }
    *file = (struct dirty_file){event->disk, event->file,
                                sim_disk_attributes(event->disk, event->file)->number, ++dirty->write_count};
}

static struct running_sync *sync_of(struct server_dirty_files *dirty, int tid)
{
    for (uint32_t slot = 0; slot < dirty->sync_count; slot++) {
        if (dirty->syncs[slot].tid == tid) {
            return &dirty->syncs[slot];
        }
    }
    dirty->syncs = sim_grow(dirty->syncs, &dirty->sync_capacity, dirty->sync_count + 1, sizeof *dirty->syncs);
    dirty->syncs[dirty->sync_count] = (struct running_sync){.tid = tid};
    return &dirty->syncs[dirty->sync_count++];
}

struct server_file_state server_file_state_of(struct sim_disk *disk, const char *name)
{
    disk_file file = sim_disk_find(disk, name);
    if (file == 0) {
        return (struct server_file_state){0};
    }
    return (struct server_file_state){true, sim_disk_attributes(disk, file)->number,
                                      sim_disk_file_size(disk, file)};
}

struct server_latest_sync server_syncs_latest(const struct server_node *node)
{
    if (!node->dirty) {
        return (struct server_latest_sync){0};
    }
    return node->dirty->latest;
}

static void note_latest(struct server_latest_sync *latest, const struct dirty_file *file)
{
    if (latest->disk != file->disk || latest->file != file->file) {
        latest->run_start = latest->count;
    }
    latest->count++;
    latest->disk = file->disk;
    latest->file = file->file;
}

static void see_synced(const struct server_node *node, const struct linux_file_event *event)
{
    struct server_dirty_files *dirty = node->dirty;
    struct server_syncs *syncs = server_syncs_of(node->world);
    struct running_sync *sync = sync_of(dirty, event->tid);
    for (uint32_t slot = dirty->file_count; slot-- > 0;) {
        struct dirty_file *file = &dirty->files[slot];
        bool is_covered = event->is_for_all || (file->disk == event->disk && file->file == event->file);
        if (is_covered && file->last_write <= sync->write_count) {
            note_latest(&dirty->latest, file);
            *file = dirty->files[--dirty->file_count];
        }
    }
    if (sync->begun_ns > syncs->covered_ns) {
        syncs->covered_ns = sync->begun_ns;
    }
    *sync = dirty->syncs[--dirty->sync_count];
}

void server_syncs_name_caller(const struct server_node *node, char out[SERVER_CALLER_MAX])
{
    int tid = linux_kernel_stopped_caller(node->kernel);
    out[0] = '\0';
    if (tid != 0) {
        debug_name_caller(node->machine, tid, out, SERVER_CALLER_MAX);
    }
}

void server_syncs_report_file(const struct server_node *node, const char *rule, const char *action,
                              const char *prefix, const char *name)
{
    char caller[SERVER_CALLER_MAX];
    server_syncs_name_caller(node, caller);
    struct check_finding *finding =
        check_finding_new(CHECK_PERSISTED, node->world->now_ns, node->machine->number, rule);
    const char *path = check_finding_text(finding, "%s/%s", prefix, name);
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, node->machine->number);
    check_finding_bytes(finding, "path", CHECK_OPERAND_TEXT, base_bytes_of(path));
    check_finding_bytes(finding, "caller", CHECK_OPERAND_TEXT, base_bytes_of(caller));
    check_finding_describe(finding, "%s %s %s while it had unsynced data%s%s", node->machine->name, action,
                           path, caller[0] != '\0' ? ", in " : "", caller);
    check_defer(node->world->check, finding);
}

enum { UUID_BYTES = 36 };

static bool begins_with_uuid(const char *text)
{
    static const char form[] = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
    static_assert(sizeof form == UUID_BYTES + 1, "the form has the length of a UUID");
    for (size_t at = 0; at < UUID_BYTES; at++) {
        bool fits = form[at] == '-' ? text[at] == '-' : isxdigit((unsigned char)text[at]) != 0;
        if (!fits) {
            return false;
        }
    }
    return true;
}

/* Replaces each number and UUID with N, so that the notes of different runs are equal. */
static void generalise(const char *name, char out[SIM_DISK_NAME_LENGTH_MAX + 1])
{
    while (*name != '\0') {
        if (begins_with_uuid(name)) {
            name += UUID_BYTES;
            *out++ = 'N';
        } else if (isdigit((unsigned char)*name)) {
            name += strspn(name, "0123456789abcdefABCDEF");
            *out++ = 'N';
        } else {
            *out++ = *name++;
        }
    }
    *out = '\0';
}

/* The new name of a dirty file that has been renamed, by itself or with its directory; or NULL. */
static const char *find_renamed(const struct server_node *node, const struct linux_file_event *event)
{
    if (server_syncs_is_dirty(node, event->disk, event->file)) {
        return event->new_name;
    }
    if (sim_disk_longest_below(event->disk, event->new_name) == 0) {
        return NULL;
    }
    size_t length = strlen(event->new_name);
    for (uint32_t slot = 0; slot < node->dirty->file_count; slot++) {
        disk_file file = node->dirty->files[slot].file;
        const char *name = sim_disk_name(event->disk, file);
        if (strncmp(name, event->new_name, length) == 0 && name[length] == '/' &&
            server_syncs_is_dirty(node, event->disk, file)) {
            return name;
        }
    }
    return NULL;
}

static void see_rename(const struct server_node *node, const struct linux_file_event *event)
{
    const struct server_driver *driver = node->server->driver;
    /* "log" becomes "log.1" or "log.broken" to make room, not to be read as the new state. */
    size_t length = strlen(event->old_name);
    bool is_moved_aside = strncmp(event->new_name, event->old_name, length) == 0;
    check_examined(node->world->check, CHECK_PERSISTED);
    const char *name = find_renamed(node, event);
    if (!name) {
        return;
    }
    /* Beside data in /data, a file elsewhere is likely a pid file or the like. */
    bool is_beside_data = !node->container && event->disk != node->machine->disk &&
                          !sim_disk_stores_on_root(node->machine->disk);
    if (driver->syncs_renames && !is_beside_data && !is_moved_aside &&
        (!driver->is_data_file || driver->is_data_file(name))) {
        server_syncs_report_file(node, "unsynced file renamed", "renamed a file to", event->prefix, name);
    } else if (server_syncs_of(node->world)->rename_count++ < RENAME_NOTES_MAX) {
        char caller[SERVER_CALLER_MAX];
        char general[SIM_DISK_NAME_LENGTH_MAX + 1];
        server_syncs_name_caller(node, caller);
        generalise(name, general);
        char what[SERVER_CALLER_MAX] = "";
        sim_text_append(what, sizeof what, "a file with unsynced data was renamed to %s/%s", event->prefix,
                        general);
        server_syncs_warn(node->world->check, what, caller);
    }
}

void server_syncs_see_file(void *context, const struct linux_file_event *event)
{
    struct server_node *node = context;
    /* Tools, applications on the machine and a container's entry script are not the server. */
    bool is_server =
        server_node_needs(node, event->spawned_pid) && (!node->container || node->container->has_executed);
    if (!node->dirty) {
        node->dirty = sim_allocate(sizeof *node->dirty);
    }
    if (is_server && node->server->driver->file) {
        node->server->driver->file(node, event);
    }
    if (event->kind == LINUX_FILE_SYNC_BEGUN) {
        sim_turn_see_sync(node->world, node->machine->number);
        *sync_of(node->dirty, event->tid) =
            (struct running_sync){event->tid, node->dirty->write_count, node->world->now_ns};
    } else if (event->kind == LINUX_FILE_SYNCED) {
        see_synced(node, event);
    } else if (event->kind == LINUX_FILE_WRITTEN && is_server && !event->is_volatile) {
        see_write(node->dirty, event);
    } else if (event->kind == LINUX_FILE_RENAMED && is_server) {
        see_rename(node, event);
    }
}

void server_syncs_warn(struct check *check, const char *what, const char *caller)
{
    check_limit(check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s%s%s", what, caller[0] != '\0' ? ", in " : "", caller);
    check_evidence_count(check, CHECK_EVIDENCE_MISSING_SYNC_NOTE, what, 1);
}
