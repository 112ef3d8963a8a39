/* Outputs are known from the command line, but inputs appear while it is carried out: a script requires a module, and
 * a Compose file names an environment file. Each input is therefore compared with the outputs when it is read, so that
 * most commands are refused before they run anything. Inputs are also remembered, for outputs whose names are made up
 * later, such as a sweep's tables.
 *
 * A worker may be the first to read a file, so the inputs and the conflict are in shared memory. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/base/file_guard.h"

#include "sim/base/affixes.h"
#include "sim/base/exhaustion.h"
#include "sim/base/memory.h"

#include <elf.h>
#include <limits.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { INPUT_COUNT_MAX = 1 << 15, HEAD_BYTES = 1 << 18, LINK_COUNT_MAX = 40 };

struct identity {
    dev_t device;
    ino_t inode;
};

struct output {
    char *option;
    char *path;
    char *resolved;
    enum sim_output_kind kind;
    bool exists;
    struct identity identity;
    bool has_old_verdict; /* It is an earlier report, which this command has not replaced yet. */
};

struct inputs {
    atomic_uint count;
    struct identity items[INPUT_COUNT_MAX];
};

static struct {
    struct output *outputs;
    uint32_t output_count;
    uint32_t output_capacity;
    struct shared {
        atomic_bool has_conflict;
        char conflict[1000];
        struct inputs files;
        struct inputs entries;
    } * shared;
} guard;

static bool is_same(struct identity identity, const struct stat *facts)
{
    return identity.device == facts->st_dev && identity.inode == facts->st_ino;
}

static bool contains(struct inputs *inputs, const struct stat *facts)
{
    unsigned count = atomic_load(&inputs->count);
    for (unsigned slot = 0; slot < count && slot < INPUT_COUNT_MAX; slot++) {
        if (is_same(inputs->items[slot], facts)) {
            return true;
        }
    }
    return false;
}

static void remember(struct inputs *inputs, const struct stat *facts)
{
    unsigned slot = atomic_fetch_add(&inputs->count, 1);
    if (slot < INPUT_COUNT_MAX) {
        inputs->items[slot] = (struct identity){facts->st_dev, facts->st_ino};
    }
}

static void refuse(const struct output *output, const char *cause, const char *other)
{
    if (!atomic_exchange(&guard.shared->has_conflict, true)) {
        (void)snprintf(guard.shared->conflict, sizeof guard.shared->conflict,
                       "%.20s %.400s: %s%.400s; choose another name", output->option, output->path, cause,
                       other);
    }
}

/* --- the content of a file --- */

/* Returns the start of a regular file as a string, for free(). */
static char *read_head(const char *path)
{
    struct stat facts;
    char *head = sim_allocate(HEAD_BYTES + 1);
    FILE *file = stat(path, &facts) == 0 && S_ISREG(facts.st_mode) ? fopen(path, "rbe") : NULL;
    if (file) {
        head[fread(head, 1, HEAD_BYTES, file)] = '\0';
        (void)fclose(file);
    }
    return head;
}

static bool is_database(const char *path)
{
    char *head = read_head(path);
    bool is_one = sim_starts_with(head, "SQLite format 3");
    free(head);
    return is_one;
}

