/* Entries, times and messages in words. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

#include "sim/base/text.h"

#include <stdio.h>

int64_t shown_index(const struct check_rules *rules, raft_index index)
{
    return (int64_t)(index - (raft_index)rules->shown->options.index_shift);
}

struct shown_words shown_entry(const struct check_rules *rules, struct rules_place entry)
{
    struct shown_words words = {"no entry"};
    if (entry.index > 0) {
        (void)snprintf(words.text, sizeof words.text, "entry %" PRId64 " of term %" PRIu64,
                       shown_index(rules, entry.index), entry.term);
    }
    return words;
}

struct shown_words shown_time(uint64_t time_ns)
{
    struct shown_words words;
    (void)snprintf(words.text, sizeof words.text, "%" PRIu64 ".%03" PRIu64 " s", time_ns / 1000000000,
                   time_ns / 1000000 % 1000);
    return words;
}

static void put_append(const struct check_rules *rules, const struct check_sighting *append,
                       struct sim_text *text)
{
    sim_text_add(text, "AppendEntries(term %" PRIu64, append->term);
    if (append->previous.index > 0) {
        sim_text_add(text, ", after %s", shown_entry(rules, append->previous).text);
    }

    if (append->last.index > append->previous.index + 1) {
        sim_text_add(text, ": entries up to %" PRId64 " of term %" PRIu64,
                     shown_index(rules, append->last.index), append->last.term);
    } else if (shown_has_entries(append)) {
        sim_text_add(text, ": %s", shown_entry(rules, append->last).text);
    } else {
        sim_text_add(text, ": no entry");
    }

    if (append->commit > 0) {
        sim_text_add(text, ", commit %" PRId64, shown_index(rules, append->commit));
    }
    sim_text_add(text, ")");
}

static void put_reply(const struct check_rules *rules, const struct check_sighting *reply, const char *name,
                      struct sim_text *text)
{
    bool is_of_append = reply->kind == CHECK_SHOWN_APPEND_REPLY;
    sim_text_add(text, "%sReply(", name);
    if (reply->term != 0) {
        sim_text_add(text, "term %" PRIu64 ", ", reply->term);
    }

    if (reply->outcome == CHECK_SHOWN_UNCERTAIN) {
        sim_text_add(text, "meaning unclear)");
    } else if (reply->outcome == CHECK_SHOWN_REFUSED && is_of_append) {
        sim_text_add(text, "rejected)");
    } else if (reply->outcome == CHECK_SHOWN_REFUSED) {
        sim_text_add(text, "refused)");
    } else if (!is_of_append) {
        sim_text_add(text, "granted)");
    } else if (reply->last.index > 0) {
        sim_text_add(text, "accepted up to %" PRId64 ")", shown_index(rules, reply->last.index));
    } else {
        sim_text_add(text, "accepted)");
    }
}

void check_sighting_text(const struct check_rules *rules, const struct check_sighting *message,
                         char out[CHECK_SIGHTING_TEXT_BYTES])
{
    static const char *const names[] = {
        [CHECK_SHOWN_SNAPSHOT] = "InstallSnapshot", [CHECK_SHOWN_PRE_VOTE] = "PreVote",
        [CHECK_SHOWN_VOTE] = "RequestVote",         [CHECK_SHOWN_PRE_VOTE_REPLY] = "PreVote",
        [CHECK_SHOWN_VOTE_REPLY] = "RequestVote",   [CHECK_SHOWN_APPEND_REPLY] = "AppendEntries"};
    struct sim_text text = sim_text_in(out, CHECK_SIGHTING_TEXT_BYTES);
    if (message->kind == CHECK_SHOWN_APPEND) {
        put_append(rules, message, &text);
    } else if (message->kind >= CHECK_SHOWN_PRE_VOTE_REPLY) {
        put_reply(rules, message, names[message->kind], &text);
    } else if (message->kind >= CHECK_SHOWN_SNAPSHOT) {
        sim_text_add(&text, "%s(term %" PRIu64 ", ends with %s)", names[message->kind], message->term,
                     shown_entry(rules, message->last).text);
    }
}
