/* The user's cache: servers that `faultline server --get` has fetched, images and hashes. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_HOST_CACHE_H
#define SIM_SERVER_HOST_CACHE_H

#include "sim/server/host/binaries.h"

/* The folder for "redis" or "etcd@3.7.1", which need not exist. Returns false without a home folder. */
bool server_cache_folder(const char *name, char out[SERVER_PATH_MAX]);
/* Likewise, the folder of unpacked images. */
bool server_cache_images(char out[SERVER_PATH_MAX]);
/* Likewise, a file that holds a hash. */
bool server_cache_hashes(unsigned entry, char out[SERVER_PATH_MAX]);
/* Does the word have the form "etcd@VERSION"? */
bool server_is_release(const char *word);
/* Finds the server binary of such a release, or explains how to get it. */
bool server_find_release(const char *release, char out[SERVER_PATH_MAX], char error[SERVER_ERROR_MAX]);

#endif
