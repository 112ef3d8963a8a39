/* Client and operator requests. SPDX-License-Identifier: Apache-2.0 */
#ifndef CORES_LIBRAFT_REQUESTS_H
#define CORES_LIBRAFT_REQUESTS_H

#include <faultline/core.h>

/* Callbacks of struct fl_core; `context` is a struct node. */
void requests_propose(void *context, uint64_t number, struct fl_bytes command);
void requests_read(void *context, uint64_t number);
void requests_change(void *context, uint64_t number, uint64_t id, enum fl_role role);
void requests_transfer(void *context, uint64_t number, uint64_t to);

#endif
