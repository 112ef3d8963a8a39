/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/protocol.h"

#include <assert.h>
#include <limits.h>
#include <string.h>

enum { CTRL_C = 3, ESCAPE = '}', ESCAPE_MASK = 0x20 };

static int digit_of(int letter)
{
    return letter >= '0' && letter <= '9'   ? letter - '0'
           : letter >= 'a' && letter <= 'f' ? letter - 'a' + 10
           : letter >= 'A' && letter <= 'F' ? letter - 'A' + 10
                                            : -1;
}

/* --- framing: $DATA#XX --- */

enum gdb_input gdb_decode(struct gdb_decoder *decoder, uint8_t byte)
{
    assert(decoder->size <= sizeof decoder->data);
    if (byte == '$') { /* It is escaped in data, so it starts a packet whatever came before. */
        decoder->state = GDB_IN_DATA;
        decoder->is_damaged = false;
        decoder->sum = 0;
        decoder->size = 0;
        return GDB_NOTHING;
    }
    switch (decoder->state) {
    case GDB_BETWEEN:
        return byte == CTRL_C ? GDB_INTERRUPT : GDB_NOTHING;
    case GDB_IN_DATA:
        if (byte == '#') {
            decoder->state = GDB_IN_FIRST_DIGIT;
        } else if (decoder->size == sizeof decoder->data) {
            decoder->is_damaged = true;
        } else {
            decoder->data[decoder->size++] = (char)byte;
            decoder->sum += byte;
        }
        return GDB_NOTHING;
    case GDB_IN_FIRST_DIGIT:
        decoder->is_damaged |= digit_of(byte) != decoder->sum >> 4;
        decoder->state = GDB_IN_SECOND_DIGIT;
        return GDB_NOTHING;
    case GDB_IN_SECOND_DIGIT:
        decoder->is_damaged |= digit_of(byte) != (decoder->sum & 15);
        decoder->state = GDB_BETWEEN;
        break;
    }
    return decoder->is_damaged ? GDB_DAMAGED : GDB_PACKET;
}

static uint8_t *put_hex(uint8_t *at, uint8_t byte)
{
    static const char digits[] = "0123456789abcdef";
    at[0] = (uint8_t)digits[byte >> 4];
    at[1] = (uint8_t)digits[byte & 15];
    return at + 2;
}

void gdb_encode(struct base_buffer *out, const char *text, struct base_bytes bytes, bool as_hex)
{
    assert(!strpbrk(text, "$#}*"));
    uint8_t *start = base_buffer_extend(out, strlen(text) + 2 * bytes.size + sizeof "$#XX");
    uint8_t *at = start;
    *at++ = '$';
    while (*text != '\0') {
        *at++ = (uint8_t)*text++;
    }
    for (size_t i = 0; i < bytes.size; i++) {
        uint8_t byte = bytes.data[i];
        if (as_hex) {
            at = put_hex(at, byte);
        } else if (byte == '$' || byte == '#' || byte == ESCAPE || byte == '*') {
            *at++ = ESCAPE;
            *at++ = byte ^ ESCAPE_MASK;
        } else {
            *at++ = byte;
        }
    }
    uint8_t sum = 0;
    for (const uint8_t *data = start + 1; data < at; data++) {
        sum += *data;
    }
    *at++ = '#';
    out->size = (size_t)(put_hex(at, sum) - out->data);
}

/* --- requests --- */

struct reader {
    const uint8_t *at;
    const uint8_t *end;
    bool has_failed;
};

static bool takes(struct reader *reader, const char *text)
{
    size_t size = strlen(text);
    bool is_there = size <= (size_t)(reader->end - reader->at) && memcmp(reader->at, text, size) == 0;
    reader->at += is_there ? size : 0;
    return is_there;
}

static int next_digit(const struct reader *reader)
{
    return reader->at < reader->end ? digit_of(*reader->at) : -1;
}

static uint64_t read_number(struct reader *reader)
{
    uint64_t number = 0;
    reader->has_failed |= next_digit(reader) < 0;
    for (; next_digit(reader) >= 0; reader->at++) {
        reader->has_failed |= number >> 60 != 0;
        number = number << 4 | (uint64_t)next_digit(reader);
    }
    return number;
}

static uint64_t read_next_number(struct reader *reader)
{
    reader->has_failed |= !takes(reader, ",");
    return read_number(reader);
}

static int read_thread(struct reader *reader)
{
    uint64_t number = takes(reader, "-1") ? 0 : read_number(reader);
    reader->has_failed |= number > INT_MAX;
    return (int)(number & INT_MAX);
}

static void read_hex_text(struct reader *reader, char text[GDB_TEXT_BYTES])
{
    size_t size = 0;
    while (!reader->has_failed && next_digit(reader) >= 0) {
        int high = digit_of(*reader->at++);
        int low = next_digit(reader);
        reader->has_failed = low < 0 || (high | low) == 0 || size + 1 == GDB_TEXT_BYTES;
        if (!reader->has_failed) {
            reader->at++;
            text[size++] = (char)(high << 4 | low);
        }
    }
    text[size] = '\0';
}

/* qXfer:OBJECT:read:ANNEX:OFFSET,LENGTH */
static void read_transfer(struct reader *reader, struct gdb_request *request)
{
    size_t size = 0;
    while (reader->at < reader->end && *reader->at != ':' && size + 1 < GDB_TEXT_BYTES) {
        request->text[size++] = (char)*reader->at++;
    }
    request->text[size] = '\0';
    reader->has_failed = !takes(reader, ":read:");
    while (reader->at < reader->end && !takes(reader, ":")) {
        reader->at++;
    }
    request->address = read_number(reader);
    request->size = read_next_number(reader);
}

