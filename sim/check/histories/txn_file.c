/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/txn_file.h"

#include "sim/check/histories/output.h"
#include "sim/check/histories/txn_show.h"
#include "sim/check/histories/unpack.h"

#include <stdlib.h>
#include <string.h>

enum { HELD = 0, VIOLATED = 1, UNREADABLE = 2, NOT_JUDGED = 3 };

struct model {
    const char *name;
    enum check_txn_model model;
    struct check_txn_options options;
};

static const struct model models[] = {
    {"list-append", CHECK_TXN_LIST_APPEND, {0}},
    {"kafka", CHECK_TXN_LOG, {0}},
    {"log", CHECK_TXN_LOG, {0}},
    {"set", CHECK_TXN_SET, {0}},
    {"set-full", CHECK_TXN_SET, {0}},
    {"queue", CHECK_TXN_QUEUE, {0}},
    {"fifo-queue", CHECK_TXN_QUEUE, {.is_fifo = true}},
    {"total-queue", CHECK_TXN_QUEUE, {.is_consumed = true, .is_at_least_once = true}},
    {"counter", CHECK_TXN_COUNTER, {0}},
    {"bank", CHECK_TXN_BANK, {0}},
};

static bool is_one_of(const char *name, const char *a, const char *b, const char *c)
{
    return strcmp(name, a) == 0 || strcmp(name, b) == 0 || strcmp(name, c) == 0;
}

/* `model` is NULL for registers. */
static bool has_only_own_options(const struct check_txn_request *request, const struct model *model)
{
    uint32_t bit = model ? 1U << model->model : 0;
    const struct {
        bool is_given;
        uint32_t models;
        const char *option;
        const char *expected;
    } options[] = {
        {request->consistency != NULL,
         1U << CHECK_TXN_LIST_APPEND | 1U << CHECK_TXN_SET | 1U << CHECK_TXN_LOG, "--consistency",
         "list-append, set or log"},
        {request->common.initial && model, 1U << CHECK_TXN_COUNTER, "--initial",
         "kv, cas-register, etcd or counter"},
        {request->total != NULL, 1U << CHECK_TXN_BANK, "--total", "bank"},
        {request->allows_negative_balances, 1U << CHECK_TXN_BANK, "--allow negative-balances", "bank"},
        {request->allows_stale_reads, 1U << CHECK_TXN_COUNTER, "--allow stale-reads", "counter"},
        {request->allows_duplicates, 1U << CHECK_TXN_QUEUE | 1U << CHECK_TXN_LOG, "--allow duplicates",
         "queue, fifo-queue, kafka or log"},
    };
    for (size_t i = 0; i < sizeof options / sizeof options[0]; i++) {
        if (options[i].is_given && !(options[i].models & bit)) {
            (void)fprintf(stderr, "%s: found --model %s, expected %s\n", options[i].option,
                          request->common.model, options[i].expected);
            return false;
        }
    }
    return true;
}

static bool set_level(const char *name, const struct model *model, struct check_txn_options *options)
{
    const struct check_level *strict = check_level_find("strict-serializable");
    if (!name) {
        options->level = model->model == CHECK_TXN_LIST_APPEND ? strict : NULL;
        return true;
    }
    options->level = check_level_find(name);
    if (model->model != CHECK_TXN_LIST_APPEND && options->level != strict) {
        (void)fprintf(stderr, "--consistency: found %s, expected linearizable or none with --model %s\n",
                      name, model->name);
        return false;
    }
    if (!options->level) {
        (void)fprintf(stderr, "--consistency: found %s, expected one of", name);
        for (uint32_t i = 0; check_level_at(i); i++) {
            (void)fprintf(stderr, "%s %s", i > 0 ? "," : "", check_level_at(i)->name);
        }
        (void)fputc('\n', stderr);
    }
    return options->level != NULL;
}

static bool set_options(const struct check_txn_request *request, const struct model *model,
                        struct check_txn_options *options)
{
    const char *total = request->total ? request->total : request->common.initial;
    *options = model->options;
    options->effort = request->common.effort ? request->common.effort : CHECK_EFFORT;
    options->is_at_least_once |= request->allows_duplicates;
    options->allows_negative_balances = request->allows_negative_balances;
    options->allows_stale_reads = request->allows_stale_reads;
    options->has_total = total != NULL;
    if (total && !check_steps_integer(base_bytes_of(total), &options->total)) {
        (void)fprintf(stderr, "%s: found %s, expected an integer\n", request->total ? "--total" : "--initial",
                      total);
        return false;
    }
    return set_level(request->consistency, model, options);
}

