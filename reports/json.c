/* The report for programs. One object, keys sorted:
 *
 *   faultline    the version              build    the compiler
 *   schema       1                        status   the exit status
 *   made         what made the results: a list, as origin.h has it
 *   claims       a list: {claim promise verdict scenarios runs notes main_figure broken_by: [{id title fix}]
 *                  figures: [{scenario metric count min median p99 max}]}, optionally with `difference`, `needs`
 *                  and `correction`: {documented truth counterexample}
 *   failure_modes   see json_modes.c
 *   findings     a list: {signature checker known count}, and of the shortest run
 *                  {file scenario seed time_ns sentence finding replay}; scenarios/manual/reference/formats.md describes `finding`
 *   unused_known a list: {file line pattern}, and perhaps `cause`, of the known-findings files
 *   not_tried    of a default fuzz campaign, a list: {name remedy}, and `reason` if the campaign leaves it out on purpose
 *   functions    with --coverage, a list: {package functions reached never_reached}
 *   scenarios    a list, in the order they were run, each with
 *     file line name tags claims verdict
 *     label         the word that people are shown: the verdict, or "known", "undecided" or "not tested" for "held"
 *     not_tested    true if every run has skipped its subject; `verdict` is then still "held"
 *     reasons       [{kind verdict sentence remedy needs_all_seeds}], the gravest first; the report has those of its command
 *     shortfalls    if there are any: [{check covered demanded decides text}]; the report has those of its options
 *     seeds         runs held violated shown wrong not_judged not_deterministic
 *     metrics       by name: count min median mean p90 p99 max; unit and better, if `record` declared them
 *     demands       [{state: met|unmet|open|parts, text}]: sometimes, shows, expect
 *     coverage      {faults: {NAME: {role: n}}, frames: {NAME: {message: n}},
 *                     passed: {message: {"role > role": n}}}
 *     armed         by judge: how often its premise was true
 *     checkers      {ran black_box unsupported disabled}: lists of names; absent if not recorded
 *     evidence      by checker that ran: {examined unit limits: [text]}
 *     faults        {KIND: n} that took effect
 *     states        {NAME: runs that reached it}, if any rare state was declared
 *     assertions_read   of the Antithesis SDKs, if an application ran or a program made any
 *     planted       with --plant: {KIND: {planted detected}}
 *     not_shown     by fact (served, processes, operations, inputs) that some run lacked: {waived missing}, in runs
 *     unused_input  a sentence, if an input of the command was used by no run
 *     limits        [{kind checkers text count runs first_seed}]
 *     excused_exits a count
 *     events simulated_ns cost digest lease_margin_ns (null: none measured)
 *     steps         with --exhaust: see steps.c
 *     failed_seeds  the first of them
 *     failures      [{kind seed judge promise sentence finding drawn time_ns replay
 *                     events: [{time_ns member what}] why: [{text depth}]}]; judge, promise and
 *                   time_ns are null where no judge found it
 *
 *   unfinished   only of a campaign that did not come to its end: a list of sentences
 *
 * Times are simulated. Nothing in it depends on how long the campaign took. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/functions.h"
#include "reports/json_modes.h"
#include "reports/json_values.h"
#include "reports/regressions.h"
#include "reports/report.h"
#include "reports/steps.h"
#include "reports/text.h"
#include "sim/base/memory.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/claims.h"
#include "sim/campaign/counts.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/finding_json.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/limits.h"
#include "sim/campaign/print.h"
#include "sim/campaign/recoveries.h"
#include "sim/campaign/states.h"
#include "sim/campaign/timeline/script/print.h"
#include "sim/campaign/verdicts/command_reasons.h"
#include "sim/campaign/untried.h"
#include "sim/campaign/verdicts/conclusion.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/check/evidence.h"
#include "sim/check/ledger.h"
#include "sim/check/verdict.h"
#include "sim/world/plant/kinds.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

static json_t *number(uint64_t value)
{
    return json_integer((json_int_t)value);
}

static json_t *text(const char *value)
{
    return report_json_text(value);
}

static json_t *words(const char *const *values)
{
    json_t *list = json_array();
    for (; values && *values; values++) {
        json_array_append_new(list, text(*values));
    }
    return list;
}

static json_t *metrics(const struct campaign_tally *tally)
{
    json_t *all = json_object();
    for (size_t i = 0; i < tally->metric_count; i++) {
        const struct campaign_metric *metric = &tally->metrics[i];
        struct campaign_quantiles quantiles;
        campaign_metric_quantiles(metric, &quantiles);
        json_t *one = json_object();
        json_object_set_new(one, "count", number(metric->count));
        json_object_set_new(one, "min", json_real(quantiles.min));
        json_object_set_new(one, "median", json_real(quantiles.median));
        json_object_set_new(one, "mean", json_real(quantiles.mean));
        json_object_set_new(one, "p90", json_real(quantiles.p90));
        json_object_set_new(one, "p99", json_real(quantiles.p99));
        json_object_set_new(one, "max", json_real(quantiles.max));
        if (metric->declared.has_unit) {
            json_object_set_new(one, "unit", text(metric->declared.unit));
        }
        if (metric->declared.direction != CAMPAIGN_NO_DIRECTION) {
            bool is_higher = metric->declared.direction == CAMPAIGN_HIGHER_IS_BETTER;
            json_object_set_new(one, "better", json_string(is_higher ? "higher" : "lower"));
        }
        char *name = report_text_clean(metric->name);
        json_object_set_new(all, name, one);
        free(name);
    }
    return all;
}

static json_t *demands(const struct campaign_tally *tally)
{
    json_t *all = json_array();
    for (size_t i = 0; i < campaign_demand_count(tally); i++) {
        struct campaign_demand demand;
        campaign_demand_get(tally, i, &demand);
        json_t *one = json_object();
        json_object_set_new(one, "state", json_string(campaign_demand_word(demand.state)));
        json_object_set_new(one, "text", text(demand.sentence));
        json_array_append_new(all, one);
    }
    return all;
}

static json_t *checker_names(uint64_t checkers)
{
    json_t *names = json_array();
    for (int i = 0; i < CHECK_COUNT; i++) {
        if (checkers >> i & 1) {
            json_array_append_new(names, json_string(check_info((enum check_judge)i)->name));
        }
    }
    return names;
}

static json_t *checkers(struct check_plan plan)
{
    return json_pack("{so so so so}", "ran", checker_names(plan.running), "black_box",
                     checker_names(plan.black_box), "unsupported", checker_names(plan.unsupported),
                     "disabled", checker_names(campaign_checkers_disabled(plan)));
}

static json_t *armed(const struct campaign_tally *tally)
{
    json_t *all = json_object();
    for (int i = 0; i < CHECK_COUNT; i++) {
        json_object_set_new(all, check_info((enum check_judge)i)->name, number(tally->armed[i]));
    }
    return all;
}

/* Counts that are not zero: faults by role, faults of frames by kind of message, and
 * who said what to whom ("leader > follower"). */
