/* Finds the replies to AppendEntries and RequestVote.
 *
 * A *pair* is a message with the only request that its sender could be answering. The traffic before a request often shows
 * what the answer must be: a follower that has the previous entry accepts, and one that was never sent it rejects. The
 * fields that are the same in all expected successes then define success. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/evidence.h"

#include "sim/base/memory.h"

#include <stdlib.h>

#define ANSWER_NS UINT64_C(500000000) /* In a healthy boot, a request without a reply by then gets none. */

enum { OPEN_MAX = 64, APPEND_PAIRS_MIN = 5, ENTRY_PAIRS_MIN = 3 };

enum expectation { EITHER, SUCCESS, REFUSAL };

struct pair {
    const struct learn_sample *request;
    const struct learn_sample *reply;
    enum expectation expectation;
};

struct pairs {
    struct pair *items;
    uint32_t count, capacity;
};

/* What one search for a reply's fields works on. */
struct inquiry {
    struct learn_evidence *evidence;
    const struct driver_dialect *dialect;
    struct dialect_reply *form;
    struct pairs all;
    struct pairs successes; /* The successes of the reply's kind. */
    struct learn_paths paths;
    struct learn_paths request_paths;
    bool is_taken[LEARN_PATHS_MAX];
};

static void add_pair(struct pairs *pairs, struct pair pair)
{
    pairs->items = sim_grow(pairs->items, &pairs->capacity, pairs->count + 1, sizeof *pairs->items);
    pairs->items[pairs->count++] = pair;
}

static bool is_most(uint32_t count, uint32_t total, uint32_t per_cent)
{
    return total > 0 && (uint64_t)count * 100 >= (uint64_t)total * per_cent;
}

static int64_t number_of(const struct learn_sample *sample, const struct server_path *path)
{
    return learn_number(server_path_find(path, sample->message.decoded.body));
}

/* --- pairs --- */

static bool has_number(const struct server_value *value)
{
    if (!value) {
        return false;
    }
    if (value->kind == SERVER_VALUE_NUMBER || value->kind == SERVER_VALUE_FLAG) {
        return true;
    }
    for (const struct server_value *child = value->first; child; child = child->next) {
        if (has_number(child)) {
            return true;
        }
    }
    return false;
}

struct open_requests {
    const struct learn_sample *items[OPEN_MAX];
    uint32_t count;
};

static void remove_open(struct open_requests *open, uint32_t slot)
{
    open->count--;
    memmove(&open->items[slot], &open->items[slot + 1],
            (open->count - slot) * sizeof(const struct learn_sample *));
}

/* Takes the oldest request that the message may answer, and returns it unless there are several. */
static const struct learn_sample *take_request(struct open_requests *open, const struct learn_sample *reply,
                                               bool shares_channel)
{
    uint32_t first = 0;
    uint32_t count = 0;
    for (uint32_t slot = open->count; slot-- > 0;) {
        const struct learn_sample *request = open->items[slot];
        bool is_between_them =
            request->message.from == reply->message.to && request->message.to == reply->message.from;
        bool is_recent = reply->sent_ns < request->arrived_ns + ANSWER_NS || reply->message.decoded.call != 0;
        if (is_between_them && is_recent &&
            (!shares_channel || request->message.channel == reply->message.channel)) {
            first = slot;
            count++;
        }
    }
    if (count == 0) {
        return NULL;
    }

    const struct learn_sample *request = open->items[first];
    remove_open(open, first);
    if (count > 1) {
        return NULL;
    }
    return request;
}

static void find_pairs(const struct learn_evidence *evidence, bool shares_channel, enum learn_role role,
                       struct pairs *out)
{
    struct open_requests open = {0};
    for (const struct learn_step *step = evidence->steps + 1; step < evidence->steps + evidence->step_count;
         step++) {
        const struct learn_sample *sample = step->sample;
        const struct server_decoded *decoded = &sample->message.decoded;
        if (step->is_arrival && sample->role != LEARN_UNKNOWN) {
            if (open.count == OPEN_MAX) {
                remove_open(&open, 0);
            }
            open.items[open.count++] = sample;
        }

        /* A call that only carries a message one way has an empty reply. */
        bool may_answer =
            !sample->has_value && (shares_channel || (!decoded->is_reply && has_number(decoded->body)));
        if (!step->is_arrival && sample->role == LEARN_UNKNOWN && may_answer) {
            const struct learn_sample *request = take_request(&open, sample, shares_channel);
            if (request && request->role == role) {
                add_pair(out, (struct pair){request, sample, EITHER});
            }
        }
    }
}

