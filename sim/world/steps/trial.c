/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/steps/trial.h"

#include "sim/base/text.h"
#include "sim/world/disk/watcher.h"
#include "sim/world/faults/table.h"
#include "sim/world/options.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char *const keep_names[SIM_KEEP_MIXTURE] = {"", "/none", "/names", "/all"};
static const char *const tear_names[SIM_TEAR_COUNT] = {"", "/page", "/head", "/tail", "/sector"};

const char *sim_step_fault_name(enum sim_step_fault kind)
{
    static const enum sim_fault_kind rows[SIM_STEP_FAULT_COUNT] = {[SIM_STEP_CRASH] = SIM_KIND_CRASH,
                                                                   [SIM_STEP_POWER_OFF] = SIM_KIND_POWER_OFF,
                                                                   [SIM_STEP_BLACKOUT] = SIM_KIND_BLACKOUT,
                                                                   [SIM_STEP_DISK_ERROR] =
                                                                       SIM_KIND_DISK_ERROR,
                                                                   [SIM_STEP_DISK_FULL] = SIM_KIND_DISK_FULL,
                                                                   [SIM_STEP_RESET] = SIM_KIND_RESET,
                                                                   [SIM_STEP_STOP] = SIM_KIND_STOP};
    assert(kind < SIM_STEP_FAULT_COUNT);
    assert(sim_fault_row(rows[kind])->users & SIM_BY_EXHAUST);
    return sim_fault_kind_name(rows[kind]);
}

bool sim_step_fault_cuts_power(enum sim_step_fault kind)
{
    return kind == SIM_STEP_POWER_OFF || kind == SIM_STEP_BLACKOUT;
}

bool sim_step_fault_kills(enum sim_step_fault kind)
{
    return kind == SIM_STEP_CRASH || sim_step_fault_cuts_power(kind);
}

/* --- printing --- */

static void print_fault(const struct sim_trial_fault *fault, char text[SIM_TRIAL_TEXT_BYTES])
{
    sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "%s", sim_step_fault_name(fault->kind));
    if (fault->keep >= SIM_KEEP_MIXTURE) {
        sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "/mix%" PRIu32, fault->keep - SIM_KEEP_MIXTURE + 1);
    } else if (fault->tear != SIM_TEAR_NONE) {
        sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "%s", tear_names[fault->tear]);
    } else if (sim_step_fault_cuts_power(fault->kind)) {
        sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "%s", keep_names[fault->keep]);
    }
    sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "@%s:", fault->machine);
    if (sim_step_fault_kills(fault->kind)) {
        sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "%s-", fault->is_before ? "before" : "after");
    }
    sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "%" PRIu32, fault->step);
}

void sim_trial_print(const struct sim_trial *trial, char text[SIM_TRIAL_TEXT_BYTES])
{
    text[0] = '\0';
    if (trial->fault_count == 0) {
        sim_text_append(text, SIM_TRIAL_TEXT_BYTES, SIM_TRIAL_NONE);
        return;
    }
    for (uint32_t level = 0; level < trial->fault_count; level++) {
        sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "%s", level > 0 ? "," : "");
        print_fault(&trial->faults[level], text);
    }
    const char *lead = ",down=";
    for (uint32_t bit = 0; bit < SIM_MEMBERS_MAX; bit++) {
        if (trial->down_members >> bit & 1) {
            sim_text_append(text, SIM_TRIAL_TEXT_BYTES, "%sm%" PRIu32, lead, bit + 1);
            lead = "+";
        }
    }
    if (trial->wipes) {
        sim_text_append(text, SIM_TRIAL_TEXT_BYTES, ",wipe");
    }
}

/* --- parsing --- */

static bool skip(const char **at, const char *word)
{
    if (strncmp(*at, word, strlen(word)) != 0) {
        return false;
    }
    *at += strlen(word);
    return true;
}

/* Returns 0 if there is no digit. */
static uint32_t read_number(const char **at)
{
    enum { DIGITS_MAX = 9 };
    uint32_t number = 0;
    for (int i = 0; i < DIGITS_MAX && **at >= '0' && **at <= '9'; i++, (*at)++) {
        number = 10 * number + (uint32_t)(**at - '0');
    }
    return number;
}

static uint32_t read_keep(const char **at)
{
    if (skip(at, "/mix")) {
        return SIM_KEEP_MIXTURE + read_number(at) - 1;
    }
    for (uint32_t keep = SIM_KEEP_NONE; keep < SIM_KEEP_MIXTURE; keep++) {
        if (skip(at, keep_names[keep])) {
            return keep;
        }
    }
    return SIM_KEEP_NONE;
}

static uint32_t read_tear(const char **at)
{
    for (uint32_t tear = SIM_TEAR_PAGE; tear < SIM_TEAR_COUNT; tear++) {
        if (skip(at, tear_names[tear])) {
            return tear;
        }
    }
    return SIM_TEAR_NONE;
}

static bool read_fault(const char **at, struct sim_trial_fault *fault)
{
    while (!skip(at, sim_step_fault_name(fault->kind))) {
        if (++fault->kind == SIM_STEP_FAULT_COUNT) {
            return false;
        }
    }
    if (sim_step_fault_cuts_power(fault->kind)) {
        fault->tear = read_tear(at);
        fault->keep = fault->tear != SIM_TEAR_NONE ? SIM_KEEP_ALL : read_keep(at);
    }
    (void)skip(at, "@");
    size_t length = strcspn(*at, ":");
    if (length == 0 || length >= sizeof fault->machine) {
        return false;
    }
    memcpy(fault->machine, *at, length);
    *at += length;
    (void)skip(at, ":");
    (void)skip(at, "after-");
    fault->is_before = skip(at, "before-");
    fault->step = read_number(at);
    return fault->step > 0;
}

static bool read_item(const char **at, struct sim_trial *trial)
{
    if (skip(at, "wipe")) {
        trial->wipes = true;
        return true;
    }
    if (!skip(at, "down=m")) {
        return trial->fault_count < SIM_TRIAL_LEVELS && read_fault(at, &trial->faults[trial->fault_count++]);
    }
    do {
        uint32_t member = read_number(at);
        if (member == 0 || member > SIM_MEMBERS_MAX) {
            return false;
        }
        trial->down_members |= UINT64_C(1) << (member - 1);
    } while (skip(at, "+m"));
    return true;
}

/* The readers above are lenient. Printing the result again rejects whatever they have let pass. */
bool sim_trial_parse(struct sim_trial *trial, const char *text)
{
    *trial = (struct sim_trial){0};
    if (strcmp(text, SIM_TRIAL_NONE) == 0) {
        return true;
    }
    const char *at = text;
    do {
        if (!read_item(&at, trial)) {
            return false;
        }
    } while (skip(&at, ","));
    char printed[SIM_TRIAL_TEXT_BYTES];
    sim_trial_print(trial, printed);
    return strcmp(printed, text) == 0;
}
