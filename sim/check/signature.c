/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/signature.h"

#include "sim/check/utf8.h"

#include <stdio.h>
#include <string.h>

#define BIT(name) (UINT64_C(1) << CHECK_##name)
#define DIGITS "0123456789"
#define LETTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

static void cut_at(char *text, const char *mark)
{
    char *at = strstr(text, mark);
    if (at) {
        *at = '\0';
    }
}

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

/* Replaces each number with N, and optionally each quoted string with S. */
static void generalize(char *text, bool hides_strings)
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

/* Keeps the file's name and the line: two `expect(ok)` differ in nothing else. */
static const char *expectation(char *text)
{
    char *rest = strstr(text, ": ");
    const char *name = text;
    rest = rest ? rest : text;
    for (const char *at = text; at < rest; at++) {
        name = *at == '/' ? at + 1 : name;
    }
    cut_at(rest, " (found ");
    cut_at(rest, "; ");
    cut_at(rest + (*rest != '\0'), ": found ");
    generalize(rest, false);
    return name;
}

static const char *symptom(enum check_judge checker, char *text)
{
    cut_at(text, "; note: ");
    if (checker == CHECK_EXPECT) {
        return expectation(text);
    }
    if (checker == CHECK_ISOLATION || checker == CHECK_LOG) {
        cut_at(text, ": "); /* The anomaly class keeps its digits. */
        return text;
    }
    /* The system's own message tells crashes apart. Other checkers start with a label. */
    bool is_crash = checker == CHECK_ASSERTION || checker == CHECK_SURVIVAL || checker == CHECK_ADAPTER;
    char *excuse = checker == CHECK_SURVIVAL ? strstr(text, ", although ") : NULL;
    char *reason = excuse ? strstr(excuse, ": ") : NULL;
    text = reason ? reason + 2 : text;
    generalize(text, !is_crash);
    if (!is_crash) {
        cut_at(text, ": ");
    }
    return text;
}

static size_t append(char out[CHECK_SIGNATURE_MAX], size_t size, size_t room, const char *text)
{
    size += check_utf8_print(out + size, room - size, (const unsigned char *)text, strlen(text));
    while (out[size - 1] == ' ') {
        out[--size] = '\0';
    }
    return size;
}

void check_signature(enum check_judge checker, const char *sentence, char out[CHECK_SIGNATURE_MAX])
{
    char text[512];
    char frame[CHECK_SIGNATURE_MAX / 2] = "";
    (void)snprintf(text, sizeof text, "%s", sentence);
    cut_at(text, "; note: ");
    /* A frame keeps its numbers, because a line may be all that tells two crashes apart. */
    char *at = checker == CHECK_ASSERTION ? strstr(text, CHECK_CRASH_FRAME) : NULL;
    if (at) {
        (void)snprintf(frame, sizeof frame, "%.*s", (int)sizeof frame - 1, at);
        *at = '\0';
    }
    size_t size = (size_t)snprintf(out, CHECK_SIGNATURE_MAX, "%s: ", check_info(checker)->name);
    size = append(out, size, CHECK_SIGNATURE_MAX - strlen(frame), symptom(checker, text));
    (void)append(out, size, CHECK_SIGNATURE_MAX, frame);
}

/* Version 0.2.0 described a crash by its exit alone, and its known-findings files must keep their meaning. */
static void released_signature(const struct check_violation *violation, char out[CHECK_SIGNATURE_MAX])
{
    char text[sizeof violation->sentence];
    (void)snprintf(text, sizeof text, "%s", violation->sentence);
    char *message = violation->judge == CHECK_ASSERTION ? strstr(text, CHECK_CRASH_MESSAGE) : NULL;
    const char *note = message ? strstr(message, CHECK_CRASH_EXIT) : NULL;
    if (note) {
        note += strlen(CHECK_CRASH_EXIT);
        memmove(message + strlen(CHECK_CRASH_MESSAGE), note, strlen(note) + 1);
    } else if (message) {
        cut_at(message, CHECK_CRASH_FRAME);
    }
    check_signature(violation->judge, text, out);
}

/* Version 0.3.0 described a signal by its frame alone, and took a panic's frame from the handler that raised it
 * again. For an exit status, it agreed with 0.2.0. */
static void signature_of_0_3(const struct check_violation *violation, char out[CHECK_SIGNATURE_MAX])
{
    char text[sizeof violation->sentence];
    const char *sentence = violation->sentence;
    const char *message = violation->judge == CHECK_ASSERTION ? strstr(sentence, CHECK_CRASH_MESSAGE) : NULL;
    const char *handler = message ? strstr(message, CHECK_CRASH_HANDLER) : NULL;
    const char *frame = message ? strstr(message, CHECK_CRASH_FRAME) : NULL;
    const char *note = message ? strstr(message, CHECK_CRASH_EXIT) : NULL;
    const char *error = note ? strstr(message, CHECK_CRASH_AFTER) : NULL;
    (void)snprintf(text, sizeof text, "%s", sentence);
    if (handler && frame) {
        handler += strlen(CHECK_CRASH_HANDLER);
        (void)snprintf(text + (frame - sentence), sizeof text - (size_t)(frame - sentence),
                       CHECK_CRASH_FRAME "%.*s]", (int)strcspn(handler, ";"), handler);
    } else if (error && error < note && strncmp(message + strlen(CHECK_CRASH_MESSAGE), "signal ", 7) == 0) {
        const char *rest = frame && frame > error && frame < note ? frame : note;
        memcpy(text + (error - sentence), rest, strlen(rest) + 1);
    }
    check_signature(violation->judge, text, out);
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

bool check_known_matches(const struct check_known *known, size_t slot,
                         const struct check_violation *violation)
{
    char signature[CHECK_SIGNATURE_MAX];
    char released[CHECK_SIGNATURE_MAX];
    char of_0_3[CHECK_SIGNATURE_MAX];
    check_signature(violation->judge, violation->sentence, signature);
    released_signature(violation, released);
    signature_of_0_3(violation, of_0_3);
    return check_signature_matches(known->patterns[slot], signature) ||
           check_signature_matches(known->patterns[slot], released) ||
           check_signature_matches(known->patterns[slot], of_0_3);
}

bool check_known_accepts(const struct check_known *known, const struct check_violation *violation,
                         const struct check_subject *subject)
{
    for (size_t slot = 0; known && slot < known->count; slot++) {
        if (check_known_covers(known, slot, subject) && check_known_matches(known, slot, violation)) {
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
