/* The fields and enumerators that cases can name. Add one when a case needs it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/finding/rig/values.h"

#include "core/wire/auth.h"
#include "sim/check/client/final_reads.h"
#include "sim/check/client/other_clients.h"
#include "sim/check/models/models.h"
#include "sim/check/raft/observed/rules.h"
#include "sim/check/raft/observed/shown/shown.h"

/* clang-format off */
/* NOLINTBEGIN(bugprone-macro-parentheses,bugprone-sizeof-expression) */
#define PLACE(field) offsetof(struct S, field), sizeof(((struct S *)0)->field)
#define NUMBER(field) {#field, PLACE(field), RIG_NUMBER, "", 0}
#define ENUM(field, prefix) {#field, PLACE(field), RIG_NUMBER, #prefix, 0}
#define BYTES(field) {#field, PLACE(field), RIG_BYTES, "", 0}
#define TEXT(field) {#field, PLACE(field), RIG_TEXT, "", 0}
#define DATA(field, size) {#field, PLACE(field), RIG_DATA, "", offsetof(struct S, size)}
#define IDS(field, array) {#field, PLACE(field.array), RIG_IDS, "", offsetof(struct S, field.count)}
#define STRUCT(field, type) {#field, PLACE(field), RIG_STRUCT, #type, 0}
#define POINTER(field, type) {#field, PLACE(field), RIG_POINTER, #type, 0}
#define LIST(field, type, count) {#field, PLACE(field), RIG_LIST, #type, offsetof(struct S, count)}

#define QUOTED(name) #name
#define NAME_OF(type) QUOTED(type)
#define LAYOUT(...) {NAME_OF(S), sizeof(struct S), (const struct rig_field[]){__VA_ARGS__, {0}}}

