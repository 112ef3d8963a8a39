/* Recognises the log lines that may say why a program ends. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_BASE_ERROR_LINE_H
#define SIM_BASE_ERROR_LINE_H

#include <stddef.h>
#include <stdint.h>

/* Servers log errors that they survive, so a line counts only this shortly before an exit. */
#define SIM_ERROR_RECENT_NS UINT64_C(5000000000)

enum sim_severity { SIM_LINE_PLAIN, SIM_LINE_FAILURE, SIM_LINE_ERROR, SIM_LINE_FATAL };

/* By its gravest word, such as "cannot", "error" or "fatal", in any case. */
enum sim_severity sim_line_severity(const uint8_t *line, size_t size);

#endif
