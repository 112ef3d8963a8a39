/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/effects/effect_record.h"

#include "sim/world/guest/library/current_step.h"
#include "sim/world/guest/load.h"
#include "sim/world/guest/neutral_log.h"
#include "sim/world/guest/run_state.h"
#include "sim/world/guest/storage/pending_state.h"

#include <inttypes.h>

/* Host functions are valid only during a call into the core. */
static bool may_record(struct guest *guest, const char *what)
{
    if (!guest->is_inside) {
        guest_breach(guest, "`%s` was called outside a call into the core", what);
    }
    return guest->is_inside && !guest->is_stopped;
}

static struct guest_waiter waiter_of(struct fl_done *done)
{
    return (struct guest_waiter){.done = done, .call = done ? done->call : NULL};
}

/* A step may replay or resend everything proposed so far, to every peer. Far more is an endless loop. */
static uint64_t step_limit_bytes(const struct guest *guest)
{
    enum { BASE = 32 << 20, COPIES = 32, MOST = 1 << 30 };
    uint64_t limit = BASE + COPIES * guest_run_state(guest->core)->proposed_bytes;
    return limit < MOST ? limit : MOST;
}

static void record(struct guest *guest, const struct guest_effect *effect)
{
    bool was_inside = guest_within_suspend();
    guest_effects_push(&guest->effects, effect);
    guest->step_bytes +=
        sizeof *effect + guest_effects_at(&guest->effects, guest->effects.count - 1)->block_bytes;
    if (was_inside && guest->step_bytes > step_limit_bytes(guest)) {
        guest_within_broken("a step of the core does not terminate: it keeps requesting effects");
    }
    guest_within_resume(was_inside);
}

static uint64_t table_now(void *context)
{
    const struct guest *guest = context;
    return guest->now_ns;
}

static uint64_t table_random(void *context)
{
    struct guest *guest = context;
    return guest->machine.random(guest->machine.context);
}

static void table_after(void *context, uint64_t delay_ns, struct fl_done *done)
{
    struct guest *guest = context;
    if (!may_record(guest, "after")) {
        return;
    }
    if (!done || !done->call) {
        guest_breach(guest, "`after` was given no `done` to call");
        return;
    }
    record(guest,
           &(struct guest_effect){.kind = GUEST_AFTER, .delay_ns = delay_ns, .waiter = waiter_of(done)});
}

static void table_send(void *context, uint64_t to, struct fl_bytes message, const char *label, uint64_t term,
                       uint64_t index, struct fl_done *done)
{
    struct guest *guest = context;
    if (!may_record(guest, "send")) {
        return;
    }
    if (to == guest->id || !guest_is_known(guest->core, to)) {
        guest_breach(guest, "a message was sent to %" PRIu64 ", %s", to,
                     to == guest->id ? "the sender itself" : "which is not a member");
        return;
    }
    record(guest, &(struct guest_effect){.kind = GUEST_SEND,
                                         .to = to,
                                         .message = message,
                                         .label = label,
                                         .term = term,
                                         .index = index,
                                         .waiter = waiter_of(done)});
}

static void table_log(void *context, const char *text)
{
    struct guest *guest = context;
    if (may_record(guest, "log") && text) {
        record(guest, &(struct guest_effect){.kind = GUEST_LOG,
                                             .message = {.data = text, .size = strlen(text) + 1}});
    }
}

static void table_stop(void *context, const char *reason)
{
    struct guest *guest = context;
    const char *text = reason ? reason : "no reason given";
    if (may_record(guest, "stop")) {
        record(guest, &(struct guest_effect){.kind = GUEST_STOP,
                                             .message = {.data = text, .size = strlen(text) + 1}});
    }
}

static void table_set_vote(void *context, uint64_t term, uint64_t vote, uint64_t commit, struct fl_done *done)
{
    struct guest *guest = context;
    if (may_record(guest, "set_vote")) {
        record(guest, &(struct guest_effect){.kind = GUEST_VOTE,
                                             .term = term,
                                             .vote = vote,
                                             .index = commit,
                                             .waiter = waiter_of(done)});
    }
}

static void table_append(void *context, const struct fl_entry *entries, size_t count, struct fl_done *done)
{
    struct guest *guest = context;
    if (!may_record(guest, "append")) {
        return;
    }
    for (size_t i = 0; i < count && guest->is_raft; i++) {
        if (entries[i].index != guest->logged + 1) {
            guest_breach(guest,
                         "`append` was given entry %" PRIu64 ", but the log ends with entry %" PRIu64
                         ": appends must be contiguous, so truncate before overwriting",
                         entries[i].index, guest->logged);
            return;
        }
        guest->logged++;
    }
    record(guest, &(struct guest_effect){.kind = GUEST_APPEND,
                                         .message = {.data = entries, .size = count * sizeof *entries},
                                         .waiter = waiter_of(done)});
}

