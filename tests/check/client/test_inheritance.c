/* A restored or forced cluster has what its parent had at some revision. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/generations.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

enum { LEASE = 5, EARLY_LEASE, LATE_LEASE, REVOKED_EARLY, REVOKED_LATE, MAYBE_REVOKED, BACKUP = 4 };

static void grant(int64_t lease, int64_t revision)
{
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_GRANT, .ttl_s = 60}),
              (struct wire_response){.lease = lease, .ttl_s = 60, .revision = revision});
}

static void revoke_lease(int64_t lease, int64_t revision)
{
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_REVOKE, .lease = lease}),
              (struct wire_response){.revision = revision});
}

static void open_and_lose_cluster(void)
{
    box_open();
    grant(LEASE, 1);
    grant(REVOKED_EARLY, 1);
    grant(REVOKED_LATE, 1);
    grant(MAYBE_REVOKED, 1);
    box_put("a", "old", 0, 2);
    box_put("a", "saved", 0, 3);
    grant(EARLY_LEASE, 3);
    revoke_lease(REVOKED_EARLY, 3);
    (void)box_send(1, (struct wire_request){.kind = WIRE_LEASE_REVOKE, .lease = MAYBE_REVOKED});
    box_put("leased", "1", LEASE, BACKUP);
    (void)box_send(1, (struct wire_request){.kind = WIRE_BACKUP});
    grant(LATE_LEASE, BACKUP);
    revoke_lease(REVOKED_LATE, BACKUP);
    box_put("late", "1", 0, 5);
    for (uint32_t member = 1; member <= 3; member++) {
        check_down(box.check, ++box.now, member, false);
    }
    box_restart(1);
}

TestSuite(clients_inheritance, .init = open_and_lose_cluster, .fini = box_close);

static void restore(int64_t bump)
{
    check_restoring(box.check, 1);
    check_restored(box.check, box.now, 1,
                   &(struct check_restored){.index = 9, .revision = BACKUP, .bump = bump});
}

Test(clients_inheritance, a_restore_loses_only_what_followed_the_backup)
{
    restore(0);
    box_get(1, "late", NULL, 0, 0, BACKUP);
    box_put("new", "1", 0, 5);
    box_expect_silence();
    cr_assert_not(box_is_exempt(""));
    box_get(1, "a", NULL, 0, 0, 5);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

Test(clients_inheritance, a_restore_brings_back_no_older_value)
{
    restore(1000000);
    box_get(1, "leased", "1", LEASE, BACKUP, BACKUP + 1000000);
    box_expect_silence();
    box_get(1, "a", "old", 0, 2, BACKUP + 1000000);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

Test(clients_inheritance, a_bootstrap_after_a_wipe_of_the_restored_cluster_starts_empty)
{
    restore(0);
    box_put("new", "1", 0, 5);
    check_wipe(box.check, ++box.now, 1);
    box_restart(1);
    box.cluster_id++;
    box_put("first", "1", 0, 2);
    box_expect_silence();
    cr_assert_not(box_is_exempt(""));
    box_get(1, "first", NULL, 0, 0, 2);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

Test(clients_inheritance, a_restore_invents_no_key)
{
    restore(0);
    box_get(1, "stranger", "1", 0, 3, BACKUP);
    box_expect(CHECK_HISTORY, "no request can have made that change");
}

Test(clients_inheritance, a_bump_takes_effect)
{
    restore(10);
    box_get(1, "a", "saved", 0, 3, BACKUP);
    box_expect(CHECK_DURABILITY, "inherited revision lost");
}

Test(clients_inheritance, a_backup_has_the_earlier_revisions)
{
    restore(0);
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_KV,
                                                .op = {.key = base_bytes_of("a"), .revision = 2}}),
              (struct wire_response){.revision = BACKUP});
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

Test(clients_inheritance, a_restored_key_keeps_its_lease)
{
    restore(0);
    box_get(1, "leased", NULL, 0, 0, 5);
    box_expect(CHECK_LEASE, "lease ended early");
}

static void deny(int64_t lease)
{
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_TIME_TO_LIVE, .lease = lease}),
              (struct wire_response){.lease = lease, .ttl_s = -1, .revision = BACKUP});
}

Test(clients_inheritance, a_backup_has_the_earlier_leases_without_keys)
{
    restore(0);
    deny(LATE_LEASE);
    box_expect_silence();
    deny(EARLY_LEASE);
    box_expect(CHECK_LEASE, "lease ended early");
}

static void confirm(enum wire_request_kind kind, int64_t lease)
{
    box_reply(box_send(1, (struct wire_request){.kind = kind, .lease = lease, .ttl_s = 60}),
              (struct wire_response){.lease = lease, .ttl_s = 60, .granted_s = 60, .revision = BACKUP});
}

Test(clients_inheritance, a_backup_has_the_earlier_revocations)
{
    restore(0);
    confirm(WIRE_LEASE_TIME_TO_LIVE, REVOKED_LATE);
    confirm(WIRE_LEASE_TIME_TO_LIVE, MAYBE_REVOKED);
    deny(REVOKED_EARLY);
    box_expect_silence();
    confirm(WIRE_LEASE_TIME_TO_LIVE, REVOKED_EARLY);
    box_expect(CHECK_LEASE, "lease found after its revocation");
}

Test(clients_inheritance, a_forced_member_keeps_the_earlier_revocations)
{
    check_forced(box.check, box.now, 1);
    confirm(WIRE_LEASE_KEEPALIVE, REVOKED_LATE);
    confirm(WIRE_LEASE_KEEPALIVE, MAYBE_REVOKED);
    box_expect_silence();
    confirm(WIRE_LEASE_KEEPALIVE, REVOKED_EARLY);
    box_expect(CHECK_LEASE, "lease renewed after its revocation");
}

Test(clients_inheritance, a_revoked_id_may_be_granted_again)
{
    restore(0);
    confirm(WIRE_LEASE_GRANT, REVOKED_EARLY);
    confirm(WIRE_LEASE_KEEPALIVE, REVOKED_EARLY);
    box_put("again", "1", REVOKED_EARLY, 5);
    box_get(1, "again", "1", REVOKED_EARLY, 5, 5);
    box_expect_silence();
}

Test(clients_inheritance, an_old_member_may_pass_on_later_writes)
{
    restore(0);
    box_restart(2);
    box_get(1, "late", "1", 0, 5, 5);
    box_expect_silence();
    cr_assert(box_is_exempt("a member of the old cluster ran beside it"));
}

Test(clients_inheritance, a_forced_member_keeps_a_prefix)
{
    check_forced(box.check, box.now, 1);
    box_put("new", "1", 0, 4);
    box_get(1, "leased", NULL, 0, 0, 4);
    box_expect_silence();
    cr_assert_not(box_is_exempt(""));
    box_get(1, "a", "old", 0, 2, 4);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

Test(clients_inheritance, a_forced_cluster_keeps_its_first_revision)
{
    check_forced(box.check, box.now, 1);
    box_get(1, "a", "saved", 0, 3, 5);
    box_get(1, "a", "saved", 0, 3, 4);
    box_expect(CHECK_HISTORY, "stale read");
}

Test(clients_inheritance, a_write_before_the_first_reply_leaves_older_keys_checked)
{
    check_forced(box.check, box.now, 1);
    (void)box_send_op(1, KV_PUT, "new", "1", 0);
    box_get(1, "late", NULL, 0, 0, 5);
    box_get(1, "new", "1", 0, 5, 5);
    box_expect_silence();
    cr_assert(box_is_exempt("the first value read"));
    box_get(1, "a", NULL, 0, 0, 5);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

/* A key may have expired before the backup. The restored cluster is then forced, at a revision that is in doubt. */
static bool is_trusted_after_forcing(bool was_read)
{
    box_open();
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_GRANT, .ttl_s = 1}),
              (struct wire_response){.lease = LEASE, .ttl_s = 1, .revision = 1});
    box_put("a", "1", LEASE, 2);
    box_put("a", "2", LEASE, 3);
    box.now += 2 * SECOND;
    (void)box_send(1, (struct wire_request){.kind = WIRE_BACKUP});
    for (uint32_t member = 1; member <= 3; member++) {
        check_down(box.check, ++box.now, member, false);
    }

    box_restart(1);
    restore(0);
    box_get(1, "z", NULL, 0, 0, BACKUP);
    if (was_read) {
        box_get(1, "a", NULL, 0, 0, BACKUP);
    }

    check_down(box.check, ++box.now, 1, false);
    box_restart(1);
    check_forced(box.check, box.now, 1);
    box.now += 2 * SECOND;
    box_get(1, "z", NULL, 0, 0, BACKUP + 1);
    box_expect_silence();
    return box_is_exempt("the first value read");
}

