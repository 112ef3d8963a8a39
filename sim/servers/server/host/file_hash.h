/* Hashes of host files. Those of large files are kept in the user's cache, until the file changes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_FILE_HASH_H
#define SIM_SERVERS_SERVER_HOST_FILE_HASH_H

#include <stdbool.h>
#include <stdint.h>

enum { SERVER_SHA256_TEXT = 65 };

/* SHA-256 in hexadecimal. Returns false, with errno set, if the file cannot be read. */
bool server_hash_file(const char *path, char out[SERVER_SHA256_TEXT]);
/* The 64-bit hash from which a replay line's --inputs is made; 0 if the file cannot be read. */
uint64_t server_short_hash_file(const char *path);
/* Changes whenever the file is written or replaced. Never 0. */
uint64_t server_file_stamp(const char *path);

#endif
