/* Each kind of reason has one sentence, or a present and a past form. A sentence names its fields in braces:
 *
 *     {m} {p}        the machine and the peer        {quote} {lease} {status}
 *     {members}      "m1 or m2"                      {n} {other}      the two numbers
 *     {from} {to}    times                           {span} {took}    durations; {took} is from {from} to {to}
 *     {at}           "at line 5", or else the time   {of}             " of line 5", or else " at" and the time
 *
 * Of [one|another], the first is said in the present, while the state lasts. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/diagnosis/text.h"

#include "sim/base/text.h"
#include "sim/check/quorums.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

enum { MILLISECOND_NS = 1000000 };

static const char *const sentences[] = {
    [DIAGNOSIS_NO_REPLY] = "{request} [has had no reply{from p} since {then}|got no reply{from p} in {took}]",
    [DIAGNOSIS_NOT_SENT] =
        "{request} [has not been sent: {m} has|was never sent: {m} had] no connection to {members}",
    [DIAGNOSIS_REFUSED] = "{request} failed{on p} with \"{status}\"",
    [DIAGNOSIS_RETRIED] = "an attempt on {p} had failed with \"{status}\"",
    [DIAGNOSIS_SLOW_REPLY] = "{request} took {took}",
    [DIAGNOSIS_NO_EVENT] = "{request} [has had no event{from p} since {from}|got no event{from p} in {took}]",
    [DIAGNOSIS_LATE_REPLY] = "[|the reply came at {to}, but ]the timeout of {m} is {span}",
    [DIAGNOSIS_GAVE_UP] = "{p} itself gave up after {took}, although the timeout of {m} is {span}",
    [DIAGNOSIS_BACKOFF] = "{m} was backing off: it had last tried to connect at {from}, to {p}",
    [DIAGNOSIS_NO_PINGS] = ("{m} stayed on {p}, although it has other endpoints: without keepalive pings, it "
                            "does not notice a silent member"),
    [DIAGNOSIS_LEADERLESS_WATCH] =
        "the watch does not set require_leader, so it stays on a member without a leader",
    [DIAGNOSIS_WRITTEN] = "{quote} succeeded{through p}",
    [DIAGNOSIS_REQUESTED] = "{quote}{target} succeeded {at}",
    [DIAGNOSIS_UNRESOLVED] = "{m} sent {quote}{target} {at}, with an unknown outcome",

    [DIAGNOSIS_ALARM] = "{m} raised the alarm {alarm} at {from}, and it lasts until it is disarmed",
    [DIAGNOSIS_NEW_ALARM] = "{m} raised the alarm {alarm} during that request",
    [DIAGNOSIS_UNDEFRAGMENTED] =
        "no client defragmented {m} after the compaction{of}, and only that shrinks the database's file",
    [DIAGNOSIS_WATCH_POSITION] =
        "at {from}, the watch waited for revision {n}; after a break, it resumes where it was",
    [DIAGNOSIS_COMPACTED] = "{m} compacted the history up to revision {n} at {from}",
    [DIAGNOSIS_NOT_CONNECTED] = "{m} [is|was] not connected to {p}",
    [DIAGNOSIS_NEWLY_CONNECTED] =
        "{m} [has|had] been connected to {p} for less than the {span} that a change of members needs",
    [DIAGNOSIS_LEARNER] = "{m} is a learner{added}",
    [DIAGNOSIS_ONLY_ENDPOINT] = "{p} is the only endpoint of {m}",

    [DIAGNOSIS_DISK_WAIT] =
        "{m} [has been waiting for its disk since {from}|waited for its disk from {from} to {to}]",
    [DIAGNOSIS_DISK_BUSY] =
        "an operation on the disk of {m} [has been pending since {from}|took from {from} to {to}]",
    [DIAGNOSIS_DISK_ERROR] = "the disk of {m} refused an operation that was issued at {from}",

    [DIAGNOSIS_BACKUP] = "the backup was taken {at}",
    [DIAGNOSIS_OLD_BACKUP] =
        "the backup was taken {at}, so it lacks what followed, up to the {quote}{(revision)}",
    [DIAGNOSIS_MISSED] = "{m} was out of touch during the {quote}{of}",
    [DIAGNOSIS_MARKED_COMPACTED] = "the restore {at} set mark_compacted, which drops all earlier revisions",

    [DIAGNOSIS_NOT_STARTED] = "{m} [has never been started|was not started until {to}]",
    [DIAGNOSIS_ONLY_ADDED] = "{m} was added {at}, and [has never been started|was not started until {to}]",
    [DIAGNOSIS_DOWN] = "{m} [has been down since {from}|was down from {from} to {to}]",
    [DIAGNOSIS_EXITED] = "{m} exited at {from}: {quote}",
    [DIAGNOSIS_STARTED] = "{m} {start} {at}",
    [DIAGNOSIS_UNRESTORED] = "{m} was to be restored from a backup {at}",
    [DIAGNOSIS_STARTED_AGAIN] = "{m} was started again {at}, still with the id of a removed member",
    [DIAGNOSIS_DISK_LOSS] = "the disk of {m} lost unsynced data at {from}",
    [DIAGNOSIS_OTHER_CLUSTER] = "{m} has another cluster id than {p}",
    [DIAGNOSIS_TOKEN] = "{m} was started with the token {quote} {at}",
    [DIAGNOSIS_PEERS] = "{m} was bootstrapped {at} with {peers}",
    [DIAGNOSIS_KEPT_ID] =
        "{m} kept the cluster id in its data when it was started with the token {quote} {at}",
    [DIAGNOSIS_BEHIND] = "{m} has reported entry {n} as applied, and the leader {p} entry {other}",
    [DIAGNOSIS_LAST_REVISION] =
        "the watch waits for revision {other}, but the cluster's last reply had revision {n}",
    [DIAGNOSIS_AT_REVISION] = "the watch waits for revision {other}, but {m} is at {n}",

    [DIAGNOSIS_STOPPING] =
        "{m} was told to stop {at}, and [is still shutting down|was shutting down until {to}]",
    [DIAGNOSIS_UNANNOUNCED] =
        ("{m} [accepts|accepted] no client: it [has|had] not yet announced itself to the "
         "cluster since its start"),
    [DIAGNOSIS_NEEDS_SNAPSHOT] =
        ("{m} [is|was] behind and [needs|needed] a snapshot, but [has|had] not acknowledged "
         "{transfers}"),

    [DIAGNOSIS_NO_LEADER] = "{m} [knows no leader|knew no leader from {from} to {to}]",
    [DIAGNOSIS_FOLLOWS] = "{m} [follows {p}|followed {p} until {to}]",
    [DIAGNOSIS_LEADS] = "{m} [has led{term} since {from}{available}|had led{term} since {from}]",
    [DIAGNOSIS_STILL_LEADS] = "{m} [still acts|still acted at {from}] as the leader{of term}{although}",
    [DIAGNOSIS_ELECTED] = "{m} became the leader{of term} at {from}",
    [DIAGNOSIS_REPLACED] = "{m} had lost the leadership{of term}",
    [DIAGNOSIS_HANDED_OVER] = "{m} handed the leadership{of term} to {p} at {from}",
    [DIAGNOSIS_CAMPAIGNED] = "{m} began an election{for term} at {from}",
    [DIAGNOSIS_UNELECTED] = "no member [has|had] won an election since {since}{timeout}",
    [DIAGNOSIS_TOO_FEW_UP] = "{no quorum}: {count} of {total} {voters are} up{needed}",
    [DIAGNOSIS_NO_QUORUM] = ("{m} [has no quorum|had no quorum at {from}]: {count} of {total} {voters are} "
                             "available to it{needed}"),
    [DIAGNOSIS_NO_QUORUM_ANYWHERE] =
        "{no quorum}: {count} of {total} {voters are} available to {m}, no more to any other{needed}",
    [DIAGNOSIS_WRITE_GAP] = "no write succeeded from {from} to {to}",

    [DIAGNOSIS_ABSENT] = "{m} found no key {quote}",
    [DIAGNOSIS_NEVER_PUT] = "no put of {quote} had been acknowledged",
    [DIAGNOSIS_LACKS] = "{m} answered without the {quote}{of}",
    [DIAGNOSIS_UNAPPLIED] = "{m} had not applied the {quote}{of}",
    [DIAGNOSIS_UNDELIVERED] = "the {quote}{of} was acknowledged, but {m} had not delivered its event",
    [DIAGNOSIS_PRESENT] = "{m} answered with the value of the {quote}{of}",
    [DIAGNOSIS_LAST_WRITE] = "the comparison failed; the key's last acknowledged write was the {quote}{of}",
    [DIAGNOSIS_UNCHANGED] =
        "the last acknowledged write to its keys was the {quote}{of}, before the revision that it waits for",
    [DIAGNOSIS_NOT_DELETED] = "the {quote}{of} was acknowledged, and no delete of its key was seen",
    [DIAGNOSIS_ATTACHED] = "{quote} was attached to lease {lease} {at}",
    [DIAGNOSIS_DETACHED] = "the key once had lease {lease}, but the {quote}{of} detached it",
    [DIAGNOSIS_FORMER_LEASE] =
        "{quote} once had lease {lease}, and vanished when that ended: both happened between {from} and {to}",
    [DIAGNOSIS_LOCAL_READ] = "the read was serializable, so it did not wait for {m} to apply that write",

    [DIAGNOSIS_EXPIRED] = "lease {lease} expired on {m} at {from}",
    [DIAGNOSIS_REVOKED] = "{m} proposed to revoke lease {lease} at {from}, which no client had asked for",
    [DIAGNOSIS_GIVEN_UP] = "{m} gave up lease {lease} at {from}",
    [DIAGNOSIS_GRANTED] =
        "{the lease} was granted for {span} at {from}{(line)}, and no renewal was acknowledged[| by then]",
    [DIAGNOSIS_RENEWED] = "[|by then, ]{the lease} was last renewed at {from}{through p}, for {span}",
    [DIAGNOSIS_NOT_RENEWED] = "{m} sent no renewal from then until {to}",
    [DIAGNOSIS_AUTO_RENEWED] = "that was an automatic renewal by {m}",
    [DIAGNOSIS_TTL_RAISED] = "the grant had asked for {span}, which the server raised",
    [DIAGNOSIS_AUTO_OFF] = "its automatic renewal was turned off {at}",
    [DIAGNOSIS_TTL_RESTART] =
        "{m} became the leader at {from}, and a new leader restarts every TTL{elections}",

    [DIAGNOSIS_LOCK_MISSED] =
        "{m} [has waited for the lock {quote} since {from}|did not get the lock {quote} in {took}]",
    [DIAGNOSIS_LOCK_TAKEN] = "{m} got the lock {quote} at {from}",
    [DIAGNOSIS_LOCK_HELD] = "{m} had held it since {from}{(line)}",
    [DIAGNOSIS_LOCK_LOST] = "{m} had got it at {from}{(line)}, and had not released it",
    [DIAGNOSIS_LOCK_LAPSED] = "{m} lost the lock {quote}, which it had got at {from}{(line)}",
    [DIAGNOSIS_LOCK_OUTLIVED] =
        "{m} had lost the lock {quote} by the time of that write, after it got it at {from}{(line)}",
    [DIAGNOSIS_LOCK_SHARED] =
        "{m} had got it at {from}{(line)} with the same lease, and one lease counts as one holder",
    [DIAGNOSIS_LOCK_RELEASED] = "{m} had held it, until {p} deleted its key {at}",
    [DIAGNOSIS_LOCK_BLOCKED] =
        "the key {quote}, put {at}, is older and has the lock's prefix, so it counts as a holder",
    [DIAGNOSIS_LOCK_QUEUED] =
        "{m} had asked for it first, at {from}{(line)}, and its key was still in the queue",
};

/* The other faults are named by their labels. */
static const char *const fault_sentences[SIM_KIND_COUNT] = {
    [SIM_KIND_CRASH] = "{m} crashed {at}[|, and restarted at {to}]",
    [SIM_KIND_POWER_OFF] = "{m} lost power {at}[|, and restarted at {to}]",
    [SIM_KIND_STOP] = "{m} was stopped {at}[|, and restarted at {to}]",
    [SIM_KIND_PAUSE] = "{m} was paused {at}[|, until {to}]",
    [SIM_KIND_ISOLATE] = "{m} was cut off {at}[|, until {to}]",
    [SIM_KIND_DISK_STALL] = "the disk of {m} was stalled {at}[|, until {to}]",
    [SIM_KIND_DISK_FULL] = "the size of the disk of {m} was limited {at}[|, until {to}]",
    [SIM_KIND_WIPE] = "the data of {m} was wiped {at}",
    [SIM_KIND_STALE_DISK] = "the files of {m} were replaced by an older copy {at}",
    [SIM_KIND_BIT_FLIP] = "bits were flipped on the disk of {m} {at}",
    [SIM_KIND_FILE_DAMAGE] = "files of {m} were damaged {at}",
};

