/* --base-binary: a run also fails if what its scenario observes differs on the base build. comparison.c has the method. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_COMPARISON_COMPARISON_H
#define SIM_SCRIPT_COMPARISON_COMPARISON_H

#include "sim/check/finding/finding.h"
#include "sim/script/run/planted_run.h"

#include <string.h>

#define SCRIPT_DIFFERENCE_RULE "the builds differ"
#define SCRIPT_STEPS_PARAM "only_steps"

enum script_build { SCRIPT_BASE, SCRIPT_NEW, SCRIPT_BUILD_COUNT };

/* Both targets point to it. */
struct script_comparison {
    const struct sim_target *targets[SCRIPT_BUILD_COUNT];
    uint64_t
        shrink_ns; /* Real time for shortening a sequence. With 0, a fixed number of candidates limits that instead. */

    /* What determines a run besides its target and its scenario. NULL turns the cache off. */
    const char *settings;
    /* `load` returns NULL, or a new reference. */
    struct json_t *(*load)(const char *name);
    void (*store)(const char *name, const struct json_t *answers);
};

/* Like `run`, which it calls for each run of either build. Only the first of those sees the options' observers. */
void script_run_compared(script_runner *run, const struct script_file *file, uint32_t number,
                         const struct script_run_options *options, struct script_worlds **worlds,
                         struct script_outcome *out);

/* Inline, so that a report can ask without linking the interpreter. */
static inline bool script_is_difference(const struct check_finding *finding)
{
    return finding && finding->checker == CHECK_EXPECT && finding->rule &&
           strcmp(finding->rule, SCRIPT_DIFFERENCE_RULE) == 0;
}

#endif
