/* Records a boot, and tries one hypothesis after another on it:
 *
 *     for each way to divide plain text
 *         for each list in which a client's value travels
 *             for each way to tell kinds of message apart
 *                 find the fields of AppendEntries, its reply, RequestVote and its reply
 *
 * The first hypothesis that explains all four is the dialect. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/evidence.h"

#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/utf8.h"
#include "sim/servers/server/peers/formats.h"
#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum {
    RECORDING_BYTES_MAX = 32 << 20,
    SAMPLES_MAX = 100000,
    VALUES_MAX = 256,
    CARRIERS_MAX = 12,
    TAIL_WORDS_MAX = 2,
    SEARCHED_BYTES_MAX = 1 << 16
};

struct timed_piece {
    uint64_t time_ns;
    struct server_piece piece;
};

struct driver_recording {
    struct base_arena arena;
    size_t size;
    struct timed_piece *pieces;
    uint32_t piece_count, piece_capacity;
    uint32_t unbroken_count; /* The pieces before a member first ended; 0 if none has. */
    struct server_pattern *values;
    uint32_t value_count, value_capacity;
    const struct server_pattern_index *value_index; /* Only in the copy that the learner reads. */
    uint32_t member_count;
    struct check_quorums *quorums;
};

/* --- the recording --- */

struct driver_recording *driver_recording_new(uint32_t member_count, const char *quorums)
{
    struct driver_recording *recording = sim_allocate(sizeof *recording);
    base_arena_init(&recording->arena, &sim_memory);
    recording->member_count = member_count;

    char error[CHECK_QUORUMS_MESSAGE_MAX];
    bool is_valid = check_quorums_parse(quorums, &recording->quorums, error);
    assert(is_valid);
    return recording;
}

void driver_recording_free(struct driver_recording *recording)
{
    if (recording) {
        base_arena_release(&recording->arena);
        free(recording->pieces);
        free(recording->values);
        free(recording->quorums);
        free(recording);
    }
}

void driver_recording_add_piece(struct driver_recording *recording, uint64_t time_ns,
                                const struct server_piece *piece)
{
    assert(piece->from <= recording->member_count);
    assert(piece->to <= recording->member_count);
    struct timed_piece copy = {time_ns, *piece};
    bool needs_bytes = piece->kind == SERVER_PIECE_SENT || piece->carrier != SERVER_BY_TCP;
    recording->size += sizeof copy + needs_bytes * piece->bytes.size;
    if (recording->size > RECORDING_BYTES_MAX) {
        return;
    }

    copy.piece.bytes.data = NULL;
    if (needs_bytes) {
        copy.piece.bytes = base_arena_copy(&recording->arena, piece->bytes);
    }
    recording->pieces =
        sim_grow(recording->pieces, &recording->piece_capacity, recording->piece_count + 1, sizeof copy);
    recording->pieces[recording->piece_count++] = copy;
}

void driver_recording_add_value(struct driver_recording *recording, struct base_bytes value)
{
    struct server_pattern pattern;
    server_pattern_init(&pattern, value);
    if (value.size > 0 && server_pattern_is_distinctive(&pattern) && recording->value_count < VALUES_MAX) {
        recording->values = sim_grow(recording->values, &recording->value_capacity,
                                     recording->value_count + 1, sizeof pattern);
        recording->values[recording->value_count++] = pattern;
    }
}

void driver_recording_mark_end(struct driver_recording *recording)
{
    if (recording->unbroken_count == 0) {
        recording->unbroken_count = recording->piece_count;
    }
}

/* --- decoding it --- */

struct decoding {
    struct learn_evidence *evidence;
    uint64_t now_ns;
    struct base_buffer bytes;
    bool has_words;
};

static uint32_t add_step(struct learn_evidence *evidence, struct learn_sample *sample, bool is_arrival)
{
    evidence->steps = sim_grow(evidence->steps, &evidence->step_capacity, evidence->step_count + 1,
                               sizeof *evidence->steps);
    evidence->steps[evidence->step_count] = (struct learn_step){sample, is_arrival};
    return evidence->step_count++;
}

static bool has_value(const struct learn_evidence *evidence, const struct server_value *value,
                      struct base_buffer *bytes)
{
    bool is_plain = false;
    base_buffer_reset(bytes);
    server_value_flatten(value, bytes);
    if (bytes->size > SEARCHED_BYTES_MAX) {
        bytes->size = SEARCHED_BYTES_MAX;
    }
    return learn_find_value(evidence, base_buffer_view(bytes), &is_plain) != 0;
}