/* vCont;ACTION[:THREAD]… The seed decides which threads run and which signals they get, so only a step
 * matters, and whether gdb expects other threads to stand still meanwhile. */
static void read_actions(struct reader *reader, struct gdb_request *request)
{
    request->is_alone = true;
    do {
        bool has_signal = reader->at < reader->end && (*reader->at == 'S' || *reader->at == 'C');
        bool steps = takes(reader, "s") || takes(reader, "S");
        reader->has_failed |= !steps && !takes(reader, "c") && !takes(reader, "C");
        if (has_signal) {
            (void)read_number(reader);
        }
        int thread = takes(reader, ":") ? read_thread(reader) : 0;
        request->is_alone &= thread != 0;
        if (request->kind != GDB_STEP && (steps || request->thread == 0)) {
            request->kind = steps ? GDB_STEP : GDB_CONTINUE;
            request->thread = thread;
        }
    } while (!reader->has_failed && takes(reader, ";"));
}

static void read_signals(struct reader *reader, struct gdb_request *request)
{
    while (!reader->has_failed && reader->at < reader->end) {
        uint64_t number = read_number(reader);
        request->signals |= number < 64 ? UINT64_C(1) << number : 0;
        (void)takes(reader, ";");
    }
}

static void read_arguments(struct reader *reader, struct gdb_request *request)
{
    enum gdb_request_kind kind = request->kind;
    if (kind == GDB_SELECT_THREAD || kind == GDB_SELECT_RESUMED || kind == GDB_IS_ALIVE) {
        request->thread = read_thread(reader);
    } else if (kind == GDB_READ_MEMORY) {
        request->address = read_number(reader);
        request->size = read_next_number(reader);
    } else if (kind == GDB_READ_OBJECT) {
        read_transfer(reader, request);
    } else if (kind == GDB_INSERT_POINT || kind == GDB_REMOVE_POINT) {
        request->type = read_number(reader);
        request->address = read_next_number(reader);
        request->size = read_next_number(reader);
    } else if (kind == GDB_PASS_SIGNALS) {
        read_signals(reader, request);
    } else if (kind == GDB_CONTINUE) {
        read_actions(reader, request);
    } else if (kind == GDB_MONITOR) {
        read_hex_text(reader, request->text);
    } else if (kind == GDB_FILE_OPEN) {
        read_hex_text(reader, request->text);
        request->type = read_next_number(reader);
        (void)read_next_number(reader);
    } else if (kind == GDB_FILE_CLOSE || kind == GDB_FILE_STATUS) {
        request->fd = read_number(reader);
    } else if (kind == GDB_FILE_READ) {
        request->fd = read_number(reader);
        request->size = read_next_number(reader);
        request->address = read_next_number(reader);
    } else {
        reader->at = reader->end;
    }
}

void gdb_parse(struct gdb_request *request, struct base_bytes packet)
{
    static const struct {
        const char *name;
        bool is_whole; /* Otherwise it is a prefix. */
        enum gdb_request_kind kind;
    } names[] = {
        {"qSupported", false, GDB_SUPPORTED},
        {"QStartNoAckMode", true, GDB_NO_ACKS},
        {"?", true, GDB_STOP_REASON},
        {"qAttached", false, GDB_ATTACHED},
        {"qC", true, GDB_CURRENT_THREAD},
        {"Hg", false, GDB_SELECT_THREAD},
        {"Hc", false, GDB_SELECT_RESUMED},
        {"T", false, GDB_IS_ALIVE},
        {"g", true, GDB_READ_REGISTERS},
        {"m", false, GDB_READ_MEMORY},
        {"qXfer:", false, GDB_READ_OBJECT},
        {"Z", false, GDB_INSERT_POINT},
        {"z", false, GDB_REMOVE_POINT},
        {"QPassSignals:", false, GDB_PASS_SIGNALS},
        {"vCont?", true, GDB_RESUME_ACTIONS},
        {"vCont;", false, GDB_CONTINUE},
        {"bc", true, GDB_CONTINUE_BACK},
        {"bs", true, GDB_STEP_BACK},
        {"qRcmd,", false, GDB_MONITOR},
        {"vFile:setfs:", false, GDB_FILE_SYSTEM},
        {"vFile:open:", false, GDB_FILE_OPEN},
        {"vFile:close:", false, GDB_FILE_CLOSE},
        {"vFile:pread:", false, GDB_FILE_READ},
        {"vFile:fstat:", false, GDB_FILE_STATUS},
        {"D", false, GDB_DETACH},
        {"k", true, GDB_KILL},
        {"G", false, GDB_WRITE},
        {"P", false, GDB_WRITE},
        {"M", false, GDB_WRITE},
        {"X", false, GDB_WRITE},
    };
    memset(request, 0, offsetof(struct gdb_request, text) + 1);
    for (size_t i = 0; packet.size > 0 && i < sizeof names / sizeof names[0]; i++) {
        struct reader reader = {packet.data, packet.data + packet.size, false};
        if (takes(&reader, names[i].name) && (!names[i].is_whole || reader.at == reader.end)) {
            request->kind = names[i].kind;
            read_arguments(&reader, request);
            assert(reader.at <= reader.end);
            request->kind = reader.has_failed || reader.at != reader.end ? GDB_MALFORMED : request->kind;
            return;
        }
    }
}
