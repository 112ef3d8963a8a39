/* A snapshot is recognised as another message of the leader, with its term, and with the index and term of a
 * committed entry that the receiver needs. New fields in a known message are ignored, except that a new flag makes a
 * vote or a reply unknown, and new data may be a snapshot. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/reader.h"

#include "sim/base/memory.h"

#include <assert.h>
#include <stdlib.h>

enum {
    OPEN_MAX = 128,
    BUCKET_COUNT = 16,
    BULKY_BYTES = 256,
    SNAPSHOT_BYTES = 1024 /* A routine message that is so large is in doubt. */
};

/* Requests with the same content that have arrived, and may still be answered. */
struct open_request {
    struct check_sighting first;
    uint64_t connection;
    uint64_t channel;
    uint64_t echo;
    uint32_t arrival_moment;
    uint32_t last_sent_moment;
    uint32_t count;
    uint32_t debt;     /* Replies that have answered this request or another. */
    bool is_candidate; /* For the reply that is being read. */
};

/* The open requests of one sender at one receiver, oldest first. */
struct inbox {
    struct open_request *items;
    uint32_t count, capacity;
    raft_term dropped_terms[BUCKET_COUNT]; /* By channel: the highest of a request that did not fit. */
    bool
        has_unknown; /* A message that could not be read has arrived, and may have been a request for a vote. */
};

struct driver_reader {
    const struct driver_dialect *dialect;
    struct inbox *inboxes[RAFT_MEMBERS_MAX + 1]; /* By receiver, and then by sender. */
    struct raft_entry *entries;
    uint32_t entry_capacity;
};

struct driver_reader *driver_reader_new(const struct driver_dialect *dialect)
{
    struct driver_reader *reader = sim_allocate(sizeof *reader);
    reader->dialect = dialect;
    return reader;
}

void driver_reader_see_restart(struct driver_reader *reader, uint32_t member)
{
    for (uint32_t sender = 1; reader->inboxes[member] && sender <= RAFT_MEMBERS_MAX; sender++) {
        free(reader->inboxes[member][sender].items);
    }
    free(reader->inboxes[member]);
    reader->inboxes[member] = NULL;
}

void driver_reader_free(struct driver_reader *reader)
{
    for (uint32_t member = 1; member <= RAFT_MEMBERS_MAX; member++) {
        driver_reader_see_restart(reader, member);
    }
    free(reader->entries);
    free(reader);
}

/* --- open requests --- */

static struct inbox *inbox_of(struct driver_reader *reader, uint32_t receiver, uint32_t sender)
{
    assert(receiver <= RAFT_MEMBERS_MAX);
    assert(sender <= RAFT_MEMBERS_MAX);
    if (!reader->inboxes[receiver]) {
        reader->inboxes[receiver] = sim_allocate((RAFT_MEMBERS_MAX + 1) * sizeof(struct inbox));
    }
    return &reader->inboxes[receiver][sender];
}

static void remove_answered(struct inbox *inbox)
{
    uint32_t kept_count = 0;
    for (uint32_t slot = 0; slot < inbox->count; slot++) {
        if (inbox->items[slot].count > 0) {
            inbox->items[kept_count++] = inbox->items[slot];
        }
    }
    inbox->count = kept_count;
}

static bool have_same_content(const struct check_sighting *a, const struct check_sighting *b)
{
    return a->kind == b->kind && a->term == b->term && a->previous.index == b->previous.index &&
           a->previous.term == b->previous.term && a->last.index == b->last.index &&
           a->last.term == b->last.term;
}

/* A snapshot, or any unknown message of a leader, may get the same reply as an append. */
static bool is_wildcard(const struct check_sighting *request)
{
    return request->kind == CHECK_SHOWN_SNAPSHOT || request->kind == CHECK_SHOWN_UNKNOWN;
}

static bool is_of_election(const struct check_sighting *request)
{
    return request->kind == CHECK_SHOWN_VOTE || request->kind == CHECK_SHOWN_PRE_VOTE;
}

