/* The events of a page are bytes in base64, read by reports/page/data.js. An event is
 * a row of varints: ns since the one before; its kind times four, plus 1 when a text
 * follows, plus 2 when events between were left out; how many numbers it is on, then
 * only; its machine; its fields, a member's id as its machine's number where that is
 * known; of what ends a message, how many events ago it was sent, or 0; of either end of a
 * transfer, twice its id, plus 1 if it is on the trail; the text's
 * size, and the text. That is the {text} of the kind's sentence in events.def. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/html/page.h"

#include "core/base/status.h"
#include "core/raft/types.h"
#include "core/wire/wire.h"
#include "reports/activity/plot.h"
#include "reports/explanation.h"
#include "reports/flight.h"
#include "reports/html/anomaly.h"
#include "reports/html/html.h"
#include "reports/html/page_text.h"
#include "reports/json_values.h"
#include "reports/origin.h"
#include "reports/report.h"
#include "reports/text.h"
#include "sim/base/base64.h"
#include "sim/base/memory.h"
#include "sim/campaign/heading.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/names.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/campaign/timeline/row_kind.h"
#include "sim/campaign/timeline/trail_rows.h"
#include "sim/check/finding/finding.h"
#include "sim/script/run/account.h"
#include "sim/world/trace/details.h"
#include "sim/world/trace/event_text.h"

#include <assert.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

enum {
    BYTES = 3 * 1024, /* Written at once: base64 takes three. */
    SCHEMA = 1
};

struct report_page {
    const struct report_run *run;
    const struct report_survey *survey;
    FILE *out;
    char suffix[16]; /* Of the elements' names: "" in a page of its own, else "-N". */
    struct sim_sink sink;
    struct campaign_names names;
    struct report_flight *flight;
    struct sim_trail *trail; /* NULL without a finding. */
    uint64_t details;        /* Seen so far. */
    uint64_t outline; /* Seen so far. */
    uint64_t number;  /* Of the event written last, */
    uint64_t time_ns; /* and its time. */
    uint32_t line;    /* The script's line for the events from here on. */
    uint8_t bytes[BYTES];
    size_t size;
};

/* --- the survey --- */

static bool is_outline(enum sim_event_kind kind)
{
    uint32_t groups = CAMPAIGN_FAULTS | CAMPAIGN_ROLES | CAMPAIGN_STARTS;
    return (campaign_group_of(kind) & groups) != 0;
}

static void survey_take(void *context, const struct sim_event *event)
{
    struct report_survey *survey = context;
    sim_details_ask(&survey->sink, NULL);
    if (sim_event_is_detail(event->kind)) {
        survey->details++;
        return;
    }
    survey->events++;
    survey->outline += is_outline(event->kind);
}

void report_survey_init(struct report_survey *survey)
{
    *survey =
        (struct report_survey){.events_max = REPORT_PAGE_EVENTS_MAX, .outline_max = REPORT_PAGE_OUTLINE_MAX};
    survey->sink = (struct sim_sink){.context = survey, .event = survey_take};
}

/* Events up to this number are left out, but for the outline. */
static uint64_t left_out(const struct report_survey *survey)
{
    return survey->events > survey->events_max ? survey->events - survey->events_max : 0;
}

/* A detail has a label, so fewer of them fit. */
static uint64_t details_left_out(const struct report_survey *survey)
{
    uint64_t most = survey->events_max / 4;
    return survey->details > most ? survey->details - most : 0;
}

/* --- bytes --- */

static void put_base64(struct report_page *page)
{
    char line[SIM_BASE64_SIZE(BYTES)];
    sim_base64_encode((struct base_bytes){page->bytes, page->size}, line);
    (void)fwrite(line, 1, SIM_BASE64_SIZE(page->size), page->out);
    fputc('\n', page->out);
    page->size = 0;
}

static void put_byte(struct report_page *page, uint8_t byte)
{
    if (page->size == BYTES) {
        put_base64(page);
    }
    page->bytes[page->size++] = byte;
}

static void put_varint(struct report_page *page, uint64_t value)
{
    while (value >= 0x80) {
        put_byte(page, (uint8_t)(value | 0x80));
        value >>= 7;
    }
    put_byte(page, (uint8_t)value);
}

/* --- events --- */

static uint64_t machine_of(const struct campaign_names *names, uint64_t id)
{
    for (size_t i = names->id_count; i > 0; i--) {
        if (names->ids[i - 1].id == id) {
            return names->ids[i - 1].machine;
        }
    }
    return id;
}

