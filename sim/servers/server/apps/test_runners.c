/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/server/apps/test_runners.h"

#include "sim/base/affixes.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define DIGITS "0123456789"
#define GO_NO_TESTS "testing: warning: no tests to run"

/* --- texts --- */

static struct base_bytes span(const char *start, const char *end)
{
    return (struct base_bytes){(const uint8_t *)start, (size_t)(end - start)};
}

/* The text before the mark, or all of it. */
static struct base_bytes before(const char *text, const char *mark)
{
    const char *end = strstr(text, mark);
    return end ? span(text, end) : base_bytes_of(text);
}

/* The text after the mark, or NULL. A test's unfinished line may precede what its runner prints. */
static const char *after(const char *line, const char *mark)
{
    const char *found = strstr(line, mark);
    return found ? found + strlen(mark) : NULL;
}

/* `text` may be NULL. */
static uint32_t number_at(const char *text)
{
    return text ? (uint32_t)strtoul(text, NULL, 10) : 0;
}

/* Does the text, which may be NULL, begin with a number and these words? */
static bool counts(const char *text, const char *words)
{
    return text && isdigit((unsigned char)text[0]) && sim_starts_with(text + strspn(text, DIGITS), words);
}

/* 2 for " failed" in "1 passed, 2 failed". */
static uint32_t count_of(const char *line, const char *words)
{
    for (const char *at = line; *at != '\0'; at++) {
        if (counts(at, words)) {
            return number_at(at);
        }
    }
    return 0;
}

/* --- what all runners do --- */

static void start(struct server_runner_log *log, enum server_runner runner)
{
    log->has_stopped_early |= log->is_running && log->has_output;
    log->has_lost_summary |= log->is_running && log->has_output && !log->may_omit_summary;
    server_arguments_release(&log->session.failures);
    log->session = (struct server_runner_session){0};
    log->runner = runner;
    log->is_running = log->has_output = true;
    log->may_omit_summary = false;
}

static bool runs(const struct server_runner_log *log, enum server_runner runner)
{
    return log->is_running && log->runner == runner;
}

/* The line belongs to this runner, whose start may have been silent. */
static void resume(struct server_runner_log *log, enum server_runner runner)
{
    if (!runs(log, runner)) {
        start(log, runner);
    }
    log->has_output = true;
}

static void add_once(struct server_arguments *list, const char *prefix, struct base_bytes text)
{
    for (uint32_t i = 0; i < list->count; i++) {
        const char *rest = sim_after_prefix(list->items[i], prefix);
        if (rest && base_bytes_equal(base_bytes_of(rest), text)) {
            return;
        }
    }
    server_arguments_add(list, "%s%.*s", prefix, (int)text.size, (const char *)text.data);
}

static void add_failure(struct server_runner_log *log, const char *kind, struct base_bytes name)
{
    add_once(&log->session.failures, kind, name);
    add_once(&log->failed, "", name);
}

static void reconcile(struct server_runner_log *log, uint32_t failure_count)
{
    log->has_failing_summary |= failure_count > 0;
    log->has_failed_last |= failure_count > 0;
    if (failure_count > log->session.failures.count) {
        log->unnamed_count += failure_count - log->session.failures.count;
    }
}

static void finish(struct server_runner_log *log, enum server_runner runner, uint32_t failure_count,
                   bool is_empty)
{
    resume(log, runner);
    log->has_failed_last = false;
    log->was_ended &= !log->is_direct; /* That was a test's child. */
    reconcile(log, failure_count);
    log->summary_count++;
    log->empty_count += is_empty && failure_count == 0;
    log->is_running = false;
}

/* --- Go, which names each failure, but counts none --- */

struct base_bytes server_failed_go_test(const char *line)
{
    const char *name = after(line, "--- FAIL: ");
    const char *end = name ? strchr(name, ' ') : NULL;
    if (!end || end[1] != '(') {
        return (struct base_bytes){0};
    }

