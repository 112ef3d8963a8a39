/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/tls/certificates.h"

#include "sim/servers/server/members/members.h"
#include "sim/servers/server/tls/entropy.h"

#include <inttypes.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

/* Longer than any run, even with its clock jumps. */
#define VALIDITY_NS (INT64_C(20) * 365 * 86400 * 1000000000)

enum key_purpose { KEY_AUTHORITY, KEY_UNKNOWN_AUTHORITY, KEY_MACHINE, KEY_USER };

struct identity {
    EVP_PKEY *key;
    X509 *certificate;
};

static void release(struct identity *identity)
{
    EVP_PKEY_free(identity->key);
    X509_free(identity->certificate);
}

static void add_name(X509 *certificate, const char *field, const char *text)
{
    X509_NAME *name = X509_NAME_dup(X509_get_subject_name(certificate));
    tls_must(X509_NAME_add_entry_by_txt(name, field, MBSTRING_ASC, (const unsigned char *)text, -1, -1, 0));
    tls_must(X509_set_subject_name(certificate, name));
    X509_NAME_free(name);
}

static void add_extension(X509 *certificate, int kind, const char *text)
{
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, NULL, kind, text);
    tls_must(extension && X509_add_ext(certificate, extension, -1));
    X509_EXTENSION_free(extension);
}

static void add_key_identifier(X509 *certificate)
{
    uint8_t hash[EVP_MAX_MD_SIZE];
    ASN1_OCTET_STRING *identifier = ASN1_OCTET_STRING_new();
    tls_must(identifier && X509_pubkey_digest(certificate, EVP_sha256(), hash, NULL) &&
             ASN1_OCTET_STRING_set(identifier, hash, 20) &&
             X509_add1_ext_i2d(certificate, NID_subject_key_identifier, identifier, 0, 0));
    ASN1_OCTET_STRING_free(identifier);
}

/* An unsigned certificate for a new key. Only the name of an organisation is set, because etcd takes a
 * common name for a user's. */
static struct identity begin(int64_t epoch_ns, const uint64_t words[4], const char *name,
                             const struct sim_certificate *terms)
{
    uint8_t secret[TLS_SECRET_BYTES];
    int64_t start_ns = epoch_ns + (terms->has_start ? terms->start_ns : -VALIDITY_NS);
    int64_t expiry_ns = epoch_ns + (terms->has_expiry ? terms->expiry_ns : VALIDITY_NS);
    tls_init();
    tls_derive(words, secret);
    struct identity made = {EVP_PKEY_new_raw_private_key(EVP_PKEY_ED25519, NULL, secret, sizeof secret),
                            X509_new()};
    tls_must(made.key && made.certificate && X509_set_version(made.certificate, X509_VERSION_3) &&
             X509_set_pubkey(made.certificate, made.key) &&
             ASN1_INTEGER_set_uint64(X509_get_serialNumber(made.certificate),
                                     1 + (words[1] << 48 | words[2] << 32 | words[3])) &&
             ASN1_TIME_set(X509_getm_notBefore(made.certificate), (time_t)(start_ns / 1000000000)) &&
             ASN1_TIME_set(X509_getm_notAfter(made.certificate), (time_t)(expiry_ns / 1000000000)));
    add_name(made.certificate, "O", name);
    add_key_identifier(made.certificate);
    return made;
}

/* Strict verifiers, such as Python's, demand the key identifiers. */
static void sign(X509 *certificate, const struct identity *authority)
{
    AUTHORITY_KEYID identifier = {
        .keyid = X509_get_ext_d2i(authority->certificate, NID_subject_key_identifier, NULL, NULL)};
    tls_must(X509_add1_ext_i2d(certificate, NID_authority_key_identifier, &identifier, 0, 0) &&
             X509_set_issuer_name(certificate, X509_get_subject_name(authority->certificate)) &&
             X509_sign(certificate, authority->key, NULL));
    ASN1_OCTET_STRING_free(identifier.keyid);
}

static struct identity new_authority(const struct sim_world *world, enum key_purpose purpose)
{
    struct identity made =
        begin(server_epoch_ns(world), (uint64_t[]){world->seed, purpose, 0, 0},
              purpose == KEY_AUTHORITY ? "Faultline" : "Unknown", &(struct sim_certificate){0});
    add_extension(made.certificate, NID_basic_constraints, "critical,CA:TRUE");
    add_extension(made.certificate, NID_key_usage, "critical,keyCertSign");
    sign(made.certificate, &made);
    return made;
}

static struct identity new_leaf(const struct server_node *node, const char *user,
                                const struct identity *authority)
{
    const struct sim_machine *machine = node->machine;
    const struct sim_certificate terms = user ? (struct sim_certificate){0} : machine->certificate;
    const uint64_t words[] = {node->world->seed, user ? KEY_USER : KEY_MACHINE, machine->number,
                              terms.rotation_count};
    struct identity made = begin(server_epoch_ns(node->world), words, machine->name, &terms);
    char host[SERVER_HOST_MAX];
    char names[160];
    server_host_name(machine, host);
    (void)snprintf(names, sizeof names,
                   "DNS:%s,DNS:localhost,IP:127.0.0.1,IP:%" PRIu32 ".%" PRIu32 ".%" PRIu32 ".%" PRIu32, host,
                   node->address >> 24, node->address >> 16 & 255, node->address >> 8 & 255,
                   node->address & 255);
    if (user || terms.name[0] != '\0') {
        add_name(made.certificate, "CN", user ? user : terms.name);
    }
    add_extension(made.certificate, NID_key_usage, "critical,digitalSignature");
    add_extension(made.certificate, NID_ext_key_usage, "serverAuth,clientAuth");
    add_extension(made.certificate, NID_subject_alt_name, names);
    struct identity unknown = {0};
    if (terms.is_untrusted) {
        unknown = new_authority(node->world, KEY_UNKNOWN_AUTHORITY);
    }
    sign(made.certificate, terms.is_untrusted ? &unknown : authority);
    release(&unknown);
    return made;
}

