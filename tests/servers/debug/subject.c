/* A key-value server to debug. It has what is hard for a debugger: threads, a child process, a spin loop, a
 * mapped file, string instructions and stored flags. The values "crash", "abort", "deadlock" and "loop" make
 * it fail in that way. A request is "GET key" or "PUT key value". */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { PORT = 7000, PAIR_COUNT = 64 };

static struct store {
    long write_count;
    char pairs[PAIR_COUNT][2][32];
} * store, backup;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static volatile int is_ticking;
long tick_count;
long put_count; /* Of this incarnation. */
char first_bytes[8];

static void copy_store(void)
{
    void *to = &backup;
    const void *from = store;
    size_t size = sizeof backup;
    unsigned long flags;
    __asm__ volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(size) : : "memory");
    __asm__ volatile("sub $128, %%rsp; pushfq; mov (%%rsp), %0; popfq; lea 128(%%rsp), %%rsp" : "=r"(flags));
    if (flags & 0x100) {
        puts("the trap flag is visible");
        exit(1);
    }
}

static void fail_if_asked(const char *value)
{
    if (strcmp(value, "crash") == 0) {
        *(volatile int *)(uintptr_t)8 = 1;
    } else if (strcmp(value, "abort") == 0) {
        abort();
    } else if (strcmp(value, "deadlock") == 0) {
        pthread_mutex_lock(&lock);
    }
    while (strcmp(value, "loop") == 0) {
    }
}

static void put(int slot, const char *key, const char *value)
{
    fail_if_asked(value);
    snprintf(store->pairs[slot][0], sizeof store->pairs[0][0], "%s", key);
    snprintf(store->pairs[slot][1], sizeof store->pairs[0][1], "%s", value);
    store->write_count++;
    put_count++;
    copy_store();
    msync(store, sizeof *store, MS_SYNC);
}

static void *serve(void *argument)
{
    int fd = (int)(intptr_t)argument;
    char line[128];
    FILE *input = fdopen(fd, "r");
    while (fgets(line, sizeof line, input)) {
        char key[32] = "";
        char value[32] = "";
        int slot = 0;
        int count = sscanf(line, "%*s %31s %31s", key, value);
        pthread_mutex_lock(&lock);
        while (slot + 1 < PAIR_COUNT && store->pairs[slot][0][0] && strcmp(store->pairs[slot][0], key) != 0) {
            slot++;
        }
        if (count == 2) {
            put(slot, key, value);
        }
        dprintf(fd, "%s\n", store->pairs[slot][1]);
        pthread_mutex_unlock(&lock);
    }
    fclose(input);
    return NULL;
}

static void *tick(void *argument)
{
    int random = open("/dev/urandom", O_RDONLY);
    for (is_ticking = 1;; usleep(250000)) {
        (void)__builtin_ia32_rdtsc(); /* It faults, and is emulated. */
        tick_count += read(random, first_bytes, sizeof first_bytes) > 0;
    }
    return argument;
}

int main(int count, char **arguments)
{
    (void)count;
    if (fork() == 0) {
        execl("/usr/bin/sleep", "sleep", "1000", NULL);
        perror(arguments[0]);
        return 1;
    }
    int file = open("store", O_CREAT | O_RDWR, 0600);
    store = ftruncate(file, sizeof *store) == 0 && fsync(file) == 0 && fsync(open(".", O_RDONLY)) == 0
                ? mmap(NULL, sizeof *store, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)
                : MAP_FAILED;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
    if (store == MAP_FAILED || bind(listener, (struct sockaddr *)&address, sizeof address) != 0) {
        perror("start");
        return 1;
    }
    pthread_t thread;
    pthread_create(&thread, NULL, tick, NULL);
    while (!is_ticking) {
    }
    store->pairs[PAIR_COUNT - 1][1][0] = 'M'; /* A store that nothing syncs or reads at once. */
    listen(listener, 16);
    for (;;) {
        pthread_create(&thread, NULL, serve, (void *)(intptr_t)accept(listener, NULL, NULL));
        pthread_detach(thread);
    }
}
