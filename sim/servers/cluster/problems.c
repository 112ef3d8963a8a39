/* Words what is still wrong when the logs end, and decides whether a quorum serves.
 *
 * One cause shows in several logs, so each member gets at most one problem, and members with the same one share it:
 *
 *   a split       into clusters that each serve
 *   down          with its error, or else its last lines
 *   a mismatch    of cluster ids, which the member that is right logs too
 *   no leader
 *   certificates  that keep being rejected
 *   a peer        that stays unreachable, unless that peer has a problem of its own
 *
 * An alarm belongs to the whole cluster. A member with neither a problem nor a proof of service is a doubt. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/ending.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { TEXT_MAX = 1500, USUAL_VOTERS = 3 };

/* Sets of members are bits. */
struct report {
    const struct cluster_logs *logs;
    const struct cluster_ending *ending;
    json_t *evidence;
    uint64_t members[CLUSTER_STANDING_COUNT];
    uint64_t explained; /* These have a problem already. */
    bool has_founding_problem;
    struct sim_text text; /* Of the next problem. */
};

static uint32_t first_of(uint64_t nodes)
{
    assert(nodes != 0);
    return (uint32_t)__builtin_ctzll(nodes);
}

static uint32_t count_of(uint64_t nodes)
{
    return (uint32_t)__builtin_popcountll(nodes);
}

static void end_problem(struct report *report, uint64_t nodes, bool is_bootstrap, enum cluster_topic topic)
{
    cluster_evidence_add_problem(report->evidence, is_bootstrap, report->text.data, topic);
    report->text = sim_text_in(report->text.data, report->text.capacity);
    report->explained |= nodes;
    report->has_founding_problem |= is_bootstrap || topic == CLUSTER_TOPIC_SPLIT;
}

/* --- problems of the whole cluster --- */

static void add_alarm(struct report *report, enum cluster_alarm alarm, enum cluster_topic topic,
                      const char *cause)
{
    const struct cluster_logged *proof = report->ending->alarms[alarm].last;
    if (proof) {
        sim_text_add(&report->text, "The cluster refuses writes, since %s.", cause);
        cluster_logs_add_quote(&report->text, proof);
        end_problem(report, 0, false, topic);
    }
}

/* 0 if the member's log does not show it. */
static uint64_t cluster_of(const struct report *report, uint32_t node)
{
    const struct cluster_logged *published = report->ending->states[node].published;
    return published ? published->event.number : 0;
}

static void add_split(struct report *report)
{
    uint64_t known = 0;
    bool do_differ = false;
    for (uint64_t rest = report->members[CLUSTER_SERVING] | report->members[CLUSTER_LEADERLESS]; rest != 0;
         rest &= rest - 1) {
        uint32_t node = first_of(rest);
        if (cluster_of(report, node) != 0) {
            known |= cluster_node_bit(node);
            do_differ |= cluster_of(report, node) != cluster_of(report, first_of(known));
        }
    }
    if (!do_differ) {
        return;
    }

    sim_text_add(&report->text,
                 "The members serve different clusters, each with its own data. The cluster ids are");
    for (uint64_t rest = known; rest != 0; rest &= rest - 1) {
        const struct cluster_logged *proof = report->ending->states[first_of(rest)].published;
        sim_text_add(&report->text, " %" PRIx64 " on %s (%s:%u)%s", proof->event.number,
                     report->logs->nodes[proof->node].name, proof->file, proof->line,
                     count_of(rest) > 1 ? "," : ".");
    }
    end_problem(report, known, false, CLUSTER_TOPIC_SPLIT);
}

static void add_twins(struct report *report, uint32_t node)
{
    const struct cluster_logs *logs = report->logs;
    uint64_t id = logs->nodes[node].id;
    uint64_t twins = 0;
    for (uint64_t rest = report->members[CLUSTER_SERVING] & ~report->explained; id != 0 && rest != 0;
         rest &= rest - 1) {
        if (logs->nodes[first_of(rest)].id == id) {
            twins |= cluster_node_bit(first_of(rest));
        }
    }

    if (count_of(twins) > 1) {
        cluster_logs_add_names(&report->text, logs, twins);
        sim_text_add(&report->text,
                     " have the same member id, %" PRIx64
                     ", so they serve different clusters, each with its own data.",
                     id);
        end_problem(report, twins, false, CLUSTER_TOPIC_SPLIT);
    }
}

