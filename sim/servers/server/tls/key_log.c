/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/tls/key_log.h"

static FILE *key_log;

void tls_key_log_use(FILE *file)
{
    key_log = file;
}

void tls_key_log_line(const char *line)
{
    if (key_log) {
        fprintf(key_log, "%s\n", line);
    }
}

static void put_word(struct base_bytes bytes)
{
    fputc(' ', key_log);
    for (size_t i = 0; i < bytes.size; i++) {
        fprintf(key_log, "%02x", bytes.data[i]);
    }
}

void tls_key_log_secret(const char *label, struct base_bytes client_random, struct base_bytes secret)
{
    if (key_log) {
        fputs(label, key_log);
        put_word(client_random);
        put_word(secret);
        fputc('\n', key_log);
    }
}
