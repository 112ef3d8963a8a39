/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/trace/trace.h"

#include "sim/base/memory.h"
#include "sim/world/trace/event_text.h"
#include "sim/world/trace/format.h"

#include <assert.h>
#include <stdlib.h>
#include <zstd.h>

enum {
    TEXT_MAX = 1 << 16, /* Longer ones in a header are damage. */
    KINDS_MAX = 4096,
    IDS_MAX = 4096,
    CALLS_MAX = 256, /* Begun last, whose answers have their duration. */
    ERROR_BYTES = 160
};

/* Which machine said that it was which member. */
struct identity {
    uint64_t id;
    uint32_t number;
};

/* When a call began. */
struct begun {
    uint64_t call;
    uint64_t time_ns;
};

struct sim_trace {
    struct base_bytes bytes;
    size_t block_first; /* Where blocks begin, */
    size_t block_at;    /* the open one, */
    size_t block_next;  /* and the next one. */
    struct sim_trace_header header;
    char *texts; /* Of the header and the table, one after another. */
    size_t text_at;
    struct sim_event_info *infos;
    uint32_t info_count;
    uint32_t identity_kind; /* UINT32_MAX: the table has none. */
    uint32_t invoke_kind;
    uint32_t return_kind;
    struct begun calls[CALLS_MAX]; /* A ring. */
    uint64_t call_count;
    uint8_t *raw;           /* Records of the open block. */
    size_t raw_capacity;
    size_t raw_size;
    size_t raw_at;
    uint32_t left; /* Events in it. */
    bool has_words;  /* So does this version. */
    char *words;     /* What people read of the last event; "": nothing beside its text. */
    size_t words_capacity;
    uint64_t time_ns;
    uint64_t number;
    uint64_t digest[2];
    bool verifies;
    bool is_late; /* The digest before the open block is not known. */
    uint64_t chained[2]; /* The digest of the events read, while that is verified. */
    bool *is_passed;     /* For each kind: nobody wants it; NULL: all are wanted. */
    uint32_t *machines;  /* The only ones that are wanted, unless there are none. */
    uint32_t machine_count;
    uint64_t from_ns;
    uint64_t until_ns;
    bool has_ended;
    char error[ERROR_BYTES];
    struct identity identities[IDS_MAX];
    uint32_t identity_count;
    struct sim_recorder names; /* Only for number_of. */
};

static void fail_at(struct sim_trace *trace, size_t place, const char *found, const char *expected)
{
    (void)snprintf(trace->error, sizeof trace->error, "at byte %llu: found %s, expected %s",
                   (unsigned long long)place, found, expected);
    trace->has_ended = true;
}

static void fail(struct sim_trace *trace, const char *found, const char *expected)
{
    fail_at(trace, trace->block_next, found, expected);
}

/* --- the header --- */

/* A word of the table is printed as it is. */
static bool is_plain(const char *text)
{
    for (; *text != '\0'; text++) {
        if ((uint8_t)*text < ' ' || *text == 0x7f) {
            return false;
        }
    }
    return true;
}

static const char *take_text(struct sim_trace *trace, struct base_reader *reader)
{
    struct base_bytes text = base_get_bytes(reader);
    char *copy = trace->texts + trace->text_at;
    if (text.size > TEXT_MAX) {
        reader->failed = true;
    }
    if (reader->failed) {
        return "";
    }
    if (text.size > 0) {
        memcpy(copy, text.data, text.size);
    }
    copy[text.size] = '\0';
    trace->text_at += text.size + 1;
    return copy;
}

static void take_info(struct sim_trace *trace, struct base_reader *reader, struct sim_event_info *info)
{
    info->text = take_text(trace, reader);
    info->field_count = base_get_u8(reader);
    if (info->field_count > SIM_FIELDS_MAX) {
        reader->failed = true;
    }
    for (uint32_t i = 0; i < info->field_count && !reader->failed; i++) {
        uint8_t type = base_get_u8(reader);
        info->types[i] = (enum sim_field_type)type;
        info->fields[i] = take_text(trace, reader);
        reader->failed = reader->failed || type > SIM_FIELD_HEX || !is_plain(info->fields[i]);
    }
    reader->failed = reader->failed || !is_plain(info->text);
}

