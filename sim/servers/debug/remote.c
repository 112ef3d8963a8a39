/* Answers gdb's requests. Nothing can be written, because that would change the run.
 *
 * gdb believes that it talks to one process. In fact, one copy of the simulation may receive a request to resume,
 * and another send the reply. `conversation` is therefore in shared memory, and its state says which reply is due:
 *
 *   AWAITS_FIRST_STOP --debug_serve--> AWAITS_NOTHING --detach--> HAS_LEFT
 *   AWAITS_NOTHING --resume--> AWAITS_STOP --stop packet--> AWAITS_NOTHING
 *   AWAITS_NOTHING --monitor--> AWAITS_MONITOR --"OK"--> AWAITS_NOTHING
 *
 * Requests are answered only in AWAITS_NOTHING, and the simulation advances only in the other states. Breakpoints
 * and watchpoints are merely listed here; travel.c applies them whenever a thread runs. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/session.h"

#include "core/base/hash.h"
#include "sim/servers/debug/checkpoints.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>

/* gdb needs a thread also while the machine has none. */
enum { NO_THREAD = 1 };
enum { POINT_SOFTWARE, POINT_HARDWARE, POINT_WRITE, POINT_READ, POINT_ACCESS };

/* In shared memory. */
static struct conversation {
    enum { AWAITS_FIRST_STOP, AWAITS_NOTHING, AWAITS_STOP, AWAITS_MONITOR, HAS_LEFT } state;
    int selected_tid;
    int resumed_tid;
    int alone_tid;       /* The only thread that gdb has resumed, or 0. */
    bool has_yielded;    /* The last stop was SIGALRM; see maybe_yield in travel.c. */
    bool has_moved;      /* By a monitor command, which gdb learns of at its next resume. */
    uint64_t files_hash; /* Of the program and libraries when that command came. */
} * conversation;

/* gdb's numbers for the signals that a thread can bring on itself, for Ctrl-C, and for a step that yields. */
static const struct {
    int of_linux, of_gdb;
} signals[] = {{SIGINT, 2},  {SIGILL, 4},   {SIGABRT, 6}, {SIGFPE, 8},
               {SIGBUS, 10}, {SIGSEGV, 11}, {SIGALRM, 14}};

void debug_remote_init(void)
{
    conversation = debug_shared_allocate(sizeof *conversation);
}

static int shown_tid(int tid)
{
    struct linux_thread_view thread;
    return debug_thread(tid, &thread) ? thread.tid : NO_THREAD;
}

/* --- stops --- */

static void send_stop(const struct debug_stop *stop)
{
    char reason[64] = "";
    int signal = stop->kind == DEBUG_STOP_PLAIN ? 0 : SIGTRAP;
    for (size_t i = 0; stop->kind == DEBUG_STOP_SIGNAL && i < sizeof signals / sizeof signals[0]; i++) {
        signal = signals[i].of_linux == stop->signal ? signals[i].of_gdb : signal;
    }
    if (stop->kind == DEBUG_STOP_WATCH) {
        (void)snprintf(reason, sizeof reason, "%swatch:%" PRIx64 ";", stop->watch.on_read ? "a" : "",
                       stop->watch.address);
    }
    /* gdb aborts if another thread answers for one that it has resumed alone. */
    int tid = conversation->alone_tid != 0 ? conversation->alone_tid : shown_tid(0);
    conversation->selected_tid = tid;
    conversation->has_yielded = stop->kind == DEBUG_STOP_SIGNAL && stop->signal == SIGALRM;
    conversation->state = AWAITS_NOTHING;
    debug_link_flush();
    debug_link_reply("T%02xthread:%x;%s", signal, tid,
                     stop->kind == DEBUG_STOP_BREAK   ? "swbreak:;"
                     : stop->kind == DEBUG_STOP_FIRST ? "replaylog:begin;"
                     : stop->kind == DEBUG_STOP_LAST  ? "replaylog:end;"
                                                      : reason);
}

static uint64_t hash_files(void)
{
    struct linux_thread_view thread;
    struct linux_file_view file;
    uint64_t hash = base_hash_bytes(0, base_bytes_of(debug_state.session->program));
    for (struct linux_mapping_view mapping = {0};
         debug_thread(0, &thread) &&
         linux_inspect_mapping(debug_node()->kernel, thread.pid, mapping.end, &mapping);) {
        if (linux_inspect_is_code(debug_node()->kernel, thread.pid, mapping.start) &&
            linux_inspect_file(debug_node()->kernel, mapping.path, &file) == 0) {
            hash = base_hash_bytes(base_hash_u64(hash, mapping.start), base_bytes_of(file.host_path));
        }
    }
    return hash;
}

/* The protocol cannot say "you are elsewhere now". So the next resume ends at once, after an exec event if
 * gdb has to read other symbols. It resumes again after that event. */
