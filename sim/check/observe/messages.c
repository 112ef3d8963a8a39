/* Passes the messages that members send and receive to the checkers. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/renewal_streams.h"
#include "sim/check/observe/filter.h"
#include "sim/check/raft/persisted.h"
#include "sim/check/raft/preconditions.h"

void check_send(struct check *check, uint64_t now, uint32_t number, uint32_t to,
                const struct wire_message *message)
{
    if (!sees(check, CHECK_SEES_REQUESTS)) {
        return;
    }
    if (message->kind == WIRE_RAFT && is_told(check, CHECK_LOG_MATCHING)) {
        check_preconditions_send(check, now, check_member_known(check, number), &message->raft);
    }
    if (message->kind == WIRE_RESPONSE) {
        if (is_told(check, CHECK_WATCH)) {
            check_overheard_response(check, now, check_member_known(check, number), to, &message->response);
        }
        if (is_told(check, CHECK_PROMPT)) {
            check_calm_response(check, now, check_member_known(check, number), to, &message->response);
        }
        check_stream_response(check, now, number, to, &message->response);
    } else if (message->kind == WIRE_RAFT &&
               (message->raft.type == RAFT_MSG_APP_RESP || message->raft.type == RAFT_MSG_VOTE_RESP)) {
        if (is_told(check, CHECK_PERSISTED)) {
            check_persisted_sent(check, now, check_member_known(check, number), &message->raft);
        }
        if (message->raft.type == RAFT_MSG_APP_RESP && message->raft.reject) {
            check_catchup_refused(check, now, check_member_known(check, number), &message->raft);
        }
    } else if (message->kind == WIRE_RAFT && message->raft.type == RAFT_MSG_APP) {
        check_restraint_sent(check, now, check_member_known(check, number), &message->raft);
    } else if (message->kind == WIRE_RAFT && message->raft.type == RAFT_MSG_PRE_VOTE_RESP &&
               !message->raft.reject) {
        check_pre_vote_granted(check, now, check_member_known(check, number), &message->raft);
    } else if (message->kind == WIRE_RAFT && message->raft.type == RAFT_MSG_VOTE) {
        check_vote_asked(check, now, check_member_known(check, number), &message->raft);
        if (is_told(check, CHECK_PERSISTED)) {
            check_persisted_sent(check, now, check_member_known(check, number), &message->raft);
        }
    }
}

void check_receive(struct check *check, uint64_t now, uint32_t number, uint32_t from,
                   const struct wire_message *message)
{
    if (!sees(check, CHECK_SEES_REQUESTS)) {
        return;
    }
    struct check_member *member = check_member_known(check, number);
    if (message->kind == WIRE_REQUEST) {
        check_stream_request(check, now, number, from, &message->request);
        if (is_told(check, CHECK_WATCH)) {
            check_overheard_request(check, now, member, from, &message->request);
        }
        if (is_told(check, CHECK_PROMPT)) {
            check_calm_request(check, now, member, from, &message->request);
        }
    } else if (message->kind == WIRE_HELLO) {
        check_watch_lost(check, number, from); /* A new connection replaces the previous one. */
    } else if (message->kind <= WIRE_SNAPSHOT_CHUNK && message->cluster_id != member->cluster->id) {
        check_bootstrap_foreign(member, now, message);
    } else if (message->kind == WIRE_RAFT) {
        check_bootstrap_familiar(member, message->from);
        if (message->to != member->identity->id) {
            return; /* Addressed to the machine's previous member id. */
        }
        if (message->raft.type == RAFT_MSG_PRE_VOTE) {
            check_pre_vote_asked(check, now, member, &message->raft);
        }
        check_backing_heard(member, &message->raft);
        bool is_answer =
            message->raft.type == RAFT_MSG_APP_RESP || message->raft.type == RAFT_MSG_HEARTBEAT_RESP;
        if (message->raft.type == RAFT_MSG_APP_RESP) {
            check_restraint_answered(member, message->raft.from);
        }
        if (message->raft.type == RAFT_MSG_HEARTBEAT_RESP && from <= RAFT_MEMBERS_MAX) {
            member->reads.answered_ns[from] = now;
        }
        if (is_answer && is_told(check, CHECK_STEADY)) {
            check_leading_heard(now, member, &message->raft);
        }
        if (is_told(check, CHECK_STICKY)) {
            check_sticky_received(now, member, &message->raft);
        }
    }
}

void check_hung_up(struct check *check, uint32_t number, uint32_t client)
{
    if (!sees(check, CHECK_SEES_REQUESTS)) {
        return;
    }
    check_calm_forget(check, number, client);
    check_reply_void(check, number, client);
    check_watch_lost(check, number, client);
}
