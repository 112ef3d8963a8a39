/* What lies where in an address space: the parts of the initial stack, and the files behind mappings. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <elf.h>

/* A copy of the initial stack. */
struct top {
    const uint8_t *bytes;
    uint64_t start;
    size_t size;
};

static uint64_t word_at(struct top top, uint64_t address)
{
    assert(address >= top.start && address - top.start + sizeof address <= top.size);
    return base_load_u64(top.bytes + (address - top.start));
}

static uint64_t total_size(char *const *list)
{
    uint64_t size = 0;
    for (; list && *list; list++) {
        size += strlen(*list) + 1;
    }
    return size;
}

/* The System V ABI, "Initial Stack and Register State". */
void linux_startup_note(struct linux_thread *thread, char *const *arguments, char *const *environment)
{
    struct linux_startup *startup = &thread->process->startup;
    startup->stack = thread->context.registers.rsp;
    thread->first_stack = startup->stack;
    size_t size = linux_stack_end(&thread->process->memory->layout) - startup->stack;
    uint8_t *bytes = memset(linux_buffer(thread->kernel, size), 0, size);
    const struct top top = {bytes, startup->stack, size};
    (void)linux_tracee_read(linux_tracee_of(thread), startup->stack, bytes, size);
    startup->arguments = word_at(top, startup->stack + 8);
    startup->environment = startup->arguments + total_size(arguments);
    startup->end = startup->environment + total_size(environment);
    startup->vector = startup->stack + 8;
    for (int lists = 0; lists < 2; startup->vector += 8) {
        lists += word_at(top, startup->vector) == 0;
    }
    startup->vector_end = startup->vector + sizeof(Elf64_auxv_t);
    while (word_at(top, startup->vector_end - sizeof(Elf64_auxv_t)) != AT_NULL) {
        startup->vector_end += sizeof(Elf64_auxv_t);
    }
}

void linux_origin_add(struct linux_origin **link, struct linux_span span, uint64_t offset, const char *path)
{
    struct linux_origin *origin = sim_allocate(sizeof *origin + strlen(path) + 1);
    *origin = (struct linux_origin){*link, span.address, linux_page_up(span.address + span.size), offset};
    memcpy(origin->path, path, strlen(path));
    *link = origin;
}

void linux_origin_remove(struct linux_origin **link, uint64_t start, uint64_t end)
{
    while (*link) {
        struct linux_origin *old = *link;
        if (old->start >= end || old->end <= start) {
            link = &old->next;
            continue;
        }
        *link = old->next;
        if (old->start < start) {
            linux_origin_add(link, (struct linux_span){old->start, start - old->start}, old->offset,
                             old->path);
        }
        if (old->end > end) {
            linux_origin_add(link, (struct linux_span){end, old->end - end}, old->offset + (end - old->start),
                             old->path);
        }
        free(old);
    }
}

void linux_origin_copy(struct linux_origin **link, const struct linux_origin *from)
{
    for (; from; from = from->next) {
        linux_origin_add(link, (struct linux_span){from->start, from->end - from->start}, from->offset,
                         from->path);
    }
}

const struct linux_origin *linux_origin_from(const struct linux_origin *list, uint64_t address)
{
    const struct linux_origin *found = NULL;
    for (; list; list = list->next) {
        found = list->end > address && (!found || list->start < found->start) ? list : found;
    }
    return found;
}
