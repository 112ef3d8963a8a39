/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/bundle.h"

#include "reports/bundle_files.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/folder.h"
#include "sim/cmd/pack.h"
#include "sim/servers/image/folder_archive.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char ending[] = ".tar.gz";

/* The file name without its archive extension. */
static void name_of(const char *path, char out[CMD_PATH_MAX])
{
    const char *slash = strrchr(path, '/');
    (void)snprintf(out, CMD_PATH_MAX, "%s", slash ? slash + 1 : path);
    char *end = strstr(out, ".t"); /* .tar.gz, .tgz */
    if (end && end != out) {
        *end = '\0';
    }
    for (char *at = out; *at != '\0'; at++) { /* These are special in tar's --transform. */
        *at = strchr("|\\&\n", *at) ? '-' : *at;
    }
}

static int bundle(const char *folder, const char *output)
{
    char default_output[CMD_PATH_MAX];
    char name[CMD_PATH_MAX];
    char temporary[CMD_PATH_MAX];
    char error[REPORT_TEXT_MAX];
    size_t size = strlen(folder);
    while (size > 1 && folder[size - 1] == '/') {
        size--;
    }
    (void)snprintf(default_output, sizeof default_output, "%.*s%s", (int)size, folder, ending);
    output = output ? output : default_output;
    if (access(output, F_OK) == 0) {
        fprintf(stderr, "faultline bundle: %s: already exists; choose another name with -o\n", output);
        return CMD_WRONG;
    }
    if (!cmd_pack_folder(temporary)) {
        fprintf(stderr, "faultline bundle: cannot create a temporary folder in $TMPDIR or /tmp\n");
        return CMD_UNJUDGED;
    }
    name_of(output, name);
    int status = CMD_WRONG;
    if (!report_bundle_fill(folder, temporary, cmd_folder_is_output, error)) {
        fprintf(stderr, "faultline bundle: %s\n", error);
    } else if (!image_folder_pack(temporary, name, output)) {
        fprintf(stderr, "faultline bundle: %s: cannot be written\n", output);
        (void)remove(output);
        status = CMD_UNJUDGED;
    } else {
        char db_path[CMD_PATH_MAX];
        (void)snprintf(db_path, sizeof db_path, "%s/results.db", folder);
        report_bundle_summarise_files(db_path, stdout);
        printf("%s: written; reproduce its runs with faultline verify\n", output);
        status = CMD_HELD;
    }
    cmd_pack_remove(temporary);
    return status;
}

int cmd_bundle(struct cmd_line *line)
{
    if (line->word_count != 1 || line->words[0][0] == '\0') {
        fprintf(stderr, "faultline bundle: found %s, expected one FOLDER written by faultline sweep -o\n",
                line->word_count > 1 ? "several" : "none");
        return CMD_WRONG;
    }
    return bundle(line->words[0], cmd_text(line, OPTION_ARCHIVE));
}
