/* Iterates over the events of a recorded history in any supported format: EDN or JSON maps and rows, log
 * lines, and operations with start and end times. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_EVENT_H
#define SIM_CHECK_HISTORIES_EVENT_H

#include "sim/check/histories/datum.h"
#include "sim/check/histories/moment.h"
#include "sim/check/table.h"

enum check_event_type {
    CHECK_EVENT_INVOKE,
    CHECK_EVENT_OK,
    CHECK_EVENT_FAIL, /* It had no effect. */
    CHECK_EVENT_INFO, /* Its outcome is not known. */
    CHECK_EVENT_NONE,
};

struct check_event {
    uint32_t number; /* Its position in the file, from 0. */
    uint32_t line;
    size_t from; /* Its bytes in the text: [from, to). */
    size_t to;
    enum check_event_type type;
    bool is_whole;   /* It has start and end times; `type` is its outcome. */
    bool has_end;    /* An end is recorded, possibly as unknown. */
    bool is_nemesis; /* Not a client operation. */
    struct base_bytes process;
    struct base_bytes function;
    const struct check_datum *key; /* NULL if absent. */
    const struct check_datum *value;
    const struct check_datum *result;   /* The result, if it has its own field. */
    const struct check_datum *expected; /* Named operands of a compare-and-swap. */
    const struct check_datum *wanted;
    const struct check_datum *request;  /* Of etcd's robustness reports, with their own */
    const struct check_datum *response; /* request and response in them. */
    bool is_missing;                    /* There was no such key. */
    bool has_time;
    bool is_coarse;            /* Line order is more precise than its timestamp. */
    struct check_moment time;  /* The event's time, or the operation's start. */
    struct check_moment ended; /* The operation's end. */
    int64_t index;             /* -1: none. */
    int64_t revision;
    int64_t modified;
    bool is_nothing_deleted;
    const struct check_datum *error; /* The field from which its outcome was inferred, or NULL. */
};

struct check_events {
    struct check_data data;
    struct check_table fields; /* A cache of field names. */
    size_t end;
    uint32_t number;
    bool is_log;                     /* The text is parsed line by line. */
    bool is_inside;                  /* The history is a field of a map. */
    struct base_bytes initial;       /* The initial register value in that map, if any. */
    struct base_bytes unclear_error; /* The last read's error that may mean success, and its line. */
    uint32_t unclear_line;
    bool has_clear_read;
};

enum check_events_status { CHECK_EVENTS_ONE, CHECK_EVENTS_END, CHECK_EVENTS_WRONG };

void check_events_init(struct check_events *events, const char *bytes, size_t size);
void check_events_release(struct check_events *events);
/* Reads the next event, which is valid until the next call. On CHECK_EVENTS_WRONG, see data.error and
 * data.line. */
enum check_events_status check_events_next(struct check_events *events, struct check_event *event);

/* The value of a map's field, or NULL. */
const struct check_datum *check_event_field(const struct check_data *data, const struct check_datum *map,
                                            const char *name);
/* The integer value, or 0 for anything else. */
int64_t check_event_number(const struct check_datum *datum);
bool check_event_is(const struct check_datum *datum, const char *text);
/* Is it a client's word for a key that does not exist? */
bool check_event_is_absence(const struct check_datum *datum);
/* Whether these names could be the header of a table of events or operations. */
bool check_event_has_names(const struct base_bytes *names, uint32_t count);

#endif