/* Returns 0 if there is no such pair. */
static uint64_t find_usual_kind(const struct pairs *pairs, enum expectation expectation)
{
    struct dialect_kind_set kinds = {0};
    uint32_t counts[DIALECT_KINDS_MAX] = {0};
    uint32_t best = 0;
    for (const struct pair *pair = pairs->items; pair < pairs->items + pairs->count; pair++) {
        learn_add_kind(&kinds, pair->reply->kind);
        for (uint32_t slot = 0; slot < kinds.count; slot++) {
            counts[slot] += kinds.items[slot] == pair->reply->kind && pair->expectation == expectation;
            if (counts[slot] > counts[best]) {
                best = slot;
            }
        }
    }

    if (counts[best] == 0) {
        return 0;
    }
    return kinds.items[best];
}

/* --- fields --- */

/* A term also counts in the rare messages that follow an election, so each weighs the same. */
static bool behaves_like_term(const struct inquiry *inquiry, const struct server_path *path)
{
    const struct pairs *pairs = &inquiry->successes;
    uint32_t equal_count = 0;
    int64_t equal_term = -1;
    for (uint32_t slot = 0; slot < pairs->count; slot++) {
        const struct pair *pair = &pairs->items[slot];
        int64_t number = number_of(pair->reply, path);
        bool is_last_of_term = slot + 1 == pairs->count || pair[1].request->term != pair->request->term;
        bool is_first_of_term =
            pair->request->receiver_term < pair->request->term && pair->request->role == LEARN_APPEND;
        /* A member without connections can campaign unseen, and then answers the old leader with a later term. */
        bool has_moved_on = number > pair->request->term && equal_term == pair->request->term;
        if (number != pair->request->term && is_last_of_term && !is_first_of_term && !has_moved_on) {
            return false;
        }
        if (number == pair->request->term) {
            equal_count++;
            equal_term = number;
        }
    }

    /* In the first term, a flag of success is 1 too. But a refusal has the request's term at least. */
    uint32_t count = 0;
    uint32_t lower_count = 0;
    for (const struct pair *pair = inquiry->all.items; pair < inquiry->all.items + inquiry->all.count;
         pair++) {
        count += pair->reply->kind == inquiry->form->kind;
        lower_count +=
            pair->reply->kind == inquiry->form->kind && number_of(pair->reply, path) < pair->request->term;
    }
    return is_most(equal_count, pairs->count, 80) && !is_most(lower_count, count, 75);
}

/* A member's id passes for the term if each member has led the term of its own number. */
static void find_terms(struct inquiry *inquiry)
{
    struct dialect_reply *form = inquiry->form;
    struct learn_choice choice = {0};
    for (uint32_t slot = 0; slot < inquiry->paths.count; slot++) {
        const struct server_path *path = &inquiry->paths.items[slot];
        if (!behaves_like_term(inquiry, path)) {
            continue;
        }

        inquiry->is_taken[slot] = true;
        uint32_t hint_count = 2U * !learn_is_member_id(inquiry->evidence, form->kind, path);
        bool has_several_terms = inquiry->successes.items[0].request->term !=
                                 inquiry->successes.items[inquiry->successes.count - 1].request->term;
        if (hint_count == 0 || !has_several_terms) {
            hint_count += learn_is_named(path, LEARN_OWN_TERM);
        }
        if (learn_consider(&choice, 0, hint_count)) {
            form->terms[0] = *path;
            form->term_count = 1;
        } else if (choice.is_tied && choice.hint_count == hint_count && hint_count >= 2 &&
                   has_several_terms) {
            form->terms[1] = *path;
            form->term_count = 2;
            choice.is_tied = false;
        }
    }
    if (choice.is_tied) {
        form->term_count = 0;
    }
}

static uint32_t count_match_faults(const struct inquiry *inquiry, const struct server_path *path,
                                   int64_t offset)
{
    uint32_t counts[2] = {0, 0}; /* Without entries, and with. */
    uint32_t equal_counts[2] = {0, 0};
    for (const struct pair *pair = inquiry->successes.items;
         pair < inquiry->successes.items + inquiry->successes.count; pair++) {
        bool has_entries = pair->request->last.index > pair->request->previous.index;
        counts[has_entries]++;
        equal_counts[has_entries] += number_of(pair->reply, path) - offset == pair->request->last.index;
    }

    if (counts[1] < ENTRY_PAIRS_MIN || !is_most(equal_counts[1], counts[1], 80)) {
        return UINT32_MAX;
    }
    return counts[0] + counts[1] - equal_counts[0] - equal_counts[1];
}

