/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/counts.h"

#include "sim/base/text.h"
#include "sim/campaign/checked.h"
#include "sim/campaign/coverage.h"
#include "sim/campaign/patterns.h"
#include "sim/campaign/reached.h"
#include "sim/campaign/untried.h"
#include "sim/campaign/verdicts/inputs.h"
#include "sim/check/evidence.h"
#include "sim/check/ledger.h"
#include "sim/script/run/inputs.h"
#include "sim/world/ending/evidence/used.h"
#include "sim/world/faults/counts.h"
#include "sim/world/plant/kinds.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void add_fault(struct campaign_fault_count *all, size_t *count, struct campaign_fault_count one)
{
    size_t slot = 0;
    while (slot < *count && strcmp(all[slot].kind, one.kind) != 0) {
        slot++;
    }
    if (slot < *count) {
        all[slot].count += one.count;
    } else if (one.count > 0 && slot < CAMPAIGN_FAULT_KINDS_MAX) {
        all[(*count)++] = one;
    }
}

size_t campaign_fault_counts(const struct campaign_tally *tallies, size_t tally_count,
                             struct campaign_fault_count out[CAMPAIGN_FAULT_KINDS_MAX])
{
    size_t count = 0;
    for (uint32_t fault = 0; sim_coverage_name(fault); fault++) {
        for (size_t i = 0; i < tally_count && sim_is_injected(fault); i++) {
            add_fault(out, &count,
                      (struct campaign_fault_count){sim_coverage_name(fault),
                                                    campaign_fault_total(&tallies[i], fault)});
        }
    }
    for (const struct campaign_tally *tally = tallies; tally < tallies + tally_count; tally++) {
        const struct check_evidence *fault = NULL;
        while (campaign_evidence_next(tally, CHECK_EVIDENCE_FAULT, &fault)) {
            add_fault(out, &count, (struct campaign_fault_count){fault->subject, fault->count});
        }
    }
    return count;
}

bool campaign_lacks_plants(const struct campaign_tally *tallies, size_t tally_count)
{
    bool was_asked = false;
    uint64_t planted = 0;
    for (int kind = 0; kind < PLANT_KIND_COUNT; kind++) {
        bool is_known = false;
        planted += campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_PLANTED, plant_kind_names[kind],
                                     &is_known);
        was_asked |= is_known;
    }
    return was_asked && planted == 0;
}

uint64_t campaign_exempt_operations(const struct campaign_tally *tally)
{
    uint64_t sum = 0;
    const struct check_evidence *exempt = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_OPERATIONS_EXEMPT, &exempt)) {
        sum += exempt->count;
    }
    return sum;
}

/* --- sentences --- */

void campaign_operations_print(FILE *out, const char *indent, const struct campaign_tally *tally)
{
    uint64_t recorded = campaign_count_of(tally, 1, CHECK_EVIDENCE_OPERATIONS_RECORDED, "", NULL);
    if (recorded == 0) {
        return;
    }
    fprintf(out, "%soperations: %" PRIu64 " recorded, %" PRIu64 " checked, %" PRIu64 " exempt", indent,
            recorded, campaign_count_of(tally, 1, CHECK_EVIDENCE_OPERATIONS_CHECKED, "", NULL),
            campaign_exempt_operations(tally));
    const struct check_evidence *exempt = NULL;
    while (campaign_evidence_next(tally, CHECK_EVIDENCE_OPERATIONS_EXEMPT, &exempt)) {
        fprintf(out, "; %s: %" PRIu64, exempt->subject, exempt->count);
    }
    fputc('\n', out);
}

static char *new_line(struct campaign_count_lines *lines)
{
    assert(lines->count < CAMPAIGN_COUNT_LINES_MAX);
    lines->items[lines->count][0] = '\0';
    return lines->items[lines->count++];
}

