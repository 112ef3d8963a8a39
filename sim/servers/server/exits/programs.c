/* The exits of programs whose status goes to a caller.
 *
 * A driver's client program is meant to run until Faultline cancels it. If it ends earlier, its operation has an
 * unknown outcome, and the next one starts it again. So its exits are counted, and are findings only if the driver
 * expects it to keep running. A tool or a health check is meant to exit, and only its crashes are counted. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/state.h"

#include "sim/base/affixes.h"
#include "sim/check/finding/finding.h"

#include <stdio.h>

void server_program_see_line(struct server_program_evidence *program, const char *line, uint64_t now_ns)
{
    if (!sim_is_blank(line)) {
        (void)snprintf(program->last_line, sizeof program->last_line, "%s", line);
    }
    if (line[0] != '\0') {
        server_crash_see(&program->crash, line, now_ns);
    }
}

void server_program_exited(struct server_node *node, struct server_program_evidence *program, int pid,
                           int status, int signal)
{
    bool has_crashed = server_is_crash_signal(signal) || (status != 0 && program->crash.is_final);
    if (!program->is_client && !has_crashed) {
        return;
    }
    struct server_exit exit = {
        .node = node, .pid = pid, .status = status, .signal = signal, .crash = &program->crash};
    char cause[128];
    server_exit_take_status(&exit, program->last_line);
    server_exit_take_crash(&exit);
    if (!program->is_client) {
        (void)snprintf(cause, sizeof cause, "%s crashed, and its caller gets the status", program->name);
        server_excuse_exit(node, cause, exit.text);
    } else if (node->server->driver->client_final != SIM_FINAL_RUNNING) {
        (void)snprintf(cause, sizeof cause, "the client program %s %s, and is restarted on demand",
                       program->name, exit.is_crash ? "crashed" : "exited");
        server_excuse_exit(node, cause, exit.text);
    } else {
        struct check_finding *finding = server_exit_finding(&exit);
        finding->subject = check_finding_text(finding, "the client program %s", program->name);
        check_report(node->world->check, finding);
    }
}
