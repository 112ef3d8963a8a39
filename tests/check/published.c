/* published FOLDER: compare verdicts with those of Porcupine and Knossos on their published histories.
 * tests/README.md describes the folder. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test: BUILD/tests/published DATA */
#define _POSIX_C_SOURCE 200809L
#include "sim/check/histories/import.h"
#include "sim/check/histories/unpack.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { PATH_SIZE = 1024, REFUSED = 2 };

static uint32_t passed;
static uint32_t failed;

/* As the command's exit status. */
static int judge(const char *path, enum check_model model)
{
    struct check_file_text unpacked;
    if (!check_unpack(path, &unpacked)) {
        return REFUSED;
    }
    struct check_text text = {.bytes = unpacked.bytes, .size = unpacked.size};
    struct check_import import = {.texts = &text, .text_count = 1, .model = model};
    struct check_recording recording;
    struct check_revisions revised = {0};
    int status = REFUSED;
    check_recording_init(&recording);
    if (check_import_texts(&import, &recording, &revised)) {
        bool is_revised = model == CHECK_MODEL_ETCD;
        enum check_linear_verdict verdict =
            is_revised ? CHECK_LINEARIZABLE : check_linear(&recording).verdict;
        status = is_revised                      ? check_revisions_judge(&revised).fault != CHECK_REVISED_FINE
                 : verdict == CHECK_LINEARIZABLE ? 0
                 : verdict == CHECK_NOT_LINEARIZABLE ? 1
                                                     : 3;
    }
    check_recording_release(&recording);
    check_revisions_release(&revised);
    free(unpacked.bytes);
    return status;
}

static void expect(const char *path, enum check_model model, int expected)
{
    int status = judge(path, model);
    passed += status == expected;
    if (status != expected) {
        failed++;
        printf("%s: found %d, expected %d\n", path, status, expected);
    }
}

/* Every file in a folder whose name has `part` in it. */
static void expect_all(const char *folder, const char *part, enum check_model model, int expected)
{
    DIR *entries = opendir(folder);
    for (struct dirent *entry = entries ? readdir(entries) : NULL; entry; entry = readdir(entries)) {
        char path[PATH_SIZE];
        (void)snprintf(path, sizeof path, "%s/%s", folder, entry->d_name);
        if (entry->d_name[0] != '.' && strstr(entry->d_name, part)) {
            expect(path, model, expected);
        }
    }
    if (entries) {
        closedir(entries);
    }
}

static void read_verdicts(const char *folder)
{
    char path[PATH_SIZE];
    (void)snprintf(path, sizeof path, "%s/histories/verdicts.txt", folder);
    FILE *file = fopen(path, "r");
    char name[128];
    char verdict[32];
    while (file && fscanf(file, "%127s %31s", name, verdict) == 2) {
        (void)snprintf(path, sizeof path, "%s/histories/%s", folder, name);
        expect(path, CHECK_MODEL_CAS_REGISTER, strcmp(verdict, "linearizable") != 0);
    }
    if (file) {
        fclose(file);
    }
}

static void read_histories(const char *folder)
{
    char path[PATH_SIZE];
    (void)snprintf(path, sizeof path, "%.900s/histories", folder);
    read_verdicts(folder);
    expect_all(path, "-ok.txt", CHECK_MODEL_KV, 0);
    expect_all(path, "-bad.txt", CHECK_MODEL_KV, 1);
}

int main(int argc, char **argv)
{
    const char *folder = argc > 1 ? argv[1] : ".";
    char path[PATH_SIZE];
    read_histories(folder);
    (void)snprintf(path, sizeof path, "%s/outside", folder);
    read_histories(path);
    (void)snprintf(path, sizeof path, "%s/histories/knossos/good", folder);
    expect_all(path, "", CHECK_MODEL_CAS_REGISTER, 0);
    (void)snprintf(path, sizeof path, "%s/histories/knossos/bad", folder);
    expect_all(path, "", CHECK_MODEL_CAS_REGISTER, 1);
    if (passed + failed == 0) {
        printf("skipped: the published histories are missing; see tests/README.md\n");
        return 77;
    }
    printf("%u passed, %u failed\n", passed, failed);
    return failed > 0;
}
