/* The latest followed write is the one that the witness misses, so all its facts are shown. An older one matters only if
 * it arrives or is stored after that.
 *
 * Facts share a row if they are close in time, and neither another row nor the acknowledgement lies between them. A row
 * stands at its last fact. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/trail_rows.h"

#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/campaign/names.h"
#include "sim/campaign/timeline/fact_text.h"
#include "sim/campaign/timeline/moments.h"
#include "sim/check/finding/finding.h"
#include "sim/world/trace/call_text.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
    CLOSE_NS = 50000000,
    QUOTE_BYTES = CAMPAIGN_FACT_BYTES + SIM_STATEMENT_BYTES,
    MEMBERS_PER_ROW = 4,
    OLDER_ROWS_MAX = 2,
    LATEST_ROWS_MAX = CAMPAIGN_WRITE_ROWS - OLDER_ROWS_MAX - SIM_TRAIL_STALLS_MAX - 1
};

struct sim_trail *campaign_trail_new(const struct check_finding *finding)
{
    if (!finding) {
        return NULL;
    }

    struct sim_trail *trail = sim_allocate(sizeof *trail);
    trail->finding = check_finding_copy(finding);
    return trail;
}

void campaign_trail_free(struct sim_trail *trail)
{
    if (trail) {
        check_finding_free(trail->finding);
        free(trail);
    }
}

/* `age` is 0 for the latest. Returns NULL if there is no such write. */
static const struct sim_followed_write *write_of(const struct sim_trail *trail, uint32_t age)
{
    if (!trail || age >= trail->write_count || trail->has_proof) {
        return NULL;
    }
    return &trail->writes[(trail->write_count - 1 - age) % SIM_TRAIL_WRITES_MAX];
}

static bool is_loss(const struct sim_fact *fact)
{
    return fact->kind == SIM_FACT_UNDELIVERED ||
           (fact->kind >= SIM_FACT_SYNC_FAILED && fact->kind != SIM_FACT_SURVIVED);
}

static bool is_storing(const struct sim_fact *fact)
{
    return fact->kind == SIM_FACT_WRITTEN || fact->kind == SIM_FACT_SYNCED;
}

bool campaign_trail_has_facts(const struct sim_trail *trail)
{
    const struct sim_followed_write *write = write_of(trail, 0);
    return (trail && trail->has_proof) || (write && write->fact_count > 0);
}

bool campaign_trail_has_loss(const struct sim_trail *trail)
{
    const struct sim_followed_write *write = write_of(trail, 0);
    for (uint32_t slot = 0; write && write->abandoned_ns == 0 && slot < write->fact_count; slot++) {
        if (is_loss(&write->facts[slot])) {
            return true;
        }
    }
    return false;
}

void campaign_trail_add_moments(const struct sim_trail *trail, struct campaign_moments *moments)
{
    const struct sim_followed_write *write = write_of(trail, 0);
    for (uint32_t slot = 0; write && slot < write->fact_count; slot++) {
        if (is_loss(&write->facts[slot]) || slot == 0) {
            campaign_moments_add(moments, write->facts[slot].time_ns);
        }
    }
}

/* --- drafts --- */

struct draft {
    const struct sim_fact *receipt; /* Or NULL. It precedes `fact`, which then is about the disk. */
    const struct sim_fact *fact;
    const struct sim_fact *twin; /* Or NULL. The same message has missed another peer. */
    uint64_t from_ns;
    uint64_t members; /* A bit for each; 0 once it has joined another draft. */
};

struct drafts {
    const struct sim_followed_write *write;
    const struct campaign_event *rows; /* The timeline so far. */
    size_t row_count;
    struct draft items[SIM_TRAIL_FACTS_MAX];
    size_t count;
};

static void put_draft(char text[CAMPAIGN_FACT_BYTES], const struct sim_followed_write *write,
                      const struct draft *draft, bool is_plural)
{
    text[0] = '\0';
    if (draft->receipt) {
        campaign_clause_append(text, (struct campaign_clause){write, draft->receipt, is_plural, false, NULL});
        sim_text_append(text, CAMPAIGN_FACT_BYTES, ", and ");
    }
    campaign_clause_append(text, (struct campaign_clause){write, draft->fact, is_plural,
                                                          draft->receipt != NULL, draft->twin});
}

