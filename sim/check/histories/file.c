/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/file.h"

#include "sim/check/histories/doubts.h"
#include "sim/check/histories/import.h"
#include "sim/check/histories/output.h"
#include "sim/check/histories/page.h"
#include "sim/check/histories/show.h"
#include "sim/check/histories/unpack.h"
#include "sim/check/histories/value.h"
#include "sim/check/histories/witness.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { HELD = 0, VIOLATED = 1, UNREADABLE = 2, NOT_JUDGED = 3 };

struct verdict {
    int status;
    const char *word;
    const char *why;
    uint32_t operations;
    struct check_show show; /* What shows it. */
    bool is_from_nowhere;   /* Nobody had written what was found. */
    bool has_other_type;    /* It was written, but as a string instead of a number or the reverse. */
};

static void show_operation(struct verdict *verdict, const struct check_operation *operation, uint32_t until)
{
    bool has_answer = operation->returned <= until;
    check_show_add(&verdict->show, operation->event, has_answer ? operation->return_event : CHECK_NEVER,
                   operation->returned != CHECK_NEVER && !has_answer);
}

/* Was the value that a call found ever put there? */
static bool is_from_nowhere(const struct check_recording *recording, const struct check_operation *found)
{
    uint32_t value = found->action == CHECK_CAS ? found->from : found->value;
    if ((found->action != CHECK_READ && found->action != CHECK_CAS) || found->is_refused ||
        value <= CHECK_VALUE_ANY) {
        return false;
    }
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_operation *operation = &recording->operations[i];
        bool is_write = operation->action == CHECK_WRITE || operation->action == CHECK_CAS;
        if (operation->key == found->key &&
            ((is_write && operation->value == value) || operation->action == CHECK_APPEND)) {
            return false;
        }
    }
    return true;
}

/* The last write of the value that `found` observed, if that write failed. */
static const struct check_operation *failed_source(const struct check_recording *recording,
                                                   const struct check_operation *found)
{
    uint32_t value = found->action == CHECK_CAS ? found->from : found->value;
    const struct check_operation *last = NULL;
    for (uint32_t i = 0; i < recording->count && value > CHECK_VALUE_ANY; i++) {
        const struct check_operation *operation = &recording->operations[i];
        if (operation != found && operation->key == found->key && operation->action != CHECK_READ &&
            operation->value == value && operation->invoked <= found->returned) {
            last = operation;
        }
    }
    return last && last->is_refused && !found->is_refused ? last : NULL;
}

static bool has_other_type(struct check_recording *recording, const struct check_operation *found)
{
    struct check_values *values = &recording->values;
    uint32_t value = found->action == CHECK_CAS ? found->from : found->value;
    uint32_t tag = check_values_enter(values, check_value_type_tag(CHECK_DATUM_NUMBER));
    uint32_t as_number = check_values_append(values, value, tag);
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_operation *operation = &recording->operations[i];
        if (operation->key == found->key && operation->action != CHECK_READ &&
            (operation->value == as_number || check_values_append(values, operation->value, tag) == value)) {
            return true;
        }
    }
    return false;
}

static bool has_success(const struct check_recording *recording, const struct check_revisions *revised)
{
    for (uint32_t i = 0; i < recording->count; i++) {
        if (recording->operations[i].returned != CHECK_NEVER && !recording->operations[i].is_refused) {
            return true;
        }
    }
    for (uint32_t i = 0; i < revised->count; i++) {
        if (revised->calls[i].returned != CHECK_NEVER) {
            return true;
        }
    }
    return false;
}

/* Reads alone may as well be those of a counter, a set or a bank. */
static bool has_only_reads(const struct check_recording *recording)
{
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_operation *operation = &recording->operations[i];
        if (operation->action != CHECK_READ &&
            !(operation->is_refused && operation->value == CHECK_VALUE_NONE)) {
            return false;
        }
    }
    return true;
}

static bool is_in_window(const struct check_operation *operation, const struct check_operation *culprit,
                         uint32_t window)
{
    bool is_idle = operation->is_refused && operation->from == CHECK_VALUE_ANY;
    return operation->key == culprit->key && operation->invoked <= culprit->returned &&
           operation->returned >= window && operation != culprit && !is_idle;
}

