/* Carries out one probe or hook of a pod: a command in its container, an HTTP request or a TCP connection.
 *
 * Requests come from the pod's own node and go to the pod's address, so partitions do not affect them, and a server that
 * listens only on loopback refuses them. As in the API reference of Probe, the statuses from 200 to 399 pass, and a
 * certificate is not verified. A redirect is not followed. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/server/services/pods.h"

#include "sim/base/memory.h"
#include "sim/linux/control.h"
#include "sim/server/others.h"
#include "sim/server/protocols/http_parser.h"
#include "sim/server/services/inside.h"
#include "sim/server/tls/stream.h"

#include <arpa/inet.h>
#include <assert.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum { OUTCOME_BYTES = 120 };

struct service_action {
    struct service_action *next;
    struct server_node *node;
    struct sim_pod_action request;
    uint64_t timer;
    bool is_late;
    bool is_tcp;
    int pid;                    /* Of a command, */
    struct server_other *other; /* which is NULL without members. */
    struct tls_stream *stream;  /* NULL for a command, and once it is closed. */
    struct server_http_parser parser;
};

static void discard(struct service_action *action)
{
    struct service_action **link = &server_services_of(action->node->world)->actions;
    while (*link != action) {
        link = &(*link)->next;
    }
    *link = action->next;
    sim_world_cancel(action->node->world, action->timer);
    if (action->stream) {
        tls_close(action->stream);
    }
    server_http_release(&action->parser);
    free(action);
}

static void finish(struct service_action *action, bool has_passed, const char *outcome)
{
    const struct sim_pod_action request = action->request;
    discard(action);
    request.done(request.context, has_passed, outcome);
}

static void on_timeout(void *context)
{
    struct service_action *action = context;
    action->timer = 0;
    action->is_late = true;
    if (action->pid != 0) {
        linux_kernel_control_family(action->node->kernel, action->pid, SIGKILL);
    } else {
        finish(action, false, "a timeout");
    }
}

/* --- commands --- */

/* Only the kernel reports an exit. Any other call means that the container has ended. */
static void on_end(void *context, int status, struct base_bytes output, struct base_bytes errors)
{
    struct service_action *action = context;
    char outcome[OUTCOME_BYTES];
    (void)output;
    (void)errors;
    server_other_end(action->other);
    (void)snprintf(outcome, sizeof outcome, "status %d", status);
    if (action->is_late || !action->node->is_in_kernel) {
        finish(action, false, action->is_late ? "a timeout" : "the end of the container");
    } else {
        finish(action, status == 0, outcome);
    }
}

static bool start_command(struct service_action *action, const json_t *words)
{
    struct server_node *node = action->node;
    struct server_arguments arguments = {0};
    struct server_binary binary;
    struct server_command command;
    for (size_t i = 0; i < json_array_size(words); i++) {
        server_arguments_add(&arguments, "%s", json_string_value(json_array_get(words, i)));
    }
    bool is_found = arguments.count > 0 &&
                    !server_service_prepare(node, (const char *const *)arguments.items, &binary, &command);
    server_arguments_release(&arguments);
    if (!is_found) {
        return false;
    }
    action->pid = server_tool_start(node, &command, &(struct sim_command){.done = on_end, .context = action});
    if (node->world->member_count > 0) {
        action->other = server_other_program(node, action->pid, action->request.name);
        action->other->has_keys = node->world->target->deployment != NULL; /* As for the service itself. */
    }
    return true;
}

/* --- connections --- */

static void on_connected(void *context)
{
    struct service_action *action = context;
    if (action->is_tcp) {
        finish(action, true, "a connection");
    }
}

static void on_data(void *context, struct base_bytes bytes)
{
    struct service_action *action = context;
    char outcome[OUTCOME_BYTES];
    enum server_http_event event;
    do {
        struct base_bytes piece = {0};
        event = server_http_next(&action->parser, &bytes, &piece);
    } while (event == SERVER_HTTP_HEAD || event == SERVER_HTTP_BODY);
    int status = (int)action->parser.status;
    if (event == SERVER_HTTP_MALFORMED) {
        finish(action, false, "a malformed response");
    } else if (event == SERVER_HTTP_END) {
        (void)snprintf(outcome, sizeof outcome, "HTTP %d", status);
        finish(action, status >= 200 && status < 400, outcome);
    }
}

