/* The secrets of TLS connections, in the SSLKEYLOGFILE format that Wireshark reads. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TLS_KEY_LOG_H
#define SIM_SERVERS_SERVER_TLS_KEY_LOG_H

#include "core/base/bytes.h"

#include <stdio.h>

/* Applies to all later handshakes of this process. NULL ends it. */
void tls_key_log_use(FILE *file);
void tls_key_log_line(const char *line);
void tls_key_log_secret(const char *label, struct base_bytes client_random, struct base_bytes secret);

#endif
