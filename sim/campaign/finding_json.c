/* Decoding must give back the same bytes, or a finding's signature would depend on whether it has been stored. Keys and
 * servers' messages need not be UTF-8, which JSON strings must be, so such a text becomes an array of its bytes. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/finding_json.h"

#include "sim/base/memory.h"
#include "sim/campaign/names.h"
#include "sim/check/finding/others.h"
#include "sim/world/options.h"

#include <assert.h>
#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

static const char *const kind_names[CHECK_OPERAND_KIND_COUNT] = {[CHECK_OPERAND_NUMBER] = "number",
                                                                 [CHECK_OPERAND_FLAG] = "flag",
                                                                 [CHECK_OPERAND_TIME] = "time_ns",
                                                                 [CHECK_OPERAND_MACHINE] = "machine",
                                                                 [CHECK_OPERAND_REVISION] = "revision",
                                                                 [CHECK_OPERAND_INDEX] = "index",
                                                                 [CHECK_OPERAND_TERM] = "term",
                                                                 [CHECK_OPERAND_LEASE] = "lease",
                                                                 [CHECK_OPERAND_ID] = "id",
                                                                 [CHECK_OPERAND_KEY] = "key",
                                                                 [CHECK_OPERAND_VALUE] = "value",
                                                                 [CHECK_OPERAND_TEXT] = "text"};

static const char *const outcome_names[] = {
    [CHECK_TXN_UNKNOWN] = "unknown", [CHECK_TXN_OK] = "ok", [CHECK_TXN_FAILED] = "failed"};

/* --- encoding --- */

static json_t *encode_bytes(struct base_bytes bytes)
{
    json_t *value = NULL;
    if (!memchr(bytes.data, 0, bytes.size)) {
        value = json_stringn((const char *)bytes.data, bytes.size);
    }
    if (!value) {
        value = json_array();
        for (size_t at = 0; at < bytes.size; at++) {
            json_array_append_new(value, json_integer(bytes.data[at]));
        }
    }
    return value;
}

static json_t *encode_machine(uint32_t machine)
{
    return json_sprintf("%c%" PRIu32, sim_machine_letter(machine), sim_client_number(machine));
}

/* These three leave out a field that is NULL or 0. */
static void put_text(json_t *object, const char *name, const char *text)
{
    if (text) {
        json_object_set_new(object, name, encode_bytes(base_bytes_of(text)));
    }
}

static void put_number(json_t *object, const char *name, uint64_t number)
{
    if (number != 0) {
        json_object_set_new(object, name, json_integer((json_int_t)number));
    }
}

static void put_machine(json_t *object, const char *name, uint32_t machine)
{
    if (machine != 0) {
        json_object_set_new(object, name, encode_machine(machine));
    }
}

static json_t *encode_operand(const struct check_operand *operand)
{
    json_t *value = NULL;
    if (operand->kind >= CHECK_OPERAND_KEY) {
        value = encode_bytes(operand->bytes);
    } else if (operand->kind == CHECK_OPERAND_FLAG) {
        value = json_boolean(operand->number != 0);
    } else if (operand->kind == CHECK_OPERAND_MACHINE) {
        value = encode_machine((uint32_t)operand->number);
    } else if (operand->kind == CHECK_OPERAND_LEASE || operand->kind == CHECK_OPERAND_ID) {
        value = json_sprintf("%" PRIx64, (uint64_t)operand->number);
    } else {
        value = json_integer(operand->number);
    }
    return json_pack("{ssssso}", "name", operand->name, "kind", kind_names[operand->kind], "value", value);
}

static json_t *encode_operation(const struct check_witness *operation)
{
    json_t *object = json_object();
    put_machine(object, "client", operation->client);
    put_machine(object, "member", operation->member);
    put_number(object, "sent_ns", operation->sent_ns);
    put_number(object, "returned_ns", operation->returned_ns);
    put_text(object, "outcome", outcome_names[operation->outcome]);
    put_text(object, "text", operation->text);
    put_text(object, "action", operation->action);
    put_text(object, "key", operation->key);
    put_text(object, "value", operation->value);
    put_text(object, "expected", operation->expected);
    put_number(object, "id", operation->id);
    if (operation->label && operation->edge != CHECK_EDGE_NONE) {
        put_text(object, "edge", check_edge_name(operation->edge));
    }
    put_text(object, "label", operation->label);
    put_text(object, "reason", operation->reason);
    return object;
}

