/* permissions own|all: prints the result of file operations under many modes, to be compared with the host's kernel.
 * It works in the current folder. With `all`, it runs as root, and also tries other users and groups. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

enum { OWNER = 71, GROUP = 72, OTHER = 73 };

static const struct actor {
    const char *name;
    uid_t user;
    gid_t group;
    gid_t extra_group;
} actors[] = {{"owner", OWNER, OTHER, OTHER},
              {"group", OTHER, GROUP, OTHER},
              {"extra", OTHER, OTHER, GROUP},
              {"other", OTHER, OTHER, OTHER},
              {"root", 0, 0, 0}};

static void must(int result)
{
    if (result < 0) {
        perror("permissions");
        exit(1);
    }
}

static void show(const char *name, int result)
{
    printf(" %s=%d", name, result < 0 ? errno : 0);
}

static int try_open(const char *path, int flags)
{
    int fd = open(path, flags, 0600);
    return fd < 0 ? fd : close(fd);
}

static void show_mode(const char *path)
{
    struct stat status = {0};
    show("stat", stat(path, &status));
    printf(":%o:%d", status.st_mode, status.st_gid == GROUP);
}

static void try_all(void)
{
    show("list", try_open("d", O_RDONLY));
    show("path", try_open("d/f", O_PATH));
    show("read", try_open("d/f", O_RDONLY));
    show("write", try_open("d/f", O_WRONLY));
    show("empty", try_open("d/f", O_RDONLY | O_TRUNC));
    show("missing", try_open("d/missing", O_RDONLY));
    show("truncate", truncate("d/f", 0));
    show("real", access("d/f", W_OK));
    show("effective", faccessat(AT_FDCWD, "d/f", R_OK | W_OK, AT_EACCESS));
    show("touch", utimensat(AT_FDCWD, "d/f", NULL, 0));
    show("times", utimensat(AT_FDCWD, "d/f", (struct timespec[]){{1, 0}, {1, 0}}, 0));
    show("chmod", chmod("d/f", 06755));
    show_mode("d/f");
    show("chgrp", chown("d/f", (uid_t)-1, getegid()));
    show("chown", chown("d/f", OTHER, (gid_t)-1));
    show_mode("d/f");
    show("create", try_open("d/new", O_CREAT | O_WRONLY));
    show("exists", mkdir("d/f", 0700));
    show("mkdir", mkdir("d/folder", 0700));
    show_mode("d/folder");
    show("symlink", symlink("f", "d/link"));
    show("replace", rename("d/new", "d/f"));
    show("unlink", unlink("d/f"));
    show("move", rename("d/sub", "moved"));
    show("rename", rename("d/sub", "d/renamed"));
    show("chdir", chdir("d"));
}

/* Without an actor, the process keeps its ids and owns the files. */
static void run_case(const struct actor *actor, mode_t folder_mode, mode_t file_mode)
{
    static const char *const paths[] = {"d/f", "d/sub", "d"};
    char name[64];
    (void)snprintf(name, sizeof name, "%s-%o-%o", actor ? actor->name : "own", folder_mode, file_mode);
    must(mkdir(name, 0777));
    must(chdir(name));
    must(mkdir("d", 0700));
    must(mkdir("d/sub", 0700));
    must(try_open("d/f", O_CREAT | O_WRONLY));
    for (int i = 0; i < 3; i++) {
        if (actor) {
            must(chown(paths[i], OWNER, GROUP));
        }
        must(chmod(paths[i], i == 2 ? folder_mode : file_mode));
    }
    if (actor) {
        must(setgroups(1, &actor->extra_group));
        must(setegid(actor->group));
        must(seteuid(actor->user));
    }
    printf("%s", name);
    try_all();
    printf("\n");
    must(seteuid(getuid()));
}

int main(int argc, char **argv)
{
    static const mode_t folder_modes[] = {0, 0751, 0643, 0137, 0570, 01777, 02777};
    static const mode_t file_modes[] = {0, 0642, 0426, 0264};
    int is_all = argc > 1 && strcmp(argv[1], "all") == 0;
    int top = open(".", O_RDONLY);
    must(top);
    (void)umask(0);
    for (size_t actor = 0; actor < (is_all ? sizeof actors / sizeof actors[0] : 1); actor++) {
        for (size_t folder = 0; folder < sizeof folder_modes / sizeof folder_modes[0]; folder++) {
            for (size_t file = 0; file < sizeof file_modes / sizeof file_modes[0]; file++) {
                run_case(is_all ? &actors[actor] : NULL, folder_modes[folder], file_modes[file]);
                must(fchdir(top));
            }
        }
    }
    return 0;
}
