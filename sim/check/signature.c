/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/signature.h"

#include "core/base/hash.h"
#include "sim/base/encoding.h"
#include "sim/base/utf8.h"
#include "sim/check/finding/anchor.h"
#include "sim/check/finding/broken_rule.h"
#include "sim/check/finding/others.h"
#include "sim/check/finding/prose.h"
#include "sim/check/table.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BIT(name) (UINT64_C(1) << CHECK_##name)
#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

/* The size of the number, duration or hexadecimal id that `at` starts with, or 0. */
static size_t number_size(const char *at, bool starts_word)
{
    static const char *const units[] = {"ns", "us", "ms", "s", "min", "h"};
    size_t word = strspn(at, DIGITS LETTERS);
    bool is_hex = starts_word && strspn(at, DIGITS "abcdefx") == word && strcspn(at, DIGITS) < word;
    size_t size = strspn(at, DIGITS);
    if (is_hex && size < word) {
        return word;
    }
    while (size > 0 && at[size] == '.' && strspn(at + size + 1, DIGITS) > 0) {
        size += 1 + strspn(at + size + 1, DIGITS);
    }
    for (size_t i = 0; size > 0 && i < sizeof units / sizeof units[0]; i++) {
        size_t unit = strlen(units[i]);
        if (strspn(at + size, LETTERS) == unit && strncmp(at + size, units[i], unit) == 0) {
            return size + unit;
        }
    }
    return size;
}

void check_generalize(char *text, bool hides_strings)
{
    char *to = text;
    for (const char *at = text; *at != '\0';) {
        bool starts_word = to == text || !strchr(LETTERS, to[-1]);
        size_t sign = starts_word && *at == '-' && strspn(at + 1, DIGITS) > 0;
        size_t size = number_size(at + sign, starts_word);
        const char *quote = hides_strings && *at == '"' ? strchr(at + 1, '"') : NULL;
        /* A signal and its code offset are all that tells two crashes of a library apart. */
        size_t kept = strncmp(at, "+0x", 3) == 0 ? 3 : strncmp(at, "signal ", 7) == 0 ? 7 : 0;
        if (kept > 0) {
            kept += strspn(at + kept, DIGITS "abcdef");
            memmove(to, at, kept);
            to += kept;
            at += kept;
        } else if (size > 0) {
            *to++ = 'N';
            at += sign + size;
        } else if (quote) {
            *to++ = 'S';
            at = quote + 1;
        } else {
            *to++ = *at++;
        }
    }
    *to = '\0';
}

/* Appends printable text. `part` may be NULL. */
static void put_part(struct base_buffer *out, const char *before, const char *part, bool hides_numbers)
{
    if (!part) {
        return;
    }
    size_t size = strlen(part) + 1;
    char *copy = memcpy(check_resize(NULL, size, 1), part, size);
    char *printable = check_resize(NULL, size, sizeof "\\xff");
    if (hides_numbers) {
        check_generalize(copy, false);
    }
    size = check_utf8_print(printable, size * sizeof "\\xff", (const unsigned char *)copy, strlen(copy));

    uint8_t *end = base_buffer_extend(out, strlen(before) + size + 1);
    (void)snprintf((char *)end, strlen(before) + size + 1, "%s%s", before, printable);
    out->size--;
    while (out->size > 0 && out->data[out->size - 1] == ' ') { /* Lines of --known files are trimmed. */
        out->size--;
    }
    free(printable);
    free(copy);
}

/* A test's name is data, so TestIssue101 and TestIssue202 differ. */
static void put_message(struct base_buffer *out, const struct check_finding *finding)
{
    const char *name = check_finding_test_in_message(finding);
    if (!name) {
        put_part(out, ": ", finding->message, true);
        return;
    }

    size_t size = (size_t)(name - finding->message);
    char *status = memcpy(check_resize(NULL, size + 1, 1), finding->message, size);
    status[size] = '\0';
    put_part(out, ": ", status, true);
    put_part(out, " ", name, false);
    free(status);
}

