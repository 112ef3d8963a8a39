/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/help_page.h"

#include "sim/base/console.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/text_stream.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/file.h"
#include "sim/cmd/find.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { ANCHOR_BYTES_MAX = 160 };

enum line_kind { LINE_BLANK, LINE_HIDDEN, LINE_HEADING, LINE_CODE, LINE_ROW, LINE_ITEM, LINE_PROSE };

struct line {
    enum line_kind kind;
    const char *text;
};

struct page {
    char *text;
    struct line *lines;
    size_t count;
};

/* Earlier releases had these pages, and their names still lead to the subject. */
static const struct {
    const char *old_name;
    const char *name;
} renamed_pages[] = {{"assertions", "scenarios"},     {"bug-reports", "debugging"}, {"commands", "README"},
                     {"deployment", "tls-and-users"}, {"servers", "etcd"},          {"systems", "campaigns"},
                     {"own-cluster", "production"}};

const char *cmd_help_find_page(const char *topic)
{
    static const char folder[] = "scenarios/manual/";
    char name[128];
    const char *page = strcmp(topic, "manual") == 0 ? "README" : topic;
    if (strncmp(page, folder, strlen(folder)) == 0) {
        page += strlen(folder);
    }

    size_t size = strcspn(page, ".#/");
    for (size_t i = 0; i < sizeof renamed_pages / sizeof renamed_pages[0]; i++) {
        const char *old_name = renamed_pages[i].old_name;
        if (size == strlen(old_name) && strncmp(page, old_name, size) == 0) {
            page = renamed_pages[i].name;
            size = strlen(page);
            break;
        }
    }

    (void)snprintf(name, sizeof name, "manual/%.*s.md", (int)size, page);
    const char *path = cmd_find_scenarios(name);
    if (access(path, R_OK) != 0) {
        return NULL;
    }
    return path;
}

static bool starts_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

static enum line_kind kind_of(const char *line, bool *is_in_code)
{
    const char *text = line + strspn(line, " ");
    if (starts_with(text, "```")) {
        *is_in_code = !*is_in_code;
        return LINE_HIDDEN;
    }
    if (*is_in_code) {
        return LINE_CODE;
    }

    if (text[0] == '\0') {
        return LINE_BLANK;
    }
    if (starts_with(text, "<!--") || text[strspn(text, "|-: ")] == '\0') {
        return LINE_HIDDEN;
    }
    if (line[0] == '#' && line[strspn(line, "#")] == ' ') {
        return LINE_HEADING;
    }
    if (text[0] == '|') {
        return LINE_ROW;
    }
    if (starts_with(text, "- ") || starts_with(text + strspn(text, "0123456789"), ". ")) {
        return LINE_ITEM;
    }
    return LINE_PROSE;
}

static bool read_page(const char *path, struct page *page)
{
    size_t size = 0;
    uint8_t *data = cmd_file_read(path, "", &size);
    if (!data) {
        return false;
    }
    *page = (struct page){.text = campaign_resize(data, size + 1),
                          .lines = campaign_alloc((size + 1) * sizeof *page->lines)};
    page->text[size] = '\0';

    bool is_in_code = false;
    for (char *line = page->text; line < page->text + size;) {
        char *next = line + strcspn(line, "\n") + 1;
        line[strcspn(line, "\r\n")] = '\0';
        page->lines[page->count++] = (struct line){kind_of(line, &is_in_code), line};
        line = next;
    }
    return true;
}

/* Follows GitHub's rule, as the manual's links do. */
static void make_anchor(const char *title, char anchor[ANCHOR_BYTES_MAX])
{
    size_t size = 0;
    for (title += strspn(title, "# "); *title != '\0' && size + 1 < ANCHOR_BYTES_MAX; title++) {
        if (*title == ' ') {
            anchor[size++] = '-';
        } else if (isalnum((unsigned char)*title) || strchr("-_", *title)) {
            anchor[size++] = (char)tolower((unsigned char)*title);
        }
    }
    anchor[size] = '\0';
}

/* Returns the page's number of lines if there is no such heading. */
static size_t find_heading(const struct page *page, const char *name)
{
    char wanted[ANCHOR_BYTES_MAX];
    make_anchor(name, wanted);

    size_t first_partial = page->count;
    for (size_t slot = 0; slot < page->count; slot++) {
        if (page->lines[slot].kind != LINE_HEADING) {
            continue;
        }
        char anchor[ANCHOR_BYTES_MAX];
        make_anchor(page->lines[slot].text, anchor);
        if (strcmp(anchor, wanted) == 0) {
            return slot;
        }
        if (first_partial == page->count && starts_with(anchor, wanted)) {
            first_partial = slot;
        }
    }
    return first_partial;
}

/* The source's lines are wider than a terminal, so this joins those of a paragraph. Returns the slot of its last line. */
static size_t print_paragraph(const struct page *page, size_t slot)
{
    const struct line *first = &page->lines[slot];
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    (void)fputs(first->text, out);
    while (slot + 1 < page->count && page->lines[slot + 1].kind == LINE_PROSE) {
        const char *text = page->lines[++slot].text;
        fprintf(out, " %s", text + strspn(text, " "));
    }

    int indent = (int)strspn(first->text, " ");
    if (first->kind != LINE_PROSE) {
        indent += 2;
    }
    char *paragraph = campaign_text_close(&stream);
    sim_console_fill(stdout, 0, indent, paragraph);
    free(paragraph);
    return slot;
}

/* A section includes its subsections. */
static void print_section(const struct page *page, size_t heading)
{
    assert(page->lines[heading].kind == LINE_HEADING);
    size_t level = strspn(page->lines[heading].text, "#");

    for (size_t slot = heading; slot < page->count; slot++) {
        const struct line *line = &page->lines[slot];
        if (slot > heading && line->kind == LINE_HEADING && strspn(line->text, "#") <= level) {
            return;
        }

        switch (line->kind) {
        case LINE_HIDDEN:
            break;
        case LINE_BLANK:
        case LINE_HEADING:
            puts(line->text);
            break;
        case LINE_CODE:
            printf("    %s\n", line->text);
            break;
        case LINE_ROW:
        case LINE_ITEM:
        case LINE_PROSE:
            slot = print_paragraph(page, slot);
            break;
        }
    }
    putchar('\n');
}

static void print_anchors(const struct page *page)
{
    for (size_t slot = 0; slot < page->count; slot++) {
        if (page->lines[slot].kind == LINE_HEADING) {
            char anchor[ANCHOR_BYTES_MAX];
            make_anchor(page->lines[slot].text, anchor);
            fprintf(stderr, "  #%s\n", anchor);
        }
    }
}

int cmd_help_print_section(const char *path, const char *anchor)
{
    struct page page;
    if (!read_page(path, &page)) {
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

    free(page.lines);
    free(page.text);
    return status;
}
