/* Runs the members' names, listeners, member lists, tokens and states on etcd, in a small network of simulated
 * machines that have the addresses of the member list. It stands in for what the files do not show:
 *
 *     a DNS name               the address of that member's listener, or else one of its own
 *     a certificate            peer-auto-tls
 *     a member without a file  one like the first founder
 *     an unlisted address      for clients: a port on loopback
 *     data                     an empty folder
 *
 * The members' logs then tell whether each has published itself, and to which cluster. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/cluster/founders.h"

#include "sim/base/budget.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/servers/cluster/log_event.h"
#include "sim/servers/server/host/clock.h"
#include "sim/servers/server/state.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { MEMBERS_MAX = 9, QUOTE_MAX = 200, LINE_BYTES = 8192, HOSTS_BYTES = 1 << 14 };

#define LATENCY_NS UINT64_C(200000)
#define PATIENCE_NS (20 * SERVER_SECOND) /* A member waits 7 s for a quorum, and then tries again. */
#define STAND_IN_NETWORK 0xc6120000U     /* 198.18.0.0, which is reserved for tests. */

struct machine {
    struct server_clock clock; /* First: it is the host's context. */
    struct network *network;
    struct linux_kernel *kernel;
    uint32_t address;
};

struct member {
    struct etcd_founder founder; /* Its file is NULL if it is a stand-in. */
    struct machine *machine;
    int pid;
    uint64_t cluster; /* 0 until it has published itself. */
    bool has_exited;
    bool has_error;
    char quote[QUOTE_MAX]; /* Its first error, or else its last failure to connect. */
};

struct packet {
    struct packet *next;
    struct machine *to;
    uint64_t due_ns;
    size_t size;
    uint8_t bytes[];
};

struct network {
    uint64_t now_ns;
    struct machine machines[MEMBERS_MAX];
    uint32_t machine_count;
    struct member members[MEMBERS_MAX];
    uint32_t member_count;
    struct packet *first; /* In the order of their arrival, since all links are equal. */
    struct packet *last;
    bool is_abandoned;
};

/* --- the host of each kernel --- */

static struct machine *machine_at(struct network *network, uint32_t address)
{
    for (uint32_t i = 0; i < network->machine_count; i++) {
        if (network->machines[i].address == address) {
            return &network->machines[i];
        }
    }
    return NULL;
}

static void transmit(void *context, uint32_t address, struct base_bytes bytes)
{
    struct network *network = ((struct machine *)context)->network;
    struct machine *to = machine_at(network, address);
    if (!to) {
        return;
    }

    struct packet *packet = sim_allocate(sizeof *packet + bytes.size);
    packet->to = to;
    packet->due_ns = network->now_ns + LATENCY_NS;
    packet->size = bytes.size;
    memcpy(packet->bytes, bytes.data, bytes.size);
    *(network->first ? &network->last->next : &network->first) = packet;
    network->last = packet;
}

static struct member *member_of(struct machine *machine, int pid)
{
    struct network *network = machine->network;
    for (uint32_t i = 0; i < network->member_count; i++) {
        if (network->members[i].machine == machine && network->members[i].pid == pid) {
            return &network->members[i];
        }
    }
    return NULL;
}

static void output(void *context, int pid, int stream, struct base_bytes bytes)
{
    (void)stream;
    char line[LINE_BYTES];
    struct cluster_log_entry entry;
    struct member *member = member_of(context, pid);
    (void)snprintf(line, sizeof line, "%.*s", (int)bytes.size, (const char *)bytes.data);
    if (!member || !cluster_log_entry_read(line, &entry)) {
        return;
    }

    struct cluster_log_event event = cluster_log_event_of(&entry);
    bool is_error = event.kind == CLUSTER_EVENT_FATAL || event.kind == CLUSTER_EVENT_BOOTSTRAP_ERROR ||
                    event.kind == CLUSTER_EVENT_MISMATCH;
    if (event.kind == CLUSTER_EVENT_PUBLISHED) {
        member->cluster = event.number;
    } else if (!member->has_error && (is_error || event.kind == CLUSTER_EVENT_PROBE_FAILED)) {
        cluster_log_quote(&entry, member->quote, sizeof member->quote);
        member->has_error = is_error;
    }
}

