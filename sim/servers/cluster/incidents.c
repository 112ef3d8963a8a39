/* Groups the events of the logs into incidents, and names each as one of the five failures if its lines prove that.
 *
 * An incident begins when a member loses a peer or its leader, stops, or starts again without having stopped. Further
 * trouble joins it until the logs have been calm for a while. What became of each lost member then decides:
 *
 *   stopped   its own log has the signal
 *   dead      its machine refuses connections, or its own log starts again
 *   cut off   its own log goes on meanwhile, and misses the others too
 *   silent    none of these. A dead machine and a cut link look the same from outside, so the incident is unexplained.
 *
 * An election without a lost member is the leader's failure if that leader's log has a slow sync at the time. The
 * members' clocks are taken to agree within a second. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/cluster/logs.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/servers/cluster/evidence.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { LISTED_MAX = 20, UNKNOWN_MAX = 10, LOOK_AHEAD = 2000, TEXT_MAX = 1000 };

#define SECOND_US CLUSTER_LOG_SECOND
#define TIE_US                                                                                               \
    (2 * SECOND_US) /* A journal has whole seconds, so lines this close may be in the wrong order. */

enum verdict { FOLLOWER, LEADER, MAJORITY, PARTITION, BOOTSTRAP, OTHER, UNEXPLAINED, PLANNED, VERDICT_COUNT };
static const char *const verdict_names[VERDICT_COUNT] = {"a follower fails",    "the leader fails",
                                                         "a majority fails",    "the network splits",
                                                         "the bootstrap fails", "another failure",
                                                         "unexplained",         "planned"};

enum fate { SILENT, STOPPED, DEAD, CUT_OFF, FATE_COUNT };

/* What one member's log has shown so far. */
struct view {
    uint64_t down; /* Peers that are inactive. */
    int64_t probed_until_us[CLUSTER_NODES_MAX];
    int64_t up_us[CLUSTER_NODES_MAX];
    bool has_events;
    bool is_starting;
    bool is_stopping;
    bool is_fresh;
    bool has_rejected;                       /* A certificate; that has been listed. */
    bool has_waited;                         /* For a quorum, in its bootstrap; that has been listed. */
    const struct cluster_logged *leaderless; /* Since this event. */
    const struct cluster_logged *error;      /* The last one after which it has not served. */
    int64_t started_us;
    int64_t returned_us; /* When it was last found again. */
};

struct incident {
    const struct cluster_logged *first; /* NULL if none is open. */
    int64_t last_us;
    uint64_t lost;
    uint64_t restarted; /* Those of them that have started again, and serve. */
    uint64_t leaders;   /* That led when it began, or had just been deposed. */
    uint64_t observers; /* That have missed a peer. */
    const struct cluster_logged *loss[CLUSTER_NODES_MAX];
    const struct cluster_logged *election;
    uint32_t election_count;
    bool has_leader_trouble;
    bool has_step_down;
    bool is_planned;
};

struct listed {
    int64_t time_us;
    uint32_t order;
    char text[TEXT_MAX];
};

/* Errors of one wording that log_event.c does not know. */
struct unknown {
    const struct cluster_logged *last;
    uint64_t count;
};

struct analysis {
    const struct cluster_logs *logs;
    struct view views[CLUSTER_NODES_MAX];
    struct incident incident;
    uint64_t away; /* Members that were lost, and have not come back. */
    uint64_t dead; /* Those of them whose process is known to have ended. */
    uint8_t leader;
    uint8_t deposed;
    int64_t deposed_us;
    bool is_deposal_unexplained;
    uint64_t term;
    int64_t calm_us; /* This long without trouble ends an incident. */
    uint32_t change_count;
    uint32_t counts[VERDICT_COUNT];
    struct listed listed[LISTED_MAX]; /* The latest, in a ring. */
    uint32_t listed_count;
    bool has_alarm[CLUSTER_ALARM_COUNT];
    struct unknown unknowns[UNKNOWN_MAX + 1]; /* The last has all further wordings. */
};

static uint32_t count_of(uint64_t nodes)
{
    return (uint32_t)__builtin_popcountll(nodes);
}