static bool has_several_values(const struct learn_evidence *evidence, struct base_bytes bytes)
{
    uint32_t first = server_pattern_index_find(evidence->value_index, bytes, 0);
    return server_pattern_index_find(evidence->value_index, bytes, first + 1) < evidence->value_count;
}

static void see_sent(void *context, const struct server_peer_message *message, void *note)
{
    struct decoding *decoding = context;
    struct learn_evidence *evidence = decoding->evidence;
    if (!message->decoded.body) {
        return;
    }

    struct learn_sample *sample = base_arena_alloc(&evidence->arena, sizeof *sample);
    *sample = (struct learn_sample){.message = *message, .sent_ns = decoding->now_ns};
    struct base_bytes route = {(const uint8_t *)message->decoded.route, strlen(message->decoded.route) + 1};
    sample->message.decoded.route = (const char *)base_arena_copy(&evidence->arena, route).data;
    sample->message.decoded.body = server_value_copy(&evidence->arena, message->decoded.body);
    sample->has_value = has_value(evidence, message->decoded.body, &decoding->bytes);
    sample->has_several_values =
        sample->has_value && has_several_values(evidence, base_buffer_view(&decoding->bytes));
    sample->sent_step = add_step(evidence, sample, false);
    decoding->has_words |= message->decoded.body->kind == SERVER_VALUE_WORDS && sample->has_value;

    evidence->samples = sim_grow(evidence->samples, &evidence->sample_capacity, evidence->sample_count + 1,
                                 sizeof(struct learn_sample *));
    evidence->samples[evidence->sample_count++] = sample;
    *(struct learn_sample **)note = sample;
}

static void see_arrival(void *context, const void *note)
{
    const struct decoding *decoding = context;
    struct learn_sample *sample = NULL;
    if (note) {
        sample = *(struct learn_sample *const *)note;
    }
    if (sample && sample->arrived_step == 0) {
        sample->arrived_ns = decoding->now_ns;
        sample->arrived_step = add_step(decoding->evidence, sample, true);
    }
}

/* Returns whether a client's value has travelled in plain text. */
static bool decode(const struct driver_recording *recording, struct server_text_style style,
                   struct learn_evidence *evidence)
{
    struct decoding decoding = {.evidence = evidence, .bytes = {.allocator = &sim_memory}};
    const struct server_traffic_listener listener = {&decoding, sizeof(struct learn_sample *), see_sent,
                                                     see_arrival, NULL};
    struct server_traffic *traffic = server_traffic_new(style, &listener);
    base_arena_reset(&evidence->arena);
    evidence->sample_count = evidence->step_count = 0;
    (void)add_step(evidence, NULL, false);

    for (uint32_t slot = 0; slot < recording->piece_count && evidence->sample_count < SAMPLES_MAX; slot++) {
        decoding.now_ns = recording->pieces[slot].time_ns;
        server_traffic_see(traffic, &recording->pieces[slot].piece);
    }
    server_traffic_free(traffic);
    base_buffer_release(&decoding.bytes);
    return decoding.has_words;
}

/* --- where the values travel --- */

struct carrier {
    struct server_path path; /* The path of a structure, or of depth 0 for a line's own words. */
    const struct learn_sample *example;
};

struct carriers {
    struct carrier items[CARRIERS_MAX];
    uint32_t count;
    struct base_buffer bytes;
};

/* A forwarded request has the same form as an append at most in its route and its first word. */
static bool look_alike(const struct server_decoded *a, const struct server_decoded *b)
{
    const struct dialect_kinds by_word = {.sign = DIALECT_BY_TAG, .tag = {.depth = 1}};
    const struct dialect_kinds by_route = {.sign = DIALECT_BY_ROUTE};
    if (a->body->kind == SERVER_VALUE_WORDS && a->body->first && a->body->first->kind == SERVER_VALUE_TEXT) {
        return dialect_kind_of(&by_word, a) == dialect_kind_of(&by_word, b);
    }
    return dialect_kind_of(&by_route, a) == dialect_kind_of(&by_route, b);
}

static void add_carrier(struct carriers *carriers, const struct learn_sample *sample,
                        const struct server_path *path)
{
    for (const struct carrier *known = carriers->items; known < carriers->items + carriers->count; known++) {
        if (server_path_equals(&known->path, path) &&
            look_alike(&known->example->message.decoded, &sample->message.decoded)) {
            return;
        }
    }
    if (carriers->count < CARRIERS_MAX) {
        carriers->items[carriers->count++] = (struct carrier){*path, sample};
    }
}

