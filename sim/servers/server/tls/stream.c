/* OpenSSL works on memory buffers, which this file moves to and from the simulated socket. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/tls/stream.h"

#include "sim/base/memory.h"
#include "sim/servers/server/tls/certificates.h"
#include "sim/servers/server/tls/entropy.h"
#include "sim/servers/server/tls/key_log.h"

#include <assert.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <stdlib.h>

struct tls_stream {
    struct server_node *node;
    struct tls_options options;
    struct tls_events events;
    struct linux_connection *connection; /* NULL once closed. */
    SSL *ssl;                            /* NULL in plain text, and until TCP has connected. */
    struct base_buffer early;            /* Sent before the handshake has ended. */
    bool is_established;
    bool is_in_callback;
};

static void log_key(const SSL *ssl, const char *line)
{
    (void)ssl;
    tls_key_log_line(line);
}

/* The offer is spelled out, so that it depends as little as possible on the library's version. */
static SSL_CTX *shared_context(void)
{
    static char groups[] = "X25519:P-256:P-384"; /* OpenSSL's macros cast const away. */
    static char signatures[] =
        "ed25519:ECDSA+SHA256:ECDSA+SHA384:ECDSA+SHA512:rsa_pss_rsae_sha256:RSA+SHA256";
    static SSL_CTX *context;
    if (!context) {
        tls_init();
        context = SSL_CTX_new(TLS_client_method());
        tls_must(context && SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION) &&
                 SSL_CTX_set_ciphersuites(context, "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384") &&
                 SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM") &&
                 SSL_CTX_set1_groups_list(context, groups) && SSL_CTX_set1_sigalgs_list(context, signatures));
        (void)SSL_CTX_set_options(context, SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION);
        SSL_CTX_set_keylog_callback(context, log_key);
        (void)SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN);
    }
    return context;
}

static void free_stream(struct tls_stream *stream)
{
    SSL_free(stream->ssl);
    base_buffer_release(&stream->early);
    free(stream);
}

static void flush(const struct tls_stream *stream)
{
    BIO *pending = SSL_get_wbio(stream->ssl);
    char *data = NULL;
    size_t size = (size_t)BIO_get_mem_data(pending, &data);
    if (size > 0 && stream->connection) {
        linux_connection_send(stream->connection, (struct base_bytes){(const uint8_t *)data, size});
    }
    (void)BIO_reset(pending);
}

static int shake_hands(const struct tls_stream *stream)
{
    const struct server_node *node = stream->node;
    struct server_run *run = node->world->target_state;
    tls_reseed((uint64_t[]){node->world->seed, node->machine->number, run->handshake_step_count++, 0});
    X509_VERIFY_PARAM_set_time(SSL_get0_param(stream->ssl), (time_t)(server_wall_ns(node) / 1000000000));
    ERR_clear_error();
    return SSL_do_handshake(stream->ssl);
}

void tls_start(struct tls_stream *stream, const struct tls_options *options)
{
    assert(!stream->ssl);
    stream->options = *options;
    SSL *ssl = stream->ssl = SSL_new(shared_context());
    tls_must(ssl != NULL);
    SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_set_connect_state(ssl);
    if (!options->is_anonymous || options->host[0] != '\0') { /* This also says whom it trusts. */
        tls_identify(ssl, stream->node, options->user);
    }
    if (options->is_anonymous) {
        SSL_certs_clear(ssl);
    }
    if (options->host[0] != '\0' &&
        !stream->node->server->members) { /* A deployment has its own authority. */
        SSL_set_verify(ssl, SSL_VERIFY_PEER, NULL);
        tls_must(X509_VERIFY_PARAM_set1_host(SSL_get0_param(ssl), options->host, 0) &&
                 SSL_set_tlsext_host_name(ssl, stream->options.host));
    }
    tls_must(!options->offers_http2 || SSL_set_alpn_protos(ssl, (const unsigned char *)"\2h2", 3) == 0);
    (void)shake_hands(stream);
    flush(stream);
}