static bool ends_message(enum sim_event_kind kind)
{
    return kind == SIM_EVENT_RECEIVE || kind == SIM_EVENT_RECEIVE_STREAM || kind == SIM_EVENT_LOSE ||
           kind == SIM_EVENT_REFUSE;
}

static void put_event(struct report_page *page, const struct sim_event *event, uint64_t sent)
{
    const struct sim_event_info *info = sim_event_info(event->kind);
    char room[SIM_CALL_TEXT];
    struct base_bytes text = sim_event_text(page->sink.recorder, event, room);
    bool has_text = text.size > 0;
    bool has_gap = event->number != page->number + 1;
    put_varint(page, event->time_ns - page->time_ns);
    put_varint(page, (uint64_t)event->kind * 4 + has_text + 2 * (uint64_t)has_gap);
    if (has_gap) {
        put_varint(page, event->number - page->number);
    }
    put_varint(page, event->machine);
    for (uint32_t i = 0; i < info->field_count; i++) {
        bool is_id = info->types[i] == SIM_FIELD_ID;
        put_varint(page, is_id ? machine_of(&page->names, event->fields[i]) : event->fields[i]);
    }
    if (ends_message(event->kind)) {
        put_varint(page, sent > 0 ? event->number - sent : 0);
    }
    if (sim_event_begins_transfer(event->kind) || sim_event_ends_transfer(event->kind)) {
        const struct sim_transfer_end end = sim_transfer_end_of(page->sink.recorder);
        put_varint(page, 2 * end.id + end.is_on_trail);
    }
    if (has_text) {
        put_varint(page, text.size);
        for (size_t i = 0; i < text.size; i++) {
            put_byte(page, text.data[i]);
        }
    }
    page->time_ns = event->time_ns;
    page->number = event->number;
}

/* The record of a line has the kind after the last. */
static void put_line(struct report_page *page)
{
    uint32_t line = page->sink.recorder ? page->sink.recorder->cause.line : 0;
    if (line != page->line) {
        put_varint(page, 0);
        put_varint(page, (uint64_t)SIM_EVENT_COUNT * 4);
        put_varint(page, line);
        page->line = line;
    }
}

static void take(void *context, const struct sim_event *event)
{
    struct report_page *page = context;
    const struct report_survey *survey = page->survey;
    sim_details_ask(&page->sink, page->trail);
    if (sim_event_is_detail(event->kind)) {
        bool is_recent = ++page->details > details_left_out(survey);
        if (is_recent || sim_transfer_end_of(page->sink.recorder).is_on_trail) {
            put_event(page, event, 0);
        }
        return;
    }

    campaign_names_learn(&page->names, event);
    uint64_t sent = report_flight_match(page->flight, event);
    bool outlines = is_outline(event->kind);
    page->outline += outlines;
    bool is_kept = event->number > left_out(survey) ||
                   (outlines && page->outline + survey->outline_max > survey->outline);
    if (is_kept) {
        put_line(page);
        put_event(page, event, sent);
    }
}

/* --- what the script is told beside --- */

static json_t *kinds(void)
{
    json_t *all = json_array();
    for (int kind = 0; kind < SIM_EVENT_COUNT; kind++) {
        const struct sim_event_info *info = sim_event_info((enum sim_event_kind)kind);
        json_t *fields = json_array();
        for (uint32_t i = 0; i < info->field_count; i++) {
            json_array_append_new(fields, json_pack("[s,i]", info->fields[i], (int)info->types[i]));
        }
        json_array_append_new(all, json_pack("{s:s,s:s,s:i,s:b,s:o}", "text", info->text, "says",
                                             sim_event_sentence((enum sim_event_kind)kind), "group",
                                             (int)campaign_group_of((enum sim_event_kind)kind), "ends",
                                             (int)ends_message((enum sim_event_kind)kind), "fields", fields));
        json_t *added = json_array_get(all, (size_t)kind);
        if (sim_event_begins_transfer((enum sim_event_kind)kind)) {
            json_object_set_new(added, "transfer", json_string("begins"));
        } else if (sim_event_ends_transfer((enum sim_event_kind)kind)) {
            json_object_set_new(added, "transfer", json_string("ends"));
        }
    }
    return all;
}