static void on_closed(void *context, const char *cause)
{
    struct service_action *action = context;
    char outcome[OUTCOME_BYTES];
    int status = (int)action->parser.status;
    bool is_whole = cause[0] == '\0' && server_http_ends_with_stream(&action->parser);
    action->stream = NULL;
    if (is_whole) {
        (void)snprintf(outcome, sizeof outcome, "HTTP %d", status);
    } else {
        (void)snprintf(outcome, sizeof outcome, "\"%.100s\"", cause[0] != '\0' ? cause : "Connection closed");
    }
    finish(action, is_whole && status >= 200 && status < 400, outcome);
}

static void send_request(const struct service_action *action, const json_t *settings, uint32_t ip)
{
    struct base_buffer text = {.allocator = &server_memory};
    json_t *headers = json_object_get(settings, "headers");
    const char *path = service_text(settings, "path");
    char host[48];
    (void)snprintf(host, sizeof host, "Host: %u.%u.%u.%u:%u\r\n", ip >> 24, ip >> 16 & 255, ip >> 8 & 255,
                   ip & 255, service_number(settings, "port"));
    server_buffer_add(&text, base_bytes_of(path[0] == '/' ? "GET " : "GET /"));
    server_buffer_add(&text, base_bytes_of(path));
    server_buffer_add(&text, base_bytes_of(" HTTP/1.1\r\nUser-Agent: kube-probe\r\nConnection: close\r\n"));
    for (void *at = json_object_iter(headers); at; at = json_object_iter_next(headers, at)) {
        if (strcasecmp(json_object_iter_key(at), "host") == 0) {
            host[0] = '\0';
        }
        server_buffer_add(&text, base_bytes_of(json_object_iter_key(at)));
        server_buffer_add(&text, base_bytes_of(": "));
        server_buffer_add(&text, base_bytes_of(json_string_value(json_object_iter_value(at))));
        server_buffer_add(&text, base_bytes_of("\r\n"));
    }
    server_buffer_add(&text, base_bytes_of(host));
    server_buffer_add(&text, base_bytes_of("\r\n"));
    tls_send(action->stream, base_buffer_view(&text));
    base_buffer_release(&text);
}

/* The kubelet resolves `host` on the node, which knows no cluster names, and whose loopback is not the pod's. */
static uint32_t address_of(const struct server_node *node, const char *host)
{
    struct in_addr literal;
    if (!host) {
        return node->address;
    }
    bool is_remote = inet_pton(AF_INET, host, &literal) == 1 && !server_is_local(node, ntohl(literal.s_addr));
    return is_remote ? ntohl(literal.s_addr) : LINUX_NAME_SERVER; /* Which refuses every connection. */
}

static void start_connection(struct service_action *action, const json_t *settings)
{
    const struct tls_events events = {action, on_connected, on_data, on_closed};
    const char *scheme = service_text(settings, "scheme");
    const struct tls_options security = {.is_on = scheme && strcmp(scheme, "HTTPS") == 0};
    uint32_t address = address_of(action->node, service_text(settings, "host"));
    action->stream =
        tls_connect(action->node, address, (uint16_t)service_number(settings, "port"), &security, &events);
    if (!action->is_tcp) {
        send_request(action, settings, address);
    }
}

/* --- entry points --- */

bool service_pod_act(struct sim_world *world, const struct sim_pod_action *request)
{
    struct sim_machine *machine = sim_machine_at(world, request->machine);
    struct server_services *services = server_services_of(world);
    const json_t *settings =
        json_object_get(json_object_get(server_service_of(machine)->settings, request->group), request->name);
    const char *kind = service_text(settings, "kind");
    assert(kind);
    assert(machine->is_alive);
    struct service_action *action = sim_allocate(sizeof *action);
    *action = (struct service_action){.next = services->actions,
                                      .node = server_node_of(machine),
                                      .request = *request,
                                      .is_tcp = strcmp(kind, "tcp") == 0};
    server_http_init(&action->parser, SERVER_HTTP_RESPONSES);
    services->actions = action;
    if (strcmp(request->group, "hooks") == 0) {
        ((struct server_run *)world->target_state)->has_run_tool = true; /* It may change the membership. */
        server_pod_of(machine)->has_run_pre_stop |= strcmp(request->name, "pre_stop") == 0;
    }
    if (strcmp(kind, "exec") != 0) {
        start_connection(action, settings);
    } else if (!start_command(action, json_object_get(settings, "command"))) {
        discard(action);
        return false;
    }
    action->timer = sim_world_at(world, world->now_ns + request->timeout_ns, on_timeout, action);
    return true;
}

void server_pod_end_actions(const struct server_node *node)
{
    struct service_action *next = NULL;
    const struct server_services *services = ((const struct server_run *)node->world->target_state)->services;
    for (struct service_action *action = services ? services->actions : NULL; action; action = next) {
        next = action->next;
        if (action->node == node) {
            discard(action);
        }
    }
}
