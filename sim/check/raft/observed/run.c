/* The clusters and members of a run, and the way from a broken rule to a finding or an exemption. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/state.h"

#include "core/base/hash.h"
#include "sim/check/generations.h"
#include "sim/check/limits.h"
#include "sim/check/state.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum { RECENT_MAX = 1 << 17 };

static const char *const state_names[RULES_STATE_COUNT] = {
    [RULES_TRUNCATED] = "a follower truncated its log",
    [RULES_SNAPSHOT_OVER_CONFLICT] = "a snapshot replaced a conflicting log",
    [RULES_SNAPSHOT_WITH_CHANGE] = "a snapshot changed a member's configuration",
    [RULES_RIVAL_CANDIDATES] = "a term had two candidates",
    [RULES_STALE_CANDIDATE] = "a candidate's log was behind a voter's",
    [RULES_LONGER_STALE_CANDIDATE] = "a candidate's log was as long as a voter's, but older",
    [RULES_ASKED_AFTER_RESTART] = "a restarted voter was asked for a second vote",
    [RULES_INHERITED_ENTRIES] = "a leader inherited uncommitted entries",
    [RULES_INHERITED_CHANGE] = "a leader inherited an uncommitted membership change",
    [RULES_OLD_ENTRY_ON_QUORUM] = "an entry of an older term was on a quorum, but uncommitted",
    [RULES_OVERLAPPING_CHANGE] = "a membership change was forwarded while another was pending",
    [RULES_EARLY_READ] = "a read was forwarded before the leader's first commit",
    [RULES_READ_WITH_LEARNER] = "a learner answered the heartbeat of a read",
    [RULES_LEADER_WITHOUT_QUORUM] = "a leader heard no quorum for an election timeout",
    [RULES_UNSYNCED_RECOVERY] = "a member restarted from unsynced log records",
};

struct check_rules *rules_new(struct check *check)
{
    assert(!check->rules);
    check->rules = base_zalloc(&sim_memory, sizeof *check->rules);
    check->rules->check = check;
    base_arena_init(&check->rules->arena, &sim_memory);
    return check->rules;
}

struct check_rules *check_rules_at(struct check *check, uint64_t now, check_change_decoder decode)
{
    if (!check->rules) {
        rules_new(check)->decode = decode;
        for (int state = 0; state < RULES_STATE_COUNT; state++) {
            check_state(check, state_names[state], false);
        }
    }
    check->rules->now = now;
    return check->rules;
}

void check_rules_free(struct check_rules *rules)
{
    if (rules) {
        shown_free(rules->shown);
        base_arena_release(&rules->arena);
        check_table_release(&rules->recent[0]);
        check_table_release(&rules->recent[1]);
        free(rules);
    }
}

void check_rules_blind(struct check_rules *rules, const char *why)
{
    rules->blindness = why;
    check_blind(rules->check,
                CHECK_BIT(ELECTION) | CHECK_BIT(PERSISTED) | CHECK_BIT(COMMIT) | CHECK_BIT(APPEND_ONLY), why);
}

void *rules_allocate(struct check_rules *rules, size_t size)
{
    return memset(base_arena_alloc(&rules->arena, size), 0, size);
}

struct rules_member *rules_member(struct check_rules *rules, uint32_t number)
{
    assert(number >= 1 && number <= RAFT_MEMBERS_MAX);
    return rules->members[number].cluster ? &rules->members[number] : NULL;
}

struct rules_identity *rules_identity(struct check_rules *rules, struct rules_cluster *cluster, raft_id id)
{
    for (struct rules_identity *known = cluster->identities; known; known = known->next) {
        if (known->id == id) {
            return known;
        }
    }
    struct rules_identity *identity = rules_allocate(rules, sizeof *identity);
    *identity = (struct rules_identity){.next = cluster->identities, .id = id};
    cluster->identities = identity;
    return identity;
}

void check_rules_closed(struct check_rules *rules, uint32_t member)
{
    assert(member >= 1 && member <= RAFT_MEMBERS_MAX);
    rules->members[member] = (struct rules_member){.number = member};
}

void check_rules_opened(struct check_rules *rules, uint32_t number, uint64_t cluster_id, raft_id id)
{
    const struct check_generations *generations = rules->check->generations;
    check_rules_closed(rules, number);
    if (!generations) {
        return; /* No black-box checker runs. */
    }
    struct rules_member *member = &rules->members[number];
    uint32_t generation = generations->of[number];
    struct rules_cluster *cluster = rules->clusters;
    while (cluster && (cluster->id != cluster_id || cluster->generation != generation)) {
        cluster = cluster->next;
    }
    if (!cluster) {
        cluster = rules_allocate(rules, sizeof *cluster);
        *cluster = (struct rules_cluster){.next = rules->clusters,
                                          .id = cluster_id,
                                          .quorums = check_quorums_of(rules->check),
                                          .generation = generation,
                                          .founding_term = RULES_FOUNDING_TERM};
        rules->clusters = cluster;
        if (generation != 0 && generation == generations->forced) {
            cluster->is_forced = true;
            cluster->inherited_term = UINT64_MAX; /* Until this member has read its log. */
        }
    }
    if (generation < generations->intact_from) {
        cluster->excuse = "the scenario permits data loss, and a member has restarted";
    }
    member->cluster = cluster;
    member->identity = rules_identity(rules, cluster, id);
    member->is_recovering = true;
}

