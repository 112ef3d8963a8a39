/* Collects what can explain why a pod is not ready. sim/script/kubernetes/causes.lua chooses among it.
 *
 * What the network has refused a pod counts until that pod is ready. Its output counts until a later container prints. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/kubernetes/network.h"

#include "sim/base/text.h"
#include "sim/check/evidence.h"
#include "sim/servers/server/containers/inside.h"
#include "sim/servers/server/containers/networks.h"
#include "sim/servers/server/members/members.h"

#include <ctype.h>
#include <stdio.h>

enum { UNKNOWN_NAMES_MAX = 256, OUTPUT_BYTES_MAX = 200 };

/* --- output --- */

/* A usage text or a stack trace often follows the error. Most of their lines are indented. */
static bool looks_like_error(const char *line)
{
    static const char *const words[] = {"error",        "fatal",       "panic",     "invalid", "unknown",
                                        "unrecognized", "not defined", "not found", "not set", "no such",
                                        "denied",       "cannot",      "can't",     "failed",  "must "};
    for (size_t i = 0; !isspace((unsigned char)line[0]) && i < sizeof words / sizeof words[0]; i++) {
        if (strcasestr(line, words[i])) {
            return true;
        }
    }
    return false;
}

void server_pod_see_output(const struct server_node *node, const char *line)
{
    struct service_pod *pod = server_pod_of(node->machine);
    if (!pod || line[strspn(line, " \t")] == '\0') {
        return;
    }
    struct pod_output *output = &pod->output;
    bool is_error = looks_like_error(line);
    bool follows_error = output->is_error && output->container == pod->container &&
                         node->world->now_ns - output->time_ns < 100 * SERVER_MS;
    if (is_error || !follows_error) {
        output->is_error = is_error;
        output->container = pod->container;
        output->time_ns = node->world->now_ns;
        (void)snprintf(output->line, sizeof output->line, "%s", line);
    }
}

/* Of a structured line, only the message and the error. The line may have been cut, so it need not be valid JSON. */
void pod_last_output(const struct sim_machine *machine, char out[SIM_POD_TEXT_MAX])
{
    static const char *const keys[] = {"\"msg\":", "\"error\":"};
    const struct service_pod *pod = pod_of(machine);
    const char *line = pod->output.container == pod->container ? pod->output.line : "";
    char text[SERVER_LINE_MAX] = "";
    for (size_t i = 0; line[0] == '{' && i < sizeof keys / sizeof keys[0]; i++) {
        const char *at = strstr(line, keys[i]);
        json_t *value =
            at ? json_loads(at + strlen(keys[i]), JSON_DECODE_ANY | JSON_DISABLE_EOF_CHECK, NULL) : NULL;
        if (json_is_string(value)) {
            sim_text_append_item(text, sizeof text, ": ", "%s", json_string_value(value));
        }
        json_decref(value);
    }
    (void)server_printable(base_bytes_of(text[0] != '\0' ? text : line), out, OUTPUT_BYTES_MAX);
}

static bool is_in_word(char letter)
{
    return isalnum((unsigned char)letter) || letter == '_' || letter == '-';
}

/* A flag counts with its dash, and a variable if it is in capitals, so that no ordinary word does. */
static bool names_setting(const char *output, const char *name)
{
    for (const char *at = output; (at = strstr(at, name)); at++) {
        const char *start = at;
        while (start > output && start[-1] == '-') {
            start--;
        }
        bool is_whole = (start == output || !is_in_word(start[-1])) && !is_in_word(at[strlen(name)]);
        if (is_whole && strlen(name) > 2 && (start < at || isupper((unsigned char)name[0]))) {
            return true;
        }
    }
    return false;
}

static void find_in_output(const struct service_pod *pod, struct sim_pod_evidence *out)
{
    if (!pod->output.is_error) {
        return;
    }
    const struct deployment_container *spec = pod->container->spec;
    for (const struct deployment_place *setting = spec->settings.fields; setting->name && !out->setting;
         setting++) {
        if (names_setting(out->output, setting->name)) {
            out->setting = setting->name;
            out->setting_line = setting->line;
        }
    }
    for (const struct deployment_pair *variable = spec->environment; variable->name && !out->link;
         variable++) {
        bool is_link = strncmp(variable->value, "tcp://", strlen("tcp://")) == 0 &&
                       !deployment_field(&spec->settings, variable->name);
        if (is_link && strstr(pod->output.line, variable->value)) {
            out->link = variable->name;
        }
    }
}