static void find_match(struct inquiry *inquiry)
{
    struct learn_choice choice = {0};
    for (uint32_t slot = 0; slot < inquiry->paths.count; slot++) {
        const struct server_path *path = &inquiry->paths.items[slot];
        for (int64_t offset = -1; offset <= 1 && !inquiry->is_taken[slot]; offset++) {
            uint32_t fault_count = count_match_faults(inquiry, path, offset);
            /* One below the end is the follower's commit index, unless the append names its first entry. */
            bool is_lower = offset < 0 && fault_count > inquiry->successes.count / 20;
            if (fault_count == UINT32_MAX || is_lower) {
                continue;
            }

            inquiry->is_taken[slot] = true;
            if (learn_consider(&choice, fault_count,
                               2U * (offset >= 0) + learn_is_named(path, LEARN_MATCH))) {
                inquiry->form->match = *path;
                inquiry->form->match_offset = offset;
                inquiry->form->has_match = true;
            }
        }
    }
}

/* Some servers grant a vote by naming the candidate. If one member has won all elections of the boot, that field looks
 * like a constant that means "yes", and every vote for another member would pass for a refusal. */
static bool may_name_candidate(const struct inquiry *inquiry, const struct dialect_echo *echo)
{
    const struct learn_sample *reply = inquiry->successes.items[0].reply;
    const struct server_value *field = server_path_find(&echo->reply, reply->message.decoded.body);
    uint64_t identity = server_value_identity(field);
    if (inquiry->form != &inquiry->dialect->vote_reply || identity == 0) {
        return false;
    }

    /* A flag is 1 too, and so equals any constant 1 of the request. */
    return field->kind == SERVER_VALUE_TEXT ||
           (field->kind == SERVER_VALUE_NUMBER &&
            (identity != 1 ||
             learn_is_member_id(inquiry->evidence, inquiry->dialect->vote.kind, &echo->request)));
}

static bool is_echo(const struct inquiry *inquiry, const struct dialect_entries *entries,
                    const struct dialect_echo *echo)
{
    const struct pairs *pairs = &inquiry->successes;
    uint32_t equal_count = 0;
    bool varies = false;
    for (const struct pair *pair = pairs->items; pair < pairs->items + pairs->count; pair++) {
        uint64_t identity = learn_identity(pair->reply, &echo->reply);
        equal_count += identity == server_value_identity(
                                       dialect_append_field(entries, pair->request->message.decoded.body,
                                                            &echo->request));
        varies |= identity != learn_identity(pairs->items[0].reply, &echo->reply);
    }
    return (varies || may_name_candidate(inquiry, echo)) && is_most(equal_count, pairs->count, 98);
}

/* An echo that is 1 in every success may also be a flag. A success must then fit both readings. */
static void keep_possible_flag(struct inquiry *inquiry, const struct server_path *path)
{
    struct dialect_conditions *success = &inquiry->form->success;
    bool is_always_one = true;
    for (uint32_t slot = 0; slot < inquiry->successes.count; slot++) {
        is_always_one &= learn_identity(inquiry->successes.items[slot].reply, path) == 1;
    }
    if (is_always_one && success->count < DIALECT_CONDITIONS_MAX) {
        success->items[success->count++] = (struct dialect_condition){.path = *path, .identity = 1};
    }
}

/* A follower's own indexes and terms often equal the leader's, so only the request's other fields can be echoed. */
static void find_echoes(struct inquiry *inquiry, const struct dialect_entries *entries,
                        const struct learn_paths *excluded)
{
    struct dialect_reply *form = inquiry->form;
    for (uint32_t slot = 0; slot < inquiry->paths.count && form->echo_count < DIALECT_ECHOES_MAX; slot++) {
        for (uint32_t other = 0; other < inquiry->request_paths.count && !inquiry->is_taken[slot]; other++) {
            const struct dialect_echo echo = {inquiry->request_paths.items[other],
                                              inquiry->paths.items[slot]};
            bool is_excluded = false;
            for (uint32_t known = 0; known < excluded->count; known++) {
                is_excluded |= server_path_equals(&echo.request, &excluded->items[known]);
            }
            if (!is_excluded && is_echo(inquiry, entries, &echo)) {
                form->echoes[form->echo_count++] = echo;
                inquiry->is_taken[slot] = true;
                keep_possible_flag(inquiry, &echo.reply);
            }
        }
    }
}