static const char *const setting_sentences[] = {
    [DIAGNOSIS_QUOTA] = "the setting quota limits its database to {bytes}",
    [DIAGNOSIS_MAX_REQUEST] = "the setting max_request is {bytes}",
    [DIAGNOSIS_MAX_LEARNERS] = "the setting max_learners is {other}",
    [DIAGNOSIS_COMPACT_PERIOD] = "the setting compact_period is {other span}",
    [DIAGNOSIS_COMPACT_REVISIONS] = "the setting compact_revisions is {other}",
    [DIAGNOSIS_NO_PRE_VOTE] =
        "the setting pre_vote is off, so a member raises its term without asking the others",
    [DIAGNOSIS_NO_CHECK_QUORUM] =
        "the setting check_quorum is off, so a leader without a quorum does not step down",
    [DIAGNOSIS_LEASE_READS] = "the setting read is \"lease\", so a leader answers without asking a quorum",
    [DIAGNOSIS_NO_FENCING] = "the setting lease_fencing is off, so a former leader's revocation takes effect",
    [DIAGNOSIS_SYNC_TIME] = "the setting disk lets a sync take up to {other span}",
    [DIAGNOSIS_STRICT_RECONFIG] = ("the setting strict_reconfig is on, so even a cluster with a quorum "
                                   "refuses a change that could endanger it"),
    [DIAGNOSIS_HAZARD] = "{quote}",
    [DIAGNOSIS_SOCKET_BUFFER] = "each socket buffers only {bytes}",
};

