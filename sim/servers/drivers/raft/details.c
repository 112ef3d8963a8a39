/* What a sink that wants details hears of a recognised server: its messages in Raft's terms, and its members' roles and
 * logs. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/drivers/raft/state.h"

#include "sim/base/text.h"
#include "sim/servers/server/trail/label.h"
#include "sim/world/trace/details.h"

#include <inttypes.h>

enum { LABEL_FIELDS_MAX = 8 };

/* A driver that reports terms has its own roles, which also change while a member sends nothing. */
void driver_show_status(struct driver_observer *observer, uint32_t member)
{
    struct sim_world *world = observer->run->world;
    if (!sim_details_are_wanted(&world->recorder)) {
        return;
    }

    struct check_shown_status *before = &observer->members[member].shown;
    struct check_shown_status status = check_shown_status_of(driver_rules_of(observer), member);
    struct sim_event event = {.time_ns = world->now_ns, .machine = member};
    bool has_new_role =
        status.role != before->role || status.term != before->term || status.leader != before->leader;
    if (has_new_role && world->recorder.has_detailed_roles) {
        event.kind = SIM_EVENT_ROLE;
        memcpy(event.fields, (uint64_t[]){status.role, status.term, status.leader}, 3 * sizeof *event.fields);
        sim_details_record(&world->recorder, event);
    }

    /* The messages may show a member's commit index, but not where its log ends. */
    bool is_end_known = status.last_index >= 0 && status.last_index >= status.commit;
    bool has_new_log = status.last_index != before->last_index || status.commit != before->commit;
    if (has_new_log && is_end_known) {
        event.kind = SIM_EVENT_SHOWN_LOG;
        event.fields[0] = (uint64_t)status.last_index;
        event.fields[1] = (uint64_t)(status.commit > 0) * (uint64_t)status.commit;
        event.fields[2] = 0;
        sim_details_record(&world->recorder, event);
    }
    *before = status;
}

static void put_fields(const struct server_value *value, struct sim_text *text, uint32_t *count)
{
    if (*count >= LABEL_FIELDS_MAX) {
        return;
    }
    if (!server_value_is_scalar(value)) {
        for (const struct server_value *child = value->first; child; child = child->next) {
            put_fields(child, text, count);
        }
        return;
    }

    char name[SERVER_FIELD_NAME_BYTES];
    char word[2 * SIM_LABEL_BYTES];
    (void)server_printable(value->name, name, sizeof name);
    (void)server_printable(value->text, word, sizeof word);
    if (value->kind == SERVER_VALUE_NUMBER || value->kind == SERVER_VALUE_FLAG) {
        (void)snprintf(word, sizeof word, "%" PRId64, value->number);
    }

    if (word[0] != '\0' && name[0] != '\0') {
        sim_text_add(text, " %s=%s", name, word);
    } else if (word[0] != '\0') {
        sim_text_add(text, " %s", word);
    }
    ++*count;
}

/* One write may have several messages. The first with entries stands for it, since a followed value travels there. */
void driver_add_label(struct driver_observer *observer, const struct check_sighting *message,
                      const struct server_decoded *decoded)
{
    bool has_entries = message->kind == CHECK_SHOWN_APPEND && message->last.index > message->previous.index;
    if (!observer->label || observer->has_entry_label || (observer->label[0] != '\0' && !has_entries)) {
        return;
    }

    observer->has_entry_label = has_entries;
    check_sighting_text(driver_rules_of(observer), message, observer->label);

    /* A datagram is a whole message, so its own text can name it. */
    if (observer->label[0] == '\0' && decoded && decoded->body &&
        decoded->framing < SERVER_FRAMING_DATAGRAMS) {
        char words[4 * SIM_LABEL_BYTES];
        struct sim_text text = sim_text_in(words, sizeof words);
        uint32_t count = 0;
        sim_text_add(&text, "%s", decoded->route);
        if (decoded->is_reply && decoded->route[0] != '\0') {
            sim_text_add(&text, " reply");
        }
        put_fields(decoded->body, &text, &count);
        server_message_label(base_bytes_of(words), observer->label);
    }
}
