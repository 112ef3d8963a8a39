/* Tells the stub what it needs to predict the results of calls that neither block nor switch
 * threads. A descriptor gets a hint at its first use; any call on its file, and any notification,
 * makes the hint stale until the next thread runs. The hints describe one process at a time. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/linux/kernel.h"

void linux_hints_outdate(struct linux_file *file)
{
    if (file->has_hint) {
        file->kernel->hints.stale[file->hint_fd / 64] |= UINT64_C(1) << file->hint_fd % 64;
    }
}

void linux_hints_forget(struct linux_file *file)
{
    if (file && file->has_hint) {
        linux_hints_outdate(file);
        file->kernel->hints.files[file->hint_fd] = NULL;
        file->has_hint = false;
    }
}

void linux_hints_note_call(struct linux_thread *thread)
{
    struct linux_hints *hints = &thread->kernel->hints;
    struct linux_file *file = thread->file;
    uint32_t fd = thread->arg[0].u32;
    if (!file->has_hint && fd < LINUX_HINT_COUNT && hints->pid == thread->process->pid &&
        linux_descriptor_file(thread->process, (int)fd) == file) {
        hints->files[fd] = file;
        file->has_hint = true;
        file->hint_fd = fd;
    }
    linux_hints_outdate(file);
}

static void describe(struct linux_file *file, struct linux_hint *hint)
{
    memset(hint, 0, offsetof(struct linux_hint, unread));
    if (file && file->type->describe) {
        file->type->describe(file, hint);
    }
}

static void list_waiters(const struct linux_thread *thread, struct linux_page *page)
{
    uint32_t count = 0;
    for (const struct linux_thread *other = thread->kernel->scheduler.threads; other; other = other->next) {
        if (other->wait.futex != 0 && other->process->memory == thread->process->memory) {
            page->waiters[count++ % LINUX_WAITER_COUNT_MAX] = other->wait.futex;
        }
    }
    page->waiter_count = count;
}

void linux_hints_publish(struct linux_thread *thread)
{
    struct linux_hints *hints = &thread->kernel->hints;
    struct linux_page *page = thread->kernel->arena.page;
    for (int fd = 0; hints->pid != thread->process->pid && fd < LINUX_HINT_COUNT; fd++) {
        linux_hints_forget(hints->files[fd]);
    }
    hints->pid = thread->process->pid;
    for (int word = 0; word < LINUX_HINT_COUNT / 64; word++) {
        for (uint64_t *stale = &hints->stale[word]; *stale != 0; *stale &= *stale - 1) {
            int fd = word * 64 + __builtin_ctzll(*stale);
            describe(hints->files[fd], &page->hints[fd]);
        }
    }
    list_waiters(thread, page);
}
