/* Cases that run only in the simulation: nondeterminism, spin loops, and disk faults. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <sys/auxv.h>
#include <sys/epoll.h>
#include <sys/random.h>
#include <sys/timerfd.h>

static void *say(void *name)
{
    for (int i = 0; i < 30; i++) {
        dprintf(1, "%ld", (long)name);
    }
    return NULL;
}

CASE(entropy)
{
    uint64_t values[3];
    memcpy(values, (void *)getauxval(AT_RANDOM), 8);
    SHOW(getrandom(values + 1, 8, 0));
    SHOW(read(open("/dev/urandom", O_RDONLY), values + 2, 8));
    printf("%p %p %p %p\n", (void *)values, (void *)guest_text, sbrk(0), (void *)stdout);
    printf("%d %d %lu %ld %d %p\n", getpid(), getuid(), getauxval(AT_UID), sysconf(_SC_NPROCESSORS_ONLN),
           sched_getcpu(), (void *)environ[0]);
    SHOW(__builtin_ia32_rdtsc());
    SHOW(__builtin_ia32_rdtscp(&(unsigned){0}));
    SHOW(time(NULL) + clock());
    printf("seeded\n%lx\n%lx\n%lx\n", values[0], values[1], values[2]);
    pthread_t thread;
    pthread_create(&thread, NULL, say, (void *)1);
    say(NULL);
    pthread_join(thread, NULL);
}

static volatile int flag;

static void *raise_flag(void *unused)
{
    usleep(2500);
    flag = 1;
    return unused;
}

CASE(spin)
{
    pthread_t thread;
    if (strcmp(guest_argument, "forever") != 0) {
        pthread_create(&thread, NULL, raise_flag, NULL);
    }
    for (unsigned phase = 0; !flag; phase = (phase + 1) % 3) {
        __asm__ volatile("" : "+r"(phase));
    }
    for (int64_t end = guest_now_ms() + 3; guest_now_ms() < end;) {
    }
}

/* Registers and flags repeat every few turns; only memory shows the progress. */
CASE(count_in_memory)
{
    uint64_t left = strtoull(guest_argument, NULL, 10);
    __asm__ volatile("1: pause; decq %0; jnz 1b" : "+m"(left)::"cc");
}

CASE(unsupported)
{
    CALL(fanotify_init, 0, 0);
    CALL(fanotify_init, 0, 0);
    SHOW(syscall(9999));
    SHOW(execl("/mounted/guest", "guest", NULL));
    SHOW(open("/proc/self/pagemap", O_RDONLY));
    SHOW(open("/sys/class/block/vda/size", O_RDONLY));
    SHOW(open("/sys/kernel/mm/transparent_hugepage/enabled", O_RDONLY));
    SHOW(open("/proc/4321/pagemap", O_RDONLY));
}

CASE(mounts)
{
    SHOW(read(open("/mounted/file", O_RDONLY), guest_text, 99));
    SHOW(open("/mounted/file", O_WRONLY));
    SHOW(open("/mounted/file", O_TRUNC));
    SHOW(unlink("/mounted/file"));
    SHOW(open("/mounted/../outside", O_RDONLY));
    SHOW(open("/mounted/link", O_RDONLY));
    SHOW(creat("/mounted/new", 0600));
}

CASE(sleep_by_wall_clock)
{
    clock_nanosleep(CLOCK_REALTIME, TIMER_ABSTIME, &(struct timespec){time(NULL) + 100, 0}, NULL);
}

CASE(idle)
{
    SHOW(fork() > 0);
    pause();
}

CASE(crash)
{
    __builtin_trap();
}

static int create_with(const char *path, int flags, char letter, size_t size)
{
    int fd = open(path, O_RDWR | O_CREAT | flags, 0600);
    SHOW(write(fd, memset(guest_text, letter, size), size));
    return fd;
}

CASE(persist)
{
    mkdir("wal.tmp", 0700);
    SHOW(fdatasync(create_with("wal.tmp/a", 0, 'n', 4096)));
    create_with("wal.tmp/b", O_DSYNC, 'n', 4096);
    char *mapped = mmap(NULL, 4096, PROT_WRITE, MAP_SHARED, create_with("mapped", 0, 'o', 4096), 0);
    SHOW(msync(memset(mapped, 'n', 4096), 4096, MS_SYNC));
    mapped = mmap(NULL, 4096, PROT_WRITE, MAP_SHARED, create_with("stored", O_SYNC, 'o', 4096), 0);
    create_with("torn", O_SYNC, 'o', 4096);
    create_with("replaced", O_SYNC, 'o', 4096);
    memset(mapped, 'n', 4096);
    create_with("torn", 0, 'n', 4096);
    create_with("replaced", O_TRUNC, 'n', 4096);
    rename("wal.tmp", "wal");
    create_with("last", 0, 'n', 4096);
    if (strcmp(guest_argument, "sync") == 0) {
        sync();
    }
}

