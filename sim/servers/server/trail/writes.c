/* Chooses the writes to follow as clients send them, and notes their acknowledgements.
 *
 * A value identifies its write only if it was nowhere before, not even in the first boot, and only until another write has it too. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/base/hash.h"
#include "sim/base/encoding.h"
#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/base/private_values.h"
#include "sim/base/text.h"
#include "sim/servers/server/trail/baseline.h"
#include "sim/servers/server/trail/search.h"
#include "sim/world/trace/details.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    OPERAND_BYTES_MAX = 14, /* A finding has only this much of a value. */
    SHOWN_VALUE_BYTES = 24
};

static bool is_about_data(const struct check_finding *finding)
{
    const uint64_t checkers = CHECK_BIT(HISTORY) | CHECK_BIT(DURABILITY) | CHECK_BIT(STORE);
    return (checkers >> finding->checker & 1) && finding->witness_count > 0;
}

static struct server_search *begin_search(struct sim_world *world, struct sim_trail *trail)
{
    struct server_search *search = sim_allocate(sizeof *search);
    search->world = world;
    search->trail = trail;
    base_buffer_init(&search->traffic, &sim_memory);
    for (uint32_t slot = 0; slot < trail->finding->witness_count; slot++) {
        if (trail->finding->witness[slot].returned_ns > search->until_ns) {
            search->until_ns = trail->finding->witness[slot].returned_ns;
        }
    }

    /* The run may be starting again. */
    trail->write_count = 0;

    return search;
}

struct server_search *server_search_of(struct sim_world *world)
{
    struct server_run *run = world->target_state;
    struct sim_trail *trail = world->recorder.trail;
    if (!sim_details_are_wanted(&world->recorder) || !trail || !is_about_data(trail->finding)) {
        return NULL;
    }

    if (!run->search) {
        run->search = begin_search(world, trail);
    }
    if (world->now_ns > run->search->until_ns) {
        return NULL;
    }
    if (run->search->observed_count != world->member_count) {
        run->search->observed_count = world->member_count;
        server_search_observe_disks(world, true);
    }
    return run->search;
}

bool server_trail_has_quotes(const struct sim_world *world)
{
    return sim_trail_has_quotes(world->recorder.trail);
}

void server_trail_end_run(struct sim_world *world)
{
    struct server_run *run = world->target_state;
    if (!run->search) {
        return;
    }

    server_search_observe_disks(world, false);
    for (uint32_t slot = 0; slot < SIM_TRAIL_WRITES_MAX; slot++) {
        free(run->search->followed[slot]);
    }
    base_buffer_release(&run->search->traffic);
    free(run->search);
    run->search = NULL;
}

/* --- facts --- */

struct sim_fact server_fact(const struct sim_world *world, enum sim_fact_kind kind, uint32_t member,
                            const char *text)
{
    struct sim_fact fact = {.kind = kind,
                            .time_ns = world->now_ns,
                            .event = world->recorder.count,
                            .member = member};
    sim_text_append(fact.text, sizeof fact.text, "%s", text);
    return fact;
}

void server_add_fact(struct sim_followed_write *write, struct sim_fact fact)
{
    if (write->fact_count == SIM_TRAIL_FACTS_MAX && write->abandoned_ns == 0) {
        write->abandoned_ns = fact.time_ns;
    }
    if (write->abandoned_ns != 0) {
        return;
    }

    uint32_t slot = write->fact_count++;
    for (; slot > 0 && write->facts[slot - 1].time_ns > fact.time_ns; slot--) {
        write->facts[slot] = write->facts[slot - 1];
    }
    write->facts[slot] = fact;
}

void server_abandon(struct server_search *search, uint32_t slot)
{
    search->followed[slot]->write->abandoned_ns = search->world->now_ns;
    free(search->followed[slot]);
    search->followed[slot] = NULL;
}

void server_remove_fact(struct sim_followed_write *write, uint32_t slot)
{
    assert(slot < write->fact_count);
    write->fact_count--;
    memmove(&write->facts[slot], &write->facts[slot + 1], (write->fact_count - slot) * sizeof *write->facts);
}

/* --- requests --- */

/* A request, as it is sent. */
struct attempt {
    uint32_t client;
    const struct wire_request *request;
    const struct check_witness *operation; /* NULL unless the witness has it. */
};

static uint64_t hash_of(struct base_bytes bytes)
{
    return base_hash_bytes(0, bytes);
}

static bool names_value(const struct check_finding *finding, struct base_bytes value)
{
    if (value.size > OPERAND_BYTES_MAX) {
        value.size = OPERAND_BYTES_MAX;
    }
    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        if (finding->operands[slot].kind == CHECK_OPERAND_VALUE &&
            base_bytes_equal(finding->operands[slot].bytes, value)) {
            return true;
        }
    }
    return false;
}

/* The witness of a register may have many writes, but its sentence cites only one. */
static bool is_cited(const struct check_finding *finding, const struct check_witness *operation)
{
    const struct check_operand *cited = check_finding_operand(finding, "other_returned_at");
    return operation && (!operation->action || (cited && (uint64_t)cited->number == operation->returned_ns));
}