/* The words behind fields, each by its number. */
static json_t *words(void)
{
    json_t *roles = json_array();
    json_t *messages = json_array();
    json_t *wires = json_array();
    json_t *requests = json_array();
    json_t *statuses = json_array();
    for (int i = RAFT_FOLLOWER; i <= RAFT_PRE_CANDIDATE; i++) {
        json_array_append_new(roles, json_string(sim_role_text((enum raft_role)i)));
    }
    for (int i = 0; i <= SIM_UNKNOWN_MESSAGE; i++) {
        json_array_append_new(messages, json_string(sim_message_text((enum raft_message_type)i)));
    }
    for (int i = 0; i < WIRE_KIND_COUNT; i++) {
        json_array_append_new(wires, json_string(wire_kind_text((enum wire_kind)i)));
    }
    for (int i = 0; i < WIRE_REQUEST_KIND_COUNT; i++) {
        json_array_append_new(requests, json_string(wire_request_text((enum wire_request_kind)i)));
    }
    for (int i = 0; i < BASE_STATUS_COUNT; i++) {
        json_array_append_new(statuses, json_string(base_status_text((enum base_status)i)));
    }
    return json_pack("{s:o,s:o,s:o,s:o,s:o}", "roles", roles, "messages", messages, "wires", wires,
                     "requests", requests, "statuses", statuses);
}

static json_t *drawn(const struct script_outcome *outcome)
{
    json_t *all = json_array();
    for (uint32_t i = 0; i < outcome->drawn_count; i++) {
        json_array_append_new(all, json_pack("[o,o]", report_json_text(outcome->drawn[i].name),
                                             report_json_text(outcome->drawn[i].value)));
    }
    return all;
}

/* null when it held. */
static json_t *failure(const struct report_run *run)
{
    if (!run->failure) {
        return json_null();
    }
    bool has_judge = report_run_has_judge(run);
    json_t *one = json_object();
    json_object_set_new(one, "lead", json_string(report_run_lead(run)));
    json_object_set_new(one, "sentence", report_json_take(report_run_sentence(run)));
    json_object_set_new(one, "is_hazard", json_boolean(run->failure->kind == CAMPAIGN_SHOWN));
    json_object_set_new(one, "why", report_json_reasons(run->failure->events, run->failure->event_count));
    if (has_judge) {
        json_object_set_new(one, "promise", json_string(check_info(run->failure->judge)->promise));
        json_object_set_new(one, "time", json_integer((json_int_t)run->failure->time_ns));
        json_object_set_new(one, "machine", json_integer(run->outcome->violation.machine));
        char *anomaly = report_anomaly_svg(run->failure);
        if (anomaly) {
            json_object_set_new(one, "anomaly", report_json_take(anomaly));
        }
    }
    return one;
}

/* How a failure came to be; null when nobody looked. */
static json_t *story(const struct campaign_failure *failure)
{
    if (!failure || failure->event_count == 0) {
        return json_null();
    }
    json_t *all = json_array();
    for (size_t i = 0; i < failure->event_count; i++) {
        const struct campaign_event *event = &failure->events[i];
        if (event->kind == CAMPAIGN_ROW_STATEMENT || event->kind == CAMPAIGN_ROW_REASON) {
            continue;
        }
        json_array_append_new(all, json_pack("[I,I,s,o,b,b,b]", (json_int_t)event->time_ns,
                                             (json_int_t)event->number, event->member,
                                             report_json_text(event->text),
                                             campaign_row_kind_of(event) == CAMPAIGN_ROW_STATE,
                                             event->is_marked, event->is_restated));
    }
    return all;
}

/* null: the run was not compared. Without a time the two are the same. */
static json_t *parted(const struct report_parted *parted)
{
    if (!parted) {
        return json_null();
    }
    const struct sim_trace_difference *difference = &parted->difference;
    json_t *one = json_pack("{s:o}", "other", report_json_text(parted->other));
    if (!parted->has_parted) {
        return one;
    }
    json_t *lines = json_array();
    json_t *rows = json_array();
    for (int side = 0; side < 2; side++) {
        char member[CAMPAIGN_NAME_MAX];
        char line[SIM_TRACE_LINE + CAMPAIGN_NAME_MAX] = "";
        campaign_names_machine(difference->machine[side], member);
        if (difference->line[side][0] != '\0') {
            (void)snprintf(line, sizeof line, "%s %s", member, difference->line[side]);
        }
        json_array_append_new(lines, report_json_text(line));
    }
    for (size_t i = 0; i < parted->row_count; i++) {
        char member[CAMPAIGN_NAME_MAX];
        campaign_names_machine(parted->rows[i].machine, member);
        json_array_append_new(rows, json_pack("[I,s,o]", (json_int_t)parted->rows[i].time_ns, member,
                                              report_json_text(parted->rows[i].text)));
    }
    uint64_t time_ns = difference->event[0].number > 0 ? difference->time_ns[0] : difference->time_ns[1];
    json_object_set_new(one, "time", json_integer((json_int_t)time_ns));
    json_object_set_new(one, "number", json_integer((json_int_t)difference->event[0].number));
    json_object_set_new(one, "lines", lines);
    json_object_set_new(one, "rows", rows);
    return one;
}