static size_t count_by_kind(const struct campaign_tally *tallies, size_t tally_count,
                            struct campaign_fault_count out[SIM_KIND_COUNT])
{
    size_t count = 0;
    for (enum sim_fault_kind kind = 0; kind < SIM_KIND_COUNT; kind++) {
        uint64_t total =
            campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_INJECTED, sim_fault_kind_name(kind), NULL);
        if (total > 0) {
            out[count++] = (struct campaign_fault_count){sim_fault_kind_name(kind), total};
        }
    }
    return count;
}

enum { LISTED_KINDS_MAX = CAMPAIGN_FAULT_KINDS_MAX + SIM_KIND_COUNT };

static size_t list_faults(const struct campaign_tally *tallies, size_t tally_count,
                          struct campaign_fault_count out[LISTED_KINDS_MAX])
{
    size_t count = count_by_kind(tallies, tally_count, out);

    /* Results files before 0.7.0 have only the others, as has a network that is lossy throughout. */
    return count > 0 ? count : campaign_fault_counts(tallies, tally_count, out);
}

uint64_t campaign_fault_sum(const struct campaign_tally *tallies, size_t tally_count)
{
    struct campaign_fault_count faults[LISTED_KINDS_MAX];
    uint64_t sum = 0;
    for (size_t i = 0, count = list_faults(tallies, tally_count, faults); i < count; i++) {
        sum += faults[i].count;
    }
    return sum;
}

static void add_faults(const struct campaign_tally *tallies, size_t tally_count, bool is_short,
                       struct campaign_count_lines *lines)
{
    enum { SHORT_KINDS_MAX = 5 };
    struct campaign_fault_count faults[LISTED_KINDS_MAX];
    size_t count = list_faults(tallies, tally_count, faults);
    uint64_t idle = campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_RUNS_WITHOUT_FAULT, "", NULL);
    if (count == 0 && idle == 0) {
        return;
    }
    char *line = new_line(lines);
    sim_text_append(line, SCRIPT_TEXT_MAX, "faults injected:%s", count == 0 ? " none" : "");
    bool is_summed = is_short && count > SHORT_KINDS_MAX;
    if (is_summed) {
        sim_text_append(line, SCRIPT_TEXT_MAX, " %" PRIu64 " of %zu kinds",
                        campaign_fault_sum(tallies, tally_count), count);
    }
    for (size_t i = 0; i < count && !is_summed; i++) {
        sim_text_append(line, SCRIPT_TEXT_MAX, "%s %" PRIu64 " %s", i > 0 ? "," : "", faults[i].count,
                        faults[i].kind);
    }
    if (count > 0 && idle > 0) {
        sim_text_append(line, SCRIPT_TEXT_MAX, "; %" PRIu64 " run%s had none", idle, idle == 1 ? "" : "s");
    }
}

static void add_plants(const struct campaign_tally *tallies, size_t tally_count,
                       struct campaign_count_lines *lines)
{
    for (int kind = 0; kind < PLANT_KIND_COUNT; kind++) {
        bool was_asked = false;
        uint64_t planted = campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_PLANTED,
                                             plant_kind_names[kind], &was_asked);
        if (was_asked) {
            sim_text_append(new_line(lines), SCRIPT_TEXT_MAX, "%s: %" PRIu64 " planted, %" PRIu64 " detected",
                            plant_kind_names[kind], planted,
                            campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_DETECTED,
                                              plant_kind_names[kind], NULL));
        }
    }
    if (campaign_lacks_plants(tallies, tally_count)) {
        sim_text_append(new_line(lines), SCRIPT_TEXT_MAX,
                        "not judged: no run offered a place for such a failure, or none held without it");
    }
}

/* Lists the unused evidence of one kind in a line. That fails no campaign, but its report must not suggest a test. */
static void add_listed(const struct campaign_tally *tallies, size_t tally_count,
                       enum check_evidence_kind kind, bool is_short, struct campaign_count_lines *lines)
{
    const char *heading = check_evidence_row(kind)->heading;
    if (is_short && kind == CHECK_EVIDENCE_AUDIT_STEP && campaign_has_inventory(tallies, tally_count)) {
        return; /* The line of untried.h names them. */
    }
    if (is_short && kind == CHECK_EVIDENCE_AUDIT_STEP) {
        heading = "optional final checks that did not run (use more seeds):";
    }

