/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#define _GNU_SOURCE
#include "sim/servers/cluster/log_entry.h"

#include "sim/base/affixes.h"
#include "sim/base/duration.h"

#include <ctype.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { YEARLESS = 2000 /* A leap year. */ };

/* In the shape, 9 stands for any digit, and ? for any character. */
static bool has_shape(const char *text, const char *shape)
{
    for (; *shape != '\0'; text++, shape++) {
        bool fits = *shape == '9'   ? isdigit((unsigned char)*text)
                    : *shape == '?' ? *text != '\0'
                                    : *text == *shape;
        if (!fits) {
            return false;
        }
    }
    return true;
}

/* --- times --- */

static int digits(const char *text, int count)
{
    int value = 0;
    for (int i = 0; i < count; i++) {
        value = 10 * value + (isdigit((unsigned char)text[i]) ? text[i] - '0' : 0);
    }
    return value;
}

static int64_t days_since_1970(int year, int month, int day)
{
    return timegm(&(struct tm){.tm_year = year - 1900, .tm_mon = month - 1, .tm_mday = day}) / (24 * 3600);
}

/* Reads "02:10:00.5+08:00", whose fraction and zone are optional. */
static void set_time(struct cluster_log_entry *out, int64_t days, const char *clock)
{
    int64_t seconds =
        ((days * 24 + digits(clock, 2)) * 60 + digits(clock + 3, 2)) * 60 + digits(clock + 6, 2);
    int64_t fraction_us = 0;
    const char *at = clock + strlen("02:10:00");
    if (*at == '.' || *at == ',') {
        at++;
        for (int64_t unit = CLUSTER_LOG_SECOND / 10; isdigit((unsigned char)*at); at++, unit /= 10) {
            fraction_us += unit * (*at - '0');
        }
    }

    bool has_zone = (*at == '+' || *at == '-') && (has_shape(at + 1, "9999") || has_shape(at + 1, "99:99"));
    if (has_zone) {
        int offset = 3600 * digits(at + 1, 2) + 60 * digits(at + (at[3] == ':' ? 4 : 3), 2);
        seconds += *at == '+' ? -offset : offset;
    }
    out->has_time = true;
    out->time_us = seconds * CLUSTER_LOG_SECOND + fraction_us;
}

static bool read_date(const char *text, struct cluster_log_entry *out)
{
    if (!has_shape(text, "9999?99?99?99:99:99")) {
        return false;
    }
    set_time(out, days_since_1970(digits(text, 4), digits(text + 5, 2), digits(text + 8, 2)), text + 11);
    out->has_year = true;
    return true;
}

static bool read_short_date(const char *text, struct cluster_log_entry *out)
{
    static const char months[] = "JanFebMarAprMayJunJulAugSepOctNovDec";
    for (int month = 0; has_shape(text, "??? ?9 99:99:99") && month < 12; month++) {
        if (strncmp(text, &months[(size_t)month * 3], 3) == 0) {
            set_time(out, days_since_1970(YEARLESS, month + 1, digits(text + 4, 2)), text + 7);
            out->has_year = false;
            return true;
        }
    }
    return false;
}

void cluster_log_format_time(int64_t time_us, bool has_year, char out[CLUSTER_TIME_TEXT_MAX])
{
    time_t seconds = (time_t)(time_us / CLUSTER_LOG_SECOND);
    struct tm parts = {0};
    (void)gmtime_r(&seconds, &parts);
    if (strftime(out, CLUSTER_TIME_TEXT_MAX, has_year ? "%Y-%m-%d %H:%M:%S" : "%b %d %H:%M:%S", &parts) ==
        0) {
        out[0] = '\0';
    }
}

