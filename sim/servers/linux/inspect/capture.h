/* Shows the kernels' packets to linux_capture. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_INSPECT_CAPTURE_H
#define SIM_SERVERS_LINUX_INSPECT_CAPTURE_H

#include "sim/servers/linux/kernel.h"

void linux_capture_note(const struct linux_kernel *kernel, const struct linux_packet *packet);

#endif
