/* txn_fuzz COUNT: histories of every model, as EDN and JSON. Whole, they hold. Damaged, they get a verdict or an
 * error with a line of the file; nothing crashes or hangs. FAULTLINE_DEEP=1: 20 times as many. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test (slow): BUILD/tests/txn_fuzz 2000 */
#define _POSIX_C_SOURCE 200809L
#include "sim/base/memory.h"
#include "sim/base/random.h"
#include "sim/base/utf8.h"
#include "sim/check/histories/txn_import.h"
#include "tests/check/models/store.h"
#include "tests/harness/law_seed.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { ROOM = 4096 };

struct text {
    char *bytes;
    size_t size;
};

static struct sim_random random_numbers;

static size_t below(size_t bound)
{
    return (size_t)sim_random_below(&random_numbers, bound);
}

/* Enough for what the writer produces: maps alternate names and values, and atoms end at a delimiter. */
static const char *put_json(FILE *file, const char *at)
{
    if (*at == '[' || *at == '{') {
        bool is_map = *at == '{';
        fputc(*at++, file);
        for (uint32_t i = 0; *(at += strspn(at, ", ")) != (is_map ? '}' : ']'); i++) {
            const char *quote = is_map && i % 2 == 0 && *at != ':' ? "\"" : "";
            fprintf(file, "%s%s", i == 0 ? "" : is_map && i % 2 ? ":" : ",", quote);
            at = put_json(file, at);
            fputs(quote, file);
        }
        fputc(*at, file);
        return at + 1;
    }
    int size = (int)(*at == '"' ? strcspn(at, ",") : strcspn(at, ", ]}"));
    if (*at == ':') {
        fprintf(file, "\"%.*s\"", size - 1, at + 1);
    } else {
        fprintf(file, "%.*s", *at == 'n' ? 4 : size, *at == 'n' ? "null" : at);
    }
    return at + size;
}

static struct text make_text(const struct store_options *options, bool is_json)
{
    struct text text = {0};
    bool has_struck;
    struct check_txns *txns = store_run(options, &has_struck);
    FILE *file = open_memstream(&text.bytes, &text.size);
    check_txns_write_edn(txns, file);
    check_txns_free(txns);
    fclose(file);
    if (is_json) {
        char *edn = text.bytes;
        file = open_memstream(&text.bytes, &text.size);
        for (const char *at = edn; *at != '\0';) {
            fputs(at == edn ? "[" : ",\n", file);
            at = put_json(file, at) + 1;
        }
        fputs("]\n", file);
        fclose(file);
        free(edn);
    }
    text.bytes = sim_resize(text.bytes, 2 * text.size + ROOM);
    return text;
}

/* Forms that the writer does not produce. Each holds. */
static struct text make_sample(enum check_txn_model model)
{
    static const char *const samples[] = {
        [CHECK_TXN_LIST_APPEND] =
            "0\t:invoke\t:txn\t[[:append :x 1]]\n0\t:invoke\t:txn\t[[:r :x nil] [:append :x 2]]\n"
            "0\t:ok\t:txn\t[[:append :x 1]]\n0\t:ok\t:txn\t[[:r :x [1]] [:append :x 2]]\n",
        [CHECK_TXN_LOG] =
            "{:process 0, :type :invoke, :f :txn, :value [[:send 1 1] [:send 1 2] [:poll]]}\n"
            "{:process 0, :type :ok, :f :txn, :value [[:send 1 [0 1]] [:send 1 [2 2]] [:poll {}]]}\n"
            "{:process 1, :type :invoke, :f :subscribe, :value [1 2]}\n"
            "{:process 1, :type :ok, :f :subscribe, :value [1 2]}\n"
            "{:process 1, :type :invoke, :f :poll, :value [[:poll]]}\n"
            "{:process 1, :type :ok, :f :poll, :value [[:poll {1 [[0 1]]}]], :rebalance-log [1]}\n"
            "{:process 1, :type :invoke, :f :assign, :value [1], :seek-to-beginning? true}\n"
            "{:process 1, :type :ok, :f :assign, :value [1], :seek-to-beginning? true}\n"
            "{:process 1, :type :invoke, :f :poll, :value [[:poll] [:poll]]}\n"
            "{:process 1, :type :ok, :f :poll, :value [[:poll {1 [[0 1]]}] [:poll {1 [[2 2]]}]]}\n"
            "{:process 1, :type :invoke, :f :crash}\n{:process 1, :type :info, :f :crash}\n",
        [CHECK_TXN_SET] = "[[0 :invoke :add [:a 1]]\n [0 :ok :add [:a 1]]\n [1 :invoke :read [:a nil]]\n"
                          " [1 :ok :read [:a #{1}]]]\n",
        [CHECK_TXN_QUEUE] = "{:client 0, :op :enqueue, :value \"a\", :start 1, :end 2}\n"
                            "{:client 0, :op :enqueue, :value \"a\", :start 3, :end nil}\n"
                            "{:op :drain, :result [\"a\" \"a\"], :start 5, :end 6}\n",
        [CHECK_TXN_COUNTER] = "{:history [{:client 0, :op :read, :key 1, :result 2, :start 3, :end 4}\n"
                              " {:client 1, :op :add, :key 1, :value 2, :start 1, :end 2}]}\n",
        [CHECK_TXN_BANK] = "{:process 0, :type :ok, :f :read, :value {:a 1, :b 2}}\n"
                           "{:process 0, :type :ok, :f :read, :value {:a 3, :b 0}}\n",
    };
    size_t size = strlen(samples[model]);
    return (struct text){.bytes = memcpy(sim_allocate(size + ROOM), samples[model], size), .size = size};
}

