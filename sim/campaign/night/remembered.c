/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/night/remembered.h"

#include "sim/base/affixes.h"
#include "sim/campaign/exhaust/plan.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/short_layout.h"
#include "sim/campaign/text.h"

#include <assert.h>
#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MEMORY_FORMAT "faultline memory 1"

enum { FIELD_SEEDS, FIELD_TRIAL, FIELD_FILE, FIELD_NAME, FIELD_COUNT };
enum { SAMPLE_SEEDS_MAX = 10000000 }; /* Each seed becomes a task in memory. */

/* --- the list --- */

void campaign_remembered_add(struct campaign_remembered_list *list, struct campaign_remembered entry)
{
    assert(entry.seeds.first <= entry.seeds.last);
    assert(entry.seeds.is_sample || entry.seeds.first == entry.seeds.last);
    entry.file = sim_copy_text(entry.file);
    entry.name = sim_copy_text(entry.name);
    if (entry.trial) {
        entry.trial = sim_copy_text(entry.trial);
    }

    list->items = campaign_grow(list->items, list->count, sizeof entry);
    list->items[list->count++] = entry;
}

static void release_entry(const struct campaign_remembered *entry)
{
    free((void *)(uintptr_t)entry->file);
    free((void *)(uintptr_t)entry->name);
    free((void *)(uintptr_t)entry->trial);
}

static int compare_entries(const void *a, const void *b)
{
    const struct campaign_remembered *left = a;
    const struct campaign_remembered *right = b;
    const int orders[] = {strcmp(left->file, right->file),
                          strcmp(left->name, right->name),
                          (left->seeds.first > right->seeds.first) - (left->seeds.first < right->seeds.first),
                          (left->seeds.last > right->seeds.last) - (left->seeds.last < right->seeds.last),
                          left->seeds.is_sample - right->seeds.is_sample,
                          strcmp(left->trial ? left->trial : "", right->trial ? right->trial : "")};
    for (size_t slot = 0; slot < sizeof orders / sizeof orders[0]; slot++) {
        if (orders[slot] != 0) {
            return orders[slot];
        }
    }
    return 0;
}

void campaign_remembered_sort(struct campaign_remembered_list *list)
{
    if (list->count == 0) {
        return;
    }

    qsort(list->items, list->count, sizeof list->items[0], compare_entries);
    size_t kept_count = 1;
    for (size_t slot = 1; slot < list->count; slot++) {
        if (compare_entries(&list->items[kept_count - 1], &list->items[slot]) == 0) {
            release_entry(&list->items[slot]);
        } else {
            list->items[kept_count++] = list->items[slot];
        }
    }
    list->count = kept_count;
}

bool campaign_remembered_has(const struct campaign_remembered_list *list,
                             const struct campaign_remembered *entry)
{
    return list->count > 0 && bsearch(entry, list->items, list->count, sizeof *entry, compare_entries);
}

void campaign_remembered_release(struct campaign_remembered_list *list)
{
    for (size_t slot = 0; slot < list->count; slot++) {
        release_entry(&list->items[slot]);
    }
    free(list->items);
    *list = (struct campaign_remembered_list){0};
}

/* --- reading --- */

static void unescape(char *text)
{
    char *out = text;
    while (*text != '\0') {
        if (text[0] == '%' && isxdigit((unsigned char)text[1]) && isxdigit((unsigned char)text[2])) {
            *out++ = (char)strtoul((char[]){text[1], text[2], '\0'}, NULL, 16);
            text += 3;
        } else {
            *out++ = *text++;
        }
    }
    *out = '\0';
}

static bool read_span(const char *text, struct campaign_span *out)
{
    out->is_sample = strstr(text, "..") != NULL;
    if (out->is_sample) {
        return campaign_text_seeds(text, &out->first, &out->last) &&
               out->last - out->first < SAMPLE_SEEDS_MAX;
    }

    bool is_seed = campaign_text_u64(text, &out->first);
    out->last = out->first;
    return is_seed;
}

static bool read_entry(struct campaign_remembered_list *list, char *line)
{
    char *fields[FIELD_COUNT] = {line};
    for (size_t slot = 1; slot < FIELD_COUNT; slot++) {
        char *tab = strchr(fields[slot - 1], '\t');
        if (!tab) {
            return false;
        }
        *tab = '\0';
        fields[slot] = tab + 1;
    }

    struct campaign_remembered entry = {.file = fields[FIELD_FILE], .name = fields[FIELD_NAME]};
    for (size_t slot = FIELD_TRIAL; slot < FIELD_COUNT; slot++) {
        unescape(fields[slot]);
    }
    if (strcmp(fields[FIELD_TRIAL], "-") != 0) {
        entry.trial = fields[FIELD_TRIAL];
    }

    struct sim_trial trial;
    if (!read_span(fields[FIELD_SEEDS], &entry.seeds) ||
        (entry.trial && !sim_trial_parse(&trial, entry.trial))) {
        return false;
    }
    campaign_remembered_add(list, entry);
    return true;
}

