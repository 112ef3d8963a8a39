/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/affixes.h"
#include "sim/base/console.h"
#include "sim/campaign/text_stream.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/manual_pages.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

const char *cmd_help_find_page(const char *topic)
{
    if (strcmp(topic, "manual") == 0) {
        return cmd_page_find("README");
    }
    const char *in_manual = sim_after_prefix(topic, "scenarios/manual/");
    return cmd_page_find(in_manual ? in_manual : topic);
}

/* Returns the page's number of lines if there is no such heading. */
static size_t find_heading(const struct cmd_page *page, const char *name)
{
    char wanted[CMD_ANCHOR_BYTES];
    cmd_page_anchor(name, wanted);

    size_t first_partial = page->count;
    for (size_t slot = 0; slot < page->count; slot++) {
        if (page->lines[slot].kind != CMD_PAGE_HEADING) {
            continue;
        }
        char anchor[CMD_ANCHOR_BYTES];
        cmd_page_anchor(page->lines[slot].text, anchor);
        if (strcmp(anchor, wanted) == 0) {
            return slot;
        }
        if (first_partial == page->count && sim_starts_with(anchor, wanted)) {
            first_partial = slot;
        }
    }
    return first_partial;
}

/* The source's lines are wider than a terminal, so this joins those of a paragraph. Returns the slot of its last line. */
static size_t print_paragraph(const struct cmd_page *page, size_t slot)
{
    const struct cmd_page_line *first = &page->lines[slot];
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    (void)fputs(first->text, out);
    while (slot + 1 < page->count && page->lines[slot + 1].kind == CMD_PAGE_PROSE) {
        const char *text = page->lines[++slot].text;
        fprintf(out, " %s", text + strspn(text, " "));
    }

    int indent = (int)strspn(first->text, " ");
    if (first->kind != CMD_PAGE_PROSE) {
        indent += 2;
    }
    char *paragraph = campaign_text_close(&stream);
    sim_console_fill(stdout, 0, indent, paragraph);
    free(paragraph);
    return slot;
}

/* A section includes its subsections. */
static void print_section(const struct cmd_page *page, size_t heading)
{
    assert(page->lines[heading].kind == CMD_PAGE_HEADING);
    size_t level = strspn(page->lines[heading].text, "#");

    for (size_t slot = heading; slot < page->count; slot++) {
        const struct cmd_page_line *line = &page->lines[slot];
        if (slot > heading && line->kind == CMD_PAGE_HEADING && strspn(line->text, "#") <= level) {
            return;
        }

        switch (line->kind) {
        case CMD_PAGE_HIDDEN:
            break;
        case CMD_PAGE_BLANK:
        case CMD_PAGE_HEADING:
            puts(line->text);
            break;
        case CMD_PAGE_CODE:
            printf("    %s\n", line->text);
            break;
        case CMD_PAGE_ROW:
        case CMD_PAGE_ITEM:
        case CMD_PAGE_PROSE:
            slot = print_paragraph(page, slot);
            break;
        }
    }
    putchar('\n');
}

static void print_anchors(const struct cmd_page *page)
{
    for (size_t slot = 0; slot < page->count; slot++) {
        if (page->lines[slot].kind == CMD_PAGE_HEADING) {
            char anchor[CMD_ANCHOR_BYTES];
            cmd_page_anchor(page->lines[slot].text, anchor);
            fprintf(stderr, "  #%s\n", anchor);
        }
    }
}

int cmd_help_print_section(const char *path, const char *anchor)
{
    struct cmd_page page;
    if (!cmd_page_read(path, &page)) {
        fprintf(stderr, "faultline help: cannot read %s\n", path);
        return CMD_WRONG;
    }

    int status = CMD_HELD;
    size_t heading = find_heading(&page, anchor);
    if (heading < page.count) {
        print_section(&page, heading);
        printf("the whole page: %s\n", path);
    } else {
        fprintf(stderr, "faultline help: found #%s, expected a section of %s:\n", anchor, path);
        print_anchors(&page);
        status = CMD_WRONG;
    }

    cmd_page_release(&page);
    return status;
}