double cluster_log_duration(const char *text)
{
    enum { SECONDS_MAX = 86400 };
    if (!text || !isdigit((unsigned char)*text)) {
        return 0;
    }

    uint64_t duration_ns = 0;
    bool has_unit = sim_duration_read(text, SIM_DURATION_GO, &duration_ns) && duration_ns > 0;
    double seconds = (double)duration_ns / 1e9;
    if (!has_unit) { /* zap can write plain seconds. */
        char *end = NULL;
        seconds = strtod(text, &end);
        bool has_unknown_unit = isalpha((unsigned char)*end) || (unsigned char)*end >= 0x80;
        if (has_unknown_unit) {
            return 0;
        }
    }
    return seconds <= SECONDS_MAX ? seconds : 0;
}

/* --- wrappers --- */

static void set_source(struct cluster_log_entry *out, const char *text, size_t size)
{
    size = size < CLUSTER_SOURCE_MAX ? size : CLUSTER_SOURCE_MAX - 1;
    memcpy(out->source, text, size);
    out->source[size] = '\0';
}

static void set_program(struct cluster_log_entry *out, const char *text)
{
    (void)snprintf(out->program, sizeof out->program, "%.*s", (int)strcspn(text, "[:\""), text);
    out->is_etcds = strcmp(out->program, "etcd") == 0;
}

/* Compose and stern colour their prefixes, and a log that was copied from a web page has no-break spaces. */
static void make_plain(char *line)
{
    char *kept = strpbrk(line, "\033\xc2");
    if (!kept) {
        return;
    }

    for (const char *at = kept; *at != '\0';) {
        if (sim_starts_with(at, "\033[")) {
            at += 2 + strspn(at + 2, "0123456789;");
            at += *at != '\0';
        } else if (sim_starts_with(at, "\xc2\xa0")) {
            *kept++ = ' ';
            at += 2;
        } else {
            *kept++ = *at++;
        }
    }
    *kept = '\0';
}

/* The start of the string under this quoted key, or NULL. */
static char *find_string(char *record, const char *key)
{
    char *at = strstr(record, key);
    at = at ? at + strlen(key) : NULL;
    at = at ? at + strspn(at, ": ") : NULL;
    return at && *at == '"' ? at + 1 : NULL;
}

/* Replaces a JSON record of Docker or the journal by the line in it. Keeps that record's time. */
static char *unwrap_record(char *line, struct cluster_log_entry *out)
{
    if (line[0] != '{' || sim_starts_with(line, "{\"level\"")) {
        return line;
    }

    char *text = sim_starts_with(line, "{\"log\":") ? find_string(line, "\"log\"") : NULL;
    const char *stamp = find_string(line, "\"__REALTIME_TIMESTAMP\"");
    if (stamp && (text = find_string(line, "\"MESSAGE\""))) {
        const char *program = find_string(line, "\"SYSLOG_IDENTIFIER\"");
        out->time_us = strtoll(stamp, NULL, 10);
        out->has_time = out->has_year = out->time_us > 0 && out->time_us < INT64_C(1) << 56;
        set_program(out, program ? program : "");
    }
    if (!text) {
        return line;
    }

    char *kept = text;
    for (const char *at = text; *at != '\0' && *at != '"'; at++) {
        bool is_escape = *at == '\\' && at[1] != '\0';
        at += is_escape;
        if (is_escape && (*at == 't' || *at == 'n')) {
            *kept++ = *at == 't' ? '\t' : ' ';
        } else {
            *kept++ = *at;
        }
    }
    *kept = '\0';
    return text;
}

/* "[pod/etcd-a/etcd] " of kubectl, and "etcd1  | " of Compose. */
static char *skip_label(char *line, struct cluster_log_entry *out)
{
    size_t size = strcspn(line, " \t");
    char *rest = line + size + strspn(line + size, " ");
    if (sim_starts_with(line, "[pod/")) {
        set_source(out, line, size);
        return rest;
    }
    if (line[0] != '{' && size > 0 && sim_starts_with(rest, "| ")) {
        set_source(out, line, size);
        return rest + strlen("| ");
    }
    return line;
}

