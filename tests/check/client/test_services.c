/* The model of etcd's lock and election services. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/other_clients.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

static int64_t revision; /* Of the next reply; 0 if unknown. */

static void call(struct check_service_call request, bool has_succeeded)
{
    request.client = CLIENT;
    request.member = 1;
    uint64_t number = check_service_called(box.check, ++box.now, &request);
    check_service_returned(box.check, ++box.now, number,
                           has_succeeded
                               ? &(struct wire_response){.cluster_id = box.cluster_id, .revision = revision}
                               : NULL);
}

static void lock(const char *key, int64_t lease, bool has_succeeded)
{
    call((struct check_service_call){.key = base_bytes_of(key), .lease = lease}, has_succeeded);
}

static void unlock(const char *key)
{
    call((struct check_service_call){.kind = CHECK_SERVICE_RELEASE, .key = base_bytes_of(key)}, true);
}

/* Lease n lasts n minutes, and the first has the lock. */
static void open_with_holder(void)
{
    box_open();
    for (int64_t lease = 1; lease <= 2; lease++) {
        box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_GRANT, .ttl_s = 60 * lease}),
                  (struct wire_response){.lease = lease, .ttl_s = 60 * lease, .revision = 1});
    }
    lock("door/1", 1, true);
}

TestSuite(clients_services, .init = open_with_holder, .fini = box_close);

Test(clients_services, a_name_has_one_holder)
{
    lock("gate/2", 2, true);
    box_expect_silence();
    lock("door/2", 2, true);
    box_expect(CHECK_LOCK, "gave \"door\" to lease 2, but lease 1 has held it");
}

Test(clients_services, an_unlock_releases_only_once)
{
    unlock("door/1");
    lock("door/2", 2, true);
    box_expect_silence();
    lock("door/1", 1, true);
    box_expect(CHECK_LOCK, "two holders");
}

Test(clients_services, any_client_may_delete_the_key)
{
    box_delete("door/1", 3);
    lock("door/2", 2, true);
    box_expect_silence();
}

Test(clients_services, a_lock_ends_with_its_lease)
{
    box.now += 60 * SECOND;
    lock("door/2", 2, true);
    box_expect_silence();
}

Test(clients_services, only_a_failed_call_deletes_its_key)
{
    lock("door/2", 2, false);
    box_get(1, "door/1", "", 1, 2, 3);
    box_get(1, "door/2", "", 2, 3, 3);
    box_get(1, "door/2", NULL, 0, 0, 4);
    box_expect_silence();
    cr_assert_not(box_is_exempt(""));
    box_get(1, "door/1", NULL, 0, 0, 5);
    box_expect(CHECK_LEASE, "lease ended early");
}

Test(clients_services, a_call_explains_no_other_key_of_the_queue)
{
    box_get(1, "door/2", "", 2, 2, 2);
    box_expect(CHECK_HISTORY, "no request can have made that change");
}

Test(clients_services, an_unlock_deletes_the_key)
{
    box_get(1, "door/1", "", 1, 2, 2);
    revision = 2;
    unlock("door/1");
    box_get(1, "door/1", "", 1, 2, 2);
    box_expect(CHECK_LOCK, "contradicts the release");
}

Test(clients_services, a_proclamation_changes_the_value)
{
    revision = 2;
    call((struct check_service_call){.kind = CHECK_SERVICE_PROCLAIM,
                                     .key = base_bytes_of("door/1"),
                                     .value = base_bytes_of("new"),
                                     .lease = 1},
         true);
    box_get(1, "door/1", "", 1, 2, 2);
    box_expect(CHECK_LOCK, "contradicts the proclamation");
}

Test(clients_services, a_holder_has_a_key)
{
    revision = 3;
    lock("gate/2", 2, true);
    box_get(1, "gate/2", NULL, 0, 0, 3);
    box_expect(CHECK_LEASE, "lease ended early");
}

Test(clients_services, a_rejected_delete_releases_nothing)
{
    box_reply(box_send_op(1, KV_DELETE_RANGE, "door/1", "", 0),
              (struct wire_response){.status = BASE_INVALID});
    lock("door/2", 2, true);
    box_expect(CHECK_LOCK, "two holders");
}

Test(clients_services, a_key_that_a_client_wrote_comes_first)
{
    box_put("gate/1", "", 1, 3);
    lock("gate/2", 2, true);
    box_expect(CHECK_LOCK, "two holders");
}

Test(clients_services, a_key_that_existed_ends_with_its_own_lease)
{
    box_put("gate/1", "", 7, 3);
    lock("gate/1", 1, true);
    lock("gate/2", 2, true);
    box_expect_silence();
}

static void resign_and_compete(int64_t created)
{
    revision = 3;
    lock("gate/1", 1, true);
    call((struct check_service_call){.kind = CHECK_SERVICE_RELEASE,
                                     .key = base_bytes_of("gate/1"),
                                     .lease = 1,
                                     .created = created},
         true);
    lock("gate/2", 2, true);
}

Test(clients_services, a_resignation_releases)
{
    resign_and_compete(3);
    box_expect_silence();
}

Test(clients_services, a_resignation_with_another_revision_does_not)
{
    resign_and_compete(4);
    box_expect(CHECK_LOCK, "two holders");
}

static void restore_and_compete(int64_t backup_revision)
{
    revision = 3;
    lock("gate/1", 1, true);
    box_get(1, "gate/2", NULL, 0, 0, 3);
    (void)box_send(1, (struct wire_request){.kind = WIRE_BACKUP});
    for (uint32_t member = 1; member <= 3; member++) {
        check_down(box.check, ++box.now, member, false);
    }
    box_restart(1);
    check_restoring(box.check, 1);
    check_restored(box.check, box.now, 1, &(struct check_restored){.index = 9, .revision = backup_revision});
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_LEASE_GRANT, .ttl_s = 60}),
              (struct wire_response){.lease = 3, .ttl_s = 60, .revision = backup_revision});
    lock("gate/3", 3, true);
}

Test(clients_services, a_backup_keeps_its_holder)
{
    restore_and_compete(3);
    box_expect(CHECK_LOCK, "two holders");
}

Test(clients_services, an_earlier_backup_has_no_holder)
{
    restore_and_compete(2);
    box_expect_silence();
}
