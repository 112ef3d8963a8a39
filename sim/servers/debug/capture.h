/* replay --pcap: a run's packets as they are sent, and the keys of its TLS connections in FILE.keys. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_CAPTURE_H
#define SIM_SERVERS_DEBUG_CAPTURE_H

#include "sim/script/script.h"

/* Call right before the run. The path is borrowed. Returns NULL after printing an error. */
const struct script_observer *debug_capture_begin(const char *path);
/* Returns false if a file could not be written, which has been reported. */
bool debug_capture_end(void);

#endif
