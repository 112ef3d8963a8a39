/* Orders for qsort and bsearch, and the search for a name in a list. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_COMPARE_H
#define SIM_BASE_COMPARE_H

#include <stdint.h>
#include <string.h>

/* The items are pointers to strings. */
static inline int sim_compare_texts(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static inline int sim_compare_u32(const void *a, const void *b)
{
    uint32_t left = *(const uint32_t *)a;
    uint32_t right = *(const uint32_t *)b;
    return (left > right) - (left < right);
}

static inline int sim_compare_u64(const void *a, const void *b)
{
    uint64_t left = *(const uint64_t *)a;
    uint64_t right = *(const uint64_t *)b;
    return (left > right) - (left < right);
}

static inline int sim_compare_doubles(const void *a, const void *b)
{
    double left = *(const double *)a;
    double right = *(const double *)b;
    return (left > right) - (left < right);
}

/* The list ends with NULL. A list that is itself NULL is empty. */
static inline bool sim_is_listed(const char *name, const char *const *list)
{
    for (; list && *list; list++) {
        if (strcmp(*list, name) == 0) {
            return true;
        }
    }
    return false;
}

/* The same for a list in one text, where a space follows each word. */
static inline bool sim_has_word(const char *words, const char *word)
{
    size_t size = strlen(word);
    for (; *words != '\0'; words = strchr(words, ' ') + 1) {
        if (strncmp(words, word, size) == 0 && words[size] == ' ') {
            return true;
        }
    }
    return false;
}

#endif
