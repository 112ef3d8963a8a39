/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/client_names.h"

#include "sim/base/affixes.h"
#include "sim/campaign/names.h"
#include "sim/campaign/text_stream.h"

#include <stdlib.h>
#include <string.h>

static const char word_bytes[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_";

/* Returns NULL unless the word is the number of a client that has another name. */
static const struct script_client_name *find_name(const struct script_client_names *names, const char *word,
                                                  size_t size)
{
    for (uint32_t slot = 0; names && slot < names->count; slot++) {
        const struct script_client_name *name = &names->items[slot];
        char own[CAMPAIGN_NAME_MAX];
        campaign_names_machine(name->machine, own);
        if (strlen(own) == size && strncmp(own, word, size) == 0) {
            return strcmp(own, name->text) != 0 || name->is_variable ? name : NULL;
        }
    }
    return NULL;
}

static void phrase_of(const char *name, char out[DIAGNOSIS_NAME_BYTES])
{
    const char *lead = "client ";
    if (strchr(name, '#') || (sim_starts_with(name, "client") && strchr(name, '['))) {
        lead = "";
    } else if (sim_starts_with(name, "client") || strcmp(name, "operator") == 0) {
        lead = "the ";
    }
    (void)snprintf(out, DIAGNOSIS_NAME_BYTES, "%s%s", lead, name);
}

void campaign_client_phrase(const struct script_client_names *names, uint32_t machine,
                            char out[DIAGNOSIS_NAME_BYTES])
{
    char own[CAMPAIGN_NAME_MAX];
    campaign_names_machine(machine, own);
    const struct script_client_name *name = find_name(names, own, strlen(own));
    if (name) {
        phrase_of(name->text, out);
    } else {
        (void)snprintf(out, DIAGNOSIS_NAME_BYTES, "%s", own);
    }
}

/* Returns the name that the rows give to the client with this number, or NULL. */
static const char *find_row_name(const struct campaign_failure *failure, const char *digits, size_t size)
{
    for (size_t slot = 0; slot < failure->event_count; slot++) {
        const struct campaign_event *row = &failure->events[slot];
        bool is_its_own = row->member[0] == 'c' && strlen(row->member + 1) == size &&
                          strncmp(row->member + 1, digits, size) == 0;
        if (is_its_own && row->name[0] != '\0') {
            return row->name;
        }
    }
    return NULL;
}

/* The length of the quoted string, the word or the other byte with which the text begins. */
static size_t token_size(const char *text)
{
    if (text[0] != '"') {
        size_t size = strspn(text, word_bytes);
        return size + (size == 0);
    }

    size_t size = 1;
    while (text[size] != '\0' && text[size] != '"') {
        size += text[size] == '\\' && text[size + 1] != '\0' ? 2 : 1;
    }
    return size + (text[size] == '"');
}

char *campaign_client_names_in_finding(const struct campaign_failure *failure, const char *words)
{
    bool is_of_checker = failure->kind != CAMPAIGN_WRONG && failure->judge != CHECK_EXPECT;
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    for (const char *at = words; *at != '\0';) {
        const char *digits = is_of_checker ? sim_after_prefix(at, "client ") : NULL;
        const char *name = digits ? find_row_name(failure, digits, strspn(digits, word_bytes)) : NULL;
        if (name) {
            char phrase[DIAGNOSIS_NAME_BYTES];
            phrase_of(name, phrase);
            fputs(phrase, out);
            at = digits + strspn(digits, word_bytes);
        } else {
            at += fwrite(at, 1, token_size(at), out);
        }
    }
    return campaign_text_close(&text);
}

char *campaign_client_names_rewrite(const struct script_client_names *names, char *take_text)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    for (const char *at = take_text; *at != '\0';) {
        size_t size = strspn(at, word_bytes);
        const struct script_client_name *name = find_name(names, at, size);
        size += size == 0;
        if (name) {
            char phrase[DIAGNOSIS_NAME_BYTES];
            campaign_client_phrase(names, name->machine, phrase);
            fputs(phrase, out);
        } else {
            fprintf(out, "%.*s", (int)size, at);
        }
        at += size;
    }

    free(take_text);
    return campaign_text_close(&text);
}

char *campaign_client_names_list(const struct script_client_names *names, const char *list,
                                 bool drops_variables)
{
    struct campaign_text_stream text;
    FILE *out = campaign_text_open(&text);
    const char *gap = list;
    size_t gap_size = 0;
    bool is_first = true;
    for (const char *at = list; *at != '\0'; at = gap + gap_size) {
        size_t size = strcspn(at, ", ");
        const struct script_client_name *name = find_name(names, at, size);
        if (!name || !name->is_variable || !drops_variables) {
            fprintf(out, "%.*s", is_first ? 0 : (int)gap_size, gap);
            fprintf(out, "%.*s", name ? SCRIPT_CLIENT_NAME_BYTES : (int)size, name ? name->text : at);
            is_first = false;
        }
        gap = at + size;
        gap_size = strspn(gap, ", ");
    }
    return campaign_text_close(&text);
}

void campaign_client_names_label(const struct script_client_names *names, struct campaign_event *row)
{
    char *list = campaign_client_names_list(names, row->member, false);
    if (strcmp(list, row->member) != 0 && strlen(list) < sizeof row->name) {
        memcpy(row->name, list, strlen(list) + 1);
    }
    free(list);
}
