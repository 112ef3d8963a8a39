/* Takes a system call from its entry, through hooks, handler and retries, to its result.
 *
 *   linux_call_enter -> hook -> linux_call_continue -> handler -> digest -> signals -> hook
 *                                       ^                 | LINUX_BLOCKED
 *                                       +---- wake-up ----+
 *
 * The subject in calls.def says what happens before the handler: a descriptor is looked up, or AT_FDCWD is put in
 * front of a path, so that one handler serves both `open` and `openat`.
 *
 * Invariants:
 * - `thread->file` holds a reference until the result, even if another thread closes the descriptor.
 * - A call's result enters the digest once, however often its handler has run.
 * - A hook may end the burst before or after the call, but what it reads stays out of the digest.
 *
 * A handler follows three rules:
 * - If it cannot finish, it returns linux_block(...). After any wake-up it is called again, with `is_retry` set and
 *   its progress in `thread->wait`, so needless wake-ups are harmless.
 * - The digest covers each call's time, thread, number, stack pointer and result, and the bytes that linux_copy_in
 *   and linux_copy_out move. So it reads input with padding by linux_copy_struct, and clears output structs
 *   completely.
 * - It maps memory with linux_memory_map. A bare host call would let the host choose the address. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/servers/linux/control.h"
#include "sim/servers/linux/process/holds.h"
#include "sim/servers/linux/simplifications.h"

#include <assert.h>
#include <seccomp.h>

enum subject { SUBJECT_NONE, SUBJECT_FD, SUBJECT_SOCKET, SUBJECT_AT, SUBJECT_PATH };

struct entry {
    const char *name;
    int64_t (*handler)(struct linux_thread *thread);
    enum subject subject;
    int result;
};

static const struct entry entries[] = {
#define LINUX_CALL(name, subject) [SYS_##name] = {#name, linux_sys_##name, SUBJECT_##subject, 0},
#define LINUX_LIKE(name, subject, handler) [SYS_##name] = {#name, linux_sys_##handler, SUBJECT_##subject, 0},
#define LINUX_FIXED(name, subject, result) [SYS_##name] = {#name, NULL, SUBJECT_##subject, result},
#include "sim/servers/linux/calls.def"
};

enum { ENTRY_COUNT = sizeof entries / sizeof entries[0] };

static const struct entry *entry_of(const struct linux_thread *thread)
{
    static const struct entry unknown = {0};
    return thread->call < ENTRY_COUNT ? &entries[thread->call] : &unknown;
}

static uint32_t number_of(const char *name)
{
    uint32_t number = 0;
    while (number < ENTRY_COUNT && !(entries[number].name && strcmp(entries[number].name, name) == 0)) {
        number++;
    }
    return number;
}

const char *linux_call_name(uint32_t number)
{
    return number < ENTRY_COUNT ? entries[number].name : NULL;
}

bool linux_is_call_name(const char *name)
{
    return number_of(name) < ENTRY_COUNT;
}

void linux_emulated_kernel_hook_calls(struct linux_kernel *kernel, bool is_on)
{
    assert(kernel);
    memset(&kernel->hooked, is_on ? 0xff : 0, sizeof kernel->hooked);
    kernel->hooked_except_on_sockets = (struct linux_call_set){0};
}

void linux_emulated_kernel_hook_call(struct linux_kernel *kernel, const char *name, bool with_sockets)
{
    static_assert(ENTRY_COUNT < 8 * sizeof kernel->hooked, "an unknown name sets a bit without an entry");
    uint32_t number = number_of(name);
    /* The stub can then still predict these calls on sockets. */
    bool spares_sockets =
        !with_sockets && (number == SYS_read || number == SYS_write || number == SYS_sendto);
    struct linux_call_set *set = spares_sockets ? &kernel->hooked_except_on_sockets : &kernel->hooked;
    set->words[number / 64] |= UINT64_C(1) << number % 64;
}

