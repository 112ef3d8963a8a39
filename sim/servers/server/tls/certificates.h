/* Keys and certificates, derived from a run's seed. They are Ed25519, whose signatures use no randomness. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_TLS_CERTIFICATES_H
#define SIM_SERVERS_SERVER_TLS_CERTIFICATES_H

#include "sim/servers/server/state.h"

#define TLS_AUTHORITY_PATH "/etc/tls/ca.pem"
#define TLS_CERTIFICATE_PATH "/etc/tls/cert.pem"
#define TLS_KEY_PATH "/etc/tls/key.pem"

struct ssl_st;

/* Writes the three files, with the machine's current certificate, name and address, if the run may use TLS and
 * the machine lacks them. */
void tls_install_if_wanted(struct server_node *node);
/* Makes the connection use the machine's three files, as its programs do. With a `user`, it presents a
 * certificate of the run's authority with that common name instead, which no fault affects. */
void tls_identify(struct ssl_st *ssl, const struct server_node *node, const char *user);

#endif
