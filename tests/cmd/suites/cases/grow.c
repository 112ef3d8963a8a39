/* SPDX-License-Identifier: Apache-2.0 */
/* Leaks 100 MiB. */
#define _DEFAULT_SOURCE
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int main(void)
{
    for (int i = 0; i < 100; i++) {
        memset(malloc(1 << 20), 1, 1 << 20);
        usleep(20000);
    }
    _exit(0);
}
