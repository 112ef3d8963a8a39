/* For a build without libedit. The prompt then reads a terminal as it reads a pipe. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/prompt/editor.h"

#include <assert.h>
#include <stddef.h>

struct cmd_editor *cmd_editor_new(struct cmd_completer completer)
{
    (void)completer;
    return NULL;
}

void cmd_editor_free(struct cmd_editor *editor)
{
    assert(!editor);
}

const char *cmd_editor_read(struct cmd_editor *editor, const char *prompt)
{
    (void)prompt;
    assert(editor);
    return NULL;
}

void cmd_editor_remember(struct cmd_editor *editor, const char *statement)
{
    (void)statement;
    assert(editor);
}
