/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/liveness/pending_requests.h"

#include "core/base/hash.h"
#include "sim/check/state.h"

#include <stdlib.h>

void check_questions_release(struct check_questions *questions)
{
    check_table_release(&questions->table);
    free(questions->list);
    *questions = (struct check_questions){0};
}

void check_questions_reset(struct check_questions *questions)
{
    check_table_reset(&questions->table);
    questions->count = 0;
}

static uint64_t key_of(uint32_t member, uint32_t client, uint64_t id)
{
    return base_hash_u64(base_hash_u64(0, (uint64_t)member << 32 | client), id);
}

void check_questions_take(struct check_questions *questions, const struct check_question *question)
{
    uint32_t slot = (uint32_t)(question - questions->list);
    check_table_remove(&questions->table, question->key);
    uint32_t last = --questions->count;
    if (slot != last) {
        check_table_remove(&questions->table, questions->list[last].key);
        questions->list[slot] = questions->list[last];
        check_table_add(&questions->table, questions->list[slot].key, slot);
    }
}

const struct check_question *check_questions_find(const struct check_questions *questions, uint32_t member,
                                                  uint32_t client, uint64_t id)
{
    uint32_t slot = questions->count == 0 ? CHECK_TABLE_NONE
                                          : check_table_find(&questions->table, key_of(member, client, id));
    return slot == CHECK_TABLE_NONE ? NULL : &questions->list[slot];
}

void check_questions_add(struct check_questions *questions, const struct check_question *asked)
{
    const struct check_question *before =
        check_questions_find(questions, asked->member, asked->client, asked->id);
    if (before) {
        check_questions_take(questions, before);
    }
    questions->list =
        check_reserve(questions->list, &questions->capacity, questions->count + 1, sizeof questions->list[0]);
    struct check_question question = *asked;
    question.key = key_of(asked->member, asked->client, asked->id);
    check_table_add(&questions->table, question.key, questions->count);
    questions->list[questions->count++] = question;
}

void check_questions_forget(struct check_questions *questions, uint32_t member, uint32_t client)
{
    for (uint32_t slot = questions->count; slot > 0; slot--) {
        const struct check_question *question = &questions->list[slot - 1];
        if (question->member == member && (client == 0 || question->client == client)) {
            check_questions_take(questions, question);
        }
    }
}
