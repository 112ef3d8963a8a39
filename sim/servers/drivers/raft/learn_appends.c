/* Finds the fields of AppendEntries, given the kind of message and the place of its entries.
 *
 *     the term, and an entry's     A value first travels in an entry of the message's term. No entry has a higher one.
 *     the previous index           It gives each value one index, and each index of a term one value.
 *     the previous term            It is the term of the entry that was sent at that index.
 *     the commit index             It follows the log, but never covers an entry that is sent for the first time. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/evidence.h"

#include "sim/base/memory.h"
#include "sim/servers/server/protocols/buffer.h"

#include <stdlib.h>

enum {
    ENTRIES_MAX = 1 << 16,
    INDEX_SPAN_MAX = 1 << 16,
    FAULTS_PER_CENT_MAX = 5, /* The server may have a mistake that shows in the boot. */
    CONFIRMATIONS_MIN = 3
};

struct item {
    struct dialect_entry entry;
    uint32_t value; /* The number of the client's value that it has, or 0. */
    bool is_first;  /* No earlier entry has had that value. */
    int64_t term;   /* Under the current hypothesis. */
};

struct row {
    struct learn_sample *sample;
    uint32_t first_item;
    uint32_t item_count;
};

struct table {
    struct learn_evidence *evidence;
    const struct dialect_entries *form;
    struct row *rows;
    uint32_t row_count, row_capacity;
    struct item *items;
    uint32_t item_count, item_capacity;
    struct learn_paths fields;
    struct learn_paths entry_fields;
    bool has_plain_values;
};

static int64_t field_of(const struct table *table, const struct row *row, const struct server_path *path)
{
    return learn_number(dialect_append_field(table->form, row->sample->message.decoded.body, path));
}

static bool has_few_faults(const struct table *table, uint32_t fault_count)
{
    return (uint64_t)fault_count * 100 <= (uint64_t)table->row_count * FAULTS_PER_CENT_MAX;
}

/* --- the table --- */

static void add_fields(struct table *table, const struct server_value *body)
{
    const struct dialect_entries *form = table->form;
    if (form->stride == 0) {
        learn_add_paths(&table->fields, body, &(struct server_path){0}, &form->list);
    } else if (body->count == form->head + form->tail) {
        learn_add_paths(&table->fields, body, &(struct server_path){0}, NULL);
    }
}

static void add_item(struct table *table, struct dialect_entry entry, struct base_buffer *bytes,
                     bool *is_value_seen)
{
    bool is_plain = true;
    dialect_flatten_entry(entry, bytes);
    uint32_t value = learn_find_value(table->evidence, base_buffer_view(bytes), &is_plain);
    table->has_plain_values &= is_plain;
    table->items = sim_grow(table->items, &table->item_capacity, table->item_count + 1, sizeof *table->items);
    table->items[table->item_count++] = (struct item){entry, value, value != 0 && !is_value_seen[value], 0};
    is_value_seen[value] = true;

    const struct server_value *word = entry.first;
    for (uint32_t offset = 0; value != 0 && offset < entry.size; offset++, word = word->next) {
        learn_add_paths(&table->entry_fields, word, &(struct server_path){.keys = {offset}, .depth = 1},
                        NULL);
    }
}

static bool fill_table(struct table *table, uint64_t kind)
{
    const struct learn_evidence *evidence = table->evidence;
    bool *is_value_seen = sim_allocate(evidence->value_count + 1);
    struct base_buffer bytes = {.allocator = &sim_memory};
    bool fits = true;
    for (uint32_t slot = 0; fits && slot < evidence->sample_count && table->item_count < ENTRIES_MAX;
         slot++) {
        struct learn_sample *sample = evidence->samples[slot];
        struct row row = {.sample = sample, .first_item = table->item_count};
        struct dialect_entry entry;
        if (sample->kind != kind) {
            continue;
        }

        fits = dialect_first_entry(table->form, sample->message.decoded.body, &entry, &row.item_count);
        for (uint32_t count = 0; count < row.item_count; count++, entry = dialect_next_entry(entry)) {
            add_item(table, entry, &bytes, is_value_seen);
        }
        add_fields(table, sample->message.decoded.body);
        table->rows = sim_grow(table->rows, &table->row_capacity, table->row_count + 1, sizeof *table->rows);
        table->rows[table->row_count++] = row;
    }

    base_buffer_release(&bytes);
    free(is_value_seen);
    return fits && table->entry_fields.count > 0;
}

