/* No list has every client's words, and a success that is read as a failure goes unchecked. Failures must therefore
 * be recognised too. Whatever is in neither list is unclear, and the caller decides whether that matters. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/error_field.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { LETTERS_MAX = 200 };

/* Keeps the letters and digits, in lower case. */
static void normalise(struct base_bytes text, char out[LETTERS_MAX + 1])
{
    size_t size = 0;
    for (size_t at = 0; at < text.size && size < LETTERS_MAX; at++) {
        if (isalnum(text.data[at]) || text.data[at] > 0x7f) {
            out[size++] = (char)tolower(text.data[at]);
        }
    }
    out[size] = '\0';
}

/* Is the text a word for success, amid qualifiers as in "codes.OK", "ERROR_SUCCESS" or "code = OK desc = "? */
static bool is_success(const char *text, bool has_word)
{
    static const char *const words[] = {"ok",        "false",    "0",   "200",         "success",
                                        "succeeded", "none",     "nil", "null",        "noerror",
                                        "noerr",     "noerrors", "0x0", "failedfalse", NULL};
    static const char *const qualifiers[] = {"err",  "error", "code", "codes",   "status", "result",
                                             "grpc", "rpc",   "http", "message", "desc",   NULL};
    if (text[0] == '\0') {
        return has_word;
    }
    for (const char *const *word = words; *word; word++) {
        size_t size = strlen(*word);
        if (strncmp(text, *word, size) != 0) {
            continue;
        }
        bool splits_number = strcmp(*word, "200") == 0 && isdigit((unsigned char)text[size]);
        if (!splits_number && is_success(text + size, true)) {
            return true;
        }
    }
    for (const char *const *word = qualifiers; *word; word++) {
        if (strncmp(text, *word, strlen(*word)) == 0 && is_success(text + strlen(*word), has_word)) {
            return true;
        }
    }
    return false;
}

static bool is_failure(const char *text)
{
    static const char *const stems[] = {"timeout",  "timedout",    "deadline", "unavailable", "leader",
                                        "quorum",   "refused",     "reset",    "closed",      "eof",
                                        "cancel",   "abort",       "failed",   "denied",      "unknown",
                                        "maybe",    "connect",     "wrong",    "lost",        "crash",
                                        "internal", "unreachable", "busy",     "invalid",     "reject",
                                        "broken",   NULL};
    for (const char *const *stem = stems; *stem; stem++) {
        if (strstr(text, *stem)) {
            return true;
        }
    }
    char *end = NULL;
    long code = strtol(text, &end, 10);
    bool is_code = end != text && (code < 200 || code >= 400);
    return is_code || strcmp(text, "true") == 0 || strcmp(text, "error") == 0 || strcmp(text, "fail") == 0;
}

enum check_error_meaning check_error_field_meaning(const struct check_datum *datum)
{
    if (!datum || datum->kind == CHECK_DATUM_NIL || datum->text.size == 0 ||
        (datum->kind == CHECK_DATUM_LIST && datum->count == 0)) {
        return CHECK_ERROR_NONE;
    }
    if (datum->kind == CHECK_DATUM_MAP && datum->count == 0) {
        return CHECK_ERROR_FAILURE; /* That is how Go writes most of its errors. */
    }
    char text[LETTERS_MAX + 1] = "";
    normalise(datum->text, text);
    char *end = NULL;
    long code = strtol(text, &end, strncmp(text, "0x", 2) == 0 ? 16 : 10);
    bool is_number = end != text && *end == '\0';
    if (is_number ? code == 0 || code == 200 : is_success(text, false)) {
        return CHECK_ERROR_NONE;
    }
    return is_failure(text) ? CHECK_ERROR_FAILURE : CHECK_ERROR_UNCLEAR;
}
