/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/host/cache.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The XDG Base Directory Specification says to ignore a relative path. */
static bool cache_folder(const char *part, const char *name, char out[SERVER_PATH_MAX])
{
    const char *cache = getenv("XDG_CACHE_HOME");
    bool is_set = cache && cache[0] == '/';
    const char *base = is_set ? cache : getenv("HOME");
    return base && base[0] != '\0' &&
           snprintf(out, SERVER_PATH_MAX, "%s%s/faultline/%s%s", base, is_set ? "" : "/.cache", part, name) <
               SERVER_PATH_MAX;
}

bool server_cache_folder(const char *name, char out[SERVER_PATH_MAX])
{
    return cache_folder("servers/", name, out);
}

bool server_cache_images(char out[SERVER_PATH_MAX])
{
    return cache_folder("images", "", out);
}

bool server_cache_hashes(unsigned entry, char out[SERVER_PATH_MAX])
{
    char name[16];
    (void)snprintf(name, sizeof name, "%03x", entry);
    return cache_folder("hashes/", name, out);
}

bool server_is_release(const char *word)
{
    return strncmp(word, "etcd@", strlen("etcd@")) == 0 && !strchr(word, '/');
}

bool server_find_release(const char *release, char out[SERVER_PATH_MAX], char error[SERVER_ERROR_MAX])
{
    if (server_find_unpacked(release, "usr/bin/etcd", out)) {
        return true;
    }
    (void)snprintf(error, SERVER_ERROR_MAX,
                   "found no %.100s in the cache. Download it with: faultline server --get %.100s", release,
                   release);
    return false;
}
