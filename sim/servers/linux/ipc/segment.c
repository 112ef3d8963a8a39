/* Shared memory segments, after shmget(2), shmop(2) and shmctl(2). As on Linux, a segment is a file
 * without a name, and attaching it maps that file. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <sys/mman.h>
#include <sys/shm.h>

int64_t linux_sys_shmget(struct linux_thread *thread)
{
    if (thread->arg[2].i32 & SHM_HUGETLB) {
        return -ENOMEM; /* The machine has no huge pages. */
    }
    return linux_ipc_get(thread, LINUX_IPC_SEGMENT, thread->arg[1].u64, LINUX_FILE_BYTES_MAX - 1);
}

int64_t linux_sys_shmat(struct linux_thread *thread)
{
    struct linux_ipc *segment = linux_ipc_find(thread->kernel, LINUX_IPC_SEGMENT, thread->arg[0].i32);
    int flags = thread->arg[2].i32;
    uint64_t address = flags & SHM_RND ? thread->arg[1].u64 & PAGE_MASK : thread->arg[1].u64;
    if (!segment || address % PAGE_SIZE != 0 || (address == 0 && (flags & SHM_REMAP))) {
        return -EINVAL;
    }
    int protection = PROT_READ | (flags & SHM_RDONLY ? 0 : PROT_WRITE) | (flags & SHM_EXEC ? PROT_EXEC : 0);
    int placement = address == 0 ? 0 : flags & SHM_REMAP ? MAP_FIXED : MAP_FIXED_NOREPLACE;
    int64_t result = linux_memory_attach(thread, segment->memory, (struct linux_span){address, segment->size},
                                         protection, MAP_SHARED | placement);
    if (result >= 0) {
        segment->used = linux_ipc_now(thread->kernel);
        segment->last_user = thread->process->pid;
    }
    return result == -EEXIST ? -EINVAL : result;
}

int64_t linux_sys_shmdt(struct linux_thread *thread)
{
    for (struct linux_ipc *segment = thread->kernel->ipc; segment; segment = segment->next) {
        if (segment->memory && linux_memory_detach(thread, segment->memory,
                                                   (struct linux_span){thread->arg[0].u64, segment->size})) {
            segment->detached = linux_ipc_now(thread->kernel);
            segment->last_user = thread->process->pid;
            return 0;
        }
    }
    return -EINVAL;
}

static int describe(struct linux_thread *thread, const struct linux_ipc *segment)
{
    struct shmid_ds status;
    memset(&status, 0, sizeof status);
    memcpy(&status.shm_perm, &segment->permissions, sizeof status.shm_perm);
    status.shm_segsz = segment->size;
    status.shm_atime = segment->used;
    status.shm_dtime = segment->detached;
    status.shm_ctime = segment->changed;
    status.shm_cpid = segment->creator;
    status.shm_lpid = segment->last_user;
    status.shm_nattch = segment->memory->file.reference_count - 1;
    return linux_copy_out(thread, thread->arg[2].u64, &status, sizeof status);
}

int64_t linux_sys_shmctl(struct linux_thread *thread)
{
    struct linux_ipc *segment = linux_ipc_find(thread->kernel, LINUX_IPC_SEGMENT, thread->arg[0].i32);
    switch (thread->arg[1].i32) {
    case IPC_STAT:
        return segment ? describe(thread, segment) : -EINVAL;
    case IPC_SET:
        return segment ? linux_ipc_set(thread, segment, thread->arg[2].u64) : -EINVAL;
    case IPC_RMID:
        if (segment) {
            segment->permissions.__key = IPC_PRIVATE;
            segment->permissions.mode |= SHM_DEST;
        }
        return segment ? 0 : -EINVAL;
    case SHM_LOCK:
    case SHM_UNLOCK:
        return segment ? 0 : -EINVAL;
    default:
        return linux_unsupported(thread->kernel, EINVAL, "shmctl %d", thread->arg[1].i32);
    }
}