/* Members that have lost their data found a cluster with the old id, which a member with the old data then joins. Hosts in
 * different time zones could look the same, so the founder's own log must begin earlier too. */
static void add_second_founding(struct report *report)
{
    const struct cluster_ending *ending = report->ending;
    const struct cluster_logged *founding = ending->founding;
    if (!founding || report->logs->nodes[founding->node].first_us + ending->calm_us > founding->time_us) {
        return;
    }

    uint64_t older = 0;
    for (uint64_t rest = report->members[CLUSTER_SERVING] & ~report->explained; rest != 0; rest &= rest - 1) {
        int64_t since_us = ending->data_since_us[first_of(rest)];
        bool has_run_since = report->logs->nodes[first_of(rest)].last_us > founding->time_us;
        if (since_us != 0 && since_us + ending->calm_us < founding->time_us && has_run_since) {
            older |= cluster_node_bit(first_of(rest));
        }
    }
    if (older != 0) {
        sim_text_add(&report->text,
                     "The members' data may differ: %s started without data and became the leader, but older "
                     "data is on ",
                     report->logs->nodes[founding->node].name);
        cluster_logs_add_names(&report->text, report->logs, older);
        sim_text_add(&report->text, ".");
        cluster_logs_add_quote(&report->text, founding);
        end_problem(report, older, false, CLUSTER_TOPIC_SPLIT);
    }
}

/* --- problems of members --- */

static bool end_alike(const struct report *report, uint32_t a, uint32_t b)
{
    const struct cluster_member_end *first = &report->ending->states[a];
    const struct cluster_member_end *second = &report->ending->states[b];
    if (first->error && second->error) {
        const char *cause = first->error->event.cause;
        return (cause && cause == second->error->event.cause) ||
               strcmp(first->error->quote, second->error->quote) == 0;
    }

    bool are_alike = !first->error && !second->error && first->is_stopping == second->is_stopping;
    for (uint32_t i = 0; i < CLUSTER_LAST_LINES; i++) {
        are_alike &=
            strcmp(report->logs->nodes[a].last.items[i].text, report->logs->nodes[b].last.items[i].text) == 0;
    }
    return are_alike;
}

static void add_down(struct report *report, uint32_t node)
{
    const struct cluster_member_end *state = &report->ending->states[node];
    const struct cluster_node *own = &report->logs->nodes[node];
    uint64_t down = report->members[CLUSTER_DOWN] & ~report->explained;
    if (!(down & cluster_node_bit(node)) ||
        (!state->error && cluster_ending_mismatch(report->ending, node))) {
        return;
    }

    struct cluster_log_event error = {.topic = CLUSTER_TOPIC_MEMBER};
    if (state->error) {
        error = state->error->event;
        cluster_logs_add_error(&report->text, report->logs, state->error);
    } else {
        const char *since = "its last start";
        if (state->is_stopping && !state->is_starting) {
            since = "it was told to stop";
        } else if (!state->is_starting) {
            since = "it exited";
        }
        sim_text_add(&report->text, "%s has not served since %s. Last lines:", own->name, since);
        cluster_last_lines_print(&report->text, &own->last);
    }

    uint64_t others = 0;
    for (uint64_t rest = down & ~cluster_node_bit(node); rest != 0; rest &= rest - 1) {
        if (end_alike(report, node, first_of(rest))) {
            others |= cluster_node_bit(first_of(rest));
        }
    }
    if (others != 0) {
        sim_text_add(&report->text, " Likewise ");
        cluster_logs_add_names(&report->text, report->logs, others);
        sim_text_add(&report->text, ".");
    }
    end_problem(report, others | cluster_node_bit(node), error.kind == CLUSTER_EVENT_BOOTSTRAP_ERROR,
                error.topic);
}

