/* Finds RequestVote, and PreVote if the server has it.
 *
 * Both carry the end of their sender's log, and go to members that do not lead. The one that a new leader has begun to send
 * last, with the term that it then leads, is the real request. The other may be the same kind of message with a flag. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/evidence.h"

#include "sim/base/memory.h"

#include <ctype.h>
#include <stdlib.h>

enum { CLASSES_MAX = 4, TEXT_FLAG_VALUES_MAX = 2 };

/* The requests of one kind with the same flags. */
struct class
{
    struct dialect_vote form;
    uint32_t win_count;  /* The reigns whose term it asked for, */
    uint32_t last_count; /* and of those in which no other class began later. */
    bool is_tied;        /* Other fields have behaved like those of its form. */
};

struct classes {
    struct class items[CLASSES_MAX];
    uint32_t count;
};

static int64_t number_of(const struct learn_sample *sample, const struct server_path *path)
{
    return learn_number(server_path_find(path, sample->message.decoded.body));
}

static bool leads(const struct learn_evidence *evidence, uint32_t member, uint32_t step)
{
    const struct learn_sample *newest = NULL;
    for (const struct learn_reign *reign = evidence->reigns; reign < evidence->reigns + evidence->reign_count;
         reign++) {
        if (reign->first->sent_step < step && (!newest || reign->first->term > newest->term)) {
            newest = reign->first;
        }
    }
    return newest && newest->message.from == member;
}

/* A reply goes to the leader, and a heartbeat comes from it. So may a late request for votes, but those are rare. */
static bool goes_between_followers(const struct learn_evidence *evidence, uint64_t kind)
{
    uint32_t count = 0;
    uint32_t between_count = 0;
    uint32_t append_count = 0;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        append_count += sample->role == LEARN_APPEND;
        if (sample->kind == kind) {
            count++;
            between_count += !leads(evidence, sample->message.from, sample->sent_step) &&
                             !leads(evidence, sample->message.to, sample->sent_step);
        }
    }
    return 5 * between_count >= count || (between_count > 0 && 4 * count < append_count);
}

/* --- the end of the log --- */

static struct learn_place claim_of(const struct learn_sample *sample, const struct dialect_vote *form)
{
    return (struct learn_place){number_of(sample, &form->last_index), number_of(sample, &form->last_term)};
}

/* The leader's highest claim before its first append, unless entries have reached it since. The term is 0 without one. */
static struct learn_place winning_claim(const struct learn_evidence *evidence,
                                        const struct dialect_vote *form, const struct learn_sample *first)
{
    struct learn_place best = {0};
    for (uint32_t slot = 0; evidence->samples[slot] != first; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        bool is_own = sample->kind == form->kind && sample->message.from == first->message.from;
        bool is_current = !learn_is_ahead(first->sender_offer, sample->sender_offer);
        if (is_own && is_current && learn_is_ahead(claim_of(sample, form), best)) {
            best = claim_of(sample, form);
        }
    }
    return best;
}

/* A leader adds only entries of its own term, so its appends name no older entry beyond the log that it has claimed. This
 * needs no estimate, and so also holds for a server whose followers store too much. */
