/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/limits.h"

#include "sim/base/affixes.h"
#include "sim/base/console.h"
#include "sim/base/text.h"
#include "sim/campaign/checked.h"
#include "sim/campaign/checkers.h"
#include "sim/campaign/counts.h"
#include "sim/campaign/memory.h"
#include "sim/check/signature.h"
#include "sim/check/verdict.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Texts that differ in every run must neither exhaust memory nor flood the console. */
enum { LIMITS_MAX = 64, PRINTED_MAX = 12, DUMP_BYTES_MAX = 80 };

static size_t slot_of(const struct campaign_limit *all, size_t count, const struct check_limit *limit)
{
    size_t slot = 0;
    while (slot < count &&
           (all[slot].limit.kind != limit->kind || strcmp(all[slot].limit.text, limit->text) != 0)) {
        slot++;
    }
    return slot;
}

static void merge(struct campaign_limit **all, size_t *count, struct campaign_limit one)
{
    if (slot_of(*all, *count, &one.limit) >= LIMITS_MAX) {
        (void)snprintf(one.limit.text, sizeof one.limit.text, "other causes");
    }
    size_t slot = slot_of(*all, *count, &one.limit);
    if (slot == *count) {
        *all = campaign_grow(*all, (*count)++, sizeof one);
        (*all)[slot] = one;
        return;
    }
    (*all)[slot].limit.checkers |= one.limit.checkers;
    (*all)[slot].limit.count += one.limit.count;
    (*all)[slot].runs += one.runs;
}

/* A run that does not apply has ended before its faults, and does not count as one without any. */
static bool is_void(const struct script_outcome *outcome, const struct check_limit *limit)
{
    char texts[CHECK_LIMIT_TEXT_MAX];
    return outcome->verdict == SCRIPT_INAPPLICABLE &&
           check_evidence_may_be(limit, CHECK_EVIDENCE_RUNS_WITHOUT_FAULT) &&
           check_evidence_decode(limit, texts).kind == CHECK_EVIDENCE_RUNS_WITHOUT_FAULT;
}

void campaign_limits_add(struct campaign_tally *tally, uint64_t seed, const struct script_outcome *outcome)
{
    for (uint32_t i = 0; i < outcome->limit_count; i++) {
        if (is_void(outcome, &outcome->limits[i])) {
            continue;
        }
        if (outcome->limits[i].kind == CHECK_LIMIT_TALLY) {
            campaign_evidence_add(tally, seed, &outcome->limits[i]);
        } else {
            merge(&tally->limits, &tally->limit_count, (struct campaign_limit){outcome->limits[i], 1, seed});
        }
    }
}

void campaign_limits_add_stop(struct campaign_tally *tally, uint64_t seed,
                              const struct script_outcome *outcome)
{
    const struct check_limit stop = {CHECK_LIMIT_NOTE, CHECK_ALL, 1, CHECK_STOPPED_AT_FINDING, ""};
    for (uint32_t i = 0; i < outcome->limit_count; i++) {
        if (outcome->limits[i].kind == CHECK_LIMIT_KNOWN || strcmp(outcome->limits[i].text, stop.text) == 0) {
            return;
        }
    }
    merge(&tally->limits, &tally->limit_count, (struct campaign_limit){stop, 1, seed});
}

struct campaign_limit *campaign_limits(const struct campaign_tally *tallies, size_t tally_count,
                                       size_t *count)
{
    static const enum check_limit_kind order[] = {CHECK_LIMIT_EXIT, CHECK_LIMIT_EVIDENCE, CHECK_LIMIT_NOTE,
                                                  CHECK_LIMIT_KNOWN};
    struct campaign_limit *all = NULL;
    *count = 0;
    for (size_t kind = 0; kind < sizeof order / sizeof order[0]; kind++) {
        for (const struct campaign_tally *tally = tallies; tally < tallies + tally_count; tally++) {
            for (size_t i = 0; i < tally->limit_count; i++) {
                if (tally->limits[i].limit.kind == order[kind]) {
                    merge(&all, count, tally->limits[i]);
                }
            }
        }
    }
    return all;
}

uint64_t campaign_excused_exits(const struct campaign_tally *tally)
{
    uint64_t count = 0;
    for (size_t i = 0; i < tally->limit_count; i++) {
        count += tally->limits[i].limit.kind == CHECK_LIMIT_EXIT ? tally->limits[i].limit.count : 0;
    }
    return count;
}

