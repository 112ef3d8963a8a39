/* Carries out one probe or hook of a pod: a command in its container, an HTTP request or a TCP connection.
 *
 * Requests come from the pod's own node and go to the pod's address, so partitions do not affect them, and a server that
 * listens only on loopback refuses them. The rest follows pkg/probe/http and pkg/kubelet/lifecycle/handlers.go:
 *
 * - A probe passes with a status from 200 to 399, and a hook with any status. At most 10 KiB of a body are awaited.
 * - Redirects to the same host are followed. One to another host passes.
 * - The server's certificate is not verified, and the kubelet presents none. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/servers/server/kubernetes/pods.h"

#include "sim/base/memory.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/others.h"
#include "sim/servers/server/protocols/http_parser.h"
#include "sim/servers/server/tls/stream.h"

#include <arpa/inet.h>
#include <assert.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum { OUTCOME_BYTES = 120, BODY_BYTES_MAX = 10 << 10, REQUESTS_MAX = 10, URL_BYTES = 2048 };

struct target {
    bool is_secure;
    uint32_t address;
    uint16_t port;
    char path[URL_BYTES]; /* From its first slash on, with the query. */
};

struct service_action {
    struct service_action *next;
    struct server_node *node;
    struct sim_pod_action request;
    uint64_t timer;
    bool is_late;
    int pid;                    /* Of a command, */
    struct server_other *other; /* which is NULL without members. */
    struct tls_stream *stream;  /* NULL for a command, and once it is closed. */
    struct server_http_parser parser;
    const struct deployment_action *settings;
    struct target target;
    uint32_t request_count;
    size_t body_bytes;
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
        finish(action, false, action->is_late ? "a timeout" : "an interruption");
    } else {
        finish(action, status == 0, outcome);
    }
}