static void report_move(void)
{
    char path[LINUX_INSPECT_PATH_BYTES];
    char text[2 * sizeof path + 64];
    if (conversation->files_hash == hash_files() || shown_tid(0) == NO_THREAD) {
        conversation->has_moved = false;
        debug_print_place(debug_link_console(), 0);
        send_stop(&(struct debug_stop){.kind = DEBUG_STOP_PLAIN});
        return;
    }
    conversation->files_hash = hash_files();
    debug_files_program_path(debug_state.session->program, path);
    int size =
        snprintf(text, sizeof text,
                 "T05thread:%x;exec:", conversation->alone_tid != 0 ? conversation->alone_tid : shown_tid(0));
    for (const char *at = path; *at != '\0'; at++) {
        size += snprintf(text + size, sizeof text - (size_t)size, "%02x%s", (uint8_t)*at, at[1] ? "" : ";");
    }
    /* gdb takes its breakpoints for lost with the old program, and does not remove them. */
    debug_state.session->break_count = debug_state.session->watch_count = 0;
    conversation->state = AWAITS_NOTHING;
    debug_link_send(text, (struct base_bytes){0}, false);
}

void debug_report_exit(int status)
{
    if (conversation->state == AWAITS_STOP) {
        debug_link_flush();
        debug_link_reply("W%02x", status);
    }
}

/* --- reading --- */

/* In the order of gdb's i386:x86-64 with Linux. */
static void send_registers(void)
{
    struct linux_thread_view thread;
    struct linux_registers r = {0};
    if (debug_thread(conversation->selected_tid, &thread)) {
        (void)linux_inspect_registers(debug_node()->kernel, thread.tid, &r);
    }
    const uint64_t wide[] = {r.rax, r.rbx, r.rcx, r.rdx, r.rsi, r.rdi, r.rbp, r.rsp, r.r8,
                             r.r9,  r.r10, r.r11, r.r12, r.r13, r.r14, r.r15, r.rip};
    const uint32_t narrow[] = {(uint32_t)r.eflags, (uint32_t)r.cs, (uint32_t)r.ss, 0, 0, 0, 0};
    uint32_t control[8] = {base_load_u32(r.fxsave) & 0xffff, base_load_u32(r.fxsave) >> 16, 0};
    const uint64_t last[] = {r.orig_rax, r.fs_base, r.gs_base};
    uint8_t bytes[1024];
    uint8_t *at = mempcpy(mempcpy(bytes, wide, sizeof wide), narrow, sizeof narrow);
    for (size_t i = 0; i < 8; i++) {
        at = mempcpy(at, r.fxsave + 32 + 16 * i, 10);
        control[2] |= r.fxsave[4] >> i & 1 ? 0 : 3u << 2 * i; /* The tags: valid or empty. */
    }
    at = mempcpy(mempcpy(at, control, sizeof control), r.fxsave + 160, 256);
    at = mempcpy(mempcpy(at, r.fxsave + 24, 4), last, sizeof last);
    debug_link_send("", (struct base_bytes){bytes, (size_t)(at - bytes)}, true);
}

static void send_memory(const struct gdb_request *request)
{
    static uint8_t bytes[GDB_PACKET_BYTES / 2];
    struct linux_thread_view thread;
    size_t size = request->size < sizeof bytes ? request->size : sizeof bytes;
    size = debug_thread(conversation->selected_tid, &thread)
               ? linux_inspect_memory(debug_node()->kernel, thread.pid, request->address, bytes, size)
               : 0;
    debug_link_send(size == 0 ? "E0e" : "", (struct base_bytes){bytes, size}, true);
}

static void print_threads(FILE *out)
{
    struct linux_thread_view *threads = NULL;
    uint32_t count = debug_threads(&threads);
    const char *machine = debug_state.session->machine;
    fputs("<threads>", out);
    for (const struct linux_thread_view *thread = threads; thread && thread < threads + count; thread++) {
        fprintf(out, "<thread id=\"%x\" name=\"", thread->tid);
        for (const char *at = thread->name; *at != '\0'; at++) {
            fprintf(out, "&#%d;", *at >= ' ' && *at <= '~' ? *at : '?');
        }
        bool is_running = debug_is_shown_running() && thread->tid == debug_state.thread.tid;
        fprintf(out, "\">%s:%d, %s%s</thread>", machine, thread->pid,
                thread->call ? "in "
                : is_running ? "running"
                             : "runnable",
                thread->call ? thread->call : "");
    }
    if (count == 0) {
        fprintf(out, "<thread id=\"%x\">%s has no such process now</thread>", NO_THREAD, machine);
    }
    fputs("</threads>", out);
    free(threads);
}