static bool is_refuted_by_appends(const struct learn_evidence *evidence, const struct dialect_vote *form)
{
    for (const struct learn_reign *reign = evidence->reigns; reign < evidence->reigns + evidence->reign_count;
         reign++) {
        const struct learn_sample *first = reign->first;
        struct learn_place claimed = winning_claim(evidence, form, first);
        if (claimed.term == 0 || claimed.term >= first->term) {
            continue;
        }

        for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
            const struct learn_sample *sample = evidence->samples[slot];
            bool is_of_reign = sample->role == LEARN_APPEND && sample->term == first->term &&
                               sample->message.from == first->message.from;
            if (is_of_reign && sample->previous.term == claimed.term &&
                sample->previous.index > claimed.index - form->last_offset) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the candidate later leads, and appends after the entry that it has claimed. */
static bool appends_after_claim(const struct learn_evidence *evidence, const struct dialect_vote *form,
                                uint32_t claim_slot)
{
    const struct learn_sample *request = evidence->samples[claim_slot];
    struct learn_place claimed = claim_of(request, form);
    for (uint32_t slot = claim_slot + 1; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        bool is_own_append = sample->role == LEARN_APPEND && sample->message.from == request->message.from;
        if (is_own_append && claimed.term > 0 && claimed.term < sample->term &&
            sample->previous.term == claimed.term &&
            sample->previous.index == claimed.index - form->last_offset) {
            return true;
        }
    }
    return false;
}

/* A sender's log is only estimated, since an append that has arrived may have been rejected. So each claim counts once,
 * however often a candidate repeats it. */
static uint32_t count_log_faults(const struct learn_evidence *evidence, const struct dialect_vote *form)
{
    struct learn_place last_claims[RAFT_MEMBERS_MAX + 1] = {{0}};
    uint64_t claimers = 0;
    uint32_t fault_count = 0;
    uint32_t confirmed_count = 0;
    uint32_t contradicted_count = 0;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        if (sample->kind != form->kind) {
            continue;
        }

        struct learn_place claimed = claim_of(sample, form);
        if (claimed.index < -1 || claimed.term < -1) {
            return UINT32_MAX;
        }

        uint32_t sender = sample->message.from;
        bool is_repeated = (claimers >> (sender - 1) & 1) && last_claims[sender].index == claimed.index &&
                           last_claims[sender].term == claimed.term;
        claimers |= UINT64_C(1) << (sender - 1);
        last_claims[sender] = claimed;
        if (is_repeated) {
            continue;
        }

        struct learn_place log = sample->sender_log;
        if (claimed.index - form->last_offset == sample->sender_offer.index) {
            log = sample->sender_offer;
        }
        bool has_index = claimed.index - form->last_offset == log.index;
        if (log.term == 0) {
            fault_count += !has_index || claimed.term > 0;
        } else if ((has_index && claimed.term == log.term) || appends_after_claim(evidence, form, slot)) {
            confirmed_count++;
        } else {
            fault_count++;
            contradicted_count += claimed.term > 0; /* A server without a disk restarts with nothing. */
        }
    }

    if (confirmed_count == 0 || contradicted_count > confirmed_count ||
        is_refuted_by_appends(evidence, form)) {
        return UINT32_MAX;
    }
    return fault_count;
}

static struct learn_choice find_log(const struct learn_evidence *evidence, const struct learn_paths *paths,
                                    struct dialect_vote *form)
{
    struct learn_choice choice = {0};
    struct dialect_vote *tried = sim_allocate(sizeof *tried);
    tried->kind = form->kind;
    for (uint32_t pair = 0; pair < paths->count * paths->count; pair++) {
        tried->last_index = paths->items[pair / paths->count];
        tried->last_term = paths->items[pair % paths->count];
        uint32_t hint_count = (uint32_t)learn_is_named(&tried->last_index, LEARN_LOG_INDEX) +
                              learn_is_named(&tried->last_term, LEARN_LOG_TERM);
        for (tried->last_offset = -1; tried->last_offset <= 1 && pair / paths->count != pair % paths->count;
             tried->last_offset++) {
            if (learn_consider(&choice, count_log_faults(evidence, tried), hint_count)) {
                *form = *tried;
            }
        }
    }
    free(tried);
    return choice;
}

/* --- the term --- */

static bool is_of_class(const struct learn_sample *sample, const struct dialect_vote *form)
{
    return sample->kind == form->kind && dialect_meets(&form->flags, sample->message.decoded.body);
}

/* Returns the step at which the reign's leader first asked for that term, or 0. */
static uint32_t find_request(const struct learn_evidence *evidence, const struct dialect_vote *form,
                             const struct learn_sample *append, int64_t term)
{
    for (uint32_t slot = 0; evidence->samples[slot] != append; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        if (sample->message.from == append->message.from && is_of_class(sample, form) &&
            number_of(sample, &form->term) == term) {
            return sample->sent_step;
        }
    }
    return 0;
}

/* A pre-vote has the next term, or its sender's own. */
static uint32_t count_term_faults(const struct learn_evidence *evidence, const struct dialect_vote *form)
{
    uint32_t missed_counts[2] = {0, 0};
    for (const struct learn_reign *reign = evidence->reigns; reign < evidence->reigns + evidence->reign_count;
         reign++) {
        for (int64_t lag = 0; lag < 2; lag++) {
            missed_counts[lag] += find_request(evidence, form, reign->first, reign->first->term - lag) == 0;
        }
    }
    uint32_t fault_count = 2 * missed_counts[0];
    if (missed_counts[1] < missed_counts[0]) {
        fault_count = 2 * missed_counts[1] + 1;
    }
    if (fault_count >= 2 * evidence->reign_count) {
        return UINT32_MAX;
    }

    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        if (sample->kind == form->kind &&
            number_of(sample, &form->term) < number_of(sample, &form->last_term)) {
            return UINT32_MAX;
        }
    }
    return fault_count;
}