/* "TIME HOST PROGRAM[PID]: " of journalctl and syslog, "TIME " of kubectl, and "TIME stderr F " of a runtime. */
static char *skip_stamp(char *line, struct cluster_log_entry *out)
{
    char *at = line;
    if (read_short_date(line, out)) {
        at += strlen("Mar 01 02:10:00");
    } else if (has_shape(line, "9999-99-99T") && line[strcspn(line, " \t")] == ' ' && read_date(line, out)) {
        at += strlen("2025-03-01T02:10:00");
    } else if (has_shape(line, "??? 9999-99-99 99:99:99 ") && read_date(line + strlen("Sat "), out)) {
        at += strlen("Sat 2025-03-01 02:10:00 "); /* The zone's name follows. */
    } else {
        return line;
    }
    at += strcspn(at, " ");
    at += *at == ' ';
    if (has_shape(at, "std??? ? ")) {
        return at + strlen("stderr F ");
    }

    size_t host_size = strcspn(at, " {");
    char *program = at + host_size + (at[host_size] == ' ');
    size_t program_size = strcspn(program, " ");
    bool is_journal = at[host_size] == ' ' && program_size > 1 && program[program_size - 1] == ':' &&
                      isalpha((unsigned char)program[0]) && !sim_starts_with(at, "fatal error: ") &&
                      !sim_starts_with(at, "panic: ");
    if (!is_journal) {
        return at;
    }
    set_source(out, at, host_size);
    set_program(out, program);
    return program + program_size + (program[program_size] == ' ');
}

/* --- etcd's own forms --- */

const char *cluster_log_field(const struct cluster_log_entry *entry, const char *name)
{
    size_t size = strlen(name);
    for (const char *at = entry->message; (at = strstr(at, name)); at += size) {
        bool is_key =
            at - entry->message >= 2 && at[-1] == '"' && at[-2] != '\\' && sim_starts_with(at + size, "\":");
        if (is_key) {
            at += size + strlen("\":");
            at += *at == ' ';
            return at + (*at == '"');
        }
    }
    return NULL;
}

static void set_level(struct cluster_log_entry *out, const char *level)
{
    out->is_fatal = sim_starts_with(level, "fatal") || sim_starts_with(level, "panic");
    out->is_error = sim_starts_with(level, "error") || sim_starts_with(level, "dpanic");
    out->is_warning = sim_starts_with(level, "warn");
}

static void set_seconds(struct cluster_log_entry *out, double seconds)
{
    if (seconds > 0 && seconds < 1e10) {
        out->time_us = (int64_t)(seconds * 1e6);
        out->has_time = out->has_year = true;
    }
}

/* A record as zap writes it needs no parser: the level and the time come first, and the fields follow the message. */
static bool read_zap(const char *text, struct cluster_log_entry *out)
{
    const char *stamp = sim_starts_with(text, "{\"level\":\"") ? strchr(text, ',') : NULL;
    const char *message = stamp && sim_starts_with(stamp, ",\"ts\":") ? strstr(stamp, "\"msg\":\"") : NULL;
    if (!message) {
        return false;
    }

    stamp += strlen(",\"ts\":");
    if (*stamp == '"') {
        (void)read_date(stamp + 1, out);
    } else {
        set_seconds(out, strtod(stamp, NULL));
    }
    set_level(out, text + strlen("{\"level\":\""));
    out->message = message + strlen("\"msg\":\"");
    return true;
}

/* Overwrites the text with the record's fields in zap's order: the message first, and the error last. */
static void write_fields(char *text, json_t *record)
{
    json_t *fields = json_pack("{s:O}", "msg", json_object_get(record, "msg"));
    (void)json_object_update(fields, record);
    (void)json_object_del(fields, "level");
    (void)json_object_del(fields, "ts");
    if (json_object_del(fields, "error") == 0) {
        (void)json_object_set(fields, "error", json_object_get(record, "error"));
    }

    char *compact = json_dumps(fields, JSON_COMPACT);
    (void)snprintf(text, strlen(text) + 1, "%s", compact);
    free(compact);
    json_decref(fields);
}

