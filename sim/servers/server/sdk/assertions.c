/* Checks the records of the Antithesis SDKs. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/server/sdk/sdk.h"

#include "core/base/hash.h"
#include "sim/base/environment.h"
#include "sim/check/evidence.h"
#include "sim/check/finding/anchor.h"
#include "sim/check/finding/finding.h"
#include "sim/servers/server/containers/services.h"
#include "sim/world/programs/application.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>

static const char *text_of(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text ? text : "";
}

static void violate(const struct server_node *node, const json_t *assertion, const char *expected)
{
    const json_t *location = json_object_get(assertion, "location");
    const json_t *details = json_object_get(assertion, "details");
    const char *file = text_of(location, "file");
    const char *slash = strrchr(file, '/');
    char *found = json_object_size(details) > 0 ? json_dumps(details, JSON_COMPACT | JSON_SORT_KEYS) : NULL;
    const char *name = node->machine->name;
    struct check_finding *finding =
        check_finding_new(CHECK_EXPECT, node->world->now_ns, node->machine->number, NULL);
    finding->location = check_finding_text(finding, "%.80s:%.0f", slash ? slash + 1 : file,
                                           json_number_value(json_object_get(location, "begin_line")));
    finding->rule = check_finding_text(finding, "expected %s %s", name, expected);
    finding->message = check_finding_text(finding, "%s", text_of(assertion, "message"));
    if (found) {
        finding->detail = check_finding_text(finding, " (found %.150s)", found);
    }

    /* The source is not at hand, but the SDKs name the function, and demand a unique message. */
    check_finding_anchor(finding, file, (uint32_t)json_integer_value(json_object_get(location, "begin_line")),
                         base_hash_bytes(0, base_bytes_of(text_of(location, "function"))));
    check_report(node->world->check, finding);
    free(found);
}

static void tell(const struct server_node *node, enum sim_app_report_kind kind, const char *name,
                 bool is_true)
{
    struct base_bytes text = base_bytes_of(name);
    char *hidden = sim_environment_hide(&text, SIM_HIDE_LONG);
    sim_app_tell(node->world, &(struct sim_app_report){.kind = kind,
                                                       .app = node->machine->number,
                                                       .text = text,
                                                       .is_true = is_true});
    free(hidden);
}

/* Returns false for an unknown type of assertion. */
static bool check_assertion(const struct server_node *node, const json_t *assertion)
{
    const char *type = text_of(assertion, "assert_type");
    const char *message = text_of(assertion, "message");
    bool is_hit = json_is_true(json_object_get(assertion, "hit")); /* Otherwise it is only declared. */
    bool must_hit = json_is_true(json_object_get(assertion, "must_hit"));
    bool holds = json_is_true(json_object_get(assertion, "condition"));
    if (strcmp(type, "sometimes") == 0) {
        tell(node, SIM_APP_SOMETIMES, message, is_hit && holds);
        return true;
    }
    bool is_always = strcmp(type, "always") == 0;
    if (!is_always && strcmp(type, "reachability") != 0) {
        return false;
    }
    if (is_hit && is_always && !holds) {
        violate(node, assertion, "to keep its assertion");
    } else if (is_hit && !is_always && !must_hit) {
        violate(node, assertion, "never to reach");
    } else if (is_hit && is_always) {
        tell(node, SIM_APP_REQUIRED, message, true);
    }
    if (must_hit) {
        tell(node, SIM_APP_SOMETIMES, message, is_hit);
    }
    return true;
}

void server_sdk_line(struct server_node *node, struct base_bytes line)
{
    json_error_t error;
    const size_t flags = JSON_ALLOW_NUL | JSON_DECODE_ANY;
    struct base_buffer text = {.allocator = &sim_memory};
    line.size -= line.size > 0 && line.data[line.size - 1] == '\r';
    server_json_repair(line, &text);
    json_t *record = json_loadb((const char *)text.data, text.size, flags, &error);
    if (!record) { /* Unsigned 64-bit numbers overflow. */
        record = json_loadb((const char *)text.data, text.size, flags | JSON_DECODE_INT_AS_REAL, &error);
    }
    base_buffer_release(&text);
    const json_t *assertion = json_object_get(record, "antithesis_assert");
    /* Lifecycle events and guidance are ignored, but a lost assertion would let a violation pass. */
    bool is_read = assertion ? check_assertion(node, assertion) : record || line.size == 0;
    if (assertion && is_read) {
        check_evidence_count(node->world->check, CHECK_EVIDENCE_ASSERTIONS_READ, "", 1);
    }
    server_services_see_record(node, record);
    bool was_cut =
        !record && !node->machine->is_alive && node->machine->disk; /* By the end of its process. */
    if (!is_read && !was_cut) {
        sim_world_halt(node->world, SIM_HALT_UNJUDGED, "%s wrote an assertion that cannot be read (%s): %.*s",
                       node->machine->name, record ? "unknown assert_type" : error.text,
                       line.size < 200 ? (int)line.size : 200, (const char *)line.data);
    }
    json_decref(record);
}