static void exited(void *context, int pid, int status, int signal)
{
    (void)status;
    (void)signal;
    struct member *member = member_of(context, pid);
    if (member) {
        member->has_exited = true;
    }
}

static void abandon(void *context, const char *reason)
{
    (void)reason;
    ((struct machine *)context)->network->is_abandoned = true;
}

/* --- the members --- */

static uint32_t address_of(const char *host)
{
    struct in_addr address;
    bool is_remote = !cluster_host_is_loopback(host) && !cluster_host_is_wildcard(host);
    return is_remote && inet_pton(AF_INET, host, &address) == 1 ? ntohl(address.s_addr) : 0;
}

/* Where its peers look for it. A member that is not in its own list refuses to start on any machine. */
static const struct cluster_url *listed_url_of(const struct etcd_founder *founder)
{
    const struct cluster_url *url = cluster_listed_url(&founder->list, founder->name.value);
    return url ? url : &founder->advertised.items[0];
}

static void add_stand_in(struct network *network, const struct etcd_founder *model,
                         const struct cluster_url *url)
{
    struct etcd_founder *founder = &network->members[network->member_count++].founder;
    *founder = *model;
    founder->file = NULL;
    (void)snprintf(founder->name.value, sizeof founder->name.value, "%s", url->member);
    founder->advertised.count = 0;
    for (uint32_t i = 0; i < model->list.count; i++) {
        if (strcmp(model->list.items[i].member, url->member) == 0) {
            founder->advertised.items[founder->advertised.count++] = model->list.items[i];
        }
    }

    founder->listeners = (struct cluster_urls){.items = {*url}, .count = 1};
    bool is_loopback =
        model->listeners.count == 1 && cluster_host_is_loopback(model->listeners.items[0].host);
    (void)snprintf(founder->listeners.items[0].host, CLUSTER_HOST_MAX, "%s",
                   is_loopback ? "127.0.0.1" : "0.0.0.0");
    founder->has_certificate = true;
    founder->client_listeners.count = 0;
}

/* A member that has joined later has a longer list, and would need `member add`. Returns false if there are too many. */
static bool choose_members(struct network *network, const struct etcd_founders *founders)
{
    const struct etcd_founder *model = founders->items;
    while (model->is_joining && model + 1 < founders->items + founders->count) {
        model++;
    }
    for (const struct etcd_founder *founder = founders->items; founder < founders->items + founders->count;
         founder++) {
        if (network->member_count == MEMBERS_MAX) {
            return false;
        }
        if (!founder->is_joining || cluster_urls_agree(&founder->list, &model->list)) {
            network->members[network->member_count++].founder = *founder;
        }
    }

    for (const struct cluster_url *url = model->list.items; url < model->list.items + model->list.count;
         url++) {
        bool is_present = false;
        for (uint32_t i = 0; i < network->member_count; i++) {
            const struct etcd_founder *founder = &network->members[i].founder;
            const struct cluster_url *advertised = &founder->advertised.items[0];
            is_present |= strcmp(founder->name.value, url->member) == 0 ||
                          (strcmp(advertised->host, url->host) == 0 && advertised->port == url->port);
        }
        if (!is_present && network->member_count == MEMBERS_MAX) {
            return false;
        }
        if (!is_present) {
            add_stand_in(network, model, url);
        }
    }
    return true;
}