struct writer {
    struct sim_text text;
    struct diagnosis_namer namer;
    const struct diagnosis_chain *chain;
    const struct diagnosis_reason *reason;
};

/* --- values --- */

static void put_time(struct writer *writer, uint64_t time_ns)
{
    uint64_t time_ms = time_ns / MILLISECOND_NS;
    sim_text_add(&writer->text, "%" PRIu64 ".%03" PRIu64 "s", time_ms / 1000, time_ms % 1000);
}

static void put_span(struct writer *writer, uint64_t span_ns)
{
    char text[SIM_SPAN_TEXT];
    sim_span_text(span_ns, text);
    sim_text_add(&writer->text, "%s", text);
}

static void put_machine(struct writer *writer, const char *lead, uint32_t machine)
{
    char name[DIAGNOSIS_NAME_BYTES];
    writer->namer.name(writer->namer.context, machine, name);
    sim_text_add(&writer->text, "%s%s", lead, name);
}

static void put_bytes(struct writer *writer, uint64_t size_bytes)
{
    static const char *const units[] = {"bytes", "KiB", "MiB", "GiB"};
    size_t unit = 0;
    while (size_bytes >= 1024 && size_bytes % 1024 == 0 && unit + 1 < sizeof units / sizeof units[0]) {
        size_bytes /= 1024;
        unit++;
    }
    sim_text_add(&writer->text, "%" PRIu64 " %s", size_bytes, units[unit]);
}