static json_t *put_array(json_t *object, const char *name)
{
    json_object_set_new(object, name, json_array());
    return json_object_get(object, name);
}

static json_t *encode_finding(const struct check_finding *finding)
{
    json_t *object = json_object();
    put_text(object, "checker", check_info(finding->checker)->name);
    put_number(object, "time_ns", finding->time_ns);
    put_machine(object, "machine", finding->machine);
    put_text(object, "location", finding->location);
    put_text(object, "subject", finding->subject);
    put_text(object, "rule", finding->rule);
    put_text(object, "message", finding->message);
    put_text(object, "frame", finding->frame);
    put_text(object, "detail", finding->detail);
    put_text(object, "bug_id", finding->bug.id);
    put_text(object, "bug_title", finding->bug.title);
    put_text(object, "bug_fix", finding->bug.fix);
    put_text(object, "resembles", finding->bug.resembles);
    if (finding->is_hang) {
        json_object_set_new(object, "hang", json_true());
    }
    json_t *operands = put_array(object, "operands");
    for (uint32_t slot = 0; slot < finding->operand_count; slot++) {
        json_array_append_new(operands, encode_operand(&finding->operands[slot]));
    }
    json_t *witness = put_array(object, "witness");
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        json_array_append_new(witness, encode_operation(&finding->witness[slot]));
    }
    json_t *notes = put_array(object, "notes");
    for (uint32_t slot = 0; slot < finding->note_count; slot++) {
        json_array_append_new(notes, encode_bytes(base_bytes_of(finding->notes[slot])));
    }
    return object;
}

char *campaign_finding_encode(const struct check_finding *finding)
{
    if (!finding) {
        return NULL;
    }
    json_t *object = encode_finding(finding);
    if (finding->also_count > 0) {
        json_t *also = put_array(object, "also");
        for (uint32_t slot = 0; slot < finding->also_count; slot++) {
            json_array_append_new(also, encode_finding(finding->also[slot]));
        }
    }

    char *text = json_dumps(object, JSON_COMPACT);
    assert(text);
    json_decref(object);
    return text;
}

/* --- decoding --- */

/* The result is for free(), and has a terminator after its `size` bytes. */
static char *decode_bytes(const json_t *value, size_t *size)
{
    if (json_is_string(value)) {
        *size = json_string_length(value);
        return sim_copy_text(json_string_value(value));
    }
    *size = json_array_size(value);
    char *bytes = sim_allocate(*size + 1);
    for (size_t at = 0; at < *size; at++) {
        bytes[at] = (char)json_integer_value(json_array_get(value, at));
    }
    return bytes;
}

static const char *decode_text(struct check_finding *finding, const json_t *value)
{
    size_t size = 0;
    char *bytes = decode_bytes(value, &size);
    const char *text = check_finding_text(finding, "%s", bytes);
    free(bytes);
    return text;
}

static const char *get_text(struct check_finding *finding, const json_t *object, const char *name)
{
    const json_t *value = json_object_get(object, name);
    return value ? decode_text(finding, value) : NULL;
}

/* "" if the field is no string. */
static const char *get_word(const json_t *object, const char *name)
{
    const char *word = json_string_value(json_object_get(object, name));
    return word ? word : "";
}

static uint64_t get_number(const json_t *object, const char *name)
{
    return (uint64_t)json_integer_value(json_object_get(object, name));
}

static uint32_t get_machine(const json_t *object, const char *name)
{
    const char *word = get_word(object, name);
    return word[0] != '\0' ? (uint32_t)campaign_machine_number(word[0], strtoul(word + 1, NULL, 10)) : 0;
}

static void decode_operand(struct check_finding *finding, const json_t *object)
{
    const char *name = get_word(object, "name");
    enum check_operand_kind kind = 0;
    while (strcmp(kind_names[kind], get_word(object, "kind")) != 0) {
        if (++kind == CHECK_OPERAND_KIND_COUNT) {
            return;
        }
    }
    if (kind >= CHECK_OPERAND_KEY) {
        size_t size = 0;
        char *bytes = decode_bytes(json_object_get(object, "value"), &size);
        check_finding_bytes(finding, name, kind, (struct base_bytes){.data = (uint8_t *)bytes, .size = size});
        free(bytes);
    } else if (kind == CHECK_OPERAND_FLAG) {
        check_finding_number(finding, name, kind, json_equal(json_object_get(object, "value"), json_true()));
    } else if (kind == CHECK_OPERAND_MACHINE) {
        check_finding_number(finding, name, kind, get_machine(object, "value"));
    } else if (kind == CHECK_OPERAND_LEASE || kind == CHECK_OPERAND_ID) {
        check_finding_number(finding, name, kind, (int64_t)strtoull(get_word(object, "value"), NULL, 16));
    } else {
        check_finding_number(finding, name, kind, (int64_t)get_number(object, "value"));
    }
}

