/* Errors, JSON strings and HTML pages, for all models of `faultline check`. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_OUTPUT_H
#define SIM_CHECK_HISTORIES_OUTPUT_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* Prints "PATH:LINE: ERROR" to standard error; line 0 is left out. */
void check_complain(const char *path, uint32_t line, const char *error);
/* Prints a JSON string to standard output. */
void check_print_json(const char *text);
void check_put_html(FILE *file, const char *text);
/* Begins a page. Returns NULL if the file cannot be created. */
FILE *check_page_open(const char *path, const char *heading);
/* Returns false if any write failed. */
bool check_page_close(FILE *file);

#endif