static void splice(struct text *text, size_t at, size_t size, const char *bytes, size_t added)
{
    memmove(text->bytes + at + added, text->bytes + at + size, text->size - at - size + 1);
    memcpy(text->bytes + at, bytes, added);
    text->size += added - size;
}

static void damage(struct text *text)
{
    static const char *const words[] = {"nil",
                                        "[]",
                                        "{}",
                                        "0",
                                        "1",
                                        "2",
                                        "3",
                                        "-1",
                                        "9223372036854775807",
                                        "-9223372032559808512",
                                        "1.5",
                                        ":x",
                                        "\"<\xff\x01\"",
                                        "[1 2]",
                                        "[[0 1] [0 2]]",
                                        "{1 [[3 4]]}",
                                        ":ok",
                                        ":info",
                                        ":fail",
                                        ":invoke",
                                        ":r",
                                        ":append",
                                        ":w",
                                        ":assign",
                                        ":subscribe",
                                        ":seek",
                                        ":poll",
                                        ":send",
                                        ":drain",
                                        ":crash",
                                        ":txn",
                                        ":read",
                                        ":add",
                                        "true",
                                        ":start",
                                        ":end",
                                        ":result",
                                        ":key",
                                        ":rebalance-log",
                                        "[",
                                        "]",
                                        "}",
                                        "#",
                                        "\n"};
    size_t at = below(text->size + 1);
    size_t kind = below(10);
    if (kind < 4) { /* Another number keeps the syntax, and reaches the checkers. */
        const char *value = strstr(text->bytes + at, "value");
        at = value ? (size_t)(value - text->bytes) + below(1 + strcspn(value, "\n") / 2) : at;
        at += strcspn(text->bytes + at, "0123456789");
        splice(text, at, strspn(text->bytes + at, "0123456789"), &"0123456789"[below(10)], 1);
    } else if (kind < 8) {
        const char *word = words[below(sizeof words / sizeof words[0])];
        at += strcspn(text->bytes + at, " [,");
        at += at < text->size;
        splice(text, at, strcspn(text->bytes + at, " ,]}"), word, strlen(word));
    } else { /* Drop a line, or move it. */
        char line[ROOM / 16];
        at += strcspn(text->bytes + at, "\n");
        size_t size = at < text->size ? 1 + strcspn(text->bytes + at + 1, "\n") : 0;
        size = size < sizeof line ? size : sizeof line;
        memcpy(line, text->bytes + at, size);
        splice(text, at, size, "", 0);
        at = below(text->size + 1);
        splice(text, at + strcspn(text->bytes + at, "\n"), 0, line, kind == 8 ? size : 0);
    }
}

static void assert_printable(const char *text)
{
    for (size_t at = 0, size = strlen(text), step; at < size; at += step) {
        step = check_utf8_size((const unsigned char *)text + at, size - at);
        assert(step > 0 && (unsigned char)text[at] >= ' ');
    }
}