static json_t *coverage(const struct campaign_tally *tally)
{
    json_t *faults = json_object();
    json_t *frames = json_object();
    json_t *passed = json_object();
    for (int fault = 0; fault < SIM_FAULT_COUNT; fault++) {
        json_t *one = json_object();
        for (int role = 0; role < SIM_STATION_COUNT; role++) {
            if (tally->faults[fault][role] > 0) {
                json_object_set_new(one, sim_station_text((enum sim_station)role),
                                    number(tally->faults[fault][role]));
            }
        }
        json_object_set_new(faults, sim_fault_text((enum sim_fault)fault), one);
    }
    for (int fault = 0; fault < SIM_FRAME_COUNT; fault++) {
        json_t *one = json_object();
        for (uint32_t message = 0; message < SIM_MESSAGE_COUNT; message++) {
            if (tally->frames[fault][message] > 0) {
                json_object_set_new(one, sim_coverage_message_text(message),
                                    number(tally->frames[fault][message]));
            }
        }
        json_object_set_new(frames, sim_frame_fault_text((enum sim_frame_fault)fault), one);
    }
    for (uint32_t message = 0; message < SIM_MESSAGE_COUNT; message++) {
        json_t *one = json_object();
        for (int pair = 0; pair < SIM_STATION_COUNT * SIM_STATION_COUNT; pair++) {
            int from = pair / SIM_STATION_COUNT;
            int to = pair % SIM_STATION_COUNT;
            char text[64];
            snprintf(text, sizeof text, "%s > %s", sim_station_text((enum sim_station)from),
                     sim_station_text((enum sim_station)to));
            if (tally->passed[message][from][to] > 0) {
                json_object_set_new(one, text, number(tally->passed[message][from][to]));
            }
        }
        if (json_object_size(one) > 0) {
            json_object_set(passed, sim_coverage_message_text(message), one);
        }
        json_decref(one);
    }
    return json_pack("{s:o,s:o,s:o}", "faults", faults, "frames", frames, "passed", passed);
}

