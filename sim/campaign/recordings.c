/* One worker makes a run, and another or the parent draws it. So recordings lie in memory that all of them share at the
 * same address, where an event can point to its request or message. Each has a slot, of which only the used pages exist. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/campaign/recordings.h"

#include "sim/base/memory.h"
#include "sim/base/private_values.h"
#include "sim/campaign/result.h"
#include "sim/script/run/account.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

#define SLOT_BYTES ((size_t)512 << 20)
#define RESERVE_BYTES ((size_t)128 << 20) /* For the last event and the outcome. */

enum { SLOT_COUNT = 128, IDS_MAX = 256, ALIGNMENT = 16 };
enum slot_state { SLOT_FREE, SLOT_WRITING, SLOT_COMPLETE };

/* An event with what sinks may read from the recorder meanwhile, or a client's attempt. */
struct entry {
    struct entry *next;
    struct sim_event event;
    struct sim_recorder recorder;
    struct sim_attempt attempt;
};

struct run_key {
    const struct script_file *file;
    uint64_t seed;
    uint32_t number, point, attempt;
};

struct slot {
    _Atomic int state;
    struct run_key key;
    size_t used;
    struct entry *first, **end;
    struct sim_private_values private_values; /* The process that plays it back must hide them too. */
    struct base_bytes outcome;
    struct base_bytes account; /* A result lacks it. */
    struct {
        uint64_t id;
        uint32_t number;
    } ids[IDS_MAX];
    uint32_t id_count;
    struct sim_sink sink;
};

static uint8_t *slots;

