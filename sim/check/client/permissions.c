/* A change of permissions takes effect on every member from its acknowledgement on.
 *
 * The access of a user rests on facts: that it has a role, and what a role may do with a range of keys.
 * Each fact is a register that changes write. During a request, it may have the value of any change that
 * had been sent, unless a later change had been acknowledged before the request. A request must succeed if
 * all of those values allow it, and must be denied if none does.
 *
 * Serializable reads and watches use the member's own state, which may lag. For them, only the changes
 * count as acknowledged that preceded a linearizable request which the same process has answered. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/permissions.h"

#include "core/wire/auth.h"
#include "sim/check/client/operands.h"

#include <stdio.h>
#include <stdlib.h>

#define NEVER UINT64_MAX

enum { CHANGES_MAX = 1024 }; /* The work per request is quadratic in their number. */

struct change {
    uint64_t sent;         /* A stamp, like the next. */
    uint64_t acknowledged; /* NEVER while the outcome is unknown. */
    struct seen_witness reply;
    struct wire_message *message;
    struct wire_auth_change what; /* Borrows from the message. */
};

struct login {
    uint32_t client;
    char user[64];
};

/* The last two linearizable requests that a process has answered. */
struct horizon {
    uint32_t incarnation;
    struct {
        uint64_t sent, answered;
    } proofs[2];
};

struct check_permissions {
    CHECK_LIST(struct change) changes;
    CHECK_LIST(struct login) logins;
    struct horizon horizons[RAFT_MEMBERS_MAX + 1];
    const char *blinded_by;
};

/* One request against the changes. */
struct question {
    const struct check_permissions *permissions;
    struct base_bytes user;
    uint64_t from; /* Changes acknowledged before this stamp have taken effect. */
    bool may_allow;
    bool must_allow;
    const struct change *basis; /* The last acknowledged change that was consulted. */
    struct base_bytes missing_key;
    unsigned missing_access;
    bool misses_end; /* The user may have access to `missing_key`, but not to the end of its range. */
};

/* Access bits that a fact may have, and those that it certainly has. A role counts as both bits. */
struct bounds {
    unsigned may, must;
};

static struct check_permissions *state_of(struct check_clients *clients)
{
    if (!clients->permissions) {
        clients->permissions = check_resize(NULL, 1, sizeof *clients->permissions);
        memset(clients->permissions, 0, sizeof *clients->permissions);
    }
    return clients->permissions;
}

void check_permissions_free(struct check_permissions *permissions)
{
    if (permissions) {
        for (uint32_t slot = 0; slot < permissions->changes.count; slot++) {
            free(permissions->changes.at[slot].message);
        }
        free(permissions->changes.at);
        free(permissions->logins.at);
        free(permissions);
    }
}

void check_client_user(struct check *check, uint64_t now, uint32_t client, const char *user)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (clients && user[0] != '\0' && strcmp(user, "root") != 0) {
        struct check_permissions *permissions = state_of(clients);
        struct login *login = CHECK_PUSH(permissions->logins);
        login->client = client;
        (void)snprintf(login->user, sizeof login->user, "%s", user);
    }
}

void check_unobserved_permissions(struct check *check, uint64_t now)
{
    struct check_clients *clients = check_clients_enter(check, now);
    if (clients) {
        state_of(clients)->blinded_by = "an unobserved client may have changed users or roles";
    }
}

/* `fact` is a grant. */
static bool writes(const struct wire_auth_change *change, const struct wire_auth_change *fact)
{
    bool is_of_role = base_bytes_equal(change->role, fact->role);
    bool is_of_user = base_bytes_equal(change->user, fact->user);
    if (change->action == WIRE_AUTH_REMOVE_ROLE) {
        return is_of_role;
    }
    if (fact->action == WIRE_AUTH_GRANT_ROLE) {
        bool is_membership =
            change->action == WIRE_AUTH_GRANT_ROLE || change->action == WIRE_AUTH_REVOKE_ROLE;
        return is_of_user && (change->action == WIRE_AUTH_REMOVE_USER || (is_membership && is_of_role));
    }
    return change->action >= WIRE_AUTH_GRANT_PERMISSION && is_of_role &&
           base_bytes_equal(change->key, fact->key) && base_bytes_equal(change->range_end, fact->range_end);
}

static unsigned value_of(const struct wire_auth_change *change)
{
    if (change->action == WIRE_AUTH_GRANT_PERMISSION) {
        return change->access;
    }
    return change->action == WIRE_AUTH_GRANT_ROLE ? WIRE_ACCESS_BOTH : 0;
}