    /* Go indents subtests, and what a test has logged, which may be the output of another suite. */
    size_t indent = strspn(line, " ");
    bool is_subtest = memchr(name, '/', (size_t)(end - name)) != NULL;
    bool starts_log = memmem(line, (size_t)(name - line), ".go:", strlen(".go:")) != NULL;
    bool is_logged = indent >= 4 && (starts_log || (!is_subtest && sim_starts_with(line + indent, "--- ")));
    return is_logged ? (struct base_bytes){0} : span(name, end);
}

static bool is_subtest_of(struct base_bytes name, struct base_bytes parent)
{
    return name.size > parent.size && name.data[parent.size] == '/' &&
           memcmp(name.data, parent.data, parent.size) == 0;
}

/* Go names a test, and those of its subtests that made it fail. Only the latter count. */
static void add_go_failure(struct server_runner_log *log, struct base_bytes name)
{
    struct server_arguments *names = &log->failed;
    add_once(&log->session.failures, "", name);
    for (uint32_t i = 0; i < names->count; i++) {
        if (is_subtest_of(base_bytes_of(names->items[i]), name)) {
            return;
        }
        if (is_subtest_of(name, base_bytes_of(names->items[i]))) {
            free(names->items[i]);
            memmove((void *)(names->items + i), (void *)(names->items + i + 1),
                    (names->count-- - i) * sizeof(char *));
            break;
        }
    }
    add_once(names, "", name);
}

/* `go test` adds "FAIL PACKAGE 0.01s" after a package's own summary, or instead of it. */
static bool is_failed_package(const char *line)
{
    const char *package = sim_after_prefix(line, "FAIL ");
    const char *rest = package ? after(package, " ") : NULL;
    return rest && ((counts(rest, ".") && sim_ends_with(rest, "s")) || sim_ends_with(rest, " failed]"));
}

static bool identifies_go(const struct server_runner_log *log, const char *line)
{
    (void)log;
    return sim_starts_with(line + (line[0] == ' '), "=== RUN   Test") || sim_starts_with(line, GO_NO_TESTS);
}

static bool read_go(struct server_runner_log *log, const char *line)
{
    struct server_runner_session *session = &log->session;
    struct base_bytes name = server_failed_go_test(line);
    line += line[0] == ' '; /* Since 1.20, go test -json marks its own lines with a control character. */
    bool is_pass = strstr(line, "--- PASS: ") != NULL;
    bool has_no_test = sim_starts_with(line, GO_NO_TESTS);
    bool is_skip = sim_starts_with(line, "--- SKIP: ") || has_no_test;
    if (name.size > 0 || is_skip || sim_starts_with(line, "=== RUN   ") ||
        sim_starts_with(line, "--- PASS: ")) {
        resume(log, SERVER_RUNNER_GO);
    }

    bool is_running = runs(log, SERVER_RUNNER_GO);
    session->has_pass |= is_pass || (is_running && strstr(line, " ns/op"));
    session->has_pass &= !has_no_test; /* A test passes even if the filter selects none of its subtests. */
    session->has_skip |= is_skip;
    if (name.size > 0) {
        add_go_failure(log, name);
    } else if (is_running && strcmp(line, "FAIL") == 0) {
        finish(log, SERVER_RUNNER_GO, 1, false);
        log->follows_go_summary = true;
    } else if (is_running &&
               (strcmp(line, "PASS") == 0 || (sim_ends_with(line, "PASS") && session->failures.count == 0))) {
        finish(log, SERVER_RUNNER_GO, 0, session->has_skip && !session->has_pass);
    } else if (is_running && sim_starts_with(line, "panic: ") && strstr(line, " [recovered")) {
        log->has_stopped_early = true;
    } else if (is_failed_package(line)) {
        if (!log->follows_go_summary) {
            finish(log, SERVER_RUNNER_GO, 1, false);
            log->has_stopped_early = true;
        }
        log->follows_go_summary = false;
    }
    return name.size > 0;
}

/* --- Rust, which lists the failed tests before its summary in every format --- */