/* Writes the certificate if there is one, and otherwise the key. */
static void write_pem(const struct server_node *node, const char *path, X509 *certificate, EVP_PKEY *key)
{
    BIO *text = BIO_new(BIO_s_mem());
    char *data = NULL;
    tls_must(certificate ? PEM_write_bio_X509(text, certificate)
                         : PEM_write_bio_PrivateKey(text, key, NULL, NULL, 0, NULL, NULL));
    size_t size = (size_t)BIO_get_mem_data(text, &data);
    (void)linux_kernel_write_file(node->kernel, path, (struct base_bytes){(const uint8_t *)data, size});
    BIO_free(text);
}

static void install(const struct server_node *node)
{
    struct identity authority = new_authority(node->world, KEY_AUTHORITY);
    struct identity own = new_leaf(node, NULL, &authority);
    write_pem(node, TLS_AUTHORITY_PATH, authority.certificate, NULL);
    write_pem(node, TLS_CERTIFICATE_PATH, own.certificate, NULL);
    write_pem(node, TLS_KEY_PATH, NULL, own.key);
    release(&own);
    release(&authority);
}

/* A Lua driver may use TLS whatever the scenario says, and etcd's monitor needs it for authentication. */
void tls_install_if_wanted(struct server_node *node)
{
    const struct sim_cluster_options *cluster = &node->world->options.cluster;
    bool is_wanted = sim_has_client_tls(cluster) || sim_has_peer_tls(cluster) || cluster->auth ||
                     (node->server->driver->start && sim_world_can(node->world, SIM_CAN_TLS));
    if (is_wanted && !node->has_certificate) {
        install(node);
        node->has_certificate = true;
    }
}

/* Empty if the file is missing. */
static BIO *read_file(const struct server_node *node, const char *path)
{
    uint8_t *bytes = NULL;
    size_t size = 0;
    BIO *text = BIO_new(BIO_s_mem());
    if (linux_kernel_read_file(node->kernel, path, &bytes, &size) == 0) {
        (void)BIO_write_ex(text, bytes, size, &size);
        free(bytes);
    }
    return text;
}

/* Keeps OpenSSL from asking on the terminal. */
static char no_password[] = "";

/* A damaged or missing file leaves the client without a certificate, which the server then refuses. */
static void present(SSL *ssl, BIO *chain, BIO *secret)
{
    struct identity own = {PEM_read_bio_PrivateKey(secret, NULL, NULL, no_password),
                           PEM_read_bio_X509(chain, NULL, NULL, no_password)};
    bool is_usable =
        own.key && own.certificate && SSL_use_cert_and_key(ssl, own.certificate, own.key, NULL, 1);
    for (X509 *next; is_usable && (next = PEM_read_bio_X509(chain, NULL, NULL, no_password));
         X509_free(next)) {
        (void)SSL_add1_chain_cert(ssl, next);
    }
    release(&own);
    BIO_free(chain);
    BIO_free(secret);
}

static void trust_file(X509_STORE *trusted, const struct server_node *node)
{
    BIO *bundle = read_file(node, TLS_AUTHORITY_PATH);
    for (X509 *next; (next = PEM_read_bio_X509(bundle, NULL, NULL, no_password)); X509_free(next)) {
        (void)X509_STORE_add_cert(trusted, next);
    }
    BIO_free(bundle);
}

/* A file that x-faultline.client names, from the first member that has it. */
static BIO *read_given_file(const struct server_node *client, const char *field)
{
    const char *path = server_credential(client->server, field);
    BIO *bytes = BIO_new(BIO_s_mem());
    char *text = NULL;
    for (uint32_t number = 1; path && !text && number <= client->world->member_count; number++) {
        text = server_inspect_text(server_node_of(client->world->machines[number]), path);
    }
    (void)BIO_puts(bytes, text ? text : "");
    free(text);
    return bytes;
}

void tls_identify(SSL *ssl, const struct server_node *node, const char *user)
{
    X509_STORE *trusted = X509_STORE_new();
    tls_must(trusted && SSL_set0_verify_cert_store(ssl, trusted));
    if (node->has_certificate) {
        trust_file(trusted, node);
    }
    if (node->server->members) {
        present(ssl, read_given_file(node, "cert"), read_given_file(node, "key"));
    } else if (node->has_certificate && !user) {
        present(ssl, read_file(node, TLS_CERTIFICATE_PATH), read_file(node, TLS_KEY_PATH));
    } else {
        struct identity authority = new_authority(node->world, KEY_AUTHORITY);
        struct identity own = new_leaf(node, user, &authority);
        tls_must((node->has_certificate || X509_STORE_add_cert(trusted, authority.certificate)) &&
                 SSL_use_certificate(ssl, own.certificate) && SSL_use_PrivateKey(ssl, own.key));
        release(&own);
        release(&authority);
    }
    ERR_clear_error(); /* Reading to the end of a file leaves one. */
}