/* Reads the program's memory directly, to keep the hook out of the digest. */
static void find_path(struct linux_thread *thread, char path[PATH_MAX])
{
    enum subject subject = entry_of(thread)->subject;
    path[0] = '\0';
    if (thread->file) {
        linux_file_path(thread->file, path);
    } else if (thread->call == SYS_msync) {
        linux_memory_path(thread->process->memory, thread->arg[0].u64, path);
    } else if (subject == SUBJECT_AT || subject == SUBJECT_PATH) {
        struct linux_node node;
        path[linux_tracee_read(linux_tracee_of(thread), thread->arg[1].u64, path, PATH_MAX - 1)] = '\0';
        if (linux_resolve_at(thread, thread->arg[0].i32, path, LINUX_MAY_BE_NEW | LINUX_UNCHECKED, &node) ==
            0) {
            memcpy(path, node.path, strlen(node.path) + 1);
        }
    }
}

bool linux_emulated_kernel_is_in_call(const struct linux_kernel *kernel)
{
    return kernel->caller_pid != 0 && kernel->scheduler.current;
}

void linux_kernel_current_call(struct linux_kernel *kernel, struct linux_current_call *call)
{
    static_assert(sizeof call->path == PATH_MAX, "find_path fills it");
    assert(linux_kernel_is_in_call(kernel));
    struct linux_thread *thread = kernel->scheduler.current;
    call->name = entry_of(thread)->name;
    call->tid = thread->tid;
    find_path(thread, call->path);
}

void linux_kernel_interrupt(struct linux_kernel *kernel)
{
    assert(linux_kernel_is_in_call(kernel));
    kernel->scheduler.is_interrupted = true;
}

/* A hook that is switched on during a burst misses calls that the thread has already passed. */
static bool is_hooked(const struct linux_thread *thread)
{
    const struct linux_kernel *kernel = thread->kernel;
    bool is_wanted = linux_call_set_has(&kernel->hooked, thread->call) ||
                     (linux_call_set_has(&kernel->hooked_except_on_sockets, thread->call) &&
                      !(thread->file && linux_socket_of(thread->file)));
    return is_wanted && !linux_tracee_is_ahead(linux_tracee_of(thread));
}

static bool call_hook(struct linux_thread *thread, const char *path, bool is_after, int64_t result)
{
    const struct linux_host *host = &thread->kernel->host;
    struct linux_call call = {
        entry_of(thread)->name, path, thread->process->pid, thread->tid, is_after, result};
    return call.name && host->call && host->call(host->context, &call);
}

bool linux_call_enter(struct linux_thread *thread)
{
    const struct user_regs_struct *registers = &thread->context.registers;
    uint64_t values[] = {(uint64_t)AT_FDCWD, registers->rdi, registers->rsi, registers->rdx,
                         registers->r10,     registers->r8,  registers->r9};
    thread->repeat_count = thread->call == registers->orig_rax ? thread->repeat_count + 1 : 0;
    thread->call = (uint32_t)registers->orig_rax;
    enum subject subject = entry_of(thread)->subject;
    memcpy(thread->arg, values + (subject == SUBJECT_PATH ? 0 : 1), sizeof thread->arg);
    thread->is_in_call = true;
    thread->is_retry = false;
    thread->wait = (struct linux_wait){.start_ns = thread->kernel->clock_ns, .deadline_ns = LINUX_NEVER};
    if (subject == SUBJECT_FD || subject == SUBJECT_SOCKET) {
        thread->file = linux_file_keep(linux_descriptor_file(thread->process, thread->arg[0].i32));
    }
    thread->kernel->usage.call_count++;
    linux_go_monitor_note_call(thread);
    linux_simplifications_see_call(thread);
    if (!is_hooked(thread)) {
        return false;
    }
    char path[PATH_MAX];
    find_path(thread, path);
    return call_hook(thread, path, false, 0);
}

