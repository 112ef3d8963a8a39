/* A simulated Linux kernel: it runs unmodified x86-64 programs on one simulated machine.
 *
 * The kernel is event-driven, like sim_disk. Any function here may request an event through
 * `arm`; when the event comes, the host calls linux_kernel_run. True time stands still during a
 * run: threads execute a burst of about 50 us of simulated processor time, and the next burst
 * starts that much later. Early and repeated runs are harmless.
 *
 * Addresses and ports are in host byte order. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_LINUX_H
#define SIM_SERVERS_LINUX_LINUX_H

#include "sim/base/preemption.h"
#include "sim/world/disk/disk.h"

/* Where programs see the machine's sim_disk: "/data/a/b" is the disk's "a/b". Every other path is
 * on a private volume without faults or latency, which survives power loss and wipes. */
#define LINUX_DISK_PATH "/data"
#define LINUX_REPORT_PATH "/dev/report"

/* The address in /etc/resolv.conf, 10.0.255.53, and the usual time for an answer from there. */
enum { LINUX_NAME_SERVER = 0x0a00ff35, LINUX_NAME_SERVER_LATENCY_NS = 200000 };

enum { LINUX_REPORT_STREAM = 3 };

struct linux_kernel;
struct linux_connection;

/* A cause and, where there is one, a remedy. */
struct linux_error {
    char text[512];
};

/* --- preflight --- */

/* Whether this build can run programs on any host. */
bool linux_check_architecture(struct linux_error *error);
/* Can this host supervise programs? Starts one short-lived process. Create no kernel if
 * it cannot. */
bool linux_check_host(struct linux_error *error);
/* Differs between hosts on which programs may see different processors. */
uint64_t linux_processor_hash(void);
/* Is this host file an executable x86-64 ELF program? */
bool linux_check_program(const char *host_path, struct linux_error *error);

/* --- what a kernel asks of its host --- */

struct linux_call {
    const char *name; /* "fdatasync" */
    const char *path; /* Absolute path of the file that it acts on (a rename's source), or "". */
    int pid;
    int tid;
    bool is_after;
    int64_t result; /* If is_after; an error is -errno. */
};

enum linux_tap_kind {
    LINUX_TAP_SENT,      /* This machine's end wrote the bytes. */
    LINUX_TAP_DELIVERED, /* They arrived here in order; the process may not have read them yet. */
    LINUX_TAP_CLOSED,    /* This end is gone, by power-off too. Its last event. */
    LINUX_TAP_DIALED,    /* Only tap_state gets these three. This end has sent its first SYN. */
    LINUX_TAP_ESTABLISHED,
    LINUX_TAP_RELEASED /* The process has closed this end, which may still send what it holds. */
};

struct linux_tap {
    enum linux_tap_kind kind;
    uint64_t connection; /* Equal at both ends, unique in the simulation. */
    bool is_initiator;   /* This end connected; the other accepted. */
    uint16_t port;
    uint16_t peer_port;
    uint32_t peer_address; /* For IPv6, its last 32 bits, which are the machine's IPv4 address. */
    struct base_bytes bytes;
    int pid; /* With LINUX_TAP_SENT: the spawned process that wrote, or whose descendant did; 0 for the simulator. */
    bool is_orphaned; /* The process has closed this end, so what arrives is discarded. */
};

enum linux_route {
    LINUX_ROUTE_OPEN,
    LINUX_ROUTE_CUT,   /* Packets are dropped: by a filter that lets ARP pass, or by a broken link. */
    LINUX_ROUTE_ABSENT /* No machine with power has the address. */
};

/* The end of a descendant of a spawned process. */
struct linux_child_exit {
    int pid;
    int spawned_pid;
    const char *program;
    int status;
    int signal; /* 0 if it exited. */
};

