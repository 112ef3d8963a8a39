/* The places where a program's own code can wait for other threads to overtake it. In Go, those are its uses of mutexes,
 * channels and the like, including inlined ones. In other languages, they are all statements. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_SYMBOLS_LOCK_SITES_H
#define SIM_SERVERS_SYMBOLS_LOCK_SITES_H

#include "sim/servers/symbols/go_parking.h"

#include <stdbool.h>
#include <stdint.h>

enum { SYMBOLS_SITE_NAME_BYTES = 96 };

/* In Go, an instruction at which a goroutine may be preempted: the one after an unlock or a `go`, or else that of the
 * operation. Otherwise the first instruction of a statement. */
struct symbols_lock_site {
    uint64_t address; /* As in the file. */
    /* At a channel receive or a select, the instruction after it; otherwise 0. No site has that address. */
    uint64_t after_address;
    /* Of the function's name and of the layout of its lines. It stays if the function only moves. */
    uint64_t fingerprint;
    char name[SYMBOLS_SITE_NAME_BYTES];     /* "folder/file.go:LINE". Several sites may share it. */
    char function[SYMBOLS_SITE_NAME_BYTES]; /* Of that line, without its package. */
    bool is_go;
    bool is_for_applications; /* A kind of site that servers lack. */
    bool is_plain;            /* A statement that does not synchronize. */
    bool needs_name;          /* It may not synchronize at all, so no share has it. */
    bool is_wait;             /* Between the predicate of a condition variable and its wait. */
    bool is_call; /* No instruction, but the end of a system call, with a name such as "futex@216". */
};

struct symbols_lock_sites {
    struct symbols_lock_site *items; /* By address; for free(). */
    uint32_t count, capacity;
    uint64_t yield_address; /* Of runtime.asyncPreempt; 0 unless the program is in Go. */
    struct symbols_go_parking parking;
};

/* A file that is damaged, or that has neither Go's tables nor DWARF, has fewer sites or none. */
struct symbols_lock_sites symbols_read_lock_sites(const char *path);
bool symbols_is_go(const char *path);

#endif
