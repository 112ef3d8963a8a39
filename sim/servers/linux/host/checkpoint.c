/* A forked supervisor does not inherit tracees. So the original forks each tracee and leaves the twin
 * stopped, and the copy of the supervisor attaches to it. A twin has the parent of its tracee: the original,
 * or with nested checkpoints an earlier one, which reaps it while it waits.
 *
 * Twins map the same arenas as the originals. Only one of the two sets runs at a time, so it suffices
 * to save the arenas' contents and to put them back afterwards.
 *
 * Host state that outlasts a step must therefore be private after fork, or lie in an arena. Host files are read with
 * pread, because descriptors share their offsets. A host call that breaks this rule, such as MADV_DONTFORK, sets
 * `forks_inexactly`. No checkpoint is possible after that, or above SAVED_BYTES_MAX of shared memory and mapped
 * files. Runs then start from the beginning, and the debugger lacks commands, goroutines and Java's threads. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "sim/base/child_wait.h"
#include "sim/base/exhaustion.h"
#include "sim/base/memory.h"
#include "sim/servers/linux/inspect.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { SAVED_BYTES_MAX = 512 << 20, EXIT_NOT_ATTACHED = 85 };

/* A range of an arena that is not a hole. */
struct extent {
    const struct linux_arena *arena;
    off_t offset;
    size_t size;
    uint8_t *bytes;
};

struct twin {
    struct linux_tracee *original;
    pid_t pid; /* Also its process group, which its own forks inherit. */
};

struct checkpoint {
    struct extent *extents;
    uint32_t extent_count, extent_capacity;
    size_t saved_bytes;
    struct twin *twins;
    uint32_t twin_count, twin_capacity;
    bool nests;
};

/* A copy may make checkpoints only if all the processes above it reap its twins. */
static enum { ROLE_ORIGINAL, ROLE_NESTING_COPY, ROLE_LAST_COPY } role;

/* --- arenas --- */

static bool save_arena(struct checkpoint *checkpoint, const struct linux_arena *arena)
{
    assert(checkpoint->saved_bytes <= SAVED_BYTES_MAX);
    for (off_t from, end = 0; (from = lseek(arena->fd, end, SEEK_DATA)) >= 0;) {
        end = lseek(arena->fd, from, SEEK_HOLE);
        size_t size = (size_t)(end - from);
        if (end <= from || size > SAVED_BYTES_MAX - checkpoint->saved_bytes) {
            return false;
        }
        checkpoint->saved_bytes += size;
        checkpoint->extents = sim_grow(checkpoint->extents, &checkpoint->extent_capacity,
                                       checkpoint->extent_count + 1, sizeof(struct extent));
        struct extent *extent = &checkpoint->extents[checkpoint->extent_count++];
        *extent = (struct extent){arena, from, size, sim_resize(NULL, size)};
        if (pread(arena->fd, extent->bytes, size, from) != (ssize_t)size) {
            return false;
        }
    }
    return errno == ENXIO;
}

static void restore_arena(const struct checkpoint *checkpoint, const struct linux_arena *arena)
{
    bool is_done = fallocate(arena->fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0,
                             (off_t)(LINUX_WINDOW_BYTES * LINUX_WINDOW_COUNT)) == 0;
    for (uint32_t i = 0; is_done && i < checkpoint->extent_count; i++) {
        const struct extent *extent = &checkpoint->extents[i];
        is_done = extent->arena != arena ||
                  pwrite(arena->fd, extent->bytes, extent->size, extent->offset) == (ssize_t)extent->size;
    }
    if (!is_done) {
        sim_out_of_memory();
    }
}

/* --- twins --- */

static pid_t wait_for(pid_t selector, int *status, int options)
{
    pid_t found;
    do {
        found = waitpid(selector, status, options);
    } while (found < 0 && errno == EINTR);
    return found;
}

/* Leaves the twin stopped and without a tracer. It has no timer yet, whose signal would kill it. */
static bool release_twin(struct linux_tracee *twin)
{
    /* Where Yama is on, a process may otherwise trace only its descendants. */
    (void)linux_tracee_call(twin, SYS_prctl, (uint64_t[6]){PR_SET_PTRACER, (uint64_t)getpid()});
    /* Only its parent can wait for it to stop. It does so before its next instruction in any case. */
    return linux_tracee_call(twin, SYS_prctl, (uint64_t[6]){PR_SET_PDEATHSIG, SIGKILL}) == 0 &&
           (role == ROLE_ORIGINAL ? setpgid(twin->pid, twin->pid)
                                  : linux_tracee_call(twin, SYS_setpgid, (uint64_t[6]){0})) == 0 &&
           kill(twin->pid, SIGSTOP) == 0 && ptrace(PTRACE_DETACH, twin->pid, NULL, NULL) == 0 &&
           (role != ROLE_ORIGINAL || linux_control_wait_with(twin, WUNTRACED) != LINUX_EVENT_LOST);
}

static bool add_twin(struct checkpoint *checkpoint, struct linux_tracee *original)
{
    assert(original->pid != 0);
    assert(!original->is_ahead);  /* Its twin would start from a later state than the kernel's. */
    assert(!original->is_traced); /* Its code would have breakpoints. */
    struct linux_tracee *twin = linux_control_clone(original);
    if (!twin) {
        return false;
    }
    bool is_released = twin->pid != 0 && release_twin(twin);
    if (is_released) {
        sim_children_add(twin->pid);
        checkpoint->twins = sim_grow(checkpoint->twins, &checkpoint->twin_capacity,
                                     checkpoint->twin_count + 1, sizeof(struct twin));
        checkpoint->twins[checkpoint->twin_count++] = (struct twin){original, twin->pid};
    } else {
        linux_control_kill(twin);
    }
    free(twin);
    return is_released;
}

