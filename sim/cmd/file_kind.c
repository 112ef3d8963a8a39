/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/file_kind.h"

#include <regex.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { HEAD_BYTES = 1 << 16, BOLT_MAGIC_OFFSET = 16 };

/* Each applies to single lines. PowerShell and editors may put a byte order mark before the first. */
#define SAMPLE_LINE "^[^ -~]*(# (HELP|TYPE) [a-z_]+ |etcd_[a-z0-9_]+(\\{.*\\})? +[0-9])"
#define RETURN_LINE "^[^ -~]*([^#:]*[ \t;)}])?return([ \t{(\r]|$)"
#define SCENARIO_LINE "^[ \t]*(scenario|experiment)[ \t(\"']"
#define DESCRIPTION_LINE "(^|[ \t{,])(cluster|sites|network|disk|data|metrics|load|objectives) *="
#define DRIVER_LINE "(^|[ \t{,.])start *= *function|^function [a-z_]+\\.start\\("
#define SETTING_LINE                                                                                         \
    "^(ETCD_[A-Z_]+=|(heartbeat-interval|election-timeout|initial-cluster|data-dir|listen-[a-z]+-urls):)"

static bool has_line(const char *text, const char *pattern)
{
    regex_t compiled;
    if (regcomp(&compiled, pattern, REG_EXTENDED | REG_NEWLINE | REG_NOSUB) != 0) {
        abort();
    }
    bool is_found = regexec(&compiled, text, 0, NULL, 0) == 0;
    regfree(&compiled);
    return is_found;
}

/* That turns UTF-16 into ASCII, as far as it is that. */
static void drop_zero_bytes(char *text, size_t size)
{
    size_t kept = 0;
    for (size_t i = 0; i < size; i++) {
        if (text[i] != '\0') {
            text[kept++] = text[i];
        }
    }
    text[kept] = '\0';
}

static bool has_extension(const char *path, const char *wanted)
{
    const char *extension = strrchr(path, '.');
    return extension && strcmp(extension, wanted) == 0;
}

/* The start of the file that was read last. */
static char head[HEAD_BYTES + 1];

enum cmd_file_kind cmd_file_kind_of(const char *path)
{
    static const char bolt_magic[] = "\xed\xda\x0c\xed";
    head[0] = '\0';
    struct stat facts;
    bool is_regular = stat(path, &facts) == 0 && S_ISREG(facts.st_mode); /* Reading would empty a pipe. */
    FILE *file = is_regular ? fopen(path, "rb") : NULL;
    if (!file) {
        return CMD_FILE_LUA;
    }
    size_t size = fread(head, 1, HEAD_BYTES, file);
    (void)fclose(file);

    if (size > BOLT_MAGIC_OFFSET + strlen(bolt_magic) &&
        memcmp(head + BOLT_MAGIC_OFFSET, bolt_magic, strlen(bolt_magic)) == 0) {
        return CMD_FILE_SNAPSHOT;
    }

    drop_zero_bytes(head, size);
    if (has_line(head, SAMPLE_LINE)) {
        return CMD_FILE_METRICS;
    }
    return has_extension(path, ".lua") || has_line(head, RETURN_LINE) ? CMD_FILE_LUA : CMD_FILE_CONFIGURATION;
}

enum cmd_file_use cmd_file_use_of(const char *path)
{
    enum cmd_file_kind kind = cmd_file_kind_of(path);
    if (kind == CMD_FILE_SNAPSHOT) {
        return CMD_USE_CLUSTER;
    }
    if (head[0] == '\0' || has_line(head, SCENARIO_LINE)) {
        return CMD_USE_UNKNOWN;
    }

    if (strncmp(head, "\177ELF", strlen("\177ELF")) == 0) {
        return has_extension(path, ".so") ? CMD_USE_LIBRARY : CMD_USE_PROGRAM;
    }
    if (has_extension(path, ".py")) {
        return CMD_USE_PYTHON;
    }
    if (strncmp(head, "#!", strlen("#!")) == 0 && !has_extension(path, ".lua")) {
        return CMD_USE_PROGRAM;
    }

    if (kind == CMD_FILE_METRICS || has_line(head, SETTING_LINE)) {
        return CMD_USE_CLUSTER;
    }
    if (kind != CMD_FILE_LUA || !has_line(head, RETURN_LINE)) {
        return CMD_USE_UNKNOWN;
    }
    if (has_line(head, DRIVER_LINE)) {
        return CMD_USE_DRIVER;
    }
    return has_line(head, DESCRIPTION_LINE) ? CMD_USE_CLUSTER : CMD_USE_UNKNOWN;
}
