/* Starts a tracee with an empty address space. It executes Faultline's own file, of which no
 * instruction runs, and then loses its mappings. That takes a fork of the whole supervisor, so a
 * machine that starts many programs keeps one such tracee blank, and forks it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/control.h"

#include "sim/base/child_wait.h"
#include "sim/base/memory.h"
#include "sim/servers/linux/host/addresses.h"

#include <asm/hwcap2.h>
#include <assert.h>
#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

static_assert(sizeof(struct linux_page) + PAGE_SIZE <= LINUX_PAGE_BYTES, "the stub's stack follows");

enum { DIRECT_LAUNCH_COUNT = 2, TITLE_BYTES = 1024 };

static struct linux_arena *arenas;

bool linux_arena_open(struct linux_arena *arena, bool is_ptrace_only, struct linux_error *error)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_FSIZE, &limit) == 0 && limit.rlim_cur < LINUX_WINDOW_BYTES * LINUX_WINDOW_COUNT) {
        return linux_fail(error,
                          "the file size limit forbids a sparse memory file; run `ulimit -f unlimited`");
    }
    int fd = memfd_create("faultline", MFD_CLOEXEC);
    uint8_t *shared = MAP_FAILED;
    if (fd >= 0 && ftruncate(fd, (off_t)(LINUX_WINDOW_BYTES * LINUX_WINDOW_COUNT)) == 0) {
        shared = mmap(NULL, LINUX_PAGE_BYTES + LINUX_STUB_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    }
    if (shared == MAP_FAILED) {
        (void)linux_fail(error, "cannot create shared memory: %s; check `ulimit -n` and `ulimit -v`",
                         strerror(errno));
        if (fd >= 0) {
            (void)close(fd);
        }
        return false;
    }
    assert(LINUX_STUB_ADDRESS + linux_stub_size <= LINUX_GADGET_ADDRESS);
    memcpy(shared + LINUX_PAGE_BYTES, linux_stub, linux_stub_size);
    base_store_u32(shared + (LINUX_GADGET_ADDRESS - LINUX_PAGE_ADDRESS), LINUX_GADGET_CODE);
    arena->has_fast_path = !is_ptrace_only && (getauxval(AT_HWCAP2) & HWCAP2_FSGSBASE);
    arena->vector_bytes = linux_control_vector_bytes();
    arena->fd = fd;
    arena->page = (void *)shared;
    arena->owner = getpid();
    arena->next = arenas;
    arenas = arena;
    return true;
}

void linux_arena_close(struct linux_arena *arena)
{
    if (arena->blank) {
        linux_tracee_free(arena->blank);
    }
    if (arena->page) {
        (void)munmap(arena->page, LINUX_PAGE_BYTES + LINUX_STUB_BYTES);
        (void)close(arena->fd);
        arena->page = NULL;
        struct linux_arena **link = &arenas;
        while (*link != arena) {
            link = &(*link)->next;
        }
        *link = arena->next;
    }
}

const struct linux_arena *linux_arena_next(const struct linux_arena *arena)
{
    arena = arena ? arena->next : arenas;
    while (arena && arena->owner != getpid()) {
        arena = arena->next;
    }
    return arena;
}

void linux_arena_inherit(pid_t parent)
{
    for (struct linux_arena *arena = arenas; arena; arena = arena->next) {
        arena->owner = arena->owner == parent ? getpid() : arena->owner;
        if (arena->blank) { /* It has no twin. */
            sim_children_remove(arena->blank->pid);
            arena->blank->pid = 0;
            linux_tracee_free(arena->blank);
        }
    }
}

/* --- in the child --- */

#define CONTAINER_REMEDY "start a container with --cap-add SYS_PTRACE and the default seccomp profile"

/* Reports a failure through the shared page. */
static void require(struct linux_arena *arena, bool is_done, const char *what, const char *remedy)
{
    if (!is_done) {
        struct linux_error error = {0};
        (void)linux_fail(&error, "%s: %s; %s", what, strerror(errno), remedy);
        memcpy(arena->page->argument, error.text, sizeof error.text);
        _exit(EXIT_FAILURE);
    }
}

static bool arrange_descriptors(int arena_fd)
{
    if (dup2(arena_fd, LINUX_ARENA_FD) < 0 || fcntl(LINUX_ARENA_FD, F_SETFD, 0) != 0) {
        return false;
    }
    closefrom(LINUX_ARENA_FD + 1);
    for (int fd = 0; fd < LINUX_ARENA_FD; fd++) {
        (void)close(fd);
    }
    return true;
}

