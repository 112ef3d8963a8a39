/* What a program asks about itself: /proc, prctl and scheduling. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <dirent.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/resource.h>

static const char *text_of(const char *path)
{
    int fd = open(path, O_RDONLY);
    ssize_t size = 0;
    for (ssize_t more; (more = read(fd, guest_text + size, 100)) > 0 && size < 60000;) {
        size += more;
    }
    guest_text[size] = '\0';
    close(fd);
    return guest_text;
}

static const char *target_of(const char *path)
{
    ssize_t size = readlink(path, guest_text, 4096);
    guest_text[size < 0 ? 0 : size] = '\0';
    return guest_text;
}

static int count_entries(const char *path)
{
    int count = 0;
    DIR *directory = opendir(path);
    while (readdir(directory)) {
        count++;
    }
    closedir(directory);
    return count;
}

static void *look_at_thread(void *unused)
{
    prctl(PR_SET_NAME, "worker");
    SHOW(strcmp(text_of("/proc/thread-self/comm"), "worker\n"));
    SHOW(count_entries("/proc/self/task"));
    SHOW(strstr(text_of("/proc/self/status"), "\nThreads:\t2\n") != NULL);
    return unused;
}

CASE(proc)
{
    int pid = 0;
    int parent = 0;
    char state = 0;
    SHOW(sscanf(text_of("/proc/self/stat"), "%d %*s %c %d", &pid, &state, &parent));
    SHOW(pid == getpid() && parent == getppid() && state == 'R' && atoi(target_of("/proc/self")) == pid);
    int spaces = 0;
    for (const char *at = text_of("/proc/self/stat"); *at != '\0'; at++) {
        spaces += *at == ' ';
    }
    SHOW(spaces);
    SHOW(memcmp(text_of("/proc/self/cmdline"), "guest\0proc", 11));
    program_invocation_name[1] = 'h';
    puts(text_of("/proc/self/cmdline"));
    SHOW(strstr(text_of("/proc/cpuinfo"), " sse2 ") != NULL);
    SHOW(strstr(text_of("/proc/self/limits"), "\nMax open files            ") != NULL);
    SHOW(strstr(text_of("/proc/self/smaps_rollup"), " [rollup]\nRss:") != NULL);
    SHOW(strstr(text_of("/proc/self/maps"), "/libc.so.6\n") && strstr(guest_text, "[stack]\n"));
    SHOW(strlen(text_of("/proc/sys/kernel/random/boot_id")));
    long boot = atol(strstr(text_of("/proc/stat"), "btime") + 6);
    SHOW(labs(boot + atol(text_of("/proc/uptime")) - time(NULL)) < 60);
    SHOW(open("/proc/999999999/stat", O_RDONLY));
    SHOW(open("/proc/self/fd/99", O_RDONLY));

    static const char word[] = "in memory";
    char copy[sizeof word] = "";
    int memory = open("/proc/self/mem", O_RDONLY);
    SHOW(pread(memory, copy, sizeof word, (off_t)word));
    SHOW(strcmp(copy, word));
    SHOW(lseek(memory, (off_t)word + 3, SEEK_SET) == (off_t)word + 3 && read(memory, copy, 3) == 3);
    SHOW(read(memory, copy + 3, 4) == 4 && strcmp(copy, "memory") == 0);
    SHOW(pread(memory, copy, 1, 0));
    SHOW(pread(memory, copy, 0, 0));
    close(memory);
    SHOW(open("/sys/fs/cgroup/none/memory.max", O_RDONLY));

    int ends[2];
    SHOW(creat("file", 0600) + pipe(ends));
    SHOW(count_entries("/proc/self/fd"));
    puts(basename(target_of("/proc/self/fd/3")));
    SHOW(strncmp(target_of("/proc/self/fd/4"), "pipe:[", 6));
    SHOW(write(open("/proc/self/fd/3", O_WRONLY), "abc", 3) + access("/proc/self/cwd/file", F_OK));
    SHOW(write(open("/proc/self/fd/5", O_WRONLY), "abc", 3) + read(ends[0], guest_text, 9));

    pthread_attr_t attributes;
    pthread_t thread;
    char *stack;
    size_t size;
    SHOW(pthread_getattr_np(pthread_self(), &attributes) +
         pthread_attr_getstack(&attributes, (void **)&stack, &size));
    SHOW(stack < (char *)&size && (char *)&size < stack + size);
    pthread_create(&thread, NULL, look_at_thread, NULL);
    pthread_join(thread, NULL);
}

CASE(settings)
{
    struct __user_cap_header_struct header = {0};
    struct __user_cap_data_struct sets[2];
    CALL(capget, &header, NULL);
    SHOW(header.version);
    CALL(capget, &header, sets);
    CALL(capset, &header, memset(sets, 0, sizeof sets));
    SHOW(prctl(PR_CAP_AMBIENT, PR_CAP_AMBIENT_IS_SET, 0, 0, 0));
    SHOW(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) + prctl(PR_GET_NO_NEW_PRIVS, 0, 0, 0, 0));
    SHOW(prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0) + prctl(PR_GET_THP_DISABLE, 0, 0, 0, 0));
    SHOW(prctl(PR_SET_TIMERSLACK, 7) + prctl(PR_GET_TIMERSLACK));
    SHOW(prctl(PR_SET_DUMPABLE, 0) + prctl(PR_GET_DUMPABLE));
    SHOW(setpriority(PRIO_PROCESS, 0, 30) + getpriority(PRIO_PROCESS, 0));
    SHOW(sched_get_priority_min(SCHED_FIFO) + sched_get_priority_max(SCHED_RR));
    SHOW(sched_get_priority_max(77));
    SHOW(sched_setscheduler(0, SCHED_BATCH, &(struct sched_param){0}) + sched_getscheduler(0));
    SHOW(sched_setparam(0, &(struct sched_param){1}));
    SHOW(sched_getscheduler(-1));
    SHOW(sched_rr_get_interval(0, MILLISECONDS(0)));
    SHOW(sched_setaffinity(0, sizeof(cpu_set_t), &(cpu_set_t){0}));
    SHOW(setreuid(-1, getuid()) + setregid(getgid(), -1));
}
