/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/random.h"
#include "sim/base/utf8.h"
#include "sim/check/finding/prose.h"
#include "sim/servers/server/exits/crash.h"
#include "sim/servers/server/protocols/buffer.h"

#include <criterion/criterion.h>
#include <stdio.h>
#include <stdlib.h>

static const struct {
    const char *output;
    const char *expected;
} reports[] = {
    {"panic: log is truncated\ngoroutine 7 [running]:\ngo.uber.org/zap.(*Logger).Panic(0xc0, {0x1, 0x2})\n"
     "\tzap/logger.go:258 +0x59\ngo.etcd.io/raft/v3.(*raftLog).commitTo(0xc0, 0x9)\n\traft/log.go:324 +0xf3\n"
     "main.main()\n",
     "panic: log is truncated [at v3.(*raftLog).commitTo]"},
    {"fatal error: concurrent map writes\ngoroutine 1 [running]:\nruntime.throw({0x1, 0x2})\n\tpanic.go:1\n"
     "main.store[...](0x1)\n",
     "fatal error: concurrent map writes [at main.store[...]]"},
    {"thread 'main' (17) panicked at src/log.rs:6:9:\nentry was truncated\nnote: run with "
     "`RUST_BACKTRACE=1`\n"
     "thread 'worker' panicked at src/pool.rs:1:1:\npoisoned\n",
     "panic: entry was truncated [at src/log.rs:6]"},
    {"thread 'main' panicked at 'it's broken', src/old.rs:12:5\n", "panic: it's broken [at src/old.rs:12]"},
    {"Exception in thread \"main\" java.lang.RuntimeException: wrapped\n\tat app.Main.main(Main.java:3)\n"
     "Caused by: java.io.EOFException\n\tat "
     "java.base/java.io.DataInputStream.readInt(DataInputStream.java:386)\n"
     "\tat app.Log.open(Log.java:42)\n\t... 1 more\nExiting JVM with code 1\n",
     "java.io.EOFException [at app.Log.open(Log.java:42)]"},
    {"#  SIGSEGV (0xb) at pc=0x7f, pid=5, tid=6\n#\n# Problematic frame:\n# C  [libnet.so+0x12]  read0+0x4\n",
     "fatal error in the JVM: SIGSEGV [at C  [libnet.so+0x12]  read0+0x4]"},
    {"Traceback (most recent call last):\n  File \"/app/a.py\", line 9, in <module>\n    main()\n"
     "  File \"/app/store.py\", line 4, in main\n    d[k]\nKeyError: 'k'\n",
     "KeyError: 'k' [at store.py:4]"},
    {"kv: log.c:12: append: Assertion `size > 0' failed.\n",
     "Assertion `size > 0' failed. [at log.c:12: append]"},
    {"terminate called after throwing an instance of 'std::out_of_range'\n  what():  map::at\n",
     "uncaught 'std::out_of_range': map::at"},
};

enum { REPORT_COUNT = sizeof reports / sizeof reports[0] };

static struct server_crash feed(const char *output)
{
    struct server_crash crash = {0};
    while (*output != '\0') {
        char line[300];
        size_t size = strcspn(output, "\n");
        (void)server_printable((struct base_bytes){(const uint8_t *)output, size}, line, sizeof line);
        server_crash_see(&crash, line, 1);
        output += size + (output[size] == '\n');
    }
    return crash;
}

Test(verdicts_crash, each_runtime_gives_its_message_and_top_frame)
{
    for (size_t i = 0; i < REPORT_COUNT; i++) {
        struct server_crash crash = feed(reports[i].output);
        char found[512];
        char expected[512];
        (void)snprintf(expected, sizeof expected, "%s; note: it ended with exit status 2",
                       reports[i].expected);
        cr_expect_str_eq(server_crash_text(&crash, "exit status 2", 1, found, sizeof found), expected);
    }
}

Test(verdicts_crash, an_exception_that_the_server_survived_is_no_cause)
{
    struct server_crash crash = feed("java.io.IOException: reset\n\tat app.Peer.run(Peer.java:1)\n");
    char text[512];
    cr_assert_str_eq(server_crash_text(&crash, "exit status 1", UINT64_C(60000000000), text, sizeof text),
                     "exit status 1");
}

