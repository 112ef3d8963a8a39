/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/chains.h"

#include <stdlib.h>

#define SEVERAL_VERSIONS (CHECK_NO_VERSION - 1)

struct register_events {
    const struct check_recording *recording;
    const struct check_act *acts;
    const struct check_act_event *events;
    struct check_table writers; /* From a value to its version, or to SEVERAL_VERSIONS. */
};

static bool is_writing(const struct check_act *act)
{
    return act->action != CHECK_READ && !act->is_refused;
}

/* Returns false if the value is not a plain one: "" may stand for an absent key too. */
static bool add_version(struct check_chains *chains, struct register_events *source, uint32_t value,
                        struct check_version version)
{
    uint32_t slot = chains->version_count++;
    chains->versions[slot] = version;
    if (check_table_find(&source->writers, value) != CHECK_TABLE_NONE) {
        check_table_remove(&source->writers, value);
        slot = SEVERAL_VERSIONS;
    }
    check_table_add(&source->writers, value, slot);
    return value != CHECK_VALUE_ANY && !(source->recording->is_absent_empty && value == CHECK_VALUE_EMPTY);
}

/* The version that a read, a swap or a failed swap names. */
static uint32_t named_version(const struct register_events *source, const struct check_act *act)
{
    uint32_t value = act->action == CHECK_READ ? act->value : act->from;
    if (source->recording->is_absent_empty && value == CHECK_VALUE_EMPTY && !act->is_refused) {
        value = CHECK_VALUE_NONE;
    }
    return check_table_find(&source->writers, value);
}

static bool add_versions(struct check_chains *chains, struct register_events *source)
{
    const struct check_version initial = {.parent = CHECK_NO_VERSION};
    bool is_plain = add_version(chains, source, source->recording->initial, initial);
    for (uint32_t time = 1; time <= chains->event_count && is_plain; time++) {
        const struct check_act_event *event = &source->events[time - 1];
        const struct check_act *act = &source->acts[event->act];
        if (!event->is_return && is_writing(act)) {
            const struct check_version version = {.call = time,
                                                  .is_swap = act->action == CHECK_CAS,
                                                  .parent = CHECK_NO_VERSION};
            is_plain = act->action != CHECK_APPEND && add_version(chains, source, act->value, version);
        } else if (act->action == CHECK_READ && source->writers.count < chains->version_count) {
            /* Most histories with repeated values show it long before their end. */
            is_plain = named_version(source, act) != SEVERAL_VERSIONS;
        }
    }
    return is_plain;
}

static bool add_events(struct check_chains *chains, const struct register_events *source)
{
    struct check_table calls = {0}; /* From a pending operation to the time of its call. */
    uint32_t written = CHECK_INITIAL_VERSION;
    uint32_t named = CHECK_NO_VERSION;
    for (uint32_t time = 1; time <= chains->event_count && named != SEVERAL_VERSIONS; time++) {
        const struct check_act_event *event = &source->events[time - 1];
        const struct check_act *act = &source->acts[event->act];
        struct check_chain_event *own = &chains->events[time];
        if (event->is_return) {
            *own = chains->events[check_table_find(&calls, event->act)];
            check_table_remove(&calls, event->act);
            if (is_writing(act)) {
                own->kind = CHECK_CHAIN_WRITTEN;
            } else {
                own->kind = act->is_refused ? CHECK_CHAIN_REFUSED : CHECK_CHAIN_READ;
            }
            continue;
        }

        check_table_add(&calls, event->act, time);
        if (act->action == CHECK_WRITE) {
            *own = (struct check_chain_event){CHECK_CHAIN_WRITE_CALL, ++written, time};
            continue;
        }
        named = named_version(source, act);
        *own = (struct check_chain_event){CHECK_CHAIN_OTHER_CALL, named, time};
        if (is_writing(act)) {
            own->version = ++written;
            chains->versions[written].parent = named;
        }
    }
    check_table_release(&calls);
    return named != SEVERAL_VERSIONS;
}

