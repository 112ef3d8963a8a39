/* Quotes bytes as call_text.c does in requests. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_TRACE_QUOTED_TEXT_H
#define SIM_TRACE_QUOTED_TEXT_H

#include "sim/trace/call_text.h"

/* The start of the bytes, in quotation marks and with escapes. */
void sim_quoted_text(struct base_bytes bytes, char out[SIM_CALL_TEXT]);

#endif