bool campaign_remembered_read(struct campaign_remembered_list *list, const char *path,
                              char error[SCRIPT_TEXT_MAX])
{
    FILE *in = fopen(path, "rb");
    if (!in) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%.500s: %s", path, strerror(errno));
        return false;
    }

    char *line = NULL;
    size_t capacity = 0;
    size_t number = 0;
    bool is_good = true;
    while (is_good && getline(&line, &capacity, in) >= 0) {
        line[strcspn(line, "\r\n")] = '\0';
        if (++number == 1) {
            is_good = strcmp(line, MEMORY_FORMAT) == 0;
        } else if (line[0] != '\0') {
            is_good = read_entry(list, line);
        }
    }

    if (ferror(in)) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%.500s: %s", path, strerror(errno));
        is_good = false;
    } else if (!is_good && number == 1) {
        (void)snprintf(error, SCRIPT_TEXT_MAX,
                       "%.500s:1: found another kind of file, expected the line \"" MEMORY_FORMAT "\"", path);
    } else if (!is_good) {
        (void)
            snprintf(error, SCRIPT_TEXT_MAX,
                     "%.500s:%zu: found a damaged line, expected seeds, a trial or -, a file and a scenario "
                     "between tabs",
                     path, number);
    }
    free(line);
    (void)fclose(in);
    return is_good;
}

/* --- writing --- */

static void write_field(FILE *out, const char *text)
{
    fputc('\t', out);
    for (const unsigned char *at = (const unsigned char *)text; *at != '\0'; at++) {
        if (*at < ' ' || *at == 0x7f || *at == '%') {
            fprintf(out, "%%%02X", (unsigned)*at);
        } else {
            fputc(*at, out);
        }
    }
}

static void write_entry(FILE *out, const struct campaign_remembered *entry)
{
    fprintf(out, "%" PRIu64, entry->seeds.first);
    if (entry->seeds.is_sample) {
        fprintf(out, "..%" PRIu64, entry->seeds.last);
    }
    write_field(out, entry->trial ? entry->trial : "-");
    write_field(out, entry->file);
    write_field(out, entry->name);
    fputc('\n', out);
}

bool campaign_remembered_write(const struct campaign_remembered_list *list, const char *path)
{
    char beside[PATH_MAX + 32];
    (void)snprintf(beside, sizeof beside, "%s.%ld.new", path, (long)getpid());
    FILE *out = fopen(beside, "wb");
    if (!out) {
        return false;
    }

    fputs(MEMORY_FORMAT "\n", out);
    for (size_t slot = 0; slot < list->count; slot++) {
        write_entry(out, &list->items[slot]);
    }
    bool is_written = fflush(out) == 0 && !ferror(out) && fsync(fileno(out)) == 0;
    is_written = fclose(out) == 0 && is_written && rename(beside, path) == 0;

    if (!is_written) {
        int cause = errno;
        (void)remove(beside);
        errno = cause;
    }
    return is_written;
}

/* --- entries and scenarios --- */

bool campaign_remembered_shares_file(const struct campaign_remembered *entry,
                                     const struct script_scenario *scenario)
{
    return strcmp(campaign_short_path(entry->file), campaign_short_path(scenario->file)) == 0;
}

size_t campaign_remembered_find(const struct campaign_remembered *entry,
                                const struct script_scenario *const *scenarios, size_t count)
{
    size_t namesake = count;
    size_t namesake_count = 0;
    for (size_t slot = 0; slot < count; slot++) {
        if (strcmp(scenarios[slot]->name, entry->name) != 0) {
            continue;
        }
        if (campaign_remembered_shares_file(entry, scenarios[slot])) {
            return slot;
        }
        namesake = slot;
        namesake_count++;
    }
    return namesake_count == 1 ? namesake : count;
}

bool campaign_remembered_has_heir(const struct campaign_remembered *entry,
                                  const struct script_scenario *scenario)
{
    /* `fuzz` adds a sample of trials only to some campaigns, so its absence proves nothing. */
    if (sim_ends_with(entry->name, CAMPAIGN_SAMPLE_SUFFIX) || (scenario->exhaust && !entry->trial)) {
        return false;
    }
    return campaign_remembered_shares_file(entry, scenario) ||
           (access(entry->file, F_OK) != 0 && errno == ENOENT);
}

bool campaign_trials_begin_alike(const char *one, const char *other, uint32_t count)
{
    const char *const texts[] = {one, other};
    char beginnings[2][SIM_TRIAL_TEXT_BYTES];
    for (size_t slot = 0; slot < 2; slot++) {
        struct sim_trial trial;
        if (!sim_trial_parse(&trial, texts[slot])) {
            return false;
        }

        trial.down_members = 0;
        trial.wipes = false;
        if (trial.fault_count > count) {
            trial.fault_count = count;
        }
        sim_trial_print(&trial, beginnings[slot]);
    }
    return strcmp(beginnings[0], beginnings[1]) == 0;
}

bool campaign_remembered_runs(const struct campaign_remembered *entry, const struct script_scenario *scenario,
                              struct campaign_span *out)
{
    const struct exhaust_plan *plan = scenario->exhaust;
    if (!plan) {
        *out = entry->seeds;
        return entry->trial == NULL;
    }

    uint64_t run = 0;
    for (uint32_t slot = 0; slot < plan->trial_count && !entry->seeds.is_sample; slot++) {
        const struct exhaust_trial *trial = &plan->trials[slot];
        if (plan->listings[trial->listing].seed != entry->seeds.first) {
            continue;
        }
        if (trial->level == 0 ||
            (entry->trial && campaign_trials_begin_alike(trial->text, entry->trial, SIM_TRIAL_LEVELS))) {
            run = slot + 1; /* The run without a fault precedes the trials of its seed. */
        }
    }
    *out = (struct campaign_span){.first = run, .last = run};
    return run > 0;
}
