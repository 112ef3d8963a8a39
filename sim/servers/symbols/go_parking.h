/* The code of the Go runtime with which sim/servers/linux/process/go_parking.c takes a goroutine off its processor. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SYMBOLS_GO_PARKING_H
#define SIM_SERVERS_SYMBOLS_GO_PARKING_H

#include <stdint.h>

/* Addresses are as in the file. */
struct symbols_go_parking {
    uint64_t enter_address;    /* runtime.entersyscallblock, or else runtime.entersyscall. */
    uint64_t exit_address;     /* runtime.exitsyscall */
    uint64_t epilogue_address; /* Where runtime.asyncPreempt drops the registers that it has saved. */
    uint32_t saved_bytes;      /* The size of those. */
};

/* Returns all zero unless the file is a Go program whose runtime has all of that code. */
struct symbols_go_parking symbols_read_go_parking(const char *path);

#endif