bool check_chains_init(struct check_chains *chains, const struct check_recording *recording,
                       const struct check_act *acts, const struct check_act_event *events,
                       uint32_t event_count)
{
    struct register_events source = {.recording = recording, .acts = acts, .events = events};
    size_t writer_count = 1;
    for (uint32_t at = 0; at < event_count; at++) {
        writer_count += !events[at].is_return && is_writing(&acts[events[at].act]);
    }

    *chains =
        (struct check_chains){.events = check_resize(NULL, (size_t)event_count + 1, sizeof *chains->events),
                              .event_count = event_count,
                              .versions = check_resize(NULL, writer_count, sizeof *chains->versions)};
    bool is_distinct = add_versions(chains, &source) && add_events(chains, &source);
    check_table_release(&source.writers);
    return is_distinct;
}

void check_chains_release(struct check_chains *chains)
{
    free(chains->events);
    free(chains->versions);
    *chains = (struct check_chains){0};
}

static uint32_t later_of(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* An operation that needs `slot` has returned, so that version and its ancestors were written. */
static bool require(struct check_chains *chains, uint32_t slot, uint32_t time)
{
    while (slot != CHECK_NO_VERSION && !chains->versions[slot].is_required) {
        struct check_version *version = &chains->versions[slot];
        version->is_required = true;
        if (!version->is_swap) {
            version->first_return = time;
            return true;
        }
        if (version->parent == CHECK_NO_VERSION ||
            chains->versions[version->parent].next != CHECK_NO_VERSION) {
            return false;
        }
        chains->versions[version->parent].next = slot;
        slot = version->parent;
    }
    return slot != CHECK_NO_VERSION;
}

static void measure_chain(struct check_chains *chains, uint32_t head)
{
    uint32_t last_call = 0;
    for (uint32_t slot = head; slot != CHECK_NO_VERSION; slot = chains->versions[slot].next) {
        struct check_version *version = &chains->versions[slot];
        version->head = head;
        version->ready = later_of(last_call, version->call);
        version->released = last_call = later_of(version->ready, version->released);
        chains->versions[head].tail = slot;
    }
    chains->versions[head].last_call = last_call;
}

bool check_chains_link(struct check_chains *chains, uint32_t end)
{
    struct check_version *versions = chains->versions;
    for (uint32_t slot = 0; slot < chains->version_count; slot++) {
        versions[slot] = (struct check_version){.call = versions[slot].call,
                                                .is_swap = versions[slot].is_swap,
                                                .parent = versions[slot].parent,
                                                .head = CHECK_NO_VERSION,
                                                .next = CHECK_NO_VERSION,
                                                .optional_next = CHECK_NO_VERSION,
                                                .first_return = CHECK_NEVER};
    }

    (void)require(chains, CHECK_INITIAL_VERSION, 0);
    for (uint32_t time = 1; time <= end; time++) {
        const struct check_chain_event *event = &chains->events[time];
        bool is_evidence = event->kind == CHECK_CHAIN_WRITTEN || event->kind == CHECK_CHAIN_READ;
        if (is_evidence && !require(chains, event->version, time)) {
            return false;
        }
        if (event->kind == CHECK_CHAIN_READ) {
            versions[event->version].released = later_of(versions[event->version].released, event->call);
        }
    }

    for (uint32_t slot = chains->version_count; slot-- > 0;) {
        const struct check_version *version = &versions[slot];
        if (version->is_swap && version->is_required) {
            continue;
        }
        measure_chain(chains, slot);
        if (version->parent != CHECK_NO_VERSION) {
            versions[version->parent].optional_next = slot;
        }
    }

    for (uint32_t slot = 0; slot < chains->version_count; slot++) {
        if (versions[slot].head == CHECK_NO_VERSION) {
            return false; /* Swaps that expect each other's values form a cycle. */
        }
    }
    return true;
}
