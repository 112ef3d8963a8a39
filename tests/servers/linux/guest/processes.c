/* Threads, processes, signals and identity. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <linux/futex.h>
#include <semaphore.h>
#include <spawn.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/time.h>
#include <sys/utsname.h>
#include <xmmintrin.h>

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static int total;
static int words[2];
static _Thread_local long own;

/* Each thread has its own thread-local storage and floating-point mode. */
static void *add_up(void *number)
{
    own = (long)number;
    _MM_SET_ROUNDING_MODE((unsigned)own << 13);
    for (int i = 0; i < 20; i++) {
        pthread_mutex_lock(&mutex);
        int seen = total;
        sched_yield();
        total = seen + 1;
        pthread_mutex_unlock(&mutex);
    }
    return (void *)(own + _MM_GET_ROUNDING_MODE());
}

static void *wait_on_word(void *word)
{
    return (void *)syscall(SYS_futex, word, FUTEX_WAIT_BITSET, 0, NULL, NULL, 2);
}

CASE(threads)
{
    pthread_t threads[4];
    void *result;
    for (long i = 0; i < 4; i++) {
        pthread_create(&threads[i], NULL, add_up, (void *)i);
    }
    for (int i = 0; i < 4; i++) {
        pthread_join(threads[i], &result);
        SHOW(result);
    }
    SHOW(total);
    CALL(futex, words, FUTEX_WAIT, 1, NULL);
    CALL(futex, words, FUTEX_WAIT, 0, MILLISECONDS(1));
    CALL(futex, BAD, FUTEX_WAIT, 0, NULL);
    CALL(futex, (char *)words + 1, FUTEX_WAKE, 1);
    pthread_create(threads, NULL, wait_on_word, words);
    while (syscall(SYS_futex, words, FUTEX_CMP_REQUEUE, 0, 1L, words + 1, 0) == 0) {
        usleep(100);
    }
    CALL(futex, words, FUTEX_WAKE, 1);
    CALL(futex, words + 1, FUTEX_WAKE_BITSET, 1, NULL, NULL, 1);
    CALL(futex, words + 1, FUTEX_WAKE, 9);
    pthread_exit(NULL);
}

CASE(executed)
{
    printf("%s %s\n", guest_argument, getenv("NAME"));
    SHOW(fcntl(3, F_GETFD));
    SHOW(fcntl(4, F_GETFD));
    exit(7);
}

CASE(processes)
{
    siginfo_t info;
    SHOW(wait(NULL));
    pid_t parent = getpid();
    pid_t child = syscall(SYS_fork);
    if (child == 0) {
        total = 5;
        SHOW(getppid() == parent && gettid() == getpid());
        SHOW(setsid() == getpid() && getsid(0) == getpgrp());
        _exit(SHOW(setsid()));
    }
    SHOW(waitid(P_PID, child, &info, WEXITED | WNOWAIT));
    printf("%d %d %d\n", info.si_code, info.si_status, total);
    SHOW(guest_status(child));
    child = fork();
    if (child == 0) {
        _exit(pause());
    }
    usleep(1000);
    SHOW(setpgid(child, 0) == 0 && getpgid(child) == child);
    SHOW(waitpid(child, NULL, WNOHANG));
    SHOW(kill(child, SIGTERM));
    SHOW(guest_status(child));
    child = vfork();
    if (child == 0) {
        _exit(3);
    }
    SHOW(guest_status(child));

    char *arguments[] = {(char[]){"name"}, NULL};
    char *environment[] = {(char[]){"NAME=value"}, NULL};
    SHOW(symlink(realpath("/proc/self/exe", guest_text), "self"));
    int script = creat("script", 0700);
    dprintf(script, "#! ./self  executed \n");
    SHOW(close(script) + close(creat("plain", 0600)) + close(creat("empty", 0700)));
    SHOW(open("plain", O_CLOEXEC));
    SHOW(open("plain", 0));
    SHOW(execve("plain", arguments, environment));
    SHOW(execve("empty", arguments, environment));
    SHOW(posix_spawn(&child, "none", NULL, NULL, arguments, environment));
    posix_spawn(&child, "script", NULL, NULL, arguments, environment);
    SHOW(guest_status(child));
}

static int ends[2];

static void describe(int number, siginfo_t *info, void *context)
{
    sigset_t mask;
    stack_t stack;
    sigprocmask(SIG_BLOCK, NULL, &mask);
    sigaltstack(NULL, &stack);
    printf("signal %d, code %d, blocked %d, stack %d, rounding %u\n", number, info->si_code,
           sigismember(&mask, number), stack.ss_flags, _MM_GET_ROUNDING_MODE());
    if (number == SIGSEGV) {
        mprotect(info->si_addr, 1, PROT_READ);
    } else if (number == SIGILL) {
        ((ucontext_t *)context)->uc_mcontext.gregs[REG_RIP] += 2;
    }
}

