/* dump FILE [SERVER]: prints what Faultline reads from a manifest, as JSON. The status is 1 after a refusal,
 * and 2 if the file would be taken for a Compose file. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/kubernetes/kubernetes.h"

#include <stdio.h>

int main(int argc, char **argv)
{
    if (argc < 2) {
        fprintf(stderr, "usage: dump MANIFEST [SERVER]\n");
        return 2;
    }
    bool is_manifest = kubernetes_is_manifest(argv[1]);
    char error[COMPOSE_ERROR_MAX];
    struct compose_options options = {.path = argv[1], .refusals = json_array()};
    json_t *containers = kubernetes_read(&options, argv[2], error);
    if (containers) {
        (void)json_dumpf(containers, stdout, JSON_INDENT(1));
    } else {
        fprintf(stderr, "%s\n", error);
    }
    for (size_t i = 0; i < json_array_size(options.refusals); i++) {
        fprintf(stderr, "%s\n", json_string_value(json_array_get(options.refusals, i)));
    }
    int status = containers ? 0 : 1;
    json_decref(containers);
    json_decref(options.refusals);
    return is_manifest ? status : 2;
}