static bool identifies_rust(const struct server_runner_log *log, const char *line)
{
    const char *count = sim_after_prefix(line, "running ");
    if (!log->follows_blank || !counts(count, " ")) {
        return false;
    }
    const char *noun = count + strspn(count, DIGITS);
    return strcmp(noun, " test") == 0 || strcmp(noun, " tests") == 0;
}

static bool read_rust(struct server_runner_log *log, const char *line)
{
    struct base_bytes name = {0};
    bool is_listed =
        runs(log, SERVER_RUNNER_RUST) && log->session.is_in_list && sim_starts_with(line, "    ");
    if (runs(log, SERVER_RUNNER_RUST)) {
        log->session.is_in_list = is_listed || strcmp(line, "failures:") == 0;
    }

    const char *test = sim_after_prefix(line, "test ");
    if (identifies_rust(log, line)) {
        start(log, SERVER_RUNNER_RUST);
    } else if (sim_starts_with(line, "test result: ") && strstr(line, " passed; ")) {
        finish(log, SERVER_RUNNER_RUST, count_of(line, " failed"),
               count_of(line, " passed") + count_of(line, " measured") == 0);
    } else if (is_listed) {
        name = base_bytes_of(line + strlen("    "));
    } else if (test && sim_ends_with(test, " ... FAILED")) {
        name = before(test, strstr(test, " - should panic ") ? " - should panic " : " ... ");
    }

    if (name.size > 0) {
        resume(log, SERVER_RUNNER_RUST);
        add_failure(log, "", name);
    }
    return name.size > 0;
}

/* --- GoogleTest, whose counts follow the first line of its summary --- */

static bool read_googletest_failure(struct server_runner_log *log, const char *text)
{
    struct base_bytes name = span(text, text + strcspn(text, " ,:"));
    bool is_summary = log->runner == SERVER_RUNNER_GOOGLETEST && log->session.is_in_list;
    bool is_test = memchr(name.data, '.', name.size) != NULL;
    if (is_summary && counts(text, " test")) {
        reconcile(log, number_at(text));
    } else if (is_summary && strstr(text, ": SetUpTestSuite")) {
        add_failure(log, "", name);
        log->unnamed_count -= log->unnamed_count > 0;
    } else if (!is_summary && is_test) {
        resume(log, SERVER_RUNNER_GOOGLETEST);
        add_failure(log, "", name);
        log->session.awaits_name = false;
        return true;
    }
    return false;
}

/* cmocka and Criterion have similar banners. */
static bool is_googletest_banner(const char *line)
{
    const char *banner = after(line, "[==========] ");
    return banner && strstr(banner, " from ");
}

/* The brief output begins with a failed assertion, and then names its test. */
static bool identifies_googletest(const struct server_runner_log *log, const char *line)
{
    return is_googletest_banner(line) || (log->has_googletest_failure && strstr(line, "[  FAILED  ] "));
}

static bool read_googletest(struct server_runner_log *log, const char *line)
{
    struct server_runner_session *session = &log->session;
    const char *banner = after(line, "[==========] ");
    const char *failure = after(line, "[  FAILED  ] ");
    bool is_banner = banner && is_googletest_banner(line);
    const char *place = after(line, ":");

    if (session->awaits_name && (is_banner || strstr(line, "[ RUN      ] "))) { /* A fixture has failed. */
        session->awaits_name = false;
        log->unnamed_count++;
    }
    if (is_banner && sim_starts_with(banner, "Running ")) {
        start(log, SERVER_RUNNER_GOOGLETEST);
    } else if (is_banner) {
        resume(log, SERVER_RUNNER_GOOGLETEST);
        finish(log, SERVER_RUNNER_GOOGLETEST, session->failures.count, false);
        log->has_failing_summary |= log->unnamed_count > 0;
        session->is_in_list = true;
    } else if (counts(place, ": Failure") && runs(log, SERVER_RUNNER_GOOGLETEST)) {
        session->awaits_name = true;
    } else if (sim_starts_with(line, "[  PASSED  ] 0 tests")) {
        log->empty_count++;
    }
    return failure && read_googletest_failure(log, failure);
}

/* --- pytest --- */

