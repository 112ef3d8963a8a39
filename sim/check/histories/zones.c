/* A sweep over the events builds a linearization in which every version is written as late as possible. A chain whose
 * first return comes while another cannot end yet is placed just before that one, if all its calls had been made by then.
 *
 * A failed swap is explained unless the register has held its expected value since before its call. In that case the
 * sweep moves on to the chain's next version, or else has another chain overwrite the value. The *strict* sweep chooses
 * that chain, so its success is a proof. The *lenient* one only asks whether one could follow, so its failure is a proof.
 * Without failed swaps, the two are the same. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/zones.h"

#include "sim/check/histories/chains.h"

#include <assert.h>
#include <stdlib.h>

/* What a sweep knows of a version. */
struct progress {
    bool is_written;
    uint32_t refused_by;     /* For a head: when its chain's last value must be gone, or CHECK_NEVER. */
    uint32_t earliest_start; /* For a head: the last call of the chains that must precede it. */
};

/* The latest times of two different chains. */
struct latest {
    uint32_t head, time, other_time;
};

struct sweep {
    struct check_chains *chains;
    struct progress *progress; /* By version. */
    bool is_strict;
    uint32_t current;            /* CHECK_NO_VERSION once the lenient sweep has assumed an overwrite. */
    uint32_t written_at;         /* When `current` was written, */
    uint32_t started_at;         /* and when its chain began. */
    struct latest first_returns; /* Covers the chains whose write has been called. */
    uint32_t *waiting;           /* The required ones of those chains. Some have begun since. */
    uint32_t waiting_count;
    uint32_t *optional; /* The others that have not begun. */
    uint32_t optional_count;
};

static void note_latest(struct latest *latest, uint32_t head, uint32_t time)
{
    if (time > latest->time) {
        *latest = (struct latest){head, time, latest->time};
    } else if (time > latest->other_time) {
        latest->other_time = time;
    }
}

static uint32_t latest_except(const struct latest *latest, uint32_t head)
{
    return latest->head == head ? latest->other_time : latest->time;
}

static uint32_t head_of(const struct sweep *sweep, uint32_t version)
{
    return sweep->chains->versions[version].head;
}

/* Fills `progress`, of which only the strict sweep's choices need the times. */
static void look_ahead(struct sweep *sweep, uint32_t end)
{
    const struct check_version *versions = sweep->chains->versions;
    for (uint32_t slot = 0; slot < sweep->chains->version_count; slot++) {
        sweep->progress[slot] = (struct progress){.refused_by = CHECK_NEVER};
    }

    struct latest last_calls = {CHECK_INITIAL_VERSION, versions[CHECK_INITIAL_VERSION].last_call, 0};
    for (uint32_t time = 1; time <= end && sweep->is_strict; time++) {
        const struct check_chain_event *event = &sweep->chains->events[time];
        if (event->version == CHECK_NO_VERSION) {
            continue;
        }
        uint32_t head = head_of(sweep, event->version);
        const struct check_version *chain = &versions[head];
        struct progress *progress = &sweep->progress[head];
        if (time == chain->first_return) {
            note_latest(&last_calls, head, chain->last_call);
        } else if (time == chain->last_call) {
            progress->earliest_start = latest_except(&last_calls, head);
        } else if (event->kind == CHECK_CHAIN_REFUSED && event->version == chain->tail &&
                   event->call > chain->first_return && progress->refused_by == CHECK_NEVER) {
            progress->refused_by = time;
        }
    }
}

/* Writes the current chain's versions up to `wanted`. */
static bool advance_to(struct sweep *sweep, uint32_t wanted, uint32_t time)
{
    const struct check_version *versions = sweep->chains->versions;
    if (versions[wanted].ready > time) {
        return false;
    }
    while (!sweep->progress[wanted].is_written) {
        sweep->current = versions[sweep->current].next;
        sweep->progress[sweep->current].is_written = true;
        sweep->written_at = time;
    }
    return true;
}

static void complete_chain(struct sweep *sweep, uint32_t head)
{
    for (uint32_t slot = head; slot != CHECK_NO_VERSION; slot = sweep->chains->versions[slot].next) {
        sweep->progress[slot].is_written = true;
    }
}

static void start_chain(struct sweep *sweep, uint32_t head, uint32_t time)
{
    complete_chain(sweep, sweep->current);
    sweep->progress[head].is_written = true;
    sweep->current = head;
    sweep->written_at = time;
    if (!sweep->chains->versions[head]
             .is_swap) { /* Nothing fits between a swap and the value that it expects. */
        sweep->started_at = time;
    }
}

/* The chain's first operation returns. */
static bool place_chain(struct sweep *sweep, uint32_t head, uint32_t time)
{
    const struct check_version *versions = sweep->chains->versions;
    if (sweep->current == CHECK_NO_VERSION) {
        start_chain(sweep, head, time);
        return true;
    }

    uint32_t current_head = head_of(sweep, sweep->current);
    bool fits_after = versions[current_head].last_call < time;
    bool fits_before = versions[head].last_call < sweep->started_at;
    bool is_refused_sooner = sweep->progress[head].refused_by < sweep->progress[current_head].refused_by;
    if (fits_before && (!fits_after || is_refused_sooner)) {
        complete_chain(sweep, head);
    } else if (fits_after) {
        start_chain(sweep, head, time);
    }
    return fits_before || fits_after;
}