/* In the copy: the tracee stands for its twin from here on. */
static bool attach(struct twin twin)
{
    struct linux_tracee *tracee = twin.original;
    assert(twin.pid != tracee->pid);
    sim_children_remove(tracee->pid);
    sim_children_remove(twin.pid);
    if (tracee->memory_fd >= 0) {
        (void)close(tracee->memory_fd);
    }
    tracee->memory_fd = -1;
    tracee->marked.count = 0; /* Debug registers are not inherited. */
    tracee->pid = twin.pid;
    if (ptrace(PTRACE_SEIZE, twin.pid, NULL, (void *)(long)LINUX_PTRACE_OPTIONS) != 0 ||
        linux_control_wait(tracee) == LINUX_EVENT_LOST) {
        return false;
    }
    linux_control_start_ticks(tracee);
    return !linux_tracee_is_lost(tracee);
}

/* A twin dies with the copy that traced it. Once it has been reaped, its number may be another process's. */
static void end_twin(struct twin twin, bool may_be_reaped)
{
    assert(twin.pid > 1); /* Negated, 0 and 1 would reach other processes. */
    sim_children_remove(twin.pid);
    if (!may_be_reaped) {
        (void)kill(-twin.pid, SIGKILL);
    }
    while (wait_for(-twin.pid, NULL, 0) > 0) {
    }
}

/* --- the copy --- */

static bool prepare(struct checkpoint *checkpoint)
{
    for (const struct linux_arena *arena = linux_arena_next(NULL); arena; arena = linux_arena_next(arena)) {
        for (const struct linux_tracee *tracee = arena->tracees; tracee; tracee = tracee->next) {
            if (tracee->pid == 0 || tracee->is_ahead || tracee->forks_inexactly) {
                return false;
            }
        }
    }
    for (const struct linux_arena *arena = linux_arena_next(NULL); arena; arena = linux_arena_next(arena)) {
        for (struct linux_tracee *tracee = arena->tracees; tracee; tracee = tracee->next) {
            if (!add_twin(checkpoint, tracee)) {
                return false;
            }
        }
        if (!save_arena(checkpoint, arena)) {
            return false;
        }
    }
    return true;
}

static void become_copy(const struct checkpoint *checkpoint, pid_t parent)
{
    assert(role != ROLE_LAST_COPY);
    assert(role == ROLE_ORIGINAL || checkpoint->nests);
    role = checkpoint->nests ? ROLE_NESTING_COPY : ROLE_LAST_COPY;
    linux_arena_inherit(parent);
    bool is_ready = prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent;
    for (uint32_t i = 0; is_ready && i < checkpoint->twin_count; i++) {
        is_ready = attach(checkpoint->twins[i]);
    }
    if (!is_ready) {
        _exit(EXIT_NOT_ATTACHED);
    }
}

/* Returns false if the copy never ran. */
static bool await_copy(const struct checkpoint *checkpoint, pid_t pid)
{
    int status = 0;
    sim_children_add(pid);
    for (pid_t found = 0; found >= 0 && found != pid;) {
        found = wait_for(checkpoint->nests ? -1 : pid, &status, 0);
    }
    sim_children_remove(pid);
    return !WIFEXITED(status) || WEXITSTATUS(status) != EXIT_NOT_ATTACHED;
}

/* A copy that has begun another run has no twin left, nor a fork of one, and so reaps all its tracees itself. */
static bool is_parent_of_all_tracees(void)
{
    for (const struct linux_arena *arena = linux_arena_next(NULL); arena; arena = linux_arena_next(arena)) {
        for (struct linux_tracee *tracee = arena->tracees; tracee; tracee = tracee->next) {
            if (tracee->pid == 0 || tracee->is_ahead ||
                linux_tracee_call(tracee, SYS_getppid, (uint64_t[6]){0}) != getpid()) {
                return false;
            }
        }
    }
    return true;
}

static int make_copy(bool nests)
{
    if (role == ROLE_LAST_COPY && nests && is_parent_of_all_tracees()) {
        role = ROLE_ORIGINAL;
    }

    struct checkpoint checkpoint = {.nests = nests};
    pid_t parent = getpid();
    bool may_fork = role == ROLE_ORIGINAL || (role == ROLE_NESTING_COPY && nests);
    pid_t pid = may_fork && prepare(&checkpoint) ? fork() : -1;
    int result = 0;
    if (pid == 0) {
        become_copy(&checkpoint, parent);
    } else {
        result = pid > 0 && await_copy(&checkpoint, pid) ? 1 : -1;
        for (uint32_t i = 0; i < checkpoint.twin_count; i++) {
            end_twin(checkpoint.twins[i], nests && result == 1);
        }
    }
    for (const struct linux_arena *arena = NULL; pid > 0 && (arena = linux_arena_next(arena));) {
        restore_arena(&checkpoint, arena);
    }
    for (uint32_t i = 0; i < checkpoint.extent_count; i++) {
        free(checkpoint.extents[i].bytes);
    }
    free(checkpoint.extents);
    free(checkpoint.twins);
    return result;
}

int linux_checkpoint_fork(void)
{
    return make_copy(false);
}

int linux_checkpoint_nest(void)
{
    return make_copy(true);
}