/* false: it is damaged, at the byte `*place` of it. */
static bool take_header(struct sim_trace *trace, struct base_bytes bytes, size_t *place)
{
    struct base_reader reader;
    base_reader_init(&reader, bytes);
    *place = 0;
    /* Each text has a length of four bytes, more than its terminator. */
    trace->texts = sim_allocate(bytes.size + 1);
    trace->header.version = take_text(trace, &reader);
    trace->header.build = take_text(trace, &reader);
    trace->header.scenario = take_text(trace, &reader);
    trace->header.parameters = take_text(trace, &reader);
    trace->header.seed = base_get_u64(&reader);
    uint32_t count = base_get_u32(&reader);
    *place = reader.at;
    if (reader.failed || count > KINDS_MAX) {
        return false;
    }
    trace->infos = sim_allocate((count + 1) * sizeof trace->infos[0]);
    trace->info_count = count;
    trace->identity_kind = UINT32_MAX;
    trace->invoke_kind = UINT32_MAX;
    trace->return_kind = UINT32_MAX;
    for (uint32_t kind = 0; kind < count && !reader.failed; kind++) {
        *place = reader.at;
        take_info(trace, &reader, &trace->infos[kind]);
        if (strcmp(trace->infos[kind].text, "identity") == 0) {
            trace->identity_kind = kind;
        } else if (strcmp(trace->infos[kind].text, "invoke") == 0) {
            trace->invoke_kind = kind;
        } else if (strcmp(trace->infos[kind].text, "return") == 0) {
            trace->return_kind = kind;
        }
    }
    return !reader.failed && base_reader_left(&reader) == 0;
}

static uint32_t number_of(void *context, uint64_t id)
{
    const struct sim_trace *trace = context;
    for (uint32_t i = trace->identity_count; i-- > 0;) {
        if (trace->identities[i].id == id) {
            return trace->identities[i].number;
        }
    }
    return 0;
}

struct sim_trace *sim_trace_open(struct base_bytes bytes, char *error, size_t size)
{
    size_t start = TRACE_MAGIC_BYTES + 4;
    if (bytes.size < start || memcmp(bytes.data, trace_magic, TRACE_MAGIC_BYTES - 1) != 0) {
        (void)snprintf(error, size, "found no %s header, expected a file from replay --trace", trace_magic);
        return NULL;
    }
    char version = (char)bytes.data[TRACE_MAGIC_BYTES - 1];
    if (version < '1' || version > trace_version) {
        (void)snprintf(error, size, "found version %u, expected at most %c: upgrade faultline to read it",
                       (unsigned)(uint8_t)version - '0', trace_version);
        return NULL;
    }
    uint32_t header_size = base_load_u32(bytes.data + TRACE_MAGIC_BYTES);
    struct sim_trace *trace = sim_allocate(sizeof *trace);
    trace->bytes = bytes;
    trace->has_words = version > '1';
    trace->names.number_of = number_of;
    trace->names.number_context = trace;
    size_t place = 0;
    if (header_size > bytes.size - start) {
        (void)snprintf(error, size, "at byte %llu: found the end of the file, expected the rest of the header",
                       (unsigned long long)bytes.size);
        sim_trace_close(trace);
        return NULL;
    }
    if (!take_header(trace, (struct base_bytes){bytes.data + start, header_size}, &place)) {
        (void)snprintf(error, size, "at byte %llu: the trace header is corrupt",
                       (unsigned long long)(start + place));
        sim_trace_close(trace);
        return NULL;
    }
    trace->block_first = start + header_size;
    trace->block_next = trace->block_first;
    return trace;
}

void sim_trace_close(struct sim_trace *trace)
{
    if (!trace) {
        return;
    }
    free(trace->texts);
    free(trace->infos);
    free(trace->raw);
    free(trace->words);
    free(trace->is_passed);
    free(trace->machines);
    free(trace);
}

/* --- blocks --- */

struct block {
    size_t packed_size; /* 0: the end mark. */
    size_t raw_size;
    uint32_t count;
    uint64_t time_ns;
    uint64_t number;
    uint64_t digest[2];
    const uint8_t *packed;
};

