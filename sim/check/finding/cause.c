/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/cause.h"

#include "sim/check/state.h"

#define OPERAND "likely_cause"

void check_finding_suggest(struct check_finding *finding, const char *place, const char *text)
{
    if (!check_finding_cause(finding)) {
        const char *cause = place ? check_finding_text(finding, "%s: %s", place, text) : text;
        check_finding_bytes(finding, OPERAND, CHECK_OPERAND_TEXT, base_bytes_of(cause));
    }
}

void check_suggest_cause(struct check *check, const char *place, const char *text)
{
    if (check->is_violated) {
        check_finding_suggest(check->finding, place, text);
        check_finding_hide_environment(check->finding);
    }
}

void check_prefer_cause(struct check *check, const char *place, const char *text)
{
    const char *earlier = check->is_violated ? check_finding_cause(check->finding) : NULL;
    if (!earlier) {
        check_suggest_cause(check, place, text);
        return;
    }
    const char *both = check_finding_text(check->finding, "%s: %s. Or else: %s", place, text, earlier);
    check_finding_bytes(check->finding, OPERAND, CHECK_OPERAND_TEXT, base_bytes_of(both));
    check_finding_hide_environment(check->finding);
}

void check_add_observation(struct check *check, const char *text)
{
    if (check->is_violated) {
        check_finding_note(check->finding, "%s", text);
        check_finding_hide_environment(check->finding);
        check_finding_render(check->finding, &check->violation);
    }
}

const char *check_finding_cause(const struct check_finding *finding)
{
    const struct check_operand *operand = check_finding_operand(finding, OPERAND);
    return operand ? (const char *)operand->bytes.data : NULL;
}
