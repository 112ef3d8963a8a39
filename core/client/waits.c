/* SPDX-License-Identifier: Apache-2.0 */
#include "core/client/waits.h"

#include "core/client/state.h"

static uint32_t endpoint_of_call(const struct client_call *call)
{
    if (call->state == CLIENT_CALL_SENT) {
        return call->sent_endpoint;
    }
    return CLIENT_NO_ENDPOINT;
}

uint32_t client_renewal_endpoint(const struct client *client)
{
    if (client->lease_connection == 0) {
        return CLIENT_NO_ENDPOINT;
    }
    return client->lease_endpoint;
}

void client_visit_waits(const struct client *client,
                        void (*visit)(void *context, const struct client_wait *wait), void *context)
{
    for (const struct client_call *call = client->oldest; call; call = call->newer) {
        visit(context, &(struct client_wait){.kind = CLIENT_WAIT_REQUEST,
                                             .endpoint = endpoint_of_call(call),
                                             .request = &call->request.message->request});
    }

    for (uint32_t slot = 0; slot < client->keepers.count; slot++) {
        const struct client_keeper *keeper = client->keepers.values[slot];
        if (keeper->is_unanswered) {
            visit(context, &(struct client_wait){.kind = CLIENT_WAIT_RENEWAL,
                                                 .endpoint = client_renewal_endpoint(client),
                                                 .lease = keeper->lease});
        }
    }

    for (uint32_t slot = 0; slot < client->watchers.count; slot++) {
        const struct client_watcher *watcher = client->watchers.values[slot];
        struct client_wait wait = {.kind = CLIENT_WAIT_WATCH,
                                   .endpoint = CLIENT_NO_ENDPOINT,
                                   .request = &watcher->create.message->request,
                                   .next_revision = watcher->next_revision};
        if (watcher->state == CLIENT_WATCH_CREATING || watcher->state == CLIENT_WATCH_LIVE) {
            wait.endpoint = watcher->endpoint;
        }
        visit(context, &wait);
    }
}