const char *campaign_limit_kind(enum check_limit_kind kind)
{
    static const char *const names[CHECK_LIMIT_KIND_COUNT] = {[CHECK_LIMIT_EVIDENCE] = "evidence",
                                                              [CHECK_LIMIT_EXIT] = "excused exit",
                                                              [CHECK_LIMIT_KNOWN] = "known finding",
                                                              [CHECK_LIMIT_NOTE] = "note",
                                                              [CHECK_LIMIT_TALLY] = "count"};
    assert(kind < CHECK_LIMIT_KIND_COUNT);
    return names[kind];
}

/* A server may dump a whole structure into its last message. A long one is cut off and tells nothing. */
static int readable_size(const struct check_limit *limit)
{
    const char *dump = strstr(limit->text, " {");
    if (limit->kind == CHECK_LIMIT_EXIT && dump && strlen(dump) > DUMP_BYTES_MAX) {
        return (int)(dump - limit->text);
    }
    return (int)strlen(limit->text);
}

/* An exemption for the default layout, which names neither checkers nor the kinds of limit. */
static const char *plain_text(const struct campaign_limit *limit, char out[SCRIPT_TEXT_MAX])
{
    const char *machine = limit->limit.first_machine;
    bool is_single_exit = limit->limit.kind == CHECK_LIMIT_EXIT && limit->limit.count == 1;
    char subjects[CAMPAIGN_CHECKERS_TEXT_MAX];
    (void)campaign_checked_subjects(limit->limit.checkers & CHECK_ALL, subjects);

    out[0] = '\0';
    if (is_single_exit) {
        sim_text_append(out, SCRIPT_TEXT_MAX, "%s exited, which is allowed",
                        machine[0] ? machine : "a process");
    } else if (limit->limit.kind == CHECK_LIMIT_EXIT) {
        sim_text_append(out, SCRIPT_TEXT_MAX, "a process exited %" PRIu64 " times, which is allowed",
                        limit->limit.count);
    } else if (limit->limit.kind != CHECK_LIMIT_KNOWN) {
        sim_text_append(out, SCRIPT_TEXT_MAX, "could not fully check %s", subjects);
    } else if (subjects[0] == '\0') {
        sim_text_append(out, SCRIPT_TEXT_MAX, "checking continued after a known finding");
    } else {
        sim_text_append(out, SCRIPT_TEXT_MAX, "could not fully check %s after a known finding", subjects);
    }

    sim_text_append(out, SCRIPT_TEXT_MAX, ": %.*s (%" PRIu64 " run%s; first: ", readable_size(&limit->limit),
                    limit->limit.text, limit->runs, limit->runs == 1 ? "" : "s");
    if (machine[0] != '\0' && !is_single_exit) {
        sim_text_append(out, SCRIPT_TEXT_MAX, "%s in ", machine);
    }
    sim_text_append(out, SCRIPT_TEXT_MAX, "seed %" PRIu64 ")", limit->first_seed);
    return out;
}

/* `label` precedes the text of a CHECK_LIMIT_NOTE. */
static const char *labelled_text(const struct campaign_limit *limit, const char *label,
                                 char out[SCRIPT_TEXT_MAX])
{
    char lead[CAMPAIGN_CHECKERS_TEXT_MAX + 64];
    char names[CAMPAIGN_CHECKERS_TEXT_MAX];
    uint64_t count = limit->limit.count;
    if (limit->limit.kind == CHECK_LIMIT_EXIT) {
        (void)snprintf(lead, sizeof lead, "%" PRIu64 " excused exit%s", count, count == 1 ? "" : "s");
    } else if (limit->limit.kind == CHECK_LIMIT_NOTE) {
        (void)snprintf(lead, sizeof lead, "%s", label);
    } else if (limit->limit.kind == CHECK_LIMIT_KNOWN && limit->limit.checkers == 0) {
        (void)snprintf(lead, sizeof lead, "checking continued after a known finding");
    } else if (limit->limit.kind == CHECK_LIMIT_KNOWN && (limit->limit.checkers & CHECK_ASKS_AGAIN)) {
        uint64_t others = limit->limit.checkers & CHECK_ALL & ~CHECK_BIT(EXPECT);
        (void)snprintf(lead, sizeof lead, "%s%sdependent expectations disabled after a known finding",
                       others != 0 ? campaign_checkers_names(others, names) : "", others != 0 ? " and " : "");
    } else {
        (void)snprintf(lead, sizeof lead, "%s %s", campaign_checkers_names(limit->limit.checkers, names),
                       limit->limit.kind == CHECK_LIMIT_KNOWN ? "disabled after a known finding"
                                                              : "exempted");
    }
    (void)snprintf(out, SCRIPT_TEXT_MAX, "%.500s: %s (%" PRIu64 " run%s; first: seed %" PRIu64 ")", lead,
                   limit->limit.text, limit->runs, limit->runs == 1 ? "" : "s", limit->first_seed);
    return out;
}