/* Returns false if there is no such object. */
static bool print_object(FILE *out, const char *name)
{
    struct linux_thread_view thread;
    char path[LINUX_INSPECT_PATH_BYTES];
    uint8_t vector[LINUX_AUXV_BYTES_MAX];
    if (strcmp(name, "features") == 0) {
        fputs("<target><architecture>i386:x86-64</architecture><osabi>GNU/Linux</osabi></target>", out);
    } else if (strcmp(name, "threads") == 0) {
        print_threads(out);
    } else if (strcmp(name, "exec-file") == 0) {
        debug_files_program_path(debug_state.session->program, path);
        fputs(path, out);
    } else if (strcmp(name, "auxv") == 0 && debug_thread(conversation->selected_tid, &thread)) {
        (void)fwrite(vector, 1, linux_inspect_auxv(debug_node()->kernel, thread.pid, vector), out);
    } else {
        return false;
    }
    return true;
}

static void send_object(const struct gdb_request *request)
{
    char *bytes = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&bytes, &size);
    bool exists = out && print_object(out, request->text);
    if ((out && fclose(out) != 0) || !exists) {
        debug_link_reply("E00");
    } else {
        size_t offset = request->address < size ? request->address : size;
        size_t count = request->size < size - offset ? request->size : size - offset;
        debug_link_send(offset + count < size ? "m" : "l",
                        (struct base_bytes){(uint8_t *)bytes + offset, count}, false);
    }
    free(bytes);
}

/* --- breakpoints and watchpoints --- */

static bool change_break(const struct gdb_request *request)
{
    struct debug_session *session = debug_state.session;
    uint32_t slot = 0;
    while (slot < session->break_count && session->breaks[slot] != request->address) {
        slot++;
    }
    if (request->kind == GDB_REMOVE_POINT && slot < session->break_count) {
        session->breaks[slot] = session->breaks[--session->break_count];
    } else if (request->kind == GDB_INSERT_POINT && slot == session->break_count) {
        if (slot == DEBUG_BREAK_COUNT_MAX) {
            return false;
        }
        session->breaks[session->break_count++] = request->address;
    }
    return true;
}

/* A range takes a debug register for each aligned piece. */
static bool change_watch(const struct gdb_request *request)
{
    struct debug_session *session = debug_state.session;
    uint32_t old_count = session->watch_count;
    bool inserts = request->kind == GDB_INSERT_POINT;
    if (request->size > 8 * DEBUG_WATCH_COUNT_MAX || request->address >> 47 != 0) {
        return false;
    }
    for (uint64_t at = request->address, end = at + request->size; at < end;) {
        struct linux_watchpoint piece = {at, 8, request->type == POINT_ACCESS};
        while (at % piece.size != 0 || piece.size > end - at) {
            piece.size /= 2;
        }
        at += piece.size;
        uint32_t slot = inserts ? session->watch_count : 0;
        while (slot < session->watch_count && !debug_watchpoint_equal(&session->watches[slot], &piece)) {
            slot++;
        }
        if (inserts && slot == DEBUG_WATCH_COUNT_MAX) {
            session->watch_count = old_count;
            return false;
        }
        if (inserts) {
            session->watches[session->watch_count++] = piece;
        } else if (slot < session->watch_count) {
            session->watches[slot] = session->watches[--session->watch_count];
        }
    }
    return true;
}

static void change_point(const struct gdb_request *request)
{
    if (request->type == POINT_READ || request->type > POINT_ACCESS) {
        debug_link_reply("%s", ""); /* The processor has no such kind. gdb then watches all accesses. */
    } else {
        debug_link_reply((request->type <= POINT_HARDWARE ? change_break : change_watch)(request) ? "OK"
                                                                                                  : "E1c");
    }
}

static void pass_signals(uint64_t passed)
{
    debug_state.session->passed_signals = 0;
    for (size_t i = 0; i < sizeof signals / sizeof signals[0]; i++) {
        debug_state.session->passed_signals |= (passed >> signals[i].of_gdb & 1) << signals[i].of_linux;
    }
    debug_link_reply("OK");
}

/* --- going on --- */

/* These return true if the run is to go on. */
static bool resume(const struct gdb_request *request)
{
    bool is_back = request->kind == GDB_STEP_BACK || request->kind == GDB_CONTINUE_BACK;
    int tid = is_back ? conversation->resumed_tid : request->thread;
    conversation->state = AWAITS_STOP;
    conversation->alone_tid = request->is_alone || is_back ? tid : 0;
    if (conversation->has_moved) {
        report_move();
        return false;
    }
    tid = shown_tid(tid != 0 ? tid : conversation->selected_tid);
    if (request->kind == GDB_STEP_BACK) {
        debug_travel_step_back(tid);
    }
    if (request->kind == GDB_CONTINUE_BACK) {
        conversation->alone_tid = 0;
        debug_travel_back();
    }
    /* With scheduler-locking, gdb continues one thread alone. The seed decides that, so all are heeded,
     * unless it only wants to finish a step that has yielded. */
    bool steps = request->kind == GDB_STEP || (conversation->has_yielded && request->is_alone);
    conversation->alone_tid = steps ? conversation->alone_tid : 0;
    debug_state.session->may_yield = conversation->alone_tid != 0 && !conversation->has_yielded;
    debug_travel_forward(steps ? tid : 0, conversation->alone_tid != 0);
    if (debug_state.session->may_yield && debug_is_shown_running() && debug_state.thread.tid != tid) {
        send_stop(&(struct debug_stop){.kind = DEBUG_STOP_SIGNAL, .signal = SIGALRM});
        return false;
    }
    return true;
}

