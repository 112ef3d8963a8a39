/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/broken_rule.h"

#include "sim/check/state.h"

#include <assert.h>

static void set_text(struct check_finding *finding, const char *name, const char *text)
{
    if (text[0] != '\0') {
        check_finding_bytes(finding, name, CHECK_OPERAND_TEXT, base_bytes_of(text));
    }
}

void check_finding_set_broken_rule(struct check_finding *finding, const struct check_broken_rule *rule)
{
    set_text(finding, "raft_rules", "on");
    set_text(finding, "broken_rule", rule->name);
    check_finding_number(finding, "broken_by", CHECK_OPERAND_MACHINE, rule->member);
    set_text(finding, "broken_how", rule->cause);
    set_text(finding, "rule_text", rule->text);
    set_text(finding, "also_broken", rule->others);
    if (rule->is_doubtful) {
        set_text(finding, "broken_possibly", "yes");
    }
    check_finding_hide_environment(finding);
}

void check_name_broken_rule(struct check *check, const struct check_broken_rule *rule)
{
    assert(check->is_violated);
    check_finding_set_broken_rule(check->finding, rule);
}

void check_name_other_breaches(struct check *check, const char *others)
{
    assert(check->is_violated);
    set_text(check->finding, "raft_rules", "on");
    set_text(check->finding, "also_broken", others);
}

void check_set_cause_finder(struct check *check, struct check_cause_finder finder)
{
    check->find_cause = finder.find;
    check->cause_context = finder.context;
}

static const char *text_of(const struct check_finding *finding, const char *name)
{
    const struct check_operand *operand = check_finding_operand(finding, name);
    if (!operand || operand->kind != CHECK_OPERAND_TEXT) {
        return "";
    }
    return (const char *)operand->bytes.data;
}

bool check_finding_broken_rule(const struct check_finding *finding, struct check_broken_rule *out)
{
    if (!finding) {
        return false;
    }

    *out = (struct check_broken_rule){.name = text_of(finding, "broken_rule"),
                                      .cause = text_of(finding, "broken_how"),
                                      .text = text_of(finding, "rule_text"),
                                      .others = text_of(finding, "also_broken"),
                                      .is_doubtful = check_finding_cause_is_doubtful(finding)};
    const struct check_operand *member = check_finding_operand(finding, "broken_by");
    if (member) {
        out->member = (uint32_t)member->number;
    }
    return out->cause[0] != '\0' || out->others[0] != '\0';
}

const char *check_finding_cause_name(const struct check_finding *finding)
{
    if (check_finding_operand(finding, "broken_how")) {
        return text_of(finding, "broken_rule");
    }
    if (check_finding_operand(finding, "raft_rules")) {
        return CHECK_NO_CAUSE;
    }
    return NULL;
}

bool check_finding_cause_is_doubtful(const struct check_finding *finding)
{
    return check_finding_operand(finding, "broken_possibly") != NULL;
}
