/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/clocks.h"

#include "sim/check/state.h"

#include <assert.h>
#include <stdlib.h>

#define TRUE_RATE_PPM UINT64_C(1000000)
#define LEADS_NOW UINT64_MAX
#define CHECKPOINT_INTERVAL_NS UINT64_C(300000000000) /* That of etcd, whose flags may turn checkpoints on. */

__extension__ typedef unsigned __int128 wide_ns;

/* The clocks keep these rates from `from_ns` until the next period. Before the first, all are true. */
struct period {
    uint64_t from_ns;
    uint64_t drifting; /* Members, as bits. */
    uint64_t frozen;
    int64_t drift_ppm[RAFT_MEMBERS_MAX];
};

struct check_clocks {
    struct period *periods; /* By time. The end of a freeze begins one in the future. */
    uint32_t period_count, period_capacity;

    uint64_t has_led;                        /* Members that may have led, as bits, */
    uint64_t is_leader;                      /* and those that were last seen as leaders. */
    uint64_t led_since_ns[RAFT_MEMBERS_MAX]; /* Each member's last time as leader. */
    uint64_t led_until_ns[RAFT_MEMBERS_MAX];
    raft_term led_term[RAFT_MEMBERS_MAX];
    uint64_t replaced_ns[RAFT_MEMBERS_MAX]; /* When another member won a later term; LEADS_NOW until then. */
    uint64_t has_been_fast;
};

enum pace { FASTEST, SLOWEST };

static uint64_t bit_of(uint32_t member)
{
    assert(member >= 1 && member <= RAFT_MEMBERS_MAX);
    return UINT64_C(1) << (member - 1);
}

static uint64_t saturated_sum(uint64_t time_ns, wide_ns duration_ns)
{
    if (duration_ns > UINT64_MAX - time_ns) {
        return UINT64_MAX;
    }
    return time_ns + (uint64_t)duration_ns;
}

void check_clocks_reset(struct check *check)
{
    if (!check->clocks) {
        check->clocks = check_resize(NULL, 1, sizeof *check->clocks);
        *check->clocks = (struct check_clocks){0};
    }

    check->clocks->period_count = 0;
    check->clocks->has_led = 0;
    check->clocks->is_leader = 0;
    check->clocks->has_been_fast = 0;
}

void check_clocks_free(struct check_clocks *clocks)
{
    if (clocks) {
        free(clocks->periods);
        free(clocks);
    }
}

/* --- rates --- */