static void note_departure(void)
{
    conversation->files_hash = conversation->has_moved ? conversation->files_hash : hash_files();
    conversation->has_moved = true;
}

static bool monitor(const char *line)
{
    conversation->state = AWAITS_MONITOR;
    if (debug_monitor(line, conversation->selected_tid, note_departure)) {
        return true;
    }
    conversation->state = AWAITS_NOTHING;
    debug_link_flush();
    debug_link_reply("OK");
    return false;
}

static bool answer(const struct gdb_request *request)
{
    switch (request->kind) {
    case GDB_UNKNOWN:
        debug_link_reply("%s", "");
        break;
    case GDB_MALFORMED:
        debug_link_reply("E16");
        break;
    case GDB_WRITE:
        debug_link_reply("E.a replay cannot be changed");
        break;
    case GDB_SUPPORTED:
        debug_link_reply(
            "PacketSize=%x;QStartNoAckMode+;QPassSignals+;swbreak+;exec-events+;ReverseContinue+;"
            "ReverseStep+;qXfer:features:read+;qXfer:threads:read+;qXfer:auxv:read+;"
            "qXfer:exec-file:read+",
            GDB_PACKET_BYTES);
        break;
    case GDB_NO_ACKS:
        debug_link_skip_acks();
        debug_link_reply("OK");
        break;
    case GDB_STOP_REASON:
        debug_link_reply("T05thread:%x;", shown_tid(0));
        break;
    case GDB_ATTACHED: /* So that quitting ends the run. */
        debug_link_reply("0");
        break;
    case GDB_CURRENT_THREAD:
        debug_link_reply("QC%x", shown_tid(conversation->selected_tid));
        break;
    case GDB_SELECT_THREAD:
    case GDB_SELECT_RESUMED:
        *(request->kind == GDB_SELECT_THREAD ? &conversation->selected_tid : &conversation->resumed_tid) =
            request->thread;
        debug_link_reply("OK");
        break;
    case GDB_IS_ALIVE:
        debug_link_reply(shown_tid(request->thread) == request->thread || conversation->has_moved ? "OK"
                                                                                                  : "E03");
        break;
    case GDB_READ_REGISTERS:
        send_registers();
        break;
    case GDB_READ_MEMORY:
        send_memory(request);
        break;
    case GDB_READ_OBJECT:
        send_object(request);
        break;
    case GDB_INSERT_POINT:
    case GDB_REMOVE_POINT:
        change_point(request);
        break;
    case GDB_PASS_SIGNALS:
        pass_signals(request->signals);
        break;
    case GDB_RESUME_ACTIONS:
        debug_link_reply("vCont;c;C;s;S");
        break;
    case GDB_CONTINUE:
    case GDB_STEP:
    case GDB_CONTINUE_BACK:
    case GDB_STEP_BACK:
        return resume(request);
    case GDB_MONITOR:
        return monitor(request->text);
    case GDB_FILE_SYSTEM:
    case GDB_FILE_OPEN:
    case GDB_FILE_CLOSE:
    case GDB_FILE_READ:
    case GDB_FILE_STATUS:
        debug_files_serve(request);
        break;
    case GDB_DETACH:
        debug_link_reply("OK");
        conversation->state = HAS_LEFT;
        debug_state.session->mode = DEBUG_IS_DETACHED;
        return true;
    case GDB_KILL:
        debug_checkpoints_exit(0);
    }
    return false;
}

void debug_serve(const struct debug_stop *stop)
{
    struct gdb_request request;
    assert(conversation->state != AWAITS_NOTHING && conversation->state != HAS_LEFT);
    if (conversation->state == AWAITS_FIRST_STOP) {
        debug_print_place(stderr, 0);
        debug_link_start();
    } else if (conversation->state == AWAITS_MONITOR) {
        debug_link_flush();
        debug_link_reply("OK");
    } else {
        send_stop(stop);
    }
    conversation->state = AWAITS_NOTHING;
    do {
        if (!debug_link_receive(&request)) {
            debug_checkpoints_exit(DEBUG_EXIT_FAILED);
        }
    } while (!answer(&request));
}
