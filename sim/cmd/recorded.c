/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/recorded.h"

#include "sim/campaign/print.h"
#include "sim/servers/server/host/inputs.h"
#include "sim/servers/server/server.h"

#include <string.h>

enum { NAMED_MAX = 12 };

bool cmd_recorded_set_digest(void *target, const char *value)
{
    ((struct cmd_plan *)target)->recorded_digest = value;
    return true;
}

bool cmd_recorded_set_marks(void *target, const char *value)
{
    return sim_marks_parse(&((struct cmd_plan *)target)->marks, value);
}

bool cmd_recorded_set_inputs(void *target, const char *value)
{
    ((struct cmd_plan *)target)->recorded_inputs = value;
    return server_inputs_is_word(value);
}

/* In order of first use, because after one difference a run may read other files. Returns their count. */
static uint32_t print_new(const struct server_inputs *inputs, const char *word, bool wants_facts,
                          const char *heading, FILE *out)
{
    uint32_t count = 0;
    for (uint32_t place = 1; place <= inputs->used_count; place++) {
        const struct server_input *input = server_input_at(inputs, place);
        if (server_input_is_in(input, word) || !(input->host_path || wants_facts) || count++ >= NAMED_MAX) {
            continue;
        }
        fprintf(out, "%s  ", count == 1 ? heading : "");
        if (input->host_path) {
            campaign_print_quoted(out, input->name);
        } else {
            fputs(input->name, out);
        }
        if (input->host_path && strcmp(input->host_path, input->name) != 0) {
            fputs(", from ", out);
            campaign_print_quoted(out, input->host_path);
        }
        fputc('\n', out);
    }
    if (count > NAMED_MAX) {
        fprintf(out, "  and %u more\n", count - NAMED_MAX);
    }
    return count;
}

static void print_causes(const struct server_inputs *inputs, const char *word, FILE *out)
{
    uint32_t recorded_count = (uint32_t)(strlen(word) / SERVER_MARK_SIZE);
    uint32_t new_count =
        print_new(inputs, word, true, "these inputs differ, or the recorded run did not use them:\n", out);
    if (recorded_count > inputs->used_count) {
        uint32_t count = recorded_count - inputs->used_count;
        fprintf(out, "the recorded run had %u input%s more; a file may be missing here\n", count,
                count == 1 ? "" : "s");
    } else if (new_count == 0) {
        fputs("its inputs are the same. Compare the options and the names in mounted folders; `faultline run "
              "--verify` shows whether the server is deterministic\n",
              out);
    }
}

bool cmd_recorded_compare(const struct cmd_plan *plan, const struct script_outcome *outcome, FILE *out)
{
    const char *word = plan->options.server ? plan->recorded_inputs : NULL;
    const struct server_inputs *inputs = word ? server_inputs_of(plan->options.target) : NULL;
    bool is_same = !plan->recorded_digest || strcmp(plan->recorded_digest, outcome->digest) == 0;
    if (!is_same) {
        fprintf(out, "the replay differs from the recorded run: its digest is %s, expected %s\n",
                outcome->digest[0] != '\0' ? outcome->digest : "unknown", plan->recorded_digest);
    }
    if (inputs && is_same) {
        (void)print_new(inputs, word, false, "faultline replay: warning: these files have changed:\n",
                        stderr);
    } else if (inputs) {
        print_causes(inputs, word, out);
    }
    return is_same;
}