static bool start_command(struct service_action *action)
{
    struct server_node *node = action->node;
    struct server_binary binary;
    struct server_command command;
    if (server_service_prepare(node, action->settings->command, &binary, &command)) {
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
    if (action->settings->kind == DEPLOYMENT_TCP) {
        finish(action, true, "a connection");
    }
}

static void write_address(uint32_t ip, char out[INET_ADDRSTRLEN])
{
    (void)inet_ntop(AF_INET, &(struct in_addr){htonl(ip)}, out, INET_ADDRSTRLEN);
}

/* Returns false unless the response is a redirect. */
static bool find_location(const struct server_http_parser *parser, char out[URL_BYTES])
{
    struct base_bytes rest = base_buffer_view(&parser->headers);
    struct base_bytes name;
    struct base_bytes value;
    int status = parser->status;
    bool is_redirect = (status >= 301 && status <= 303) || status == 307 || status == 308;
    while (is_redirect && server_http_take_header(&rest, &name, &value)) {
        if (base_bytes_equal(name, base_bytes_of("location")) && value.size > 0) {
            (void)snprintf(out, URL_BYTES, "%.*s", (int)value.size, (const char *)value.data);
            return true;
        }
    }
    return false;
}

/* Resolves the location against the target. Returns false if it names another host. */
static bool move_target(struct target *target, const char *location)
{
    size_t scheme_size = strcspn(location, "/?");
    size_t kept = 1; /* Of the old path. */
    if (strncmp(location + scheme_size, "//", 2) == 0) {
        char own[INET_ADDRSTRLEN];
        const char *host = location + scheme_size + 2;
        size_t host_size = strcspn(host, ":/?");
        write_address(target->address, own);
        if (host_size != strlen(own) || strncmp(host, own, host_size) != 0) {
            return false;
        }
        if (scheme_size > 0) {
            target->is_secure = strncasecmp(location, "https:", strlen("https:")) == 0;
        }
        target->port = target->is_secure ? 443 : 80;
        if (host[host_size] == ':') {
            target->port = (uint16_t)strtoul(host + host_size + 1, NULL, 10);
        }
        location = host + strcspn(host, "/?");
    } else if (location[0] != '/') {
        kept = strcspn(target->path, "?");
        while (location[0] != '?' && target->path[kept - 1] != '/') {
            kept--;
        }
    }
    location += location[0] == '/';
    (void)snprintf(target->path + kept, sizeof target->path - kept, "%.*s", (int)strcspn(location, "#"),
                   location);
    return true;
}

static void start_connection(struct service_action *action);

static void finish_response(struct service_action *action)
{
    char location[URL_BYTES];
    if (!find_location(&action->parser, location) || !move_target(&action->target, location)) {
        char outcome[OUTCOME_BYTES];
        int status = action->parser.status;
        (void)snprintf(outcome, sizeof outcome, "HTTP %d", status);
        finish(action, action->settings->is_hook || (status >= 200 && status < 400), outcome);
    } else if (action->request_count == REQUESTS_MAX) {
        finish(action, false, "too many redirects");
    } else {
        start_connection(action);
    }
}

static void on_data(void *context, struct base_bytes bytes)
{
    struct service_action *action = context;
    enum server_http_event event;
    do {
        struct base_bytes piece = {0};
        event = server_http_next(&action->parser, &bytes, &piece);
        action->body_bytes += piece.size;
    } while (event == SERVER_HTTP_HEAD || event == SERVER_HTTP_BODY);
    if (event == SERVER_HTTP_END || action->body_bytes >= BODY_BYTES_MAX) {
        finish_response(action);
    } else if (event == SERVER_HTTP_MALFORMED) {
        finish(action, false, "a malformed response");
    }
}

static void on_closed(void *context, const char *cause)
{
    struct service_action *action = context;
    char outcome[OUTCOME_BYTES];
    action->stream = NULL;
    if (cause[0] == '\0' && server_http_ends_with_stream(&action->parser)) {
        finish_response(action);
        return;
    }
    (void)snprintf(outcome, sizeof outcome, "\"%.100s\"", cause[0] != '\0' ? cause : "Connection closed");
    finish(action, false, outcome);
}

static void add_header(struct base_buffer *text, const char *name, const char *value)
{
    server_buffer_add(text, base_bytes_of(name));
    server_buffer_add(text, base_bytes_of(": "));
    server_buffer_add(text, base_bytes_of(value));
    server_buffer_add(text, base_bytes_of("\r\n"));
}

/* The manifest's headers replace the usual ones, and an empty one removes Accept or User-Agent. */
static void add_headers(struct base_buffer *text, const struct service_action *action)
{
    char address[INET_ADDRSTRLEN];
    char host[INET_ADDRSTRLEN + sizeof ":65535"];
    write_address(action->target.address, address);
    (void)snprintf(host, sizeof host, "%s:%u", address, action->target.port);
    struct {
        const char *name;
        const char *value;
    } usual[] = {{"Host", host},
                 {"User-Agent", action->settings->is_hook ? "kube-lifecycle/1.34" : "kube-probe/1.34"},
                 {"Accept", "*/*"},
                 {"Connection", "close"}};
    enum { HOST_SLOT = 0, USUAL_COUNT = sizeof usual / sizeof usual[0] };
    for (const struct deployment_pair *given = action->settings->headers; given->name; given++) {
        const char *value = given->value;
        size_t slot = 0;
        while (slot < USUAL_COUNT && strcasecmp(usual[slot].name, given->name) != 0) {
            slot++;
        }
        if (slot == USUAL_COUNT) {
            add_header(text, given->name, value);
        } else if (slot != HOST_SLOT || value[0] != '\0') {
            usual[slot].value = value;
        }
    }
    for (size_t slot = 0; slot < USUAL_COUNT; slot++) {
        if (usual[slot].value[0] != '\0') {
            add_header(text, usual[slot].name, usual[slot].value);
        }
    }
}

static void send_request(const struct service_action *action)
{
    struct base_buffer text = {.allocator = &sim_memory};
    server_buffer_add(&text, base_bytes_of("GET "));
    server_buffer_add(&text, base_bytes_of(action->target.path));
    server_buffer_add(&text, base_bytes_of(" HTTP/1.1\r\n"));
    add_headers(&text, action);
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

static struct target first_target(const struct server_node *node, const struct deployment_action *settings)
{
    const char *path = settings->path;
    struct target target = {.is_secure = settings->is_secure,
                            .address = address_of(node, settings->host),
                            .port = settings->port};
    (void)snprintf(target.path, sizeof target.path, "%s", path ? path : "/");
    assert(target.path[0] == '/');
    return target;
}

/* Replaces the connection that has brought a redirect. */
static void start_connection(struct service_action *action)
{
    const struct tls_events events = {action, on_connected, on_data, on_closed};
    const struct tls_options security = {.is_on = action->target.is_secure, .is_anonymous = true};
    if (action->stream) {
        tls_close(action->stream);
    }
    server_http_release(&action->parser);
    server_http_init(&action->parser, SERVER_HTTP_RESPONSES);
    action->body_bytes = 0;
    action->request_count++;
    action->stream =
        tls_connect(action->node, action->target.address, action->target.port, &security, &events);
    if (action->settings->kind == DEPLOYMENT_HTTP) {
        send_request(action);
    }
}

/* --- entry points --- */

bool service_pod_act(struct sim_world *world, const struct sim_pod_action *request)
{
    struct sim_machine *machine = sim_machine_at(world, request->machine);
    struct server_services *services = server_services_of(world);
    const struct deployment_action *settings =
        deployment_action(server_service_of(machine)->spec, request->name);
    assert(settings);
    assert(machine->is_alive);
    struct service_action *action = sim_allocate(sizeof *action);
    *action = (struct service_action){.next = services->actions,
                                      .node = server_node_of(machine),
                                      .request = *request,
                                      .settings = settings};
    server_http_init(&action->parser, SERVER_HTTP_RESPONSES);
    services->actions = action;
    if (action->settings->is_hook) {
        ((struct server_run *)world->target_state)->has_run_tool = true; /* It may change the membership. */
        server_pod_of(machine)->has_run_pre_stop |= strcmp(request->name, "pre_stop") == 0;
    }
    if (settings->kind != DEPLOYMENT_EXEC) {
        action->target = first_target(action->node, settings);
        start_connection(action);
    } else if (!start_command(action)) {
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