/* Returns 0 for content that no command wrote, and every format if there is nothing to lose. */
static uint32_t formats_of(const char *path)
{
    static const struct {
        enum sim_format format;
        const char *start;
        const char *later;
    } formats[] = {{SIM_FORMAT_JSON, "{\n", " \"faultline\": \""},
                   {SIM_FORMAT_HTML, "<!DOCTYPE html>", "<title>Faultline"},
                   {SIM_FORMAT_HTML, "<!doctype html>", "<title>faultline check"},
                   {SIM_FORMAT_JUNIT, "<?xml", "<testsuites name=\"faultline\""},
                   {SIM_FORMAT_PERFETTO, "{\"displayTimeUnit\"", "{\"faultline\":"},
                   {SIM_FORMAT_SCENARIO, "-- Violates \"", "\n-- Shrunk from "},
                   {SIM_FORMAT_SUMMARY, SIM_SUMMARY_TITLE, ""},
                   {SIM_FORMAT_TRACE, "FAULTTR", ""},
                   {SIM_FORMAT_COVERAGE, "TN:\nSF:", ""},
                   {SIM_FORMAT_ARCHIVE, "\x1f\x8b", ""},
                   {SIM_FORMAT_CAPTURE, "\x0a\x0d\x0d\x0a", ""},
                   {SIM_FORMAT_CAPTURE, "\x4d\x3c\xb2\xa1", ""},
                   {SIM_FORMAT_KEY_LOG, "CLIENT_RANDOM ", ""},
                   {SIM_FORMAT_KEY_LOG, "CLIENT_", "_TRAFFIC_SECRET"},
                   {SIM_FORMAT_KEY_LOG, "SERVER_", "_TRAFFIC_SECRET"},
                   {SIM_FORMAT_DATABASE, "SQLite format 3", ""},
                   {SIM_FORMAT_SWEEP, "", "seed,metric,value"},
                   {SIM_FORMAT_SWEEP, "", "metric,count,min,median,"},
                   {SIM_FORMAT_SWEEP, "", "metric,stat,count,"},
                   {SIM_FORMAT_SWEEP, "", "stat,metric,found,"},
                   {SIM_FORMAT_SWEEP, "{", "\"made\": "},
                   {SIM_FORMAT_SWEEP, "set encoding utf8\n", ""},
                   {SIM_FORMAT_EXPORT, "<svg ", " class=\"activity\" "},
                   {SIM_FORMAT_EXPORT, "number,time_s,machine,", ""},
                   {SIM_FORMAT_EXPORT, "{:index 0, ", ""},
                   {SIM_FORMAT_EXPORT, "sequenceDiagram\n", ""},
                   {SIM_FORMAT_EXPORT, "{\"level\":\"debug\",", "\"tag\":\"trace\""},
                   {SIM_FORMAT_EXPORT, "{\"level\":\"warn\",", "\"ts\":1000000000.000000000000000001,"},
                   {SIM_FORMAT_EXPORT, "(?<host>", ""}};
    struct stat facts;
    if (stat(path, &facts) != 0 || !S_ISREG(facts.st_mode) || facts.st_size == 0) {
        return UINT32_MAX;
    }

    char *head = read_head(path);
    uint32_t found =
        sim_starts_with(head, ELFMAG) && head[offsetof(Elf64_Ehdr, e_type)] == ET_CORE ? SIM_FORMAT_CORE : 0;
    for (size_t i = 0; i < sizeof formats / sizeof formats[0]; i++) {
        if (sim_starts_with(head, formats[i].start) && strstr(head, formats[i].later)) {
            found |= (uint32_t)formats[i].format;
        }
    }

    /* SQLite writes the first page last, so a command that was killed can leave it blank. */
    static const char blank_page[512] = {0};
    if (memcmp(head, blank_page, sizeof blank_page) == 0) {
        found |= SIM_FORMAT_DATABASE;
    }
    free(head);
    return found;
}

/* Other programs write the remaining formats too. */
bool sim_guard_is_foreign(const char *path)
{
    return (formats_of(path) & ~(uint32_t)(SIM_FORMAT_ARCHIVE | SIM_FORMAT_CAPTURE | SIM_FORMAT_CORE |
                                           SIM_FORMAT_KEY_LOG | SIM_FORMAT_DATABASE)) == 0;
}

/* --- outputs --- */

