/* The known versions of each key. A new fact must agree with those that it overlaps, and some write or
 * lease expiry must explain each step from one version to the next. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"

#include <inttypes.h>

static struct seen_history *history_of(const struct seen_cluster *cluster, struct seen_key *key)
{
    while (key->histories.count <= cluster->slot) {
        (void)CHECK_PUSH(key->histories);
    }
    return &key->histories.at[cluster->slot];
}

/* How many versions begin at or before `revision`. */
static uint32_t count_through(const struct seen_history *history, int64_t revision)
{
    uint32_t count = 0;
    for (uint32_t left = history->versions.count; left > 0;) {
        uint32_t half = left / 2;
        bool is_before = history->versions.at[count + half].revision <= revision;
        count += is_before ? half + 1 : 0;
        left = is_before ? left - half - 1 : half;
    }
    return count;
}

struct seen_version check_version_of(const struct kv_record *record, int64_t until,
                                     struct seen_witness witness)
{
    return (struct seen_version){.revision = record->mod_revision,
                                 .until = until,
                                 .created = record->create_revision,
                                 .number = record->version,
                                 .lease = record->lease,
                                 .value = check_seen_value(record->value),
                                 .witness = witness,
                                 .counted = record->version != 0 ? witness : (struct seen_witness){0},
                                 .has_lease = true,
                                 .is_change = true};
}

bool check_record_is_consistent(const struct kv_record *record)
{
    if (record->version == 0) { /* A store may keep neither counter. */
        return record->create_revision == 0;
    }
    return record->version > 0 && record->create_revision > 0;
}

struct seen_version check_version_absent(int64_t revision, bool is_change, struct seen_witness witness)
{
    return (struct seen_version){.revision = revision,
                                 .until = revision,
                                 .witness = witness,
                                 .has_lease = true,
                                 .is_absent = true,
                                 .is_change = is_change};
}

/* When the newest gap in (after, through] was first seen; 0 if there is none. Only a write that was sent
 * before then can be the author of one of those gaps. */
static uint64_t gap_stamp(const struct seen_cluster *cluster, int64_t after, int64_t through)
{
    int64_t gap = check_revision_gap(cluster, through);
    return gap > after && gap > cluster->base ? check_revision_at(cluster, gap)->stamp : 0;
}

static bool may_have_applied(const struct seen_write *write, const struct seen_cluster *cluster,
                             int64_t after, int64_t through, uint64_t stamp)
{
    if (write->cluster) {
        return write->cluster == cluster && write->revision > after && write->revision <= through;
    }
    return write->stamp < stamp;
}

/* The state at `revision` that follows from the key's first `count` versions. */
static struct seen_state extrapolate(const struct check_clients *clients, const struct seen_cluster *cluster,
                                     struct seen_key *key, uint32_t count, int64_t revision)
{
    struct seen_state state = {.version = check_version_absent(1, false, (struct seen_witness){0})};
    if (count > 0) {
        state.version = history_of(cluster, key)->versions.at[count - 1];
    } else if (revision < clients->initial_revision && revision > 1) {
        state.may_be_put = state.may_be_deleted =
            true; /* Only the latest versions of the initial data are known. */
        return state;
    } else if (key->stamp > cluster->base_stamp &&
               check_unobserved_from(clients, key) > cluster->base_stamp) {
        state.version.until = cluster->base; /* No request had named the key by then. */
    }
    int64_t until = state.version.until;
    uint64_t stamp = gap_stamp(cluster, until, revision);
    if ((until < revision && until < cluster->base) || stamp >= check_unobserved_from(clients, key)) {
        state.may_be_put = state.may_be_deleted = true;
        return state;
    }
    bool is_learning = cluster->learning > until && cluster->learning <= revision;
    if (until >= revision || (stamp == 0 && cluster->partial <= until && !is_learning)) {
        return state;
    }
    bool may_have_lease = state.version.lease != 0 || !state.version.has_lease;
    uint32_t slot = 0;
    for (const struct seen_intent *intent; (intent = check_intent_next(clients, key, &slot));) {
        if (may_have_applied(intent->write, cluster, until, revision, stamp)) {
            state.may_be_deleted |= intent->is_delete;
            state.may_be_put |= !intent->is_delete;
            may_have_lease |= intent->lease != 0;
        }
    }
    state.may_be_deleted &= !state.version.is_absent || state.may_be_put;
    state.may_be_expired = may_have_lease && stamp != 0;
    return state;
}