/* The signature of a finding with a rule, at any length and with a terminator. A location and a frame keep their numbers,
 * because a line may be all that tells two failures apart. So does the class of an anomaly. */
static struct base_buffer whole_signature(const struct check_finding *finding)
{
    struct base_buffer out = {.allocator = &sim_memory};
    const char *slash = finding->location ? strrchr(finding->location, '/') : NULL;
    bool is_anomaly = finding->checker == CHECK_ISOLATION || finding->checker == CHECK_LOG;
    put_part(&out, "", check_info(finding->checker)->name, false);
    put_part(&out, ": ", slash ? slash + 1 : finding->location, false);
    put_part(&out, ": ", finding->subject, true);
    put_part(&out, finding->subject ? " " : ": ", finding->rule, !is_anomaly);
    put_message(&out, finding);
    if (finding->frame) {
        put_part(&out, CHECK_CRASH_FRAME, finding->frame, false);
        base_put_u8(&out, ']');
    }
    base_put_u8(&out, 0);
    return out;
}

void check_finding_line_signature(const struct check_finding *finding, char out[CHECK_SIGNATURE_MAX])
{
    enum { HEAD_BYTES = 120, TAIL_BYTES = 100 };
    if (!finding->rule) {
        assert(finding->detail);
        check_signature(finding->checker, finding->detail, out);
        return;
    }
    struct base_buffer whole = whole_signature(finding);
    const char *text = (const char *)whole.data;
    if (whole.size <= CHECK_SIGNATURE_MAX) {
        memcpy(out, text, whole.size);
    } else {
        char head[HEAD_BYTES + 1] = "";
        memcpy(head, text, sim_encoding_character_start(text, HEAD_BYTES));
        (void)snprintf(out, CHECK_SIGNATURE_MAX, "%s…%016" PRIx64 "…%.104s", head,
                       base_hash_bytes(0, base_buffer_view(&whole)),
                       text + sim_encoding_character_start(text, whole.size - TAIL_BYTES));
    }
    base_buffer_release(&whole);
}

enum { PLACED_TEXT_BYTES = 512 };

/* A shallow copy of the finding whose place has the anchor instead of the line, if there is one. */
static struct check_finding with_anchor(const struct check_finding *finding, char text[PLACED_TEXT_BYTES])
{
    struct check_finding copy = *finding;
    const char **placed = finding->rule ? &copy.location : &copy.detail;
    struct check_anchor anchor;
    if (!*placed || !check_finding_get_anchor(finding, &anchor)) {
        return copy;
    }

    const char *slash = strrchr(anchor.file, '/');
    const char *rest = finding->rule ? NULL : strstr(*placed, ": ");
    (void)snprintf(text, PLACED_TEXT_BYTES, "%s@%s%s", slash ? slash + 1 : anchor.file, anchor.text,
                   rest ? rest : "");
    *placed = text;
    return copy;
}

void check_finding_signature(const struct check_finding *finding, char out[CHECK_SIGNATURE_MAX])
{
    char text[PLACED_TEXT_BYTES];
    struct check_finding anchored = with_anchor(finding, text);
    check_finding_line_signature(&anchored, out);
}

/* Not fnmatch: signatures contain brackets and backslashes, and must match themselves. */
bool check_signature_matches(const char *pattern, const char *signature)
{
    const char *after_star = NULL;
    const char *retry = signature;
    while (*signature != '\0') {
        if (*pattern == '*') {
            after_star = ++pattern;
            retry = signature;
        } else if (*pattern == *signature) {
            pattern++;
            signature++;
        } else if (after_star) {
            pattern = after_star;
            signature = ++retry;
        } else {
            return false;
        }
    }
    return pattern[strspn(pattern, "*")] == '\0';
}

bool check_pattern_has_text(const char *pattern)
{
    for (; *pattern != '\0'; pattern++) {
        if (strchr(DIGITS LETTERS, *pattern) || (unsigned char)*pattern >= 0x80) {
            return true;
        }
    }
    return false;
}

