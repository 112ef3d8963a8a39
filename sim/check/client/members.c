/* Member lists, as clients see them. A list may be stale, so during a run it only has to be explicable by
 * the changes that were sent and not rejected. After healing, all lists must be equal and must show every
 * change that was acknowledged or listed, unless another can have replaced it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/client/operands.h"

#include <inttypes.h>
#include <stdlib.h>

/* The final lists may disagree for this long, since a change of unknown outcome may still be in flight. */
#define SETTLE_NS (10 * CHECK_SECOND_NS)

/* A member's attributes. Its URL is borrowed from the set of keys, so equal URLs have equal addresses. */
struct listed {
    raft_id id;
    const struct seen_key *url;
    bool is_learner;
};

struct seen_change {
    enum wire_change_kind kind;
    struct listed member; /* The id of an addition is 0 until it is acknowledged. */
    uint64_t sent;        /* Stamps. */
    uint64_t acknowledged;
    const struct seen_cluster *cluster; /* That acknowledged it. */
    bool is_rejected;
    struct seen_witness reply;
    /* The first list that no other change explains; NULL if there is none. */
    const struct seen_cluster *shown_in;
    struct seen_witness shown_by;
    struct listed shown;
};

/* How a member first appeared in a cluster. */
struct seen_listing {
    const struct seen_cluster *cluster;
    struct listed member;
    uint64_t stamp; /* Of the last request that had been sent by then. */
    bool is_initial;
    bool is_original; /* No change of it had been sent by then. */
};

/* The latest final list of each member. */
struct seen_final_lists {
    uint64_t wrong_since_ns;
    struct {
        const struct seen_cluster *cluster;
        struct seen_witness reply;
        uint32_t count;
        struct listed members[RAFT_MEMBERS_MAX];
    } of[RAFT_MEMBERS_MAX + 1];
};

struct list {
    struct check_clients *clients;
    const struct seen_cluster *cluster;
    uint32_t server;
    struct seen_witness reply;
    uint32_t count;
    struct listed members[RAFT_MEMBERS_MAX];
};

void check_members_release(struct check_clients *clients)
{
    free(clients->changes.at);
    free(clients->listings.at);
    free(clients->final_lists);
}

bool check_members_are_changed(const struct check_clients *clients)
{
    return (clients->check->plan.black_box & CHECK_BIT(CONFIGURATION)) &&
           (clients->changes.count > 0 || clients->has_unobserved_membership);
}

static struct listed listed_of(struct check_clients *clients, const struct wire_member *member)
{
    return (struct listed){member->id, check_seen_key(clients, member->peer_url), member->is_learner};
}

static void add_change(struct check_clients *clients, enum wire_change_kind kind,
                       const struct wire_member *member)
{
    struct seen_change change = {.kind = kind, .member = listed_of(clients, member), .sent = clients->stamp};
    change.member.id = kind == WIRE_CHANGE_ADD ? RAFT_NONE : change.member.id;
    *CHECK_PUSH(clients->changes) = change;
}

void check_members_sent(struct check_clients *clients, const struct seen_request *request)
{
    const struct wire_request *sent = &request->message->request;
    if (sent->kind == WIRE_MEMBER_ADD) {
        add_change(clients, WIRE_CHANGE_ADD, &sent->member);
    } else if (sent->kind == WIRE_MEMBER_REMOVE) {
        add_change(clients, WIRE_CHANGE_REMOVE, &sent->member);
    } else if (sent->kind == WIRE_MEMBER_UPDATE) {
        add_change(clients, WIRE_CHANGE_UPDATE, &sent->member);
    } else if (sent->kind == WIRE_MEMBER_PROMOTE) {
        add_change(clients, WIRE_CHANGE_PROMOTE, &sent->member);
    }
    for (uint32_t i = 0; sent->kind == WIRE_MEMBER_CHANGE && i < sent->change_count; i++) {
        add_change(clients, sent->changes[i].kind, &sent->changes[i].member);
    }
}