struct field_use {
    uint64_t usual;
    uint32_t usual_count;
    uint64_t usual_senders;
    bool is_boolean;
    bool is_binary;       /* The field is only ever 0 or 1, */
    bool has_other_value; /* and not always the usual one. */
    bool differs_in_refusal;
};

static struct field_use survey_field(const struct inquiry *inquiry, const struct server_path *path)
{
    const struct pairs *successes = &inquiry->successes;
    struct field_use use = {.is_binary = true};
    uint32_t lead = 0;
    for (const struct pair *pair = successes->items; pair < successes->items + successes->count; pair++) {
        if (lead == 0) { /* Boyer and Moore's vote finds the value of a majority. */
            use.usual = learn_identity(pair->reply, path);
        }
        lead += 2U * (learn_identity(pair->reply, path) == use.usual) - 1;
    }
    for (const struct pair *pair = successes->items; pair < successes->items + successes->count; pair++) {
        if (learn_identity(pair->reply, path) == use.usual) {
            use.usual_count++;
            use.usual_senders |= UINT64_C(1) << (pair->reply->message.from - 1);
        }
    }

    for (const struct pair *pair = inquiry->all.items; pair < inquiry->all.items + inquiry->all.count;
         pair++) {
        const struct server_value *field = server_path_find(path, pair->reply->message.decoded.body);
        if (pair->reply->kind == inquiry->form->kind) {
            use.is_boolean |= field && field->kind == SERVER_VALUE_FLAG;
            use.is_binary &= server_value_identity(field) <= 1;
            use.has_other_value |= server_value_identity(field) != use.usual;
            use.differs_in_refusal |=
                pair->expectation == REFUSAL && server_value_identity(field) != use.usual;
        }
    }
    return use;
}

/* Returns false if a flag varies in a way that the expectations do not explain. */
static bool find_conditions(struct inquiry *inquiry, uint32_t per_cent)
{
    struct dialect_conditions *success = &inquiry->form->success;
    bool has_unexplained_flag = false;
    bool has_decisive = false;
    for (uint32_t slot = 0; slot < inquiry->paths.count; slot++) {
        const struct server_path *path = &inquiry->paths.items[slot];
        struct field_use use = survey_field(inquiry, path);
        if (inquiry->is_taken[slot]) {
            continue;
        }

        bool has_one_sender = (use.usual_senders & (use.usual_senders - 1)) == 0;
        bool is_id = !use.is_boolean && learn_is_member_id(inquiry->evidence, inquiry->form->kind, path);
        if (!is_most(use.usual_count, inquiry->successes.count, per_cent) ||
            success->count == DIALECT_CONDITIONS_MAX) {
            has_unexplained_flag |= use.is_binary && !is_id;
            continue;
        }
        if (is_id && !use.is_binary) {
            continue;
        }

        bool is_true = use.is_binary && use.usual == 1 && (use.is_boolean || !(has_one_sender || is_id));
        bool is_status = use.differs_in_refusal && !is_id && (use.is_binary || use.usual > UINT32_MAX);
        success->items[success->count++] = (struct dialect_condition){*path, use.usual, is_true || is_status};
        has_decisive |= is_true || is_status;
    }

    /* A hint for the leader is 0 in a success, but may be 0 in a refusal too. */
    bool has_true = false;
    for (uint32_t slot = 0; slot < success->count; slot++) {
        has_true |= success->items[slot].is_decisive && success->items[slot].identity != 0;
    }
    for (uint32_t slot = 0; has_true && slot < success->count; slot++) {
        success->items[slot].is_decisive &= success->items[slot].identity != 0;
    }
    return has_decisive || !has_unexplained_flag;
}

