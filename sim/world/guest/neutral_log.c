/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/neutral_log.h"

#include "sim/world/guest/run_state.h"
#include "sim/world/guest/state_report.h"

#include <inttypes.h>

enum { FIRST_EPOCH = 1 }; /* Before any leader; the server reads term 0 as unknown. */

static void push_suffix(struct base_buffer *buffer, uint64_t value)
{
    base_store_u64(base_buffer_extend(buffer, sizeof value), value);
}

/* Data that is too short is left for the server's decoder to reject. */
static uint64_t pop_suffix(struct fl_bytes *bytes)
{
    if (bytes->size < sizeof(uint64_t)) {
        return 0;
    }
    bytes->size -= sizeof(uint64_t);
    return base_load_u64((const uint8_t *)bytes->data + bytes->size);
}

static uint64_t later(uint64_t a, uint64_t b)
{
    return a > b ? a : b;
}

struct fl_bytes guest_neutral_command(struct guest *guest, struct fl_bytes command)
{
    struct base_buffer *buffer = &guest->neutral.command;
    base_buffer_reset(buffer);
    memcpy(base_buffer_extend(buffer, command.size), command.data, command.size);
    push_suffix(buffer, later(guest->neutral.leader_epoch, FIRST_EPOCH));
    return (struct fl_bytes){.data = buffer->data, .size = buffer->size};
}

void guest_neutral_take(struct guest *guest)
{
    push_suffix(&guest->taken, guest->neutral.count);
    push_suffix(&guest->taken, guest->neutral.epoch);
}

bool guest_neutral_entry(struct guest *guest, struct fl_entry *entry)
{
    struct guest_neutral_log *log = &guest->neutral;
    if (log->count > 0 && entry->index <= log->core_index) {
        guest_breach(guest, "`apply` was given entry %" PRIu64 ", but entry %" PRIu64 " was already applied",
                     entry->index, log->core_index);
        return false;
    }
    log->core_index = entry->index;
    log->epoch = later(log->epoch, pop_suffix(&entry->bytes));
    entry->index = ++log->count;
    entry->term = log->epoch;
    return true;
}

bool guest_neutral_snapshot(struct guest *guest, struct fl_snapshot *snapshot)
{
    struct guest_neutral_log *log = &guest->neutral;
    if (snapshot->index < log->core_index) {
        guest_breach(guest,
                     "`restore` was given a snapshot up to entry %" PRIu64 ", but entry %" PRIu64
                     " was already applied",
                     snapshot->index, log->core_index);
        return false;
    }
    log->core_index = snapshot->index;
    snapshot->term = log->epoch = pop_suffix(&snapshot->state);
    snapshot->index = log->count = pop_suffix(&snapshot->state);
    return true;
}

struct fl_state guest_neutral_state(struct guest *guest, const struct fl_state *state)
{
    struct guest_neutral_log *log = &guest->neutral;
    if (state->role != FL_LEADER) {
        log->leader_epoch = 0;
    } else if (log->leader_epoch == 0 || log->leader_epoch < log->applied_epoch) {
        /* Epochs need not follow the core's ballots, so a rival's command can outrank the real leader. */
        log->leader_epoch = FIRST_EPOCH + ++guest_run_state(guest->core)->epochs;
    }
    struct fl_state neutral = guest_told_nothing();
    neutral.role = state->role;
    neutral.leader = state->leader;
    neutral.term = later(later(log->leader_epoch, log->applied_epoch), FIRST_EPOCH);
    return neutral;
}
