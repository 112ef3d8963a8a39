/* The generated files of /proc and /sys, after proc(5). A file that a driver writes or mounts there
 * takes precedence. Quantities that the simulation does not model are plausible constants. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_PROC_PROC_H
#define SIM_SERVERS_LINUX_PROC_PROC_H

#include "sim/servers/linux/files/files.h"
#include "sim/servers/linux/io/queue.h"

/* Who a file describes, and where its text goes. */
struct linux_proc_request {
    struct linux_kernel *kernel;
    struct linux_process *process; /* NULL outside /proc/PID. */
    struct linux_thread *thread;   /* NULL for a zombie too. */
    struct linux_queue *text;
};

/* A file has a fixed text or a generator. Directories follow from the paths. */
struct linux_proc_file {
    const char *path;
    const char *text;
    void (*generate)(const struct linux_proc_request *request);
    uint32_t mode; /* 0: a read-only file. Writes to a writable one have no effect. */
};

/* Each ends with a null path. Those of a process are relative to its directory. */
extern const struct linux_proc_file linux_proc_machine_files[];
extern const struct linux_proc_file linux_proc_process_files[];

/* --- tree.c --- */

/* Is the path /proc or /sys, or below them? */
bool linux_proc_covers(const char *path);
/* Sets the mode of a node that neither the private volume nor a mount has. */
void linux_proc_lookup(struct linux_kernel *kernel, struct linux_node *node);
void linux_proc_list(struct linux_kernel *kernel, const char *path, void (*visit)(void *, const char *),
                     void *visitor);
/* Appends a file's text or a link's target. `reader` may be NULL. Returns 0 or -errno. */
int linux_proc_read(struct linux_kernel *kernel, const struct linux_process *reader, const char *path,
                    struct linux_queue *text);
/* Is the path /proc/PID/mem, or the same file of a thread? */
bool linux_proc_is_memory(const char *path);
/* Reads that file, whose offsets are addresses. Returns the count of bytes, or -errno. */
int64_t linux_proc_read_memory(struct linux_kernel *kernel, const char *path, uint64_t address, void *bytes,
                               size_t size);
/* The open file to which the link /proc/PID/fd/N leads; NULL for any other path. */
struct linux_file *linux_proc_descriptor(struct linux_kernel *kernel, const char *path);
/* Returns the length of the target, which is 0 if there is none. */
int64_t linux_proc_target(const struct linux_node *node, const struct linux_process *reader,
                          char target[PATH_MAX]);
void linux_proc_print(const struct linux_proc_request *request, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* --- missing.c --- */

/* A program asked for `path`, whose lookup ended at the missing `node`. Records an unsupported
 * request if Linux would have the file. */
void linux_proc_note_missing(const struct linux_node *node, const char *path);

/* --- maps.c, mounts.c, network.c --- */

void linux_proc_mounts(const struct linux_proc_request *request);
void linux_proc_mount_details(const struct linux_proc_request *request);
void linux_proc_maps(const struct linux_proc_request *request);
void linux_proc_smaps(const struct linux_proc_request *request);
void linux_proc_smaps_rollup(const struct linux_proc_request *request);
void linux_proc_tcp(const struct linux_proc_request *request);
void linux_proc_tcp6(const struct linux_proc_request *request);
void linux_proc_udp(const struct linux_proc_request *request);
void linux_proc_udp6(const struct linux_proc_request *request);
void linux_proc_unix(const struct linux_proc_request *request);
void linux_proc_ipv6_addresses(const struct linux_proc_request *request);
void linux_proc_routes(const struct linux_proc_request *request);

#endif