/* Only the first item of a list is entered, since that is where an envelope has its payload. */
static void find_carriers(const struct learn_evidence *evidence, const struct learn_sample *sample,
                          const struct server_value *parent, const struct server_path *path,
                          struct carriers *carriers)
{
    for (const struct server_value *child = parent->first; child && path->depth + 2 < SERVER_PATH_STEPS_MAX;
         child = child->next) {
        if (!server_value_is_scalar(child) && has_value(evidence, child, &carriers->bytes)) {
            const struct server_path inner = server_path_to_child(path, child);
            if (parent->kind != SERVER_VALUE_LIST || path->depth == 0) {
                add_carrier(carriers, sample, &inner);
            }
            find_carriers(evidence, sample, child, &inner, carriers);
        }
        if (parent->kind == SERVER_VALUE_LIST && path->depth > 0) {
            break;
        }
    }
}

/* --- hypotheses --- */

/* A kind is routine if it also goes to members that lack nothing, or comes from ones that do not lead. A snapshot may do the
 * first by chance, but then it has several clients' values. */
static void find_routine_kinds(const struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    struct dialect_kind_set excluded = {.items = {dialect->vote.kind, dialect->pre_vote.kind}, .count = 2};
    struct dialect_kind_set found = {0};
    bool leads[RAFT_MEMBERS_MAX + 1] = {false};
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        if (sample->role != LEARN_UNKNOWN || sample->kind == dialect->append_reply.kind) {
            leads[sample->message.from] = sample->role == LEARN_APPEND;
        }
        if (sample->role == LEARN_APPEND) {
            continue;
        }

        bool is_to_laggard =
            sample->arrived_step == 0 || learn_is_ahead(sample->sender_log, sample->receiver_log);
        if (leads[sample->message.from] && sample->has_several_values) {
            learn_add_kind(&excluded, sample->kind);
        } else if (!leads[sample->message.from] || !is_to_laggard) {
            learn_add_kind(&found, sample->kind);
        }
    }

    for (uint32_t slot = 0; slot < found.count; slot++) {
        if (!dialect_has_kind(&excluded, found.items[slot])) {
            learn_add_kind(&dialect->routine, found.items[slot]);
        }
    }
}

static bool try_form(struct learn_evidence *evidence, const struct carrier *carrier,
                     struct driver_dialect *dialect, struct dialect_entries entries)
{
    const struct server_peer_message *example = &carrier->example->message;
    const struct server_text_style style = dialect->style;
    const struct dialect_kinds kinds = dialect->kinds;
    *dialect = (struct driver_dialect){.style = style,
                                       .kinds = kinds,
                                       .framing = example->decoded.framing,
                                       .port = example->port};
    dialect->append.kind = carrier->example->kind;
    dialect->append.entries = entries;
    dialect_name_of(&kinds, &example->decoded, dialect->append.name);
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        evidence->samples[slot]->role = LEARN_UNKNOWN;
    }

    if (!learn_append(evidence, dialect)) {
        return false;
    }
    learn_commit(evidence, dialect);
    if (!learn_append_reply(evidence, dialect) || !learn_votes(evidence, dialect) ||
        !learn_vote_reply(evidence, dialect)) {
        return false;
    }
    if (dialect->append.previous_offset != 0) {
        learn_commit(evidence, dialect);
    }

    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        if (evidence->samples[slot]->role == LEARN_APPEND &&
            evidence->samples[slot]->message.port != dialect->port) {
            dialect->port = 0; /* Each member has a port of its own. */
        }
    }
    find_routine_kinds(evidence, dialect);
    return true;
}

static uint32_t greatest_common_divisor(uint32_t a, uint32_t b)
{
    while (b != 0) {
        uint32_t rest = a % b;
        a = b;
        b = rest;
    }
    return a;
}

/* The shortest line has no entry, and each entry has the same number of words. */
static bool try_words(struct learn_evidence *evidence, const struct carrier *carrier,
                      struct driver_dialect *dialect)
{
    uint32_t least = UINT32_MAX;
    uint32_t stride = 0;
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
            uint32_t count = evidence->samples[slot]->message.decoded.body->count;
            if (evidence->samples[slot]->kind == carrier->example->kind && pass == 0 && count < least) {
                least = count;
            } else if (evidence->samples[slot]->kind == carrier->example->kind && pass == 1) {
                stride = greatest_common_divisor(count - least, stride);
            }
        }
    }

    for (uint32_t tail = 0; stride > 0 && tail <= TAIL_WORDS_MAX && tail < least; tail++) {
        if (try_form(evidence, carrier, dialect,
                     (struct dialect_entries){.stride = stride, .head = least - tail, .tail = tail})) {
            return true;
        }
    }
    return false;
}

