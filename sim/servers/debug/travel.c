/* Moves the run to where gdb wants it.
 *
 * Nothing is recorded or undone. The run is deterministic, so going back means ending this copy of the simulation
 * and running a new one forward from a checkpoint. One such trip is a pass, and its mode says what it is for
 * (session.h draws the modes). reverse-continue takes at least two passes:
 *
 *   checkpoint -----hit-------hit-------> present    DEBUG_SCANS learns which hit is the last
 *   checkpoint ---------------^                      DEBUG_SEEKS stops there
 *
 * A scan without a hit is repeated for the interval before its checkpoint. reverse-stepi has to learn the previous
 * instruction by single-stepping (DEBUG_COUNTS). That is slow, so it first looks for a nearby address from which
 * to start (DEBUG_APPROACHES).
 *
 * The state has three lifetimes:
 *
 *   SESSION  Shared memory: the mode, the target and gdb's breakpoints. Of the three, only it survives a rewind.
 *   HERE     This copy's position. Step and stretch are always current; the moves lag while it follows a target.
 *   pass     What this pass has found. A new copy inherits stale values from its checkpoint.
 *
 * Control arrives between the world's steps (debug_travel_before_step), when a thread is about to run (`begins`),
 * at each trap of a traced thread (`stopped`), and at the end of the run.
 *
 * Invariants:
 * - Every rewind increments SESSION->generation. A copy that finds another value in `pass` calls begin_pass.
 * - Checkpoints are made only between steps, when no thread runs.
 * - `serve` returns only to go forward. A request to go back ends the copy inside it.
 * - A pass that misses its target, or arrives with other registers, has diverged. gdb then gets control with a
 *   warning; this is no assertion, because a breakpoint inside an instruction can cause it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/session.h"

#include "sim/base/memory.h"
#include "sim/servers/debug/checkpoints.h"

#include <assert.h>
#include <signal.h>
#include <stdlib.h>

/* Steps between looks at the host's clock and at gdb. */
enum { LOOK_STEPS = 16 };
/* After counting, so many of the last instructions become steps, which can be taken back without counting. */
enum { KEPT_STEPS = 64 };
enum { SAMPLE_COUNT_MAX = 256, STACK_WORDS_BELOW = 64, STACK_WORDS_ABOVE = 192, CALL_BYTES = 5 };

/* A position with at most one move. Step 0 is none. */
struct hit {
    uint64_t step;
    uint32_t stretch;
    struct debug_move move;
    uint64_t state;
    struct debug_stop stop;
};

/* The watched bytes of a process when it last stopped. The kernel's writes show only as a difference. */
struct sample {
    int pid;
    uint64_t values[DEBUG_WATCH_COUNT_MAX];
    struct hit place;
};

struct arrival {
    uint64_t address;
    uint64_t state;
};

/* Of this copy. A checkpoint passes all of it on, so `begin_pass` resets what belongs to one mode. */
static struct {
    uint64_t generation;
    uint64_t start_step; /* Of this pass. */
    bool is_interrupted;
    bool has_warned_of_watch;
    struct debug_survey survey;

    /* Progress along the target's moves. */
    uint32_t slot;
    uint64_t done;
    uint32_t move_watch_bit;

    /* Of the current stretch. */
    bool is_heeded; /* gdb's breakpoints apply to it. */
    bool has_hit_watch;
    uint64_t breaks[DEBUG_BREAK_COUNT_MAX + DEBUG_GUESS_COUNT_MAX + 1];
    uint64_t break_counts[DEBUG_BREAK_COUNT_MAX + DEBUG_GUESS_COUNT_MAX];
    uint64_t watch_counts[DEBUG_WATCH_COUNT_MAX];

    struct hit last_hit;
    struct hit first;
    struct sample samples[SAMPLE_COUNT_MAX];
    uint32_t sample_count;
    struct arrival *arrivals;
    uint32_t arrival_count, arrival_capacity;
} pass;

#define SESSION (debug_state.session)
#define HERE (&debug_state.here)

static const struct debug_move end_move = {.kind = DEBUG_MOVE_END, .count = 1};

static bool follows_target(void)
{
    return SESSION->mode >= DEBUG_SEEKS;
}

static bool is_in_target_stretch(void)
{
    return follows_target() && HERE->step == SESSION->target.step && HERE->stretch == SESSION->target.stretch;
}

