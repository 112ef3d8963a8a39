/* The durable state: a log of checksummed records. With files=two, the term and vote are in a file that is replaced. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "server.h"

#include <errno.h>
#include <fcntl.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct record {
    struct entry entry;
    int index, term, vote;
    uint32_t checksum;
};

static int log_file;
static bool is_dirty;

static void sync_file(int fd)
{
    if (fsync(fd) != 0) {
        die("fsync");
    }
}

static void sync_folder(void)
{
    int fd = open(".", O_RDONLY);
    sync_file(fd);
    close(fd);
}

static void enter_folder(void)
{
    char *path = strdup(option("folder"));
    if (chdir("/") != 0) {
        die("/");
    }
    for (const char *name = strtok(path, "/"); name; name = strtok(NULL, "/")) {
        if (mkdir(name, 0700) != 0 && errno != EEXIST) {
            die(name);
        }
        sync_folder();
        if (chdir(name) != 0) {
            die(name);
        }
    }
    free(path);
}

/* Takes the records up to the first torn one, and returns their size. */
static off_t replay(int fd)
{
    for (off_t size = 0;; size += sizeof(struct record)) {
        struct record record;
        ssize_t count = read(fd, &record, sizeof record);
        if (count < 0) {
            die("read");
        }
        if (count != sizeof record || record.checksum != hash(&record, offsetof(struct record, checksum))) {
            return size;
        }

        raft.term = record.term;
        raft.vote = record.vote;
        raft.has_restarted = true;
        if (record.index != 0 && !has_flaw("forgets-log")) {
            raft.log[record.index] = record.entry;
            raft.last = record.index;
        }
    }
}

void storage_load(void)
{
    enter_folder();
    log_file = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
    if (log_file < 0 || ftruncate(log_file, replay(log_file)) != 0) {
        die("log");
    }
    sync_file(log_file);
    sync_folder();

    int fd = open("vote", O_RDONLY);
    if (fd >= 0) {
        replay(fd);
        close(fd);
    }
}

static void write_record(int fd, int index)
{
    struct record record = {.entry = raft.log[index], .index = index, .term = raft.term, .vote = raft.vote};
    record.checksum = hash(&record, offsetof(struct record, checksum));
    for (size_t done = 0; done < sizeof record;) {
        ssize_t count = write(fd, (const char *)&record + done, sizeof record - done);
        if (count < 0) {
            die("write");
        }
        done += count;
    }
}

static void replace_vote(void)
{
    int fd = open("vote.new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
    if (fd < 0) {
        die("vote.new");
    }
    write_record(fd, 0);
    sync_file(fd);
    close(fd);

    if (rename("vote.new", "vote") != 0) {
        die("rename");
    }
    sync_folder();
}

void storage_save(int index)
{
    if (index == 0 && option_is("files", "two")) {
        replace_vote();
    } else {
        write_record(log_file, index);
        is_dirty = true;
    }
}

void storage_sync(void)
{
    if (is_dirty && !has_flaw("no-sync")) {
        sync_file(log_file);
    }
    is_dirty = false;
}