/* "=== 1 failed, 3 passed in 0.01s ===", or without the rules after -q. A log line may have some of these words. */
static bool is_pytest_summary(const struct server_runner_log *log, const char *line)
{
    static const char *const outcomes[] = {" failed",     " passed",  " skipped",
                                           " deselected", " xfailed", " xpassed"};
    const char *text = line + (line[0] == '=' ? strspn(line, "= ") : 0);
    bool may_be_summary = isdigit((unsigned char)text[0]) || sim_starts_with(text, "no tests ");
    may_be_summary &= line[0] == '=' || !log->reads_any || runs(log, SERVER_RUNNER_PYTEST) || text[0] == 'n';
    if (!may_be_summary || !counts(after(text, " in "), ".")) {
        return false;
    }

    for (size_t i = 0; i < sizeof outcomes / sizeof outcomes[0]; i++) {
        const char *rest = sim_after_prefix(text + strspn(text, DIGITS), outcomes[i]);
        if (rest && (counts(sim_after_prefix(rest, ", "), " ") || sim_starts_with(rest, " in "))) {
            return true;
        }
    }
    bool has_no_outcome = counts(text, " error") || counts(text, " warning") || strstr(text, " collected");
    return sim_starts_with(text, "no tests ran") || (has_no_outcome && runs(log, SERVER_RUNNER_PYTEST));
}

/* The short summary has "FAILED file::name - reason" and "ERROR file - reason", and -v prints "file::name FAILED". A
 * parameter's id may have spaces. */
static struct base_bytes failed_in_pytest(const char *line, const char *kind, bool is_in_list)
{
    const char *listed = sim_after_prefix(line, kind + 1);
    const char *text = listed ? listed : line;
    struct base_bytes name = before(text, " ");
    bool is_file = name.size > strlen(".py") && sim_bytes_have_at(name, name.size - strlen(".py"), ".py");
    const char *joint = memmem(text, name.size, "::", strlen("::"));
    bool is_test = joint && memchr(text, '.', (size_t)(joint - text));
    if (!listed) {
        bool is_progress = is_test && strstr(line, kind) && sim_ends_with(line, "%]");
        return is_progress ? before(line, kind) : (struct base_bytes){0};
    }

    if (is_test && memchr(text, '[', name.size)) {
        const char *end = strstr(text, "] - ");
        return end ? span(text, end + 1) : base_bytes_of(text);
    }
    bool ends_as_entry = text[name.size] == '\0' || sim_starts_with(text + name.size, " - ");
    return (is_test || (is_file && is_in_list)) && ends_as_entry ? name : (struct base_bytes){0};
}

static bool is_pytest_heading(const char *line, const char *heading)
{
    return line[0] == '=' && strstr(line, heading);
}

/* "..F.   [100%]" */
static bool is_pytest_progress(const char *line)
{
    const char *rest = line + strspn(line, ".FEsxX");
    return rest > line && strcmp(rest + strspn(rest, " "), "[100%]") == 0;
}

/* "!!! _pytest.outcomes.Exit: REASON !!!" follows the summary. A long reason leaves room for only one mark. */
static bool is_pytest_exit(const char *line)
{
    return line[0] == '!' && sim_starts_with(line + strspn(line, "!"), " _pytest.outcomes.Exit");
}

static bool identifies_pytest(const struct server_runner_log *log, const char *line)
{
    (void)log;
    return is_pytest_heading(line, "= test session starts =") ||
           is_pytest_heading(line, "= short test summary info =") || is_pytest_progress(line) ||
           is_pytest_exit(line);
}

