/* Parses random command lines. Each one that is accepted must print as a line that a shell turns into the same command.
 * FAULTLINE_DEEP=1 parses 100 times as many. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test: BUILD/tests/commands_parser */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/text_stream.h"
#include "sim/cmd/line.h"

#include <assert.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LINES = 20000, WORDS_MAX = 8, WORD_BYTES = 64, LINES_PER_SHELL = 10 };

static const char *const commands[] = {"run",   "sweep", "test", "replay", "shrink",
                                       "debug", "check", "init", "merge"};
static const char *const values[] = {"1", "2..5", "90s", "all",  "a=b",  "/a=b", "",     "it's",  "$HOME `x`",
                                     "-", "--",   "-x",  "a\nb", "\xff", "1/2",  "last", "--seed"};

static size_t draw(size_t count)
{
    static uint64_t state = 1;
    state = state * 6364136223846793005 + 1442695040888963407;
    return (size_t)(state >> 33) % count;
}

static int draw_words(const char *command, char texts[WORDS_MAX][WORD_BYTES], char *words[WORDS_MAX])
{
    const struct campaign_option *options[CAMPAIGN_OPTIONS_MAX];
    uint32_t option_count = campaign_options_of(command, options);
    int count = (int)draw(WORDS_MAX + 1);
    for (int i = 0; i < count; i++) {
        const char *name = options[draw(option_count)]->name;
        const char *value = values[draw(sizeof values / sizeof values[0])];
        size_t form = draw(5);
        (void)snprintf(texts[i], WORD_BYTES, "%s%s%s", form < 3 ? name : "", form == 0 ? "=" : "",
                       form == 0 || form >= 3 ? value : "");
        words[i] = texts[i];
    }
    return count;
}

static void release(struct cmd_line *line)
{
    campaign_command_release(&line->command);
    free((void *)line->words);
}

static void check_rules(const struct campaign_command *command)
{
    assert(!campaign_command_misfit(command, command->name));
    for (size_t slot = 0; slot < command->count; slot++) {
        const struct campaign_word *word = &command->words[slot];
        assert(!word->option || campaign_option_accepts(word->option, word->value));
    }
}

/* The shell prints each word with a zero byte after it. */
static void check_round_trip(const struct campaign_command *command)
{
    struct campaign_text_stream stream;
    fputs("printf '%s\\0' first", campaign_text_open(&stream));
    campaign_command_print_words(stream.out, command);
    char *script = campaign_text_close(&stream);

    char bytes[4 * WORDS_MAX * WORD_BYTES];
    FILE *shell = popen(script, "r"); /* NOLINT(cert-env33-c): the shell is the subject. */
    assert(shell);
    size_t size = fread(bytes, 1, sizeof bytes, shell);
    int status = pclose(shell);
    assert(status == 0 && size < sizeof bytes);
    free(script);

    char *words[2 * WORDS_MAX];
    int count = 0;
    for (size_t at = sizeof "first"; at < size; at += strlen(bytes + at) + 1) {
        assert(count < 2 * WORDS_MAX);
        words[count++] = bytes + at;
    }

    struct cmd_line again;
    bool is_parsed = cmd_line_parse(&again, command->name, count, words);
    assert(is_parsed && again.command.count == command->count);
    for (size_t slot = 0; slot < command->count; slot++) {
        const struct campaign_word *first = &command->words[slot];
        const struct campaign_word *second = &again.command.words[slot];
        bool is_dash = !first->option && strcmp(first->value, "-") == 0; /* As a path, it is printed as ./- */
        assert(first->option == second->option);
        assert(!first->value || is_dash || strcmp(first->value, second->value) == 0);
    }
    release(&again);
}

/* Most lines are refused, and their errors would bury a failed assertion. */
static bool parse_quietly(struct cmd_line *line, const char *command, int count, char *const *words)
{
    int errors = dup(STDERR_FILENO);
    int nowhere = open("/dev/null", O_WRONLY);
    (void)dup2(nowhere, STDERR_FILENO);
    bool is_accepted = cmd_line_parse(line, command, count, words);
    (void)dup2(errors, STDERR_FILENO);
    (void)close(nowhere);
    (void)close(errors);
    return is_accepted;
}

int main(void)
{
    const char *deep = getenv("FAULTLINE_DEEP");
    size_t count = deep && strcmp(deep, "1") == 0 ? (size_t)100 * LINES : LINES;
    size_t accepted = 0;
    for (size_t round = 0; round < count; round++) {
        const char *command = commands[draw(sizeof commands / sizeof commands[0])];
        char texts[WORDS_MAX][WORD_BYTES];
        char *words[WORDS_MAX];
        int word_count = draw_words(command, texts, words);

        struct cmd_line line;
        bool is_accepted = parse_quietly(&line, command, word_count, words);
        check_rules(&line.command);
        if (is_accepted && word_count > 2 && accepted++ % LINES_PER_SHELL == 0) {
            check_round_trip(&line.command);
        }
        release(&line);
    }

    printf("%zu of %zu lines were accepted with three words or more\n", accepted, count);
    return accepted > count / 100 ? EXIT_SUCCESS : EXIT_FAILURE;
}