void driver_reader_see_arrival(struct driver_reader *reader, const struct driver_note *note, uint32_t moment)
{
    const struct check_sighting *request = &note->message.own;
    bool awaits_reply = request->kind == CHECK_SHOWN_APPEND || is_of_election(request) ||
                        (is_wildcard(request) && request->term != 0);
    struct inbox *inbox = inbox_of(reader, request->to, request->from);
    inbox->has_unknown |= request->kind == CHECK_SHOWN_UNKNOWN && note->message.is_bulky;
    if (!awaits_reply) {
        return;
    }

    for (struct open_request *open = inbox->items; open < inbox->items + inbox->count; open++) {
        if (open->channel == note->channel && open->echo == note->echo &&
            have_same_content(&open->first, request)) {
            open->count++;
            if (request->sent.moment > open->last_sent_moment) {
                open->last_sent_moment = request->sent.moment;
            }
            return;
        }
    }

    if (inbox->count == OPEN_MAX) {
        raft_term *dropped = &inbox->dropped_terms[inbox->items[0].channel % BUCKET_COUNT];
        if (inbox->items[0].first.term > *dropped) {
            *dropped = inbox->items[0].first.term;
        }
        inbox->items[0].count = 0;
        remove_answered(inbox);
    }
    inbox->items = sim_grow(inbox->items, &inbox->capacity, inbox->count + 1, sizeof *inbox->items);
    inbox->items[inbox->count++] = (struct open_request){.first = *request,
                                                         .connection = note->connection,
                                                         .channel = note->channel,
                                                         .echo = note->echo,
                                                         .arrival_moment = moment,
                                                         .last_sent_moment = request->sent.moment,
                                                         .count = 1};
}

void driver_reader_see_close(struct driver_reader *reader, uint32_t member, uint32_t peer,
                             uint64_t connection)
{
    struct inbox *inbox = inbox_of(reader, member, peer);
    for (uint32_t slot = 0; reader->dialect->shares_channel && slot < inbox->count; slot++) {
        if (inbox->items[slot].connection == connection) {
            inbox->items[slot].count = 0;
        }
    }
    remove_answered(inbox);
}

/* --- pairing --- */

enum filter { BY_ECHO, BY_TERM, BY_MATCH };

struct pairing {
    struct inbox *inbox;
    const struct dialect_reply *form;
    struct dialect_answer answer;
    uint64_t channel;
    bool is_of_election;
};

static bool is_in_family(const struct open_request *open, uint64_t channel, bool of_election)
{
    return open->channel == channel && is_of_election(&open->first) == of_election;
}

static bool has_open(const struct inbox *inbox, uint64_t channel, bool of_election)
{
    for (const struct open_request *open = inbox->items; open < inbox->items + inbox->count; open++) {
        if (is_in_family(open, channel, of_election)) {
            return true;
        }
    }
    return false;
}

/* A pre-vote's term says little about its reply's, and nothing is known of what a wildcard's reply has. */
static bool passes(const struct pairing *pairing, const struct open_request *open, enum filter filter)
{
    const struct check_sighting *request = &open->first;
    switch (filter) {
    case BY_ECHO:
        return open->echo == pairing->answer.echo || request->kind == CHECK_SHOWN_PRE_VOTE;
    case BY_TERM:
        return request->term == pairing->answer.term ||
               (request->kind == CHECK_SHOWN_PRE_VOTE && request->term + 1 >= pairing->answer.term);
    case BY_MATCH:
        return request->last.index == pairing->answer.match;
    }
    return false;
}

/* Keeps the candidates that pass, unless none does. Returns whether any has. */
static bool narrow(const struct pairing *pairing, enum filter filter)
{
    struct inbox *inbox = pairing->inbox;
    bool has_any = false;
    for (const struct open_request *open = inbox->items; open < inbox->items + inbox->count; open++) {
        has_any |= open->is_candidate && passes(pairing, open, filter);
    }
    for (struct open_request *open = inbox->items; has_any && open < inbox->items + inbox->count; open++) {
        open->is_candidate = open->is_candidate && passes(pairing, open, filter);
    }
    return has_any;
}

