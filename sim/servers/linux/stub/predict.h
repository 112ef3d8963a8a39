/* What the stub's files share. Each predict function returns the call's result and updates the hints, or returns
 * STUB_UNKNOWN and changes nothing. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_STUB_PREDICT_H
#define SIM_SERVERS_LINUX_STUB_PREDICT_H

#include "sim/servers/linux/stub/page.h"

#include <stddef.h>

#pragma GCC visibility push(hidden)

enum { STUB_UNKNOWN = -5000 };

/* Copies forwards, so `to` may overlap the start of `from`. */
static inline void stub_copy(void *to, const void *from, size_t size)
{
    __asm__ volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(size) : : "memory");
}

/* sockets.c. `hint` describes the call's first argument, which need not be a socket. */
int64_t stub_predict_socket(struct linux_page *page, const struct linux_record *record);
int64_t stub_predict_option(struct linux_page *page, const struct linux_hint *hint,
                            const struct linux_record *record);
int64_t stub_predict_connect(const struct linux_page *page, struct linux_hint *hint,
                             const struct linux_record *record);
int64_t stub_predict_accept(struct linux_page *page, struct linux_hint *hint,
                            const struct linux_record *record);
/* For write and sendto. */
int64_t stub_predict_send(struct linux_page *page, struct linux_hint *hint,
                          const struct linux_record *record);
/* For read and recvfrom. */
int64_t stub_predict_receive(struct linux_hint *hint, const struct linux_record *record);
int64_t stub_predict_close(struct linux_page *page, struct linux_hint *hint);

#pragma GCC visibility pop

#endif
