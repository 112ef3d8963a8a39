/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/explanation.h"
#include "reports/json_values.h"
#include "reports/report.h"
#include "sim/campaign/text.h"

#include <inttypes.h>

/* The argument of replay --branch. */
static json_t *branch(const struct explain_sample *sample, uint64_t seed)
{
    char time[32];
    campaign_text_time(sample->time_ns, time);
    return seed == UINT64_MAX ? json_null() : json_sprintf("%s:%" PRIu64, time, seed);
}

static json_t *counts(const struct explain_sample *sample)
{
    return json_pack("{sI si si si so so}", "time_ns", (json_int_t)sample->time_ns, "failed",
                     (int)sample->rate.failed, "runs", (int)sample->rate.runs, "other",
                     (int)sample->rate.other, "failing_branch", branch(sample, sample->failing_seed),
                     "holding_branch", branch(sample, sample->holding_seed));
}

static json_t *faults(const struct explanation *explanation)
{
    json_t *all = json_array();
    for (uint32_t i = 0; i < explanation->faults.count; i++) {
        const struct script_fault *fault = &explanation->faults.items[i];
        const struct explain_test *test = &explanation->tests[i];
        json_t *one = counts(&test->without);
        json_object_set_new(one, "time_ns", json_integer((json_int_t)fault->time_ns));
        json_object_set_new(one, "file", report_json_text(fault->file));
        json_object_set_new(one, "line", json_integer(fault->line));
        json_object_set_new(one, "text", report_json_text(fault->text));
        json_object_set_new(one, "needed",
                            test->verdict == EXPLAIN_OPEN ? json_null()
                                                          : json_boolean(test->verdict == EXPLAIN_NEEDED));
        json_object_set_new(one, "verdict", json_string(report_explanation_verdict(test)));
        json_object_set_new(one, "spare", json_boolean(test->is_spare));
        json_object_set_new(one, "control", counts(&test->with));
        json_array_append_new(all, one);
    }
    return all;
}

static json_t *decisive(const struct explanation *explanation)
{
    if (explanation->point_count < 2) {
        return json_null();
    }
    return json_pack("{sI sI so}", "from_ns", (json_int_t)explanation->from_ns, "to_ns",
                     (json_int_t)explanation->to_ns, "events",
                     report_json_events(explanation->events, explanation->event_count));
}

static json_t *functions(const struct explain_functions *found)
{
    if (found->failing_runs == 0) {
        return json_null();
    }
    json_t *names = json_array();
    for (uint32_t i = 0; i < found->count && i < EXPLAIN_FUNCTIONS_MAX; i++) {
        json_array_append_new(names, report_json_text(found->names[i]));
    }
    return json_pack("{so sI sI sI}", "names", names, "count", (json_int_t)found->count, "failing_runs",
                     (json_int_t)found->failing_runs, "holding_runs", (json_int_t)found->holding_runs);
}

json_t *report_explanation_object(const struct report_run *run)
{
    const struct explanation *explanation = run->explanation;
    char summary[SCRIPT_TEXT_MAX];
    char *replay = report_run_replay(run);
    json_t *points = json_array();
    json_t *all = json_object();
    for (uint32_t i = 0; i + 1 < explanation->point_count; i++) {
        json_array_append_new(points, counts(&explanation->points[i]));
    }
    report_explanation_moment(explanation, summary);
    json_object_set_new(all, "schema", json_integer(1));
    json_object_set_new(all, "faultline", json_string(report_version()));
    json_object_set_new(all, "file", report_json_text(run->scenario->file));
    json_object_set_new(all, "scenario", report_json_text(run->scenario->name));
    json_object_set_new(all, "seed", json_integer((json_int_t)run->seed));
    json_object_set_new(all, "replay", json_string(replay));
    json_object_set_new(all, "signature", report_json_text(explanation->signature));
    json_object_set_new(all, "sentence", report_json_sentence(run->failure));
    json_object_set_new(all, "time_ns", json_integer((json_int_t)run->failure->time_ns));
    json_object_set_new(all, "timeline", report_json_events(run->failure->events, run->failure->event_count));
    json_object_set_new(all, "why", report_json_reasons(run->failure->events, run->failure->event_count));
    json_object_set_new(all, "faults", faults(explanation));
    json_object_set_new(all, "without_spare",
                        explanation->reduced.rate.runs > 0 ? counts(&explanation->reduced) : json_null());
    json_object_set_new(all, "without_any",
                        explanation->fault_free.rate.runs > 0 ? counts(&explanation->fault_free)
                                                              : json_null());
    json_object_set_new(all, "probability", points);
    json_object_set_new(all, "certain", json_boolean(explanation->is_certain));
    json_object_set_new(all, "decisive", decisive(explanation));
    json_object_set_new(all, "functions", functions(&explanation->functions));
    json_object_set_new(all, "summary", json_string(summary));
    json_object_set_new(all, "complete", json_boolean(!explanation->is_stopped));
    json_object_set_new(all, "runs", json_integer((json_int_t)explanation->runs));
    json_object_set_new(all, "not_judged", json_integer((json_int_t)explanation->lost));
    free(replay);
    return all;
}

void report_explanation_json(const struct report_run *run, FILE *out)
{
    json_t *all = report_explanation_object(run);
    (void)json_dumpf(all, out, JSON_SORT_KEYS | JSON_INDENT(1));
    fputc('\n', out);
    json_decref(all);
}