static bool read_pytest(struct server_runner_log *log, const char *line)
{
    static const char *const kinds[] = {" FAILED ", " ERROR "};
    if (is_pytest_heading(line, "= test session starts =")) {
        start(log, SERVER_RUNNER_PYTEST);
    } else if (is_pytest_heading(line, "= short test summary info =")) {
        bool may_omit_summary = log->may_omit_summary || !log->is_running;
        resume(log, SERVER_RUNNER_PYTEST);
        log->may_omit_summary = may_omit_summary;
        log->session.is_in_list = true;
    } else if (!log->has_output && sim_ends_with(line, "[100%]")) {
        log->may_omit_summary = true;
    } else if (is_pytest_exit(line)) {
        log->runner = SERVER_RUNNER_PYTEST;
        log->has_stopped_early = log->was_ended = true;
    } else if (runs(log, SERVER_RUNNER_PYTEST) && sim_starts_with(line, "!!!") &&
               sim_ends_with(line, "!!!")) {
        log->has_stopped_early = true;
    } else if (is_pytest_summary(log, line)) {
        finish(log, SERVER_RUNNER_PYTEST, count_of(line, " failed") + count_of(line, " error"),
               !strstr(line, "passed") && !strstr(line, "xfailed"));
        return log->session.failures.count > 0;
    }

    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        struct base_bytes name =
            failed_in_pytest(line, kinds[i], runs(log, SERVER_RUNNER_PYTEST) && log->session.is_in_list);
        if (name.size > 0) {
            resume(log, SERVER_RUNNER_PYTEST);
            add_failure(log, kinds[i], name);
            return true;
        }
    }
    return false;
}

/* --- Python's unittest --- */

/* "test_put (store.Store.test_put) (key=1)" becomes "store.Store.test_put (key=1)". The parentheses lack the method before
 * Python 3.11, and for a fixture. */
static void add_unittest_failure(struct server_runner_log *log, const char *kind, const char *text)
{
    struct base_bytes method = before(text, " ");
    const char *path = sim_after_prefix(text + method.size, " (");
    const char *end = path ? path + strcspn(path, " )") : NULL;
    if (!end || *end != ')') {
        return;
    }

    const char *dot = memrchr(path, '.', (size_t)(end - path));
    const char *class_end = dot && base_bytes_equal(span(dot + 1, end), method) ? dot : end;
    struct server_arguments name = {0};
    server_arguments_add(&name, "%.*s.%.*s%s", (int)(class_end - path), path, (int)method.size, text,
                         end + 1);
    resume(log, SERVER_RUNNER_UNITTEST);
    add_failure(log, kind, base_bytes_of(name.items[0]));
    server_arguments_release(&name);
}

/* With -v: "test_put (store.Store.test_put) ... " */
static bool begins_unittest_case(const char *line)
{
    const char *path = sim_after_prefix(line + strcspn(line, " "), " (");
    size_t size = path ? strcspn(path, " )") : 0;
    return path && sim_starts_with(line, "test") && memchr(path, '.', size) &&
           sim_starts_with(path + size, ") ...");
}

static bool identifies_unittest(const struct server_runner_log *log, const char *line)
{
    bool is_failure = sim_starts_with(line, "FAIL: ") || sim_starts_with(line, "ERROR: ") ||
                      sim_starts_with(line, "UNEXPECTED SUCCESS: ");
    return (log->follows_rule && is_failure) || (log->follows_dashes && sim_starts_with(line, "Ran ")) ||
           begins_unittest_case(line);
}

static bool read_unittest(struct server_runner_log *log, const char *line)
{
    static const char *const kinds[] = {"FAIL: ", "ERROR: ", "UNEXPECTED SUCCESS: "};
    struct server_runner_session *session = &log->session;
    for (size_t i = 0; log->follows_rule && i < sizeof kinds / sizeof kinds[0]; i++) {
        if (sim_starts_with(line, kinds[i])) {
            add_unittest_failure(log, kinds[i], line + strlen(kinds[i]));
        }
    }

    if (begins_unittest_case(line)) {
        resume(log, SERVER_RUNNER_UNITTEST);
    }

    const char *count = sim_after_prefix(line, "Ran ");
    bool is_summary = log->runner == SERVER_RUNNER_UNITTEST && session->is_in_list;
    if (counts(count, " test in ") || counts(count, " tests in ")) {
        finish(log, SERVER_RUNNER_UNITTEST, 0, number_at(count) == 0);
        session->test_count = number_at(count);
        session->is_in_list = true;
    } else if (is_summary && sim_starts_with(line, "FAILED (")) {
        reconcile(log, number_at(after(line, "(failures=")) + number_at(after(line, "errors=")) +
                           number_at(after(line, "successes=")));
        return session->failures.count > 0;
    } else if (is_summary && sim_starts_with(line, "OK (skipped=")) {
        bool has_skipped_all = session->test_count > 0 && number_at(after(line, "=")) >= session->test_count;
        log->empty_count += has_skipped_all && !log->has_unittest_pass;
    }
    return false;
}