struct seen_state check_version_at(const struct check_clients *clients, const struct seen_cluster *cluster,
                                   struct seen_key *key, int64_t revision)
{
    while (cluster->parent && revision < cluster->inherited) {
        cluster = cluster->parent;
    }
    return extrapolate(clients, cluster, key, count_through(history_of(cluster, key), revision), revision);
}

bool check_version_may_be_rewritten(const struct check_clients *clients, const struct seen_cluster *cluster,
                                    struct seen_key *key, int64_t revision)
{
    const struct seen_history *history = history_of(cluster, key);
    uint32_t count = count_through(history, revision);
    const struct seen_version *known = count > 0 ? &history->versions.at[count - 1] : NULL;
    if (known && known->revision == revision && known->is_acknowledged) {
        return known->is_rewritten;
    }
    /* A watch may be the first to show a revision. */
    uint64_t stamp = revision > cluster->newest ? clients->stamp : gap_stamp(cluster, revision - 1, revision);
    bool may = revision <= cluster->base || stamp >= check_unobserved_from(clients, key);
    for (uint32_t slot = 0; slot < key->intents.list.count; slot++) {
        const struct seen_intent *intent = key->intents.list.at[slot];
        may |= intent->is_rewrite && may_have_applied(intent->write, cluster, revision - 1, revision, stamp);
    }
    return may;
}

/* The sources of the two versions say which properties are violated. */
void check_version_conflict(struct check_clients *clients, const struct seen_cluster *cluster,
                            const struct seen_key *key, const struct seen_version *found,
                            const struct seen_version *known, const char *detail)
{
    bool has_watch = found->witness.source == SEEN_IN_WATCH || known->witness.source == SEEN_IN_WATCH;
    bool has_two_members = known->witness.member != 0 && known->witness.member != found->witness.member;
    bool is_missing = found->revision < known->revision || (found->is_absent && !known->is_absent);
    bool is_lost = known->is_acknowledged && is_missing && found->witness.source == SEEN_IN_READ;
    enum check_judge checker = CHECK_HISTORY;
    const char *symptom = "inconsistent replies";
    if (found->witness.source == SEEN_IN_WATCH) {
        checker = CHECK_WATCH;
        symptom = "wrong watch event";
    } else if (has_two_members && known->witness.source == SEEN_IN_READ && known->until >= found->until) {
        checker = CHECK_STORE;
        symptom = "members disagree";
    } else if (is_lost) {
        checker = CHECK_DURABILITY;
        symptom = "acknowledged write lost";
    }
    uint64_t others = (has_watch ? CHECK_BIT(WATCH) : 0) | (checker != CHECK_WATCH ? CHECK_BIT(HISTORY) : 0) |
                      (has_two_members || found->witness.source == SEEN_IN_READ ? CHECK_BIT(STORE) : 0) |
                      (is_lost ? CHECK_BIT(DURABILITY) : 0);
    struct check_finding *finding = check_version_finding(clients, checker, cluster, key, found, symptom);
    check_finding_describe(finding, ", but %s in %s%s", check_text_version(clients, known),
                           check_text_witness(clients, known->witness), detail);
    check_add_version(clients, finding, "other_", cluster, key, known);
    if (checker == CHECK_HISTORY) {
        check_add_gap(clients, finding, cluster, known->until, found->until);
    }
    bool has_counters = found->number != 0 && known->number != 0 && found->revision >= known->revision;
    if (has_counters && (found->number != known->number + (found->revision > known->revision) ||
                         found->created != known->created)) {
        check_add_counters(clients, finding, cluster, key, found);
        check_add_counters(clients, finding, cluster, key, known);
    }
    check_clients_submit(clients, finding, others);
}

static void note_change(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                        const struct seen_version *version)
{
    struct seen_revision *entry = check_revision_at(cluster, version->revision);
    if (entry) {
        *CHECK_PUSH(entry->keys) = key;
        check_watches_changed(clients, cluster, key, version);
    }
}

static bool values_differ(const struct seen_value *a, const struct seen_value *b)
{
    return a->is_known && b->is_known && a->digest != b->digest;
}

/* Looks for the write that made a change, and assigns it the revision if no other author is possible.
 * Returns whether any client can have made it. */
