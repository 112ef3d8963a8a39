/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/machine/requests.h"

#include "sim/world/programs/request_point.h"

bool server_is_http2_control(struct base_bytes bytes)
{
    enum { HEADER_BYTES = 9, DATA = 0, HEADERS = 1, LAST_TYPE = 9, END_STREAM = 1 };
    static const char preface[] = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    size_t at = 0;
    if (bytes.size >= strlen(preface) && memcmp(bytes.data, preface, strlen(preface)) == 0) {
        at = strlen(preface);
    }

    while (at + HEADER_BYTES <= bytes.size) {
        const uint8_t *header = bytes.data + at;
        uint8_t type = header[3];
        bool ends_stream = type == HEADERS && (header[4] & END_STREAM) != 0;
        if (type == DATA || type > LAST_TYPE || ends_stream) {
            return false;
        }
        at += HEADER_BYTES + (size_t)(header[0] << 16 | header[1] << 8 | header[2]);
    }
    return at == bytes.size;
}

void server_requests_tap(struct server_node *node, const struct linux_tap *event)
{
    bool is_watched = node->world->reach && node->machine->role == SIM_ROLE_APPLICATION;
    if (!is_watched || event->kind != LINUX_TAP_SENT || server_is_http2_control(event->bytes)) {
        return;
    }

    uint32_t peer = server_machine_at(node->world, event->peer_address);
    if (peer != node->machine->number) {
        node->request.peer = peer;
        node->request.size_bytes += event->bytes.size;
    }
}

void server_requests_pass(struct server_node *node, const struct linux_call *call)
{
    const struct sim_point point = {.when = SIM_POINT_AFTER,
                                    .verb = SIM_VERB_SYSCALL,
                                    .machine = node->machine->number,
                                    .word = SIM_REQUEST_CALL,
                                    .peer = node->request.peer,
                                    .index = node->request.size_bytes,
                                    .path = ""};
    node->request.peer = 0;
    node->request.size_bytes = 0;

    if (call->is_after && point.peer != 0 && node->machine->is_alive) {
        (void)sim_machine_pass(node->machine, &point);
    }
}