/* Returns the required chain that can begin now and would be due first, or else an optional write. */
static uint32_t take_overwriter(struct sweep *sweep, uint32_t time)
{
    const struct check_version *versions = sweep->chains->versions;
    uint32_t best = CHECK_NO_VERSION;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < sweep->waiting_count; i++) {
        uint32_t head = sweep->waiting[i];
        if (sweep->progress[head].is_written) {
            continue;
        }
        sweep->waiting[kept++] = head;
        bool is_sooner =
            best == CHECK_NO_VERSION || versions[head].first_return < versions[best].first_return;
        if (is_sooner && sweep->progress[head].earliest_start < time) {
            best = head;
        }
    }
    sweep->waiting_count = kept;

    if (best == CHECK_NO_VERSION && sweep->optional_count > 0) {
        return sweep->optional[--sweep->optional_count];
    }
    return best;
}

/* A swap that expects the current value fails now. */
static bool leave_current(struct sweep *sweep, uint32_t time)
{
    const struct check_version *versions = sweep->chains->versions;
    const struct check_version *current = &versions[sweep->current];
    if (current->next != CHECK_NO_VERSION) {
        return advance_to(sweep, current->next, time);
    }
    if (current->released > time) {
        return false;
    }

    bool has_swap =
        current->optional_next != CHECK_NO_VERSION && versions[current->optional_next].call < time;
    if (!sweep->is_strict) {
        sweep->current = CHECK_NO_VERSION;
        return has_swap || latest_except(&sweep->first_returns, current->head) > current->released;
    }

    uint32_t overwriter = has_swap ? current->optional_next : take_overwriter(sweep, time);
    if (overwriter == CHECK_NO_VERSION || sweep->progress[overwriter].is_written) {
        return false;
    }
    start_chain(sweep, overwriter, time);
    return true;
}

static bool pass_event(struct sweep *sweep, uint32_t time)
{
    const struct check_chain_event *event = &sweep->chains->events[time];
    if (event->kind == CHECK_CHAIN_OTHER_CALL || event->version == CHECK_NO_VERSION) {
        return true;
    }

    uint32_t head = head_of(sweep, event->version);
    const struct check_version *chain = &sweep->chains->versions[head];
    if (event->kind == CHECK_CHAIN_WRITE_CALL) {
        note_latest(&sweep->first_returns, head, chain->first_return);
        if (chain->is_required) {
            sweep->waiting[sweep->waiting_count++] = head;
        } else {
            sweep->optional[sweep->optional_count++] = head;
        }
        return true;
    }
    if (event->kind == CHECK_CHAIN_REFUSED) {
        return event->version != sweep->current || sweep->written_at > event->call ||
               leave_current(sweep, time);
    }
    return (sweep->progress[head].is_written || place_chain(sweep, head, time)) &&
           advance_to(sweep, event->version, time);
}

/* Sweeps the events up to time `end`. */
static bool passes(struct sweep *sweep, uint32_t end, bool is_strict)
{
    *sweep = (struct sweep){.chains = sweep->chains,
                            .progress = sweep->progress,
                            .waiting = sweep->waiting,
                            .optional = sweep->optional,
                            .is_strict = is_strict,
                            .current = CHECK_INITIAL_VERSION};
    if (!check_chains_link(sweep->chains, end)) {
        return false;
    }

    look_ahead(sweep, end);
    sweep->progress[CHECK_INITIAL_VERSION].is_written = true;
    for (uint32_t time = 1; time <= end; time++) {
        if (!pass_event(sweep, time)) {
            return false;
        }
    }
    return true;
}

/* The lenient sweep has failed on all events. Bisects for the time of the return that makes it fail. */
static uint32_t find_failure(struct sweep *sweep)
{
    uint32_t good = 0;
    uint32_t bad = sweep->chains->event_count;
    while (good + 1 < bad) {
        uint32_t middle = good + (bad - good) / 2;
        if (passes(sweep, middle, false)) {
            good = middle;
        } else {
            bad = middle;
        }
    }
    assert(sweep->chains->events[bad].call < bad); /* A call alone contradicts nothing. */
    return bad;
}

enum check_linear_verdict check_zones_decide(const struct check_recording *recording,
                                             const struct check_act *acts,
                                             const struct check_act_event *events, uint32_t event_count,
                                             uint32_t *stop)
{
    struct check_chains chains;
    if (!check_chains_init(&chains, recording, acts, events, event_count)) {
        check_chains_release(&chains);
        return CHECK_NOT_JUDGED;
    }

    struct sweep sweep = {.chains = &chains,
                          .progress = check_resize(NULL, chains.version_count, sizeof *sweep.progress),
                          .waiting = check_resize(NULL, chains.version_count, sizeof *sweep.waiting),
                          .optional = check_resize(NULL, chains.version_count, sizeof *sweep.optional)};
    enum check_linear_verdict verdict = CHECK_NOT_JUDGED;
    if (passes(&sweep, event_count, true)) {
        verdict = CHECK_LINEARIZABLE;
    } else if (!passes(&sweep, event_count, false)) {
        verdict = CHECK_NOT_LINEARIZABLE;
        *stop = find_failure(&sweep) - 1;
    }

    free(sweep.progress);
    free(sweep.waiting);
    free(sweep.optional);
    check_chains_release(&chains);
    return verdict;
}