/* --- Node.js, with the reporters tap and spec --- */

/* "NAME (1.234567ms)" after the mark. Other runners print whole milliseconds. */
static struct base_bytes name_in_spec(const char *line, const char *mark)
{
    const char *name = sim_after_prefix(line + strspn(line, " "), mark);
    const char *time = name ? strrchr(name, '(') : NULL;
    if (!time || time == name || !counts(time + 1, ".") || !sim_ends_with(time, "ms)")) {
        return (struct base_bytes){0};
    }
    return span(name, time - 1);
}

static struct base_bytes failed_in_node(const char *line)
{
    const char *number = sim_after_prefix(line + strspn(line, " "), "not ok ");
    if (counts(number, " - ") && !strstr(number, " # TODO")) {
        return base_bytes_of(after(number, " - "));
    }
    return name_in_spec(line, "✖ ");
}

static bool begins_node(const struct server_runner_log *log, const char *line)
{
    enum { DECIMALS_MIN = 3 }; /* A script's own list of steps has fewer. */
    bool is_of_spec = name_in_spec(line, "✔ ").size > 0 || name_in_spec(line, "✖ ").size > 0;
    bool follows_summary =
        log->runner == SERVER_RUNNER_NODE && log->has_failed_last; /* spec repeats the failures. */
    if (is_of_spec) {
        return log->has_run_node && !follows_summary &&
               strspn(strrchr(line, '.') + 1, DIGITS) >= DECIMALS_MIN;
    }
    return log->is_in_tap && sim_starts_with(line, "# Subtest: ");
}

/* The text of a line of the summary, or "". */
static const char *node_remark(const char *line)
{
    const char *text = sim_after_prefix(line, line[0] == '#' ? "# " : "ℹ ");
    return text ? text : "";
}

static bool begins_node_summary(const struct server_runner_log *log, const char *line)
{
    return log->follows_test_count && counts(sim_after_prefix(node_remark(line), "suites "), "");
}

static bool identifies_node(const struct server_runner_log *log, const char *line)
{
    return begins_node(log, line) || begins_node_summary(log, line);
}

static bool is_script_file(struct base_bytes name)
{
    static const char *const extensions[] = {".js", ".cjs", ".mjs", ".ts", ".cts", ".mts"};
    for (size_t slot = 0; slot < sizeof extensions / sizeof extensions[0]; slot++) {
        size_t size = strlen(extensions[slot]);
        if (name.size > size && memcmp(name.data + name.size - size, extensions[slot], size) == 0) {
            return !memchr(name.data, ' ', name.size);
        }
    }
    return false;
}

/* A test or suite fails after its failed subtests, with less indentation. Only the subtests count, as with Go. */
static void add_node_failure(struct server_runner_log *log, struct base_bytes name, size_t indent)
{
    bool is_parent = indent < log->session.failure_indent;
    log->session.failure_indent = indent;
    server_arguments_add(&log->session.failures, "%.*s", (int)name.size, (const char *)name.data);
    if (is_parent) {
        return;
    }

    uint32_t earlier_count = log->failed.count;
    add_once(&log->failed, "", name);
    log->unnamed_count += log->failed.count == earlier_count; /* Names need not be unique. */

    /* The runner names a file whose process has ended early. */
    log->has_stopped_early |= is_script_file(name);
}