static const struct cluster_logged *end_of(const struct cluster_logs *logs, const struct cluster_logged *from)
{
    size_t left = (size_t)(logs->events + logs->event_count - from);
    return from + (left < LOOK_AHEAD ? left : LOOK_AHEAD);
}

/* --- texts --- */

static void list(struct analysis *analysis, enum verdict verdict, const struct cluster_logged *first,
                 const char *text)
{
    char time[CLUSTER_TIME_TEXT_MAX];
    cluster_log_format_time(first->time_us, first->has_year, time);
    struct listed *listed = &analysis->listed[analysis->listed_count++ % LISTED_MAX];
    listed->time_us = first->time_us;
    listed->order = analysis->listed_count;
    struct sim_text line = sim_text_in(listed->text, sizeof listed->text);
    sim_text_add(&line, "%s: %s: %s", time, verdict_names[verdict], text);
    analysis->counts[verdict]++;
}

/* --- what became of a lost member --- */

static bool shows_trouble(enum cluster_event_kind kind)
{
    return kind == CLUSTER_EVENT_PEER_DOWN || kind == CLUSTER_EVENT_PROBE_FAILED ||
           kind == CLUSTER_EVENT_STEPPED_DOWN || kind == CLUSTER_EVENT_CAMPAIGN;
}

/* A process that was only paused misses its peers too, but finds them again at once. So neither it nor they count as
 * cut off. */
static enum fate fate_of(const struct analysis *analysis, uint8_t node, const struct cluster_logged **proof)
{
    const struct cluster_logs *logs = analysis->logs;
    const struct cluster_logged *loss = analysis->incident.loss[node];
    const struct cluster_logged *trouble = NULL;
    int64_t back_us =
        loss->event.kind == CLUSTER_EVENT_PROBE_FAILED ? loss->until_us : logs->nodes[node].last_us;
    bool is_back = false;
    *proof = loss;

    const struct cluster_logged *end = end_of(logs, analysis->incident.first);
    for (const struct cluster_logged *logged = analysis->incident.first; logged < end; logged++) {
        if (is_back && logged->time_us > back_us + TIE_US) {
            break;
        }

        enum cluster_event_kind kind = logged->event.kind;
        bool is_own = logged->node == node;
        bool is_about = logged->peer == node && kind >= CLUSTER_EVENT_PEER_DOWN;
        bool has_lost_id =
            logged->event.peer == loss->event.peer || logged->event.peer == logs->nodes[node].id;
        if ((is_own && (kind == CLUSTER_EVENT_STOP || logged->event.is_removal)) ||
            (is_about && has_lost_id && kind == CLUSTER_EVENT_PEER_REMOVED)) {
            *proof = logged;
            return STOPPED;
        }
        if ((is_own && (kind == CLUSTER_EVENT_START || kind == CLUSTER_EVENT_FATAL)) ||
            (is_about && logged->event.is_refused)) {
            *proof = logged;
            return DEAD;
        }

        trouble = !trouble && is_own && shows_trouble(kind) ? logged : trouble;
        bool has_ended = loss->event.kind == CLUSTER_EVENT_PROBE_FAILED &&
                         !(analysis->away & cluster_node_bit(node)) &&
                         logged->time_us > analysis->incident.last_us + analysis->calm_us;
        if (!is_back && logged > loss && (has_ended || (is_about && kind == CLUSTER_EVENT_PEER_UP))) {
            back_us = has_ended ? loss->until_us : logged->time_us;
            is_back = true;
        }
    }

    bool was_missed_for_long = back_us > loss->time_us + TIE_US;
    bool has_run_meanwhile = was_missed_for_long && trouble && trouble->time_us + SECOND_US < back_us &&
                             logs->nodes[node].last_us > loss->time_us;
    *proof = has_run_meanwhile ? trouble : loss;
    return has_run_meanwhile ? CUT_OFF : SILENT;
}

