/* Processes, threads, signals, time and the scheduler. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_PROCESS_PROCESS_H
#define SIM_SERVERS_LINUX_PROCESS_PROCESS_H

#include "sim/servers/linux/host/tracee.h"
#include "sim/servers/linux/io/file.h"
#include "sim/servers/linux/process/layout.h"

#include <sys/resource.h>

struct linux_handle;

enum { LINUX_SIGNAL_COUNT = 64, LINUX_THREAD_COUNT_MAX = 4096, LINUX_TIMER_COUNT_MAX = 32 };

/* What a handler may return beside a result. */
enum linux_outcome {
    LINUX_BLOCKED = -5000,     /* The handler runs again, with is_retry, after a wake-up. */
    LINUX_INTERRUPTED = -5001, /* EINTR, or a restart if the signal's action has SA_RESTART. */
    LINUX_NO_RESULT = -5002    /* The registers are final, or the thread has ended. */
};

enum linux_state {
    LINUX_RUNNABLE,
    LINUX_WAITS,           /* For its deadline, a signal, or a wake-up meant for it. */
    LINUX_WAITS_FILE,      /* Also for a change of thread->file. */
    LINUX_WAITS_ANY,       /* Also for a change of any file, lock or child process. */
    LINUX_UNINTERRUPTIBLE, /* For a sync or a vfork child. */
    LINUX_DESCHEDULED,     /* Until resume_ns. */
    LINUX_ENDED
};

/* A system call argument, by the type that the call gives it. */
union linux_argument {
    uint64_t u64;
    int64_t i64;
    uint32_t u32;
    int32_t i32;
};

/* What a blocked call keeps between retries. */
struct linux_wait {
    uint64_t start_ns;      /* Monotonic. */
    uint64_t deadline_ns;   /* Monotonic. */
    uint64_t idle_slack_ns; /* How much later it may end while nothing else happens on the machine. */
    bool is_wall;           /* The deadline moves when the wall clock jumps. */
    bool is_done;           /* The futex was woken, or the sync completed. */
    bool was_stopped;
    int error;
    uint64_t ticket; /* Orders futex waiters; identifies a sync. */
    uint64_t futex;
    uint32_t submitted_count;
    int lock_holder; /* The process whose record lock is in the way. */
    uint32_t futex_bits;
    uint64_t progress; /* Bytes transferred, or a vfork child's pid. */
};

struct linux_signal_origin {
    int code;
    int pid;
    int64_t status; /* A child's, or the value of a timer or of sigqueue. */
};

struct linux_queued_signal {
    int number;
    struct linux_signal_origin origin;
};

struct linux_pending {
    uint64_t set;                      /* The numbers that `queue` has. */
    struct linux_queued_signal *queue; /* Oldest first; for free(). */
    uint32_t count, capacity;
};

/* The kernel's struct sigaction. */
struct linux_action {
    uint64_t handler;
    uint64_t flags;
    uint64_t restorer;
    uint64_t mask;
};

/* A thread's loops since its last system call. */
struct linux_busy {
    uint64_t paused_ns;
    uint64_t state; /* A hash of its registers in the last spin loop. */
    bool is_unrestrained;
    char *report; /* Set once it has looped for long. */
};

/* A thread's latest calls; see pacing.c. */
struct linux_streak {
    uint64_t recent[8]; /* A ring of their hashes. */
    uint64_t length;    /* How many in a row have repeated one of those. */
    uint32_t slot;
    uint64_t last_ns; /* When it made the last one, or ended the pause after it. */
    uint64_t paused_ns;
    uint64_t due_ns;      /* The pause that follows its current call. */
    uint64_t clock_count; /* The calls among `length` that read the clock. */
    uint64_t lost_ns;     /* In all its streaks; see linux_kernel_lost_ns. */
};

/* A machine's current busy period; see pacing.c. */
struct linux_pacing {
    uint64_t start_ns;
    uint64_t first_tick;
    uint32_t late_call_count;  /* Since it used half of the CPU time that makes it a spin. */
    uint32_t late_clock_count; /* Those of them that read the clock. */
    uint64_t lost_ns;          /* The most of any thread, in any period. */
    char report[768];          /* Set once a thread has been paused for long. */
};