/* NULL if there is none in this stretch. */
static const struct debug_move *next_move(void)
{
    return is_in_target_stretch() && pass.slot < SESSION->target.move_count
               ? &SESSION->target.moves[pass.slot]
               : NULL;
}

static bool is_on_last_leg(void)
{
    return next_move() && pass.slot + 1 == SESSION->target.move_count && pass.done + 1 == next_move()->count;
}

static struct debug_move break_move(uint64_t address, uint64_t count)
{
    return (struct debug_move){DEBUG_MOVE_BREAK, {.address = address}, count};
}

static struct hit hit_here(struct debug_move move, uint64_t state)
{
    return (struct hit){.step = HERE->step, .stretch = HERE->stretch, .move = move, .state = state};
}

static size_t read_running(uint64_t address, void *bytes, size_t size)
{
    return linux_inspect_memory(debug_state.kernel, debug_state.thread.pid, address, bytes, size);
}

/* --- the kernel's writes to watched memory --- */

static void read_watched(int pid, uint64_t values[DEBUG_WATCH_COUNT_MAX])
{
    assert(SESSION->watch_count <= DEBUG_WATCH_COUNT_MAX);
    for (uint32_t i = 0; i < SESSION->watch_count; i++) {
        values[i] = 0;
        (void)linux_inspect_memory(debug_node()->kernel, pid, SESSION->watches[i].address, &values[i],
                                   SESSION->watches[i].size);
    }
}

static struct sample *find_sample(int pid)
{
    for (uint32_t i = 0; i < pass.sample_count; i++) {
        if (pass.samples[i].pid == pid) {
            return &pass.samples[i];
        }
    }
    return NULL;
}

static void take_sample(int pid, struct hit place)
{
    assert(pass.sample_count <= SAMPLE_COUNT_MAX);
    struct sample *sample = find_sample(pid);
    if (!sample) {
        pass.sample_count %= SAMPLE_COUNT_MAX; /* Most of those processes have ended. */
        sample = &pass.samples[pass.sample_count++];
    }
    *sample = (struct sample){.pid = pid, .place = place};
    read_watched(pid, sample->values);
}

static void sample_all(struct hit place)
{
    struct linux_thread_view *threads = NULL;
    uint32_t count = SESSION->watch_count > 0 ? debug_threads(&threads) : 0;
    pass.sample_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (!find_sample(threads[i].pid)) {
            take_sample(threads[i].pid, place);
        }
    }
    free(threads);
}

/* At the start of a stretch. Returns the slot of a watchpoint whose bytes have changed, or -1. */
static int find_changed_watch(const struct sample *sample)
{
    uint64_t values[DEBUG_WATCH_COUNT_MAX] = {0};
    read_watched(sample->pid, values);
    for (uint32_t i = 0; i < SESSION->watch_count; i++) {
        if (values[i] != sample->values[i]) {
            return (int)i;
        }
    }
    return -1;
}

/* --- setting out --- */

static _Noreturn void rewind_to_target(enum debug_mode mode)
{
    assert(mode >= DEBUG_SEEKS);
    const struct debug_position *target = &SESSION->target;
    bool looks_back = mode == DEBUG_SCANS || mode == DEBUG_FINDS_THREAD;
    SESSION->mode = mode;
    SESSION->generation++;
    debug_checkpoints_rewind(target->step + (looks_back && target->stretch == 0 ? 0 : 1), UINT64_MAX);
}

static _Noreturn void seek(const struct hit *hit, bool steps_back)
{
    debug_position_set(&SESSION->target, hit->step, hit->stretch);
    if (hit->move.count > 0) {
        (void)debug_position_add(&SESSION->target, hit->move);
    }
    SESSION->target.state = hit->state;
    SESSION->stop = hit->stop;
    SESSION->steps_back = steps_back;
    rewind_to_target(DEBUG_SEEKS);
}

void debug_travel_forward(int stepped_tid, bool is_alone)
{
    SESSION->mode = DEBUG_RUNS;
    SESSION->tid = stepped_tid;
    SESSION->is_alone = is_alone;
    sample_all((struct hit){0});
}

void debug_travel_to_time(uint64_t time_ns)
{
    SESSION->mode = DEBUG_FINDS_TIME;
    SESSION->time_ns = time_ns;
    if (time_ns <= debug_state.world->now_ns || debug_state.outcome) {
        SESSION->generation++;
        debug_checkpoints_rewind(UINT64_MAX, time_ns);
    }
}