/* The event of this kind that overlaps the start of the incident, by one of these members; or NULL. */
static const struct cluster_logged *find_overlap(const struct analysis *analysis,
                                                 enum cluster_event_kind kind, uint64_t nodes)
{
    enum { LOOK_BACK = 100 };
    const struct cluster_logs *logs = analysis->logs;
    const struct cluster_logged *first = analysis->incident.first;
    const struct cluster_logged *logged = first - logs->events > LOOK_BACK ? first - LOOK_BACK : logs->events;
    for (const struct cluster_logged *end = end_of(logs, first); logged < end; logged++) {
        int64_t began_us = logged->time_us - (int64_t)(logged->event.seconds * 1e6);
        int64_t slack_us = kind == CLUSTER_EVENT_SLOW_SYNC ? SECOND_US : analysis->calm_us / 2;
        if (logged->event.kind == kind && (nodes & cluster_node_bit(logged->node)) &&
            began_us <= first->time_us + slack_us && logged->until_us >= first->time_us - slack_us) {
            return logged;
        }
    }
    return NULL;
}

/* --- naming an incident --- */

static enum verdict explain_election(const struct analysis *analysis, struct sim_text *text)
{
    const struct incident *incident = &analysis->incident;
    const struct cluster_logged *own = find_overlap(analysis, CLUSTER_EVENT_SLOW_SYNC, incident->leaders);
    const struct cluster_logged *stall =
        own ? own : find_overlap(analysis, CLUSTER_EVENT_SLOW_SYNC, UINT64_MAX);
    const struct cluster_logged *late = find_overlap(analysis, CLUSTER_EVENT_LATE_HEARTBEAT, UINT64_MAX);
    if (incident->is_planned) {
        sim_text_add(text, "the leadership was transferred.");
        cluster_logs_add_quote(text, incident->first);
        return PLANNED;
    }

    if (stall) {
        sim_text_add(text, "the disk of %s stalled for %.3g s%s.", analysis->logs->nodes[stall->node].name,
                     stall->event.seconds,
                     own ? " while it led"
                         : ", but the logs do not show that it led; the members may share storage");
    } else if (late) {
        sim_text_add(text, "the leader's heartbeats were late, as with a slow disk or starved processors.");
    } else if (incident->election_count > 0) {
        sim_text_add(text, "the leader changed. The former leader's log may tell why.");
    } else if (incident->first->event.kind == CLUSTER_EVENT_CAMPAIGN) {
        sim_text_add(text, "%s heard from no leader.", analysis->logs->nodes[incident->first->node].name);
    } else {
        sim_text_add(text, "%s lost the leader. That leader's log may tell why.",
                     analysis->logs->nodes[incident->first->node].name);
    }
    cluster_logs_add_quote(text, stall ? stall : late);
    cluster_logs_add_quote(text, incident->election ? incident->election : incident->first);
    return own ? LEADER : UNEXPLAINED;
}

static enum verdict name_loss(const struct analysis *analysis, const uint64_t fates[FATE_COUNT])
{
    const struct incident *incident = &analysis->incident;
    uint32_t voter_count = analysis->logs->voter_count;
    uint64_t ended = fates[STOPPED] | fates[DEAD];
    uint32_t ended_count = count_of(ended | (analysis->dead & analysis->away));
    if (fates[DEAD] == 0 && fates[CUT_OFF] == 0 && fates[SILENT] == 0) {
        return PLANNED;
    }
    if (fates[DEAD] != 0 && voter_count > 0 && 2 * ended_count >= voter_count) {
        return MAJORITY;
    }
    if (fates[CUT_OFF] != 0 && ended == 0) {
        return PARTITION;
    }

    /* Only a survivor's log shows that no further member has failed. */
    bool is_witnessed = (incident->observers & ~ended) != 0;
    bool may_lack_quorum = incident->has_step_down || (voter_count == 0 && ended_count > 1) ||
                           (incident->has_leader_trouble && incident->election_count == 0);
    if (fates[SILENT] != 0 || fates[CUT_OFF] != 0 || !is_witnessed || may_lack_quorum) {
        return UNEXPLAINED;
    }
    if (ended & incident->leaders) {
        return LEADER;
    }
    return incident->leaders != 0 || !incident->has_leader_trouble ? FOLLOWER : UNEXPLAINED;
}

