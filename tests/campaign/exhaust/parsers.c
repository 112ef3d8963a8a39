/* Damages trials and stored plans at random. What still parses must be consistent, and give a map. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test: BUILD/tests/exhaust_parsers */
#include "sim/base/random.h"
#include "sim/campaign/exhaust/map.h"

#include <assert.h>
#include <stdlib.h>

static const char trial_text[] = "power_off/mix2@db-1:before-18,disk_error@m2:7,down=m1+m64,wipe";
static const char plan_text[] =
    "{\"listings\":[{\"seed\":7,\"source\":0,\"marks\":\"\",\"steps\":[[0,\"m1\",true,1,5,\"write\",\"/data/"
    "a\",\"f\"],"
    "[1,\"m2\",true,1,6,\"fsync\",\"/data/a\",\"\"],[2,\"m1\",true,2,9,\"\",\"\",\"\"]]}],"
    "\"trials\":[[\"none\",0,0,0,0],[\"crash@m1:before-2\",0,2,0,2],[\"disk_error@m2:1\",0,1,1,1]]}";

static void damage(char *text, struct sim_random *random)
{
    static const char alphabet[] = "0123456789-,:@/+m\"[]";
    for (uint64_t count = sim_random_below(random, 3); count > 0; count--) {
        char *at = text + sim_random_below(random, strlen(text));
        uint64_t letter = sim_random_below(random, sizeof alphabet + 3);
        if (letter < strlen(alphabet)) {
            *at = alphabet[letter];
        } else {
            memmove(at, at + 1, strlen(at));
        }
    }
}

static bool try_trial(const char *text)
{
    struct sim_trial trial;
    if (!sim_trial_parse(&trial, text)) {
        return false;
    }
    for (uint32_t level = 0; level < trial.fault_count; level++) {
        const struct sim_trial_fault *fault = &trial.faults[level];
        assert(fault->step > 0);
        assert((fault->keep != SIM_KEEP_RANDOM) == sim_step_fault_cuts_power(fault->kind));
    }
    return true;
}

static bool try_plan(const char *text)
{
    const struct script_scenario scenario = {.exhaust = exhaust_plan_read(text)};
    if (!scenario.exhaust) {
        return false;
    }
    static struct campaign_tally tally;
    tally.scenario = &scenario;
    tally.trials = NULL;
    for (uint32_t run = 1; run <= scenario.exhaust->trial_count; run++) {
        exhaust_note_result(&tally, run, (struct exhaust_result){.status = EXHAUST_FAILED});
    }
    struct exhaust_map map;
    exhaust_map_init(&map, &tally);
    assert(map.levels[0].total == map.levels[0].tried + map.levels[0].merged);
    for (size_t i = 0; i < map.window_count; i++) {
        free(exhaust_window_text(&map, &map.windows[i]));
    }
    char *written = exhaust_plan_write(scenario.exhaust);
    assert(strcmp(text, plan_text) != 0 || strcmp(written, text) == 0);
    free(written);
    exhaust_map_release(&map);
    free(tally.trials);
    tally.scenario = NULL;
    exhaust_plan_free(scenario.exhaust);
    return true;
}

static void fuzz(const char *original, bool (*parse)(const char *text))
{
    uint32_t count = getenv("FAULTLINE_DEEP") ? 2000000 : 20000;
    uint32_t accepted = 0;
    struct sim_random random;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (uint32_t i = 0; i < count; i++) {
        char text[sizeof plan_text];
        memcpy(text, original, strlen(original) + 1);
        damage(text, &random);
        accepted += parse(text);
    }
    assert(accepted > count / 4);
    assert(accepted < 3 * count / 4);
}

int main(void)
{
    fuzz(trial_text, try_trial);
    fuzz("stop@m1:3,blackout/tail@m2:after-18,down=m1+m64,wipe", try_trial);
    fuzz(plan_text, try_plan);
    return 0;
}
