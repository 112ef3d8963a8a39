/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/export/sequence.h"

#include "core/raft/types.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/campaign/names.h"
#include "sim/campaign/text.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/world/trace/details.h"
#include "sim/world/trace/event_text.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { ROWS = 30, TEXT_MAX = 320 };

struct row {
    uint64_t time_ns;
    enum sim_event_kind kind;
    const char *arrow; /* NULL for a note over `from`, or over all machines if that is 0. */
    uint32_t from;
    uint32_t to;
    uint32_t more;     /* Links that changed at the same time. */
    uint64_t transfer; /* Its id, if the row is one. */
    char text[TEXT_MAX];
};

struct report_sequence {
    struct sim_sink sink;
    struct campaign_names names;
    uint32_t groups;
    uint64_t until_ns;
    struct row rows[ROWS];      /* A ring buffer. */
    uint64_t count;             /* Rows added so far. */
    struct row transfers[ROWS]; /* A ring of their own, so that heartbeats displace no fault or call. */
    uint64_t transfer_count;
};

static bool is_shown(const struct report_sequence *sequence, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_SEND || event->kind == SIM_EVENT_WORLD ||
        event->kind == SIM_EVENT_DISK_LOST || event->kind == SIM_EVENT_NAME_LOST ||
        (event->kind == SIM_EVENT_VOTE && event->fields[1] == 0)) {
        return false;
    }
    if (event->kind == SIM_EVENT_RECEIVE) {
        return event->fields[1] != RAFT_MSG_HEARTBEAT && event->fields[1] != RAFT_MSG_HEARTBEAT_RESP;
    }
    return event->kind == SIM_EVENT_LOSE || (campaign_group_of(event->kind) & sequence->groups) != 0;
}

/* The arrow's label, such as "MsgApp, term 3, index 7". */
static void describe_message(const struct sim_event *event, struct row *row)
{
    struct sim_text text = sim_text_in(row->text, TEXT_MAX);
    sim_text_add(&text, "%s", sim_message_text((enum raft_message_type)event->fields[1]));
    if (event->fields[2] > 0) {
        sim_text_add(&text, ", term %" PRIu64, event->fields[2]);
    }
    if (event->fields[3] > 0) {
        sim_text_add(&text, ", index %" PRIu64, event->fields[3]);
    }
}

static void describe(const struct report_sequence *sequence, const struct sim_event *event, struct row *row)
{
    *row = (struct row){.time_ns = event->time_ns, .kind = event->kind, .from = event->machine};
    if (event->kind == SIM_EVENT_RECEIVE) {
        row->arrow = "->>";
        row->from = (uint32_t)event->fields[0];
        row->to = event->machine;
        describe_message(event, row);
    } else if (event->kind == SIM_EVENT_LOSE) {
        row->arrow = "-x";
        row->to = (uint32_t)event->fields[0];
        (void)snprintf(row->text, TEXT_MAX, "lost");
    } else if (campaign_is_of_links(event->kind) && event->fields[0] > 0) {
        row->arrow = event->kind == SIM_EVENT_CUT ? "--x" : "-->>";
        row->from = (uint32_t)event->fields[0];
        row->to = (uint32_t)event->fields[1];
        (void)snprintf(row->text, TEXT_MAX, "%s", sim_event_info(event->kind)->text);
    } else {
        campaign_names_text(&sequence->names, sequence->sink.recorder, event, row->text, TEXT_MAX);
    }
}

/* A transfer is drawn where it is sent, with a cross unless it arrives. Returns false for another event. */
static bool take_transfer(struct report_sequence *sequence, const struct sim_event *event)
{
    const struct sim_transfer_end end = sim_transfer_end_of(sequence->sink.recorder);
    if (end.id == 0 || event->machine > SIM_MEMBERS_MAX || event->fields[0] > SIM_MEMBERS_MAX) {
        return false;
    }

    if (sim_event_begins_transfer(event->kind)) {
        char room[SIM_CALL_TEXT];
        struct base_bytes label = sim_event_text(sequence->sink.recorder, event, room);
        struct row *row = &sequence->transfers[sequence->transfer_count++ % ROWS];
        *row = (struct row){.time_ns = event->time_ns,
                            .arrow = "-x",
                            .from = event->machine,
                            .to = (uint32_t)event->fields[0],
                            .transfer = end.id};
        (void)snprintf(row->text, TEXT_MAX, "%.*s", (int)label.size, (const char *)label.data);
        return true;
    }

    for (struct row *row = sequence->transfers; row < sequence->transfers + ROWS; row++) {
        if (row->transfer == end.id) {
            row->arrow = "->>";
        }
    }
    return true;
}

