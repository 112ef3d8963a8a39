/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/service_names.h"

#include "sim/base/memory.h"
#include "sim/campaign/text_stream.h"
#include "sim/world/options.h"
#include "sim/world/programs/services.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_BYTES = 64, LABEL_MAX = CAMPAIGN_NAME_MAX - 1 };

static const char word_bytes[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";

struct campaign_service_names {
    char by_number[SIM_APPS_MAX + 1][NAME_BYTES]; /* "" for other applications. */
};

void campaign_service_names_learn(struct campaign_service_names **names, const struct sim_event *event)
{
    const size_t lead = strlen(SIM_SERVICE_NOTE);
    if (event->kind != SIM_EVENT_NOTE || !sim_is_app_number(event->machine) || event->text.size <= lead ||
        sim_client_number(event->machine) > SIM_APPS_MAX ||
        memcmp(event->text.data, SIM_SERVICE_NOTE, lead) != 0) {
        return;
    }
    *names = *names ? *names : sim_allocate(sizeof **names);
    char *name = (*names)->by_number[sim_client_number(event->machine)];
    if (name[0] == '\0') {
        (void)snprintf(name, NAME_BYTES, "%.*s", (int)(event->text.size - lead),
                       (const char *)event->text.data + lead);
    }
}

/* NULL unless the word is a service's, such as "a2". */
static const char *name_of(const struct campaign_service_names *names, const char *word, size_t size)
{
    bool is_app = size > 1 && word[0] == 'a' && strspn(word + 1, "0123456789") == size - 1;
    unsigned long number = is_app ? strtoul(word + 1, NULL, 10) : 0;
    return number <= SIM_APPS_MAX && names->by_number[number][0] != '\0' ? names->by_number[number] : NULL;
}

static char *rename_words(const struct campaign_service_names *names, const char *text)
{
    struct campaign_text_stream stream;
    FILE *out = campaign_text_open(&stream);
    while (*text != '\0') {
        size_t size = strspn(text, word_bytes);
        const char *name = name_of(names, text, size);
        size += size == 0;
        (void)fprintf(out, "%.*s", name ? NAME_BYTES : (int)size, name ? name : text);
        text += size;
    }
    return campaign_text_close(&stream);
}

static unsigned count_machines(const char *column)
{
    unsigned count = 0;
    for (const char *word = column; *word != '\0'; word += strcspn(word, " "), word += *word == ' ') {
        count += *word == '+' ? (unsigned)strtoul(word + 1, NULL, 10) : 1;
    }
    return count;
}

void campaign_service_names_label(const struct campaign_service_names *names, char column[CAMPAIGN_NAME_MAX])
{
    if (!names) {
        return;
    }
    char *whole = rename_words(names, column);
    char rest[8] = "";
    size_t size = strlen(whole);
    if (size > LABEL_MAX && count_machines(column) > 1) {
        (void)snprintf(rest, sizeof rest, " +%u", (count_machines(column) - 1) % 1000);
        size = strcspn(whole, " ");
    }
    size_t room = LABEL_MAX - strlen(rest);
    size_t skipped = size > room ? size - room + 1 : 0;
    size_t used = skipped > 0;
    column[0] = '~';
    memcpy(column + used, whole + skipped, size - skipped);
    memcpy(column + used + size - skipped, rest, strlen(rest) + 1);
    free(whole);
}

char *campaign_service_names_rewrite(const struct campaign_service_names *names, char *take_text)
{
    if (!names || strncmp(take_text, "note: ", strlen("note: ")) == 0) {
        return take_text;
    }
    char *renamed = rename_words(names, take_text);
    free(take_text);
    return renamed;
}