CASE(append)
{
    mkdir("member", 0700);
    mkdir("member/wal", 0700);
    int fd = open("member/wal/log", O_RDWR | O_CREAT | O_APPEND, 0600);
    for (int i = 0; i < 5; i++) {
        guest_show("write", write(fd, memset(guest_text, 'n', 1000), 1000));
        guest_show("sync", fdatasync(fd));
    }
    guest_show("read", pread(fd, guest_text, 1, 0));
    guest_show("fallocate", fallocate(fd, 0, 0, 64 << 20));
}

CASE(extend)
{
    int reserved = create_with("reserved", 0, 'n', 1);
    int sparse = create_with("sparse", 0, 'n', 1);
    guest_show("fallocate", fallocate(reserved, 0, 0, 1 << 16));
    guest_show("truncate", ftruncate(sparse, 1 << 20));
    guest_show("overwrite", pwrite(sparse, "x", 1, 0));
    guest_show("hole", pwrite(sparse, "x", 1, 1 << 19));
    guest_show("reserved", pwrite(reserved, "x", 1, 1 << 15));
}

CASE(await_rot)
{
    const char *mapped = mmap(NULL, 1, PROT_READ, MAP_SHARED, create_with("db", O_SYNC, 'n', 1), 0);
    while (*mapped == 'n') {
        sleep(1);
    }
}

CASE(wait_across_step)
{
    int fd = timerfd_create(CLOCK_REALTIME, 0);
    timerfd_settime(fd, TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET,
                    &(struct itimerspec){.it_value = {time(NULL) + 60, 0}}, NULL);
    guest_show("read", read(fd, guest_text, 8));
    guest_show("epoll_wait", epoll_wait(epoll_create1(0), (struct epoll_event *)guest_text, 1, 3000));
    guest_show("poll", poll(NULL, 0, 3000));
}

CASE(uptime)
{
    printf("%ld\n", (long)guest_now_ms() / 1000);
}

CASE(direct)
{
    char *bytes = aligned_alloc(4096, 8192);
    int fd = open("direct", O_CREAT | O_WRONLY | O_DIRECT, 0600);
    printf("%d %d %d %d\n", (int)pwrite(fd, bytes, 512, 512), (int)pwrite(fd, bytes, 511, 0),
           (int)pwrite(fd, bytes, 512, 1), (int)pwrite(fd, bytes + 1, 512, 0));
}

/* On a disk of 1 MiB, each step needs the space that the one before it has freed. */
CASE(reuse_space)
{
    enum { MOST = 600000 };
    char *bytes = calloc(1, MOST);
    int fd = creat("removed", 0600);
    int failed = (write(fd, bytes, MOST) != MOST) | fsync(fd) | close(fd) | unlink("removed");
    failed |= fallocate(fd = creat("truncated", 0600), 0, 0, MOST);
    failed |= ftruncate(fd, 0);
    failed |= write(fd = creat("punched", 0600), bytes, MOST) != MOST;
    failed |= fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, MOST);
    failed |= fallocate(fd = creat("reserved", 0600), FALLOC_FL_KEEP_SIZE, 0, MOST);
    exit(failed | fallocate(fd, 0, 0, 10) | fsync(fd));
}

CASE(use_reservation)
{
    for (int fd = creat("filler", 0600); write(fd, guest_text, 4096) > 0;) {
    }
    exit(pwrite(open("reserved", O_WRONLY), guest_text, 4096, 500000) != 4096);
}

CASE(retry_sync)
{
    create_with("kept", O_SYNC, 'o', 4096);
    int fd = open("kept", O_WRONLY);
    int other = open("kept", O_RDONLY);
    pwrite(fd, memset(guest_text, 'n', 4096), 4096, 0);
    sleep(1); /* Syncs fail for the next second. */
    int results[4] = {fsync(fd)};
    sleep(2);
    results[1] = fsync(fd);
    results[2] = fsync(other);
    results[3] = fsync(other);
    printf("syncs: %d %d %d %d\n", results[0], results[1], results[2], results[3]);
    if (strcmp(guest_argument, "rewrite") == 0) {
        pwrite(fd, "n", 1, 0);
        fsync(fd);
    }
}

CASE(rename_then_sync)
{
    mkdir("a", 0700);
    mkdir("b", 0700);
    create_with("a/old", O_SYNC, 'n', 1);
    rename("a/old", "a/new");
    create_with("b/other", O_SYNC, 'n', 1);
    fsync(open(guest_argument, O_RDONLY));
}
