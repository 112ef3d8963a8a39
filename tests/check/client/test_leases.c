/* A lease's remaining time and keys, and its use after a revocation. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/lease_host.h"
#include "sim/check/client/state.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

enum { LEASE = 5, TTL = 60, TERM = 2 };

static void open_with_lease(void)
{
    box_open_with((struct check_options){.is_lease_unfenced = true});
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_GRANT, .ttl_s = TTL}),
              (struct wire_response){.lease = LEASE, .ttl_s = TTL, .term = TERM, .revision = 1});
}

TestSuite(clients_leases, .init = open_with_lease, .fini = box_close);

static uint64_t ask(enum wire_request_kind kind)
{
    return box_send(1, (struct wire_request){.kind = kind, .lease = LEASE});
}

static void renewed(uint64_t id)
{
    box_reply(id, (struct wire_response){.lease = LEASE, .ttl_s = TTL, .term = TERM});
}

static void look_up(int64_t ttl_s, raft_term term)
{
    box_reply(ask(WIRE_LEASE_TIME_TO_LIVE),
              (struct wire_response){.ttl_s = ttl_s, .granted_s = TTL, .term = term});
}

/* `key` NULL: it lists none. */
static void list(const char *key)
{
    const struct base_bytes name = base_bytes_of(key ? key : "");
    box_reply(
        box_send(1, (struct wire_request){.kind = WIRE_LEASE_TIME_TO_LIVE, .lease = LEASE, .keys = true}),
        (struct wire_response){.ttl_s = TTL - 1, .granted_s = TTL, .key_count = key != NULL, .keys = &name});
}

static void revoke_lease(void)
{
    box_reply(ask(WIRE_LEASE_REVOKE), (struct wire_response){.revision = 1, .term = TERM});
}

Test(clients_leases, the_remaining_time_covers_the_acknowledged_ttl)
{
    box.now += 10 * SECOND;
    look_up(49, TERM);
    box_expect_silence();
    look_up(45, TERM);
    box_expect(CHECK_LEASE, "remaining time too short");
}

Test(clients_leases, only_an_old_term_excuses_a_short_remaining_time)
{
    uint32_t count = 0;
    look_up(3, TERM - 1);
    box_expect_silence();
    const struct check_limit *limits = check_limits(box.check, &count);
    cr_assert(count == 1 && strstr(limits[0].text, "old term"));
}

Test(clients_leases, a_new_leader_adds_no_more_than_an_election_timeout)
{
    renewed(ask(WIRE_LEASE_KEEPALIVE));
    box.now += 30 * SECOND;
    look_up(TTL + 1, TERM + 1);
    box_expect_silence();
    look_up(9223372035, TERM + 2); /* What a leader that is demoted during the lookup has returned. */
    box_expect(CHECK_LEASE, "remaining time too long");
}

Test(clients_leases, the_remaining_time_falls_under_one_leader)
{
    look_up(TTL - 1, TERM);
    box.now += 10 * SECOND;
    look_up(TTL - 11, TERM);
    box_expect_silence();
    look_up(TTL - 1, TERM);
    box_expect(CHECK_LEASE, "no renewal or election came between");
}

Test(clients_leases, a_forwarded_reply_may_come_from_the_previous_leader)
{
    uint64_t slow = ask(WIRE_LEASE_TIME_TO_LIVE);
    box.now += 2 * SECOND;
    check_role(box.check, box.now, 1, RAFT_FOLLOWER, TERM + 1, RAFT_NONE);
    box_reply(slow, (struct wire_response){.ttl_s = TTL - 1, .granted_s = TTL, .term = TERM + 1});
    box.now += 10 * SECOND;
    look_up(TTL - 1, TERM + 1);
    box_expect_silence();
    box.now += 10 * SECOND;
    look_up(TTL - 1, TERM + 1);
    box_expect(CHECK_LEASE, "no renewal or election came between");
}

