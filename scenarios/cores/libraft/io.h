/* The library's I/O backend: timers, messages and storage. SPDX-License-Identifier: Apache-2.0 */
#ifndef CORES_LIBRAFT_IO_H
#define CORES_LIBRAFT_IO_H

#include "node.h"

/* Fill node->io. */
void io_fill(struct node *node);

#endif