/* Even the members that serve may have founded an empty cluster. */
static void add_mismatch(struct report *report)
{
    uint64_t involved = 0;
    for (uint32_t node = 0; node < report->logs->node_count; node++) {
        if (cluster_ending_mismatch(report->ending, node)) {
            involved |= cluster_node_bit(node) & ~report->explained & ~report->members[CLUSTER_RETIRED];
        }
    }
    if (involved == 0) {
        return;
    }

    uint64_t idle = involved & ~report->members[CLUSTER_SERVING];
    uint64_t named = idle != 0 ? idle : involved;
    cluster_logs_add_names(&report->text, report->logs, named);
    sim_text_add(&report->text,
                 " and a peer belong to different clusters, and the logs do not show which has your data.");
    cluster_logs_add_quote(&report->text, report->ending->states[first_of(named)].mismatch);
    end_problem(report, involved, true, CLUSTER_TOPIC_MEMBER);
}

static void add_lack_of_leader(struct report *report)
{
    const struct cluster_ending *ending = report->ending;
    uint64_t nodes = report->members[CLUSTER_LEADERLESS] & ~report->explained;
    if (nodes == 0) {
        return;
    }

    uint32_t node = first_of(nodes);
    const struct cluster_member_end *state = &ending->states[node];
    const struct cluster_logged *certificate = cluster_ending_certificate(ending, node);
    const struct cluster_logged *link = NULL;
    uint64_t missed = 0;
    for (uint32_t peer = 0; peer < report->logs->node_count; peer++) {
        const struct cluster_logged *miss = cluster_ending_miss(ending, node, peer);
        if (miss && !(report->explained & cluster_node_bit(peer))) {
            link = miss;
            missed |= cluster_node_bit(peer);
        }
    }

    cluster_logs_add_names(&report->text, report->logs, nodes);
    sim_text_add(&report->text, " had %s when the log ended.",
                 state->wait ? "not begun to serve" : "no leader");
    cluster_logs_add_quote(&report->text, cluster_ending_lack_of_leader(ending, node));
    if (missed != 0) {
        sim_text_add(&report->text, " %s could not reach ", report->logs->nodes[node].name);
        cluster_logs_add_names(&report->text, report->logs, missed);
        sim_text_add(&report->text, ".");
    }
    cluster_logs_add_quote(&report->text, certificate ? certificate : link);
    end_problem(report, nodes | missed, state->is_fresh,
                certificate ? CLUSTER_TOPIC_CERTIFICATE : CLUSTER_TOPIC_MEMBER);
}

static void add_certificate(struct report *report, uint32_t node)
{
    const struct cluster_logged *proof = cluster_ending_certificate(report->ending, node);
    if (!proof || ((report->explained | report->members[CLUSTER_RETIRED]) & cluster_node_bit(node))) {
        return;
    }

    sim_text_add(&report->text, "Connections of %s kept failing over a certificate until the log ended.",
                 report->logs->nodes[node].name);
    cluster_logs_add_quote(&report->text, proof);
    end_problem(report, cluster_node_bit(proof->peer), false, CLUSTER_TOPIC_CERTIFICATE);
}

/* The latest failure of one of the witnesses to reach the peer, or NULL. */
static const struct cluster_logged *find_miss(const struct report *report, uint64_t witnesses, uint32_t peer)
{
    const struct cluster_logged *proof = NULL;
    for (; witnesses != 0; witnesses &= witnesses - 1) {
        const struct cluster_logged *miss = cluster_ending_miss(report->ending, first_of(witnesses), peer);
        if (miss && (!proof || miss->until_us > proof->until_us)) {
            proof = miss;
        }
    }
    return proof;
}

static void add_unreachable(struct report *report, uint32_t peer)
{
    uint64_t running = report->members[CLUSTER_SERVING] | report->members[CLUSTER_UNPROVEN];
    const struct cluster_logged *proof = find_miss(report, running & ~report->explained, peer);
    if (!proof || (report->explained & cluster_node_bit(peer))) {
        return;
    }

    sim_text_add(&report->text, "%s could not reach %s when the log ended.",
                 report->logs->nodes[proof->node].name, report->logs->nodes[peer].name);
    cluster_logs_add_quote(&report->text, proof);
    end_problem(report, 0, false, CLUSTER_TOPIC_MEMBER);
}

