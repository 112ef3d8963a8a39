/* A store of one member, which compacts its log every 400 writes. Each file is first written as `next`. Its arguments:
 *
 *     renamed     An empty file replaces the log.
 *     truncated   The log is opened again with O_TRUNC.
 *     segments    The log continues in a file with the next number, and the old one is removed.
 *     in_place    The log has a fixed size from the start, as a database has.
 *     never       It never compacts.
 *     counter     Every 100 writes, it saves their number in a file that it never reads.
 *     cut_first   The bug: it empties the log before it has saved the snapshot. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include <arpa/inet.h>
#include <fcntl.h>
#include <glob.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { KEYS_MAX = 4096, KEY_BYTES = 512, VALUE_BYTES = 16384, LINE_BYTES = 17000, FIXED_LOG_BYTES = 1 << 19 };

static char *keys[KEYS_MAX], *values[KEYS_MAX], **arguments;
static int key_count, write_count, segment, log_fd = -1;

static void must(bool is_ok)
{
    if (!is_ok) {
        perror("disk failed");
        exit(1);
    }
}

static bool has(const char *word)
{
    char **argument = arguments;
    while (*argument && strcmp(*argument, word) != 0) {
        argument++;
    }
    return *argument != NULL;
}

static int slot_of(const char *key)
{
    int slot = 0;
    while (slot < key_count && strcmp(keys[slot], key) != 0) {
        slot++;
    }
    return slot;
}

static void set(const char *key, const char *value)
{
    int slot = slot_of(key);
    if (slot == key_count) {
        keys[key_count++] = strdup(key);
    }
    free(values[slot]);
    values[slot] = strdup(value);
}

static int create(const char *name)
{
    return open(name, O_WRONLY | O_CREAT | O_TRUNC, 0644);
}

static void sync_folder(void)
{
    int folder = open(".", O_RDONLY);
    must(fsync(folder) == 0);
    close(folder);
}

/* Returns the file, which is still open. */
static int publish(const char *name, const char *text, size_t size)
{
    int fd = create("next");
    must(write(fd, text, size) == (ssize_t)size && fsync(fd) == 0 && rename("next", name) == 0);
    sync_folder();
    return fd;
}

static void save_snapshot(void)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    for (int slot = 0; slot < key_count; slot++) {
        fprintf(out, "%s %s .\n", keys[slot], values[slot]);
    }
    fclose(out);
    close(publish("snapshot", text, size));
    free(text);
}

static void begin_segment(void)
{
    char name[32];
    snprintf(name, sizeof name, "%06d.log", ++segment);
    log_fd = create(name);

    glob_t found;
    must(glob("*.log", 0, NULL, &found) == 0);
    for (size_t slot = 0; slot + 1 < found.gl_pathc; slot++) {
        must(unlink(found.gl_pathv[slot]) == 0);
        sync_folder();
    }
    globfree(&found);
}

static void empty_log(void)
{
    close(log_fd);
    if (has("renamed")) {
        log_fd = publish("0.log", "", 0);
        return;
    }

    if (has("segments")) {
        begin_segment();
    } else {
        log_fd = create("0.log");
    }
    must((!has("in_place") || ftruncate(log_fd, FIXED_LOG_BYTES) == 0) && fsync(log_fd) == 0);
    sync_folder();
}

static void load(const char *name)
{
    static char line[LINE_BYTES], key[KEY_BYTES], value[VALUE_BYTES];
    char end = 0;
    FILE *in = fopen(name, "r");
    while (in && fgets(line, sizeof line, in) && sscanf(line, "%511s %16383s %c", key, value, &end) == 3) {
        set(key, value);
    }
    if (in) {
        fclose(in);
    }
}

static void recover(void)
{
    glob_t found = {0};
    load("snapshot");
    (void)glob("*.log", 0, NULL, &found);
    for (size_t slot = 0; slot < found.gl_pathc; slot++) {
        load(found.gl_pathv[slot]);
        segment = (int)strtol(found.gl_pathv[slot], NULL, 10);
    }
    globfree(&found);
    save_snapshot();
    empty_log();
}

static void put(const char *key, const char *value)
{
    static char text[LINE_BYTES];
    int size = snprintf(text, sizeof text, "%s %s .\n", key, value);
    must(write(log_fd, text, (size_t)size) == size && fdatasync(log_fd) == 0);
    set(key, value);

    write_count++;
    if (has("counter") && write_count % 100 == 50) {
        close(publish("counter", text, (size_t)snprintf(text, sizeof text, "%d\n", write_count)));
    }
    if (write_count % 400 != 0 || has("never")) {
        return;
    }

    if (has("cut_first")) {
        empty_log();
        save_snapshot();
    } else {
        save_snapshot();
        empty_log();
    }
}

static void serve(int client)
{
    static char line[LINE_BYTES], key[KEY_BYTES], value[VALUE_BYTES];
    setsockopt(client, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_usec = 200000}, sizeof(struct timeval));
    FILE *in = fdopen(client, "r");
    int word_count = 0;
    if (fgets(line, sizeof line, in) && strchr(line, '\n')) {
        word_count = sscanf(line, "%*s %511s %16383s", key, value);
    }

    if (word_count == 2) {
        put(key, value);
        snprintf(line, sizeof line, "OK\n");
    } else if (word_count == 1 && slot_of(key) < key_count) {
        snprintf(line, sizeof line, "VALUE %s\n", values[slot_of(key)]);
    } else {
        snprintf(line, sizeof line, "ABSENT\n");
    }
    if (word_count > 0) {
        send(client, line, strlen(line), MSG_NOSIGNAL);
    }
    fclose(in);
}

int main(int count, char **words)
{
    (void)count;
    arguments = words;
    recover();

    int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 64) != 0) {
        return 1;
    }
    for (;;) {
        serve(accept(listener, NULL, NULL));
    }
}