/* `url` may be NULL. */
static bool is_change_of(const struct seen_change *change, enum wire_change_kind kind, raft_id id,
                         const struct seen_key *url)
{
    bool is_unnamed = kind == WIRE_CHANGE_ADD && change->member.id == RAFT_NONE;
    return change->kind == kind && (is_unnamed || change->member.id == id) &&
           (!url || change->member.url == url);
}

/* A change of this kind and member that was sent, and that was or was not rejected. `url` may be NULL. */
static const struct seen_change *find_change(const struct check_clients *clients, enum wire_change_kind kind,
                                             raft_id id, const struct seen_key *url, bool is_rejected)
{
    for (uint32_t slot = 0; slot < clients->changes.count; slot++) {
        const struct seen_change *change = &clients->changes.at[slot];
        if (is_change_of(change, kind, id, url) && change->is_rejected == is_rejected) {
            return change;
        }
    }
    return NULL;
}

static bool may_have(const struct check_clients *clients, enum wire_change_kind kind, raft_id id)
{
    return find_change(clients, kind, id, NULL, false) != NULL;
}

static const struct listed *find_listed(const struct listed *members, uint32_t count, raft_id id)
{
    for (uint32_t slot = 0; slot < count; slot++) {
        if (members[slot].id == id) {
            return &members[slot];
        }
    }
    return NULL;
}

static const struct seen_listing *find_listing(const struct list *list, raft_id id)
{
    for (uint32_t slot = 0; slot < list->clients->listings.count; slot++) {
        const struct seen_listing *listing = &list->clients->listings.at[slot];
        if (listing->cluster == list->cluster && (id == RAFT_NONE || listing->member.id == id)) {
            return listing;
        }
    }
    return NULL;
}

static const char *member_text(struct check_clients *clients, const struct listed *member)
{
    return check_text(clients, "%s %" PRIx64 " at %s", member->is_learner ? "learner" : "voter", member->id,
                      check_text_key(clients, member->url->name));
}

/* Starts a finding about one member of a list. `claim` is what the list says about it: "lists voter 1f at …". */
static struct check_finding *list_finding(struct check_clients *clients, struct seen_witness reply,
                                          const char *rule, const struct listed *member, const char *claim)
{
    struct check_finding *finding = check_clients_finding(clients, CHECK_CONFIGURATION, reply.member, rule);
    check_finding_number(finding, "listed_id", CHECK_OPERAND_ID, (int64_t)member->id);
    check_finding_number(finding, "learner", CHECK_OPERAND_FLAG, member->is_learner);
    check_finding_bytes(finding, "url", CHECK_OPERAND_TEXT, member->url->name);
    check_add_reply(clients, finding, reply,
                    check_finding_text(finding, "m%" PRIu32 " %s", reply.member, claim));
    return finding;
}

/* The last acknowledged change of this member, or NULL. */
static const struct seen_change *last_acknowledged(const struct check_clients *clients, raft_id id)
{
    for (uint32_t slot = clients->changes.count; slot-- > 0;) {
        if (clients->changes.at[slot].member.id == id && clients->changes.at[slot].acknowledged != 0) {
            return &clients->changes.at[slot];
        }
    }
    return NULL;
}

/* `kind` is the change that would explain the list. */
static void report_unexplained(const struct list *list, enum wire_change_kind kind,
                               const struct listed *member)
{
    static const char *const names[WIRE_CHANGE_KIND_COUNT] = {[WIRE_CHANGE_ADD] = "addition",
                                                              [WIRE_CHANGE_REMOVE] = "removal",
                                                              [WIRE_CHANGE_PROMOTE] = "promotion",
                                                              [WIRE_CHANGE_DEMOTE] = "demotion",
                                                              [WIRE_CHANGE_UPDATE] = "URL update"};
    struct check_clients *clients = list->clients;
    const struct seen_key *url = kind == WIRE_CHANGE_ADD || kind == WIRE_CHANGE_UPDATE ? member->url : NULL;
    const struct seen_change *rejected = find_change(clients, kind, member->id, url, true);
    const char *rule =
        check_text(clients, "%s %s took effect", rejected ? "rejected" : "unrequested", names[kind]);
    const char *verb = kind == WIRE_CHANGE_REMOVE ? "does not list" : "lists";
    const char *claim = check_text(clients, "%s %s", verb, member_text(clients, member));
    struct check_finding *finding = list_finding(clients, list->reply, rule, member, claim);
    if (rejected) {
        check_finding_time(finding, "changed_at", rejected->reply.returned_ns);
        check_add_reply(clients, finding, rejected->reply, check_text(clients, "%s ← rejected", names[kind]));
    }
    const struct seen_change *last = last_acknowledged(clients, member->id);
    if (last) {
        check_add_reply(clients, finding, last->reply,
                        check_text(clients, "%s of member %" PRIx64 " ← ok", names[last->kind], member->id));
    }
    check_finding_describe(finding, "m%" PRIu32 " %s, but %s", list->server, claim,
                           rejected ? "that change was rejected" : "no client requested that change");
    check_clients_submit(clients, finding, 0);
}