static struct learn_choice find_term(const struct learn_evidence *evidence,
                                     const struct driver_dialect *dialect, const struct learn_paths *paths,
                                     struct dialect_vote *form)
{
    struct learn_choice choice = {0};
    struct server_path best = {0};
    for (const struct server_path *path = paths->items; path < paths->items + paths->count; path++) {
        if (server_path_equals(path, &form->last_index) || server_path_equals(path, &form->last_term)) {
            continue;
        }

        form->term = *path;
        uint32_t hint_count = 4U * !learn_is_member_id(evidence, form->kind, path) +
                              2U * learn_is_named(path, LEARN_OWN_TERM) +
                              server_path_equals(path, &dialect->append.term);
        if (learn_consider(&choice, count_term_faults(evidence, form), hint_count)) {
            best = *path;
        }
    }
    form->term = best;
    return choice;
}

/* --- classes --- */

/* Whether a member has sent this value to two others in one term, as it would not with the id of a message. */
static bool is_broadcast(const struct learn_evidence *evidence, const struct dialect_vote *form,
                         const struct server_path *path, uint64_t identity)
{
    const struct learn_sample *last[RAFT_MEMBERS_MAX + 1] = {NULL};
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        const struct learn_sample *before = last[sample->message.from];
        if (sample->kind != form->kind || learn_identity(sample, path) != identity) {
            continue;
        }
        if (before && before->message.to != sample->message.to &&
            number_of(before, &form->term) == number_of(sample, &form->term)) {
            return true;
        }
        last[sample->message.from] = sample;
    }
    return false;
}

/* A cluster's random id is constant within the first boot, but differs in the next cluster. A word has few digits. */
static bool is_identifier(const struct server_value *field)
{
    enum { DIGITS_MIN = 4 };
    uint32_t digit_count = 0;
    for (size_t slot = 0; field && field->kind == SERVER_VALUE_TEXT && slot < field->text.size; slot++) {
        digit_count += isdigit(field->text.data[slot]) != 0;
    }
    return digit_count >= DIGITS_MIN;
}

