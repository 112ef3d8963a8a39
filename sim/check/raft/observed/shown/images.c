/* The least that a member has, by its own messages. Each change adds an image, since a reply is compared with the one
 * from before its request arrived. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/raft/observed/shown/state.h"

static const struct shown_image empty;

const struct shown_image *shown_image_now(const struct shown_member *member)
{
    return shown_image_before(member, UINT32_MAX);
}

const struct shown_image *shown_image_before(const struct shown_member *member, uint32_t moment)
{
    for (uint32_t age = 0; age < member->image_count && age < SHOWN_IMAGES_MAX; age++) {
        const struct shown_image *image = &member->images[(member->image_count - 1 - age) % SHOWN_IMAGES_MAX];
        if (image->moment < moment) {
            return image;
        }
    }
    return &empty;
}

static struct shown_image *add_image(const struct check_rules *rules, struct shown_member *member)
{
    const struct shown_image *latest = shown_image_now(member);
    struct shown_image *image = &member->images[member->image_count++ % SHOWN_IMAGES_MAX];
    *image = *latest;
    image->moment = rules->moment;
    return image;
}

void shown_image_restart(struct check_rules *rules, struct shown_member *member)
{
    if (member->image_count == 0) {
        return;
    }

    struct shown_image image = *shown_image_now(member);
    image.moment = rules->moment;
    image.term = image.durable_term;
    image.term_proof = image.durable_proof;
    member->images[0] = image;
    member->image_count = 1;
}

void shown_image_add_term(struct check_rules *rules, const struct check_sighting *proof, raft_term term,
                          bool is_durable)
{
    struct shown_member *member = shown_member(rules, proof->from);
    const struct shown_image *latest = shown_image_now(member);
    bool is_new = term > latest->term;
    bool is_newly_durable = is_durable && term > latest->durable_term;
    /* A proof from this incarnation rules out that a restart has lost the term. */
    bool is_fresher = term == latest->term && latest->term_proof.sent.incarnation != proof->sent.incarnation;
    if (!is_new && !is_newly_durable && !is_fresher) {
        return;
    }

    struct shown_image *image = add_image(rules, member);
    if (is_new || is_fresher) {
        image->term = term;
        image->term_proof = *proof;
    }
    if (is_newly_durable) {
        image->durable_term = term;
        image->durable_proof = *proof;
    }
}

/* A later leader's append may have arrived already, and be handled next. */
static struct rules_place cut_by_later_leaders(struct check_rules *rules, const struct rules_member *member,
                                               raft_term number, struct rules_place log)
{
    if (shown_member(rules, member->number)->heard_term <= number) {
        return log;
    }
    for (struct rules_term *term = member->cluster->terms; term; term = term->next) {
        if (term->number > number && term->leader != RAFT_NONE) {
            log = rules_common_prefix(member->cluster, log, term->known);
        }
    }
    return log;
}

void shown_image_add_log(struct check_rules *rules, const struct rules_member *member,
                         const struct check_sighting *proof, raft_term term, struct rules_place log)
{
    struct shown_member *own = shown_member(rules, member->number);
    const struct shown_image *latest = shown_image_now(own);
    struct rules_place kept = cut_by_later_leaders(rules, member, term, log);
    if (term < latest->log_term || kept.index <= latest->log.index) {
        return;
    }

    struct shown_image *image = add_image(rules, own);
    image->log = kept;
    image->acknowledged = log;
    image->log_term = term;
    image->log_proof = *proof;
    image->log_incarnation = own->incarnation;
    image->is_log_confirmed = false;
}

void shown_image_confirm_log(struct check_rules *rules, const struct rules_member *member,
                             struct rules_place entry)
{
    struct shown_member *own = shown_member(rules, member->number);
    const struct shown_image *latest = shown_image_now(own);
    bool is_news = !latest->is_log_confirmed || latest->log_incarnation != own->incarnation;
    if (is_news && latest->log.index > 0 && rules_has(member->cluster, entry, latest->log)) {
        struct shown_image *image = add_image(rules, own);
        image->log_incarnation = own->incarnation;
        image->is_log_confirmed = true;
    }
}

void shown_image_cut(struct check_rules *rules, const struct rules_member *member, raft_term term,
                     struct rules_place log)
{
    struct shown_member *own = shown_member(rules, member->number);
    for (uint32_t slot = 0; slot < own->image_count && slot < SHOWN_IMAGES_MAX; slot++) {
        struct shown_image *image = &own->images[slot];
        if (term > image->log_term) {
            image->log = rules_common_prefix(member->cluster, image->log, log);
        }
    }
}
