/* Follows RFC 8446 for a full handshake with SHA-256 and X25519; at the end of a server in Go, also P-256 or
 * P-384. Resumption, HelloRetryRequest and KeyUpdate make the connection opaque.
 *
 * Each direction passes through three phases:
 *
 *   AWAITS_HELLO --its hello--> AWAITS_FINISHED --its Finished--> CARRIES_DATA
 *   plain text                  handshake keys                    application keys
 *
 * The server's hello completes the key exchange, and gives both directions their handshake keys. The server's
 * Finished completes the transcript from which both application secrets derive.
 *
 * Every encrypted record's tag is verified. A wrong key therefore makes the connection opaque, for good, and never
 * passes wrong bytes to the checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/tls/tap.h"

#include "core/base/sha256.h"
#include "sim/base/memory.h"
#include "sim/servers/server/protocols/buffer.h"
#include "sim/servers/server/tls/key_log.h"

#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/obj_mac.h>
#include <stdio.h>
#include <stdlib.h>

enum { RECORD_HANDSHAKE = 22, RECORD_DATA = 23, RECORD_HEAD = 5, TAG_BYTES = 16, NONCE_BYTES = 12 };
enum { ALERT_BYTES = RECORD_HEAD + 3 + TAG_BYTES };
enum { MESSAGE_FINISHED = 20, MESSAGE_HEAD = 4, MESSAGE_BYTES_MAX = 1 << 16 };
enum { EXTENSION_KEY_SHARE = 51, GROUP_P256 = 23, GROUP_P384 = 24, GROUP_X25519 = 29 };
enum { SUITE_AES_128 = 0x1301, SUITE_CHACHA = 0x1303 };
enum { SERVER, CLIENT, SECRET = TLS_SECRET_BYTES };

struct direction {
    enum { AWAITS_HELLO, AWAITS_FINISHED, CARRIES_DATA } phase;
    struct base_buffer records;  /* An incomplete one. */
    struct base_buffer messages; /* Likewise, of the handshake. */
    struct base_buffer shares;   /* The entries of its key_share extension. */
    uint8_t data_secret[SECRET];
    uint8_t nonce[SECRET];
    uint64_t sequence;
    EVP_CIPHER_CTX *cipher;
};

struct tls_tap {
    const struct tls_draws *draws;
    int own; /* SERVER or CLIENT. */
    bool is_opaque;
    uint32_t suite;
    uint8_t client_random[32];
    uint8_t secret[SECRET]; /* This end's private key, then the latest secret of the key schedule. */
    struct base_sha256 transcript;
    struct direction from[2];
};

void tls_draws_add(struct tls_draws *draws, struct base_bytes bytes)
{
    if (bytes.size == SECRET || bytes.size == TLS_KEY_BYTES_MAX) {
        draws->sizes[draws->count % TLS_DRAWS_MAX] = (uint8_t)bytes.size;
        memcpy(draws->items[draws->count++ % TLS_DRAWS_MAX], bytes.data, bytes.size);
    }
}

/* Beyond the end, these two yield nothing and 0. */
static struct base_bytes take(struct base_bytes *rest, size_t size)
{
    struct base_bytes part = {rest->data, size <= rest->size ? size : 0};
    *rest = (struct base_bytes){rest->data + part.size, size <= rest->size ? rest->size - size : 0};
    return part;
}

static uint32_t take_number(struct base_bytes *rest, size_t size)
{
    struct base_bytes digits = take(rest, size);
    uint32_t number = 0;
    for (size_t i = 0; i < digits.size; i++) {
        number = number << 8 | digits.data[i];
    }
    return number;
}

static struct base_bytes take_vector(struct base_bytes *rest, size_t length_size)
{
    return take(rest, take_number(rest, length_size));
}

/* The value of the first entry with this 16-bit type, among extensions or key shares. */
static struct base_bytes find_entry(struct base_bytes entries, uint32_t wanted)
{
    while (entries.size > 0) {
        uint32_t type = take_number(&entries, 2);
        struct base_bytes value = take_vector(&entries, 2);
        if (type == wanted) {
            return value;
        }
    }
    return entries;
}

