/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/cmd.h"

#include "sim/cmd/embedded.h"
#include "sim/servers/server/host/cache.h"

#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

extern char **environ;

/* The script is embedded, so that no file in the working directory can take its place. */
bool cmd_server_get(const char *name)
{
    char folder[SERVER_PATH_MAX];
    if (!server_cache_folder(name, folder)) {
        fprintf(stderr, "faultline server: --get: found no cache folder; set HOME or XDG_CACHE_HOME\n");
        return false;
    }
    struct base_bytes script = cmd_embedded("scenarios/servers/download.sh");
    struct server_arguments words = {0};
    (void)server_arguments_split(&words, "sh -c");
    server_arguments_add(&words, "%.*s", (int)script.size, (const char *)script.data);
    server_arguments_add(&words, "download");
    server_arguments_add(&words, "%s", name);
    server_arguments_add(&words, "%s", folder);
    struct base_bytes source = cmd_embedded("scenarios/servers/hashicorp/main.go");
    server_arguments_add(&words, "%.*s", (int)source.size, (const char *)source.data);
    pid_t child = 0;
    int status = 0;
    (void)fflush(stdout);
    int error = posix_spawn(&child, "/bin/sh", NULL, NULL, words.items, environ);
    server_arguments_release(&words);
    if (error != 0) {
        fprintf(stderr, "faultline server: --get: /bin/sh: %s\n", strerror(error));
        return false;
    }
    if (waitpid(child, &status, 0) != child || status != 0) {
        return false;
    }
    bool is_application = strcmp(name, "patroni") == 0 || strcmp(name, "python-etcd3") == 0 ||
                          strcmp(name, "kube-apiserver") == 0;
    printf("%s is in %s; select it with %s %s\n", name, folder, is_application ? "--mount" : "--server",
           name);
    return true;
}