    char *line = NULL;
    for (size_t slot = 0; slot < tally_count; slot++) {
        if (kind == CHECK_EVIDENCE_IDLE_ASSERTION && tallies[slot].unused) {
            continue; /* The scenario's verdict has a reason of its own. */
        }
        if (kind == CHECK_EVIDENCE_PREEMPTED_ASSERTION &&
            (tallies[slot].known == 0 || tallies[slot].violated > 0)) {
            continue;
        }

        const struct check_evidence *idle = NULL;
        while (campaign_evidence_next(&tallies[slot], kind, &idle)) {
            if (!campaign_is_first_unused(tallies, tally_count, &tallies[slot], idle)) {
                continue;
            }

            const char *before = ",";
            if (!line) {
                before = heading;
                line = new_line(lines);
            }
            char text[SCRIPT_TEXT_MAX];
            sim_text_append(line, SCRIPT_TEXT_MAX, "%s %s", before, campaign_input_text(idle, text));
        }
    }
}

void campaign_objectives_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count)
{
    struct campaign_count_lines lines = {0};
    add_listed(tallies, tally_count, CHECK_EVIDENCE_IDLE_OBJECTIVE, false, &lines);
    add_listed(tallies, tally_count, CHECK_EVIDENCE_PREEMPTED_ASSERTION, false, &lines);
    for (size_t i = 0; i < lines.count; i++) {
        fprintf(out, "%s\n", lines.items[i]);
    }
}

/* The evidence of that kind whose subject is the largest number, or NULL. */
static const struct check_evidence *find_largest(const struct campaign_tally *tallies, size_t tally_count,
                                                 enum check_evidence_kind kind)
{
    const struct check_evidence *largest = NULL;
    for (size_t slot = 0; slot < tally_count; slot++) {
        const struct check_evidence *one = NULL;
        while (campaign_evidence_next(&tallies[slot], kind, &one)) {
            if (!largest || strtod(one->subject, NULL) > strtod(largest->subject, NULL)) {
                largest = one;
            }
        }
    }
    return largest;
}

static void add_longest_fault(const struct campaign_tally *tallies, size_t tally_count,
                              struct campaign_count_lines *out)
{
    const struct check_evidence *fault = find_largest(tallies, tally_count, CHECK_EVIDENCE_LONG_FAULT);
    if (fault) {
        sim_text_append(
            new_line(out), SCRIPT_TEXT_MAX,
            "longest fault: %s s; to test a longer lease or timeout, sleep longer or use lock_check",
            fault->subject);
    }
}

/* A sound server is late by a second or two. Only a longer delay deserves the user's attention. */
static void add_late_expiry(const struct campaign_tally *tallies, size_t tally_count,
                            struct campaign_count_lines *out)
{
    enum { NOTABLE_DELAY_S = 5 };
    const struct check_evidence *expiry = find_largest(tallies, tally_count, CHECK_EVIDENCE_LATE_EXPIRY);
    if (expiry && strtod(expiry->subject, NULL) >= NOTABLE_DELAY_S) {
        sim_text_append(
            new_line(out), SCRIPT_TEXT_MAX,
            "a lease with a TTL of %s s expired at least %s s late, which its grace period allows",
            expiry->detail, expiry->subject);
    }
}

static void add_lease_reads(const struct campaign_tally *tallies, size_t tally_count,
                            struct campaign_count_lines *out)
{
    const struct check_evidence *expiry = find_largest(tallies, tally_count, CHECK_EVIDENCE_LATE_EXPIRY);
    if (expiry && strtod(expiry->subject, NULL) > 0) {
        sim_text_append(new_line(out), SCRIPT_TEXT_MAX, "latest expiry: at least %s s after a TTL of %s s",
                        expiry->subject, expiry->detail);
    } else if (expiry && script_scenario_is_fuzzer(tallies[0].scenario)) {
        sim_text_append(new_line(out), SCRIPT_TEXT_MAX,
                        "latest expiry: no read saw a lease 1 s after its TTL");
    }