/* `out` may be one of the inputs. */
static void hmac(const uint8_t key[SECRET], const uint8_t *data, size_t size, uint8_t out[SECRET])
{
    uint8_t result[SECRET];
    tls_must(HMAC(EVP_sha256(), key, SECRET, data, size, result, NULL) != NULL);
    memcpy(out, result, SECRET);
}

/* HKDF-Expand-Label (§7.1), for at most one block. The context is the hash of `transcript`, or empty. */
static void expand(const uint8_t secret[SECRET], const char *label, const struct base_sha256 *transcript,
                   int size, uint8_t out[SECRET])
{
    uint8_t info[80] = {0, (uint8_t)size};
    info[2] = (uint8_t)snprintf((char *)info + 3, 32, "tls13 %s", label);
    size_t used = 3 + (size_t)info[2];
    info[used++] = transcript ? SECRET : 0;
    if (transcript) {
        struct base_sha256 copy = *transcript;
        base_sha256_end(&copy, info + used);
        used += SECRET;
    }
    info[used++] = 1;
    hmac(secret, info, used, out);
}

static void advance_schedule(struct tls_tap *tap, const uint8_t *input, size_t size)
{
    struct base_sha256 empty;
    base_sha256_init(&empty);
    expand(tap->secret, "derived", &empty, SECRET, tap->secret);
    hmac(tap->secret, input, size, tap->secret);
}

static void use_secret(struct tls_tap *tap, int side, const uint8_t secret[SECRET])
{
    const EVP_CIPHER *cipher = tap->suite == SUITE_CHACHA ? EVP_chacha20_poly1305() : EVP_aes_128_gcm();
    struct direction *direction = &tap->from[side];
    uint8_t key[SECRET];
    expand(secret, "key", NULL, EVP_CIPHER_get_key_length(cipher), key);
    expand(secret, "iv", NULL, NONCE_BYTES, direction->nonce);
    direction->sequence = 0;
    direction->cipher = direction->cipher ? direction->cipher : EVP_CIPHER_CTX_new();
    tls_must(direction->cipher && EVP_DecryptInit_ex(direction->cipher, cipher, NULL, key, NULL));
}

static struct base_bytes share_of(const struct tls_tap *tap, int side, uint32_t group)
{
    return find_entry(base_buffer_view(&tap->from[side].shares), group);
}

static bool find_x25519_key(struct tls_tap *tap)
{
    struct base_bytes own = share_of(tap, tap->own, GROUP_X25519);
    bool is_found = false;
    for (uint32_t age = 1;
         own.size == SECRET && !is_found && age <= TLS_DRAWS_MAX && age <= tap->draws->count; age++) {
        uint8_t share[SECRET];
        memcpy(tap->secret, tap->draws->items[(tap->draws->count - age) % TLS_DRAWS_MAX], SECRET);
        EVP_PKEY *key = EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, NULL, tap->secret, SECRET);
        tls_must(key && EVP_PKEY_get_raw_public_key(key, share, &(size_t){SECRET}));
        is_found = memcmp(share, own.data, SECRET) == 0;
        EVP_PKEY_free(key);
    }
    return is_found;
}

/* These two return the size of the shared secret, or 0. */
static size_t agree_x25519(struct tls_tap *tap, uint8_t out[TLS_KEY_BYTES_MAX])
{
    struct base_bytes share = share_of(tap, !tap->own, GROUP_X25519);
    if (share.size != SECRET || (tap->own == SERVER && !find_x25519_key(tap))) {
        return 0;
    }
    EVP_PKEY *own = EVP_PKEY_new_raw_private_key(EVP_PKEY_X25519, NULL, tap->secret, SECRET);
    EVP_PKEY *other = EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, NULL, share.data, SECRET);
    EVP_PKEY_CTX *exchange = EVP_PKEY_CTX_new(own, NULL);
    bool is_agreed = EVP_PKEY_derive_init(exchange) > 0 && EVP_PKEY_derive_set_peer(exchange, other) > 0 &&
                     EVP_PKEY_derive(exchange, out, &(size_t){SECRET}) > 0;
    EVP_PKEY_CTX_free(exchange);
    EVP_PKEY_free(other);
    EVP_PKEY_free(own);
    return is_agreed ? SECRET : 0;
}

