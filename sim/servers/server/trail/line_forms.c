/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/trail/line_forms.h"

#include "core/base/hash.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/servers/server/protocols/buffer.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Moves `*at` behind the next word without a digit. Returns false if there is none. */
static bool take_word(struct base_bytes text, size_t *at, uint32_t *hash)
{
    for (; *at < text.size; ++*at) {
        size_t start = *at;
        bool has_digit = false;
        for (;
             *at < text.size && (isalnum(text.data[*at]) || text.data[*at] == '_' || text.data[*at] >= 0x80);
             ++*at) {
            has_digit |= isdigit(text.data[*at]) != 0;
        }
        if (*at > start && !has_digit) {
            *hash = (uint32_t)base_hash_bytes(0, (struct base_bytes){text.data + start, *at - start});
            return true;
        }
    }
    return false;
}

static struct base_bytes key_of(const uint32_t *words, uint32_t count)
{
    return (struct base_bytes){(const uint8_t *)words, count * sizeof *words};
}

static void release_map(struct base_map *map)
{
    struct base_map_cursor cursor = base_map_seek(map, base_bytes_of(""));
    for (void *item; (item = base_map_next(&cursor));) {
        free(item);
    }
    base_map_release(map);
}

void server_word_set_init(struct server_word_set *set)
{
    base_map_init(&set->words, &sim_memory);
}

void server_word_set_release(struct server_word_set *set)
{
    release_map(&set->words);
}

void server_word_set_add(struct server_word_set *set, struct base_bytes text)
{
    size_t at = 0;
    uint32_t hash = 0;
    for (uint32_t count = 0; count < SERVER_FORM_WORDS_MAX && take_word(text, &at, &hash); count++) {
        if (!base_map_get(&set->words, key_of(&hash, 1))) {
            uint32_t *kept = memcpy(sim_allocate(sizeof hash), &hash, sizeof hash);
            base_map_insert(&set->words, key_of(kept, 1), kept);
        }
    }
}

void server_line_form_read(struct server_line_form *form, const char *text)
{
    static const char ellipsis[] = "…";
    const struct base_bytes bytes = base_bytes_of(text);
    size_t at = 0;
    uint32_t hash = 0;
    form->word_count = 0;
    while (form->word_count < SERVER_FORM_WORDS_MAX && take_word(bytes, &at, &hash)) {
        uint32_t slot = 0;
        while (slot < form->word_count && form->words[slot] != hash) {
            slot++;
        }
        if (slot == form->word_count) {
            form->words[form->word_count++] = hash;
        }
    }

    if (bytes.size < sizeof form->line.text) {
        memcpy(form->line.text, text, bytes.size + 1);
        return;
    }
    size_t size = sim_encoding_character_start(text, sizeof form->line.text - sizeof ellipsis);
    memcpy(form->line.text, text, size);
    memcpy(form->line.text + size, ellipsis, sizeof ellipsis);
}

void server_line_form_remove_words(struct server_line_form *form, const struct server_word_set *set)
{
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < form->word_count; slot++) {
        if (!base_map_get(&set->words, key_of(&form->words[slot], 1))) {
            form->words[count++] = form->words[slot];
        }
    }
    form->word_count = count;
}

void server_line_forms_init(struct server_line_forms *forms, uint64_t from_ns)
{
    base_map_init(&forms->forms, &sim_memory);
    forms->from_ns = from_ns;
}

void server_line_forms_release(struct server_line_forms *forms)
{
    release_map(&forms->forms);
}

struct server_line_form *server_line_forms_find(const struct server_line_forms *forms,
                                                const struct server_line_form *like)
{
    return base_map_get(&forms->forms, key_of(like->words, like->word_count));
}

static void join(struct sim_unusual_line *known, const struct sim_unusual_line *line, uint64_t from_ns)
{
    bool is_better_quote = line->time_ns >= from_ns && line->event < known->event;
    if (known->time_ns < from_ns) {
        is_better_quote = line->event > known->event;
    }
    if (is_better_quote) {
        memcpy(known->text, line->text, sizeof known->text);
        known->time_ns = line->time_ns;
        known->event = line->event;
        known->member = line->member;
    }

    known->count += line->count;
    known->members |= line->members;
    if (line->first_ns < known->first_ns) {
        known->first_ns = line->first_ns;
    }
    if (line->last_ns > known->last_ns) {
        known->last_ns = line->last_ns;
    }
    assert(known->first_ns <= known->time_ns && known->time_ns <= known->last_ns);
}

void server_line_forms_add(struct server_line_forms *forms, const struct server_line_form *form)
{
    struct server_line_form *known = server_line_forms_find(forms, form);
    if (known) {
        join(&known->line, &form->line, forms->from_ns);
    } else if (form->word_count > 0 && forms->forms.count < SERVER_FORMS_MAX) {
        known = memcpy(sim_allocate(sizeof *form), form, sizeof *form);
        base_map_insert(&forms->forms, key_of(known->words, known->word_count), known);
    }
}