void debug_travel_back(void)
{
    debug_position_copy(&SESSION->target, HERE);
    SESSION->first_step = 0;
    rewind_to_target(DEBUG_SCANS);
}

/* Return addresses near the stack pointer, of calls that are under way or have just returned. The thread has
 * probably passed one of those places not long ago, which saves stepping through the whole stretch. */
static void guess_recent_places(void)
{
    struct linux_registers registers = {0};
    uint64_t words[STACK_WORDS_BELOW + STACK_WORDS_ABOVE] = {0};
    (void)linux_inspect_registers(debug_state.kernel, debug_state.thread.tid, &registers);
    (void)read_running(registers.rsp - sizeof words[0] * STACK_WORDS_BELOW, words, sizeof words);
    SESSION->guess_count = 0;
    for (size_t i = 0; i < sizeof words / sizeof words[0] && SESSION->guess_count < DEBUG_GUESS_COUNT_MAX;
         i++) {
        /* From the stack pointer outwards, in both directions. */
        bool is_below = i % 4 == 0;
        uint64_t address =
            words[is_below ? STACK_WORDS_BELOW - 1 - i / 4 : STACK_WORDS_BELOW + i - i / 4 - 1];
        uint8_t call[CALL_BYTES] = {0};
        if (linux_inspect_is_code(debug_state.kernel, debug_state.thread.pid, address) &&
            read_running(address - CALL_BYTES, call, sizeof call) == sizeof call && call[0] == 0xe8 &&
            linux_inspect_is_code(debug_state.kernel, debug_state.thread.pid,
                                  address + (uint64_t)(int32_t)base_load_u32(call + 1))) {
            SESSION->guesses[SESSION->guess_count++] = is_below ? address : address - CALL_BYTES;
        }
    }
}

/* From the target, where the running thread is now, to the instruction before. */
static _Noreturn void leave_target_backwards(void)
{
    struct debug_position *target = &SESSION->target;
    assert(target->move_count > 0);
    SESSION->steps_back = false;
    if (target->moves[target->move_count - 1].kind == DEBUG_MOVE_STEP) {
        (void)debug_position_drop(target);
        rewind_to_target(DEBUG_SEEKS);
    }
    guess_recent_places();
    rewind_to_target(SESSION->guess_count > 0 ? DEBUG_APPROACHES : DEBUG_COUNTS);
}

void debug_travel_step_back(int tid)
{
    debug_position_copy(&SESSION->target, HERE);
    SESSION->stop = (struct debug_stop){.kind = DEBUG_STOP_STEP};
    if (debug_is_shown_running() && debug_state.thread.tid == tid && HERE->move_count > 0) {
        SESSION->tid = 0;
        leave_target_backwards();
    }
    SESSION->tid = tid;
    debug_position_copy(&SESSION->origin, HERE);
    rewind_to_target(DEBUG_FINDS_THREAD);
}

/* --- arriving --- */

static void serve(struct debug_stop stop)
{
    if (debug_is_shown_running() && stop.kind != DEBUG_STOP_PLAIN) {
        SESSION->pid = debug_state.thread.pid;
    }
    pass.is_interrupted = false;
    debug_serve(&stop);
    assert(!follows_target());
    debug_checkpoints_tighten();
}

static void serve_with_note(const char *note)
{
    fprintf(debug_link_console(), "faultline: %s\n", note);
    serve((struct debug_stop){.kind = DEBUG_STOP_PLAIN});
}

static void arrive_by_seeking(void)
{
    if (SESSION->steps_back) {
        leave_target_backwards();
    }
    if (SESSION->chooses_process) {
        SESSION->chooses_process = false;
        (void)debug_choose_process(SESSION->pid);
    }
    serve(SESSION->stop);
}

/* No hit lies between this pass's checkpoint and the target. */
static _Noreturn void look_further_back(void)
{
    assert(SESSION->mode == DEBUG_SCANS || SESSION->mode == DEBUG_FINDS_THREAD);
    if (pass.first.step != 0) {
        SESSION->first_step = pass.first.step;
        SESSION->first_stretch = pass.first.stretch;
    }
    if (pass.start_step > 1) {
        debug_position_set(&SESSION->target, pass.start_step, 0);
        rewind_to_target(SESSION->mode);
    }
    struct hit first = {.step = SESSION->first_step > 0 ? SESSION->first_step : 1,
                        .stretch = SESSION->first_step > 0 ? SESSION->first_stretch : 0,
                        .stop.kind = DEBUG_STOP_FIRST};
    if (SESSION->mode == DEBUG_SCANS) {
        seek(&first, false);
    }
    /* The thread has not run before. */
    debug_position_copy(&SESSION->target, &SESSION->origin);
    SESSION->stop = first.stop;
    SESSION->steps_back = false;
    rewind_to_target(DEBUG_SEEKS);
}