static json_t *cost(const struct sim_cost *spent)
{
    json_t *all = json_object();
    json_object_set_new(all, "operator_actions", number(spent->operator_actions));
    json_object_set_new(all, "messages", number(spent->messages));
    json_object_set_new(all, "bytes", number(spent->bytes));
    json_object_set_new(all, "entries", number(spent->entries));
    json_object_set_new(all, "syncs", number(spent->syncs));
    return all;
}

static json_t *lines(const char *all)
{
    json_t *list = json_array();
    char *copy = sim_copy_text(all);
    for (char *line = copy, *end; (end = strchr(line, '\n')); line = end + 1) {
        *end = '\0';
        json_array_append_new(list, text(line));
    }
    free(copy);
    return list;
}

/* A finding without a rule would only repeat its sentence. */
static void add_record(json_t *object, const struct check_finding *finding)
{
    if (finding && finding->rule) {
        char *encoded = campaign_finding_encode(finding);
        json_t *record = json_loads(encoded, 0, NULL);
        json_object_set_new(object, "finding", record);
        free(encoded);
    }
}

static json_t *failures(const struct campaign *campaign, const struct campaign_tally *tally)
{
    json_t *all = json_array();
    for (size_t i = 0; i < tally->failure_count; i++) {
        const struct campaign_failure *failure = &tally->failures[i];
        bool has_judge = failure->kind == CAMPAIGN_VIOLATED || failure->kind == CAMPAIGN_SHOWN;
        const struct check_info *info = check_info(failure->judge);
        json_t *one = json_object();
        json_object_set_new(one, "kind", json_string(report_text_kind(failure->kind)));
        json_object_set_new(one, "seed", number(exhaust_seed_of(tally->scenario, failure->seed)));
        json_object_set_new(one, "judge", has_judge ? json_string(info->name) : json_null());
        json_object_set_new(one, "promise", has_judge ? json_string(info->promise) : json_null());
        json_object_set_new(one, "time_ns", has_judge ? number(failure->time_ns) : json_null());
        json_object_set_new(one, "sentence", report_json_sentence(failure));
        if (has_judge) {
            char signature[CHECK_SIGNATURE_MAX];
            if (failure->finding) {
                check_finding_signature(failure->finding, signature);
            } else {
                check_signature(failure->judge, failure->sentence, signature);
            }
            json_object_set_new(one, "signature", text(signature));
        }
        add_record(one, failure->finding);
        json_object_set_new(one, "drawn", text(failure->drawn ? failure->drawn : ""));
        json_object_set_new(one, "replay",
                            report_json_take(report_text_replay(campaign, tally->scenario, failure->seed)));
        json_object_set_new(one, "events", report_json_events(failure->events, failure->event_count));
        json_object_set_new(one, "why", report_json_reasons(failure->events, failure->event_count));
        if (campaign_rows_are_view(failure->events, failure->event_count)) {
            json_object_set_new(one, "statements",
                                report_json_statements(failure->events, failure->event_count));
        }
        if (failure->stacks) {
            json_object_set_new(one, "stacks", lines(failure->stacks));
        }
        if (failure->log) {
            json_object_set_new(one, "log", lines(failure->log));
        }
        json_array_append_new(all, one);
    }
    return all;
}

