/* Decides whether a failure depends on a reply that the driver cannot read. Such a reply may have been a success, so
 * the failure then says nothing about the server.
 *
 * An operation that fails with such a reply stays open, until the same operation succeeds on the same key.
 *
 *     an expectation      depends on the latest open operation, if that is recent. But one that directly follows the
 *                         success of an operation is about that key. It depends on the key's open operations, and on
 *                         a read that is closed, since the key may have expired while the client repeated that read.
 *     a lack of progress  depends on it only if the last read or write through the member in question ended so, or
 *                         if that member refused it and the client then got such a reply for it from another member.
 *
 * Checkers need no such rule, since the outcome of the operation is unknown to them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/lua_driver.h"

#include "core/base/hash.h"
#include "sim/base/memory.h"
#include "sim/check/finding/finding.h"

#include <assert.h>
#include <stdlib.h>

#define UNREADABLE_RECENT_NS (10 * SERVER_SECOND)
#define DIRECTLY_NS SERVER_MS
#define REPETITION_NS SERVER_SECOND

enum { OPEN_OPERATIONS_MAX = 64, OPERATION_NAME_BYTES = 32 };

struct open_operation {
    char name[OPERATION_NAME_BYTES];
    uint64_t key; /* The key's hash. */
    uint64_t time_ns;
    char *advice; /* Owned; NULL in a free slot. */
    bool is_closed;
};

struct driver_unreadable {
    struct open_operation open[OPEN_OPERATIONS_MAX];
    struct open_operation last[SIM_MEMBERS_MAX + 1][2]; /* By member and by whether it is a read. */
    uint64_t success_ns, success_key;                   /* The latest operation that succeeded. */
};

static void replace_operation(struct open_operation *slot, struct open_operation operation,
                              const char *advice)
{
    free(slot->advice);
    *slot = operation;
    if (advice) {
        slot->advice = memcpy(sim_allocate(strlen(advice) + 1), advice, strlen(advice) + 1);
    }
}

/* Returns the slot of the same operation, or else a free one, or else the oldest. */
static struct open_operation *slot_for(struct driver_unreadable *all, const struct open_operation *operation,
                                       bool *is_same)
{
    struct open_operation *spare = all->open;
    for (struct open_operation *slot = all->open; slot < all->open + OPEN_OPERATIONS_MAX; slot++) {
        *is_same = slot->advice && slot->key == operation->key && strcmp(slot->name, operation->name) == 0;
        if (*is_same) {
            return slot;
        }
        if (spare->advice && (!slot->advice || slot->time_ns < spare->time_ns)) {
            spare = slot;
        }
    }
    return spare;
}

int driver_note_outcome(lua_State *lua)
{
    struct driver_run *run = driver_context(lua);
    lua_Integer member = luaL_checkinteger(lua, 1);
    bool is_ok = lua_toboolean(lua, 4) != 0;
    const char *advice = lua_tostring(lua, 5);
    struct open_operation operation = {.key = base_hash_bytes(0, driver_bytes(lua, 3)),
                                       .time_ns = run->world->now_ns};
    (void)snprintf(operation.name, sizeof operation.name, "%s", luaL_checkstring(lua, 2));
    assert(member >= 0 && member <= SIM_MEMBERS_MAX);
    assert(!is_ok || !advice);
    if (check_first(run->world->check)) {
        return 0;
    }

    if (!run->unreadable) {
        run->unreadable = sim_allocate(sizeof *run->unreadable);
    }
    struct driver_unreadable *all = run->unreadable;
    replace_operation(&all->last[member][strcmp(operation.name, "get") == 0], operation, advice);

    bool is_same = false;
    struct open_operation *slot = slot_for(all, &operation, &is_same);
    if (is_ok && is_same && strcmp(operation.name, "get") == 0) {
        slot->is_closed = true;
    } else if (advice || (is_ok && is_same)) {
        replace_operation(slot, operation, advice);
    }
    if (is_ok) {
        all->success_ns = operation.time_ns;
        all->success_key = operation.key;
    }
    return 0;
}

static const struct open_operation *later_of(const struct open_operation *best,
                                             const struct open_operation *other, uint64_t since_ns)
{
    bool is_better = other->advice && other->time_ns >= since_ns && (!best || other->time_ns > best->time_ns);
    return is_better ? other : best;
}

/* A follower may only refuse, so that the client repeats the operation on the leader. */
static bool is_repetition(const struct open_operation *other, const struct open_operation *own)
{
    return strcmp(other->name, own->name) == 0 && other->key == own->key &&
           other->time_ns + REPETITION_NS >= own->time_ns;
}

static const struct open_operation *find_for_progress(const struct driver_unreadable *all, uint32_t machine,
                                                      uint64_t since_ns)
{
    bool names_member = machine >= 1 && machine <= SIM_MEMBERS_MAX;
    const struct open_operation *best = NULL;
    for (uint32_t member = 0; member <= SIM_MEMBERS_MAX; member++) {
        for (int is_read = 0; is_read <= 1; is_read++) {
            const struct open_operation *last = &all->last[member][is_read];
            if (!names_member || member == machine || is_repetition(last, &all->last[machine][is_read])) {
                best = later_of(best, last, since_ns);
            }
        }
    }
    return best;
}

const char *driver_find_unreadable(const struct driver_run *run, const struct check_finding *finding,
                                   bool *depends)
{
    const struct driver_unreadable *all = run->unreadable;
    *depends = false;
    if (!all || (finding->checker != CHECK_EXPECT && finding->checker != CHECK_PROGRESS)) {
        return NULL;
    }

    uint64_t recent_ns = UNREADABLE_RECENT_NS + run->world->options.cluster.election_ns;
    uint64_t since_ns = finding->time_ns > recent_ns ? finding->time_ns - recent_ns : 0;
    const struct open_operation *latest = NULL;
    const struct open_operation *of_same_key = NULL;
    for (const struct open_operation *slot = all->open; slot < all->open + OPEN_OPERATIONS_MAX; slot++) {
        if (!slot->is_closed) {
            latest = later_of(latest, slot, since_ns);
        }
        if (slot->key == all->success_key) {
            of_same_key = later_of(of_same_key, slot, since_ns);
        }
    }

    bool follows_failure = latest && latest->time_ns + DIRECTLY_NS >= finding->time_ns;
    bool follows_success = all->success_ns != 0 && all->success_ns + DIRECTLY_NS >= finding->time_ns;
    const struct open_operation *cause = latest;
    if (finding->checker == CHECK_PROGRESS) {
        cause = find_for_progress(all, finding->machine, since_ns);
    } else if (follows_success && !follows_failure) {
        cause = of_same_key;
    }

    *depends = cause != NULL;
    if (cause) {
        return cause->advice;
    }
    return latest ? latest->advice : NULL;
}

void driver_unreadable_release(struct driver_run *run)
{
    struct driver_unreadable *all = run->unreadable;
    if (!all) {
        return;
    }

    for (uint32_t slot = 0; slot < OPEN_OPERATIONS_MAX; slot++) {
        free(all->open[slot].advice);
    }
    for (uint32_t member = 0; member <= SIM_MEMBERS_MAX; member++) {
        free(all->last[member][0].advice);
        free(all->last[member][1].advice);
    }
    free(all);
}