/* The same position, with a last move that starts at the guess that was hit last. */
static _Noreturn void finish_approach(void)
{
    struct debug_position *target = &SESSION->target;
    if (pass.last_hit.step != 0 && target->move_count + 2 <= DEBUG_MOVE_COUNT_MAX) {
        uint64_t state = target->state;
        struct debug_move last = debug_position_drop(target);
        (void)debug_position_add(target, pass.last_hit.move);
        (void)debug_position_add(target, last);
        target->state = state;
    }
    rewind_to_target(DEBUG_COUNTS);
}

static _Noreturn void finish_count(const struct linux_trap *trap)
{
    struct debug_position *target = &SESSION->target;
    uint32_t count = pass.arrival_count;
    /* The last arrival is the target itself, also if it is a fault. Only a call ends after its instruction. But
     * from the thread's next stretch, the faulting instruction is the one before. */
    bool is_from_next = trap->kind == LINUX_TRAP_END && SESSION->tid != 0;
    count -= count > 0 && pass.arrivals[count - 1].address == trap->address && !is_from_next;
    (void)debug_position_drop(target);
    uint32_t anchor = count > KEPT_STEPS ? count - KEPT_STEPS : 0;
    while (anchor > 0 && !linux_inspect_is_code(debug_state.kernel, debug_state.thread.pid,
                                                pass.arrivals[anchor - 1].address)) {
        anchor--;
    }
    struct debug_move move = break_move(anchor > 0 ? pass.arrivals[anchor - 1].address : 0, 0);
    for (uint32_t i = 0; i < anchor; i++) {
        move.count += pass.arrivals[i].address == move.place.address;
    }
    if (debug_position_add(target, move) &&
        debug_position_add(target, (struct debug_move){.kind = DEBUG_MOVE_STEP, .count = count - anchor})) {
        target->state = count > 0 ? pass.arrivals[count - 1].state : 0;
    }
    rewind_to_target(DEBUG_SEEKS);
}

/* `trap` is NULL between steps. */
static void reach_target(const struct linux_trap *trap)
{
    assert(follows_target());
    assert(HERE->step == SESSION->target.step);
    assert(!trap || HERE->stretch == SESSION->target.stretch);
    debug_position_copy(HERE, &SESSION->target);
    if (trap && HERE->state != 0 && HERE->state != trap->state) {
        HERE->state = 0;
        serve_with_note("warning: the registers differ from an earlier pass, so the run has diverged");
    } else if (SESSION->mode == DEBUG_SEEKS) {
        arrive_by_seeking();
    } else if (SESSION->mode == DEBUG_APPROACHES) {
        finish_approach();
    } else if (SESSION->mode == DEBUG_COUNTS) {
        assert(trap);
        finish_count(trap);
    } else if (pass.last_hit.step == 0) {
        look_further_back();
    } else {
        /* gdb wants to see the value before a write. */
        seek(&pass.last_hit,
             SESSION->mode == DEBUG_FINDS_THREAD || pass.last_hit.move.kind == DEBUG_MOVE_WATCH);
    }
}

/* --- between steps --- */

static void begin_pass(void)
{
    pass.generation = SESSION->generation;
    pass.start_step = HERE->step;
    pass.last_hit.step = pass.first.step = 0;
    pass.is_interrupted = false;
    if (SESSION->mode == DEBUG_SCANS) {
        sample_all(hit_here((struct debug_move){0}, 0));
    }
    debug_checkpoints_tighten();
}

static void maybe_make_checkpoint(void)
{
    uint64_t next_ns = sim_world_next_ns(debug_state.world);
    bool is_near = SESSION->mode == DEBUG_SEEKS && HERE->step == SESSION->target.step;
    bool may_be_due = HERE->step % LOOK_STEPS == 0;
    if (SESSION->mode == DEBUG_FINDS_TIME) { /* On the way to a known time, most would never be used. */
        is_near = next_ns >= SESSION->time_ns && debug_state.world->now_ns < SESSION->time_ns;
        may_be_due &= next_ns + SERVER_SECOND >= SESSION->time_ns;
    }
    if ((is_near || may_be_due) && debug_checkpoint_is_due(is_near)) {
        debug_checkpoint_make(HERE->step, debug_state.world->now_ns);
    }
}

