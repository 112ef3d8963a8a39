/* Parses the response to one HTTP/1.1 request (RFC 9112). */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_APPS_HTTP_RESPONSE_H
#define SIM_SERVER_APPS_HTTP_RESPONSE_H

#include "core/base/bytes.h"

enum server_http_state { SERVER_HTTP_INCOMPLETE, SERVER_HTTP_COMPLETE, SERVER_HTTP_MALFORMED };

/* The caller initialises and releases the buffers. */
struct server_http_response {
    int status;
    struct base_buffer headers; /* "name: value\n" each, with names in lower case. */
    struct base_buffer body;
};

/* `bytes` is all that has arrived so far, and `has_ended` says that nothing more will. `out` is
 * meaningful only for a complete response. */
enum server_http_state server_http_parse(struct base_bytes bytes, bool has_ended, bool is_for_head,
                                         struct server_http_response *out);

#endif