/* Once there are as many replies as requests, all are answered, whichever reply was for which. */
static void settle(const struct pairing *pairing, struct open_request *only)
{
    struct inbox *inbox = pairing->inbox;
    uint32_t count = 0;
    uint32_t debt = 0;
    for (struct open_request *open = inbox->items; open < inbox->items + inbox->count; open++) {
        if (!is_in_family(open, pairing->channel, pairing->is_of_election)) {
            continue;
        }
        if (only && open == only) {
            open->count--;
        } else if (!only && count == 0) {
            open->debt++;
        }
        count += open->count;
        debt += open->debt;
    }

    for (struct open_request *open = inbox->items; debt >= count && open < inbox->items + inbox->count;
         open++) {
        if (is_in_family(open, pairing->channel, pairing->is_of_election)) {
            open->count = 0;
        }
    }
    remove_answered(inbox);
}

/* Returns the only candidate, or NULL. */
static struct open_request *summarise(const struct pairing *pairing, struct check_shown_message *out)
{
    struct open_request *only = NULL;
    uint32_t count = 0;
    out->is_exact = true;
    out->first_arrival_moment = UINT32_MAX;
    for (struct open_request *open = pairing->inbox->items;
         open < pairing->inbox->items + pairing->inbox->count; open++) {
        const struct check_sighting *request = &open->first;
        if (!open->is_candidate) {
            continue;
        }
        if (count > 0 && (request->term != out->request.term || request->kind != out->request.kind)) {
            out->own.outcome = CHECK_SHOWN_UNCERTAIN;
        }

        out->is_exact &= count == 0 || have_same_content(request, &out->request);
        if (count == 0 || request->last.index < out->request.last.index ||
            request->kind == CHECK_SHOWN_VOTE) {
            out->request = *request;
        }
        if (open->arrival_moment < out->first_arrival_moment) {
            out->first_arrival_moment = open->arrival_moment;
        }
        if (open->last_sent_moment > out->last_sent_moment) {
            out->last_sent_moment = open->last_sent_moment;
        }
        if (request->last.index > out->highest_index) {
            out->highest_index = request->last.index;
        }
        only = open;
        count++;
    }

    if (count != 1) {
        return NULL;
    }
    return only;
}

/* A reply fits a wildcard in any case. Returns one that is still open, or NULL. */
static struct open_request *find_wildcard(const struct pairing *pairing)
{
    for (struct open_request *open = pairing->inbox->items;
         open < pairing->inbox->items + pairing->inbox->count; open++) {
        bool is_current =
            pairing->answer.term == 0 || open->first.term == pairing->answer.term || pairing->channel != 0;
        if (is_wildcard(&open->first) && open->channel == pairing->channel && is_current) {
            return open;
        }
    }
    return NULL;
}

/* Returns whether the reply's own fields have confirmed the candidates. */
static bool choose_candidates(const struct pairing *pairing, struct check_shown_message *out)
{
    const struct dialect_reply *form = pairing->form;
    bool is_accepted = pairing->answer.outcome == CHECK_SHOWN_ACCEPTED;
    for (struct open_request *open = pairing->inbox->items;
         open < pairing->inbox->items + pairing->inbox->count; open++) {
        open->is_candidate =
            is_in_family(open, pairing->channel, pairing->is_of_election) && !is_wildcard(&open->first);
    }

    bool has_echo = form && form->echo_count > 0 && narrow(pairing, BY_ECHO);
    bool has_term = pairing->answer.term != 0 && is_accepted && narrow(pairing, BY_TERM);
    bool has_match = form && form->has_match && is_accepted && narrow(pairing, BY_MATCH);

    /* Without a flag, only those fields say that it is a success. */
    if (is_accepted && !dialect_has_decisive_field(form)) {
        bool agrees = (has_term || form->term_count == 0) && (has_match || !form->has_match);
        if (!agrees) {
            out->own.outcome = CHECK_SHOWN_UNCERTAIN;
        }
    }
    if (is_accepted && form->echo_count > 0 && !has_echo) {
        out->own.outcome = CHECK_SHOWN_UNCERTAIN;
    }
    return has_echo || has_match;
}