static bool is_stepped_thread_gone(void)
{
    struct linux_registers registers;
    const struct server_node *node = debug_node();
    return SESSION->mode == DEBUG_RUNS && SESSION->tid != 0 &&
           (!node || !linux_inspect_registers(node->kernel, SESSION->tid, &registers));
}

/* A machine that is down is waited for. */
static bool arrives_at_time(void)
{
    if (sim_world_next_ns(debug_state.world) < SESSION->time_ns ||
        (SESSION->chooses_process && !debug_choose_process(SESSION->pid))) {
        return false;
    }
    SESSION->chooses_process = false;
    return true;
}

void debug_travel_before_step(void)
{
    assert(SESSION->mode != DEBUG_IS_DETACHED);
    assert(pass.generation <= SESSION->generation);
    assert(HERE->stretch == 0);
    if (pass.generation == SESSION->generation) {
        maybe_make_checkpoint();
    }
    if (pass.generation != SESSION->generation) {
        begin_pass();
    }
    enum gdb_request_kind input = HERE->step % LOOK_STEPS == 0 ? debug_link_poll() : GDB_UNKNOWN;
    if (input == GDB_KILL) {
        debug_checkpoints_exit(DEBUG_EXIT_FAILED);
    }
    pass.is_interrupted |= input == GDB_STOP_REASON;
    if (follows_target() && HERE->step == SESSION->target.step && SESSION->target.stretch == 0) {
        reach_target(NULL);
    } else if (follows_target() && HERE->step > SESSION->target.step) {
        serve_with_note("warning: the run has diverged, and has passed the position");
    } else if (SESSION->mode == DEBUG_FINDS_TIME && arrives_at_time()) {
        serve((struct debug_stop){.kind = DEBUG_STOP_PLAIN});
    } else if (pass.is_interrupted) {
        SESSION->chooses_process = false;
        serve((struct debug_stop){.kind = DEBUG_STOP_SIGNAL, .signal = SIGINT});
    } else if (is_stepped_thread_gone()) {
        serve_with_note("the thread has ended");
    }
}

static void print_outcome(FILE *out, const struct script_outcome *outcome)
{
    char time[32];
    if (outcome->verdict == SCRIPT_VIOLATED) {
        fprintf(out, "%s: %s\nat %s of simulated time\n", check_info(outcome->violation.judge)->name,
                outcome->violation.sentence, debug_time_text(outcome->violation.time_ns, time));
    } else {
        fprintf(out, "the run ends at %s: %s\n", debug_time_text(outcome->time_ns, time),
                outcome->verdict == SCRIPT_HELD ? "held" : outcome->error);
    }
}

static void finish_survey(void)
{
    struct debug_spot spot;
    if (!debug_survey_locate(&pass.survey, debug_state.world, debug_state.outcome, &SESSION->moment, &spot)) {
        debug_checkpoints_exit(DEBUG_EXIT_USAGE);
    }
    print_outcome(stderr, debug_state.outcome);
    (void)snprintf(SESSION->machine, sizeof SESSION->machine, "%s",
                   spot.machine[0] != '\0' ? spot.machine : debug_default_machine(debug_state.world));
    SESSION->pid = spot.pid;
    if (spot.kind == DEBUG_AFTER_STRETCH) {
        seek(&(struct hit){.step = spot.step, .stretch = spot.stretch, .move = end_move}, false);
    }
    if (spot.kind == DEBUG_AT_TIME) {
        debug_travel_to_time(spot.time_ns);
    }
}

