/* Holds fsync, fdatasync and syncfs in a seccomp notification, for as long as the machine's simulated disk says.
 *
 *     ASKED ──the hook before──▶ ON_DISK ──linux_kernel_disk_done──▶ DONE ──the hook after──▶ RELEASED
 *
 * That gives native runs slow and stalled disks, and injection points at syncs. If a hook ends the run, its fault takes
 * effect before the thread continues. The call itself then runs on tmpfs, where it does nothing. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/native/state.h"

#include "sim/servers/linux/native/kernel_headers.h"

#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

enum sync_state { ASKED, ON_DISK, DONE, RELEASED };

struct native_sync {
    TAILQ_ENTRY(native_sync) link;
    const struct native_process *process;
    uint64_t notification;
    uint64_t token;
    enum sync_state state;
    struct linux_call call;
    char path[PATH_MAX];
};

int native_syncs_intercept(void)
{
    struct sock_filter steps[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_syncfs, 3, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_fsync, 2, 0),
        BPF_JUMP(BPF_JMP | BPF_JEQ, SYS_fdatasync, 1, 0),
        BPF_STMT(BPF_RET, SECCOMP_RET_ALLOW),
        BPF_STMT(BPF_RET, SECCOMP_RET_USER_NOTIF),
    };
    const struct sock_fprog filter = {sizeof steps / sizeof steps[0], steps};

    /* As on a real disk, only SIGKILL interrupts the wait. */
    const unsigned long flags = SECCOMP_FILTER_FLAG_NEW_LISTENER | SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV;
    (void)prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    return (int)syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, flags, &filter);
}

static const char *name_of(int call)
{
    if (call == SYS_syncfs) {
        return "syncfs";
    }
    return call == SYS_fsync ? "fsync" : "fdatasync";
}

void native_syncs_begin(struct native_machine *machine, struct native_process *process)
{
    struct seccomp_notif asked = {0};
    if (ioctl(process->notifier, SECCOMP_IOCTL_NOTIF_RECV, &asked) != 0) {
        return; /* A signal has withdrawn it. */
    }

    struct native_sync *sync = sim_allocate(sizeof *sync);
    sync->process = process;
    sync->notification = asked.id;
    sync->token = ++machine->sync_count;
    sync->call = (struct linux_call){.name = name_of(asked.data.nr),
                                     .path = sync->path,
                                     .pid = process->pid,
                                     .tid = (int)asked.pid};
    TAILQ_INSERT_TAIL(&machine->syncs, sync, link);

    char link[48];
    (void)snprintf(link, sizeof link, "/proc/%u/fd/%d", asked.pid, (int)asked.data.args[0]);
    if (readlink(link, sync->path, sizeof sync->path - 1) < 0) {
        sync->state = RELEASED; /* The kernel will refuse the descriptor. */
    }
}

static void submit(struct native_machine *machine, struct native_sync *sync)
{
    if (!machine->disk || strncmp(sync->path, "/dev/", strlen("/dev/")) == 0) {
        sync->state = DONE;
        return;
    }

    /* The disk lacks the file, but times the sync of any name. */
    const char *name = sync->path + strspn(sync->path, "/");
    sync->state = ON_DISK;
    native_files_show_data(machine);
    sim_disk_sync_directory(machine->disk, sync->token, strlen(name) <= NAME_MAX ? name : "");
    sim_disk_settle(machine->disk);
}

void linux_native_kernel_disk_done(struct native_machine *machine, uint64_t token, enum disk_status status)
{
    (void)status; /* A scenario with disk errors does not apply. */
    struct native_sync *sync = NULL;
    TAILQ_FOREACH(sync, &machine->syncs, link)
    {
        if (sync->token == token) {
            assert(sync->state == ON_DISK);
            sync->state = DONE;
            native_arm(machine, 0);
        }
    }
}

/* Returns true if a hook has ended the run. */
static bool advance(struct native_machine *machine, struct native_sync *sync)
{
    if (sync->state == ASKED) {
        bool is_interrupted = machine->host.call(machine->host.context, &sync->call);
        submit(machine, sync);
        if (is_interrupted) {
            return true;
        }
    }
    if (sync->state == DONE) {
        sync->state = RELEASED;
        sync->call.is_after = true;
        return machine->host.call(machine->host.context, &sync->call);
    }
    return false;
}

bool native_syncs_run(struct native_machine *machine)
{
    struct native_sync *next = NULL;
    for (struct native_sync *sync = TAILQ_FIRST(&machine->syncs); sync; sync = next) {
        next = TAILQ_NEXT(sync, link);
        if (advance(machine, sync)) {
            native_arm(machine, 0);
            return true;
        }

        if (sync->state == RELEASED) {
            struct seccomp_notif_resp answer = {.id = sync->notification,
                                                .flags = SECCOMP_USER_NOTIF_FLAG_CONTINUE};
            (void)ioctl(sync->process->notifier, SECCOMP_IOCTL_NOTIF_SEND, &answer);
            TAILQ_REMOVE(&machine->syncs, sync, link);
            free(sync);
        }
    }
    return false;
}

void native_syncs_forget(struct native_machine *machine, const struct native_process *process)
{
    struct native_sync *next = NULL;
    for (struct native_sync *sync = TAILQ_FIRST(&machine->syncs); sync; sync = next) {
        next = TAILQ_NEXT(sync, link);
        if (sync->process == process) {
            TAILQ_REMOVE(&machine->syncs, sync, link);
            free(sync);
        }
    }
}
