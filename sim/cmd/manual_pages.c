/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/manual_pages.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"
#include "sim/cmd/file.h"
#include "sim/cmd/find.h"

#include <ctype.h>
#include <dirent.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* If two folders have a page of the same name, that name alone means the first. */
static const char *const folders[] = {"guides/", "reference/", "start/", "evidence/", "internals/", ""};

static enum cmd_page_line_kind kind_of(const char *line, bool *is_in_code)
{
    const char *text = line + strspn(line, " ");
    if (sim_starts_with(text, "```")) {
        *is_in_code = !*is_in_code;
        return CMD_PAGE_HIDDEN;
    }
    if (*is_in_code) {
        return CMD_PAGE_CODE;
    }

    if (text[0] == '\0') {
        return CMD_PAGE_BLANK;
    }
    if (sim_starts_with(text, "<!--") || text[strspn(text, "|-: ")] == '\0') {
        return CMD_PAGE_HIDDEN;
    }
    if (line[0] == '#' && line[strspn(line, "#")] == ' ') {
        return CMD_PAGE_HEADING;
    }
    if (text[0] == '|') {
        return CMD_PAGE_ROW;
    }
    if (sim_starts_with(text, "- ") || sim_starts_with(text + strspn(text, "0123456789"), ". ")) {
        return CMD_PAGE_ITEM;
    }
    return CMD_PAGE_PROSE;
}

bool cmd_page_read(const char *path, struct cmd_page *page)
{
    size_t size = 0;
    uint8_t *data = cmd_file_read(path, "", &size);
    if (!data) {
        return false;
    }
    *page = (struct cmd_page){.text = sim_resize(data, size + 1),
                              .lines = sim_allocate((size + 1) * sizeof *page->lines)};
    page->text[size] = '\0';

    bool is_in_code = false;
    for (char *line = page->text; line < page->text + size;) {
        char *next = line + strcspn(line, "\n") + 1;
        line[strcspn(line, "\r\n")] = '\0';
        page->lines[page->count++] = (struct cmd_page_line){kind_of(line, &is_in_code), line};
        line = next;
    }
    return true;
}

void cmd_page_anchor(const char *title, char anchor[CMD_ANCHOR_BYTES])
{
    size_t size = 0;
    for (title += strspn(title, "# "); *title != '\0' && size + 1 < CMD_ANCHOR_BYTES; title++) {
        if (*title == ' ') {
            anchor[size++] = '-';
        } else if (isalnum((unsigned char)*title) || strchr("-_", *title)) {
            anchor[size++] = (char)tolower((unsigned char)*title);
        }
    }
    anchor[size] = '\0';
}

void cmd_page_release(struct cmd_page *page)
{
    free(page->lines);
    free(page->text);
}

static int is_page(const struct dirent *entry)
{
    return islower((unsigned char)entry->d_name[0]) && sim_ends_with(entry->d_name, ".md");
}

const char *cmd_page_find(const char *name)
{
    for (size_t slot = 0; slot < sizeof folders / sizeof folders[0]; slot++) {
        char relative[PATH_MAX];
        (void)snprintf(relative, sizeof relative, "manual/%s%.*s.md", folders[slot], (int)strcspn(name, ".#"),
                       name);
        const char *path = cmd_find_scenarios(relative);
        if (access(path, R_OK) == 0) {
            return path;
        }
    }
    return NULL;
}

static void visit_folder(const char *folder, cmd_page_visitor *visit, void *context)
{
    const char *manual = cmd_find_scenarios("manual");
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/%s", manual, folder);
    struct dirent **entries = NULL;
    int count = scandir(path, &entries, is_page, alphasort);

    for (int slot = 0; slot < count; slot++) {
        struct cmd_page page;
        (void)snprintf(path, sizeof path, "%s/%s%s", manual, folder, entries[slot]->d_name);
        if (cmd_page_read(path, &page)) {
            path[strlen(path) - strlen(".md")] = '\0';
            visit(context, path + strlen(manual) + 1, &page);
            cmd_page_release(&page);
        }
        free(entries[slot]);
    }
    free((void *)entries);
}

void cmd_pages_visit(cmd_page_visitor *visit, void *context)
{
    for (size_t slot = 0; slot < sizeof folders / sizeof folders[0]; slot++) {
        visit_folder(folders[slot], visit, context);
    }
}

const char *cmd_page_without_links(const char *markdown, char *out, size_t capacity)
{
    size_t size = 0;
    for (const char *at = markdown; *at != '\0' && size + 1 < capacity; at++) {
        if (at[0] == ']' && at[1] == '(' && strchr(at, ')')) {
            at = strchr(at, ')');
        } else if (*at != '[') {
            out[size++] = *at;
        }
    }
    out[size] = '\0';
    return out;
}
