/* Records the anomalies that the checkers of this folder find, and words their evidence.
 *
 * An analysis keeps one anomaly per class. check_anomaly_count counts every occurrence, but returns true only for the
 * first, which the caller then describes. So a history with a million lost writes costs one message.
 *
 * The parties are the transactions that prove the anomaly; in a cycle, each has the edge to the next. An anomaly
 * copies what it shows of them, because it outlives the history. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/utf8.h"
#include "sim/check/models/inside.h"

#include <assert.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_SIZE = 48, STEPS_SIZE = 600, MESSAGE_SIZE = 4000, VALUES_SHOWN = 6 };

static const char *const classes[][2] = {
#define X(constant, name, meaning) {name, meaning},
#include "sim/check/models/anomalies.def"
#undef X
};

const char *check_anomaly_name(enum check_anomaly_kind kind)
{
    assert(kind < CHECK_ANOMALY_COUNT);
    return classes[kind][0];
}

const char *check_anomaly_meaning(enum check_anomaly_kind kind)
{
    assert(kind < CHECK_ANOMALY_COUNT);
    return classes[kind][1];
}

const char *check_edge_name(enum check_edge_kind kind)
{
    static const char *const names[] = {"ww", "wr", "process", "realtime", "rw", ""};
    assert(kind <= CHECK_EDGE_NONE);
    return names[kind];
}

/* Appends to a string. What does not fit is replaced by dots, at a character boundary. */
static void extend(char *text, size_t capacity, const char *format, va_list arguments)
    __attribute__((format(printf, 3, 0)));
static void extend(char *text, size_t capacity, const char *format, va_list arguments)
{
    size_t size = strlen(text);
    if (size >= 3 && size + 8 >= capacity && strcmp(text + size - 3, "...") == 0) {
        return;
    }
    if ((size_t)vsnprintf(text + size, capacity - size, format, arguments) >= capacity - size) {
        size_t end = capacity - 4;
        end = sim_encoding_character_start(text, end);
        memcpy(text + end, "...", 4);
    }
}

static void add(char *text, size_t capacity, const char *format, ...) __attribute__((format(printf, 3, 4)));
static void add(char *text, size_t capacity, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    extend(text, capacity, format, arguments);
    va_end(arguments);
}

struct check_phrase check_phrase(const char *format, ...)
{
    struct check_phrase phrase = {""};
    va_list arguments;
    va_start(arguments, format);
    extend(phrase.text, sizeof phrase.text, format, arguments);
    va_end(arguments);
    return phrase;
}

static struct check_phrase printable(const char *text)
{
    struct check_phrase whole;
    struct check_phrase phrase = {""};
    (void)check_utf8_print(whole.text, sizeof whole.text, (const unsigned char *)text, strlen(text));
    add(phrase.text, NAME_SIZE, "%s", whole.text);
    return phrase;
}

struct check_phrase check_phrase_value(const struct check_txns *txns, int64_t value)
{
    const char *symbol = check_txns_symbol_text(txns, value);
    return symbol ? printable(symbol) : check_phrase("%" PRId64, value);
}

struct check_phrase check_phrase_key(const struct check_txns *txns, uint32_t step)
{
    static const char *const nouns[] = {"key", "log", "set", "queue", "counter", "account"};
    const char *noun = nouns[txns->model];
    if (txns->model >= CHECK_TXN_SET && txns->key_count == 1 && txns->keys[0].name == 0) {
        return check_phrase("the %s", noun);
    }
    return check_phrase("%s %s", noun, check_phrase_value(txns, txns->keys[txns->steps[step].key].name).text);
}

static struct check_phrase client_of(const struct check_txns *txns, const struct check_txn *txn)
{
    return txn->client != CHECK_TXN_NONE
               ? printable(txns->symbols[txn->client])
               : check_phrase("process %s", check_phrase_value(txns, txns->sessions[txn->session]).text);
}

static struct check_phrase member_of(const struct check_txns *txns, const struct check_txn *txn)
{
    return printable(txn->member != CHECK_TXN_NONE ? txns->symbols[txn->member] : "");
}

static struct check_phrase title(uint64_t id, const char *client, const char *member)
{
    return check_phrase("T%" PRIu64 " (%s%s%s)", id, client, member[0] ? ", " : "", member);
}

struct check_phrase check_phrase_txn(const struct check_txns *txns, uint32_t step)
{
    const struct check_txn *txn = check_txn_of(txns, step);
    return title(txn->id, client_of(txns, txn).text, member_of(txns, txn).text);
}