static void table_truncate(void *context, uint64_t from, struct fl_done *done)
{
    struct guest *guest = context;
    if (!may_record(guest, "truncate")) {
        return;
    }
    if (guest->is_raft && from <= guest->covered) {
        guest_breach(guest, "`truncate` was given entry %" PRIu64 ", but a snapshot covers entry %" PRIu64,
                     from, guest->covered);
        return;
    }
    guest->logged = from - 1 < guest->logged ? from - 1 : guest->logged;
    record(guest, &(struct guest_effect){.kind = GUEST_TRUNCATE, .to = from, .waiter = waiter_of(done)});
}

static void table_save(void *context, const struct fl_snapshot *snapshot, uint64_t first_kept,
                       struct fl_done *done)
{
    struct guest *guest = context;
    if (!may_record(guest, "save")) {
        return;
    }
    if (guest->is_raft && (snapshot->index == 0 || snapshot->index < guest->covered)) {
        guest_breach(guest,
                     "`save` was given a snapshot up to entry %" PRIu64 ", but one up to entry %" PRIu64
                     " is already saved",
                     snapshot->index, guest->covered);
        return;
    }
    if (guest->is_raft && first_kept != UINT64_MAX &&
        (snapshot->index > guest->logged || first_kept > snapshot->index + 1)) {
        guest_breach(guest,
                     "`save` was given a snapshot up to entry %" PRIu64 " and entries kept from %" PRIu64
                     " on, but the log ends with entry %" PRIu64,
                     snapshot->index, first_kept, guest->logged);
        return;
    }
    guest->covered = snapshot->index;
    guest->logged = first_kept == UINT64_MAX ? snapshot->index : guest->logged;
    record(guest, &(struct guest_effect){.kind = GUEST_SAVE,
                                         .to = first_kept,
                                         .snapshot = *snapshot,
                                         .waiter = waiter_of(done)});
}

static void table_apply(void *context, const struct fl_entry *entry)
{
    struct guest *guest = context;
    if (!may_record(guest, "apply")) {
        return;
    }
    if (entry->kind != 0) {
        guest_breach(guest,
                     "`apply` was given entry %" PRIu64 " of kind %" PRIu32
                     ", but only commands (kind 0) can be applied",
                     entry->index, entry->kind);
        return;
    }
    struct guest_effect effect = {.kind = GUEST_APPLY, .entry = *entry};
    if (guest->is_raft || guest_neutral_entry(guest, &effect.entry)) {
        record(guest, &effect);
    }
}

static struct fl_bytes table_take(void *context)
{
    struct guest *guest = context;
    if (!may_record(guest, "take")) {
        return (struct fl_bytes){0};
    }
    bool was_inside = guest_within_suspend();
    guest_take_ahead(guest);
    if (!guest->is_raft) {
        guest_neutral_take(guest);
    }
    guest_within_resume(was_inside);
    return (struct fl_bytes){.data = guest->taken.data, .size = guest->taken.size};
}

static void table_restore(void *context, const struct fl_snapshot *snapshot)
{
    struct guest *guest = context;
    if (!may_record(guest, "restore")) {
        return;
    }
    struct guest_effect effect = {.kind = GUEST_RESTORE, .snapshot = *snapshot};
    if (guest->is_raft && snapshot->index == 0) {
        guest_breach(
            guest,
            "`restore` was given a snapshot without an index, expected the last index that it includes");
    } else if (guest->is_raft || guest_neutral_snapshot(guest, &effect.snapshot)) {
        record(guest, &effect);
    }
}

static void table_answer(void *context, uint64_t request, enum fl_status status)
{
    struct guest *guest = context;
    if (may_record(guest, "answer")) {
        record(guest, &(struct guest_effect){.kind = GUEST_ANSWER, .to = request, .status = status});
    }
}

void guest_table_init(struct guest *guest)
{
    guest->table = (struct fl_host){
        .size = sizeof guest->table,
        .context = guest,
        .now = table_now,
        .random = table_random,
        .after = table_after,
        .send = table_send,
        .log = table_log,
        .stop = table_stop,
        .set_vote = table_set_vote,
        .append = table_append,
        .truncate = table_truncate,
        .save = table_save,
        .apply = table_apply,
        .take = table_take,
        .restore = table_restore,
        .answer = table_answer,
    };
}
