/* gdb's `monitor` commands. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/session.h"

static const char help[] =
    "monitor when               the machine, process and simulated time\n"
    "monitor processes          the processes of all machines\n"
    "monitor at MOMENT          go to m2, m2:105, @9.5s or m2@9.5s; the next `continue` stops there at once\n"
    "monitor stacks             the stacks of this machine, with goroutines and Java's threads\n"
    "monitor run COMMAND        run a shell command on this machine, in a copy that is discarded\n"
    "monitor copy /PATH=FILE    copy a file or directory from this machine\n"
    "monitor core-file FILE     write a core file of this process\n";

void debug_print_place(FILE *out, int tid)
{
    struct linux_thread_view thread;
    char time[32];
    (void)debug_time_text(debug_state.world->now_ns, time);
    if (debug_thread(tid, &thread)) {
        fprintf(out, "%s:%d %s at %s\n", debug_state.session->machine, thread.pid, thread.program, time);
    } else {
        fprintf(out, "%s at %s, where %s does not run\n", debug_state.session->machine, time,
                debug_state.session->program);
    }
}

static void print_all_processes(FILE *out)
{
    for (const struct sim_machine *machine = NULL;
         (machine = sim_machine_next(debug_state.world, machine));) {
        if (machine->target_state) {
            debug_print_processes(out, machine->target_state);
        }
    }
}

/* Returns true if the run has to go on. */
static bool go_to(const char *text, FILE *out, void (*depart)(void))
{
    struct debug_session *session = debug_state.session;
    struct debug_moment moment;
    struct linux_thread_view thread;
    if (!debug_moment_parse(&moment, text) || (moment.machine[0] == '\0' && !moment.has_time)) {
        fprintf(out, "found \"%s\", expected MACHINE[:PID][@TIME] or @TIME, such as m2@9.5s\n", text);
        return false;
    }
    const struct server_node *node = debug_node_named(debug_state.world, moment.machine);
    if (!moment.has_time && (!node || !debug_find_process(node, moment.pid, &thread))) {
        fprintf(out, "found %s, expected one of the processes of this moment:\n", text);
        print_all_processes(out);
        return false;
    }
    depart();
    if (moment.machine[0] != '\0') {
        memcpy(session->machine, moment.machine, sizeof session->machine);
        session->pid = moment.pid;
    }
    if (!moment.has_time) {
        (void)debug_choose_process(moment.pid);
        return false;
    }
    session->chooses_process = moment.machine[0] != '\0';
    debug_travel_to_time(moment.time_ns);
    return true;
}

/* The rest of the line if it starts with the word, or NULL. */
static const char *after_word(const char *line, const char *word)
{
    size_t size = strcspn(line, " ");
    return size == strlen(word) && strncmp(line, word, size) == 0 ? line + size + strspn(line + size, " ")
                                                                  : NULL;
}

bool debug_monitor(const char *line, int tid, void (*depart)(void))
{
    FILE *out = debug_link_console();
    struct linux_thread_view thread = {0};
    struct debug_subject subject = {.world = debug_state.world,
                                    .node = debug_node(),
                                    .out = out,
                                    .errors = out};
    const char *rest;
    (void)debug_thread(tid, &thread);
    if (after_word(line, "when")) {
        debug_print_place(out, tid);
    } else if (after_word(line, "processes")) {
        print_all_processes(out);
    } else if ((rest = after_word(line, "at"))) {
        return go_to(rest, out, depart);
    } else if (!subject.node) {
        debug_complain_of_machine(out, debug_state.world, debug_state.session->machine);
    } else if (after_word(line, "stacks")) {
        subject.running_tid = debug_is_shown_running() ? debug_state.thread.tid : 0;
        (void)debug_print_stacks(&subject);
    } else if ((rest = after_word(line, "run")) && rest[0] != '\0') {
        (void)debug_run_command(&subject, rest);
    } else if ((rest = after_word(line, "copy"))) {
        (void)debug_copy_out(&subject, rest);
    } else if ((rest = after_word(line, "core-file")) && rest[0] != '\0') {
        subject.pid = thread.pid;
        subject.running_tid = thread.tid;
        (void)debug_write_core(&subject, rest);
    } else {
        fputs(help, out);
    }
    return false;
}
