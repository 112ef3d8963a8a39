/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* MAP_ANONYMOUS */
#include "sim/campaign/workers/copies.h"

#include "sim/base/child_wait.h"
#include "sim/campaign/workers/stop.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/world/target/target.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

/* In memory that the original shares with its copies. */
struct mailbox {
    bool is_filled;
    size_t size;
    max_align_t result[];
};

static struct mailbox *own_mailbox; /* Set only in a copy. */

/* As a target's `fork`. The built-in core lies wholly in this process's memory. */
static int fork_core(void)
{
    pid_t parent = getpid();
    pid_t pid = fork();
    if (pid == 0) {
        campaign_stop_with_parent(parent);
        return 0;
    }
    while (pid > 0 && waitpid(pid, NULL, 0) < 0 && errno == EINTR) {
    }
    return pid > 0 ? 1 : -1;
}

bool campaign_copies_are_possible(const struct sim_target *target)
{
    return target->fork || sim_target_can(target, SIM_CAN_MODEL);
}

bool campaign_copies_fork(const struct sim_target *target, uint64_t count, size_t result_size,
                          campaign_copy_ended *ended, void *context)
{
    if (count == 0 || !campaign_copies_are_possible(target)) {
        return false;
    }
    size_t size = sizeof(struct mailbox) + result_size;
    struct mailbox *mailbox = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (mailbox == MAP_FAILED) {
        return false;
    }
    mailbox->size = result_size;
    int side = 1;
    campaign_watch_end();
    for (; count > 0; count--) {
        mailbox->is_filled = false;
        side = target->fork ? target->fork() : fork_core();
        if (side <= 0 || !ended(context, mailbox->is_filled ? mailbox->result : NULL)) {
            break;
        }
    }
    campaign_watch_begin();
    if (side == 0) {
        own_mailbox = mailbox;
    } else {
        (void)munmap(mailbox, size);
    }
    return side == 0;
}

_Noreturn void campaign_copy_exit(const void *result)
{
    if (result) {
        memcpy(own_mailbox->result, result, own_mailbox->size);
    }
    own_mailbox->is_filled = true;
    sim_children_exit(0);
}
