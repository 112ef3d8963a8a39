/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/base/random.h"
#include "sim/servers/debug/stack_list.h"

#include <criterion/criterion.h>
#include <stdlib.h>
#include <string.h>

static const char *const go_dump[] = {"SIGSTKFLT: stack fault",
                                      "",
                                      "goroutine 0 [idle]:",
                                      "runtime.futex()",
                                      "\truntime/sys.s:5 +0x21",
                                      "",
                                      "goroutine 7 gp=0xc0 m=nil [select, 2 minutes]:",
                                      "runtime.gopark(0x0?)",
                                      "\t/go/proc.go:3 +0xd6 fp=0x1",
                                      "a.b/c.(*T).run(0xc0, {0x1, 0x2})",
                                      "\t/src/t.go:12 +0x1d",
                                      "created by a.b/c.New in goroutine 1",
                                      "\t/src/t.go:9 +0x1d",
                                      "",
                                      "goroutine 8 [select]:",
                                      "runtime.gopark(0x1?)",
                                      "\t/go/proc.go:3 +0xd6",
                                      "a.b/c.(*T).run(...)",
                                      "\t/src/t.go:12",
                                      "created by a.b/c.New",
                                      "\t/src/t.go:9 +0x1d",
                                      "",
                                      "goroutine 9 [sync.Mutex.Lock]:",
                                      "main.f()",
                                      "\t/src/m.go:1 +0x1",
                                      "",
                                      "rax    0xca"};

static const char *const java_dump[] = {"Full thread dump",
                                        "",
                                        "\"main\" #1 prio=5 tid=0x1 nid=0x65 waiting for monitor entry",
                                        "   java.lang.Thread.State: BLOCKED (on object monitor)",
                                        "\tat a.B.run(B.java:7)",
                                        "\t- waiting to lock <0x1> (a a.B)",
                                        "",
                                        "\"VM Thread\" os_prio=0 runnable",
                                        "\tat nothing(X)"};

/* Releases the list. */
static char *text_of(struct debug_stack_list *list, uint32_t line_count)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    if (line_count > 0) {
        debug_stack_list_summarize(list, "task", line_count, out);
    } else {
        debug_stack_list_print(list, "task", out);
    }
    (void)fclose(out);
    debug_stack_list_release(list);
    return text;
}

static void expect_go(uint32_t line_count, const char *expected)
{
    struct debug_stack_list list = {0};
    for (size_t i = 0; i < sizeof go_dump / sizeof go_dump[0]; i++) {
        debug_stack_parse_go(&list, go_dump[i]);
    }
    char *text = text_of(&list, line_count);
    cr_assert_str_eq(text, expected);
    free(text);
}

Test(debug_stack_list, equal_goroutines_merge)
{
    expect_go(0,
              "  tasks 7, 8: select\n    runtime.gopark  /go/proc.go:3\n    a.b/c.(*T).run  /src/t.go:12\n"
              "    created by a.b/c.New  /src/t.go:9\n  task 9: sync.Mutex.Lock\n    main.f  /src/m.go:1\n");
}

Test(debug_stack_list, a_summary_starts_with_locks_and_counts_the_rest)
{
    expect_go(2, "  task 9, sync.Mutex.Lock: main.f\n  2 tasks, select: c.(*T).run\n");
    expect_go(1, "  task 9, sync.Mutex.Lock: main.f\n  and 2 more tasks\n");
}

Test(debug_stack_list, java_threads_keep_their_locks)
{
    struct debug_stack_list list = {0};
    for (size_t i = 0; i < sizeof java_dump / sizeof java_dump[0]; i++) {
        debug_stack_parse_java(&list, java_dump[i]);
    }
    char *text = text_of(&list, 0);
    cr_assert_str_eq(
        text, "  task \"main\": BLOCKED\n    a.B.run  B.java:7\n    - waiting to lock <0x1> (a a.B)\n");
    free(text);
}

/* The program's own output is mixed into a dump. */
Test(debug_stack_list, shuffled_and_cut_lines_give_whole_frames)
{
    struct sim_random random;
    uint64_t frame_count = 0;
    sim_random_init(&random, 1, 0, 0, SIM_FOR_WORLD);
    for (int round = 0; round < (getenv("FAULTLINE_DEEP") ? 200000 : 2000); round++) {
        struct debug_stack_list list = {0};
        for (int i = 0; i < 30; i++) {
            const char *whole =
                round % 2 ? go_dump[sim_random_below(&random, sizeof go_dump / sizeof go_dump[0])]
                          : java_dump[sim_random_below(&random, sizeof java_dump / sizeof java_dump[0])];
            char *line = strndup(whole, sim_random_below(&random, 2 * strlen(whole) + 1));
            (round % 2 ? debug_stack_parse_go : debug_stack_parse_java)(&list, line);
            free(line);
        }
        for (uint32_t i = 0; i < list.count; i++) {
            frame_count += list.items[i].functions.count;
            if (list.items[i].functions.count != list.items[i].places.count) {
                cr_assert_fail("round %d", round);
            }
        }
        free(text_of(&list, (uint32_t)round % 3));
    }
    cr_assert_gt(frame_count, 1000);
}
