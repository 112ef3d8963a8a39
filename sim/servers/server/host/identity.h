/* What tells one system under test from another: the hashes of its programs, libraries, image and
 * applications. Reports show the identity, and replay lines carry its short form, the build. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_IDENTITY_H
#define SIM_SERVERS_SERVER_HOST_IDENTITY_H

#include "core/base/sha256.h"
#include "sim/servers/server/host/binaries.h"
#include "sim/servers/server/host/file_hash.h"

/* A hash of names and trees of files. */
struct server_tree_hash {
    struct base_sha256 sha;
    uint64_t size_bytes; /* Beyond a limit, files count only with their name and size. */
};

/* Adds a file or a folder, without its own place on the host. */
void server_hash_tree(struct server_tree_hash *hash, const char *path, bool is_only_code);
void server_hash_end(struct base_sha256 *sha, char out[SERVER_SHA256_TEXT]);

/* Checks that machines can load a version of the server, asks for its version, and adds both. */
bool server_identity_add_server(struct server_binaries *binaries, const struct server_driver *driver,
                                struct server_binary *binary, char error[SERVER_ERROR_MAX]);
/* Ends the hash, and appends it to the identity and, with `label`, to the build. */
void server_identity_add(struct server_binaries *binaries, const char *description, const char *label,
                         struct base_sha256 *sha);
/* Completes the identity with the image, and with the host files that the programs needed to start. */
void server_identity_add_root(struct server_binaries *binaries);

#endif