struct check_phrase check_phrase_list(const struct check_txns *txns, uint32_t step, uint32_t focus)
{
    const struct check_txn_step *read = &txns->steps[step];
    uint32_t to = focus < read->count && read->count - focus > 2 ? focus + 2 : read->count;
    to = to < VALUES_SHOWN ? (read->count < VALUES_SHOWN ? read->count : VALUES_SHOWN) : to;
    uint32_t from = to > VALUES_SHOWN + 1 ? to - VALUES_SHOWN : 0;
    struct check_phrase phrase = check_phrase("[%s", from > 0 ? "... " : "");
    for (uint32_t i = from; i < to; i++) {
        add(phrase.text, sizeof phrase.text, "%s", i > from ? " " : "");
        if (read->has_offsets) {
            add(phrase.text, sizeof phrase.text,
                "%s:", check_phrase_value(txns, check_step_offset(txns, read, i)).text);
        }
        add(phrase.text, sizeof phrase.text, "%s",
            check_phrase_value(txns, check_step_values(txns, read)[i]).text);
    }
    add(phrase.text, sizeof phrase.text, "%s]", to < read->count ? " ..." : "");
    return phrase;
}

static void add_step(char *text, const struct check_txns *txns, uint32_t slot)
{
    static const char *const appends[] = {"append", "send", "add", "enqueue", "add", "move"};
    static const char *const verbs[] = {"", "read", "poll", "assign", "subscribe to", "seek in"};
    const struct check_txn_step *step = &txns->steps[slot];
    struct check_phrase key = check_phrase_key(txns, slot);
    bool is_bank = txns->model == CHECK_TXN_BANK;
    if (step->kind == CHECK_STEP_APPEND) {
        add(text, STEPS_SIZE, "%s %s %s %s", appends[txns->model], check_phrase_value(txns, step->value).text,
            is_bank ? "from" : "to", key.text);
        if (step->has_offset) {
            add(text, STEPS_SIZE, " %s %s", is_bank ? "to" : "at offset",
                check_phrase_value(txns, step->offset).text);
        }
        return;
    }
    add(text, STEPS_SIZE, "%s %s", txns->model == CHECK_TXN_QUEUE ? "dequeue from" : verbs[step->kind],
        is_bank ? "the balances" : key.text);
    if (step->has_result) {
        add(text, STEPS_SIZE, " -> %s",
            txns->model == CHECK_TXN_COUNTER && step->count == 1
                ? check_phrase_value(txns, check_step_values(txns, step)[0]).text
                : check_phrase_list(txns, slot, CHECK_TXN_NONE).text);
    }
}

void check_anomaly_add_link(struct check_analysis *analysis, enum check_anomaly_kind kind, uint32_t slot,
                            enum check_edge_kind edge, const char *label, const char *reason)
{
    const struct check_txns *txns = analysis->txns;
    const struct check_txn *txn = &txns->all[slot];
    struct check_anomaly *anomaly = &analysis->found[kind];
    char steps[STEPS_SIZE] = "";
    for (uint32_t i = 0; i < txn->step_count && i < STEPS_SIZE; i++) {
        add(steps, sizeof steps, "%s", i > 0 ? "; " : "");
        add_step(steps, txns, txn->first_step + i);
    }
    anomaly->parties = check_resize(anomaly->parties, anomaly->party_count + 1, sizeof *anomaly->parties);
    anomaly->parties[anomaly->party_count++] =
        (struct check_party){.slot = slot,
                             .id = txn->id,
                             .client = sim_copy_text(client_of(txns, txn).text),
                             .member = sim_copy_text(member_of(txns, txn).text),
                             .steps = sim_copy_text(steps),
                             .outcome = txn->outcome,
                             .invoked_ns = txn->invoked_ns,
                             .completed_ns = txn->completed_ns,
                             .edge = edge,
                             .label = sim_copy_text(label),
                             .reason = sim_copy_text(reason)};
}

void check_anomaly_add_party(struct check_analysis *analysis, enum check_anomaly_kind kind, uint32_t slot)
{
    const struct check_anomaly *anomaly = &analysis->found[kind];
    for (uint32_t i = 0; i < anomaly->party_count; i++) {
        if (anomaly->parties[i].slot == slot) {
            return;
        }
    }
    check_anomaly_add_link(analysis, kind, slot, CHECK_EDGE_NONE, "", "");
}

void check_anomaly_add_key(struct check_analysis *analysis, enum check_anomaly_kind kind, uint32_t step)
{
    struct check_anomaly *anomaly = &analysis->found[kind];
    int64_t key = analysis->txns->keys[analysis->txns->steps[step].key].name;
    for (uint32_t i = 0; i < anomaly->key_count; i++) {
        if (anomaly->keys[i] == key) {
            return;
        }
    }
    anomaly->keys = check_resize(anomaly->keys, anomaly->key_count + 1, sizeof key);
    anomaly->keys[anomaly->key_count++] = key;
}

void check_anomaly_close_cycle(struct check_analysis *analysis, enum check_anomaly_kind kind)
{
    struct check_anomaly *anomaly = &analysis->found[kind];
    assert(anomaly->party_count >= 2);
    char message[MESSAGE_SIZE] = "";
    add(message, sizeof message, "%s: ", check_anomaly_name(kind));
    for (uint32_t i = 0; i < anomaly->party_count; i++) {
        const struct check_party *party = &anomaly->parties[i];
        add(message, sizeof message, "%s -%s-> ", title(party->id, party->client, party->member).text,
            check_edge_name(party->edge));
    }
    add(message, sizeof message, "T%" PRIu64, anomaly->parties[0].id);
    for (uint32_t i = 0; i < anomaly->party_count; i++) {
        add(message, sizeof message, "%s %s", i == 0 ? ":" : ";", anomaly->parties[i].reason);
    }
    anomaly->is_cycle = true;
    anomaly->message = sim_copy_text(message);
}

