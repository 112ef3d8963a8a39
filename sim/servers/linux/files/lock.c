/* Advisory locks: flock(2), and the byte-range locks of processes and of open files, after fcntl(2).
 *
 * All three are ranges in one list, which belongs to the machine, or to the volume if that is shared. They differ
 * in their owner, a process or an open file. Ranges of one owner never overlap, because a new lock or an unlock
 * first cuts its range out of the old ones. Ranges of different owners overlap only if both are read locks.
 *
 * There is no queue of waiters. Each cut wakes them all, on every machine that mounts the volume, and they try
 * again. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include <sys/file.h>

/* flock is independent of the other locks, so it locks a byte that they cannot reach. */
#define RANGE_END ((uint64_t)INT64_MAX + 1)

enum { DEADLOCK_LENGTH_MAX = 10 }; /* Linux's MAX_DEADLK_ITERATIONS. */

struct linux_lock {
    struct linux_lock *next;
    uint64_t key; /* Of the file. */
    const void *owner;
    int pid;  /* As its own machine counts. */
    int type; /* F_RDLCK, F_WRLCK or F_UNLCK. */
    uint64_t start;
    uint64_t end;
    const struct linux_kernel *kernel;
};

static struct linux_lock **locks_of(const struct linux_handle *handle)
{
    return handle->volume->share ? &handle->volume->share->locks : &handle->file.kernel->files->locks;
}

static void wake_waiters(const struct linux_handle *handle)
{
    linux_wake_waiters(handle->file.kernel, NULL);
    for (struct linux_volume *view = handle->volume->share ? handle->volume->share->views : NULL; view;
         view = view->next_view) {
        linux_wake_waiters(view->kernel, NULL);
    }
}

/* A process in another container has no number here. */
static int pid_of(const struct linux_lock *lock, const struct linux_thread *caller)
{
    return lock->kernel == caller->kernel || lock->pid < 0 ? lock->pid : 0;
}

static void insert(struct linux_lock **link, struct linux_lock lock, uint64_t start, uint64_t end)
{
    if (start < end && lock.type != F_UNLCK) {
        lock.next = *link;
        lock.start = start;
        lock.end = end;
        *link = memcpy(sim_allocate(sizeof lock), &lock, sizeof lock);
    }
}

static bool overlaps(const struct linux_lock *a, const struct linux_lock *b)
{
    return a->key == b->key && a->start < b->end && b->start < a->end;
}

static const struct linux_lock *find_conflict(const struct linux_handle *handle,
                                              const struct linux_lock *wanted)
{
    for (const struct linux_lock *lock = handle && wanted->type != F_UNLCK ? *locks_of(handle) : NULL; lock;
         lock = lock->next) {
        if (lock->owner != wanted->owner && overlaps(lock, wanted) &&
            (lock->type == F_WRLCK || wanted->type == F_WRLCK)) {
            return lock;
        }
    }
    return NULL;
}

static void apply(const struct linux_handle *handle, struct linux_lock wanted)
{
    wanted.kernel = handle->file.kernel;
    for (struct linux_lock **link = locks_of(handle); *link;) {
        struct linux_lock old = **link;
        if (old.owner != wanted.owner || !overlaps(&old, &wanted)) {
            link = &(*link)->next;
            continue;
        }
        free(*link);
        *link = old.next;
        insert(link, old, wanted.end, old.end);
        insert(link, old, old.start, wanted.start);
        wake_waiters(handle);
    }
    insert(locks_of(handle), wanted, wanted.start, wanted.end);
}

void linux_locks_release(struct linux_handle *handle, const void *owner)
{
    if (handle) {
        apply(handle,
              (struct linux_lock){.key = handle->key, .owner = owner, .type = F_UNLCK, .end = UINT64_MAX});
    }
}

/* Does the holder wait for the caller, perhaps through others? Only locks of processes count. */
static bool would_deadlock(const struct linux_thread *caller, int holder)
{
    for (int length = 0; length < DEADLOCK_LENGTH_MAX && holder > 0 && holder != caller->process->pid;
         length++) {
        const struct linux_thread *thread = caller->kernel->scheduler.threads;
        while (thread && !(thread->process->pid == holder && thread->state == LINUX_WAITS_ANY &&
                           thread->wait.lock_holder > 0)) {
            thread = thread->next;
        }
        holder = thread ? thread->wait.lock_holder : 0;
    }
    return holder == caller->process->pid;
}

