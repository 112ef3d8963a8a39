/* Recognises a restore that a scenario does by hand, as etcd's guide describes, with `etcdutl snapshot restore`.
 *
 * Like c:restore, it begins a new history, so it needs evidence: the tool has logged that it restored a folder, and the
 * member then starts on the very database that the tool left. The folder may have been moved or copied meanwhile. A member
 * that starts on any other folder, or on that one again, is held to the history so far. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/etcd/etcd.h"

#include "core/base/hash.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

/* `hash` is 0 if the folder has no database. */
static struct etcd_restored read_database(const struct server_node *node, const char *folder)
{
    char path[SERVER_PATH_MAX];
    uint8_t *bytes = NULL;
    size_t size = 0;
    struct etcd_restored found = {0};
    (void)snprintf(path, sizeof path, "%s%s/member/snap/db", folder[0] == '/' ? "" : "/", folder);
    if (linux_kernel_read_file(node->kernel, path, &bytes, &size) == 0 && size > 0) {
        found.hash = base_hash_bytes(1, (struct base_bytes){bytes, size});
        found.revision = etcd_read_database((struct base_bytes){bytes, size}).revision;
    }
    free(bytes);
    return found;
}

/* The line is JSON as a whole up to etcd 3.4, and later only in its last column. */
void etcd_see_tool_line(struct server_node *node, struct base_bytes line)
{
    const char *text = (const char *)line.data;
    if (!sim_is_member(node->machine) || line.size == 0 ||
        !memmem(text, line.size, "restored snapshot", strlen("restored snapshot"))) {
        return;
    }
    const char *start = memchr(text, '{', line.size);
    json_t *fields = start ? json_loadb(start, line.size - (size_t)(start - text), 0, NULL) : NULL;
    const char *folder = json_string_value(json_object_get(fields, "data-dir"));
    if (folder) {
        ((struct etcd_member *)node->driver_state)->restored = read_database(node, folder);
    }
    json_decref(fields);
}

int64_t etcd_take_restored(struct server_node *node, const struct server_command *command)
{
    struct etcd_member *member = node->driver_state;
    struct etcd_restored restored = member->restored;
    if (restored.hash == 0 ||
        read_database(node, etcd_flag_value(command, "data-dir", ETCD_DATA_DIRECTORY)).hash !=
            restored.hash) {
        return 0;
    }
    member->restored = (struct etcd_restored){0};
    member->restored_ns = node->world->now_ns;
    return restored.revision;
}
