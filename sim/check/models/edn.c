/* Writes a history as Jepsen's EDN. Beyond Jepsen's fields, :txn-id, :client-name and :key identify what messages name,
 * and a log's whole read is the step [:read KEY FROM MESSAGES]. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/models/inside.h"

#include <inttypes.h>

struct writer {
    const struct check_txns *txns;
    FILE *file;
    bool is_completion;
};

static void put(const struct writer *writer, const char *before, int64_t value, const char *after)
{
    const char *symbol = check_txns_symbol_text(writer->txns, value);
    if (symbol) {
        (void)fprintf(writer->file, "%s%s%s", before, symbol, after);
    } else {
        (void)fprintf(writer->file, "%s%" PRId64 "%s", before, value, after);
    }
}

static void put_name(const struct writer *writer, const char *field, uint32_t symbol)
{
    if (symbol == CHECK_TXN_NONE) {
        return;
    }
    (void)fprintf(writer->file, ", :%s \"", field);
    for (const unsigned char *at = (const unsigned char *)writer->txns->symbols[symbol]; *at != '\0'; at++) {
        if (*at < ' ') {
            (void)fprintf(writer->file, "\\u%04x", *at);
        } else {
            (void)fprintf(writer->file, "%s%c", *at == '"' || *at == '\\' ? "\\" : "", *at);
        }
    }
    (void)fputc('"', writer->file);
}

static void put_result(const struct writer *writer, const struct check_txn_step *step)
{
    const struct check_txns *txns = writer->txns;
    bool is_bank = txns->model == CHECK_TXN_BANK;
    bool is_paired = txns->model == CHECK_TXN_LOG && (step->has_offsets || step->kind == CHECK_STEP_POLL);
    bool is_dequeue = txns->model == CHECK_TXN_QUEUE && !txns->all[step->txn].is_final;
    if (!writer->is_completion || !step->has_result || (is_dequeue && step->count == 0)) {
        (void)fputs("nil", writer->file);
        return;
    }
    if ((txns->model == CHECK_TXN_COUNTER || is_dequeue) && step->count == 1) {
        put(writer, "", check_step_values(txns, step)[0], "");
        return;
    }
    (void)fputc(is_bank ? '{' : '[', writer->file);
    for (uint32_t i = 0; i < step->count; i++) {
        (void)fputs(i > 0 ? " " : "", writer->file);
        if (is_bank || is_paired) {
            put(writer, is_paired ? "[" : "", check_step_offset(txns, step, i), " ");
        }
        put(writer, "", check_step_values(txns, step)[i], is_paired ? "]" : "");
    }
    (void)fputc(is_bank ? '}' : ']', writer->file);
}

static const char *function_of(const struct check_txns *txns, const struct check_txn_step *step)
{
    static const char *const appends[] = {"append", "send", "add", "enqueue", "add", "transfer"};
    static const char *const others[] = {"", "read", "poll", "assign", "subscribe", "seek"};
    if (step->kind == CHECK_STEP_APPEND) {
        return appends[txns->model];
    }
    if (txns->model == CHECK_TXN_QUEUE) {
        const struct check_txn *txn = &txns->all[step->txn];
        return txn->is_final ? "drain" : step->count > 1 ? "dequeue-batch" : "dequeue";
    }
    return txns->model == CHECK_TXN_LIST_APPEND ? "r" : others[step->kind];
}

static void put_operand(const struct writer *writer, const struct check_txn_step *step)
{
    if (step->kind != CHECK_STEP_APPEND) {
        put_result(writer, step);
    } else if (writer->txns->model == CHECK_TXN_BANK) {
        put(writer, "{:from ", writer->txns->keys[step->key].name, "");
        put(writer, ", :to ", step->offset, "");
        put(writer, ", :amount ", step->value, "}");
    } else if (step->has_offset && writer->is_completion) {
        put(writer, "[", step->offset, " ");
        put(writer, "", step->value, "]");
    } else {
        put(writer, "", step->value, "");
    }
}

static void put_step(const struct writer *writer, const struct check_txn_step *step)
{
    int64_t key = writer->txns->keys[step->key].name;
    bool is_log = writer->txns->model == CHECK_TXN_LOG;
    (void)fprintf(writer->file, "[:%s", function_of(writer->txns, step));
    if (is_log && step->kind == CHECK_STEP_POLL) {
        if (writer->is_completion && step->has_result) {
            put(writer, " {", key, " ");
            put_result(writer, step);
            (void)fputc('}', writer->file);
        }
    } else if (step->kind > CHECK_STEP_POLL) {
        put(writer, " ", key, "");
    } else {
        put(writer, " ", key, " ");
        if (is_log && step->kind == CHECK_STEP_READ) {
            put(writer, "", step->has_offset ? step->offset : 0, " ");
        }
        put_operand(writer, step);
    }
    (void)fputc(']', writer->file);
}

static void put_operation(const struct writer *writer, const struct check_txn *txn)
{
    const struct check_txns *txns = writer->txns;
    bool is_single = txn->step_count == 1 && txns->model != CHECK_TXN_LIST_APPEND;
    const struct check_txn_step *first = is_single ? &txns->steps[txn->first_step] : NULL;
    if (is_single && txns->model != CHECK_TXN_LOG) {
        (void)fprintf(writer->file, ", :f :%s, :value ", function_of(txns, first));
        put_operand(writer, first);
        if (txns->model != CHECK_TXN_BANK && txns->keys[first->key].name != 0) {
            put(writer, ", :key ", txns->keys[first->key].name, "");
        }
        return;
    }
    bool is_named = is_single && (first->kind == CHECK_STEP_APPEND || first->kind == CHECK_STEP_POLL);
    (void)fprintf(writer->file, ", :f :%s, :value [", is_named ? function_of(txns, first) : "txn");
    for (uint32_t i = 0; i < txn->step_count; i++) {
        (void)fputs(i > 0 ? " " : "", writer->file);
        put_step(writer, &txns->steps[txn->first_step + i]);
    }
    (void)fputc(']', writer->file);
}

void check_txns_write_edn(const struct check_txns *txns, FILE *file)
{
    static const char *const outcomes[] = {"info", "ok", "fail"};
    for (uint32_t event = 0; event < txns->event_count; event++) {
        const struct check_txn *txn = &txns->all[txns->events[event]];
        const struct writer writer = {.txns = txns, .file = file, .is_completion = txn->invoked != event};
        (void)fprintf(file, "{:index %" PRIu32 ", :time %" PRIu64 ", :type :%s", event,
                      writer.is_completion ? txn->completed_ns : txn->invoked_ns,
                      writer.is_completion ? outcomes[txn->outcome] : "invoke");
        put(&writer, ", :process ", txns->sessions[txn->session], "");
        put_operation(&writer, txn);
        (void)fprintf(file, ", :txn-id %" PRIu64, txn->id);
        put_name(&writer, "client-name", txn->client);
        put_name(&writer, "node", txn->member);
        /* A reader takes a history without this field for a finished one. */
        if (txn->is_final || event == 0) {
            (void)fprintf(file, ", :final? %s", txn->is_final ? "true" : "false");
        }
        (void)fputs("}\n", file);
    }
}
