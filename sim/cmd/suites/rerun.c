/* The user's own command again, with the delays that a failure needs: to check a fix, or to repeat the failure in another
 * checkout. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/cmd/suites/test.h"

#include "sim/base/memory.h"
#include "sim/campaign/command_line.h"
#include "sim/campaign/text_stream.h"
#include "sim/servers/server/host/mounts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* For free(). A portable command names the project's files from the working directory. */
static char *path_text(const struct test *test, const struct test_rerun *rerun, const char *path)
{
    if (!rerun->is_portable || path[0] != '/' || !server_path_below(path, test->top_folder)) {
        return sim_copy_text(path);
    }

    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    char *folder = sim_copy_text(test->directory);
    fputs(server_path_below(path, folder) ? "." : "", out);
    for (const char *joint = ""; !server_path_below(path, folder); joint = "/") {
        fprintf(out, "%s..", joint);
        *strrchr(folder, '/') = '\0';
    }
    fputs(path + strlen(folder), out);
    free(folder);
    return campaign_text_close(&stream);
}

/* `go test` runs its wrapper in the package's folder, so paths become absolute. */
static void add_users_options(struct campaign_command *command, const struct test *test,
                              const struct test_rerun *rerun)
{
    const struct campaign_command *given = test->given;
    for (const struct campaign_word *word = given->words; word < given->words + given->count; word++) {
        if (word->option && (word->option->flags & OPTION_CHECKS_FIX)) {
            bool is_relative = word->option->role != ROLE_NONE && word->value[0] != '/';
            char *real = is_relative ? realpath(word->value, NULL) : NULL;
            char *text = path_text(test, rerun, real ? real : word->value);
            campaign_command_add_word(command, word->option, text);
            free(text);
            free(real);
        }
    }
}

static void add_usual_date(struct campaign_command *command, const struct test *test)
{
    const struct campaign_plan_options *plan = &test->run.plan.options;
    for (uint32_t i = 0; i < plan->param_count && !test->date; i++) {
        if (strcmp(plan->params[i].name, "date") == 0) {
            campaign_command_add(command, OPTION_DATE, plan->params[i].value);
        }
    }
}

static struct campaign_command make_wrapper(const struct test *test, const struct test_rerun *rerun)
{
    struct campaign_command command = {.name = "test"};
    if (rerun->hold) {
        campaign_command_add(&command, OPTION_HOLD, rerun->hold);
    } else if (campaign_command_text(test->given, OPTION_DELAYS)) {
        campaign_command_add(&command, OPTION_DELAYS, test->delays);
    }

    if (rerun->seed_count == 1) {
        campaign_command_add_format(&command, OPTION_SEED, "%" PRIu64, rerun->first_seed);
    } else if (rerun->seed_count > 0 && rerun->first_seed == 1) {
        campaign_command_add_format(&command, OPTION_SEEDS, "%" PRIu64, rerun->seed_count);
    } else if (rerun->seed_count > 0) {
        campaign_command_add_format(&command, OPTION_SEEDS, "%" PRIu64 "..%" PRIu64, rerun->first_seed,
                                    rerun->first_seed + rerun->seed_count - 1);
    }

    if (rerun->is_portable) {
        add_usual_date(&command, test);
    }
    add_users_options(&command, test, rerun);
    for (uint32_t i = 0; i < test->probes.count; i++) { /* This command may have no passing seed. */
        campaign_command_add(&command, OPTION_OPTIONAL_CALL, test->probes.items[i]);
    }
    campaign_command_add(&command, OPTION_SEPARATOR, NULL);
    return command;
}

static char *go_wrapper_text(const struct campaign_command *wrapper)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    campaign_print_go_word(out, campaign_program_word());
    fprintf(out, " %s", wrapper->name);
    for (const struct campaign_word *word = wrapper->words; word < wrapper->words + wrapper->count; word++) {
        fprintf(out, " %s", word->option->name);
        if (word->value) {
            fputc(' ', out);
            campaign_print_go_word(out, word->value);
        }
    }
    return campaign_text_close(&stream);
}

/* `go test` adds these itself. */
static bool is_from_go(const char *argument)
{
    return strcmp(argument, "-test.paniconexit0") == 0 || strcmp(argument, "-test.timeout=10m0s") == 0 ||
           strcmp(argument, "-test.v=test2json") == 0 || test_go_folder_size(argument) > 0;
}

static void print_word(FILE *out, const char *word)
{
    fputc(' ', out);
    campaign_print_quoted(out, word);
}

static void print_go_command(FILE *out, const struct server_arguments *words,
                             const struct campaign_command *wrapper, const char *package)
{
    char *text = go_wrapper_text(wrapper);
    fputs("go test -exec", out);
    print_word(out, text);
    print_word(out, package);
    free(text);

    for (uint32_t i = 1; i < words->count; i++) {
        if (!is_from_go(words->items[i])) {
            print_word(out, words->items[i]);
        }
    }
}

void test_print_rerun(FILE *out, const struct test *test, const struct test_rerun *rerun)
{
    const char *below_top = test->directory + strlen(test->top_folder);
    bool changes_folder = rerun->is_portable && below_top[0] == '/';
    if (changes_folder) {
        fputs("(cd", out);
        print_word(out, below_top + 1);
        fputs(" && ", out);
    }

    const struct server_arguments *words = rerun->command.count > 0 ? &rerun->command : &test->command;
    struct campaign_command command = make_wrapper(test, rerun);
    if (test->temporary_program) {
        print_go_command(out, words, &command, rerun->is_portable ? "." : test->directory);
    } else {
        for (uint32_t i = 0; i < words->count; i++) {
            char *word = path_text(test, rerun, words->items[i]);
            campaign_command_add_operand(&command, word);
            free(word);
        }
        campaign_command_print(out, &command);
    }
    campaign_command_release(&command);
    fputs(changes_folder ? ")" : "", out);
}