static const char *remark_on(const struct cluster_logs *logs, enum fate fate, uint64_t nodes,
                             const struct cluster_logged *proof)
{
    if (fate != SILENT) {
        return proof->event.kind == CLUSTER_EVENT_START ? ", and started again" : "";
    }
    for (uint32_t node = 0; node < logs->node_count; node++) {
        if ((nodes & cluster_node_bit(node)) && !logs->nodes[node].file) {
            return "; only its own log can tell a failed machine from a cut link";
        }
    }
    return ", and the logs show no cause, as after a pause or a kill";
}

static enum verdict explain_loss(struct analysis *analysis, struct sim_text *text, bool *has_exit)
{
    static const char *const phrases[FATE_COUNT] = {[SILENT] = " did not answer",
                                                    [STOPPED] = " stopped on request",
                                                    [DEAD] = " went down",
                                                    [CUT_OFF] = " kept running, but lost contact"};
    const struct incident *incident = &analysis->incident;
    uint64_t fates[FATE_COUNT] = {0};
    const struct cluster_logged *proofs[FATE_COUNT] = {NULL};
    for (uint32_t node = 0; node < analysis->logs->node_count; node++) {
        const struct cluster_logged *proof = NULL;
        if (incident->lost & cluster_node_bit(node)) {
            enum fate fate = fate_of(analysis, (uint8_t)node, &proof);
            fates[fate] |= cluster_node_bit(node);
            proofs[fate] = proofs[fate] ? proofs[fate] : proof;
        }
    }

    enum verdict verdict = name_loss(analysis, fates);
    fates[SILENT] = verdict == PARTITION ? 0 : fates[SILENT];
    for (enum fate fate = FATE_COUNT; fate-- > 0;) {
        if (fates[fate] != 0) {
            sim_text_add(text, "%s", text->length > 0 ? " " : "");
            cluster_logs_add_names(text, analysis->logs, fates[fate]);
            sim_text_add(text, "%s%s.", phrases[fate],
                         remark_on(analysis->logs, fate, fates[fate], proofs[fate]));
            cluster_logs_add_quote(text, proofs[fate]);
        }
    }
    cluster_logs_add_quote(text, incident->election);
    if (verdict == UNEXPLAINED && fates[SILENT] == 0) {
        sim_text_add(text, " The other members' logs would tell whether that was all.");
    }

    *has_exit = (fates[STOPPED] | fates[DEAD]) != 0;
    analysis->dead |= (fates[STOPPED] | fates[DEAD]) & analysis->away;
    return verdict;
}

static void close_incident(struct analysis *analysis)
{
    struct incident *incident = &analysis->incident;
    if (!incident->first) {
        return;
    }

    char buffer[TEXT_MAX - 100];
    struct sim_text text = sim_text_in(buffer, sizeof buffer);
    bool has_exit = false;
    enum verdict verdict =
        incident->lost != 0 ? explain_loss(analysis, &text, &has_exit) : explain_election(analysis, &text);
    if (incident->election_count > 1) {
        sim_text_add(&text, " (%u elections)", incident->election_count);
    }
    list(analysis, verdict, incident->first, buffer);

    if (incident->election_count > 0) {
        analysis->is_deposal_unexplained = verdict == UNEXPLAINED && incident->lost == 0;
    }
    analysis->change_count += verdict == PLANNED || has_exit ? 0 : incident->election_count;
    *incident = (struct incident){0};
}

/* --- following the events --- */

