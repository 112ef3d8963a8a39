/* The effects of a script, in order of time, before they are folded and placed under their statements. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_TIMELINE_SCRIPT_ITEMS_H
#define SIM_CAMPAIGN_TIMELINE_SCRIPT_ITEMS_H

#include "sim/campaign/timeline/assembly.h"
#include "sim/script/lines/lines.h"

enum campaign_item_class {
    CAMPAIGN_ITEM_FAULT,   /* Or a repair. It is never folded. */
    CAMPAIGN_ITEM_CHANGE,  /* A change of a leader, or an exit. */
    CAMPAIGN_ITEM_REPEATS, /* A request, a note or the end of a lease, of which a loop makes many. */
    CAMPAIGN_ITEM_FIXED    /* Evidence, or the summary of a load. */
};

/* What is left to say of an item if its statement has asked for just that. */
enum campaign_item_remainder {
    CAMPAIGN_REMAINS_ALL,
    CAMPAIGN_REMAINS_NOTHING,
    CAMPAIGN_REMAINS_MACHINES, /* The item's `machines`. */
    CAMPAIGN_REMAINS_VALUES    /* The item's text, unless the statement's arguments are constants. */
};

struct campaign_item {
    struct campaign_event row; /* The item owns its text. */
    uint64_t order;            /* Among those of one instant: see campaign_order_of_event. */
    struct sim_cause cause;
    enum sim_event_kind kind; /* SIM_EVENT_COUNT if it is no event. */
    enum campaign_item_class class;
    enum campaign_item_remainder remainder;
    char machines[CAMPAIGN_NAME_MAX];
    uint64_t shape;   /* Equal for items that may be folded, */
    uint64_t found;   /* this for equal requests that have found the same value, */
    uint64_t content; /* and this for those that differ only in time. */

    /* The results of folding. */
    bool is_hidden;
    uint32_t folded_count; /* The hidden items that it stands for. */
    uint64_t folded_since_ns;
    bool are_folded_equal;
};

struct campaign_items {
    struct campaign_item *all;
    uint32_t count, capacity;
};

/* A step precedes the event that was next when it began. */
static inline uint64_t campaign_order_of_event(uint64_t number)
{
    return 2 * number;
}

static inline uint64_t campaign_order_of_step(const struct script_step *step)
{
    return 2 * step->event - 1;
}

/* Is the row an effect that the script's view shows, whatever the failure? */
bool campaign_is_effect(const struct campaign_kept *row);

/* The place from which a later collection goes on. */
struct campaign_story_place campaign_items_end(const struct campaign_story *timeline, uint64_t time_ns);
/* Collects what has happened since `start`. The timeline must have an account with all faults. */
void campaign_items_collect(struct campaign_items *items, const struct campaign_story *timeline,
                            struct campaign_story_place start);
/* Copies the rows. A marked row replaces the item of its reply, and other rows that are items already only become fixed. */
void campaign_items_add_evidence(struct campaign_items *items, const struct campaign_event *rows,
                                 size_t count);
/* A checker without a witness objects as soon as the wrong reply arrives. Marks that, unless an item is marked already. */
void campaign_items_mark_last_reply(struct campaign_items *items, uint64_t violation_ns);
void campaign_items_release(struct campaign_items *items);

#endif