static bool read_files(const struct check_request *request, struct check_txn_import *import)
{
    for (uint32_t i = 0; i < request->path_count; i++) {
        struct check_file_text file;
        if (!check_unpack(request->paths[i], &file)) {
            check_complain(request->paths[i], file.line, file.error);
            return false;
        }
        struct check_text text = {.bytes = file.bytes, .size = file.size};
        bool is_read = check_txn_import_read(import, &text);
        free(file.bytes);
        if (!is_read) {
            check_complain(request->paths[i], text.line, text.error);
            return false;
        }
    }
    check_txn_import_finish(import);
    return true;
}

static int report(const struct check_txn_show *show)
{
    const struct check_request *request = show->request;
    const struct check_anomalies *result = show->result;
    if (result->verdict == CHECK_TXN_MALFORMED) {
        const struct check_origin *origin = &show->origins[result->malformed_slot];
        check_complain(request->paths[origin->text], origin->line, result->why);
        return UNREADABLE;
    }
    (request->is_json ? check_txn_show_json : check_txn_show_text)(show);
    if (request->page && !check_txn_show_page(show)) {
        check_complain(request->page, 0, "cannot be written");
        return UNREADABLE;
    }
    return result->verdict == CHECK_TXN_HELD       ? HELD
           : result->verdict == CHECK_TXN_VIOLATED ? VIOLATED
                                                   : NOT_JUDGED;
}

static int check_model(const struct check_txn_request *request, const struct model *model)
{
    struct check_txn_options options;
    if (!set_options(request, model, &options)) {
        return UNREADABLE;
    }
    struct check_txn_import import;
    int status = UNREADABLE;
    check_txn_import_init(&import, model->model, request->common.path_count);
    import.needs_invocations |=
        options.is_fifo || (options.level && options.level->order == CHECK_ORDER_REALTIME);
    if (read_files(&request->common, &import)) {
        options.is_consumed |= model->model == CHECK_TXN_LOG && !import.is_open_ended;
        if (options.allows_stale_reads && !import.is_open_ended) {
            check_txns_finish(import.txns);
        }
        struct check_anomalies result = check_txns_check(import.txns, &options);
        result.key_count -= import.steps.has_placeholder && result.key_count > 0;
        if (result.verdict == CHECK_TXN_HELD && options.level && options.level->checked_as) {
            result.verdict = CHECK_TXN_NOT_JUDGED;
            (void)snprintf(result.why, sizeof result.why,
                           "%s has further rules, which Faultline does not check", options.level->name);
        }
        status = report(&(struct check_txn_show){.request = &request->common,
                                                 .level = options.level,
                                                 .result = &result,
                                                 .origins = import.origins});
        check_anomalies_release(&result);
    }
    check_txn_import_release(&import);
    return status;
}

int check_any_files(const struct check_txn_request *request)
{
    const char *name = request->common.model;
    if (is_one_of(name, "kv", "cas-register", "etcd")) {
        return has_only_own_options(request, NULL) ? check_files(&request->common) : UNREADABLE;
    }
    for (size_t i = 0; i < sizeof models / sizeof models[0]; i++) {
        if (strcmp(name, models[i].name) == 0) {
            return has_only_own_options(request, &models[i]) ? check_model(request, &models[i]) : UNREADABLE;
        }
    }
    if (is_one_of(name, "rw-register", "wr", "long-fork")) {
        (void)fprintf(stderr,
                      "--model: found %s, expected list-append; transactions of read-write registers are not "
                      "supported, because their reads do not reveal the order of writes\n",
                      name);
        return UNREADABLE;
    }
    (void)fprintf(stderr, "--model: found %s, expected one of kv, cas-register, etcd", name);
    for (size_t i = 0; i < sizeof models / sizeof models[0]; i++) {
        (void)fprintf(stderr, ", %s", models[i].name);
    }
    (void)fputc('\n', stderr);
    return UNREADABLE;
}
