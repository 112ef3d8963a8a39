/* Semaphore sets, after semget(2), semop(2) and semctl(2). Linux completes a waiter's operations on
 * its behalf; here the waiter tries again, so it can miss a value that lasts only briefly. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include <sys/sem.h>

/* Linux's SEMMSL, SEMOPM and SEMVMX. */
enum { SET_SIZE_MAX = 32000, OPERATIONS_MAX = 500, VALUE_MAX = 32767 };

int64_t linux_sys_semget(struct linux_thread *thread)
{
    uint32_t count = thread->arg[1].u32;
    return count > SET_SIZE_MAX ? -EINVAL : linux_ipc_get(thread, LINUX_IPC_SEMAPHORES, count, SET_SIZE_MAX);
}

static void adjust(struct linux_ipc *set, int pid, const struct sembuf *operation)
{
    struct linux_adjustment *adjustment = set->adjustments;
    while (adjustment && (adjustment->pid != pid || adjustment->slot != operation->sem_num)) {
        adjustment = adjustment->next;
    }
    if (!adjustment) {
        adjustment = sim_allocate(sizeof *adjustment);
        *adjustment = (struct linux_adjustment){set->adjustments, pid, operation->sem_num, 0};
        set->adjustments = adjustment;
    }
    adjustment->value -= operation->sem_op;
}

void linux_semaphores_undo(struct linux_process *process)
{
    for (struct linux_ipc *set = process->kernel->ipc; set; set = set->next) {
        for (struct linux_adjustment **link = &set->adjustments; *link;) {
            struct linux_adjustment *adjustment = *link;
            if (adjustment->pid != process->pid) {
                link = &adjustment->next;
                continue;
            }
            int value = set->semaphores[adjustment->slot].value + adjustment->value;
            set->semaphores[adjustment->slot] = (struct linux_semaphore){value < 0           ? 0
                                                                         : value > VALUE_MAX ? VALUE_MAX
                                                                                             : value,
                                                                         process->pid};
            *link = adjustment->next;
            free(adjustment);
            linux_wake_waiters(process->kernel, NULL);
        }
    }
}

/* Performs all operations or none. Returns 0, or -errno with `*obstacle` set. */
static int perform(struct linux_ipc *set, const struct sembuf *operations, size_t count, size_t *obstacle)
{
    for (size_t i = 0; i < count; i++) {
        int *value = &set->semaphores[operations[i].sem_num].value;
        int next = *value + operations[i].sem_op;
        if (next < 0 || next > VALUE_MAX || (operations[i].sem_op == 0 && next != 0)) {
            *obstacle = i;
            while (i-- > 0) {
                set->semaphores[operations[i].sem_num].value -= operations[i].sem_op;
            }
            return next > VALUE_MAX ? -ERANGE : -EAGAIN;
        }
        *value = next;
    }
    return 0;
}

/* What a blocked thread keeps in `wait.progress`, for GETNCNT and GETZCNT. */
static uint64_t wait_key(uint32_t slot, bool is_for_zero)
{
    return 2 * (uint64_t)slot + is_for_zero + 1;
}

int64_t linux_sys_semop(struct linux_thread *thread)
{
    struct sembuf operations[OPERATIONS_MAX];
    struct linux_ipc *set = linux_ipc_find(thread->kernel, LINUX_IPC_SEMAPHORES, thread->arg[0].i32);
    size_t count = thread->arg[2].u32;
    int error = count > OPERATIONS_MAX ? -E2BIG : count == 0 ? -EINVAL : 0;
    error = error < 0 ? error
                      : linux_copy_in(thread, thread->arg[1].u64, operations, count * sizeof operations[0]);
    error = error < 0 ? error
                      : linux_timeout_after(thread, thread->call == SYS_semop ? 0 : thread->arg[3].u64, 1);
    if (error < 0 || !set) {
        return error < 0 ? error : thread->is_retry ? -EIDRM : -EINVAL;
    }
    for (size_t i = 0; i < count; i++) {
        if (operations[i].sem_num >= set->size) {
            return -EFBIG;
        }
    }
    size_t obstacle = 0;
    error = perform(set, operations, count, &obstacle);
    if (error == -EAGAIN && !(operations[obstacle].sem_flg & IPC_NOWAIT)) {
        thread->wait.progress = wait_key(operations[obstacle].sem_num, operations[obstacle].sem_op == 0);
        return linux_block(thread, LINUX_WAITS_ANY, -EAGAIN, -EINTR);
    }
    if (error < 0) {
        return error;
    }
    for (size_t i = 0; i < count; i++) {
        set->semaphores[operations[i].sem_num].pid = thread->process->pid;
        if (operations[i].sem_flg & SEM_UNDO) {
            adjust(set, thread->process->pid, &operations[i]);
        }
    }
    set->used = linux_ipc_now(thread->kernel);
    linux_wake_waiters(thread->kernel, NULL);
    return 0;
}

