/* SPDX-License-Identifier: Apache-2.0 */
#include "core/member/self.h"

uint64_t member_request_timeout(const struct member *member)
{
    return MEMBER_REQUEST_BASE_NS + UINT64_C(2) * member->config.election_ticks * member->config.tick_ns;
}

uint64_t member_change_timeout(const struct member *member)
{
    return 2 * member_request_timeout(member);
}

uint64_t member_streams_end_ns(const struct member *member)
{
    if (member->leader != RAFT_NONE) {
        return HOST_NEVER;
    }
    uint64_t every_ns = member->config.election_ticks * member->config.tick_ns;
    return (member->leader_lost_ns / every_ns + MEMBER_LEADERLESS_LOOKS) * every_ns;
}

bool member_is_leader(const struct member *member)
{
    return member->role == RAFT_LEADER;
}

static const char *const end_words[MEMBER_END_COUNT] = {
    [MEMBER_END_OTHER] = "",
    [MEMBER_END_STOPPED] = "stopped",
    [MEMBER_END_REMOVED] = "removed",
    [MEMBER_END_OPTIONS] = "options",
    [MEMBER_END_BOOTSTRAP] = "bootstrap",
    [MEMBER_END_RESTORE] = "restore",
    [MEMBER_END_DISK] = "disk",
    [MEMBER_END_LOG] = "log",
    [MEMBER_END_SNAPSHOT] = "snapshot",
    [MEMBER_END_CORRUPT] = "corrupt",
};

enum member_end member_end_of(struct base_bytes reason)
{
    struct base_bytes word = {.data = reason.data};
    while (word.size < reason.size && reason.data[word.size] != ':') {
        word.size++;
    }
    enum member_end end = MEMBER_END_COUNT - 1;
    while (end > MEMBER_END_OTHER && !base_bytes_equal(word, base_bytes_of(end_words[end]))) {
        end--;
    }
    return end;
}

void member_stop(struct member *member, enum member_end end, const char *detail)
{
    if (member->is_stopped) {
        return;
    }
    member->is_stopped = true;
    base_buffer_reset(&member->scratch);
    const struct base_bytes parts[] = {base_bytes_of(end_words[end]), base_bytes_of(": "),
                                       base_bytes_of(detail)};
    for (uint32_t i = 0; i < (detail[0] == '\0' ? 1 : 3); i++) {
        memcpy(base_buffer_extend(&member->scratch, parts[i].size), parts[i].data, parts[i].size);
    }
    member->host->stop(member->host->context, base_buffer_view(&member->scratch));
}

void member_apply_wake(struct member *member)
{
    if (!member->apply.is_woken) {
        member->apply.is_woken = true;
        member->host->wake(member->host->context, HOST_APPLY);
    }
}
