/* Walks through the acknowledged calls by revision, and keeps each key's last known state.
 *
 * An *open* write has no reply. It may have taken any *vacant* revision, one that no acknowledged write made. The expiry
 * of a key's lease is such a write too. An open write is assumed only when a reply needs it. So a claim that a key has
 * some state is checked at once, while a claim that it does not have it is checked only if the state is certain: if the
 * key has no open write, or no revision has been vacant since the key was last seen. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/contents.h"

#include <stdlib.h>

/* What is known while open writes are given the revisions that no reply claims. */
struct vacancies {
    const struct check_revisions *revisions;
    const struct check_place *places;
    uint32_t count;
    uint32_t *seen;            /* By place: the first return of a call there or later. */
    int64_t *used;             /* By call: the revision of an open write; 0 if it has none yet. */
    struct check_table owners; /* From a revision to the acknowledged write that made it. */
};

/* When a reply first showed this revision or a later one. */
static uint32_t first_seen(const struct vacancies *vacancies, int64_t revision)
{
    uint32_t low = 0;
    for (uint32_t high = vacancies->count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (vacancies->places[middle].revision < revision) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return vacancies->seen[low];
}

static bool is_vacant(const struct vacancies *vacancies, int64_t revision)
{
    return check_table_find(&vacancies->owners, (uint64_t)revision) == CHECK_TABLE_NONE;
}

static bool can_leave(const struct check_revised *write, uint32_t value)
{
    if (value == CHECK_VALUE_ANY) {
        return !write->is_delete;
    }
    return value == (write->is_delete ? CHECK_VALUE_NONE : write->value);
}

/* Finds an unused open write that can have left the value of `read` at a revision in (after, through]. A read without a
 * value does not show which write that was, and uses up none. */
static bool find_open(struct vacancies *vacancies, const struct check_revised *read, int64_t after,
                      int64_t through)
{
    for (uint32_t i = 0; i < vacancies->revisions->count; i++) {
        const struct check_revised *call = &vacancies->revisions->calls[i];
        if (call->returned != CHECK_NEVER || !call->is_write || call->key != read->key ||
            vacancies->used[i] != 0 || !can_leave(call, read->value)) {
            continue;
        }
        int64_t revision = through;
        while (revision > after && !is_vacant(vacancies, revision)) {
            revision--;
        }
        if (revision > after && call->invoked < first_seen(vacancies, revision)) {
            vacancies->used[i] = read->value == CHECK_VALUE_ANY ? 0 : revision;
            return true;
        }
    }
    return false;
}

static struct vacancies vacancies_of(const struct check_revisions *revisions,
                                     const struct check_place *places, uint32_t count)
{
    struct vacancies vacancies = {.revisions = revisions, .places = places, .count = count};
    vacancies.used = check_resize(NULL, revisions->count + 1, sizeof *vacancies.used);
    for (uint32_t i = 0; i < revisions->count; i++) {
        vacancies.used[i] = 0;
    }
    vacancies.seen = check_resize(NULL, count + 1, sizeof *vacancies.seen);
    vacancies.seen[count] = CHECK_NEVER;
    for (uint32_t slot = count; slot-- > 0;) {
        const struct check_revised *call = &revisions->calls[places[slot].call];
        vacancies.seen[slot] =
            call->returned < vacancies.seen[slot + 1] ? call->returned : vacancies.seen[slot + 1];
        if (call->is_write && is_vacant(&vacancies, call->revision)) {
            check_table_add(&vacancies.owners, (uint64_t)call->revision, places[slot].call);
        }
    }
    return vacancies;
}

/* --- keys --- */

struct state {
    uint32_t value;   /* CHECK_VALUE_ANY after an open write that was seen without its value. */
    uint32_t call;    /* The last acknowledged one that changed it. */
    int64_t revision; /* It was written in (after, revision]. */
    int64_t after;
    int64_t until;   /* The last revision at which it was seen. */
    int64_t version; /* 0 if unknown. */
    int64_t lease;   /* 0 if none or unknown. */
    uint32_t list;   /* The last one that returned the key. */
    bool has_open_write;
};

struct walk {
    const struct check_revisions *revisions;
    struct vacancies vacancies;
    struct state *states; /* By key. */
    uint32_t key_count;
    struct check_revised_name *names; /* Of keys, sorted. */
    uint32_t name_count;
    struct check_table revoked; /* From a lease that is not granted again to its revocation. */
    int64_t revision;
    int64_t last_vacant;
    uint32_t witness;
};

static bool is_certain(const struct walk *walk, const struct state *state)
{
    return !state->has_open_write || walk->last_vacant <= state->until;
}

static void replace(struct state *state, struct state next)
{
    next.list = state->list;
    next.has_open_write = state->has_open_write;
    *state = next;
}

static enum check_revised_fault take_write(struct walk *walk, uint32_t index)
{
    const struct check_revised *call = &walk->revisions->calls[index];
    struct state *state = &walk->states[call->key];
    uint32_t revocation = check_table_find(&walk->revoked, (uint64_t)call->detail.lease);
    if (revocation != CHECK_TABLE_NONE) {
        walk->witness = revocation;
        return CHECK_REVISED_LEASE;
    }
    int64_t version = 0;
    if (!call->is_delete && is_certain(walk, state) &&
        (state->value == CHECK_VALUE_NONE || state->version > 0)) {
        version = state->version + 1;
    }
    replace(state, (struct state){.value = call->is_delete ? CHECK_VALUE_NONE : call->value,
                                  .call = index,
                                  .revision = call->revision,
                                  .after = call->revision - 1,
                                  .until = call->revision,
                                  .version = version,
                                  .lease = call->detail.lease});
    return CHECK_REVISED_FINE;
}

static bool fits(const struct state *state, const struct check_revised *read)
{
    bool is_vague = read->value == CHECK_VALUE_ANY || state->value == CHECK_VALUE_ANY;
    bool has_value = is_vague ? read->value != CHECK_VALUE_NONE && state->value != CHECK_VALUE_NONE
                              : read->value == state->value;
    return has_value &&
           (read->modified == 0 || (read->modified > state->after && read->modified <= state->revision)) &&
           (read->detail.version == 0 || state->version == 0 || read->detail.version == state->version);
}

/* Returns false if the key cannot have been as the read says. */
static bool take_read(struct walk *walk, const struct check_revised *read)
{
    struct state *state = &walk->states[read->key];
    walk->witness = state->call;
    if (fits(state, read)) {
        if (read->modified > 0) {
            state->revision = read->modified;
            state->after = read->modified - 1;
        }
        if (read->value == CHECK_VALUE_ANY && read->modified == 0 && !is_certain(walk, state)) {
            return true; /* An open put may have left what it saw. */
        }
        if (state->value == CHECK_VALUE_ANY && read->value != CHECK_VALUE_ANY) {
            state->value = read->value;
            if (!find_open(&walk->vacancies, read, state->after, state->revision)) {
                return false;
            }
        }
        state->until = read->revision;
        state->version = read->detail.version > 0 ? read->detail.version : state->version;
        return true;
    }
    /* An open write may stand between: after the state, at the revision told. */
    int64_t modified = read->modified > 0 ? read->modified : read->revision;
    int64_t after = read->modified > 0 ? read->modified - 1 : state->until;
    if (read->modified < 0 || modified <= state->until || modified > read->revision ||
        !find_open(&walk->vacancies, read, after, modified)) {
        return false;
    }
    replace(state, (struct state){.value = read->value,
                                  .call = state->call,
                                  .revision = modified,
                                  .after = after,
                                  .until = read->revision,
                                  .version = read->detail.version});
    return true;
}

/* --- conditions, lists and leases --- */

static bool is_certainly_met(const struct walk *walk, const struct check_revised *condition)
{
    const struct state *state = &walk->states[condition->key];
    return is_certain(walk, state) && fits(state, condition) &&
           (condition->modified == 0 || state->after == state->revision - 1) &&
           (condition->detail.version == 0 || state->version > 0);
}

static bool may_have_failed(struct walk *walk, const struct check_revised *last)
{
    walk->witness = walk->states[last->key].call;
    for (uint32_t i = 0; i < last->detail.listed_count; i++) {
        if (!is_certainly_met(walk, last - i)) {
            return true;
        }
    }
    return last->detail.listed_count == 0;
}

static uint32_t first_name_from(const struct walk *walk, struct base_bytes start)
{
    uint32_t low = 0;
    for (uint32_t high = walk->name_count; low < high;) {
        uint32_t middle = low + (high - low) / 2;
        if (base_bytes_compare(walk->names[middle].text, start) < 0) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* A list that its limit cut says nothing about the keys after its last one, except how many there are. */
static bool take_list(struct walk *walk, uint32_t index)
{
    const struct check_revised *list = &walk->revisions->calls[index];
    const struct check_revised_detail *detail = &list->detail;
    struct base_bytes end = walk->revisions->names[detail->end].text;
    for (uint32_t i = 1; i <= detail->listed_count; i++) {
        walk->states[(list - i)->key].list = index;
    }
    uint32_t unseen_count = detail->listed_count;
    int64_t least = detail->listed_count;
    int64_t most = least;
    for (uint32_t slot = first_name_from(walk, walk->revisions->names[detail->start].text);
         slot < walk->name_count &&
         (check_revised_is_endless(end) || base_bytes_compare(walk->names[slot].text, end) < 0);
         slot++) {
        const struct check_revised absent = {.key = walk->names[slot].key, .revision = list->revision};
        const struct state *state = &walk->states[absent.key];
        if (state->list == index) {
            unseen_count--;
        } else if (unseen_count == 0 && detail->total_count != detail->listed_count) {
            least += is_certain(walk, state) && state->value != CHECK_VALUE_NONE;
            most += !is_certain(walk, state) || state->value != CHECK_VALUE_NONE;
        } else if (!take_read(walk, &absent)) {
            return false;
        }
    }
    walk->witness = CHECK_NEVER;
    return detail->total_count < 0 || (detail->total_count >= least && detail->total_count <= most);
}

static bool may_be_granted_again(const struct check_revisions *revisions,
                                 const struct check_revised *revocation)
{
    for (const struct check_revised *call = revisions->calls; call < revisions->calls + revisions->count;
         call++) {
        if (call->detail.kind == CHECK_REVISED_GRANT && call->detail.lease == revocation->detail.lease &&
            call->returned > revocation->invoked) {
            return true;
        }
    }
    return false;
}

/* Each key of the lease is gone, unless an open put took it off the lease first. `until` stays, to leave room for that. */
static bool take_revocation(struct walk *walk, uint32_t index)
{
    const struct check_revised *call = &walk->revisions->calls[index];
    int64_t lease = call->detail.lease;
    if (lease == 0) {
        return true;
    }
    for (struct state *state = walk->states; state < walk->states + walk->key_count; state++) {
        if (state->lease != lease) {
            continue;
        }
        if (walk->last_vacant <= state->until) {
            walk->witness = state->call;
            return false;
        }
        replace(state, (struct state){.value = CHECK_VALUE_NONE, .call = index, .until = state->until});
    }
    if (check_table_find(&walk->revoked, (uint64_t)lease) == CHECK_TABLE_NONE &&
        !may_be_granted_again(walk->revisions, call)) {
        check_table_add(&walk->revoked, (uint64_t)lease, index);
    }
    return true;
}

/* --- the walk --- */

static enum check_revised_fault take_call(struct walk *walk, uint32_t index)
{
    const struct check_revised *call = &walk->revisions->calls[index];
    switch (call->detail.kind) {
    case CHECK_REVISED_VALUE:
    case CHECK_REVISED_PRESENT:
        if (call->is_write) {
            return take_write(walk, index);
        }
        return take_read(walk, call) ? CHECK_REVISED_FINE : CHECK_REVISED_CONTENT;
    case CHECK_REVISED_MET:
        return take_read(walk, call) ? CHECK_REVISED_FINE : CHECK_REVISED_BRANCH;
    case CHECK_REVISED_UNMET:
        return may_have_failed(walk, call) ? CHECK_REVISED_FINE : CHECK_REVISED_BRANCH;
    case CHECK_REVISED_LIST:
        return take_list(walk, index) ? CHECK_REVISED_FINE : CHECK_REVISED_OMITTED;
    case CHECK_REVISED_REVOKE:
        return take_revocation(walk, index) ? CHECK_REVISED_FINE : CHECK_REVISED_LEASE;
    case CHECK_REVISED_MALFORMED:
        return CHECK_REVISED_REPLY;
    case CHECK_REVISED_GRANT:
    case CHECK_REVISED_HEADER:
        break;
    }
    return CHECK_REVISED_FINE;
}

static int compare_names(const void *a, const void *b)
{
    const struct check_revised_name *left = a;
    const struct check_revised_name *right = b;
    int order = base_bytes_compare(left->text, right->text);
    return order != 0 ? order : (left->key > right->key) - (left->key < right->key);
}

static void init_keys(struct walk *walk)
{
    const struct check_revisions *revisions = walk->revisions;
    for (uint32_t i = 0; i < revisions->count; i++) {
        if (revisions->calls[i].key >= walk->key_count) {
            walk->key_count = revisions->calls[i].key + 1;
        }
    }
    walk->states = check_resize(NULL, walk->key_count + 1, sizeof *walk->states);
    for (uint32_t key = 0; key < walk->key_count; key++) {
        walk->states[key] =
            (struct state){.value = CHECK_VALUE_NONE, .call = CHECK_NEVER, .list = CHECK_NEVER};
    }
    for (uint32_t i = 0; i < revisions->count; i++) {
        const struct check_revised *call = &revisions->calls[i];
        walk->states[call->key].has_open_write |= call->is_write && call->returned == CHECK_NEVER;
    }
    walk->names = check_resize(NULL, revisions->name_count + 1, sizeof *walk->names);
    for (uint32_t i = 0; i < revisions->name_count; i++) {
        if (revisions->names[i].key != CHECK_NEVER) {
            walk->names[walk->name_count++] = revisions->names[i];
        }
    }
    qsort(walk->names, walk->name_count, sizeof *walk->names, compare_names);
}

/* Writes come first, so a revision's first call shows whether it is vacant. Revision 1 is the empty store. */
static void advance(struct walk *walk, const struct check_revised *call)
{
    if (call->revision > walk->revision && (!call->is_write || call->revision - 1 > walk->revision)) {
        walk->last_vacant = call->is_write ? call->revision - 1 : call->revision;
    }
    walk->revision = call->revision;
}

static bool share_revision(const struct check_revised *a, const struct check_revised *b)
{
    return a->is_write && b->is_write && a->revision == b->revision &&
           (a->transaction == 0 || a->transaction != b->transaction);
}

struct check_revised_result check_contents(const struct check_revisions *revisions,
                                           const struct check_place *places, uint32_t count)
{
    struct check_revised_result result = {.fault = CHECK_REVISED_FINE};
    struct walk walk = {.revisions = revisions,
                        .vacancies = vacancies_of(revisions, places, count),
                        .revision = 1};
    init_keys(&walk);
    for (uint32_t slot = 0; slot < count && result.fault == CHECK_REVISED_FINE; slot++) {
        uint32_t index = places[slot].call;
        advance(&walk, &revisions->calls[index]);
        if (slot > 0 && share_revision(&revisions->calls[index], &revisions->calls[places[slot - 1].call])) {
            result = (struct check_revised_result){CHECK_REVISED_TWICE, index, places[slot - 1].call};
            break;
        }
        walk.witness = CHECK_NEVER;
        enum check_revised_fault fault = take_call(&walk, index);
        if (fault != CHECK_REVISED_FINE) {
            result = (struct check_revised_result){fault, index,
                                                   walk.witness == CHECK_NEVER ? index : walk.witness};
        }
    }
    free(walk.states);
    free(walk.names);
    free(walk.vacancies.used);
    free(walk.vacancies.seen);
    check_table_release(&walk.vacancies.owners);
    check_table_release(&walk.revoked);
    return result;
}