/* See polling.c. */
struct linux_polling {
    uint64_t streak;
    uint64_t round_count;
    uint32_t round_polls;
    uint32_t anchor_call;
    uint32_t anchor_argument;
    uint32_t waiting_call; /* The kind of poll, select or epoll_wait in which it last waited; otherwise 0. */
    uint32_t used_allowance;
    uint64_t input_count; /* The scheduler's, when the last round ended. */
    bool is_asleep;       /* Until it is next chosen. */
};

struct linux_thread {
    struct linux_kernel *kernel;
    struct linux_process *process;
    struct linux_thread *next;
    int tid;
    enum linux_state state;
    uint64_t resume_ns; /* True time. */
    struct linux_wait wait;

    bool is_in_call;
    bool is_retry;
    uint32_t call;
    union linux_argument arg[6];
    struct linux_file *file; /* Of the first argument; referenced during the call. */

    struct linux_polling polling;
    struct linux_busy busy;
    struct linux_streak streak;
    uint32_t repeat_count;     /* How often in a row it has made this call before. */
    uint32_t used_free_passes; /* Since it last waited; see computation.c. */
    bool was_delayed;
    bool is_after_call;    /* Its own code has not run since its last system call. */
    const void *held_site; /* The description of the call site at which it waits, or NULL. */
    uint64_t first_stack;  /* Its stack pointer when it started. */
    bool has_polled;       /* It has taken three short sleeps in a row. */
    bool has_blocked;
    bool is_go_monitor;
    bool has_parked_goroutine; /* The thread was last descheduled by go_parking.c. */
    bool is_relieved;          /* Go's monitor has dealt with it since it last ran. */
    uint64_t clear_tid;
    char name[16];

    uint64_t mask;
    uint64_t saved_mask; /* While a call such as ppoll has replaced the mask. */
    bool has_saved_mask;
    uint64_t alternate_stack;
    uint64_t alternate_size;
    bool disarms_stack;     /* SS_AUTODISARM */
    int fault_signal;       /* Of its last fault, which a crash handler may raise again, */
    uint64_t fault_address; /* and the instruction, or its caller outside the C library. */
    struct linux_pending pending;
    uint64_t affinity; /* The processors that sched_setaffinity has chosen; 0: all. */
    struct linux_context context;
};

/* A range of an address space that maps a file. */
struct linux_origin {
    struct linux_origin *next;
    uint64_t start;
    uint64_t end;
    uint64_t offset;
    char path[]; /* When it was mapped. */
};

/* See memory_limit.c. */
struct linux_memory_use {
    uint64_t change_count; /* Of the layout, when it had these private writable bytes. */
    uint64_t mapped_bytes;
    uint64_t least_mapped_bytes; /* Since it was last examined, */
    uint64_t examined_ns;        /* at this monotonic time. */
    uint32_t due_count;          /* Of the next stretches, to be examined. */
    uint64_t counted_bytes;      /* By all examinations that found it within the limit. Not deterministic. */
};

/* An address space. A vfork child borrows its parent's. */
struct linux_memory {
    struct linux_tracee *tracee;
    uint32_t reference_count;
    struct linux_mapping *mappings; /* Of simulated files. */
    struct linux_aio *aio;
    struct linux_layout layout;
    struct linux_origin *origins;
    struct linux_memory_use use;
    struct linux_process_sites *sites; /* NULL until it has a site: see holds.h. */
};

/* An interval timer, POSIX timer or timerfd. It is in the kernel's list while it is set. */
struct linux_timer {
    struct linux_timer *next;
    uint64_t deadline_ns; /* Monotonic, or the process's processor time; 0 if not set. */
    uint64_t interval_ns;
    uint64_t expired_count;
    bool is_wall;
    bool is_cancelable; /* TFD_TIMER_CANCEL_ON_SET */
    bool is_canceled;
    struct linux_file *file;       /* To notify, or else */
    struct linux_process *process; /* to send this signal to, or to one of its threads. */
    int signal;
    int tid;
    struct linux_signal_origin origin;
    int clock_id;
};

/* Addresses in the stack that a program started with. */
struct linux_startup {
    uint64_t stack;
    uint64_t vector; /* The auxiliary vector. */
    uint64_t vector_end;
    uint64_t arguments; /* The strings. */
    uint64_t environment;
    uint64_t end;
};

/* Inherited, and without effect: see settings.c. */
struct linux_settings {
    int nice;
    int policy;
    uint32_t timer_slack_ns;
    bool is_undumpable;
    bool keeps_capabilities;
    bool has_no_new_privileges;
    bool has_filter; /* Of seccomp. */
    bool has_no_huge_pages;
};

