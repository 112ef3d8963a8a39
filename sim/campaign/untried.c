/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/untried.h"

#include "sim/base/affixes.h"
#include "sim/base/console.h"
#include "sim/campaign/evidence.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/recoveries.h"
#include "sim/campaign/text_stream.h"
#include "sim/script/inventory/inventory.h"
#include "sim/world/option_support.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct untried_list {
    const struct campaign *campaign;
    uint32_t fuzzer; /* A bit of enum sim_fault_user. */
    bool is_native;
    bool has_own_steps; /* An author's fuzzer has only the faults of c:nemesis. */
    struct campaign_untried *items;
    size_t count;
};

static uint64_t sum_of(const struct untried_list *list, enum check_evidence_kind kind, const char *subject,
                       bool *is_known)
{
    return campaign_count_of(list->campaign->tallies, list->campaign->tally_count, kind, subject, is_known);
}

/* Returns 0 if no run belonged to a default fuzzer. */
static uint32_t find_fuzzer(const struct campaign_tally *tallies, size_t tally_count)
{
    for (uint32_t fuzzer = 1; fuzzer <= SIM_BY_MANIFESTS; fuzzer <<= 1) {
        const char *name = sim_fault_user_name(fuzzer);
        if (campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_INVENTORY, name, NULL) > 0) {
            return fuzzer;
        }
    }
    return 0;
}

bool campaign_has_inventory(const struct campaign_tally *tallies, size_t tally_count)
{
    return find_fuzzer(tallies, tally_count) != 0;
}

/* The first item with a name stands for all. */
static void add_untried(struct untried_list *list, struct campaign_untried item, const char *name,
                        const char *remedy)
{
    (void)snprintf(item.name, sizeof item.name, "%s", name);
    (void)snprintf(item.remedy, sizeof item.remedy, "%s", remedy);
    for (size_t slot = 0; slot < list->count; slot++) {
        if (strcmp(list->items[slot].name, item.name) == 0) {
            return;
        }
    }

    list->items = campaign_grow(list->items, list->count, sizeof item);
    list->items[list->count++] = item;
}

static void add_for_seeds(struct untried_list *list, enum campaign_untried_group group, const char *name)
{
    const struct campaign_plan_options *plan = &list->campaign->options->plan;
    bool is_narrowed = plan->faults || plan->param_count > 0 || plan->filters[0] || plan->scenarios[0];
    const char *remedy = is_narrowed ? "run more seeds, or select less" : "run more seeds";
    add_untried(list, (struct campaign_untried){.group = group, .enabler = CAMPAIGN_BY_SEEDS}, name, remedy);
}

/* --- the inventory --- */

static bool is_offered(const struct untried_list *list, enum sim_capability capability)
{
    char key[INVENTORY_KEY_MAX];
    bool is_known = false;
    (void)sum_of(list, CHECK_EVIDENCE_TRIED, inventory_capability_key(capability, key), &is_known);
    return is_known;
}

static bool needs_simulation(const struct inventory_entry *entry)
{
    if (entry->group == INVENTORY_FAULT) {
        return !sim_fault_row(entry->kind)->is_native;
    }

    for (const struct sim_option *option = sim_option_table; option->name; option++) {
        if (strcmp(option->name, inventory_name(entry)) == 0) {
            return option->on[SIM_ON_NATIVE] != SIM_OPTION_SAME;
        }
    }
    return entry->group == INVENTORY_OPTION;
}

/* A driver whose members join by starting has no add_member, but it does not lack changes of membership. */
static bool has_namesake_applied(const struct untried_list *list, const struct inventory_entry *entry)
{
    size_t count = 0;
    const struct inventory_entry *entries = inventory_entries(&count);
    for (const struct inventory_entry *other = entries; other < entries + count; other++) {
        char key[INVENTORY_KEY_MAX];
        bool applies = false;
        (void)sum_of(list, CHECK_EVIDENCE_TRIED, inventory_key(other, key), &applies);
        if (applies && strcmp(inventory_name(other), inventory_name(entry)) == 0) {
            return true;
        }
    }
    return false;
}

