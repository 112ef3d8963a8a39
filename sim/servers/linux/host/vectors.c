/* The floating-point and vector registers of simulated threads. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include <cpuid.h>
#include <elf.h>
#include <sys/uio.h>

/* Offsets in an XSAVE area. */
enum {
    XSAVE_LAST_OPERATION = 5,
    XSAVE_MXCSR = 24,
    XSAVE_UNUSED = 416,
    XSAVE_ENABLED = 464,
    XSAVE_PRESENT = 512,
    XSAVE_EXTENDED = 576
};
enum { LEGACY_FEATURES = 3, XSAVE_LEAF = 13 };

size_t linux_control_vector_bytes(void)
{
    size_t end = XSAVE_EXTENDED;
    for (unsigned feature = 2; feature < 8; feature++) {
        unsigned size = 0;
        unsigned offset = 0;
        unsigned unused;
        (void)__get_cpuid_count(XSAVE_LEAF, feature, &size, &offset, &unused, &unused);
        end = (LINUX_VECTOR_FEATURES >> feature & 1) && offset + size > end ? offset + size : end;
    }
    return end < LINUX_VECTOR_BYTES ? end : LINUX_VECTOR_BYTES;
}

void linux_context_reset_vectors(struct linux_context *context)
{
    memset(context->vectors, 0, sizeof context->vectors);
    base_store_u32(context->vectors, 0x37f);
    base_store_u32(context->vectors + XSAVE_MXCSR, 0x1f80);
}

/* The header and the last x87 operation are dropped, because they depend on when the host
 * preempted the process. */
void linux_context_sanitize_vectors(struct linux_context *context)
{
    memset(context->vectors + XSAVE_LAST_OPERATION, 0, XSAVE_MXCSR - XSAVE_LAST_OPERATION);
    memset(context->vectors + XSAVE_MXCSR + 2, 0, 6);
    memset(context->vectors + XSAVE_UNUSED, 0, XSAVE_EXTENDED - XSAVE_UNUSED);
}

void linux_control_get_vectors(struct linux_tracee *tracee, struct linux_context *context)
{
    struct iovec area = {tracee->xsave, sizeof tracee->xsave};
    if (ptrace(PTRACE_GETREGSET, tracee->pid, (void *)NT_X86_XSTATE, &area) == 0) {
        tracee->xsave_size = area.iov_len;
    }
    memcpy(context->vectors, tracee->xsave, tracee->arena->vector_bytes);
    linux_context_sanitize_vectors(context);
}

void linux_tracee_unload(struct linux_tracee *tracee, struct linux_context *context)
{
    if (context && tracee->loaded == context) {
        linux_control_get_vectors(tracee, context);
        tracee->loaded = NULL;
    }
}

void linux_control_pack_vectors(const struct linux_tracee *tracee, const struct linux_context *context,
                                uint8_t *area)
{
    static const uint8_t zeros[LINUX_VECTOR_BYTES];
    size_t size = tracee->arena->vector_bytes - XSAVE_EXTENDED;
    memcpy(area, context->vectors, XSAVE_UNUSED);
    /* Upper halves that are marked as present slow SSE code down on some processors. */
    if (memcmp(context->vectors + XSAVE_EXTENDED, zeros, size) == 0) {
        base_store_u64(area + XSAVE_PRESENT, LEGACY_FEATURES);
    } else {
        memcpy(area + XSAVE_EXTENDED, context->vectors + XSAVE_EXTENDED, size);
        base_store_u64(area + XSAVE_PRESENT, tracee->xsave[XSAVE_ENABLED] & LINUX_VECTOR_FEATURES);
    }
}

bool linux_control_load(struct linux_tracee *tracee, struct linux_context *context)
{
    if (tracee->loaded == context) {
        return true;
    }
    linux_tracee_unload(tracee, tracee->loaded);
    tracee->loaded = context;
    linux_control_pack_vectors(tracee, context, tracee->xsave);
    struct iovec area = {tracee->xsave, tracee->xsave_size};
    return ptrace(PTRACE_SETREGSET, tracee->pid, (void *)NT_X86_XSTATE, &area) == 0;
}