/* Go's crypto/ecdh flips two bits of the draw. */
static size_t agree_nist(const struct tls_tap *tap, uint32_t group, uint8_t out[TLS_KEY_BYTES_MAX])
{
    int size = group == GROUP_P256 ? SECRET : TLS_KEY_BYTES_MAX;
    struct base_bytes own = share_of(tap, SERVER, group);
    struct base_bytes other = share_of(tap, CLIENT, group);
    EC_GROUP *curve = EC_GROUP_new_by_curve_name(group == GROUP_P256 ? NID_X9_62_prime256v1 : NID_secp384r1);
    EC_POINT *share = EC_POINT_new(curve);
    EC_POINT *product = EC_POINT_new(curve);
    BIGNUM *number = BN_new();
    tls_must(curve && share && product && number);
    bool is_valid =
        own.size > 0 && other.size > 0 && EC_POINT_oct2point(curve, share, own.data, own.size, NULL);
    bool is_found = false;
    for (uint32_t age = 1; is_valid && !is_found && age <= TLS_DRAWS_MAX && age <= tap->draws->count; age++) {
        uint32_t slot = (tap->draws->count - age) % TLS_DRAWS_MAX;
        memcpy(out, tap->draws->items[slot], TLS_KEY_BYTES_MAX);
        out[1] ^= 0x42;
        is_found = tap->draws->sizes[slot] == size && BN_bin2bn(out, size, number) &&
                   EC_POINT_mul(curve, product, number, NULL, NULL, NULL) &&
                   EC_POINT_cmp(curve, product, share, NULL) == 0;
    }
    bool is_agreed = is_found && EC_POINT_oct2point(curve, share, other.data, other.size, NULL) &&
                     EC_POINT_mul(curve, product, NULL, share, number, NULL) &&
                     EC_POINT_get_affine_coordinates(curve, product, number, NULL, NULL) &&
                     BN_bn2binpad(number, out, size) == size;
    BN_free(number);
    EC_POINT_free(product);
    EC_POINT_free(share);
    EC_GROUP_free(curve);
    return is_agreed ? (size_t)size : 0;
}

/* The other end may have a tap too. */
static void log_secret(const struct tls_tap *tap, const char *label, const uint8_t secret[SECRET])
{
    if (tap->own == SERVER) {
        tls_key_log_secret(label, (struct base_bytes){tap->client_random, sizeof tap->client_random},
                           (struct base_bytes){secret, SECRET});
    }
}

static void derive_handshake_keys(struct tls_tap *tap, const uint8_t *shared, size_t size)
{
    static const uint8_t zeros[SECRET];
    uint8_t secret[SECRET];
    hmac(zeros, zeros, SECRET, tap->secret);
    advance_schedule(tap, shared, size);
    for (int side = SERVER; side <= CLIENT; side++) {
        expand(tap->secret, side == CLIENT ? "c hs traffic" : "s hs traffic", &tap->transcript, SECRET,
               secret);
        log_secret(tap,
                   side == CLIENT ? "CLIENT_HANDSHAKE_TRAFFIC_SECRET" : "SERVER_HANDSHAKE_TRAFFIC_SECRET",
                   secret);
        use_secret(tap, side, secret);
    }
    advance_schedule(tap, zeros, SECRET);
}

