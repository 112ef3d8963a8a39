/* Adds to a finding the line of the driver that would declare the server's behaviour intended, and withholds
 * the verdict if the finding rests on a reply whose meaning is not known. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "sim/base/text.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/cause.h"
#include "sim/check/verdict.h"

#define RECENT_NS (10 * SERVER_SECOND)

enum { SHORT_ADVICE_BYTES = 400 };

static bool has_restarted(const struct sim_world *world)
{
    for (uint32_t member = 1; member <= world->member_count; member++) {
        if (world->machines[member]->life > 1) {
            return true;
        }
    }
    return false;
}

static void tell_observer(const struct driver_run *run, enum server_reply_event event, const char *id,
                          const char *text)
{
    const struct server_observer *observer = run->file->server->observer;
    if (observer && observer->replied) {
        observer->replied(observer->context, event, id, text);
    }
}

int driver_observe_reply(lua_State *lua)
{
    static const char *const events[] = {[SERVER_REPLY_UNMATCHED] = "unmatched",
                                         [SERVER_REPLY_MATCHED] = "matched",
                                         [SERVER_REPLY_AMBIGUOUS] = "ambiguous",
                                         [SERVER_REPLY_UNREAD] = NULL};
    tell_observer(driver_context(lua), (enum server_reply_event)luaL_checkoption(lua, 1, NULL, events),
                  luaL_checkstring(lua, 2), luaL_checkstring(lua, 3));
    return 0;
}

int driver_note_served(lua_State *lua)
{
    struct driver_run *run = driver_context(lua);
    struct driver_membership *member = &run->members[luaL_checkinteger(lua, 1)];
    if (!check_first(run->world->check)) {
        member->has_served = true;
        member->was_interrupted = false;
    }
    return 0;
}

int driver_note_unlearned(lua_State *lua)
{
    struct check *check = ((const struct driver_run *)driver_context(lua))->world->check;
    const char *text = luaL_checkstring(lua, 1);
    check_limit(check, CHECK_LIMIT_NOTE, CHECK_ALL, "%s", text);

    char start[64];
    (void)snprintf(start, sizeof start, "%s", text);
    check_evidence_count(check, CHECK_EVIDENCE_UNLEARNED_NOTE, start, 1);
    return 0;
}

const char *driver_doubt_about(const struct driver_run *run, const char *key)
{
    for (uint32_t slot = 0; slot < run->doubts.count; slot += 2) {
        if (strcmp(run->doubts.items[slot], key) == 0) {
            return run->doubts.items[slot + 1];
        }
    }
    return NULL;
}

int driver_note_doubt(lua_State *lua)
{
    struct driver_run *run = driver_context(lua);
    const char *key = luaL_checkstring(lua, 1);
    const char *advice = luaL_checkstring(lua, 2);
    if (!driver_doubt_about(run, key) && !check_first(run->world->check)) {
        server_arguments_add(&run->doubts, "%s", key);
        server_arguments_add(&run->doubts, "%s", advice);
    }
    return 0;
}

int driver_note_refusal(lua_State *lua)
{
    struct driver_run *run = driver_context(lua);
    struct driver_membership *member = &run->members[luaL_checkinteger(lua, 1)];
    struct driver_refusal *refusal = lua_toboolean(lua, 2) ? &member->refused_read : &member->refused_write;
    server_arguments_release(&refusal->text);
    server_arguments_add(&refusal->text, "%s", luaL_checkstring(lua, 3));
    refusal->time_ns = run->world->now_ns;
    return 0;
}

void driver_advice_release(struct driver_run *run)
{
    server_arguments_release(&run->doubts);
    driver_unreadable_release(run);
    for (uint32_t member = 1; member <= SIM_MEMBERS_MAX; member++) {
        server_arguments_release(&run->members[member].refused_read.text);
        server_arguments_release(&run->members[member].refused_write.text);
    }
}

/* Keys are checked one by one, but a scenario's assertion and the rule for syncs may rest on any reply. An exit or a
 * lack of progress rests on no success. */
static const char *find_doubt(const struct driver_run *run, const struct check_finding *finding)
{
    const char *about_leases = driver_doubt_about(run, ""); /* As in reply_meaning.lua. */
    if (finding->checker == CHECK_LEASE && about_leases) {
        return about_leases;
    }

    const struct check_operand *key = check_finding_operand(finding, "key");
    if (key) {
        return driver_doubt_about(run, (const char *)key->bytes.data);
    }

    bool is_about_reply = finding->checker == CHECK_PERSISTED && check_finding_operand(finding, "client");
    if (run->doubts.count > 0 && (finding->checker == CHECK_EXPECT || is_about_reply)) {
        return run->doubts.items[1];
    }
    return NULL;
}

static void quote_refusal(const struct driver_run *run, const struct driver_refusal *refusal,
                          uint64_t found_ns)
{
    uint64_t recent_ns = RECENT_NS + run->world->options.cluster.election_ns;
    if (refusal->text.count > 0 && found_ns <= refusal->time_ns + recent_ns) {
        check_add_observation(run->world->check, refusal->text.items[0]);
    }
}