/* The list shows a change of this kind. If only one request explains it, that one has taken effect. */
static void require_change(const struct list *list, enum wire_change_kind kind, const struct listed *member,
                           const struct seen_key *url)
{
    struct seen_change *only = NULL;
    for (uint32_t slot = 0; slot < list->clients->changes.count; slot++) {
        struct seen_change *change = &list->clients->changes.at[slot];
        if (is_change_of(change, kind, member->id, url) && !change->is_rejected) {
            if (only) {
                return;
            }
            only = change;
        }
    }
    if (!only) {
        report_unexplained(list, kind, member);
    } else if (!only->shown_in) {
        only->shown_in = list->cluster;
        only->shown_by = list->reply;
        only->shown = *member;
    }
}

/* The first list stands for the initial members, but a removal may have preceded it. A stale list then still has that member. */
static bool may_precede_first_list(const struct list *list, raft_id id)
{
    const struct seen_change *removal = find_change(list->clients, WIRE_CHANGE_REMOVE, id, NULL, false);
    bool is_of_cluster = removal && (!removal->cluster || removal->cluster == list->cluster);
    return is_of_cluster && removal->sent <= find_listing(list, RAFT_NONE)->stamp;
}

static void add_listing(const struct list *list, const struct listed *member, bool is_first_list)
{
    struct check_clients *clients = list->clients;
    bool is_moved = may_have(clients, WIRE_CHANGE_UPDATE, member->id);
    const struct seen_change *addition =
        find_change(clients, WIRE_CHANGE_ADD, member->id, is_moved ? NULL : member->url, false);
    if (!is_first_list && !may_precede_first_list(list, member->id)) {
        require_change(list, WIRE_CHANGE_ADD, member, is_moved ? NULL : member->url);
    }
    *CHECK_PUSH(clients->listings) =
        (struct seen_listing){.cluster = list->cluster,
                              .member = *member,
                              .stamp = clients->stamp,
                              .is_initial = !addition,
                              .is_original = !is_moved &&
                                             !may_have(clients, WIRE_CHANGE_PROMOTE, member->id) &&
                                             !may_have(clients, WIRE_CHANGE_DEMOTE, member->id)};
}

static void check_attributes(const struct list *list, const struct listed *member,
                             const struct listed *original)
{
    enum wire_change_kind role_change = member->is_learner ? WIRE_CHANGE_DEMOTE : WIRE_CHANGE_PROMOTE;
    if (member->is_learner != original->is_learner) {
        require_change(list, role_change, member, NULL);
    }
    if (member->url != original->url) {
        require_change(list, WIRE_CHANGE_UPDATE, member, member->url);
    }
}