static void add_doubt(struct report *report, uint32_t node)
{
    if (!(report->members[CLUSTER_UNPROVEN] & ~report->explained & cluster_node_bit(node))) {
        return;
    }

    char buffer[TEXT_MAX];
    struct sim_text last = sim_text_in(buffer, sizeof buffer);
    const struct cluster_logged *new_log = report->ending->states[node].new_log;
    if (new_log) {
        sim_text_add(&last, " It found its data folder, but no write-ahead log (%s:%u).", new_log->file,
                     new_log->line);
    }
    sim_text_add(&last, " Last lines:");
    cluster_last_lines_print(&last, &report->logs->nodes[node].last);
    const char *since = "its last start or stop";
    if (cluster_ending_has_timeouts(report->ending, node)) {
        since = "a request timed out";
    }
    cluster_evidence_add_line(report->evidence, "doubts", "No line shows that %s has served since %s.%s",
                              report->logs->nodes[node].name, since, buffer);
}

/* --- the quorum --- */

/* A member that fails while it replays its log has listed only some voters, and one that was down may list former ones. */
static struct cluster_voters find_voters(const struct report *report)
{
    struct cluster_voters voters = {0};
    for (enum cluster_standing standing = CLUSTER_SERVING;
         voters.count == 0 && standing < CLUSTER_STANDING_COUNT; standing++) {
        for (uint64_t rest = report->members[standing]; rest != 0; rest &= rest - 1) {
            const struct cluster_voters *own = &report->logs->nodes[first_of(rest)].voters;
            if (own->count > voters.count) {
                voters = *own;
            }
        }
    }
    return voters;
}

/* A member whose log has no id may be one that the others know only by its id, so the two count once. */
static uint32_t count_voters(const struct report *report, const struct cluster_voters *voters, uint64_t nodes)
{
    uint32_t identified = 0;
    uint32_t without_id = 0;
    uint32_t without_log = 0;
    for (; nodes != 0; nodes &= nodes - 1) {
        const struct cluster_node *node = &report->logs->nodes[first_of(nodes)];
        const struct cluster_logged *error = report->ending->states[first_of(nodes)].error;
        if (error && error->event.is_removal) {
            continue;
        }

        bool is_voter = voters->count == 0;
        for (uint32_t i = 0; i < voters->count; i++) {
            is_voter |= voters->ids[i] == node->id;
        }

        if (node->id != 0 && !node->file) {
            without_log += is_voter;
        } else if (node->id != 0 && is_voter) {
            identified++;
        } else { /* If no member serves, each may have another list of voters. */
            without_id += node->id == 0 || report->members[CLUSTER_SERVING] == 0;
        }
    }
    return identified + (without_id > without_log ? without_id : without_log);
}

/* The peers that the witnesses cannot reach, and whose own logs have ended. A member that is killed leaves no line. */
static uint64_t find_missing(const struct report *report, uint64_t witnesses, bool needs_refusal)
{
    uint64_t missing = 0;
    for (uint32_t peer = 0; peer < report->logs->node_count; peer++) {
        const struct cluster_logged *miss = find_miss(report, witnesses, peer);
        if (miss && report->logs->nodes[peer].last_us <= miss->time_us &&
            (miss->event.is_refused || !needs_refusal)) {
            missing |= cluster_node_bit(peer);
        }
    }
    return missing;
}

/* A member that serves on logs the loss of the others, so a log that ends before they lose their leader proves nothing. */
static bool does_any_serve_on(const struct report *report, uint64_t nodes)
{
    int64_t loss_us = 0;
    for (uint64_t rest = report->members[CLUSTER_LEADERLESS]; rest != 0; rest &= rest - 1) {
        const struct cluster_member_end *state = &report->ending->states[first_of(rest)];
        if (state->leaderless && state->had_leader && state->leaderless->time_us > loss_us) {
            loss_us = state->leaderless->time_us;
        }
    }

    bool is_found = false;
    for (; nodes != 0; nodes &= nodes - 1) {
        is_found |= report->logs->nodes[first_of(nodes)].last_us >= loss_us;
    }
    return is_found;
}

