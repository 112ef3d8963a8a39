/* The words and operators of a POSIX shell's simple commands. A value that depends on the host, such as $(hostname),
 * stays in its word as ${NAME}, like a variable that a unit sets at its start. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_CONFIG_SHELL_H
#define SIM_SERVERS_ETCD_CONFIG_SHELL_H

#include "sim/servers/server/machine/arguments.h"

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

enum etcd_shell_kind {
    ETCD_SHELL_WORD,
    ETCD_SHELL_REDIRECTION, /* The next word is its file. */
    ETCD_SHELL_END,         /* A semicolon, or the end of a line or of the text. */
    ETCD_SHELL_AND,
    ETCD_SHELL_OR,
    ETCD_SHELL_PIPE,
    ETCD_SHELL_BACKGROUND,
    ETCD_SHELL_UNCLOSED, /* A word with an unclosed quote. */
    ETCD_SHELL_OTHER,    /* Syntax that is no part of a simple command, such as a subshell. */
};

/* A token borrows its text. To read a script, start with {.text = script, .line = 1}. */
struct etcd_shell_token {
    enum etcd_shell_kind kind;
    const char *text;
    size_t size;
    uint32_t line;
};

struct etcd_shell {
    json_t *variables;     /* Strings, by name. */
    bool has_late_value;   /* A word has got a ${NAME}. */
    bool has_unknown_word; /* Only a shell can tell what a word does, as for ${NAME:=VALUE}. */
};

struct etcd_shell_token etcd_shell_next(struct etcd_shell_token token);
/* Appends the word's fields, without quotes. An assignment has exactly one; any other word is split at the blanks
 * of its unquoted variables. */
void etcd_shell_expand(struct etcd_shell *shell, struct etcd_shell_token word, bool is_assignment,
                       struct server_arguments *fields);

#endif
