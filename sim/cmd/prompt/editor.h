/* Edits a line on a terminal, with history and completion. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_PROMPT_EDITOR_H
#define SIM_CMD_PROMPT_EDITOR_H

#include <stdbool.h>

/* A completer calls `add` with each name that may follow; see script_prompt_complete. */
struct cmd_completer {
    void (*complete)(void *context, const char *before, bool has_begun_name,
                     void (*add)(void *list, const char *name), void *list);
    void *context;
};

/* Returns NULL if there is no editor. */
struct cmd_editor *cmd_editor_new(struct cmd_completer completer);
void cmd_editor_free(struct cmd_editor *editor);
/* Returns the line with its newline, which is valid until the next call; or NULL at the end of the input, or with errno
 * set to EINTR after a signal. */
const char *cmd_editor_read(struct cmd_editor *editor, const char *prompt);
/* Adds a statement to the history, with all its lines. */
void cmd_editor_remember(struct cmd_editor *editor, const char *statement);

#endif