static bool find_author(struct check_clients *clients, struct seen_cluster *cluster,
                        const struct seen_key *key, struct seen_version *version, bool may_be_expiry)
{
    int64_t revision = version->revision;
    uint64_t stamp = gap_stamp(cluster, revision - 1, revision);
    if (stamp >= check_unobserved_from(clients, key)) {
        return true;
    }
    struct seen_write *author = NULL;
    uint32_t slot = 0;
    for (const struct seen_intent *intent; (intent = check_intent_next(clients, key, &slot));) {
        if (intent->is_delete == version->is_absent && !values_differ(&intent->value, &version->value) &&
            may_have_applied(intent->write, cluster, revision - 1, revision, stamp)) {
            if (may_be_expiry || (author && author != intent->write)) {
                return true;
            }
            author = intent->write;
        }
    }
    if (author) {
        check_revision_assign(cluster, revision, author);
        cluster->partial = revision > cluster->partial ? revision : cluster->partial;
        version->is_explained = true;
    }
    return author != NULL;
}

/* A put increments the version and keeps the create revision; only an existing key can be deleted. */
static void check_succession(struct check_clients *clients, const struct seen_cluster *cluster,
                             const struct seen_key *key, struct seen_version *version,
                             const struct seen_version *before)
{
    if (version->is_absent) {
        if (before->is_absent) {
            check_version_conflict(clients, cluster, key, version, before, ", and no put came between");
        }
        return;
    }
    if (!before->is_absent && before->number == 0) {
        return;
    }
    int64_t created = before->is_absent ? version->revision : before->created;
    if (version->number == 0) {
        version->number = before->number + 1;
        version->created = created;
    } else if (version->number != before->number + 1 || version->created != created) {
        check_version_conflict(clients, cluster, key, version, before,
                               check_text(clients, "; expected created %" PRId64 ", version %" PRId64,
                                          created, before->number + 1));
    }
}

static bool explain_change(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                           uint32_t slot)
{
    struct seen_version *version = &history_of(cluster, key)->versions.at[slot];
    struct seen_state before = extrapolate(clients, cluster, key, slot, version->revision - 1);
    bool starts_again = version->is_absent || (version->number == 1 && version->created == version->revision);
    if (check_state_is_certain(&before) &&
        !(starts_again && check_version_may_be_rewritten(clients, cluster, key, version->revision))) {
        check_succession(clients, cluster, key, version, &before.version);
    }
    bool is_lease_known = !before.may_be_put && before.version.has_lease;
    bool may_be_expiry = version->is_absent && (!is_lease_known || before.version.lease != 0) &&
                         check_revision_gap(cluster, version->revision) == version->revision;
    if (!version->is_explained && !find_author(clients, cluster, key, version, may_be_expiry)) {
        if (!may_be_expiry) {
            check_version_conflict(clients, cluster, key, version, &before.version,
                                   ", and no request can have made that change");
        } else if (is_lease_known) {
            version->is_explained = true;
            check_leases_key_gone(clients, cluster, before.version.lease, key, version->revision,
                                  version->witness);
        }
    }
    return version->is_explained && check_state_is_certain(&before);
}

static bool explain_absence(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                            uint32_t slot)
{
    struct seen_version *version = &history_of(cluster, key)->versions.at[slot];
    struct seen_state state = extrapolate(clients, cluster, key, slot, version->revision);
    if (state.version.is_absent) {
        return true;
    }
    if (!state.may_be_deleted && !state.may_be_expired) {
        check_version_conflict(clients, cluster, key, version, &state.version,
                               ", and no delete or lease expiry came between");
        return true;
    }
    if (state.may_be_deleted || state.may_be_put || !state.version.has_lease) {
        return false;
    }
    int64_t gap = check_revision_gap(cluster, version->revision);
    check_leases_key_gone(clients, cluster, state.version.lease, key, gap, version->witness);
    if (check_revision_gap(cluster, gap - 1) > state.version.until) {
        return false;
    }
    /* Only one revision can be the expiry, so watches must report it there. */
    version->revision = gap;
    version->is_change = version->is_explained = true;
    note_change(clients, cluster, key, version);
    return true;
}

bool check_version_explain(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                           int64_t revision)
{
    const struct seen_history *history = history_of(cluster, key);
    uint32_t count = count_through(history, revision);
    if (count == 0 || history->versions.at[count - 1].revision <= cluster->base) {
        return true;
    }
    return (history->versions.at[count - 1].is_change ? explain_change : explain_absence)(clients, cluster,
                                                                                          key, count - 1);
}

bool check_versions_agree(const struct seen_version *a, const struct seen_version *b)
{
    const struct seen_version *later = a->revision > b->revision ? a : b;
    if (a->is_absent != b->is_absent || (a->revision != b->revision && later->is_change)) {
        return false;
    }
    return !values_differ(&a->value, &b->value) && !(a->has_lease && b->has_lease && a->lease != b->lease) &&
           !(a->number != 0 && b->number != 0 && (a->number != b->number || a->created != b->created));
}