enum { LINUX_REAL, LINUX_EFFECTIVE, LINUX_SAVED, LINUX_ID_COUNT };

struct linux_credentials {
    uint32_t users[LINUX_ID_COUNT];
    uint32_t groups[LINUX_ID_COUNT];
    uint32_t extra_groups[32];
    uint32_t extra_group_count;
    bool is_privileged; /* It has the capabilities of root in a container. */
};

struct linux_node;
struct linux_process;

/* credentials.c */
void linux_credentials_init(struct linux_process *process);
void linux_credentials_exec(struct linux_process *process, const struct linux_node *program);
/* Those of a spawned process if there is no such process. */
struct linux_credentials linux_credentials_of(struct linux_kernel *kernel, int pid);
bool linux_credentials_may_chown(const struct linux_credentials *own, const struct sim_disk_attributes *file,
                                 uint32_t user, uint32_t group);

/* Refused programs that a shell has tried, or that its children have failed on. Bits, by the slot of the request. */
struct linux_refusals {
    uint64_t failed;
    uint64_t silenced; /* Their errors went to /dev/null. */
};

struct linux_process {
    struct linux_kernel *kernel;
    struct linux_process *next;
    struct linux_process *parent; /* NULL if spawned, orphaned or reaped. */
    int pid;
    int spawned_pid; /* Its own, or that of the spawned process that it descends from. */
    int group;
    int session;
    bool is_spawned; /* Its exit is still to be reported to the host. */
    bool is_borrowing;
    bool is_stopped; /* Its threads keep their states, but none is chosen. */
    int stop_signal; /* 0 unless a signal has stopped it. The host's pause is none, and no parent hears of it. */
    bool
        has_job_change; /* A signal has stopped or continued it, and its parent has not waited for that yet. */
    bool has_ended;
    int status; /* As wait4 reports it. */
    uint64_t cpu_ns;
    uint64_t start_ns; /* Monotonic. */
    int parent_tid;
    int death_signal; /* Sent when that thread ends. */
    bool is_subreaper;
    bool has_sent; /* To another machine, over TCP. */
    struct linux_settings settings;
    struct linux_credentials credentials;
    struct linux_startup startup;
    struct linux_refusals refusals;
    bool has_go_monitor;
    uint64_t go_futex_site;       /* Where Go's runtime calls futex. */
    uint32_t monitor_sleep_count; /* Of Go's monitor, since another thread last made a call. */

    struct linux_memory *memory;
    char *program;
    struct linux_file *directory;
    uint32_t umask;
    struct linux_descriptor *descriptors;
    uint32_t descriptor_capacity;
    struct rlimit limits[RLIM_NLIMITS];

    struct linux_timer alarm;
    struct linux_timer timers[LINUX_TIMER_COUNT_MAX]; /* Free while `process` is NULL. */
    struct linux_action actions[LINUX_SIGNAL_COUNT];
    struct linux_pending pending;
};

/* The rate of a machine's calls, in windows of true time; see scheduler.c. */
struct linux_load {
    uint64_t window;
    uint64_t call_count;   /* When that one began. */
    uint32_t busy_windows; /* In a row, before it. */
    bool is_high;
};

struct linux_scheduler {
    struct sim_random random;
    struct linux_thread *threads; /* In order of creation. */
    uint32_t thread_count;
    struct linux_thread *current;
    uint64_t slice_calls;   /* Left to the current thread. */
    uint64_t busy_until_ns; /* True time. */
    uint64_t burst_start_ns;
    uint64_t owed_ns; /* The machine stays busy for so long after this burst. */
    struct linux_pacing pacing;
    struct linux_load load;
    uint64_t busy_calls; /* Since all threads last waited. */
    uint64_t call_cost_ns;
    uint64_t busy_cost_ns; /* Added to it during this slice. */
    bool is_delay_due;     /* For the current thread. */
    uint32_t delay_ppm;
    uint64_t delay_max_ns;
    uint64_t last_ticket;
    uint64_t input_count; /* Grows with whatever a polling thread may be looking for. */
    bool is_interrupted;  /* A watched function's callback has asked to end the burst. */
};

struct linux_hints {
    int pid;
    uint64_t stale[LINUX_HINT_COUNT / 64];
    struct linux_file *files[LINUX_HINT_COUNT];
    struct sim_random entropy;        /* The kernel's, when it would next yield */
    uint64_t draws[LINUX_DRAW_COUNT]; /* these. */
};

