/* User and group ids, after credentials(7). They decide who may change ids and owners; files/permissions.c decides
 * the rest. Outside a container, everything belongs to one user without privileges. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#define UNCHANGED UINT32_MAX

void linux_credentials_init(struct linux_process *process)
{
    const struct linux_container_files *container = linux_files_of(process->kernel)->container;
    struct linux_user user = container ? container->settings.user
                                       : (struct linux_user){.id = LINUX_USER_ID, .group = LINUX_USER_ID};
    struct linux_credentials *own = &process->credentials;
    *own = (struct linux_credentials){.users = {user.id, user.id, user.id},
                                      .groups = {user.group, user.group, user.group},
                                      .extra_group_count = user.group_count,
                                      .is_privileged = user.id == 0};
    static_assert(sizeof own->extra_groups == sizeof user.groups, "they are copied whole");
    memcpy(own->extra_groups, user.groups, sizeof user.groups);
}

void linux_credentials_exec(struct linux_process *process, const struct linux_node *program)
{
    struct linux_credentials *own = &process->credentials;
    if (process->kernel->files->container && !process->settings.has_no_new_privileges) {
        struct sim_disk_attributes file = linux_overlay_describe(program);
        own->users[LINUX_EFFECTIVE] = file.mode & S_ISUID ? file.user : own->users[LINUX_EFFECTIVE];
        own->groups[LINUX_EFFECTIVE] = file.mode & S_ISGID ? file.group : own->groups[LINUX_EFFECTIVE];
    }
    own->users[LINUX_SAVED] = own->users[LINUX_EFFECTIVE];
    own->groups[LINUX_SAVED] = own->groups[LINUX_EFFECTIVE];
    own->is_privileged = own->users[LINUX_EFFECTIVE] == 0;
}

struct linux_credentials linux_credentials_of(struct linux_kernel *kernel, int pid)
{
    const struct linux_process *process = linux_process_find(kernel, pid);
    struct linux_process spawned = {.kernel = kernel};
    if (!process) {
        linux_credentials_init(&spawned);
    }
    return process ? process->credentials : spawned.credentials;
}

static bool is_about_groups(const struct linux_thread *thread)
{
    return thread->call == SYS_getgid || thread->call == SYS_getegid || thread->call == SYS_getresgid ||
           thread->call == SYS_setgid || thread->call == SYS_setregid || thread->call == SYS_setresgid ||
           thread->call == SYS_setfsgid;
}

static uint32_t *ids_of(struct linux_thread *thread)
{
    struct linux_credentials *own = &thread->process->credentials;
    return is_about_groups(thread) ? own->groups : own->users;
}

int64_t linux_sys_getuid(struct linux_thread *thread)
{
    return ids_of(
        thread)[thread->call == SYS_getuid || thread->call == SYS_getgid ? LINUX_REAL : LINUX_EFFECTIVE];
}

int64_t linux_sys_getresuid(struct linux_thread *thread)
{
    int error = 0;
    for (int i = 0; i < LINUX_ID_COUNT && error == 0; i++) {
        error = linux_copy_out(thread, thread->arg[i].u64, &ids_of(thread)[i], sizeof(uint32_t));
    }
    return error;
}

static bool has_id(const uint32_t ids[LINUX_ID_COUNT], uint32_t id)
{
    return id == ids[LINUX_REAL] || id == ids[LINUX_EFFECTIVE] || id == ids[LINUX_SAVED];
}

/* Expresses every such call as setresuid. */
static void read_request(struct linux_thread *thread, uint32_t wanted[LINUX_ID_COUNT])
{
    const uint32_t *ids = ids_of(thread);
    for (int i = 0; i < LINUX_ID_COUNT; i++) {
        wanted[i] = thread->arg[i].u32;
    }
    if (thread->call == SYS_setuid || thread->call == SYS_setgid) {
        wanted[LINUX_EFFECTIVE] = thread->arg[0].u32;
        wanted[LINUX_REAL] = wanted[LINUX_SAVED] =
            thread->process->credentials.is_privileged ? thread->arg[0].u32 : UNCHANGED;
    } else if (thread->call == SYS_setreuid || thread->call == SYS_setregid) {
        uint32_t effective =
            wanted[LINUX_EFFECTIVE] == UNCHANGED ? ids[LINUX_EFFECTIVE] : wanted[LINUX_EFFECTIVE];
        bool saves = wanted[LINUX_REAL] != UNCHANGED ||
                     (wanted[LINUX_EFFECTIVE] != UNCHANGED && effective != ids[LINUX_REAL]);
        wanted[LINUX_SAVED] = saves ? effective : UNCHANGED;
    }
}