/* No call reaches the host without a stop for the supervisor, except from the gadget. A program cannot use that,
 * because it runs under PTRACE_SYSEMU. */
static bool install_filter(void)
{
    enum { ADDRESS = offsetof(struct seccomp_data, instruction_pointer) };
    struct sock_filter code[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, ADDRESS),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)(LINUX_GADGET_ADDRESS + 2), 0, 3),
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, ADDRESS + 4),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, LINUX_GADGET_ADDRESS >> 32, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_TRACE),
    };
    /* Without the flag, older kernels slow filtered processes down. */
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW,
                   &(struct sock_fprog){sizeof code / sizeof code[0], code}) == 0;
}

static _Noreturn void become_tracee(struct linux_arena *arena, const char *const *arguments, pid_t parent)
{
    /* This covers the time until PTRACE_O_EXITKILL is set. */
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != parent) {
        _exit(EXIT_FAILURE);
    }
    (void)setpgid(0, 0);
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    require(arena, arrange_descriptors(arena->fd), "cannot pass on shared memory", "check `ulimit -n`");
    require(arena, ptrace(PTRACE_TRACEME, 0, NULL, NULL) == 0, "this host forbids ptrace",
            "run outside `strace -f` and debuggers, set kernel.yama.ptrace_scope to 0 or 1, "
            "or " CONTAINER_REMEDY);
    sigset_t none;
    (void)sigemptyset(&none);
    (void)sigprocmask(SIG_SETMASK, &none, NULL);
    (void)raise(SIGSTOP);
    require(arena, install_filter(), "this host forbids seccomp filters",
            "use a kernel with CONFIG_SECCOMP_FILTER, or " CONTAINER_REMEDY);
    require(arena, prctl(PR_SET_TSC, PR_TSC_SIGSEGV) == 0, "this host cannot trap rdtsc",
            "use a native x86-64 Linux kernel");
    (void)syscall(SYS_execve, "/proc/self/exe", arguments, NULL);
    (void)syscall(SYS_execve, "/proc/self/exe", (const char *[]){"faultline", NULL}, NULL); /* After E2BIG. */
    (void)prctl(PR_SET_TSC, PR_TSC_ENABLE);
    require(arena, false, "this host cannot execute /proc/self/exe", "mount /proc");
    abort();
}

/* --- in the supervisor --- */

static bool map_shared(struct linux_tracee *tracee, uint64_t address, uint64_t size, uint64_t protection)
{
    uint64_t arguments[6] = {address,        size,
                             protection,     MAP_SHARED | MAP_FIXED,
                             LINUX_ARENA_FD, address - LINUX_PAGE_ADDRESS};
    return linux_tracee_call(tracee, SYS_mmap, arguments) == (int64_t)address;
}

/* Borrows the first instruction for the call that maps the stub. */
static bool map_stub(struct linux_tracee *tracee)
{
    void *entry = (void *)tracee->gadget.rip;
    long text = ptrace(PTRACE_PEEKTEXT, tracee->pid, entry, NULL);
    bool is_mapped = ptrace(PTRACE_POKETEXT, tracee->pid, entry, (void *)LINUX_GADGET_CODE) == 0 &&
                     map_shared(tracee, LINUX_STUB_ADDRESS, LINUX_STUB_BYTES, PROT_READ | PROT_EXEC) &&
                     ptrace(PTRACE_POKETEXT, tracee->pid, entry, (void *)text) == 0;
    tracee->gadget.rip = LINUX_GADGET_ADDRESS;
    return is_mapped && map_shared(tracee, LINUX_PAGE_ADDRESS, LINUX_PAGE_BYTES, PROT_READ | PROT_WRITE);
}

/* What the host has mapped above a program's addresses stays. Its stack there holds the command line
 * that ps shows, and newer kernels refuse to unmap their vDSO. */
static bool clear_memory(struct linux_tracee *tracee)
{
    uint64_t stub_end = LINUX_STUB_ADDRESS + LINUX_STUB_BYTES;
    return linux_tracee_call(tracee, SYS_munmap, (uint64_t[6]){0, LINUX_PAGE_ADDRESS}) == 0 &&
           linux_tracee_call(tracee, SYS_munmap, (uint64_t[6]){stub_end, LINUX_ADDRESS_END - stub_end}) == 0;
}