static struct bounds bounds_of(struct question *question, const struct wire_auth_change *fact)
{
    const struct change *changes = question->permissions->changes.at;
    uint32_t count = question->permissions->changes.count;
    uint64_t newest = 0; /* When the last change that has taken effect was sent. */
    for (uint32_t slot = 0; slot < count; slot++) {
        if (changes[slot].acknowledged < question->from && writes(&changes[slot].what, fact)) {
            newest = changes[slot].sent;
            question->basis =
                question->basis && question->basis > &changes[slot] ? question->basis : &changes[slot];
        }
    }
    struct bounds bounds = {.must = newest > 0 ? WIRE_ACCESS_BOTH : 0};
    for (uint32_t slot = 0; slot < count; slot++) {
        if (changes[slot].acknowledged > newest && writes(&changes[slot].what, fact)) {
            bounds.may |= value_of(&changes[slot].what);
            bounds.must &= value_of(&changes[slot].what);
        }
    }
    return bounds;
}

static struct bounds role_bounds(struct question *question, struct base_bytes role)
{
    const struct wire_auth_change fact = {.action = WIRE_AUTH_GRANT_ROLE,
                                          .user = question->user,
                                          .role = role};
    return bounds_of(question, &fact);
}

static bool is_open_end(struct base_bytes end)
{
    return end.size == 1 && end.data[0] == 0;
}

/* Does a range that contains a key also reach `end`? An empty end stands for that key alone. */
static bool reaches(struct base_bytes own_end, struct base_bytes end)
{
    return end.size == 0 || is_open_end(own_end) ||
           (own_end.size > 0 && !is_open_end(end) && base_bytes_compare(own_end, end) >= 0);
}

/* Several permissions can cover a range together, so only the first key is required for `may_allow`, and
 * one permission for the whole range for `must_allow`. */
static void need(struct question *question, unsigned access, struct base_bytes key, struct base_bytes end)
{
    struct bounds all = role_bounds(question, base_bytes_of("root"));
    bool is_empty = end.size > 0 && !is_open_end(end) && base_bytes_compare(key, end) >= 0;
    bool may_reach = all.may != 0 || end.size == 0;
    for (uint32_t slot = 0; slot < question->permissions->changes.count; slot++) {
        const struct wire_auth_change *grant = &question->permissions->changes.at[slot].what;
        bool has_key = check_range_has(grant->key, grant->range_end, key);
        /* A single key ends a range only if that range ends with a zero byte. */
        bool has_end = reaches(grant->range_end, end) || (end.size > 1 && end.data[end.size - 1] == 0);
        if (grant->action != WIRE_AUTH_GRANT_PERMISSION || !(has_key || has_end)) {
            continue;
        }
        struct bounds role = role_bounds(question, grant->role);
        struct bounds own = role.may != 0 || has_key ? bounds_of(question, grant) : role;
        all.may |= has_key ? role.may & own.may : 0;
        bool covers_range = has_key && reaches(grant->range_end, end);
        all.must |= covers_range ? role.must & own.must : 0;
        may_reach |= has_end && (role.may & own.may & access) != 0;
    }
    question->must_allow &= !is_empty && (all.must & access) != 0;
    if (!is_empty && ((all.may & access) == 0 || !may_reach)) {
        question->may_allow = false;
        question->missing_key = key;
        question->missing_access = access;
        question->misses_end = (all.may & access) != 0;
    }
}

/* etcd demands the permissions for both branches of a transaction. */
static void need_for(struct question *question, const struct kv_op *op)
{
    if (op->kind == KV_TXN) {
        for (uint32_t slot = 0; slot < op->txn->compare_count; slot++) {
            need(question, WIRE_ACCESS_READ, op->txn->compares[slot].key, op->txn->compares[slot].range_end);
        }
        for (uint32_t slot = 0; slot < op->txn->success_count; slot++) {
            need_for(question, &op->txn->success[slot]);
        }
        for (uint32_t slot = 0; slot < op->txn->failure_count; slot++) {
            need_for(question, &op->txn->failure[slot]);
        }
        return;
    }
    if (op->kind == KV_RANGE || (op->flags & KV_PREV_KV) != 0) {
        need(question, WIRE_ACCESS_READ, op->key, op->range_end);
    }
    if (op->kind != KV_RANGE) {
        need(question, WIRE_ACCESS_WRITE, op->key, op->range_end);
    }
    question->must_allow &= op->lease == 0; /* That also needs write access to the lease's other keys. */
}

/* The stamp before which acknowledged changes had reached the member when it got the request. */
static uint64_t caught_up_to(struct check_permissions *permissions, const struct seen_request *request,
                             bool is_current, uint64_t stamp)
{
    struct horizon *horizon = &permissions->horizons[request->member];
    if (request->incarnation > horizon->incarnation) {
        *horizon = (struct horizon){.incarnation = request->incarnation};
    }
    if (request->incarnation != horizon->incarnation) {
        return is_current ? request->stamp : 0;
    }
    if (is_current) {
        horizon->proofs[1] = horizon->proofs[0];
        horizon->proofs[0].sent = request->stamp;
        horizon->proofs[0].answered = stamp;
        return request->stamp;
    }
    uint32_t slot = horizon->proofs[0].answered < request->stamp ? 0 : 1;
    return horizon->proofs[slot].answered < request->stamp ? horizon->proofs[slot].sent : 0;
}

