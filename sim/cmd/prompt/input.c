/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/prompt/input.h"

#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/script/prompt/prompt.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PROMPT_BYTES = 40, MILLISECOND_NS = 1000000 };

static const char spaces[] = " \t\r\n";

void cmd_input_init(struct cmd_input *input, struct cmd_completer completer)
{
    *input = (struct cmd_input){.is_terminal = isatty(STDIN_FILENO) == 1};
    if (input->is_terminal && isatty(STDOUT_FILENO) == 1) {
        input->editor = cmd_editor_new(completer);
    }
}

void cmd_input_release(struct cmd_input *input)
{
    cmd_editor_free(input->editor);
    free(input->line);
}

/* Returns NULL at the end, or with errno set to EINTR. */
static const char *read_line(struct cmd_input *input, const char *prompt)
{
    if (input->is_terminal && !input->editor) {
        fputs(prompt, stdout);
    }
    (void)fflush(stdout);
    if (input->editor) {
        return cmd_editor_read(input->editor, prompt);
    }

    errno = 0;
    clearerr(stdin);
    ssize_t size = getline(&input->line, &input->line_capacity, stdin);
    if (size < 0) {
        return NULL;
    }

    const char *line = input->line;
    if (!input->has_read) {
        line += sim_encoding_mark_size(line, (size_t)size);
        input->has_read = true;
    }
    if (!input->is_terminal && line[strspn(line, spaces)] != '\0') {
        printf("%s%.*s\n", prompt, (int)strcspn(line, "\r\n"), line);
    }
    return line;
}

/* Takes the text, which may be NULL. */
static char *add_line(char *take_text, const char *line)
{
    size_t used = 0;
    if (take_text) {
        used = strlen(take_text) + 1;
    } else {
        line += strspn(line, spaces);
    }

    size_t length = strlen(line);
    while (length > 0 && strchr(spaces, line[length - 1])) {
        length--;
    }

    char *text = sim_resize(take_text, used + length + 1);
    if (used > 0) {
        text[used - 1] = '\n';
    }
    memcpy(text + used, line, length);
    text[used + length] = '\0';
    return text;
}

char *cmd_input_read(struct cmd_input *input, uint64_t time_ns, bool (*is_command)(const char *text))
{
    char first[PROMPT_BYTES];
    char further[PROMPT_BYTES];
    uint64_t time_ms = time_ns / MILLISECOND_NS;
    int width = snprintf(first, sizeof first, "%" PRIu64 ".%03" PRIu64 "s> ", time_ms / 1000, time_ms % 1000);
    (void)snprintf(further, sizeof further, "%*s", width, ">> ");

    char *text = NULL;
    for (;;) {
        const char *line = read_line(input, text ? further : first);
        bool is_interrupted = !line && errno == EINTR && input->is_terminal;
        if (!line && input->is_terminal) {
            fputc('\n', stdout);
        }
        if (!line && !is_interrupted) {
            return text; /* An unfinished statement gets its error. */
        }

        if (line) {
            text = add_line(text, line);
        }
        if (is_interrupted || text[0] == '\0') {
            free(text);
            text = NULL;
        } else if (is_command(text) || strlen(text) > CMD_STATEMENT_BYTES_MAX ||
                   !script_prompt_is_incomplete(text)) {
            if (input->editor) {
                cmd_editor_remember(input->editor, text);
            }
            return text;
        }
    }
}