/* The number of periods that begin by `time_ns`. */
static uint32_t count_begun(const struct check_clocks *clocks, uint64_t time_ns)
{
    uint32_t low = 0;
    uint32_t high = clocks->period_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (clocks->periods[middle].from_ns <= time_ns) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Makes a period begin at `time_ns`, and returns its slot. */
static uint32_t split_at(struct check_clocks *clocks, uint64_t time_ns)
{
    uint32_t slot = count_begun(clocks, time_ns);
    if (slot > 0 && clocks->periods[slot - 1].from_ns == time_ns) {
        return slot - 1;
    }

    clocks->periods = check_reserve(clocks->periods, &clocks->period_capacity, clocks->period_count + 1,
                                    sizeof *clocks->periods);
    struct period *period = &clocks->periods[slot];
    memmove(period + 1, period, (clocks->period_count - slot) * sizeof *period);
    clocks->period_count++;

    *period = (struct period){0};
    if (slot > 0) {
        *period = period[-1];
    }
    period->from_ns = time_ns;
    return slot;
}

void check_clocks_set(struct check *check, uint64_t now, uint32_t member, int64_t drift_ppm,
                      uint64_t frozen_until_ns)
{
    assert(drift_ppm > -(int64_t)TRUE_RATE_PPM);
    struct check_clocks *clocks = check->clocks;
    const uint64_t bit = bit_of(member);
    bool is_true = drift_ppm == 0 && frozen_until_ns <= now;
    if (is_true && clocks->period_count == 0) {
        return;
    }

    if (drift_ppm > 0) {
        clocks->has_been_fast |= bit;
    }
    uint32_t first = split_at(clocks, now);
    if (frozen_until_ns > now) {
        (void)split_at(clocks, frozen_until_ns);
    }

    for (uint32_t slot = first; slot < clocks->period_count; slot++) {
        struct period *period = &clocks->periods[slot];
        period->drift_ppm[member - 1] = drift_ppm;
        period->drifting &= ~bit;
        period->frozen &= ~bit;
        if (period->from_ns < frozen_until_ns) {
            period->frozen |= bit;
        } else if (drift_ppm != 0) {
            period->drifting |= bit;
        }
    }
}

/* `period` is NULL before the first. */
static uint64_t rate_ppm(const struct check *check, const struct period *period, uint64_t members,
                         enum pace pace)
{
    int64_t highest_ppm = check->options.drift_ppm;
    int64_t lowest_ppm = -highest_ppm;
    if (lowest_ppm <= -(int64_t)TRUE_RATE_PPM) {
        lowest_ppm = 1 - (int64_t)TRUE_RATE_PPM;
    }

    if (period) {
        for (uint64_t rest = period->drifting & members; rest != 0; rest &= rest - 1) {
            int64_t drift_ppm = period->drift_ppm[__builtin_ctzll(rest)];
            if (drift_ppm > highest_ppm) {
                highest_ppm = drift_ppm;
            } else if (drift_ppm < lowest_ppm) {
                lowest_ppm = drift_ppm;
            }
        }
        if ((period->frozen & members) != 0) {
            lowest_ppm = -(int64_t)TRUE_RATE_PPM;
        }
    }

    if (pace == FASTEST) {
        return TRUE_RATE_PPM + (uint64_t)highest_ppm;
    }
    return (uint64_t)((int64_t)TRUE_RATE_PPM + lowest_ppm);
}

/* --- leaders --- */

void check_clocks_see_role(struct check *check, uint64_t now, uint32_t member, bool is_leader)
{
    struct check_clocks *clocks = check->clocks;
    const uint64_t bit = bit_of(member);
    if (is_leader) {
        if (!(clocks->is_leader & bit)) {
            clocks->led_since_ns[member - 1] = now;
            clocks->replaced_ns[member - 1] = LEADS_NOW;
        }
        clocks->has_led |= bit;
        clocks->is_leader |= bit;
        clocks->led_until_ns[member - 1] = LEADS_NOW;
        return;
    }

    clocks->is_leader &= ~bit;
    if ((clocks->has_led & bit) && clocks->led_until_ns[member - 1] == LEADS_NOW) {
        clocks->led_until_ns[member - 1] = now;
    }
}

void check_clocks_see_election(struct check *check, uint64_t now, uint32_t member, raft_term term)
{
    struct check_clocks *clocks = check->clocks;
    assert(clocks->is_leader & bit_of(member));
    clocks->led_term[member - 1] = term;
    clocks->replaced_ns[member - 1] = LEADS_NOW;

    for (uint64_t rest = clocks->is_leader; rest != 0; rest &= rest - 1) {
        int slot = __builtin_ctzll(rest);
        if (clocks->led_term[slot] < term && clocks->replaced_ns[slot] == LEADS_NOW) {
            clocks->replaced_ns[slot] = now;
        }
    }
}

void check_clocks_see_start(struct check *check, uint32_t member)
{
    if (!check_observes(check, CHECK_SEES_RAFT_STATE)) {
        check->clocks->has_led |= bit_of(member);
        check->clocks->led_since_ns[member - 1] = UINT64_MAX;
        check->clocks->led_until_ns[member - 1] = LEADS_NOW;
    }
}

/* Without a visible leader, a server may lead unseen. */
static uint64_t leaders_since(const struct check *check, uint64_t from_ns)
{
    const struct check_clocks *clocks = check->clocks;
    if (clocks->is_leader == 0 && !check_observes(check, CHECK_SEES_RAFT_STATE)) {
        return UINT64_MAX;
    }

    uint64_t leaders = 0;
    for (uint64_t rest = clocks->has_led; rest != 0; rest &= rest - 1) {
        int slot = __builtin_ctzll(rest);
        if (clocks->led_until_ns[slot] >= from_ns) {
            leaders |= UINT64_C(1) << slot;
        }
    }
    return leaders;
}

struct check_countdown check_leaders_countdown(const struct check *check, uint64_t from_ns,
                                               uint64_t duration_ns)
{
    struct check_countdown countdown = {.from_ns = from_ns,
                                        .duration_ns = duration_ns,
                                        .members = leaders_since(check, from_ns)};
    if (countdown.members == UINT64_MAX) {
        return countdown;
    }

    for (uint64_t rest = countdown.members; rest != 0; rest &= rest - 1) {
        int slot = __builtin_ctzll(rest);
        if (check->clocks->led_until_ns[slot] != LEADS_NOW) {
            countdown.deposed |= UINT64_C(1) << slot;
        }
    }
    return countdown;
}

/* The members that were seen as leaders at that time. */
static uint64_t leaders_at(const struct check_clocks *clocks, uint64_t time_ns)
{
    uint64_t leaders = 0;
    for (uint64_t rest = clocks->has_led; rest != 0; rest &= rest - 1) {
        int slot = __builtin_ctzll(rest);
        if (clocks->led_since_ns[slot] <= time_ns && time_ns <= clocks->led_until_ns[slot]) {
            leaders |= UINT64_C(1) << slot;
        }
    }
    return leaders;
}

/* What the slowest of these clocks lost while it counted the last `duration_ns` before `end_ns`. */
static uint64_t loss_before(const struct check *check, uint64_t members, uint64_t end_ns,
                            uint64_t duration_ns)
{
    const struct check_clocks *clocks = check->clocks;
    wide_ns left = (wide_ns)duration_ns * TRUE_RATE_PPM;
    wide_ns lost = 0;

    for (uint32_t count = count_begun(clocks, end_ns); count > 0 && left > 0; count--) {
        const struct period *period = &clocks->periods[count - 1];
        uint64_t rate = rate_ppm(check, period, members, SLOWEST);
        wide_ns length_ns = end_ns - period->from_ns;
        if (length_ns * rate >= left) {
            length_ns = left / rate;
            left = 0;
        } else {
            left -= length_ns * rate;
        }
        lost += length_ns * (TRUE_RATE_PPM - rate);
        end_ns = period->from_ns;
    }
    return (uint64_t)(lost / TRUE_RATE_PPM);
}

uint64_t check_checkpoint_interval_ns(const struct check *check)
{
    uint64_t interval_ns = check->options.checkpoint_interval_ns;
    return interval_ns != 0 ? interval_ns : CHECKPOINT_INTERVAL_NS;
}

struct check_countdown check_lease_countdown(const struct check *check, uint64_t from_ns, uint64_t ttl_ns)
{
    struct check_countdown countdown = check_leaders_countdown(check, from_ns, ttl_ns);
    /* A checkpoint hands the rest of a TTL to the next leader. */
    countdown.restarts_with_leader =
        !check->options.is_lease_noted && ttl_ns <= check_checkpoint_interval_ns(check);
    bool has_several_leaders = (countdown.members & (countdown.members - 1)) != 0;
    if (!check->options.is_lease_unfenced || !has_several_leaders) {
        return countdown;
    }

    /* Without fencing, an isolated leader renews for up to 2E, while its successor already counts. */
    uint64_t head_start_ns = 2 * check->extremes.election_ns;
    uint64_t rivals = leaders_at(check->clocks, from_ns);
    uint64_t former = rivals & countdown.deposed;
    if (former == 0) {
        former = rivals;
    }
    if ((rivals & (rivals - 1)) != 0) {
        countdown.overstay_ns = loss_before(check, former, from_ns, head_start_ns);
    }

    if (head_start_ns > from_ns) {
        head_start_ns = from_ns;
    }
    countdown.from_ns -= head_start_ns;
    countdown.duration_ns += head_start_ns;
    return countdown;
}

void check_countdown_include(struct check_countdown *countdown, uint32_t member)
{
    countdown->members |= bit_of(member);
    countdown->deposed &= ~bit_of(member);
}

/* --- ends --- */

/* Takes out the leaders that have stepped down by `time_ns`. Returns when the next one does, or UINT64_MAX. */
static uint64_t drop_deposed(const struct check_clocks *clocks, struct check_countdown *countdown,
                             uint64_t time_ns)
{
    uint64_t next_ns = UINT64_MAX;
    for (uint64_t rest = countdown->deposed & countdown->members; rest != 0; rest &= rest - 1) {
        int slot = __builtin_ctzll(rest);
        uint64_t until_ns = clocks->led_until_ns[slot];
        if (until_ns <= time_ns) {
            countdown->members &= ~(UINT64_C(1) << slot);
        } else if (until_ns < next_ns) {
            next_ns = until_ns;
        }
    }
    return next_ns;
}

static uint64_t end_at_pace(const struct check *check, struct check_countdown countdown, enum pace pace)
{
    const struct check_clocks *clocks = check->clocks;
    uint64_t time_ns = countdown.from_ns;
    wide_ns left = (wide_ns)countdown.duration_ns * TRUE_RATE_PPM; /* In millionths of a nanosecond. */

    while (left > 0) {
        uint32_t next = count_begun(clocks, time_ns);
        const struct period *period = NULL;
        if (next > 0) {
            period = &clocks->periods[next - 1];
        }
        uint64_t change_ns = drop_deposed(clocks, &countdown, time_ns);
        if (next < clocks->period_count && clocks->periods[next].from_ns < change_ns) {
            change_ns = clocks->periods[next].from_ns;
        }
        uint64_t rate = rate_ppm(check, period, countdown.members, pace);

        wide_ns passed = (wide_ns)(change_ns - time_ns) * rate;
        if (change_ns != UINT64_MAX && passed < left) {
            left -= passed;
            time_ns = change_ns;
            continue;
        }

        assert(rate > 0); /* Every freeze ends. */
        if (pace == SLOWEST) {
            left += rate - 1;
        }
        return saturated_sum(time_ns, left / rate);
    }
    return time_ns;
}

/* A replaced leader that has not noticed it cannot have committed anything since. Once it has stepped down, it may have
 * passed a request on to its successor. */
static uint64_t reign_end(const struct check_clocks *clocks, uint32_t member)
{
    if (clocks->is_leader & bit_of(member)) {
        return clocks->replaced_ns[member - 1];
    }
    return clocks->led_until_ns[member - 1];
}

static uint64_t fastest_end(const struct check *check, struct check_countdown countdown)
{
    if (!countdown.restarts_with_leader) {
        return end_at_pace(check, countdown, FASTEST);
    }

    struct check_countdown own = {.from_ns = countdown.from_ns, .duration_ns = countdown.duration_ns};
    uint64_t end_ns = end_at_pace(check, own, FASTEST);
    bool are_leaders_known = countdown.members != UINT64_MAX;
    for (uint64_t rest = countdown.members & check->clocks->has_been_fast; rest != 0; rest &= rest - 1) {
        uint32_t member = (uint32_t)__builtin_ctzll(rest) + 1;
        own.members = bit_of(member);
        uint64_t own_end_ns = end_at_pace(check, own, FASTEST);
        bool has_led_then = !are_leaders_known || own_end_ns <= reign_end(check->clocks, member);
        if (has_led_then && own_end_ns < end_ns) {
            end_ns = own_end_ns;
        }
    }
    return end_ns;
}

static bool are_all_true(const struct check *check)
{
    return check->clocks->period_count == 0 && check->options.drift_ppm == 0;
}

static uint64_t true_end(struct check_countdown countdown)
{
    return saturated_sum(countdown.from_ns, countdown.duration_ns);
}

uint64_t check_countdown_earliest_end(const struct check *check, struct check_countdown countdown)
{
    if (are_all_true(check)) {
        return true_end(countdown);
    }

    uint64_t end_ns = fastest_end(check, countdown);
    assert(end_ns <= true_end(countdown));
    if (end_ns - countdown.from_ns < countdown.overstay_ns) {
        return countdown.from_ns;
    }
    return end_ns - countdown.overstay_ns;
}

uint64_t check_countdown_latest_end(const struct check *check, struct check_countdown countdown)
{
    uint64_t end_ns = true_end(countdown);
    if (!are_all_true(check)) {
        end_ns = end_at_pace(check, countdown, SLOWEST);
    }

    assert(end_ns >= true_end(countdown));
    return end_ns;
}

/* --- verdicts --- */

static const char *const timed_names[] = {
    [CHECK_TIMED_LEASE] = "a lease",
    [CHECK_TIMED_CHECKPOINT] = "the interval between a lease's checkpoints",
    [CHECK_TIMED_TIMEOUT] = "a request's timeout",
    [CHECK_TIMED_RETENTION] = "the retention of a revision",
};

bool check_countdown_must_run(struct check *check, uint64_t checkers, enum check_timed timed,
                              struct check_countdown countdown, uint64_t at_ns)
{
    if (at_ns >= true_end(countdown)) {
        return false;
    }
    if (at_ns < check_countdown_earliest_end(check, countdown)) {
        return true;
    }

    if (at_ns < fastest_end(check, countdown)) {
        check_limit(
            check, CHECK_LIMIT_EVIDENCE, checkers,
            "a deposed leader with a slow clock renewed a lease; it may be short by what that clock lost");
        return false;
    }
    check_limit(check, CHECK_LIMIT_EVIDENCE, checkers,
                "%s ran on a fast clock; it may be short by what that clock gained meanwhile",
                timed_names[timed]);
    return false;
}

bool check_countdown_must_be_over(struct check *check, uint64_t checkers, enum check_timed timed,
                                  struct check_countdown countdown, uint64_t at_ns)
{
    if (at_ns <= true_end(countdown)) {
        return false;
    }
    if (at_ns > check_countdown_latest_end(check, countdown)) {
        return true;
    }

    check_limit(check, CHECK_LIMIT_EVIDENCE, checkers,
                "%s ran on a slow or frozen clock; it may be long by what that clock lost meanwhile",
                timed_names[timed]);
    return false;
}
