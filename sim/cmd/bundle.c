/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/bundle.h"

#include "reports/bundle_files.h"
#include "sim/base/affixes.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/folder.h"
#include "sim/cmd/pack.h"
#include "sim/servers/image/folder_archive.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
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

/* `source` is a sweep's folder, or a fuzzer's results file. */
static int bundle(const char *source, const char *output)
{
    struct stat facts;
    const char *folder = stat(source, &facts) == 0 && S_ISREG(facts.st_mode) ? NULL : source;
    char db_path[CMD_PATH_MAX];
    (void)snprintf(db_path, sizeof db_path, "%s%s", source, folder ? "/results.db" : "");

    char default_output[CMD_PATH_MAX];
    char name[CMD_PATH_MAX];
    char temporary[CMD_PATH_MAX];
    char error[REPORT_TEXT_MAX];
    size_t size = strlen(source);
    while (size > 1 && source[size - 1] == '/') {
        size--;
    }
    if (!folder && sim_ends_with(source, ".db")) {
        size -= strlen(".db");
    }
    (void)snprintf(default_output, sizeof default_output, "%.*s%s", (int)size, source, ending);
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
    if (!report_bundle_fill(db_path, folder, temporary, cmd_folder_is_output, error)) {
        fprintf(stderr, "faultline bundle: %s\n", error);
    } else if (!image_folder_pack(temporary, name, output)) {
        fprintf(stderr, "faultline bundle: %s: cannot be written\n", output);
        (void)remove(output);
        status = CMD_UNJUDGED;
    } else {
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
        fprintf(stderr,
                "faultline bundle: found %s, expected one FOLDER of sweep -o, or one FILE of fuzz --db\n",
                line->word_count > 1 ? "several" : "none");
        return CMD_WRONG;
    }
    return bundle(line->words[0], cmd_text(line, OPTION_ARCHIVE));
}