/* `lost` may be CLUSTER_NO_NODE. In a rolling restart, each member's absence is an incident of its own. */
static struct incident *join_incident(struct analysis *analysis, const struct cluster_logged *logged,
                                      uint8_t lost)
{
    struct incident *incident = &analysis->incident;
    bool is_healed = incident->lost != 0 && (incident->lost & analysis->away) == 0;
    bool is_other = cluster_node_bit(lost) != 0 &&
                    !(incident->lost & (cluster_node_bit(lost) | cluster_node_bit(logged->node)));
    bool is_stop = lost == logged->node && logged->event.kind == CLUSTER_EVENT_STOP;
    bool is_new_loss = cluster_node_bit(lost) != 0 && logged->event.kind != CLUSTER_EVENT_PROBE_FAILED &&
                       incident->restarted == incident->lost;
    bool is_next = is_healed && (is_other || is_stop || is_new_loss);
    if (incident->first && (logged->time_us > incident->last_us + analysis->calm_us || is_next)) {
        close_incident(analysis);
    }

    if (!incident->first) {
        /* From etcd 3.5 on, a silent leader is replaced long before anybody misses it. */
        bool may_be_late = lost == analysis->deposed && analysis->is_deposal_unexplained;
        int64_t lag_us = analysis->calm_us + (may_be_late ? CLUSTER_PROBE_LAG_US : 0);
        bool was_just_deposed = logged->time_us < analysis->deposed_us + lag_us;
        incident->first = logged;
        incident->leaders =
            cluster_node_bit(analysis->leader) | (was_just_deposed ? cluster_node_bit(analysis->deposed) : 0);
    }
    incident->last_us = logged->until_us > incident->last_us ? logged->until_us : incident->last_us;
    if (cluster_node_bit(lost) != 0 && !(incident->lost & cluster_node_bit(lost))) {
        incident->lost |= cluster_node_bit(lost);
        incident->loss[lost] = logged;
    }
    return incident;
}

/* A member that comes back can cause an election, which belongs to its absence. */
static void note_return(struct analysis *analysis, const struct cluster_logged *logged, uint8_t node)
{
    if (analysis->incident.lost & analysis->away & cluster_node_bit(node)) {
        analysis->incident.last_us =
            logged->time_us > analysis->incident.last_us ? logged->time_us : analysis->incident.last_us;
    }
    if (analysis->away & cluster_node_bit(node)) {
        analysis->views[node].returned_us = logged->time_us;
    }
    analysis->away &= ~cluster_node_bit(node);
    analysis->dead &= ~cluster_node_bit(node);
}

static void follow_link(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct view *view = &analysis->views[logged->node];
    uint8_t peer = logged->peer;
    assert(peer != CLUSTER_NO_NODE);
    bool is_replayed = logged->event.kind == CLUSTER_EVENT_PEER_REMOVED && view->is_starting;
    if (is_replayed) {
        return;
    }
    if (logged->event.kind == CLUSTER_EVENT_PEER_UP || logged->event.kind == CLUSTER_EVENT_PEER_REMOVED) {
        view->down &= ~cluster_node_bit(peer);
        view->up_us[peer] = logged->time_us;
        note_return(analysis, logged, peer);
        return;
    }

    bool is_probe = logged->event.kind == CLUSTER_EVENT_PROBE_FAILED;
    bool is_stale =
        is_probe && view->up_us[peer] != 0 && logged->time_us < view->up_us[peer] + CLUSTER_PROBE_LAG_US;
    bool is_known = (view->down & cluster_node_bit(peer)) || logged->time_us < view->probed_until_us[peer];
    bool may_be_starting = view->up_us[peer] == 0 && logged->until_us < view->started_us + analysis->calm_us;
    if (is_probe && (is_stale || may_be_starting) && !is_known) {
        return;
    }
    if (is_probe) {
        view->probed_until_us[peer] = logged->until_us + CLUSTER_PROBE_LAG_US;
    } else {
        view->down |= cluster_node_bit(peer);
    }

    bool is_in_incident = (analysis->incident.lost & cluster_node_bit(peer)) &&
                          logged->time_us <= analysis->incident.last_us + analysis->calm_us;
    bool is_old_news = (analysis->away & cluster_node_bit(peer)) && !is_in_incident;
    if (!view->is_starting && !view->is_stopping && !is_old_news && (!is_known || is_in_incident)) {
        join_incident(analysis, logged, peer)->observers |= cluster_node_bit(logged->node);
        analysis->away |= is_probe && !logged->event.is_refused ? 0 : cluster_node_bit(peer);
    }
}

static void follow_election(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct view *view = &analysis->views[logged->node];
    bool is_new = logged->event.number > analysis->term;
    bool is_first = view->is_starting &&
                    (view->leaderless || logged->time_us < view->started_us + 10 * analysis->calm_us);
    bool is_change = is_new && !is_first; /* A filtered log may lack the first leader. */
    view->leaderless = NULL;
    view->is_fresh = view->is_starting = false;
    if (is_change) {
        struct incident *incident = join_incident(analysis, logged, CLUSTER_NO_NODE);
        incident->leaders = incident->election_count == 0 && logged->former_leader != CLUSTER_NO_NODE
                                ? cluster_node_bit(logged->former_leader)
                                : incident->leaders;
        incident->election = incident->election ? incident->election : logged;
        incident->election_count++;
        incident->has_leader_trouble = true;
    }
    if (is_new) {
        analysis->deposed = analysis->leader;
        analysis->deposed_us = logged->time_us;
        analysis->leader = logged->peer;
        analysis->term = logged->event.number;
    }
}

