/* The stacks of a machine. Threads are unwound from outside. Goroutines and Java's threads are known only to
 * their runtimes, whose structures change with each version, so these are asked to print them, in a copy. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/machines.h"

#include "sim/servers/debug/stack_list.h"
#include "sim/servers/debug/unwinder.h"
#include "sim/servers/server/trail/trail.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

enum { FRAME_COUNT_MAX = 256, SUMMARY_LINES = 12, SUMMARY_PROCESS_COUNT_MAX = 12 };

struct job {
    struct debug_subject subject;
    bool is_summary;
    bool may_dump;
    uint32_t process_count;
    struct debug_unwinder unwinder;
};

struct process {
    struct server_node *node;
    int pid;
    enum debug_runtime runtime;
    struct debug_stack_list list;
};

/* --- threads --- */

static void add_printable(struct server_arguments *list, const char *text)
{
    char printable[SERVER_LINE_MAX];
    (void)server_printable(base_bytes_of(text), printable, sizeof printable);
    server_arguments_add(list, "%s", printable);
}

static bool add_frame(void *context, const struct symbols_frame *frame)
{
    struct process *process = context;
    struct debug_stack *stack = &process->list.items[process->list.count - 1];
    char code[300];
    char line[SERVER_LINE_MAX];
    char name[SERVER_LINE_MAX];
    (void)snprintf(code, sizeof code, "%.255s%s%#" PRIx64, frame->module ? frame->module : "",
                   frame->module ? "+" : "", frame->module ? frame->offset : frame->address);
    (void)snprintf(line, sizeof line, "%s:%" PRIu32, frame->file ? frame->file : "", frame->line);
    (void)snprintf(name, sizeof name, "%s", frame->function ? frame->function : code);
    name[strcspn(name, frame->module && frame->function && strstr(frame->module, ".so") ? "@" : "")] =
        '\0'; /* A version. */
    if (frame->module && strncmp(frame->module, "libc.so", strlen("libc.so")) == 0 &&
        stack->functions.count <= stack->entry + 1) {
        stack->entry = stack->functions.count;
    }
    add_printable(&stack->functions, name);
    add_printable(&stack->places, frame->file ? line : frame->function ? code : "");
    return stack->functions.count < FRAME_COUNT_MAX;
}

static void add_thread(const struct job *job, struct process *process, const struct linux_thread_view *thread)
{
    struct debug_stack *stack = debug_stack_add(&process->list);
    char name[32];
    (void)server_printable(base_bytes_of(thread->name), name, sizeof name);
    (void)snprintf(stack->label, sizeof stack->label, "%d \"%s\"", thread->tid, name);
    (void)snprintf(stack->state, sizeof stack->state, "%s%s", thread->call ? "in " : "running",
                   thread->call ? thread->call : "");
    debug_unwinder_walk(&job->unwinder, process->node->kernel, thread, add_frame, process);
}

/* --- runtimes --- */

static void take_line(void *context, struct base_bytes line)
{
    struct process *process = context;
    char text[SERVER_LINE_MAX] = "\t";
    size_t indent = line.size > 0 && line.data[0] == '\t';
    (void)server_printable((struct base_bytes){line.data + indent, line.size - indent}, text + indent,
                           sizeof text - indent);
    (process->runtime == DEBUG_RUNTIME_GO ? debug_stack_parse_go : debug_stack_parse_java)(&process->list,
                                                                                           text);
}

/* Programs catch SIGQUIT for their own ends, which Go allows. SIGSTKFLT has the same effect, and is unused. */
static void dump(struct process *process, int tid)
{
    bool is_go = process->runtime == DEBUG_RUNTIME_GO;
    (void)linux_discard_dump(process->node->kernel,
                             &(struct linux_dump){.pid = process->pid,
                                                  .tid = tid,
                                                  .signal = is_go ? SIGSTKFLT : SIGQUIT,
                                                  .runs_alone = is_go,
                                                  .line = take_line,
                                                  .context = process});
}

/* --- printing --- */

static void print_list(const struct job *job, const struct debug_stack_list *list, const char *noun)
{
    if (job->is_summary) {
        debug_stack_list_summarize(list, noun, SUMMARY_LINES, job->subject.out);
    } else {
        debug_stack_list_print(list, noun, job->subject.out);
    }
}

static void print_process(struct job *job, struct server_node *node, const struct linux_thread_view *first)
{
    FILE *out = job->subject.out;
    struct process process = {.node = node, .pid = first->pid};
    struct linux_thread_view *threads = NULL;
    uint32_t count = linux_inspect_threads(node->kernel, &threads);
    int running_tid = node == job->subject.node ? job->subject.running_tid : 0;
    int chosen = first->tid; /* Go shows a running goroutine only if its own thread gets the signal. */
    char time[32];
    fprintf(out, "%s:%d %s at %s%s\n", node->machine->name, first->pid, first->program,
            debug_time_text(node->world->now_ns, time), node->machine->is_paused ? ", paused" : "");
    debug_unwinder_prepare(&job->unwinder, node->kernel, first);
    for (uint32_t i = 0; i < count; i++) {
        if (threads[i].pid == process.pid) {
            add_thread(job, &process, &threads[i]);
            bool is_better = threads[i].tid == running_tid || (!threads[i].call && chosen != running_tid);
            chosen = is_better ? threads[i].tid : chosen;
        }
    }
    free(threads);
    struct debug_stack_list of_threads = process.list;
    const char *noun = job->unwinder.runtime == DEBUG_RUNTIME_GO ? "goroutine" : "Java thread";
    process.list = (struct debug_stack_list){0};
    process.runtime = job->unwinder.runtime;
    if (process.runtime != DEBUG_RUNTIME_NONE && job->may_dump) {
        dump(&process, chosen);
    }
    if (!job->is_summary || process.list.count == 0) {
        print_list(job, &of_threads, "thread");
    }
    print_list(job, &process.list, noun);
    if (process.runtime != DEBUG_RUNTIME_NONE && process.list.count == 0) {
        fprintf(out, "  no %ss: %s\n", noun,
                job->may_dump ? "the runtime did not print them" : "this run cannot be copied");
    }
    debug_stack_list_release(&of_threads);
    debug_stack_list_release(&process.list);
}

