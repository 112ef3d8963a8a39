/* Pseudo-terminals: /dev/ptmx, /dev/pts and /dev/tty. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_IO_TERMINAL_H
#define SIM_SERVERS_LINUX_IO_TERMINAL_H

#include "sim/servers/linux/io/file.h"

/* The mode of such a path, or 0 for any other. They are on no volume, so they do not shift the inode numbers of files. */
uint32_t linux_terminal_mode(const struct linux_kernel *kernel, const char *path);
/* For a device with such a mode. Returns the descriptor or -errno. */
int linux_terminal_open(struct linux_process *process, const char *path, int flags);
/* Is it either side of one? */
bool linux_is_terminal(const struct linux_file *file);
void linux_terminal_path(const struct linux_file *file, char path[PATH_MAX]);
/* ioctl on thread->file. */
int64_t linux_terminal_control(struct linux_thread *thread);
/* The process has ended. If it led a session, that loses its terminal. */
void linux_terminal_leave(struct linux_process *process);

#endif