static void put_members(struct writer *writer, uint64_t members)
{
    const char *lead = "";
    for (uint32_t member = 1; members != 0; member++, members >>= 1) {
        if ((members & 1) != 0) {
            put_machine(writer, lead, member);
            lead = __builtin_popcountll(members) == 2 ? " or " : ", ";
        }
    }
}

static bool is_past(const struct diagnosis_reason *reason)
{
    enum diagnosis_kind kind = reason->kind;
    bool is_moment = kind == DIAGNOSIS_NOT_CONNECTED || kind == DIAGNOSIS_NEWLY_CONNECTED ||
                     kind == DIAGNOSIS_STILL_LEADS || kind == DIAGNOSIS_UNELECTED ||
                     kind == DIAGNOSIS_TOO_FEW_UP || kind == DIAGNOSIS_NO_QUORUM ||
                     kind == DIAGNOSIS_NO_QUORUM_ANYWHERE || kind == DIAGNOSIS_UNANNOUNCED ||
                     kind == DIAGNOSIS_NEEDS_SNAPSHOT;
    return reason->is_past || (!is_moment && reason->to_ns != DIAGNOSIS_LASTS);
}

/* --- phrases --- */

static void put_place(struct writer *writer, const char *before_line)
{
    if (writer->reason->line != 0) {
        sim_text_add(&writer->text, "%s line %" PRIu32, before_line, writer->reason->line);
    } else {
        sim_text_add(&writer->text, "at ");
        put_time(writer, writer->reason->from_ns);
    }
}