/* Returns NULL, or why the simulation cannot give the member its addresses. */
static const char *find_obstacle(const struct etcd_founder *founder)
{
    const struct cluster_url *own = listed_url_of(founder);
    bool has_port = false;
    for (uint32_t i = 0; i < founder->listeners.count; i++) {
        const struct cluster_url *url = &founder->listeners.items[i];
        bool is_elsewhere =
            address_of(url->host) != 0 && address_of(own->host) != 0 && strcmp(url->host, own->host) != 0;
        if (url->host[0] == '[' || own->host[0] == '[') {
            return "has an IPv6 address";
        }
        if (is_elsewhere) {
            return "listens on another address than it advertises, which works only if that is forwarded";
        }
        has_port |= url->port == own->port;
    }
    return has_port ? NULL
                    : "listens on another port than it advertises, which works only if that is forwarded";
}

/* Members with one host share a machine. */
static struct machine *place(struct network *network, const struct member *member)
{
    const char *host = listed_url_of(&member->founder)->host;
    for (const struct member *other = network->members; other < member; other++) {
        const char *other_host = listed_url_of(&other->founder)->host;
        if (strcmp(host, other_host) == 0 ||
            (cluster_host_is_loopback(host) && cluster_host_is_loopback(other_host))) {
            return other->machine;
        }
    }

    uint32_t address = address_of(host);
    address = address != 0 ? address : address_of(member->founder.advertised.items[0].host);
    address = address != 0 ? address : address_of(member->founder.listeners.items[0].host);
    address = address != 0 ? address : STAND_IN_NETWORK + network->machine_count + 1;
    if (!machine_at(network, address)) {
        network->machines[network->machine_count++] =
            (struct machine){.network = network, .address = address};
    }
    return machine_at(network, address);
}

static void add_host(struct sim_text *hosts, const struct member *member, const char *host)
{
    uint32_t address = member->machine->address;
    if (!cluster_host_is_address(host) && !cluster_host_is_loopback(host)) {
        sim_text_add(hosts, "%u.%u.%u.%u %s\n", address >> 24, address >> 16 & 255, address >> 8 & 255,
                     address & 255, host);
    }
}

static void boot(struct network *network, const struct server_binary *binary)
{
    char buffer[HOSTS_BYTES];
    struct sim_text hosts = sim_text_in(buffer, sizeof buffer);
    sim_text_add(&hosts, "127.0.0.1 localhost\n");
    for (struct member *member = network->members; member < network->members + network->member_count;
         member++) {
        member->machine = place(network, member);
        add_host(&hosts, member, listed_url_of(&member->founder)->host);
        for (uint32_t i = 0; i < member->founder.advertised.count; i++) {
            add_host(&hosts, member, member->founder.advertised.items[i].host);
        }
    }

    for (uint32_t i = 0; i < network->machine_count; i++) {
        struct machine *machine = &network->machines[i];
        struct linux_host host = server_clock_host(&machine->clock, &network->now_ns);
        host.transmit = transmit;
        host.output = output;
        host.exited = exited;
        host.abandon = abandon;

        const struct linux_options options = {.seed = i + 1,
                                              .machine = i + 1,
                                              .address = machine->address,
                                              .host_name = "member"};
        machine->kernel = linux_kernel_new(&host, &options);
        server_binaries_mount(binary->owner, machine->kernel);
        linux_kernel_mount(machine->kernel, binary->path, binary->host_path, true);
        (void)linux_kernel_write_file(machine->kernel, "/etc/hosts", base_bytes_of(buffer));
    }
}

static void add_urls(struct server_arguments *arguments, const char *flag, const struct cluster_urls *urls,
                     bool has_names)
{
    char buffer[2 * ETCD_VALUE_MAX];
    struct sim_text text = sim_text_in(buffer, sizeof buffer);
    for (const struct cluster_url *url = urls->items; url < urls->items + urls->count; url++) {
        sim_text_add(&text, "%s%s%shttp%s://%s:%u", url > urls->items ? "," : "",
                     has_names ? url->member : "", has_names ? "=" : "", url->has_tls ? "s" : "", url->host,
                     url->port);
    }
    server_arguments_add(arguments, "--%s=%s", flag, buffer);
}

