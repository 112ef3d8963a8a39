/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/workflow.h"

#include "sim/base/affixes.h"
#include "sim/base/text.h"
#include "sim/cmd/commit.h"
#include "sim/cmd/find.h"
#include "sim/servers/etcd/release.h"
#include "sim/servers/server/host/binaries.h"

#include <assert.h>
#include <ctype.h>
#include <regex.h>
#include <stdlib.h>
#include <string.h>

#define JOB_SCRIPT "--job-script)\""
#define GITHUB_INDENT "          "
#define GITLAB_INDENT "    - "

enum { LINE_BYTES_MAX = 512, GITLAB_NEEDS_MAX = 50 };

static const char *const settings[] = {"FAULTLINE_URL", "FAULTLINE_REF", "FAULTLINE_BUILD_SERVER", NULL};

static bool matches(const char *text, const char *pattern)
{
    regex_t compiled;
    int status = regcomp(&compiled, pattern, REG_EXTENDED | REG_NOSUB);
    assert(status == 0);
    bool is_match = regexec(&compiled, text, 0, NULL, 0) == 0;
    regfree(&compiled);
    return is_match;
}

bool cmd_workflow_downloads(const char *server)
{
    return matches(server,
                   "^(etcd(@[0-9]+\\.[0-9]+\\.[0-9]+[-.0-9a-z]*)?|consul|dqlite|galera|mariadb|nats|ovsdb|"
                   "hashicorp|mongodb|postgres|postgres12|redis|valkey|vault|zookeeper)$");
}

bool cmd_workflow_accepts(const char *server)
{
    return cmd_workflow_downloads(server) ||
           (matches(server, "^[A-Za-z0-9._][-A-Za-z0-9._/]*$") && strpbrk(server, "./"));
}

bool cmd_workflow_accepts_quoted(const char *text)
{
    return strlen(text) < CMD_JOB_ARGUMENT_BYTES / 4 && matches(text, "^[-A-Za-z0-9._/:=, ]+$") &&
           !strstr(text, ": ");
}

/* `indent` starts a command in the CI system's list of commands. */
static void write_download(FILE *out, const char *indent, const struct cmd_job *job)
{
    const char *server = job->server;
    bool is_from_conda = matches(server, "^(consul|mongodb|postgres12|vault)$");
    if (etcd_is_release(server) || is_from_conda) {
        fprintf(out, "%sapt-get -qq -y install --no-install-recommends curl ca-certificates >/dev/null\n",
                indent);
    }
    if (is_from_conda) { /* Debian has no package of it. */
        fprintf(
            out,
            "%scurl -fsSL --retry 3 -o /usr/local/bin/micromamba "
            "https://github.com/mamba-org/micromamba-releases/releases/latest/download/micromamba-linux-64\n"
            "%schmod +x /usr/local/bin/micromamba\n",
            indent, indent);
    }
    if (cmd_workflow_downloads(server)) {
        fprintf(out, "%sfaultline server --get %s\n", indent,
                job->names_server_once ? "\"$" CMD_SERVER_VARIABLE "\"" : server);
    }
}

/* Writes the line with a replacement. Returns false, and writes nothing, if it does not contain `old`. */
static bool write_replaced(FILE *out, const char *line, const char *old, const char *replacement)
{
    const char *at = strstr(line, old);
    if (at) {
        fprintf(out, "%.*s%s%s", (int)(at - line), line, replacement, at + strlen(old));
    }
    return at != NULL;
}

const char *cmd_workflow_setting(const char *name)
{
    enum { HASH_DIGITS_MIN = 40 };
    static char commit[REPORT_COMMIT_SIZE + 1];
    const char *value = getenv(name);
    if (value && value[0]) {
        return value;
    }
    /* CI then runs the version that wrote its configuration, unless the build does not know its commit. */
    int digits = (int)strspn(cmd_commit, "0123456789abcdef");
    (void)snprintf(commit, sizeof commit, "%.*s", digits, cmd_commit);
    return strcmp(name, "FAULTLINE_REF") == 0 && digits >= HASH_DIGITS_MIN ? commit : "";
}

const char *cmd_workflow_check_settings(void)
{
    if (matches(cmd_workflow_setting("FAULTLINE_URL"), "^https?://[^/]*@")) {
        return "FAULTLINE_URL has credentials, which do not belong in a repository";
    }
    for (const char *const *name = settings; *name; name++) {
        if (strstr(cmd_workflow_setting(*name), "${{")) {
            return "a FAULTLINE_ variable has \"${{\", which CI would evaluate; put the command into a "
                   "script";
        }
    }
    return NULL;
}

/* Fills in the line's empty string if it belongs to a setting. */
static bool write_setting(FILE *out, const char *line)
{
    const char *empty = strstr(line, "\"\"");
    const char *const *name = settings;
    while (*name && !strstr(line, *name)) {
        name++;
    }
    if (!empty || !*name) {
        return false;
    }
    fprintf(out, "%.*s\"", (int)(empty - line), line);
    for (const char *at = cmd_workflow_setting(*name); *at; at++) {
        if (iscntrl((unsigned char)*at)) {
            fprintf(out, "\\x%02x", (unsigned)*at);
        } else {
            fprintf(out, "%s%c", strchr("\"\\", *at) ? "\\" : "", *at);
        }
    }
    fputs(empty + 1, out);
    return true;
}

void cmd_workflow_find_branch(struct cmd_job *job, const char *folder)
{
    char path[SERVER_PATH_MAX];
    char line[LINE_BYTES_MAX];
    (void)snprintf(path, sizeof path, "%s/.git/refs/remotes/origin/HEAD", folder);
    server_read_head(path, line);

    const char *name = sim_after_prefix(line, "ref: refs/remotes/origin/");
    line[strcspn(line, "\n")] = '\0';
    if (name && matches(name, "^[A-Za-z0-9][-A-Za-z0-9._/]{0,99}$")) {
        (void)snprintf(job->branch, sizeof job->branch, "\"%.100s\"", name);
    }
}

