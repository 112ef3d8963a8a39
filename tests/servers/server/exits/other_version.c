/* Reports the version 3.6.0 as etcd, or ETCDCTL as etcdctl. Any other command waits for ever. */
/* SPDX-License-Identifier: Apache-2.0 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#ifndef ETCDCTL
#define ETCDCTL "3.4.23"
#endif

int main(int count, char **arguments)
{
    if (count == 2 && strcmp(arguments[1], "version") == 0) {
        return puts("etcdctl version: " ETCDCTL) < 0;
    }
    if (count == 2) {
        return puts("etcd Version: 3.6.0") < 0;
    }
    return pause();
}