static bool decode_operation(struct check_finding *finding, const json_t *object)
{
    struct check_witness operation = {.client = get_machine(object, "client"),
                                      .member = get_machine(object, "member"),
                                      .sent_ns = get_number(object, "sent_ns"),
                                      .returned_ns = get_number(object, "returned_ns"),
                                      .text = get_text(finding, object, "text"),
                                      .action = get_text(finding, object, "action"),
                                      .key = get_text(finding, object, "key"),
                                      .value = get_text(finding, object, "value"),
                                      .expected = get_text(finding, object, "expected"),
                                      .id = get_number(object, "id"),
                                      .label = get_text(finding, object, "label"),
                                      .reason = get_text(finding, object, "reason")};
    for (size_t outcome = 0; outcome < sizeof outcome_names / sizeof outcome_names[0]; outcome++) {
        if (strcmp(outcome_names[outcome], get_word(object, "outcome")) == 0) {
            operation.outcome = (enum check_txn_outcome)outcome;
        }
    }
    while (operation.edge < CHECK_EDGE_NONE &&
           strcmp(check_edge_name(operation.edge), get_word(object, "edge")) != 0) {
        operation.edge++;
    }
    if (!operation.text && !(operation.action && operation.key)) {
        return false;
    }
    check_finding_witness(finding, operation);
    return true;
}

static bool decode_fields(struct check_finding *finding, const json_t *object)
{
    finding->location = get_text(finding, object, "location");
    finding->subject = get_text(finding, object, "subject");
    finding->rule = get_text(finding, object, "rule");
    finding->message = get_text(finding, object, "message");
    finding->frame = get_text(finding, object, "frame");
    finding->detail = get_text(finding, object, "detail");
    finding->bug.id = get_text(finding, object, "bug_id");
    finding->bug.title = get_text(finding, object, "bug_title");
    finding->bug.fix = get_text(finding, object, "bug_fix");
    finding->bug.resembles = get_text(finding, object, "resembles");
    finding->is_hang = json_equal(json_object_get(object, "hang"), json_true());
    const json_t *operands = json_object_get(object, "operands");
    for (size_t slot = 0; slot < json_array_size(operands); slot++) {
        decode_operand(finding, json_array_get(operands, slot));
    }
    const json_t *notes = json_object_get(object, "notes");
    for (size_t slot = 0; slot < json_array_size(notes); slot++) {
        check_finding_note(finding, "%s", decode_text(finding, json_array_get(notes, slot)));
    }
    const json_t *witness = json_object_get(object, "witness");
    for (size_t slot = 0; slot < json_array_size(witness); slot++) {
        if (!decode_operation(finding, json_array_get(witness, slot))) {
            return false;
        }
    }
    return finding->rule || finding->detail;
}

static struct check_finding *decode_finding(const json_t *object)
{
    struct check_finding *finding = NULL;
    for (enum check_judge checker = 0; checker < CHECK_COUNT && !finding; checker++) {
        if (strcmp(check_info(checker)->name, get_word(object, "checker")) == 0) {
            finding = check_finding_new(checker, get_number(object, "time_ns"),
                                        get_machine(object, "machine"), NULL);
        }
    }
    if (finding && !decode_fields(finding, object)) {
        check_finding_free(finding);
        finding = NULL;
    }
    return finding;
}

struct check_finding *campaign_finding_decode(const char *text)
{
    if (!text || text[0] == '\0') {
        return NULL;
    }
    json_t *object = json_loads(text, 0, NULL);
    struct check_finding *finding = decode_finding(object);

    const json_t *also = json_object_get(object, "also");
    for (size_t slot = 0; finding && slot < json_array_size(also); slot++) {
        struct check_finding *other = decode_finding(json_array_get(also, slot));
        if (other) {
            check_finding_add_also(finding, other);
        }
        check_finding_free(other);
    }
    json_decref(object);
    return finding;
}