static json_t *seeds(const struct campaign_tally *tally)
{
    json_t *all = json_object();
    json_object_set_new(all, "runs", number(tally->runs));
    json_object_set_new(all, "held", number(tally->held));
    json_object_set_new(all, "violated", number(tally->violated));
    json_object_set_new(all, "shown", number(tally->shown));
    json_object_set_new(all, "wrong", number(tally->wrong));
    json_object_set_new(all, "not_judged", number(tally->unjudged));
    json_object_set_new(all, "not_deterministic", number(tally->parted));
    if (tally->known > 0) {
        json_object_set_new(all, "known", number(tally->known));
    }
    if (tally->inapplicable > 0) {
        json_object_set_new(all, "not_applicable", number(tally->inapplicable));
    }
    return all;
}

static void add_facts(json_t *one, const struct campaign_tally *tally)
{
    json_t *facts = json_object();
    for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
        const struct check_fact_info *info = check_fact_info(fact);
        uint64_t waived = campaign_count_of(tally, 1, CHECK_EVIDENCE_FACT_WAIVED, info->name, NULL);
        uint64_t missing = campaign_count_of(tally, 1, CHECK_EVIDENCE_FACT_MISSING, info->name, NULL);
        if (fact == CHECK_FACT_INPUTS && tally->unused) {
            char sentence[SCRIPT_TEXT_MAX];
            json_object_set_new(one, "unused_input", text(campaign_input_text(tally->unused, sentence)));
            missing = tally->runs - tally->inapplicable;
        }
        if (waived + missing > 0) {
            json_object_set_new(facts, info->name, json_pack("{s:o, s:o}", "waived", number(waived), "missing", number(missing)));
        }
    }
    json_object_set_new(one, "not_shown", facts);
}

static json_t *operations(const struct campaign_tally *tally)
{
    json_t *reasons = json_object();
    const struct check_evidence *exempt = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_OPERATIONS_EXEMPT, &exempt)) {
        json_object_set_new(reasons, exempt->subject, number(exempt->count));
    }
    return json_pack("{s:o, s:o, s:o, s:o}", "recorded",
                     number(campaign_count_of(tally, 1, CHECK_EVIDENCE_OPERATIONS_RECORDED, "", NULL)), "checked",
                     number(campaign_count_of(tally, 1, CHECK_EVIDENCE_OPERATIONS_CHECKED, "", NULL)), "exempt",
                     number(campaign_exempt_operations(tally)), "exempt_by_reason", reasons);
}

static void add_states(json_t *one, const struct campaign_tally *tally)
{
    json_t *states = json_object();
    const struct check_evidence *state = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_STATE, &state)) {
        json_object_set_new(states, state->subject, number(state->count));
    }
    if (json_object_size(states) > 0) {
        json_object_set(one, "states", states);
    }
    json_decref(states);
}

static void add_recoveries(json_t *one, const struct campaign_tally *tally)
{
    struct campaign_recovery all[CAMPAIGN_RECOVERIES_MAX];
    size_t count = campaign_recoveries_of(tally, all);
    json_t *recoveries = count > 0 ? json_object() : NULL;
    for (size_t slot = 0; slot < count; slot++) {
        json_t *steps = json_object();
        const struct check_evidence *step = NULL;
        while (campaign_evidence_next(tally, CHECK_EVIDENCE_RECOVERY_STEP, &step)) {
            if (strcmp(step->subject, all[slot].name) == 0) {
                json_object_set_new(steps, step->detail, number(step->count));
            }
        }
        json_object_set_new(recoveries, all[slot].name, steps);
    }
    if (recoveries) {
        json_object_set_new(one, "recoveries", recoveries);
    }
}