static void follow_leader_trouble(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct view *view = &analysis->views[logged->node];
    enum cluster_event_kind kind = logged->event.kind;
    if (kind != CLUSTER_EVENT_TRANSFER && !view->leaderless && !view->is_stopping) {
        view->leaderless = logged;
    }
    if (view->is_starting || view->is_fresh || kind == CLUSTER_EVENT_NO_QUORUM) {
        return;
    }

    struct incident *incident = join_incident(analysis, logged, CLUSTER_NO_NODE);
    if (kind == CLUSTER_EVENT_LOST_LEADER && incident->election_count == 0) {
        incident->leaders = cluster_node_bit(logged->peer);
    }
    incident->is_planned |= kind == CLUSTER_EVENT_TRANSFER;
    incident->has_leader_trouble |= kind != CLUSTER_EVENT_TRANSFER;
    incident->has_step_down |= kind == CLUSTER_EVENT_STEPPED_DOWN && incident->election_count == 0;
}

/* A member that restarts in a loop is listed once. */
static void follow_error(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct view *view = &analysis->views[logged->node];
    bool is_bootstrap = logged->event.kind != CLUSTER_EVENT_FATAL;
    if (view->error && (view->error->event.cause == logged->event.cause || !logged->event.cause)) {
        return;
    }

    char buffer[TEXT_MAX - 100];
    struct sim_text text = sim_text_in(buffer, sizeof buffer);
    cluster_logs_add_error(&text, analysis->logs, logged);
    enum verdict verdict = logged->event.cause ? OTHER : UNEXPLAINED;
    verdict = logged->event.is_removal && !view->is_starting ? PLANNED : verdict;
    list(analysis, is_bootstrap ? BOOTSTRAP : verdict, logged, buffer);
    view->error = logged;
}

static void follow_wait(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct view *view = &analysis->views[logged->node];
    if (view->is_fresh && !view->has_waited && !view->error) {
        char buffer[TEXT_MAX - 100];
        struct sim_text text = sim_text_in(buffer, sizeof buffer);
        sim_text_add(&text, "%s waited for a majority to start.", analysis->logs->nodes[logged->node].name);
        cluster_logs_add_quote(&text, logged);
        list(analysis, BOOTSTRAP, logged, buffer);
        view->has_waited = true;
    }
}

static void list_line(struct analysis *analysis, const struct cluster_logged *logged, const char *what)
{
    char buffer[TEXT_MAX - 100];
    struct sim_text text = sim_text_in(buffer, sizeof buffer);
    sim_text_add(&text, "%s %s.", analysis->logs->nodes[logged->node].name, what);
    cluster_logs_add_quote(&text, logged);
    list(analysis, OTHER, logged, buffer);
}

static void follow_rejection(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct view *view = &analysis->views[logged->node];
    if (!view->has_rejected) {
        list_line(analysis, logged, "began to log connections that failed over a certificate");
    }
    view->has_rejected = true;
}

static void follow_alarm(struct analysis *analysis, const struct cluster_logged *logged)
{
    assert(logged->event.number < CLUSTER_ALARM_COUNT);
    bool is_raised = logged->event.kind == CLUSTER_EVENT_ALARM;
    bool is_replayed = analysis->views[logged->node].is_starting;
    if (is_raised && !is_replayed && !analysis->has_alarm[logged->event.number]) {
        list_line(analysis, logged, "had an alarm, so the cluster refused writes");
    }
    analysis->has_alarm[logged->event.number] = is_raised;
}

static void count_unknown(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct unknown *unknown = analysis->unknowns;
    while (unknown < analysis->unknowns + UNKNOWN_MAX && unknown->last &&
           unknown->last->event.number != logged->event.number) {
        unknown++;
    }
    unknown->last = logged;
    unknown->count += logged->count;
}