static void show_value(struct base_bytes value, struct sim_followed_write *write)
{
    value = sim_value_shown(value);
    char *masked = sim_environment_hide(&value, SIM_HIDE_LONG);
    size_t size = value.size;
    if (size > SHOWN_VALUE_BYTES) {
        size = sim_encoding_character_start((const char *)value.data, SHOWN_VALUE_BYTES);
    }
    for (size_t at = 0; at < size; at++) {
        write->value[at] = (char)(value.data[at] == 0 ? '?' : value.data[at]);
    }
    if (value.size > SHOWN_VALUE_BYTES) {
        sim_text_append(write->value, sizeof write->value, "…");
    }
    free(masked);
}

static void set_patterns(const struct server_search *search, struct server_followed *followed,
                         struct base_bytes key, struct base_bytes value)
{
    server_pattern_init(&followed->key, key);
    server_pattern_init(&followed->value, value);

    const struct server_pattern *pattern = &followed->value;
    const struct server_baseline *baseline =
        ((const struct server *)search->world->target->context)->baseline;
    bool is_part_of_format =
        baseline && server_pattern_find(pattern, base_buffer_view(&baseline->records), 0).form;
    followed->write->is_searchable =
        !is_part_of_format && server_pattern_is_distinctive(pattern) &&
        !server_pattern_find(pattern, key, 0).form &&
        !server_pattern_find(pattern, base_buffer_view(&search->traffic), 0).form &&
        !server_is_on_any_disk(search->world, pattern);
}

void server_trail_see_encoding(struct sim_world *world, struct base_bytes value, struct base_bytes sent_key,
                               struct base_bytes sent_value)
{
    const struct server_search *search = server_search_of(world);
    for (uint32_t slot = 0; search && slot < SIM_TRAIL_WRITES_MAX; slot++) {
        struct server_followed *followed = search->followed[slot];
        if (followed && !followed->is_encoded && followed->value_hash == hash_of(value)) {
            followed->is_encoded = true;
            set_patterns(search, followed, sent_key, sent_value);
        }
    }
}

static struct server_followed *begin_following(struct server_search *search, uint32_t client,
                                               const struct kv_op *op)
{
    const struct sim_world *world = search->world;
    uint32_t slot = search->trail->write_count++ % SIM_TRAIL_WRITES_MAX;
    struct sim_followed_write *write = &search->trail->writes[slot];
    memset(write, 0, sizeof *write);
    write->sent_ns = world->now_ns;
    write->event = world->recorder.count;
    write->client = client;
    write->is_delete = op->kind == KV_DELETE_RANGE;
    show_value(op->value, write);

    /* An older value that travels from now on may be what replaces this one. */
    for (uint32_t older = 0; older < SIM_TRAIL_WRITES_MAX; older++) {
        for (uint32_t member = 1; search->followed[older] && member <= world->member_count; member++) {
            search->followed[older]->holders[member].has_received = false;
        }
    }

    free(search->followed[slot]);
    struct server_followed *followed = search->followed[slot] = sim_allocate(sizeof *followed);
    followed->write = write;
    followed->key_hash = hash_of(op->key);
    followed->value_hash = hash_of(op->value);
    set_patterns(search, followed, op->key, op->value);
    return followed;
}

/* Returns the followed write of which `op` is a retry, or NULL. Abandons those that it could be mistaken for. */
static struct server_followed *compare_with_followed(struct server_search *search, const struct kv_op *op)
{
    struct server_followed *retried = NULL;
    for (uint32_t slot = 0; slot < SIM_TRAIL_WRITES_MAX; slot++) {
        struct server_followed *followed = search->followed[slot];
        if (!followed) {
            continue;
        }

        bool is_equal = followed->key_hash == hash_of(op->key) && followed->value_hash == hash_of(op->value);
        bool is_similar = followed->value_hash == hash_of(op->value) ||
                          server_pattern_find(&followed->value, op->value, 0).form ||
                          server_pattern_find(&followed->value, op->key, 0).form;
        if (is_equal && !followed->is_acknowledged) {
            retried = followed;
        } else if (is_similar && followed->write->is_searchable) {
            server_abandon(search, slot);
        } else if (followed->key_hash != hash_of(op->key)) {
            server_pattern_init(&followed->other_key, op->key);
        }
    }
    return retried;
}

static void see_write(struct server_search *search, const struct attempt *attempt, const struct kv_op *op)
{
    const struct check_finding *finding = search->trail->finding;
    const struct check_operand *key = check_finding_operand(finding, "key");
    bool is_on_key = key && base_bytes_equal(key->bytes, op->key);
    bool is_wanted = is_on_key && (is_cited(finding, attempt->operation) || names_value(finding, op->value));

    struct server_followed *followed = compare_with_followed(search, op);
    if (!followed && is_wanted) {
        followed = begin_following(search, attempt->client, op);
    }
    if (followed) {
        followed->client = attempt->client;
        followed->request = attempt->request->id;
        followed->is_conditional = attempt->request->op.kind == KV_TXN;
        followed->delivered.transfer = 0;
    }
}