static int64_t acquire(struct linux_thread *thread, struct linux_lock wanted, bool waits)
{
    struct linux_handle *handle = linux_handle_of(thread->file);
    if (!handle) {
        return 0;
    }
    wanted.key = handle->key;
    const struct linux_lock *conflict = find_conflict(handle, &wanted);
    thread->wait.lock_holder = conflict && waits && wanted.pid > 0 ? pid_of(conflict, thread) : 0;
    if (would_deadlock(thread, thread->wait.lock_holder)) {
        return -EDEADLK;
    }
    if (conflict) {
        return waits ? linux_block(thread, LINUX_WAITS_ANY, 0, LINUX_INTERRUPTED) : -EAGAIN;
    }
    if (linux_descriptor_file(thread->process, thread->arg[0].i32) != thread->file) {
        return -EBADF; /* Closed during the wait: nothing would release the lock. */
    }
    apply(handle, wanted);
    return 0;
}

int64_t linux_sys_flock(struct linux_thread *thread)
{
    int operation = thread->arg[1].i32 & ~LOCK_NB;
    if (operation != LOCK_SH && operation != LOCK_EX && operation != LOCK_UN) {
        return -EINVAL;
    }
    struct linux_lock wanted = {NULL, 0, thread->file, -1, F_UNLCK, RANGE_END, RANGE_END + 1, NULL};
    (void)acquire(thread, wanted, false); /* A conversion first gives up the old lock. */
    wanted.type = operation == LOCK_SH ? F_RDLCK : operation == LOCK_EX ? F_WRLCK : F_UNLCK;
    return acquire(thread, wanted, !(thread->arg[1].i32 & LOCK_NB));
}

static int report_conflict(struct linux_thread *thread, const struct linux_lock *lock)
{
    struct flock report;
    memset(&report, 0, sizeof report);
    report.l_type = (short)(lock ? lock->type : F_UNLCK);
    if (lock) {
        report.l_start = (off_t)lock->start;
        report.l_len = lock->end == RANGE_END ? 0 : (off_t)(lock->end - lock->start);
        report.l_pid = pid_of(lock, thread);
    }
    return linux_copy_out(thread, thread->arg[2].u64, &report, lock ? sizeof report : sizeof report.l_type);
}

int64_t linux_locks_control(struct linux_thread *thread, int command)
{
    const struct linux_handle *handle = linux_handle_of(thread->file);
    struct flock request;
    if (linux_copy_struct(thread, thread->arg[2].u64, &request, sizeof request) < 0) {
        return -EFAULT;
    }
    uint64_t from = (uint64_t)request.l_start;
    if (handle && request.l_whence != SEEK_SET) {
        from += request.l_whence == SEEK_CUR ? handle->position : linux_handle_size(handle);
    }
    uint64_t to = request.l_len == 0 ? RANGE_END : from + (uint64_t)request.l_len;
    if ((uint16_t)request.l_type > F_UNLCK || (uint16_t)request.l_whence > SEEK_END || from >= RANGE_END ||
        to > RANGE_END) {
        return -EINVAL;
    }
    struct linux_lock wanted = {NULL,           handle ? handle->key : 0, thread->file,        -1,
                                request.l_type, linux_min(from, to),      linux_max(from, to), NULL};
    if (command < F_OFD_GETLK) {
        wanted.owner = thread->process;
        wanted.pid = thread->process->pid;
    }
    if (command == F_GETLK || command == F_OFD_GETLK) {
        return report_conflict(thread, find_conflict(handle, &wanted));
    }
    if (wanted.type != F_UNLCK &&
        (thread->file->flags & O_ACCMODE) == (wanted.type == F_RDLCK ? O_WRONLY : O_RDONLY)) {
        return -EBADF;
    }
    return acquire(thread, wanted, command == F_SETLKW || command == F_OFD_SETLKW);
}