void rules_reach(struct check_rules *rules, enum rules_state state, bool is_reached)
{
    if (is_reached && !rules->shown && (rules->reached_states >> state & 1) == 0) {
        rules->reached_states |= 1u << state;
        check_state(rules->check, state_names[state], true);
    }
}

static uint64_t key_of(const struct rules_cluster *cluster, enum rules_topic topic, uint64_t subject)
{
    return base_hash_u64(base_hash_u64(base_hash_u64(cluster->id, cluster->generation), topic), subject);
}

void rules_remember(struct check_rules *rules, const struct rules_cluster *cluster, enum rules_topic topic,
                    uint64_t subject, uint64_t value)
{
    uint64_t key = key_of(cluster, topic, subject);
    if (rules->recent[0].count == RECENT_MAX) {
        check_table_release(&rules->recent[1]);
        rules->recent[1] = rules->recent[0];
        rules->recent[0] = (struct check_table){0};
    }
    if (check_table_find(&rules->recent[0], key) != CHECK_TABLE_NONE) {
        check_table_remove(&rules->recent[0], key);
    }
    if (value < CHECK_TABLE_NONE) {
        check_table_add(&rules->recent[0], key, (uint32_t)value);
    }
}

uint32_t rules_recall(const struct check_rules *rules, const struct rules_cluster *cluster,
                      enum rules_topic topic, uint64_t subject)
{
    uint64_t key = key_of(cluster, topic, subject);
    uint32_t value = check_table_find(&rules->recent[0], key);
    return value != CHECK_TABLE_NONE ? value : check_table_find(&rules->recent[1], key);
}

/* Facts by which a catalogue can tell a known bug from a new one. */
static void add_circumstances(const struct rules_member *member, struct check_finding *finding)
{
    if (member->resurrectable_after != 0) {
        check_finding_number(finding, "truncated_after", CHECK_OPERAND_INDEX,
                             (int64_t)member->resurrectable_after);
    }
    if (member->has_repeated_read) {
        check_finding_number(finding, "has_repeated_read", CHECK_OPERAND_FLAG, true);
    }
}

void rules_report(struct check_rules *rules, const struct rules_member *member, enum check_judge checker,
                  const char *rule, struct rules_place place, const char *format, ...)
{
    assert(!rules->shown);
    if (member->is_recovering) {
        return; /* These records were checked when they were written. */
    }
    const char *excuse = rules->blindness ? rules->blindness : member->cluster->excuse;
    if (excuse && checker != CHECK_PERSISTED) {
        check_limit(rules->check, CHECK_LIMIT_EVIDENCE, UINT64_C(1) << checker, "%s", excuse);
        return;
    }
    char text[400];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    struct check_finding *finding = check_finding_new(checker, rules->now, member->number, rule);
    check_finding_number(finding, "member", CHECK_OPERAND_MACHINE, member->number);
    check_finding_number(finding, "term", CHECK_OPERAND_TERM, (int64_t)place.term);
    if (place.index != 0) {
        check_finding_number(finding, "index", CHECK_OPERAND_INDEX, (int64_t)place.index);
    }
    add_circumstances(member, finding);
    check_finding_describe(finding, "m%" PRIu32 " %s", member->number, text);
    check_defer(rules->check, finding);
}
