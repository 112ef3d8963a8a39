/* Function coverage: which functions of a server a campaign has reached. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_FUNCTIONS_H
#define REPORTS_FUNCTIONS_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

struct json_t;

struct report_function {
    const char *package;
    const char *file;
    const char *name;
    uint32_t line; /* 0 if unknown. */
    bool is_reached;
};

/* Zero-initialise. It owns the strings. */
struct report_functions {
    struct report_function *items;
    size_t count;
    uint64_t run_count;      /* In the results file; 0 if unknown. */
    uint64_t measured_count; /* Of those. The others ran without --coverage. */
};

/* A run of functions with one package. */
struct report_package {
    const struct report_function *first;
    size_t count;
    size_t reached_count;
};

void report_functions_add(struct report_functions *functions, struct report_function function);
/* Sorts by package, file and name, and joins equal functions. Call it before any of those below. */
void report_functions_settle(struct report_functions *functions);
void report_functions_release(struct report_functions *functions);

/* Start with a zeroed `package`. Returns false after the last. */
bool report_functions_next(const struct report_functions *functions, struct report_package *package);
size_t report_functions_reached(const struct report_functions *functions);

/* An lcov tracefile. Returns false, with errno set, if it cannot be written. */
bool report_functions_write(const struct report_functions *functions, const char *path);
void report_functions_print(const struct report_functions *functions, bool with_packages, FILE *out);
void report_functions_html(const struct report_functions *functions, FILE *out);
struct json_t *report_functions_json(const struct report_functions *functions);

#endif