static void put_target(struct writer *writer)
{
    if (writer->reason->number != 0) {
        put_machine(writer, " (", (uint32_t)writer->reason->number);
        sim_text_add(&writer->text, ")");
    }
}

/* The failed line's own request needs no place. */
static bool is_own_request(const struct diagnosis_reason *reason)
{
    return reason->parent == 0 && !reason->is_aside && !reason->is_of_load;
}

/* Does put_request say when it was sent? */
static bool names_time(const struct diagnosis_reason *reason)
{
    return !is_own_request(reason) && (reason->lease != 0 || reason->is_of_load || reason->line == 0);
}

static void put_request(struct writer *writer)
{
    const struct diagnosis_reason *reason = writer->reason;
    if (is_own_request(reason)) {
        sim_text_add(&writer->text, "%s", reason->quote);
        put_target(writer);
        return;
    }

    if (reason->lease != 0 && reason->parent != 0) {
        sim_text_add(&writer->text, "the renewal at ");
        put_time(writer, reason->from_ns);
    } else if (reason->lease != 0) {
        sim_text_add(&writer->text, "the renewal of lease %" PRIx64 " at ", (uint64_t)reason->lease);
        put_time(writer, reason->from_ns);
    } else if (reason->is_of_load) {
        sim_text_add(&writer->text, "a load's %s at ", reason->quote);
        put_time(writer, reason->from_ns);
    } else {
        sim_text_add(&writer->text, "the %s ", reason->quote);
        put_place(writer, "of");
    }
}