/* Resolves the conditions of a cell. The result is ABSENT, DRAWN, NEEDS, ASKED or SCRIPT, with the remedy as its text. */
static struct inventory_cell resolve(const struct untried_list *list, const struct inventory_entry *entry,
                                     bool was_seen)
{
    enum inventory_column column = inventory_column_of(list->fuzzer);
    struct inventory_cell cell = entry->cells[column];
    bool has_capability = cell.capability != SIM_CAPABILITY_COUNT && is_offered(list, cell.capability);

    switch (cell.rule) {
    case INVENTORY_NEEDS:
        cell.rule = has_capability ? INVENTORY_DRAWN : INVENTORY_NEEDS;
        cell.text =
            column == INVENTORY_CORES ? "support in the adapter" : inventory_field_for(cell.capability);
        break;
    case INVENTORY_ONLY:
        cell.rule = has_capability ? INVENTORY_DRAWN : INVENTORY_ABSENT;
        break;
    case INVENTORY_SCRIPT_IF:
        cell.rule = has_capability ? INVENTORY_SCRIPT : INVENTORY_ABSENT;
        break;
    case INVENTORY_IF_SEEN:
        cell.rule = was_seen ? INVENTORY_DRAWN : INVENTORY_NEEDS;
        if (!was_seen && entry->group == INVENTORY_OPERATION &&
            (!is_offered(list, entry->context) || has_namesake_applied(list, entry))) {
            cell.rule = INVENTORY_ABSENT;
        }
        break;
    case INVENTORY_OF_FUZZER:
        cell.rule = (sim_fault_row(entry->kind)->users & list->fuzzer) ? INVENTORY_ASKED : INVENTORY_ABSENT;
        cell.text = "--faults";
        break;
    case INVENTORY_UNLISTED:
    case INVENTORY_ABSENT:
    case INVENTORY_DRAWN:
    case INVENTORY_ASKED:
    case INVENTORY_SCRIPT:
        break;
    }
    return cell;
}

static void add_entry(struct untried_list *list, const struct inventory_entry *entry)
{
    char key[INVENTORY_KEY_MAX];
    bool was_seen = false;
    if (sum_of(list, CHECK_EVIDENCE_TRIED, inventory_key(entry, key), &was_seen) > 0) {
        return;
    }

    struct inventory_cell cell = resolve(list, entry, was_seen);
    struct campaign_untried item = {.group = CAMPAIGN_OF_INVENTORY, .enabler = CAMPAIGN_BY_OPTION};
    const char *name = inventory_name(entry);
    char remedy[sizeof item.remedy];
    assert(cell.rule != INVENTORY_UNLISTED);
    if (cell.rule == INVENTORY_ABSENT) {
        return;
    }

    if (list->has_own_steps) {
        bool is_fault = entry->group == INVENTORY_FAULT && cell.rule != INVENTORY_NEEDS;
        bool is_offered_fault = is_fault && (sim_fault_row(entry->kind)->users & SIM_BY_NEMESIS);
        if (is_offered_fault && was_seen) {
            add_for_seeds(list, CAMPAIGN_OF_INVENTORY, name);
        } else if (is_offered_fault) {
            add_untried(list, item, name, "pass --faults");
        }
    } else if (list->is_native && needs_simulation(entry)) {
        add_untried(list, item, name, "leave out --native");
    } else if (cell.rule == INVENTORY_DRAWN) {
        add_for_seeds(list, CAMPAIGN_OF_INVENTORY, name);
    } else if (cell.rule == INVENTORY_NEEDS) {
        item.enabler = CAMPAIGN_BY_TARGET;
        (void)snprintf(remedy, sizeof remedy, "needs %s", cell.text);
        add_untried(list, item, name, remedy);
    } else if (cell.rule == INVENTORY_ASKED) {
        item.reason = entry->reason;
        (void)snprintf(remedy, sizeof remedy, "pass %s", cell.text);
        add_untried(list, item, name, remedy);
    } else {
        item.enabler = CAMPAIGN_BY_SCENARIO;
        item.reason = entry->reason;
        add_untried(list, item, name, "write a scenario");
    }
}

/* --- what the scripts have announced --- */

static bool has_recovery_steps(const struct untried_list *list, const char *recovery)
{
    for (size_t slot = 0; slot < list->campaign->tally_count; slot++) {
        const struct check_evidence *step = NULL;
        while (campaign_evidence_next(&list->campaign->tallies[slot], CHECK_EVIDENCE_RECOVERY_STEP, &step)) {
            if (strcmp(step->subject, recovery) == 0) {
                return true;
            }
        }
    }
    return false;
}

