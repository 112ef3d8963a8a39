/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/release.h"

#include <stdio.h>
#include <string.h>

bool etcd_is_release(const char *word)
{
    return strncmp(word, "etcd@", strlen("etcd@")) == 0 && !strchr(word, '/');
}

bool etcd_find_release(const char *release, char out[SERVER_PATH_MAX], char error[SERVER_ERROR_MAX])
{
    if (server_find_unpacked(release, "usr/bin/etcd", out)) {
        return true;
    }
    (void)snprintf(error, SERVER_ERROR_MAX,
                   "found no %.100s in the cache. Download it with: faultline server --get %.100s", release,
                   release);
    return false;
}
