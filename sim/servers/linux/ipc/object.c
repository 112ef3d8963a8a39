/* The keys, identifiers and lifetime of System V objects, after Linux's ipc/util.c. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <sys/shm.h>

time_t linux_ipc_now(const struct linux_kernel *kernel)
{
    return linux_clock_wall(kernel) / (int64_t)LINUX_SECOND;
}

void linux_ipc_remove(struct linux_kernel *kernel, struct linux_ipc *object)
{
    struct linux_ipc **link = &kernel->ipc;
    while (*link != object) {
        link = &(*link)->next;
    }
    *link = object->next;
    if (object->memory) {
        assert(object->memory->file.reference_count == 1);
        object->memory->inode->has_stores = false; /* Nobody will read them. */
        linux_file_drop(&object->memory->file);
    }
    while (object->adjustments) {
        struct linux_adjustment *adjustment = object->adjustments;
        object->adjustments = adjustment->next;
        free(adjustment);
    }
    free(object->semaphores);
    free(object);
    linux_wake_waiters(kernel, NULL);
}

void linux_ipc_remove_all(struct linux_kernel *kernel)
{
    while (kernel->ipc) {
        linux_ipc_remove(kernel, kernel->ipc);
    }
}

/* A removed segment lasts until its last mapping ends, which munmap, execve and exit can cause. */
static void sweep(struct linux_kernel *kernel)
{
    for (struct linux_ipc *object = kernel->ipc, *next; object; object = next) {
        next = object->next;
        if ((object->permissions.mode & SHM_DEST) && object->memory->file.reference_count == 1) {
            linux_ipc_remove(kernel, object);
        }
    }
}

struct linux_ipc *linux_ipc_find(struct linux_kernel *kernel, enum linux_ipc_kind kind, int id)
{
    sweep(kernel);
    struct linux_ipc *object = kernel->ipc;
    while (object && (object->kind != kind || object->id != id)) {
        object = object->next;
    }
    return object;
}

int linux_ipc_get(struct linux_thread *thread, enum linux_ipc_kind kind, uint64_t size, uint64_t size_max)
{
    struct linux_kernel *kernel = thread->kernel;
    key_t key = thread->arg[0].i32;
    int flags = thread->arg[2].i32;
    sweep(kernel);
    for (const struct linux_ipc *old = kernel->ipc; old && key != IPC_PRIVATE; old = old->next) {
        if (old->kind == kind && old->permissions.__key == key) {
            return (flags & IPC_CREAT) && (flags & IPC_EXCL) ? -EEXIST : size > old->size ? -EINVAL : old->id;
        }
    }
    if (key != IPC_PRIVATE && !(flags & IPC_CREAT)) {
        return -ENOENT;
    }
    if (size == 0 || size > size_max) {
        return -EINVAL;
    }
    struct linux_ipc *object = sim_allocate(sizeof *object);
    object->next = kernel->ipc;
    object->kind = kind;
    object->id = ++kernel->last_ipc_id;
    object->permissions.__key = key;
    object->permissions.uid = object->permissions.cuid = thread->process->credentials.users[LINUX_EFFECTIVE];
    object->permissions.gid = object->permissions.cgid = thread->process->credentials.groups[LINUX_EFFECTIVE];
    object->permissions.mode = (mode_t)flags & 0777;
    object->size = size;
    object->changed = linux_ipc_now(kernel);
    object->creator = thread->process->pid;
    kernel->ipc = object;
    if (kind == LINUX_IPC_SEGMENT) {
        object->memory = linux_handle_anonymous(kernel, size);
    } else {
        object->semaphores = sim_allocate(size * sizeof object->semaphores[0]);
    }
    return object->id;
}

int linux_ipc_set(struct linux_thread *thread, struct linux_ipc *object, uint64_t address)
{
    struct ipc_perm wanted;
    if (linux_copy_struct(thread, address, &wanted, sizeof wanted) < 0) {
        return -EFAULT;
    }
    object->permissions.uid = wanted.uid;
    object->permissions.gid = wanted.gid;
    object->permissions.mode = (object->permissions.mode & ~0777u) | (wanted.mode & 0777);
    object->changed = linux_ipc_now(thread->kernel);
    return 0;
}
