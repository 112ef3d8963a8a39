/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/output.h"

#include "core/base/bytes.h"
#include "sim/base/file_guard.h"
#include "sim/base/utf8.h"
#include "sim/check/markup.h"

#include <inttypes.h>
#include <string.h>

static const char head[] =
    "<!doctype html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>faultline check</title>\n"
    "<style>body{font:15px/1.5 system-ui,sans-serif;margin:2em;color:#222;background:#fff}\n"
    "h1{font-size:1.2em}td,th{padding:.15em .8em .15em "
    "0;text-align:left;font-family:ui-monospace,monospace}\n"
    "svg{display:block;margin:1em 0;font:12px ui-monospace,monospace}rect{fill:#dbe7f5;stroke:#5b84b1}\n"
    ".wrong{color:#b00020;font-weight:bold}rect.wrong{fill:#fbdadf;stroke:#b00020}\n"
    ".scroll{overflow-x:auto}</style>\n";

void check_complain(const char *path, uint32_t line, const char *error)
{
    char name[512];
    struct base_bytes text = base_bytes_of(path);
    (void)check_utf8_print(name, sizeof name, text.data, text.size);
    if (line > 0) {
        (void)fprintf(stderr, "%s:%" PRIu32 ": %s\n", name, line, error);
    } else {
        (void)fprintf(stderr, "%s: %s\n", name, error);
    }
}

void check_print_json(const char *text)
{
    (void)putchar('"');
    const unsigned char *bytes = (const unsigned char *)text;
    size_t size = strlen(text);
    size_t step = 1;
    for (size_t at = 0; at < size; at += step) {
        size_t sequence = check_utf8_size(bytes + at, size - at);
        unsigned char c = bytes[at];
        step = sequence > 0 ? sequence : 1;
        if (c == '"' || c == '\\') {
            (void)putchar('\\');
            (void)putchar(c);
        } else if (c < ' ' || c == 0x7f) {
            (void)printf("\\u%04x", (unsigned)c);
        } else if (sequence == 0) {
            (void)fputs(CHECK_UTF8_REPLACEMENT, stdout);
        } else {
            (void)fwrite(bytes + at, 1, sequence, stdout);
        }
    }
    (void)putchar('"');
}

void check_put_html(FILE *file, const char *text)
{
    check_markup_put(file, text, strlen(text));
}

FILE *check_page_open(const char *path, const char *heading)
{
    FILE *file = sim_guard_open(path, "w");
    if (file) {
        (void)fputs(head, file);
        (void)fputs("<h1>", file);
        check_put_html(file, heading);
        (void)fputs("</h1>\n", file);
    }
    return file;
}

bool check_page_close(FILE *file)
{
    (void)fputs("</html>\n", file);
    bool is_whole = !ferror(file);
    return fclose(file) == 0 && is_whole;
}
