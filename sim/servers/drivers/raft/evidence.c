/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/evidence.h"

#define NO_NUMBER (-(INT64_C(1) << 54))
#define NUMBER_MAX (INT64_C(1) << 53)

enum { SHORT_LIST_MAX = 12 }; /* A longer list is data, and has no fields. */

bool learn_decline(struct learn_evidence *evidence, enum learn_stage stage, bool needs_evidence,
                   const char *reason)
{
    if (!evidence->why.reason || stage > evidence->stage || (stage == evidence->stage && needs_evidence)) {
        evidence->stage = stage;
        evidence->why = (struct driver_refusal_to_learn){.reason = reason, .needs_evidence = needs_evidence};
    }
    return false;
}

static void add_path(struct learn_paths *paths, const struct server_path *path)
{
    for (uint32_t slot = 0; slot < paths->count; slot++) {
        if (server_path_equals(&paths->items[slot], path)) {
            return;
        }
    }
    if (paths->count < LEARN_PATHS_MAX) {
        paths->items[paths->count++] = *path;
    }
}

void learn_add_paths(struct learn_paths *paths, const struct server_value *value,
                     const struct server_path *start, const struct server_path *excluded)
{
    if (!value || (excluded && server_path_equals(start, excluded))) {
        return;
    }
    if (server_value_is_scalar(value)) {
        add_path(paths, start);
    }

    bool is_data = value->kind == SERVER_VALUE_LIST && value->count > SHORT_LIST_MAX;
    if (is_data || start->depth == SERVER_PATH_STEPS_MAX) {
        return;
    }
    for (const struct server_value *child = value->first; child && paths->count < LEARN_PATHS_MAX;
         child = child->next) {
        /* A text that is read as a message has only one credible field: its word's leading number. */
        if (value->kind != SERVER_VALUE_TEXT || child->key == 0) {
            const struct server_path path = server_path_to_child(start, child);
            learn_add_paths(paths, child, &path, excluded);
        }
    }
}

void learn_paths_of_kind(const struct learn_evidence *evidence, uint64_t kind,
                         const struct server_path *excluded, struct learn_paths *out)
{
    out->count = 0;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        if (evidence->samples[slot]->kind == kind) {
            learn_add_paths(out, evidence->samples[slot]->message.decoded.body, &(struct server_path){0},
                            excluded);
        }
    }
}

void learn_fields_of_kind(const struct learn_evidence *evidence, uint64_t kind,
                          const struct server_path *term, struct dialect_fields *out)
{
    const struct server_path path = server_path_to_parent(term);
    out->count = 0;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct server_value *parent =
            server_path_find(&path, evidence->samples[slot]->message.decoded.body);
        if (evidence->samples[slot]->kind != kind || !parent) {
            continue;
        }

        for (const struct server_value *field = parent->first; field && out->count < DIALECT_FIELDS_MAX;
             field = field->next) {
            uint32_t known = 0;
            while (known < out->count && out->keys[known] != field->key) {
                known++;
            }
            if (known == out->count && server_value_identity(field) != 0) {
                out->keys[out->count++] = field->key;
            }
        }
    }
}

int64_t learn_number(const struct server_value *field)
{
    int64_t number = 0;
    bool is_flag = field && field->kind == SERVER_VALUE_FLAG;
    if (is_flag || !server_value_number(field, &number) || number < -2 || number > NUMBER_MAX) {
        return NO_NUMBER;
    }
    return number;
}

uint64_t learn_identity(const struct learn_sample *sample, const struct server_path *path)
{
    return server_value_identity(server_path_find(path, sample->message.decoded.body));
}

static bool follows_end(const struct learn_evidence *evidence, uint64_t kind, const struct server_path *path,
                        bool is_sender)
{
    uint64_t identities[RAFT_MEMBERS_MAX + 1];
    bool is_seen[RAFT_MEMBERS_MAX + 1] = {false};
    uint32_t seen_count = 0;
    for (uint32_t slot = 0; slot < evidence->sample_count; slot++) {
        const struct learn_sample *sample = evidence->samples[slot];
        uint32_t member = sample->message.to;
        if (is_sender) {
            member = sample->message.from;
        }
        if (sample->kind != kind) {
            continue;
        }

        uint64_t identity = learn_identity(sample, path);
        for (uint32_t other = 1; other <= evidence->member_count; other++) {
            if (is_seen[other] && (identities[other] == identity) != (other == member)) {
                return false;
            }
        }
        seen_count += !is_seen[member];
        is_seen[member] = true;
        identities[member] = identity;
    }
    return seen_count > 1;
}

bool learn_is_member_id(const struct learn_evidence *evidence, uint64_t kind, const struct server_path *path)
{
    return follows_end(evidence, kind, path, true) || follows_end(evidence, kind, path, false);
}

uint32_t learn_find_value(const struct learn_evidence *evidence, struct base_bytes bytes, bool *is_plain)
{
    uint32_t slot = server_pattern_index_find(evidence->value_index, bytes, 0);
    if (slot == evidence->value_count) {
        return 0;
    }

    *is_plain = server_pattern_find(&evidence->values[slot], bytes, 0).form == evidence->values[slot].forms;
    return slot + 1;
}

bool learn_is_ahead(struct learn_place log, struct learn_place other)
{
    return log.term > other.term || (log.term == other.term && log.index > other.index);
}

void learn_add_kind(struct dialect_kind_set *set, uint64_t kind)
{
    if (!dialect_has_kind(set, kind) && set->count < DIALECT_KINDS_MAX) {
        set->items[set->count++] = kind;
    }
}

bool learn_consider(struct learn_choice *choice, uint32_t fault_count, uint32_t hint_count)
{
    bool is_equal = choice->has_candidate && fault_count == choice->fault_count;
    if (is_equal && hint_count == choice->hint_count) {
        choice->is_tied = true;
        return false;
    }
    if (choice->has_candidate &&
        (fault_count > choice->fault_count || (is_equal && hint_count < choice->hint_count))) {
        return false;
    }
    *choice =
        (struct learn_choice){.has_candidate = true, .fault_count = fault_count, .hint_count = hint_count};
    return true;
}

bool learn_is_named(const struct server_path *path, enum learn_meaning meaning)
{
    const char *name = path->name;
    bool is_term = strstr(name, "term") != NULL;
    bool is_of_log = strstr(name, "pre") || strstr(name, "last") || strstr(name, "log");
    bool is_commit = strstr(name, "commit") != NULL;
    switch (meaning) {
    case LEARN_OWN_TERM:
        return is_term && !is_of_log;
    case LEARN_LOG_TERM:
        return is_term && is_of_log;
    case LEARN_LOG_INDEX:
        return !is_term && !is_commit && (is_of_log || strcmp(name, "index") == 0);
    case LEARN_COMMIT:
        return is_commit && !is_term;
    case LEARN_MATCH:
        return strstr(name, "match") || strstr(name, "ack");
    }
    return false;
}