static void take(void *context, const struct sim_event *event)
{
    struct report_sequence *sequence = context;
    campaign_names_learn(&sequence->names, event);
    sim_details_ask(&sequence->sink, NULL);
    if (event->time_ns > sequence->until_ns || take_transfer(sequence, event) || !is_shown(sequence, event)) {
        return;
    }
    struct row *last = sequence->count > 0 ? &sequence->rows[(sequence->count - 1) % ROWS] : NULL;
    if (last && campaign_is_of_links(event->kind) && last->kind == event->kind &&
        last->time_ns == event->time_ns) {
        last->more++;
        return;
    }
    struct row row;
    describe(sequence, event, &row);
    bool is_said =
        last && !row.arrow && !last->arrow && last->from == row.from && strcmp(last->text, row.text) == 0;
    if (!is_said) {
        sequence->rows[sequence->count++ % ROWS] = row;
    }
}

struct report_sequence *report_sequence_new(uint32_t groups, uint64_t until_ns)
{
    struct report_sequence *sequence = sim_allocate(sizeof *sequence);
    uint32_t always = CAMPAIGN_FAULTS | CAMPAIGN_ROLES | CAMPAIGN_CALLS;
    uint32_t never = CAMPAIGN_STREAMS | CAMPAIGN_DISKS | CAMPAIGN_STARTS;
    sequence->groups = (groups | always) & ~never;
    sequence->until_ns = until_ns;
    sequence->sink = (struct sim_sink){.context = sequence, .event = take};
    return sequence;
}

void report_sequence_free(struct report_sequence *sequence)
{
    campaign_names_release(&sequence->names);
    free(sequence);
}

struct sim_sink *report_sequence_sink(struct report_sequence *sequence)
{
    return &sequence->sink;
}

/* --- the diagram --- */

/* Escapes Mermaid's special characters and the keyword "end" as numeric entities. */
static void put_text(FILE *out, const char *text)
{
    char *clean = report_text_clean(text);
    for (const char *at = clean; *at != '\0'; at++) {
        bool is_word = at == clean || !isalnum((unsigned char)at[-1]);
        if (strchr("#;<>%\\", *at) || (is_word && strncmp(at, "end", 3) == 0)) {
            fprintf(out, "#%d;", *at);
        } else {
            fputc(*at == '\n' ? ' ' : *at, out);
        }
    }
    free(clean);
}

static void put_machine(FILE *out, uint32_t machine)
{
    char name[CAMPAIGN_NAME_MAX];
    campaign_names_machine(machine, name);
    fputs(name, out);
}

/* The next machine above `after` that appears in a row, or 0. */
static uint32_t next_machine(const struct report_sequence *sequence, uint32_t after)
{
    uint32_t next = 0;
    for (uint64_t i = 0; i < ROWS; i++) {
        const uint32_t both[] = {sequence->rows[i].from, sequence->rows[i].to, sequence->transfers[i].from,
                                 sequence->transfers[i].to};
        for (size_t side = 0; side < 4; side++) {
            if (both[side] > after && (next == 0 || both[side] < next)) {
                next = both[side];
            }
        }
    }
    return next;
}

static void put_note_over(FILE *out, uint32_t first, uint32_t last)
{
    fputs("    Note over ", out);
    put_machine(out, first);
    if (last != first) {
        fputc(',', out);
        put_machine(out, last);
    }
    fputs(": ", out);
}

static void put_row(const struct row *row, uint32_t first, uint32_t last, FILE *out)
{
    if (row->arrow) {
        fputs("    ", out);
        put_machine(out, row->from);
        fputs(row->arrow, out);
        put_machine(out, row->to);
        fputs(": ", out);
    } else {
        put_note_over(out, row->from > 0 ? row->from : first, row->from > 0 ? row->from : last);
    }
    put_text(out, row->text);
    if (row->more > 0) {
        fprintf(out, ", and %" PRIu32 " more", row->more);
    }
    fputc('\n', out);
}

void report_sequence_print(const struct report_sequence *sequence, FILE *out)
{
    uint32_t first = next_machine(sequence, 0);
    uint32_t last = first;
    fputs("sequenceDiagram\n", out);
    if (first == 0) {
        fputs("    participant world\n", out);
        return;
    }
    for (uint32_t machine = first; machine > 0; machine = next_machine(sequence, machine)) {
        fputs("    participant ", out);
        put_machine(out, machine);
        fputc('\n', out);
        last = machine;
    }
    uint64_t begin = sequence->count > ROWS ? sequence->count - ROWS : 0;
    char time[32];
    campaign_text_time(sequence->rows[begin % ROWS].time_ns, time);
    put_note_over(out, first, last);
    fprintf(out, "from %s on\n", time);

    uint64_t next = sequence->transfer_count > ROWS ? sequence->transfer_count - ROWS : 0;
    for (uint64_t i = begin; i <= sequence->count; i++) {
        uint64_t until_ns = i < sequence->count ? sequence->rows[i % ROWS].time_ns : UINT64_MAX;
        for (; next < sequence->transfer_count && sequence->transfers[next % ROWS].time_ns < until_ns;
             next++) {
            if (i > begin) {
                put_row(&sequence->transfers[next % ROWS], first, last, out);
            }
        }
        if (i < sequence->count) {
            put_row(&sequence->rows[i % ROWS], first, last, out);
        }
    }
}
