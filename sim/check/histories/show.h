/* Formats the operations that prove a history not linearizable: "process 2: read -> 2". */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_SHOW_H
#define SIM_CHECK_HISTORIES_SHOW_H

#include "sim/check/histories/import.h"

/* An invocation or completion, as written in its file. */
struct check_shown_event {
    uint32_t event; /* Its position among all events, or CHECK_NEVER. */
    uint32_t line;
    uint32_t text; /* The file's number. */
    char *source;  /* On one line; owned. */
};

struct check_shown {
    struct check_shown_event asked;
    struct check_shown_event answered;
    bool is_late;  /* It completed after the violation. */
    char *process; /* These strings are owned; NULL if absent. */
    char *function;
    char *key;
    char *value;
    char *result;
    bool has_failed;
};

struct check_show {
    struct check_shown *calls; /* The last one cannot be linearized. */
    uint32_t count;
};

void check_show_release(struct check_show *show);
/* Adds an operation. `answered` is CHECK_NEVER if it was still pending. */
void check_show_add(struct check_show *show, uint32_t asked, uint32_t answered, bool is_late);
/* Parses the files again to recover the text of the events. */
void check_show_read(struct check_show *show, const struct check_import *import);

enum { CHECK_SHOWN_SIZE = 1024 }; /* The buffer size for the next two functions. */

/* Writes the line numbers ("3-4"), with file names if `names` is given. */
void check_shown_lines(const struct check_shown *call, const char *const *names, char *out, size_t capacity);
/* Writes "write 1 of key x -> ok", truncated and printable. */
void check_shown_text(const struct check_shown *call, char *out, size_t capacity);
/* Prints one line per operation. `names` are the file names, or NULL for a single file. */
void check_show_print(const struct check_show *show, const char *const *names);
/* Prints the "operation" and "window" fields of the JSON verdict. */
void check_show_print_json(const struct check_show *show, const char *const *names);

#endif