static bool set_name(struct linux_tracee *tracee, const char *name)
{
    char text[16] = {0};
    (void)snprintf(text, sizeof text, "%.15s", basename(name));
    uint64_t address = LINUX_PAGE_ADDRESS + offsetof(struct linux_page, argument);
    if (linux_tracee_write(tracee, address, text, sizeof text) != sizeof text) {
        return false;
    }
    (void)linux_tracee_call(tracee, SYS_prctl, (uint64_t[6]){PR_SET_NAME, address});
    tracee->arena->page->argument[0] = '\0';
    return !linux_tracee_is_lost(tracee);
}

static bool take_over(struct linux_tracee *tracee, const char *name, struct linux_context *context)
{
    if (linux_control_wait(tracee) == LINUX_EVENT_LOST ||
        ptrace(PTRACE_SETOPTIONS, tracee->pid, NULL, (void *)(long)LINUX_PTRACE_OPTIONS) != 0 ||
        !linux_control_reach(tracee, PTRACE_CONT, LINUX_EVENT_EXEC) ||
        !linux_control_reach(tracee, PTRACE_SYSCALL, LINUX_EVENT_RETURN)) {
        return false;
    }
    linux_control_get_registers(tracee, &context->registers);
    linux_control_get_vectors(tracee, context);
    linux_context_reset_vectors(context);
    tracee->gadget = context->registers;
    return tracee->xsave_size > 0 && map_stub(tracee) && clear_memory(tracee) && set_name(tracee, name);
}

/* The tracee is put at the front of `list`. */
static struct linux_tracee *launch(struct linux_arena *arena, struct linux_tracee **list,
                                   const char *const *arguments, struct linux_context *context,
                                   struct linux_error *error)
{
    char *report = arena->page->argument;
    report[0] = '\0';
    pid_t parent = getpid();
    pid_t pid = fork();
    if (pid == 0) {
        become_tracee(arena, arguments, parent);
    }
    if (pid < 0) {
        (void)linux_fail(error, "cannot start a process: %s; use fewer jobs or raise `ulimit -u`",
                         strerror(errno));
        return NULL;
    }
    struct linux_tracee *tracee = sim_allocate(sizeof *tracee);
    tracee->arena = arena;
    tracee->pid = pid;
    tracee->memory_fd = -1;
    tracee->next = *list;
    *list = tracee;
    if (!take_over(tracee, arguments[0], context)) {
        (void)linux_fail(error, "%s",
                         report[0] != '\0'
                             ? report
                             : "cannot control a child process with ptrace, or reach its memory; use native "
                               "x86-64 Linux, or " CONTAINER_REMEDY);
        linux_tracee_free(tracee);
        return NULL;
    }
    return tracee;
}

/* Overwrites the command line of a fork of the blank tracee. */
static bool set_title(struct linux_tracee *tracee, const char *const *arguments)
{
    char title[TITLE_BYTES] = {0};
    uint64_t address = 0;
    for (size_t at = 0; *arguments && at < sizeof title; arguments++) {
        at += (size_t)snprintf(title + at, sizeof title - at, "%s", *arguments) + 1;
    }
    return linux_tracee_read(tracee, tracee->gadget.rsp + sizeof address, &address, sizeof address) ==
               sizeof address &&
           linux_tracee_write(tracee, address, title, sizeof title) == sizeof title;
}

/* NULL on failure, after which a direct launch can name the cause. */
static struct linux_tracee *fork_blank(struct linux_arena *arena, const char *const *arguments,
                                       struct linux_context *context)
{
    char title[TITLE_BYTES];
    (void)snprintf(title, sizeof title, "%-*s", TITLE_BYTES - 1, "faultline-blank");
    if (!arena->blank &&
        launch(arena, &arena->blank, (const char *[]){title, NULL}, context, &(struct linux_error){0})) {
        sim_children_add(arena->blank->pid);
    }
    struct linux_tracee *tracee = arena->blank ? linux_tracee_fork(arena->blank) : NULL;
    if (tracee && !(set_title(tracee, arguments) && set_name(tracee, arguments[0]))) {
        linux_tracee_free(tracee);
        return NULL;
    }
    if (tracee) {
        context->registers = tracee->gadget;
        linux_context_reset_vectors(context);
    }
    return tracee;
}

struct linux_tracee *linux_tracee_launch(struct linux_arena *arena, const char *const *arguments,
                                         struct linux_context *context, struct linux_error *error)
{
    struct linux_tracee *tracee =
        arena->launch_count++ < DIRECT_LAUNCH_COUNT ? NULL : fork_blank(arena, arguments, context);
    if (!tracee && (tracee = launch(arena, &arena->tracees, arguments, context, error))) {
        linux_cpuid_trap(tracee);
        linux_control_start_ticks(tracee);
    }
    return tracee;
}