/* --- terms --- */

static void read_entry_terms(struct table *table, const struct server_path *path)
{
    for (struct item *item = table->items; item < table->items + table->item_count; item++) {
        item->term = learn_number(dialect_entry_field(item->entry, path));
    }
}

/* Returns UINT32_MAX if a single value contradicts it. */
static uint32_t count_term_faults(const struct table *table, const struct server_path *path)
{
    uint32_t fault_count = 0;
    int64_t terms[RAFT_MEMBERS_MAX + 1] = {0}; /* Each sender's last. */
    bool has_term = false;
    for (const struct row *row = table->rows; row < table->rows + table->row_count; row++) {
        int64_t term = field_of(table, row, path);
        uint32_t sender = row->sample->message.from;
        int64_t before = 0;
        has_term |= term > 0;
        if (term < 0 || (term == 0 && terms[sender] > 0)) { /* A first leader may need no election. */
            return UINT32_MAX;
        }

        for (const struct item *item = table->items + row->first_item;
             item < table->items + row->first_item + row->item_count; item++) {
            if (item->term > term || (item->value != 0 && item->term < 0)) {
                return UINT32_MAX;
            }
            fault_count += item->term < before || (item->is_first && item->term != term);
            before = item->term;
        }

        /* A term has one leader. */
        for (uint32_t other = 1; other <= table->evidence->member_count; other++) {
            fault_count += other != sender && terms[other] == term && term > 0;
        }
        fault_count += term < terms[sender];
        terms[sender] = term;
    }
    if (!has_term) {
        return UINT32_MAX;
    }
    return fault_count;
}

static bool find_terms(struct table *table, struct dialect_append *form)
{
    struct learn_choice choice = {0};
    for (const struct server_path *inner = table->entry_fields.items;
         inner < table->entry_fields.items + table->entry_fields.count; inner++) {
        read_entry_terms(table, inner);
        for (const struct server_path *outer = table->fields.items;
             outer < table->fields.items + table->fields.count; outer++) {
            uint32_t hint_count =
                (uint32_t)learn_is_named(inner, LEARN_OWN_TERM) + learn_is_named(outer, LEARN_OWN_TERM);
            if (learn_consider(&choice, count_term_faults(table, outer), hint_count)) {
                form->entry_term = *inner;
                form->term = *outer;
            }
        }
    }

    uint32_t value_count = 0;
    for (uint32_t slot = 0; slot < table->item_count; slot++) {
        value_count += table->items[slot].is_first;
    }
    if (!choice.has_candidate || !has_few_faults(table, choice.fault_count) ||
        4 * choice.fault_count > value_count) {
        return learn_decline(table->evidence, LEARN_TERM, false,
                             "the entries that carry clients' values have no term");
    }
    if (choice.is_tied || value_count < CONFIRMATIONS_MIN) {
        return learn_decline(table->evidence, LEARN_TERM, true,
                             "several fields of the message with entries behave like its term");
    }
    read_entry_terms(table, &form->entry_term);
    return true;
}

/* --- the previous entry --- */

/* What was sent at one index. */
struct slot {
    uint64_t terms; /* A bit for each, modulo 64. */
    int64_t value_term;
    uint32_t value;
};

struct numbering {
    int64_t base; /* The lowest previous index of a message with entries. */
    int64_t highest;
    struct slot *slots;
    uint32_t fault_count;
};

