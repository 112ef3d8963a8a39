/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/workers/stop.h"

#include <criterion/criterion.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

Test(campaign_stop, sigterm_ends_a_process_that_never_looks)
{
    pid_t pid = fork();
    if (pid == 0) {
        campaign_stop_catch();
        campaign_stop_set_grace(20);
        (void)raise(SIGTERM);
        if (campaign_stop_signal() != SIGTERM) {
            _exit(1);
        }
        (void)alarm(60);
        for (;;) {
            (void)pause();
        }
    }

    int status = 0;
    cr_assert_eq(waitpid(pid, &status, 0), pid);
    cr_assert(WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM, "status %d", status);
}
