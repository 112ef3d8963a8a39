/* The places where a Go program's own code uses a mutex or a channel, including inlined uses. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SYMBOLS_LOCK_SITES_H
#define SIM_SYMBOLS_LOCK_SITES_H

#include <stdbool.h>
#include <stdint.h>

enum { SYMBOLS_SITE_NAME_BYTES = 96 };

/* An instruction at which Go may preempt a goroutine: the one after an unlock, or else that of the operation. */
struct symbols_lock_site {
    uint64_t address; /* As in the file. */
    /* Of the function's name and of the layout of its lines. It stays if the function only moves. */
    uint64_t fingerprint;
    char name[SYMBOLS_SITE_NAME_BYTES];     /* "folder/file.go:LINE". Several sites may share it. */
    char function[SYMBOLS_SITE_NAME_BYTES]; /* Of that line, without its package. */
    bool is_inferred; /* An inlined Lock whose instruction the compiler attributes to the caller. */
};

struct symbols_lock_sites {
    struct symbols_lock_site *items; /* By address; for free(). */
    uint32_t count, capacity;
    uint64_t yield_address; /* Of runtime.asyncPreempt. */
};

/* A file that is damaged or no Go program has fewer sites or none. */
struct symbols_lock_sites symbols_read_lock_sites(const char *path);
bool symbols_is_go(const char *path);

#endif