const char *campaign_limit_text(const struct campaign_limit *limit, char out[SCRIPT_TEXT_MAX])
{
    return labelled_text(limit, "note", out);
}

/* Excused exits come first, and each of their messages has a line. They must not push the other kinds off the list. */
static size_t count_printed_exits(const struct campaign_limit *all, size_t count)
{
    size_t other_count = 0;
    for (size_t i = 0; i < count; i++) {
        other_count += all[i].limit.kind != CHECK_LIMIT_EXIT;
    }
    if (other_count > PRINTED_MAX / 2) {
        return PRINTED_MAX / 2;
    }
    return PRINTED_MAX - other_count;
}

/* Without a label, the list has only exemptions, and they are in plain words. */
static void print_list(FILE *out, const char *indent, const char *label, const struct campaign_limit *all,
                       size_t count)
{
    size_t exits_max = count_printed_exits(all, count);
    size_t printed_count = 0;
    for (size_t i = 0; i < count && printed_count < PRINTED_MAX; i++) {
        if (all[i].limit.kind == CHECK_LIMIT_EXIT && printed_count >= exits_max) {
            continue;
        }

        char text[SCRIPT_TEXT_MAX];
        (void)sim_console_print(out, (int)strlen(indent) + 2, "%s%s", indent,
                                label ? labelled_text(&all[i], label, text) : plain_text(&all[i], text));
        printed_count++;
    }
    if (count > printed_count) {
        fprintf(out, "%sand %zu more, which the HTML and JSON reports list\n", indent, count - printed_count);
    }
}

/* Prints the notes that name further findings, and takes them out of `all`. They come from counts, because no limit on
 * the length of a list may hide one. Returns the number of limits that remain. */
static size_t print_further_findings(FILE *out, const struct campaign_tally *tallies, size_t tally_count,
                                     struct campaign_limit *all, size_t count)
{
    for (const struct campaign_tally *tally = tallies; tally < tallies + tally_count; tally++) {
        for (size_t i = 0; i < tally->evidence_count; i++) {
            const struct campaign_evidence *entry = &tally->evidence[i];
            if (entry->sum.kind == CHECK_EVIDENCE_FINDING_NOTE) {
                fprintf(out, "%s (%" PRIu64 " run%s; first: seed %" PRIu64 ")\n", entry->sum.subject,
                        entry->runs, entry->runs == 1 ? "" : "s", entry->first_seed);
            }
        }
    }

    size_t kept_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_FINDING_NOTE, all[i].limit.text, NULL) ==
            0) {
            all[kept_count++] = all[i];
        }
    }
    return kept_count;
}

void campaign_limits_print(FILE *out, const struct campaign_tally *tallies, size_t tally_count)
{
    size_t count = 0;
    struct campaign_limit *all = campaign_limits(tallies, tally_count, &count);
    count = print_further_findings(out, tallies, tally_count, all, count);
    fputs(count > 0 ? "exemptions\n" : "", out);
    print_list(out, "  ", "note", all, count);
    free(all);
}

/* The longest evidence of this kind with which the note begins, or NULL. */
static const char *start_of_note(const struct campaign_tally *tallies, size_t tally_count,
                                 const struct campaign_limit *limit, enum check_evidence_kind kind)
{
    const char *longest = NULL;
    for (const struct campaign_tally *tally = tallies; tally < tallies + tally_count; tally++) {
        for (size_t i = 0; i < tally->evidence_count; i++) {
            const struct check_evidence *sum = &tally->evidence[i].sum;
            bool is_its_start = sum->kind == kind && sim_starts_with(limit->limit.text, sum->subject);
            if (is_its_start && (!longest || strlen(sum->subject) > strlen(longest))) {
                longest = sum->subject;
            }
        }
    }
    return longest;
}

const char *campaign_missing_sync_of(const struct campaign_tally *tallies, size_t tally_count,
                                     const struct campaign_limit *limit)
{
    return start_of_note(tallies, tally_count, limit, CHECK_EVIDENCE_MISSING_SYNC_NOTE);
}