/* A program that a process is about to run. Both lists end with NULL. */
struct linux_execution {
    int pid;
    int spawned_pid;
    const char *program;   /* Without links. For a script it is the interpreter. */
    const char *host_path; /* Of that file. */
    const char *directory;
    const char *const *arguments;
    const char *const *environment;
    uint64_t *delay_ns; /* Unless NULL, the host may set how long the program waits before it starts. */
};

enum linux_name_outcome { LINUX_NAME_UNKNOWN, LINUX_NAME_FOUND, LINUX_NAME_FAILS, LINUX_NAME_SILENT };

enum { LINUX_FURTHER_ADDRESSES_MAX = 24 }; /* A reply has 512 bytes. */

/* A question to the name server has a name or an address, or neither if no machine can be meant. The answer
 * has both if it is LINUX_NAME_FOUND. */
struct linux_lookup {
    char name[256];
    bool wants_srv;
    uint32_t address;
    uint32_t further_addresses[LINUX_FURTHER_ADDRESSES_MAX]; /* Of a name that machines share. */
    uint32_t further_count;
    enum linux_name_outcome outcome;
    uint64_t delay_ns;
    uint32_t srv_count; /* A name with SRV records has no address. The two lists are borrowed. */
    const char *const *srv_hosts;
    const uint16_t *srv_ports;
    const char *const *further_names; /* Of an address that has several; borrowed. */
    uint32_t further_name_count;
};

struct linux_destination {
    uint32_t address;
    uint16_t port;
};

/* Callbacks must not call the kernel, except where noted. Those from `output` on may be NULL. */
struct linux_host {
    void *context;
    uint64_t (*now)(void *context);       /* True time. */
    uint64_t (*monotonic)(void *context); /* The machine's clock now. */
    int64_t (*wall)(void *context);       /* Nanoseconds since 1970, now. */
    /* The first true time at which the monotonic clock shows `monotonic_ns`, a future value. */
    uint64_t (*true_time)(void *context, uint64_t monotonic_ns);
    /* Call linux_kernel_run at this true time, now or later. It supersedes earlier requests. */
    void (*arm)(void *context, uint64_t time_ns);
    /* Copy the packet and pass it to linux_kernel_receive of the machine at `address` later.
     * Packets may be dropped, duplicated and reordered, but not altered. 255.255.255.255 is every other machine. */
    void (*transmit)(void *context, uint32_t address, struct base_bytes packet);
    /* A line without its newline, on stream 1 or 2. Descendants use the spawned process's pid. */
    void (*output)(void *context, int pid, int stream, struct base_bytes line);
    /* A spawned process exited with `status`, or by `signal` if that is not 0. Not reported for
     * kill_all and power_off. Called at the end of a run; may call anything but run and free. */
    void (*exited)(void *context, int pid, int status, int signal);
    /* Before and after each hooked system call: see linux_kernel_hook_calls. Returning true ends
     * the run at once, before the thread proceeds. */
    bool (*call)(void *context, const struct linux_call *call);
    void (*tap)(void *context, const struct linux_tap *tap); /* TCP streams. */
    /* A UDP datagram that is sent, or that a socket accepts. `connection` is the time of its sending. Optional. */
    void (*tap_datagram)(void *context, const struct linux_tap *tap);
    void (*random)(void *context, struct base_bytes bytes); /* What getrandom returns. */
    /* The run cannot be judged. Called once; no thread of this machine runs afterwards. */
    void (*abandon)(void *context, const char *reason);
    /* Would an ARP request for the address be answered now? */
    enum linux_route (*route)(void *context, uint32_t address);
    void (*resolve)(void *context, struct linux_lookup *lookup);
    /* If a socket connects or sends to a virtual address, sets `real` and returns true. Before, `real` has that socket's
     * earlier choice, or zeros. */
    bool (*redirect)(void *context, struct linux_destination wanted, bool is_udp,
                     struct linux_destination *real);
    /* A process is about to get SIGKILL because it uses more than the machine's memory. */
    void (*out_of_memory)(void *context, int pid, const char *program, uint64_t limit_bytes);
    /* A process is about to die of a signal that it caused at this place, outside the C library:
     * "serve (kv+0x1a2b)". May be NULL. */
    void (*fatal)(void *context, int pid, const char *place);
    /* Unless the child has exited with status 0. */
    void (*child_exited)(void *context, const struct linux_child_exit *child);
    void (*executed)(void *context, const struct linux_execution *execution); /* May inspect files. */
    /* A power loss took back unsynced bytes of a container's volume or own files. May be NULL. */
    void (*lost)(void *context, const char *path, uint64_t offset, uint64_t size_bytes);
    /* The address in a Go program's file after that function's stack check, or 0. `name` is static. May be NULL. */
    uint64_t (*find_go_function)(void *context, const char *host_path, const char *name);
    /* What a process has written to stream 1 or 2, before it is split into lines. May be NULL. */
    void (*wrote)(void *context, int stream, struct base_bytes bytes);
    void (*tap_state)(void *context,
                      const struct linux_tap *tap); /* The state of emulated TCP streams. May be NULL. */
    /* Before `output`: which process is writing, the spawned one or a descendant. May be NULL. */
    void (*note_writer)(void *context, int spawned_pid, int pid);
};

