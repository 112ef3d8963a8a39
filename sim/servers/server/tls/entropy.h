/* Makes OpenSSL deterministic: it reads no configuration, and draws its random bytes from a seed. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TLS_ENTROPY_H
#define SIM_SERVERS_SERVER_TLS_ENTROPY_H

#include <stdint.h>

enum { TLS_SECRET_BYTES = 32 };

/* Call it before any other use of OpenSSL. Further calls do nothing. */
void tls_init(void);
/* Restarts OpenSSL's random stream. Call it before every step that may draw: OpenSSL also draws when
 * it sets something up for the first time, which must not make a process's first run differ. */
void tls_reseed(const uint64_t words[4]);
/* A hash of the words. */
void tls_derive(const uint64_t words[4], uint8_t out[TLS_SECRET_BYTES]);
/* For calls that fail only without memory, or in a library that lacks the standard algorithms. */
void tls_must(int is_done);

#endif
