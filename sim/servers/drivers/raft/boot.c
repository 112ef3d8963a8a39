/* Learns the dialect when a driver is opened.
 *
 * The first boot usually has all the evidence. A further one, with more elections and a rejection, is worth its time only if the server
 * has looked like Raft so far, or if its driver says that it is. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/state.h"

#include "sim/base/memory.h"

#include <stdlib.h>

enum { FURTHER_BOOTS_MAX = 2 };

int driver_declare_raft(lua_State *lua)
{
    struct driver_file *file = driver_context(lua);
    file->raft.is_declared = true;
    file->raft.can_boot = lua_toboolean(lua, 1) != 0;
    file->table.guarantees |= CHECK_SHOWN_CHECKERS;
    file->table.observations |= CHECK_SEES_PEER_TRAFFIC | CHECK_SEES_SYNCS;
    return 0;
}

static bool is_complete(const struct driver_raft *raft)
{
    return raft->dialect && raft->dialect->knows_rejection;
}

struct driver_recording *driver_raft_recording(struct driver_run *run)
{
    const struct driver_raft *raft = &run->file->raft;
    if (!run->recording && raft->is_learning && !is_complete(raft)) {
        run->recording = driver_recording_new(run->world->member_count, run->world->options.cluster.quorums);
    }
    return run->recording;
}

static void learn_from(struct driver_raft *raft, const struct driver_recording *recording)
{
    struct driver_refusal_to_learn why;
    struct driver_dialect *dialect = driver_learn_dialect(recording, &why);
    if (!raft->dialect) {
        raft->dialect = dialect;
        raft->refusal = why.reason;
        if (!dialect && why.example[0] != '\0') {
            (void)snprintf(raft->observed_refusal, sizeof raft->observed_refusal, "%s; %s", why.reason,
                           why.example);
            raft->refusal = raft->observed_refusal;
        }
        raft->needs_evidence = !is_complete(raft) && (dialect || why.needs_evidence);
    } else if (dialect && dialect->knows_rejection) {
        dialect_adopt_routine(dialect, raft->dialect);
        free(raft->dialect);
        raft->dialect = dialect;
        raft->needs_evidence = false;
    } else {
        free(dialect);
    }
}

void driver_raft_end_boot(struct driver_run *run)
{
    if (run->recording && !run->file->server->preemption.must_repeat) {
        learn_from(&run->file->raft, run->recording);
    }
    driver_recording_free(run->recording);
    run->recording = NULL;
}

static void add_to_report(struct driver_file *file)
{
    char text[DRIVER_DIALECT_TEXT_BYTES + sizeof file->raft.observed_refusal];
    if (file->raft.dialect) {
        driver_dialect_text(file->raft.dialect, text);
    } else {
        (void)snprintf(text, sizeof text, "not recognised: %s", file->raft.refusal);
    }

    struct server_arguments before = file->first_boot.report;
    const char *rows = "";
    if (before.count > 0) {
        rows = before.items[0];
    }
    file->first_boot.report = (struct server_arguments){0};
    server_arguments_add(&file->first_boot.report, "%s  %-9s %s\n", rows, "raft", text);
    server_arguments_release(&before);
}

static void adopt(struct driver_raft *raft, const struct driver_raft *source)
{
    (void)snprintf(raft->observed_refusal, sizeof raft->observed_refusal, "%s", source->observed_refusal);
    raft->refusal = source->refusal == source->observed_refusal ? raft->observed_refusal : source->refusal;
    if (source->dialect) {
        raft->dialect = sim_allocate(sizeof *raft->dialect);
        *raft->dialect = *source->dialect;
    }
}

bool driver_raft_learn(struct server *server, char *error)
{
    struct driver_file *file = server->driver_state;
    struct driver_raft *raft = &file->raft;
    const struct driver_file *source = driver_adopt_first_boot(server);
    if (source) {
        adopt(raft, &source->raft);
        return true;
    }

    raft->refusal =
        "a first boot needs `put` and `get`, members that the driver starts, and no `client` or `roles`";
    raft->is_learning = server->target.default_members > 1;
    if (!raft->is_learning) {
        raft->refusal = "a single member sends no messages";
    }

    bool is_good = driver_learn(server, error);
    raft->needs_evidence |= raft->can_boot && !file->first_boot.is_wanted;

    /* Another seed may give another first leader, whose id is then not its term. */
    for (uint64_t seed = 2;
         seed < 2 + FURTHER_BOOTS_MAX && is_good && raft->is_learning && raft->needs_evidence; seed++) {
        raft->needs_evidence = false;
        file->first_boot.seed = seed;
        (void)driver_ask_further_boot(server, "boot_for_raft", server->target.default_members);
    }
    file->first_boot.seed = 1;
    raft->is_learning = false;

    if (raft->dialect || raft->is_declared || raft->refusal == raft->observed_refusal) {
        add_to_report(file);
    }
    return is_good;
}