static void put_no_quorum(struct writer *writer)
{
    const struct diagnosis_reason *reason = writer->reason;
    const char *subject = reason->number == CHECK_TO_ELECT ? "no leader" : "nothing";
    const char *verb = reason->number == CHECK_TO_ELECT ? "elected" : "committed";
    sim_text_add(&writer->text, "no quorum, so %s %s be %s", subject, is_past(reason) ? "could" : "can",
                 verb);
    if (is_past(reason)) {
        sim_text_add(&writer->text, " at ");
        put_time(writer, reason->from_ns);
    }
}

static void put_needed(struct writer *writer)
{
    const struct diagnosis_reason *reason = writer->reason;
    if (reason->needed == 0) {
        sim_text_add(&writer->text, ", which the declared quorums do not accept");
    } else {
        sim_text_add(&writer->text, ", and %" PRIu32 " %s needed", reason->needed,
                     reason->needed == 1 ? "is" : "are");
    }
}

static void put_term(struct writer *writer, const char *lead, uint64_t term)
{
    if (term != 0) {
        sim_text_add(&writer->text, "%s term %" PRIu64, lead, term);
    }
}

static void put_transfers(struct writer *writer)
{
    const struct diagnosis_reason *reason = writer->reason;
    if (reason->count == 1) {
        put_machine(writer, "the transfer that ", reason->peer);
        sim_text_add(&writer->text, " began at ");
    } else {
        sim_text_add(&writer->text, "any of %" PRIu32 " transfers since ", reason->count);
    }
    put_time(writer, reason->from_ns);
}

static bool is_named(const char *name, size_t length, const char *wanted)
{
    return strlen(wanted) == length && strncmp(name, wanted, length) == 0;
}

#define NAMED(wanted) is_named(name, length, wanted)

static bool put_machine_field(struct writer *writer, const char *name, size_t length)
{
    const struct diagnosis_reason *reason = writer->reason;
    static const struct {
        const char *name, *lead;
    } peers[] = {{"p", ""}, {"from p", " from "}, {"on p", " on "}, {"through p", " through "}};
    for (size_t slot = 0; slot < sizeof peers / sizeof peers[0]; slot++) {
        if (NAMED(peers[slot].name)) {
            if (reason->peer != 0) {
                put_machine(writer, peers[slot].lead, reason->peer);
            }
            return true;
        }
    }

    if (NAMED("m") && reason->machine != 0) {
        put_machine(writer, "", reason->machine);
    } else if (NAMED("m")) {
        sim_text_add(&writer->text, "%s", reason->kind == DIAGNOSIS_UNRESOLVED ? "a program" : "the server");
    } else if (NAMED("target")) {
        put_target(writer);
    } else if (NAMED("members")) {
        put_members(writer, reason->members);
    } else {
        return false;
    }
    return true;
}

static bool put_time_field(struct writer *writer, const char *name, size_t length)
{
    const struct diagnosis_reason *reason = writer->reason;
    if (NAMED("then") && names_time(reason)) {
        sim_text_add(&writer->text, "then");
    } else if (NAMED("from") || NAMED("then")) {
        put_time(writer, reason->from_ns);
    } else if (NAMED("to")) {
        put_time(writer, reason->to_ns);
    } else if (NAMED("took")) {
        put_span(writer, reason->to_ns - reason->from_ns);
    } else if (NAMED("span")) {
        put_span(writer, reason->span_ns);
    } else if (NAMED("other span")) {
        put_span(writer, reason->other_number);
    } else if (NAMED("at")) {
        put_place(writer, "at");
    } else if (NAMED("of")) {
        sim_text_add(&writer->text, " ");
        put_place(writer, "of");
    } else if (NAMED("line")) {
        sim_text_add(&writer->text, "%" PRIu32, reason->line);
    } else if (NAMED("(line)")) {
        if (reason->line != 0) {
            sim_text_add(&writer->text, " (line %" PRIu32 ")", reason->line);
        }
    } else if (NAMED("added")) {
        if (reason->from_ns != 0) {
            sim_text_add(&writer->text, ", added ");
            put_place(writer, "at");
        }
    } else if (NAMED("since") && reason->machine != 0) {
        put_machine(writer, "", reason->machine);
        sim_text_add(&writer->text, " stopped leading at ");
        put_time(writer, reason->from_ns);
    } else if (NAMED("since")) {
        sim_text_add(&writer->text, "the start");
    } else {
        return false;
    }
    return true;
}