Test(clients_leases, a_renewal_of_unknown_outcome_may_restart_the_countdown)
{
    (void)ask(WIRE_LEASE_KEEPALIVE);
    look_up(TTL - 1, TERM);
    box.now += 10 * SECOND;
    look_up(TTL - 1, TERM);
    box_expect_silence();
}

Test(clients_leases, the_granted_ttl_does_not_change)
{
    box_reply(ask(WIRE_LEASE_TIME_TO_LIVE), (struct wire_response){.ttl_s = TTL - 1, .granted_s = TTL + 5});
    box_expect(CHECK_LEASE, "wrong granted TTL");
}

Test(clients_leases, an_attached_key_is_listed)
{
    box_put("a", "1", LEASE, 2);
    list("a");
    box_expect_silence();
    list(NULL);
    box_expect(CHECK_LEASE, "lease omits a key");
}

Test(clients_leases, a_detached_key_is_not_listed)
{
    box_put("a", "1", LEASE, 2);
    box_put("a", "2", 0, 3);
    list(NULL);
    box_expect_silence();
    list("a");
    box_expect(CHECK_LEASE, "lease lists a wrong key");
}

Test(clients_leases, a_key_with_a_write_in_flight_may_be_listed_or_not)
{
    box_put("a", "1", LEASE, 2);
    (void)box_send_op(1, KV_PUT, "a", "2", 0);
    list(NULL);
    list("a");
    box_expect_silence();
}

Test(clients_leases, only_a_concurrent_renewal_survives_a_revocation)
{
    uint64_t concurrent = ask(WIRE_LEASE_KEEPALIVE);
    revoke_lease();
    renewed(concurrent);
    box_expect_silence();
    renewed(ask(WIRE_LEASE_KEEPALIVE));
    box_expect(CHECK_LEASE, "lease renewed after its revocation");
}

Test(clients_leases, a_revocation_of_unknown_outcome_allows_renewals)
{
    (void)ask(WIRE_LEASE_REVOKE);
    renewed(ask(WIRE_LEASE_KEEPALIVE));
    box_expect_silence();
}

Test(clients_leases, a_revoked_lease_is_not_found)
{
    revoke_lease();
    look_up(TTL - 1, TERM);
    box_expect(CHECK_LEASE, "lease found after its revocation");
}

static uint64_t ask_for_same_id(void)
{
    return box_send(1, (struct wire_request){.kind = WIRE_LEASE_GRANT, .lease = LEASE, .ttl_s = TTL});
}

static void grant_again(int64_t revision)
{
    box_reply(ask_for_same_id(),
              (struct wire_response){.lease = LEASE, .ttl_s = TTL, .term = TERM, .revision = revision});
}

Test(clients_leases, a_refused_grant_of_its_id_leaves_the_lease_checked)
{
    box_reply(ask_for_same_id(), (struct wire_response){.status = BASE_LEASE_EXISTS});
    look_up(-1, TERM);
    box_expect(CHECK_LEASE, "lease ended early");
    cr_assert_not(box_is_exempt(""));
}

Test(clients_leases, the_id_of_a_live_lease_is_not_granted_again)
{
    grant_again(1);
    box_expect(CHECK_LEASE, "lease ended early");
}

Test(clients_leases, a_reused_id_is_a_new_lease)
{
    box_put("old", "1", LEASE, 2);
    box_reply(ask(WIRE_LEASE_REVOKE), (struct wire_response){.revision = 3, .term = TERM});
    uint64_t overtaken = ask(WIRE_LEASE_TIME_TO_LIVE);
    grant_again(3);
    box_reply(overtaken, (struct wire_response){.ttl_s = -1, .term = TERM});
    box_put("new", "1", LEASE, 4);
    box_get(1, "old", NULL, 0, 0, 4);
    box_get(1, "new", "1", LEASE, 4, 4);
    box_expect_silence();
    cr_assert_not(box_is_exempt(""));
    box_get(1, "new", NULL, 0, 0, 5);
    box_expect(CHECK_LEASE, "lease ended early");
}

