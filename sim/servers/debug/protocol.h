/* The syntax of gdb's remote protocol (gdb's manual, appendix E). These functions do no I/O. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_DEBUG_PROTOCOL_H
#define SIM_SERVERS_DEBUG_PROTOCOL_H

#include "core/base/bytes.h"

/* gdb sends no longer packet than the server says it takes, and asks for no more data than that. */
enum { GDB_PACKET_BYTES = 1 << 16, GDB_TEXT_BYTES = 4096 };

/* Zeros are the initial state. */
struct gdb_decoder {
    enum { GDB_BETWEEN, GDB_IN_DATA, GDB_IN_FIRST_DIGIT, GDB_IN_SECOND_DIGIT } state;
    bool is_damaged;
    uint8_t sum;
    uint32_t size;
    char data[GDB_PACKET_BYTES];
};

enum gdb_input {
    GDB_NOTHING,
    GDB_PACKET,    /* It is in the decoder, until the next byte. */
    GDB_DAMAGED,   /* A packet that is too long or has a wrong checksum. */
    GDB_INTERRUPT, /* Ctrl-C */
};

enum gdb_input gdb_decode(struct gdb_decoder *decoder, uint8_t byte);
/* Appends a packet of the text and then the bytes, which are escaped or in hexadecimal. */
void gdb_encode(struct base_buffer *out, const char *text, struct base_bytes bytes, bool as_hex);

enum gdb_request_kind {
    GDB_UNKNOWN,   /* The reply is empty. */
    GDB_MALFORMED, /* The reply is an error. */
    GDB_WRITE,     /* To memory or registers. */
    GDB_SUPPORTED,
    GDB_NO_ACKS,
    GDB_STOP_REASON,
    GDB_ATTACHED,
    GDB_CURRENT_THREAD,
    GDB_SELECT_THREAD,  /* thread: for registers and memory */
    GDB_SELECT_RESUMED, /* thread */
    GDB_IS_ALIVE,       /* thread */
    GDB_READ_REGISTERS,
    GDB_READ_MEMORY,  /* address, size */
    GDB_READ_OBJECT,  /* text is its name; address is an offset; size */
    GDB_INSERT_POINT, /* type, address, size */
    GDB_REMOVE_POINT,
    GDB_PASS_SIGNALS, /* signals */
    GDB_RESUME_ACTIONS,
    GDB_CONTINUE,
    GDB_STEP, /* thread, is_alone */
    GDB_CONTINUE_BACK,
    GDB_STEP_BACK,
    GDB_MONITOR, /* text */
    GDB_FILE_SYSTEM,
    GDB_FILE_OPEN,   /* text; type has the flags */
    GDB_FILE_CLOSE,  /* fd */
    GDB_FILE_READ,   /* fd, size; address is an offset */
    GDB_FILE_STATUS, /* fd */
    GDB_DETACH,
    GDB_KILL
};

struct gdb_request {
    enum gdb_request_kind kind;
    int thread; /* 0: any or all. */
    bool is_alone;
    uint64_t type;
    uint64_t fd;
    uint64_t address;
    uint64_t size;
    uint64_t signals; /* A bit for each of gdb's numbers below 64. */
    char text[GDB_TEXT_BYTES];
};

/* Accepts any bytes. */
void gdb_parse(struct gdb_request *request, struct base_bytes packet);

#endif
