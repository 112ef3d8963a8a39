/* Laws on generated inputs. A law draws a story whose truth it knows, derives the facts from it, and asks the rule:
 *
 *     while (law_next()) {
 *         bool is_late = law_coin();
 *         LAW_IS(is_late, rule(law_reaching(DEADLINE + 1, is_late)));
 *     }
 */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef TESTS_WORLD_ENDING_LAW_H
#define TESTS_WORLD_ENDING_LAW_H

#include <stdbool.h>
#include <stdint.h>

#define MS UINT64_C(1000000)
#define SECOND (1000 * MS)
#define COUNT_OF(array) (sizeof(array) / sizeof(array)[0])

/* Begins the case of the next seed. Returns false after the last. */
bool law_next(void);

uint32_t law_below(uint32_t count);
/* Both ends are included. */
uint64_t law_between(uint64_t low, uint64_t high);
bool law_coin(void);
/* A value that is at least `bound`, or else below it. Half of the values are as close to the bound as they can be. */
uint64_t law_reaching(uint64_t bound, bool reaches);
#define LAW_ONE_OF(array) (array)[law_below(COUNT_OF(array))]

/* A failure ends the test, and prints the seed. */
#define LAW_IS(expected, found) law_is((uint64_t)(expected), (uint64_t)(found), #found, __FILE__, __LINE__)
#define LAW_READS(expected, found) law_reads(expected, found, __FILE__, __LINE__)
void law_is(uint64_t expected, uint64_t found, const char *what, const char *file, int line);
void law_reads(const char *expected, const char *found, const char *file, int line);

#endif