const struct rig_layout rig_layouts[] = {
    {"number", sizeof(uint64_t), &(const struct rig_field){"", 0, sizeof(uint64_t), RIG_NUMBER, "", 0}},
    {"bytes", sizeof(struct base_bytes), &(const struct rig_field){"", 0, 0, RIG_BYTES, "", 0}},
#define S raft_entry
    LAYOUT(NUMBER(term), NUMBER(index), ENUM(type, RAFT_ENTRY_), DATA(data, size)),
#undef S
#define S raft_hard_state
    LAYOUT(NUMBER(term), NUMBER(vote), NUMBER(commit)),
#undef S
#define S raft_conf_state
    LAYOUT(IDS(voters, ids), IDS(learners, ids), IDS(voters_outgoing, ids), IDS(learners_next, ids)),
#undef S
#define S raft_snapshot
    LAYOUT(NUMBER(index), NUMBER(term), STRUCT(configuration, raft_conf_state)),
#undef S
#define S raft_message
    LAYOUT(ENUM(type, RAFT_MSG_), NUMBER(reject), NUMBER(to), NUMBER(from), NUMBER(term), NUMBER(log_term),
           NUMBER(index), NUMBER(commit), LIST(entries, raft_entry, entry_count),
           POINTER(snapshot, raft_snapshot), BYTES(context)),
#undef S
#define S raft_status_report
    LAYOUT(STRUCT(hard_state, raft_hard_state), NUMBER(applied), NUMBER(last_index), NUMBER(last_term)),
#undef S
#define S disk_tag
    LAYOUT(ENUM(record, DISK_), NUMBER(last_index), NUMBER(term), NUMBER(vote)),
#undef S
#define S kv_record
    LAYOUT(BYTES(key), BYTES(value), NUMBER(create_revision), NUMBER(mod_revision), NUMBER(version),
           NUMBER(lease)),
#undef S
#define S kv_event
    LAYOUT(NUMBER(is_delete), STRUCT(record, kv_record), NUMBER(has_previous), STRUCT(previous, kv_record)),
#undef S
#define S kv_op
    LAYOUT(ENUM(kind, KV_), ENUM(flags, KV_), BYTES(key), BYTES(range_end), BYTES(value), NUMBER(lease),
           NUMBER(revision), NUMBER(limit), ENUM(sort_target, KV_SORT_), ENUM(sort_order, KV_SORT_),
           POINTER(txn, kv_txn)),
#undef S
#define S kv_compare
    LAYOUT(BYTES(key), BYTES(range_end), ENUM(target, KV_COMPARE_), ENUM(relation, KV_), NUMBER(number),
           BYTES(value)),
#undef S
#define S kv_txn
    LAYOUT(LIST(compares, kv_compare, compare_count), LIST(success, kv_op, success_count),
           LIST(failure, kv_op, failure_count)),
#undef S
#define S kv_result
    LAYOUT(NUMBER(succeeded), NUMBER(more), NUMBER(count), LIST(records, kv_record, record_count),
           LIST(results, kv_result, result_count)),
#undef S
#define S wire_member
    LAYOUT(NUMBER(id), BYTES(name), BYTES(peer_url), NUMBER(is_learner)),
#undef S
#define S wire_change
    LAYOUT(ENUM(kind, WIRE_CHANGE_), STRUCT(member, wire_member)),
#undef S
#define S wire_operation
    LAYOUT(BYTES(function), BYTES(arguments)),
#undef S
#define S wire_auth_change
    LAYOUT(ENUM(action, WIRE_AUTH_), BYTES(user), BYTES(role), BYTES(key), BYTES(range_end),
           ENUM(access, WIRE_ACCESS_)),
#undef S
#define S wire_request
    LAYOUT(NUMBER(id), ENUM(kind, WIRE_), NUMBER(require_leader), NUMBER(is_streamed), NUMBER(keys), STRUCT(op, kv_op),
           NUMBER(lease), NUMBER(ttl_s), NUMBER(revision), NUMBER(watch), ENUM(alarm, WIRE_ALARM_),
           STRUCT(member, wire_member), LIST(changes, wire_change, change_count),
           LIST(checkpoint_leases, number, checkpoint_count),
           LIST(checkpoint_remaining_s, number, checkpoint_count), STRUCT(operation, wire_operation)),
#undef S
#define S wire_proposal
    LAYOUT(STRUCT(request, wire_request)),
#undef S
#define S wire_response
    LAYOUT(NUMBER(id), ENUM(status, BASE_), NUMBER(cluster_id), NUMBER(member_id), NUMBER(revision),
           NUMBER(term), NUMBER(applied), STRUCT(result, kv_result), NUMBER(lease), NUMBER(ttl_s),
           NUMBER(granted_s), LIST(leases, number, lease_count), LIST(keys, bytes, key_count),
           LIST(members, wire_member, member_count)),
#undef S
#define S wire_watch
    LAYOUT(NUMBER(revision), NUMBER(compact_revision), NUMBER(fragment), LIST(events, kv_event, event_count)),
#undef S
#define S wire_message
    LAYOUT(ENUM(kind, WIRE_), NUMBER(cluster_id), NUMBER(from), NUMBER(to), STRUCT(raft, raft_message),
           STRUCT(request, wire_request), STRUCT(response, wire_response)),
#undef S
#define S check_options
    LAYOUT(NUMBER(heartbeat_ns), NUMBER(election_ns), NUMBER(tick_ns), NUMBER(drift_ppm),
           NUMBER(learners_max), NUMBER(is_exceeded), NUMBER(is_lossy), NUMBER(is_sticky), NUMBER(is_patient),
           NUMBER(is_lease_unfenced), NUMBER(is_lease_noted), ENUM(off, BIT_), ENUM(shown, BIT_),
           ENUM(guarantees, BIT_), ENUM(observations, CHECK_SEES_), NUMBER(sees_compactions),
           NUMBER(has_model_leases), TEXT(quorums)),
#undef S
#define S check_stop
    LAYOUT(ENUM(end, MEMBER_END_), TEXT(words), NUMBER(is_asked), NUMBER(is_harmed),
           NUMBER(is_anyone_harmed)),
#undef S
#define S check_restored
    LAYOUT(NUMBER(cluster_id), NUMBER(index), NUMBER(revision), NUMBER(bump), NUMBER(is_compacted)),
#undef S
#define S check_way
    LAYOUT(NUMBER(leader), NUMBER(term), NUMBER(since_ns), NUMBER(bound_ns)),
#undef S
#define S check_rest
    LAYOUT(NUMBER(patience_ns), NUMBER(answer_ns), NUMBER(heartbeat_ns), NUMBER(service_ns)),
#undef S
#define S check_kept
    LAYOUT(NUMBER(member), NUMBER(applied), NUMBER(log_first), NUMBER(segment_last), NUMBER(snapshot),
           NUMBER(snapshot_old), NUMBER(snapshots), NUMBER(behind), NUMBER(every)),
#undef S
#define S check_service_call
    LAYOUT(ENUM(kind, CHECK_SERVICE_), NUMBER(client), NUMBER(member), BYTES(key), BYTES(value),
           NUMBER(lease), NUMBER(created)),
#undef S
#define S check_final_reader
    LAYOUT(NUMBER(members), NUMBER(failed), NUMBER(limit_ns)),
#undef S
#define S rules_place
    LAYOUT(NUMBER(index), NUMBER(term)),
#undef S
#define S check_shown_start
    LAYOUT(NUMBER(cluster_id), NUMBER(voters), NUMBER(has_lost_state), NUMBER(has_lost_unsynced)),
#undef S
#define S check_sighting
    LAYOUT(ENUM(kind, CHECK_SHOWN_), ENUM(outcome, CHECK_SHOWN_), NUMBER(from), NUMBER(to), NUMBER(term),
           STRUCT(previous, rules_place), STRUCT(last, rules_place), NUMBER(commit)),
#undef S
#define S check_timers
    LAYOUT(NUMBER(now_ns), NUMBER(heartbeat_ns), NUMBER(election_ns)),
#undef S
#define S check_proposed_change
    LAYOUT(ENUM(kind, CHECK_CHANGE_), NUMBER(id), IDS(urls, hashes)),
#undef S
#define S check_step
    LAYOUT(ENUM(kind, CHECK_STEP_), NUMBER(key), NUMBER(value), NUMBER(has_offset), NUMBER(offset),
           LIST(values, number, count), LIST(offsets, number, count)),
#undef S
#define S check_txn_start
    LAYOUT(NUMBER(id), NUMBER(session), TEXT(member), NUMBER(is_final)),
#undef S
#define S check_txn_options
    LAYOUT(NUMBER(is_consumed), NUMBER(is_at_least_once), NUMBER(is_fifo), NUMBER(is_growing),
           NUMBER(allows_stale_reads), NUMBER(allows_negative_balances), NUMBER(has_total), NUMBER(total)),
#undef S
    {0}};
