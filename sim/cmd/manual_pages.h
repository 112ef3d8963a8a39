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

/* Takes a page with or without its folder, and ignores an ending or an anchor: "start/ci", "verdicts#held".
 * Returns its file, or NULL. The result is never freed. */
const char *cmd_page_find(const char *name);

/* Visits all pages but the index. `name` includes the folder, as in "start/ci". */
typedef void cmd_page_visitor(void *context, const char *name, const struct cmd_page *page);
void cmd_pages_visit(cmd_page_visitor *visit, void *context);

#endif
