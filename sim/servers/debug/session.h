/* What the files of a gdb session share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_SESSION_H
#define SIM_SERVERS_DEBUG_SESSION_H

#include "sim/servers/debug/link.h"
#include "sim/servers/debug/machines.h"
#include "sim/servers/debug/position.h"

/* One debug register stays free for finding a position again. */
enum {
    DEBUG_BREAK_COUNT_MAX = 4096,
    DEBUG_WATCH_COUNT_MAX = LINUX_WATCH_COUNT_MAX - 1,
    DEBUG_GUESS_COUNT_MAX = 24
};

/* Why gdb gets control. */
struct debug_stop {
    enum {
        DEBUG_STOP_PLAIN, /* At a chosen moment, or where the run could not go on as asked. */
        DEBUG_STOP_STEP,
        DEBUG_STOP_BREAK,
        DEBUG_STOP_WATCH,
        DEBUG_STOP_SIGNAL,
        DEBUG_STOP_FIRST, /* The program's first instruction, */
        DEBUG_STOP_LAST,  /* and the end of the run. */
    } kind;
    int signal;
    struct linux_watchpoint watch;
};

/* What a copy does until gdb gets control again.
 *
 *   SURVEYS --end of the run--> FINDS_TIME or SEEKS --> gdb --continue, step--> RUNS --hit--> gdb
 *   gdb --reverse-continue--> SCANS --no hit--> SCANS, from the checkpoint before
 *                                   --> SEEKS its last hit --> gdb; for a watchpoint, one step back first
 *   gdb --reverse-stepi--> APPROACHES --> COUNTS --> SEEKS --> gdb
 *                      --at the start of a stretch--> FINDS_THREAD --> SEEKS that stretch's end --> APPROACHES */
enum debug_mode {
    DEBUG_RUNS,
    DEBUG_SURVEYS,
    DEBUG_FINDS_TIME,
    DEBUG_IS_DETACHED,
    /* These follow `target`. */
    DEBUG_SEEKS,
    DEBUG_SCANS,
    DEBUG_FINDS_THREAD,
    DEBUG_APPROACHES, /* Looks for a breakpoint that is hit shortly before it. */
    DEBUG_COUNTS      /* Steps from there, to learn the instruction before it. */
};

/* In shared memory. */
struct debug_session {
    struct debug_moment moment; /* What the command line asks for. */
    bool has_marks;             /* The run has found busy loops, and starts with these marks. */
    struct sim_marks marks;

    /* gdb sees the processes of one program on one machine, as threads of one. */
    char machine[DEBUG_NAME_BYTES];
    char program[LINUX_INSPECT_PATH_BYTES]; /* "" until a process is chosen. */
    int pid;                                /* The preferred one, or 0. */
    uint64_t breaks[DEBUG_BREAK_COUNT_MAX];
    uint32_t break_count;
    struct linux_watchpoint watches[DEBUG_WATCH_COUNT_MAX];
    uint32_t watch_count;
    uint64_t passed_signals; /* By Linux's numbers. */

    enum debug_mode mode;
    uint64_t generation;    /* Counts the rewinds. */
    int tid;                /* DEBUG_RUNS: to step, or 0. DEBUG_FINDS_THREAD: to find. */
    bool is_alone;          /* gdb expects no stop of another thread. */
    bool may_yield;         /* Such a step ends with SIGALRM when another thread is about to run. */
    uint64_t time_ns;       /* DEBUG_FINDS_TIME */
    bool chooses_process;   /* On arrival, by `pid`. */
    bool steps_back;        /* DEBUG_SEEKS: on arrival. */
    struct debug_stop stop; /* To report on arrival. */
    uint64_t guesses[DEBUG_GUESS_COUNT_MAX];
    uint32_t guess_count;
    uint64_t first_step; /* The earliest stretch that a scan has seen of the program; 0 if none. */
    uint32_t first_stretch;
    struct debug_position target;
    struct debug_position origin; /* DEBUG_FINDS_THREAD returns here if it finds nothing. */
};

/* Of this copy. */
struct debug_state {
    struct debug_session *session;
    struct sim_world *world;
    const struct script_outcome *outcome; /* Set at the end of the run. */
    struct debug_position here;           /* Its moves are right only while gdb has control, or runs. */
    struct linux_kernel *kernel;          /* In a traced stretch: where it runs, */
    struct linux_thread_view thread;      /* and who. */
    bool is_in_stretch;
};

extern struct debug_state debug_state;

/* --- session.c --- */

/* The debugged machine, or NULL if it does not exist yet. */
struct server_node *debug_node(void);
/* Lists the threads that gdb sees. The caller frees them. */
uint32_t debug_threads(struct linux_thread_view **threads);
/* That thread if gdb sees it, or else the stopped or preferred one. Returns false if there is none at all. */
bool debug_thread(int tid, struct linux_thread_view *thread);
/* Does gdb see the thread whose stretch this is? */
bool debug_is_shown_running(void);
/* Makes a process of the debugged machine the one that gdb sees. Returns false if there is none. */
bool debug_choose_process(int pid);

/* --- travel.c --- */

void debug_travel_before_step(void);
void debug_travel_at_end(void);
extern const struct linux_tracer debug_travel_tracer;
/* These set the mode. The run goes on when debug_serve returns. */
void debug_travel_forward(int stepped_tid, bool is_alone);
void debug_travel_to_time(uint64_t time_ns);
/* These end the copy. */
_Noreturn void debug_travel_back(void);
_Noreturn void debug_travel_step_back(int tid);

/* --- remote.c --- */

void debug_remote_init(void);
/* Reports the stop, and answers gdb until the run is to go on. */
void debug_serve(const struct debug_stop *stop);
void debug_report_exit(int status);

/* --- monitor.c --- */

/* Calls `depart` before it leaves the process or moment. Returns true if the run is to go on. */
bool debug_monitor(const char *line, int tid, void (*depart)(void));
/* Prints "m2:100 /opt/bin/etcd at 9.607899622s". */
void debug_print_place(FILE *out, int tid);

/* --- host_files.c --- */

void debug_files_init(void);
void debug_files_serve(const struct gdb_request *request);
/* The path under which gdb finds the program with its symbols. */
void debug_files_program_path(const char *program, char path[LINUX_INSPECT_PATH_BYTES]);

#endif