struct linux_options {
    uint64_t seed;
    uint32_t machine; /* Unique in the simulation. */
    uint32_t incarnation;
    uint32_t address;
    const char *host_name;
    /* Borrowed, or NULL. It must be empty or hold a kernel's files, and the kernel must be freed
     * before it is reset. The kernel calls sim_disk_settle; see linux_kernel_disk_done. */
    struct sim_disk *disk;
    /* Borrowed, and shared by all machines of a run; or NULL. If a kernel that abandons the run has set
     * `must_repeat`, the run gets further when it is repeated. */
    struct sim_preemption *preemption;
    uint32_t cpu_count; /* What programs are told, at most 64; 0 means 1. */
    bool
        meters_yields; /* Go's calls of Gosched take time, so that a goroutine that polls lets other threads run. */
    bool is_ptrace_only; /* Use no fast path. Results and digests are the same. */
};

/* --- the machine --- */

/* Powered on. Both arguments are copied. Uses no host resources before the first spawn. */
struct linux_kernel *linux_kernel_new(const struct linux_host *host, const struct linux_options *options);
/* Ends all processes and frees all connections, without callbacks. */
void linux_kernel_free(struct linux_kernel *kernel);

/* Fires due timers and runs one burst. Returns true if the `call` hook ended it. */
bool linux_kernel_run(struct linux_kernel *kernel);
void linux_kernel_receive(struct linux_kernel *kernel, struct base_bytes packet);
/* Pass on every result of sim_disk_take. Only syncs block a thread; other tokens are 0. */
void linux_kernel_disk_done(struct linux_kernel *kernel, uint64_t token, enum disk_status status);
/* Call after sim_disk_rot, so that mapped files show the damage. */
void linux_kernel_disk_changed(struct linux_kernel *kernel);
/* Call after a change of drift, a freeze or a jump. */
void linux_kernel_clock_changed(struct linux_kernel *kernel);

/* SIGKILL for every process: sockets close or reset, the page cache stays, a pause ends. No file
 * is open afterwards, so sim_disk_crash, and then wipe or restore, may follow. */
void linux_kernel_kill_all(struct linux_kernel *kernel);
/* The same without a packet; call it before sim_disk_power_loss. Packets are ignored until
 * power_on. The simulator's connections on this machine report ECONNABORTED. */
