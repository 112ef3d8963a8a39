/* Files, names, locks and mappings. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <dirent.h>
#include <linux/aio_abi.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/statfs.h>
#include <sys/uio.h>

static void show_file(const char *path)
{
    struct stat status;
    char bytes[32];
    int fd = open(path, O_RDONLY);
    if (CALL(fstat, fd, &status) == 0) {
        printf("%s: mode %o, %ld bytes, %lu links:", path, status.st_mode, status.st_size, status.st_nlink);
        for (ssize_t i = 0, size = read(fd, bytes, sizeof bytes); i < size; i++) {
            printf(" %02x", bytes[i]);
        }
        puts("");
        close(fd);
    }
}

CASE(contents)
{
    struct iovec parts[] = {{guest_text, 2}, {guest_text + 8, 0}, {guest_text + 2, 3}};
    CALL(open, "a", O_RDONLY);
    CALL(open, "", O_RDONLY);
    CALL(open, BAD, O_RDONLY);
    CALL(umask, 027);
    int fd = SHOW(open("a", O_RDWR | O_CREAT | O_EXCL, 0666));
    SHOW(open("a", O_RDWR | O_CREAT | O_EXCL, 0666));
    SHOW(write(fd, "abcdefgh", 8));
    CALL(write, fd, BAD, 4L);
    SHOW(read(fd, guest_text, 4));
    SHOW(pwrite(fd, "z", 1, 12));
    SHOW(pread(fd, guest_text, 4, -1));
    SHOW(lseek(fd, -7, SEEK_CUR));
    SHOW(readv(fd, parts, 3));
    SHOW(pwritev(fd, parts, 3, 14));
    SHOW(preadv(fd, parts, 3, 16));
    SHOW(writev(fd, parts, 3));
    SHOW(lseek(fd, -100, SEEK_END));
    SHOW(lseek(fd, 100, SEEK_DATA));
    SHOW(lseek(fd, 0, 77));
    show_file("a");
    SHOW(ftruncate(fd, 3));
    SHOW(truncate("a", 6));
    SHOW(ftruncate(fd, -1));
    SHOW(fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 9000));
    SHOW(fallocate(fd, 0, 0, 0));
    show_file("a");
    SHOW(fallocate(fd, 0, 4, 4));
    SHOW(fsync(fd) + fdatasync(fd) + sync_file_range(fd, 0, 0, 0) + posix_fadvise(fd, 0, 0, 0) +
         readahead(fd, 0, 1));
    int appender = open("a", O_WRONLY | O_APPEND | O_SYNC);
    int reader = open("a", O_RDONLY);
    SHOW(write(appender, "end", 3));
    SHOW(read(appender, guest_text, 1));
    SHOW(write(reader, "x", 1));
    SHOW(ftruncate(reader, 0));
    SHOW(fallocate(reader, 0, 0, 1));
    SHOW(pwritev2(fd, parts, 3, -1, RWF_DSYNC));
    SHOW(preadv2(fd, parts, 3, 2, 0));
    CALL(syncfs, 99);
    int path_only = open(".", O_PATH);
    SHOW(fsync(path_only));
    CALL(syncfs, path_only);
    SHOW(close(path_only));
    off_t offset = 1;
    SHOW(sendfile(CALL(creat, "b", 0600), reader, &offset, 100));
    SHOW(offset);
    show_file("b");
    SHOW(unlink("a"));
    SHOW(read(reader, guest_text, 100));
    SHOW(open("b", O_WRONLY | O_TRUNC));
    show_file("b");
    SHOW(read(open("/dev/null", O_RDWR), guest_text, 5));
    SHOW(read(open("/dev/zero", O_RDWR), guest_text, 5));
    SHOW(guest_text[0]);
}

static void show_directory(const char *path)
{
    struct dirent **entries;
    for (int i = 0, count = SHOW(scandir(path, &entries, NULL, alphasort)); i < count; i++) {
        puts(entries[i]->d_name);
    }
}

CASE(names)
{
    CALL(mkdir, "d", 0700);
    CALL(mkdir, "d", 0700);
    CALL(mkdir, "x/y", 0700);
    int directory = open("d", O_RDONLY | O_DIRECTORY);
    CALL(mkdirat, directory, "e/", 0700);
    int fd = openat(directory, "e/../e/./f", O_CREAT | O_RDWR, 0600);
    SHOW(write(fd, "f", 1));
    SHOW(open("d", O_WRONLY));
    SHOW(open("d/e/f/", O_RDONLY));
    SHOW(open("d/e/f", O_DIRECTORY));
    SHOW(openat(fd, "g", O_RDONLY));
    SHOW(openat(99, "g", O_RDONLY));
    SHOW(read(directory, guest_text, 1));
    CALL(getdents64, directory, guest_text, 1);
    CALL(getdents64, fd, guest_text, 999);
    CALL(rmdir, "d");
    CALL(rmdir, "d/e/f");
    CALL(unlink, "d");
    CALL(rename, "d", "d/e/g");
    CALL(rename, "none", "g");
    CALL(rename, "d", "moved");
    CALL(renameat, directory, "e/f", AT_FDCWD, "f");
    CALL(rename, "f", "moved");
    CALL(rename, "moved", "f");
    CALL(link, "f", "hard");
    CALL(linkat, AT_FDCWD, "f", AT_FDCWD, "hard", 0);
    CALL(rename, "f", "hard");
    CALL(renameat2, AT_FDCWD, "f", AT_FDCWD, "hard", RENAME_NOREPLACE);
    CALL(symlink, "loop", "loop");
    CALL(symlinkat, "../f", directory, "soft");
    CALL(symlink, "moved/e", "deep");
    show_file("deep/../soft");
    SHOW(open("loop", O_RDONLY));
    SHOW(open("moved/soft", O_NOFOLLOW));
    CALL(readlink, "f", guest_text, 9);
    CALL(readlinkat, directory, "soft", guest_text, 3);
    puts(guest_text);
    SHOW(fsync(directory));
    show_directory(".");
    SHOW(fchdir(directory));
    show_directory(".");
    SHOW(chdir("soft"));
    SHOW(chdir("e"));
    CALL(getcwd, guest_text, 2L);
    puts(basename(getcwd(guest_text, 4096)));
    CALL(unlinkat, directory, "e", AT_REMOVEDIR);
    CALL(getcwd, guest_text, 4096L);
    SHOW(creat("orphan", 0600));
    SHOW(openat(directory, memset(guest_text, 'n', 300), O_CREAT, 0600));
}

CASE(attributes)
{
    struct stat status;
    struct statfs volume;
    int fd = creat("a", 0600);
    CALL(access, "a", X_OK);
    CALL(faccessat, AT_FDCWD, "b", F_OK);
    CALL(faccessat2, AT_FDCWD, "a", R_OK | W_OK, 0);
    CALL(chmod, "b", 0700);
    CALL(fchmodat, AT_FDCWD, "a", 0640);
    show_file("a");
    CALL(fchmod, fd, 0604);
    CALL(chown, "b", -1, -1);
    CALL(fchown, fd, getuid(), getgid());
    CALL(fchownat, AT_FDCWD, "a", -1, -1, 0);
    SHOW(futimens(fd, (struct timespec[]){{0, UTIME_OMIT}, {12345, 0}}));
    SHOW(symlink("a", "b"));
    CALL(stat, "b", &status);
    printf("%o %ld\n", status.st_mode, status.st_mtime);
    CALL(lstat, "b", &status);
    printf("%o %ld\n", status.st_mode, status.st_size);
    CALL(stat, "a", BAD);
    CALL(newfstatat, fd, "", &status, 0);
    CALL(newfstatat, fd, "", &status, AT_EMPTY_PATH);
    CALL(statfs, "c", &volume);
    CALL(fstatfs, fd, &volume);
    SHOW(volume.f_bavail <= volume.f_blocks);
}

static int lock(int fd, int command, short type, off_t start, off_t size)
{
    struct flock range = {.l_type = type, .l_start = start, .l_len = size};
    int result = fcntl(fd, command, &range);
    printf("type %d from %ld for %ld\n", range.l_type, range.l_start, range.l_len);
    return result;
}

CASE(locks)
{
    int a = open("a", O_RDWR | O_CREAT, 0600);
    int b = open("a", O_RDWR);
    SHOW(flock(a, LOCK_SH) + flock(b, LOCK_SH));
    SHOW(flock(b, LOCK_EX | LOCK_NB));
    SHOW(flock(b, 0));
    SHOW(lock(b, F_OFD_SETLK, F_WRLCK, 0, 0));
    SHOW(lock(a, F_OFD_SETLK, F_RDLCK, 5, 1));
    SHOW(lock(b, F_OFD_SETLK, F_UNLCK, 4, 4));
    SHOW(lock(a, F_SETLK, F_WRLCK, 5, 1));
    SHOW(lock(a, F_GETLK, F_RDLCK, 7, 2));
    SHOW(lock(a, F_SETLK, F_RDLCK, -1, 2));
    SHOW(lock(open("a", O_RDONLY), F_SETLK, F_WRLCK, 0, 0));
    pid_t child = fork();
    if (child == 0) {
        _exit(SHOW(lock(a, F_SETLKW, F_WRLCK, 5, 1)));
    }
    usleep(5000);
    puts("closing any descriptor releases the locks of the process");
    close(dup(a));
    SHOW(guest_status(child));
    close(a);
    SHOW(flock(b, LOCK_EX | LOCK_NB));
}

enum { LARGE_BYTES = 5 << 20 };

/* Maps the file "large", prints a sum of its bytes, stores one if `protection` allows that, and closes the file. */
static void map_large(int protection)
{
    int fd = open("large", O_RDWR);
    size_t size = lseek(fd, 0, SEEK_END);
    unsigned char *view = mmap(NULL, size, protection, MAP_SHARED, fd, 0);
    size_t sum = 0;
    for (size_t at = 0; at < size; at += 512) {
        sum += (at + 1) * view[at];
    }
    printf("%zu bytes, sum %zu, then %d\n", size, sum, size % 4096 != 0 && view[size] != 0);

    if (protection & PROT_WRITE) {
        view[1024] = 's';
    }
    SHOW(munmap(view, size) + close(fd));
}