void tls_send(struct tls_stream *stream, struct base_bytes bytes)
{
    size_t written = 0;
    if (!stream->options.is_on) {
        linux_connection_send(stream->connection, bytes);
    } else if (!stream->is_established) {
        server_buffer_add(&stream->early, bytes);
    } else if (bytes.size > 0) {
        /* It fails only after an alert, which the reading side reports. */
        (void)SSL_write_ex(stream->ssl, bytes.data, bytes.size, &written);
        flush(stream);
    }
}

void tls_set_timeout(const struct tls_stream *stream, uint64_t timeout_ns)
{
    linux_connection_set_timeout(stream->connection, timeout_ns);
}

void tls_close(struct tls_stream *stream)
{
    if (stream->is_established && SSL_shutdown(stream->ssl) >= 0) {
        flush(stream);
    }
    linux_connection_close(stream->connection);
    stream->connection = NULL;
    if (!stream->is_in_callback) {
        free_stream(stream);
    }
}

static void fail(struct tls_stream *stream, int error)
{
    char cause[200] = "";
    unsigned long code = ERR_peek_error();
    const char *reason = ERR_GET_REASON(code) == SSL_R_CERTIFICATE_VERIFY_FAILED
                             ? X509_verify_cert_error_string(SSL_get_verify_result(stream->ssl))
                             : ERR_reason_error_string(code);
    if (error != SSL_ERROR_ZERO_RETURN) {
        (void)snprintf(cause, sizeof cause, "TLS: %s", reason ? reason : "protocol error");
    }
    linux_connection_close(stream->connection);
    stream->connection = NULL;
    stream->events.closed(stream->events.context, cause);
}

/* Returns the result of the OpenSSL call that could not go on. */
static int advance(struct tls_stream *stream)
{
    int result = stream->is_established ? 1 : shake_hands(stream);
    if (result == 1 && !stream->is_established) {
        stream->is_established = true;
        tls_send(stream, base_buffer_view(&stream->early));
        stream->events.connected(stream->events.context);
    }
    while (result > 0 && stream->connection) {
        uint8_t plain[SSL3_RT_MAX_PLAIN_LENGTH];
        ERR_clear_error();
        result = SSL_read(stream->ssl, plain, sizeof plain);
        if (result > 0) {
            stream->events.data(stream->events.context, (struct base_bytes){plain, (size_t)result});
        }
    }
    return result;
}

static void on_data(void *context, struct base_bytes bytes)
{
    struct tls_stream *stream = context;
    size_t written = 0;
    if (!stream->ssl) {
        stream->events.data(stream->events.context, bytes);
        return;
    }
    tls_must(bytes.size == 0 || BIO_write_ex(SSL_get_rbio(stream->ssl), bytes.data, bytes.size, &written));
    stream->is_in_callback = true;
    int error = SSL_get_error(stream->ssl, advance(stream));
    flush(stream);
    if (stream->connection && error != SSL_ERROR_WANT_READ) {
        fail(stream, error);
    }
    stream->is_in_callback = false;
    if (!stream->connection) {
        free_stream(stream);
    }
}

static void on_connected(void *context)
{
    struct tls_stream *stream = context;
    if (stream->options.is_on) {
        tls_start(stream, &stream->options);
    } else {
        stream->events.connected(stream->events.context);
    }
}

static void on_closed(void *context, int error)
{
    struct tls_stream *stream = context;
    stream->events.closed(stream->events.context, error != 0 ? strerror(error) : "");
    free_stream(stream);
}

struct tls_stream *tls_connect(struct server_node *node, uint32_t address, uint16_t port,
                               const struct tls_options *options, const struct tls_events *events)
{
    struct tls_stream *stream = sim_allocate(sizeof *stream);
    const struct linux_connection_events tcp = {stream, on_connected, on_data, on_closed};
    *stream = (struct tls_stream){.node = node,
                                  .options = *options,
                                  .events = *events,
                                  .early.allocator = &sim_memory};
    stream->connection = linux_connect(node->kernel, address, port, &tcp);
    return stream;
}