/* A client listener stays as written unless the simulation lacks its address, as that of a second interface. */
static void add_client_listeners(struct server_arguments *arguments, struct network *network, uint32_t slot)
{
    enum { STAND_IN_PORTS = 61000 };
    const struct cluster_urls *written = &network->members[slot].founder.client_listeners;
    struct cluster_urls *kept = sim_allocate(sizeof *kept);
    for (const struct cluster_url *url = written->items; url < written->items + written->count; url++) {
        bool is_unlisted = address_of(url->host) != 0 && !machine_at(network, address_of(url->host));
        if (!is_unlisted && url->host[0] != '[') {
            kept->items[kept->count++] = *url;
        }
    }
    if (kept->count == 0) {
        kept->items[kept->count++] = (struct cluster_url){.host = "127.0.0.1", .port = STAND_IN_PORTS + slot};
    }

    add_urls(arguments, "listen-client-urls", kept, false);
    free(kept);
}

static void start(struct network *network, uint32_t slot, const struct server_binary *binary)
{
    struct member *member = &network->members[slot];
    const struct etcd_founder *founder = &member->founder;
    struct server_command command = {.binary = binary, .directory = "/tmp"};
    struct server_arguments *arguments = &command.arguments;
    server_arguments_add(arguments, "etcd");
    server_arguments_add(arguments, "--name=%s", founder->name.value);
    add_urls(arguments, "listen-peer-urls", &founder->listeners, false);
    add_urls(arguments, "initial-advertise-peer-urls", &founder->advertised, false);
    add_urls(arguments, "initial-cluster", &founder->list, true);
    server_arguments_add(arguments, "--initial-cluster-token=%s", founder->token.value);
    server_arguments_add(arguments, "--initial-cluster-state=%s", founder->is_joining ? "existing" : "new");
    server_arguments_add(arguments, "--peer-auto-tls=%s", founder->has_certificate ? "true" : "false");

    server_arguments_add(arguments, "--data-dir=/tmp/member%u", slot);
    add_client_listeners(arguments, network, slot);
    server_arguments_add(arguments, "--advertise-client-urls=http://127.0.0.1:2379");
    server_arguments_add(arguments, "--auto-tls=%s", founder->has_client_certificate ? "true" : "false");
    server_arguments_add(&command.environment, "GODEBUG=netdns=go");

    struct linux_error error;
    struct linux_command spawned = server_kernel_command(&command);
    member->pid = linux_kernel_spawn(member->machine->kernel, &spawned, &error);
    network->is_abandoned |= member->pid == 0;
    server_command_release(&command);
}

/* --- the run --- */

static bool is_settled(const struct network *network)
{
    for (const struct member *member = network->members; member < network->members + network->member_count;
         member++) {
        if (member->pid != 0 && member->cluster == 0 && !member->has_exited) {
            return false;
        }
    }
    return true;
}

/* Runs until the deadline, or if it may, until each started member has published itself or exited. */
static void run(struct network *network, uint64_t deadline_ns, bool may_end_early)
{
    while (!network->is_abandoned && !(may_end_early && is_settled(network))) {
        struct machine *next = network->machines;
        for (uint32_t i = 1; i < network->machine_count; i++) {
            next = network->machines[i].clock.due_ns < next->clock.due_ns ? &network->machines[i] : next;
        }
        struct packet *packet =
            network->first && network->first->due_ns <= next->clock.due_ns ? network->first : NULL;
        uint64_t due_ns = packet ? packet->due_ns : next->clock.due_ns;
        if (due_ns > deadline_ns) {
            return;
        }

        network->now_ns = due_ns > network->now_ns ? due_ns : network->now_ns;
        if (packet) {
            network->first = packet->next;
            linux_kernel_receive(packet->to->kernel, (struct base_bytes){packet->bytes, packet->size});
            free(packet);
        } else {
            next->clock.due_ns = UINT64_MAX;
            (void)linux_kernel_run(next->kernel);
        }
    }
}

