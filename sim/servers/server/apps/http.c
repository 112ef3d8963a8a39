/* A scenario's HTTP requests, each on a connection of its own over the simulated network. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/apps/apps.h"

#include "sim/base/memory.h"
#include "sim/servers/server/others.h"
#include "sim/servers/server/protocols/http_parser.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum { RESPONSE_MIB_MAX = 16 };

struct server_exchange {
    struct server_exchange *next;
    struct server_node *node;
    struct linux_connection *connection; /* NULL once the kernel has freed it. */
    void (*done)(void *context, const struct sim_http_response *response);
    void *context;
    struct server_other *other; /* NULL if the checkers need not know of it. */
    uint64_t timer;
    bool is_connected;
    size_t received_bytes;
    struct server_http_parser parser;
    struct base_buffer body;
};

struct location {
    struct base_bytes authority;
    uint32_t address;
    uint16_t port;
    const char *target;
};

static void finish(struct server_exchange *exchange, const char *error)
{
    struct server_exchange **at = &exchange->node->exchanges;
    while (*at != exchange) {
        at = &(*at)->next;
    }
    *at = exchange->next;
    sim_world_cancel(exchange->node->world, exchange->timer);
    if (!error) { /* Without a response, it may take effect at any time. */
        server_other_end(exchange->other);
    }
    if (exchange->connection) {
        linux_connection_close(exchange->connection);
    }
    if (exchange->done) {
        exchange->done(exchange->context,
                       &(struct sim_http_response){.error = error,
                                                   .was_sent = exchange->is_connected,
                                                   .status = exchange->parser.status,
                                                   .headers = base_buffer_view(&exchange->parser.headers),
                                                   .body = base_buffer_view(&exchange->body)});
    }
    server_http_release(&exchange->parser);
    base_buffer_release(&exchange->body);
    free(exchange);
}

static void on_connected(void *context)
{
    ((struct server_exchange *)context)->is_connected = true;
}

static void on_data(void *context, struct base_bytes bytes)
{
    struct server_exchange *exchange = context;
    exchange->received_bytes += bytes.size;
    if (exchange->received_bytes > (size_t)RESPONSE_MIB_MAX << 20) {
        sim_world_halt(exchange->node->world, SIM_HALT_USAGE,
                       "c:http: found a response of more than %d MiB, which is the limit", RESPONSE_MIB_MAX);
    }
    enum server_http_event event;
    do {
        struct base_bytes piece = {0};
        event = server_http_next(&exchange->parser, &bytes, &piece);
        server_buffer_add(&exchange->body, piece);
    } while (event == SERVER_HTTP_HEAD || event == SERVER_HTTP_BODY);
    if (event == SERVER_HTTP_MALFORMED || exchange->parser.has_flaw) {
        finish(exchange, "malformed response");
    } else if (event == SERVER_HTTP_END) {
        finish(exchange, NULL);
    }
}

static void on_closed(void *context, int error)
{
    struct server_exchange *exchange = context;
    exchange->connection = NULL;
    if (error == 0) {
        finish(exchange, server_http_ends_with_stream(&exchange->parser) ? NULL : "connection closed");
    } else {
        finish(exchange, error == ECONNREFUSED ? "connection refused"
                         : error == ETIMEDOUT  ? "timeout"
                                               : "connection reset");
    }
}

static void on_deadline(void *context)
{
    struct server_exchange *exchange = context;
    exchange->timer = 0;
    finish(exchange, "timeout");
}

/* Returns 0 for an unknown host. */
static uint32_t resolve(const struct sim_world *world, const char *host)
{
    struct in_addr literal;
    if (inet_pton(AF_INET, strcmp(host, "localhost") == 0 ? "127.0.0.1" : host, &literal) == 1) {
        return ntohl(literal.s_addr);
    }
    for (const struct sim_machine *machine = NULL; (machine = sim_machine_next(world, machine));) {
        char current[SERVER_HOST_MAX]; /* After m:move, c:endpoints has this name. */
        server_host_name(machine, current);
        if (strcmp(machine->name, host) == 0 || strcmp(current, host) == 0) {
            return server_address_of(machine);
        }
    }
    return 0;
}

