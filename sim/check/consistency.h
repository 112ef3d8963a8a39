/* The consistency that a request asks for. etcd guarantees linearizability unless the client has waived it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_CONSISTENCY_H
#define SIM_CHECK_CONSISTENCY_H

#include "core/kv/types.h"

/* Whether it has at least one serializable read, and no other read or write. */
bool check_is_serializable(const struct kv_op *op);
/* Whether it is a transaction without reads and writes. */
bool check_only_compares(const struct kv_op *op);

#endif