/* Linux keeps ids per thread, and runtimes repeat a change in each. Here the repeats find it made. */
int64_t linux_sys_setuid(struct linux_thread *thread)
{
    struct linux_process *process = thread->process;
    uint32_t *ids = ids_of(thread);
    uint32_t wanted[LINUX_ID_COUNT];
    read_request(thread, wanted);
    for (int i = 0; i < LINUX_ID_COUNT; i++) {
        wanted[i] = wanted[i] == UNCHANGED ? ids[i] : wanted[i];
        if (!process->credentials.is_privileged && !has_id(ids, wanted[i])) {
            return -EPERM;
        }
    }
    memcpy(ids, wanted, sizeof wanted);
    if (!is_about_groups(thread)) {
        process->credentials.is_privileged =
            ids[LINUX_EFFECTIVE] == 0 ||
            (process->credentials.is_privileged && process->settings.keeps_capabilities);
    }
    return 0;
}

/* After setfsuid(2), which returns the previous id even if it refuses. ncurses passes the real id before it opens a
 * file, which changes nothing in most processes. Here files are always accessed with the effective id. */
int64_t linux_sys_setfsuid(struct linux_thread *thread)
{
    const uint32_t *ids = ids_of(thread);
    uint32_t wanted = thread->arg[0].u32;
    bool is_permitted = thread->process->credentials.is_privileged || has_id(ids, wanted);
    if (is_permitted && wanted != UNCHANGED && wanted != ids[LINUX_EFFECTIVE]) {
        (void)linux_unsupported(thread->kernel, EPERM, "a file system id other than the effective one");
    }
    return ids[LINUX_EFFECTIVE];
}

int64_t linux_sys_getgroups(struct linux_thread *thread)
{
    const struct linux_credentials *own = &thread->process->credentials;
    if (thread->arg[0].i32 == 0 || own->extra_group_count == 0) {
        return own->extra_group_count;
    }
    if (thread->arg[0].i32 < (int)own->extra_group_count) {
        return -EINVAL;
    }
    int error = linux_copy_out(thread, thread->arg[1].u64, own->extra_groups,
                               own->extra_group_count * sizeof(uint32_t));
    return error < 0 ? error : (int64_t)own->extra_group_count;
}

int64_t linux_sys_setgroups(struct linux_thread *thread)
{
    struct linux_credentials *own = &thread->process->credentials;
    uint32_t count = thread->arg[0].u32;
    uint32_t groups[LINUX_GROUP_COUNT_MAX] = {0};
    if (!own->is_privileged) {
        return -EPERM;
    }
    if (count > LINUX_GROUP_COUNT_MAX) {
        return linux_unsupported(thread->kernel, EINVAL, "more than %d groups", LINUX_GROUP_COUNT_MAX);
    }
    if (count > 0 && linux_copy_in(thread, thread->arg[1].u64, groups, count * sizeof groups[0]) < 0) {
        return -EFAULT;
    }
    memcpy(own->extra_groups, groups, sizeof groups);
    own->extra_group_count = count;
    return 0;
}

bool linux_credentials_may_chown(const struct linux_credentials *own, const struct sim_disk_attributes *file,
                                 uint32_t user, uint32_t group)
{
    bool is_own_group = group == UNCHANGED || group == file->group || group == own->groups[LINUX_EFFECTIVE];
    for (uint32_t i = 0; i < own->extra_group_count; i++) {
        is_own_group |= group == own->extra_groups[i];
    }
    return own->is_privileged || (user == UNCHANGED && group == UNCHANGED) ||
           (file->user == own->users[LINUX_EFFECTIVE] && is_own_group &&
            (user == UNCHANGED || user == file->user));
}

/* Only `chroot /` is possible, which scripts use to change the user. */
int64_t linux_sys_chroot(struct linux_thread *thread)
{
    struct linux_node node;
    int error = linux_resolve_argument(thread, 0, LINUX_FOLLOW, &node);
    if (error < 0 || !thread->process->credentials.is_privileged) {
        return error < 0 ? error : -EPERM;
    }
    return node.path[1] == '\0' ? 0 : linux_unsupported(thread->kernel, EPERM, "chroot");
}
