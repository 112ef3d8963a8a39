/* Display text for client requests and responses. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_TRACE_CALL_TEXT_H
#define SIM_WORLD_TRACE_CALL_TEXT_H

#include "core/wire/wire.h"

enum { SIM_CALL_TEXT = 200, SIM_SPAN_TEXT = 32 };

/* `put "door" = "alice"`; long keys and values are truncated. */
void sim_call_text(const struct wire_request *request, char out[SIM_CALL_TEXT]);
/* `ok, revision 7, 12 ms`, `timeout, outcome unknown, 2 s` */
void sim_answer_text(const struct wire_request *request, const struct wire_response *response,
                     bool is_unknown, uint64_t took_ns, char out[SIM_CALL_TEXT]);
/* Puts "T12 " before the text of a general operation or of its outcome, as the checkers name it. */
void sim_call_name(const struct wire_request *request, uint64_t call, char text[SIM_CALL_TEXT]);
/* Format a duration with at least two significant digits: "0.8 ms". */
void sim_span_text(uint64_t span_ns, char out[SIM_SPAN_TEXT]);

/* Quotes bytes as call_text.c does in requests. */
/* The start of the bytes, in quotation marks and with escapes. */
void sim_quoted_text(struct base_bytes bytes, char out[SIM_CALL_TEXT]);

#endif