/* The page draws cuts, and members that are down or paused, from the events. */
static bool is_shaded(const struct sim_fault_span *period, uint32_t machine)
{
    enum sim_fault_undo undo = sim_fault_row(period->kind)->undo;
    bool is_down = undo == SIM_UNDO_RESTART || undo == SIM_UNDO_KUBERNETES;
    bool is_cut = undo == SIM_UNDO_HEAL && period->kind != SIM_KIND_PORT_CUT;
    bool is_paused_member = undo == SIM_UNDO_RESUME && machine <= SIM_MEMBERS_MAX;
    return !is_down && !is_cut && !is_paused_member && period->to_ns > period->from_ns;
}

/* A shade for each lane of each period. Lane 0 is the whole network's. */
static json_t *shades(const struct report_page *page)
{
    const struct script_outcome *outcome = page->run->outcome;
    uint64_t count = outcome->account ? outcome->account->period_count : 0;
    uint64_t most = page->survey->outline_max;
    json_t *all = json_array();
    for (uint64_t i = count > most ? count - most : 0; i < count; i++) {
        const struct sim_fault_span *period = &outcome->account->periods[i];
        uint64_t to_ns = period->to_ns < outcome->time_ns ? period->to_ns : outcome->time_ns;
        uint32_t machine = sim_machine_set_next(&period->machines, 0);
        do {
            if (is_shaded(period, machine)) {
                json_array_append_new(all, json_pack("{sI sI si ss}", "from", (json_int_t)period->from_ns, "to",
                                                     (json_int_t)to_ns, "machine", (int)machine, "text", period->label));
            }
            machine = sim_machine_set_next(&period->machines, machine);
        } while (machine != 0);
    }
    return all;
}

/* "etcd 3.5.30", and the quorums if the run has declared any. */
static json_t *system_of(const struct script_account *account)
{
    if (!account) {
        return json_null();
    }

    char text[CAMPAIGN_HEADING_BYTES];
    campaign_heading(account->system, account->quorums, text);
    return report_json_text(text);
}

static json_t *client_names(const struct script_account *account)
{
    json_t *names = json_object();
    for (uint32_t slot = 0; account && slot < account->client_names.count; slot++) {
        char number[CAMPAIGN_NAME_MAX];
        campaign_names_machine(account->client_names.items[slot].machine, number);
        json_object_set_new(names, number, report_json_text(account->client_names.items[slot].text));
    }
    return names;
}

/* The lease that the finding is about, or 0. */
static int64_t named_lease(const struct report_run *run)
{
    const struct check_finding *finding = run->failure ? run->failure->finding : NULL;
    const struct check_operand *operand = finding ? check_finding_operand(finding, "lease") : NULL;
    if (operand) {
        return operand->number;
    }

    const struct script_account *account = finding ? run->outcome->account : NULL;
    for (uint32_t slot = 0; account && slot < account->diagnosis.count; slot++) {
        if (account->diagnosis.reasons[slot].lease != 0) {
            return account->diagnosis.reasons[slot].lease;
        }
    }
    return 0;
}