static bool locate(const struct sim_world *world, const char *url, struct location *out)
{
    char host[64];
    if (strncmp(url, "http://", strlen("http://")) != 0 || url[strcspn(url, " \t\r\n")] != '\0') {
        return false;
    }
    url += strlen("http://");
    size_t length = strcspn(url, ":/?");
    char *end = NULL;
    unsigned long port = url[length] == ':' ? strtoul(url + length + 1, &end, 10) : 80;
    (void)snprintf(host, sizeof host, "%.*s", (int)length, url);
    out->target = end ? end : url + length;
    out->authority = (struct base_bytes){(const uint8_t *)url, (size_t)(out->target - url)};
    out->address = resolve(world, host);
    out->port = (uint16_t)port;
    return out->address != 0 && port >= 1 && port <= UINT16_MAX && strchr("/?", *out->target);
}

static bool has_header(struct base_bytes headers, const char *name)
{
    size_t length = strlen(name);
    for (size_t i = 0; i + length <= headers.size; i++) {
        if ((i == 0 || headers.data[i - 1] == '\n') &&
            strncasecmp((const char *)headers.data + i, name, length) == 0) {
            return true;
        }
    }
    return false;
}

static void send_request(struct linux_connection *connection, const struct sim_http_request *request,
                         const struct location *location)
{
    struct base_buffer text = {.allocator = &sim_memory};
    char length[64];
    (void)snprintf(length, sizeof length, "Content-Length: %zu\r\n", request->body.size);
    server_buffer_add(&text, base_bytes_of(request->method));
    server_buffer_add(&text, base_bytes_of(location->target[0] == '/' ? " " : " /"));
    server_buffer_add(&text, base_bytes_of(location->target));
    server_buffer_add(&text, base_bytes_of(" HTTP/1.1\r\nConnection: close\r\n"));
    if (!has_header(request->headers, "host:")) {
        server_buffer_add(&text, base_bytes_of("Host: "));
        server_buffer_add(&text, location->authority);
        server_buffer_add(&text, base_bytes_of("\r\n"));
    }
    if (!has_header(request->headers, "content-length:")) {
        server_buffer_add(&text, base_bytes_of(length));
    }
    server_buffer_add(&text, request->headers);
    server_buffer_add(&text, base_bytes_of("\r\n"));
    server_buffer_add(&text, request->body);
    linux_connection_send(connection, base_buffer_view(&text));
    base_buffer_release(&text);
}

const char *server_http_request(struct sim_world *world, struct sim_http_request *request)
{
    struct location location;
    if (!locate(world, request->url, &location)) {
        return sim_refuse(world,
                          "found \"%.100s\", expected an http URL of a simulated machine, without spaces, "
                          "such as \"http://a1:8080/health\"",
                          request->url);
    }
    struct sim_machine *machine = server_operator_or(world, request->machine);
    if (!machine->is_powered) {
        return sim_refuse(world, "%s is powered off", machine->name);
    }
    struct server_node *node = server_node_of(machine);
    request->server = server_is_local(node, location.address) ? machine->number
                                                              : server_machine_at(world, location.address);
    struct server_exchange *exchange = sim_allocate(sizeof *exchange);
    bool is_head = strcmp(request->method, "HEAD") == 0;
    *exchange = (struct server_exchange){.next = node->exchanges,
                                         .node = node,
                                         .done = request->done,
                                         .context = request->context,
                                         .body.allocator = &sim_memory};
    server_http_init(&exchange->parser, is_head ? SERVER_HTTP_RESPONSES_TO_HEAD : SERVER_HTTP_RESPONSES);
    node->exchanges = exchange;
    /* These two methods change nothing (RFC 9110 §9.2.1), so they matter only if the driver can check the reply. */
    if (node->server->driver->observe || (strcmp(request->method, "GET") != 0 && !is_head)) {
        exchange->other = server_other_new(node, "an HTTP request");
    }
    const struct linux_connection_events events = {.context = exchange,
                                                   .connected = on_connected,
                                                   .data = on_data,
                                                   .closed = on_closed};
    exchange->connection = linux_connect(node->kernel, location.address, location.port, &events);
    exchange->timer = sim_world_at(world, world->now_ns + request->timeout_ns, on_deadline, exchange);
    node->sender = exchange->other;
    send_request(exchange->connection, request, &location);
    node->sender = NULL;
    return NULL;
}

void server_http_end(struct server_node *node, bool tells)
{
    struct server_exchange *next = NULL;
    for (struct server_exchange *exchange = node->exchanges; exchange; exchange = next) {
        next = exchange->next;
        exchange->done = tells ? exchange->done : NULL;
        finish(exchange, "connection reset");
    }
}
