/* Logs the files that an adapter's process and its children open: see sim/base/used_files.h.
 *
 * A seccomp filter stops each such call until the parent has read its path (seccomp_unotify(2)). That works for any language
 * and for static programs, and costs other calls nothing. The parent must serve the filter whenever it waits for the child. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_GUEST_PROCESS_FILE_WATCH_H
#define SIM_WORLD_GUEST_PROCESS_FILE_WATCH_H

#include <stdbool.h>
#include <sys/syscall.h>

/* arm64 has only the calls that take a directory. */
#ifdef SYS_open
enum { GUEST_CALL_OPEN = SYS_open, GUEST_CALL_RENAME = SYS_rename };
#else
enum { GUEST_CALL_OPEN = -1, GUEST_CALL_RENAME = -1 };
#endif

bool guest_watch_is_wanted(void);
/* Watches no later process. The filter forbids gaining privileges, which some launchers of containers need. */
void guest_watch_give_up(void);

/* In the child, before exec: sends the filter's descriptor over the socket, unless the host refuses the filter. */
void guest_watch_install(int socket);
/* In the parent. Returns that descriptor, or -1. */
int guest_watch_receive(int socket);
/* Like poll for one file, but serves `watch` meanwhile. Each call that it serves renews the timeout.
 * Either descriptor may be -1. */
void guest_watch_poll(int watch, int file, short events, int timeout_ms);

#endif