/* A flag has two values at most, and says nothing about the members or their cluster. */
static bool is_flag(const struct learn_evidence *evidence, const struct dialect_vote *form,
                    const struct server_path *path)
{
    uint64_t identities[TEXT_FLAG_VALUES_MAX];
    uint32_t count = 0;
    bool is_boolean = false;
    uint64_t senders = 0;
    if (server_path_equals(path, &form->term) || server_path_equals(path, &form->last_index) ||
        server_path_equals(path, &form->last_term)) {
        return false;
    }

    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct server_value *field =
            server_path_find(path, evidence->samples[slot]->message.decoded.body);
        uint64_t identity = server_value_identity(field);
        if (evidence->samples[slot]->kind != form->kind) {
            continue;
        }

        bool is_new = (count == 0 || identities[0] != identity) && (count < 2 || identities[1] != identity);
        if ((is_new && count == TEXT_FLAG_VALUES_MAX) || is_identifier(field) ||
            (field && field->kind == SERVER_VALUE_NUMBER && identity > 2)) {
            return false;
        }
        if (is_new) {
            identities[count++] = identity;
        }
        is_boolean |= field && field->kind == SERVER_VALUE_FLAG;
        senders |= UINT64_C(1) << (evidence->samples[slot]->message.from - 1);
    }

    bool may_be_id =
        learn_is_member_id(evidence, form->kind, path) || (count == 1 && (senders & (senders - 1)) == 0);
    for (uint32_t slot = 0; slot < count && evidence->member_count > 2; slot++) {
        may_be_id |= !is_broadcast(evidence, form, path, identities[slot]);
    }
    return is_boolean || !may_be_id;
}

static void add_classes(const struct learn_evidence *evidence, const struct learn_paths *paths,
                        struct dialect_vote *form, struct classes *classes)
{
    for (const struct server_path *path = paths->items; path < paths->items + paths->count; path++) {
        if (form->flags.count < DIALECT_CONDITIONS_MAX && is_flag(evidence, form, path)) {
            form->flags.items[form->flags.count++].path = *path;
        }
    }
    learn_fields_of_kind(evidence, form->kind, &form->term, &form->fields);

    for (uint32_t slot = 0; slot < evidence->sample_count && classes->count < CLASSES_MAX; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        bool is_known = false;
        for (uint32_t known = 0; known < classes->count; known++) {
            is_known |= is_of_class(sample, &classes->items[known].form);
        }
        if (is_known || sample->kind != form->kind) {
            continue;
        }

        for (uint32_t flag = 0; flag < form->flags.count; flag++) {
            form->flags.items[flag].identity = learn_identity(sample, &form->flags.items[flag].path);
        }
        classes->items[classes->count++].form = *form;
    }
}

static void try_kind(const struct learn_evidence *evidence, const struct driver_dialect *dialect,
                     const struct learn_sample *sample, struct classes *classes)
{
    struct learn_paths *paths = sim_allocate(sizeof *paths);
    struct dialect_vote *form = sim_allocate(sizeof *form);
    form->kind = sample->kind;
    learn_paths_of_kind(evidence, form->kind, NULL, paths);

    struct learn_choice log = find_log(evidence, paths, form);
    if (log.has_candidate && log.fault_count != UINT32_MAX) {
        struct learn_choice term = find_term(evidence, dialect, paths, form);
        if (term.has_candidate && term.fault_count != UINT32_MAX) {
            uint32_t first = classes->count;
            dialect_name_of(&dialect->kinds, &sample->message.decoded, form->name);
            add_classes(evidence, paths, form, classes);
            for (uint32_t slot = first; slot < classes->count; slot++) {
                classes->items[slot].is_tied = log.is_tied || term.is_tied;
            }
        }
    }
    free(form);
    free(paths);
}

static void count_wins(const struct learn_evidence *evidence, struct classes *classes)
{
    for (const struct learn_reign *reign = evidence->reigns; reign < evidence->reigns + evidence->reign_count;
         reign++) {
        struct class *last = NULL;
        uint32_t last_step = 0;
        for (struct class *class = classes->items; class < classes->items + classes->count; class ++) {
            uint32_t step = find_request(evidence, &class->form, reign->first, reign->first->term);
            class->win_count += step != 0;
            if (step > last_step) {
                last = class;
                last_step = step;
            }
        }
        if (last) {
            last->last_count++;
        }
    }
}