void linux_kernel_power_off(struct linux_kernel *kernel);
/* Also allowed while on: it then only starts the random streams of `incarnation`. */
void linux_kernel_power_on(struct linux_kernel *kernel, uint32_t incarnation);
/* While paused no thread runs; TCP and the disk continue. As after SIGSTOP, some calls then fail with EINTR. */
void linux_kernel_pause(struct linux_kernel *kernel, bool is_paused);
/* Simulated processor time per system call; 0 restores the default of 1 us. */
void linux_kernel_set_call_cost(struct linux_kernel *kernel, uint64_t cost_ns);
/* With this probability a thread that is due to run first waits for up to `max_ns`. */
void linux_kernel_set_thread_delays(struct linux_kernel *kernel, uint32_t ppm, uint64_t max_ns);
/* Choices among what Linux may do. They start as zeros. */
struct linux_behaviour {
    uint32_t split_ppm;      /* How often the end of a TCP write to another machine is held back briefly. */
    uint32_t buffer_bytes;   /* Each buffer of a new TCP socket; 0 means the maximum, 1 MiB. */
    uint64_t memory_bytes;   /* The machine's memory, which also limits a process; 0 means 4 GiB. */
    bool has_ordered_names;  /* See sim_disk_set_ordered. */
    bool has_strict_names;   /* See sim/world/disk/strict.h. */
    bool has_linux_names;    /* With those; see sim_disk_limit_to_linux. */
    bool has_ordered_events; /* epoll reports in Linux's order, instead of the seed's. */
    /* How long computation takes, relative to the reference processor; 0: no time. See process/computation.h. */
    uint64_t work_thousandths;
};
void linux_kernel_behave(struct linux_kernel *kernel, const struct linux_behaviour *behaviour);
/* Switching the hook changes neither the schedule nor the digest. */
void linux_kernel_hook_calls(struct linux_kernel *kernel, bool is_on);
/* Switches it on for one more call. Hooked calls are slower, so this beats hooking them all. Without
 * `with_sockets`, the hook misses `read`, `write` and `sendto` on sockets, which then stay fast. */
void linux_kernel_hook_call(struct linux_kernel *kernel, const char *name, bool with_sockets);
/* Is this the name of an emulated system call? */
bool linux_is_call_name(const char *name);

/* --- files --- */

/* Shows a host file or directory, read-only, at the absolute `path`. Directories merge, and later
 * mounts win, so an unpacked package can be mounted at "/". Only programs under an executable
 * mount can be started. The host's library directories are always mounted, not executable. */
void linux_kernel_mount(struct linux_kernel *kernel, const char *path, const char *host_path,
                        bool is_executable);

/* Everything is borrowed for the life of the kernel. */
struct linux_image {
    const char *root;               /* A folder of the host. */
    const char *const *environment; /* Defaults for spawned programs, ended by NULL, */
    const char *directory;          /* as is this, which is created if necessary. May be NULL. */
};

/* Replaces all mounts, the host's libraries too, with an executable one at "/". Call it before the
 * first spawn. */
void linux_kernel_use_image(struct linux_kernel *kernel, const struct linux_image *image);
/* `watch` is called whenever the machine opens, reads or executes a regular file of the host. */
typedef void (*linux_file_watcher)(void *context, const char *path, const char *host_path);
void linux_kernel_watch_files(struct linux_kernel *kernel, linux_file_watcher watch, void *context);

/* These four bypass disk faults and latency, are durable at once, and work while the power is off.
 * They return 0 or an errno value. Missing parent directories are created. Use write_file for
 * /etc/hosts, which initially names only localhost and this machine. */
int linux_kernel_write_file(struct linux_kernel *kernel, const char *path, struct base_bytes bytes);
int linux_kernel_make_directory(struct linux_kernel *kernel, const char *path);
int linux_kernel_remove_tree(struct linux_kernel *kernel, const char *path);
/* Creates LINUX_REPORT_PATH. Programs may open, truncate and sync it like a log file, and each line
 * written to it reaches `output` as LINUX_REPORT_STREAM of pid 0. It is a terminal, so that C and Python
 * flush each line. */
