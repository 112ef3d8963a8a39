/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* process_vm_readv */
#include "sim/world/guest/process/file_watch.h"

#include "sim/base/affixes.h"
#include "sim/base/used_files.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <poll.h>
#include <stddef.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

enum access { ACCESS_BY_FLAGS, ACCESS_READ, ACCESS_WRITE };

/* A directory's descriptor precedes the path, and flags follow it. */
static const struct call {
    int number;
    int path_slot;
    bool has_directory;
    enum access access;
} calls[] = {
    {SYS_openat, 1, true, ACCESS_BY_FLAGS}, {GUEST_CALL_OPEN, 0, false, ACCESS_BY_FLAGS},
    {SYS_execve, 0, false, ACCESS_READ},    {GUEST_CALL_RENAME, 1, false, ACCESS_WRITE},
    {SYS_renameat, 3, true, ACCESS_WRITE},  {SYS_renameat2, 3, true, ACCESS_WRITE},
};

enum { CALL_COUNT = sizeof calls / sizeof calls[0], PAGE_BYTES = 4096 };

static bool has_given_up;

bool guest_watch_is_wanted(void)
{
    return sim_used_files_are_logged() && !has_given_up;
}

void guest_watch_give_up(void)
{
    has_given_up = true;
    sim_used_files_note(SIM_FILES_UNKNOWN, "");
}

/* --- the filter --- */

/* One byte, with room for a descriptor. */
struct envelope {
    char byte;
    struct iovec data;
    _Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))];
    struct msghdr message;
};

static void envelope_init(struct envelope *envelope)
{
    *envelope = (struct envelope){.data = {&envelope->byte, 1},
                                  .message = {.msg_iov = &envelope->data,
                                              .msg_iovlen = 1,
                                              .msg_control = envelope->control,
                                              .msg_controllen = sizeof envelope->control}};
}

void guest_watch_install(int socket)
{
    struct sock_filter code[CALL_COUNT + 3] = {
        [0] = BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        [CALL_COUNT + 1] = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
        [CALL_COUNT + 2] = BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_USER_NOTIF)};
    for (size_t slot = 0; slot < CALL_COUNT; slot++) {
        code[slot + 1] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, (uint32_t)calls[slot].number,
                                                      (uint8_t)(CALL_COUNT - slot), 0);
    }

    const struct sock_fprog program = {CALL_COUNT + 3, code};
    (void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    int watch =
        (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_NEW_LISTENER, &program);
    if (watch < 0) {
        return;
    }

    struct envelope envelope;
    envelope_init(&envelope);
    const struct cmsghdr head = {.cmsg_len = CMSG_LEN(sizeof watch),
                                 .cmsg_level = SOL_SOCKET,
                                 .cmsg_type = SCM_RIGHTS};
    memcpy(envelope.control, &head, sizeof head);
    memcpy(envelope.control + CMSG_LEN(0), &watch, sizeof watch);
    (void)sendmsg(socket, &envelope.message, 0);
    (void)close(watch);
}

int guest_watch_receive(int socket)
{
    struct envelope envelope;
    envelope_init(&envelope);
    ssize_t size = TEMP_FAILURE_RETRY(recvmsg(socket, &envelope.message, MSG_CMSG_CLOEXEC));
    if (size != 1 || envelope.message.msg_controllen < CMSG_LEN(sizeof(int))) {
        guest_watch_give_up();
        return -1;
    }

    int watch = -1;
    memcpy(&watch, envelope.control + CMSG_LEN(0), sizeof watch);
    return watch;
}

/* --- a stopped call --- */

/* In two parts, because the next page may not be mapped. */
static bool read_text(pid_t thread, uint64_t address, char out[SIM_USED_PATH_BYTES])
{
    size_t first_size = PAGE_BYTES - address % PAGE_BYTES;
    const struct iovec local = {out, SIM_USED_PATH_BYTES};
    const struct iovec remote[] = {{(void *)(uintptr_t)address, first_size},
                                   {(void *)(uintptr_t)(address + first_size),
                                    SIM_USED_PATH_BYTES - first_size}};
    ssize_t size = process_vm_readv(thread, &local, 1, remote, 2, 0);
    if (size < 0 && errno != EFAULT && errno != ESRCH) {
        guest_watch_give_up();
    }
    return size > 0 && memchr(out, '\0', (size_t)size);
}

static bool read_path(const struct seccomp_notif *stopped, const struct call *call,
                      char out[2 * SIM_USED_PATH_BYTES])
{
    char name[SIM_USED_PATH_BYTES];
    if (!read_text((pid_t)stopped->pid, stopped->data.args[call->path_slot], name)) {
        return false;
    }
    if (name[0] == '/') {
        memcpy(out, name, strlen(name) + 1);
        return true;
    }

    char link[64];
    int directory = call->has_directory ? (int)stopped->data.args[call->path_slot - 1] : AT_FDCWD;
    if (directory == AT_FDCWD) {
        (void)snprintf(link, sizeof link, "/proc/%u/cwd", stopped->pid);
    } else {
        (void)snprintf(link, sizeof link, "/proc/%u/fd/%d", stopped->pid, directory);
    }
    ssize_t size = readlink(link, out, SIM_USED_PATH_BYTES - 1);
    if (size > 0) {
        (void)snprintf(out + size, SIM_USED_PATH_BYTES + 1, "/%s", name);
    }
    return size > 0;
}

/* Python does not open a module whose bytecode is current. So "a/__pycache__/b.cpython-311.pyc" stands for "a/b.py". */
static void replace_bytecode(char *path)
{
    static const char cache[] = "/__pycache__/";
    char *folder_end = strstr(path, cache);
    if (folder_end && sim_ends_with(path, ".pyc")) {
        const char *name = folder_end + strlen(cache);
        size_t size = strcspn(name, ".");
        memmove(folder_end + 1, name, size);
        memcpy(folder_end + 1 + size, ".py", sizeof ".py");
    }
}

static void log_call(const struct seccomp_notif *stopped)
{
    const struct call *call = calls;
    while (call->number != stopped->data.nr) {
        call++;
        assert(call < calls + CALL_COUNT);
    }

    char path[2 * SIM_USED_PATH_BYTES];
    if (!read_path(stopped, call, path)) {
        return;
    }

    bool opens_to_write =
        call->access == ACCESS_BY_FLAGS && (stopped->data.args[call->path_slot + 1] & O_ACCMODE) != O_RDONLY;
    if (opens_to_write || call->access == ACCESS_WRITE) {
        sim_used_files_note(SIM_FILE_WRITTEN, path);
    } else {
        replace_bytecode(path);
        sim_used_files_note(SIM_FILE_READ, path);
    }
}

/* Either ioctl fails if a signal has interrupted the call, which then comes again. */
static void serve(int watch)
{
    struct seccomp_notif stopped = {0};
    if (ioctl(watch, SECCOMP_IOCTL_NOTIF_RECV, &stopped) == 0) {
        log_call(&stopped);
        struct seccomp_notif_resp reply = {.id = stopped.id, .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
        (void)TEMP_FAILURE_RETRY(ioctl(watch, SECCOMP_IOCTL_NOTIF_SEND, &reply));
    }
}

void guest_watch_poll(int watch, int file, short events, int timeout_ms)
{
    struct pollfd files[] = {{.fd = file, .events = events}, {.fd = watch, .events = POLLIN}};
    while (TEMP_FAILURE_RETRY(poll(files, 2, timeout_ms)) > 0 && files[0].revents == 0) {
        if (files[1].revents & POLLIN) {
            serve(watch);
        } else {
            files[1].fd = -1; /* All watched processes have ended. */
        }
    }
}
