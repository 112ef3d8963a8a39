/* How a spawned program and its descendants reach beyond themselves, other than through TCP. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_CONTACTS_H
#define SIM_SERVERS_LINUX_CONTACTS_H

#include "sim/servers/linux/linux.h"

enum linux_contact_kind {
    LINUX_CONTACT_FILE,    /* It wrote, created, renamed or removed `path`, or mapped it for writing. */
    LINUX_CONTACT_UNIX,    /* It connected or sent to a Unix socket of `peer_pid`. */
    LINUX_CONTACT_DATAGRAM /* It sent UDP to `address` and `port`. */
};

/* Both pids are those of spawned processes, and stand for their descendants too. 0 is unknown. */
struct linux_contact {
    enum linux_contact_kind kind;
    int pid;
    const char *path;
    int peer_pid;
    uint32_t address; /* As in struct linux_tap. */
    uint16_t port;
};

struct linux_contact_watcher {
    void *context;
    void (*contact)(void *context, const struct linux_contact *contact); /* NULL watches nothing. */
    int first_pid;    /* Programs that were spawned earlier are not watched, and stay fast. */
    bool wants_files; /* Finding their paths is slow. */
};

/* Changes neither the schedule nor the digest. */
void linux_kernel_watch_contacts(struct linux_kernel *kernel, const struct linux_contact_watcher *watcher);
/* The spawned program that listens on a TCP port, or has bound a UDP port. 0 if there is none, and -1 if the
 * process that made the socket is gone. */
int linux_kernel_listener(struct linux_kernel *kernel, uint16_t port, bool is_udp);

#endif