bool campaign_recordings_open(void)
{
    int fd = memfd_create("recordings", MFD_CLOEXEC);
    void *memory = MAP_FAILED;
    if (fd >= 0 && ftruncate(fd, (off_t)(SLOT_COUNT * SLOT_BYTES)) == 0) {
        memory = mmap(NULL, SLOT_COUNT * SLOT_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    }
    if (fd >= 0) {
        (void)close(fd);
    }
    slots = memory == MAP_FAILED ? NULL : memory;
    return slots != NULL;
}

bool campaign_is_native(const struct script_file *file)
{
    return sim_target_can(sim_target_or_default(script_file_target(file)), SIM_CAN_NATIVE);
}

bool campaign_plan_is_native(const struct campaign_plan_options *plan)
{
    return plan->native || (plan->by_scenario_count > 0 && plan->by_scenario[0].native);
}

const char *campaign_time_kind(const struct campaign_plan_options *plan)
{
    return campaign_plan_is_native(plan) ? "native" : "simulated";
}

static struct slot *slot_at(size_t index)
{
    assert(slots && index < SLOT_COUNT);
    return (void *)(slots + index * SLOT_BYTES);
}

/* --- recording --- */

static void *take(struct slot *slot, size_t size)
{
    size_t offset = (slot->used + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    slot->used = offset + size;
    assert(slot->used <= SLOT_BYTES);
    return (uint8_t *)slot + offset;
}

static void *keep(struct slot *slot, const void *data, size_t size)
{
    return data ? memcpy(take(slot, size), data, size) : NULL;
}

static const char *keep_text(struct slot *slot, const char *text)
{
    return text ? keep(slot, text, strlen(text) + 1) : NULL;
}

static const struct wire_message *keep_message(struct slot *slot, struct wire_message message)
{
    return wire_flatten(&message, take(slot, wire_flat_size(&message)));
}

/* Returns NULL once the slot is full. */
static struct entry *add_entry(struct slot *slot)
{
    if (slot->used > SLOT_BYTES - RESERVE_BYTES) {
        return NULL;
    }
    struct entry *entry = keep(slot, &(struct entry){0}, sizeof *entry);
    *slot->end = entry;
    slot->end = &entry->next;
    return entry;
}

static uint32_t number_of(void *context, uint64_t id)
{
    const struct slot *slot = context;
    for (uint32_t i = 0; i < slot->id_count; i++) {
        if (slot->ids[i].id == id) {
            return slot->ids[i].number;
        }
    }
    return 0;
}

static void learn_ids(struct slot *slot, const struct sim_event *event)
{
    const struct sim_recorder *recorder = slot->sink.recorder;
    for (uint32_t i = 0; i < SIM_FIELDS_MAX && slot->id_count < IDS_MAX; i++) {
        uint32_t number = recorder->number_of(recorder->number_context, event->fields[i]);
        if (number != 0 && number_of(slot, event->fields[i]) == 0) {
            slot->ids[slot->id_count].id = event->fields[i];
            slot->ids[slot->id_count++].number = number;
        }
    }
}

static void record_attempt(void *context, const struct sim_attempt *attempt)
{
    struct entry *entry = add_entry(context);
    if (entry) {
        entry->attempt = *attempt;
        entry->attempt.message = keep_message(context, *attempt->message);
    }
}

/* record.h says which of the recorder's pointers are valid for which event. */
static struct sim_recorder keep_recorder(struct slot *slot, enum sim_event_kind kind)
{
    const struct sim_recorder *live = slot->sink.recorder;
    struct sim_recorder kept = *live;
    kept.number_of = number_of;
    kept.number_context = slot;
    kept.words = keep_text(slot, live->words);
    kept.triggering.point = keep_text(slot, live->triggering.point);
    kept.configuration =
        keep(slot, kind == SIM_EVENT_CONFIGURATION ? live->configuration : NULL, sizeof *live->configuration);
    kept.entry = NULL;
    kept.message = NULL;

    if (live->message && (kind == SIM_EVENT_SEND || kind == SIM_EVENT_RECEIVE)) {
        kept.message =
            &keep_message(slot, (struct wire_message){.kind = WIRE_RAFT, .raft = *live->message})->raft;
    }
    if (live->asked) {
        kept.asked = &keep_message(slot, (struct wire_message){.kind = WIRE_REQUEST, .request = *live->asked})
                          ->request;
    }
    if (live->answer) {
        kept.answer =
            &keep_message(slot, (struct wire_message){.kind = WIRE_RESPONSE, .response = *live->answer})
                 ->response;
    }
    return kept;
}

static void record_event(void *context, const struct sim_event *event)
{
    struct slot *slot = context;
    slot->sink.recorder->attempt = record_attempt;
    slot->sink.recorder->attempt_context = slot;

    struct entry *entry = add_entry(slot);
    if (entry) {
        learn_ids(slot, event);
        entry->event = *event;
        entry->event.text.data = keep(slot, event->text.data, event->text.size);
        entry->recorder = keep_recorder(slot, event->kind);
    }
}

static struct slot *claim(struct run_key key)
{
    for (size_t index = 0; index < SLOT_COUNT; index++) {
        struct slot *slot = slot_at(index);
        if (atomic_compare_exchange_strong(&slot->state, &(int){SLOT_FREE}, SLOT_WRITING)) {
            slot->key = key;
            slot->used = sizeof *slot;
            slot->first = NULL;
            slot->end = &slot->first;
            slot->id_count = 0;
            slot->sink = (struct sim_sink){.context = slot, .event = record_event};
            return slot;
        }
    }
    return NULL;
}

static void complete(struct slot *slot, const struct script_outcome *outcome)
{
    struct base_buffer bytes;
    base_buffer_init(&bytes, &sim_memory);
    campaign_result_put(&bytes, outcome, "");
    slot->outcome = (struct base_bytes){keep(slot, bytes.data, bytes.size), bytes.size};
    base_buffer_release(&bytes);

    slot->account = (struct base_bytes){0};
    if (outcome->account) {
        size_t size = script_account_size(outcome->account);
        slot->account = (struct base_bytes){keep(slot, outcome->account, size), size};
    }

    const struct sim_private_values *values = sim_private_values_in_use();
    slot->private_values = values ? *values : (struct sim_private_values){0};
    if (values) {
        slot->private_values.hashes = keep(slot, values->hashes, values->count * sizeof *values->hashes);
    }
    slot->state = SLOT_COMPLETE;
}

void campaign_run_once(const struct script_file *file, uint32_t number,
                       const struct script_run_options *options, uint32_t attempt,
                       struct script_worlds **worlds, struct script_outcome *out)
{
    assert(!options->sink);
    if (!campaign_is_native(file)) {
        script_run(file, number, options, worlds, out);
        return;
    }

    struct slot *slot = claim((struct run_key){file, options->seed, number, options->point, attempt});
    struct script_run_options recorded = *options;
    recorded.sink = slot ? &slot->sink : NULL;
    script_run(file, number, &recorded, worlds, out);
    script_worlds_free(*worlds); /* Real servers would keep running. */
    *worlds = NULL;

    if (out->verdict == SCRIPT_UNJUDGED) { /* The figures of a busy host must not enter a median. */
        while (out->metric_count > 0) {
            free((void *)(uintptr_t)out->metrics[--out->metric_count].name);
        }
    }
    if (out->verdict ==
        SCRIPT_INAPPLICABLE) { /* It was cut short, so its faults, idle inputs and exemptions mean nothing. */
        out->limit_count = 0;
        free(out->coverage);
        out->coverage = NULL;
    }
    if (slot && (out->finding || attempt != 0)) {
        complete(slot, out);
    } else if (slot) {
        slot->state = SLOT_FREE;
    }
}

/* --- playing back --- */

static const struct slot *find(struct run_key key)
{
    for (size_t index = 0; index < SLOT_COUNT; index++) {
        const struct slot *slot = slot_at(index);
        if (slot->state == SLOT_COMPLETE && slot->key.file == key.file && slot->key.seed == key.seed &&
            slot->key.number == key.number && slot->key.point == key.point &&
            slot->key.attempt == key.attempt) {
            return slot;
        }
    }
    return NULL;
}

static void play(const struct slot *slot, struct sim_sink *sink)
{
    static struct sim_recorder recorder; /* Sinks may use it after the run. */
    recorder = (struct sim_recorder){0};
    sink->recorder = &recorder;

    for (const struct entry *entry = slot->first; entry; entry = entry->next) {
        if (!entry->attempt.message) {
            struct sim_recorder next = entry->recorder;
            next.attempt = recorder.attempt;
            next.attempt_context = recorder.attempt_context;
            recorder = next;
            sink->event(sink->context, &entry->event);
        } else if (recorder.attempt) {
            recorder.attempt(recorder.attempt_context, &entry->attempt);
        }
    }
}

static void own_text(const char **text)
{
    *text = *text ? sim_copy_text(*text) : NULL;
}

/* A result borrows its texts, and an outcome owns them. */
static struct script_outcome outcome_of(const struct slot *slot)
{
    struct campaign_result result;
    campaign_result_get(&result, slot->outcome);

    struct script_outcome *outcome = &result.outcome;
    own_text(&outcome->inputs);
    own_text(&outcome->log);
    own_text(&outcome->activity);
    for (uint32_t i = 0; i < outcome->metric_count; i++) {
        own_text(&outcome->metrics[i].name);
    }
    for (uint32_t i = 0; i < outcome->sometimes_count; i++) {
        own_text(&outcome->sometimes[i].name);
    }
    for (uint32_t i = 0; i < outcome->drawn_count; i++) {
        own_text(&outcome->drawn[i].name);
        own_text(&outcome->drawn[i].value);
    }

    if (slot->account.size > 0) {
        outcome->account = memcpy(sim_allocate(slot->account.size), slot->account.data, slot->account.size);
    }
    return result.outcome;
}

void campaign_run_again(const struct script_file *file, uint32_t number,
                        const struct script_run_options *options, uint32_t attempt,
                        struct script_worlds **worlds, struct script_outcome *out)
{
    if (!campaign_is_native(file)) {
        script_run(file, number, options, worlds, out);
        return;
    }

    const struct slot *slot = find((struct run_key){file, options->seed, number, options->point, attempt});
    if (!slot) {
        *out =
            (struct script_outcome){.verdict = SCRIPT_UNJUDGED, .error = "the native run left no recording"};
        return;
    }
    sim_private_values_use(&slot->private_values);
    if (options->sink) {
        play(slot, options->sink);
    }
    *out = outcome_of(slot);
}