static uint64_t bit_of(int64_t term)
{
    return UINT64_C(1) << ((uint64_t)term % 64);
}

static bool find_span(const struct table *table, const struct server_path *path, struct numbering *numbering)
{
    *numbering = (struct numbering){.base = INT64_MAX, .highest = INT64_MIN};
    for (const struct row *row = table->rows; row < table->rows + table->row_count; row++) {
        int64_t previous = field_of(table, row, path);
        if (previous < -1) {
            return false;
        }
        if (row->item_count > 0 && previous < numbering->base) {
            numbering->base = previous;
        }
        if (row->item_count > 0 && previous + row->item_count > numbering->highest) {
            numbering->highest = previous + row->item_count;
        }
    }
    return numbering->highest - numbering->base < INDEX_SPAN_MAX;
}

/* Numbers the entries as if this field were the previous index. The caller frees the slots. */
static bool number_entries(const struct table *table, const struct server_path *path,
                           struct numbering *numbering)
{
    if (!find_span(table, path, numbering)) {
        return false;
    }

    numbering->slots =
        sim_allocate((size_t)(numbering->highest - numbering->base + 1) * sizeof *numbering->slots);
    struct learn_place *places = sim_allocate((table->evidence->value_count + 1) * sizeof *places);
    bool has_reached_end = false;
    for (const struct row *row = table->rows; row < table->rows + table->row_count; row++) {
        int64_t index = field_of(table, row, path);
        has_reached_end |= index == numbering->highest;
        for (const struct item *item = table->items + row->first_item;
             item < table->items + row->first_item + row->item_count; item++) {
            struct slot *slot = &numbering->slots[++index - numbering->base];
            bool has_other_value =
                slot->terms != 0 && slot->value_term == item->term && slot->value != item->value;
            bool has_moved = item->value != 0 && item->term != 0 && places[item->value].term == item->term &&
                             places[item->value].index != index;
            numbering->fault_count += has_other_value || has_moved;
            *slot = (struct slot){slot->terms | bit_of(item->term), item->term, item->value};
            places[item->value] = (struct learn_place){index, item->term};
        }
    }

    numbering->fault_count += !has_reached_end; /* An idle leader's heartbeats follow its last entry. */
    free(places);
    return true;
}

static uint32_t count_previous_faults(const struct table *table, const struct numbering *numbering,
                                      const struct server_path *index_path,
                                      const struct server_path *term_path)
{
    uint32_t fault_count = numbering->fault_count;
    uint32_t confirmed_count = 0;
    for (const struct row *row = table->rows; row < table->rows + table->row_count; row++) {
        int64_t index = field_of(table, row, index_path);
        int64_t term = field_of(table, row, term_path);
        bool is_bare = row->item_count == 0 && index <= 0 && term <= 0;
        if (term < -1) {
            return UINT32_MAX;
        }

        if (is_bare || index <= numbering->base) {
            fault_count += row->item_count > 0 && term > 0 && term >= table->items[row->first_item].term;
        } else if (index > numbering->highest) {
            fault_count++;
        } else if (numbering->slots[index - numbering->base].terms & bit_of(term)) {
            confirmed_count++;
        } else {
            fault_count += numbering->slots[index - numbering->base].terms != 0;
        }
    }

    if (confirmed_count < CONFIRMATIONS_MIN) {
        return UINT32_MAX;
    }
    return fault_count;
}