Test(verdicts_crash, a_panic_that_is_raised_again_has_its_first_frame)
{
    struct server_crash crash =
        feed("panic: no backend\n\tpanic: job failed\ngoroutine 7 [running]:\n"
             "schedule.execute.func1()\n\ts.go:1\npanic({0x1, 0x2})\n\tpanic.go:7\n"
             "go.uber.org/zap.(*Logger).Panic(0xc0)\n\tl.go:2\nserver.applySnapshot(0x1)\n"
             "\ts.go:9\ngoroutine 8 [select]:\npanic({0x1, 0x2})\nother.run()\n");
    char text[400];
    char signature[CHECK_SIGNATURE_MAX];
    struct check_violation violation = {.judge = CHECK_ASSERTION};
    (void)snprintf(violation.sentence, sizeof violation.sentence, "m1" CHECK_CRASH_MESSAGE "%s",
                   server_crash_text(&crash, "exit status 2", 1, text, sizeof text));
    check_signature(CHECK_ASSERTION, violation.sentence, signature);
    cr_expect_str_eq(signature,
                     "assertion: mN exited unexpectedly: panic: no backend [at server.applySnapshot]");
}

Test(verdicts_crash, signature_keeps_the_frame)
{
    const struct check_violation violation = {
        .judge = CHECK_ASSERTION,
        .sentence = "m2 exited unexpectedly: panic: entry 7 is gone [at log.rs:6]; note: it ended with exit "
                    "status 101 after: note: run with `RUST_BACKTRACE=1`"};
    char signature[CHECK_SIGNATURE_MAX];
    check_signature(violation.judge, violation.sentence, signature);
    cr_assert_str_eq(signature, "assertion: mN exited unexpectedly: panic: entry N is gone [at log.rs:6]");
}

Test(verdicts_crash, log_lines_lose_escape_sequences_and_invalid_bytes)
{
    char text[40];
    (void)server_printable(base_bytes_of("\033[1;31mA\033[0m\t\033]0;title\aB\xff\xc3\xa9\033[3"), text,
                           sizeof text);
    cr_assert_str_eq(text, "A B" CHECK_UTF8_REPLACEMENT "\xc3\xa9");
}

Test(verdicts_crash, mutated_reports_give_bounded_text)
{
    static const char marks[] = "\n \"'(:/[\033\xff";
    struct sim_random random;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    int escapes = 0;
    for (int round = getenv("FAULTLINE_DEEP") ? 1000000 : 20000; round > 0; round--) {
        char output[600];
        char text[512];
        size_t size = (size_t)snprintf(output, sizeof output, "%s", reports[round % REPORT_COUNT].output);
        for (int edit = 0; edit < 3; edit++) {
            size_t at = sim_random_below(&random, size);
            output[at] = marks[sim_random_below(&random, sizeof marks)];
        }
        struct server_crash crash = feed(output);
        escapes += strpbrk(server_crash_text(&crash, "signal 6", 1, text, sizeof text), "\n\033\xff") != NULL;
    }
    cr_assert_eq(escapes, 0);
}

/* A law: each message is found before each form of trace, whatever its heading. */
Test(verdicts_crash, a_native_stack_trace_has_the_message_before_it)
{
    static const char *const messages[] = {"F0101 00:00:06.141000 log.cc:12] Check failed: a == b",
                                           "two leaders",
                                           "==7==ERROR: AddressSanitizer: heap-use-after-free"};
    static const char *const headings[] = {"", "*** Check failure stack trace: ***\n", "Backtrace:\n\n",
                                           "*** Aborted at 17 (unix time) ***\nPC: @ 0x0 (unknown)\n"};
    static const char *const frames[] = {"    @     0x42aaa4  f()", "    #0 0x42aaa4 in f",
                                         " 0# 0x000042AAA4 in f",   " 1: 0xb09980 f() [node]",
                                         "./kv(f+0x12) [0x42aaa4]", "  @ 000000000042aaa4 f"};
    for (size_t number = 0; number < 3 * 4 * 6; number++) {
        const char *message = messages[number % 3];
        const char *frame = frames[number / 12];
        char output[512];
        (void)snprintf(output, sizeof output, "ready\n%s\n%s%s\nfreed here:\n%s\nbye\n", message,
                       headings[number / 3 % 4], frame, frame);
        struct server_crash crash = feed(output);
        const char *found = server_stack_trace_message(&crash.trace, false, 1);
        cr_assert(found && strcmp(found, message) == 0, "%s", output);
        cr_expect_null(server_stack_trace_message(&crash.trace, false, UINT64_C(60000000000)));
    }

    struct server_crash crash = feed("term 7\n12 0x42aaa4 bytes\nmapped at [0x42aaa4] now\n");
    cr_expect_null(server_stack_trace_message(&crash.trace, false, 1), "no line is a frame");
    crash = feed("term 7\n*** SIGSEGV (@0x0) received by PID 7; stack trace: ***\n    @ 0x42aaa4 f\n");
    cr_expect_null(server_stack_trace_message(&crash.trace, true, 1), "a fault has no message");
}