static inline struct linux_tracee *linux_tracee_of(const struct linux_thread *thread)
{
    return thread->process->memory->tracee;
}

/* --- ../dispatch.c; both return true if the hook asks to stop --- */

bool linux_call_enter(struct linux_thread *thread);
bool linux_call_continue(struct linux_thread *thread);
/* The machine pauses: a blocked call that a stop signal would interrupt is to fail with EINTR. */
void linux_call_stop(struct linux_thread *thread);

/* --- scheduler.c --- */

bool linux_scheduler_run(struct linux_kernel *kernel);
/* The true time of the next burst. */
uint64_t linux_scheduler_next(struct linux_kernel *kernel);
/* Returns `on_timeout` if the deadline has passed, `on_signal` if a signal is deliverable, and
 * otherwise LINUX_BLOCKED. */
int64_t linux_block(struct linux_thread *thread, enum linux_state state, int64_t on_timeout,
                    int64_t on_signal);
/* Lets a blocked call try again. Needless wake-ups are harmless. */
void linux_wake(struct linux_thread *thread);
/* Wakes the threads that wait for `file`, which may be NULL, or for anything. */
void linux_wake_waiters(struct linux_kernel *kernel, const struct linux_file *file);
void linux_deschedule(struct linux_thread *thread, uint64_t duration_ns);

/* --- busy.c, backtrace.c --- */

/* Call before a thread runs. Returns false after abandoning the run. */
bool linux_busy_prepare(struct linux_thread *thread);
/* It has made a system call, or ended. */
void linux_busy_reset(struct linux_thread *thread);
/* For LINUX_STOP_SPIN, LINUX_STOP_MARK and LINUX_STOP_ENDLESS. */
void linux_busy_spins(struct linux_thread *thread);
void linux_busy_passes(struct linux_thread *thread);
void linux_busy_is_endless(struct linux_thread *thread);
/* Abandons the run, and returns true, if its budget of CPU time is spent and this machine is the busiest. */
bool linux_busy_exceeds_budget(struct linux_thread *thread);

/* --- pacing.c --- */

void linux_pacing_begin_burst(struct linux_kernel *kernel);
/* May a call be followed by a pause? Then no thread may run ahead. */
bool linux_pacing_is_on(const struct linux_kernel *kernel);
/* The thread has reached a system call. This may abandon the run. */
void linux_pacing_see_call(struct linux_thread *thread);
/* Call it before the thread's own code continues. Returns true if it has descheduled the thread. */
bool linux_pacing_maybe_pause(struct linux_thread *thread);

/* "inner < outer < …" */
void linux_backtrace(const struct linux_thread *thread, char *text, size_t capacity);
/* The thread is about to die of a signal that it caused: tells the host where. */
void linux_backtrace_fatal(const struct linux_thread *thread, int signal);
/* The address to blame for the fault that the thread has just caused. A handler may later run on another stack. */
uint64_t linux_backtrace_fault(const struct linux_thread *thread);

/* --- polling.c --- */

/* Call when a system call has its result. The thread may be descheduled afterwards. */
void linux_polling_note_result(struct linux_thread *thread, int64_t result);
/* If so, no call may be predicted. */
bool linux_polling_may_sleep_soon(const struct linux_thread *thread);
/* Something that the thread polls may have changed. */
void linux_polling_note_input(struct linux_thread *thread);

/* --- memory_limit.c --- */

uint64_t linux_memory_limit(const struct linux_kernel *kernel);
/* Call before a thread runs. Returns true if its process is due for an examination at the next stop; no call may
 * then be predicted. */
bool linux_memory_limit_prepare(struct linux_thread *thread);
/* Call at that stop. Returns true after killing the process or abandoning the run. */
bool linux_memory_limit_enforce(struct linux_thread *thread, bool is_due, bool was_cut);

/* --- go_monitor.c --- */

/* Call when any thread begins a sleep, or a system call. */
void linux_go_monitor_note_sleep(struct linux_thread *thread, uint64_t duration_ns);
void linux_go_monitor_note_call(struct linux_thread *thread);
bool linux_go_monitor_naps(const struct linux_thread *monitor);
/* How long after its deadline the monitor's current wait ends, as things stand. */
uint64_t linux_go_monitor_slack(const struct linux_thread *thread);
/* Is the current call that of Go's network poller? */
bool linux_go_is_polling(const struct linux_thread *thread);
/* Has no thread but the monitor made a call for a few milliseconds? */
bool linux_go_is_quiet(const struct linux_process *process);