Test(clients_leases, a_reused_id_has_none_of_the_old_keys)
{
    box_put("old", "1", LEASE, 2);
    box_reply(ask(WIRE_LEASE_REVOKE), (struct wire_response){.revision = 3, .term = TERM});
    grant_again(3);
    list(NULL);
    box_expect_silence();
    list("old");
    box_expect(CHECK_LEASE, "lease lists a wrong key");
}

Test(clients_leases, a_grant_of_unknown_outcome_may_have_reused_the_id)
{
    revoke_lease();
    (void)ask_for_same_id();
    look_up(TTL - 1, TERM);
    box_expect_silence();
    cr_assert(box_is_exempt("which grant of its id"));
}

Test(clients_leases, only_a_member_that_lags_lists_a_revoked_lease)
{
    const struct wire_request request = {.kind = WIRE_LEASE_LEASES};
    const struct wire_response reply = {.member_id = 1,
                                        .revision = 1,
                                        .lease_count = 1,
                                        .leases = (int64_t[]){LEASE}};
    revoke_lease();
    box_reply(box_send(2, request), reply);
    box_put("a", "1", 0, 2);
    box_get(2, "a", "1", 0, 2, 2);
    box_expect_silence();
    struct wire_response later = reply;
    later.revision = 2;
    box_reply(box_send(2, request), later);
    box_expect(CHECK_LEASE, "the member had applied its revocation");
}

Test(clients_leases, the_final_reads_await_no_key_whose_lease_may_end)
{
    box_put("a", "1", LEASE, 2);
    (void)box_final_round();
    cr_assert(check_leases_outlasts(box.check->clients, LEASE));

    open_with_lease();
    box_put("a", "1", LEASE, 2);
    box.now += (TTL - 1) * SECOND;
    (void)box_final_round();
    cr_assert_not(check_leases_outlasts(box.check->clients, LEASE));
}

static struct check_disturbance find_no_fault(void *context, struct check_disturbance_query query)
{
    (void)context;
    (void)query;
    return (struct check_disturbance){0};
}

/* With an election timeout of 1 s, etcd may take 4 s beyond the TTL. */
Test(clients_leases, etcds_timers_give_the_grace_period)
{
    box.check->extremes.election_ns = SECOND;
    check_leases_attach(box.check, (struct check_lease_host){.has_etcds_timers = true,
                                                             .find_disturbance = find_no_fault});
    box_put("k", "v", LEASE, 2);

    box.now += (TTL + 3) * SECOND;
    box_get(1, "k", "v", LEASE, 2, 2);
    box_expect_silence();
    box.now += 2 * SECOND;
    box_get(1, "k", "v", LEASE, 2, 2);
    box_expect(CHECK_LEASE, "lease did not expire");
}

/* The transfer begins so long after the lease's grant. etcd repeats a revocation that it has dropped 7 s later. */
static void expect_late_after_transfer(uint64_t transfer_s, uint64_t allowed_s)
{
    uint64_t granted_ns = box.now;
    box.check->extremes.election_ns = SECOND;
    check_leases_attach(box.check, (struct check_lease_host){.has_etcds_timers = true,
                                                             .find_disturbance = find_no_fault});
    box_put("k", "v", LEASE, 2);
    box.now = granted_ns + transfer_s * SECOND;
    (void)box_send(1, (struct wire_request){.kind = WIRE_MOVE_LEADER});

    box.now = granted_ns + allowed_s * SECOND;
    box_get(1, "k", "v", LEASE, 2, 2);
    box_expect_silence();
    box.now += 2 * SECOND;
    box_get(1, "k", "v", LEASE, 2, 2);
    box_expect(CHECK_LEASE, "lease did not expire");
}

Test(clients_leases, a_failed_transfer_delays_the_revocation_of_a_lease_that_is_due)
{
    expect_late_after_transfer(TTL, TTL + 10);
}

Test(clients_leases, an_earlier_transfer_delays_no_revocation)
{
    expect_late_after_transfer(TTL - 2, TTL + 3);
}
