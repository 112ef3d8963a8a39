/* The operand of the tests has a line for each test: its name, a tab, and its message. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/others.h"

#include "sim/check/signature.h"
#include "sim/check/table.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char operand_name[] = "other_tests";

const char *check_finding_test(const struct check_finding *finding)
{
    const struct check_operand *operand = check_finding_operand(finding, "test");
    return operand ? (const char *)operand->bytes.data : NULL;
}

const char *check_finding_test_in_message(const struct check_finding *finding)
{
    if (!finding->message || !check_finding_test(finding)) {
        return NULL;
    }
    const char *joint = strstr(finding->message, CHECK_CRASH_AFTER);
    return joint ? joint + strlen(CHECK_CRASH_AFTER) : NULL;
}

void check_finding_name_test(struct check_finding *finding, struct base_bytes name)
{
    check_finding_bytes(finding, "test", CHECK_OPERAND_TEXT, name);
}

void check_finding_set_others(struct check_finding *finding, struct check_finding *const *tests,
                              uint32_t count)
{
    size_t capacity = 1;
    for (uint32_t i = 0; i < count; i++) {
        assert(check_finding_test(tests[i]) && tests[i]->message);
        capacity += strlen(check_finding_test(tests[i])) + strlen(tests[i]->message) + strlen("\t\n");
    }

    char *text = check_resize(NULL, capacity, 1);
    size_t size = 0;
    const char *own = check_finding_test(finding);
    for (uint32_t i = 0; i < count; i++) {
        const char *name = check_finding_test(tests[i]);
        if (!own || strcmp(own, name) != 0) {
            size += (size_t)snprintf(text + size, capacity - size, "%s\t%s\n", name, tests[i]->message);
        }
    }

    if (size > 0) {
        check_finding_bytes(finding, operand_name, CHECK_OPERAND_TEXT, base_bytes_of(text));
    }
    free(text);
}

bool check_finding_has_others(const struct check_finding *finding)
{
    return check_finding_operand(finding, operand_name) != NULL;
}

struct check_finding *check_finding_next_other(const struct check_finding *finding, size_t *at)
{
    const struct check_operand *operand = finding ? check_finding_operand(finding, operand_name) : NULL;
    if (!operand || *at >= operand->bytes.size) {
        return NULL;
    }

    const char *line = (const char *)operand->bytes.data + *at;
    size_t size = strcspn(line, "\n");
    size_t name_size = strcspn(line, "\t\n");
    size_t message_start = name_size < size ? name_size + 1 : size;
    *at += size + 1;

    struct check_finding *other =
        check_finding_new(finding->checker, finding->time_ns, finding->machine, finding->rule);
    other->subject = finding->subject ? check_finding_text(other, "%s", finding->subject) : NULL;
    other->message = check_finding_text(other, "%.*s", (int)(size - message_start), line + message_start);
    check_finding_name_test(other, (struct base_bytes){(const uint8_t *)line, name_size});

    const struct check_operand *runner = check_finding_operand(finding, "runner");
    if (runner) {
        check_finding_number(other, runner->name, runner->kind, runner->number);
    }
    return other;
}

/* --- other known findings --- */

bool check_findings_share_signature(const struct check_finding *a, const struct check_finding *b)
{
    char first[CHECK_SIGNATURE_MAX];
    char second[CHECK_SIGNATURE_MAX];
    check_finding_signature(a, first);
    check_finding_signature(b, second);
    return strcmp(first, second) == 0;
}

static bool is_same(const struct check_finding *a, const struct check_finding *b)
{
    if (a->bug.id && b->bug.id) {
        return strcmp(a->bug.id, b->bug.id) == 0;
    }
    return !a->bug.id && !b->bug.id && check_findings_share_signature(a, b);
}

static bool includes(const struct check_finding *finding, const struct check_finding *other)
{
    for (uint32_t slot = 0; slot < finding->also_count; slot++) {
        if (is_same(finding->also[slot], other)) {
            return true;
        }
    }
    return is_same(finding, other);
}

static void add_one(struct check_finding *finding, const struct check_finding *other)
{
    if (includes(finding, other)) {
        return;
    }

    struct check_finding alone = *other;
    alone.also_count = 0;
    finding->also =
        check_resize((void *)finding->also, finding->also_count + 1, sizeof(struct check_finding *));
    finding->also[finding->also_count++] = check_finding_copy(&alone);
}

void check_finding_add_also(struct check_finding *finding, const struct check_finding *other)
{
    assert(finding != other);
    add_one(finding, other);
    for (uint32_t slot = 0; slot < other->also_count; slot++) {
        assert(other->also[slot]->also_count == 0);
        add_one(finding, other->also[slot]);
    }
}
