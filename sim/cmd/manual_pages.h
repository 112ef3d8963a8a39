/* Reads the manual's Markdown as lines of a few kinds. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_MANUAL_PAGES_H
#define SIM_CMD_MANUAL_PAGES_H

#include <stdbool.h>
#include <stddef.h>

enum { CMD_ANCHOR_BYTES = 160 };

enum cmd_page_line_kind {
    CMD_PAGE_BLANK,
    CMD_PAGE_HIDDEN,
    CMD_PAGE_HEADING,
    CMD_PAGE_CODE,
    CMD_PAGE_ROW,
    CMD_PAGE_ITEM,
    CMD_PAGE_PROSE
};

struct cmd_page_line {
    enum cmd_page_line_kind kind;
    const char *text;
};

struct cmd_page {
    char *text;
    struct cmd_page_line *lines;
    size_t count;
};

bool cmd_page_read(const char *path, struct cmd_page *page);
void cmd_page_release(struct cmd_page *page);
/* The anchor of a heading follows GitHub's rule, as the manual's links do. */
void cmd_page_anchor(const char *title, char anchor[CMD_ANCHOR_BYTES]);
/* Keeps the text of each Markdown link, and drops its target. Returns `out`. */
const char *cmd_page_without_links(const char *markdown, char *out, size_t capacity);

/* Visits all pages but the index, in the order of their names. Returns false if the manual is missing. */
bool cmd_pages_visit(void (*visit)(void *context, const char *name, const struct cmd_page *page),
                     void *context);

#endif
