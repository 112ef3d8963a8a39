/* Authentication as clientv3 does it: a client has one token for all its connections, and logs in again when a
 * member refuses it.
 *
 * Tokens are numbered, and each call remembers the number that it was sent with. A refusal invalidates the
 * client's token only if the numbers match, so late refusals of an old token do not discard its successor. A
 * session has at most one login in flight, and calls without a token wait for it.
 *
 * The monitors enable authentication in a new cluster. Each goes round `steps` until the probe shows that it is
 * on, and only then reports its connection as established. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/session.h"

#include "sim/base/memory.h"
#include "sim/servers/etcd/codec.h"
#include "sim/servers/etcd/protobuf.h"
#include "sim/servers/server/members/members.h"
#include "sim/world/ending/give_up.h"

#include <assert.h>
#include <stdio.h>

#define RETRY_NS (20 * SERVER_MS)

/* No user has the probe's name, so its login only shows whether authentication is on. */
static const struct {
    const char *path;
    const char *first, *second;
} steps[] = {
    {"/etcdserverpb.Auth/Authenticate", "faultline probe", "-"},
    {"/etcdserverpb.Auth/UserAdd", SIM_ROOT_USER, SIM_ROOT_PASSWORD},
    {"/etcdserverpb.Auth/UserGrantRole", SIM_ROOT_USER, "root"},
    {"/etcdserverpb.Auth/AuthEnable", "", ""},
};

/* The user's, for a deployment; otherwise NULL. */
static const char *given_password(const struct etcd_session *session)
{
    return server_credential(session->member->server, "password");
}

/* The monitor of a member that Faultline has started needs no token: its certificate names root. */
static bool is_own_monitor(const struct etcd_session *session)
{
    return etcd_is_monitor(session) && !given_password(session);
}

static bool uses_auth(const struct etcd_session *session)
{
    return session->member->world->options.cluster.auth || given_password(session);
}

/* NULL if the other end is a proxy on an application's machine. */
static struct etcd_member *member_of(const struct etcd_session *session)
{
    return session->member->driver_state;
}

static bool is_from_before_restore(const struct etcd_token *token, const struct sim_world *world)
{
    for (uint32_t number = 1; number <= world->member_count; number++) {
        const struct server_node *node = world->machines[number]->target_state;
        if (node && token->issued_ns < ((const struct etcd_member *)node->driver_state)->restored_ns) {
            return true;
        }
    }
    return false;
}

static struct etcd_token *token_of(const struct etcd_session *session)
{
    struct server_node *client = session->base.node;
    if (etcd_is_monitor(session)) {
        assert(member_of(session));
        return &member_of(session)->token;
    }
    if (!client->driver_state) {
        client->driver_state = sim_allocate(sizeof(struct etcd_token));
    }
    assert(client->driver_state);
    return client->driver_state;
}

static void call(struct etcd_session *session, const char *path, const char *first, const char *second,
                 uint64_t timeout_ns)
{
    Pb__Names names = PB__NAMES__INIT;
    names.first = etcd_binary(base_bytes_of(first));
    names.second = etcd_binary(base_bytes_of(second));
    const struct grpc_request request = {.path = path,
                                         .timeout_ns = timeout_ns,
                                         .message = etcd_bytes(etcd_pack(&session->arena, &names.base)),
                                         .call = &session->login.receiver};
    session->login.is_in_flight = true;
    session->login.sent_ns = session->member->world->now_ns;
    session->login.stream = grpc_stream_open(session->channel, &request);
    if (!session->login.stream) {
        session->login.receiver.finished(&session->login.receiver, GRPC_UNAVAILABLE, "");
    }
}

static void send_next(struct etcd_session *session)
{
    const struct sim_client_state *client = &session->base.node->machine->as_client;
    uint32_t step = session->login.step;
    if (is_own_monitor(session)) {
        call(session, steps[step].path, steps[step].first, steps[step].second, SERVER_SECOND);
    } else if (client->user[0] != '\0') {
        call(session, steps[0].path, client->user, client->password, session->base.timeout_ns);
    } else if (given_password(session)) {
        const char *user = server_credential(session->member->server, "user");
        call(session, steps[0].path, user ? user : SIM_ROOT_USER, given_password(session),
             etcd_is_monitor(session) ? SERVER_SECOND : session->base.timeout_ns);
    } else {
        call(session, steps[0].path, SIM_ROOT_USER, SIM_ROOT_PASSWORD, session->base.timeout_ns);
    }
}

static void on_timer(void *context)
{
    struct etcd_session *session = context;
    session->login.timer = 0;
    send_next(session);
    grpc_channel_flush(session->channel);
}

static void retry_later(struct etcd_session *session)
{
    struct sim_world *world = session->member->world;
    session->login.timer = sim_world_at(world, world->now_ns + RETRY_NS, on_timer, session);
}

static void welcome(const struct etcd_session *session)
{
    etcd_session_deliver(session, &(struct wire_message){.kind = WIRE_WELCOME});
}