static bool are_adjacent(const struct drafts *drafts, const struct draft *earlier, const struct draft *later)
{
    for (const struct draft *between = earlier; between < later; between++) {
        if (between->fact->kind == SIM_FACT_ACKNOWLEDGED) {
            return false;
        }
    }
    for (const struct campaign_event *row = drafts->rows; row < drafts->rows + drafts->row_count; row++) {
        if (earlier->fact->time_ns < row->time_ns && row->time_ns <= later->fact->time_ns) {
            return false;
        }
    }
    return later->fact->time_ns - earlier->from_ns <= CLOSE_NS;
}

/* The latest draft before `draft` that has one of its members, or NULL. */
static struct draft *previous_of(struct drafts *drafts, const struct draft *draft)
{
    for (size_t slot = (size_t)(draft - drafts->items); slot-- > 0;) {
        if (drafts->items[slot].members & draft->members) {
            return &drafts->items[slot];
        }
    }
    return NULL;
}

/* A member's receipt, write and sync become one draft. */
static void add_draft(struct drafts *drafts, const struct sim_fact *fact)
{
    struct draft *draft = &drafts->items[drafts->count++];
    *draft =
        (struct draft){.fact = fact, .from_ns = fact->time_ns, .members = UINT64_C(1) << (fact->member - 1)};
    struct draft *previous = previous_of(drafts, draft);
    if (!previous || !are_adjacent(drafts, previous, draft)) {
        return;
    }

    bool is_twin = fact->kind == SIM_FACT_UNDELIVERED && previous->fact->kind == fact->kind &&
                   strcmp(previous->fact->text, fact->text) == 0;
    if (is_twin && !previous->twin) {
        draft->twin = previous->fact;
    } else if (is_storing(fact) && previous->fact->kind == SIM_FACT_RECEIVED) {
        draft->receipt = previous->fact;
    } else if (is_storing(fact) && previous->fact->kind == SIM_FACT_WRITTEN) {
        draft->receipt = previous->receipt;
    } else {
        return;
    }
    draft->from_ns = previous->from_ns;
    previous->members = 0;
}

static bool read_alike(const struct drafts *drafts, const struct draft *a, const struct draft *b)
{
    char texts[2][CAMPAIGN_FACT_BYTES];
    put_draft(texts[0], drafts->write, a, false);
    put_draft(texts[1], drafts->write, b, false);
    return strcmp(texts[0], texts[1]) == 0;
}

/* A draft joins a later one of other members, unless it would pass one of its own members' drafts. */
static void join_members(struct drafts *drafts)
{
    for (size_t slot = drafts->count; slot-- > 0;) {
        struct draft *draft = &drafts->items[slot];
        for (struct draft *later = draft + 1; draft->members != 0 && later < drafts->items + drafts->count;
             later++) {
            if (later->members & draft->members) {
                break;
            }

            bool has_room = later->members != 0 && __builtin_popcountll(later->members) < MEMBERS_PER_ROW;
            if (has_room && are_adjacent(drafts, draft, later) && read_alike(drafts, draft, later)) {
                later->members |= draft->members;
                draft->members = 0;
            }
        }
    }
}

/* --- rows --- */

struct table {
    struct campaign_event *rows;
    size_t count;
};

static bool is_later(const struct campaign_event *a, const struct campaign_event *b)
{
    return a->time_ns > b->time_ns || (a->time_ns == b->time_ns && a->number > b->number);
}

/* Values and paths are a program's bytes, so the text is printed as an event's is. */
static struct campaign_event *insert(struct table *table, struct campaign_event row, const char *text)
{
    size_t slot = table->count++;
    for (; slot > 0 && is_later(&table->rows[slot - 1], &row); slot--) {
        table->rows[slot] = table->rows[slot - 1];
    }

    const struct sim_event event = {.kind = SIM_EVENT_LOG, .text = base_bytes_of(text)};
    row.text = campaign_names_whole_text(&(struct campaign_names){0}, NULL, &event, QUOTE_BYTES);
    campaign_names_machine(row.machine, row.member);
    table->rows[slot] = row;
    return &table->rows[slot];
}