static bool put_raft_field(struct writer *writer, const char *name, size_t length)
{
    const struct diagnosis_reason *reason = writer->reason;
    if (NAMED("term")) {
        put_term(writer, "", reason->number);
    } else if (NAMED("of term")) {
        put_term(writer, " of", reason->number);
    } else if (NAMED("for term")) {
        put_term(writer, " for", reason->number);
    } else if (NAMED("although")) {
        if (reason->peer != 0) {
            put_machine(writer, ", although ", reason->peer);
            sim_text_add(&writer->text, " %s", is_past(reason) ? "led" : "leads");
            put_term(writer, "", reason->other_number);
        }
    } else if (NAMED("available")) {
        if (reason->total != 0) {
            sim_text_add(&writer->text, ", and %" PRIu32 " of %" PRIu32 " voters %s available to it",
                         reason->count, reason->total, reason->count == 1 ? "is" : "are");
        }
    } else if (NAMED("no quorum")) {
        put_no_quorum(writer);
    } else if (NAMED("voters are")) {
        static const char *const verbs[2][2] = {{"are", "is"}, {"were", "was"}};
        sim_text_add(&writer->text, "voter%s %s", reason->total == 1 ? "" : "s",
                     verbs[is_past(reason)][reason->count == 1]);
    } else if (NAMED("transfers")) {
        put_transfers(writer);
    } else if (NAMED("peers") && reason->count == 1) {
        sim_text_add(&writer->text, "only itself as peer");
    } else if (NAMED("peers")) {
        sim_text_add(&writer->text, "a list of %" PRIu32 " peers", reason->count);
    } else if (NAMED("needed")) {
        put_needed(writer);
    } else if (NAMED("timeout")) {
        if (reason->span_ns != 0) {
            sim_text_add(&writer->text, ", with an election timeout of ");
            put_span(writer, reason->span_ns);
        }
    } else if (NAMED("(revision)")) {
        if (reason->other_number != 0) {
            sim_text_add(&writer->text, " (revision %" PRIu64 ")", reason->other_number);
        }
    } else if (NAMED("elections")) {
        if (reason->count > 1) {
            sim_text_add(&writer->text, " (%" PRIu32 " elections since then)", reason->count);
        }
    } else {
        return false;
    }
    return true;
}

/* A reason below one that has named the lease need not name it again. */
static void put_lease_again(struct writer *writer)
{
    const struct diagnosis_reason *reason = writer->reason;
    const struct diagnosis_reason *parent =
        reason->parent != 0 ? &writer->chain->reasons[reason->parent - 1] : NULL;
    if (parent && parent->lease == reason->lease) {
        sim_text_add(&writer->text, "the lease");
    } else {
        sim_text_add(&writer->text, "lease %" PRIx64, (uint64_t)reason->lease);
    }
}

