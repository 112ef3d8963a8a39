/* The rule of Raft whose breach has caused a finding. Its parts are operands, so they are stored with the finding, and
 * change neither sentence nor signature. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_FINDING_BROKEN_RULE_H
#define SIM_CHECK_FINDING_BROKEN_RULE_H

#include "sim/check/finding/finding.h"

struct check_broken_rule {
    const char *name;   /* The operand `broken_rule`. */
    uint32_t member;    /* `broken_by` */
    const char *cause;  /* `broken_how`: what the member did. */
    const char *text;   /* `rule_text`: what the rule demands. */
    const char *others; /* `also_broken`: the run's other breaches; may be "". */
    bool is_doubtful;   /* `broken_possibly`: the messages do not show that the breach did the harm. */
};

/* What an entry of --known calls the cause of a finding that the rules could not explain. */
#define CHECK_NO_CAUSE "none"

void check_finding_set_broken_rule(struct check_finding *finding, const struct check_broken_rule *rule);
/* Adds them to the run's violation. */
void check_name_broken_rule(struct check *check, const struct check_broken_rule *rule);
/* Adds only `also_broken`, to a violation that none of the run's breaches explains. */
void check_name_other_breaches(struct check *check, const char *others);
/* Returns false if the finding, which may be NULL, has neither such a cause nor other breaches. The texts are borrowed,
 * and a missing one is "". */
bool check_finding_broken_rule(const struct check_finding *finding, struct check_broken_rule *out);
/* Returns the name of the rule that has caused the finding, or CHECK_NO_CAUSE if the rules were asked and name none.
 * Returns NULL if the rules were not asked. */
const char *check_finding_cause_name(const struct check_finding *finding);
/* Whether that rule was broken, but the messages do not show that this has caused the finding. */
bool check_finding_cause_is_doubtful(const struct check_finding *finding);

/* A run continues past a known finding, and an entry of --known may depend on the cause. With such entries, `find` is
 * therefore called as soon as a violation is reported. A reset removes it. */
struct check_cause_finder {
    void (*find)(void *context);
    void *context;
};

void check_set_cause_finder(struct check *check, struct check_cause_finder finder);

#endif
