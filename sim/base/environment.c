/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/environment.h"

#include "core/base/sha256.h"
#include "sim/base/base64.h"
#include "sim/base/memory.h"
#include "sim/base/spelling.h"

#include <assert.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    PIN_DIGITS = 12,
    LONG_BYTES_MIN = 6,
    ELIDED_BYTES_MIN = 4, /* The start of a value counts from this size on before an ellipsis, */
    CUT_BYTES_MIN = 10,   /* from this size on where a message may have cut it silently, */
    START_BYTES_MIN = 32  /* and from this size on anywhere. */
};

/* A value, or one of its encodings, such as base64. A text may spell each of its bytes in several ways. */
struct form {
    char *replacement;
    char *text;
    size_t size;
};

static struct form *forms;
static uint32_t form_count, form_capacity;

/* --- pins --- */

bool sim_setting_is_pin(const char *setting)
{
    const char *mark = strrchr(setting, '@');
    return mark && mark > setting && !strchr(setting, '=') && strlen(mark + 1) == PIN_DIGITS &&
           strspn(mark + 1, "0123456789abcdef") == PIN_DIGITS;
}

size_t sim_setting_name_size(const char *setting)
{
    return sim_setting_is_pin(setting) ? strlen(setting) - PIN_DIGITS - 1 : strcspn(setting, "=");
}

char *sim_setting_pin(const char *setting)
{
    size_t size = strcspn(setting, "=");
    char *pin = memcpy(sim_allocate(size + PIN_DIGITS + 2), setting, size);
    if (setting[size] == '=') {
        struct base_sha256 sha;
        uint8_t digest[BASE_SHA256_SIZE];
        base_sha256_init(&sha);
        base_sha256_put(&sha, base_bytes_of(setting));
        base_sha256_end(&sha, digest);
        pin[size] = '@';
        for (size_t i = 0; i < PIN_DIGITS / 2; i++) {
            (void)snprintf(pin + size + 1 + 2 * i, 3, "%02x", digest[i]);
        }
    }
    return pin;
}

/* --- the list --- */

static void add_form(const char *name, const char *text, size_t size)
{
    assert(size > 0);
    size_t capacity = strlen(name) + sizeof "${}";
    struct form form = {sim_allocate(capacity), memcpy(sim_allocate(size + 1), text, size), size};
    (void)snprintf(form.replacement, capacity, "${%s}", name);
    /* Each pod and each reading of a manifest adds the same secrets, and filtering tries every form. */
    for (uint32_t i = 0; i < form_count; i++) {
        if (strcmp(forms[i].text, form.text) == 0 && strcmp(forms[i].replacement, form.replacement) == 0) {
            free(form.replacement);
            free(form.text);
            return;
        }
    }
    forms = sim_grow(forms, &form_capacity, form_count + 1, sizeof *forms);
    forms[form_count++] = form;
}

/* Output arrives line by line, so each line of a value counts alone. */
static void add_lines(const char *name, const char *value)
{
    static const char separators[] = "\r\n\t";
    while (*(value += strspn(value, separators)) != '\0') {
        size_t size = strcspn(value, separators);
        add_form(name, value, size);
        value += size;
    }
}

static void add_hexadecimal(const char *name, struct base_bytes value, bool is_upper)
{
    char *text = sim_allocate(2 * value.size + 1);
    for (size_t i = 0; i < value.size; i++) {
        (void)snprintf(text + 2 * i, 3, is_upper ? "%02X" : "%02x", value.data[i]);
    }
    add_form(name, text, 2 * value.size);
    free(text);
}

/* `offset` other bytes precede the value, as in Basic authentication. Digits that also depend on them are left out. */
static void add_base64(const char *name, struct base_bytes value, size_t offset)
{
    enum { COLUMNS = 76 }; /* The program base64 starts a new line there. */
    size_t size = offset + value.size;
    uint8_t *bytes = sim_allocate(size);
    memcpy(bytes + offset, value.data, value.size);
    char *text = sim_allocate(SIM_BASE64_SIZE(size) + 1);
    sim_base64_encode((struct base_bytes){bytes, size}, text);

    size_t first = (8 * offset + 5) / 6;
    size_t end = 8 * size / 6;
    add_form(name, text + first, end - first);
    if (offset == 0) {
        add_form(name, text, SIM_BASE64_SIZE(size));
        add_form(name, text, strcspn(text, "="));
        for (size_t start = COLUMNS; start < end; start += COLUMNS) {
            add_form(name, text + start, end - start < COLUMNS ? end - start : COLUMNS);
        }
    }
    free(text);
    free(bytes);
}

