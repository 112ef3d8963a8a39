/* dump FILE: prints what Faultline reads from a Compose file, as JSON. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/compose.h"

#include <stdio.h>

int main(int argc, char **argv)
{
    char error[COMPOSE_ERROR_MAX] = "usage: dump FILE";
    struct compose_options options = {.path = argv[argc - 1],
                                      .variables = json_object(),
                                      .allowed_folders = (const char *const[]){"/", NULL}};
    json_t *services = argc == 2 ? compose_read(&options, error) : NULL;
    int status =
        services ? json_dumpf(services, stdout, JSON_INDENT(1)) : (fprintf(stderr, "%s\n", error), 1);
    json_decref(services);
    json_decref(options.variables);
    return status;
}
