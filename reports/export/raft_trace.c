/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/export/raft_trace.h"

#include "sim/campaign/memory.h"
#include "sim/world/trace/event_text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

void report_raft_trace_add(struct report_raft_trace *trace, struct report_raft_line line)
{
    line.slot = trace->count;
    if (line.position < trace->count) {
        line.time_ns = trace->lines[line.position].time_ns;
    }
    trace->lines = campaign_grow(trace->lines, trace->count, sizeof line);
    trace->lines[trace->count++] = line;
}

const char *report_raft_message_event(enum raft_message_type type, bool is_sent)
{
    if (type == RAFT_MSG_APP || type == RAFT_MSG_HEARTBEAT) {
        return is_sent ? "SendAppendEntriesRequest" : "ReceiveAppendEntriesRequest";
    }
    if (type == RAFT_MSG_APP_RESP || type == RAFT_MSG_HEARTBEAT_RESP) {
        return is_sent ? "SendAppendEntriesResponse" : "ReceiveAppendEntriesResponse";
    }
    if (type == RAFT_MSG_VOTE) {
        return is_sent ? "SendRequestVoteRequest" : "ReceiveRequestVoteRequest";
    }
    if (type == RAFT_MSG_VOTE_RESP) {
        return is_sent ? "SendRequestVoteResponse" : "ReceiveRequestVoteResponse";
    }
    return NULL;
}

static int compare_lines(const void *a, const void *b)
{
    const struct report_raft_line *left = a;
    const struct report_raft_line *right = b;
    if (left->position != right->position) {
        return left->position < right->position ? -1 : 1;
    }
    return (left->slot > right->slot) - (left->slot < right->slot);
}

static void put_nodes(uint64_t set, FILE *out)
{
    const char *comma = "";
    fputc('[', out);
    for (unsigned node = 1; node < REPORT_RAFT_NODES; node++) {
        if (set >> node & 1) {
            fprintf(out, "%s\"%u\"", comma, node);
            comma = ",";
        }
    }
    fputc(']', out);
}

/* etcd's validate.sh sorts lines as text from their second colon on. So `ts` is the second field, has
 * a fixed width (10^9 plus the simulated seconds), and ends with the line number. */
static void put_prefix(const char *level, uint64_t time_ns, size_t number, FILE *out)
{
    fprintf(out, "{\"level\":\"%s\",\"ts\":%" PRIu64 ".%09" PRIu64 "%09zu,", level,
            1000000000 + time_ns / 1000000000, time_ns % 1000000000, number);
}

static void put_event(const struct report_raft_line *line, FILE *out)
{
    const struct report_raft_state *state = &line->state;
    const struct report_raft_message *message = &line->message;
    const char *role = state->role == RAFT_LEADER      ? "Leader"
                       : state->role == RAFT_CANDIDATE ? "Candidate"
                                                       : "Follower";
    fprintf(out,
            "\"tag\":\"trace\",\"event\":{\"name\":\"%s\",\"nid\":\"%" PRIu32
            "\",\"state\":{\"term\":%" PRIu64 ",\"vote\":\"%" PRIu32 "\",\"commit\":%" PRIu64
            "},\"role\":\"State%s\",\"log\":%" PRIu64 ",\"conf\":[",
            line->name, line->node, state->term, state->vote, state->commit, role, state->log);
    put_nodes(state->voters, out);
    fputs(",[]]", out);
    if (message->from != 0) {
        fprintf(out,
                ",\"msg\":{\"type\":\"%s\",\"term\":%" PRIu64 ",\"from\":\"%" PRIu32 "\",\"to\":\"%" PRIu32
                "\",\"entries\":%" PRIu64 ",\"logTerm\":%" PRIu64 ",\"index\":%" PRIu64 ",\"commit\":%" PRIu64
                ",\"vote\":\"0\",\"reject\":%s,\"rejectHint\":%" PRIu64 "}",
                sim_message_text(message->type), message->term, message->from, message->to, message->entries,
                message->log_term, message->index, message->commit, message->reject ? "true" : "false",
                message->reject_hint);
    } else if (line->action) {
        fprintf(out, ",\"prop\":{\"cc\":{\"changes\":[{\"nid\":\"%" PRIu32 "\",\"action\":\"%s\"}]}}",
                line->subject, line->action);
    } else if (strcmp(line->name, "ApplyConfChange") == 0) {
        fputs(",\"prop\":{\"cc\":{\"newconf\":", out);
        put_nodes(state->voters, out);
        fputs("}}", out);
    }
    fputs("}}\n", out);
}

void report_raft_trace_write(struct report_raft_trace *trace, const char *warning, FILE *out)
{
    uint64_t time_ns = 0;
    if (trace->count > 0) {
        qsort(trace->lines, trace->count, sizeof trace->lines[0], compare_lines);
    }
    for (size_t i = 0; i < trace->count; i++) {
        time_ns = trace->lines[i].time_ns > time_ns ? trace->lines[i].time_ns : time_ns;
        put_prefix("debug", time_ns, i + 1, out);
        put_event(&trace->lines[i], out);
    }
    if (warning) {
        put_prefix("warn", time_ns, trace->count + 1, out);
        fprintf(out, "\"msg\":\"%s\"}\n", warning);
    }
}