/* A forced restart removes all other members, so only later additions explain a second one. */
static void check_forced_list(const struct list *list)
{
    struct check_clients *clients = list->clients;
    const struct listed *survivor = NULL;
    for (const struct listed *member = list->members; member < list->members + list->count; member++) {
        const struct seen_change *addition = find_change(clients, WIRE_CHANGE_ADD, member->id, NULL, false);
        if (addition && (!addition->cluster || addition->cluster == list->cluster)) {
            continue;
        }
        if (survivor) {
            const char *claim = check_text(clients, "lists %s and %s", member_text(clients, survivor),
                                           member_text(clients, member));
            struct check_finding *finding =
                list_finding(clients, list->reply, "member survived a forced restart", member, claim);
            check_finding_number(finding, "other_listed_id", CHECK_OPERAND_ID, (int64_t)survivor->id);
            check_finding_describe(finding, "m%" PRIu32 " %s", list->server, claim);
            check_clients_submit(clients, finding, 0);
        }
        survivor = member;
    }
}

static void check_explicable(const struct list *list)
{
    struct check_clients *clients = list->clients;
    bool is_first_list = !find_listing(list, RAFT_NONE);
    if (is_first_list && list->cluster->generation != 0 &&
        list->cluster->generation == clients->check->generations->forced) {
        check_forced_list(list);
    }
    for (uint32_t slot = 0; slot < list->count; slot++) {
        const struct listed *member = &list->members[slot];
        const struct seen_listing *listing = find_listing(list, member->id);
        if (!listing) {
            add_listing(list, member, is_first_list);
        } else if (listing->is_original) {
            check_attributes(list, member, &listing->member);
        }
    }
    for (uint32_t slot = 0; slot < clients->listings.count; slot++) {
        const struct seen_listing *listing = &clients->listings.at[slot];
        raft_id id = listing->member.id;
        if (listing->cluster == list->cluster && listing->is_initial &&
            !find_listed(list->members, list->count, id)) {
            require_change(list, WIRE_CHANGE_REMOVE, &listing->member, NULL);
        }
    }
}

/* Whether a change that was not over before `change` was sent may have undone it. */
static bool may_be_replaced(const struct check_clients *clients, const struct seen_change *change,
                            enum wire_change_kind kind, const struct seen_key *url)
{
    for (uint32_t slot = 0; slot < clients->changes.count; slot++) {
        const struct seen_change *other = &clients->changes.at[slot];
        if (other != change && is_change_of(other, kind, change->member.id, url) && !other->is_rejected &&
            (other->acknowledged == 0 || other->acknowledged > change->sent)) {
            return true;
        }
    }
    return false;
}

/* Describes how the list contradicts an acknowledged change; NULL if it does not. */
static const char *lost_change(const struct list *list, const struct seen_change *change)
{
    struct check_clients *clients = list->clients;
    const struct listed *member = find_listed(list->members, list->count, change->member.id);
    bool is_lost = false;
    if (!member) {
        is_lost =
            change->kind != WIRE_CHANGE_REMOVE && !may_have(clients, WIRE_CHANGE_REMOVE, change->member.id);
        return is_lost ? check_text(clients, "does not list member %" PRIx64 ", which was not removed",
                                    change->member.id)
                       : NULL;
    }
    const char *done = "removed";
    if (change->kind == WIRE_CHANGE_REMOVE) {
        is_lost = true;
    } else if (change->kind == WIRE_CHANGE_UPDATE) {
        is_lost = member->url != change->member.url &&
                  !may_be_replaced(clients, change, WIRE_CHANGE_UPDATE, member->url);
        done = "moved to another URL";
    } else if (change->kind != WIRE_CHANGE_ADD) {
        bool is_promotion = change->kind == WIRE_CHANGE_PROMOTE;
        is_lost =
            member->is_learner == is_promotion &&
            !may_be_replaced(clients, change, is_promotion ? WIRE_CHANGE_DEMOTE : WIRE_CHANGE_PROMOTE, NULL);
        done = is_promotion ? "promoted" : "demoted";
    }
    return is_lost ? check_text(clients, "lists %s, which was %s", member_text(clients, member), done) : NULL;
}

/* A member of `members` that `others` lacks or lists differently; NULL if there is none. */
static const struct listed *first_difference(const struct listed *members, uint32_t count,
                                             const struct listed *others, uint32_t other_count)
{
    for (uint32_t slot = 0; slot < count; slot++) {
        const struct listed *other = find_listed(others, other_count, members[slot].id);
        if (!other || other->url != members[slot].url || other->is_learner != members[slot].is_learner) {
            return &members[slot];
        }
    }
    return NULL;
}