bool check_anomaly_count(struct check_analysis *analysis, enum check_anomaly_kind kind)
{
    analysis->found[kind].kind = kind;
    return analysis->found[kind].count++ == 0;
}

void check_anomaly_describe(struct check_analysis *analysis, enum check_anomaly_kind kind, uint32_t step,
                            uint32_t other_step, const char *format, ...)
{
    assert(!analysis->found[kind].message);
    char message[MESSAGE_SIZE] = "";
    add(message, sizeof message, "%s: ", check_anomaly_name(kind));
    va_list arguments;
    va_start(arguments, format);
    extend(message, sizeof message, format, arguments);
    va_end(arguments);
    analysis->found[kind].message = sim_copy_text(message);
    check_anomaly_add_party(analysis, kind, analysis->txns->steps[step].txn);
    check_anomaly_add_key(analysis, kind, step);
    if (other_step != CHECK_TXN_NONE) {
        check_anomaly_add_party(analysis, kind, analysis->txns->steps[other_step].txn);
    }
}

/* Among transactions on lists, that is a cycle, which only levels with real-time order forbid. */
static bool is_from_future(struct check_analysis *analysis, uint32_t read, uint32_t write)
{
    const struct check_txns *txns = analysis->txns;
    if (txns->model == CHECK_TXN_LIST_APPEND ||
        check_txn_of(txns, write)->invoked < check_txn_of(txns, read)->completed) {
        return false;
    }
    if (check_anomaly_count(analysis, CHECK_ANOMALY_UNEXPECTED)) {
        check_anomaly_describe(analysis, CHECK_ANOMALY_UNEXPECTED, read, write,
                               "%s read %s from %s before its writer %s began",
                               check_phrase_txn(txns, read).text,
                               check_phrase_value(txns, txns->steps[write].value).text,
                               check_phrase_key(txns, read).text, check_phrase_txn(txns, write).text);
    }
    return true;
}

bool check_anomaly_is_phantom(struct check_analysis *analysis, uint32_t read, int64_t value, uint32_t write)
{
    const struct check_txns *txns = analysis->txns;
    if (write == CHECK_TXN_NONE) {
        if (check_anomaly_count(analysis, CHECK_ANOMALY_UNEXPECTED)) {
            check_anomaly_describe(analysis, CHECK_ANOMALY_UNEXPECTED, read, CHECK_TXN_NONE,
                                   "%s read %s from %s, but nobody wrote it",
                                   check_phrase_txn(txns, read).text, check_phrase_value(txns, value).text,
                                   check_phrase_key(txns, read).text);
        }
        return true;
    }
    uint32_t step = analysis->writes[write].step;
    if (check_txn_of(txns, step)->outcome != CHECK_TXN_FAILED) {
        return is_from_future(analysis, read, step);
    }
    if (check_anomaly_count(analysis, CHECK_ANOMALY_G1A)) {
        check_anomaly_describe(analysis, CHECK_ANOMALY_G1A, step, read,
                               "%s read %s from %s, but its writer %s failed",
                               check_phrase_txn(txns, read).text, check_phrase_value(txns, value).text,
                               check_phrase_key(txns, read).text, check_phrase_txn(txns, step).text);
    }
    return true;
}

void check_anomaly_duplicate(struct check_analysis *analysis, uint32_t write, uint32_t read, uint32_t slot)
{
    const struct check_txns *txns = analysis->txns;
    if (check_anomaly_count(analysis, CHECK_ANOMALY_DUPLICATE)) {
        check_anomaly_describe(analysis, CHECK_ANOMALY_DUPLICATE, write, read,
                               "%s read %s as %s, but %s wrote %s only once",
                               check_phrase_txn(txns, read).text, check_phrase_key(txns, read).text,
                               check_phrase_list(txns, read, slot).text, check_phrase_txn(txns, write).text,
                               check_phrase_value(txns, txns->steps[write].value).text);
    }
}

void check_anomaly_release(struct check_anomaly *anomaly)
{
    for (uint32_t i = 0; i < anomaly->party_count + anomaly->observer_count; i++) {
        struct check_party *party = &anomaly->parties[i];
        free(party->client);
        free(party->member);
        free(party->steps);
        free(party->label);
        free(party->reason);
    }
    free(anomaly->keys);
    free(anomaly->parties);
    free(anomaly->message);
    *anomaly = (struct check_anomaly){0};
}

void check_anomalies_release(struct check_anomalies *anomalies)
{
    for (uint32_t i = 0; i < anomalies->count; i++) {
        check_anomaly_release(&anomalies->all[i]);
    }
    free(anomalies->all);
    *anomalies = (struct check_anomalies){0};
}