static void see_read(struct server_search *search, const struct attempt *attempt)
{
    if (!attempt->operation || attempt->operation->member > SIM_MEMBERS_MAX ||
        search->read_count == SERVER_READS_MAX) {
        return;
    }

    struct server_read *read = &search->reads[search->read_count++];
    *read =
        (struct server_read){attempt->operation, attempt->request->id, hash_of(attempt->request->op.key), 0};
    for (uint32_t slot = 0; slot < SIM_TRAIL_WRITES_MAX; slot++) {
        if (search->followed[slot] &&
            search->followed[slot]->holders[attempt->operation->member].state != SIM_COPY_NONE) {
            read->held |= 1U << slot;
        }
    }
}

void server_trail_see_request(const struct server_node *client, uint32_t member,
                              const struct wire_request *request)
{
    if (request->kind == WIRE_KV) {
        server_log_lines_see_operand(client->world, request->op.key);
        server_log_lines_see_operand(client->world, request->op.value);
    }

    struct server_search *search = server_search_of(client->world);
    if (!search || request->kind != WIRE_KV) {
        return;
    }

    const struct check_finding *finding = search->trail->finding;
    struct attempt attempt = {.client = client->machine->number, .request = request};
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        /* A client may ask several members at one instant. */
        const struct check_witness *operation = &finding->witness[slot];
        bool is_simultaneous =
            operation->client == attempt.client && operation->sent_ns == client->world->now_ns;
        if (is_simultaneous && (!attempt.operation || operation->member == member)) {
            attempt.operation = operation;
        }
    }

    const struct kv_op *op = &request->op;
    if (op->kind == KV_PUT || op->kind == KV_DELETE_RANGE) {
        see_write(search, &attempt, op);
    } else if (op->kind == KV_RANGE && op->range_end.size == 0 && op->revision == 0 &&
               (op->flags & (KV_KEYS_ONLY | KV_COUNT_ONLY)) == 0) {
        see_read(search, &attempt);
    }
    for (uint32_t slot = 0; op->kind == KV_TXN && slot < op->txn->success_count; slot++) {
        if (op->txn->success[slot].kind == KV_PUT) {
            see_write(search, &attempt, &op->txn->success[slot]);
        }
    }
}

/* --- replies --- */

static void see_acknowledgement(struct server_followed *followed)
{
    followed->is_acknowledged = true;
    if (followed->delivered.transfer != 0 && followed->write->is_searchable) {
        memcpy(followed->write->acknowledged_states, followed->delivered.states,
               sizeof followed->delivered.states);
        server_add_fact(followed->write, followed->delivered.fact);
    }
}

/* A member that serves the value has kept it in some form, so what it did with its plain copy would only mislead. */
static void forget_removals(struct sim_followed_write *write, uint32_t member)
{
    for (uint32_t slot = write->fact_count; slot-- > 0;) {
        const struct sim_fact *fact = &write->facts[slot];
        if (fact->member == member && fact->kind >= SIM_FACT_OVERWRITTEN && fact->kind <= SIM_FACT_REMOVED) {
            server_remove_fact(write, slot);
        }
    }
}

static void see_other_value(struct server_search *search, uint32_t slot, uint32_t client, uint32_t member,
                            uint64_t request)
{
    struct server_followed *followed = search->followed[slot];
    for (const struct server_read *read = search->reads; read < search->reads + search->read_count; read++) {
        const struct server_holder *holder = &followed->holders[read->operation->member];
        bool is_its_reply = read->operation->client == client && read->operation->member == member &&
                            read->request == request && read->key_hash == followed->key_hash;
        if (is_its_reply && (read->held >> slot & 1) && holder->state != SIM_COPY_NONE) {
            server_add_fact(followed->write, server_fact(search->world, SIM_FACT_NOT_SERVED,
                                                         read->operation->member, holder->path));
        }
    }
}

void server_trail_see_reply(const struct server_node *client, uint32_t member,
                            const struct wire_response *response)
{
    struct server_search *search = server_search_of(client->world);
    const struct kv_result *result = &response->result;
    for (uint32_t slot = 0; search && response->status == BASE_OK && slot < SIM_TRAIL_WRITES_MAX; slot++) {
        struct server_followed *followed = search->followed[slot];
        if (!followed) {
            continue;
        }

        bool is_own = followed->client == client->machine->number && followed->request == response->id;
        bool has_value =
            result->record_count > 0 && hash_of(result->records[0].value) == followed->value_hash;
        if (is_own && !followed->is_acknowledged && (!followed->is_conditional || result->succeeded)) {
            followed->write->acknowledged_member_count = search->world->member_count;
            see_acknowledgement(followed);
        } else if (!has_value) {
            see_other_value(search, slot, client->machine->number, member, response->id);
        } else if (member != search->trail->finding->machine ||
                   search->trail->finding->checker == CHECK_STORE) {
            forget_removals(followed->write, member);
        }
    }
}