void debug_travel_at_end(void)
{
    assert(debug_state.outcome);
    if (SESSION->mode == DEBUG_SURVEYS) {
        finish_survey();
    }
    if (SESSION->mode == DEBUG_RUNS && SESSION->may_yield) { /* gdb hangs if history ends in such a step. */
        serve((struct debug_stop){.kind = DEBUG_STOP_SIGNAL, .signal = SIGALRM});
    }
    bool is_in_time = SESSION->mode != DEBUG_FINDS_TIME || SESSION->time_ns <= debug_state.world->now_ns;
    if (SESSION->chooses_process && !(is_in_time && debug_choose_process(SESSION->pid))) {
        char time[32];
        FILE *out = debug_link_console();
        fprintf(out, "faultline: ");
        if (!debug_node()) {
            debug_complain_of_machine(out, debug_state.world, SESSION->machine);
        } else {
            fprintf(out, "found no such process on %s between %s and the end\n", SESSION->machine,
                    debug_time_text(SESSION->time_ns, time));
        }
        print_outcome(out, debug_state.outcome);
        if (SESSION->program[0] == '\0') {
            debug_checkpoints_exit(DEBUG_EXIT_USAGE);
        }
    } else if (SESSION->mode == DEBUG_RUNS) {
        print_outcome(debug_link_console(), debug_state.outcome);
    }
    SESSION->chooses_process = false;
    if (follows_target() && HERE->step == SESSION->target.step) {
        reach_target(NULL);
    } else {
        serve((struct debug_stop){.kind = SESSION->mode == DEBUG_RUNS ? DEBUG_STOP_LAST : DEBUG_STOP_PLAIN});
    }
}

/* --- stretches --- */

static void note_heeded(void)
{
    bool is_other = SESSION->mode == DEBUG_RUNS && SESSION->is_alone && !SESSION->may_yield &&
                    SESSION->tid != debug_state.thread.tid;
    pass.is_heeded = (SESSION->mode == DEBUG_RUNS || SESSION->mode == DEBUG_SCANS) && !is_other &&
                     debug_is_shown_running();
}

static enum linux_attention begins(void *context, struct linux_kernel *kernel,
                                   const struct linux_thread_view *thread)
{
    (void)context;
    debug_position_set(HERE, HERE->step, HERE->stretch + 1);
    if (SESSION->mode == DEBUG_SURVEYS) {
        debug_survey_note(&pass.survey,
                          (struct debug_stretch){kernel, thread->pid, HERE->stretch, HERE->step});
        return LINUX_ATTEND_NONE;
    }
    debug_state.kernel = kernel;
    debug_state.thread = *thread;
    debug_state.is_in_stretch = true;
    note_heeded();
    if (SESSION->mode == DEBUG_FINDS_THREAD && !is_in_target_stretch() && thread->tid == SESSION->tid &&
        debug_is_shown_running()) {
        pass.last_hit = hit_here(end_move, 0);
        pass.last_hit.stop.kind = DEBUG_STOP_STEP;
    }
    debug_state.is_in_stretch = pass.is_heeded || is_in_target_stretch();
    return debug_state.is_in_stretch                                ? LINUX_ATTEND_TRACE
           : follows_target() && HERE->step == SESSION->target.step ? LINUX_ATTEND_EXACT
                                                                    : LINUX_ATTEND_NONE;
}

static int find_address(const uint64_t *addresses, uint32_t count, uint64_t address)
{
    for (uint32_t i = 0; i < count; i++) {
        if (addresses[i] == address) {
            return (int)i;
        }
    }
    return -1;
}

/* gdb learns of libraries from breakpoints in the loader, on a nop or an empty function. Backwards, they
 * would make it forget the libraries of the earlier incarnation. */
static bool is_library_event(uint64_t address)
{
    struct linux_mapping_view mapping;
    uint8_t code[5] = {0};
    (void)read_running(address, code, sizeof code);
    return (code[0] == 0x90 || code[0] == 0xc3 || memcmp(code, "\xf3\x0f\x1e\xfa\xc3", sizeof code) == 0) &&
           linux_inspect_mapping(debug_state.kernel, debug_state.thread.pid, address, &mapping) &&
           mapping.start <= address && strncmp(basename(mapping.path), "ld-", strlen("ld-")) == 0;
}

/* What gdb wants to hear of this trap. The move of the hit leads here from the start of the stretch, if the
 * same points have been set since. */
