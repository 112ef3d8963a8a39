/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/import.h"

#include <criterion/criterion.h>
#include <stdio.h>

enum { TEXTS_MAX = 4 };

struct run {
    struct check_import import;
    struct check_text texts[TEXTS_MAX];
    struct check_recording recording;
    struct check_revisions revised;
    bool is_read;
};

static void read_texts(struct run *run, enum check_model model, const char *initial, const char *const *texts)
{
    *run = (struct run){.import = {.model = model, .initial = initial}};
    check_recording_init(&run->recording);
    for (; texts[run->import.text_count]; run->import.text_count++) {
        const char *bytes = texts[run->import.text_count];
        run->texts[run->import.text_count] = (struct check_text){.bytes = bytes, .size = strlen(bytes)};
    }
    run->import.texts = run->texts;
    run->is_read = check_import_texts(&run->import, &run->recording, &run->revised);
}

static void release(struct run *run)
{
    check_recording_release(&run->recording);
    check_revisions_release(&run->revised);
}

struct expected {
    enum check_linear_verdict verdict;
    uint32_t operations;
    uint32_t keys;
};

static void holds(enum check_model model, const char *initial, const char *text, struct expected expected)
{
    struct run run;
    read_texts(&run, model, initial, (const char *const[]){text, NULL});
    cr_assert(run.is_read, "line %u: %s", run.texts[0].line, run.texts[0].error);
    cr_assert_eq(run.recording.count, expected.operations, "%u operations", run.recording.count);
    cr_assert_eq(run.recording.key_count, expected.keys, "%u keys", run.recording.key_count);
    cr_assert_eq(check_linear(&run.recording).verdict, expected.verdict);
    release(&run);
}

static void refused(enum check_model model, const char *const *texts, uint32_t wrong, const char *error)
{
    struct run run;
    read_texts(&run, model, NULL, texts);
    cr_assert_not(run.is_read);
    cr_assert_eq(run.import.wrong, wrong);
    cr_assert_str_eq(run.texts[wrong].error, error);
    release(&run);
}