static int handle(int number, int flags)
{
    return sigaction(number, &(struct sigaction){.sa_sigaction = describe, .sa_flags = SA_SIGINFO | flags},
                     NULL);
}

/* The frame lands below all stack memory that has been touched so far. */
static void raise_deep_in_stack(void)
{
    __asm__ volatile("sub $0x100000, %%rsp; ud2; add $0x100000, %%rsp" ::: "memory", "cc");
}

CASE(signals)
{
    SHOW(handle(SIGKILL, 0));
    SHOW(handle(SIGUSR1, 0) + handle(SIGUSR2, SA_ONSTACK | SA_NODEFER | SA_RESETHAND) + handle(SIGSEGV, 0) +
         handle(SIGILL, 0));
    SHOW(sigaltstack(&(stack_t){(void *)(1L << 48), 0, SIZE_MAX}, NULL)); /* It does not wrap around. */
    SHOW(sigaltstack(&(stack_t){guest_text, 0, 100}, NULL));
    SHOW(sigaltstack(&(stack_t){guest_text, 0, sizeof guest_text}, NULL));
    _MM_SET_ROUNDING_MODE(_MM_ROUND_UP);
    SHOW(kill(getpid(), SIGUSR1));
    CALL(tkill, gettid(), SIGUSR2);
    SHOW(_MM_GET_ROUNDING_MODE());
    SHOW(signal(SIGUSR2, SIG_IGN) == SIG_DFL);
    SHOW(raise(SIGUSR2));
    SHOW(*(volatile char *)mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
    raise_deep_in_stack();
    sigset_t set;
    sigset_t none;
    sigemptyset(&set);
    sigaddset(&set, SIGUSR1);
    SHOW(sigprocmask(9, &set, NULL));
    sigprocmask(SIG_BLOCK, &set, &none);
    raise(SIGUSR1);
    SHOW(sigpending(&set) == 0 && sigismember(&set, SIGUSR1));
    SHOW(sigsuspend(&none));
    SHOW(raise(SIGUSR1));
    SHOW(ppoll(NULL, 0, NULL, &none));
    raise(SIGUSR1);
    SHOW(sigtimedwait(&set, NULL, NULL));
    SHOW(sigtimedwait(&set, NULL, MILLISECONDS(1)));
    struct signalfd_siginfo record;
    int fd = signalfd(-1, &set, SFD_NONBLOCK);
    SHOW(read(fd, &record, sizeof record));
    raise(SIGUSR1);
    SHOW(guest_events(fd, 0));
    SHOW(read(fd, &record, sizeof record));
    SHOW(record.ssi_signo);
}

static void feed(int number)
{
    if (ends[1] >= 0 && write(ends[1], &number, 1) == 1) {
        ends[1] = -1;
    }
}

CASE(interruptions)
{
    struct timespec left;
    SHOW(pipe(ends));
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = feed, .sa_flags = SA_RESTART}, NULL);
    SHOW(setitimer(ITIMER_REAL, &(struct itimerval){{0, 3000}, {0, 3000}}, NULL));
    SHOW(read(ends[0], guest_text, 1));
    SHOW(nanosleep(&(struct timespec){1050, 0}, &left));
    SHOW(left.tv_sec / 100);
    SHOW(poll(NULL, 0, -1));
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = feed}, NULL);
    SHOW(read(ends[0], guest_text, 1));
}

CASE(identity)
{
    struct utsname name;
    unsigned ids[3];
    SHOW(uname(&name));
    printf("%s %s\n", name.sysname, name.machine);
    SHOW(getresuid(ids, ids + 1, ids + 2) == 0 && ids[0] == getuid() && ids[1] == geteuid());
    SHOW(getresgid(ids, ids + 1, ids + 2) == 0 && ids[0] == getgid() && ids[1] == getegid());
    SHOW(setuid(getuid()) + setgid(getgid()) + setresuid(-1, -1, -1) + setresgid(-1, -1, -1));
    SHOW(syscall(SYS_setfsuid, geteuid()) == geteuid() && syscall(SYS_setfsuid, -1) == geteuid());
    SHOW(syscall(SYS_setfsgid, getegid()) == getegid() && syscall(SYS_setfsgid, -1) == getegid());
    SHOW(getgroups(0, NULL) >= 0);
    SHOW(syscall(SYS_setgroups, 1 << 20, NULL) < 0); /* The error depends on the host's user. */
    CALL(chroot, "missing");
    SHOW(prctl(PR_SET_NAME, "a name that is too long"));
    SHOW(prctl(PR_GET_NAME, guest_text));
    puts(guest_text);
    CALL(getrandom, guest_text, 33L, 0);
    CALL(getrandom, BAD, 33L, 0);
    CALL(sysinfo, guest_text);
    CALL(getcpu, ids, NULL, NULL);
    CALL(sched_getaffinity, 0, 1, guest_text);
    CALL(sched_getparam, 0, ids);
    CALL(getrusage, RUSAGE_SELF, guest_text);
    CALL(getrusage, 9, guest_text);
    CALL(times, BAD);
    CALL(prlimit64, 0, RLIMIT_CORE, &(struct rlimit){2, 1}, NULL);
}

