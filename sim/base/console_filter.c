/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* fopencookie */
#include "sim/base/console_filter.h"

#include <errno.h>
#include <stdbool.h>
#include <string.h>
#include <unistd.h>

enum {
    CHUNK_BYTES = 4096,
    ESCAPED_BYTES_MAX = 12, /* For one byte, and the one that has waited for it. */
    C1_LEAD = 0xc2          /* In UTF-8, this and a byte from 0x80 to 0x9f are a control character. */
};

static FILE *filtered;
static unsigned char
    waiting; /* A carriage return or C1_LEAD, whose meaning depends on the next byte; or 0. */

static bool write_all(const char *bytes, size_t size)
{
    while (size > 0) {
        ssize_t written = write(STDOUT_FILENO, bytes, size);
        if (written < 0 && errno != EINTR) {
            return false;
        }
        if (written > 0) {
            bytes += written;
            size -= (size_t)written;
        }
    }
    return true;
}

static size_t put_byte(char *out, unsigned char byte, bool is_control)
{
    if (is_control) {
        return (size_t)snprintf(out, sizeof "\\x00", "\\x%02x", byte);
    }
    *out = (char)byte;
    return 1;
}

static size_t filter_byte(char *out, unsigned char byte)
{
    bool ends_c1 = waiting == C1_LEAD && byte >= 0x80 && byte <= 0x9f;
    size_t size = 0;
    if (waiting != 0) {
        size = put_byte(out, waiting, ends_c1 || (waiting == '\r' && byte != '\n'));
        waiting = 0;
    }

    if (byte == '\r' || byte == C1_LEAD) {
        waiting = byte;
        return size;
    }
    bool is_c0 = (byte < ' ' && byte != '\n' && byte != '\t') || byte == 0x7f;
    return size + put_byte(out + size, byte, is_c0 || ends_c1);
}

static ssize_t write_filtered(void *cookie, const char *bytes, size_t size)
{
    (void)cookie;
    for (size_t done = 0; done < size;) {
        char chunk[CHUNK_BYTES];
        size_t used = 0;
        while (done < size && used + ESCAPED_BYTES_MAX <= sizeof chunk) {
            used += filter_byte(chunk + used, (unsigned char)bytes[done++]);
        }
        if (!write_all(chunk, used)) {
            return 0;
        }
    }
    return (ssize_t)size;
}

void sim_console_filter_begin(void)
{
    filtered = fopencookie(NULL, "w", (cookie_io_functions_t){.write = write_filtered});
    if (!filtered) {
        return;
    }

    if (isatty(STDOUT_FILENO)) {
        (void)setvbuf(filtered, NULL, _IOLBF, 0);
    }
    (void)fflush(stdout);
    stdout = filtered;
}

int sim_console_descriptor(FILE *out)
{
    if (out == filtered) {
        return STDOUT_FILENO;
    }
    return fileno(out);
}

void sim_console_control(FILE *out, const char *sequence)
{
    if (out != filtered) {
        (void)fputs(sequence, out);
    } else if (fflush(out) == 0) {
        (void)write_all(sequence, strlen(sequence));
    }
}