static void write_large(char letter, size_t size, off_t offset)
{
    static char bytes[LARGE_BYTES];
    int fd = open("large", O_WRONLY | O_CREAT, 0600);
    SHOW(pwrite(fd, memset(bytes, letter, size), size, offset));
    SHOW(close(fd));
}

CASE(large_file_changes_between_mappings)
{
    write_large('a', LARGE_BYTES, 0);
    map_large(PROT_READ);
    write_large('b', 5000, LARGE_BYTES + 100000);
    map_large(PROT_READ);
    map_large(PROT_READ | PROT_WRITE);
    map_large(PROT_READ);

    SHOW(truncate("large", 70001));
    map_large(PROT_READ);
    SHOW(truncate("large", 100) + truncate("large", LARGE_BYTES));
    map_large(PROT_READ);

    SHOW(unlink("large"));
    write_large('c', 10, LARGE_BYTES);
    map_large(PROT_READ);
}

CASE(mappings)
{
    int fd = open("a", O_RDWR | O_CREAT, 0600);
    SHOW(write(fd, "first", 5));
    SHOW(ftruncate(fd, 3L * 4096));
    char *view = mmap(NULL, 1L << 30, PROT_READ, MAP_SHARED, open("a", O_RDONLY), 0);
    char *shared = mmap(NULL, 4096, PROT_READ, MAP_SHARED, fd, 0);
    char *copy = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE, fd, 0);
    SHOW(mprotect(view, 4096, PROT_WRITE));
    SHOW(mprotect(shared, 4096, PROT_READ | PROT_WRITE));
    SHOW(mmap(NULL, 4096, PROT_READ, MAP_SHARED, 99, 0));
    SHOW(mmap(NULL, 4096, PROT_READ, MAP_SHARED, fd, 1));
    copy[0] = 'C';
    shared[1] = 'S';
    SHOW(pwrite(fd, "W", 1, 2));
    printf("%s %s %s\n", view, shared, copy);
    show_file("a");
    SHOW(ftruncate(fd, 2));
    SHOW(ftruncate(fd, 3L * 4096));
    puts(view);
    shared = mremap(shared, 4096, 3L * 4096, MREMAP_MAYMOVE);
    SHOW(munmap(shared + 4096, 4096) + munmap(view, 1L << 30) + munmap(copy, 4096));
    closefrom(3);
    SHOW(msync(shared, 4096, MS_SYNC));
    SHOW(msync(shared + 4096, 4096, MS_SYNC));
    shared[2] = 'L';
    SHOW(munmap(shared, 3L * 4096));
    show_file("a");
    char *page = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    page[0] = 1;
    CALL(mincore, page, 4096L, guest_text);
    SHOW(madvise(page, 4096, MADV_DONTNEED));
    SHOW(madvise(page, 4096, -1));
    printf("%d %d\n", guest_text[0], page[0]);
}