static struct check_finding *difference_finding(struct check_clients *clients, const struct listed *member,
                                                struct seen_witness with, struct seen_witness without)
{
    const char *claim = check_text(clients, "lists %s", member_text(clients, member));
    struct check_finding *finding = list_finding(clients, with, "member lists differ", member, claim);
    check_finding_number(finding, "other_member", CHECK_OPERAND_MACHINE, without.member);
    check_add_reply(clients, finding, without,
                    check_text(clients, "m%" PRIu32 " does not list %s", without.member,
                               member_text(clients, member)));
    check_finding_describe(finding, "after healing, m%" PRIu32 " %s, but m%" PRIu32 " does not", with.member,
                           claim, without.member);
    return finding;
}

/* For a change that only an earlier list has confirmed. NULL unless the final list lacks it. */
static struct check_finding *undone_change(const struct list *list, struct seen_change change)
{
    struct check_clients *clients = list->clients;
    change.member.id = change.shown.id;
    const char *fault = lost_change(list, &change);
    if (!fault) {
        return NULL;
    }
    struct check_finding *finding =
        list_finding(clients, list->reply, "listed change lost", &change.shown, fault);
    check_add_reply(clients, finding, change.shown_by,
                    check_text(clients, "a list shows the change of member %" PRIx64, change.shown.id));
    check_finding_describe(finding,
                           "after healing, m%" PRIu32 " %s; m%" PRIu32 " had listed the change at %s",
                           list->server, fault, change.shown_by.member,
                           check_seconds(clients->check, change.shown_by.returned_ns));
    return finding;
}

/* NULL if the list is right. */
static struct check_finding *final_fault(const struct list *list, const struct seen_final_lists *lists)
{
    struct check_clients *clients = list->clients;
    for (uint32_t slot = 0; slot < clients->changes.count && !clients->has_unobserved_membership; slot++) {
        const struct seen_change *change = &clients->changes.at[slot];
        const char *fault = change->cluster == list->cluster ? lost_change(list, change) : NULL;
        if (fault) {
            const struct listed *listed = find_listed(list->members, list->count, change->member.id);
            struct check_finding *finding = list_finding(clients, list->reply, "acknowledged change lost",
                                                         listed ? listed : &change->member, fault);
            check_finding_time(finding, "changed_at", change->reply.returned_ns);
            check_add_reply(clients, finding, change->reply,
                            check_text(clients, "change of member %" PRIx64 " ← ok", change->member.id));
            check_finding_describe(finding, "after healing, m%" PRIu32 " %s", list->server, fault);
            return finding;
        }
    }
    for (uint32_t other = 1; other <= RAFT_MEMBERS_MAX; other++) {
        if (lists->of[other].cluster != list->cluster) {
            continue;
        }
        const struct listed *theirs = lists->of[other].members;
        const struct listed *extra =
            first_difference(list->members, list->count, theirs, lists->of[other].count);
        if (extra) {
            return difference_finding(clients, extra, list->reply, lists->of[other].reply);
        }
        const struct listed *lacking =
            first_difference(theirs, lists->of[other].count, list->members, list->count);
        if (lacking) {
            return difference_finding(clients, lacking, lists->of[other].reply, list->reply);
        }
    }
    struct check_finding *finding = NULL;
    for (uint32_t slot = 0; slot < clients->changes.count && !clients->has_unobserved_membership && !finding;
         slot++) {
        if (clients->changes.at[slot].shown_in == list->cluster) {
            finding = undone_change(list, clients->changes.at[slot]);
        }
    }
    return finding;
}