void sim_environment_add(const char *name, struct base_bytes value)
{
    char *text = sim_allocate(value.size + 1);
    if (value.size > 0) {
        memcpy(text, value.data, value.size);
    }
    for (size_t start = 0; start < value.size; start += strlen(text + start) + 1) {
        add_lines(name, text + start);
    }
    free(text);

    if (value.size >= LONG_BYTES_MIN) {
        add_hexadecimal(name, value, false);
        add_hexadecimal(name, value, true);
        for (size_t offset = 0; offset < 3; offset++) {
            add_base64(name, value, offset);
        }
    }
}

bool sim_environment_is_used(void)
{
    return form_count > 0;
}

/* --- filtering --- */

static size_t common_size(struct base_bytes text, size_t at, const char *wanted)
{
    size_t size = 0;
    while (wanted[size] != '\0' && at + size < text.size && text.data[at + size] == (uint8_t)wanted[size]) {
        size++;
    }
    return size;
}

static bool is_at(struct base_bytes text, size_t at, const char *wanted)
{
    return wanted[common_size(text, at, wanted)] == '\0';
}

/* How many bytes from `at` on the form replaces. Its own replacement counts, so that filtering twice changes nothing. */
static size_t match_size(const struct form *form, struct base_bytes text, size_t at, enum sim_hiding hiding)
{
    if (is_at(text, at, form->replacement)) {
        return strlen(form->replacement);
    }

    const struct sim_spelled spelled =
        sim_spelling_match((struct base_bytes){text.data + at, text.size - at},
                           (struct base_bytes){(const uint8_t *)form->text, form->size});
    size_t end = at + spelled.text_size;
    if (spelled.value_size < form->size) {
        size_t cut =
            end + sim_spelling_unfinished_size((struct base_bytes){text.data + end, text.size - end});
        bool is_elided =
            is_at(text, cut, "…") || is_at(text, cut, "...") || (hiding == SIM_HIDE_HEAD && cut == text.size);
        if (is_elided && spelled.value_size >= ELIDED_BYTES_MIN) {
            return spelled.text_size;
        }
        bool is_cut = cut == text.size || is_at(text, cut, "\"");
        return spelled.value_size >= (is_cut ? CUT_BYTES_MIN : START_BYTES_MIN) ? spelled.text_size : 0;
    }
    bool is_word = (at == 0 || !isalnum(text.data[at - 1])) && (end == text.size || !isalnum(text.data[end]));
    return form->size >= LONG_BYTES_MIN || (hiding == SIM_HIDE_ALL && is_word) ? spelled.text_size : 0;
}

/* The longest match wins, and then the first name, so the order of the list does not matter. */
static const struct form *find_form(struct base_bytes text, size_t at, enum sim_hiding hiding, size_t *size)
{
    const struct form *best = NULL;
    *size = 0;
    for (uint32_t slot = 0; slot < form_count; slot++) {
        const struct form *form = &forms[slot];
        uint8_t first = text.data[at];
        if (first != '$' && first != (uint8_t)form->text[0] && !sim_spelling_is_escape(first)) {
            continue;
        }
        size_t found = match_size(form, text, at, hiding);
        if (found > *size || (best && found == *size && strcmp(form->replacement, best->replacement) < 0)) {
            best = form;
            *size = found;
        }
    }
    return best;
}

struct output {
    char *text;
    uint32_t size, capacity;
};

static void put(struct output *out, const void *bytes, size_t size)
{
    out->text = sim_grow(out->text, &out->capacity, out->size + (uint32_t)size + 1, 1);
    memcpy(out->text + out->size, bytes, size);
    out->size += (uint32_t)size;
    out->text[out->size] = '\0';
}

char *sim_environment_hide(struct base_bytes *text, enum sim_hiding hiding)
{
    struct output out = {0};
    size_t copied = 0;
    for (size_t at = 0; form_count > 0 && at < text->size;) {
        size_t size = 0;
        const struct form *form = find_form(*text, at, hiding, &size);
        if (form) {
            put(&out, text->data + copied, at - copied);
            put(&out, form->replacement, strlen(form->replacement));
            at += size;
            copied = at;
        } else {
            at++;
        }
    }
    if (out.text) {
        put(&out, text->data + copied, text->size - copied);
        *text = (struct base_bytes){(const uint8_t *)out.text, out.size};
    }
    return out.text;
}

void sim_environment_hide_in(char *text, size_t capacity, enum sim_hiding hiding)
{
    struct base_bytes bytes = base_bytes_of(text);
    char *hidden = sim_environment_hide(&bytes, hiding);
    if (hidden) {
        (void)snprintf(text, capacity, "%s", hidden);
        free(hidden);
    }
}