/* Shows the operations of the window that fails. With many clients that is long, and a witness takes its place. */
static void show_causes(struct verdict *verdict, const struct check_recording *recording,
                        const struct check_linear_result *result)
{
    enum { WINDOW_OPERATIONS_MAX = 40 };
    const struct check_operation *culprit = &recording->operations[result->culprit];
    const struct check_operation *failed = failed_source(recording, culprit);
    uint32_t *slots = check_resize(NULL, recording->count, sizeof *slots);
    uint32_t count = 0;
    bool has_appends = false;
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_operation *operation = &recording->operations[i];
        has_appends |= operation->action == CHECK_APPEND;
        if (is_in_window(operation, culprit, result->window)) {
            slots[count++] = i;
        }
    }
    if (count > WINDOW_OPERATIONS_MAX && !has_appends) {
        uint32_t witness_count = 0;
        uint32_t *witness = check_linear_witness(recording, result->culprit, result->culprit, &witness_count);
        if (witness_count < count) {
            count = witness_count;
            memcpy(slots, witness, count * sizeof *slots);
        }
        free(witness);
    }

    const uint32_t *next = slots;
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_operation *operation = &recording->operations[i];
        bool is_cause = next < slots + count && *next == i;
        next += is_cause;
        if (operation == failed) {
            show_operation(verdict, operation, operation->returned);
        } else if (is_cause && is_in_window(operation, culprit, 0)) {
            show_operation(verdict, operation, culprit->returned);
        }
    }
    free(slots);
}

static struct verdict judge_recording(struct check_recording *recording, uint64_t effort)
{
    struct check_linear_result result = check_linear_within(recording, effort ? effort : CHECK_EFFORT);
    struct verdict verdict = {.word = "linearizable", .why = "", .operations = recording->count};
    if (result.verdict == CHECK_NOT_JUDGED) {
        verdict.status = NOT_JUDGED;
        verdict.word = "not judged";
        verdict.why = "too many concurrent operations; a higher --effort may decide it";
    } else if (result.verdict == CHECK_NOT_LINEARIZABLE) {
        const struct check_operation *culprit = &recording->operations[result.culprit];
        verdict.status = VIOLATED;
        verdict.word = "not linearizable";
        verdict.why = "no order of these operations explains the last result";
        verdict.is_from_nowhere = is_from_nowhere(recording, culprit);
        verdict.has_other_type = verdict.is_from_nowhere && has_other_type(recording, culprit);
        show_causes(&verdict, recording, &result);
        show_operation(&verdict, culprit, culprit->returned);
    }
    return verdict;
}

static void show_revised(struct verdict *verdict, const struct check_revised *call)
{
    bool has_answer = call->returned != CHECK_NEVER;
    check_show_add(&verdict->show, call->event, has_answer ? call->return_event : CHECK_NEVER, false);
}

static struct verdict judge_revisions(const struct check_revisions *revised)
{
    static const char *const reasons[] = {
        [CHECK_REVISED_FINE] = "",
        [CHECK_REVISED_TWICE] = "two writes returned the same revision",
        [CHECK_REVISED_OLD] = "a later revision was returned before this operation began",
        [CHECK_REVISED_CONTENT] = "a read returned a value that the key did not have at that revision",
        [CHECK_REVISED_BRANCH] = "a transaction took the branch that its conditions did not select",
        [CHECK_REVISED_OMITTED] = "a list or its count differs from the keys of its range at that revision",
        [CHECK_REVISED_LEASE] = "a key outlived the revocation of its lease",
        [CHECK_REVISED_REPLY] = "a reply does not fit its request",
    };
    struct check_revised_result result = check_revisions_judge(revised);
    struct verdict verdict = {.word = "linearizable", .why = reasons[result.fault]};
    for (uint32_t i = 0; i < revised->count; i++) { /* A request to etcd may say several things. */
        verdict.operations += i == 0 || revised->calls[i].event != revised->calls[i - 1].event;
    }
    if (result.fault != CHECK_REVISED_FINE) {
        verdict.status = VIOLATED;
        verdict.word = "not linearizable";
        if (revised->calls[result.witness].event != revised->calls[result.culprit].event) {
            show_revised(&verdict, &revised->calls[result.witness]);
        }
        show_revised(&verdict, &revised->calls[result.culprit]);
    }
    return verdict;
}

static void print_verdict(const struct check_request *request, const struct verdict *verdict, uint32_t keys)
{
    const char *const *names = request->path_count > 1 ? request->paths : NULL;
    if (request->is_json) {
        (void)printf("{\"verdict\":\"%s\",\"why\":\"%s\",\"operations\":%" PRIu32 ",\"keys\":%" PRIu32,
                     verdict->word, verdict->why, verdict->operations, keys);
        check_show_print_json(&verdict->show, names);
        (void)printf("}\n");
        return;
    }
    (void)printf("%s: %" PRIu32 " operations on %" PRIu32 " keys%s%s\n", verdict->word, verdict->operations,
                 keys, verdict->why[0] ? "; " : "", verdict->why);
    check_show_print(&verdict->show, names);
    if (verdict->has_other_type) {
        (void)printf("the value was written with another type: a number and a string are different values\n");
    } else if (verdict->is_from_nowhere && !request->initial) {
        (void)printf("no operation wrote this value; --initial VALUE sets a register's initial value\n");
    }
}