/* signal(7), "Interruption of system calls and library functions by stop signals". */
static bool fails_after_stop(const struct linux_thread *thread)
{
    switch (thread->call) {
    case SYS_epoll_wait:
    case SYS_epoll_pwait:
    case SYS_epoll_pwait2:
    case SYS_semop:
    case SYS_semtimedop:
    case SYS_rt_sigtimedwait:
    case SYS_io_getevents:
        return true;
    default:
        return thread->file && linux_socket_of(thread->file) && thread->wait.deadline_ns != LINUX_NEVER &&
               thread->wait.progress == 0;
    }
}

void linux_call_stop(struct linux_thread *thread)
{
    if (thread->state >= LINUX_WAITS && thread->state <= LINUX_WAITS_ANY && fails_after_stop(thread)) {
        thread->wait.was_stopped = true;
        linux_wake(thread);
    }
}

/* The numbers that Linux 6.1 leaves free for later calls. Libraries try those whatever uname says, and fall back. */
static bool is_later_call(uint32_t number)
{
    enum { FIRST_COMMON = 424, LAST_OF_6_1 = 450, LAST_PLAUSIBLE = 1023 };
    return (number > SYS_rseq && number < FIRST_COMMON) || (number > LAST_OF_6_1 && number <= LAST_PLAUSIBLE);
}

static int64_t handle(struct linux_thread *thread)
{
    const struct entry *entry = entry_of(thread);
    if (thread->wait.was_stopped) {
        return -EINTR;
    }
    if (!entry->name && is_later_call(thread->call)) {
        return -ENOSYS;
    }
    if (!entry->name) {
        char *name = thread->call <= INT_MAX
                         ? seccomp_syscall_resolve_num_arch(SCMP_ARCH_X86_64, (int)thread->call)
                         : NULL;
        int result = name ? linux_unsupported(thread->kernel, ENOSYS, "%s", name)
                          : linux_unsupported(thread->kernel, ENOSYS, "system call %u", thread->call);
        free(name);
        return result;
    }
    if ((entry->subject == SUBJECT_FD || entry->subject == SUBJECT_SOCKET) && !thread->file) {
        return -EBADF;
    }
    if (entry->subject == SUBJECT_SOCKET && !linux_socket_of(thread->file)) {
        return -ENOTSOCK;
    }
    if (entry->handler) {
        return entry->handler(thread);
    }
    bool is_probe_of_libc = thread->call == SYS_rseq || thread->call == SYS_clone3;
    return entry->result < 0 && !is_probe_of_libc ? linux_refuse(thread->kernel, -entry->result, entry->name)
                                                  : entry->result;
}

bool linux_call_continue(struct linux_thread *thread)
{
    struct linux_kernel *kernel = thread->kernel;
    char path[PATH_MAX];
    bool reports = is_hooked(thread);
    if (reports) {
        find_path(thread, path);
    }
    if (thread->file) {
        linux_hints_note_call(thread);
    }
    kernel->caller_pid = thread->process->spawned_pid;
    int64_t result = handle(thread);
    kernel->caller_pid = 0;
    if (result == LINUX_BLOCKED) {
        thread->is_retry = true;
        return false;
    }
    thread->is_in_call = false;
    thread->wait.futex = 0;
    linux_file_drop(thread->file);
    thread->file = NULL;
    bool may_restart = result == LINUX_INTERRUPTED;
    result = may_restart ? -EINTR : result;
    struct user_regs_struct *registers = &thread->context.registers;
    uint64_t record[] = {kernel->clock_ns, (uint64_t)thread->tid, thread->call, registers->rsp,
                         (uint64_t)result};
    linux_digest(kernel, record, sizeof record);
    if (result != LINUX_NO_RESULT) {
        registers->rax = (uint64_t)result;
    }
    linux_polling_note_result(thread, result);
    linux_signal_deliver(thread, may_restart);
    return reports && call_hook(thread, path, true, result == LINUX_NO_RESULT ? 0 : result);
}
