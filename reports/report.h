/* Reports: what a campaign found, written for machines and for people. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef REPORTS_REPORT_H
#define REPORTS_REPORT_H

#include "sim/campaign/campaign.h"

#include <stdio.h>

enum { REPORT_FILES_MAX = 4 };

struct report_figures;
struct report_trend;

/* Names of the files to write; NULL: not asked for. */
/* Replaces the place and the replay line of a failure's annotation on GitHub. Each text may be NULL. */
struct report_annotation {
    const char *file;
    uint32_t line;
    const char *command;
};

struct report_files {
    const char *json;
    const char *html;
    const char *junit;
    bool tap; /* To standard output. */
    const struct report_trend *trend; /* What has changed since earlier campaigns, for the page; NULL: none. */
    const struct campaign *model; /* The same campaign on the built-in core, for the page; or NULL. */
    const struct report_figures *figures; /* The folder of a sweep, which gets a page of its own; or NULL. */
    struct report_annotation annotation;
};

/* The version of the program that every report names. */
const char *report_version(void);
/* The compiler that built it. */
const char *report_build(void);
/* Which program this is, to the byte, in a few digits: two that differ may come to different
 * results. */
const char *report_program(void);
/* Can all be written that are asked for? NULL, or the name of the file that cannot be:
 * better said before a campaign than after it. */
const char *report_check(const struct report_files *files);
/* Write all that are asked for, whatever becomes of the others. Answers how many files could
 * not be, their names in `failed`. */
uint32_t report_write(const struct report_files *files, const struct campaign *campaign,
                      const char *failed[REPORT_FILES_MAX]);

/* One by one. Their bytes depend on what was found, never on when or how fast. */
void report_json(const struct campaign *campaign, FILE *out);
/* With the trend and the model that `files` has. */
void report_html_page(const struct campaign *campaign, const struct report_files *files, FILE *out);
void report_junit(const struct campaign *campaign, FILE *out);
void report_tap(const struct campaign *campaign, FILE *out);

#endif
