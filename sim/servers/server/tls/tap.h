/* Decrypts one end's view of a TLS 1.3 connection between two programs, without taking part in it.
 *
 * The simulation supplies a program's randomness. An ephemeral key is one draw of such bytes, so the one
 * that matches this end's key share is among the machine's recent draws. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TLS_TAP_H
#define SIM_SERVERS_SERVER_TLS_TAP_H

#include "core/base/bytes.h"
#include "sim/servers/server/tls/entropy.h"

enum { TLS_DRAWS_MAX = 256, TLS_KEY_BYTES_MAX = 48 };

struct tls_tap;

/* A ring of one machine's draws of a key's size. Zero-initialise. */
struct tls_draws {
    uint8_t items[TLS_DRAWS_MAX][TLS_KEY_BYTES_MAX];
    uint8_t sizes[TLS_DRAWS_MAX];
    uint32_t count;
};

void tls_draws_add(struct tls_draws *draws, struct base_bytes bytes);

/* `draws` is borrowed. */
struct tls_tap *tls_tap_new(const struct tls_draws *draws, bool is_client);
void tls_tap_free(struct tls_tap *tap);
/* Appends the application data of complete records to `out`. Returns false, from then on, if the
 * connection cannot be decrypted. */
bool tls_tap_feed(struct tls_tap *tap, bool is_from_client, struct base_bytes bytes, struct base_buffer *out);

#endif
