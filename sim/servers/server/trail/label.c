/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/trail/label.h"

#include "sim/base/environment.h"
#include "sim/base/private_values.h"

#include <stdlib.h>
#include <string.h>

enum {
    EXAMINED_BYTES = 2048,
    PREFIX_BYTES_MAX = 8,
    RUN_BYTES_MIN = 12 /* Binary data has shorter runs of text by chance. */
};

static const char ellipsis[] = "…";

static bool is_space(uint8_t byte)
{
    return byte == ' ' || byte == '\t' || byte == '\r' || byte == '\n';
}

static size_t end_of_text(struct base_bytes bytes, size_t at)
{
    while (at < bytes.size && (is_space(bytes.data[at]) || (bytes.data[at] > ' ' && bytes.data[at] <= '~'))) {
        at++;
    }
    return at;
}

/* The part of HTTP's head after its first line; empty for another message. */
static struct base_bytes find_header_fields(struct base_bytes text)
{
    const uint8_t *line_end = memmem(text.data, text.size, "\r\n", 2);
    if (!line_end || !memmem(text.data, (size_t)(line_end - text.data), "HTTP/1.", strlen("HTTP/1."))) {
        return (struct base_bytes){0};
    }

    const uint8_t *head_end = memmem(text.data, text.size, "\r\n\r\n", 4);
    if (!head_end) {
        head_end = text.data + text.size;
    }
    return (struct base_bytes){line_end, (size_t)(head_end - line_end)};
}

static void put_text(struct base_bytes text, bool is_whole, char out[SIM_LABEL_BYTES])
{
    const struct base_bytes fields = find_header_fields(text);
    size_t length = 0;
    size_t at = 0;
    for (; at < text.size && length + sizeof ellipsis < SIM_LABEL_BYTES; at++) {
        if (fields.size > 0 && text.data + at == fields.data) {
            at += fields.size - 1;
        } else if (!is_space(text.data[at])) {
            out[length++] = (char)text.data[at];
        } else if (length > 0 && out[length - 1] != ' ') {
            out[length++] = ' ';
        }
    }

    if (length > 0 && out[length - 1] == ' ') {
        length--;
    }
    out[length] = '\0';
    if (length > 0 && (at < text.size || !is_whole)) {
        memcpy(out + length, ellipsis, sizeof ellipsis);
    }
}

void server_message_label(struct base_bytes message, char out[SIM_LABEL_BYTES])
{
    out[0] = '\0';
    if (sim_private_values_in_use()) { /* The values of a user's snapshot may be anywhere in it. */
        return;
    }

    /* Masking comes first, since a secret that is cut would not be recognised. */
    bool is_whole = message.size <= EXAMINED_BYTES;
    if (!is_whole) {
        message.size = EXAMINED_BYTES;
    }
    char *masked = sim_environment_hide(&message, SIM_HIDE_LONG);

    for (size_t start = 0; start <= PREFIX_BYTES_MAX && start < message.size; start++) {
        size_t end = end_of_text(message, start);
        bool is_all_text = start == 0 && end == message.size;
        bool is_length = start > 0 && message.data[start] == (uint8_t)(end - start - 1);
        if (!is_length && (is_all_text || end - start >= RUN_BYTES_MIN)) {
            put_text((struct base_bytes){message.data + start, end - start}, is_whole && end == message.size,
                     out);
            break;
        }
    }
    free(masked);
}
