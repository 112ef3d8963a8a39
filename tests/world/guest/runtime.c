/* A core that only uses the C runtime, as --core-options says. SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* mremap */
#include <assert.h>
#include <faultline/core.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

static struct fl_host host;
static uint64_t id;
static pthread_key_t key;
static _Thread_local uint64_t local_id = 100;
static char global[8];

static void check_locals(struct fl_done *done, enum fl_status status)
{
    assert(status == FL_OK);
    assert(local_id == id);
    assert(*(uint64_t *)pthread_getspecific(key) == id);
    host.after(host.context, 50000000, done);
}

static void use_locals(void)
{
    static struct fl_done timer = {check_locals};
    assert(local_id == 100);
    local_id = id;
    for (int i = 0; i < 600; i++) /* Two incarnations would exhaust the process's keys. */
        assert(pthread_key_create(&key, free) == 0);
    pthread_setspecific(key, memcpy(malloc(sizeof id), &id, sizeof id));
    check_locals(&timer, FL_OK);
}

/* A leaked mapping would change the address in the next run, which --verify detects. */
static void use_mappings(void)
{
    char text[32];
    char *pages = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    assert(pages[0] == 0);
    pages[0] = 1;
    pages = mremap(pages, 4096, 1 << 20, MREMAP_MAYMOVE);
    assert(pages[0] == 1);
    snprintf(text, sizeof text, "%p", (void *)pages);
    host.log(host.context, text);
}

/* NOLINTBEGIN(clang-analyzer-unix.Malloc) */
static void misuse_memory(const char *how)
{
    char *volatile block = malloc(41);
    volatile size_t size = 41;
    char local[40];
    if (strcmp(how, "overflow") == 0)
        block[size] = 1; /* overflow */
    if (strcmp(how, "memset") == 0)
        memset(block, 0, size + 1); /* memset */
    if (strcmp(how, "stack") == 0)
        local[size] = 1; /* stack */
    if (strcmp(how, "global") == 0)
        global[size - 33] = 1; /* global */
    free(block);
    if (strcmp(how, "freed") == 0 && malloc(size))
        block[20] = 1; /* freed */
    if (strcmp(how, "twice") == 0)
        free(block); /* twice */
}
/* NOLINTEND(clang-analyzer-unix.Malloc) */

static void *start(const struct fl_host *given, const struct fl_start *start)
{
    host = *given; /* once per incarnation */
    id = start->id;
    use_locals();
    use_mappings();
    misuse_memory(start->options);
    while (strcmp(start->options, "flood") == 0)
        host.send(host.context, id % 3 + 1, (struct fl_bytes){"x", 1}, NULL, 0, 0, NULL);
    for (volatile bool spins = strcmp(start->options, "spin") == 0; spins;) {
    }
    return &host;
}

static void ignore(void *node, uint64_t number, struct fl_bytes bytes)
{
    (void)node;
    (void)number;
    (void)bytes;
}

/* Under contract 1, the garbage lies where later versions have fields. */
const struct {
    struct fl_core core;
    uint64_t garbage[2];
} faultline_core = {
    {.version = FL_CORE_VERSION, .name = "runtime", .start = start, .receive = ignore, .propose = ignore},
    {UINT64_MAX, UINT64_MAX}};