Test(clients_inheritance, a_key_of_unknown_state_is_reported_as_trusted)
{
    cr_assert(is_trusted_after_forcing(false));
    cr_assert_not(is_trusted_after_forcing(true));
}

static void lose_key_in_lossy_restore(bool is_backup_late)
{
    box_open_with((struct check_options){.is_lossy = true});
    for (int64_t revision = 2; revision <= BACKUP; revision++) {
        box_put("a", "1", 0, revision);
    }
    if (is_backup_late) {
        box_restart(1);
    }
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_BACKUP}), (struct wire_response){0});
    for (uint32_t member = 1; member <= 3; member++) {
        check_wipe(box.check, ++box.now, member);
    }
    box_restart(1);
    restore(0);
    box_get(1, "a", NULL, 0, 0, BACKUP);
}

Test(clients_inheritance, permitted_loss_excuses_only_a_later_backup)
{
    lose_key_in_lossy_restore(true);
    box_expect_silence();
    cr_assert(box_is_exempt("after a permitted loss"));
    lose_key_in_lossy_restore(false);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}

Test(clients_inheritance, a_second_restore_inherits_from_the_first)
{
    restore(0);
    box_put("new", "1", 0, 5);
    (void)box_send(1, (struct wire_request){.kind = WIRE_BACKUP});
    check_generations_backup_taken(box.check, 1, 3, 5);
    check_down(box.check, ++box.now, 1, false);
    box_restart(2);
    check_restoring(box.check, 2);
    check_restored(box.check, box.now, 2, &(struct check_restored){.index = 3, .revision = 5});
    box_get(2, "a", "saved", 0, 3, 5);
    box_expect_silence();
    cr_assert_not(box_is_exempt(""));
    box_get(2, "new", NULL, 0, 0, 5);
    box_expect(CHECK_DURABILITY, "acknowledged write lost");
}
