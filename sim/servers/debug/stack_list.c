/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/debug/stack_list.h"

#include "sim/base/affixes.h"
#include "sim/base/memory.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { SUMMARY_FRAME_COUNT = 4 };

struct debug_stack *debug_stack_add(struct debug_stack_list *list)
{
    list->items = sim_grow(list->items, &list->capacity, list->count + 1, sizeof *list->items);
    list->items[list->count] = (struct debug_stack){0};
    return &list->items[list->count++];
}

void debug_stack_list_release(struct debug_stack_list *list)
{
    for (uint32_t i = 0; i < list->count; i++) {
        server_arguments_release(&list->items[i].functions);
        server_arguments_release(&list->items[i].places);
    }
    free(list->items);
    *list = (struct debug_stack_list){0};
}

/* --- parsing --- */

/* The part of the line before its last opening parenthesis, if it ends with a closing one. */
static int size_without_arguments(const char *line)
{
    size_t size = strlen(line);
    const char *open = size > 0 && line[size - 1] == ')' ? strrchr(line, '(') : NULL;
    return (int)(open ? (size_t)(open - line) : size);
}

static void add_frame(struct debug_stack *stack, const char *function, int size)
{
    server_arguments_add(&stack->functions, "%.*s", size, function);
    server_arguments_add(&stack->places, "%s", "");
}

static void set_place(struct debug_stack *stack, const char *place, int size)
{
    if (stack->places.count > 0 && stack->places.items[stack->places.count - 1][0] == '\0') {
        free(stack->places.items[--stack->places.count]);
        server_arguments_add(&stack->places, "%.*s", size, place);
    }
}

/*   goroutine 17 gp=0xc0000061c0 m=nil [select, 2 minutes]:
 *   main.(*server).run(0xc000010000, {0x1, 0x2})
 *   <tab>/src/main.go:12 +0x1d fp=0xc00004e7e0
 *   created by main.start in goroutine 1 */
void debug_stack_parse_go(struct debug_stack_list *list, const char *line)
{
    const char *number = sim_after_prefix(line, "goroutine ");
    const char *state = number ? strchr(number, '[') : NULL;
    if (state) {
        list->is_in_stack = number[0] >= '1' && number[0] <= '9'; /* 0 is a thread's own stack. */
        if (list->is_in_stack) {
            struct debug_stack *stack = debug_stack_add(list);
            (void)snprintf(stack->label, sizeof stack->label, "%.*s", (int)strcspn(number, " "), number);
            (void)snprintf(stack->state, sizeof stack->state, "%.*s", (int)strcspn(state + 1, ",]"),
                           state + 1);
        }
        return;
    }
    list->is_in_stack &= line[0] != '\0';
    if (!list->is_in_stack) {
        return;
    }
    struct debug_stack *stack = &list->items[list->count - 1];
    const char *end = strstr(line, " in goroutine ");
    if (line[0] != '\t') {
        add_frame(stack, line, end ? (int)(end - line) : size_without_arguments(line));
    } else if (stack->functions.count == 0) { /* "goroutine running on other thread; stack unavailable" */
        add_frame(stack, "(see its thread)", INT32_MAX);
    } else {
        end = strstr(line, " +0x") ? strstr(line, " +0x") : strstr(line, " fp=");
        set_place(stack, line + 1, end ? (int)(end - line - 1) : INT32_MAX);
    }
}

/*   "main" #1 prio=5 os_prio=0 cpu=1.00ms tid=0x6efff0018fe0 nid=0x65 in Object.wait()
 *      java.lang.Thread.State: WAITING (on object monitor)
 *   <tab>at java.lang.Object.wait(java.base@17.0.9/Native Method)
 *   <tab>- locked <0x00000000f00a1b20> (a java.lang.Object) */
void debug_stack_parse_java(struct debug_stack_list *list, const char *line)
{
    const char *end = line[0] == '"' ? strstr(line + 1, "\" #") : NULL;
    if (end) {
        struct debug_stack *stack = debug_stack_add(list);
        (void)snprintf(stack->label, sizeof stack->label, "\"%.*s\"", (int)(end - line - 1) % 90, line + 1);
    }
    list->is_in_stack = end || (list->is_in_stack && line[0] != '\0');
    if (end || !list->is_in_stack) {
        return;
    }
    struct debug_stack *stack = &list->items[list->count - 1];
    const char *rest;
    if ((rest = sim_after_prefix(line, "   java.lang.Thread.State: "))) {
        (void)snprintf(stack->state, sizeof stack->state, "%.*s", (int)strcspn(rest, " "), rest);
    } else if ((rest = sim_after_prefix(line, "\tat "))) {
        int size = size_without_arguments(rest);
        add_frame(stack, rest, size);
        if (rest[size] == '(') {
            set_place(stack, rest + size + 1, (int)strlen(rest + size) - 2);
        }
    } else if (sim_after_prefix(line, "\t- locked ") || sim_after_prefix(line, "\t- waiting to lock ")) {
        add_frame(stack, line + 1, INT32_MAX);
    }
}

/* --- printing --- */

static bool is_same(const struct debug_stack *a, const struct debug_stack *b)
{
    bool is_equal = strcmp(a->state, b->state) == 0 && a->functions.count == b->functions.count;
    for (uint32_t i = 0; is_equal && i < a->functions.count; i++) {
        is_equal = strcmp(a->functions.items[i], b->functions.items[i]) == 0 &&
                   strcmp(a->places.items[i], b->places.items[i]) == 0;
    }
    return is_equal;
}

