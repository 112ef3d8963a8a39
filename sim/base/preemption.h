/* Marks of loops in which a server's thread waits for another one without a system call.
 *
 * Such a loop shows only once it has run for seconds, by when the thread's state depends on the host. So
 * the loop is marked and the run starts again. From the mark's time on, every thread of the program that
 * passes the marked instruction often enough between two calls is preempted there, for 20 ms in all.
 * After that it runs on, since the loop may be a computation. If it again does not end, a second mark says
 * that the program has long waits, and the run starts once more. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_PREEMPTION_H
#define SIM_BASE_PREEMPTION_H

#include <stdbool.h>
#include <stdint.h>

enum { SIM_MARK_COUNT_MAX = 12, SIM_MARK_PROGRAM_BYTES = 32, SIM_MARKS_TEXT_BYTES = SIM_MARK_COUNT_MAX * 72 };

struct sim_mark {
    char program[SIM_MARK_PROGRAM_BYTES];
    uint64_t address;
    uint64_t time_ns;
    bool is_long;              /* The second mark. */
    uint64_t longest_delay_ns; /* Of one thread, between two calls. */
};

struct sim_marks {
    struct sim_mark items[SIM_MARK_COUNT_MAX];
    uint32_t count;
};

/* Outlives runs. Zeros are a valid state. */
struct sim_preemption {
    struct sim_marks given;   /* By --preempt; every run starts with them. */
    struct sim_marks current; /* Of this run. */
    bool must_repeat;         /* The run has found a new mark, and is void. */
};

/* A mark with the file name of `path`, reduced to what needs no quotes in a shell. */
struct sim_mark sim_mark_of(const char *path, uint64_t address, uint64_t time_ns);
/* Returns false if there is no room, or if the loop is marked already. */
bool sim_marks_add(struct sim_marks *marks, struct sim_mark mark);
/* "PROGRAM:0xADDRESS@NANOSECONDS", with a "+" if it is long, separated by commas. */
void sim_marks_print(const struct sim_marks *marks, char text[SIM_MARKS_TEXT_BYTES]);
bool sim_marks_parse(struct sim_marks *marks, const char *text);

#endif
