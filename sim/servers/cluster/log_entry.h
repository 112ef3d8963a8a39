/* Finds etcd's own words in one line of a saved log, whatever has wrapped them.
 *
 *   etcd 3.5 on   {"level":"warn","ts":"2025-03-01T02:10:00.000Z","msg":"slow fdatasync","took":"2.4s"}
 *   its console   2025-03-01T02:10:00.000Z <tab> warn <tab> wal/wal.go:805 <tab> slow fdatasync <tab> {"took": "2.4s"}
 *   etcd 3.4      2025-03-01 02:10:00.000000 W | wal: sync duration of 2.4s, expected less than 1s
 *                 raft2025/03/01 02:10:00 INFO: a1 became leader at term 3
 *   its journal   Mar 01 02:10:00 host etcd[911]: sync duration of 2.4s, expected less than 1s
 *
 * Any of them may follow a prefix of journalctl, syslog, kubectl, a container runtime or Compose, or be a string in the
 * JSON of Docker or `journalctl -o json`. The forms with a time of their own may follow any short prefix. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_LOG_ENTRY_H
#define SIM_SERVERS_CLUSTER_LOG_ENTRY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { CLUSTER_SOURCE_MAX = 64, CLUSTER_TIME_TEXT_MAX = 32 };

#define CLUSTER_LOG_SECOND INT64_C(1000000)

struct cluster_log_entry {
    const char *message; /* Points into the line. In JSON, a quote ends it, and its fields follow. */
    bool is_json;
    bool is_etcds;   /* An etcd server wrote the line. */
    bool is_foreign; /* Another program or a library wrote it. A line that is neither was not understood. */
    bool is_bare;    /* The message has no time or level of its own. */
    bool is_rafts;   /* The line has the plain form of Raft in etcd 3.4. */
    bool is_warning;
    bool is_fatal;
    bool is_error; /* By its level, without being fatal. */
    bool has_time;
    bool has_year;   /* A journal's short times have none, and count from the start of 2000. */
    int64_t time_us; /* Since 1970; UTC if the line names its zone. */
    char source[CLUSTER_SOURCE_MAX];  /* The host, pod or service of its prefix, or "". */
    char program[CLUSTER_SOURCE_MAX]; /* As a journal names it, or "". */
};

/* May rewrite the line. Returns false if it has no known form; the message is then its text. */
bool cluster_log_entry_read(char *line, struct cluster_log_entry *out);
/* The start of a field's value, after its opening quote if it has one; or NULL. */
const char *cluster_log_field(const struct cluster_log_entry *entry, const char *name);
/* Go's "1m2.5s" or "100ms", in seconds; 0 if the text is none. */
double cluster_log_duration(const char *text);
/* The message and its error, in printable ASCII and cut to fit. */
void cluster_log_quote(const struct cluster_log_entry *entry, char *out, size_t capacity);
void cluster_log_format_time(int64_t time_us, bool has_year, char out[CLUSTER_TIME_TEXT_MAX]);

#endif