/* Tools such as jq and log collectors change the spacing and the order of the keys. */
static bool read_rewritten(char *text, struct cluster_log_entry *out)
{
    json_t *record = json_loads(text, JSON_ALLOW_NUL, NULL);
    if (!record) { /* The id of a request can exceed Jansson's integers. */
        record = json_loads(text, JSON_ALLOW_NUL | JSON_DECODE_INT_AS_REAL, NULL);
    }

    const char *level = json_string_value(json_object_get(record, "level"));
    const json_t *stamp = json_object_get(record, "ts");
    bool is_entry = level && stamp && json_is_string(json_object_get(record, "msg"));
    if (is_entry) {
        if (json_is_string(stamp)) {
            (void)read_date(json_string_value(stamp), out);
        } else {
            set_seconds(out, json_number_value(stamp));
        }
        set_level(out, level);
        write_fields(text, record);
        out->message = text + strlen("{\"msg\":\"");
    }
    json_decref(record);
    return is_entry;
}

static bool read_json(char *text, struct cluster_log_entry *out)
{
    out->is_json = text[0] == '{' && (read_zap(text, out) || read_rewritten(text, out));
    return out->is_json;
}

/* The message follows the level, an optional logger and the caller. */
static bool read_console(const char *text, struct cluster_log_entry *out)
{
    const char *level = text + strcspn(text, " \t");
    const char *caller = *level == '\t' ? strstr(level, ".go:") : NULL;
    const char *message = caller ? strchr(caller, '\t') : NULL;
    if (!message || !read_date(text, out)) {
        return false;
    }
    out->message = message + 1;
    set_level(out, level + 1);
    return true;
}

/* Under systemd, only Raft's lines have a time of their own, so the journal's time prevails. */
static bool read_plain(const char *text, struct cluster_log_entry *out)
{
    bool is_raft = has_shape(text, "raft9999/99/99 99:99:99 ");
    bool has_package = has_shape(text, "9999-99-99 99:99:99.999999 ? | ");
    if (!is_raft && !has_package) {
        return false;
    }
    if (!out->has_time) {
        (void)read_date(text + (is_raft ? strlen("raft") : 0), out);
    }

    const char *rest =
        text + strlen(is_raft ? "raft2025/03/01 02:10:00 " : "2025-03-01 02:10:00.000000 W | ");
    size_t size = strcspn(rest, " ");
    out->message = size > 0 && rest[size - 1] == ':' && rest[size] == ' ' ? rest + size + 1 : rest;
    out->is_fatal = is_raft ? !sim_starts_with(rest, "INFO") && !sim_starts_with(rest, "WARN") &&
                                  !sim_starts_with(rest, "DEBUG") && !sim_starts_with(rest, "ERROR")
                            : text[strlen("2025-03-01 02:10:00.000000 ")] == 'C';
    out->is_error =
        is_raft ? sim_starts_with(rest, "ERROR") : text[strlen("2025-03-01 02:10:00.000000 ")] == 'E';
    out->is_warning =
        is_raft ? sim_starts_with(rest, "WARN") : text[strlen("2025-03-01 02:10:00.000000 ")] == 'W';
    out->is_rafts = is_raft;
    return true;
}

/* Tools such as talosctl, stern and goreman have prefixes of their own. The words that are no time name the source, without a
 * process id. */
static bool read_after_prefix(char *text, struct cluster_log_entry *out)
{
    enum { PREFIX_MAX = 160 };
    char source[PREFIX_MAX];
    size_t used = 0;
    for (char *word = text; *word != '\0' && *word != '#';) {
        size_t size = strcspn(word, " \t\"");
        if (word[size] == '"' || word + size - text >= PREFIX_MAX) {
            return false;
        }
        if (!has_shape(word, "99:99:99") && !has_shape(word, "9999?99?99") && !has_shape(word, "99 ")) {
            size_t name_size = word[0] == '[' ? size : strcspn(word, "[ \t");
            memcpy(source + used, word, name_size);
            used += name_size;
        }

        word += size + strspn(word + size, " \t");
        if (read_json(word, out) || read_console(word, out) || read_plain(word, out)) {
            set_source(out, source, used);
            return true;
        }
    }
    return false;
}