/* A dump ends its process, so they are listed anew each time. */
static bool next_process(const struct server_node *node, struct linux_thread_view *thread)
{
    struct linux_thread_view *threads = NULL;
    uint32_t count = linux_inspect_threads(node->kernel, &threads);
    const struct linux_thread_view *found = NULL;
    for (uint32_t i = 0; i < count; i++) {
        found = threads[i].pid > thread->pid && (!found || threads[i].pid < found->pid) ? &threads[i] : found;
    }
    *thread = found ? *found : *thread;
    free(threads);
    return found != NULL;
}

static int print_all(struct sim_world *world, void *context)
{
    struct job *job = context;
    const struct debug_subject *subject = &job->subject;
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        struct server_node *node = machine->target_state;
        struct linux_thread_view thread = {0};
        if (!node || (subject->node && node != subject->node)) {
            continue;
        }
        while (next_process(node, &thread)) {
            if ((subject->pid == 0 || thread.pid == subject->pid) &&
                (!job->is_summary || job->process_count++ < SUMMARY_PROCESS_COUNT_MAX)) {
                print_process(job, node, &thread);
            }
        }
        if (thread.pid == 0 && machine->role != SIM_ROLE_CLIENT) {
            fprintf(subject->out, "%s has no process\n", machine->name);
        }
    }
    if (job->process_count > SUMMARY_PROCESS_COUNT_MAX) {
        fprintf(subject->out, "and %" PRIu32 " more processes\n",
                job->process_count - SUMMARY_PROCESS_COUNT_MAX);
    }
    debug_unwinder_release(&job->unwinder);
    return 0;
}

static void print_job(struct job job)
{
    job.may_dump = true;
    if (debug_in_copy(job.subject.world, print_all, &job) < 0) {
        job.may_dump = false;
        (void)print_all(job.subject.world, &job);
    }
}

bool debug_print_stacks(const struct debug_subject *subject)
{
    print_job((struct job){.subject = *subject});
    return true;
}

/* A finding names the member that a client has asked, but one that has fallen silent is more likely stuck. */
static struct server_node *choose_node(struct sim_world *world, const struct script_outcome *outcome)
{
    struct server_node *blamed = debug_node_blamed(world, outcome);
    for (const struct sim_machine *machine = NULL;
         !(blamed && blamed->is_silent) && (machine = sim_machine_next(world, machine));) {
        struct server_node *node = machine->target_state;
        if (node && node->is_silent) {
            return node;
        }
    }
    return blamed;
}

static char *stacks_text(struct sim_world *world, const struct script_outcome *outcome, bool is_summary)
{
    int fd = memfd_create("stacks", MFD_CLOEXEC);
    FILE *file = fd < 0 ? NULL : fdopen(fd, "w");
    if (!file) {
        return NULL;
    }
    struct server_node *node = choose_node(world, outcome);
    struct linux_thread_view thread;
    node = node && debug_find_process(node, 0, &thread) ? node : NULL;
    print_job((struct job){.subject = {.world = world, .node = node, .out = file}, .is_summary = is_summary});
    off_t size = fflush(file) == 0 ? lseek(fd, 0, SEEK_END) : 0;
    char *text = size > 0 ? calloc(1, (size_t)size + 1) : NULL;
    if (text) {
        (void)!pread(fd, text, (size_t)size, 0);
    }
    (void)fclose(file);
    return text;
}

/* A thread in any other call, such as futex or read, may be what is stuck. */
static bool is_idle(const struct server_node *node)
{
    static const char *const waits[] = {"select",     "pselect6",    "poll",   "ppoll",
                                        "epoll_wait", "epoll_pwait", "accept", "accept4"};
    struct linux_thread_view *threads = NULL;
    uint32_t count = linux_inspect_threads(node->kernel, &threads);
    uint32_t idle_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        for (size_t slot = 0; threads[i].call && slot < sizeof waits / sizeof waits[0]; slot++) {
            idle_count += strcmp(threads[i].call, waits[slot]) == 0;
        }
    }
    free(threads);
    return idle_count == count;
}

char *debug_brief_stacks(struct sim_world *world, const struct script_outcome *outcome)
{
    const struct server_node *blamed = choose_node(world, outcome);
    bool says_nothing =
        server_trail_has_quotes(world) && !(blamed && blamed->is_silent); /* Beyond the timeline. */
    for (const struct sim_machine *machine = NULL;
         says_nothing && (machine = sim_machine_next(world, machine));) {
        const struct server_node *node = machine->target_state;
        says_nothing = !node || (blamed && node != blamed) || is_idle(node);
    }
    if (says_nothing) {
        return NULL;
    }
    return stacks_text(world, outcome, true);
}

char *debug_whole_stacks(struct sim_world *world, const struct script_outcome *outcome)
{
    return stacks_text(world, outcome, false);
}
