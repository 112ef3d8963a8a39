/* The names of observed clients, and the proxies through which checked clients reach a member. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"

#include <inttypes.h>
#include <stdio.h>

uint32_t check_observed_client(struct check *check, const char *name)
{
    struct check_clients *clients = check->clients;
    if (!clients) {
        return CHECK_FIRST_OBSERVED_CLIENT;
    }
    uint32_t slot = 0;
    while (slot < clients->observed.count && strcmp(clients->observed.at[slot].name, name) != 0) {
        slot++;
    }
    if (slot == clients->observed.count) {
        struct seen_client *client = CHECK_PUSH(clients->observed);
        (void)snprintf(client->name, sizeof client->name, "%s", name);
    }
    return CHECK_FIRST_OBSERVED_CLIENT + slot;
}

static struct seen_proxy *find_proxy(const struct check_clients *clients, uint32_t client, uint32_t member)
{
    for (uint32_t slot = 0; slot < clients->proxies.count; slot++) {
        if (clients->proxies.at[slot].client == client && clients->proxies.at[slot].member == member) {
            return &clients->proxies.at[slot];
        }
    }
    return NULL;
}

uint16_t check_proxy_port(const struct check_clients *clients, uint32_t client, uint32_t member)
{
    const struct seen_proxy *proxy = find_proxy(clients, client, member);
    return proxy ? proxy->port : 0;
}

uint64_t check_proxy_members(const struct check_clients *clients, uint32_t client, uint32_t member)
{
    const struct seen_proxy *proxy = find_proxy(clients, client, member);
    for (uint32_t slot = 0; proxy && slot < clients->observed.count; slot++) {
        if (strcmp(clients->observed.at[slot].name, proxy->program) == 0) {
            return clients->observed.at[slot].members;
        }
    }
    return 0;
}

void check_client_proxy(struct check *check, uint32_t client, uint32_t member, struct check_proxy_place place)
{
    if (!check->clients) {
        return;
    }

    struct seen_proxy *proxy = find_proxy(check->clients, client, member);
    if (!proxy) {
        proxy = CHECK_PUSH(check->clients->proxies);
    }
    *proxy = (struct seen_proxy){.client = client, .member = member, .port = place.port};
    (void)snprintf(proxy->host, sizeof proxy->host, "%s", place.host);
    (void)snprintf(proxy->program, sizeof proxy->program, "%s", place.program);
}

bool check_passes_through(const struct check_clients *clients, uint32_t client, uint32_t member,
                          const char *program)
{
    const struct seen_proxy *proxy = find_proxy(clients, client, member);
    return proxy && strcmp(proxy->program, program) == 0;
}

enum check_proxy_state check_proxy_state_of(const struct check *check, uint32_t client, uint32_t member)
{
    const struct seen_proxy *proxy = check->clients ? find_proxy(check->clients, client, member) : NULL;
    if (!proxy) {
        return CHECK_NO_PROXY;
    }
    return proxy->has_ended ? CHECK_PROXY_ENDED : CHECK_PROXY_RUNS;
}

const char *check_text_client(struct check_clients *clients, uint32_t client)
{
    if (check_client_is_observed(client)) {
        return clients->observed.at[client - CHECK_FIRST_OBSERVED_CLIENT].name;
    }
    return check_text(clients, "client %" PRIu32, check_client_number(client));
}

const char *check_text_place(struct check_clients *clients, uint32_t client, uint32_t member)
{
    const struct seen_proxy *proxy = find_proxy(clients, client, member);
    return proxy ? check_text(clients, "through the proxy on %s:%u", proxy->host, proxy->port)
                 : check_text(clients, "on m%" PRIu32, member);
}

static void report_stale_cache(struct check_clients *clients, const struct seen_cluster *cluster,
                               const struct seen_request *request, const struct seen_key *key, int64_t missed)
{
    struct check_finding *finding =
        check_request_finding(clients, CHECK_MONOTONE, request, "stale value from a proxy",
                              check_text(clients, "a result from before revision %" PRId64, missed));
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, key->name);
    check_finding_number(finding, "expected_revision", CHECK_OPERAND_REVISION, missed);
    check_add_revision(clients, finding, cluster, missed);
    check_finding_describe(finding,
                           "missed the change of %s at revision %" PRId64
                           ", which clients saw at %s; the proxy asked no member",
                           check_text_key(clients, key->name), missed,
                           check_seconds(clients->check, check_revision_at(cluster, missed)->time_ns));
    check_clients_submit(clients, finding, CHECK_BIT(HISTORY));
}

/* A proxy may answer a serializable read from a cache, with the revision at which it stored the reply. Any
 * such reply may be old, but a cache that ignores a write for good is no longer a replica. */
void check_proxy_cache(struct check_clients *clients, const struct seen_cluster *cluster,
                       const struct seen_request *request, int64_t revision)
{
    const struct kv_op *op = &request->message->request.op;
    const struct seen_member *host = &clients->members[request->member];
    if (op->kind != KV_RANGE || op->revision > 0 || op->limit > 0 || op->flags != KV_SERIALIZABLE ||
        check_seen_key(clients, op->key)->forwarded_stamp > request->stamp ||
        !check_clients_see_all(clients)) {
        return;
    }
    for (const struct seen_revision *entry; (entry = check_revision_at(cluster, ++revision)) &&
                                            revision <= host->revision &&
                                            entry->time_ns + CHECK_GRACE_NS < request->sent_ns;) {
        for (uint32_t slot = 0; slot < entry->keys.count; slot++) {
            if (check_range_has(op->key, op->range_end, entry->keys.at[slot]->name)) {
                report_stale_cache(clients, cluster, request, entry->keys.at[slot], revision);
                return;
            }
        }
    }
}