/* Returns whether `version` adds something that its predecessor could contradict. */
static bool merge(struct seen_version *known, const struct seen_version *version)
{
    bool is_news = (known->number == 0 && version->number != 0) || (version->is_change && !known->is_change);
    if (version->until >= known->until) {
        known->until = version->until;
        known->witness = version->witness;
    }
    if (known->number == 0) {
        known->number = version->number;
        known->created = version->created;
        known->counted = version->counted;
    }
    known->value = known->value.is_known ? known->value : version->value;
    known->lease = known->has_lease ? known->lease : version->lease;
    known->has_lease |= version->has_lease;
    known->is_change |= version->is_change;
    known->is_acknowledged |= version->is_acknowledged;
    known->is_explained |= version->is_explained;
    known->is_rewritten |= version->is_rewritten;
    return is_news;
}

static void explain_or_defer(struct check_clients *clients, struct seen_cluster *cluster,
                             struct seen_key *key, int64_t revision)
{
    if (!check_version_explain(clients, cluster, key, revision)) {
        check_recheck_version(clients, cluster, key, revision);
    }
}

static bool is_well_formed(struct check_clients *clients, const struct seen_cluster *cluster,
                           const struct seen_key *key, const struct seen_version *version)
{
    if (version->is_change && (version->revision > version->until || version->revision < 2)) {
        enum check_judge checker = version->witness.source == SEEN_IN_WATCH ? CHECK_WATCH : CHECK_HISTORY;
        struct check_finding *finding =
            check_version_finding(clients, checker, cluster, key, version, "impossible revision");
        check_finding_describe(finding, "; expected a modification between revision 2 and revision %" PRId64,
                               version->until);
        check_clients_submit(clients, finding,
                             version->witness.source == SEEN_IN_READ ? CHECK_BIT(STORE) : 0);
        return false;
    }
    return true;
}

void check_version_learn(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                         struct seen_version version)
{
    if (!is_well_formed(clients, cluster, key, &version)) {
        return;
    }
    if (cluster->parent && version.revision <= cluster->inherited) {
        struct seen_version shared = version;
        shared.until = version.until < cluster->inherited ? version.until : cluster->inherited;
        check_version_learn(clients, cluster->parent, key, shared);
    }
    if (version.until < cluster->base) {
        return;
    }
    version.is_acknowledged = version.is_explained =
        version.is_change && version.witness.source == SEEN_IN_ACK;
    struct seen_history *history = history_of(cluster, key);
    uint32_t count = count_through(history, version.until);
    struct seen_version *known = count > 0 ? &history->versions.at[count - 1] : NULL;
    bool is_new_change = version.is_change;
    check_leases_key_present(clients, cluster, key, &version);
    check_services_see_version(clients, cluster, key, &version);
    if (known && known->until >= version.revision) {
        if (known->witness.member != version.witness.member) {
            check_clients_arm(clients, CHECK_STORE);
        }
        if (!check_versions_agree(known, &version)) {
            check_version_conflict(clients, cluster, key, &version, known,
                                   check_text_difference(clients, &version.value, &known->value));
            return;
        }
        is_new_change &= !known->is_change;
        if (!merge(known, &version)) {
            return;
        }
    } else {
        if (!version.is_change) {
            struct seen_state state = extrapolate(clients, cluster, key, count, version.revision);
            if (state.version.is_absent && !state.may_be_put) {
                return;
            }
        }
        *CHECK_INSERT(history->versions, count) = version;
        count++;
    }
    explain_or_defer(clients, cluster, key, version.revision);
    if (is_new_change) {
        note_change(clients, cluster, key, &version);
    }
    if (count < history->versions.count) {
        explain_or_defer(clients, cluster, key, history->versions.at[count].revision);
    }
}

void check_version_inherit(const struct seen_cluster *cluster, struct seen_key *key,
                           struct seen_version version)
{
    struct seen_history *history = history_of(cluster, key);
    *CHECK_INSERT(history->versions, 0) = version;
}

void check_versions_trim(struct check_clients *clients, struct seen_cluster *cluster, int64_t base)
{
    struct seen_range all = check_seen_all(clients);
    for (struct seen_key *key; (key = check_seen_next(&all));) {
        struct seen_history *history = history_of(cluster, key);
        uint32_t count = count_through(history, base);
        struct seen_state state = extrapolate(clients, cluster, key, count, base);
        CHECK_REMOVE(history->versions, 0, count);
        if (check_state_is_certain(&state)) {
            state.version.until = state.version.until > base ? state.version.until : base;
            *CHECK_INSERT(history->versions, 0) = state.version;
        }
    }
}