void linux_kernel_add_report_file(struct linux_kernel *kernel);
void linux_kernel_link_report_file(struct linux_kernel *kernel, const char *path);
/* Installs a shared object at `path`, which is borrowed. It also stands in for every mounted file of its name. */
void linux_kernel_replace_library(struct linux_kernel *kernel, const char *path, struct base_bytes bytes);
/* A shared volume that a power loss has spared, because another machine had a file of it open; or NULL. */
const char *linux_kernel_spared_folder(const struct linux_kernel *kernel);
/* The caller frees `*bytes`, which has a terminator after `*size` bytes. */
int linux_kernel_read_file(struct linux_kernel *kernel, const char *path, uint8_t **bytes, size_t *size);

/* --- processes --- */

struct linux_command {
    const char *program;            /* Path on the simulated machine: an ELF file or a #! script. */
    const char *const *arguments;   /* From argv[0] on, ended by NULL. */
    const char *const *environment; /* Ended by NULL; may be NULL. */
    const char *directory;          /* NULL means the image's, or "/". */
    struct base_bytes input;        /* Standard input. */
};

/* Is this path on the machine a script, or an ELF program whose loader the machine has? */
bool linux_kernel_check_program(struct linux_kernel *kernel, const char *path, struct linux_error *error);
/* Returns the simulated pid, or 0 with `error` set. */
int linux_kernel_spawn(struct linux_kernel *kernel, const struct linux_command *command,
                       struct linux_error *error);
/* Called without bytes right after the spawn, it keeps the process's standard input open. Later calls add bytes to it, which
 * are dropped if nobody has it open any more. */
void linux_kernel_feed(struct linux_kernel *kernel, int pid, struct base_bytes bytes);
/* Returns false if there is no such process. */
bool linux_kernel_signal(struct linux_kernel *kernel, int pid, int signal);

/* --- connections of the simulator's own clients --- */

/* Called only at the end of linux_kernel_run. They may connect, send and close. */
struct linux_connection_events {
    void *context;
    void (*connected)(void *context);
    void (*data)(void *context, struct base_bytes bytes);
    /* `error` is 0 at the end of the stream, or ECONNREFUSED, ECONNRESET, ETIMEDOUT and so on.
     * The connection is freed when this returns. */
    void (*closed)(void *context, int error);
};

struct linux_connection *linux_connect(struct linux_kernel *kernel, uint32_t address, uint16_t port,
                                       const struct linux_connection_events *events);
/* The same for a Unix stream socket of this machine. A leading "@" makes the name abstract. */
struct linux_connection *linux_connect_unix(struct linux_kernel *kernel, const char *path,
                                            const struct linux_connection_events *events);
/* Queues any amount, also before `connected`. */
void linux_connection_send(struct linux_connection *connection, struct base_bytes bytes);
/* TCP_USER_TIMEOUT: the connection ends when data stays unacknowledged for this long. */
void linux_connection_set_timeout(struct linux_connection *connection, uint64_t timeout_ns);
/* No callback follows. An established connection still delivers what is queued. */
void linux_connection_close(struct linux_connection *connection);

/* --- functions; addresses are those in the program's file --- */

enum { LINUX_BREAKPOINT_COUNT_MAX = 64 };

struct linux_site {
    uint64_t address;
    uint32_t function;
    uint8_t original; /* Set by the kernel. */
};

struct linux_coverage {
    const struct linux_coverage *next; /* Of another program. */
    const char *host_path;
    struct linux_site *sites; /* Ascending. */
    uint32_t count;
    uint8_t *reached; /* By function; set when a process executes one of its sites. */
};

/* Applies to processes that start later, and changes neither schedule nor digest. The list is borrowed. */
void linux_kernel_cover(struct linux_kernel *kernel, const struct linux_coverage *coverage);

/* The code of a Go runtime that lets a held goroutine sleep, by its addresses in the file. All zero for other programs. */
struct linux_go_parking {
    uint64_t enter_address;    /* Announces a blocking system call, */
    uint64_t exit_address;     /* and its end. */
    uint64_t epilogue_address; /* Where runtime.asyncPreempt drops the registers that it has saved. */
    uint32_t saved_bytes;      /* The size of those. */
};

