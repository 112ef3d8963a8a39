/* Recognises the log lines that may say why a program ends. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_ERROR_LINE_H
#define SIM_BASE_ERROR_LINE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* Servers log errors that they survive, so a line counts only this shortly before an exit. */
#define SIM_ERROR_RECENT_NS UINT64_C(5000000000)

enum sim_severity { SIM_LINE_PLAIN, SIM_LINE_FAILURE, SIM_LINE_ERROR, SIM_LINE_FATAL };

/* By its gravest word, such as "cannot", "error" or "fatal", in any case. */
enum sim_severity sim_line_severity(const uint8_t *line, size_t size);
/* Does the line have the prefix of a fatal message of glog, Abseil or klog, as in "F0101 00:00:06.141"? */
bool sim_line_has_fatal_prefix(const uint8_t *line, size_t size);
/* By that prefix, or by its gravest word. */
bool sim_line_is_fatal(const uint8_t *line, size_t size);

#endif
