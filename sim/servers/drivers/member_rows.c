/* For a lack of progress: one row for each member, with its last role, term, reply to a client and log line. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/state.h"

#include "sim/base/private_values.h"
#include "sim/base/text.h"
#include "sim/check/finding/finding.h"
#include "sim/world/trace/details.h"
#include "sim/world/trace/trail.h"

#include <inttypes.h>

#define SILENCE_NS (10 * (uint64_t)SERVER_SECOND)
enum { LINE_BYTES = 160 };

/* Returns NULL unless this run is a rerun for the timeline of a lack of progress. */
static struct sim_trail *trail_of(const struct sim_world *world)
{
    struct sim_trail *trail = world->recorder.trail;
    if (!sim_details_are_wanted(&world->recorder) || !trail || trail->finding->checker != CHECK_PROGRESS) {
        return NULL;
    }
    return trail;
}

int driver_wants_replies(lua_State *lua)
{
    lua_pushboolean(lua, trail_of(((const struct driver_run *)driver_context(lua))->world) != NULL);
    return 1;
}

int driver_note_reply(lua_State *lua)
{
    struct driver_run *run = driver_context(lua);
    struct driver_last_reply *reply = &run->members[luaL_checkinteger(lua, 1)].last_reply;
    if (lua_isnoneornil(lua, 2)) {
        reply->unanswered_count++;
        return 0;
    }

    *reply = (struct driver_last_reply){.time_ns = run->world->now_ns};
    sim_text_append(reply->text, sizeof reply->text, "%s", luaL_checkstring(lua, 2));
    return 0;
}

static bool is_silent(const struct server_node *node)
{
    const struct sim_machine *machine = node->machine;
    return machine->is_alive && !machine->is_paused && node->last_sent_ns != 0 &&
           node->last_sent_ns + SILENCE_NS < node->world->now_ns;
}

int driver_silent_since(lua_State *lua)
{
    const struct driver_run *run = driver_context(lua);
    const struct server_node *node =
        server_node_of(sim_machine_at(run->world, (uint32_t)luaL_checkinteger(lua, 1)));
    if (!is_silent(node)) {
        return 0;
    }
    lua_pushnumber(lua, (double)node->last_sent_ns / 1e9);
    return 1;
}

static void put_time(struct sim_text *text, uint64_t time_ns)
{
    sim_text_add(text, " at %" PRIu64 ".%03" PRIu64 " s", time_ns / SERVER_SECOND,
                 time_ns / SERVER_MS % 1000);
}

static void put_role(struct sim_text *text, enum raft_role role, raft_term term)
{
    static const char *const names[] = {[RAFT_FOLLOWER] = "follower",
                                        [RAFT_PRE_CANDIDATE] = "pre-candidate",
                                        [RAFT_CANDIDATE] = "candidate",
                                        [RAFT_LEADER] = "leader"};
    sim_text_add(text, "%s", names[role]);
    if (term != 0) {
        sim_text_add(text, " in term %" PRIu64, term);
    }
}

static void put_standing(struct sim_text *text, const struct driver_run *run, const struct server_node *node)
{
    uint32_t member = node->machine->number;
    if (!node->machine->is_alive) {
        sim_text_add(text, "is down; ");
    } else if (run->observer && run->observer->members[member].started_moment != 0) {
        struct check_shown_status status = check_shown_status_of(driver_rules_of(run->observer), member);
        if (status.latest.sent.moment == 0) {
            sim_text_add(text, "has sent no message of Raft since its start");
            put_time(text, run->observer->members[member].started_ns);
        } else {
            put_role(text, status.role, status.term);
            sim_text_add(text, ", as of its last message of Raft");
            put_time(text, status.latest.sent.time_ns);
        }
        sim_text_add(text, "; ");
    } else if (node->has_real_terms) {
        put_role(text, node->status.raft.role, node->status.raft.hard_state.term);
        sim_text_add(text, ", as of its last status; ");
    }
}

static void put_reply(struct sim_text *text, const struct driver_last_reply *reply)
{
    if (reply->text[0] != '\0') {
        sim_text_add(text, "last reply");
        put_time(text, reply->time_ns);
        sim_text_add(text, ": %s", reply->text);
    } else {
        sim_text_add(text, "no reply to a client");
    }

    if (reply->unanswered_count == 1) {
        sim_text_add(text, ", and 1 request is unanswered");
    } else if (reply->unanswered_count > 1) {
        sim_text_add(text, ", and %" PRIu64 " requests are unanswered", reply->unanswered_count);
    }
}

void driver_describe_members(const struct driver_run *run)
{
    const struct sim_world *world = run->world;
    struct sim_trail *trail = trail_of(world);
    for (uint32_t member = 1; trail && member <= world->member_count; member++) {
        struct server_node *node = sim_machine_at(world, member)->target_state;
        if (!node || !node->machine->has_started || world->now_ns != trail->finding->time_ns) {
            continue;
        }

        char row[SIM_STATEMENT_BYTES];
        struct sim_text text = sim_text_in(row, sizeof row);
        put_standing(&text, run, node);
        struct sim_listed_voters listed = driver_listed_voters(run->world, member);
        if (listed.voters != 0) {
            driver_put_voters(&text, listed);
            sim_text_add(&text, "; ");
        }
        put_reply(&text, &run->members[member].last_reply);
        node->is_silent = is_silent(node) && run->members[member].last_reply.unanswered_count > 0;
        if (node->is_silent) {
            sim_text_add(&text, "; it last sent anything");
            put_time(&text, node->last_sent_ns);
        }
        if (node->last_line[0] != '\0' && !sim_private_values_in_use()) {
            sim_text_add(&text, "; last log line: %.*s", LINE_BYTES, node->last_line);
        }
        sim_trail_state(trail, member, world->now_ns, world->recorder.count, "%s", row);
    }
}