static void annotate(const struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    uint64_t involved = 0;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        struct learn_sample *sample = evidence->samples[slot];
        if (is_of_class(sample, &dialect->vote)) {
            sample->role = LEARN_VOTE;
            sample->term = number_of(sample, &dialect->vote.term);
            involved |= UINT64_C(1) << (sample->message.from - 1) | UINT64_C(1) << (sample->message.to - 1);
        } else if (is_of_class(sample, &dialect->pre_vote)) {
            sample->role = LEARN_PRE_VOTE;
        }
    }
    dialect->has_unasked_member = (uint32_t)__builtin_popcountll(involved) < evidence->member_count;
}

/* A pre-vote that has its sender's own term may never differ from the last entry's. The real request then tells the two
 * fields apart, if it has its terms in the same two places. */
static void break_tie(const struct learn_evidence *evidence, const struct dialect_vote *real,
                      struct class *class)
{
    struct dialect_vote *form = &class->form;
    bool is_same = server_path_equals(&form->term, &real->term) &&
                   server_path_equals(&form->last_term, &real->last_term);
    bool is_swapped = server_path_equals(&form->term, &real->last_term) &&
                      server_path_equals(&form->last_term, &real->term);
    bool has_same_index =
        server_path_equals(&form->last_index, &real->last_index) && form->last_offset == real->last_offset;
    if (!has_same_index || !(is_same || is_swapped)) {
        return;
    }

    form->term = real->term;
    form->last_term = real->last_term;
    class->is_tied =
        count_log_faults(evidence, form) == UINT32_MAX || count_term_faults(evidence, form) == UINT32_MAX;
}

static bool choose_classes(struct learn_evidence *evidence, struct classes *classes,
                           struct driver_dialect *dialect)
{
    count_wins(evidence, classes);
    const struct class *real = NULL;
    uint32_t winner_count = 0;
    for (const struct class *class = classes->items; class < classes->items + classes->count; class ++) {
        if (class->last_count > 0) {
            real = class;
            winner_count++;
        }
    }

    /* The first member of a cluster that others join leads without an election. */
    if (!real || real->win_count + 1 < evidence->reign_count) {
        return learn_decline(evidence, LEARN_VOTE_REQUEST, true,
                             "no message before an election has its term and the end of its sender's log");
    }

    bool has_tie = false;
    for (struct class *class = classes->items; class < classes->items + classes->count; class ++) {
        if (class->is_tied && !real->is_tied) {
            break_tie(evidence, &real->form, class);
        }
        has_tie |= class->is_tied;
    }
    if (has_tie || winner_count > 1 || classes->count > 2) {
        return learn_decline(evidence, LEARN_VOTE_REQUEST, true,
                             "several messages or fields behave like those of RequestVote");
    }

    dialect->vote = real->form;
    if (classes->count == 2) {
        dialect->pre_vote = classes->items[real == classes->items].form;
    }
    return true;
}

bool learn_votes(struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    struct classes *classes = sim_allocate(sizeof *classes);
    struct dialect_kind_set tried = {.items = {dialect->append.kind, dialect->append_reply.kind}, .count = 2};
    for (uint32_t slot = 0; slot < evidence->sample_count && tried.count < DIALECT_KINDS_MAX; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        if (sample->message.decoded.is_reply || sample->has_value || dialect_has_kind(&tried, sample->kind)) {
            continue;
        }

        learn_add_kind(&tried, sample->kind);
        if (goes_between_followers(evidence, sample->kind)) {
            try_kind(evidence, dialect, sample, classes);
        }
    }

    bool is_learned = choose_classes(evidence, classes, dialect);
    free(classes);
    if (!is_learned) {
        return false;
    }
    annotate(evidence, dialect);

    /* If the end of a log is below the index that an append has, that index is the first entry's. */
    if (dialect->vote.last_offset < 0) {
        dialect->append.previous_offset = 1;
        dialect->vote.last_offset++;
        dialect->pre_vote.last_offset++;
        dialect->append_reply.match_offset++;
    }
    if (evidence->base_index - dialect->append.previous_offset < 0) {
        dialect->index_shift = dialect->append.previous_offset - evidence->base_index;
    }
    return true;
}