static long number_in(const char *path)
{
    char text[32] = "";
    int fd = open(path, O_RDONLY);
    SHOW(read(fd, text, sizeof text - 1) > 0);
    close(fd);
    return strtol(text, NULL, 10);
}

/* Natively, a request that takes all free slots would starve other programs, so this one asks for too many. */
CASE(aio_limit)
{
    aio_context_t first = 0;
    aio_context_t second = 0;
    long limit = number_in("/proc/sys/fs/aio-max-nr");
    CALL(io_setup, 4, &first);
    SHOW(number_in("/proc/sys/fs/aio-nr") >= 4);
    CALL(io_setup, limit - 3, &second);
    CALL(io_destroy, first);
}

static void link_descriptor(int fd, const char *name)
{
    char path[32];
    (void)snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
    CALL(linkat, AT_FDCWD, path, AT_FDCWD, name, AT_SYMLINK_FOLLOW);
}

CASE(nameless)
{
    SHOW(mkdir("d", 0700));
    int fd = open("d/", O_TMPFILE | O_RDWR, 0640);
    SHOW(write(fd, "abc", 3));
    SHOW(fsync(fd));
    struct stat status;
    SHOW(fstat(fd, &status));
    printf("mode %o, %ld bytes, %lu links\n", status.st_mode, status.st_size, status.st_nlink);
    show_directory("d");

    link_descriptor(fd, "d");
    link_descriptor(fd, "d/first");
    link_descriptor(fd, "second");
    SHOW(write(fd, "de", 2));
    show_file("d/first");

    SHOW(unlink("d/first"));
    SHOW(rename("second", "third"));
    SHOW(open("third", O_TMPFILE | O_RDWR, 0600));
    SHOW(unlink("third"));
    link_descriptor(fd, "deleted");
    link_descriptor(open(".", O_TMPFILE | O_EXCL | O_WRONLY, 0600), "exclusive");
    SHOW(open(".", O_TMPFILE | O_RDONLY, 0600));
    SHOW(open("none", O_TMPFILE | O_RDWR, 0600));
    show_directory(".");
}

