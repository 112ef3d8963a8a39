/* Keeps when each member has waited for its disk, and answers why. A sync in the background does not stop a member, so a
 * wait *blocks* it only while it sends no Raft message. A server whose messages are not seen counts as silent. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/memory.h"
#include "sim/world/diagnosis/journal.h"
#include "sim/world/disk/disk.h"
#include "sim/world/inside.h"

enum { KEPT_WAIT_NS = 20000000, MILLISECOND_NS = 1000000 };

/* A leader sends its entries while it begins to write them, so the first tenth of a wait does not count. */
static bool was_silent(const struct diagnosis_member *member, struct diagnosis_period wait)
{
    return member->sent_ns <= wait.from_ns + (wait.to_ns - wait.from_ns) / 10;
}

/* Returns the last blocking wait if the member has gone from it straight into another one at this time; or NULL. */
static struct diagnosis_disk_wait *find_continued(const struct diagnosis_member *member, uint64_t from_ns)
{
    for (uint32_t slot = member->disk_waits.count; slot-- > 0;) {
        struct diagnosis_disk_wait *last = &member->disk_waits.items[slot];
        if (last->period.to_ns + MILLISECOND_NS < from_ns) {
            return NULL;
        }
        if (last->is_blocking) {
            return was_silent(member, last->period) && member->sent_ns != 0 ? last : NULL;
        }
    }
    return NULL;
}

void diagnosis_take_disk(struct diagnosis *diagnosis, const struct sim_event *done)
{
    struct diagnosis_member *member = &diagnosis->members[done->machine];
    uint64_t took_ns = (uint64_t)sim_world_recorder(diagnosis->world)->span_ns;
    if (took_ns < KEPT_WAIT_NS || !diagnosis_has_room(diagnosis, member->disk_waits.count)) {
        return;
    }

    const struct diagnosis_period period = {done->time_ns - took_ns, done->time_ns};
    const struct diagnosis_disk_wait wait = {period, was_silent(member, period)};
    struct diagnosis_disk_wait *continued = find_continued(member, period.from_ns);
    if (continued && wait.is_blocking && continued->period.from_ns <= period.from_ns) {
        continued->period.to_ns = period.to_ns;
        return;
    }

    member->disk_waits.items = sim_grow(member->disk_waits.items, &member->disk_waits.capacity,
                                        member->disk_waits.count + 1, sizeof wait);
    member->disk_waits.items[member->disk_waits.count++] = wait;
}

uint64_t diagnosis_blocked_since(const struct diagnosis *diagnosis, uint32_t member)
{
    const struct diagnosis_member *own = &diagnosis->members[member];
    uint64_t from_ns = sim_disk_waiting_since(sim_machine_at(diagnosis->world, member)->disk);
    if (from_ns == DIAGNOSIS_NEVER) {
        return DIAGNOSIS_NEVER;
    }

    const struct diagnosis_disk_wait *continued = find_continued(own, from_ns);
    if (continued) {
        return continued->period.from_ns;
    }
    if (!was_silent(own, (struct diagnosis_period){from_ns, sim_world_now(diagnosis->world)})) {
        return own->sent_ns;
    }
    return from_ns;
}

static bool find_ended_wait(const struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns,
                            bool is_blocking, struct diagnosis_period *out)
{
    const struct diagnosis_member *own = &inquiry->journal->members[member];
    for (uint32_t slot = 0; slot < own->disk_waits.count; slot++) {
        *out = own->disk_waits.items[slot].period;
        if (own->disk_waits.items[slot].is_blocking == is_blocking && out->from_ns <= time_ns &&
            time_ns <= out->to_ns && out->to_ns - out->from_ns >= inquiry->short_ns) {
            return true;
        }
    }
    return false;
}

static bool has_lasted(const struct diagnosis_inquiry *inquiry, uint64_t from_ns, uint64_t time_ns)
{
    if (from_ns > time_ns) {
        return false;
    }
    uint64_t waited_ns = inquiry->chain->time_ns - from_ns;
    return waited_ns >= inquiry->short_ns && waited_ns >= KEPT_WAIT_NS;
}

static bool find_blocking_wait(const struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns,
                               struct diagnosis_period *out)
{
    *out = (struct diagnosis_period){diagnosis_blocked_since(inquiry->journal, member), DIAGNOSIS_NEVER};
    return has_lasted(inquiry, out->from_ns, time_ns) || find_ended_wait(inquiry, member, time_ns, true, out);
}

bool diagnosis_is_blocked_by_disk(const struct diagnosis_inquiry *inquiry, uint32_t member, uint64_t time_ns)
{
    struct diagnosis_period wait;
    return find_blocking_wait(inquiry, member, time_ns, &wait);
}

static void add_wait(struct diagnosis_inquiry *inquiry, uint32_t parent, struct diagnosis_reason wait,
                     uint64_t time_ns)
{
    wait.to_ns = diagnosis_end(inquiry, wait.to_ns);
    uint32_t reason = diagnosis_add(inquiry, parent, wait, NULL);
    if (reason == 0 ||
        diagnosis_explain_faults(inquiry, reason, wait.machine, SIM_HINDERS_DISK, SIM_DEGREE_SLOWS,
                                 (struct diagnosis_period){wait.from_ns, time_ns})) {
        return;
    }

    const struct sim_disk_options *disk =
        sim_usual_disk(sim_world_options(inquiry->journal->world), wait.machine);
    uint64_t longest_ns = sim_dist_at(&disk->sync, UINT64_MAX);
    if (longest_ns >= (time_ns - wait.from_ns) / 2) {
        (void)diagnosis_explain_setting(inquiry, reason, DIAGNOSIS_SYNC_TIME, longest_ns);
    }
}

bool diagnosis_explain_disk_wait(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                 uint64_t time_ns)
{
    struct diagnosis_period wait;
    if (!find_blocking_wait(inquiry, member, time_ns, &wait)) {
        return false;
    }

    add_wait(inquiry, parent,
             (struct diagnosis_reason){.kind = DIAGNOSIS_DISK_WAIT,
                                       .machine = member,
                                       .from_ns = wait.from_ns,
                                       .to_ns = wait.to_ns},
             time_ns);
    return true;
}

bool diagnosis_explain_busy_disk(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                 uint64_t time_ns)
{
    struct diagnosis_period wait = {sim_disk_waiting_since(
                                        sim_machine_at(inquiry->journal->world, member)->disk),
                                    DIAGNOSIS_NEVER};
    if (!has_lasted(inquiry, wait.from_ns, time_ns) &&
        !find_ended_wait(inquiry, member, time_ns, false, &wait)) {
        return false;
    }

    add_wait(inquiry, parent,
             (struct diagnosis_reason){.kind = DIAGNOSIS_DISK_BUSY,
                                       .is_aside = true,
                                       .machine = member,
                                       .from_ns = wait.from_ns,
                                       .to_ns = wait.to_ns},
             time_ns);
    return true;
}

bool diagnosis_explain_disk_error(struct diagnosis_inquiry *inquiry, uint32_t parent, uint32_t member,
                                  uint64_t time_ns)
{
    if (time_ns == 0) {
        return false;
    }

    uint32_t reason = diagnosis_add(
        inquiry, parent,
        (struct diagnosis_reason){.kind = DIAGNOSIS_DISK_ERROR, .machine = member, .from_ns = time_ns}, NULL);
    if (reason != 0) {
        diagnosis_explain_failing_disk(inquiry, reason, member, time_ns);
    }
    return true;
}
