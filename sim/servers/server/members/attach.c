/* Turns the survey's result into the target: its binaries, the options of its cluster, and the clients' credentials. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/members/members.h"

#include "sim/base/memory.h"
#include "sim/servers/linux/inspect.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/host/mounts.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_BYTES_MAX = 1 << 20 };

void server_settings_init(struct server_settings *settings)
{
    struct sim_options defaults;
    sim_options_init(&defaults);
    *settings = (struct server_settings){.options = defaults.cluster};
}

void server_execution_path(const struct linux_execution *execution, const char *path,
                           char out[SERVER_FOLDER_MAX])
{
    const char *parts[] = {path[0] == '/' ? "" : execution->directory, path};
    size_t used = 0;
    for (size_t i = 0; i < 2; i++) {
        for (const char *at = parts[i]; *at != '\0'; at += strspn(at, "/")) {
            size_t size = strcspn(at, "/");
            if (size == 2 && strncmp(at, "..", 2) == 0) {
                out[used] = '\0';
                used = used > 0 ? (size_t)(strrchr(out, '/') - out) : 0;
            } else if (size > 0 && !(size == 1 && *at == '.') && used + size + 1 < SERVER_FOLDER_MAX) {
                out[used++] = '/';
                memcpy(out + used, at, size);
                used += size;
            }
            at += size;
        }
    }
    if (used == 0) {
        out[used++] = '/';
    }
    out[used] = '\0';
}

char *server_inspect_text(const struct server_node *node, const char *path)
{
    struct linux_file_view file;
    if (linux_inspect_file(node->kernel, path, &file) != 0 || file.is_directory ||
        file.size > TEXT_BYTES_MAX) {
        return NULL;
    }
    size_t size = file.size;
    char *text = sim_allocate(size + 1);
    if (linux_inspect_read(node->kernel, path, 0, text, &size) != 0) {
        free(text);
        return NULL;
    }
    return text;
}

uint32_t server_member_number(const struct server *server, const struct server_service *service)
{
    for (uint32_t i = 0; server->members && i < server->members->count; i++) {
        if (server->members->found[i].service == service) {
            return i + 1;
        }
    }
    return 0;
}

static bool check_inputs(const struct server *server, char error[SERVER_ERROR_MAX])
{
    const struct server_service *first = server->members->found[0].service;
    const char *cause = NULL;
    if (server->options.arguments[0] != '\0' || server->options.config || server->options.image) {
        cause = "it is a member, so its flags and image come from the Compose file; remove --server-args, "
                "--server-config and --image";
    } else if (!server_credential(server, "cert") != !server_credential(server, "key")) {
        cause = "x-faultline.client: found only one of cert and key, expected both";
    } else if (server_credential(server, "user") && !server_credential(server, "password")) {
        cause = "x-faultline.client: found a user without a password";
    }
    if (cause) {
        return service_fail(server->project, first, &first->spec->place, error, "%s", cause);
    }
    return true;
}

bool server_members_find(struct server *server, server_recogniser recognise, void *context,
                         char error[SERVER_ERROR_MAX])
{
    if (!server->project) {
        return true;
    }
    struct server_members *members = sim_allocate(sizeof *members);
    bool is_good = server_survey(server, recognise, context, members, error);
    if (!is_good || members->count == 0) {
        free(members);
        return is_good;
    }
    server->members = members;
    for (uint32_t i = 0; i < members->count; i++) {
        (void)json_object_set_new(members->found[i].service->exported, "is_member", json_true());
    }
    return server_members_find_login(server, error) && check_inputs(server, error);
}

bool server_members_use_image(struct server *server, char error[SERVER_ERROR_MAX])
{
    const struct server_found *first = &server->members->found[0];
    struct server_binaries *binaries = &server->binaries;
    assert(!binaries->image);
    binaries->image = first->service->image->image;
    binaries->is_image_borrowed = true;
    /* A bind may supply the binary, and an entry script may copy it. */
    bool is_in_image = server_path_below(first->host_path, binaries->image->root);
    return server_binaries_add(binaries, server->driver, server->driver->program,
                               is_in_image ? first->program : first->host_path, error);
}

void server_members_complete(struct server *server)
{
    struct server_members *members = server->members;
    struct sim_target *target = &server->target;
    if (!members) {
        return;
    }
    struct sim_cluster_options *options = &members->options;
    *options = members->found[0].settings.options;
    options->members = members->count;
    members->election_ns = options->election_ns;
    for (uint32_t i = 1; i < members->count; i++) {
        const struct sim_cluster_options *own = &members->found[i].settings.options;
        options->pre_vote &= own->pre_vote;
        options->lease_checkpoint |= own->lease_checkpoint;
        if (own->election_ns > options->election_ns) {
            options->election_ns = own->election_ns;
        }
        if (own->election_ns < members->election_ns) {
            members->election_ns = own->election_ns;
        }
        if (own->heartbeat_ns > options->heartbeat_ns) {
            options->heartbeat_ns = own->heartbeat_ns;
        }
    }

    /* Deadlines are multiples of this option. A short timeout makes neither a restart nor a reconnection faster. */
    uint64_t usual_ns = target->default_election_ns > 0 ? target->default_election_ns : SERVER_SECOND;
    if (options->election_ns < usual_ns) {
        options->election_ns = usual_ns;
    }
    uint64_t ticks = (options->election_ns + options->heartbeat_ns - 1) / options->heartbeat_ns;
    options->election_ns = (ticks < 2 ? 2 : ticks) * options->heartbeat_ns;

    server_members_choose_date(server->project, options);
    target->deployment = options;
    target->capabilities &= ~(SIM_CAN(CHANGE) | SIM_CAN(BOOTSTRAP) | SIM_CAN(TLS) | SIM_CAN(AUTH) |
                              SIM_CAN(DISCOVERY) | SIM_CAN(LEARNERS));
    target->snapshot_directory = "";
}

uint64_t server_members_election_ns(const struct sim_target *target)
{
    return ((const struct server *)target->context)->members->election_ns;
}
