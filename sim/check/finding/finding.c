/* Builds and copies findings. A finding keeps a list of every text that it has allocated, so fields can be assigned and
 * replaced freely, and are all freed together. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/finding.h"

#include "sim/base/environment.h"
#include "sim/check/table.h"

#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Returns `size` bytes, followed by a zero byte. */
static char *allocate_text(struct check_finding *finding, size_t size)
{
    char *text = check_resize(NULL, size + 1, 1);
    text[size] = '\0';
    finding->texts = check_resize(finding->texts, finding->text_count + 1, sizeof *finding->texts);
    finding->texts[finding->text_count++] = text;
    return text;
}

__attribute__((format(printf, 2, 0))) static const char *format_text(struct check_finding *finding,
                                                                     const char *format, va_list arguments)
{
    va_list measured;
    va_copy(measured, arguments);
    int size = vsnprintf(NULL, 0, format, measured);
    va_end(measured);
    assert(size >= 0);
    char *text = allocate_text(finding, (size_t)size);
    (void)vsnprintf(text, (size_t)size + 1, format, arguments);
    for (char *at = text; *at != '\0'; at++) {
        if ((unsigned char)*at < ' ' || *at == 0x7f) {
            *at = '?';
        }
    }
    return text;
}

const char *check_finding_text(struct check_finding *finding, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const char *text = format_text(finding, format, arguments);
    va_end(arguments);
    return text;
}

static const char *copy_text(struct check_finding *finding, const char *text)
{
    return text ? check_finding_text(finding, "%s", text) : NULL;
}

struct check_finding *check_finding_new(enum check_judge checker, uint64_t time_ns, uint32_t machine,
                                        const char *rule)
{
    assert(checker < CHECK_COUNT);
    struct check_finding *finding = check_resize(NULL, 1, sizeof *finding);
    *finding = (struct check_finding){.checker = checker, .time_ns = time_ns, .machine = machine};
    finding->rule = copy_text(finding, rule);
    return finding;
}

static void add_operand(struct check_finding *finding, struct check_operand operand)
{
    char *bytes = allocate_text(finding, operand.bytes.size);
    if (operand.bytes.size > 0) {
        memcpy(bytes, operand.bytes.data, operand.bytes.size);
    }
    operand.bytes.data = (const uint8_t *)bytes;
    operand.name = copy_text(finding, operand.name);
    const struct check_operand *earlier = check_finding_operand(finding, operand.name);
    if (earlier && strcmp(operand.name, "keys") != 0) {
        finding->operands[earlier - finding->operands] = operand;
        return;
    }
    finding->operands = check_resize(finding->operands, finding->operand_count + 1, sizeof operand);
    finding->operands[finding->operand_count++] = operand;
}

struct check_finding *check_finding_copy(const struct check_finding *finding)
{
    if (!finding) {
        return NULL;
    }
    struct check_finding *copy =
        check_finding_new(finding->checker, finding->time_ns, finding->machine, finding->rule);
    copy->location = copy_text(copy, finding->location);
    copy->subject = copy_text(copy, finding->subject);
    copy->message = copy_text(copy, finding->message);
    copy->frame = copy_text(copy, finding->frame);
    copy->detail = copy_text(copy, finding->detail);
    copy->is_of_one_key = finding->is_of_one_key;
    copy->is_hang = finding->is_hang;
    copy->bug.id = copy_text(copy, finding->bug.id);
    copy->bug.title = copy_text(copy, finding->bug.title);
    copy->bug.fix = copy_text(copy, finding->bug.fix);
    copy->bug.resembles = copy_text(copy, finding->bug.resembles);
    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        add_operand(copy, finding->operands[slot]);
    }
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        check_finding_witness(copy, finding->witness[slot]);
    }
    for (uint32_t slot = 0; slot < finding->note_count; slot++) {
        check_finding_note(copy, "%s", finding->notes[slot]);
    }
    for (uint32_t slot = 0; slot < finding->also_count; slot++) {
        copy->also = check_resize((void *)copy->also, slot + 1, sizeof(struct check_finding *));
        copy->also[copy->also_count++] = check_finding_copy(finding->also[slot]);
    }
    return copy;
}

