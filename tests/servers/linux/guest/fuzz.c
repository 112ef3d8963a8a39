/* Makes emulated calls with random, mostly plausible arguments. It refuses to run natively. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <sys/auxv.h>
#include <sys/time.h>
#include <sys/utsname.h>

static const struct {
    const char *subject;
    long number;
} calls[] = {
#define LINUX_CALL(name, subject) {#subject, SYS_##name},
#define LINUX_LIKE(name, subject, handler) {#subject, SYS_##name},
#define LINUX_FIXED(name, subject, result)
#include "sim/servers/linux/calls.def"
};

/* These would end the program, damage its memory, or stop the timer that interrupts its waits. */
static const long excluded[] = {SYS_clone,          SYS_fork,          SYS_vfork,        SYS_exit,
                                SYS_exit_group,     SYS_kill,          SYS_rt_sigreturn, SYS_rt_sigaction,
                                SYS_rt_sigprocmask, SYS_rt_sigsuspend, SYS_alarm,        SYS_setitimer,
                                SYS_timer_create,   SYS_brk,           SYS_mmap,         SYS_munmap,
                                SYS_mremap,         SYS_mprotect,      SYS_madvise,      SYS_setrlimit,
                                SYS_prlimit64,      SYS_getrandom,     SYS_shmat};

enum { FD_COUNT = 12, SCRATCH_BYTES = 4096 };

static long *scratch; /* An inaccessible page follows it. */

static long draw_path(void)
{
    static const char *const paths[] = {"a",  "b", "a/a", "a/b/",  "b/a",     ".",
                                        "..", "",  "/",   "/data", "/data/a", "/dev/null"};
    return (long)paths[random() % (sizeof paths / sizeof paths[0])];
}

static long draw_address(void)
{
    static const char addresses[][16] = {"\2\0\0\7\177\0\0\1", "\2\0\0\10", "\1\0a", "\1\0\0a"};
    return (long)addresses[random() % 4];
}

static long draw_value(void)
{
    static const long special[] = {-1, 16, 16, 0x42, 0x800, 4096, INT32_MIN, INT64_MIN, INT64_MAX, AT_FDCWD};
    switch (random() % 8) {
    case 0:
        return special[random() % (sizeof special / sizeof special[0])];
    case 1:
        return random() % 2 ? draw_path() : draw_address();
    case 2:
    case 3:
        return (long)(scratch + random() % 16);
    case 4:
        return 0;
    default:
        return random() % (random() % 2 ? FD_COUNT : 3);
    }
}

static void call_at_random(void)
{
    size_t slot = random() % (sizeof calls / sizeof calls[0]);
    long number = calls[slot].number;
    long a[6];
    for (size_t i = 0; i < sizeof excluded / sizeof excluded[0]; i++) {
        number = number == excluded[i] ? SYS_close : number;
    }
    for (int i = 0; i < 6; i++) {
        a[i] = draw_value();
        scratch[random() % 24] = a[i];
    }
    char subject = calls[slot].subject[0];
    a[0] = subject == 'N' ? a[0] : subject == 'P' ? draw_path() : random() % FD_COUNT;
    a[1] = subject == 'A' ? draw_path() : a[1];
    if (number == SYS_bind || number == SYS_connect) {
        a[1] = draw_address();
        a[2] = 16;
    } else if (number == SYS_ppoll) { /* A random signal mask could block the timer. */
        a[3] = 0;
    } else if (number == SYS_epoll_pwait || number == SYS_epoll_pwait2 || number == SYS_pselect6) {
        a[4] = a[5] = 0;
    }
    syscall(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}

static void *keep_calling(void *unused)
{
    for (int i = 0; i < 5000; i++) {
        call_at_random();
        if (i % 20 == 0) {
            closefrom(FD_COUNT);
            socket(1 + random() % 2, 1 + i / 20 % 2, 0);
            open((const char *)draw_path(), i % 40 ? O_RDWR | O_CREAT : O_RDONLY, 0600);
        }
    }
    return unused;
}

static pid_t other;

static void *accompany(void *unused)
{
    other = gettid();
    return keep_calling(unused);
}

static void interrupt(int number)
{
    if (other != 0 && gettid() != other) {
        tgkill(getpid(), other, number);
    }
}

CASE(fuzz)
{
    struct utsname name;
    if (uname(&name) != 0 || !strstr(name.version, "Faultline")) {
        exit(2);
    }
    srandom(*(const uint8_t *)getauxval(AT_RANDOM));
    scratch = mmap(NULL, 2L * SCRATCH_BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    mprotect(scratch, SCRATCH_BYTES, PROT_READ | PROT_WRITE);
    signal(SIGPIPE, SIG_IGN);
    sigaction(SIGALRM, &(struct sigaction){.sa_handler = interrupt}, NULL);
    setitimer(ITIMER_REAL, &(struct itimerval){{0, 5000}, {0, 5000}}, NULL);
    pthread_t thread;
    pthread_create(&thread, NULL, accompany, NULL);
    keep_calling(NULL);
    for (int i = 0; i < 1000 && tgkill(getpid(), other, 0) == 0; i++) {
        pause();
    }
}
