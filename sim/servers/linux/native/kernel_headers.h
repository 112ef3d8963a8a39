/* Definitions of Linux's interface that the headers of glibc 2.34 and Linux 5.14 lack. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_NATIVE_KERNEL_HEADERS_H
#define SIM_SERVERS_LINUX_NATIVE_KERNEL_HEADERS_H

#include <linux/seccomp.h>
#include <sys/mount.h>

/* glibc has the new mount interface from 2.36 on, where the two headers conflict. */
#ifndef OPEN_TREE_CLONE
#include <linux/mount.h>
#endif

#ifndef SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV
#define SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV (1UL << 5)
#endif

#endif