/* Has an older value come back between the latest write and the wrong read? Their own messages quote it anyway. */
static bool is_return(const struct sim_trail *trail, const struct sim_fact *fact)
{
    const struct sim_followed_write *latest = write_of(trail, 0);
    assert(latest);

    uint64_t from_ns = latest->sent_ns;
    for (uint32_t slot = 0; slot < latest->fact_count; slot++) {
        if (latest->facts[slot].kind == SIM_FACT_ACKNOWLEDGED) {
            from_ns = latest->facts[slot].time_ns;
        }
    }

    bool is_between = from_ns < fact->time_ns && fact->time_ns < trail->finding->witness[0].sent_ns;
    return is_between && (fact->kind == SIM_FACT_RECEIVED || fact->kind == SIM_FACT_WRITTEN);
}

/* A cause's proof may cite the same reply. */
static bool is_stated(const struct sim_trail *trail, const struct sim_fact *fact)
{
    for (uint32_t slot = 0; fact->kind == SIM_FACT_REPLIED && slot < trail->statement_count; slot++) {
        const struct sim_statement *statement = &trail->statements[slot];
        if (statement->member == fact->member && statement->time_ns == fact->time_ns &&
            statement->event == fact->event) {
            return true;
        }
    }
    return false;
}

static void add_facts(struct table *table, const struct sim_trail *trail, uint32_t age, size_t row_count_max)
{
    const struct sim_followed_write *write = write_of(trail, age);
    assert(write);

    struct drafts drafts = {.write = write, .rows = table->rows, .row_count = table->count};
    for (const struct sim_fact *fact = write->facts; fact < write->facts + write->fact_count; fact++) {
        bool is_unresolved = fact->kind == SIM_FACT_UNDELIVERED && write->abandoned_ns != 0;
        if ((age == 0 || is_return(trail, fact)) && !is_unresolved && !is_stated(trail, fact)) {
            add_draft(&drafts, fact);
        }
    }
    join_members(&drafts);

    size_t left_count = 0;
    for (size_t slot = 0; slot < drafts.count; slot++) {
        left_count += drafts.items[slot].members != 0;
    }

    /* A trail that is too long keeps its start and its end. */
    size_t passed_count = 0;
    for (const struct draft *draft = drafts.items; draft < drafts.items + drafts.count; draft++) {
        if (draft->members == 0) {
            continue;
        }
        passed_count++;
        left_count--;
        if (passed_count > row_count_max / 2 && left_count >= row_count_max / 2) {
            continue;
        }

        char text[CAMPAIGN_FACT_BYTES];
        put_draft(text, write, draft, __builtin_popcountll(draft->members) > 1);
        const struct sim_fact *fact = draft->fact;
        struct campaign_event *row = insert(table,
                                            (struct campaign_event){.time_ns = fact->time_ns,
                                                                    .number = fact->event,
                                                                    .machine = fact->member},
                                            text);
        row->member[0] = '\0';
        for (uint64_t rest = draft->members; rest != 0; rest &= rest - 1) {
            sim_text_append_item(row->member, sizeof row->member, " ", "m%d", __builtin_ctzll(rest) + 1);
        }
    }
}

static void add_limit(struct table *table, const struct sim_followed_write *write)
{
    char text[CAMPAIGN_FACT_BYTES] = "";
    struct campaign_event row = {.time_ns = write->sent_ns, .number = write->event};
    if (!write->is_searchable && !write->is_delete) {
        sim_text_append(text, sizeof text, "\"%s\" is too common to follow; write longer, unique values",
                        write->value);
    } else if (write->abandoned_ns != 0) {
        row = (struct campaign_event){.time_ns = write->abandoned_ns};
        sim_text_append(text, sizeof text, "\"%s\" is too common to follow from here on", write->value);
    } else {
        return;
    }
    (void)insert(table, row, text);
}

static void add_stall(struct table *table, const struct sim_stalled_connection *stall, uint64_t until_ns)
{
    char text[CAMPAIGN_FACT_BYTES] = "";
    char peer[CAMPAIGN_NAME_MAX];
    char span[SIM_SPAN_TEXT];
    campaign_names_machine(stall->to, peer);
    sim_span_text(until_ns - stall->sent_ns, span);
    sim_text_append(text, sizeof text,
                    "its TCP connection with %s (port %u) has not resumed: data sent here is undelivered %s "
                    "later, although no cut remains by then",
                    peer, (unsigned)stall->port, span);
    if (stall->has_alternative) {
        sim_text_append(text, sizeof text, "; another connection between them works");
    }
    (void)insert(table,
                 (struct campaign_event){.time_ns = stall->sent_ns,
                                         .number = stall->event,
                                         .machine = stall->from},
                 text);
}

