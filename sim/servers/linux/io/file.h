/* Open files of every kind, descriptors, and the transfer of bytes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_IO_FILE_H
#define SIM_SERVERS_LINUX_IO_FILE_H

#include "sim/servers/linux/linux.h"

#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <sys/stat.h>

struct linux_address;
struct linux_ancillary;
struct linux_file;
struct linux_hint;
struct linux_process;
struct linux_thread;

enum {
    LINUX_DESCRIPTOR_COUNT_MAX = 65536,
    LINUX_PIPE_BYTES = 65536,
    LINUX_STREAM_BYTES = 1 << 20, /* The largest buffer of any pipe or socket. */
    LINUX_READABLE = POLLIN | POLLRDNORM,
    LINUX_WRITABLE = POLLOUT | POLLWRNORM,
    LINUX_ALL_EVENTS = 0xffff
};

/* One read or write, on the supervisor's copy of the bytes. */
struct linux_io {
    struct linux_thread *thread;
    uint8_t *bytes;
    size_t size;
    bool has_offset;
    uint64_t offset;
    int flags;                         /* MSG_PEEK and the like. */
    struct linux_address *address;     /* A datagram's destination or source, or NULL. */
    size_t lost_bytes;                 /* Of a datagram that did not fit. */
    struct linux_rights *rights;       /* Descriptors that travel with the bytes, or NULL. */
    struct linux_ancillary *ancillary; /* The other control messages, or NULL. */
    bool accepts_rights;
    bool appends; /* RWF_APPEND */
};

/* `read` and `write` never block; they return a count or -errno. Any function may be NULL. */
struct linux_file_type {
    uint32_t mode;
    int64_t (*read)(struct linux_file *file, struct linux_io *io);
    int64_t (*write)(struct linux_file *file, struct linux_io *io);
    uint32_t (*poll)(struct linux_file *file);    /* NULL: always ready, and refused by epoll. */
    size_t (*available)(struct linux_file *file); /* FIONREAD */
    void (*close)(struct linux_file *file);       /* Also frees it. NULL: free(). */
    void (*describe)(struct linux_file *file, struct linux_hint *hint); /* See process/hints.c. */
};

/* What stat says of the path by which a named pipe or a device was opened. All zero for any other file. */
struct linux_identity {
    uint64_t key; /* See linux_node_key. */
    uint32_t mode;
};

/* An open file description: the first member of each kind's own struct. */
struct linux_file {
    const struct linux_file_type *type;
    struct linux_kernel *kernel;
    uint32_t reference_count;
    uint32_t number; /* Its inode number, unless it has a path. */
    struct linux_identity identity;
    int flags;
    int owner; /* The process that gets SIGIO with O_ASYNC, or 0. */
    bool has_hint;
    uint32_t hint_fd;
    struct linux_interest *interests; /* Of the epoll instances that watch it. */
};

struct linux_descriptor {
    struct linux_file *file;
    bool closes_on_exec;
};

/* A range of a program's memory: struct iovec. */
struct linux_span {
    uint64_t address;
    uint64_t size;
};

/* --- descriptor.c --- */

/* Allocates `size` zeroed bytes that start with a file with one reference. */
void *linux_file_new(struct linux_kernel *kernel, const struct linux_file_type *type, size_t size, int flags);
/* Both accept NULL. */
struct linux_file *linux_file_keep(struct linux_file *file);
void linux_file_drop(struct linux_file *file);
uint32_t linux_file_poll(struct linux_file *file);
/* These events may have occurred. */
void linux_file_notify(struct linux_file *file, uint32_t events);
struct linux_file *linux_descriptor_file(const struct linux_process *process, int fd);
/* Takes the reference. Of `flags` only O_CLOEXEC counts. Returns the descriptor or -errno. */
int linux_descriptor_add(struct linux_process *process, struct linux_file *file, int flags);
/* Adds both, and stores their numbers at `address`. */
int linux_descriptor_add_pair(struct linux_thread *thread, struct linux_file *files[2], int flags,
                              uint64_t address);
void linux_descriptors_copy(struct linux_process *process, const struct linux_process *parent);
void linux_descriptors_close(struct linux_process *process, bool is_exec);

/* --- transfer.c: on thread->file, blocking if the file does --- */

int64_t linux_transfer(struct linux_thread *thread, bool writes, struct linux_span span, struct linux_io *io);
/* `vector` is the address and length of an array of spans. */
int64_t linux_transfer_vector(struct linux_thread *thread, bool writes, struct linux_span vector,
                              struct linux_io *io);
/* Waits for a change of the file, within a socket's timeout. Returns `otherwise` if it may not. */
int64_t linux_await_file(struct linux_thread *thread, bool writes, int64_t otherwise);

/* --- kinds of files --- */

void linux_epoll_notify(struct linux_file *file, uint32_t events);
/* The file number of an instance that watches the file as `fd`, or 0. */
uint32_t linux_epoll_watcher(const struct linux_file *file, int fd);
void linux_epoll_forget(struct linux_file *file);
/* The reading end of a pipe that holds these bytes and has no writer. */
struct linux_file *linux_pipe_of(struct linux_kernel *kernel, struct base_bytes bytes);
bool linux_is_report_file(const struct linux_file *file);
bool linux_is_zero_device(const struct linux_file *file); /* Accepts NULL. */
bool linux_is_null_device(const struct linux_file *file); /* Accepts NULL. */
/* Opens the named pipe with this linux_node_key. If that blocks, call linux_pipe_await on each retry. */
int64_t linux_pipe_open(struct linux_thread *thread, struct linux_identity identity, int flags);
int64_t linux_pipe_await(struct linux_thread *thread, int flags);
/* F_GETPIPE_SZ and F_SETPIPE_SZ. Returns the capacity or -errno. */
int linux_pipe_control(struct linux_file *file, int command, uint32_t size);
struct linux_file *linux_output_open(struct linux_kernel *kernel, int pid, int stream);
/* `name` is the part after "/dev/" or "/dev/fd/". NULL if there is no such device. */
struct linux_file *linux_device_open(struct linux_process *process, const char *name, int flags);
/* Adds 1 if the file is an eventfd. */
void linux_eventfd_signal(struct linux_file *file);
void linux_signalfd_notify(struct linux_process *process);

#endif
