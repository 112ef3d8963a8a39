/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/note.h"

#include <stdio.h>
#include <string.h>

#define NOTE "; note: "
#define MATCHED NOTE "known bug "
#define RESEMBLED NOTE "resembles "

static size_t character_start(const char *text, size_t at)
{
    while (at > 0 && (text[at] & 0xc0) == 0x80) {
        at--;
    }
    return at;
}

/* A crash's frame and exit belong to its signatures, so the cut comes before them if the message is long. */
static void shorten(struct check_violation *violation, size_t room)
{
    char *text = violation->sentence;
    size_t size = strlen(text);
    if (size <= room) {
        return;
    }
    const char *tail = strstr(text, CHECK_CRASH_FRAME);
    tail = tail ? tail : strstr(text, CHECK_CRASH_EXIT);
    tail = tail && strlen(tail) < room ? tail : text + size;
    memmove(text + character_start(text, room - strlen(tail)), tail, strlen(tail) + 1);
}

static bool append(struct check_violation *violation, const char *note, size_t size)
{
    struct check_violation noted = *violation;
    char before[CHECK_SIGNATURE_MAX];
    char after[CHECK_SIGNATURE_MAX];
    shorten(&noted, sizeof noted.sentence - 1 - strlen(NOTE) - size);
    size_t used = strlen(noted.sentence);
    (void)snprintf(noted.sentence + used, sizeof noted.sentence - used, NOTE "%.*s", (int)size, note);
    check_signature(violation->judge, violation->sentence, before);
    check_signature(noted.judge, noted.sentence, after);
    if (strcmp(before, after) != 0) {
        return false;
    }
    *violation = noted;
    return true;
}

void script_bug_note_add(struct check_violation *violation, const char *note)
{
    static const char *const marks[] = {MATCHED, RESEMBLED};
    for (size_t i = 0; i < sizeof marks / sizeof marks[0]; i++) {
        for (char *at; (at = strstr(violation->sentence, marks[i]));) {
            at[strlen(marks[i]) - 1] = '_';
        }
    }
    size_t size = strlen(note);
    size = size < SCRIPT_BUG_NOTE_MAX ? size : character_start(note, SCRIPT_BUG_NOTE_MAX - 1);
    /* Users' files match the signature, so it outranks a bug's title. */
    if (size > 0 && !append(violation, note, size) && strcspn(note, ":(") < size) {
        (void)append(violation, note, strcspn(note, ":("));
    }
}

static const char *after(const char *sentence, const char *mark)
{
    const char *at = strstr(sentence, mark);
    return at ? at + strlen(mark) : NULL;
}

const char *script_bug_matched(const char *sentence)
{
    return after(sentence, MATCHED);
}

const char *script_bug_resembled(const char *sentence)
{
    return after(sentence, RESEMBLED);
}

bool script_bug_read(const char *sentence, struct script_bug *out)
{
    const char *text = script_bug_matched(sentence);
    *out = (struct script_bug){.id = ""};
    if (!text) {
        return false;
    }
    (void)snprintf(out->id, sizeof out->id, "%.*s", (int)strcspn(text, ":"), text);
    const char *title = after(text, ": ");
    const char *fix = title ? strrchr(title, '(') : NULL;
    if (fix && fix > title) {
        (void)snprintf(out->title, sizeof out->title, "%.*s", (int)(fix - title) - 1, title);
        (void)snprintf(out->fix, sizeof out->fix, "%.*s", (int)strcspn(fix + 1, ")"), fix + 1);
    }
    return true;
}

bool script_known_accepts(const struct check_known *known, const struct check_violation *violation,
                          const struct check_subject *subject)
{
    for (size_t slot = 0; known && slot < known->count; slot++) {
        if (strcmp(known->patterns[slot], SCRIPT_KNOWN_SHIPPED) == 0 &&
            script_bug_matched(violation->sentence) && check_known_covers(known, slot, subject)) {
            return true;
        }
    }
    return check_known_accepts(known, violation, subject);
}