static int count_waiters(const struct linux_kernel *kernel, const struct linux_ipc *set, uint64_t key)
{
    int count = 0;
    for (const struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        count += thread->is_in_call && (thread->call == SYS_semop || thread->call == SYS_semtimedop) &&
                 thread->arg[0].i32 == set->id && thread->wait.progress == key;
    }
    return count;
}

static int set_value(struct linux_thread *thread, struct linux_ipc *set, uint32_t slot, int value)
{
    if (value < 0 || value > VALUE_MAX) {
        return -ERANGE;
    }
    set->semaphores[slot] = (struct linux_semaphore){value, thread->process->pid};
    set->changed = linux_ipc_now(thread->kernel);
    for (struct linux_adjustment *adjustment = set->adjustments; adjustment; adjustment = adjustment->next) {
        adjustment->value = adjustment->slot == slot ? 0 : adjustment->value;
    }
    linux_wake_waiters(thread->kernel, NULL);
    return 0;
}

static int get_all(struct linux_thread *thread, const struct linux_ipc *set)
{
    uint16_t *values = linux_buffer(thread->kernel, set->size * sizeof *values);
    for (uint32_t i = 0; i < set->size; i++) {
        values[i] = (uint16_t)set->semaphores[i].value;
    }
    return linux_copy_out(thread, thread->arg[3].u64, values, set->size * sizeof *values);
}

static int set_all(struct linux_thread *thread, struct linux_ipc *set)
{
    uint16_t *values = linux_buffer(thread->kernel, set->size * sizeof *values);
    int error = linux_copy_in(thread, thread->arg[3].u64, values, set->size * sizeof *values);
    for (uint32_t i = 0; i < set->size && error == 0; i++) {
        error = values[i] > VALUE_MAX ? -ERANGE : 0;
    }
    for (uint32_t i = 0; i < set->size && error == 0; i++) {
        error = set_value(thread, set, i, values[i]);
    }
    return error;
}

static int describe(struct linux_thread *thread, const struct linux_ipc *set)
{
    struct semid_ds status;
    memset(&status, 0, sizeof status);
    memcpy(&status.sem_perm, &set->permissions, sizeof status.sem_perm);
    status.sem_otime = set->used;
    status.sem_ctime = set->changed;
    status.sem_nsems = set->size;
    return linux_copy_out(thread, thread->arg[3].u64, &status, sizeof status);
}

int64_t linux_sys_semctl(struct linux_thread *thread)
{
    struct linux_ipc *set = linux_ipc_find(thread->kernel, LINUX_IPC_SEMAPHORES, thread->arg[0].i32);
    uint32_t slot = thread->arg[1].u32;
    int command = thread->arg[2].i32;
    if (command == IPC_INFO || command > SETALL) {
        return linux_unsupported(thread->kernel, EINVAL, "semctl %d", command);
    }
    if (!set || (command >= GETPID && command != GETALL && command != SETALL && slot >= set->size)) {
        return -EINVAL;
    }
    switch (command) {
    case IPC_RMID:
        linux_ipc_remove(thread->kernel, set);
        return 0;
    case IPC_SET:
        return linux_ipc_set(thread, set, thread->arg[3].u64);
    case IPC_STAT:
        return describe(thread, set);
    case GETPID:
        return set->semaphores[slot].pid;
    case GETVAL:
        return set->semaphores[slot].value;
    case GETALL:
        return get_all(thread, set);
    case GETNCNT:
    case GETZCNT:
        return count_waiters(thread->kernel, set, wait_key(slot, command == GETZCNT));
    case SETVAL:
        return set_value(thread, set, slot, thread->arg[3].i32);
    case SETALL:
        return set_all(thread, set);
    default:
        return -EINVAL;
    }
}