/* §4.1.2, §4.1.3 */
static bool read_hello(struct tls_tap *tap, int side, struct base_bytes body)
{
    if (side == CLIENT && body.size >= 2 + sizeof tap->client_random) {
        memcpy(tap->client_random, body.data + 2, sizeof tap->client_random);
    }
    (void)take(&body, 2 + 32);
    (void)take_vector(&body, 1);
    if (side == CLIENT) {
        (void)take_vector(&body, 2);
        (void)take_vector(&body, 1);
    } else {
        tap->suite = take_number(&body, 2);
        (void)take(&body, 1);
    }
    struct base_bytes shares = find_entry(take_vector(&body, 2), EXTENSION_KEY_SHARE);
    server_buffer_add(&tap->from[side].shares, side == CLIENT ? take_vector(&shares, 2) : shares);
    tap->from[side].phase = AWAITS_FINISHED;
    if (side == CLIENT) { /* Its draw may have left the ring by the time of the answer. */
        return tap->own == SERVER || find_x25519_key(tap);
    }
    uint8_t shared[TLS_KEY_BYTES_MAX];
    uint32_t group = take_number(&shares, 2);
    bool is_nist = (group == GROUP_P256 || group == GROUP_P384) && tap->own == SERVER;
    bool is_known_suite = tap->suite == SUITE_AES_128 || tap->suite == SUITE_CHACHA;
    size_t size = group == GROUP_X25519 ? agree_x25519(tap, shared)
                  : is_nist             ? agree_nist(tap, group, shared)
                                        : 0;
    if (size == 0 || !is_known_suite) {
        return false;
    }
    derive_handshake_keys(tap, shared, size);
    return true;
}

static bool read_message(struct tls_tap *tap, int side, struct base_bytes message)
{
    struct direction *direction = &tap->from[side];
    base_sha256_put(&tap->transcript, message);
    uint32_t type = take_number(&message, 1);
    if (direction->phase == AWAITS_HELLO) {
        return read_hello(tap, side, take_vector(&message, 3));
    }
    if (type == MESSAGE_FINISHED && side == SERVER) {
        expand(tap->secret, "c ap traffic", &tap->transcript, SECRET, tap->from[CLIENT].data_secret);
        expand(tap->secret, "s ap traffic", &tap->transcript, SECRET, direction->data_secret);
        log_secret(tap, "CLIENT_TRAFFIC_SECRET_0", tap->from[CLIENT].data_secret);
        log_secret(tap, "SERVER_TRAFFIC_SECRET_0", direction->data_secret);
    }
    if (type == MESSAGE_FINISHED) {
        use_secret(tap, side, direction->data_secret);
        direction->phase = CARRIES_DATA;
    }
    return true;
}

static bool read_handshake(struct tls_tap *tap, int side, struct base_bytes bytes)
{
    struct base_buffer *messages = &tap->from[side].messages;
    server_buffer_add(messages, bytes);
    while (messages->size >= MESSAGE_HEAD && tap->from[side].phase != CARRIES_DATA) {
        size_t size = MESSAGE_HEAD + take_number(&(struct base_bytes){messages->data + 1, 3}, 3);
        if (size > messages->size) {
            return size <= MESSAGE_BYTES_MAX;
        }
        if (!read_message(tap, side, (struct base_bytes){messages->data, size})) {
            return false;
        }
        server_buffer_drop(messages, size);
    }
    return true;
}

/* §5.2. Decrypts in place, and returns the size without the padding, or 0. The last byte is the type. */
static size_t decrypt(struct direction *direction, uint8_t *record, size_t size)
{
    uint8_t *body = record + RECORD_HEAD;
    uint8_t nonce[NONCE_BYTES];
    int done = 0;
    if (!direction->cipher || size <= TAG_BYTES) {
        return 0;
    }
    size -= TAG_BYTES;
    memcpy(nonce, direction->nonce, sizeof nonce);
    for (size_t i = 0; i < sizeof direction->sequence; i++) {
        nonce[NONCE_BYTES - 1 - i] ^= (uint8_t)(direction->sequence >> 8 * i);
    }
    direction->sequence++;
    bool is_authentic =
        EVP_DecryptInit_ex(direction->cipher, NULL, NULL, NULL, nonce) > 0 &&
        EVP_DecryptUpdate(direction->cipher, NULL, &done, record, RECORD_HEAD) > 0 &&
        EVP_DecryptUpdate(direction->cipher, body, &done, body, (int)size) > 0 &&
        EVP_CIPHER_CTX_ctrl(direction->cipher, EVP_CTRL_AEAD_SET_TAG, TAG_BYTES, body + size) > 0 &&
        EVP_DecryptFinal_ex(direction->cipher, body + size, &done) > 0;
    while (size > 0 && body[size - 1] == 0) {
        size--;
    }
    return is_authentic ? size : 0;
}

