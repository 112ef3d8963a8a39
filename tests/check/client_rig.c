/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/check/client_rig.h"

#include "sim/check/client/final_reads.h"
#include "sim/check/ledger.h"
#include "sim/check/verdict.h"

#include <criterion/criterion.h>

struct client_rig box;

void box_open_with(struct check_options options)
{
    box = (struct client_rig){.check = box.check ? box.check : check_new(), .now = SECOND, .cluster_id = 7};
    options.observations = CHECK_SEES_SERVER | CHECK_SEES_PEER_TRAFFIC | CHECK_SEES_USERS;
    options.election_ns = SECOND;
    check_reset(box.check, &options);
    for (uint32_t member = 1; member <= 3; member++) {
        box_restart(member);
    }
}

void box_open(void)
{
    box_open_with((struct check_options){0});
}

void box_close(void)
{
    check_free(box.check);
}

void box_restart(uint32_t member)
{
    check_start(box.check, ++box.now, member, ++box.incarnation);
}

uint64_t box_send(uint32_t member, struct wire_request request)
{
    request.id = ++box.request_count;
    check_client_sent(box.check, ++box.now, CLIENT, member, member,
                      &(struct wire_message){.kind = WIRE_REQUEST, .request = request});
    return request.id;
}

void box_reply(uint64_t id, struct wire_response response)
{
    response.id = id;
    response.cluster_id = response.status == BASE_OK ? box.cluster_id : 0;
    check_client_received(box.check, ++box.now, CLIENT,
                          &(struct wire_message){.kind = WIRE_RESPONSE, .response = response});
}

uint64_t box_send_op(uint32_t member, enum kv_op_kind kind, const char *key, const char *value, int64_t lease)
{
    const struct kv_op op = {.kind = kind,
                             .key = base_bytes_of(key),
                             .value = base_bytes_of(value),
                             .lease = lease};
    return box_send(member, (struct wire_request){.kind = WIRE_KV, .op = op});
}

void box_put(const char *key, const char *value, int64_t lease, int64_t revision)
{
    box_reply(box_send_op(1, KV_PUT, key, value, lease), (struct wire_response){.revision = revision});
}

void box_delete(const char *key, int64_t revision)
{
    box_reply(box_send_op(1, KV_DELETE_RANGE, key, "", 0),
              (struct wire_response){.revision = revision, .result.count = 1});
}

void box_get(uint32_t member, const char *key, const char *value, int64_t lease, int64_t modified,
             int64_t revision)
{
    const struct kv_record record = {.key = base_bytes_of(key),
                                     .value = base_bytes_of(value ? value : ""),
                                     .mod_revision = modified,
                                     .lease = lease};
    const struct kv_result result = {.count = value != NULL,
                                     .record_count = value != NULL,
                                     .records = &record};
    box_reply(box_send_op(member, KV_RANGE, key, "", 0),
              (struct wire_response){.revision = revision, .result = result});
}

static void send_final(void *context, uint32_t client, uint32_t member, const struct wire_request *request)
{
    (void)context;
    (void)client;
    (void)box_send(member, *request);
}

bool box_final_round(void)
{
    const struct check_final_reader reader = {.members = 1, .limit_ns = 240 * SECOND, .send = send_final};
    return check_final_round(box.check, ++box.now, &reader, true);
}

const char *box_why_unchecked(void)
{
    check_ledger_close(box.check);
    for (enum check_fact fact = 0; fact < CHECK_FACT_COUNT; fact++) {
        check_fact_shown(box.check, fact);
    }
    return check_verdict_give(box.check).why_not_judged;
}

bool box_is_exempt(const char *words)
{
    uint32_t count = 0;
    const struct check_limit *limits = check_limits(box.check, &count);
    for (uint32_t slot = 0; slot < count; slot++) {
        if (limits[slot].kind == CHECK_LIMIT_EVIDENCE && strstr(limits[slot].text, words)) {
            return true;
        }
    }
    return false;
}

void box_expect_silence(void)
{
    check_end(box.check, box.now);
    const struct check_violation *violation = check_first(box.check);
    cr_assert_null(violation, "%s", violation ? violation->sentence : "");
    cr_assert_null(check_inconclusive(box.check));
}

void box_expect(enum check_judge checker, const char *words)
{
    const struct check_violation *violation = check_first(box.check);
    cr_assert(violation && violation->judge == checker && strstr(violation->sentence, words),
              "expected \"%s\", found %s: %s", words,
              violation ? check_info(violation->judge)->name : "nothing",
              violation ? violation->sentence : "");
}
