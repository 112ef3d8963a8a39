/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/guest/process/journal.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

enum { LINES_MAX = 256 << 20, SHOWN = 300 };

static enum { OFF, KEEPING, COMPARING } mode;
static uint8_t *kept;
static size_t size, capacity, at;
static char difference[4 * SHOWN];

void guest_journal_keep(void)
{
    mode = KEEPING;
    size = 0;
    difference[0] = '\0';
}

void guest_journal_compare(void)
{
    mode = COMPARING;
    at = 0;
}

static void put(struct base_bytes line)
{
    uint64_t length = line.size;
    if (size + sizeof length + line.size > capacity) {
        size_t more = capacity == 0 ? 1 << 16 : capacity * 2;
        while (more < size + sizeof length + line.size) {
            more *= 2;
        }
        kept = realloc(kept, more);
        if (!kept) {
            abort();
        }
        capacity = more;
    }
    memcpy(kept + size, &length, sizeof length);
    if (line.size > 0) {
        memcpy(kept + size + sizeof length, line.data, line.size);
    }
    size += sizeof length + line.size;
}

static bool get(struct base_bytes *line)
{
    uint64_t length = 0;
    if (at >= size) {
        return false;
    }
    memcpy(&length, kept + at, sizeof length);
    *line = (struct base_bytes){.data = kept + at + sizeof length, .size = length};
    at += sizeof length + length;
    return true;
}

static int shown(struct base_bytes line)
{
    return line.size < SHOWN ? (int)line.size : SHOWN;
}

void guest_journal_add(uint64_t id, uint64_t step, struct base_bytes asked, struct base_bytes answered)
{
    struct base_bytes asked_first;
    struct base_bytes answered_first;
    if (mode == KEEPING && size < LINES_MAX) {
        put(asked);
        put(answered);
    } else if (mode == COMPARING) {
        bool is_there = get(&asked_first) && get(&answered_first);
        if (!is_there || !base_bytes_equal(asked, asked_first)) {
            mode = OFF; /* The runs diverged earlier, for another reason. */
        } else if (!base_bytes_equal(answered, answered_first)) {
            mode = OFF;
            (void)snprintf(difference, sizeof difference,
                           "m%" PRIu64 ", step %" PRIu64 " answered %.*s with %.*s, and then with %.*s", id,
                           step, shown(asked) - 1, (const char *)asked.data, shown(answered_first),
                           (const char *)answered_first.data, shown(answered), (const char *)answered.data);
        }
    }
}

const char *guest_journal_difference(void)
{
    return difference;
}
