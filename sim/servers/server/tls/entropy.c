/* A provider in the sense of provider-rand(7), whose output is SHA-256 in counter mode. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/tls/entropy.h"

#include "core/base/sha256.h"

#include <openssl/core_dispatch.h>
#include <openssl/core_names.h>
#include <openssl/err.h>
#include <openssl/provider.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <string.h>

#define NAME "faultline"

static uint64_t stream[4]; /* The last word counts blocks. */

void tls_must(int is_done)
{
    if (is_done <= 0) {
        ERR_print_errors_fp(stderr);
        abort();
    }
}

void tls_derive(const uint64_t words[4], uint8_t out[TLS_SECRET_BYTES])
{
    struct base_sha256 sha;
    base_sha256_init(&sha);
    base_sha256_put(&sha, (struct base_bytes){(const uint8_t *)words, 4 * sizeof *words});
    base_sha256_end(&sha, out);
}

void tls_reseed(const uint64_t words[4])
{
    uint8_t hash[TLS_SECRET_BYTES];
    tls_derive(words, hash);
    memcpy(stream, hash, sizeof stream);
}

static int generate(void *context, unsigned char *out, size_t size, unsigned strength, int is_resistant,
                    const unsigned char *input, size_t input_size)
{
    (void)context, (void)strength, (void)is_resistant, (void)input, (void)input_size;
    for (size_t done = 0; done < size; done += TLS_SECRET_BYTES) {
        uint8_t block[TLS_SECRET_BYTES];
        stream[3]++;
        tls_derive(stream, block);
        memcpy(out + done, block, size - done < sizeof block ? size - done : sizeof block);
    }
    return 1;
}

static void *new_context(void *provider, void *parent, const OSSL_DISPATCH *parent_calls)
{
    (void)provider, (void)parent, (void)parent_calls;
    return stream;
}

static void free_context(void *context)
{
    (void)context;
}

static int instantiate(void *context, unsigned strength, int is_resistant, const unsigned char *text,
                       size_t size, const OSSL_PARAM parameters[])
{
    (void)context, (void)strength, (void)is_resistant, (void)text, (void)size, (void)parameters;
    return 1;
}

static int succeed(void *context)
{
    (void)context;
    return 1;
}

static int get_parameters(void *context, OSSL_PARAM parameters[])
{
    OSSL_PARAM *limit = OSSL_PARAM_locate(parameters, OSSL_RAND_PARAM_MAX_REQUEST);
    (void)context;
    return !limit || OSSL_PARAM_set_size_t(limit, 1 << 16);
}

static const OSSL_ALGORITHM *query(void *provider, int operation, int *is_uncached)
{
    static const OSSL_DISPATCH calls[] = {{OSSL_FUNC_RAND_NEWCTX, (void (*)(void))new_context},
                                          {OSSL_FUNC_RAND_FREECTX, (void (*)(void))free_context},
                                          {OSSL_FUNC_RAND_INSTANTIATE, (void (*)(void))instantiate},
                                          {OSSL_FUNC_RAND_UNINSTANTIATE, (void (*)(void))succeed},
                                          {OSSL_FUNC_RAND_GENERATE, (void (*)(void))generate},
                                          {OSSL_FUNC_RAND_ENABLE_LOCKING, (void (*)(void))succeed},
                                          {OSSL_FUNC_RAND_GET_CTX_PARAMS, (void (*)(void))get_parameters},
                                          {0, NULL}};
    static const OSSL_ALGORITHM algorithms[] = {{NAME, "provider=" NAME, calls, NULL},
                                                {NULL, NULL, NULL, NULL}};
    (void)provider;
    *is_uncached = 0;
    return operation == OSSL_OP_RAND ? algorithms : NULL;
}

static int start_provider(const OSSL_CORE_HANDLE *core, const OSSL_DISPATCH *core_calls,
                          const OSSL_DISPATCH **out, void **provider)
{
    static const OSSL_DISPATCH calls[] = {{OSSL_FUNC_PROVIDER_QUERY_OPERATION, (void (*)(void))query},
                                          {0, NULL}};
    (void)core, (void)core_calls;
    *out = calls;
    *provider = stream;
    return 1;
}

void tls_init(void)
{
    static OSSL_PROVIDER *volatile provider; /* Reachable until the process exits. */
    if (provider) {
        return;
    }
    tls_must(OPENSSL_init_ssl(OPENSSL_INIT_NO_LOAD_CONFIG | OPENSSL_INIT_NO_ATEXIT, NULL));
    tls_must(OSSL_PROVIDER_add_builtin(NULL, NAME, start_provider));
    provider = OSSL_PROVIDER_try_load(NULL, NAME, 1);
    tls_must(provider && RAND_set_DRBG_type(NULL, NAME, NULL, NULL, NULL));
}