static bool read_node(struct server_runner_log *log, const char *line)
{
    struct server_runner_session *session = &log->session;
    if (begins_node(log, line)) {
        resume(log, SERVER_RUNNER_NODE);
    }
    if (runs(log, SERVER_RUNNER_NODE)) {
        struct base_bytes name = failed_in_node(line);
        if (name.size > 0) {
            add_node_failure(log, name, strspn(line, " "));
            return true;
        }
        if (name_in_spec(line, "▶ ").size > 0) { /* Older versions end a suite so. */
            session->failure_indent = 0;
        }
        log->may_omit_summary |= sim_starts_with(line, "1.."); /* Other writers of TAP end with their plan. */
    }

    const char *text = node_remark(line);
    if (begins_node_summary(log, line)) {
        finish(log, SERVER_RUNNER_NODE, 0, false);
        session->is_in_list = true;
    } else if (log->runner == SERVER_RUNNER_NODE && session->is_in_list) {
        log->empty_count += strcmp(text, "pass 0") == 0;
        session->failure_count +=
            number_at(sim_after_prefix(text, "fail ")) + number_at(sim_after_prefix(text, "cancelled "));
        reconcile(log, session->failure_count);
        session->is_in_list = !sim_starts_with(text, "duration_ms ");
    }
    return false;
}

/* --- the log --- */

static enum server_runner runner_named(const char *const *arguments, size_t slot, bool is_go)
{
    const char *word = arguments[slot];
    const char *file = strrchr(word, '/') ? strrchr(word, '/') + 1 : word;
    bool is_module = slot > 0 && strcmp(arguments[slot - 1], "-m") == 0;
    bool is_script = slot == 1 && strstr(arguments[0], "python");
    if (is_go && ((slot == 0 && sim_ends_with(word, ".test")) || sim_starts_with(word, "-test."))) {
        return SERVER_RUNNER_GO;
    }
    if ((is_module || is_script) && (strcmp(file, "pytest") == 0 || strcmp(file, "pytest-3") == 0)) {
        return SERVER_RUNNER_PYTEST;
    }
    if (is_module && strcmp(word, "unittest") == 0) {
        return SERVER_RUNNER_UNITTEST;
    }
    return sim_starts_with(word, "--gtest_brief") ? SERVER_RUNNER_GOOGLETEST : SERVER_RUNNER_NONE;
}

/* -qq removes the summary, and -s the percentages of the progress. */
static bool hides_end_of_pytest(const char *const *arguments)
{
    unsigned quiet_count = 0;
    bool lacks_percentages = false;
    for (; *arguments; arguments++) {
        const char *word = *arguments;
        if (sim_ends_with(word, "no:terminal")) {
            return true;
        }

        quiet_count += strcmp(word, "--quiet") == 0;
        lacks_percentages |= strcmp(word, "--capture=no") == 0 || strstr(word, "console_output_style=");
        for (size_t i = 1; word[0] == '-' && word[i] != '\0' && strchr("lqsx", word[i]); i++) {
            quiet_count += word[i] == 'q';
            lacks_percentages |= word[i] == 's';
        }
    }
    return quiet_count > 1 && lacks_percentages;
}

void server_runner_log_see_command(struct server_runner_log *log, const char *const *arguments, bool is_go)
{
    for (size_t slot = 0; arguments[slot] && log->runner == SERVER_RUNNER_NONE; slot++) {
        log->runner = runner_named(arguments, slot, is_go);
    }
    log->is_direct = log->is_running = log->runner != SERVER_RUNNER_NONE;
    log->may_omit_summary = log->runner == SERVER_RUNNER_PYTEST && hides_end_of_pytest(arguments);
}