static bool find_hit(const struct linux_trap *trap, struct hit *hit)
{
    assert(pass.is_heeded);
    assert(SESSION->break_count <= DEBUG_BREAK_COUNT_MAX);
    *hit = hit_here((struct debug_move){0}, trap->state);
    if (trap->kind == LINUX_TRAP_END) {
        hit->move = end_move;
        hit->stop = (struct debug_stop){.kind = DEBUG_STOP_SIGNAL, .signal = trap->signal};
        return trap->signal != 0 && !(SESSION->passed_signals >> trap->signal & 1);
    }
    int slot = find_address(SESSION->breaks, SESSION->break_count, trap->address);
    if (slot >= 0 && trap->kind == LINUX_TRAP_MOVED) {
        hit->move = break_move(trap->address, ++pass.break_counts[slot]);
    }
    if (slot >= 0 && !(SESSION->mode == DEBUG_SCANS && is_library_event(trap->address))) {
        hit->stop.kind = DEBUG_STOP_BREAK;
    }
    for (uint32_t i = 0; i < SESSION->watch_count; i++) {
        pass.watch_counts[i] += trap->watch_bits >> i & 1;
        pass.has_hit_watch |= trap->watch_bits >> i & 1;
        /* Backwards, the breakpoint after a write comes first. */
        if ((trap->watch_bits >> i & 1) &&
            (SESSION->mode != DEBUG_SCANS || hit->stop.kind != DEBUG_STOP_BREAK || is_on_last_leg())) {
            hit->move = (struct debug_move){DEBUG_MOVE_WATCH, SESSION->watches[i], pass.watch_counts[i]};
            hit->stop = (struct debug_stop){.kind = DEBUG_STOP_WATCH, .watch = SESSION->watches[i]};
        }
    }
    const struct sample *sample = trap->kind == LINUX_TRAP_BEGIN ? find_sample(debug_state.thread.pid) : NULL;
    int changed = sample ? find_changed_watch(sample) : -1;
    if (changed >= 0) {
        *hit = SESSION->mode == DEBUG_SCANS ? sample->place : *hit;
        hit->stop = (struct debug_stop){.kind = DEBUG_STOP_WATCH, .watch = SESSION->watches[changed]};
    }
    return hit->stop.kind != DEBUG_STOP_PLAIN;
}

/* gdb steps over a breakpoint by removing it, and expects the other threads to stand still. They cannot, and the stepped
 * one may wait in a call for ever. A signal that gdb passes silently makes it put the breakpoint back, resume all
 * threads, and finish the step later. */
static void maybe_yield(const struct linux_trap *trap)
{
    if (trap->kind == LINUX_TRAP_BEGIN && pass.is_heeded && SESSION->may_yield &&
        SESSION->tid != debug_state.thread.tid) {
        serve((struct debug_stop){.kind = DEBUG_STOP_SIGNAL, .signal = SIGALRM});
        note_heeded();
    }
}

static void run_to(const struct linux_trap *trap)
{
    maybe_yield(trap);
    struct hit hit = {0};
    bool steps = pass.is_heeded && SESSION->tid == debug_state.thread.tid && trap->kind != LINUX_TRAP_END;
    if (!pass.is_heeded || (!find_hit(trap, &hit) && !steps)) {
        return;
    }
    bool is_exact = true;
    if (trap->kind == LINUX_TRAP_END) {
        HERE->move_count = 0;
        (void)debug_position_add(HERE, end_move);
    } else if (trap->kind == LINUX_TRAP_MOVED) {
        hit.move = steps ? (struct debug_move){.kind = DEBUG_MOVE_STEP} : hit.move;
        hit.move.count = 1;
        is_exact = debug_position_add(HERE, hit.move);
    }
    HERE->state = is_exact ? trap->state : 0;
    serve(steps && hit.stop.kind != DEBUG_STOP_WATCH ? (struct debug_stop){.kind = DEBUG_STOP_STEP}
                                                     : hit.stop);
}

/* Returns true if the trap is the target. */
static bool advance(const struct linux_trap *trap)
{
    const struct debug_move *move = next_move();
    bool is_match = move &&
                    trap->kind == (move->kind == DEBUG_MOVE_END ? LINUX_TRAP_END : LINUX_TRAP_MOVED) &&
                    (move->kind != DEBUG_MOVE_BREAK || move->place.address == trap->address) &&
                    (move->kind != DEBUG_MOVE_WATCH || (trap->watch_bits & pass.move_watch_bit));
    assert(!move || pass.done < move->count);
    if (is_match && ++pass.done == move->count) {
        pass.slot++;
        pass.done = 0;
    }
    return is_in_target_stretch() && !next_move();
}

