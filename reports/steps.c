/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/steps.h"

#include "reports/json_values.h"
#include "reports/text.h"
#include "sim/campaign/exhaust/map.h"
#include "sim/campaign/findings.h"
#include "sim/campaign/text_stream.h"

#include <stdlib.h>

enum { TEXT_WINDOW_COUNT_MAX = 100 };

static json_t *number(uint64_t value)
{
    return json_integer((json_int_t)value);
}

static json_t *step_json(const struct sim_step *step)
{
    if (!step) {
        return json_null();
    }
    return json_pack("{s:s, s:o, s:o, s:s, s:s, s:s}", "machine", step->machine, "number",
                     number(step->number), "time_ns", number(step->time_ns), "call",
                     step->kind == SIM_STEP_END ? "end" : step->call, "subject", step->subject, "caller",
                     step->caller);
}

static json_t *counts_json(const struct exhaust_counts *counts)
{
    static const char *const names[EXHAUST_STATUS_COUNT] = {NULL,          "survived",   "left",
                                                            "unread_copy", "cut_short",  "needed_wipe",
                                                            "known",       "not_judged", "failed"};
    json_t *all = json_pack("{s:o, s:o, s:o}", "total", number(counts->total), "tried", number(counts->tried),
                            "merged", number(counts->merged));
    for (enum exhaust_status status = EXHAUST_SURVIVED; status < EXHAUST_STATUS_COUNT; status++) {
        json_object_set_new(all, names[status], number(counts->by_status[status]));
    }
    return all;
}

static json_t *window_json(const struct campaign *campaign, const struct exhaust_map *map,
                           const struct exhaust_window *window)
{
    const struct script_scenario *scenario = map->tally->scenario;
    char *replay = report_text_replay(campaign, scenario, window->run);
    json_t *one =
        json_pack("{s:s, s:s, s:o, s:s, s:o, s:o, s:o, s:s}", "result",
                  exhaust_status_word(window->result.status), "fault", sim_step_fault_name(window->kind),
                  "seed", number(exhaust_seed_of(scenario, window->run)), "trial",
                  map->plan->trials[window->run - 1].text, "steps", number(window->step_count), "from",
                  step_json(window->from), "to", step_json(window->to), "replay", replay);
    if (window->result.finding > 0) {
        json_object_set_new(one, "signature",
                            report_json_text(map->tally->findings[window->result.finding - 1].signature));
    }
    free(replay);
    return one;
}

json_t *report_steps_json(const struct campaign *campaign, const struct campaign_tally *tally)
{
    struct exhaust_map map;
    exhaust_map_init(&map, tally);
    json_t *all = counts_json(&map.levels[0]);
    json_t *windows = json_array();
    for (size_t i = 0; i < map.window_count; i++) {
        json_array_append_new(windows, window_json(campaign, &map, &map.windows[i]));
    }
    json_object_set_new(all, "trials", number(map.plan->trial_count));
    json_object_set_new(all, "unexplored_seeds", number(map.unexplored_count));
    json_object_set_new(all, "recoveries", counts_json(&map.levels[1]));
    json_object_set_new(all, "windows", windows);
    exhaust_map_release(&map);
    return all;
}

char *report_steps_text(const struct campaign *campaign, const struct campaign_tally *tally)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    exhaust_print(out, "", &campaign->options->plan, tally, TEXT_WINDOW_COUNT_MAX);
    return campaign_text_close(&stream);
}