static bool try_kinds(struct learn_evidence *evidence, const struct carrier *carrier,
                      struct driver_dialect *dialect, struct dialect_kinds kinds)
{
    bool has_other_kind = false;
    dialect->kinds = kinds;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        struct learn_sample *sample = evidence->samples[slot];
        sample->kind = dialect_kind_of(&kinds, &sample->message.decoded);
        has_other_kind |= sample->kind != evidence->samples[0]->kind &&
                          sample->message.decoded.is_reply == evidence->samples[0]->message.decoded.is_reply;
    }

    if (!has_other_kind) {
        return false;
    }
    if (carrier->path.depth == 0) {
        return try_words(evidence, carrier, dialect);
    }
    return try_form(evidence, carrier, dialect, (struct dialect_entries){.list = carrier->path});
}

/* A tag has one value in all messages with that list. */
static bool may_be_tag(const struct learn_evidence *evidence, const struct carrier *carrier,
                       const struct server_path *tag)
{
    const struct server_decoded *example = &carrier->example->message.decoded;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        const struct server_value *list = server_path_find(&carrier->path, sample->message.decoded.body);
        bool is_alike = sample->has_value && !server_value_is_scalar(list) &&
                        look_alike(example, &sample->message.decoded);
        bool is_from_leader =
            sample->message.from == carrier->example->message.from && carrier->path.depth > 0;
        if (is_alike && is_from_leader &&
            learn_identity(sample, tag) != learn_identity(carrier->example, tag)) {
            return false;
        }
    }
    return carrier->path.depth > 0 || tag->keys[0] < 3;
}

static bool try_carrier(struct learn_evidence *evidence, const struct carrier *carrier,
                        struct driver_dialect *dialect)
{
    bool is_learned = try_kinds(evidence, carrier, dialect, (struct dialect_kinds){.sign = DIALECT_BY_ROUTE});

    /* A word is the likelier tag, so numbers come second. */
    struct learn_paths *tags = sim_allocate(sizeof *tags);
    const struct server_value *body = carrier->example->message.decoded.body;
    const struct server_path *entries = NULL;
    if (carrier->path.depth > 0) {
        entries = &carrier->path;
    }
    learn_add_paths(tags, body, &(struct server_path){0}, entries);
    for (uint32_t turn = 0; turn < 2; turn++) {
        for (uint32_t slot = 0; !is_learned && slot < tags->count; slot++) {
            const struct server_path *tag = &tags->items[slot];
            bool is_word = server_path_find(tag, body)->kind == SERVER_VALUE_TEXT;
            is_learned = is_word == (turn == 0) && may_be_tag(evidence, carrier, tag) &&
                         try_kinds(evidence, carrier, dialect, (struct dialect_kinds){DIALECT_BY_TAG, *tag});
        }
    }
    free(tags);

    bool has_names = body->kind == SERVER_VALUE_OBJECT;
    return is_learned ||
           (has_names &&
            try_kinds(evidence, carrier, dialect, (struct dialect_kinds){.sign = DIALECT_BY_VARIANT})) ||
           (has_names &&
            try_kinds(evidence, carrier, dialect, (struct dialect_kinds){.sign = DIALECT_BY_NAMES}));
}

static bool try_style(struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    struct carriers *carriers = sim_allocate(sizeof *carriers);
    base_buffer_init(&carriers->bytes, &sim_memory);
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        const struct server_decoded *decoded = &sample->message.decoded;
        if (sample->has_value && !decoded->is_reply) {
            find_carriers(evidence, sample, decoded->body, &(struct server_path){0}, carriers);
        }
        if (sample->has_value && !decoded->is_reply && decoded->body->kind == SERVER_VALUE_WORDS) {
            add_carrier(carriers, sample, &(struct server_path){0});
        }
    }

    if (evidence->sample_count > 0) {
        (void)learn_decline(evidence, LEARN_ENTRIES, false,
                            "no message carries a client's value in a list of entries");
    }
    bool is_learned = false;
    for (uint32_t slot = 0; !is_learned && slot < carriers->count; slot++) {
        is_learned = try_carrier(evidence, &carriers->items[slot], dialect);
    }
    base_buffer_release(&carriers->bytes);
    free(carriers);
    return is_learned;
}