/* Alerts, ChangeCipherSpec and session tickets are skipped. */
static bool read_record(struct tls_tap *tap, int side, uint8_t *record, size_t size, struct base_buffer *out)
{
    uint8_t type = record[0];
    if (type == RECORD_DATA) {
        size = decrypt(&tap->from[side], record, size);
        if (size == 0) {
            return false;
        }
        type = record[RECORD_HEAD + --size];
    }
    const struct base_bytes body = {record + RECORD_HEAD, size};
    if (type == RECORD_DATA) {
        server_buffer_add(out, body);
    }
    return type != RECORD_HANDSHAKE || tap->from[side].phase == CARRIES_DATA ||
           read_handshake(tap, side, body);
}

/* A write that times out leaves part of a record or none of it, and the writer's closing alert follows. The peer
 * cannot read that record either, so the checkers miss nothing. */
static bool ends_with_alert(const struct direction *direction)
{
    static const uint8_t head[RECORD_HEAD] = {RECORD_DATA, 3, 3, 0, ALERT_BYTES - RECORD_HEAD};
    const struct base_buffer *records = &direction->records;
    return direction->phase == CARRIES_DATA && records->size >= ALERT_BYTES &&
           memcmp(records->data + records->size - ALERT_BYTES, head, sizeof head) == 0;
}

bool tls_tap_feed(struct tls_tap *tap, bool is_from_client, struct base_bytes bytes, struct base_buffer *out)
{
    int side = is_from_client ? CLIENT : SERVER;
    struct base_buffer *records = &tap->from[side].records;
    size_t used = 0;
    if (!tap->is_opaque) {
        server_buffer_add(records, bytes);
    }
    bool is_closing = ends_with_alert(&tap->from[side]);
    while (!tap->is_opaque && records->size - used >= RECORD_HEAD) {
        uint8_t *record = records->data + used;
        size_t size = (size_t)record[3] << 8 | record[4];
        tap->is_opaque = record[1] != 3; /* The major version of every TLS record. */
        if (tap->is_opaque || records->size - used - RECORD_HEAD < size) {
            break;
        }
        tap->is_opaque = !read_record(tap, side, record, size, out);
        used += RECORD_HEAD + size;
        if (tap->is_opaque && is_closing && records->size - used < ALERT_BYTES) {
            tap->is_opaque = false;
            used = records->size;
        }
    }
    server_buffer_drop(records, used);
    return !tap->is_opaque;
}

struct tls_tap *tls_tap_new(const struct tls_draws *draws, bool is_client)
{
    struct tls_tap *tap = sim_allocate(sizeof *tap);
    tls_init();
    tap->draws = draws;
    tap->own = is_client ? CLIENT : SERVER;
    base_sha256_init(&tap->transcript);
    for (int side = SERVER; side <= CLIENT; side++) {
        base_buffer_init(&tap->from[side].records, &sim_memory);
        base_buffer_init(&tap->from[side].messages, &sim_memory);
        base_buffer_init(&tap->from[side].shares, &sim_memory);
    }
    return tap;
}

void tls_tap_free(struct tls_tap *tap)
{
    for (int side = SERVER; tap && side <= CLIENT; side++) {
        base_buffer_release(&tap->from[side].records);
        base_buffer_release(&tap->from[side].messages);
        base_buffer_release(&tap->from[side].shares);
        EVP_CIPHER_CTX_free(tap->from[side].cipher);
    }
    free(tap);
}