/* jepsen.independent: a value is a key and the value proper. */
Test(check_forms, values_with_their_keys)
{
    static const char good[] = "{:process 0, :type :invoke, :f :write, :value [:x 1]}\n"
                               "{:process 0, :type :ok, :f :write, :value [:x 1]}\n"
                               "{:process 0, :type :invoke, :f :read, :value [:y nil]}\n"
                               "{:process 0, :type :ok, :f :read, :value [:y nil]}\n"
                               "{:process 0, :type :invoke, :f :cas, :value [:x [1 2]]}\n"
                               "{:process 0, :type :ok, :f :cas, :value [:x [1 2]]}\n";
    holds(CHECK_MODEL_CAS_REGISTER, NULL, good, (struct expected){CHECK_LINEARIZABLE, 3, 2});
    holds(CHECK_MODEL_CAS_REGISTER, NULL,
          "0\t:invoke\t:write\t[5 1]\n0\t:ok\t:write\t[5 1]\n0\t:invoke\t:read\t[5 nil]\n0\t:ok\t:read\t[5 "
          "nil]\n",
          (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
}

/* A register may hold lists: a read that asks for no key tells. */
Test(check_forms, values_that_are_lists)
{
    holds(CHECK_MODEL_CAS_REGISTER, NULL,
          "{:process 0, :type :invoke, :f :write, :value [1 2]}\n{:process 0, :type :ok, :f :write, :value "
          "[1 2]}\n"
          "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value [1, "
          "2]}\n",
          (struct expected){CHECK_LINEARIZABLE, 2, 1});
}

Test(check_forms, records_sets_tags_and_exceptions)
{
    holds(CHECK_MODEL_CAS_REGISTER, NULL,
          "#jepsen.history.Op{:index 0, :time 5, :type :info, :process :nemesis, :f :kill, :value #{\"a\" "
          "\"b\" \"c\"}}\n"
          "#jepsen.history.Op{:index 1, :time 7, :type :invoke, :process 0, :f :write, :value 1}\n"
          "#jepsen.history.Op{:index 2, :time 9, :type :info, :process 0, :f :write, :value 1, :error #error "
          "{\n"
          " :cause \"Read timed out\"\n :via [{:type java.net.SocketTimeoutException, :at [a.B$c_d <init> "
          "\"E.java\" 7]}]},"
          " :at #inst \"2024-01-01T00:00:00Z\" :o #object[a.B 0x1f \"a.B@1f\"] #_ gone :c \\{ :was #<B a.B: "
          "{>}\n"
          "#jepsen.history.Op{:index 3, :time 10, :type :invoke, :process 1, :f :read, :value nil}\n"
          "#jepsen.history.Op{:index 4, :time 11, :type :ok, :process 1, :f :read, :value 1}\n",
          (struct expected){CHECK_LINEARIZABLE, 2, 1});
}

/* jepsen.log's lines have changed over the years; others stand between them. */
Test(check_forms, logs_of_every_era)
{
    static const char *const heads[] = {
        "INFO  jepsen.util - ",
        "INFO [2018-06-07 13:14:12,057] jepsen worker 0 - jepsen.util ",
        "2021-02-26 23:39:01,300{GMT}\tINFO\t[jepsen worker 1] jepsen.util: ",
        "INFO\t[jepsen worker 1] jepsen.util: ",
        "",
    };
    static const char *const events[] = {"0\t:invoke\t:write\t1", "0\t:ok\t:write\t1",
                                         "1\t:invoke\t:read\tnil", "1\t:ok\t:read\t2"};
    for (size_t era = 0; era < sizeof heads / sizeof heads[0]; era++) {
        char text[2000] = "";
        for (size_t i = 0; i < 4; i++) {
            size_t size = strlen(text);
            (void)snprintf(text + size, sizeof text - size,
                           "%s:nemesis\t:info\t:start\tnil\n%s%s\r\nWARN a.b - {:valid? :no\n{:process "
                           "9}\n\tat a.b(C.java:12)\n",
                           heads[era], heads[era], events[i]);
        }
        holds(CHECK_MODEL_CAS_REGISTER, NULL, text, (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
    }
}

Test(check_forms, errors_stand_behind_values)
{
    holds(CHECK_MODEL_CAS_REGISTER, NULL,
          "3\t:invoke\t:cas\t[0 [4 1]]\n3\t:fail\t:cas\t[0 [4 1]]\t[:precondition-failed it is 3]\n"
          "3\t:invoke\t:write\t[0 2]\n3\t:info\t:write\t[0 2]\ttimed out\n",
          (struct expected){CHECK_LINEARIZABLE, 2, 1});
}

Test(check_forms, rows)
{
    holds(CHECK_MODEL_CAS_REGISTER, NULL,
          "[0 :invoke :write 1]\n[0 :ok :write 1]\n[1 :invoke :read nil]\n[1 :ok :read 2]\n",
          (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
    holds(CHECK_MODEL_CAS_REGISTER, NULL, "[[0, \"invoke\", \"write\", 1],\n [0, \"ok\", \"write\", 1]]\n",
          (struct expected){CHECK_LINEARIZABLE, 1, 1});
}

/* Calls with both their times, as they are given to Porcupine; they come in any order. */
Test(check_forms, whole_calls)
{
    holds(CHECK_MODEL_KV, NULL,
          "[{\"ClientId\":1,\"Input\":{\"Op\":\"get\",\"Key\":\"x\"},\"Call\":30,\"Output\":{\"Value\":\"a\"}"
          ",\"Return\":40},\n"
          " {\"ClientId\":0,\"Input\":{\"Op\":\"put\",\"Key\":\"x\",\"Value\":\"a\"},\"Call\":10,\"Output\":{"
          "},\"Return\":20}]\n",
          (struct expected){CHECK_LINEARIZABLE, 2, 1});
    holds(CHECK_MODEL_CAS_REGISTER, NULL,
          "{\"client\": 0, \"op\": \"write\", \"value\": 1, \"start_time\": 1.25, \"end_time\": 1.5}\n"
          "{\"client\": 1, \"op\": \"read\", \"result\": null, \"start_time\": 1.5000001, \"end_time\": "
          "1.75}\n",
          (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
    holds(CHECK_MODEL_CAS_REGISTER, NULL,
          "{\"client\": 0, \"op\": \"write\", \"value\": 1, \"start\": 1, \"end\": null}\n"
          "{\"client\": 1, \"op\": \"read\", \"result\": 1, \"start\": 7, \"end\": 8}\n"
          "{\"client\": 1, \"op\": \"cas\", \"from\": 3, \"to\": 4, \"ok\": false, \"start\": 9, \"end\": "
          "10}\n",
          (struct expected){CHECK_LINEARIZABLE, 3, 1});
}

static const char writer[] = "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":1,\"time\":10}\n"
                             "{\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":1,\"time\":20}\n"
                             "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":2,\"time\":50}\n"
                             "{\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":2,\"time\":60}\n";

static enum check_linear_verdict judge_two(const char *second)
{
    struct run run;
    read_texts(&run, CHECK_MODEL_CAS_REGISTER, NULL, (const char *const[]){writer, second, NULL});
    cr_assert(run.is_read, "%s", run.texts[run.import.wrong].error);
    enum check_linear_verdict verdict = check_linear(&run.recording).verdict;
    release(&run);
    return verdict;
}

/* Clients write a file each, and number themselves as they like. */
Test(check_forms, files_of_one_run_are_ordered_by_time)
{
    cr_assert_eq(judge_two("{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"time\":30}\n"
                           "{\"process\":0,\"type\":\"ok\",\"f\":\"read\",\"value\":1,\"time\":40}\n"),
                 CHECK_LINEARIZABLE);
    cr_assert_eq(judge_two("{\"process\":0,\"type\":\"invoke\",\"f\":\"read\",\"time\":70}\n"
                           "{\"process\":0,\"type\":\"ok\",\"f\":\"read\",\"value\":1,\"time\":80}\n"),
                 CHECK_NOT_LINEARIZABLE);
    refused(CHECK_MODEL_CAS_REGISTER, (const char *const[]){writer, "[0 :invoke :write 1]\n", NULL}, 1,
            "found \"an event without a time\", expected a time on every event, to merge several files");
}

/* One file that was made of several. */
Test(check_forms, times_that_go_back_give_the_order)
{
    char joined[1000];
    (void)snprintf(joined, sizeof joined, "%s%s", writer,
                   "{\"process\":1,\"type\":\"invoke\",\"f\":\"read\",\"time\":30}\n"
                   "{\"process\":1,\"type\":\"ok\",\"f\":\"read\",\"value\":1,\"time\":40}\n");
    holds(CHECK_MODEL_CAS_REGISTER, NULL, joined, (struct expected){CHECK_LINEARIZABLE, 3, 1});
}

Test(check_forms, a_register_may_begin_with_something)
{
    static const char text[] = "[0 :invoke :read nil]\n[0 :ok :read 0]\n";
    holds(CHECK_MODEL_CAS_REGISTER, NULL, text, (struct expected){CHECK_NOT_LINEARIZABLE, 1, 1});
    holds(CHECK_MODEL_CAS_REGISTER, "0", text, (struct expected){CHECK_LINEARIZABLE, 1, 1});
}

Test(check_forms, an_absent_key_reads_null_or_empty)
{
    holds(CHECK_MODEL_KV, NULL,
          "{:process 0 :type :invoke :f :get :key 1}\n{:process 0 :type :ok :f :get :key 1 :value nil}\n"
          "{:process 0 :type :invoke :f :get :key 1}\n{:process 0 :type :ok :f :get :key 1 :value \"\"}\n"
          "{:process 0 :type :invoke :f :append :key 1 :value \"a\"}\n{:process 0 :type :ok :f :append :key "
          "1}\n"
          "{:process 0 :type :invoke :f :get :key 1}\n{:process 0 :type :ok :f :get :key 1 :value \"a\"}\n"
          "{:process 0 :type :invoke :f :delete :key 1}\n{:process 0 :type :ok :f :delete :key 1}\n"
          "{:process 0 :type :invoke :f :get :key 1}\n{:process 0 :type :ok :f :get :key 1 :value nil}\n",
          (struct expected){CHECK_LINEARIZABLE, 6, 1});
    holds(CHECK_MODEL_KV, NULL,
          "{:process 0 :type :invoke :f :put :key 1 :value \"\"}\n{:process 0 :type :ok :f :put :key 1}\n"
          "{:process 0 :type :invoke :f :get :key 1}\n{:process 0 :type :ok :f :get :key 1 :value nil}\n",
          (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
}

/* The same value, escaped and spaced in two ways. */
Test(check_forms, values_are_compared_by_what_they_say)
{
    holds(
        CHECK_MODEL_CAS_REGISTER, NULL,
        "[0 :invoke :write \"\\u00e9\\n\"]\n[0 :ok :write \"\"]\n[0 :invoke :read nil]\n[0 :ok :read "
        "\"\xc3\xa9\n\"]\n"
        "[0 :invoke :write {:a [1 2]}]\n[0 :ok :write nil]\n[0 :invoke :read nil]\n[0 :ok :read {:a, [1,  2 "
        "]}]\n",
        (struct expected){CHECK_LINEARIZABLE, 4, 1});
}

Test(check_forms, deep_nesting_is_refused)
{
    char text[4000] = "{:process 0 :type :ok :f :read :value ";
    memset(text + strlen(text), '[', 3000);
    refused(CHECK_MODEL_CAS_REGISTER, (const char *const[]){text, NULL}, 0,
            "found \"[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[\", expected at most 200 levels of nesting");
}

Test(check_forms, what_is_found_is_fit_to_print)
{
    refused(CHECK_MODEL_CAS_REGISTER, (const char *const[]){"{:a 1}\x1b[31m\xff", NULL}, 0,
            "found \"an event\", expected process and type fields");
    refused(CHECK_MODEL_CAS_REGISTER, (const char *const[]){"\x1b[31m\xff\n", NULL}, 0,
            "found \"\\x1b[31m\\xff\", expected an EDN or JSON map, a log line or a CSV header");
}

/* --- etcd's robustness reports --- */

#define REQUEST(client, call, back, input, output)                                                           \
    "{\"ClientId\":" client ",\"Input\":{" input "},\"Call\":" call ",\"Output\":{" output                   \
    "},\"Return\":" back "}\n"
#define TXN(operations) "\"Type\":\"txn\",\"Txn\":{\"OperationsOnSuccess\":[" operations "]}"
#define PUT(key, value)                                                                                      \
    "{\"Type\":\"put-operation\",\"Put\":{\"Key\":\"" key "\",\"Value\":{\"Value\":\"" value "\"}}}"
#define GET(key) "\"Type\":\"range\",\"Range\":{\"Start\":\"" key "\",\"End\":\"\",\"Revision\":0}"
#define GOT(key, value, modified)                                                                            \
    "\"Range\":{\"KVs\":[{\"Key\":\"" key "\",\"Value\":{\"Value\":\"" value "\"},\"ModRevision\":" modified \
    "}],\"Count\":1}"

static enum check_revised_fault revise(const char *text)
{
    struct run run;
    read_texts(&run, CHECK_MODEL_ETCD, NULL, (const char *const[]){text, NULL});
    cr_assert(run.is_read, "%s", run.texts[0].error);
    cr_assert_gt(run.revised.count, 0);
    enum check_revised_fault fault = check_revisions_judge(&run.revised).fault;
    release(&run);
    return fault;
}

Test(check_forms, reports_of_etcd)
{
#define TWO_PUTS                                                                                             \
    REQUEST("1", "10", "20", TXN(PUT("a", "1") "," PUT("b", "1")),                                           \
            "\"Txn\":{\"Results\":[{},{}]},\"Revision\":2")
    cr_assert_eq(revise(TWO_PUTS REQUEST("2", "30", "40", GET("b"), GOT("b", "1", "2") ",\"Revision\":2")),
                 CHECK_REVISED_FINE);
    cr_assert_eq(revise(TWO_PUTS REQUEST("2", "30", "40", GET("b"), GOT("b", "7", "2") ",\"Revision\":2")),
                 CHECK_REVISED_CONTENT);
    cr_assert_eq(revise(
                     TWO_PUTS REQUEST("2", "30", "40", GET("a"), "\"Range\":{\"KVs\":null},\"Revision\":1")),
                 CHECK_REVISED_OLD);
    cr_assert_eq(revise(TWO_PUTS REQUEST("3", "22", "25", TXN(PUT("a", "5")), "\"Error\":\"timeout\"")
                            REQUEST("2", "30", "40", GET("a"), GOT("a", "5", "3") ",\"Revision\":3")),
                 CHECK_REVISED_FINE);
}

Test(check_forms, a_history_may_be_a_field)
{
    holds(CHECK_MODEL_CAS_REGISTER, NULL,
          "{\"seed\": 7, \"config\": {\"clients\": [1, 2]}, \"history\": [\n"
          "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":1},\n"
          "{\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"value\":1}], \"end\": {\"at\": 5}}\n",
          (struct expected){CHECK_LINEARIZABLE, 1, 1});
}

/* jepsen.etcd's registers have a version before each value; nobody knows it when asking. */
Test(check_forms, values_with_versions)
{
#define VERSIONED(read)                                                                                      \
    "{:process 0, :type :invoke, :f :write, :value [7 [nil 3]]}\n"                                           \
    "{:process 0, :type :ok, :f :write, :value [7 [1 3]]}\n"                                                 \
    "{:process 0, :type :invoke, :f :cas, :value [7 [nil [3 4]]]}\n"                                         \
    "{:process 0, :type :ok, :f :cas, :value [7 [2 [3 4]]]}\n"                                               \
    "{:process 0, :type :invoke, :f :read, :value [7 [nil nil]]}\n"                                          \
    "{:process 0, :type :ok, :f :read, :value [7 " read "]}\n"
    holds(CHECK_MODEL_CAS_REGISTER, NULL, VERSIONED("[2 4]"), (struct expected){CHECK_LINEARIZABLE, 3, 1});
    holds(CHECK_MODEL_CAS_REGISTER, NULL, VERSIONED("[1 3]"),
          (struct expected){CHECK_NOT_LINEARIZABLE, 3, 1});
}

/* Its answer says whether it happened, not that it was one. */
Test(check_forms, a_cas_that_was_denied)
{
#define DENIED(answer)                                                                                       \
    "{\"process\":0,\"type\":\"invoke\",\"f\":\"cas\",\"value\":[1,2]}\n"                                    \
    "{\"process\":0,\"type\":\"ok\",\"f\":\"cas\"," answer "}\n"
    static const char *const texts[] = {
        DENIED("\"value\":false"),
        DENIED("\"value\":[1,2],\"result\":false"),
        DENIED("\"value\":[1,2],\"success\":false"),
        "{\"client\":0,\"op\":\"cas\",\"old\":1,\"new\":2,\"start\":1,\"end\":2,\"output\":false}\n",
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        holds(CHECK_MODEL_CAS_REGISTER, NULL, texts[i], (struct expected){CHECK_LINEARIZABLE, 1, 1});
    }
    holds(CHECK_MODEL_CAS_REGISTER, NULL, DENIED("\"value\":true"),
          (struct expected){CHECK_NOT_LINEARIZABLE, 1, 1});
}

/* The words for a call's two events, and for how it went. */
Test(check_forms, events_by_other_names)
{
    static const char *const texts[] = {
        "{\"client\":1,\"event\":\"call\",\"op\":\"put\",\"key\":\"x\",\"value\":\"1\"}\n"
        "{\"client\":1,\"event\":\"return\",\"op\":\"put\",\"key\":\"x\"}\n"
        "{\"client\":1,\"event\":\"call\",\"op\":\"get\",\"key\":\"x\"}\n"
        "{\"client\":1,\"event\":\"return\",\"op\":\"get\",\"key\":\"x\",\"value\":\"2\"}\n",
        "{\":process\":0,\":type\":\":invoke\",\":f\":\":write\",\":value\":1}\n"
        "{\":process\":0,\":type\":\":ok\",\":f\":\":write\",\":value\":1}\n"
        "{\":process\":0,\":type\":\":invoke\",\":f\":\":read\"}\n"
        "{\":process\":0,\":type\":\":ok\",\":f\":\":read\",\":value\":2}\n",
        "{\"op\":\"put\",\"value\":\"1\",\"request_time\":1,\"response_time\":2,\"status\":\"ok\"}\n"
        "{\"op\":\"get\",\"value\":\"2\",\"request_time\":3,\"response_time\":4,\"status\":\"ok\"}\n",
        "{\"request\":{\"op\":\"put\",\"value\":\"1\"},\"response\":{\"ok\":true},\"start\":1,\"end\":2}\n"
        "{\"request\":{\"op\":\"get\"},\"response\":{\"value\":\"2\"},\"start\":3,\"end\":4}\n",
        "{\"op\":\"put\",\"value\":\"1\",\"start\":1,\"end\":2,\"response\":null}\n"
        "{\"op\":\"get\",\"start\":3,\"end\":4,\"response\":\"2\"}\n",
    };
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        holds(CHECK_MODEL_KV, NULL, texts[i], (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
    }
}

Test(check_forms, calls_that_went_wrong)
{
    static const char *const outcomes[] = {"\"status\":\"error\"", "\"status\":503", "\"status\":\"aborted\"",
                                           "\"status\":409"};
    for (size_t i = 0; i < sizeof outcomes / sizeof outcomes[0]; i++) {
        char text[400];
        (void)snprintf(text, sizeof text,
                       "{\"op\":\"put\",\"value\":\"1\",\"start\":1,\"end\":2,%s}\n"
                       "{\"op\":\"get\",\"start\":3,\"end\":4,\"value\":\"\"}\n",
                       outcomes[i]);
        holds(CHECK_MODEL_KV, NULL, text, (struct expected){CHECK_LINEARIZABLE, 2, 1});
    }
    holds(CHECK_MODEL_KV, NULL,
          "{\"client\":1,\"type\":\"call\",\"op\":\"put\",\"value\":\"1\"}\n"
          "{\"client\":1,\"type\":\"return\",\"op\":\"put\",\"error\":\"deadline exceeded\"}\n"
          "{\"client\":2,\"type\":\"call\",\"op\":\"get\"}\n"
          "{\"client\":2,\"type\":\"return\",\"op\":\"get\",\"value\":null}\n",
          (struct expected){CHECK_LINEARIZABLE, 2, 1});
}

/* Nothing would be judged of those: each may have happened at any time, or never. */
Test(check_forms, calls_without_an_end)
{
    refused(CHECK_MODEL_KV, (const char *const[]){"{\"op\":\"put\",\"value\":\"1\",\"start\":1}\n", NULL}, 0,
            "found \"calls that never end\", expected a return time for each call, or null if unknown");
    refused(CHECK_MODEL_KV,
            (const char *const[]){"{\"op\":\"put\",\"value\":\"1\",\"start\":1,\"latency_ms\":5}\n", NULL}, 0,
            "found \"how long a call took\", expected the time at which it ended");
}

/* Documents come back from a store with their fields in another order. */
Test(check_forms, maps_and_sets_have_no_order)
{
#define WRITTEN_AND_READ(written, read)                                                                      \
    "{:process 0 :type :invoke :f :write :value " written "}{:process 0 :type :ok :f :write}"                \
    "{:process 0 :type :invoke :f :read}{:process 0 :type :ok :f :read :value " read "}"
    static const char *const same[] = {
        WRITTEN_AND_READ("{\"a\": 1, \"b\": [{\"c\": 2, \"d\": \"\\u0065\"}]}",
                         "{\"b\":[{\"d\":\"e\",\"c\":2}],\"a\":1}"),
        WRITTEN_AND_READ("#{1 2 #{3 4}}", "#{#{4 3} 2 1}"),
    };
    static const char *const other[] = {
        WRITTEN_AND_READ("{\"a\": 1, \"b\": 2}", "{\"a\": 2, \"b\": 1}"),
        WRITTEN_AND_READ("[{:a 1} 2]", "[2 {:a 1}]"),
        WRITTEN_AND_READ("#{1 2}", "{1 2}"),
        WRITTEN_AND_READ("{:a []}", "{:a {}}"),
    };
    for (size_t i = 0; i < sizeof same / sizeof same[0]; i++) {
        holds(CHECK_MODEL_CAS_REGISTER, NULL, same[i], (struct expected){CHECK_LINEARIZABLE, 2, 1});
    }
    for (size_t i = 0; i < sizeof other / sizeof other[0]; i++) {
        holds(CHECK_MODEL_CAS_REGISTER, NULL, other[i], (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
    }
}

/* "result" tells of a call how it went, or what was read. */
Test(check_forms, results_that_are_outcomes)
{
#define CALL(text) "{\"client\":0," text "}\n"
    static const char *const good[] = {
        CALL("\"op\":\"put\",\"value\":\"1\",\"call\":1,\"return\":2,\"result\":\"ok\"")
            CALL("\"op\":\"get\",\"value\":\"1\",\"call\":3,\"return\":4,\"result\":\"ok\""),
        CALL("\"op\":\"put\",\"value\":\"1\",\"call\":1,\"result\":\"unknown\"")
            CALL("\"op\":\"get\",\"value\":\"1\",\"call\":3,\"return\":4,\"result\":\"ok\""),
        CALL("\"op\":\"put\",\"value\":\"1\",\"call\":1,\"status\":\"timeout\"")
            CALL("\"op\":\"get\",\"value\":\"1\",\"call\":3,\"return\":4,\"status\":\"ok\""),
        CALL("\"op\":\"put\",\"value\":\"ok\",\"call\":1,\"return\":2")
            CALL("\"op\":\"get\",\"call\":3,\"return\":4,\"result\":\"ok\""),
        CALL("\"op\":\"put\",\"args\":{\"value\":\"1\"},\"call\":1,\"return\":2,\"response\":null")
            CALL("\"op\":\"get\",\"args\":{},\"call\":3,\"return\":4,\"response\":{\"value\":\"1\"}"),
    };
    for (size_t i = 0; i < sizeof good / sizeof good[0]; i++) {
        holds(CHECK_MODEL_KV, NULL, good[i], (struct expected){CHECK_LINEARIZABLE, 2, 1});
    }
    holds(CHECK_MODEL_KV, NULL,
          CALL("\"op\":\"put\",\"value\":\"1\",\"call\":1,\"return\":2,\"result\":\"fail\"")
              CALL("\"op\":\"get\",\"value\":\"1\",\"call\":3,\"return\":4,\"result\":\"ok\""),
          (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
}

Test(check_forms, a_history_may_say_what_registers_begin_with)
{
#define READS(head, value)                                                                                   \
    "{" head "\"ops\": [{\"client\":0,\"type\":\"read\",\"value\":" value ",\"call\":0,\"return\":1}]}"
    struct expected good = {CHECK_LINEARIZABLE, 1, 1};
    struct expected bad = {CHECK_NOT_LINEARIZABLE, 1, 1};
    holds(CHECK_MODEL_CAS_REGISTER, NULL, READS("\"model\": \"register\", \"init\": 0, ", "0"), good);
    holds(CHECK_MODEL_CAS_REGISTER, NULL, READS("\"initial\": 5, ", "0"), bad);
    holds(CHECK_MODEL_CAS_REGISTER, "7", READS("\"initial\": 5, ", "7"), good);
    holds(CHECK_MODEL_CAS_REGISTER, NULL, READS("\"initial\": null, ", "null"), good);
}

/* What was asked and answered as maps of their own, in calls as in events; a document is none. */
Test(check_forms, arguments_and_answers_in_maps)
{
#define EVENT(type, more) "{\"client\":3,\"type\":\"" type "\"," more "}\n"
#define WRITE_A                                                                                              \
    EVENT("invoke", "\"op\":\"put\",\"key\":\"k\",\"arg\":{\"value\":\"a\"}")                                \
    EVENT("ok", "\"op\":\"put\",\"key\":\"k\",\"ret\":{}")
#define READ_A                                                                                               \
    EVENT("invoke", "\"op\":\"get\",\"key\":\"k\"")                                                          \
    EVENT("ok", "\"op\":\"get\",\"key\":\"k\",\"ret\":{\"value\":\"a\",\"found\":true}")
#define CAS(old, swapped)                                                                                    \
    EVENT("invoke", "\"op\":\"cas\",\"key\":\"k\",\"arg\":{\"old\":\"" old "\",\"new\":\"b\"}")              \
    EVENT("ok", "\"op\":\"cas\",\"key\":\"k\",\"ret\":{\"swapped\":" swapped ",\"ok\":true}")
    holds(CHECK_MODEL_KV, NULL, WRITE_A CAS("x", "false") READ_A,
          (struct expected){CHECK_LINEARIZABLE, 3, 1});
    holds(CHECK_MODEL_KV, NULL, WRITE_A CAS("a", "true") READ_A,
          (struct expected){CHECK_NOT_LINEARIZABLE, 3, 1});
#define DOCUMENT(read)                                                                                       \
    CALL("\"op\":\"put\",\"value\":{\"a\":1},\"start\":1,\"end\":2")                                         \
    CALL("\"op\":\"get\",\"start\":3,\"end\":4,\"output\":{\"a\":" read "}")
    holds(CHECK_MODEL_KV, NULL, DOCUMENT("1"), (struct expected){CHECK_LINEARIZABLE, 2, 1});
    holds(CHECK_MODEL_KV, NULL, DOCUMENT("2"), (struct expected){CHECK_NOT_LINEARIZABLE, 2, 1});
}

Test(check_forms, words_for_an_absent_key)
{
    holds(CHECK_MODEL_KV, NULL,
          CALL("\"op\":\"get\",\"start\":1,\"end\":2,\"output\":\"NotFound\"")
              CALL("\"op\":\"cas\",\"expected\":null,\"value\":7,\"start\":3,\"end\":4")
                  CALL("\"op\":\"get\",\"start\":5,\"end\":6,\"output\":7"),
          (struct expected){CHECK_LINEARIZABLE, 3, 1});
}