/* The block at block_next; false, and an error, when it is not whole. */
static bool look_at_block(struct sim_trace *trace, struct block *block)
{
    size_t left = trace->bytes.size - trace->block_next;
    if (left < TRACE_BLOCK_HEAD_BYTES) {
        fail(trace, "the end of the file", "a block or the end mark");
        return false;
    }
    struct base_reader reader;
    base_reader_init(&reader,
                     (struct base_bytes){trace->bytes.data + trace->block_next, TRACE_BLOCK_HEAD_BYTES});
    block->packed_size = base_get_u32(&reader);
    block->raw_size = base_get_u32(&reader);
    block->count = base_get_u32(&reader);
    block->time_ns = base_get_u64(&reader);
    block->number = base_get_u64(&reader);
    block->digest[0] = base_get_u64(&reader);
    block->digest[1] = base_get_u64(&reader);
    block->packed = trace->bytes.data + trace->block_next + TRACE_BLOCK_HEAD_BYTES;
    if (block->packed_size > left - TRACE_BLOCK_HEAD_BYTES) {
        fail(trace, "the end of the file", "a complete block");
        return false;
    }
    if (block->raw_size > TRACE_RAW_MAX) {
        fail(trace, "an invalid block size", "less than 64 MiB");
        return false;
    }
    return true;
}

static void reserve_raw(struct sim_trace *trace, size_t size)
{
    if (size <= trace->raw_capacity) {
        return;
    }
    free(trace->raw);
    trace->raw = sim_allocate(size);
    trace->raw_capacity = size;
}

/* Does what was read fit what is said of it, and what comes next? */
static bool has_verified(struct sim_trace *trace, const struct block *next)
{
    bool is_first = trace->block_next == trace->block_first;
    if (is_first && next->number > 0) {
        trace->is_late = true; /* Its beginning was not written down, nor the digest of that. */
        trace->number = next->number;
        trace->time_ns = next->time_ns;
    } else if (trace->is_late) {
        trace->is_late = false;
        memcpy(trace->chained, trace->digest, sizeof trace->chained);
    }
    if (!trace->verifies) {
        return true;
    }
    if (!is_first && (trace->raw_at < trace->raw_size ||
                      memcmp(trace->chained, trace->digest, sizeof trace->digest) != 0)) {
        fail_at(trace, trace->block_at, "a damaged block", "events that match its digest");
        return false;
    }
    if (next->number != trace->number || next->time_ns != trace->time_ns) {
        fail(trace, "a block out of sequence", "the next block");
        return false;
    }
    if (next->packed_size > 0) {
        return true;
    }
    if (next->raw_size > 0 || next->count > 0 ||
        (!is_first && memcmp(next->digest, trace->digest, sizeof next->digest) != 0)) {
        fail(trace, "a damaged end mark", "the digest of the last event");
        return false;
    }
    if (trace->bytes.size - trace->block_next > TRACE_BLOCK_HEAD_BYTES) {
        fail_at(trace, trace->block_next + TRACE_BLOCK_HEAD_BYTES, "data after the end mark",
                "the end of the file");
        return false;
    }
    return true;
}

/* Open the next block; false at the end mark and at damage. */
static bool open_block(struct sim_trace *trace)
{
    struct block block;
    if (!look_at_block(trace, &block) || !has_verified(trace, &block)) {
        return false;
    }
    trace->digest[0] = block.digest[0];
    trace->digest[1] = block.digest[1];
    if (block.packed_size == 0) {
        trace->has_ended = true;
        return false;
    }
    if (ZSTD_getFrameContentSize(block.packed, block.packed_size) != block.raw_size) {
        fail(trace, "an unrecognized compressed block", "a zstd frame");
        return false;
    }
    reserve_raw(trace, block.raw_size);
    size_t size = ZSTD_decompress(trace->raw, trace->raw_capacity, block.packed, block.packed_size);
    if (ZSTD_isError(size) || size != block.raw_size) {
        fail(trace, "a damaged block", "valid zstd data");
        return false;
    }
    trace->raw_size = size;
    trace->raw_at = 0;
    trace->left = block.count;
    trace->time_ns = block.time_ns;
    trace->number = block.number;
    trace->block_at = trace->block_next;
    trace->block_next += TRACE_BLOCK_HEAD_BYTES + block.packed_size;
    return true;
}

