/* Allowances for clients whose traffic the checkers cannot see. Each covers only what its client could
 * have changed, lasts for the rest of the run because a write may still be in flight, and is reported.
 *
 *     the client                                                          may have changed
 *     calls etcd's lock or election service without a lease               the keys under that name
 *     sends a request that is compressed, or has unknown fields           whatever such a request can
 *     uses unreadable TLS, an unknown method, UDP or a Unix socket        everything
 *     sends a driver's member anything but a scenario's GET or HEAD       everything
 *     changes a member's files, except with a tool that keeps the data    everything
 *
 * Everything is any key and member, and each lease that existed meanwhile. An application's `keys` narrows that. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/state.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

static const struct base_bytes unbounded = {.data = (const uint8_t *)"", .size = 1};

void check_unobserved_because(struct check *check, const char *evidence)
{
    if (check->clients) {
        (void)snprintf(check->clients->evidence, sizeof check->clients->evidence, ": %s", evidence);
    }
}

static void report(struct check_clients *clients, uint64_t checkers, const char *allowance)
{
    check_limit(clients->check, CHECK_LIMIT_EVIDENCE, checkers & clients->check->plan.black_box, "%s%s",
                allowance, clients->evidence);
}

uint64_t check_unobserved_from(const struct check_clients *clients, const struct seen_key *key)
{
    bool is_earlier = key->unobserved_from != 0 && key->unobserved_from < clients->unobserved_from;
    return is_earlier ? key->unobserved_from : clients->unobserved_from;
}

bool check_unobserved_in(const struct check_clients *clients, struct base_bytes key,
                         struct base_bytes range_end)
{
    for (uint32_t slot = 0; slot < clients->scopes.count; slot++) {
        const struct seen_scope *scope = &clients->scopes.at[slot];
        /* Two ranges overlap if one contains the start of the other. */
        if (check_range_has(scope->key, scope->range_end, key) ||
            check_range_has(key, range_end, scope->key)) {
            return true;
        }
    }
    return !check_clients_see_all(clients);
}

void check_unobserved_mark(const struct check_clients *clients, struct seen_key *key)
{
    for (uint32_t slot = 0; slot < clients->scopes.count && key->unobserved_from == 0; slot++) {
        const struct seen_scope *scope = &clients->scopes.at[slot];
        key->unobserved_from = check_range_has(scope->key, scope->range_end, key->name) ? scope->stamp : 0;
    }
}

static void add_scope(struct check_clients *clients, struct base_bytes key, struct base_bytes range_end)
{
    const struct seen_scope added = {.key = check_seen_key(clients, key)->name,
                                     .range_end = check_seen_key(clients, range_end)->name,
                                     .stamp = clients->stamp};
    clients->has_unobserved_revisions = true;
    for (uint32_t slot = 0; slot < clients->scopes.count; slot++) {
        const struct seen_scope *scope = &clients->scopes.at[slot];
        if (scope->key.data == added.key.data && scope->range_end.data == added.range_end.data) {
            return;
        }
    }
    *CHECK_PUSH(clients->scopes) = added;
    struct seen_range range = check_seen_range(clients, key, range_end);
    for (struct seen_key *covered; (covered = check_seen_next(&range));) {
        check_unobserved_mark(clients, covered);
    }
}

void check_unobserved_prefix(struct check *check, uint64_t now, struct base_bytes prefix)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (!clients) {
        return;
    }
    size_t size = prefix.size;
    while (size > 0 && prefix.data[size - 1] == UINT8_MAX) {
        size--;
    }
    uint8_t *end = check_resize(NULL, size + 1, 1);
    if (size > 0) {
        memcpy(end, prefix.data, size);
        end[size - 1]++;
    }
    add_scope(clients, prefix, size > 0 ? (struct base_bytes){end, size} : unbounded);
    free(end);
    report(clients, CHECK_STORE_CHECKERS,
           check_text(clients, "an unobserved client may have changed the keys under %s",
                      check_text_key(clients, prefix)));
}

void check_unobserved_lease(struct check *check, uint64_t now, int64_t lease)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (clients) {
        clients->has_unobserved_revisions = true;
        if (lease != 0) {
            check_leases_untrack(clients, lease);
            report(clients, CHECK_BIT(LEASE), "an unobserved client may have renewed or revoked one lease");
        }
    }
}

void check_unobserved_compactions(struct check *check, uint64_t now)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (clients) {
        clients->has_unobserved_compactions = true;
    }
}

void check_unobserved_membership(struct check *check, uint64_t now)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (clients) {
        clients->has_unobserved_membership = true;
        report(clients, CHECK_BIT(CONFIGURATION),
               "an unobserved client may have changed the membership, so lists only have to agree");
    }
}

void check_unobserved_client(struct check *check, uint64_t now, bool is_running)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (!clients) {
        return;
    }
    assert(is_running || clients->unobserved_count > 0);
    check_registers_forget(clients);
    clients->unobserved_count = is_running ? clients->unobserved_count + 1 : clients->unobserved_count - 1;
    clients->unobserved_until = clients->unobserved_count > 0 ? UINT64_MAX : clients->stamp;
    clients->has_unobserved_membership = true;
    if (check_clients_see_all(clients)) {
        clients->unobserved_from = clients->stamp;
    }
    if (is_running) {
        check_unobserved_permissions(check, now);
        report(clients, CHECK_STORE_CHECKERS | CHECK_BIT(CONFIGURATION),
               "an unobserved client may have changed any key, lease or member");
    }
}
