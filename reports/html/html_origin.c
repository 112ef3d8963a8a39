/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/html/html.h"
#include "reports/text.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text_stream.h"

#include <jansson.h>
#include <stdlib.h>

static const char *text_of(const json_t *made, const char *key)
{
    const char *text = json_string_value(json_object_get(made, key));
    return text ? text : "unknown";
}

/* Quoted for a shell. */
static void write_command(const json_t *made, FILE *out)
{
    const json_t *words = json_object_get(made, "command");
    struct campaign_text_stream stream;
    FILE *line = campaign_text_open(&stream);
    for (size_t i = 0; i < json_array_size(words); i++) {
        const char *word = json_string_value(json_array_get(words, i));
        fputs(i == 0 ? "" : " ", line);
        campaign_print_quoted(line, word ? word : "");
    }
    char *text = campaign_text_close(&stream);
    report_text_escape(out, text);
    free(text);
}

static void write_scripts(const json_t *made, FILE *out)
{
    const char *file;
    json_t *digits;
    size_t count = json_object_size(json_object_get(made, "scripts"));
    fprintf(out, "<details><summary>%zu %s</summary>\n<pre>", count,
            count == 1 ? "script and its SHA-256 hash" : "scripts and their SHA-256 hashes");
    json_object_foreach(json_object_get(made, "scripts"), file, digits)
    {
        report_text_escape(out, json_string_value(digits));
        fputs("  ", out);
        report_text_escape(out, file);
        fputc('\n', out);
    }
    fputs("</pre></details>\n", out);
}

void report_html_origin(const struct campaign *campaign, FILE *out)
{
    json_t *all = campaign->options->made ? json_loads(campaign->options->made, 0, NULL) : NULL;
    if (json_array_size(all) > 0) {
        fputs("<h2 id=\"made\">Provenance</h2>\n", out);
    }
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *made = json_array_get(all, i);
        fputs("<div class=\"card\"><pre>", out);
        write_command(made, out);
        fputs("</pre>\n<p class=\"soft\">Faultline ", out);
        report_text_escape(out, text_of(made, "faultline"));
        fputs(", commit ", out);
        report_text_escape(out, text_of(made, "commit"));
        fputs(" (", out);
        report_text_escape(out, text_of(made, "tree"));
        fputs("), ", out);
        report_text_escape(out, text_of(made, "compiler"));
        fputs(", ", out);
        report_text_escape(out, text_of(made, "options"));
        fputs("</p>\n", out);
        write_scripts(made, out);
        fputs("</div>\n", out);
    }
    json_decref(all);
}