static void begin_inquiry(struct inquiry *inquiry, uint64_t request_kind, const struct server_path *excluded)
{
    inquiry->form->kind = find_usual_kind(&inquiry->all, SUCCESS);
    for (const struct pair *pair = inquiry->all.items; pair < inquiry->all.items + inquiry->all.count;
         pair++) {
        if (pair->expectation == SUCCESS && pair->reply->kind == inquiry->form->kind) {
            add_pair(&inquiry->successes, *pair);
        }
        if (pair->reply->kind == inquiry->form->kind) {
            learn_add_paths(&inquiry->paths, pair->reply->message.decoded.body, &(struct server_path){0},
                            NULL);
        }
    }
    learn_paths_of_kind(inquiry->evidence, request_kind, excluded, &inquiry->request_paths);
}

static void end_inquiry(struct inquiry *inquiry)
{
    struct dialect_reply *form = inquiry->form;
    if (form->term_count > 0) {
        learn_fields_of_kind(inquiry->evidence, form->kind, &form->terms[0], &form->fields);
    }
    free(inquiry->all.items);
    free(inquiry->successes.items);
    free(inquiry);
}

/* --- the reply to an append --- */

static enum expectation expect_of_append(const struct learn_evidence *evidence,
                                         const struct learn_sample *request)
{
    bool is_at_start = request->previous.index <= evidence->base_index || request->previous.term <= 0;
    if (request->term < request->receiver_term ||
        (!is_at_start && request->previous.index > request->receiver_log.index)) {
        return REFUSAL;
    }
    if (is_at_start || request->previous.term == request->receiver_log.term) {
        return SUCCESS;
    }
    return EITHER;
}

/* A server that never sends a certain kind where a success is due uses it to reject. */
static void find_refusals(const struct inquiry *inquiry, struct dialect_kind_set *out)
{
    const struct pairs *all = &inquiry->all;
    for (const struct pair *pair = all->items; pair < all->items + all->count; pair++) {
        uint32_t counts[REFUSAL + 1] = {0};
        if (pair->expectation != REFUSAL || pair->reply->kind == inquiry->form->kind ||
            dialect_has_kind(out, pair->reply->kind)) {
            continue;
        }
        for (const struct pair *other = all->items; other < all->items + all->count; other++) {
            counts[other->expectation] += other->reply->kind == pair->reply->kind;
        }
        if (counts[SUCCESS] <= counts[REFUSAL] && !is_most(counts[SUCCESS], inquiry->successes.count, 10)) {
            learn_add_kind(out, pair->reply->kind);
        }
    }
}

/* Returns 0 if the field is ever below the request's term. */
static uint32_t count_terms_in_refusals(const struct inquiry *inquiry, uint64_t kind,
                                        const struct server_path *path)
{
    uint32_t count = 0;
    for (const struct pair *pair = inquiry->all.items; pair < inquiry->all.items + inquiry->all.count;
         pair++) {
        int64_t number = number_of(pair->reply, path);
        if (pair->reply->kind == kind && number < pair->request->term) {
            return 0;
        }
        count += pair->reply->kind == kind &&
                 (number == pair->request->term || number == pair->request->receiver_term);
    }
    return count;
}

/* Without names, another kind of message may have another field in the same place. */
static bool has_term_like_success(const struct inquiry *inquiry, uint64_t kind)
{
    const struct server_path *term = &inquiry->form->terms[0];
    uint32_t count = count_terms_in_refusals(inquiry, kind, term);
    if (inquiry->form->term_count != 1 || count == 0 || term->name[0] != '\0') {
        return inquiry->form->term_count > 0 && count > 0 && term->name[0] != '\0';
    }

    struct learn_paths *paths = sim_allocate(sizeof *paths);
    bool has_rival = false;
    learn_paths_of_kind(inquiry->evidence, kind, NULL, paths);
    for (const struct server_path *path = paths->items; path < paths->items + paths->count; path++) {
        has_rival |= !server_path_equals(path, term) && count_terms_in_refusals(inquiry, kind, path) >= count;
    }
    free(paths);
    return !has_rival && !learn_is_member_id(inquiry->evidence, kind, term);
}

/* Replies that go to every member, or that come unasked, cannot be paired. */
static bool are_asked_for(const struct learn_evidence *evidence, const struct driver_dialect *dialect)
{
    uint32_t request_counts[RAFT_MEMBERS_MAX + 1][RAFT_MEMBERS_MAX + 1] = {{0}};
    uint32_t count = 0;
    uint32_t unasked_count = 0;
    for (const struct learn_step *step = evidence->steps + 1; step < evidence->steps + evidence->step_count;
         step++) {
        const struct server_peer_message *message = &step->sample->message;
        if (step->is_arrival && step->sample->kind != dialect->append_reply.kind) {
            request_counts[message->from][message->to]++;
        } else if (!step->is_arrival && step->sample->kind == dialect->append_reply.kind) {
            count++;
            unasked_count += request_counts[message->to][message->from] == 0;
            request_counts[message->to][message->from] -= request_counts[message->to][message->from] > 0;
        }
    }
    return !is_most(unasked_count, count, 10);
}

