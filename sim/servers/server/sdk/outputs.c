/* Leads every output that an SDK may choose to the machine's report file. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/sdk/sdk.h"

#define OUTPUT_FOLDER "/dev/antithesis"

void server_sdk_install(struct server_node *node)
{
    if (!node->has_sdk) {
        node->has_sdk = true;
        linux_kernel_add_report_file(node->kernel);
        linux_kernel_link_report_file(node->kernel, OUTPUT_FOLDER "/sdk.jsonl");
        linux_kernel_replace_library(node->kernel, "/usr/lib/libvoidstar.so",
                                     (struct base_bytes){server_voidstar, server_voidstar_size});
    }
}

void server_sdk_add_environment(struct server_arguments *environment)
{
    static const char *const settings[] = {"ANTITHESIS_SDK_LOCAL_OUTPUT=" LINUX_REPORT_PATH,
                                           "ANTITHESIS_OUTPUT_DIR=" OUTPUT_FOLDER};
    for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
        uint32_t slot = 0;
        while (slot < environment->count &&
               strncmp(environment->items[slot], settings[i], strcspn(settings[i], "=") + 1) != 0) {
            slot++;
        }
        if (slot == environment->count) {
            server_arguments_add(environment, "%s", settings[i]);
        }
    }
}