static void follow_start(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct view *view = &analysis->views[logged->node];
    bool is_surprise = view->has_events && !view->is_stopping && !view->is_starting && !view->error &&
                       !(analysis->away & cluster_node_bit(logged->node)) &&
                       logged->time_us > view->returned_us + TIE_US;
    if (is_surprise) {
        (void)join_incident(analysis, logged, logged->node);
        analysis->away |= cluster_node_bit(logged->node);
    }
    *view = (struct view){.is_starting = true,
                          .started_us = logged->time_us,
                          .error = view->error,
                          .has_waited = view->has_waited,
                          .has_rejected = view->has_rejected};
}

static void follow(struct analysis *analysis, const struct cluster_logged *logged)
{
    struct view *view = &analysis->views[logged->node];
    switch (logged->event.kind) {
    case CLUSTER_EVENT_START:
        follow_start(analysis, logged);
        break;
    case CLUSTER_EVENT_FRESH:
        view->is_fresh = view->is_starting = true;
        view->started_us = logged->time_us;
        break;
    case CLUSTER_EVENT_PUBLISHED:
        view->is_starting = view->is_stopping = view->is_fresh = false;
        view->error = view->leaderless = NULL;
        analysis->incident.restarted |= analysis->incident.lost & cluster_node_bit(logged->node);
        note_return(analysis, logged, logged->node);
        break;
    case CLUSTER_EVENT_STOP:
        (void)join_incident(analysis, logged, logged->node);
        analysis->away |= cluster_node_bit(logged->node);
        view->is_stopping = true;
        view->leaderless = view->is_starting ? view->leaderless : NULL;
        break;
    case CLUSTER_EVENT_FATAL:
    case CLUSTER_EVENT_BOOTSTRAP_ERROR:
    case CLUSTER_EVENT_MISMATCH:
        follow_error(analysis, logged);
        break;
    case CLUSTER_EVENT_ELECTED:
        follow_election(analysis, logged);
        break;
    case CLUSTER_EVENT_NO_QUORUM:
        follow_wait(analysis, logged);
        follow_leader_trouble(analysis, logged);
        break;
    case CLUSTER_EVENT_LOST_LEADER:
    case CLUSTER_EVENT_CAMPAIGN:
    case CLUSTER_EVENT_STEPPED_DOWN:
    case CLUSTER_EVENT_TRANSFER:
        follow_leader_trouble(analysis, logged);
        break;
    case CLUSTER_EVENT_PEER_DOWN:
    case CLUSTER_EVENT_PROBE_FAILED:
    case CLUSTER_EVENT_PEER_UP:
    case CLUSTER_EVENT_PEER_REMOVED:
        follow_link(analysis, logged);
        break;
    case CLUSTER_EVENT_REJECTED:
        follow_rejection(analysis, logged);
        break;
    case CLUSTER_EVENT_ALARM:
    case CLUSTER_EVENT_DISARMED:
        follow_alarm(analysis, logged);
        break;
    case CLUSTER_EVENT_UNKNOWN_ERROR: /* It may precede the line of a start, so it shows no running member. */
        count_unknown(analysis, logged);
        return;
    case CLUSTER_EVENT_HAS_FOLDER:
    case CLUSTER_EVENT_EXIT:
    case CLUSTER_EVENT_COMPACTED:
    case CLUSTER_EVENT_SLOW_REQUEST:
        return;
    case CLUSTER_EVENT_NO_LEADER:
    case CLUSTER_EVENT_NONE:
    case CLUSTER_EVENT_SLOW_SYNC:
    case CLUSTER_EVENT_LATE_HEARTBEAT:
    case CLUSTER_EVENT_VOTE_REQUEST:
    case CLUSTER_EVENT_MEMBERSHIP:
        break;
    }
    view->has_events = true;
}

/* --- the list --- */

static int compare_listed(const void *a, const void *b)
{
    const struct listed *first = a;
    const struct listed *second = b;
    if (first->time_us != second->time_us) {
        return first->time_us < second->time_us ? -1 : 1;
    }
    return (first->order > second->order) - (first->order < second->order);
}

