/* Times, inotify, holes, and the errors of unusual file operations. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <sys/file.h>
#include <sys/inotify.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/uio.h>

/* Which of a file's times have changed since the previous call, as "mc". */
static void show_times(const char *step, const char *path)
{
    static struct stat before;
    struct stat now;
    stat(path, &now);
    if (step) {
        printf("%s: %c%c\n", step, memcmp(&now.st_mtim, &before.st_mtim, sizeof now.st_mtim) ? 'm' : '-',
               memcmp(&now.st_ctim, &before.st_ctim, sizeof now.st_ctim) ? 'c' : '-');
    }
    before = now;
    usleep(15000);
}

#define TIMES(path, ...) (show_times(NULL, path), (void)!(__VA_ARGS__), show_times(#__VA_ARGS__, path))

CASE(times)
{
    struct stat status;
    int fd = -1;
    TIMES(".", fd = open("f", O_CREAT | O_RDWR, 0600));
    TIMES(".", write(fd, "abc", 3));
    TIMES("f", write(fd, "abc", 3));
    TIMES("f", *(char *)mmap(NULL, 3, PROT_WRITE, MAP_SHARED, fd, 0) = 'x');
    TIMES("f", fchmod(fd, 0644));
    TIMES("f", lchown("f", getuid(), -1));
    TIMES("f", link("f", "g"));
    TIMES("f", rename("g", "h"));
    TIMES(".", rename("h", "g"));
    TIMES(".", unlink("g"));
    SHOW(futimens(fd, (struct timespec[]){{100, 5}, {-200, 7}}) + fstat(fd, &status));
    printf("%ld %ld %ld %ld\n", status.st_atime, status.st_atim.tv_nsec, status.st_mtime,
           status.st_mtim.tv_nsec);
    SHOW(futimens(fd, (struct timespec[]){{0, -5}, {0, 0}}));
}

static void show_events(const char *step, int fd)
{
    uint32_t cookie = 0;
    printf("%s:", step);
    for (ssize_t at = 0, size = read(fd, guest_text, 4096); at < size;) {
        struct inotify_event event;
        memcpy(&event, guest_text + at, sizeof event);
        printf(" %d/%#x/%s/%u%s", event.wd, event.mask, event.len ? guest_text + at + sizeof event : "",
               event.len, event.cookie != 0 && event.cookie == cookie ? "/paired" : "");
        cookie = event.cookie;
        at += sizeof event + event.len;
    }
    puts("");
}

#define EVENTS(...) ((void)!(__VA_ARGS__), show_events(#__VA_ARGS__, watcher))

CASE(inotify)
{
    int watcher = inotify_init1(IN_NONBLOCK);
    int fd = -1;
    CALL(inotify_init);
    SHOW(inotify_add_watch(watcher, "missing", IN_MODIFY));
    SHOW(inotify_add_watch(watcher, ".", 0));
    SHOW(inotify_add_watch(watcher, ".", IN_ALL_EVENTS));
    SHOW(read(watcher, guest_text, 99));
    EVENTS(fd = open("f", O_CREAT | O_RDWR, 0600));
    EVENTS(write(fd, "a", 1) + write(fd, "b", 1));
    EVENTS(pread(fd, guest_text, 1, 0));
    SHOW(inotify_add_watch(watcher, "f", IN_ONLYDIR | IN_MODIFY));
    SHOW(inotify_add_watch(watcher, "f", IN_ATTRIB));
    SHOW(inotify_add_watch(watcher, "f", IN_MASK_ADD | IN_DELETE_SELF | IN_MOVE_SELF));
    EVENTS(chmod("f", 0644));
    EVENTS(close(fd));
    EVENTS(rename("f", "sixteen_letters_"));
    EVENTS(close(creat("new", 0600)) + rename("new", "sixteen_letters_"));
    SHOW(mkdir("d", 0700));
    SHOW(guest_events(watcher, 0));
    SHOW(read(watcher, guest_text, 20));
    SHOW(inotify_add_watch(watcher, "d", IN_DELETE_SELF));
    EVENTS(rmdir("d"));
    SHOW(inotify_add_watch(watcher, "sixteen_letters_", IN_ONESHOT | IN_ATTRIB));
    EVENTS(unlink("sixteen_letters_"));
    EVENTS(inotify_rm_watch(watcher, 1));
    SHOW(inotify_rm_watch(watcher, 1));
}

