/* Records which basic blocks a program reaches, for measure.sh. x86-64 only.
 *
 * gcc's -fsanitize-coverage=trace-pc begins each block with a call to the function below. That marks the block in a file
 * of $FAULTLINE_BLOCKS, and then disables the call, so that a test costs about as much as it does without measurement.
 *
 * gcov cannot do this job. It writes its counters at exit, which a forked worker or a killed process never reaches, and it
 * writes a thousand files for each of the many commands of a test. A shared mapping has neither problem. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L

#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
    CALL_OPCODE = 0xe8,
    CALL_BYTES = 5,
    HARMLESS_OPCODE = 0xa9, /* test eax, imm32: as long as the call, so one atomic store replaces it. */
    CODE_BYTES_PER_MARK = 4 /* No two calls are that close. */
};

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker and the compiler chose these. */
extern unsigned char __executable_start[], etext[];
void __sanitizer_cov_trace_pc(void);

static volatile unsigned char *marks;

static size_t offset_of(uintptr_t address)
{
    return address - (uintptr_t)__executable_start;
}

/* The file is named after the layout of the code, since tests copy and rename the program. */
__attribute__((constructor)) static void open_marks(void)
{
    size_t code_bytes = offset_of((uintptr_t)etext);
    if (mprotect(__executable_start, code_bytes, PROT_READ | PROT_WRITE | PROT_EXEC) != 0) {
        abort();
    }

    const char *folder = getenv("FAULTLINE_BLOCKS");
    if (!folder) {
        return;
    }
    char path[4096];
    (void)snprintf(path, sizeof path, "%s/%zx-%zx", folder, code_bytes,
                   offset_of((uintptr_t)__sanitizer_cov_trace_pc));
    int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    if (file < 0) {
        return; /* The test has changed to another user or root folder. */
    }

    size_t size = code_bytes / CODE_BYTES_PER_MARK + 1;
    if (ftruncate(file, (off_t)size) == 0) {
        void *mapping = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        marks = mapping == MAP_FAILED ? NULL : mapping;
    }
    (void)close(file);
}

void __sanitizer_cov_trace_pc(void)
{
    unsigned char *next = __builtin_return_address(0);
    unsigned char *call = next - CALL_BYTES;
    size_t offset = offset_of((uintptr_t)call);
    if (!marks || offset >= offset_of((uintptr_t)etext)) {
        return;
    }

    int32_t distance = 0;
    memcpy(&distance, call + 1, sizeof distance);
    if (*call == CALL_OPCODE && (uintptr_t)(next + distance) == (uintptr_t)__sanitizer_cov_trace_pc) {
        marks[offset / CODE_BYTES_PER_MARK] = 1;
        *call = HARMLESS_OPCODE;
    }
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