static bool has_seen_rejection(const struct inquiry *inquiry)
{
    for (const struct pair *pair = inquiry->all.items; pair < inquiry->all.items + inquiry->all.count;
         pair++) {
        if (pair->expectation == REFUSAL && pair->request->term >= pair->request->receiver_term) {
            return true;
        }
    }
    return false;
}

static bool try_append_reply(struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    struct dialect_reply *form = &dialect->append_reply;
    const struct dialect_append *append = &dialect->append;
    struct inquiry *inquiry = sim_allocate(sizeof *inquiry);
    *inquiry = (struct inquiry){.evidence = evidence, .dialect = dialect, .form = form};
    *form = (struct dialect_reply){0};
    dialect->refusals.count = dialect->refusals_with_term.count = 0;
    find_pairs(evidence, dialect->shares_channel, LEARN_APPEND, &inquiry->all);
    for (struct pair *pair = inquiry->all.items; pair < inquiry->all.items + inquiry->all.count; pair++) {
        pair->expectation = expect_of_append(evidence, pair->request);
    }

    const struct server_path *entries = NULL;
    if (append->entries.stride == 0) {
        entries = &append->entries.list;
    }
    begin_inquiry(inquiry, append->kind, entries);
    bool is_learned = inquiry->successes.count >= APPEND_PAIRS_MIN;
    if (is_learned) {
        struct learn_paths *excluded = sim_allocate(sizeof *excluded);
        *excluded =
            (struct learn_paths){{append->term, append->previous, append->previous_term, append->commit}, 4};
        find_terms(inquiry);
        find_match(inquiry);
        find_echoes(inquiry, &append->entries, excluded);
        find_refusals(inquiry, &dialect->refusals);
        free(excluded);
        for (uint32_t slot = 0; slot < dialect->refusals.count; slot++) {
            if (has_term_like_success(inquiry, dialect->refusals.items[slot])) {
                learn_add_kind(&dialect->refusals_with_term, dialect->refusals.items[slot]);
            }
        }

        /* Some field must show that it is Raft's reply, and some must tell a success from a rejection. */
        is_learned = find_conditions(inquiry, 85) && (form->term_count > 0 || form->has_match) &&
                     (dialect_has_decisive_field(form) || form->has_match || dialect->refusals.count > 0) &&
                     are_asked_for(evidence, dialect);
        dialect->knows_rejection = dialect_has_decisive_field(form) || has_seen_rejection(inquiry);
    }
    end_inquiry(inquiry);
    return is_learned;
}

bool learn_append_reply(struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    dialect->shares_channel = true;
    if (try_append_reply(evidence, dialect)) {
        return true;
    }
    dialect->shares_channel = false;
    return try_append_reply(evidence, dialect) ||
           learn_decline(evidence, LEARN_APPEND_REPLY, evidence->reign_count < 2,
                         "no message clearly acknowledges the entries");
}

/* --- the reply to a request for votes --- */

static const struct learn_sample *find_reign(const struct learn_evidence *evidence,
                                             const struct learn_sample *request)
{
    for (const struct learn_reign *reign = evidence->reigns; reign < evidence->reigns + evidence->reign_count;
         reign++) {
        if (reign->first->term == request->term && reign->first->message.from == request->message.from) {
            return reign->first;
        }
    }
    return NULL;
}

static bool has_reached_winner(const struct learn_evidence *evidence, const struct pair *pair)
{
    const struct learn_sample *first = find_reign(evidence, pair->request);
    return first && pair->reply->arrived_step != 0 && pair->reply->arrived_step < first->sent_step;
}

/* Whether the winner's replies make a quorum only together with this one. */
static bool was_needed(const struct learn_evidence *evidence, const struct pairs *pairs,
                       const struct pair *pair)
{
    struct check_poll poll =
        check_poll_of_first(evidence->member_count, check_poll_bit(pair->request->message.from));
    for (const struct pair *other = pairs->items; other < pairs->items + pairs->count; other++) {
        if (other->request->term == pair->request->term && has_reached_winner(evidence, other)) {
            poll.count++;
            poll.counted |= check_poll_bit(other->reply->message.from);
        }
    }
    return check_is_quorum(evidence->quorums, CHECK_TO_ELECT, poll) &&
           !check_is_quorum(evidence->quorums, CHECK_TO_ELECT,
                            check_poll_without(poll, pair->reply->message.from));
}