static const char *const separators[] = {" \t", " ", "|", ",", ";", ":", " \t|,;:"};

const char *driver_dialect_separators(const char *text)
{
    for (size_t slot = 0; slot < sizeof separators / sizeof separators[0]; slot++) {
        if (strcmp(separators[slot], text) == 0) {
            return separators[slot];
        }
    }
    return NULL;
}

/* Other separators only matter if a value has travelled in plain text. */
static bool try_separators(const struct driver_recording *recording, struct learn_evidence *evidence,
                           struct driver_dialect *dialect, struct server_text_style style)
{
    bool has_words = true;
    for (size_t slot = 0; has_words && slot < sizeof separators / sizeof separators[0]; slot++) {
        style.separators = separators[slot];
        dialect->style = style;
        has_words = decode(recording, style, evidence);
        if (try_style(evidence, dialect)) {
            return true;
        }
    }
    return false;
}

static struct driver_dialect *try_styles(const struct driver_recording *recording,
                                         struct driver_refusal_to_learn *why)
{
    static const struct server_text_style styles[] = {{0}, {.ends_with_write = true}, {.is_wrapped = true}};
    struct driver_dialect *dialect = sim_allocate(sizeof *dialect);
    struct learn_evidence evidence = {.values = recording->values,
                                      .value_index = recording->value_index,
                                      .value_count = recording->value_count,
                                      .member_count = recording->member_count,
                                      .quorums = recording->quorums};
    base_arena_init(&evidence.arena, &sim_memory);
    (void)learn_decline(&evidence, LEARN_DECODING, false, "the members' messages are in no known format");

    bool is_learned = false;
    for (size_t slot = 0;
         slot < sizeof styles / sizeof styles[0] && !is_learned && evidence.stage < LEARN_PREVIOUS; slot++) {
        is_learned = try_separators(recording, &evidence, dialect, styles[slot]);
    }

    *why = evidence.why;
    base_arena_release(&evidence.arena);
    free(evidence.samples);
    free(evidence.steps);
    free(evidence.reigns);
    if (!is_learned) {
        free(dialect);
        return NULL;
    }
    return dialect;
}

static struct driver_dialect *try_parts(const struct driver_recording *recording,
                                        struct driver_refusal_to_learn *why)
{
    struct driver_dialect *dialect = try_styles(recording, why);
    if (dialect || recording->unbroken_count == 0) {
        return dialect;
    }

    /* Members that forget their state use terms and indexes a second time. */
    struct driver_recording start = *recording;
    start.piece_count = recording->unbroken_count;
    struct driver_refusal_to_learn why_at_start;
    dialect = try_styles(&start, &why_at_start);
    if (dialect || why_at_start.needs_evidence) {
        *why = why_at_start;
    }
    return dialect;
}

/* --- what was seen instead --- */

struct survey {
    const struct learn_evidence *evidence;
    const struct server_piece *piece;
    const struct server_piece *first, *unreadable, *with_value;
    uint64_t message_count, unreadable_count;
    bool is_value_unreadable;
};

static void survey_message(void *context, const struct server_peer_message *message, void *note)
{
    struct survey *survey = context;
    bool is_plain = false;
    (void)note;
    survey->message_count++;
    survey->unreadable_count += !message->decoded.body;
    if (!survey->first) {
        survey->first = survey->piece;
    }
    if (!survey->unreadable && !message->decoded.body) {
        survey->unreadable = survey->piece;
    }
    if (!survey->with_value && learn_find_value(survey->evidence, survey->piece->bytes, &is_plain) != 0) {
        survey->with_value = survey->piece;
        survey->is_value_unreadable = !message->decoded.body;
    }
}

static void ignore_arrival(void *context, const void *note)
{
    (void)context;
    (void)note;
}

/* RFC 8446, 5.1: a record begins with its type, and the major version 3. */
static bool is_tls(struct base_bytes bytes)
{
    return bytes.size >= 2 && bytes.data[0] >= 20 && bytes.data[0] <= 23 && bytes.data[1] == 3;
}