/* A pattern matches the whole path, or what follows any slash in it. */
static bool matches_path(const char *pattern, const char *path)
{
    while (!check_signature_matches(pattern, path)) {
        path = strchr(path, '/');
        if (!path) {
            return false;
        }
        path++;
    }
    return true;
}

/* "etcd" matches every version, and "etcd 3.5" matches "etcd 3.5.30" but not "etcd 3.50.1". */
static bool matches_server(const char *pattern, const char *server)
{
    size_t size = strlen(pattern);
    return check_signature_matches(pattern, server) ||
           (strncmp(pattern, server, size) == 0 && (server[size] == ' ' || server[size] == '.'));
}

bool check_known_covers(const struct check_known *known, size_t slot, const struct check_subject *subject)
{
    const struct check_scope *scope = known->scopes ? &known->scopes[slot] : &(const struct check_scope){0};
    const char *scenario = known->scenario ? known->scenario : subject->scenario;
    const char *file = known->file ? known->file : subject->file;
    return (!scope->scenario || (scenario && check_signature_matches(scope->scenario, scenario))) &&
           (!scope->file || (file && matches_path(scope->file, file))) &&
           (!scope->server || (subject->server && matches_server(scope->server, subject->server)));
}

static bool matches_as_placed(const struct check_finding *finding, const char *pattern)
{
    char signature[CHECK_SIGNATURE_MAX];
    check_finding_line_signature(finding, signature);
    bool is_match = check_signature_matches(pattern, signature);
    if (!is_match && finding->rule) { /* A pattern may name words that the digest has replaced. */
        struct base_buffer whole = whole_signature(finding);
        is_match = check_signature_matches(pattern, (const char *)whole.data);
        base_buffer_release(&whole);
    }
    return is_match;
}

bool check_finding_matches(const struct check_finding *finding, const char *pattern)
{
    char text[PLACED_TEXT_BYTES];
    struct check_finding anchored = with_anchor(finding, text);
    return matches_as_placed(&anchored, pattern) || matches_as_placed(finding, pattern);
}

bool check_known_matches(const struct check_known *known, size_t slot, const struct check_finding *finding)
{
    if (known->scopes && known->scopes[slot].cause) {
        const char *cause = check_finding_cause_name(finding);
        if (strcmp(known->scopes[slot].cause, cause ? cause : "") != 0) {
            return false;
        }

        /* A breach that only preceded the finding says nothing about it, so the entry must name the symptom too. */
        if (check_finding_cause_is_doubtful(finding) && !check_pattern_has_text(known->patterns[slot])) {
            return false;
        }
    }

    if (finding->bug.id && strcmp(known->patterns[slot], CHECK_KNOWN_SHIPPED) == 0) {
        return true;
    }
    return check_finding_matches(finding, known->patterns[slot]);
}

bool check_known_accepts(const struct check_known *known, const struct check_finding *finding,
                         const struct check_subject *subject)
{
    for (size_t slot = 0; known && slot < known->count; slot++) {
        if (check_known_covers(known, slot, subject) && check_known_matches(known, slot, finding)) {
            return true;
        }
    }
    return false;
}

uint64_t check_consequences(enum check_judge checker)
{
    static const uint64_t timing = BIT(STEADY) | BIT(PROMPT) | BIT(STICKY) | BIT(RESTRAINT) | BIT(THRIFT);
    static const uint64_t leases = BIT(LEASE) | BIT(LOCK);
    uint64_t own = UINT64_C(1) << checker;
    if (own & timing) {
        return timing | BIT(EXPECT);
    }
    if (own & (leases | BIT(WATCH))) {
        return own | BIT(LOCK) | BIT(EXPECT);
    }
    if (own & (BIT(ISOLATION) | BIT(LOG))) {
        return BIT(EXPECT); /* They go on looking for other classes. */
    }
    if (checker == CHECK_HISTORY) {
        return own | leases | BIT(WATCH) | BIT(MONOTONE) | BIT(DURABILITY) | BIT(STORE) | BIT(REFUSAL) |
               BIT(PROGRESS) | BIT(EXPECT);
    }
    return UINT64_MAX;
}