    uint64_t lease_count = campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_LEASES_WITH_KEYS, "", NULL);
    if (lease_count > 0) {
        sim_text_append(new_line(out), SCRIPT_TEXT_MAX,
                        "leases with keys: %" PRIu64 "; seen just before the earliest end: %" PRIu64
                        "; seen gone: %" PRIu64,
                        lease_count,
                        campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_LEASES_SEEN_ALIVE, "", NULL),
                        campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_LEASES_SEEN_GONE, "", NULL));
    }
}

static void add_totals(const struct campaign_tally *tallies, size_t tally_count, bool is_short,
                       struct campaign_count_lines *out)
{
    bool has_assertions = false;
    uint64_t assertions =
        campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_ASSERTIONS_READ, "", &has_assertions);
    add_longest_fault(tallies, tally_count, out);
    if (!is_short) {
        add_lease_reads(tallies, tally_count, out);
    } else {
        add_late_expiry(tallies, tally_count, out);
    }
    if (is_short ? assertions > 0 : has_assertions) {
        sim_text_append(new_line(out), SCRIPT_TEXT_MAX, CHECK_ASSERTIONS_READ ": %" PRIu64, assertions);
    }

    uint64_t compared =
        campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_OBSERVATIONS_COMPARED, "", NULL);
    if (compared > 0) {
        sim_text_append(new_line(out), SCRIPT_TEXT_MAX, "observations compared with the base: %" PRIu64,
                        compared);
    }
}

static void add_warnings(const struct campaign_tally *tallies, size_t tally_count, bool is_short,
                         struct campaign_count_lines *out)
{
    const char *warning = campaign_reached_warning(tallies, tally_count);
    if (warning) {
        sim_text_append(new_line(out), SCRIPT_TEXT_MAX, "%s", warning);
    }
    for (enum check_evidence_kind kind = 0; kind < CHECK_EVIDENCE_KIND_COUNT; kind++) {
        if (check_evidence_row(kind)->if_unused == CHECK_UNUSED_LISTED) {
            add_listed(tallies, tally_count, kind, is_short, out);
        }
    }
    campaign_patterns_add(tallies, tally_count, out);
    add_plants(tallies, tally_count, out);
}

void campaign_count_lines(const struct campaign_tally *tallies, size_t tally_count,
                          struct campaign_count_lines *out)
{
    out->count = 0;
    add_faults(tallies, tally_count, false, out);
    add_totals(tallies, tally_count, false, out);
    add_warnings(tallies, tally_count, false, out);
}

static void print_lines(FILE *out, struct campaign_count_lines *lines)
{
    for (size_t i = 0; i < lines->count; i++) {
        fprintf(out, "%s\n", lines->items[i]);
    }
    lines->count = 0;
}

void campaign_counts_print_short(FILE *out, const struct campaign_tally *tallies, size_t tally_count,
                                 bool with_totals)
{
    struct campaign_count_lines lines = {0};
    if (with_totals) {
        add_faults(tallies, tally_count, true, &lines);
        print_lines(out, &lines);
        campaign_checked_print(out, tallies, tally_count);
        add_totals(tallies, tally_count, true, &lines);
    }
    add_warnings(tallies, tally_count, true, &lines);
    print_lines(out, &lines);
}

void campaign_counts_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count)
{
    struct campaign_count_lines lines = {0};
    campaign_reached_print(out, tallies, tally_count);
    add_faults(tallies, tally_count, false, &lines);
    add_totals(tallies, tally_count, false, &lines);
    add_warnings(tallies, tally_count, false, &lines);
    print_lines(out, &lines);
}
