/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/subject.h"

#include "core/raft/types.h"
#include "sim/world/options.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void add(struct campaign_numbers *numbers, uint64_t number)
{
    if (numbers->count < CAMPAIGN_SUBJECTS_MAX && !campaign_subject_has(numbers, number)) {
        numbers->items[numbers->count++] = number;
    }
}

bool campaign_subject_has(const struct campaign_numbers *numbers, uint64_t number)
{
    for (uint32_t i = 0; i < numbers->count; i++) {
        if (numbers->items[i] == number) {
            return true;
        }
    }
    return false;
}

void campaign_subject_add_machine(struct campaign_subject *subject, uint64_t number)
{
    if (number != 0) {
        add(&subject->machines, number);
    }
}

static bool is_word_byte(char byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') || (byte >= '0' && byte <= '9') ||
           byte == '_';
}

/* Starts after an opening quote, and returns the rest of the text. */
static const char *read_key(struct campaign_subject *subject, const char *at)
{
    const char *end = strchr(at, '"');
    size_t size = end ? (size_t)(end - at) : 0;
    if (!end) {
        return at;
    }
    if (size > 0 && size < CAMPAIGN_SUBJECT_TEXT && subject->key_count < CAMPAIGN_SUBJECTS_MAX) {
        char *key = subject->keys[subject->key_count++];
        memcpy(key, at, size);
        key[size] = '\0';
    }
    return end + 1;
}

/* Parses the number in "lease 8b7e…", "entry 12" or "client 2". */
static void read_number(struct campaign_subject *subject, const char *word, size_t size, const char *at)
{
    const struct {
        const char *word;
        struct campaign_numbers *numbers;
        int base;
    } kinds[] = {{"lease", &subject->leases, 16},  {"entry", &subject->entries, 10},
                 {"index", &subject->entries, 10}, {"revision", &subject->revisions, 10},
                 {"term", &subject->terms, 10},    {"member", &subject->machines, 10}};
    if (size == 6 && strncmp(word, "client", size) == 0) {
        add(&subject->machines, SIM_MEMBERS_MAX + strtoull(at, NULL, 10));
        return;
    }
    /* "a change at 15", "committed up to 15", but not "at 15.2 s". */
    if (size == 2 && (strncmp(word, "at", size) == 0 || strncmp(word, "to", size) == 0)) {
        char *end = NULL;
        uint64_t index = strtoull(at, &end, 10);
        if (end != at && *end != '.' && strncmp(end, " s", 2) != 0 && !is_word_byte(*end)) {
            add(&subject->entries, index);
        }
        return;
    }
    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        if (strlen(kinds[i].word) == size && strncmp(word, kinds[i].word, size) == 0) {
            char *end = NULL;
            uint64_t number = strtoull(at, &end, kinds[i].base);
            if (end != at && !is_word_byte(*end)) {
                add(kinds[i].numbers, number);
            }
        }
    }
}

void campaign_subject_read(struct campaign_subject *subject, const char *sentence)
{
    for (const char *at = sentence; *at != '\0';) {
        const char *word = at;
        while (is_word_byte(*at)) {
            at++;
        }
        size_t size = (size_t)(at - word);
        if (size == 0) {
            at = *at == '"' ? read_key(subject, at + 1) : at + 1;
        } else if ((word[0] == 'm' || word[0] == 'c' || word[0] == 'a') && size > 1 && size < 8 &&
                   strspn(word + 1, "0123456789") >= size - 1) {
            uint64_t before = word[0] == 'c' ? SIM_MEMBERS_MAX : word[0] == 'a' ? SIM_MACHINES_MAX : 0;
            add(&subject->machines, before + strtoull(word + 1, NULL, 10));
        } else if (*at == ' ' && is_word_byte(at[1])) {
            read_number(subject, word, size, at + 1);
        }
    }
}

bool campaign_subject_is_asked(const struct campaign_subject *subject, const struct wire_request *request)
{
    if (campaign_subject_has(&subject->leases, (uint64_t)request->lease) ||
        campaign_subject_has(&subject->leases, (uint64_t)request->op.lease)) {
        return request->lease != 0 || request->op.lease != 0;
    }
    for (uint32_t i = 0; i < subject->key_count; i++) {
        if (base_bytes_equal(request->op.key, base_bytes_of(subject->keys[i]))) {
            return true;
        }
    }
    return false;
}

bool campaign_subject_is_said(const struct campaign_subject *subject, const char *words)
{
    char name[CAMPAIGN_SUBJECT_TEXT + 8];
    for (uint32_t i = 0; i < subject->key_count; i++) {
        (void)snprintf(name, sizeof name, "\"%s", subject->keys[i]);
        const char *at = strstr(words, name);
        /* The keys of a lock's waiters have its name as a prefix. */
        if (at && (at[strlen(name)] == '"' || at[strlen(name)] == '/')) {
            return true;
        }
    }
    for (uint32_t i = 0; i < subject->leases.count; i++) {
        (void)snprintf(name, sizeof name, "lease %" PRIx64, subject->leases.items[i]);
        if (strstr(words, name)) {
            return true;
        }
    }
    return false;
}

bool campaign_subject_is_of(const struct campaign_subject *subject, const struct sim_event *event)
{
    const uint64_t *fields = event->fields;
    if (event->kind == SIM_EVENT_RENEW || event->kind == SIM_EVENT_EXPIRE ||
        event->kind == SIM_EVENT_REVOCATION) {
        return campaign_subject_has(&subject->leases, fields[0]);
    }
    if (event->kind == SIM_EVENT_APPEND || event->kind == SIM_EVENT_TRUNCATE ||
        event->kind == SIM_EVENT_COMMIT || event->kind == SIM_EVENT_SNAPSHOT) {
        return campaign_subject_has(&subject->entries, fields[0]);
    }
    if (event->kind == SIM_EVENT_APPLY) {
        return campaign_subject_has(&subject->entries, fields[0]) ||
               campaign_subject_has(&subject->revisions, fields[3]);
    }
    if (event->kind == SIM_EVENT_ROLE) {
        return fields[0] != RAFT_FOLLOWER && campaign_subject_has(&subject->terms, fields[1]);
    }
    if (event->kind == SIM_EVENT_VOTE) {
        return campaign_subject_has(&subject->terms, fields[0]) && fields[1] != 0;
    }
    return false;
}