static void put_field(struct writer *writer, const char *name, size_t length)
{
    static const char *const starts[] = {[DIAGNOSIS_START_PLAIN] = "was started",
                                         [DIAGNOSIS_START_RESTORED] = "was restored from a backup",
                                         [DIAGNOSIS_START_FORCED] =
                                             "was forced to start a new cluster from its own log"};
    const struct diagnosis_reason *reason = writer->reason;
    if (put_machine_field(writer, name, length) || put_time_field(writer, name, length) ||
        put_raft_field(writer, name, length)) {
        return;
    }

    if (NAMED("quote")) {
        sim_text_add(&writer->text, "%s", reason->quote);
    } else if (NAMED("request")) {
        put_request(writer);
    } else if (NAMED("lease")) {
        sim_text_add(&writer->text, "%" PRIx64, (uint64_t)reason->lease);
    } else if (NAMED("the lease")) {
        put_lease_again(writer);
    } else if (NAMED("status")) {
        sim_text_add(&writer->text, "%s", base_status_text(reason->status));
    } else if (NAMED("n") || NAMED("other")) {
        sim_text_add(&writer->text, "%" PRIu64, NAMED("n") ? reason->number : reason->other_number);
    } else if (NAMED("count") || NAMED("total")) {
        sim_text_add(&writer->text, "%" PRIu32, NAMED("count") ? reason->count : reason->total);
    } else if (NAMED("bytes")) {
        put_bytes(writer, reason->other_number);
    } else if (NAMED("alarm")) {
        sim_text_add(&writer->text, "%s", reason->number == WIRE_ALARM_CORRUPT ? "CORRUPT" : "NOSPACE");
    } else {
        assert(NAMED("start"));
        sim_text_add(&writer->text, "%s", starts[reason->number]);
    }
}

#undef NAMED

/* --- sentences --- */

static void put_sentence(struct writer *writer, const char *at)
{
    assert(at);
    for (; *at != '\0'; at++) {
        if (*at == '{') {
            size_t length = strcspn(at + 1, "}");
            put_field(writer, at + 1, length);
            at += length + 1;
        } else if (*at == '[' && is_past(writer->reason)) {
            at = strchr(at, '|');
        } else if (*at == '|') {
            at = strchr(at, ']');
        } else if (*at != '[' && *at != ']') {
            sim_text_add(&writer->text, "%c", *at);
        }
    }
}

static const char *sentence_of_fault(const struct diagnosis_reason *reason)
{
    if (fault_sentences[reason->fault]) {
        return fault_sentences[reason->fault];
    }
    if (reason->from_ns == reason->to_ns) {
        return "{quote} {at}";
    }
    if (reason->line != 0) {
        return "{quote}, since line {line}[|, until {to}]";
    }
    return "{quote}, since {from}[|, until {to}]";
}

static bool is_earlier(const struct diagnosis_chain *chain, const struct diagnosis_reason *aside)
{
    if (aside->parent == 0) {
        return aside->kind != DIAGNOSIS_SETTING && aside->kind != DIAGNOSIS_FAULT && is_past(aside);
    }
    return chain->reasons[aside->parent - 1].kind == DIAGNOSIS_EXITED;
}

/* A leader does not explain why another member knows none. The reasons below it do. */
static bool is_contrast(const struct diagnosis_chain *chain, const struct diagnosis_reason *reason)
{
    return reason->kind == DIAGNOSIS_LEADS && reason->parent != 0 &&
           chain->reasons[reason->parent - 1].kind == DIAGNOSIS_NO_LEADER;
}

void diagnosis_text(const struct diagnosis_chain *chain, uint32_t slot, struct diagnosis_namer namer,
                    char out[DIAGNOSIS_TEXT_BYTES])
{
    assert(slot < chain->count);
    const struct diagnosis_reason *reason = &chain->reasons[slot];
    struct writer writer = {.text = sim_text_in(out, DIAGNOSIS_TEXT_BYTES),
                            .namer = namer,
                            .chain = chain,
                            .reason = reason};
    if (reason->is_aside) {
        sim_text_add(&writer.text, "%s, ", is_earlier(chain, reason) ? "before that" : "meanwhile");
    } else if (is_contrast(chain, reason)) {
        sim_text_add(&writer.text, "although ");
    }

    if (reason->kind == DIAGNOSIS_FAULT) {
        put_sentence(&writer, sentence_of_fault(reason));
    } else if (reason->kind == DIAGNOSIS_SETTING) {
        put_sentence(&writer, setting_sentences[reason->number]);
    } else {
        put_sentence(&writer, sentences[reason->kind]);
    }
}
