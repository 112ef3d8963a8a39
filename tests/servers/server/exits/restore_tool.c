/* Stands in for etcdutl, and fails as the cluster's token says. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int main(int argc, char **argv)
{
    const char *token = "";
    for (int i = 1; i < argc; i++) {
        token = strstr(argv[i], "-token=") ? argv[i] : token;
    }
    fputs(strstr(token, "options")     ? "Error: --mark-compacted required if --revision-bump > 0\n"
          : strstr(token, "flag")      ? "Error: unknown flag: --bump-revision\n"
          : strstr(token, "directory") ? "Error: data-dir \"/data/etcd\" not empty or could not be read\n"
                                       : "Error: expected sha256 [1], got [2]\n",
          stderr);
    if (strstr(token, "abort")) {
        abort();
    }
    if (strstr(token, "panic")) {
        fputs("panic: invalid page\n\ngoroutine 1 [running]:\nmain.restore()\n\t/main.go:1 +0x1\n", stderr);
        return 2;
    }
    return 1;
}
