/* Tests the start or the end of a text. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_AFFIXES_H
#define SIM_BASE_AFFIXES_H

#include "core/base/bytes.h"

#include <string.h>

static inline bool sim_starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

static inline bool sim_ends_with(const char *text, const char *suffix)
{
    size_t size = strlen(text);
    return size >= strlen(suffix) && strcmp(text + size - strlen(suffix), suffix) == 0;
}

/* Whether the line has nothing but white space. */
static inline bool sim_is_blank(const char *line)
{
    return line[strspn(line, " \t\r")] == '\0';
}

/* The rest of the text, or NULL if it has another start. */
static inline const char *sim_after_prefix(const char *text, const char *prefix)
{
    if (!sim_starts_with(text, prefix)) {
        return NULL;
    }
    return text + strlen(prefix);
}

/* Whether the bytes have that text at `offset`, which is at most their size. */
static inline bool sim_bytes_have_at(struct base_bytes bytes, size_t offset, const char *text)
{
    return bytes.size - offset >= strlen(text) && memcmp(bytes.data + offset, text, strlen(text)) == 0;
}

#endif