/* Its strings are borrowed. */
struct linux_function {
    const char *host_path;
    const char *name;
    uint64_t address;
    bool is_stack_check; /* `address` is that branch of a Go function. Only then does `hold_ns` count. */
    void *context;
    /* Returning true ends the run at once. May call linux_kernel_watch_function. */
    bool (*entered)(void *context, const char *name, uint64_t *hold_ns);
    struct linux_go_parking parking;
};

/* Applies to running processes too. Each entry takes as long as a system call. */
void linux_kernel_watch_function(struct linux_kernel *kernel, const struct linux_function *function);

/* --- observation --- */

/* Covers every system call so far: time, thread, place, result and data. */
uint64_t linux_kernel_digest(const struct linux_kernel *kernel);
/* The distinct unsupported requests so far, such as "shmget" or "fcntl 1024"; NULL after the
 * last. Probes that every runtime falls back from (rseq, clone3) are not listed. */
const char *linux_kernel_unsupported(const struct linux_kernel *kernel, uint32_t slot);
/* Describes a thread that has been looping without a system call for long; NULL if there is none. */
const char *linux_kernel_busy_thread(const struct linux_kernel *kernel);
/* The most time that one such thread has lost to its pauses; UINT64_MAX if it still loops without a system call. A thread
 * loses nothing while it only polls the clock, in a process that has sent nothing to another machine over TCP. */
uint64_t linux_kernel_lost_ns(const struct linux_kernel *kernel);
/* Until this true time, only a packet on an open TCP connection can wake a program. 0 if one listens or uses UDP. */
uint64_t linux_kernel_dormant_until(const struct linux_kernel *kernel);
bool linux_kernel_is_listening(const struct linux_kernel *kernel, uint16_t port);

/* A request that some real kernels or file systems refuse too, and for which most programs have a fallback. */
struct linux_refusal {
    const char *request; /* NULL in an unused slot. */
    int error;
};

enum { LINUX_REFUSAL_COUNT_MAX = 32 };

/* What the kernel has done otherwise than Linux usually does, without recording an unsupported request. */
struct linux_differences {
    struct linux_refusal refusals[LINUX_REFUSAL_COUNT_MAX];
    bool has_disabled_leak_check; /* In a program with AddressSanitizer or LeakSanitizer. */
    uint32_t simplifications;     /* Bits, by enum linux_simplification. */
};

/* NULL for a native kernel. */
const struct linux_differences *linux_kernel_differences(const struct linux_kernel *kernel);

struct linux_usage {
    uint64_t busy_ns; /* Simulated processor time. */
    uint64_t call_count;
    uint64_t spin_count;  /* Spin loops that the scheduler interrupted. */
    uint64_t stop_count;  /* Switches to the supervisor. Not deterministic. */
    uint64_t host_cpu_ns; /* Of all processes, running or ended. Not deterministic. */
};

struct linux_usage linux_kernel_usage(const struct linux_kernel *kernel);
/* The true time at which the processor ends its latest work; 0 for a native kernel. */
uint64_t linux_kernel_busy_until(const struct linux_kernel *kernel);

/* Both ports of a transmitted packet, which tell apart the connections between two machines. */
uint32_t linux_packet_flow(struct base_bytes packet);
/* Its size with real headers, before it is split into segments or fragments. */
uint64_t linux_packet_ip_bytes(struct base_bytes packet);

/* What a firewall sees of it. */
struct linux_packet_header {
    bool is_udp;
    bool may_open_flow; /* A datagram, or TCP from the end that has connected; not ICMP. */
    uint16_t source_port;
    uint16_t destination_port;
};

struct linux_packet_header linux_packet_header(struct base_bytes packet);

/* Forks this process with the programs of all its machines, while none of them runs. The original waits
 * until the copy has exited. Returns 0 in the copy, which must end with sim_children_exit; 1 in the
 * original; and -1 if no exact copy is possible now. */
int linux_checkpoint_fork(void);

#endif