/* The member to blame: the first with an error, else the first outside the first member's cluster; or NULL. */
static const struct member *find_outsider(const struct network *network)
{
    const struct member *outsider = NULL;
    for (const struct member *member = network->members; member < network->members + network->member_count;
         member++) {
        bool is_outside = member->cluster == 0 || member->has_exited;
        if (is_outside && (member->has_exited || member->has_error)) {
            return member;
        }
        bool is_apart = network->members[0].cluster != 0 && member->cluster != network->members[0].cluster;
        outsider = !outsider && (is_outside || is_apart) ? member : outsider;
    }
    return outsider;
}

static enum cluster_formation conclude(const struct network *network, struct sim_text *text)
{
    const struct member *outsider = find_outsider(network);
    if (network->is_abandoned) {
        sim_text_add(text, "the simulation could not run etcd to the end");
        return CLUSTER_NOT_RUN;
    }
    if (!outsider) {
        bool has_stand_in = !network->members[network->member_count - 1].founder.file;
        sim_text_add(text, "%s", has_stand_in ? ", with stand-ins for the members without a file" : "");
        return CLUSTER_FORMED;
    }

    const struct etcd_founder *founder = &outsider->founder;
    const char *outcome = outsider->cluster != 0 ? "founded a cluster of its own" : "never joined a cluster";
    sim_text_add(text, "%s (%s) %s", founder->name.value, founder->file ? founder->file : "a stand-in",
                 outsider->has_exited ? "exited" : outcome);
    if (outsider->quote[0] != '\0') {
        sim_text_add(text, ": \"%s\"", outsider->quote);
    }
    sim_text_add(text, ".");
    return CLUSTER_NOT_FORMED;
}

/* Members that join start once the founders have had time to agree on their cluster's version. */
static void form(struct network *network, const struct server_binary *binary)
{
    network->now_ns = SERVER_SECOND;
    boot(network, binary);
    bool has_joiner = false;
    for (uint32_t slot = 0; slot < network->member_count; slot++) {
        has_joiner |= network->members[slot].founder.is_joining;
        if (!network->members[slot].founder.is_joining) {
            start(network, slot, binary);
        }
    }

    if (has_joiner) {
        run(network, network->now_ns + PATIENCE_NS / 2, false);
    }
    for (uint32_t slot = 0; slot < network->member_count; slot++) {
        if (network->members[slot].founder.is_joining) {
            start(network, slot, binary);
        }
    }
    run(network, network->now_ns + PATIENCE_NS, true);

    for (uint32_t i = 0; i < network->machine_count; i++) {
        linux_kernel_free(network->machines[i].kernel);
    }
    while (network->first) {
        struct packet *packet = network->first;
        network->first = packet->next;
        free(packet);
    }
}

enum cluster_formation cluster_founders_run(const struct etcd_founders *founders,
                                            const struct server_binary *binary,
                                            char text[CLUSTER_FORMATION_TEXT_MAX])
{
    assert(founders->count > 0);
    struct sim_text outcome = sim_text_in(text, CLUSTER_FORMATION_TEXT_MAX);
    struct network *network = sim_allocate(sizeof *network);
    if (!choose_members(network, founders)) {
        sim_text_add(&outcome, "there are more than %d members", MEMBERS_MAX);
    }
    for (uint32_t i = 0; i < network->member_count && outcome.length == 0; i++) {
        const char *obstacle = find_obstacle(&network->members[i].founder);
        if (obstacle) {
            sim_text_add(&outcome, "%s %s", network->members[i].founder.name.value, obstacle);
        }
    }

    enum cluster_formation formation = CLUSTER_NOT_RUN;
    if (binary && outcome.length == 0) {
        sim_budget_begin();
        form(network, binary);
        sim_budget_begin();
        formation = conclude(network, &outcome);
    }
    free(network);
    return formation;
}
