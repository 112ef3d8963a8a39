/* Reads the prompt's statements, from a terminal or a pipe. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_PROMPT_INPUT_H
#define SIM_CMD_PROMPT_INPUT_H

#include "sim/cmd/prompt/editor.h"

#include <stddef.h>
#include <stdint.h>

enum { CMD_STATEMENT_BYTES_MAX = 1 << 16 };

struct cmd_input {
    struct cmd_editor *editor; /* May be NULL. */
    bool is_terminal;
    bool has_read;
    char *line;
    size_t line_capacity;
};

void cmd_input_init(struct cmd_input *input, struct cmd_completer completer);
void cmd_input_release(struct cmd_input *input);
/* Returns the next statement or command without surrounding space, for free(); or NULL at the end. A statement may span
 * lines. What comes from a pipe is echoed, so that the output reads like a terminal's. */
char *cmd_input_read(struct cmd_input *input, uint64_t time_ns, bool (*is_command)(const char *text));

#endif