static void post(union sigval value)
{
    sem_post(value.sival_ptr);
}

CASE(timers)
{
    static sem_t fired;
    timer_t timer;
    struct itimerspec setting = {.it_value = {0, 2000000}};
    struct sigevent event = {.sigev_value = {.sival_ptr = &fired}, .sigev_notify = SIGEV_THREAD};
    event.sigev_notify_function = post;
    sem_init(&fired, 0, 0);
    SHOW(timer_create(CLOCK_MONOTONIC, &event, &timer));
    SHOW(timer_settime(timer, 0, &setting, NULL));
    SHOW(sem_wait(&fired));
    SHOW(timer_gettime(timer, &setting));
    SHOW(setting.it_value.tv_nsec + timer_getoverrun(timer));
    SHOW(timer_delete(timer));
    CALL(timer_delete, 20);
}

CASE(shared_memory)
{
    int fd = SHOW(memfd_create("name", MFD_CLOEXEC));
    SHOW(ftruncate(fd, sizeof(sem_t)));
    sem_t *semaphore = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    sem_init(semaphore, 1, 0);
    pid_t child = fork();
    if (child == 0) {
        _exit(sem_wait(mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED, open("/dev/fd/3", O_RDWR), 0)));
    }
    usleep(5000);
    SHOW(sem_post(semaphore));
    SHOW(guest_status(child));
}

CASE(queued_signals)
{
    sigset_t set;
    siginfo_t info = {0};
    sigemptyset(&set);
    sigaddset(&set, SIGUSR1);
    sigaddset(&set, SIGRTMIN);
    sigaddset(&set, SIGRTMIN + 1);
    sigprocmask(SIG_BLOCK, &set, NULL);
    for (int value = 1; value <= 3; value++) {
        SHOW(sigqueue(getpid(), SIGRTMIN + 1, (union sigval){value}));
        SHOW(sigqueue(getpid(), SIGUSR1, (union sigval){value}));
        SHOW(pthread_sigqueue(pthread_self(), SIGRTMIN, (union sigval){value}));
        SHOW(kill(getpid(), SIGRTMIN));
    }

    struct signalfd_siginfo record;
    SHOW(read(signalfd(-1, &set, 0), &record, sizeof record));
    SHOW(record.ssi_int);
    while (SHOW(sigtimedwait(&set, &info, MILLISECONDS(0))) > 0) {
        SHOW(info.si_code);
        SHOW(info.si_value.sival_int);
    }

    SHOW(sigqueue(getpid(), SIGRTMIN, (union sigval){0}) + sigqueue(getpid(), SIGRTMIN, (union sigval){0}));
    (void)signal(SIGRTMIN, SIG_IGN);
    SHOW(sigtimedwait(&set, &info, MILLISECONDS(0)));
    SHOW(sigqueue(getpid(), 65, (union sigval){0}));
    CALL(rt_sigqueueinfo, getpid(), 0, BAD);
    SHOW(setrlimit(RLIMIT_SIGPENDING, &(struct rlimit){0, 0}));
    SHOW(sigqueue(getpid(), SIGRTMIN + 1, (union sigval){0}));
}

CASE(address_limit)
{
    const size_t size = 600 << 20;
    const int flags = MAP_PRIVATE | MAP_ANONYMOUS;
    SHOW(setrlimit(RLIMIT_AS, &(struct rlimit){1 << 30, 1 << 30}));
    void *first = mmap(NULL, size, PROT_NONE, flags, -1, 0);
    SHOW(first != MAP_FAILED);
    SHOW(mmap(NULL, size, PROT_NONE, flags, -1, 0));
    SHOW(mmap(first, size, PROT_READ, flags | MAP_FIXED, -1, 0) == first);
    SHOW(mremap(first, size, 2 * size, MREMAP_MAYMOVE));
    SHOW(sbrk((intptr_t)size));
}
