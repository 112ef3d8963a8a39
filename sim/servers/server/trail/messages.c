/* Follows writes through the members' traffic: who receives each, what it replies, and what never arrives. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/text.h"
#include "sim/servers/server/trail/search.h"

#include <string.h>

enum {
    TRAFFIC_BYTES_MAX = 4 << 20,
    REPLY_NS = 500000000, /* A later message is not taken for the reply. */
    PARTS_NS = 100000     /* Writes so close together are one reply, such as a head and a body. */
};

static void remember(struct base_buffer *traffic, struct base_bytes bytes)
{
    const size_t kept_size = TRAFFIC_BYTES_MAX / 4;
    if (traffic->size > TRAFFIC_BYTES_MAX) {
        memcpy(traffic->data + kept_size, traffic->data + traffic->size - kept_size, kept_size);
        traffic->size = 2 * kept_size;
    }
    server_buffer_add(traffic, bytes);
    server_buffer_add(traffic, base_bytes_of("\n"));
}

static bool contains(const struct server_pattern *pattern, struct base_bytes bytes)
{
    return pattern->form_count == 0 || server_pattern_find(pattern, bytes, 0).form;
}

/* Whether bytes that have the value are another write's record, in which the value is a field's name or the like. No
 * format has a long number as a constant. */
static bool is_other_record(struct server_followed *followed, struct base_bytes bytes)
{
    if (contains(&followed->key, bytes)) {
        followed->travels_with_key = true;
        return false;
    }
    return followed->travels_with_key && !followed->value.is_number &&
           server_pattern_find(&followed->other_key, bytes, 0).form;
}

uint32_t server_search_message(struct server_search *search, struct base_bytes bytes, size_t old_size)
{
    const struct base_bytes fresh = {bytes.data + old_size, bytes.size - old_size};
    remember(&search->traffic, fresh);

    uint32_t carried = 0;
    for (uint32_t slot = 0; slot < SIM_TRAIL_WRITES_MAX; slot++) {
        struct server_followed *followed = search->followed[slot];
        if (followed && followed->write->is_searchable) {
            bool has_value = server_pattern_find(&followed->value, bytes, old_size).form != NULL;
            if (has_value && is_other_record(followed, bytes)) {
                server_abandon(search, slot);
            } else {
                carried |= (uint32_t)has_value << slot;
            }
        } else if (followed) {
            carried |= (uint32_t)(contains(&followed->key, fresh) && contains(&followed->value, fresh))
                       << slot;
        }
    }
    return carried;
}

static bool is_between_members(const struct server_transfer *transfer)
{
    return transfer->from <= SIM_MEMBERS_MAX && transfer->to <= SIM_MEMBERS_MAX;
}

/* A match of a common value says little, unless the reader can see the message. */
static bool carries(const struct server_search *search, uint32_t slot, const struct server_transfer *transfer)
{
    const struct sim_followed_write *write = search->followed[slot]->write;
    bool is_evident = write->is_searchable || transfer->label[0] != '\0';
    return (transfer->carried >> slot & 1) && transfer->sent_ns >= write->sent_ns && is_evident;
}

static bool is_news(const struct server_holder *holder)
{
    return !holder->has_received && holder->state == SIM_COPY_NONE;
}

/* --- sending --- */

static void see_answer(const struct sim_world *world, struct server_followed *followed,
                       const struct server_transfer *transfer)
{
    struct server_answer *answer = &followed->answers[followed->answer_count++ % SERVER_ANSWERS_MAX];
    answer->transfer = transfer->id;
    answer->fact = server_fact(world, SIM_FACT_ACKNOWLEDGED, transfer->from, "");
    for (uint32_t member = 1; member <= world->member_count; member++) {
        answer->states[member] = (uint8_t)followed->holders[member].state;
        followed->holders[member].dip_state = SIM_COPY_NONE;
    }
}

/* Returns `fact_count` if the member has no such reply. */
static uint32_t find_reply(const struct sim_followed_write *write, uint32_t member, uint64_t since_ns)
{
    uint32_t slot = 0;
    for (; slot < write->fact_count; slot++) {
        const struct sim_fact *fact = &write->facts[slot];
        if (fact->kind == SIM_FACT_REPLIED && fact->member == member && fact->time_ns >= since_ns) {
            break;
        }
    }
    return slot;
}

/* The reply is the next message on the same connection. Members that use a connection for each direction reply on the other. */
static bool is_on_reply_path(const struct server_transfer *receipt, const struct server_transfer *transfer)
{
    return transfer->connection == receipt->connection || (receipt->is_one_way && transfer->is_one_way);
}

static bool see_reply(const struct sim_world *world, struct server_followed *followed,
                      const struct server_transfer *transfer)
{
    struct server_holder *holder = &followed->holders[transfer->from];
    struct sim_followed_write *write = followed->write;
    if (holder->receipt.from != transfer->to || world->now_ns > holder->receipt.sent_ns + REPLY_NS) {
        return false;
    }

    bool is_direct = transfer->connection == holder->receipt.connection;
    if (!is_on_reply_path(&holder->receipt, transfer)) {
        return false;
    }

    bool is_first = holder->replied_ns == 0 || (is_direct && !holder->has_direct_reply);
    bool is_continued = transfer->connection != 0 && is_direct == holder->has_direct_reply &&
                        world->now_ns <= holder->replied_ns + PARTS_NS;
    if (!is_first && !is_continued) {
        return false;
    }

    struct sim_fact reply = server_fact(world, SIM_FACT_REPLIED, transfer->from, transfer->label);
    reply.peer = transfer->to;
    uint32_t earlier = find_reply(write, transfer->from, holder->receipt.sent_ns);
    if (earlier < write->fact_count) {
        if (!is_first) {
            reply = write->facts[earlier];
        }
        bool fits = strlen(reply.text) + 1 + strlen(transfer->label) < sizeof reply.text;
        if (!is_first && fits && transfer->label[0] != '\0') {
            sim_text_append(reply.text, sizeof reply.text, " %s", transfer->label);
        }
        server_remove_fact(write, earlier);
    }
    if (reply.text[0] != '\0') {
        server_add_fact(write, reply);
    }

    if (is_first) {
        holder->replied_ns = world->now_ns;
        holder->has_direct_reply = is_direct;
    }
    return true;
}