static void check_final(const struct list *list)
{
    struct check_clients *clients = list->clients;
    if (!clients->final_lists) {
        clients->final_lists = base_zalloc(&sim_memory, sizeof *clients->final_lists);
    }
    struct seen_final_lists *lists = clients->final_lists;
    lists->of[list->server].cluster = list->cluster;
    lists->of[list->server].reply = list->reply;
    lists->of[list->server].count = list->count;
    memcpy(lists->of[list->server].members, list->members, sizeof list->members);
    struct check_finding *fault = final_fault(list, lists);
    if (!fault) {
        return;
    }
    lists->wrong_since_ns = lists->wrong_since_ns != 0 ? lists->wrong_since_ns : clients->now;
    if (clients->now > lists->wrong_since_ns + SETTLE_NS) {
        check_clients_submit(clients, fault, 0);
    } else {
        check_finding_free(fault);
        clients->needs_final_round = true;
    }
}

static void check_list(struct check_clients *clients, const struct seen_cluster *cluster,
                       struct seen_witness reply, const struct wire_response *response, bool is_final)
{
    struct list list = {.clients = clients, .cluster = cluster, .server = reply.member, .reply = reply};
    if (!(clients->check->plan.black_box & CHECK_BIT(CONFIGURATION))) {
        return;
    }
    for (; list.count < response->member_count && list.count < RAFT_MEMBERS_MAX; list.count++) {
        list.members[list.count] = listed_of(clients, &response->members[list.count]);
    }
    check_clients_arm(clients, CHECK_CONFIGURATION);
    if (!clients->has_unobserved_membership) {
        check_explicable(&list);
    }
    if (is_final) {
        check_final(&list);
    }
}

/* The reply to an addition lists the new member under its URL, unless a later change has been applied too. */
static void name_addition(struct check_clients *clients, struct seen_change *change,
                          const struct wire_response *response)
{
    for (uint32_t i = 0; i < response->member_count; i++) {
        if (base_bytes_equal(response->members[i].peer_url, change->member.url->name)) {
            change->member.id = response->members[i].id;
        }
    }
    const struct list list = {.clients = clients, .cluster = change->cluster};
    if (change->member.id == RAFT_NONE) {
        change->cluster = NULL;
    } else if (change->cluster && find_listing(&list, RAFT_NONE) && !find_listing(&list, change->member.id)) {
        *CHECK_PUSH(clients->listings) =
            (struct seen_listing){.cluster = change->cluster, .member = change->member, .is_original = true};
    }
}

void check_members_replied(struct check_clients *clients, const struct seen_cluster *cluster,
                           const struct seen_request *request, const struct wire_response *response)
{
    bool is_list = request->message->request.kind == WIRE_MEMBER_LIST;
    bool is_change = false;
    for (uint32_t slot = clients->changes.count;
         slot-- > 0 && clients->changes.at[slot].sent >= request->stamp;) {
        struct seen_change *change = &clients->changes.at[slot];
        if (change->sent != request->stamp) {
            continue;
        }
        is_change = true;
        change->reply = check_witness_of(request, SEEN_IN_ACK);
        if (response->status != BASE_OK) {
            change->is_rejected = true;
            if (change->shown_in && cluster) {
                const struct list list = {.clients = clients,
                                          .server = change->shown_by.member,
                                          .reply = change->shown_by};
                report_unexplained(&list, change->kind, &change->shown);
            }
            continue;
        }
        change->acknowledged = clients->stamp;
        change->cluster = cluster;
        if (change->kind == WIRE_CHANGE_ADD) {
            name_addition(clients, change, response);
        }
    }
    if (cluster && response->status == BASE_OK && (is_list || (is_change && response->member_count > 0))) {
        check_list(clients, cluster, check_witness_of(request, SEEN_IN_READ), response,
                   is_list && request->stamp > clients->final_stamp);
    }
}

void check_member_list(struct check *check, uint64_t now, uint32_t member,
                       const struct wire_response *response)
{
    struct check_clients *clients = check_clients_enter(check, now);
    /* A restart alone excuses lost keys in a lossy scenario, but no unrequested change of the membership. */
    if (clients && (check->generations->of[member] >= check->generations->intact_from ||
                    (check->generations->lost_disk == 0 && check->damage[0] == '\0'))) {
        check_list(clients, check_seen_cluster(clients, response->cluster_id, check->generations->of[member]),
                   (struct seen_witness){.member = member, .returned_ns = now}, response, false);
    }
}