static void pair(const struct pairing *pairing, struct check_shown_message *out)
{
    const struct dialect_answer *answer = &pairing->answer;
    out->own.outcome = answer->outcome;
    out->own.term = answer->term;
    out->stated_index = answer->match;

    bool is_confirmed = choose_candidates(pairing, out);
    assert(pairing->form || !is_confirmed);
    struct open_request *only = summarise(pairing, out);
    struct open_request *wildcard = NULL;
    if (!pairing->is_of_election) {
        wildcard = find_wildcard(pairing);
    }

    bool has_request = out->request.sent.moment != 0;
    bool may_be_dropped = out->request.term <= pairing->inbox->dropped_terms[pairing->channel % BUCKET_COUNT];
    bool has_same_term = answer->term == 0 || answer->term == out->request.term;
    if (wildcard && is_confirmed && pairing->form->echo_count == 0) {
        out->is_exact = false;
    }
    bool may_answer_unknown = pairing->inbox->has_unknown && out->request.kind == CHECK_SHOWN_VOTE &&
                              answer->term > out->request.term;
    if (!has_request || may_answer_unknown || (wildcard && !is_confirmed) ||
        (may_be_dropped && !(is_confirmed && has_same_term))) {
        out->request = (struct check_sighting){0};
        only = NULL;
        if (out->own.outcome == CHECK_SHOWN_ACCEPTED) {
            out->own.outcome = CHECK_SHOWN_UNCERTAIN;
        }
    }
    if (wildcard && !is_confirmed &&
        (!has_request || pairing->form == NULL || pairing->form->echo_count > 0)) {
        only = wildcard;
    }

    if (out->own.outcome == CHECK_SHOWN_ACCEPTED && !pairing->is_of_election) {
        out->own.last = out->request.last;
        if (pairing->form->has_match && answer->match < out->request.last.index) {
            out->own.last = (struct rules_place){0}; /* The follower has taken only a part. */
        }
    }
    settle(pairing, only);
}

/* --- messages --- */

static bool read_entries(struct driver_reader *reader, const struct server_value *body,
                         struct check_sighting *append, struct check_shown_entries *out)
{
    const struct dialect_append *form = &reader->dialect->append;
    struct dialect_entry entry;
    if (!dialect_first_entry(&form->entries, body, &entry, &out->count)) {
        return false;
    }

    reader->entries =
        sim_grow(reader->entries, &reader->entry_capacity, out->count + 1, sizeof *reader->entries);
    out->items = reader->entries;
    for (uint32_t slot = 0; slot < out->count; slot++, entry = dialect_next_entry(entry)) {
        /* A command with more words than usual would shift the others. */
        int64_t term = 0;
        bool is_number = server_value_number(dialect_entry_field(entry, &form->entry_term), &term);
        if (!is_number || term < 0 || (form->entries.stride > 0 && (raft_term)term > append->term)) {
            return false;
        }
        append->last = (struct rules_place){append->last.index + 1, (raft_term)term};
        reader->entries[slot] = (struct raft_entry){.index = append->last.index, .term = append->last.term};
    }
    return true;
}

static enum driver_reading read_append(struct driver_reader *reader, const struct server_value *body,
                                       struct driver_note *out, struct check_shown_entries *entries)
{
    const struct driver_dialect *dialect = reader->dialect;
    struct check_sighting append = out->message.own;
    if (!dialect_read_append(dialect, body, &append) || !read_entries(reader, body, &append, entries)) {
        return DRIVER_UNREADABLE;
    }

    if (append.term == 0) {
        return DRIVER_HAS_TERM_ZERO;
    }

    append.kind = CHECK_SHOWN_APPEND;
    out->message.own = append;
    out->echo = dialect_request_echo(dialect, &dialect->append_reply, body);
    return DRIVER_READ;
}

enum driver_reading driver_reader_read_extended(struct driver_reader *reader, const struct server_value *body,
                                                struct driver_note *out, struct check_shown_entries *entries)
{
    if (read_append(reader, body, out, entries) != DRIVER_READ) {
        return DRIVER_READ_AS_UNKNOWN; /* A snapshot need not have those fields. */
    }
    out->message.is_bulky = true;
    return DRIVER_READ;
}

