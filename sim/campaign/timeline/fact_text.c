/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/timeline/fact_text.h"

#include "sim/base/text.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

enum { WHOLE_LABEL_BYTES = 110, CUT_LABEL_BYTES = 80 };

/* "~" is the ending of a verb, "^" its or their, "$" the value, "@" the fact's text, and "&" its peer. A part after "|" is
 * added if the member has no copy left. */
static const char *const sentences[] = {
    [SIM_FACT_RECEIVED] = "receive~ @ from &",
    [SIM_FACT_UNDELIVERED] = "send~ @ to &, but that message does not arrive",
    [SIM_FACT_REPLIED] = "then send~ @ to &",
    [SIM_FACT_ACKNOWLEDGED] = "acknowledge~ $",
    [SIM_FACT_NOT_SERVED] = "answer~ the read without $, which is in ^ @",
    [SIM_FACT_WRITTEN] = "write~ $ to @",
    [SIM_FACT_SYNCED] = "sync~ $ to @",
    [SIM_FACT_WRITTEN_BACK] = "the kernel writes $ back to @",
    [SIM_FACT_SYNC_FAILED] = "a sync of @ fails to store $",
    [SIM_FACT_OVERWRITTEN] = "overwrite~ $ in @|, ^ last copy found",
    [SIM_FACT_TRUNCATED] = "truncate~ @|, ^ last copy found of $",
    [SIM_FACT_REPLACED] = "replace~ @|, ^ last copy found of $",
    [SIM_FACT_REMOVED] = "remove~ @|, ^ last copy found of $",
    [SIM_FACT_DATA_LOST] = "lose~ $ from @ in a power loss",
    [SIM_FACT_NAME_LOST] = "lose~ @, with $: the power loss undoes its unsynced name",
    [SIM_FACT_SURVIVED] = "keep~ $ in @ through the power loss",
    [SIM_FACT_MISSING] = "$ is no longer found in @",
};

static void add_value(struct sim_text *text, const struct campaign_clause *clause)
{
    if (clause->is_continued) {
        sim_text_add(text, "it");
    } else {
        sim_text_add(text, "\"%s\"", clause->write->value);
    }
}

static void add_message(struct sim_text *text, const struct campaign_clause *clause)
{
    const char *label = clause->fact->text;
    if (label[0] == '\0') {
        add_value(text, clause);
        return;
    }

    char shown[SIM_LABEL_BYTES] = "";
    if (strlen(label) > WHOLE_LABEL_BYTES && clause->write->is_searchable) {
        size_t size = CUT_LABEL_BYTES;
        while (label[size] & 0x80) {
            size--;
        }
        sim_text_append(shown, sizeof shown, "%.*s…", (int)size, label);
        label = shown;
    }
    bool has_value = clause->fact->kind != SIM_FACT_REPLIED && clause->write->is_searchable;
    if (has_value && !strstr(label, clause->write->value)) {
        add_value(text, clause);
        sim_text_add(text, " in ");
    }
    sim_text_add(text, "%s", label);
}

static void add_states(struct sim_text *text, const struct campaign_clause *clause)
{
    static const char *const words[] = {[SIM_COPY_NONE] = "no copy found on",
                                        [SIM_COPY_UNSYNCED] = "written but not synced on",
                                        [SIM_COPY_NAME_UNSYNCED] = "synced, but not its file's name, on",
                                        [SIM_COPY_SYNCED] = "synced on"};
    const uint8_t *states = clause->write->acknowledged_states;
    uint32_t group_count = 0;
    for (int state = SIM_COPY_SYNCED; state >= SIM_COPY_NONE; state--) {
        if (state == SIM_COPY_NONE && group_count == 0) {
            sim_text_add(text, ": no plain copy found on a disk");
            return;
        }

        uint32_t count = 0;
        for (uint32_t member = 1; member <= clause->write->acknowledged_member_count; member++) {
            if (states[member] != state) {
                continue;
            }
            if (count++ == 0) {
                sim_text_add(text, "%c %s", group_count++ == 0 ? ':' : ';', words[state]);
            }
            sim_text_add(text, " m%" PRIu32, member);
        }
    }
}

void campaign_clause_append(char text[CAMPAIGN_FACT_BYTES], struct campaign_clause clause)
{
    const struct sim_fact *fact = clause.fact;
    struct sim_text out = sim_text_in(text + strlen(text), CAMPAIGN_FACT_BYTES - strlen(text));
    assert(fact->kind < sizeof sentences / sizeof sentences[0]);

    for (const char *at = sentences[fact->kind]; *at != '\0'; at++) {
        if (*at == '~') {
            sim_text_add(&out, "%s", clause.is_plural ? "" : "s");
        } else if (*at == '^') {
            sim_text_add(&out, "%s", clause.is_plural ? "their" : "its");
        } else if (*at == '$') {
            add_value(&out, &clause);
        } else if (*at == '@' && fact->kind <= SIM_FACT_REPLIED) {
            add_message(&out, &clause);
        } else if (*at == '@') {
            sim_text_add(&out, "%s", fact->text);
        } else if (*at == '&' && clause.twin) {
            sim_text_add(&out, "m%" PRIu32 " and m%" PRIu32, clause.twin->peer, fact->peer);
        } else if (*at == '&') {
            sim_text_add(&out, "m%" PRIu32, fact->peer);
        } else if (*at == '|' && fact->state != SIM_COPY_NONE) {
            sim_text_add(&out, ", which leaves only an unsynced copy found of \"%s\"", clause.write->value);
            break;
        } else if (*at != '|') {
            sim_text_add(&out, "%c", *at);
        }
    }

    if (fact->kind == SIM_FACT_ACKNOWLEDGED) {
        add_states(&out, &clause);
    }
}
