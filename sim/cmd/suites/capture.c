/* The file is a series of records: a kind, a size and that many bytes. Each run of the seed starts it again. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/cmd/suites/test.h"

#include "sim/base/memory.h"
#include "sim/servers/server/apps/test_runners.h"
#include "sim/servers/symbols/lock_sites.h"

#include <assert.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

enum record_kind { RECORD_START, RECORD_STDOUT, RECORD_STDERR, RECORD_SITE };

struct record {
    uint32_t kind;
    uint32_t size;
};

/* --- writing --- */

static void put(const struct test_capture *capture, enum record_kind kind, const void *bytes, size_t size)
{
    struct record record = {kind, (uint32_t)size};
    const struct iovec parts[] = {{&record, sizeof record}, {(void *)(uintptr_t)bytes, size}};
    if (capture->is_on) {
        (void)!writev(capture->fd, parts, 2);
    }
}

static void on_begin(void *context, uint64_t seed)
{
    struct test_capture *capture = context;
    capture->is_on = seed == capture->seed && ftruncate(capture->fd, 0) == 0;
    put(capture, RECORD_START, NULL, 0);
}

static void on_write(void *context, int stream, struct base_bytes bytes)
{
    put(context, stream == STDOUT_FILENO ? RECORD_STDOUT : RECORD_STDERR, bytes.data, bytes.size);
}

/* The length of a function's name without its generic arguments, which can fill several lines in C++ and Rust. */
static int plain_length(const char *function)
{
    size_t length = strcspn(function, "<");
    bool is_operator = strncmp(function, "operator", strlen("operator")) == 0;
    return (int)(length == 0 || is_operator ? strlen(function) : length);
}

static void on_hold(void *context, const char *name, const struct symbols_lock_site *site, uint64_t hold_ns,
                    bool is_paced)
{
    struct test_delay delay = {.duration_ns = hold_ns,
                               .is_paced = is_paced,
                               .is_plain = site->is_plain,
                               .is_call = site->is_call};
    (void)snprintf(delay.name, sizeof delay.name, "%s", name);
    (void)snprintf(delay.function, sizeof delay.function, "%.*s", plain_length(site->function),
                   site->function);
    put(context, RECORD_SITE, &delay, sizeof delay);
}

bool test_capture_init(struct test_capture *capture)
{
    *capture = (struct test_capture){
        .observer = {.context = capture, .begin = on_begin, .wrote = on_write, .held = on_hold},
        .fd = memfd_create("faultline-test", MFD_CLOEXEC)};
    return capture->fd >= 0 && fcntl(capture->fd, F_SETFL, O_APPEND) == 0;
}

/* --- reading --- */

bool test_capture_read(const struct test_capture *capture, struct base_buffer *out)
{
    off_t size = lseek(capture->fd, 0, SEEK_END);
    return size > 0 && pread(capture->fd, base_buffer_extend(out, (size_t)size), (size_t)size, 0) == size;
}

/* Returns false at the end, or at a record that a dying worker has left unfinished. */
static bool next(struct base_bytes *records, enum record_kind *kind, struct base_bytes *bytes)
{
    struct record record;
    if (records->size < sizeof record) {
        return false;
    }
    memcpy(&record, records->data, sizeof record);
    if (records->size - sizeof record < record.size) {
        return false;
    }

    *kind = (enum record_kind)record.kind;
    *bytes = (struct base_bytes){records->data + sizeof record, record.size};
    *records = (struct base_bytes){bytes->data + bytes->size, records->size - sizeof record - record.size};
    return true;
}

/* Follows standard output line by line. */
struct annotator {
    const struct test_remark *remarks;
    size_t count;
    char line[1024];
    size_t used;
};

static void print_indented(const char *lines)
{
    for (const char *line = lines; *line != '\0';) {
        size_t size = strcspn(line, "\n");
        printf("    %.*s\n", (int)size, line);
        line += size + (line[size] == '\n');
    }
}

static void print_annotated(struct annotator *annotator, struct base_bytes bytes)
{
    for (size_t at = 0; at < bytes.size; at++) {
        putchar(bytes.data[at]);
        if (bytes.data[at] != '\n') {
            annotator->line[annotator->used] = (char)bytes.data[at];
            annotator->used += annotator->used + 1 < sizeof annotator->line;
            continue;
        }

        annotator->line[annotator->used] = '\0';
        annotator->used = 0;
        struct base_bytes failed = server_failed_go_test(annotator->line);
        for (size_t i = 0; failed.size > 0 && i < annotator->count; i++) {
            const struct test_remark *remark = &annotator->remarks[i];
            if (remark->test && base_bytes_equal(base_bytes_of(remark->test), failed)) {
                print_indented(remark->lines);
            }
        }
    }
}

void test_capture_print(struct base_bytes records, const struct test_remark *remarks, size_t remark_count)
{
    struct annotator annotator = {.remarks = remarks, .count = remark_count};
    enum record_kind kind;
    struct base_bytes bytes;
    while (next(&records, &kind, &bytes)) {
        if (kind == RECORD_STDOUT && remark_count > 0) {
            print_annotated(&annotator, bytes);
        } else if (kind == RECORD_STDOUT) {
            (void)fwrite(bytes.data, 1, bytes.size, stdout);
        } else if (kind == RECORD_STDERR) {
            (void)fflush(stdout); /* Both streams may be one pipe. */
            (void)fwrite(bytes.data, 1, bytes.size, stderr);
        }
    }
    (void)fflush(stdout);
}

static bool has_delay(const struct test_delays *delays, const char *name)
{
    for (uint32_t i = 0; i < delays->count; i++) {
        if (strcmp(delays->items[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

void test_capture_add_sites(struct base_bytes records, struct test_delays *delays)
{
    enum record_kind kind;
    struct base_bytes bytes;
    while (next(&records, &kind, &bytes)) {
        if (kind == RECORD_SITE) {
            struct test_delay delay;
            assert(bytes.size == sizeof delay);
            memcpy(&delay, bytes.data, sizeof delay);
            bool is_from_survey = delay.duration_ns == 0; /* It has too many for this search. */
            if (is_from_survey || !has_delay(delays, delay.name)) {
                test_delays_add(delays, &delay);
            }
        }
    }
}

bool test_capture_has_timeout(struct base_bytes records)
{
    static const char words[] = "test timed out after "; /* Go writes "panic: " separately. */
    enum record_kind kind;
    struct base_bytes bytes;
    while (next(&records, &kind, &bytes)) {
        if (kind == RECORD_STDERR && memmem(bytes.data, bytes.size, words, strlen(words))) {
            return true;
        }
    }
    return false;
}