static enum driver_reading read_vote(const struct driver_dialect *dialect, uint64_t kind,
                                     const struct server_value *body, struct driver_note *out)
{
    const struct dialect_vote *form = &dialect->vote;
    struct check_sighting request = out->message.own;
    request.kind = CHECK_SHOWN_VOTE;
    if (kind != form->kind || !dialect_meets(&form->flags, body)) {
        form = &dialect->pre_vote;
        request.kind = CHECK_SHOWN_PRE_VOTE;
    }

    /* A new flag may mark a transfer of leadership, or a pre-vote that the first boot has not had. */
    bool is_familiar = kind == form->kind && dialect_meets(&form->flags, body) &&
                       !dialect_has_new_field(&form->fields, &form->term, body, DIALECT_FLAG);
    if (!is_familiar || !dialect_read_vote(dialect, form, body, &request) ||
        (form == &dialect->vote && request.term == 0)) {
        return DRIVER_READ_AS_UNKNOWN;
    }
    out->message.own = request;
    out->echo = dialect_request_echo(dialect, &dialect->vote_reply, body);
    return DRIVER_READ;
}

static void read_election_reply(const struct driver_dialect *dialect, struct pairing *pairing, uint64_t kind,
                                const struct server_value *body, struct check_shown_message *out)
{
    /* A reply of its own kind can only be a pre-vote's, and must not use up a real request. */
    if (kind != dialect->vote_reply.kind) {
        struct inbox *inbox = pairing->inbox;
        for (struct open_request *open = inbox->items; open < inbox->items + inbox->count; open++) {
            if (open->first.kind == CHECK_SHOWN_PRE_VOTE && open->channel == pairing->channel) {
                open->count = 0;
            }
        }
        remove_answered(inbox);
        out->own.kind = CHECK_SHOWN_PRE_VOTE_REPLY;

        /* The reply's fields are not learned. Names or a call's type make it likely that they are those of a vote. */
        if (dialect->vote_reply.terms[0].name[0] != '\0' || dialect->framing == SERVER_FRAMING_GRPC) {
            struct dialect_answer answer = dialect_read_reply(dialect, &dialect->vote_reply, body);
            out->own.outcome = answer.outcome;
            out->own.term = answer.term;
        }
        return;
    }

    pairing->form = &dialect->vote_reply;
    pairing->answer = dialect_read_reply(dialect, pairing->form, body);
    pairing->is_of_election = true;
    pair(pairing, out);
    out->own.kind = CHECK_SHOWN_VOTE_REPLY;
    if (out->request.kind == CHECK_SHOWN_PRE_VOTE) {
        out->own.kind = CHECK_SHOWN_PRE_VOTE_REPLY;
    }
}

/* A kind of message that rejects appends may also refuse a vote, so it is only paired if no request for one is open. */
static void read_refusal(const struct driver_dialect *dialect, struct pairing *pairing, uint64_t kind,
                         const struct server_value *body, struct check_shown_message *out)
{
    pairing->answer = (struct dialect_answer){.outcome = CHECK_SHOWN_REFUSED};
    if (dialect_has_kind(&dialect->refusals_with_term, kind)) {
        pairing->answer.term = dialect_read_reply(dialect, &dialect->append_reply, body).term;
    }
    if (!has_open(pairing->inbox, pairing->channel, false)) {
        out->own.kind = CHECK_SHOWN_OTHER;
        return;
    }

    out->own.kind = CHECK_SHOWN_APPEND_REPLY;
    out->own.outcome = CHECK_SHOWN_REFUSED;
    out->own.term = pairing->answer.term;
    bool may_refuse_vote = false;
    for (const struct open_request *open = pairing->inbox->items;
         open < pairing->inbox->items + pairing->inbox->count; open++) {
        may_refuse_vote |=
            is_of_election(&open->first) && open->first.term < pairing->answer.term &&
            open->arrival_moment > pairing->inbox->items[pairing->inbox->count - 1].arrival_moment - 1;
    }
    if (!may_refuse_vote) {
        pair(pairing, out);
    }
}

static size_t size_of(const struct server_value *value)
{
    size_t size = 1 + value->text.size;
    for (const struct server_value *child = value->first; child && size < SNAPSHOT_BYTES;
         child = child->next) {
        size += size_of(child);
    }
    return size;
}