/* A reply that its winner needed has granted the vote. Without a rival, others grant too. */
static enum expectation expect_of_vote(const struct learn_evidence *evidence, const struct pairs *pairs,
                                       const struct pair *pair)
{
    const struct learn_sample *request = pair->request;
    if (has_reached_winner(evidence, pair) && was_needed(evidence, pairs, pair)) {
        return SUCCESS;
    }

    bool has_rival = false;
    bool asks_rival = false;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *other = evidence->samples[slot];
        asks_rival |= other->role == LEARN_VOTE && other->term >= request->term &&
                      other->message.from == request->message.to && other->sent_step < request->arrived_step;
        has_rival |= other->role == LEARN_VOTE && other->term == request->term &&
                     other->message.from != request->message.from;
    }
    if (asks_rival || learn_is_ahead(request->receiver_log, request->sender_log) ||
        request->receiver_term > request->term) {
        return REFUSAL;
    }
    if (find_reign(evidence, request) && !has_rival && request->receiver_term < request->term) {
        return SUCCESS;
    }
    return EITHER;
}

/* Each winner whose replies could all be paired must have had a grant. */
static bool explains_reigns(const struct inquiry *inquiry)
{
    const struct learn_evidence *evidence = inquiry->evidence;
    uint32_t answered_count = 0;
    uint32_t granted_count = 0;
    for (const struct learn_reign *reign = evidence->reigns; reign < evidence->reigns + evidence->reign_count;
         reign++) {
        bool is_answered = false;
        bool is_granted = false;
        for (const struct pair *pair = inquiry->all.items; pair < inquiry->all.items + inquiry->all.count;
             pair++) {
            if (pair->request->term == reign->first->term && has_reached_winner(evidence, pair)) {
                is_answered = true;
                is_granted |= pair->reply->kind == inquiry->form->kind &&
                              dialect_meets(&inquiry->form->success, pair->reply->message.decoded.body);
            }
        }
        answered_count += is_answered;
        granted_count += is_granted;
    }
    return is_most(granted_count, answered_count, 75) && 2 * granted_count >= evidence->reign_count - 1;
}

bool learn_vote_reply(struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    struct dialect_reply *form = &dialect->vote_reply;
    struct inquiry *inquiry = sim_allocate(sizeof *inquiry);
    *inquiry = (struct inquiry){.evidence = evidence, .dialect = dialect, .form = form};
    find_pairs(evidence, dialect->shares_channel, LEARN_VOTE, &inquiry->all);
    for (struct pair *pair = inquiry->all.items; pair < inquiry->all.items + inquiry->all.count; pair++) {
        pair->expectation = expect_of_vote(evidence, &inquiry->all, pair);
    }

    begin_inquiry(inquiry, dialect->vote.kind, NULL);
    bool is_learned = inquiry->successes.count > 0;
    if (is_learned) {
        struct learn_paths *excluded = sim_allocate(sizeof *excluded);
        *excluded =
            (struct learn_paths){{dialect->vote.term, dialect->vote.last_index, dialect->vote.last_term}, 3};
        find_terms(inquiry);
        find_echoes(inquiry, &(struct dialect_entries){0}, excluded);
        free(excluded);

        /* A call gets a reply in any case, so that needs a flag. A server without calls may refuse by silence. */
        bool is_call = inquiry->successes.items[0].reply->message.decoded.is_reply;
        is_learned = find_conditions(inquiry, 75) && explains_reigns(inquiry) &&
                     (dialect_has_decisive_field(form) || !is_call) &&
                     (form->term_count > 0 || (dialect->shares_channel && dialect_has_decisive_field(form)));
    }
    end_inquiry(inquiry);

    struct pairs pre_votes = {0};
    find_pairs(evidence, dialect->shares_channel, LEARN_PRE_VOTE, &pre_votes);
    dialect->pre_vote_reply_kind = find_usual_kind(&pre_votes, EITHER);
    free(pre_votes.items);
    return is_learned || learn_decline(evidence, LEARN_VOTE_REPLY, true, "no message clearly grants a vote");
}
