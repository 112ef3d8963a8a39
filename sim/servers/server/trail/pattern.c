/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/trail/pattern.h"

#include "sim/base/base64.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <ctype.h>
#include <string.h>

enum { DISTINCTIVE_BYTES = 3, LONG_BYTES = 6 };

static const char base64[] = SIM_BASE64_DIGITS;

static bool is_alphanumeric(uint8_t byte)
{
    return isdigit(byte) || (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z');
}

/* Adds the digits of `width` bits each that lie in the value, from its bit `first` up to bit `end`. Zeros pad the value. */
static void add_digits(struct server_pattern *pattern, const char *digits, size_t width, size_t first,
                       size_t end)
{
    assert(pattern->form_count < SERVER_PATTERN_FORMS_MAX);
    const struct server_form *value = &pattern->forms[0];
    struct server_form *form = &pattern->forms[pattern->form_count++];

    for (; first + width <= end; first += width) {
        unsigned digit = 0;
        for (size_t bit = first; bit < first + width; bit++) {
            digit = 2 * digit + (((unsigned)value->bytes[bit / 8] >> (7 - bit % 8)) & 1);
        }
        form->bytes[form->size++] = (uint8_t)digits[digit];
    }
}

void server_pattern_init(struct server_pattern *pattern, struct base_bytes value)
{
    *pattern = (struct server_pattern){.is_number = true};
    if (value.size == 0) {
        return;
    }
    if (value.size > SERVER_PATTERN_VALUE_BYTES) {
        value.size = SERVER_PATTERN_VALUE_BYTES;
    }

    memcpy(pattern->forms[0].bytes, value.data, value.size);
    pattern->forms[pattern->form_count++].size = value.size;
    for (size_t at = 0; at < value.size; at++) {
        pattern->is_number &= isdigit(value.data[at]) != 0;
    }

    size_t bits = 8 * value.size;
    if (value.size >= LONG_BYTES) { /* Within a longer text, base64 has three alignments. */
        add_digits(pattern, "0123456789abcdef", 4, 0, bits);
        for (size_t first = 0; first < 6; first += 2) {
            add_digits(pattern, base64, 6, first, bits + 5);
            pattern->forms[pattern->form_count - 1].open_bits = (uint8_t)((6 - (bits - first) % 6) % 6);
        }
    } else if (value.size >= DISTINCTIVE_BYTES) {
        add_digits(pattern, base64, 6, 0, bits + 5);
    }
}

bool server_form_matches(const struct server_form *form, const uint8_t *bytes)
{
    if (form->open_bits == 0) {
        return memcmp(form->bytes, bytes, form->size) == 0;
    }

    size_t last = form->size - 1;
    const char *own = memchr(base64, form->bytes[last], sizeof base64 - 1);
    const char *found = memchr(base64, bytes[last], sizeof base64 - 1);
    assert(own);
    return found && found >= own && found - own < 1 << form->open_bits &&
           memcmp(form->bytes, bytes, last) == 0;
}

bool server_pattern_is_distinctive(const struct server_pattern *pattern)
{
    if (pattern->is_number) {
        return pattern->forms[0].size >= LONG_BYTES;
    }
    return pattern->forms[0].size >= DISTINCTIVE_BYTES;
}

/* Half of all random bytes have their highest bit set. Negative numbers are common in plain data too. */
static bool has_random_context(struct base_bytes bytes, size_t start, size_t end)
{
    size_t count = 0;
    size_t high_count = 0;
    for (size_t distance = 1; distance <= SERVER_PATTERN_CONTEXT_BYTES; distance++) {
        const size_t places[] = {start - distance, end + distance - 1};
        for (size_t side = 0; side < 2; side++) {
            if (places[side] < bytes.size) {
                count++;
                high_count += bytes.data[places[side]] >= 0x80 && bytes.data[places[side]] != 0xff;
            }
        }
    }
    return high_count > 4 && 5 * high_count > count;
}

static bool is_inside_word(struct base_bytes bytes, size_t start, size_t end)
{
    return (start > 0 && is_alphanumeric(bytes.data[start - 1])) ||
           (end < bytes.size && is_alphanumeric(bytes.data[end]));
}

/* Timestamps and ids contain numbers by chance. A few more digits may be the end of the key, or a binary field. */
static bool is_inside_long_number(struct base_bytes bytes, size_t start, size_t end)
{
    size_t count = 0;
    for (; count < LONG_BYTES && start > 0 && isdigit(bytes.data[start - 1]); start--) {
        count++;
    }
    for (; count < LONG_BYTES && end < bytes.size && isdigit(bytes.data[end]); end++) {
        count++;
    }
    return count == LONG_BYTES;
}

/* Binary formats put a length before a value, in either byte order, and checksums or ids around it. */
static bool follows_its_length(struct base_bytes bytes, size_t start, size_t end)
{
    return (start >= 1 && bytes.data[start - 1] == end - start) ||
           (start >= 4 && base_load_u32(bytes.data + start - 4) == end - start);
}

static bool is_credible(const struct server_pattern *pattern, struct base_bytes bytes, size_t start,
                        size_t end)
{
    size_t value_size = pattern->forms[0].size;
    if (follows_its_length(bytes, start, end)) {
        return true;
    }
    if (value_size < LONG_BYTES) {
        return !is_inside_word(bytes, start, end) && !has_random_context(bytes, start, end);
    }

    bool is_whole_number =
        pattern->is_number && end - start == value_size && value_size < SERVER_PATTERN_VALUE_BYTES;
    return !is_whole_number || !is_inside_long_number(bytes, start, end);
}

struct server_match server_pattern_find(const struct server_pattern *pattern, struct base_bytes bytes,
                                        size_t after)
{
    struct server_match first = {.end = bytes.size};
    for (const struct server_form *form = pattern->forms; form < pattern->forms + pattern->form_count;
         form++) {
        size_t start = 0;
        if (after >= form->size) {
            start = after - form->size + 1;
        }

        for (; start + form->size <= first.end; start++) {
            size_t open_size = form->open_bits > 0;
            const uint8_t *found = memmem(bytes.data + start, first.end - start - open_size, form->bytes,
                                          form->size - open_size);
            if (!found) {
                break;
            }
            start = (size_t)(found - bytes.data);
            if (server_form_matches(form, found) && is_credible(pattern, bytes, start, start + form->size)) {
                first = (struct server_match){form, start + form->size};
            }
        }
    }
    return first;
}

/* --- the index. Values often share their start, so each form is filed under its last fixed bytes. --- */

enum { BUCKET_BITS = 14 };

struct indexed_form {
    const struct server_form *form;
    const struct indexed_form *next; /* In the same bucket. */
    uint32_t slot;
};

struct server_pattern_index {
    const struct server_pattern *patterns;
    uint32_t count;
    const struct indexed_form *buckets[1 << BUCKET_BITS];
    struct indexed_form forms[];
};

static size_t fixed_size(const struct server_form *form)
{
    return form->size - (form->open_bits > 0);
}

/* `end` follows at least DISTINCTIVE_BYTES. */
static uint32_t bucket_before(const uint8_t *end)
{
    uint32_t tail = (uint32_t)end[-3] << 16 | (uint32_t)end[-2] << 8 | end[-1];
    return tail * UINT32_C(0x9e3779b1) >> (32 - BUCKET_BITS);
}

struct server_pattern_index *server_pattern_index_new(const struct server_pattern *patterns, uint32_t count)
{
    struct server_pattern_index *index =
        sim_allocate(sizeof *index + (size_t)count * SERVER_PATTERN_FORMS_MAX * sizeof index->forms[0]);
    index->patterns = patterns;
    index->count = count;

    struct indexed_form *item = index->forms;
    for (uint32_t slot = 0; slot < count; slot++) {
        for (uint32_t variant = 0; variant < patterns[slot].form_count; variant++) {
            const struct server_form *form = &patterns[slot].forms[variant];
            assert(fixed_size(form) >= DISTINCTIVE_BYTES);
            uint32_t bucket = bucket_before(form->bytes + fixed_size(form));
            *item = (struct indexed_form){form, index->buckets[bucket], slot};
            index->buckets[bucket] = item++;
        }
    }
    return index;
}

static bool has_form_at(const struct server_pattern *pattern, const struct server_form *form,
                        struct base_bytes bytes, size_t fixed_end)
{
    if (fixed_end < fixed_size(form)) {
        return false;
    }

    size_t start = fixed_end - fixed_size(form);
    return start + form->size <= bytes.size && server_form_matches(form, bytes.data + start) &&
           is_credible(pattern, bytes, start, start + form->size);
}

uint32_t server_pattern_index_find(const struct server_pattern_index *index, struct base_bytes bytes,
                                   uint32_t first)
{
    uint32_t lowest = index->count;
    for (size_t end = DISTINCTIVE_BYTES; end <= bytes.size && first < lowest; end++) {
        const struct indexed_form *item = index->buckets[bucket_before(bytes.data + end)];
        for (; item; item = item->next) {
            bool would_count = item->slot >= first && item->slot < lowest;
            if (would_count && has_form_at(&index->patterns[item->slot], item->form, bytes, end)) {
                lowest = item->slot;
            }
        }
    }
    return lowest;
}