/* Like realpath, also for a file that does not exist yet, to which a link may already point. */
static char *resolve(const char *given)
{
    char path[2 * PATH_MAX];
    char real[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s%.*s", given[0] == '/' ? "" : "./", PATH_MAX, given);
    for (int i = 0; i < LINK_COUNT_MAX; i++) {
        char target[PATH_MAX] = "";
        if (readlink(path, target, sizeof target - 1) <= 0) {
            break;
        }
        char *name = target[0] == '/' ? path : strrchr(path, '/') + 1;
        (void)snprintf(name, sizeof path - (size_t)(name - path), "%s", target);
    }
    for (char *slash = path + strlen(path); (slash = memrchr(path, '/', (size_t)(slash - path)));) {
        *slash = '\0';
        bool exists = realpath(path, real) != NULL;
        *slash = '/';
        if (exists) {
            size_t size = strlen(real) + strlen(slash) + 1;
            char *whole = sim_allocate(size);
            (void)snprintf(whole, size, "%s%s", real, slash);
            return whole;
        }
    }
    return sim_copy_text(path);
}

static void start_guard(void)
{
    void *memory =
        mmap(NULL, sizeof *guard.shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (memory == MAP_FAILED) {
        sim_out_of_memory();
    }
    guard.shared = memory;
}

void sim_guard_output(const char *option, const char *path, enum sim_output_kind kind)
{
    if (!guard.shared) {
        start_guard();
    }
    struct stat facts = {0};
    bool exists = stat(path, &facts) == 0;
    if (exists && !S_ISREG(facts.st_mode)) {
        return; /* A pipe or a device has nothing to lose, and the files in a folder are checked one by one. */
    }
    guard.outputs =
        sim_grow(guard.outputs, &guard.output_capacity, guard.output_count + 1, sizeof *guard.outputs);
    struct output *output = &guard.outputs[guard.output_count++];
    *output = (struct output){.option = sim_copy_text(option),
                              .path = sim_copy_text(path),
                              .resolved = resolve(path),
                              .kind = kind,
                              .exists = exists,
                              .identity = {facts.st_dev, facts.st_ino}};
    for (const struct output *other = guard.outputs; other < output; other++) {
        if (strcmp(other->resolved, output->resolved) == 0 ||
            (exists && other->exists && is_same(other->identity, &facts))) {
            refuse(output, "is also written by ", other->option);
        }
    }
    if (kind == SIM_OUTPUT_REPORT && is_database(path)) {
        refuse(output, "is a database, which a report must not replace", "");
    }
}

bool sim_guard_is_stream(const char *path)
{
    return sim_starts_with(path, "/dev/std") || sim_starts_with(path, "/dev/fd/") ||
           sim_starts_with(path, "/proc/self/fd/");
}

void sim_guard_format(const char *path, uint32_t formats)
{
    for (uint32_t slot = 0; slot < guard.output_count; slot++) {
        struct output *output = &guard.outputs[slot];
        if (!output->exists || strcmp(output->path, path) != 0 || sim_guard_is_stream(path)) {
            continue;
        }
        uint32_t found = formats_of(path) & formats;
        if (found == 0) {
            refuse(output, "would replace a file of another kind", "");
        }
        output->has_old_verdict = (found & SIM_FORMATS_OF_VERDICT) != 0;
    }
}

void sim_guard_clear_old_verdicts(void)
{
    for (uint32_t slot = 0; slot < guard.output_count; slot++) {
        struct output *output = &guard.outputs[slot];
        struct stat facts;
        if (output->has_old_verdict && stat(output->resolved, &facts) == 0 &&
            is_same(output->identity, &facts) && !contains(&guard.shared->files, &facts)) {
            (void)!truncate(output->resolved, 0);
        }
        output->has_old_verdict = false;
    }
}

/* --- inputs --- */

static bool lies_in(const char *resolved, const char *folder)
{
    char real[PATH_MAX];
    return realpath(folder, real) && sim_starts_with(resolved, real) && resolved[strlen(real)] == '/';
}

/* A results file replaces only another results file, wherever it is. */
static bool may_replace_entry(const struct output *output)
{
    return output->kind == SIM_OUTPUT_RESULTS || !sim_guard_is_foreign(output->path);
}

void sim_guard_input(const char *path)
{
    int error = errno;
    struct stat facts;
    if (guard.shared && stat(path, &facts) == 0 && !contains(&guard.shared->files, &facts)) {
        remember(&guard.shared->files, &facts);
        for (uint32_t slot = 0; slot < guard.output_count; slot++) {
            const struct output *output = &guard.outputs[slot];
            if (output->exists && is_same(output->identity, &facts)) {
                refuse(output, "is both an output and the input ", path);
            } else if (output->exists && output->kind == SIM_OUTPUT_REPORT && S_ISDIR(facts.st_mode) &&
                       lies_in(output->resolved, path) && !may_replace_entry(output)) {
                refuse(output, "is both an output and an input in ", path);
            }
        }
    }
    errno = error;
}

void sim_guard_folder_entry(const char *path)
{
    int error = errno;
    struct stat facts;
    if (guard.shared && stat(path, &facts) == 0 && facts.st_size > 0) {
        remember(&guard.shared->entries, &facts);
        for (uint32_t slot = 0; slot < guard.output_count; slot++) {
            const struct output *output = &guard.outputs[slot];
            if (output->exists && is_same(output->identity, &facts) && !may_replace_entry(output)) {
                refuse(output, "is both an output and the input ", path);
            }
        }
    }
    errno = error;
}

/* --- writing --- */

const char *sim_guard_conflict(void)
{
    return guard.shared && atomic_load(&guard.shared->has_conflict) ? guard.shared->conflict : NULL;
}

bool sim_guard_may_write(const char *path)
{
    struct stat facts;
    if (!guard.shared || stat(path, &facts) != 0 || !S_ISREG(facts.st_mode)) {
        return true;
    }
    if (sim_guard_conflict() || contains(&guard.shared->files, &facts) ||
        (contains(&guard.shared->entries, &facts) && sim_guard_is_foreign(path))) {
        errno = SIM_GUARD_ERRNO;
        return false;
    }
    return true;
}

bool sim_guard_may_replace(const char *option, const char *path, uint32_t formats)
{
    if (!sim_guard_may_write(path)) {
        return false;
    }

    sim_guard_output(option, path, SIM_OUTPUT_COPY);
    sim_guard_format(path, formats);
    errno = SIM_GUARD_ERRNO;
    return !sim_guard_conflict();
}

FILE *sim_guard_open(const char *path, const char *mode)
{
    FILE *file = sim_guard_may_write(path) ? fopen(path, mode) : NULL;
    for (uint32_t slot = 0; file && slot < guard.output_count; slot++) {
        guard.outputs[slot].has_old_verdict &= strcmp(guard.outputs[slot].path, path) != 0;
    }
    return file;
}