static void add_incidents(struct analysis *analysis, json_t *evidence)
{
    char buffer[TEXT_MAX];
    struct sim_text text = sim_text_in(buffer, sizeof buffer);
    for (enum verdict verdict = 0; verdict < VERDICT_COUNT; verdict++) {
        if (analysis->counts[verdict] > 0) {
            sim_text_add(&text, "%s%s (%u)", text.length > 0 ? ", " : "", verdict_names[verdict],
                         analysis->counts[verdict]);
        }
    }
    if (analysis->unknowns[0].last) {
        sim_text_add(&text, "%sunexplained errors", text.length > 0 ? ", " : "");
    }
    cluster_evidence_add_line(evidence, "incidents", "incidents in the logs: %s%s",
                              text.length > 0 ? buffer : "none",
                              analysis->listed_count > LISTED_MAX ? "; the last 20 follow" : "");

    uint32_t count = analysis->listed_count < LISTED_MAX ? analysis->listed_count : LISTED_MAX;
    qsort(analysis->listed, count, sizeof *analysis->listed, compare_listed);
    for (uint32_t i = 0; i < count; i++) {
        cluster_evidence_add_line(evidence, "incidents", "%s", analysis->listed[i].text);
    }
}

static void add_unknowns(const struct analysis *analysis, json_t *evidence)
{
    for (uint32_t i = 0; i <= UNKNOWN_MAX && analysis->unknowns[i].last; i++) {
        const struct unknown *unknown = &analysis->unknowns[i];
        char time[CLUSTER_TIME_TEXT_MAX];
        char buffer[TEXT_MAX];
        struct sim_text text = sim_text_in(buffer, sizeof buffer);
        cluster_log_format_time(unknown->last->until_us, unknown->last->has_year, time);
        cluster_logs_add_quote(&text, unknown->last);
        cluster_evidence_add_line(evidence, "incidents", "unexplained: %llu %serror%s until %s, such as%s",
                                  (unsigned long long)unknown->count, i == UNKNOWN_MAX ? "other " : "",
                                  unknown->count == 1 ? "" : "s", time, buffer);
    }
}

/* A log has only the stalls that fell into it. A healthy member may log nothing after its start, so a whole log needs less
 * time than an excerpt. */
static bool is_too_short(const struct cluster_logs *logs, double covered_s)
{
    enum { WHOLE_MIN_S = 5, EXCERPT_MIN_S = 60 };
    for (uint32_t slot = 0; slot < logs->event_count; slot++) {
        if (logs->events[slot].event.kind == CLUSTER_EVENT_START) {
            return covered_s < WHOLE_MIN_S;
        }
    }
    return covered_s < EXCERPT_MIN_S;
}

/* One change is allowed for, since a bystander's log does not show that a transfer was planned. */
static void add_history(const struct analysis *analysis, json_t *evidence)
{
    const struct cluster_logs *logs = analysis->logs;
    double covered_s = 0;
    for (uint32_t i = 0; i < logs->node_count; i++) {
        covered_s = fmax(covered_s, (double)logs->nodes[i].covered_us / 1e6);
    }
    (void)json_object_set_new(evidence, "history",
                              json_pack("{s:i, s:f, s:f, s:i, s:b, s:b}", "changes",
                                        (int)analysis->change_count, "covered", covered_s, "seconds",
                                        fmax(covered_s, CLUSTER_LOG_SPAN_MIN_S), "allowance", 1, "is_log", 1,
                                        "is_too_short", is_too_short(logs, covered_s)));
}

void cluster_logs_explain(const struct cluster_logs *logs, json_t *evidence)
{
    struct analysis *analysis = sim_allocate(sizeof *analysis);
    analysis->logs = logs;
    analysis->leader = analysis->deposed = CLUSTER_NO_NODE;
    analysis->calm_us = cluster_logs_calm_us(logs);

    for (const struct cluster_logged *logged = logs->events; logged < logs->events + logs->event_count;
         logged++) {
        follow(analysis, logged);
    }
    close_incident(analysis);

    add_incidents(analysis, evidence);
    add_unknowns(analysis, evidence);
    add_history(analysis, evidence);
    free(analysis);
}