static void add_announced(struct untried_list *list, const struct campaign_tally *tally)
{
    char name[sizeof list->items->name];
    char remedy[sizeof list->items->remedy];
    const struct check_evidence *one = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_TRIED, &one)) {
        const char *announced = sim_after_prefix(one->subject, INVENTORY_CASE_PREFIX);
        if (announced && sum_of(list, CHECK_EVIDENCE_TRIED, one->subject, NULL) == 0) {
            add_for_seeds(list, CAMPAIGN_OF_INVENTORY, announced);
        }
    }

    one = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_RECOVERY, &one)) {
        bool has_no_step = sum_of(list, CHECK_EVIDENCE_RECOVERY, one->subject, NULL) > 0;
        if (!has_no_step && !has_recovery_steps(list, one->subject)) {
            (void)snprintf(name, sizeof name, "faults in a %s", one->subject);
            add_for_seeds(list, CAMPAIGN_OF_RECOVERIES, name);
        }
    }

    /* A step that one small cluster lacks is no gap of the campaign, if another run has completed it. */
    one = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_AUDIT_GAP, &one)) {
        const struct campaign_untried item = {.group = CAMPAIGN_OF_AUDIT, .enabler = CAMPAIGN_BY_TARGET};
        if (sum_of(list, CHECK_EVIDENCE_AUDIT_STEP, one->subject, NULL) == 0) {
            (void)snprintf(name, sizeof name, "the audit's %s", one->subject);
            (void)snprintf(remedy, sizeof remedy, "needs %s", one->detail);
            add_untried(list, item, name, remedy);
        }
    }

    one = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_AUDIT_STEP, &one)) {
        if (sum_of(list, CHECK_EVIDENCE_AUDIT_STEP, one->subject, NULL) == 0) {
            (void)snprintf(name, sizeof name, "the audit's %s", one->subject);
            add_for_seeds(list, CAMPAIGN_OF_AUDIT, name);
        }
    }

    one = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_SKIPPED_SUBJECT, &one)) {
        const struct campaign_untried item = {.group = CAMPAIGN_OF_SCENARIO, .enabler = CAMPAIGN_BY_REASON};
        add_untried(list, item, one->detail, one->subject);
    }
}

struct campaign_untried *campaign_untried_list(const struct campaign *campaign, size_t *count)
{
    struct untried_list list = {.campaign = campaign,
                                .fuzzer = find_fuzzer(campaign->tallies, campaign->tally_count)};
    *count = 0;
    if (list.fuzzer == 0) {
        return NULL;
    }
    list.is_native = sum_of(&list, CHECK_EVIDENCE_INVENTORY, INVENTORY_NATIVE, NULL) > 0;
    list.has_own_steps = sum_of(&list, CHECK_EVIDENCE_INVENTORY, INVENTORY_OWN_STEPS, NULL) > 0;

    size_t entry_count = 0;
    const struct inventory_entry *entries = inventory_entries(&entry_count);
    for (size_t slot = 0; slot < entry_count; slot++) {
        add_entry(&list, &entries[slot]);
    }
    for (size_t slot = 0; slot < campaign->tally_count; slot++) {
        add_announced(&list, &campaign->tallies[slot]);
    }

    *count = list.count;
    return list.items;
}

/* --- the line --- */

static bool is_first_with_remedy(const struct campaign_untried *items, size_t slot)
{
    for (size_t earlier = 0; earlier < slot; earlier++) {
        if (strcmp(items[earlier].remedy, items[slot].remedy) == 0) {
            return false;
        }
    }
    return true;
}

/* Prints the names of all items with the remedy of the first, and then that remedy. A few seeds leave out dozens. */
static void print_alike(FILE *out, const struct campaign_untried *first, const struct campaign_untried *end,
                        bool is_complete)
{
    enum { SAMPLED_NAMES_MAX = 6 };
    bool may_abridge = !is_complete && first->enabler == CAMPAIGN_BY_SEEDS;
    size_t count = 0;
    for (const struct campaign_untried *item = first; item < end; item++) {
        if (strcmp(item->remedy, first->remedy) != 0) {
            continue;
        }
        count++;
        if (!may_abridge || count <= SAMPLED_NAMES_MAX) {
            fprintf(out, "%s%s", item == first ? "" : ", ", item->name);
        }
    }

    if (may_abridge && count > SAMPLED_NAMES_MAX) {
        fprintf(out, " and %zu more", count - SAMPLED_NAMES_MAX);
    }
    fprintf(out, " (%s)", first->remedy);
}

void campaign_untried_print(FILE *out, const struct campaign *campaign, bool is_verbose)
{
    size_t count = 0;
    struct campaign_untried *items = campaign_untried_list(campaign, &count);
    if (count == 0) {
        return;
    }

    struct campaign_text_stream stream;
    FILE *line = campaign_text_open(&stream);
    const char *separator = "not tried: ";
    for (enum campaign_enabler enabler = 0; enabler < CAMPAIGN_ENABLER_COUNT; enabler++) {
        for (size_t slot = 0; slot < count; slot++) {
            if (items[slot].enabler == enabler && is_first_with_remedy(items, slot)) {
                fputs(separator, line);
                print_alike(line, &items[slot], items + count, is_verbose);
                separator = "; ";
            }
        }
    }
    char *text = campaign_text_close(&stream);
    sim_console_print(out, 2, "%s", text);
    free(text);

    for (size_t slot = 0; is_verbose && slot < count; slot++) {
        if (items[slot].reason) {
            sim_console_print(out, 4, "  %s is left out, because %s", items[slot].name, items[slot].reason);
        }
    }
    free(items);
}
