/* Reports a false `always` in each way that an Antithesis SDK does, and keeps running. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int main(int argc, char **argv)
{
    const char *mode = argc > 1 ? argv[1] : "idle";
    char line[512];
    char path[256];
    (void)snprintf(line, sizeof line,
                   "{\"antithesis_assert\":%s{\"assert_type\":\"always\",\"condition\":%s,\"hit\":true,"
                   "\"must_hit\":true,\"message\":\"the balance is right\",\"details\":{\"limit\":%s}}}",
                   mode[0] == '/' ? "\n" : "", argc > 3 ? argv[3] : "false", argc > 2 ? argv[2] : "1");
    (void)snprintf(path, sizeof path, "%s/sdk.jsonl", getenv("ANTITHESIS_OUTPUT_DIR"));
    if (mode[0] == '/') {
        void (*send)(const char *data, size_t size) = NULL;
        *(void **)&send = dlsym(dlopen(mode, RTLD_NOW), "fuzz_json_data");
        send(line, strlen(line));
    } else if (strcmp(mode, "idle") != 0) { /* Like the C++ SDK 0.4.5, it never flushes. */
        FILE *out = fopen(strcmp(mode, "folder") == 0 ? path : getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "a");
        if (!out || fprintf(out, "%s\n", line) < 0) {
            return 1;
        }
    }
    return pause();
}