static bool get_varint(struct sim_trace *trace, uint64_t *value)
{
    *value = 0;
    for (uint32_t shift = 0; shift < 64 && trace->raw_at < trace->raw_size; shift += 7) {
        uint8_t byte = trace->raw[trace->raw_at++];
        *value |= (uint64_t)(byte & 0x7f) << shift;
        if (byte < 0x80) {
            return true;
        }
    }
    return false;
}

static bool get_sized(struct sim_trace *trace, struct base_bytes *text)
{
    uint64_t size = 0;
    if (!get_varint(trace, &size) || size > trace->raw_size - trace->raw_at) {
        return false;
    }
    *text = (struct base_bytes){trace->raw + trace->raw_at, (size_t)size};
    trace->raw_at += (size_t)size;
    return true;
}

static void keep_words(struct sim_trace *trace, struct base_bytes words)
{
    if (trace->words_capacity <= words.size) {
        trace->words_capacity = words.size + SIM_CALL_TEXT;
        trace->words = sim_resize(trace->words, trace->words_capacity);
    }
    if (words.size > 0) {
        memcpy(trace->words, words.data, words.size);
    }
    trace->words[words.size] = '\0';
}

/* One record; false when it is none. */
static bool get_event(struct sim_trace *trace, struct sim_event *event)
{
    uint64_t delta = 0;
    uint64_t kind = 0;
    uint64_t machine = 0;
    bool fits = get_varint(trace, &delta) && get_varint(trace, &kind) && get_varint(trace, &machine);
    bool has_text = kind % 2 == 1;
    bool has_words = trace->has_words && kind / 2 % 2 == 1;
    kind /= trace->has_words ? 4 : 2;
    if (!fits || kind >= trace->info_count || machine > UINT32_MAX) {
        return false;
    }
    *event = (struct sim_event){.kind = (enum sim_event_kind)kind, .machine = (uint32_t)machine};
    for (uint32_t i = 0; i < trace->infos[kind].field_count; i++) {
        if (!get_varint(trace, &event->fields[i])) {
            return false;
        }
    }
    struct base_bytes words = {0};
    if ((has_text && !get_sized(trace, &event->text)) || (has_words && !get_sized(trace, &words))) {
        return false;
    }
    keep_words(trace, words);
    trace->time_ns += delta;
    trace->number++;
    event->time_ns = trace->time_ns;
    event->number = trace->number;
    return true;
}

static void note_identity(struct sim_trace *trace, const struct sim_event *event)
{
    const struct sim_event_info *info = &trace->infos[trace->identity_kind];
    if (info->field_count < 2 || number_of(trace, event->fields[1]) == event->machine ||
        trace->identity_count == IDS_MAX) {
        return;
    }
    trace->identities[trace->identity_count++] =
        (struct identity){.id = event->fields[1], .number = event->machine};
}

/* Both have the call's number as their first field. */
static void note_call(struct sim_trace *trace, const struct sim_event *event)
{
    trace->calls[trace->call_count++ % CALLS_MAX] =
        (struct begun){.call = event->fields[0], .time_ns = event->time_ns};
}

static uint64_t duration_of(const struct sim_trace *trace, const struct sim_event *event)
{
    for (uint64_t age = 1; age <= CALLS_MAX && age <= trace->call_count; age++) {
        const struct begun *begun = &trace->calls[(trace->call_count - age) % CALLS_MAX];
        if (begun->call == event->fields[0] && begun->time_ns <= event->time_ns) {
            return event->time_ns - begun->time_ns;
        }
    }
    return 0;
}