/* go_parking.c: to its runtime, the thread of a parked goroutine is in a blocking call. So it takes signals. */
static inline bool linux_sleeps_for_goroutine(const struct linux_thread *thread)
{
    return thread->state == LINUX_DESCHEDULED && thread->has_parked_goroutine;
}
void linux_go_wake_parked(struct linux_thread *thread);
/* The timeout to use in place of the one that any thread has passed to epoll. */
int linux_go_poll_timeout_ms(const struct linux_thread *thread, int timeout_ms);

/* --- instructions.c --- */

/* Call when a host file has been mapped as code. */
void linux_instructions_hide(struct linux_thread *thread, const char *path, struct linux_span span);
/* Returns false if the fault is the program's own. */
bool linux_instructions_emulate(struct linux_thread *thread, const siginfo_t *fault);

/* --- origin.c --- */

/* Call when a thread is about to run a new program. Both lists end with NULL. */
void linux_startup_note(struct linux_thread *thread, char *const *arguments, char *const *environment);
/* The range must have no origin yet. */
void linux_origin_add(struct linux_origin **link, struct linux_span span, uint64_t offset, const char *path);
void linux_origin_remove(struct linux_origin **link, uint64_t start, uint64_t end);
void linux_origin_copy(struct linux_origin **link, const struct linux_origin *from);
/* The lowest that ends above the address, or NULL. */
const struct linux_origin *linux_origin_from(const struct linux_origin *list, uint64_t address);

/* --- functions.c --- */

/* Call when a program has been loaded. */
void linux_functions_arm(struct linux_kernel *kernel, struct linux_tracee *tracee, const char *host_path,
                         uint64_t bias);
/* Returns false unless the thread has entered a watched function. */
bool linux_functions_take_fault(struct linux_thread *thread, const siginfo_t *fault);
void linux_functions_free(struct linux_kernel *kernel);

/* --- environment.c --- */

enum { LINUX_PIN_COUNT = 5 };

/* Adds to the owned strings of `list`, which has room for LINUX_PIN_COUNT more and a final NULL. */
void linux_environment_pin(char **list, uint32_t *count, const char *program, bool checks_leaks);

/* --- hints.c --- */

/* The descriptor has been opened. */
void linux_hints_add(struct linux_process *process, uint32_t fd);
void linux_hints_note_call(struct linux_thread *thread);
void linux_hints_outdate(struct linux_file *file);
/* A descriptor of the file closes. */
void linux_hints_forget(struct linux_file *file);
void linux_hints_publish(struct linux_thread *thread);

/* --- clock.c, timer.c, futex.c --- */

bool linux_is_cpu_clock(int id);
void linux_clock_update(struct linux_kernel *kernel);
uint64_t linux_clock_true_time(struct linux_kernel *kernel, uint64_t deadline_ns);
int64_t linux_clock_wall(const struct linux_kernel *kernel);
uint64_t linux_clock_from_wall(const struct linux_kernel *kernel, uint64_t wall_ns);
/* `unit_ns` is 1 for a timespec and 1000 for a timeval. These return 0 or -errno. */
int linux_time_in(struct linux_thread *thread, uint64_t address, uint64_t unit_ns, uint64_t *ns);
int linux_time_out(struct linux_thread *thread, uint64_t address, uint64_t unit_ns, uint64_t ns);
/* These set the call's deadline, except on a retry or for a null or negative timeout. */
int linux_timeout_after(struct linux_thread *thread, uint64_t address, uint64_t unit_ns);
int linux_timeout_at(struct linux_thread *thread, uint64_t address, bool is_wall);
void linux_timeout_ms(struct linux_thread *thread, int ms);
uint64_t linux_timeout_left(const struct linux_thread *thread);
void linux_timer_set(struct linux_kernel *kernel, struct linux_timer *timer, uint64_t deadline_ns);
void linux_timers_fire(struct linux_kernel *kernel);
int linux_futex_wake(struct linux_thread *thread, uint64_t address, int count, uint32_t bits);

/* --- process.c --- */

