/* The queue of facts that depend on writes still in flight. Each is checked again, once a second, for
 * about as long as a request can take. What is undecided after that has a legal explanation. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/state.h"

#include <stdlib.h>

enum { ATTEMPTS_MAX = 15, QUEUE_BYTES_MAX = 64 << 20 };

static void enqueue(struct check_clients *clients, struct seen_recheck *recheck)
{
    recheck->next = NULL;
    recheck->due_ns = clients->now + CHECK_SECOND_NS;
    *(clients->rechecks ? &clients->last_recheck->next : &clients->rechecks) = recheck;
    clients->last_recheck = recheck;
    clients->recheck_bytes += recheck->size_bytes;
}

static struct seen_recheck *dequeue(struct check_clients *clients)
{
    struct seen_recheck *recheck = clients->rechecks;
    clients->rechecks = recheck->next;
    clients->recheck_bytes -= recheck->size_bytes;
    return recheck;
}

static void discard(struct seen_recheck *recheck)
{
    free(recheck->request.message);
    free(recheck->reply);
    free(recheck);
}

void check_recheck_version(struct check_clients *clients, struct seen_cluster *cluster, struct seen_key *key,
                           int64_t revision)
{
    struct seen_recheck *recheck = check_resize(NULL, 1, sizeof *recheck);
    *recheck = (struct seen_recheck){.cluster = cluster,
                                     .key = key,
                                     .revision = revision,
                                     .size_bytes = sizeof *recheck};
    enqueue(clients, recheck);
}

void check_recheck_reply(struct check_clients *clients, struct seen_cluster *cluster,
                         struct seen_request *request, const struct wire_message *reply)
{
    struct seen_recheck *recheck = check_resize(NULL, 1, sizeof *recheck);
    *recheck = (struct seen_recheck){
        .cluster = cluster,
        .is_unsettled = true,
        .request = *request,
        .reply = check_message_copy(reply),
        .size_bytes = sizeof *recheck + wire_flat_size(request->message) + wire_flat_size(reply),
    };
    request->message = NULL;
    request->write = NULL;
    enqueue(clients, recheck);
}

static bool is_decided(struct check_clients *clients, struct seen_recheck *recheck)
{
    if (recheck->cluster->generation < clients->check->generations->intact_from) {
        return true;
    }
    if (recheck->key) {
        return check_version_explain(clients, recheck->cluster, recheck->key, recheck->revision);
    }
    return check_reply_contents(clients, recheck->cluster, &recheck->request, &recheck->reply->response);
}

static void settle(struct check_clients *clients, struct seen_recheck *recheck)
{
    /* Where data loss has ended checking, a last pass must have done this. */
    if (recheck->is_unsettled && recheck->cluster->generation >= clients->check->generations->intact_from) {
        check_clients_settle(clients);
        recheck->is_unsettled = false;
    }
}

void check_rechecks_hasten(struct check_clients *clients)
{
    for (struct seen_recheck *recheck = clients->rechecks; recheck; recheck = recheck->next) {
        (void)is_decided(clients, recheck);
        settle(clients, recheck);
    }
}

void check_rechecks_run(struct check_clients *clients, bool is_last)
{
    while (clients->rechecks) {
        bool is_forced = is_last || clients->recheck_bytes > QUEUE_BYTES_MAX;
        if (!is_forced && clients->rechecks->due_ns > clients->now) {
            return;
        }
        struct seen_recheck *recheck = dequeue(clients);
        if (is_forced && !is_last) {
            check_clients_limit(
                clients, CHECK_STORE_CHECKERS,
                "over 64 MiB of replies awaited writes in flight, so some were checked only in part");
            check_ledger_settle(clients->check, CHECK_ACCOUNT_TRAFFIC, CHECK_EXEMPT_CAPACITY,
                                recheck->is_unsettled);
            recheck->is_unsettled = false;
        }
        if (is_decided(clients, recheck) || is_forced || ++recheck->attempts == ATTEMPTS_MAX) {
            settle(clients, recheck);
            discard(recheck);
        } else {
            enqueue(clients, recheck);
        }
    }
}

void check_rechecks_release(struct check_clients *clients)
{
    while (clients->rechecks) {
        discard(dequeue(clients));
    }
}