static void quote_dropped_voters(const struct driver_run *run)
{
    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        struct sim_listed_voters listed = driver_listed_voters(run->world, member);
        if (listed.dropped != 0) {
            char sentence[SCRIPT_TEXT_MAX];
            struct sim_text text = sim_text_in(sentence, sizeof sentence);
            sim_text_add(&text, "m%u ", (unsigned)member);
            driver_put_voters(&text, listed);
            check_add_observation(run->world->check, sentence);
            return;
        }
    }
}

static void withhold_verdict(const struct driver_run *run, const char *how, const char *advice)
{
    struct check *check = run->world->check;
    check_evidence_count(check, CHECK_EVIDENCE_FACT_MISSING, check_fact_info(CHECK_FACT_OPERATIONS)->name, 1);
    tell_observer(run, SERVER_REPLY_UNREAD, "", advice);

    /* The reason has little room, so a long reply is the likely cause instead. */
    const char *path = run->file->sources.items[0].path;
    if (strlen(advice) <= SHORT_ADVICE_BYTES) {
        sim_world_halt(run->world, SIM_HALT_UNJUDGED, "%s: the failure depends on a reply that %s: %s", path,
                       how, advice);
    } else {
        check_prefer_cause(check, path, advice);
        sim_world_halt(run->world, SIM_HALT_UNJUDGED, "%s: the failure depends on a reply that %s", path,
                       how);
    }
}

/* Not every server recovers from that, and its operators then wipe the member. A wipe excuses no wrong answer. */
static void name_interrupted_bootstrap(const struct driver_run *run, const struct check_finding *finding)
{
    const uint64_t checkers =
        CHECK_BIT(PROGRESS) | CHECK_BIT(ASSERTION) | CHECK_BIT(SURVIVAL) | CHECK_BIT(EXPECT);
    if (!(checkers >> finding->checker & 1) || !sim_world_can(run->world, SIM_CAN_INTERRUPTED_BOOTSTRAP)) {
        return;
    }

    for (uint32_t member = 1; member <= run->world->member_count; member++) {
        if (run->members[member].was_interrupted && run->world->machines[member]->life > 1) {
            char text[SCRIPT_TEXT_MAX];
            (void)snprintf(
                text, sizeof text,
                "m%u was ended during its bootstrap, and has not served since. If such a member must be "
                "wiped, set tolerates.interrupted_bootstrap = false",
                (unsigned)member);
            check_prefer_cause(run->world->check, run->file->sources.items[0].path, text);
            return;
        }
    }
}

void driver_advise(const struct driver_run *run)
{
    struct check *check = run->world->check;
    const struct check_finding *finding =
        check_first(check) ? check_finding_of(check, check_first(check)) : NULL;
    if (!finding) {
        return;
    }

    const struct driver_first_boot *first_boot = &run->file->first_boot;
    const char *path = run->file->sources.items[0].path;
    const char *action = finding->witness_count > 0 ? finding->witness[0].action : NULL;
    bool is_wrong_read = finding->checker == CHECK_HISTORY && action && strcmp(action, "get") == 0;
    bool is_waiting = finding->checker == CHECK_PROGRESS || finding->checker == CHECK_EXPECT;
    const char *doubt = find_doubt(run, finding);
    bool depends_on_unreadable = false;
    const char *unreadable = driver_find_unreadable(run, finding, &depends_on_unreadable);
    if (depends_on_unreadable) {
        withhold_verdict(run, "the driver cannot read", unreadable);
    } else if (doubt) {
        withhold_verdict(run, "differs from a known one only in numbers or further fields", doubt);
    } else if (first_boot->has_stranger && finding->checker != CHECK_ASSERTION) {
        check_suggest_cause(
            check, path,
            "in the first boot, a member never showed another's write; check the list of peers in `start`");
    } else if (first_boot->loses_state && has_restarted(run->world)) {
        check_suggest_cause(
            check, path,
            "a member restarted, and in the first boot a restart lost the server's state. If it is "
            "meant to be in memory, add: tolerates = { crash = false }");
    } else if (first_boot->has_stale_reads && is_wrong_read && !run->has_other_cause) {
        check_suggest_cause(
            check, path,
            "a stale read, as in the first boot, unless the write was lost. If stale reads are intended, "
            "add: stale_reads = true");
    } else if (check_finding_operand(finding, "detached_at")) {
        check_suggest_cause(check, path,
                            "if the server means a put to keep a key's lease, add: sticky_leases = true");
    } else if (unreadable) {
        check_suggest_cause(check, NULL, unreadable);
    }

    if (!depends_on_unreadable && !doubt) {
        name_interrupted_bootstrap(run, finding);
    }

    if (is_waiting) {
        quote_dropped_voters(run);
    }
    if (finding->checker == CHECK_PROGRESS && finding->machine <= SIM_MEMBERS_MAX) {
        quote_refusal(run, &run->members[finding->machine].refused_read, finding->time_ns);
        quote_refusal(run, &run->members[finding->machine].refused_write, finding->time_ns);
    }
}
