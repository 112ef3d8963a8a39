/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700 /* nftw */
#include "sim/cmd/pack.h"

#include "sim/cmd/cmd.h"

#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { OPEN_MAX_FOLDERS = 32 };

bool cmd_pack_folder(char out[CMD_PATH_MAX])
{
    const char *above = getenv("TMPDIR");
    char name[CMD_PATH_MAX];
    int size =
        snprintf(name, CMD_PATH_MAX, "%s/faultline.XXXXXX", above && above[0] != '\0' ? above : "/tmp");
    /* The path must stay valid after cmd_pack_run changes directory. */
    return size > 0 && size < CMD_PATH_MAX && mkdtemp(name) != NULL && realpath(name, out) != NULL;
}

static int remove_one(const char *path, const struct stat *facts, int kind, struct FTW *place)
{
    (void)facts;
    (void)kind;
    (void)place;
    return remove(path);
}

void cmd_pack_remove(const char *folder)
{
    (void)nftw(folder, remove_one, OPEN_MAX_FOLDERS, FTW_DEPTH | FTW_PHYS);
}

static int wait_for(pid_t child)
{
    int status = 0;
    bool is_over = child > 0 && waitpid(child, &status, 0) == child && WIFEXITED(status);
    return is_over ? WEXITSTATUS(status) : CMD_UNJUDGED;
}

int cmd_pack_run(const char *folder, int argc, char **argv, bool shows_errors)
{
    (void)fflush(NULL);
    pid_t child = fork();
    if (child == 0) {
        struct cmd_line line = {0};
        int nowhere = open("/dev/null", O_WRONLY);
        bool is_ready = chdir(folder) == 0 && nowhere >= 0 && dup2(nowhere, STDOUT_FILENO) >= 0 &&
                        (shows_errors || dup2(nowhere, STDERR_FILENO) >= 0);
        int status = is_ready ? cmd_start(cmd_named(argv[0]), &line, argc - 1, argv + 1) : CMD_UNJUDGED;
        (void)fflush(NULL);
        _exit(status);
    }
    return wait_for(child);
}

double cmd_pack_cpu_s(void)
{
    struct rusage usage;
    (void)getrusage(RUSAGE_CHILDREN, &usage);
    return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
           (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}
