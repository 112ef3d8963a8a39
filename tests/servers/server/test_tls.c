/* The passive decrypter, on a real handshake between two OpenSSL ends and on seeded damage to it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/servers/server/protocols/buffer.h"
#include "sim/servers/server/tls/tap.h"

#include <criterion/criterion.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>

enum { FLIGHTS = 4, FLIGHT_MAX = 4096 };

/* The client sends the even ones. */
static struct {
    uint8_t bytes[FLIGHT_MAX];
    size_t size;
} flights[FLIGHTS];
static struct tls_draws draws;

static SSL *new_end(bool is_client, const char *suite)
{
    SSL_CTX *context = SSL_CTX_new(TLS_method());
    SSL *ssl = SSL_new(context);
    EVP_PKEY *key = EVP_PKEY_Q_keygen(NULL, NULL, "ED25519");
    X509 *certificate = X509_new();
    cr_assert(X509_set_pubkey(certificate, key) && X509_gmtime_adj(X509_getm_notBefore(certificate), 0) &&
              X509_gmtime_adj(X509_getm_notAfter(certificate), 0) && X509_sign(certificate, key, NULL) &&
              SSL_use_certificate(ssl, certificate) && SSL_use_PrivateKey(ssl, key) &&
              SSL_set1_groups_list(ssl, (char[]){"X25519"}) && SSL_set_ciphersuites(ssl, suite));
    SSL_set_bio(ssl, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    (is_client ? SSL_set_connect_state : SSL_set_accept_state)(ssl);
    X509_free(certificate);
    EVP_PKEY_free(key);
    SSL_CTX_free(context);
    return ssl;
}

/* Each end's key is one of the first blocks of the random stream. */
static void converse(const char *suite)
{
    tls_init();
    SSL *ends[] = {new_end(true, suite), new_end(false, suite)};
    for (uint64_t i = 0; i < FLIGHTS; i++) {
        uint8_t block[TLS_SECRET_BYTES];
        tls_reseed((uint64_t[4]){i});
        for (int j = 0; j < 8 && RAND_bytes(block, sizeof block); j++) {
            tls_draws_add(&draws, (struct base_bytes){block, sizeof block});
        }
        tls_reseed((uint64_t[4]){i});
        (void)SSL_write(ends[i % 2], i % 2 == 0 ? "ping" : "pong", 4);
        flights[i].size = (size_t)BIO_read(SSL_get_wbio(ends[i % 2]), flights[i].bytes, FLIGHT_MAX);
        (void)BIO_write(SSL_get_rbio(ends[1 - i % 2]), flights[i].bytes, (int)flights[i].size);
    }
    SSL_free(ends[0]);
    SSL_free(ends[1]);
}

/* Returns whether the tap read the whole conversation. */
static bool replay(bool is_client, size_t piece)
{
    struct base_buffer plain = {.allocator = &sim_memory};
    struct tls_tap *tap = tls_tap_new(&draws, is_client);
    for (int i = 0; i < FLIGHTS; i++) {
        for (size_t at = 0; at < flights[i].size; at += piece) {
            size_t size = flights[i].size - at < piece ? flights[i].size - at : piece;
            (void)tls_tap_feed(tap, i % 2 == 0, (struct base_bytes){flights[i].bytes + at, size}, &plain);
        }
    }
    bool is_whole = base_bytes_equal(base_buffer_view(&plain), base_bytes_of("pingpong"));
    cr_assert(is_whole || plain.size == 0 || plain.size == 4, "it yields only authentic records");
    tls_tap_free(tap);
    base_buffer_release(&plain);
    return is_whole;
}

Test(server_tls, either_end_decrypts_both_directions)
{
    converse("TLS_AES_128_GCM_SHA256");
    cr_assert(replay(true, FLIGHT_MAX) && replay(false, FLIGHT_MAX) && replay(true, 1));
    converse("TLS_CHACHA20_POLY1305_SHA256");
    cr_assert(replay(true, FLIGHT_MAX) && replay(false, 7));
}

Test(server_tls, an_unknown_key_or_suite_is_opaque)
{
    converse("TLS_AES_256_GCM_SHA384");
    cr_assert_not(replay(true, FLIGHT_MAX));
    converse("TLS_AES_128_GCM_SHA256");
    draws.count = 0;
    cr_assert_not(replay(true, FLIGHT_MAX));
}

static bool reads_cut_record(size_t kept_bytes, uint8_t next_size)
{
    const uint8_t next[64] = {23, 3, 3, 0, next_size};
    struct base_buffer plain = {.allocator = &sim_memory};
    struct tls_tap *tap = tls_tap_new(&draws, true);
    for (int i = 0; i < FLIGHTS; i++) {
        size_t size = flights[i].size - (i == FLIGHTS - 1 ? sizeof "pong" + 21 - kept_bytes : 0);
        cr_assert(tls_tap_feed(tap, i % 2 == 0, (struct base_bytes){flights[i].bytes, size}, &plain));
    }
    bool is_read = tls_tap_feed(tap, false, (struct base_bytes){next, 5U + next_size}, &plain);
    cr_assert_eq(plain.size, 4);
    tls_tap_free(tap);
    base_buffer_release(&plain);
    return is_read;
}

Test(server_tls, only_an_alert_may_follow_a_write_that_timed_out)
{
    converse("TLS_AES_128_GCM_SHA256");
    cr_assert(reads_cut_record(0, 19) && reads_cut_record(10, 19));
    cr_assert_not(reads_cut_record(0, 20) || reads_cut_record(10, 20));
}

Test(server_tls, damage_never_yields_wrong_text)
{
    struct sim_random random;
    int opaque_count = 0;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    converse("TLS_AES_128_GCM_SHA256");
    for (int round = 0; round < 300; round++) {
        uint64_t flight = sim_random_below(&random, FLIGHTS);
        uint8_t *byte = &flights[flight].bytes[sim_random_below(&random, flights[flight].size)];
        uint8_t mask = (uint8_t)(1 + sim_random_below(&random, 255));
        *byte ^= mask;
        opaque_count += !replay(round % 2 == 0, 100);
        *byte ^= mask;
    }
    cr_assert_gt(opaque_count, 250);
}
