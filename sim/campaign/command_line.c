/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/campaign/command_line.h"

#include "sim/base/memory.h"
#include "sim/base/utf8.h"
#include "sim/campaign/print.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *started_as;

void campaign_program_started_as(const char *name)
{
    started_as = name;
}

void campaign_program_name_absolutely(void)
{
    static char *absolute; /* Lives as long as the process. */
    if (!absolute && started_as && started_as[0] != '/' && strchr(started_as, '/')) {
        absolute = realpath(started_as, NULL);
        started_as = absolute ? absolute : started_as;
    }
}

char *campaign_program_find(const char *name)
{
    const char *folders = getenv("PATH");
    for (folders = folders ? folders : "/bin:/usr/bin";; folders++) {
        size_t length = strcspn(folders, ":");
        size_t size = length + strlen(name) + sizeof "./";
        char *path = sim_allocate(size);
        struct stat facts;
        (void)snprintf(path, size, "%.*s%s/%s", (int)length, folders, length == 0 ? "." : "", name);
        if (stat(path, &facts) == 0 && S_ISREG(facts.st_mode) && access(path, X_OK) == 0) {
            return path;
        }
        free(path);
        folders += length;
        if (*folders == '\0') {
            return NULL;
        }
    }
}

/* A different faultline on PATH does not count: it may not reproduce this build's runs. */
static bool is_on_path(void)
{
    struct stat found;
    struct stat self;
    char *path = campaign_program_find("faultline");
    bool is_same = path && stat(path, &found) == 0 && stat("/proc/self/exe", &self) == 0 &&
                   found.st_dev == self.st_dev && found.st_ino == self.st_ino;
    free(path);
    return is_same;
}

const char *campaign_program_word(void)
{
    return started_as && !is_on_path() ? started_as : "faultline";
}

static bool gathers_console_text;

void campaign_gather_console_text(bool is_on)
{
    gathers_console_text = is_on;
}

void campaign_print_program(FILE *out)
{
    bool is_console = gathers_console_text || out == stdout || out == stderr;
    campaign_print_quoted(out, is_console ? campaign_program_word() : "faultline");
}

/* The size of the first character, or 0 if a terminal or a report would alter it. */
static size_t printable_size(const char *text)
{
    const unsigned char *at = (const unsigned char *)text;
    size_t size = at[0] < 0x20 || at[0] == 0x7f ? 0 : check_utf8_size(at, strnlen(text, 4));
    bool is_control = size == 2 && at[0] == 0xc2 && at[1] < 0xa0;
    bool is_separator = size == 3 && at[0] == 0xe2 && at[1] == 0x80 && (at[2] & 0xfe) == 0xa8;
    bool is_noncharacter = size == 3 && at[0] == 0xef && at[1] == 0xbf && at[2] >= 0xbe;
    return is_control || is_separator || is_noncharacter ? 0 : size;
}

/* Uses printf because dash has no $'...'. Command substitution drops trailing newlines, so those
 * are written literally. */
static void print_escaped(FILE *out, const char *text)
{
    const char *end = text + strlen(text);
    while (end > text && end[-1] == '\n') {
        end--;
    }
    fputs("\"$(printf '", out);
    for (const char *at = text; at < end;) {
        size_t size = printable_size(at);
        if (size == 0 || strchr("'\"\\%!`", *at) || (at == text && *at == '-')) {
            fprintf(out, "\\%03o", (unsigned)(unsigned char)*at++);
        } else {
            (void)fwrite(at, 1, size, out);
            at += size;
        }
    }
    fprintf(out, "')%s\"", end);
}

void campaign_print_quoted(FILE *out, const char *text)
{
    static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+./:=,@%";
    if (text[0] != '\0' && strspn(text, plain) == strlen(text)) {
        fputs(text, out);
        return;
    }
    for (const char *at = text; *at != '\0'; at += printable_size(at)) {
        if (printable_size(at) == 0) {
            print_escaped(out, text);
            return;
        }
    }
    fputc('\'', out);
    for (const char *at = text; *at != '\0'; at++) {
        if (*at == '\'') {
            fputs("'\\''", out);
        } else {
            fputc(*at, out);
        }
    }
    fputc('\'', out);
}

void campaign_print_go_word(FILE *out, const char *word)
{
    bool is_plain = word[0] != '\0' && word[0] != '\'' && word[0] != '"' && !strpbrk(word, " \t\n\r");
    const char *quote = is_plain ? "" : strchr(word, '"') ? "'" : "\"";
    fprintf(out, "%s%s%s", quote, word, quote);
}

void campaign_print_path(FILE *out, const char *path)
{
    fputs(path[0] == '-' ? "./" : "", out);
    campaign_print_quoted(out, path);
}

const char *campaign_portable_path(const char *path)
{
    static const char installed[] = "/share/faultline/scenarios/";
    const char *found = path[0] == '/' ? strstr(path, installed) : NULL;
    return found ? found + strlen(installed) : path;
}