/* --- templates --- */

static void write_preparation(FILE *out, const char *indent, const struct cmd_job *job)
{
    if (job->server || job->packages || job->needs_preparation) {
        fprintf(out, "%sapt-get -qq update\n", indent);
    }
    if (job->packages) {
        fprintf(out, "%sapt-get -qq -y install --no-install-recommends %s >/dev/null\n", indent,
                job->packages);
    }
    if (job->server) {
        write_download(out, indent, job);
    }
    if (job->build) {
        fprintf(out, "%s%s\n", indent, job->build);
    }
}

/* Returns false, and writes nothing, if the line does not depend on the server. */
static bool write_server_line(FILE *out, const char *line, const char *server)
{
    /* Debian 12 has no Valkey. */
    if (strcmp(server, "valkey") == 0 && (write_replaced(out, line, "debian:12", "debian:13") ||
                                          write_replaced(out, line, "debian12", "debian13"))) {
        return true;
    }

    if (strcmp(line, "server=etcd\n") == 0) {
        fprintf(out, "server=%s\n", server);
    } else if (strcmp(line, "known=shipped\n") == 0 && !cmd_find_catalogue(server)) {
        fputs("known='' # Or shipped, once the driver has a catalogue of known bugs.\n", out);
    } else if (strstr(line, "init --server")) {
        fprintf(out,
                "# It tests %s. The containers need no options: the default seccomp profiles of Docker and\n"
                "# Podman allow what Faultline uses. The runners must be x86-64.\n",
                server);
    } else {
        return false;
    }
    return true;
}

/* An archive's URL is its version, so a commit beside it would be a second one. */
static bool is_needless_setting(const char *line, const struct cmd_job *job)
{
    bool is_archive = matches(cmd_workflow_setting("FAULTLINE_URL"), "\\.(tar\\.gz|tgz)");
    return (!job->server && strstr(line, "FAULTLINE_BUILD_SERVER")) ||
           (is_archive && matches(line, "^  (# )?FAULTLINE_REF"));
}

static void write_campaigns(FILE *out, const char *line, const struct cmd_job *job)
{
    if (job->omits_fuzzer) {
        fprintf(
            out,
            "%*s# The fuzzer looks for the server's own bugs, which this project cannot fix. To turn it on, "
            "delete fuzz from --without, or that whole option.\n",
            (int)strspn(line, " "), "");
    }
    fprintf(out, "%.*s %s\n", (int)strlen(line) - 1, line, job->arguments);
}

static void write_line(FILE *out, const char *line, const struct cmd_job *job)
{
    if (job->names_server_once && strstr(line, "# The URL of a Faultline archive")) {
        fprintf(out, "  " CMD_SERVER_VARIABLE ": %s # The release to test.\n", job->server);
    }
    if (is_needless_setting(line, job) || write_setting(out, line)) {
        return;
    }
    if (job->server && write_server_line(out, line, job->names_server_once ? "etcd" : job->server)) {
        return;
    }

    bool is_gitlab = strspn(line, " ") < strlen(GITHUB_INDENT);
    bool runs_campaigns = strstr(line, JOB_SCRIPT) && !strstr(line, " --merge") && !strstr(line, "-memory");
    if (strstr(line, "# What is tested is fetched here.")) {
        write_preparation(out, is_gitlab ? GITLAB_INDENT : GITHUB_INDENT, job);
    } else if (runs_campaigns && job->arguments[0] != '\0') {
        write_campaigns(out, line, job);
    } else {
        fputs(line, out);
    }
}

/* Removes the template's first line, and copies it with its newline. Returns false if there is none. */
static bool take_line(struct base_bytes *template, char line[LINE_BYTES_MAX])
{
    const uint8_t *end = memchr(template->data, '\n', template->size);
    if (!end) {
        return false;
    }

    size_t size = (size_t)(end - template->data) + 1;
    assert(size < LINE_BYTES_MAX);
    memcpy(line, template->data, size);
    line[size] = '\0';
    template->data += size;
    template->size -= size;
    return true;
}

static bool write_shard_count(FILE *out, const char *line, unsigned count)
{
    char text[LINE_BYTES_MAX * 4];
    (void)snprintf(text, sizeof text, "parallel: %u", count);
    if (write_replaced(out, line, "parallel: 4", text)) {
        return true;
    }

    text[0] = '\0';
    for (unsigned shard = 1; shard <= count; shard++) {
        sim_text_append_item(text, sizeof text, ", ", "%u", shard);
    }
    return write_replaced(out, line, "1, 2, 3, 4", text);
}

/* The merge would need the build and each shard. Beyond GitLab's limit, it waits for their stage instead. */
static bool write_many_shards(FILE *out, const char *line, unsigned count)
{
    return count + 1 > GITLAB_NEEDS_MAX &&
           (write_replaced(out, line, "  stage: test", "  stage: .pre") ||
            write_replaced(out, line, "needs: [faultline build, faultline shards]",
                           "dependencies: [faultline build, faultline shards]"));
}

void cmd_workflow_write(FILE *out, struct base_bytes template, const struct cmd_job *job)
{
    char line[LINE_BYTES_MAX];
    while (take_line(&template, line)) {
        bool is_written = write_shard_count(out, line, job->shard_count) ||
                          write_many_shards(out, line, job->shard_count) ||
                          (job->branch[0] != '\0' && write_replaced(out, line, "main, master", job->branch));
        if (!is_written) {
            write_line(out, line, job);
        }
    }
}
