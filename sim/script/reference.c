/* Generates the tables of scenarios/manual/reference.md from api.def. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/reference.h"

#include "sim/script/script.h"

#include <string.h>

/* Escape bars, which end a Markdown cell even inside code. */
static void print_cell(const char *text, FILE *out)
{
    for (; *text; text++) {
        fprintf(out, "%s%c", *text == '|' ? "\\" : "", *text);
    }
}

static void print_code(const char *text, FILE *out)
{
    fprintf(out, "| `");
    print_cell(text, out);
    fprintf(out, "` ");
}

static void print_text(const char *text, FILE *out)
{
    fprintf(out, "| ");
    print_cell(text, out);
    fprintf(out, " |\n");
}

/* Capitalize a group name such as "the cluster c". */
static void print_heading(const char *of, FILE *out)
{
    if (of[0] == '\0') {
        fprintf(out, "\n### Everywhere\n");
    } else {
        fprintf(out, "\n### %c%s\n", of[0] - 'a' + 'A', of + 1);
    }
}

static void print_calls(FILE *out)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api(&count);
    const char *of = NULL;
    for (uint32_t i = 0; i < count; i++) {
        if (!of || strcmp(lines[i].of, of) != 0) {
            of = lines[i].of;
            print_heading(of, out);
            fprintf(out, "\n| Usage | Description |\n|---|---|\n");
        }
        print_code(lines[i].written, out);
        print_text(lines[i].text, out);
    }
}

static void print_options(FILE *out)
{
    uint32_t count = 0;
    const struct script_api_line *lines = script_api_options(&count);
    const char *of = "";
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(lines[i].of, of) != 0) {
            of = lines[i].of;
            fprintf(out, "\n### Options of `%s`\n", of);
            fprintf(out, "\n| Option and default | Type | Description |\n|---|---|---|\n");
        }
        print_code(lines[i].written, out);
        print_code(lines[i].type, out);
        print_text(lines[i].text, out);
    }
}

void script_reference(FILE *out)
{
    print_calls(out);
    print_options(out);
    fprintf(out, "\n");
}