CASE(holes)
{
    enum { BLOCK = 4096 };
    struct stat before;
    struct stat after;
    int fd = open("f", O_CREAT | O_RDWR, 0600);
    SHOW(write(fd, memset(guest_text, 'x', 8 * BLOCK), 8 * BLOCK) + fsync(fd) + fstat(fd, &before));
    const char *mapped = mmap(NULL, 8 * BLOCK, PROT_READ, MAP_SHARED, fd, 0);
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE, 0, 1));
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, BLOCK, 2 * BLOCK) + fstat(fd, &after));
    SHOW(before.st_blocks - after.st_blocks);
    SHOW(after.st_size);
    printf("%d %d %d %d\n", mapped[BLOCK - 1], mapped[BLOCK], mapped[3 * BLOCK - 1], mapped[3 * BLOCK]);
    SHOW(lseek(fd, 0, SEEK_HOLE));
    SHOW(lseek(fd, BLOCK + 1, SEEK_DATA));
    SHOW(lseek(fd, 3 * BLOCK, SEEK_HOLE));
    SHOW(fallocate(fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 7 * BLOCK, 9 * BLOCK));
    SHOW(lseek(fd, 7 * BLOCK, SEEK_DATA));
}

static int lock_byte(int fd, int command, int byte)
{
    return fcntl(fd, command, &(struct flock){F_WRLCK, SEEK_SET, byte, 1, 0});
}

static volatile int alternate_flags;

static void look_at_stack(int signal)
{
    stack_t stack;
    sigaltstack(NULL, &stack);
    alternate_flags = stack.ss_flags;
    (void)signal;
}

CASE(oddities)
{
    SHOW(open("new/", O_CREAT | O_WRONLY, 0600));
    SHOW(mkdir("d/", 0700));
    SHOW(rmdir("d/."));
    SHOW(rename("d/.", "e"));
    SHOW(flock(open(".", O_RDONLY), LOCK_EX));
    SHOW(flock(open(".", O_RDONLY), LOCK_EX | LOCK_NB));
    SHOW(*(char *)mmap(NULL, 4096, PROT_READ, MAP_PRIVATE, open("/dev/zero", O_RDWR), 0));
    SHOW(write(open("/dev/full", O_WRONLY), "x", 1));
    int fd = open("f", O_CREAT | O_RDWR, 0600);
    SHOW(write(fd, "abc", 3) + pwritev2(fd, &(struct iovec){"d", 1}, 1, 0, RWF_APPEND) +
         lseek(fd, 0, SEEK_END));
    SHOW(sendfile(1, fd, &(off_t){-1}, 1));

    stack_t stack = {guest_text, (int)(1u << 31), sizeof guest_text};
    SHOW(sigaltstack(&stack, NULL));
    sigaction(SIGUSR1, &(struct sigaction){.sa_handler = look_at_stack, .sa_flags = SA_ONSTACK}, NULL);
    SHOW(raise(SIGUSR1) + alternate_flags);
    SHOW(sigaltstack(NULL, &stack) + stack.ss_flags);

    /* Whichever process closes the cycle gets EDEADLK. */
    lock_byte(fd, F_SETLK, 0);
    pid_t pid = fork();
    if (pid == 0) {
        _exit(lock_byte(fd, F_SETLKW, 1) || lock_byte(fd, F_SETLKW, 0) ? errno : 0);
    }
    for (struct flock probe = {.l_type = F_UNLCK}; probe.l_type == F_UNLCK; usleep(1000)) {
        probe = (struct flock){F_WRLCK, SEEK_SET, 1, 1, 0};
        fcntl(fd, F_GETLK, &probe);
    }
    int error = lock_byte(fd, F_SETLKW, 1) < 0 ? errno : 0;
    close(fd);
    SHOW(error + guest_status(pid) / 256);

    if ((pid = fork()) == 0) {
        setrlimit(RLIMIT_FSIZE, &(struct rlimit){10, 10});
        fd = creat("limited", 0600);
        _exit(write(fd, guest_text, 20) == 10 ? (int)write(fd, guest_text, 1) : 1);
    }
    SHOW(guest_status(pid));
}
