/* The model of etcd's lock and election services. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/other_clients.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

static void call(struct check_service_call request, bool has_succeeded)
{
    request.client = CLIENT;
    request.member = 1;
    uint64_t number = check_service_called(box.check, ++box.now, &request);
    check_service_returned(box.check, ++box.now, number, has_succeeded);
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
