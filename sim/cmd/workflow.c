/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/workflow.h"

#include "sim/cmd/commit.h"
#include "sim/script/compose/compose.h"
#include "sim/server/host/cache.h"

#include <assert.h>
#include <regex.h>
#include <string.h>

#define RUN "faultline run scenarios"
#define GITHUB_INDENT "          "
#define GITLAB_INDENT "    - "

enum { LINE_BYTES_MAX = 512 };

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
    return matches(server, "^(etcd(@[0-9]+\\.[0-9]+\\.[0-9]+[-.0-9a-z]*)?|dqlite|galera|mariadb|nats|"
                           "hashicorp|postgres|redis|valkey|zookeeper)$");
}

bool cmd_workflow_accepts(const char *server)
{
    return cmd_workflow_downloads(server) ||
           (matches(server, "^[A-Za-z0-9._][-A-Za-z0-9._/]*$") && strpbrk(server, "./"));
}

/* `indent` starts a command in the CI system's list of commands. */
static void write_download(FILE *out, const char *indent, const char *server)
{
    if (!script_is_compose_file(server)) {
        fprintf(out, "%sapt-get -qq update\n", indent);
    }
    if (server_is_release(server)) {
        fprintf(out, "%sapt-get -qq -y install --no-install-recommends curl ca-certificates >/dev/null\n",
                indent);
    }
    if (script_is_compose_file(server)) {
        fprintf(out,
                "%.*s# Fetch images.tar here, from a job that has built the images and run docker "
                "save.\n%stest -e images.tar\n",
                (int)strspn(indent, " "), indent, indent);
    } else if (cmd_workflow_downloads(server)) {
        fprintf(out, "%sfaultline server --get %s\n", indent, server);
    } else {
        fprintf(out, "%.*s# Install or build the programs of %s here.\n%sfaultline server %s\n",
                (int)strspn(indent, " "), indent, server, indent, server);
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

/* CI then runs the version that wrote its configuration, unless the build does not know its commit. */
static bool write_pinned(FILE *out, const char *line)
{
    enum { HASH_DIGITS_MIN = 40 };
    char pinned[REPORT_COMMIT_SIZE + sizeof "REF:-"];
    int digits = (int)strspn(cmd_commit, "0123456789abcdef");
    (void)snprintf(pinned, sizeof pinned, "REF:-%.*s", digits, cmd_commit);
    return digits >= HASH_DIGITS_MIN && write_replaced(out, line, "REF:-HEAD", pinned);
}

static void write_line(FILE *out, const char *line, const char *server)
{
    if (write_pinned(out, line)) {
        return;
    }
    if (!server) {
        fputs(line, out);
        return;
    }
    /* Debian 12 has no Valkey. */
    if (strcmp(server, "valkey") == 0 && write_replaced(out, line, "debian:12", "debian:13")) {
        return;
    }
    if (strcmp(line, "server=etcd\n") == 0) {
        fprintf(out, "server=%s\n", server);
        return;
    }
    if (strstr(line, "# The server is fetched here.")) {
        bool is_gitlab = strspn(line, " ") < strlen(GITHUB_INDENT);
        write_download(out, is_gitlab ? GITLAB_INDENT : GITHUB_INDENT, server);
        return;
    }
    const char *run = strstr(line, RUN);
    if (strstr(line, "init --server")) {
        fprintf(out,
                "# It tests %s. The containers need no options: the default seccomp profiles of Docker and\n"
                "# Podman allow what Faultline uses. The runners must be x86-64.\n",
                server);
        return;
    }
    if (strstr(line, "- name: run scenarios")) {
        fprintf(out, "      - name: get the %s\n        run: |\n",
                script_is_compose_file(server) ? "images" : "server");
        write_download(out, GITHUB_INDENT, server);
    } else if (strstr(line, "# The merge job reports violations. ")) { /* GitLab's. */
        write_download(out, GITLAB_INDENT, server);
    }
    if (run && script_is_compose_file(server)) {
        fprintf(out, "%.*sfaultline fuzz %s --images images.tar", (int)(run - line), line, server);
    } else if (run) {
        fprintf(out, "%.*s" RUN " --server %s", (int)(run - line), line, server);
    }
    fputs(run ? run + strlen(RUN) : line, out);
}

void cmd_workflow_write(FILE *out, struct base_bytes template, const char *server)
{
    char line[LINE_BYTES_MAX];
    size_t size = 0;
    for (size_t at = 0; at < template.size; at++) {
        assert(size + 1 < sizeof line);
        line[size++] = (char)template.data[at];
        if (template.data[at] == '\n') {
            line[size] = '\0';
            write_line(out, line, server);
            size = 0;
        }
    }
}
