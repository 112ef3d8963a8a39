/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/register_backups.h"

#include "core/base/hash.h"
#include "sim/check/client/operands.h"
#include "sim/check/client/registers.h"

#include <inttypes.h>

uint64_t check_backup_begins(const struct check *check)
{
    return check->clients ? check->clients->stamp : 0;
}

void check_backup_taken(struct check *check, uint64_t mark, struct base_bytes file)
{
    if (check->clients) {
        *CHECK_PUSH(check->clients->backups) = (struct seen_backup){base_hash_bytes(0, file), mark};
    }
}

/* Of equal files, the first promises least. */
void check_backup_restored(struct check *check, struct base_bytes file)
{
    struct check_clients *clients = check->clients;
    if (!clients) {
        return;
    }

    uint64_t digest = base_hash_bytes(0, file);
    uint32_t slot = 0;
    while (slot < clients->backups.count && clients->backups.at[slot].digest != digest) {
        slot++;
    }
    clients->restored_generation = check->generations->newest;
    clients->restored_stamp = slot < clients->backups.count ? clients->backups.at[slot].began_stamp : 0;
}

static bool is_write(const struct seen_access *access)
{
    return access->action != CHECK_READ && !access->is_refused;
}

void check_backup_inherit(struct check_clients *clients, const struct seen_request *request)
{
    struct seen_range all = check_seen_all(clients);
    for (struct seen_key *key; (key = check_seen_next(&all));) {
        key->plain.backed_up.sent = 0;
        key->plain.backed_up.digests.count = 0;
    }
    if (request->generation != clients->restored_generation || clients->check->options.is_lossy) {
        return;
    }

    const struct seen_access *end = clients->accesses.at + clients->accesses.count;
    for (const struct seen_access *access = clients->accesses.at; access < end; access++) {
        struct seen_register *plain = &access->key->plain;
        bool is_owed = is_write(access) && access->returned <= clients->restored_stamp &&
                       access->sent > clients->unobserved_until && access->key->unobserved_from == 0;
        if (is_owed && access->sent > plain->backed_up.sent) {
            plain->backed_up.sent = access->sent;
            plain->backed_up.write = access->reply;
        }
    }

    /* Any write that did not end before that one began may have come last. */
    for (const struct seen_access *access = clients->accesses.at; access < end; access++) {
        struct seen_register *plain = &access->key->plain;
        if (is_write(access) && plain->backed_up.sent != 0 && access->returned > plain->backed_up.sent) {
            *CHECK_PUSH(plain->backed_up.digests) = access->value.digest;
        }
    }
}

void check_backup_compare(struct check_clients *clients, const struct seen_request *read,
                          struct seen_key *key, const struct seen_value *found)
{
    struct seen_register *plain = &key->plain;
    uint32_t intent = 0;
    bool may_be_new =
        plain->written_stamp > clients->unobserved_until || check_intent_next(clients, key, &intent);
    if (plain->backed_up.sent == 0 || may_be_new || plain->is_damaged) {
        return;
    }

    check_clients_arm(clients, CHECK_DURABILITY);
    for (uint32_t slot = 0; slot < plain->backed_up.digests.count; slot++) {
        if (plain->backed_up.digests.at[slot] == found->digest) {
            return;
        }
    }

    struct check_finding *finding =
        check_clients_finding(clients, CHECK_DURABILITY, read->member, "acknowledged write lost");
    finding->is_of_one_key = true;
    check_finding_bytes(finding, "key", CHECK_OPERAND_KEY, key->name);
    check_add_client(clients, finding, read->client, read->member);
    check_finding_describe(finding,
                           "after the restore, m%" PRIu32 " has %s for %s, but m%" PRIu32
                           " had acknowledged a later write at %s, before the backup began",
                           read->member, found->is_known ? check_text_value(clients, found) : "no value",
                           check_text_key(clients, key->name), plain->backed_up.write.member,
                           check_seconds(clients->check, plain->backed_up.write.returned_ns));
    plain->backed_up.sent = 0;
    check_clients_submit(clients, finding, 0);
}