static void add_counts(json_t *one, const struct campaign_tally *tally)
{
    struct campaign_fault_count kinds[CAMPAIGN_FAULT_KINDS_MAX];
    json_t *faults = json_object();
    json_t *plants = json_object();
    bool is_known = false;
    for (size_t i = 0, count = campaign_fault_counts(tally, 1, kinds); i < count; i++) {
        json_object_set_new(faults, kinds[i].kind, number(kinds[i].count));
    }
    json_object_set_new(one, "faults", faults);
    add_states(one, tally);
    add_recoveries(one, tally);
    if (campaign_count_of(tally, 1, CHECK_EVIDENCE_OPERATIONS_RECORDED, "", NULL) > 0) {
        json_object_set_new(one, "operations", operations(tally));
    }
    uint64_t assertions = campaign_count_of(tally, 1, CHECK_EVIDENCE_ASSERTIONS_READ, "", &is_known);
    if (is_known) {
        json_object_set_new(one, "assertions_read", number(assertions));
    }
    for (const char *const *kind = plant_kind_names; kind < plant_kind_names + PLANT_KIND_COUNT; kind++) {
        uint64_t planted = campaign_count_of(tally, 1, CHECK_EVIDENCE_PLANTED, *kind, &is_known);
        if (is_known) {
            json_object_set_new(plants, *kind,
                                json_pack("{s:o, s:o}", "planted", number(planted), "detected",
                                          number(campaign_count_of(tally, 1, CHECK_EVIDENCE_DETECTED, *kind, NULL))));
        }
    }
    if (json_object_size(plants) > 0) {
        json_object_set(one, "planted", plants);
    }
    json_decref(plants);
}

static json_t *limits(const struct campaign_tally *tally)
{
    json_t *all = json_array();
    for (size_t i = 0; i < tally->limit_count; i++) {
        const struct check_limit *limit = &tally->limits[i].limit;
        json_array_append_new(all, json_pack("{s:s, s:o, s:o, s:o, s:o, s:o}", "kind", campaign_limit_kind(limit->kind),
                                             "checkers", checker_names(limit->checkers), "text", text(limit->text),
                                             "count", number(limit->count), "runs", number(tally->limits[i].runs),
                                             "first_seed", number(tally->limits[i].first_seed)));
    }
    return all;
}

static json_t *evidence(const struct campaign_tally *tally)
{
    json_t *all = json_object();
    for (enum check_judge checker = 0; checker < CHECK_COUNT; checker++) {
        json_t *texts = json_array();
        for (size_t i = 0; i < tally->limit_count; i++) {
            if (tally->limits[i].limit.checkers >> checker & 1) {
                json_array_append_new(texts, text(tally->limits[i].limit.text));
            }
        }
        if ((tally->checkers.running >> checker & 1) || json_array_size(texts) > 0) {
            json_object_set_new(all, check_info(checker)->name,
                                json_pack("{s:o, s:s, s:O}", "examined", number(tally->armed[checker]), "unit",
                                          check_evidence_name(checker), "limits", texts));
        }
        json_decref(texts);
    }
    return all;
}

static void add_shortfall(json_t *object, const struct campaign_verdict_reason *reason)
{
    if (!json_object_get(object, "shortfalls")) {
        json_object_set_new(object, "shortfalls", json_array());
    }
    json_array_append_new(json_object_get(object, "shortfalls"),
                          json_pack("{s:o, s:o, s:o, s:b, s:o}", "check", text(reason->check), "covered",
                                    number(reason->covered), "demanded", number(reason->demanded), "decides",
                                    campaign_reason_fails(reason), "text", text(reason->sentence)));
}

static void add_reasons(json_t *object, const struct campaign_reasons *list)
{
    json_t *all = json_array();
    for (const struct campaign_verdict_reason *reason = NULL; campaign_reasons_next(list, &reason);) {
        if (reason->check) {
            add_shortfall(object, reason);
        }
        if (!reason->is_restated) {
            json_t *sentence = reason->failure ? report_json_sentence(reason->failure) : text(reason->sentence);
            json_array_append_new(all, json_pack("{s:s, s:s, s:o, s:s, s:b}", "kind", campaign_reason_row(reason->kind)->name,
                                                 "verdict", campaign_verdict_word(reason->verdict), "sentence",
                                                 sentence, "remedy", reason->remedy->advice,
                                                 "needs_all_seeds", reason->needs_all_seeds));
        }
    }
    json_object_set_new(object, "reasons", all);
}

static json_t *unused_known(const struct campaign *campaign)
{
    json_t *all = json_array();
    struct campaign_entry entry;
    for (size_t slot = 0; campaign_unused_entry(campaign, &slot, &entry);) {
        json_t *one = json_pack("{s:o, s:o, s:o}", "line", number(entry.line), "pattern", text(entry.pattern), "file",
                                text(entry.path));
        if (entry.cause) {
            json_object_set_new(one, "cause", text(entry.cause));
        }
        json_array_append_new(all, one);
    }
    return all;
}

