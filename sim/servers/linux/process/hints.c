/* Tells the stub what it needs to predict the results of calls that neither block nor switch threads.
 *
 * The hints describe the descriptors of one process at a time. A descriptor gets a hint when it is opened or first
 * used. Any call on its file, and any notification, marks the hint as stale, and stale hints are written again
 * before a thread next runs.
 *
 * Invariants:
 * - A file has at most one hint. The stub updates a hint as it predicts, and a duplicate's would not follow.
 * - Whatever else changes a hinted property of a file calls linux_hints_outdate.
 * - Nothing is published while a thread is ahead, since the stub's state is then newer than the emulation's. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/watcher.h"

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

void linux_hints_add(struct linux_process *process, uint32_t fd)
{
    struct linux_hints *hints = &process->kernel->hints;
    struct linux_file *file = linux_descriptor_file(process, (int)fd);
    if (file && !file->has_hint && fd < LINUX_HINT_COUNT && hints->pid == process->pid) {
        assert(!hints->files[fd]);
        hints->files[fd] = file;
        file->has_hint = true;
        file->hint_fd = fd;
        linux_hints_outdate(file);
    }
}

void linux_hints_note_call(struct linux_thread *thread)
{
    if (!thread->file->has_hint) {
        linux_hints_add(thread->process, thread->arg[0].u32);
    }
    linux_hints_outdate(thread->file);
}

static void describe(struct linux_file *file, struct linux_hint *hint)
{
    memset(hint, 0, offsetof(struct linux_hint, peer));
    if (!file || file->owner != 0) { /* A predicted call must not raise SIGIO. */
        return;
    }
    hint->is_open = true;
    hint->flags = file->flags;
    hint->number = file->number;
    hint->is_unwatchable = !file->type->poll;
    hint->is_unwatched = !file->interests;
    hint->watcher = linux_epoll_watcher(file, (int)file->hint_fd);
    if (file->type->describe) {
        file->type->describe(file, hint);
    }
}

/* Whether a write to the machine's disk must succeed, and has no other effect. */
static bool is_disk_sound(const struct linux_process *process)
{
    struct sim_disk *disk = process->kernel->options.disk;
    if (!disk || sim_disk_watcher_of(disk) || linux_files_are_watched(process->kernel->files)) {
        return false;
    }
    const struct sim_disk_behaviour *behaviour = sim_disk_behaviour(disk);
    return behaviour->write_error_ppm == 0 && behaviour->full_bytes == 0 &&
           process->limits[RLIMIT_FSIZE].rlim_cur == RLIM_INFINITY;
}

static void list_free_descriptors(const struct linux_process *process, struct linux_thread_hint *hint)
{
    hint->fd_count = (uint32_t)linux_min(process->limits[RLIMIT_NOFILE].rlim_cur, 8 * sizeof hint->free_fds);
    hint->free_fds = UINT64_MAX;
    if (hint->fd_count < 8 * sizeof hint->free_fds) {
        hint->free_fds = (UINT64_C(1) << hint->fd_count) - 1;
    }

    uint64_t count = linux_min(hint->fd_count, process->descriptor_capacity);
    for (uint32_t fd = 0; fd < count; fd++) {
        hint->free_fds ^= (uint64_t)(process->descriptors[fd].file != NULL) << fd;
    }
}

static void foresee_draws(struct linux_kernel *kernel, struct linux_thread_hint *hint)
{
    struct linux_hints *hints = &kernel->hints;
    if (memcmp(&hints->entropy, &kernel->entropy, sizeof hints->entropy) != 0) {
        struct sim_random copy = kernel->entropy;
        hints->entropy = copy;
        for (int slot = 0; slot < LINUX_DRAW_COUNT; slot++) {
            hints->draws[slot] = sim_random_u64(&copy);
        }
    }
    memcpy(hint->draws, hints->draws, sizeof hint->draws);
}

static void describe_thread(const struct linux_thread *thread, struct linux_page *page)
{
    const struct linux_process *process = thread->process;
    page->thread = (struct linux_thread_hint){
        .pid = process->pid,
        .tid = thread->tid,
        .is_output_hooked = linux_call_set_has(&thread->kernel->hooked_except_on_sockets, SYS_write),
        .has_pending_signal = (thread->pending.set | process->pending.set) != 0,
        .is_disk_sound = is_disk_sound(process),
        .naps = linux_go_monitor_naps(thread),
        .mask = thread->mask};
    list_free_descriptors(process, &page->thread);
    foresee_draws(thread->kernel, &page->thread);

    /* The table is too large to copy every time. Runtimes set their actions in one long series. */
    if (thread->call == SYS_rt_sigaction) {
        static_assert(sizeof page->actions == sizeof process->actions, "they have the same layout");
        memcpy(page->actions, process->actions, sizeof page->actions);
        page->thread.knows_actions = true;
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
        page->hints[fd].is_open = false; /* A process that was killed while ahead may have opened it. */
    }
    hints->pid = thread->process->pid;
    for (int word = 0; word < LINUX_HINT_COUNT / 64; word++) {
        for (uint64_t *stale = &hints->stale[word]; *stale != 0; *stale &= *stale - 1) {
            int fd = word * 64 + __builtin_ctzll(*stale);
            describe(hints->files[fd], &page->hints[fd]);
        }
    }
    describe_thread(thread, page);
    list_waiters(thread, page);
    linux_network_describe(thread->kernel, &page->routes);
}