/* NOLINTEND(bugprone-macro-parentheses,bugprone-sizeof-expression) */

#define C(name) {#name, name}

const struct rig_constant rig_constants[] = {
#define STATUS(name, text) C(BASE_##name),
#include "core/base/status.def"
#define JUDGE(name, text, property) {"BIT_" #name, CHECK_BIT(name)},
#include "sim/check/judges.def"
    {"KV_FILTERED", CHECK_RANGE_FILTERED},
    C(RAFT_FOLLOWER), C(RAFT_CANDIDATE), C(RAFT_LEADER), C(RAFT_PRE_CANDIDATE), C(RAFT_ENTRY_NORMAL),
    C(RAFT_ENTRY_CONF_CHANGE_V2),
    C(RAFT_MSG_APP), C(RAFT_MSG_APP_RESP), C(RAFT_MSG_VOTE), C(RAFT_MSG_VOTE_RESP), C(RAFT_MSG_SNAP),
    C(RAFT_MSG_HEARTBEAT), C(RAFT_MSG_HEARTBEAT_RESP), C(RAFT_MSG_TIMEOUT_NOW), C(RAFT_MSG_READ_INDEX),
    C(RAFT_MSG_READ_INDEX_RESP), C(RAFT_MSG_PRE_VOTE), C(RAFT_MSG_PRE_VOTE_RESP),
    C(DISK_HARD_STATE), C(DISK_ENTRY), C(DISK_SNAPSHOT),
    C(MEMBER_END_STOPPED), C(MEMBER_END_REMOVED), C(MEMBER_END_BOOTSTRAP), C(MEMBER_END_DISK),
    C(MEMBER_END_LOG),
    C(KV_RANGE), C(KV_PUT), C(KV_DELETE_RANGE), C(KV_TXN), C(KV_PREV_KV), C(KV_IGNORE_VALUE),
    C(KV_IGNORE_LEASE), C(KV_KEYS_ONLY), C(KV_COUNT_ONLY), C(KV_SERIALIZABLE), C(KV_WATCH_PREV_KV),
    C(KV_WATCH_NO_PUT), C(KV_WATCH_NO_DELETE), C(KV_EQUAL), C(KV_NOT_EQUAL), C(KV_LESS), C(KV_GREATER),
    C(KV_SORT_KEY), C(KV_SORT_VERSION), C(KV_SORT_MOD), C(KV_SORT_VALUE), C(KV_SORT_ASCEND),
    C(KV_SORT_DESCEND),
    C(KV_COMPARE_VERSION), C(KV_COMPARE_CREATE), C(KV_COMPARE_MOD), C(KV_COMPARE_VALUE), C(KV_COMPARE_LEASE),
    C(WIRE_RAFT), C(WIRE_SNAPSHOT_CHUNK), C(WIRE_REQUEST), C(WIRE_RESPONSE), C(WIRE_KV), C(WIRE_COMPACT),
    C(WIRE_LEASE_GRANT), C(WIRE_LEASE_REVOKE), C(WIRE_LEASE_KEEPALIVE), C(WIRE_LEASE_TIME_TO_LIVE),
    C(WIRE_LEASE_LEASES), C(WIRE_LEASE_CHECKPOINT), C(WIRE_WATCH_CREATE), C(WIRE_WATCH_CANCEL),
    C(WIRE_WATCH_PROGRESS), C(WIRE_MEMBER_LIST), C(WIRE_MEMBER_ADD), C(WIRE_MEMBER_REMOVE),
    C(WIRE_MEMBER_UPDATE), C(WIRE_MEMBER_PROMOTE), C(WIRE_MEMBER_CHANGE), C(WIRE_MOVE_LEADER), C(WIRE_STATUS),
    C(WIRE_ALARM), C(WIRE_BACKUP), C(WIRE_DEFRAGMENT), C(WIRE_OPERATION),
    C(WIRE_CHANGE_ADD), C(WIRE_CHANGE_REMOVE), C(WIRE_CHANGE_PROMOTE), C(WIRE_CHANGE_DEMOTE),
    C(WIRE_CHANGE_UPDATE),
    C(WIRE_ALARM_LIST), C(WIRE_ALARM_NO_SPACE), C(WIRE_ALARM_CORRUPT), C(WIRE_ALARM_CLEAR),
    C(WIRE_ACCESS_READ), C(WIRE_ACCESS_WRITE), C(WIRE_ACCESS_BOTH),
    C(WIRE_AUTH_REMOVE_USER), C(WIRE_AUTH_REMOVE_ROLE), C(WIRE_AUTH_GRANT_ROLE), C(WIRE_AUTH_REVOKE_ROLE),
    C(WIRE_AUTH_GRANT_PERMISSION), C(WIRE_AUTH_REVOKE_PERMISSION),
    C(CHECK_SEES_BUILT_IN), C(CHECK_SEES_EXTERNAL_CORE), C(CHECK_SEES_SERVER), C(CHECK_SEES_APPLY),
    C(CHECK_SEES_PEER_TRAFFIC), C(CHECK_SEES_USERS), C(CHECK_SEES_SYNCS), C(CHECK_SEES_CONTRACT),
    C(CHECK_SERVICE_ACQUIRE), C(CHECK_SERVICE_PROCLAIM), C(CHECK_SERVICE_RELEASE),
    C(CHECK_CHANGE_ADD_VOTER), C(CHECK_CHANGE_ADD_LEARNER), C(CHECK_CHANGE_PROMOTE), C(CHECK_CHANGE_REMOVE),
    C(CHECK_CHANGE_UPDATE),
    C(CHECK_SHOWN_UNKNOWN), C(CHECK_SHOWN_SNAPSHOT), C(CHECK_SHOWN_PRE_VOTE), C(CHECK_SHOWN_VOTE),
    C(CHECK_SHOWN_APPEND), C(CHECK_SHOWN_PRE_VOTE_REPLY), C(CHECK_SHOWN_VOTE_REPLY),
    C(CHECK_SHOWN_APPEND_REPLY), C(CHECK_SHOWN_UNCERTAIN), C(CHECK_SHOWN_ACCEPTED), C(CHECK_SHOWN_REFUSED),
    C(CHECK_STEP_APPEND), C(CHECK_STEP_READ), C(CHECK_STEP_POLL), C(CHECK_STEP_ASSIGN),
    C(CHECK_STEP_SUBSCRIBE), C(CHECK_STEP_SEEK),
    C(CHECK_TXN_LIST_APPEND), C(CHECK_TXN_LOG), C(CHECK_TXN_SET), C(CHECK_TXN_QUEUE), C(CHECK_TXN_COUNTER),
    C(CHECK_TXN_BANK), C(CHECK_TXN_UNKNOWN), C(CHECK_TXN_OK), C(CHECK_TXN_FAILED),
    {0}};
/* clang-format on */
