/* Function coverage as an lcov tracefile, and for the console, the HTML page and JSON. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/functions.h"

#include "reports/json_values.h"
#include "reports/text.h"
#include "sim/base/file_guard.h"
#include "sim/base/memory.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

/* Rounds down, so that 100 means all. */
static size_t percent(size_t part, size_t whole)
{
    return whole == 0 ? 0 : 100 * part / whole;
}

/* --- lcov; geninfo(1) describes the format --- */

static int compare_places(const void *left, const void *right)
{
    const struct report_function *a = left;
    const struct report_function *b = right;
    int order = strcmp(a->file, b->file);
    order = order != 0 ? order : (a->line > b->line) - (a->line < b->line);
    return order != 0 ? order : strcmp(a->name, b->name);
}

/* lcov ends a name at a comma. */
static void write_name(const char *name, FILE *out)
{
    for (; *name != '\0'; name++) {
        fputc(*name == ',' ? ';' : *name, out);
    }
    fputc('\n', out);
}

/* genhtml drops a file without lines, so each function has one. No two may share it. */
static void write_record(const struct report_function *functions, size_t count, FILE *out)
{
    size_t reached_count = 0;
    uint32_t line = 0;
    fprintf(out, "TN:\nSF:%s\n", functions->file);
    for (const struct report_function *function = functions; function < functions + count; function++) {
        line = function->line > line ? function->line : line + 1;
        fprintf(out, "FN:%u,", (unsigned)line);
        write_name(function->name, out);
        fprintf(out, "FNDA:%d,", function->is_reached);
        write_name(function->name, out);
        fprintf(out, "DA:%u,%d\n", (unsigned)line, function->is_reached);
        reached_count += function->is_reached;
    }
    fprintf(out, "FNF:%zu\nFNH:%zu\nLF:%zu\nLH:%zu\nend_of_record\n", count, reached_count, count,
            reached_count);
}

bool report_functions_write(const struct report_functions *functions, const char *path)
{
    FILE *out = sim_guard_open(path, "w");
    if (!out) {
        return false;
    }
    struct report_function *sorted = sim_allocate((functions->count + 1) * sizeof sorted[0]);
    for (size_t i = 0; i < functions->count; i++) {
        sorted[i] = functions->items[i];
    }
    qsort(sorted, functions->count, sizeof sorted[0], compare_places);
    for (size_t first = 0, end = 0; first < functions->count; first = end) {
        while (end < functions->count && strcmp(sorted[end].file, sorted[first].file) == 0) {
            end++;
        }
        write_record(sorted + first, end - first, out);
    }
    free(sorted);
    bool is_good = ferror(out) == 0;
    return fclose(out) == 0 && is_good;
}

/* --- reports --- */

static void print_unmeasured(const struct report_functions *functions, const char *before, const char *after,
                             FILE *out)
{
    if (functions->measured_count < functions->run_count) {
        fprintf(out,
                "%sthis is the coverage of %" PRIu64 " of %" PRIu64
                " runs; the others ran without --coverage%s\n",
                before, functions->measured_count, functions->run_count, after);
    }
}

void report_functions_print(const struct report_functions *functions, bool with_packages, FILE *out)
{
    size_t reached_count = report_functions_reached(functions);
    size_t package_count = 0;
    for (struct report_package package = {0}; report_functions_next(functions, &package); package_count++) {
        if (with_packages) {
            fprintf(out, "  %3zu %%  %5zu of %5zu  %s\n", percent(package.reached_count, package.count),
                    package.reached_count, package.count, package.first->package);
        }
    }
    fprintf(out, "coverage: %zu of %zu functions (%zu %%) in %zu package%s%s\n", reached_count,
            functions->count, percent(reached_count, functions->count), package_count,
            package_count == 1 ? "" : "s", with_packages ? "" : "; -v and --html show each");
    print_unmeasured(functions, "", "", out);
}

static void write_package(const struct report_package *package, FILE *out)
{
    fputs("<tr><td><details><summary>", out);
    report_text_escape(out, package->first->package);
    fputs(package->reached_count == package->count ? "</summary>All were reached."
                                                   : "</summary>Never reached:",
          out);
    for (const struct report_function *function = package->first; function < package->first + package->count;
         function++) {
        size_t size = strlen(function->package);
        bool is_qualified =
            strncmp(function->name, function->package, size) == 0 && function->name[size] == '.';
        if (!function->is_reached) {
            fputs("<br/><code>", out);
            report_text_escape(out, function->name + (is_qualified ? size + 1 : 0));
            fputs("</code>", out);
        }
    }
    fprintf(out, "</details></td><td>%zu</td><td>%zu</td><td>%zu %%</td></tr>\n", package->reached_count,
            package->count, percent(package->reached_count, package->count));
}

void report_functions_html(const struct report_functions *functions, FILE *out)
{
    fprintf(
        out,
        "<h2 id=\"functions\">Function coverage</h2>\n<p>The runs reached %zu of the server's %zu functions. "
        "Open a package to see the others.</p>\n<div class=\"scroll\" tabindex=\"0\"><table><tr>"
        "<th>package</th><th>reached</th><th>functions</th><th>share</th></tr>\n",
        report_functions_reached(functions), functions->count);
    for (struct report_package package = {0}; report_functions_next(functions, &package);) {
        write_package(&package, out);
    }
    fputs("</table></div>\n", out);
    print_unmeasured(functions, "<p>Note: ", ".</p>", out);
}

json_t *report_functions_json(const struct report_functions *functions)
{
    json_t *all = json_array();
    for (struct report_package package = {0}; report_functions_next(functions, &package);) {
        json_t *missed = json_array();
        for (size_t i = 0; i < package.count; i++) {
            if (!package.first[i].is_reached) {
                json_array_append_new(missed, report_json_text(package.first[i].name));
            }
        }
        json_array_append_new(all,
                              json_pack("{sosIsIso}", "package", report_json_text(package.first->package),
                                        "functions", (json_int_t)package.count, "reached",
                                        (json_int_t)package.reached_count, "never_reached", missed));
    }
    return all;
}