CASE(aio)
{
    aio_context_t context = 0;
    struct io_event events[2];
    int fd = open("a", O_RDWR | O_CREAT | O_DSYNC, 0600);
    struct iocb first = {.aio_data = 5,
                         .aio_lio_opcode = IOCB_CMD_PWRITE,
                         .aio_fildes = fd,
                         .aio_buf = (uintptr_t) "abc",
                         .aio_nbytes = 3,
                         .aio_offset = 2};
    struct iocb second = {.aio_lio_opcode = IOCB_CMD_FDSYNC,
                          .aio_fildes = fd,
                          .aio_flags = IOCB_FLAG_RESFD,
                          .aio_resfd = eventfd(0, 0)};
    struct iocb *requests[] = {&first, &second, &(struct iocb){.aio_fildes = 99}};
    CALL(io_setup, 4, &context);
    CALL(io_setup, 4, &context);
    CALL(io_getevents, context, 1L, 2L, events, MILLISECONDS(1));
    CALL(io_submit, context, 3L, requests);
    CALL(io_submit, context, 1L, requests + 2);
    SHOW(guest_events(second.aio_resfd, POLLIN));
    CALL(io_getevents, context, 2L, 2L, events, NULL);
    printf("%llu %lld %lld\n", events[0].data, events[0].res, events[1].res);
    CALL(io_destroy, context);
    CALL(io_destroy, context);
    show_file("a");
}

CASE(long_paths)
{
    enum { LONGEST = 4095, PART = 200 };
    char path[LONGEST + 2] = "";
    SHOW(getcwd(path, sizeof path) != NULL);
    size_t size = strlen(path);
    for (; LONGEST - size > PART + 2; size += PART) {
        path[size] = '/';
        memset(path + size + 1, 'd', PART - 1);
        (void)mkdir(path, 0700);
    }
    path[size] = '/';
    memset(path + size + 1, 'f', LONGEST - size - 1);

    int fd = open(path, O_CREAT | O_WRONLY, 0600);
    SHOW(write(fd, "entry", 5));
    SHOW(fsync(fd));
    SHOW(rename(path, "short"));
    SHOW(rename("short", path));
    SHOW(read(open(path, O_RDONLY), guest_text, 9));
    SHOW(unlink(path));
    path[LONGEST] = 'f';
    SHOW(open(path, O_CREAT | O_WRONLY, 0600));
}