static void report(struct check_clients *clients, const struct seen_request *request,
                   const struct question *question)
{
    const char *user = check_text_key(clients, question->user);
    struct check_finding *finding = NULL;
    if (question->must_allow) {
        finding = check_request_finding(clients, CHECK_PERMISSION, request, "granted access denied",
                                        "permission denied");
        check_finding_describe(finding, "was denied, but user %s has the permission", user);
    } else {
        const char *access = question->missing_access == WIRE_ACCESS_READ ? "read" : "write";
        finding =
            check_request_finding(clients, CHECK_PERMISSION, request, "access without permission", "ok");
        check_finding_bytes(finding, "access", CHECK_OPERAND_TEXT, base_bytes_of(access));
        check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, question->missing_key);
        check_finding_number(finding, "whole_range", CHECK_OPERAND_FLAG, question->misses_end);
        check_finding_describe(finding, "succeeded, but user %s may not %s %s %s", user, access,
                               question->misses_end ? "the whole range from key" : "key",
                               check_text_key(clients, question->missing_key));
    }
    check_finding_bytes(finding, "user", CHECK_OPERAND_VALUE, question->user);
    if (question->basis) {
        const struct seen_witness *change = &question->basis->reply;
        check_finding_time(finding, "changed_at", change->returned_ns);
        check_add_reply(clients, finding, *change, "change of permissions ← ok");
        check_finding_note(finding, "the last change that concerns it was acknowledged at %s",
                           check_seconds(clients->check, change->returned_ns));
    }
    check_report(clients->check, finding);
}

static void check_access(struct check_clients *clients, const struct seen_request *request, bool is_allowed)
{
    struct check_permissions *permissions = clients->permissions;
    const struct wire_request *sent = &request->message->request;
    bool is_watch = sent->kind == WIRE_WATCH_CREATE;
    struct question question = {
        .permissions = permissions,
        .from = caught_up_to(permissions, request, !is_watch && check_is_linearizable(sent), clients->stamp),
        .may_allow = true,
        .must_allow = !is_watch}; /* Older versions deny a watch whose token has expired. */
    for (uint32_t slot = 0; slot < permissions->logins.count; slot++) {
        if (permissions->logins.at[slot].client == request->client) {
            question.user = base_bytes_of(permissions->logins.at[slot].user);
        }
    }
    if (question.user.size == 0) {
        return;
    }
    const struct check_generations *generations = clients->check->generations;
    if (generations->newest > 0 || generations->intact_from > 0) {
        permissions->blinded_by = "a restore or permitted data loss may have undone changes of permissions";
    }
    if (permissions->blinded_by) {
        check_limit(clients->check, CHECK_LIMIT_EVIDENCE, CHECK_BIT(PERMISSION), "%s",
                    permissions->blinded_by);
        return;
    }
    if (is_watch) {
        need(&question, WIRE_ACCESS_READ, sent->op.key, sent->op.range_end);
    } else {
        need_for(&question, &sent->op);
    }
    clients->check->armed[CHECK_PERMISSION] += question.must_allow || !question.may_allow;
    if (is_allowed ? !question.may_allow : question.must_allow) {
        report(clients, request, &question);
    }
}

static bool is_running(const struct check_clients *clients)
{
    return (clients->check->plan.running & CHECK_BIT(PERMISSION)) != 0;
}

void check_permissions_sent(struct check_clients *clients, const struct seen_request *request)
{
    struct change change = {.sent = request->stamp, .acknowledged = NEVER};
    if (!wire_auth_read(&request->message->request, &change.what) || !is_running(clients)) {
        return;
    }
    struct check_permissions *permissions = state_of(clients);
    if (permissions->changes.count == CHANGES_MAX) {
        permissions->blinded_by = "the run made more than 1024 changes to users and roles";
        return;
    }
    change.message = check_message_copy(request->message);
    (void)wire_auth_read(&change.message->request, &change.what);
    *CHECK_PUSH(permissions->changes) = change;
}

void check_permissions_replied(struct check_clients *clients, const struct seen_request *request,
                               enum base_status status)
{
    struct check_permissions *permissions = clients->permissions;
    enum wire_request_kind kind = request->message->request.kind;
    if (!permissions || !is_running(clients)) {
        return;
    }
    if ((kind == WIRE_KV || kind == WIRE_WATCH_CREATE) &&
        (status == BASE_OK || status == BASE_PERMISSION_DENIED)) {
        check_access(clients, request, status == BASE_OK);
    }
    for (uint32_t slot = 0; kind == WIRE_OPERATION && slot < permissions->changes.count; slot++) {
        struct change *change = &permissions->changes.at[slot];
        if (change->sent == request->stamp && status == BASE_OK) {
            change->acknowledged = clients->stamp;
            change->reply = check_witness_of(request, SEEN_IN_ACK);
        } else if (change->sent == request->stamp) {
            free(change->message);
            CHECK_REMOVE(permissions->changes, slot, 1);
        }
    }
}