static enum driver_reading read_reply(struct driver_reader *reader, uint64_t kind,
                                      const struct server_value *body, struct driver_note *out)
{
    const struct driver_dialect *dialect = reader->dialect;
    struct check_shown_message *message = &out->message;
    struct pairing pairing = {.inbox = inbox_of(reader, message->own.from, message->own.to),
                              .channel = out->channel};
    bool is_of_append = kind == dialect->append_reply.kind;
    bool is_of_vote = kind == dialect->vote_reply.kind || kind == dialect->pre_vote_reply_kind;
    if (is_of_append && is_of_vote) { /* Then only the open requests can tell. */
        is_of_append = has_open(pairing.inbox, pairing.channel, false);
        is_of_vote = has_open(pairing.inbox, pairing.channel, true);
    }

    if (is_of_append && !is_of_vote) {
        pairing.form = &dialect->append_reply;
        pairing.answer = dialect_read_reply(dialect, pairing.form, body);
        message->own.kind = CHECK_SHOWN_APPEND_REPLY;
        pair(&pairing, message);
    } else if (is_of_vote && !is_of_append) {
        read_election_reply(dialect, &pairing, kind, body, message);
    } else if (dialect_has_kind(&dialect->refusals, kind)) {
        read_refusal(dialect, &pairing, kind, body, message);
    } else if (dialect_has_kind(&dialect->routine, kind) && kind != dialect->append_reply.kind &&
               size_of(body) < SNAPSHOT_BYTES) {
        message->own.kind = CHECK_SHOWN_OTHER;
    } else {
        return DRIVER_READ_AS_UNKNOWN;
    }
    return DRIVER_READ;
}

/* A message on a wildcard's own connection answers it. */
static void see_unknown(struct driver_reader *reader, const struct server_value *body,
                        struct driver_note *note)
{
    const struct check_sighting *own = &note->message.own;
    struct pairing pairing = {.inbox = inbox_of(reader, own->from, own->to), .channel = note->channel};
    struct open_request *wildcard = find_wildcard(&pairing);
    note->message.is_bulky = !body || size_of(body) >= BULKY_BYTES;
    if (wildcard && note->channel != 0) {
        settle(&pairing, wildcard);
    }
}

enum driver_reading driver_reader_read(struct driver_reader *reader,
                                       const struct server_peer_message *message, struct driver_note *out,
                                       struct check_shown_entries *entries)
{
    const struct driver_dialect *dialect = reader->dialect;
    const struct server_decoded *decoded = &message->decoded;
    out->message.own =
        (struct check_sighting){.kind = CHECK_SHOWN_UNKNOWN, .from = message->from, .to = message->to};
    out->connection = message->connection;
    if (dialect->shares_channel && (message->connection != 0 || decoded->call != 0)) {
        out->channel = message->channel;
    }

    uint64_t kind = dialect_kind_of(&dialect->kinds, decoded);
    enum driver_reading reading = DRIVER_READ_AS_UNKNOWN;
    if (!decoded->body) {
        bool is_other_call = decoded->route[0] != '\0' && dialect->kinds.sign == DIALECT_BY_ROUTE &&
                             kind != dialect->append.kind && kind != dialect->vote.kind;
        bool is_other_port = dialect->port != 0 && message->port != dialect->port;
        bool is_other_carrier = (message->connection == 0) != (dialect->framing >= SERVER_FRAMING_DATAGRAMS);
        if (!is_other_call && !is_other_port && !is_other_carrier) {
            reading = DRIVER_UNREADABLE;
        }
    } else if (kind == dialect->append.kind &&
               dialect_has_new_field(&dialect->append.fields, &dialect->append.term, decoded->body,
                                     DIALECT_PAYLOAD)) {
        reading = DRIVER_HAS_NEW_FIELD;
    } else if (kind == dialect->append.kind) {
        reading = read_append(reader, decoded->body, out, entries);
    } else if (kind == dialect->vote.kind || kind == dialect->pre_vote.kind) {
        reading = read_vote(dialect, kind, decoded->body, out);
    } else if (decoded->is_reply && !dialect->shares_channel && size_of(decoded->body) < BULKY_BYTES / 8) {
        out->is_ignored = true;
        reading = DRIVER_READ;
    } else {
        reading = read_reply(reader, kind, decoded->body, out);
    }

    if (reading != DRIVER_READ) {
        see_unknown(reader, decoded->body, out);
    }
    out->message.is_bulky |= reading == DRIVER_UNREADABLE || reading == DRIVER_HAS_TERM_ZERO;
    return reading;
}