/* What the learner has concluded from the readable messages means little if the others have the entries. */
static void explain_refusal(const struct driver_recording *recording, struct driver_refusal_to_learn *why)
{
    const struct learn_evidence evidence = {.values = recording->values,
                                            .value_index = recording->value_index,
                                            .value_count = recording->value_count};
    struct survey survey = {.evidence = &evidence};
    const struct server_traffic_listener listener = {&survey, sizeof(void *), survey_message, ignore_arrival,
                                                     NULL};
    struct server_traffic *traffic =
        server_traffic_new((struct server_text_style){.separators = " "}, &listener);
    for (uint32_t slot = 0; slot < recording->piece_count && survey.message_count < SAMPLES_MAX; slot++) {
        survey.piece = &recording->pieces[slot].piece;
        server_traffic_see(traffic, survey.piece);
    }
    server_traffic_free(traffic);

    const struct server_piece *example = survey.with_value ? survey.with_value : survey.first;
    bool is_mostly_unreadable = !survey.with_value && 2 * survey.unreadable_count > survey.message_count;
    if (is_mostly_unreadable) {
        example = survey.unreadable;
    }
    if (survey.is_value_unreadable || is_mostly_unreadable) {
        why->reason = "the members' messages are binary data in no known format";
        if (is_tls(example->bytes)) {
            why->reason = "the members' messages are encrypted with TLS";
        }
    }

    why->example[0] = '\0';
    if (example) {
        driver_quote_message(example->from, example->to, example->bytes, why->example, sizeof why->example);
    }
}

struct driver_dialect *driver_learn_dialect(const struct driver_recording *recording,
                                            struct driver_refusal_to_learn *why)
{
    struct server_pattern_index *index = server_pattern_index_new(recording->values, recording->value_count);
    struct driver_recording indexed = *recording;
    indexed.value_index = index;

    struct driver_dialect *dialect = try_parts(&indexed, why);
    if (!dialect) {
        explain_refusal(&indexed, why);
    }
    free(index);
    return dialect;
}

/* --- the result in words --- */

void driver_quote_message(uint32_t from, uint32_t to, struct base_bytes bytes, char *out, size_t capacity)
{
    enum { QUOTED_BYTES = 40 };
    char text[4 * QUOTED_BYTES + 1];

    /* A secret that the quote cuts short could not be recognised afterwards. */
    char *hidden = sim_environment_hide(&bytes, SIM_HIDE_HEAD);
    size_t size = bytes.size < QUOTED_BYTES ? bytes.size : QUOTED_BYTES;
    (void)check_utf8_print(text, sizeof text, bytes.data, size);
    free(hidden);

    out[0] = '\0';
    sim_text_append(out, capacity, "m%" PRIu32 " sent m%" PRIu32 " `%s%s`", from, to, text,
                    size < bytes.size ? "…" : "");
}

static void put_name(struct sim_text *text, const char *name, const char *meaning)
{
    if (name[0] != '\0') {
        sim_text_add(text, "`%s` is ", name);
    }
    sim_text_add(text, "%s", meaning);
}

void driver_dialect_text(const struct driver_dialect *dialect, char out[DRIVER_DIALECT_TEXT_BYTES])
{
    static const char *const carriers[] = {[SERVER_FRAMING_LINES] = "TCP",
                                           [SERVER_FRAMING_LENGTHS] = "TCP",
                                           [SERVER_FRAMING_HTTP] = "HTTP",
                                           [SERVER_FRAMING_NET_RPC] = "net/rpc",
                                           [SERVER_FRAMING_GRPC] = "gRPC",
                                           [SERVER_FRAMING_DATAGRAMS] = "UDP",
                                           [SERVER_FRAMING_MAELSTROM] = "Maelstrom",
                                           [SERVER_FRAMING_MSGPACK] = "TCP, in MessagePack",
                                           [SERVER_FRAMING_MSGPACK_CALLS] = "TCP, in MessagePack"};
    struct sim_text text = sim_text_in(out, DRIVER_DIALECT_TEXT_BYTES);
    sim_text_add(&text, "over %s: ", carriers[dialect->framing]);
    put_name(&text, dialect->vote.name, "RequestVote");
    if (dialect->pre_vote.kind == dialect->vote.kind) {
        sim_text_add(&text, " and, with a flag, PreVote");
    } else if (dialect->pre_vote.kind != 0) {
        sim_text_add(&text, ", ");
        put_name(&text, dialect->pre_vote.name, "PreVote");
    }
    sim_text_add(&text, ", ");
    put_name(&text, dialect->append.name, "AppendEntries");
    if (!dialect->append.has_commit) {
        sim_text_add(&text, ", without a recognised commit index");
    }
}