static bool find_previous(struct table *table, struct dialect_append *form)
{
    struct learn_choice choice = {0};
    const struct server_path *end = table->fields.items + table->fields.count;
    for (const struct server_path *index = table->fields.items; index < end; index++) {
        struct numbering numbering;
        if (server_path_equals(index, &form->term) || !number_entries(table, index, &numbering)) {
            continue;
        }

        for (const struct server_path *term = table->fields.items; term < end; term++) {
            if (term == index || server_path_equals(term, &form->term)) {
                continue;
            }
            uint32_t hint_count =
                (uint32_t)learn_is_named(index, LEARN_LOG_INDEX) + learn_is_named(term, LEARN_LOG_TERM);
            if (learn_consider(&choice, count_previous_faults(table, &numbering, index, term), hint_count)) {
                form->previous = *index;
                form->previous_term = *term;
                table->evidence->base_index = numbering.base;
            }
        }
        free(numbering.slots);
    }

    if (!choice.has_candidate || (choice.fault_count > 1 && !has_few_faults(table, choice.fault_count))) {
        return learn_decline(
            table->evidence, LEARN_PREVIOUS, false,
            "no numbers in the message with entries behave as the index and term of the entry before them");
    }
    if (choice.is_tied) {
        return learn_decline(table->evidence, LEARN_PREVIOUS, true,
                             "several fields behave like the previous index or term");
    }
    return true;
}

/* --- what the other steps need --- */

static void add_reign(struct learn_evidence *evidence, const struct learn_sample *append)
{
    for (uint32_t slot = evidence->reign_count; slot-- > 0;) {
        if (evidence->reigns[slot].first->term == append->term) {
            return;
        }
    }
    evidence->reigns = sim_grow(evidence->reigns, &evidence->reign_capacity, evidence->reign_count + 1,
                                sizeof *evidence->reigns);
    evidence->reigns[evidence->reign_count++].first = append;
}

static void annotate_appends(const struct table *table, const struct dialect_append *form)
{
    table->evidence->reign_count = 0;
    for (const struct row *row = table->rows; row < table->rows + table->row_count; row++) {
        struct learn_sample *sample = row->sample;
        sample->role = LEARN_APPEND;
        sample->term = field_of(table, row, &form->term);
        sample->previous = (struct learn_place){field_of(table, row, &form->previous),
                                                field_of(table, row, &form->previous_term)};
        sample->last = sample->previous;
        if (row->item_count > 0) {
            sample->last = (struct learn_place){sample->previous.index + row->item_count,
                                                table->items[row->first_item + row->item_count - 1].term};
        }
        add_reign(table->evidence, sample);
    }
}

/* Snapshots are not recognised yet. Any other message in which a leader sends clients' values may be one. */
static void annotate_offers(const struct learn_evidence *evidence)
{
    struct learn_place offers[RAFT_MEMBERS_MAX + 1] = {{0}};
    bool has_led[RAFT_MEMBERS_MAX + 1] = {false};
    bool may_have_snapshot[RAFT_MEMBERS_MAX + 1] = {false};
    for (const struct learn_step *step = evidence->steps + 1; step < evidence->steps + evidence->step_count;
         step++) {
        struct learn_sample *sample = step->sample;
        uint32_t from = sample->message.from;
        uint32_t to = sample->message.to;
        if (!step->is_arrival) {
            has_led[from] |= sample->role == LEARN_APPEND;
            sample->sender_offer = sample->sender_log;
            if (may_have_snapshot[from] && learn_is_ahead(offers[from], sample->sender_log)) {
                sample->sender_offer = offers[from];
            }
        } else if (sample->role != LEARN_APPEND) {
            may_have_snapshot[to] |= has_led[from] && sample->has_value;
        } else if (learn_is_ahead(sample->last, offers[to])) {
            offers[to] = sample->last;
        }
    }
}