static bool write_page(const struct check_request *request, const struct verdict *verdict, uint32_t keys)
{
    char heading[200];
    (void)snprintf(heading, sizeof heading, "%s: %" PRIu32 " operations on %" PRIu32 " keys%s%s",
                   verdict->word, verdict->operations, keys, verdict->why[0] ? "; " : "", verdict->why);
    bool is_written = check_page_write(request->page, heading, &verdict->show,
                                       request->path_count > 1 ? request->paths : NULL);
    if (!is_written) {
        check_complain(request->page, 0, "cannot be written");
    }
    return is_written;
}

/* Writes alone fit any order. An error field makes a read's outcome unknown, whatever value it shows. */
static bool has_observation(const struct check_recording *recording, const struct check_revisions *revised)
{
    for (uint32_t i = 0; i < recording->count; i++) {
        const struct check_operation *operation = &recording->operations[i];
        if (operation->action != CHECK_WRITE && operation->action != CHECK_APPEND &&
            operation->returned != CHECK_NEVER) {
            return true;
        }
    }
    return revised->count > 0;
}

/* Such a history is linearizable whatever the system did. Returns NULL for any other. */
static const char *why_vacuous(const struct verdict *verdict, const struct check_recording *recording,
                               const struct check_revisions *revised)
{
    if (verdict->operations == 0) {
        return "the history holds no client operation";
    }
    return has_success(recording, revised) ? NULL : "no operation succeeded";
}

static int judge(const struct check_request *request, struct check_import *import)
{
    struct check_recording recording;
    struct check_revisions revised = {0};
    struct verdict verdict = {.status = UNREADABLE};
    check_recording_init(&recording);
    if (check_import_texts(import, &recording, &revised)) {
        verdict = import->model == CHECK_MODEL_ETCD ? judge_revisions(&revised)
                                                    : judge_recording(&recording, request->effort);
        const char *why = why_vacuous(&verdict, &recording, &revised);
        if (why && verdict.status == HELD) {
            verdict.status = NOT_JUDGED;
            verdict.word = "not judged";
            verdict.why = why;
        } else if (!why && !has_observation(&recording, &revised)) {
            check_complain(request->paths[0], 0,
                           "warning: no read or swap has a known result, so the history proves little");
        }
        for (uint32_t i = 0; i < import->text_count; i++) {
            check_doubts_print(request->paths[i], &import->texts[i]);
        }
        if (verdict.show.count > 0) {
            check_show_read(&verdict.show, import);
        }
        if (verdict.is_from_nowhere && !request->initial && !import->told.data &&
            has_only_reads(&recording)) {
            const struct check_shown_event *read = &verdict.show.calls[verdict.show.count - 1].asked;
            check_complain(request->paths[read->text], read->line,
                           "found a read of a value in a history without writes, expected --initial VALUE, "
                           "or --model counter, set or bank");
            verdict.status = UNREADABLE;
        } else {
            print_verdict(request, &verdict, recording.key_count);
            if (request->page && !write_page(request, &verdict, recording.key_count)) {
                verdict.status = UNREADABLE;
            }
        }
    } else {
        const struct check_text *wrong = &import->texts[import->wrong];
        check_complain(request->paths[import->wrong], wrong->line, wrong->error);
    }
    check_show_release(&verdict.show);
    check_recording_release(&recording);
    check_revisions_release(&revised);
    return verdict.status;
}

int check_files(const struct check_request *request)
{
    static const char *const names[] = {"kv", "cas-register", "etcd"};
    uint32_t model = 0;
    while (model < 3 && !base_bytes_equal(base_bytes_of(names[model]), base_bytes_of(request->model))) {
        model++;
    }
    if (model == 3) {
        (void)fprintf(stderr, "--model: found %s, expected kv, cas-register or etcd\n", request->model);
        return UNREADABLE;
    }
    struct check_text *texts = check_resize(NULL, request->path_count, sizeof *texts);
    uint32_t count = 0;
    bool has_table = false;
    for (; count < request->path_count; count++) {
        struct check_file_text text;
        if (!check_unpack(request->paths[count], &text)) {
            check_complain(request->paths[count], text.line, text.error);
            break;
        }
        has_table |= text.is_table;
        texts[count] = (struct check_text){.bytes = text.bytes, .size = text.size};
    }
    struct check_import import = {.texts = texts,
                                  .text_count = count,
                                  .model = (enum check_model)model,
                                  .initial = request->initial,
                                  .is_untyped = has_table};
    int status = count == request->path_count ? judge(request, &import) : UNREADABLE;
    for (uint32_t i = 0; i < count; i++) {
        free((void *)(uintptr_t)texts[i].bytes);
    }
    free(texts);
    return status;
}

int check_file(const char *path, const char *model, bool json)
{
    return check_files(
        &(struct check_request){.paths = &path, .path_count = 1, .model = model, .is_json = json});
}