static enum check_txn_verdict judge(const struct check_txn_import *import, FILE *sink)
{
    bool is_list = import->steps.model == CHECK_TXN_LIST_APPEND;
    struct check_txn_options options = {.level = is_list ? check_level_at((uint32_t)below(19)) : NULL,
                                        .is_fifo = true};
    options.is_at_least_once = import->steps.model == CHECK_TXN_LOG && below(2);
    options.is_consumed = !import->is_open_ended && import->steps.model == CHECK_TXN_LOG;
    struct check_anomalies result = check_txns_check(import->txns, &options);
    enum check_txn_verdict verdict = result.verdict;
    assert(verdict != CHECK_TXN_MALFORMED || import->origins[result.malformed_slot].line > 0);
    assert_printable(result.why);
    for (uint32_t i = 0; i < result.count; i++) {
        assert_printable(result.all[i].message);
        check_anomaly_write_svg(&result.all[i], sink);
    }
    check_anomalies_release(&result);
    return verdict;
}

/* Texts that cannot be read count as malformed. With two parts, the text is split at a line. */
static enum check_txn_verdict check(const struct text *text, enum check_txn_model model, uint32_t parts,
                                    FILE *sink)
{
    struct check_txn_import import;
    check_txn_import_init(&import, model, parts);
    size_t cut = parts == 1 ? text->size : text->size / 2 + strcspn(text->bytes + text->size / 2, "\n");
    bool is_read = true;
    for (uint32_t part = 0; part < parts && is_read; part++) {
        size_t size = part == 0 ? cut : text->size - cut;
        char *exact = memcpy(sim_allocate(size + !size), text->bytes + part * cut, size); /* For ASan. */
        struct check_text input = {.bytes = exact, .size = size};
        is_read = check_txn_import_read(&import, &input);
        uint32_t lines = 1;
        for (size_t at = 0; at < size && !is_read; at++) {
            lines += exact[at] == '\n';
        }
        assert(is_read || (input.line >= 1 && input.line <= lines && strncmp(input.error, "found ", 6) == 0));
        free(exact);
    }
    enum check_txn_verdict verdict = CHECK_TXN_MALFORMED;
    if (is_read) {
        check_txn_import_finish(&import);
        verdict = judge(&import, sink);
    }
    check_txn_import_release(&import);
    return verdict;
}

int main(int argc, char **argv)
{
    const char *deep = getenv("FAULTLINE_DEEP");
    uint64_t count = (argc > 1 ? strtoull(argv[1], NULL, 10) : 1000) * (deep && deep[0] == '1' ? 20 : 1);
    uint64_t verdicts[CHECK_TXN_MALFORMED + 1] = {0};
    FILE *sink = fopen("/dev/null", "w");
    assert(sink);
    for (uint64_t seed = law_seed(); seed < law_seed() + count; seed++) {
        sim_random_init(&random_numbers, seed, 1, 0, SIM_FOR_SCRIPT);
        struct store_options options = {.model = seed % (CHECK_TXN_BANK + 1),
                                        .seed = seed,
                                        .count = 60,
                                        .unknown_percent = 10};
        options.has_final_reads = below(2);
        bool is_sample = below(3) > 0;
        struct text text = is_sample ? make_sample(options.model) : make_text(&options, below(2));
        enum check_txn_verdict whole =
            check(&text, options.model, is_sample ? 1 : 1 + (uint32_t)below(2), sink);
        if (whole != CHECK_TXN_HELD && whole != CHECK_TXN_NOT_JUDGED) {
            printf("seed %" PRIu64 ": verdict %d for\n%s", seed, whole, text.bytes);
            return 1;
        }
        for (uint32_t round = 0; round < 4; round++) {
            damage(&text);
            enum check_txn_model model = below(20) == 0 ? below(CHECK_TXN_BANK + 1) : options.model;
            verdicts[check(&text, model, 1 + (below(4) == 0), sink)]++;
        }
        free(text.bytes);
    }
    fclose(sink);
    printf("%" PRIu64 " held, %" PRIu64 " violated, %" PRIu64 " not judged, %" PRIu64 " refused\n",
           verdicts[0], verdicts[1], verdicts[2], verdicts[3]);
    return !(verdicts[CHECK_TXN_HELD] > 0 && verdicts[CHECK_TXN_VIOLATED] > 0 &&
             verdicts[CHECK_TXN_MALFORMED] > 0);
}