/* Every member's monitor may be doing the same, so each step tolerates having been done. */
static void on_step_finished(struct etcd_receiver *receiver, int code, const char *text)
{
    struct etcd_session *session = receiver->session;
    uint32_t *step = &session->login.step;
    enum base_status status = code == GRPC_OK ? BASE_OK : etcd_status(code, text);
    bool is_on = status == BASE_AUTH_FAILED || status == BASE_NOT_SUPPORTED_FOR_LEARNER;
    if (*step == 0 && is_on) {
        member_of(session)->awaits_auth = false;
        welcome(session);
    } else if (status == BASE_OK || status == BASE_AUTH_EXISTS || strstr(text, "not enabled")) {
        *step = (*step + 1) % (sizeof steps / sizeof steps[0]);
        send_next(session);
    } else {
        *step = 0;
        retry_later(session);
    }
}

static void on_token(struct etcd_receiver *receiver, struct base_bytes bytes)
{
    struct etcd_session *session = receiver->session;
    const Pb__Names *reply = etcd_unpack(&session->arena, &pb__names__descriptor, bytes);
    if (reply && !is_own_monitor(session)) {
        struct etcd_token *token = token_of(session);
        (void)snprintf(token->text, sizeof token->text, "%.*s", (int)reply->second.len,
                       reply->second.len > 0 ? (const char *)reply->second.data : "");
        token->number++;
        token->issued_ns = session->member->world->now_ns;
    }
}

static void on_login_finished(struct etcd_receiver *receiver, int code, const char *text)
{
    struct etcd_session *session = receiver->session;
    struct etcd_token *token = token_of(session);
    bool is_off = strstr(text, "not enabled") != NULL;
    session->login.stream = NULL;
    if (is_off && member_of(session) && member_of(session)->awaits_auth) {
        retry_later(session);
        return;
    }
    if (is_off) {
        token->text[0] = '\0';
    }
    bool is_given = given_password(session) && session->base.node->machine->as_client.user[0] == '\0';
    if (is_given && code != GRPC_OK && !is_off && token->number == 0 &&
        etcd_status(code, text) == BASE_AUTH_FAILED) {
        sim_world_halt(
            session->member->world, SIM_HALT_INPUT,
            "etcd refuses the user or password; name the right ones with --login or x-faultline.client");
    }
    token->is_current |= is_off || code == GRPC_OK;
    session->login.is_in_flight = false;
    etcd_session_resume(session, token->is_current ? BASE_OK : etcd_status(code, text));
}

void etcd_login_connected(struct etcd_session *session)
{
    bool is_monitor = etcd_is_monitor(session);
    session->login.receiver =
        (struct etcd_receiver){on_token, is_own_monitor(session) ? on_step_finished : on_login_finished,
                               session};
    if (is_monitor && member_of(session)->awaits_auth) {
        send_next(session);
        return;
    }
    welcome(session);
    /* A login needs a quorum, so a client that has a token early can still read from a minority. */
    if (uses_auth(session) && !is_monitor && token_of(session)->number == 0) {
        send_next(session);
    }
}

/* Only the member enforces a login's deadline. If it has lost power, no reply comes, and while all calls wait for that
 * reply, nothing is sent that would reveal the dead connection. */
static void abandon_if_overdue(struct etcd_session *session)
{
    struct etcd_login *login = &session->login;
    uint64_t timeout_ns = session->base.timeout_ns;
    if (login->stream && timeout_ns != 0 && session->member->world->now_ns - login->sent_ns > timeout_ns) {
        grpc_stream_cancel(login->stream);
        login->stream = NULL;
        login->is_in_flight = false;
    }
}

bool etcd_login_authorize(struct etcd_session *session, struct grpc_request *request, uint32_t *token_number)
{
    if (!uses_auth(session) || is_own_monitor(session)) {
        return true;
    }
    struct etcd_token *token = token_of(session);
    /* A simple token has the log index of its login, and a member waits for that index before it refuses the token.
     * A restored cluster has a short log, so each call would time out, and a stream would wait for ever. */
    if (token->text[0] != '\0' && is_from_before_restore(token, session->member->world)) {
        token->is_current = false;
    }
    if (token->is_current) {
        request->token = token->text[0] != '\0' ? token->text : NULL;
        *token_number = token->number;
        return true;
    }
    abandon_if_overdue(session);
    if (!session->login.is_in_flight) {
        send_next(session);
    }
    return false;
}

bool etcd_login_refused(struct etcd_session *session, uint32_t token_number)
{
    struct sim_world *world = session->member->world;
    if (world->target->deployment && !uses_auth(session)) {
        sim_world_halt(world, SIM_HALT_INPUT,
                       "etcd demands a login; pass --login USER:SOURCE, where SOURCE is the variable, the "
                       "/file or the SECRET/KEY that has the password");
        return false;
    }
    if (is_own_monitor(session)) {
        return false;
    }
    if (uses_auth(session)) {
        token_of(session)->is_current &= token_of(session)->number != token_number;
    } else if (world->is_healed) {
        sim_note_giving_up(world, CHECK_EVIDENCE_GAVE_UP_ACCESS);
        sim_world_halt(
            world, SIM_HALT_UNJUDGED,
            "etcd demands authentication, and the final checks cannot log in; set cluster = { auth "
            "= true } instead of enabling it with a tool");
    }
    return uses_auth(session);
}