void server_runner_log_see_options(struct server_runner_log *log, const char *const *arguments,
                                   const char *const *environment, bool is_go)
{
    static const char *const fail_fast[] = {"-test.failfast",      "-test.failfast=true", "--gtest_fail_fast",
                                            "--gtest_fail_fast=1", "--failfast",          "--fail-fast"};
    if (is_go) { /* A test binary of Go can have any name. */
        log->identified |= 1u << SERVER_RUNNER_GO;
    }

    bool is_unittest = false;
    for (size_t slot = 0; arguments[slot]; slot++) {
        const char *word = arguments[slot];
        bool has_short_option = word[0] == '-' && word[1 + strspn(word + 1, "bcqv")] == 'f';
        log->identified |= 1u << runner_named(arguments, slot, false);
        log->has_run_node |= slot == 0 && (sim_ends_with(word, "node") || sim_ends_with(word, "nodejs"));
        is_unittest |= runner_named(arguments, slot, false) == SERVER_RUNNER_UNITTEST;
        log->stops_at_failure |= is_unittest && has_short_option;
        for (size_t i = 0; i < sizeof fail_fast / sizeof fail_fast[0]; i++) {
            log->stops_at_failure |= strcmp(word, fail_fast[i]) == 0;
        }
    }

    for (size_t slot = 0; environment && environment[slot]; slot++) {
        const char *value = sim_after_prefix(environment[slot], "GTEST_FAIL_FAST=");
        log->stops_at_failure |= value && strcmp(value, "0") != 0;
    }
}

/* Some lines mean something only after another, which may precede the runner's identification. */
static void remember(struct server_runner_log *log, const char *line)
{
    enum { UNITTEST_RULE_SIZE = 70 };
    size_t size = strlen(line);
    const char *rule = line + (size > UNITTEST_RULE_SIZE ? size - UNITTEST_RULE_SIZE : 0);
    log->follows_blank = size == 0;
    log->follows_rule =
        strspn(rule, "=") == UNITTEST_RULE_SIZE || sim_starts_with(line, "UNEXPECTED SUCCESS: ");
    log->follows_dashes = strspn(rule, "-") == UNITTEST_RULE_SIZE;
    log->follows_test_count = counts(sim_after_prefix(node_remark(line), "tests "), "");
    log->has_googletest_failure |= sim_ends_with(line, ": Failure");
    log->is_in_tap = strcmp(line, "TAP version 13") == 0 || (log->is_in_tap && !sim_starts_with(line, "1.."));

    /* A skipped class or subtest is counted as skipped, but not as run. Only the progress shows a pass beside it. */
    bool is_progress = line[strspn(line, ".sx")] == '\0' && strchr(line, '.');
    log->has_unittest_pass |= is_progress || sim_ends_with(line, " ... ok");
}

bool server_runner_log_see_line(struct server_runner_log *log, const char *line)
{
    static const struct {
        bool (*identifies)(const struct server_runner_log *log, const char *line);
        bool (*read)(struct server_runner_log *log, const char *line);
    } grammars[] = {[SERVER_RUNNER_GO] = {identifies_go, read_go},
                    [SERVER_RUNNER_RUST] = {identifies_rust, read_rust},
                    [SERVER_RUNNER_GOOGLETEST] = {identifies_googletest, read_googletest},
                    [SERVER_RUNNER_PYTEST] = {identifies_pytest, read_pytest},
                    [SERVER_RUNNER_UNITTEST] = {identifies_unittest, read_unittest},
                    [SERVER_RUNNER_NODE] = {identifies_node, read_node}};

    if (!log->is_running && strcmp(line, "PASS") == 0) {
        log->summary_count++; /* Any program may print that, so it names no runner. */
        log->has_failed_last = false;
    }

    bool is_of_failure = false;
    bool is_taken = log->is_direct || (log->is_running && !log->may_omit_summary);
    for (enum server_runner runner = SERVER_RUNNER_GO; runner <= SERVER_RUNNER_NODE && !is_of_failure;
         runner++) {
        if (is_taken && runner != log->runner) {
            continue;
        }
        if (log->reads_any || grammars[runner].identifies(log, line)) {
            log->identified |= 1u << runner;
        }
        if (log->identified >> runner & 1) {
            is_of_failure = grammars[runner].read(log, line);
        }
    }

    remember(log, line);
    return is_of_failure;
}

void server_runner_log_release(struct server_runner_log *log)
{
    server_arguments_release(&log->failed);
    server_arguments_release(&log->session.failures);
    *log = (struct server_runner_log){0};
}

bool server_runner_log_is_empty(const struct server_runner_log *log)
{
    return log->empty_count > 0 && log->empty_count >= log->summary_count && !log->has_failing_summary &&
           log->failed.count == 0;
}