/* A process with one thread and no memory yet. `parent` may be NULL. */
struct linux_thread *linux_process_new(struct linux_kernel *kernel, struct linux_process *parent);
struct linux_process *linux_process_find(struct linux_kernel *kernel, int pid);
struct linux_thread *linux_thread_find(struct linux_kernel *kernel, int tid);
/* Ends all threads but `survivor`, which may be NULL, and gives up the address space. */
void linux_process_vacate(struct linux_process *process, struct linux_thread *survivor);
/* Ended threads and processes stay allocated until linux_process_collect. */
void linux_process_end(struct linux_process *process, int status);
/* `signal` is 0 for the host's pause. */
void linux_process_stop(struct linux_process *process, int signal);
void linux_process_continue(struct linux_process *process);
/* Abandons the run because the tracee is gone. */
void linux_process_lost(struct linux_process *process);
/* `selector` is the first argument of kill or wait4. */
bool linux_process_matches(const struct linux_process *process, const struct linux_process *caller,
                           int selector);
bool linux_process_has_exits(const struct linux_kernel *kernel);
void linux_process_collect(struct linux_kernel *kernel);
void linux_process_kill_all(struct linux_kernel *kernel);

/* --- signal.c, signal_frame.c --- */

static inline uint64_t linux_signal_bit(int signal)
{
    return UINT64_C(1) << (signal - 1);
}

void linux_signal_set_mask(struct linux_thread *thread, uint64_t mask);
/* `thread` is NULL for a signal to the whole process. */
void linux_signal_send(struct linux_process *process, struct linux_thread *thread, int signal,
                       struct linux_signal_origin origin);
bool linux_signal_is_deliverable(const struct linux_thread *thread);
void linux_signal_describe(siginfo_t *info, int signal, struct linux_signal_origin origin);
/* Dequeues the lowest pending signal of `set`; false if there is none. */
bool linux_signal_take(struct linux_thread *thread, uint64_t set, siginfo_t *info);
/* Enters the handlers of all deliverable signals, or ends the process. */
void linux_signal_deliver(struct linux_thread *thread, bool may_restart);
void linux_signal_fault(struct linux_thread *thread, const siginfo_t *fault);
/* Replaces the mask for the rest of the call, unless `address` is null. Returns 0 or -errno. */
int linux_signal_mask_call(struct linux_thread *thread, uint64_t address);
bool linux_signal_push_frame(struct linux_thread *thread, const struct linux_action *action,
                             const siginfo_t *info);

/* --- copy.c, memory.c --- */

/* Copies from and to the program, and digests the bytes. These return 0 or -errno. */
int linux_copy_in(struct linux_thread *thread, uint64_t address, void *bytes, size_t size);
int linux_copy_out(struct linux_thread *thread, uint64_t address, const void *bytes, size_t size);
/* Copies in without digesting, for structs with padding or fields that callers leave unset. */
int linux_copy_struct(struct linux_thread *thread, uint64_t address, void *bytes, size_t size);
/* A null address is no error. */
int linux_copy_out_optional(struct linux_thread *thread, uint64_t address, const void *bytes, size_t size);
int linux_copy_string(struct linux_thread *thread, uint64_t address, char *text, size_t capacity);
/* Returns `size` or -errno. */
int64_t linux_return_bytes(struct linux_thread *thread, uint64_t address, const void *bytes, size_t size);
/* Takes the tracee, and copies the mappings of `parent`, which may be NULL. */
struct linux_memory *linux_memory_new(struct linux_tracee *tracee, const struct linux_memory *parent);
/* Maps a simulated file from its start. Returns the address or -errno. */
int64_t linux_memory_attach(struct linux_thread *thread, struct linux_handle *handle, struct linux_span span,
                            int protection, int flags);
/* If the file is mapped at the start of the range, unmaps it from the range and returns true. */
bool linux_memory_detach(struct linux_thread *thread, const struct linux_handle *handle,
                         struct linux_span span);
void linux_memory_drop(struct linux_memory *memory);
/* mmap on the host, at an address that the layout chooses. Returns it or -errno. */
int64_t linux_memory_map(struct linux_memory *memory, const uint64_t arguments[6]);
/* Returns 0 or -errno. */
int64_t linux_memory_unmap(struct linux_memory *memory, uint64_t address, uint64_t size);
void linux_memory_path(const struct linux_memory *memory, uint64_t address, char path[PATH_MAX]);

/* --- script_commands.c --- */

/* The process was refused the program of this slot of the kernel's unsupported requests. */
void linux_refusal_note(struct linux_process *process, uint32_t slot);
void linux_refusal_reap(struct linux_process *parent, const struct linux_process *child);
/* The process forks, runs another program, or exits with 0. */
void linux_refusal_go_on(struct linux_process *process);

#endif