/* --- other forms --- */

/* Go's runtime and its package "flag" end a program with such a line, and then print stacks or the usage. */
static bool is_exit_of_go(const char *text)
{
    return sim_starts_with(text, "panic: ") || sim_starts_with(text, "fatal error: ") ||
           sim_starts_with(text, "flag provided but not defined: ") ||
           (sim_starts_with(text, "invalid ") && strstr(text, " value \"") && strstr(text, "\" for "));
}

/* The loggers of Kubernetes, k3s, Go and gRPC. */
static bool read_foreign(const char *text, struct cluster_log_entry *out)
{
    const char *second_word = text + strcspn(text, " ");
    if (sim_starts_with(text, "time=\"")) {
        const char *level = strstr(text, "\" level=");
        out->is_fatal = level && sim_starts_with(level, "\" level=fatal ");
        if (out->is_fatal) {
            out->message = level + strlen("\" ");
        }
        return true;
    }

    bool is_klog = has_shape(text, "?9999 99:99:99.999999 ") && strchr("IWEF", text[0]);
    return is_klog || has_shape(text, "9999/99/99 99:99:99") ||
           has_shape(second_word, " 9999/99/99 99:99:99");
}

/* API servers, k3s and etcdctl log with etcd's client library, in the same form as a server. */
static bool is_of_client(const char *text, const struct cluster_log_entry *entry)
{
    return entry->is_json &&
           (strstr(text, "\"logger\":\"etcd-client") || sim_starts_with(entry->message, "retrying of "));
}

bool cluster_log_entry_read(char *line, struct cluster_log_entry *out)
{
    *out = (struct cluster_log_entry){0};
    make_plain(line);
    char *text = unwrap_record(line + strspn(line, " \t\xef\xbb\xbf"), out);
    text = skip_stamp(skip_label(text, out), out);
    bool has_known_prefix = out->has_time || out->source[0] != '\0';
    if (read_json(text, out) || read_console(text, out) || read_plain(text, out) ||
        (!has_known_prefix && read_after_prefix(text, out))) {
        out->is_foreign = is_of_client(text, out);
        out->is_etcds = !out->is_foreign;
        return true;
    }

    out->message = text;
    out->is_fatal = is_exit_of_go(text);
    out->is_bare = !read_foreign(text, out);
    out->is_foreign = !out->is_etcds && (!out->is_bare || out->program[0] != '\0');
    return out->has_time || out->is_fatal || out->is_foreign;
}

/* --- quoting --- */

static size_t append_quoted(char *out, size_t used, size_t capacity, const char *text, bool is_json)
{
    for (; *text != '\0' && !(is_json && *text == '"') && used + 1 < capacity; text++) {
        text += is_json && *text == '\\' && text[1] != '\0';
        out[used++] = isprint((unsigned char)*text) ? *text : ' ';
    }
    out[used] = '\0';
    return used;
}

void cluster_log_quote(const struct cluster_log_entry *entry, char *out, size_t capacity)
{
    size_t used = append_quoted(out, 0, capacity, entry->message, entry->is_json);
    const char *detail = entry->is_json ? cluster_log_field(entry, "error") : NULL;
    detail = detail || !entry->is_json ? detail : cluster_log_field(entry, "took");
    if (detail) {
        used = append_quoted(out, used, capacity, ": ", false);
        used = append_quoted(out, used, capacity, detail, true);
    }

    if (used + 1 == capacity && used > strlen("...")) {
        memcpy(out + used - strlen("..."), "...", sizeof "...");
    }
    while (used > 0 && out[used - 1] == ' ') {
        out[--used] = '\0';
    }
}