static json_t *about(const struct report_page *page)
{
    const struct report_run *run = page->run;
    uint32_t groups =
        report_run_has_judge(run) ? campaign_relevant(run->failure->judge) : campaign_overview();
    char seed[24];
    (void)snprintf(seed, sizeof seed, "%" PRIu64, exhaust_seed_of(run->scenario, run->seed));
    json_t *all = json_object();
    json_object_set_new(all, "schema", json_integer(SCHEMA));
    json_object_set_new(all, "faultline", json_string(report_version()));
    json_object_set_new(all, "scenario", report_json_text(run->scenario->name));
    json_object_set_new(all, "file", report_json_text(run->scenario->file));
    json_object_set_new(all, "line", json_integer(run->scenario->line));
    json_object_set_new(all, "system", system_of(run->outcome->account));
    json_object_set_new(all, "client_names", client_names(run->outcome->account));
    json_object_set_new(all, "seed", json_string(seed));
    json_object_set_new(all, "replay", report_json_take(report_run_replay(run)));
    json_object_set_new(all, "failure", failure(run));
    json_object_set_new(all, "source", report_page_source(run));
    json_object_set_new(all, "wrong_replies", report_page_wrong_replies(run));
    json_object_set_new(all, "details_left_out", json_integer((json_int_t)details_left_out(page->survey)));
    json_object_set_new(all, "drawn", drawn(run->outcome));
    json_object_set_new(all, "story", story(run->failure));
    if (run->failure) {
        json_object_set_new(all, "statements",
                            report_json_statements(run->failure->events, run->failure->event_count));
    }
    json_object_set_new(all, "impairments", shades(page));
    json_object_set_new(all, "fault_events", report_fault_marks(run->outcome->activity));
    json_object_set_new(all, "activity", report_activity_for_page(run->outcome->activity, named_lease(run)));
    json_object_set_new(all, "is_about_lease", json_boolean(named_lease(run) != 0));
    json_object_set_new(all, "explanation", run->explanation ? report_explanation_object(run) : json_null());
    json_object_set_new(all, "parted", parted(run->parted));
    json_object_set_new(all, "end", json_integer((json_int_t)run->outcome->time_ns));
    json_object_set_new(all, "relevant", json_integer(groups));
    json_object_set_new(all, "events", json_integer((json_int_t)page->survey->events));
    json_object_set_new(all, "left_out", json_integer((json_int_t)left_out(page->survey)));
    json_object_set_new(all, "members_max", json_integer(SIM_MEMBERS_MAX));
    json_object_set_new(all, "machines_max", json_integer(SIM_MACHINES_MAX));
    json_object_set_new(all, "kinds", kinds());
    json_object_set_new(all, "words", words());
    return all;
}

/* In a script's element nothing may look like its end. */
static void put_json(const struct report_page *page)
{
    json_t *all = about(page);
    char *text = json_dumps(all, JSON_SORT_KEYS | JSON_COMPACT);
    if (!text) {
        abort(); /* Out of memory. */
    }
    fprintf(page->out, "<script type=\"application/json\" id=\"about%s\">", page->suffix);
    for (const char *at = text; *at != '\0'; at++) {
        if (*at == '<') {
            fputs("\\u003c", page->out);
        } else {
            fputc(*at, page->out);
        }
    }
    fputs("</script>\n", page->out);
    free(text);
    json_decref(all);
}

/* --- the whole --- */

static void put_part(FILE *out, const unsigned char *part, size_t size)
{
    (void)fwrite(part, 1, size, out);
}

static struct report_page *page_new(const struct report_run *run, const struct report_survey *survey, FILE *out)
{
    struct report_page *page = sim_allocate(sizeof *page);
    page->run = run;
    page->survey = survey;
    page->out = out;
    page->sink = (struct sim_sink){.context = page, .event = take};
    page->flight = report_flight_new();
    page->trail = campaign_trail_new(run->failure ? run->failure->finding : NULL);
    return page;
}

static void put_data(struct report_page *page)
{
    put_json(page);
    fprintf(page->out, "<script type=\"text/plain\" id=\"events%s\">\n", page->suffix);
}

struct report_page *report_page_new_part(const struct report_run *run, const struct report_survey *survey,
                                         uint32_t number, FILE *out)
{
    struct report_page *page = page_new(run, survey, out);
    (void)snprintf(page->suffix, sizeof page->suffix, "-%" PRIu32, number);
    put_data(page);
    return page;
}

struct report_page *report_page_new(const struct report_run *run, const struct report_survey *survey,
                                    FILE *out)
{
    struct report_page *page = page_new(run, survey, out);
    fputs("<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">\n"
          "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\n<title>Faultline: ",
          out);
    report_text_escape(out, run->scenario->name);
    fprintf(out, ", seed %" PRIu64 "</title>\n<meta name=\"generator\" content=\"", exhaust_seed_of(run->scenario, run->seed));
    report_origin_print(out);
    fputs("\">\n<style>\n", out);
    put_part(out, report_page_style, report_page_style_size);
    fputs("</style></head>\n<body>\n", out);
    put_part(out, report_page_body, report_page_body_size);
    put_data(page);
    return page;
}

struct sim_sink *report_page_sink(struct report_page *page)
{
    return &page->sink;
}

void report_page_end(struct report_page *page)
{
    put_base64(page);
    fputs("</script>\n", page->out);
    if (page->suffix[0] == '\0') {
        fputs("<script>\n", page->out);
        put_part(page->out, report_page_script, report_page_script_size);
        fputs("</script>\n</body></html>\n", page->out);
    }
    report_flight_free(page->flight);
    campaign_trail_free(page->trail);
    campaign_names_release(&page->names);
    free(page);
}