static void follow(const struct linux_trap *trap)
{
    struct hit hit;
    bool has_hit = pass.is_heeded && find_hit(trap, &hit);
    bool is_last_leg = is_on_last_leg() && trap->kind == LINUX_TRAP_MOVED;
    bool is_target = advance(trap);
    if (pass.is_heeded && pass.first.step == 0) {
        pass.first = hit_here((struct debug_move){0}, 0);
    }
    /* A write that has led to the target lies before it. */
    if (has_hit && (!is_target || hit.stop.kind == DEBUG_STOP_WATCH)) {
        pass.last_hit = hit;
    }
    int guess = SESSION->mode == DEBUG_APPROACHES && is_last_leg && !is_target
                    ? find_address(SESSION->guesses, SESSION->guess_count, trap->address)
                    : -1;
    if (guess >= 0) {
        pass.last_hit = hit_here(break_move(trap->address, ++pass.break_counts[guess]), 0);
    }
    if (SESSION->mode == DEBUG_COUNTS && is_last_leg) {
        pass.arrivals =
            sim_grow(pass.arrivals, &pass.arrival_capacity, pass.arrival_count + 1, sizeof *pass.arrivals);
        pass.arrivals[pass.arrival_count++] = (struct arrival){trap->address, trap->state};
    }
    if (is_target) {
        reach_target(trap);
    } else if (trap->kind == LINUX_TRAP_END && is_in_target_stretch()) {
        HERE->move_count = 0;
        (void)debug_position_add(HERE, end_move);
        serve_with_note("warning: the run has diverged, and has passed the position");
    }
}

static void add_breaks(struct linux_probe *probe, const uint64_t *addresses, uint32_t count)
{
    assert(probe->break_count + count <= sizeof pass.breaks / sizeof pass.breaks[0]);
    memcpy(pass.breaks + probe->break_count, addresses, count * sizeof addresses[0]);
    probe->break_count += count;
}

static void fill_probe(struct linux_probe *probe)
{
    const struct debug_move *move = next_move();
    probe->breaks = pass.breaks;
    if (pass.is_heeded) {
        add_breaks(probe, SESSION->breaks, SESSION->break_count);
        memcpy(probe->watches, SESSION->watches, sizeof SESSION->watches);
        probe->watch_count = SESSION->watch_count;
        probe->steps = SESSION->mode == DEBUG_RUNS && SESSION->tid == debug_state.thread.tid;
    }
    if (!move) {
        return;
    }
    probe->must_arrive = move->kind != DEBUG_MOVE_END;
    probe->steps = move->kind == DEBUG_MOVE_STEP || (SESSION->mode == DEBUG_COUNTS && is_on_last_leg());
    if (SESSION->mode == DEBUG_APPROACHES && is_on_last_leg()) {
        add_breaks(probe, SESSION->guesses, SESSION->guess_count);
    }
    add_breaks(probe, &move->place.address, move->kind == DEBUG_MOVE_BREAK);
    if (move->kind == DEBUG_MOVE_WATCH) {
        uint32_t slot = 0;
        while (slot < probe->watch_count && !debug_watchpoint_equal(&probe->watches[slot], &move->place)) {
            slot++;
        }
        assert(slot < LINUX_WATCH_COUNT_MAX); /* gdb never gets the last register. */
        probe->watches[slot] = move->place;
        probe->watch_count += slot == probe->watch_count;
        pass.move_watch_bit = 1u << slot;
    }
}

static void stopped(void *context, const struct linux_trap *trap, struct linux_probe *probe)
{
    (void)context;
    assert(debug_state.is_in_stretch);
    if (trap->kind == LINUX_TRAP_BEGIN) {
        pass.slot = pass.arrival_count = 0;
        pass.done = 0;
        pass.has_hit_watch = false;
        memset(pass.break_counts, 0,
               (SESSION->break_count + DEBUG_GUESS_COUNT_MAX) * sizeof pass.break_counts[0]);
        memset(pass.watch_counts, 0, sizeof pass.watch_counts);
    }
    if (trap->has_lost_watch && !pass.has_warned_of_watch) {
        pass.has_warned_of_watch = true;
        fputs("faultline: warning: a watchpoint found no free debug register\n", debug_link_console());
    }
    (follows_target() ? follow : run_to)(trap);
    note_heeded(); /* gdb may have had control. */
    if (trap->kind != LINUX_TRAP_END) {
        fill_probe(probe);
        return;
    }
    if (pass.is_heeded && pass.has_hit_watch) { /* Other processes may share the memory. */
        sample_all(hit_here(end_move, trap->state));
    } else if (pass.is_heeded && SESSION->watch_count > 0) {
        take_sample(debug_state.thread.pid, hit_here(end_move, trap->state));
    }
    debug_state.is_in_stretch = false;
}

const struct linux_tracer debug_travel_tracer = {NULL, begins, stopped};