/* For each stack, the slot of the first that equals it. The caller frees the array. */
static uint32_t *find_firsts(const struct debug_stack_list *list)
{
    uint32_t *firsts = sim_allocate((list->count + 1) * sizeof *firsts);
    for (uint32_t i = 0; i < list->count; i++) {
        assert(list->items[i].functions.count == list->items[i].places.count);
        while (firsts[i] < i &&
               (firsts[firsts[i]] != firsts[i] || !is_same(&list->items[firsts[i]], &list->items[i]))) {
            firsts[i]++;
        }
    }
    return firsts;
}

static uint32_t count_like(const struct debug_stack_list *list, const uint32_t *firsts, uint32_t first)
{
    uint32_t count = 0;
    for (uint32_t i = first; i < list->count; i++) {
        count += firsts[i] == first;
    }
    return count;
}

void debug_stack_list_print(const struct debug_stack_list *list, const char *noun, FILE *out)
{
    uint32_t *firsts = find_firsts(list);
    for (uint32_t first = 0; first < list->count; first++) {
        const struct debug_stack *stack = &list->items[first];
        if (firsts[first] != first) {
            continue;
        }
        fprintf(out, "  %s%s %s", noun, count_like(list, firsts, first) > 1 ? "s" : "", stack->label);
        for (uint32_t i = first + 1; i < list->count; i++) {
            if (firsts[i] == first) {
                fprintf(out, ", %s", list->items[i].label);
            }
        }
        fprintf(out, ": %s\n", stack->state);
        for (uint32_t i = 0; i < stack->functions.count; i++) {
            const char *place = stack->places.items[i];
            fprintf(out, "    %s%s%s\n", stack->functions.items[i], place[0] != '\0' ? "  " : "", place);
        }
    }
    free(firsts);
}

/* Frames that only say how a thread waits or where it started. */
static bool is_plumbing(const char *function)
{
    static const char *const prefixes[] = {
        "runtime.",     "internal/",     "sync.runtime_", "created by ",
        "- ",           "jdk.internal.", "sun.nio.",      "java.lang.Thread.run",
        "start_thread", "__libc_start",  "__clone",       "clone3",
        "_start"};
    for (size_t i = 0; i < sizeof prefixes / sizeof prefixes[0]; i++) {
        if (sim_after_prefix(function, prefixes[i])) {
            return true;
        }
    }
    return false;
}

enum { RANK_ACTIVE, RANK_BLOCKED, RANK_IDLE, RANK_RUNTIME };

static int rank_of(const struct debug_stack *stack)
{
    static const char *const active[] = {"runn", "semacquire", "sync.Mutex", "sync.RWMutex", "BLOCKED"};
    static const char *const idle[] = {"select",  "chan receive", "IO wait",       "in epoll",
                                       "in poll", "in accept",    "TIMED_WAITING", "WAITING"};
    uint32_t own = 0;
    while (own < stack->functions.count && is_plumbing(stack->functions.items[own])) {
        own++;
    }
    for (size_t i = 0; own < stack->functions.count && i < sizeof active / sizeof active[0]; i++) {
        if (sim_after_prefix(stack->state, active[i])) {
            return RANK_ACTIVE;
        }
    }
    for (size_t i = 0; own < stack->functions.count && i < sizeof idle / sizeof idle[0]; i++) {
        if (sim_after_prefix(stack->state, idle[i])) {
            return RANK_IDLE;
        }
    }
    return own < stack->functions.count ? RANK_BLOCKED : RANK_RUNTIME;
}

static void print_summary(const struct debug_stack *stack, const char *noun, uint32_t count, FILE *out)
{
    if (count == 1) {
        fprintf(out, "  %s %s, %s:", noun, stack->label, stack->state);
    } else {
        fprintf(out, "  %" PRIu32 " %ss, %s:", count, noun, stack->state);
    }
    for (uint32_t i = stack->entry, shown = 0; i < stack->functions.count && shown < SUMMARY_FRAME_COUNT;
         i++) {
        const char *function = stack->functions.items[i];
        const char *slash = memrchr(function, '/', strcspn(function, "[(<"));
        if (!is_plumbing(function)) {
            fprintf(out, "%s %.100s", shown++ > 0 ? " <" : "", slash ? slash + 1 : function);
        }
    }
    fputc('\n', out);
}

void debug_stack_list_summarize(const struct debug_stack_list *list, const char *noun, uint32_t line_count,
                                FILE *out)
{
    uint32_t *firsts = find_firsts(list);
    uint32_t left = list->count;
    for (int rank = RANK_ACTIVE; rank < RANK_RUNTIME; rank++) {
        for (uint32_t i = 0; i < list->count && line_count > 0; i++) {
            if (firsts[i] == i && rank_of(&list->items[i]) == rank) {
                uint32_t count = count_like(list, firsts, i);
                print_summary(&list->items[i], noun, count, out);
                left -= count;
                line_count--;
            }
        }
    }
    if (left > 0 && left < list->count) {
        fprintf(out, "  and %" PRIu32 " more %s%s\n", left, noun, left == 1 ? "" : "s");
    }
    free(firsts);
}