static json_t *scenario(const struct campaign *campaign, const struct campaign_tally *tally)
{
    const struct script_scenario *about = tally->scenario;
    char digest[17];
    (void)snprintf(digest, sizeof digest, "%016" PRIx64, tally->digest);
    json_t *failed = json_array();
    for (size_t i = 0; i < tally->failed_seed_count; i++) {
        json_array_append_new(failed, number(tally->failed_seeds[i]));
    }
    json_t *one = json_object();
    json_object_set_new(one, "file", text(about->file));
    json_object_set_new(one, "line", number(about->line));
    json_object_set_new(one, "name", text(about->name));
    json_object_set_new(one, "tags", words(about->tags));
    json_object_set_new(one, "claims", words(about->claims));
    json_object_set_new(one, "verdict", json_string(campaign_verdict_text(tally)));
    json_object_set_new(one, "label", json_string(campaign_label_word(tally)));
    if (campaign_is_untested(tally)) {
        json_object_set_new(one, "not_tested", json_true());
    }
    add_reasons(one, tally->reasons);
    json_object_set_new(one, "seeds", seeds(tally));
    json_object_set_new(one, "metrics", metrics(tally));
    json_object_set_new(one, "demands", demands(tally));
    json_object_set_new(one, "armed", armed(tally));
    if (campaign_checkers_are_known(tally->checkers)) {
        json_object_set_new(one, "checkers", checkers(tally->checkers));
        json_object_set_new(one, "evidence", evidence(tally));
        json_object_set_new(one, "limits", limits(tally));
        json_object_set_new(one, "excused_exits", number(campaign_excused_exits(tally)));
    }
    add_counts(one, tally);
    add_facts(one, tally);
    json_object_set_new(one, "coverage", coverage(tally));
    json_object_set_new(one, "events", number(tally->events));
    json_object_set_new(one, "simulated_ns", number(tally->time_ns));
    json_object_set_new(one, "cost", cost(&tally->cost));
    json_object_set_new(one, "digest", json_string(digest));
    json_object_set_new(one, "lease_margin_ns",
                        tally->lease_margin_ns == INT64_MAX ? json_null()
                                                            : json_integer(tally->lease_margin_ns));
    json_object_set_new(one, "failed_seeds", failed);
    if (tally->scenario->exhaust) {
        json_object_set_new(one, "steps", report_steps_json(campaign, tally));
    }
    json_object_set_new(one, "failures", failures(campaign, tally));
    return one;
}

/* The figures that matter for a claim, scenario by scenario. */
static json_t *claim_figures(const struct campaign *campaign, const char *claim)
{
    json_t *all = json_array();
    for (size_t i = 0; i < campaign->tally_count; i++) {
        const struct campaign_tally *tally = &campaign->tallies[i];
        bool is_carried = campaign_claim_is_carried(tally->scenario, claim);
        for (size_t j = 0; is_carried && j < tally->metric_count; j++) {
            const struct campaign_metric *metric = &tally->metrics[j];
            struct campaign_quantiles quantiles;
            if (!campaign_claim_is_measured(tally->scenario, claim, metric->name)) {
                continue;
            }
            campaign_metric_quantiles(metric, &quantiles);
            json_t *one = json_object();
            json_object_set_new(one, "scenario", text(tally->scenario->name));
            json_object_set_new(one, "metric", text(metric->name));
            json_object_set_new(one, "count", number(metric->count));
            json_object_set_new(one, "min", json_real(quantiles.min));
            json_object_set_new(one, "median", json_real(quantiles.median));
            json_object_set_new(one, "p99", json_real(quantiles.p99));
            json_object_set_new(one, "max", json_real(quantiles.max));
            json_array_append_new(all, one);
        }
    }
    return all;
}

