/* What only other clients do: ranges with revision bounds, and reads from a proxy's cache. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/other_clients.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

static void open_with_keys(void)
{
    box_open_with((struct check_options){.sees_compactions = true});
    box_put("a", "1", 0, 2);
    box_put("b", "1", 0, 3);
    box_put("c", "1", 0, 4);
}

TestSuite(clients_others_checks, .init = open_with_keys, .fini = box_close);

/* As a waiter for a lock does: the newest key that was created by revision 3. `key` NULL: none is returned. */
static void find_predecessor(const char *key, int64_t created, bool more)
{
    const struct check_range_filter filter = {.created_max = 3};
    const struct kv_op op = {.key = base_bytes_of("a"),
                             .range_end = base_bytes_of("z"),
                             .flags = CHECK_RANGE_FILTERED,
                             .value = {(const uint8_t *)&filter, sizeof filter},
                             .limit = 1,
                             .sort_target = KV_SORT_CREATE,
                             .sort_order = KV_SORT_DESCEND};
    const struct kv_record record = {
        base_bytes_of(key ? key : ""), base_bytes_of("1"), created, created, 1, 0};
    const struct kv_result result = {.count = 3,
                                     .more = more,
                                     .record_count = key != NULL,
                                     .records = &record};
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_KV, .op = op}),
              (struct wire_response){.revision = 4, .result = result});
}

Test(clients_others_checks, a_range_returns_no_key_beyond_its_bounds)
{
    find_predecessor("b", 3, true);
    box_expect_silence();
    find_predecessor("c", 4, true);
    box_expect(CHECK_HISTORY, "outside its revision bounds");
}

Test(clients_others_checks, a_range_skips_no_key_within_its_bounds)
{
    find_predecessor("a", 2, true);
    box_expect(CHECK_DURABILITY, "key \"b\" is absent");
}

Test(clients_others_checks, bounds_do_not_explain_an_empty_result)
{
    find_predecessor(NULL, 0, false);
    box_expect(CHECK_DURABILITY, "key \"a\" is absent");
}

/* A minute after revision 4, the proxy says that the key was absent at revision 3. */
static void read_through_proxy(const char *key, bool is_forwarded)
{
    const struct wire_request read = {.kind = WIRE_KV,
                                      .op = {.key = base_bytes_of(key), .flags = KV_SERIALIZABLE}};
    uint32_t proxy = check_observed_client(box.check, "etcd");
    check_client_proxy(box.check, CLIENT, 1,
                       (struct check_proxy_place){.host = "m1", .program = "etcd", .port = 23790});
    box.now += 60 * SECOND;
    uint64_t id = box_send(1, read);
    if (is_forwarded) {
        check_client_sent(box.check, ++box.now, proxy, 2, 9,
                          &(struct wire_message){.kind = WIRE_REQUEST, .request = read});
    }
    box_reply(id, (struct wire_response){.revision = 3});
}

Test(clients_others_checks, a_proxy_may_serve_a_current_value_or_forward_to_a_member_that_lags)
{
    read_through_proxy("unchanged", false);
    read_through_proxy("c", true);
    box_expect_silence();
    read_through_proxy("c", false);
    box_expect(CHECK_MONOTONE,
               "stale value from a proxy: client 1's read of \"c\" through the proxy on m1:23790");
}

Test(clients_others_checks, a_compaction_that_nobody_requested_is_reported_as_a_limit)
{
    uint32_t count = 0;
    check_unobserved_compactions(box.check, box.now);
    (void)check_limits(box.check, &count);
    cr_assert_eq(count, 0);
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_KV,
                                                .op = {.key = base_bytes_of("a"), .revision = 2}}),
              (struct wire_response){.status = BASE_COMPACTED});
    box_expect_silence();
    const struct check_limit *limits = check_limits(box.check, &count);
    cr_assert(count == 1 && strstr(limits[0].text, "compacted without a request"));
}

Test(clients_others_checks, a_limit_applies_after_a_sort_by_value)
{
    const struct kv_op op = {.key = base_bytes_of("a"),
                             .range_end = base_bytes_of("z"),
                             .limit = 1,
                             .sort_target = KV_SORT_VALUE,
                             .sort_order = KV_SORT_DESCEND};
    const struct kv_record record = {base_bytes_of("a"), base_bytes_of("1"), 2, 2, 1, 0};
    box_put("c", "2", 0, 5);
    box_reply(
        box_send(1, (struct wire_request){.kind = WIRE_KV, .op = op}),
        (struct wire_response){.revision = 5,
                               .result = {.count = 3, .more = true, .record_count = 1, .records = &record}});
    box_expect(CHECK_DURABILITY, "key \"c\" is absent");
}

static void answer_in_term(raft_term term)
{
    box_reply(box_send_op(1, KV_RANGE, "absent", "", 0), (struct wire_response){.revision = 4, .term = term});
}

Test(clients_others_checks, a_proxy_of_another_cluster_says_nothing_about_a_member)
{
    const struct wire_message question = {
        .kind = WIRE_REQUEST, .request = {.id = 1, .kind = WIRE_KV, .op = {.key = base_bytes_of("absent")}}};
    const struct wire_message answer = {
        .kind = WIRE_RESPONSE, .response = {.id = 1, .cluster_id = box.cluster_id + 1, .revision = 1}};
    answer_in_term(5);
    check_client_proxy(box.check, CLIENT + 1, 1,
                       (struct check_proxy_place){.host = "m1", .program = "etcd", .port = 23790});
    check_client_sent(box.check, ++box.now, CLIENT + 1, 1, 9, &question);
    check_client_received(box.check, ++box.now, CLIENT + 1, &answer);
    box_expect_silence();
    answer_in_term(4);
    box_expect(CHECK_MONOTONE, "wrong header");
}

static bool hides_writes_despite(const char *key)
{
    box_open();
    check_unobserved_client(box.check, ++box.now, true);
    check_unobserved_client(box.check, ++box.now, false);
    box_put(key, "1", 0, 0);
    box_get(1, key, "1", 0, 0, 0);
    return check_hides_all_writes(box.check);
}

Test(clients_others_checks, a_probe_is_no_checked_write_of_the_scenario)
{
    cr_assert_not(hides_writes_despite("a"));
    cr_assert(hides_writes_despite(CHECK_PROBE_KEY));
    cr_assert(hides_writes_despite(CHECK_FLAT_PROBE_KEY));
}