/* Leaves the answer open unless the logs prove it. A member without a leader may only be cut off, and one that keeps its
 * leader may be reached by peers that it cannot reach itself. */
static void add_quorum(const struct report *report)
{
    const uint64_t *members = report->members;
    uint64_t lost = members[CLUSTER_DOWN] | members[CLUSTER_LEADERLESS] |
                    find_missing(report, members[CLUSTER_LEADERLESS], true);
    uint64_t suspect = lost | find_missing(report, members[CLUSTER_SERVING], false);

    struct cluster_voters voters = find_voters(report);
    uint32_t size = voters.count > 0 ? voters.count : report->logs->voter_count;
    if (size == 0) {
        size = count_voters(report, &voters,
                            lost | members[CLUSTER_SERVING] | members[CLUSTER_UNPROVEN] |
                                members[CLUSTER_UNSEEN]);
        size = size > USUAL_VOTERS ? size : USUAL_VOTERS;
    }

    if (2 * count_voters(report, &voters, lost) >= size) {
        (void)json_object_set(report->evidence, "has_quorum", json_false());
    } else if (2 * count_voters(report, &voters, suspect) < size &&
               does_any_serve_on(report, members[CLUSTER_SERVING] & ~suspect)) {
        (void)json_object_set(report->evidence, "has_quorum", json_true());
    }
}

/* --- the whole --- */

static enum cluster_founding founding_of(const struct report *report)
{
    if (!report->logs->has_history || report->has_founding_problem) {
        return CLUSTER_FOUNDING_UNKNOWN;
    }
    return find_voters(report).count == 1 ? CLUSTER_FOUNDED_ALONE : CLUSTER_FOUNDED_TOGETHER;
}

static void add_for_each(struct report *report, void (*add)(struct report *report, uint32_t node))
{
    for (uint32_t node = 0; node < report->logs->node_count; node++) {
        add(report, node);
    }
}

enum cluster_founding cluster_logs_find_problems(const struct cluster_logs *logs, json_t *evidence)
{
    char buffer[TEXT_MAX];
    struct cluster_ending *ending = cluster_ending_new(logs);
    struct report report = {.logs = logs,
                            .ending = ending,
                            .evidence = evidence,
                            .text = sim_text_in(buffer, sizeof buffer)};
    for (uint32_t node = 0; node < logs->node_count; node++) {
        report.members[cluster_ending_standing(ending, node)] |= cluster_node_bit(node);
    }

    add_alarm(&report, CLUSTER_ALARM_NO_SPACE, CLUSTER_TOPIC_QUOTA, "its database has reached the quota");
    add_alarm(&report, CLUSTER_ALARM_CORRUPT, CLUSTER_TOPIC_CORRUPTION, "the members' data differ");
    add_split(&report);
    add_for_each(&report, add_twins);
    add_second_founding(&report);
    add_for_each(&report, add_down);
    add_mismatch(&report);
    add_lack_of_leader(&report);
    add_for_each(&report, add_certificate);
    add_for_each(&report, add_unreachable);
    add_for_each(&report, add_doubt);
    assert(((report.members[CLUSTER_DOWN] | report.members[CLUSTER_LEADERLESS]) & ~report.explained) == 0);

    bool has_objection = json_object_get(evidence, "problems") || json_object_get(evidence, "doubts");
    if (!has_objection && report.members[CLUSTER_SERVING] == 0) {
        cluster_evidence_add_line(evidence, "doubts", "No line shows that a present member has served.");
    }

    add_quorum(&report);
    (void)json_object_set(evidence, "shows_alarms", json_boolean(logs->shows_alarms));
    (void)json_object_set(evidence, "has_history", json_boolean(logs->has_history));
    enum cluster_founding founding = founding_of(&report);
    free(ending);
    return founding;
}