static json_t *claim_bugs(const struct campaign *campaign, const char *claim)
{
    json_t *all = json_array();
    size_t slot = 0;
    for (const struct script_listed_bug *bug; (bug = script_bugs_next(campaign->options->bugs, claim, &slot));) {
        json_array_append_new(all, json_pack("{sososo}", "id", text(bug->id), "title", text(bug->title), "fix", text(bug->fix)));
    }
    return all;
}

static json_t *claims_of(const struct campaign *campaign)
{
    struct campaign_claims claims;
    json_t *all = json_array();
    campaign_claims_init(&claims, campaign);
    for (size_t i = 0; i < claims.count; i++) {
        const struct campaign_claim *claim = &claims.rows[i];
        json_t *one = json_object();
        json_t *notes = json_array();
        for (size_t j = 0; j < campaign->tally_count; j++) {
            if (campaign_claim_has_note(campaign, j, claim->id)) {
                json_array_append_new(notes, text(campaign->tallies[j].scenario->note));
            }
        }
        json_object_set_new(one, "claim", text(claim->id));
        json_object_set_new(one, "promise", text(claim->promise));
        json_object_set_new(one, "verdict", json_string(campaign_verdict_word(claim->verdict)));
        if (claim->correction) {
            json_object_set_new(one, "correction",
                                json_pack("{ssssss}", "documented", claim->correction->documented, "truth",
                                          claim->correction->truth, "counterexample", claim->correction->counterexample));
        }
        if (claim->difference) {
            json_object_set_new(one, "difference", text(claim->difference));
        }
        if (claim->needs) {
            json_object_set_new(one, "needs", text(claim->needs));
        }
        json_object_set_new(one, "scenarios", number(claim->scenario_count));
        json_object_set_new(one, "runs", number(claim->runs));
        json_object_set_new(one, "notes", notes);
        json_object_set_new(one, "figures", claim_figures(campaign, claim->id));
        const char *main_metric = campaign_claim_main_metric(campaign, claim->id);
        json_object_set_new(one, "main_figure", main_metric ? text(main_metric) : json_null());
        json_object_set_new(one, "broken_by", claim_bugs(campaign, claim->id));
        json_array_append_new(all, one);
    }
    campaign_claims_release(&claims);
    return all;
}

static void add_bug(json_t *finding, const struct check_bug *bug)
{
    if (bug->id) {
        json_object_set_new(finding, "bug",
                            json_pack("{sososo}", "id", text(bug->id), "title",
                                      text(bug->title ? bug->title : ""), "fix",
                                      text(bug->fix ? bug->fix : "")));
    } else if (bug->resembles) {
        json_object_set_new(finding, "resembles", text(bug->resembles));
    }
}

static json_t *findings_of(const struct campaign *campaign)
{
    size_t count = 0;
    struct campaign_finding *findings = campaign_findings(campaign, &count);
    json_t *all = json_array();
    for (size_t i = 0; i < count; i++) {
        const struct campaign_finding *finding = &findings[i];
        json_t *one = json_object();
        json_object_set_new(one, "signature", text(finding->signature));
        json_object_set_new(one, "checker", text(check_info(finding->violation.judge)->name));
        json_object_set_new(one, "known", json_boolean(finding->is_known));
        if (finding->cause[0] != '\0') {
            json_object_set_new(one, "cause", text(finding->cause));
        }
        add_bug(one, &finding->record->bug);
        json_object_set_new(one, "count", number(finding->count));
        json_object_set_new(one, "file", text(finding->scenario->file));
        json_object_set_new(one, "scenario", text(finding->scenario->name));
        json_object_set_new(one, "seed", number(exhaust_seed_of(finding->scenario, finding->seed)));
        json_object_set_new(one, "time_ns", number(finding->violation.time_ns));
        json_object_set_new(one, "sentence", text(finding->violation.sentence));
        add_record(one, finding->record);
        json_object_set_new(one, "replay",
                            report_json_take(report_text_replay(campaign, finding->scenario, finding->seed)));
        json_array_append_new(all, one);
    }
    free(findings);
    return all;
}

