/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/selection.h"

#include "sim/base/affixes.h"
#include "sim/check/plan.h"

#include <stdio.h>
#include <string.h>

enum { WORD_SHOWN = 60 };

static const char separators[] = ", ";

#define RAFT_SAFETY                                                                                          \
    (CHECK_BIT(APPEND_ONLY) | CHECK_BIT(LOG_MATCHING) | CHECK_BIT(COMPLETENESS) | CHECK_BIT(STATE_MACHINE) | \
     CHECK_BIT(COMMIT))
#define ELECTIONS (CHECK_BIT(ELECTION) | CHECK_BIT(VOTE))
#define MEMBERSHIP (CHECK_BIT(BOOTSTRAP) | CHECK_BIT(CONFIGURATION) | CHECK_BIT(REMOVED))
#define TIMING                                                                                               \
    (CHECK_BIT(STEADY) | CHECK_BIT(PROMPT) | CHECK_BIT(STICKY) | CHECK_BIT(RESTRAINT) | CHECK_BIT(THRIFT))

const struct check_topic check_topics[] = {
    {RAFT_SAFETY, "Raft's safety", 0, false},
    {ELECTIONS, "elections", RAFT_SAFETY, false},
    {CHECK_BIT(PERSISTED), "syncs before replies", RAFT_SAFETY, true},
    {CHECK_BIT(MONOTONE), "rising indexes", RAFT_SAFETY | CHECK_BIT(HISTORY), true},
    {CHECK_BIT(HISTORY), "linearizability", 0, false},
    {CHECK_BIT(ISOLATION), "transactions", 0, false},
    {CHECK_BIT(LOG), "logs and queues", 0, false},
    {CHECK_BIT(DURABILITY), "durability", 0, false},
    {CHECK_BIT(STORE), "equal replicas", 0, true},
    {CHECK_BIT(LEASE), "leases", 0, false},
    {CHECK_BIT(LOCK), "locks", 0, false},
    {CHECK_BIT(WATCH), "watches", 0, false},
    {CHECK_BIT(PERMISSION), "permissions", 0, false},
    {MEMBERSHIP, "membership", 0, true},
    {CHECK_BIT(ASSERTION) | CHECK_BIT(SURVIVAL), "the exits of processes", 0, true},
    {CHECK_BIT(PROGRESS) | CHECK_BIT(CATCH_UP), "recovery", 0, false},
    {CHECK_BIT(REFUSAL) | CHECK_BIT(REPLY), "error replies", 0, true},
    {TIMING, "timing", 0, true},
    {CHECK_BIT(ADAPTER), "the adapter's contract", 0, true},
    {CHECK_BIT(EXPECT), "the scenario's own assertions", 0, true},
};

struct item {
    uint64_t checkers; /* 0: the word is unknown. */
    bool is_name;      /* The word names a checker or a topic, and no class. */
    bool is_client_side;
};

static bool is_word(struct base_bytes word, const char *text)
{
    return base_bytes_equal(word, base_bytes_of(text));
}

static bool take_prefix(struct base_bytes *word, const char *prefix)
{
    size_t size = strlen(prefix);
    if (!sim_bytes_have_at(*word, 0, prefix)) {
        return false;
    }
    word->data += size;
    word->size -= size;
    return true;
}

/* A topic includes those that a report omits in its favour. */
static uint64_t checkers_of_topic(struct base_bytes word)
{
    const struct check_topic *topic = check_topics;
    while (!is_word(word, topic->words)) {
        if (++topic == check_topics + CHECK_TOPIC_COUNT) {
            return 0;
        }
    }

    uint64_t checkers = topic->checkers;
    for (const struct check_topic *other = check_topics; other < check_topics + CHECK_TOPIC_COUNT; other++) {
        if (other->implied_by == topic->checkers) {
            checkers |= other->checkers;
        }
    }
    return checkers;
}

/* An item ends at a separator, unless that is a space inside a topic. */
static size_t item_size(const char *text)
{
    size_t size = strcspn(text, separators);
    struct base_bytes rest = base_bytes_of(text);
    (void)(take_prefix(&rest, "-") || take_prefix(&rest, "no-") || take_prefix(&rest, "+"));
    for (const struct check_topic *topic = check_topics; topic < check_topics + CHECK_TOPIC_COUNT; topic++) {
        const char *end = sim_after_prefix((const char *)rest.data, topic->words);
        if (end && strcspn(end, separators) == 0) {
            size = (size_t)(end - text);
        }
    }
    return size;
}

static struct item look_up(struct base_bytes word)
{
    struct item item = {.is_client_side = take_prefix(&word, "client:") || is_word(word, "client")};
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        const struct check_info *info = check_info((enum check_judge)checker);
        bool is_name = is_word(word, info->name);
        item.is_name |= is_name;
        if (is_name || is_word(word, check_class_name(info->kind)) || is_word(word, "all") ||
            is_word(word, "client")) {
            item.checkers |= UINT64_C(1) << checker;
        }
    }
    if (item.checkers == 0) {
        item.checkers = checkers_of_topic(word);
        item.is_name = true;
    }
    item.checkers &= item.is_client_side ? check_with_fallback(CHECK_SEES_CLIENTS) : CHECK_ALL;
    return item;
}

static void disable(struct check_selection *selection, struct item item)
{
    uint64_t checkers = item.is_name ? item.checkers : item.checkers & ~CHECK_IMPLICIT;
    selection->off |= checkers;
    selection->forced &= ~checkers;
    selection->named &= ~checkers;
}

static void enable(struct check_selection *selection, struct item item, bool is_added)
{
    selection->off &= ~item.checkers;
    bool is_single = (item.checkers & (item.checkers - 1)) == 0; /* A target may lack a part of a topic. */
    selection->named |= item.is_name && is_single ? item.checkers : 0;
    selection->forced |= item.is_name && is_added ? item.checkers : 0;
    selection->client_side |= item.is_client_side ? item.checkers : 0;
}

bool check_selection_parse(const char *text, struct check_selection *out, char *error, size_t size)
{
    struct check_selection selection = {0};
    const char *first = text + strspn(text, separators);
    const char *at = first;
    do {
        size_t length = item_size(at);
        struct base_bytes word = {.data = (const uint8_t *)at, .size = length};
        bool is_removed = take_prefix(&word, "-") || take_prefix(&word, "no-");
        bool is_added = !is_removed && take_prefix(&word, "+");
        struct item item = look_up(word);
        if (item.checkers == 0) {
            (void)snprintf(error, size, "found \"%.*s\", expected %s (see faultline list --checks)",
                           length < WORD_SHOWN ? (int)length : WORD_SHOWN, at,
                           item.is_client_side ? "a checker that has a client-side variant"
                                               : "a checker's name, safety, liveness, timing, client or all");
            return false;
        }
        if (at == first && !is_removed && !is_added) {
            selection.off = CHECK_ALL & ~CHECK_IMPLICIT;
        }
        if (is_removed) {
            disable(&selection, item);
        } else {
            enable(&selection, item, is_added);
        }
        at += length + strspn(at + length, separators);
        if (sim_starts_with(at, "and ")) { /* As in the line "checked:". */
            at += strlen("and ");
        }
    } while (*at != '\0');
    *out = selection;
    return true;
}
