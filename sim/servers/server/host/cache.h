/* The user's cache: servers that `faultline server --get` has fetched, images, hashes and last failures. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SERVER_HOST_CACHE_H
#define SIM_SERVERS_SERVER_HOST_CACHE_H

#include "sim/servers/server/host/binaries.h"

/* The folder for "redis" or "etcd@3.7.1", which need not exist. Returns false without a home folder. */
bool server_cache_folder(const char *name, char out[SERVER_PATH_MAX]);
/* Likewise, the folder of unpacked images. */
bool server_cache_images(char out[SERVER_PATH_MAX]);
/* Likewise, a file that holds a hash. */
bool server_cache_hashes(unsigned entry, char out[SERVER_PATH_MAX]);
/* Likewise, a file in any part of the cache, such as "last/". */
bool server_cache_path(const char *part, const char *name, char out[SERVER_PATH_MAX]);
/* Creates or replaces such a file, and its folders. Other processes see all of it or nothing. */
bool server_cache_write(const char *path, struct base_bytes bytes, unsigned mode);
/* Removes all but the most recently modified files of a part. */
void server_cache_prune(const char *part, uint32_t count_max);
/* Stores a program under a hash of its bytes. Only the 64 most recently used ones stay. */
bool server_cache_program(struct base_bytes bytes, char out[SERVER_PATH_MAX]);
/* Is this the path of such a copy? */
bool server_cache_has_program(const char *path);

#endif
