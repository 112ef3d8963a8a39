/* The permission checker, and leases in keys-only reads. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "core/wire/auth.h"
#include "sim/check/table.h"
#include "tests/check/client_rig.h"

#include <criterion/criterion.h>

static uint64_t send_change(enum wire_auth action, const char *role, uint64_t access, const char *key,
                            const char *end)
{
    const struct wire_auth_change change = {.action = action,
                                            .access = (unsigned)access,
                                            .user = base_bytes_of("ada"),
                                            .role = base_bytes_of(role),
                                            .key = base_bytes_of(key),
                                            .range_end = base_bytes_of(end)};
    struct base_buffer arguments = {.allocator = &sim_memory};
    uint64_t id = box_send(1, wire_auth_request(&change, &arguments));
    base_buffer_release(&arguments);
    return id;
}

static void change(enum wire_auth action, const char *role)
{
    box_reply(send_change(action, role, 0, "", ""), (struct wire_response){0});
}

static void permit(uint64_t access, const char *key, const char *end)
{
    enum wire_auth action = access != 0 ? WIRE_AUTH_GRANT_PERMISSION : WIRE_AUTH_REVOKE_PERMISSION;
    box_reply(send_change(action, "app", access, key, end), (struct wire_response){0});
}

/* The store stays empty. */
static void read_on(uint32_t member, uint32_t flags, const char *key, const char *end, bool is_allowed)
{
    const struct kv_op op = {.kind = KV_RANGE,
                             .flags = flags,
                             .key = base_bytes_of(key),
                             .range_end = base_bytes_of(end)};
    box_reply(box_send(member, (struct wire_request){.kind = WIRE_KV, .op = op}),
              (struct wire_response){.status = is_allowed ? BASE_OK : BASE_PERMISSION_DENIED,
                                     .revision = 1,
                                     .result.kind = KV_RANGE});
}

/* Ada may read the keys from "a" up to "c". */
static void set_up(void)
{
    box_open();
    check_client_user(box.check, box.now, CLIENT, "ada");
    change(WIRE_AUTH_GRANT_ROLE, "app");
    permit(WIRE_ACCESS_READ, "a", "c");
}

TestSuite(check_permission, .init = set_up, .fini = box_close);

Test(check_permission, a_granted_read_must_succeed)
{
    read_on(2, 0, "b", "", false);
    box_expect(CHECK_PERMISSION, "granted access denied");
}

Test(check_permission, a_range_from_the_empty_key_grants_access)
{
    permit(WIRE_ACCESS_READ, "", "z");
    read_on(1, 0, "x", "", false);
    box_expect(CHECK_PERMISSION, "granted access denied");
}

Test(check_permission, each_kind_of_withdrawal_takes_effect)
{
    for (int kind = 0; kind < 5; kind++) {
        static const enum wire_auth actions[] = {WIRE_AUTH_REVOKE_ROLE, WIRE_AUTH_REMOVE_ROLE,
                                                 WIRE_AUTH_REMOVE_USER};
        set_up();
        if (kind < 3) {
            change(actions[kind], "app");
        } else {
            permit(kind == 3 ? 0 : WIRE_ACCESS_WRITE, "a", "c");
        }
        box_restart(2);
        read_on(2, 0, "b", "", false);
        box_expect_silence();
        read_on(2, 0, "b", "", true);
        box_expect(CHECK_PERMISSION, "may not read key \"b\"");
    }
}

Test(check_permission, reading_does_not_allow_writing)
{
    box_put("b", "v", 0, 2);
    box_expect(CHECK_PERMISSION, "may not write key \"b\"");
}

Test(check_permission, permissions_cover_a_range_together_but_not_beyond)
{
    permit(WIRE_ACCESS_BOTH, "c", "e");
    read_on(1, 0, "b", "e", true);
    box_expect_silence();
    read_on(1, 0, "b", "f", true);
    box_expect(CHECK_PERMISSION, "may not read the whole range from key \"b\"");
}

Test(check_permission, a_change_of_unknown_outcome_allows_either_for_ever)
{
    box_reply(send_change(WIRE_AUTH_REVOKE_ROLE, "app", 0, "", ""),
              (struct wire_response){.status = BASE_TIMEOUT});
    change(WIRE_AUTH_GRANT_ROLE, "app");
    read_on(1, 0, "b", "", true);
    read_on(1, 0, "b", "", false);
    box_expect_silence();
}

Test(check_permission, a_rejected_change_has_no_effect)
{
    box_reply(send_change(WIRE_AUTH_GRANT_ROLE, "root", 0, "", ""),
              (struct wire_response){.status = BASE_PERMISSION_DENIED});
    read_on(1, 0, "x", "", true);
    box_expect(CHECK_PERMISSION, "access without permission");
}

Test(check_permission, the_root_role_allows_everything)
{
    change(WIRE_AUTH_GRANT_ROLE, "root");
    read_on(1, 0, "x", "z", true);
    box_expect_silence();
    read_on(1, 0, "x", "z", false);
    box_expect(CHECK_PERMISSION, "granted access denied");
}

Test(check_permission, a_serializable_read_may_lag_until_its_member_has_caught_up)
{
    permit(0, "a", "c");
    read_on(3, KV_SERIALIZABLE, "b", "", true);
    read_on(2, 0, "x", "", false);
    read_on(3, KV_SERIALIZABLE, "b", "", true);
    box_expect_silence();
    read_on(2, KV_SERIALIZABLE, "b", "", true);
    box_expect(CHECK_PERMISSION, "access without permission");
}

Test(check_permission, an_unobserved_change_is_reported_as_a_limit)
{
    uint32_t count = 0;
    check_unobserved_permissions(box.check, box.now);
    read_on(1, 0, "x", "", true);
    box_expect_silence();
    cr_assert(strstr(check_limits(box.check, &count)->text, "may have changed users"));
}

Test(check_keys_only, an_omitted_lease_has_its_own_signature, .init = box_open, .fini = box_close)
{
    const struct kv_op op = {.kind = KV_RANGE, .flags = KV_KEYS_ONLY, .key = base_bytes_of("k")};
    const struct kv_record record = {.key = op.key, .create_revision = 2, .mod_revision = 2, .version = 1};
    box_put("k", "v", 5, 2);
    box_reply(box_send(1, (struct wire_request){.kind = WIRE_KV, .op = op}),
              (struct wire_response){
                  .revision = 2,
                  .result = {.kind = KV_RANGE, .count = 1, .record_count = 1, .records = &record}});
    box_expect(CHECK_HISTORY, "keys-only read omits the lease");
}