static void annotate_logs(const struct learn_evidence *evidence)
{
    struct learn_place logs[RAFT_MEMBERS_MAX + 1];
    int64_t terms[RAFT_MEMBERS_MAX + 1] = {0};
    for (uint32_t member = 0; member <= RAFT_MEMBERS_MAX; member++) {
        logs[member] = (struct learn_place){evidence->base_index, 0};
    }

    for (const struct learn_step *step = evidence->steps + 1; step < evidence->steps + evidence->step_count;
         step++) {
        struct learn_sample *sample = step->sample;
        uint32_t member = sample->message.from;
        if (step->is_arrival) {
            member = sample->message.to;
            sample->receiver_log = logs[member];
            sample->receiver_term = terms[member];
        } else {
            sample->sender_log = logs[member];
        }
        if (sample->role != LEARN_APPEND || sample->term < terms[member]) {
            continue;
        }

        terms[member] = sample->term;
        bool has_entries = sample->last.index > sample->previous.index;
        bool fits = !step->is_arrival || (has_entries && sample->previous.index <= logs[member].index);
        if (fits && learn_is_ahead(sample->last, logs[member])) {
            logs[member] = sample->last;
        }
    }
}

bool learn_append(struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    struct dialect_append *form = &dialect->append;
    struct table *table = sim_allocate(sizeof *table);
    *table = (struct table){.evidence = evidence, .form = &form->entries, .has_plain_values = true};
    bool is_learned = fill_table(table, form->kind) && find_terms(table, form) && find_previous(table, form);
    if (is_learned) {
        dialect->has_plain_values = table->has_plain_values;
        learn_fields_of_kind(evidence, form->kind, &form->term, &form->fields);
        annotate_appends(table, form);
        annotate_logs(evidence);
        annotate_offers(evidence);
    }

    free(table->rows);
    free(table->items);
    free(table);
    return is_learned;
}

/* --- the commit index --- */

static uint32_t count_commit_faults(const struct learn_evidence *evidence, const struct dialect_append *form,
                                    const struct server_path *path)
{
    struct learn_place latest[RAFT_MEMBERS_MAX + 1] = {
        {0}}; /* By receiver: the field, and the message's term. */
    struct learn_place highest = {evidence->base_index, 0};
    int64_t most = 0;
    uint32_t rise_count = 0;
    uint32_t fault_count = 0;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        if (sample->role != LEARN_APPEND) {
            continue;
        }

        int64_t commit =
            learn_number(dialect_append_field(&form->entries, sample->message.decoded.body, path));
        bool has_new_entry =
            sample->last.index > sample->previous.index && learn_is_ahead(sample->last, highest);
        if (sample->last.index > highest.index || has_new_entry) {
            highest = sample->last;
        }
        if (commit < -1 || commit + form->previous_offset > highest.index + has_new_entry) {
            return UINT32_MAX;
        }

        struct learn_place *before = &latest[sample->message.to];
        fault_count += has_new_entry && commit + form->previous_offset >= sample->last.index;
        fault_count += commit > 0 && before->term == sample->term && commit < before->index;
        *before = (struct learn_place){commit, sample->term};
        if (commit > most) {
            most = commit;
            rise_count++;
        }
    }

    if (rise_count < CONFIRMATIONS_MIN || 2 * most < highest.index || 4 * fault_count > rise_count) {
        return UINT32_MAX;
    }
    return fault_count;
}

void learn_commit(const struct learn_evidence *evidence, struct driver_dialect *dialect)
{
    struct dialect_append *form = &dialect->append;
    struct table *table = sim_allocate(sizeof *table);
    table->form = &form->entries;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        if (evidence->samples[slot]->role == LEARN_APPEND) {
            add_fields(table, evidence->samples[slot]->message.decoded.body);
        }
    }

    struct learn_choice choice = {0};
    for (const struct server_path *path = table->fields.items;
         path < table->fields.items + table->fields.count; path++) {
        bool is_taken = server_path_equals(path, &form->term) || server_path_equals(path, &form->previous) ||
                        server_path_equals(path, &form->previous_term);
        if (!is_taken && learn_consider(&choice, count_commit_faults(evidence, form, path),
                                        learn_is_named(path, LEARN_COMMIT))) {
            form->commit = *path;
        }
    }
    form->has_commit = choice.has_candidate && !choice.is_tied && choice.fault_count != UINT32_MAX;
    free(table);
}