static json_t *not_tried(const struct campaign *campaign)
{
    size_t count = 0;
    struct campaign_untried *items = campaign_untried_list(campaign, &count);
    json_t *all = json_array();
    for (size_t i = 0; i < count; i++) {
        json_t *one = json_pack("{soso}", "name", text(items[i].name), "remedy", text(items[i].remedy));
        if (items[i].reason) {
            json_object_set_new(one, "reason", text(items[i].reason));
        }
        json_array_append_new(all, one);
    }
    free(items);
    return all;
}

static json_t *unfinished(const struct campaign *campaign)
{
    json_t *all = json_array();
    for (size_t i = 0; i < report_text_unfinished_count(campaign); i++) {
        json_array_append_new(all, report_json_take(report_text_unfinished(campaign, i)));
    }
    return all;
}

static void add_objections(json_t *document, const struct campaign *campaign)
{
    struct campaign_conclusion conclusion = campaign_conclude(campaign);
    json_t *all = json_array();
    for (size_t i = 0; i < conclusion.objection_count; i++) {
        const struct campaign_objection *objection = &conclusion.objections[i];
        json_array_append_new(all, json_pack("{ssssso}", "verdict", campaign_verdict_word(objection->verdict),
                                             "requirement", objection->requirement, "sentence",
                                             text(objection->sentence)));
    }
    json_object_set_new(document, "objections", all);
}

/* What made the results, without what may differ while they are the same: reports of one campaign
 * are equal byte by byte, whoever ran it, in however many parts. */
static json_t *made_of(const struct campaign *campaign)
{
    json_t *known = campaign->options->made ? json_loads(campaign->options->made, 0, NULL) : NULL;
    json_t *all = json_array();
    for (size_t i = 0; i < json_array_size(known); i++) {
        json_t *one = json_deep_copy(json_array_get(known, i));
        static const char *const apart[] = {"command", "commit", "compiler", "options", "tree", "used_files"};
        for (size_t key = 0; key < sizeof apart / sizeof apart[0]; key++) {
            (void)json_object_del(one, apart[key]);
        }
        bool is_there = false;
        for (size_t j = 0; j < json_array_size(all) && !is_there; j++) {
            is_there = json_equal(json_array_get(all, j), one) != 0;
        }
        if (is_there) {
            json_decref(one);
        } else {
            json_array_append_new(all, one);
        }
    }
    json_decref(known);
    return all;
}

void report_json(const struct campaign *campaign, FILE *out)
{
    json_t *all = json_array();
    for (size_t i = 0; i < campaign->tally_count; i++) {
        json_array_append_new(all, scenario(campaign, &campaign->tallies[i]));
    }
    json_t *document = json_object();
    json_object_set_new(document, "faultline", json_string(report_version()));
    json_object_set_new(document, "build", json_string(report_build()));
    json_object_set_new(document, "schema", json_integer(1));
    json_object_set_new(document, "made", made_of(campaign));
    json_object_set_new(document, "status", json_integer(campaign_exit_status(campaign)));
    add_objections(document, campaign);
    json_object_set_new(document, "claims", claims_of(campaign));
    json_object_set_new(document, "failure_modes", report_modes_json(campaign));
    json_object_set_new(document, "findings", findings_of(campaign));
    struct campaign_reasons *of_command = campaign_command_reasons(campaign);
    add_reasons(document, of_command);
    campaign_reasons_free(of_command);
    json_object_set_new(document, "unused_known", unused_known(campaign));
    json_object_set_new(document, "scenarios", all);
    if (campaign_has_inventory(campaign->tallies, campaign->tally_count)) {
        json_object_set_new(document, "not_tried", not_tried(campaign));
    }
    if (campaign->changes) {
        json_object_set_new(document, "regressions", report_regressions_json(campaign->changes));
    }
    if (campaign->options->functions) {
        json_object_set_new(document, "functions", report_functions_json(campaign->options->functions));
    }
    if (report_text_unfinished_count(campaign) > 0) {
        json_object_set_new(document, "unfinished", unfinished(campaign));
    }
    int failed = json_dumpf(document, out, JSON_SORT_KEYS | JSON_INDENT(1) | JSON_REAL_PRECISION(12));
    if (failed != 0 && ferror(out) == 0) {
        abort(); /* Out of memory; that a file cannot be written, whoever closes it sees. */
    }
    fputc('\n', out);
    json_decref(document);
}
