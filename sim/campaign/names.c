/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/names.h"

#include "sim/campaign/memory.h"
#include "sim/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void campaign_names_release(struct campaign_names *names)
{
    free(names->ids);
    *names = (struct campaign_names){0};
}

static uint32_t number_of(void *context, uint64_t id)
{
    const struct campaign_names *names = context;
    for (size_t i = names->id_count; i > 0; i--) {
        if (names->ids[i - 1].id == id) {
            return names->ids[i - 1].machine;
        }
    }
    return 0;
}

uint32_t campaign_names_member(const struct campaign_names *names, uint64_t id)
{
    struct campaign_names copy = *names;
    return id != 0 ? number_of(&copy, id) : 0;
}

static void learn_id(struct campaign_names *names, uint64_t id, uint32_t machine)
{
    if (number_of(names, id) == machine) {
        return;
    }
    names->ids = campaign_grow(names->ids, names->id_count, sizeof names->ids[0]);
    names->ids[names->id_count++] = (struct campaign_known_id){.id = id, .machine = machine};
}

void campaign_names_learn(struct campaign_names *names, const struct sim_event *event)
{
    if (event->kind == SIM_EVENT_IDENTITY) {
        learn_id(names, event->fields[1], event->machine);
    }
}

void campaign_names_machine(uint32_t machine, char out[CAMPAIGN_NAME_MAX])
{
    if (machine == 0) {
        (void)snprintf(out, CAMPAIGN_NAME_MAX, "world");
    } else {
        (void)snprintf(out, CAMPAIGN_NAME_MAX, "%c%u", sim_machine_letter(machine),
                       sim_client_number(machine));
    }
}

void campaign_names_text(const struct campaign_names *names, const struct sim_recorder *recorder,
                         const struct sim_event *event, char *out, size_t size)
{
    struct sim_recorder own = recorder ? *recorder : (struct sim_recorder){0};
    struct campaign_names copy = *names;
    own.number_of = number_of;
    own.number_context = &copy;
    (void)sim_event_print(&own, event, out, size);
}

static char *whole_note(struct base_bytes note)
{
    static const char lead[] = "note: ";
    size_t size = sizeof lead + strlen("\\x00") * note.size;
    char *text = memcpy(sim_allocate(size), lead, sizeof lead);
    size_t used = strlen(text);
    note.size -= note.data[note.size - 1] == '\n';
    for (size_t start = 0, end = 0; start < note.size; start = ++end) {
        while (end < note.size && note.data[end] != '\n' && note.data[end] != '\t') {
            end++;
        }
        used += check_utf8_print(text + used, size - used, note.data + start, end - start);
        if (end < note.size) {
            text[used++] = (char)note.data[end];
        }
    }
    return sim_resize(text, used + 1);
}

char *campaign_names_whole_text(const struct campaign_names *names, const struct sim_recorder *recorder,
                                const struct sim_event *event, size_t size)
{
    if (event->kind == SIM_EVENT_NOTE && event->text.size > 0) {
        return whole_note(event->text);
    }
    char *text = sim_resize(NULL, size);
    campaign_names_text(names, recorder, event, text, size);
    return sim_resize(text, strlen(text) + 1);
}

void campaign_names_print(const char *text, int indent, FILE *out)
{
    for (const char *end; (end = strchr(text, '\n')); text = end + 1) {
        fprintf(out, "%.*s\n%*s", (int)(end - text), text, indent, "");
    }
    fprintf(out, "%s\n", text);
}

uint64_t campaign_machine_number(char letter, uint64_t number)
{
    if (letter == 'a') {
        return SIM_MACHINES_MAX + number;
    }
    return letter == 'c' ? SIM_MEMBERS_MAX + number : number;
}