/* --- what the members said --- */

static void put_time(char text[QUOTE_BYTES], const char *before, uint64_t time_ns)
{
    sim_text_append(text, QUOTE_BYTES, "%s%" PRIu64 ".%03" PRIu64 "s", before, time_ns / 1000000000,
                    time_ns / 1000000 % 1000);
}

static void add_line(struct table *table, const struct sim_unusual_line *line)
{
    char text[QUOTE_BYTES] = "";
    sim_text_append(text, sizeof text, "log: %s", line->text);
    for (const struct campaign_event *row = table->rows; row < table->rows + table->count; row++) {
        if (row->time_ns == line->time_ns && strcmp(row->text, text) == 0) {
            return; /* It is among the last lines before an exit. */
        }
    }

    if (line->count > 1) {
        sim_text_append(text, sizeof text, " (%" PRIu64 " times", line->count);
        bool has_several = __builtin_popcountll(line->members) > 1;
        for (uint64_t rest = line->members; has_several && rest != 0; rest &= rest - 1) {
            sim_text_append(text, sizeof text, "%s m%d", rest == line->members ? " on" : "",
                            __builtin_ctzll(rest) + 1);
        }
        if (line->first_ns < line->time_ns) {
            put_time(text, ", first at ", line->first_ns);
        }
        if (line->last_ns > line->time_ns) {
            put_time(text, ", last at ", line->last_ns);
        }
        sim_text_append(text, sizeof text, ")");
    }
    (void)insert(table,
                 (struct campaign_event){.time_ns = line->time_ns,
                                         .number = line->event,
                                         .machine = line->member},
                 text);
}

static void add_message(struct table *table, const struct sim_last_message *message)
{
    char text[QUOTE_BYTES] = "";
    sim_text_append(text, sizeof text, "last message from m%" PRIu32 ": %s", message->from, message->label);
    if (message->label[0] == '\0') {
        sim_text_append(text, sizeof text, "%" PRIu64 " byte%s", message->size,
                        message->size == 1 ? "" : "s");
    }
    if (message->count > 1) {
        sim_text_append(text, sizeof text, " (%" PRIu64 " alike in a row)", message->count);
    }
    (void)insert(table,
                 (struct campaign_event){.time_ns = message->time_ns,
                                         .number = message->event,
                                         .machine = message->to},
                 text);
}

size_t campaign_trail_merge(const struct sim_trail *trail, struct campaign_event *rows, size_t count)
{
    struct table table = {rows, count};
    const struct sim_followed_write *latest = write_of(trail, 0);
    const struct sim_followed_write *older = write_of(trail, 1);
    if (latest) {
        add_facts(&table, trail, 0, LATEST_ROWS_MAX);
        add_limit(&table, latest);
    }
    if (older && older->is_searchable) {
        add_facts(&table, trail, 1, OLDER_ROWS_MAX);
    }

    /* A stalled connection can explain only why something did not happen. */
    const uint64_t waiting = CHECK_BIT(EXPECT) | CHECK_BIT(PROGRESS) | CHECK_BIT(WATCH) | CHECK_BIT(STORE);
    for (uint32_t slot = 0; trail && (waiting >> trail->finding->checker & 1) && slot < trail->stall_count;
         slot++) {
        const struct sim_stalled_connection *stall = &trail->stalls[slot];
        bool have_members_reconnected =
            stall->has_alternative && stall->from <= SIM_MEMBERS_MAX && stall->to <= SIM_MEMBERS_MAX;
        if (!have_members_reconnected || trail->finding->checker != CHECK_EXPECT) {
            add_stall(&table, stall, trail->finding->time_ns);
        }
    }

    for (uint32_t slot = 0; trail && slot < trail->line_count; slot++) {
        add_line(&table, &trail->lines[slot]);
    }
    for (uint32_t slot = 0; trail && slot < trail->message_count; slot++) {
        add_message(&table, &trail->messages[slot]);
    }
    for (uint32_t slot = 0; trail && slot < trail->statement_count; slot++) {
        const struct sim_statement *statement = &trail->statements[slot];
        (void)insert(&table,
                     (struct campaign_event){.time_ns = statement->time_ns,
                                             .number = statement->event,
                                             .machine = statement->member},
                     statement->text);
    }

    assert(table.count <= count + CAMPAIGN_TRAIL_ROWS);
    return table.count;
}
