/* System V shared memory and semaphores, after sysvipc(7). Objects outlive their processes, and end
 * with the power. Permissions are stored, but not enforced. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_IPC_IPC_H
#define SIM_SERVERS_LINUX_IPC_IPC_H

#include "sim/servers/linux/files/files.h"

#include <sys/ipc.h>

enum linux_ipc_kind { LINUX_IPC_SEGMENT, LINUX_IPC_SEMAPHORES };

struct linux_semaphore {
    int value;
    int pid; /* Of the last change. */
};

/* What a process's exit adds to a semaphore: see SEM_UNDO. */
struct linux_adjustment {
    struct linux_adjustment *next;
    int pid;
    uint32_t slot;
    int value;
};

struct linux_ipc {
    struct linux_ipc *next;
    enum linux_ipc_kind kind;
    int id;
    struct ipc_perm permissions;
    uint64_t size; /* Bytes or semaphores. */
    time_t changed;
    time_t used; /* By shmat or semop. */
    time_t detached;
    int creator;
    int last_user;
    struct linux_handle *memory; /* A segment's. Each mapping holds a further reference. */
    struct linux_semaphore *semaphores;
    struct linux_adjustment *adjustments;
};

/* --- object.c --- */

struct linux_ipc *linux_ipc_find(struct linux_kernel *kernel, enum linux_ipc_kind kind, int id);
/* Finds or creates the object for shmget or semget. Returns its id or -errno. */
int linux_ipc_get(struct linux_thread *thread, enum linux_ipc_kind kind, uint64_t size, uint64_t size_max);
/* IPC_SET. Returns 0 or -errno. */
int linux_ipc_set(struct linux_thread *thread, struct linux_ipc *object, uint64_t address);
time_t linux_ipc_now(const struct linux_kernel *kernel);
void linux_ipc_remove(struct linux_kernel *kernel, struct linux_ipc *object);
void linux_ipc_remove_all(struct linux_kernel *kernel);

/* --- semaphore.c --- */

/* Applies the adjustments of a process that has ended. */
void linux_semaphores_undo(struct linux_process *process);

#endif