void check_finding_free(struct check_finding *finding)
{
    if (!finding) {
        return;
    }
    for (uint32_t slot = 0; slot < finding->text_count; slot++) {
        free(finding->texts[slot]);
    }
    for (uint32_t slot = 0; slot < finding->also_count; slot++) {
        check_finding_free(finding->also[slot]);
    }
    free((void *)finding->also);
    free(finding->texts);
    free(finding->operands);
    free(finding->witness);
    free(finding->notes);
    free(finding);
}

void check_finding_number(struct check_finding *finding, const char *name, enum check_operand_kind kind,
                          int64_t number)
{
    assert(kind < CHECK_OPERAND_KEY);
    if (number == 0 && (kind == CHECK_OPERAND_MACHINE || kind == CHECK_OPERAND_LEASE)) {
        return;
    }
    add_operand(finding, (struct check_operand){.name = name, .kind = kind, .number = number});
}

void check_finding_time(struct check_finding *finding, const char *name, uint64_t time_ns)
{
    check_finding_number(finding, name, CHECK_OPERAND_TIME,
                         time_ns < INT64_MAX ? (int64_t)time_ns : INT64_MAX);
}

void check_finding_bytes(struct check_finding *finding, const char *name, enum check_operand_kind kind,
                         struct base_bytes bytes)
{
    assert(kind >= CHECK_OPERAND_KEY);
    assert(kind < CHECK_OPERAND_KIND_COUNT);
    add_operand(finding, (struct check_operand){.name = name, .kind = kind, .bytes = bytes});
}

void check_finding_witness(struct check_finding *finding, struct check_witness operation)
{
    assert(operation.text || (operation.action && operation.key));
    operation.text = copy_text(finding, operation.text);
    operation.action = copy_text(finding, operation.action);
    operation.key = copy_text(finding, operation.key);
    operation.value = copy_text(finding, operation.value);
    operation.expected = copy_text(finding, operation.expected);
    operation.label = copy_text(finding, operation.label);
    operation.reason = copy_text(finding, operation.reason);
    finding->witness = check_resize(finding->witness, finding->witness_count + 1, sizeof operation);
    finding->witness[finding->witness_count++] = operation;
}

void check_finding_describe(struct check_finding *finding, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const char *more = format_text(finding, format, arguments);
    va_end(arguments);
    finding->detail = check_finding_text(finding, "%s%s", finding->detail ? finding->detail : ": ", more);
}

void check_finding_note(struct check_finding *finding, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const char *note = format_text(finding, format, arguments);
    va_end(arguments);
    finding->notes = check_resize(finding->notes, finding->note_count + 1, sizeof *finding->notes);
    finding->notes[finding->note_count++] = note;
}

static void hide_environment(struct check_finding *finding, const char **text)
{
    struct base_bytes bytes = base_bytes_of(*text ? *text : "");
    char *hidden = sim_environment_hide(&bytes, SIM_HIDE_LONG);
    if (hidden) {
        *text = copy_text(finding, hidden);
        free(hidden);
    }
}

void check_finding_hide_environment(struct check_finding *finding)
{
    hide_environment(finding, &finding->message);
    hide_environment(finding, &finding->detail);
    for (uint32_t slot = 0; slot < finding->note_count; slot++) {
        hide_environment(finding, &finding->notes[slot]);
    }
    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        struct base_bytes *bytes = &finding->operands[slot].bytes;
        enum sim_hiding hiding = SIM_HIDE_LONG;
        if (finding->operands[slot].kind == CHECK_OPERAND_VALUE) {
            hiding = SIM_HIDE_HEAD;
        }
        char *hidden = sim_environment_hide(bytes, hiding);
        if (hidden) {
            bytes->data = memcpy(allocate_text(finding, bytes->size), hidden, bytes->size);
            free(hidden);
        }
    }
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        struct check_witness *operation = &finding->witness[slot];
        hide_environment(finding, &operation->text);
        hide_environment(finding, &operation->key);
        hide_environment(finding, &operation->value);
        hide_environment(finding, &operation->expected);
    }
}

const struct check_operand *check_finding_operand(const struct check_finding *finding, const char *name)
{
    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        if (strcmp(finding->operands[slot].name, name) == 0) {
            return &finding->operands[slot];
        }
    }
    return NULL;
}
