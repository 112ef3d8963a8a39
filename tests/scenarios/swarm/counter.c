/* counter MODE FOLDER: issues a rising number twice a second, and keeps it in FOLDER.
 * Modes that begin with "ok" are sound. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
enum { WORDS = 1500 };
static const char *mode;
static int folder;
static int is(const char *name)
{
    return !strcmp(mode, name);
}
static void need(int ok, const char *what)
{
    if (!ok) {
        fprintf(stderr, "fatal: %s\n", what);
        exit(1);
    }
}
static void issue(long n)
{
    dprintf(1, "issued %ld\n", n);
}

static long load(const char *name)
{
    long n = 0;
    int file = open(name, O_RDONLY);
    if (file >= 0 && read(file, &n, sizeof n) < 0)
        exit(1);
    close(file);
    return n;
}

static void save(const char *name, long n)
{
    int file = open(is("in-place") ? name : "new", O_CREAT | O_TRUNC | O_WRONLY, 0600);
    need(write(file, &n, sizeof n) == sizeof n, "write");
    if (!is("sync-after-rename") && !is("no-sync"))
        fsync(file);
    if (is("unlink-first"))
        unlink(name);
    if (!is("in-place"))
        rename("new", name);
    if (is("sync-after-rename"))
        fsync(file);
    if (!is("no-folder-sync"))
        fsync(folder);
    close(file);
}

static void journal(void)
{
    static long record[WORDS];
    long n = 0;
    int file = open("journal", O_CREAT | O_RDWR | O_APPEND, 0600), size;
    while ((size = read(file, record, sizeof record)) == sizeof record) {
        int is_whole = 1;
        for (int i = 0; i < WORDS; i++)
            is_whole &= record[i] == n + 1;
        if (strstr(mode, "marker") && record[WORDS - 1] == n + 1)
            need(is_whole, "damaged record");
        if (!is_whole)
            break;
        n++;
    }
    if (is("journal-short"))
        need(size % sizeof record == 0, "short record");
    need(!ftruncate(file, n * sizeof record) && !fsync(file) && !fsync(folder), "repair");
    for (;; usleep(500000)) {
        n++;
        for (int i = 0; i < WORDS; i++)
            record[i] = n;
        size = is("journal-marker-apart") ? sizeof record - sizeof n : sizeof record;
        need(write(file, record, size) == size, "write");
        if (is("journal-marker-apart"))
            need(write(file, &n, sizeof n) == sizeof n, "write");
        fsync(file);
        issue(n);
    }
}

int main(int count, char **words)
{
    need(count == 3, "usage");
    mode = words[1];
    mkdir(words[2], 0755);
    need(!chdir(words[2]), "chdir");
    folder = open(".", O_RDONLY);
    if (strstr(mode, "journal"))
        journal();
    long n = load("counter");
    if (is("two-files"))
        need(load("copy") == n, "the files disagree");
    for (;; usleep(500000)) {
        n++;
        if (is("reply-first"))
            issue(n);
        save("counter", n);
        if (is("two-files"))
            save("copy", n);
        if (!is("reply-first"))
            issue(n);
    }
}