/* Takes the notes out of `all` for which the campaign prints a line of its own. Returns the number of limits that remain. */
static size_t drop_summarised(const struct campaign_tally *tallies, size_t tally_count,
                              struct campaign_limit *all, size_t count)
{
    size_t kept_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (!start_of_note(tallies, tally_count, &all[i], CHECK_EVIDENCE_SUMMARISED_NOTE)) {
            all[kept_count++] = all[i];
        }
    }
    return kept_count;
}

/* Prints one warning for all unlearned replies, with the most frequent, and takes them out of `all`. Returns the number of
 * limits that remain. */
static size_t print_unlearned_replies(FILE *out, const struct campaign_tally *tallies, size_t tally_count,
                                      struct campaign_limit *all, size_t count)
{
    struct campaign_limit most = {0};
    size_t kept_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (!start_of_note(tallies, tally_count, &all[i], CHECK_EVIDENCE_UNLEARNED_NOTE)) {
            all[kept_count++] = all[i];
        } else if (all[i].runs > most.runs) {
            most = all[i];
        }
    }

    char text[SCRIPT_TEXT_MAX];
    if (count - kept_count > 1) {
        sim_console_print(out, 2, "%s; -v lists %zu more", labelled_text(&most, "warning", text),
                          count - kept_count - 1);
    } else {
        print_list(out, "", "warning", &most, count - kept_count);
    }
    return kept_count;
}

/* Prints each missing sync once, without its callers, and takes them out of `all`. Beside a failure, whose timeline shows
 * the one that matters, there is room only for the most frequent. Returns the number of limits that remain. */
static size_t print_missing_syncs(FILE *out, const struct campaign_tally *tallies, size_t tally_count,
                                  struct campaign_limit *all, size_t count)
{
    struct campaign_limit *syncs = NULL;
    size_t sync_count = 0;
    size_t kept_count = 0;
    for (size_t i = 0; i < count; i++) {
        const char *start = campaign_missing_sync_of(tallies, tally_count, &all[i]);
        if (!start) {
            all[kept_count++] = all[i];
            continue;
        }
        all[i].limit.text[strlen(start)] = '\0';
        if (slot_of(syncs, sync_count, &all[i].limit) == sync_count) {
            merge(&syncs, &sync_count, all[i]);
        }
    }

    bool has_failure = false;
    for (size_t i = 0; i < tally_count; i++) {
        has_failure |= tallies[i].violated > 0;
    }
    const struct campaign_limit *most = syncs;
    for (size_t i = 0; i < sync_count; i++) {
        if (syncs[i].runs >= most->runs) {
            most = &syncs[i];
        }
    }
    for (size_t i = 0; i < sync_count; i++) {
        if (!has_failure || &syncs[i] == most) {
            (void)sim_console_print(out, 2, "warning: %s (more with -v)", syncs[i].limit.text);
        }
    }
    free(syncs);
    return kept_count;
}

void campaign_limits_print_short(FILE *out, const struct campaign_tally *tallies, size_t tally_count,
                                 bool with_idle_faults)
{
    size_t count = 0;
    struct campaign_limit *all = campaign_limits(tallies, tally_count, &count);
    count = print_further_findings(out, tallies, tally_count, all, count);
    count = drop_summarised(tallies, tally_count, all, count);
    count = print_missing_syncs(out, tallies, tally_count, all, count);
    count = print_unlearned_replies(out, tallies, tally_count, all, count);
    struct campaign_limit *notes = sim_allocate((count + 1) * sizeof *notes);
    size_t note_count = 0;
    size_t exemption_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (all[i].limit.kind != CHECK_LIMIT_NOTE) {
            all[exemption_count++] = all[i];
        } else if (with_idle_faults || campaign_count_of(tallies, tally_count, CHECK_EVIDENCE_IDLE_FAULT_NOTE,
                                                         all[i].limit.text, NULL) == 0) {
            notes[note_count++] = all[i];
        }
    }

    print_list(out, "", "warning", notes, note_count);
    fputs(exemption_count > 0 ? "exemptions\n" : "", out);
    print_list(out, "  ", NULL, all, exemption_count);
    free(notes);
    free(all);
}

const char *campaign_examined_text(const struct campaign_tally *tally, char *out, size_t size)
{
    const char *separator = ": ";
    (void)snprintf(out, size, "examined");
    for (int checker = 0; checker < CHECK_COUNT; checker++) {
        if (tally->checkers.running >> checker & 1) {
            sim_text_append(out, size, "%s%s %" PRIu64 " %s", separator,
                            check_info((enum check_judge)checker)->name, tally->armed[checker],
                            check_evidence_name((enum check_judge)checker));
            separator = "; ";
        }
    }
    return out;
}
