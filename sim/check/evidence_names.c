/* Turns evidence into its stored name and back, by the templates of evidence.def.
 *
 * A field ends where the template's next text first occurs, and the last field extends to the end of the name. A name
 * can fit two rows, as "used point: on/a.lua:3" does. It then belongs to the row whose own text explains it earlier,
 * so the order of the rows does not matter. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/check/evidence.h"

#include "sim/check/verdict.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum field { SUBJECT, PLACE, DETAIL, FIELD_COUNT };

static const struct check_evidence_row rows[CHECK_EVIDENCE_KIND_COUNT] = {
    [CHECK_EVIDENCE_OTHER] = {.stored_name = "{subject:319}"},
#define EVIDENCE(id, ...) [CHECK_EVIDENCE_##id] = {.stored_name = __VA_ARGS__},
#include "sim/check/evidence.def"
};

const struct check_evidence_row *check_evidence_row(enum check_evidence_kind kind)
{
    assert(kind < CHECK_EVIDENCE_KIND_COUNT);
    return &rows[kind];
}

/* --- templates --- */

/* A template's literal text, and the field after it. */
struct piece {
    const char *text;
    size_t size;
    enum field field; /* FIELD_COUNT at the end of the template. */
    size_t field_bytes_max;
    const char *rest;
};

static struct piece first_piece(const char *layout)
{
    static const char *const openings[FIELD_COUNT] = {"{subject", "{place", "{detail"};
    for (const char *brace = strchr(layout, '{'); brace; brace = strchr(brace + 1, '{')) {
        for (enum field field = 0; field < FIELD_COUNT; field++) {
            if (strncmp(brace, openings[field], strlen(openings[field])) != 0) {
                continue;
            }

            const char *width = brace + strlen(openings[field]);
            struct piece piece = {layout, (size_t)(brace - layout), field, CHECK_EVIDENCE_FIELD_MAX,
                                  width + strcspn(width, "}") + 1};
            if (*width == ':') {
                piece.field_bytes_max = strtoul(width + 1, NULL, 10);
            }
            return piece;
        }
    }
    return (struct piece){.text = layout, .size = strlen(layout), .field = FIELD_COUNT};
}

/* Appends at most `size_max` bytes, as far as they fit. Returns how many it appended. */
static size_t append(char *out, size_t capacity, const char *text, size_t size_max)
{
    size_t used = strlen(out);
    size_t size = strnlen(text, size_max);
    if (size >= capacity - used) {
        size = capacity - used - 1;
    }

    memcpy(out + used, text, size);
    out[used + size] = '\0';
    return size;
}

/* Returns false if anything was cut. */
static bool fill(const char *layout, const struct check_evidence *evidence, char *out, size_t capacity)
{
    const char *const values[FIELD_COUNT] = {evidence->subject, evidence->place, evidence->detail};
    bool is_whole = true;
    out[0] = '\0';

    for (struct piece piece = first_piece(layout);; piece = first_piece(piece.rest)) {
        is_whole &= append(out, capacity, piece.text, piece.size) == piece.size;
        if (piece.field == FIELD_COUNT) {
            return is_whole;
        }

        const char *value = values[piece.field];
        assert(value);
        is_whole &= append(out, capacity, value, piece.field_bytes_max) == strlen(value);
    }
}

const char *check_evidence_sentence(const struct check_evidence *evidence, char *out, size_t capacity)
{
    const char *sentence = check_evidence_row(evidence->kind)->sentence;
    assert(sentence);
    (void)fill(sentence, evidence, out, capacity);
    return out;
}

bool check_evidence_encode(struct check_evidence evidence, struct check_limit *out)
{
    *out = (struct check_limit){.kind = CHECK_LIMIT_TALLY, .count = evidence.count};
    return fill(check_evidence_row(evidence.kind)->stored_name, &evidence, out->text, sizeof out->text);
}

/* --- decoding --- */

/* Offsets into a name. */
struct span {
    size_t start;
    size_t end;
};

struct match {
    struct span fields[FIELD_COUNT]; /* A field that the template lacks is empty, at the end of the name. */
    struct span first;               /* The field that comes first in the name. */
};

/* Where the text of `next` follows a field that starts at `at`, or NULL. */
static const char *end_of_field(const char *at, struct piece next)
{
    size_t left = strlen(at);
    if (next.field != FIELD_COUNT) {
        assert(next.size > 0); /* Two fields need a text between them. */
        return memmem(at, left, next.text, next.size);
    }

    if (left < next.size || memcmp(at + left - next.size, next.text, next.size) != 0) {
        return NULL;
    }
    return at + left - next.size;
}

static bool matches(const char *layout, const char *name, struct match *out)
{
    struct piece piece = first_piece(layout);
    if (strncmp(name, piece.text, piece.size) != 0) {
        return false;
    }

    const struct span absent = {strlen(name), strlen(name)};
    *out = (struct match){{absent, absent, absent}, absent};
    const char *at = name + piece.size;
    while (piece.field != FIELD_COUNT) {
        struct piece next = first_piece(piece.rest);
        const char *end = end_of_field(at, next);
        if (!end) {
            return false;
        }

        out->fields[piece.field] = (struct span){(size_t)(at - name), (size_t)(end - name)};
        if (piece.text == layout) {
            out->first = out->fields[piece.field];
        }
        at = end + next.size;
        piece = next;
    }
    return *at == '\0';
}

static bool is_closer(const struct match *one, const struct match *other)
{
    if (one->first.start != other->first.start) {
        return one->first.start > other->first.start;
    }
    return one->first.end < other->first.end;
}

bool check_evidence_may_be(const struct check_limit *stored, enum check_evidence_kind kind)
{
    const char *layout = check_evidence_row(kind)->stored_name;
    return stored->kind == CHECK_LIMIT_TALLY && strncmp(stored->text, layout, strcspn(layout, "{")) == 0;
}

struct check_evidence check_evidence_decode(const struct check_limit *stored,
                                            char texts[CHECK_LIMIT_TEXT_MAX])
{
    assert(stored->kind == CHECK_LIMIT_TALLY);
    struct check_evidence evidence = {.kind = CHECK_EVIDENCE_OTHER, .count = stored->count};
    struct match best = {0};
    (void)matches(rows[CHECK_EVIDENCE_OTHER].stored_name, stored->text, &best);

    for (enum check_evidence_kind kind = CHECK_EVIDENCE_OTHER + 1; kind < CHECK_EVIDENCE_KIND_COUNT; kind++) {
        const char *layout = rows[kind].stored_name;
        struct match match;
        if (layout[0] == stored->text[0] && matches(layout, stored->text, &match) &&
            is_closer(&match, &best)) {
            evidence.kind = kind;
            best = match;
        }
    }

    memcpy(texts, stored->text, CHECK_LIMIT_TEXT_MAX);
    for (enum field field = 0; field < FIELD_COUNT; field++) {
        texts[best.fields[field].end] = '\0';
    }
    evidence.subject = texts + best.fields[SUBJECT].start;
    evidence.place = texts + best.fields[PLACE].start;
    evidence.detail = texts + best.fields[DETAIL].start;
    return evidence;
}