/* --- the network --- */

void pod_see_unknown_name(const struct sim_machine *asker, const char *name)
{
    struct service_pod *pod = server_pod_of(asker);
    if (pod && !pod->trouble.unknown_names) {
        pod->trouble.unknown_names = json_object();
    }
    if (pod && json_object_size(pod->trouble.unknown_names) < UNKNOWN_NAMES_MAX) {
        (void)json_object_set(pod->trouble.unknown_names, name, json_true());
    }
}

/* A resolver also tries search domains that must fail. It has given up on a name if it has tried it with and without. */
static const char *find_unknown_name(const struct sim_machine *machine)
{
    json_t *names = pod_of(machine)->trouble.unknown_names;
    for (void *at = json_object_iter(names); at; at = json_object_iter_next(names, at)) {
        const char *name = json_object_iter_key(at);
        json_t *searched = json_sprintf("%s.%s", name, server_service_of(machine)->pod->searches[0]);
        bool has_given_up = json_object_get(names, json_string_value(searched)) ||
                            !strstr(name, pod_deployment(machine->world)->domain);
        json_decref(searched);
        if (has_given_up && pod_resolve(machine, name) == 0) {
            return name;
        }
    }
    return NULL;
}

/* Whether no readiness would help: the Service lacks the port or pods, or its servers listen on other ports. */
static bool is_dead_end(const struct sim_world *world, const struct deployment_service *service,
                        uint16_t number)
{
    const struct deployment_port *port = pod_service_port(service, number, "TCP");
    for (const struct sim_machine *machine = NULL; port && (machine = server_next_service(world, machine));) {
        const struct deployment_port *own = pod_port(machine, service, port);
        const struct server_node *node = machine->target_state;
        const struct server_settings *settings = server_settings_of(node);
        bool is_servers =
            own && settings && (own->target == settings->client_port || own->target == settings->peer_port);
        if (own &&
            (is_servers || !machine->is_alive || linux_kernel_is_listening(node->kernel, own->target))) {
            return false;
        }
    }
    return true;
}

void pod_see_call(const struct sim_machine *caller, const struct deployment_service *service, uint16_t port)
{
    struct service_pod *pod = server_pod_of(caller);
    if (pod && service->is_api) {
        pod->trouble.has_called_api = true;
        check_skipped(caller->world->check, CHECK_EVIDENCE_SKIPPED_API_SERVER,
                      server_service_of(caller)->spec->set, "");
    } else if (pod && is_dead_end(caller->world, service, port)) {
        pod->trouble.dead_service = service;
        pod->trouble.dead_port = port;
    }
}

void pod_forget_trouble(struct service_pod *pod)
{
    json_decref(pod->trouble.unknown_names);
    pod->trouble = (struct pod_trouble){0};
}

static struct sim_pod_refusal refusal_at(const struct deployment_place *place, const char *name,
                                         uint16_t port)
{
    return (struct sim_pod_refusal){.name = name, .file = place->file, .line = place->line, .port = port};
}

void pod_collect_evidence(struct sim_world *world, sim_machine_number number, struct sim_pod_evidence *out)
{
    const struct sim_machine *machine = sim_machine_at(world, number);
    const struct server_node *node = machine->target_state;
    const struct service_pod *pod = pod_of(machine);
    const struct pod_trouble *trouble = &pod->trouble;
    const struct pod_denial *denial = &trouble->denial;
    *out = (struct sim_pod_evidence){.sought = trouble->sought, .has_called_api = trouble->has_called_api};
    if (!pod->container) {
        return;
    }

    pod_last_output(machine, out->output);
    find_in_output(pod, out);
    out->repeat_count = pod_describe_activity(node, out->command);
    out->is_busy = pod->loops.busy.count > 0;
    out->unknown_name = find_unknown_name(machine);
    out->lacks_login = node->container && node->served_hash == 0 &&
                       !server_credential(node->server, "password") &&
                       linux_kernel_is_listening(node->kernel, node->container->settings.client_port);

    if (denial->filter) {
        out->policy = refusal_at(&denial->filter->place, denial->filter->policy, denial->port);
        out->policy.peer = denial->peer ? denial->peer->name : NULL;
        out->policy.is_egress = denial->filter == &server_service_of(machine)->pod->egress;
    }
    if (trouble->dead_service && is_dead_end(world, trouble->dead_service, trouble->dead_port)) {
        out->service =
            refusal_at(&trouble->dead_service->place, trouble->dead_service->name, trouble->dead_port);
    }
}