bool server_search_see_send(struct server_search *search, const struct server_transfer *transfer)
{
    bool is_noted = false;
    for (uint32_t slot = 0; slot < SIM_TRAIL_WRITES_MAX; slot++) {
        struct server_followed *followed = search->followed[slot];
        if (followed && !followed->is_acknowledged && transfer->to == followed->client &&
            transfer->from <= SIM_MEMBERS_MAX) {
            see_answer(search->world, followed, transfer);
        }
        if (!followed || !is_between_members(transfer)) {
            continue;
        }

        struct server_holder *sender = &followed->holders[transfer->from];
        if (see_reply(search->world, followed, transfer)) {
            is_noted = true;
        } else if (sender->resent.from == transfer->to && is_on_reply_path(&sender->resent, transfer)) {
            sender->is_resent_answered = true;
        }
        if (!carries(search, slot, transfer)) {
            continue;
        }

        /* A message counts as undelivered until it, or another with the value, arrives. */
        struct server_holder *receiver = &followed->holders[transfer->to];
        if (is_news(receiver) && !receiver->has_message_in_flight) {
            struct sim_fact fact =
                server_fact(search->world, SIM_FACT_UNDELIVERED, transfer->from, transfer->label);
            fact.peer = transfer->to;
            server_add_fact(followed->write, fact);
            receiver->has_message_in_flight = true;
            is_noted = true;
        }
    }
    return is_noted;
}

/* --- arriving --- */

static void note_receipt(struct server_holder *holder, struct sim_followed_write *write,
                         const struct server_transfer *transfer, const struct sim_fact *fact)
{
    server_add_fact(write, *fact);
    holder->has_received = true;
    holder->receipt = *transfer;
    holder->receipt.sent_ns = fact->time_ns;
    holder->replied_ns = 0;
    holder->resent.from = 0;
}

static bool see_receipt(const struct sim_world *world, struct server_followed *followed,
                        const struct server_transfer *transfer)
{
    struct server_holder *holder = &followed->holders[transfer->to];
    struct sim_followed_write *write = followed->write;
    for (uint32_t slot = write->fact_count; holder->has_message_in_flight && slot-- > 0;) {
        if (write->facts[slot].kind == SIM_FACT_UNDELIVERED && write->facts[slot].peer == transfer->to) {
            server_remove_fact(write, slot);
        }
    }
    holder->has_message_in_flight = false;
    if (holder->state != SIM_COPY_NONE) {
        return false;
    }

    struct sim_fact fact = server_fact(world, SIM_FACT_RECEIVED, transfer->to, transfer->label);
    fact.peer = transfer->from;
    if (holder->has_received) {
        holder->resent = *transfer;
        holder->resent_fact = fact;
        holder->is_resent_answered = false;
        return false;
    }

    note_receipt(holder, write, transfer, &fact);
    holder->dip_state = SIM_COPY_NONE;
    return true;
}

/* A receipt stays if the write was acknowledged after it, because the member's reply may have counted. */
static void forget_receipt(struct sim_followed_write *write, const struct server_transfer *receipt)
{
    for (uint32_t slot = 0; slot < write->fact_count; slot++) {
        if (write->facts[slot].kind == SIM_FACT_ACKNOWLEDGED &&
            write->facts[slot].time_ns >= receipt->sent_ns) {
            return;
        }
    }

    for (uint32_t slot = write->fact_count; slot-- > 0;) {
        const struct sim_fact *fact = &write->facts[slot];
        bool is_exchange = fact->kind == SIM_FACT_RECEIVED || fact->kind == SIM_FACT_REPLIED;
        if (is_exchange && fact->member == receipt->to && fact->time_ns >= receipt->sent_ns) {
            server_remove_fact(write, slot);
        }
    }
}

void server_revise_receipt(struct server_holder *holder, struct sim_followed_write *write)
{
    bool is_first_pending =
        holder->replied_ns == 0 && holder->resent_fact.time_ns <= holder->receipt.sent_ns + REPLY_NS;
    if (holder->resent.from == 0 || is_first_pending || write->abandoned_ns != 0) {
        holder->resent.from = 0;
        return;
    }

    forget_receipt(write, &holder->receipt);
    note_receipt(holder, write, &holder->resent, &holder->resent_fact);
    if (holder->is_resent_answered) {
        holder->receipt.from = 0; /* The member's next message may answer something else. */
    }
}

bool server_search_see_delivery(struct server_search *search, const struct server_transfer *transfer)
{
    bool is_noted = false;
    for (uint32_t slot = 0; slot < SIM_TRAIL_WRITES_MAX; slot++) {
        struct server_followed *followed = search->followed[slot];
        if (!followed) {
            continue;
        }

        if (is_between_members(transfer) && carries(search, slot, transfer)) {
            is_noted |= see_receipt(search->world, followed, transfer);
        }
        for (size_t answer = 0; transfer->to == followed->client && answer < SERVER_ANSWERS_MAX; answer++) {
            if (followed->answers[answer].transfer == transfer->id) {
                followed->delivered = followed->answers[answer];
            }
        }
    }
    return is_noted;
}
