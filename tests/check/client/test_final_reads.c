/* The final reads of a server without revisions, whose followers passed reads on in the first boot. A model of three
 * members answers them. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/check/client/final_reads.h"
#include "tests/check/client_rig.h"
#include "tests/harness/law_seed.h"

#include <criterion/criterion.h>

enum { MEMBERS = 3, KEYS_MAX = 9, READS_MAX = MEMBERS * KEYS_MAX, STORIES = 45 };

struct member {
    uint32_t performer; /* Who answers in its place, or itself. */
    char lacked_key;    /* Missing from its own copy; 0 for none. */
    uint32_t failures;  /* So many rounds fail. */
    uint32_t asked_count;
};

static struct member members[MEMBERS + 1];
static struct check_final_reader reader;
static uint32_t leader, follower, key_count;
static struct sim_random random_source;

static struct {
    uint64_t id;
    uint32_t member;
    char key;
} reads[READS_MAX];
static uint32_t read_count;

static void send_read(void *context, uint32_t client, uint32_t member, const struct wire_request *request)
{
    (void)context;
    (void)client;
    cr_assert_lt(read_count, READS_MAX);
    reads[read_count].id = box_send(member, *request);
    reads[read_count].member = member;
    reads[read_count++].key = (char)request->op.key.data[0];
    members[member].asked_count++;
}

static void answer(uint64_t id, uint32_t member, char key)
{
    if (members[member].failures > 0) {
        reader.failed |= UINT64_C(1) << (member - 1);
        box_reply(id, (struct wire_response){.status = BASE_NO_LEADER});
        return;
    }

    uint32_t performer = members[member].performer;
    const struct kv_record record = {.key = {(const uint8_t *)&key, 1}, .value = base_bytes_of("1")};
    bool has_key = members[performer].lacked_key != key;
    const struct kv_result result = {.count = has_key, .record_count = has_key, .records = &record};
    box_reply(id, (struct wire_response){.member_id = performer, .result = result});
}

static void read_all(void)
{
    while (check_final_round(box.check, box.now += SECOND, &reader, true)) {
        reader.failed = 0;
        for (uint32_t slot = 0; slot < read_count; slot++) {
            answer(reads[slot].id, reads[slot].member, reads[slot].key);
        }
        read_count = 0;

        for (uint32_t member = 1; member <= MEMBERS; member++) {
            members[member].failures -= members[member].failures > 0;
        }
    }
    check_end(box.check, box.now);
}

static uint32_t draw(uint32_t least, uint32_t most)
{
    return (uint32_t)sim_random_between(&random_source, least, most);
}

static char draw_key(void)
{
    return (char)('a' + draw(0, key_count - 1));
}

static void begin_story(uint32_t story, uint64_t guarantees)
{
    sim_random_init(&random_source, law_seed(), story, 0, SIM_FOR_SCRIPT);
    leader = draw(1, MEMBERS);
    follower = (leader + draw(0, MEMBERS - 2)) % MEMBERS + 1;
    key_count = draw(2, KEYS_MAX);
    for (uint32_t member = 1; member <= MEMBERS; member++) {
        members[member] = (struct member){.performer = leader};
    }
    reader = (struct check_final_reader){.members = (1U << MEMBERS) - 1,
                                         .limit_ns = 240 * SECOND,
                                         .main_member = leader,
                                         .send = send_read};

    box_open_with((struct check_options){.guarantees = guarantees});
    for (uint32_t slot = 0; slot < key_count; slot++) {
        box_put((char[]){(char)('a' + slot), '\0'}, "1", 0, 0);
    }
}

TestSuite(clients_final_reads, .fini = box_close);

Test(clients_final_reads, a_follower_is_asked_for_one_key_only_if_its_copy_cannot_matter)
{
    for (uint32_t story = 0; story < STORIES; story++) {
        bool compares_members = story % 3 == 1;
        begin_story(story, CHECK_BIT(DURABILITY) | (compares_members ? CHECK_BIT(STORE) : 0));
        if (story % 3 == 2) {
            reader.main_member = 0;
        }
        read_all();

        cr_assert_geq(members[leader].asked_count, key_count);
        if (story % 3 == 0) {
            cr_assert_eq(members[leader].asked_count, key_count);
            cr_assert_eq(members[follower].asked_count, 1);
        } else {
            cr_assert_geq(members[follower].asked_count, key_count);
        }
        box_expect_silence();
    }
}

Test(clients_final_reads, a_lost_key_is_found_whichever_rounds_fail)
{
    for (uint32_t story = 0; story < STORIES; story++) {
        begin_story(story, CHECK_BIT(DURABILITY));
        members[leader].lacked_key = draw_key();
        reader.main_member = draw(1, MEMBERS);
        for (uint32_t member = 1; member <= MEMBERS; member++) {
            members[member].failures = draw(0, 2);
        }
        read_all();
        box_expect(CHECK_DURABILITY, "acknowledged write lost");
    }
}

Test(clients_final_reads, a_follower_that_answers_by_itself_is_asked_for_every_key)
{
    for (uint32_t story = 0; story < STORIES; story++) {
        begin_story(story, CHECK_BIT(DURABILITY) | CHECK_BIT(HISTORY));
        members[follower] = (struct member){.performer = follower, .lacked_key = draw_key()};
        read_all();
        cr_assert_not_null(check_first(box.check), "story %u", story);
    }
}

Test(clients_final_reads, a_follower_must_still_serve)
{
    begin_story(0, CHECK_BIT(DURABILITY));
    members[follower].failures = UINT32_MAX;
    read_all();
    cr_assert(check_first(box.check) || box_why_unchecked());
}