static bool take_next(struct sim_trace *trace, struct sim_event *event)
{
    while (!trace->has_ended && trace->left == 0) {
        (void)open_block(trace);
    }
    if (trace->has_ended) {
        return false;
    }
    trace->left--;
    if (!get_event(trace, event)) {
        fail_at(trace, trace->block_at, "a damaged record in this block", "an event");
        return false;
    }
    if (trace->verifies && event->kind == SIM_EVENT_WORLD && event->fields[1] < trace->header.seed &&
        event->number == 1) {
        struct sim_recorder recorder; /* The run began as the first seed of a shared boot. */
        sim_recorder_init(&recorder, event->fields[1]);
        memcpy(trace->chained, recorder.digest, sizeof trace->chained);
    }
    if (trace->verifies) {
        sim_event_chain(trace->chained, event, trace->infos[event->kind].field_count);
    }
    if ((uint32_t)event->kind == trace->identity_kind) {
        note_identity(trace, event);
    } else if ((uint32_t)event->kind == trace->invoke_kind) {
        note_call(trace, event);
    }
    return true;
}

static bool is_wanted(const struct sim_trace *trace, const struct sim_event *event)
{
    if (event->time_ns < trace->from_ns || (trace->until_ns > 0 && event->time_ns > trace->until_ns) ||
        (trace->is_passed && trace->is_passed[event->kind])) {
        return false;
    }
    bool is_one = trace->machine_count == 0;
    for (uint32_t i = 0; i < trace->machine_count && !is_one; i++) {
        is_one = trace->machines[i] == event->machine;
    }
    return is_one;
}

bool sim_trace_next(struct sim_trace *trace, struct sim_event *event)
{
    while (take_next(trace, event)) {
        if (is_wanted(trace, event)) {
            return true;
        }
    }
    return false;
}

void sim_trace_verify(struct sim_trace *trace)
{
    struct sim_recorder recorder;
    sim_recorder_init(&recorder, trace->header.seed);
    memcpy(trace->chained, recorder.digest, sizeof trace->chained);
    trace->verifies = true;
}

/* --- choosing --- */

bool sim_trace_kind_is(const struct sim_event_info *info, const char *name)
{
    const char *text = info->text;
    for (; *text != '\0' && (*text == *name || (*text == ' ' && *name == '-')); text++) {
        name++;
    }
    return *text == '\0' && *name == '\0';
}

void sim_trace_select(struct sim_trace *trace, const struct sim_trace_selection *selection)
{
    free(trace->is_passed);
    free(trace->machines);
    trace->is_passed = NULL;
    trace->machines = sim_allocate((selection->machine_count + 1) * sizeof trace->machines[0]);
    for (uint32_t i = 0; i < selection->machine_count; i++) {
        trace->machines[i] = selection->machines[i];
    }
    trace->machine_count = selection->machine_count;
    trace->from_ns = selection->from_ns;
    trace->until_ns = selection->until_ns;
    if (selection->kind_count == 0) {
        return;
    }
    trace->is_passed = sim_allocate(trace->info_count + 1);
    for (uint32_t kind = 0; kind < trace->info_count; kind++) {
        trace->is_passed[kind] = true;
        for (uint32_t i = 0; i < selection->kind_count; i++) {
            if (sim_trace_kind_is(&trace->infos[kind], selection->kinds[i])) {
                trace->is_passed[kind] = false;
            }
        }
    }
}

/* --- what it says --- */

uint64_t sim_trace_count(const struct sim_trace *trace)
{
    return trace->number;
}

const struct sim_trace_header *sim_trace_header(const struct sim_trace *trace)
{
    return &trace->header;
}

const char *sim_trace_error(const struct sim_trace *trace)
{
    return trace->error[0] != '\0' ? trace->error : NULL;
}

void sim_trace_digest(const struct sim_trace *trace, uint64_t digest[2])
{
    digest[0] = trace->digest[0];
    digest[1] = trace->digest[1];
}

const struct sim_event_info *sim_trace_info(const struct sim_trace *trace, uint32_t kind)
{
    return kind < trace->info_count ? &trace->infos[kind] : NULL;
}

size_t sim_trace_print(struct sim_trace *trace, const struct sim_event *event, char *out, size_t size)
{
    assert((uint32_t)event->kind < trace->info_count);
    bool is_last = event->number == trace->number;
    bool has_words = is_last && trace->words && trace->words[0] != '\0';
    bool is_answer = (uint32_t)event->kind == trace->return_kind;
    trace->names.words = has_words ? trace->words : NULL;
    trace->names.took_ns = is_answer && !has_words ? duration_of(trace, event) : 0;
    return sim_event_print_as(&trace->names, &trace->infos[event->kind], event, out, size);
}
