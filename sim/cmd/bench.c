/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "sim/base/compare.h"
#include "sim/base/nearest.h"
#include "sim/cmd/bench/activity.h"
#include "sim/cmd/bench/checkers.h"
#include "sim/cmd/bench/history.h"
#include "sim/cmd/bench/raft.h"
#include "sim/cmd/bench/recovery.h"
#include "sim/cmd/bench/world.h"
#include "sim/campaign/arguments.h"
#include "sim/campaign/text.h"
#include "sim/campaign/workers/pool.h"
#include "sim/cmd/bench_compare.h"
#include "sim/cmd/bench_growth.h"
#include "sim/cmd/bench_scale.h"
#include "sim/cmd/bench_server.h"
#include "sim/cmd/cmd.h"
#include "sim/servers/drivers/drivers.h"
#include "sim/servers/server/server.h"

#include <fcntl.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { STARTS = 51 };

static const uint64_t second_ns = 1000000000;

/* Where figures go: one line each. */
struct printer {
    bool is_json;
    const char *server_binary; /* NULL: the default etcd. */
    struct cmd_against against; /* Without a program: nobody. */
};

struct bench {
    const char *name;
    const char *summary;
    /* false: what was measured counts for nothing. */
    bool (*run)(const struct printer *printer);
};

static void print_figure(const struct printer *printer, const char *name, double value, const char *unit,
                         uint32_t members, bool has_checks)
{
    if (printer->is_json) {
        printf("{\"name\":\"%s\",\"value\":%.6g,\"unit\":\"%s\",\"members\":%u,\"checks\":%s}\n", name, value,
               unit, members, has_checks ? "true" : "false");
    } else {
        printf("%-22s %12.6g %s\n", name, value, unit);
    }
    (void)fflush(stdout);
}

/* The most memory this process has had, MiB. */
static double peak_mebibytes(void)
{
    struct rusage usage;
    (void)getrusage(RUSAGE_SELF, &usage);
    return (double)usage.ru_maxrss / 1024;
}

/* Pace, messages and memory of bare Raft, under one name. */
static bool run_raft(const struct printer *printer, const char *name, struct bench_raft_options options)
{
    struct bench_raft_result result;
    bench_raft(&options, &result);
    double cpu_s = (double)result.cpu_ns / 1e9;
    char line[64];
    bool has_checks = options.has_checks;
    print_figure(printer, name, (double)result.simulated_ns / 1e9 / cpu_s, "simulated s/s", options.nodes,
                 has_checks);
    (void)snprintf(line, sizeof line, "%s.messages", name);
    print_figure(printer, line, (double)result.messages / cpu_s, "messages/s", options.nodes, has_checks);
    (void)snprintf(line, sizeof line, "%s.events", name);
    print_figure(printer, line, (double)result.events / cpu_s, "events/s", options.nodes, has_checks);
    (void)snprintf(line, sizeof line, "%s.memory", name);
    print_figure(printer, line, (double)result.memory_peak / 1048576, "MiB", options.nodes, has_checks);
    return !result.is_violated;
}

static bool run_raft_idle(const struct printer *printer)
{
    return run_raft(printer, "raft-idle", bench_raft_idle(2 * second_ns));
}

static bool run_raft_load(const struct printer *printer)
{
    return run_raft(printer, "raft-load", bench_raft_load(3 * second_ns));
}

static bool run_raft_wide(const struct printer *printer)
{
    return run_raft(printer, "raft-wide", bench_raft_wide(3 * second_ns));
}

static bool run_judged(const struct printer *printer, const char *name, struct bench_raft_options options)
{
    options.has_checks = true;
    return run_raft(printer, name, options);
}

static bool run_raft_idle_judged(const struct printer *printer)
{
    return run_judged(printer, "raft-idle-judged", bench_raft_idle(2 * second_ns));
}

static bool run_raft_load_judged(const struct printer *printer)
{
    return run_judged(printer, "raft-load-judged", bench_raft_load(3 * second_ns));
}

static bool run_raft_wide_judged(const struct printer *printer)
{
    return run_judged(printer, "raft-wide-judged", bench_raft_wide(3 * second_ns));
}

static bool run_raft_kept(const struct printer *printer)
{
    return run_raft(printer, "raft-kept", bench_raft_kept(30 * second_ns));
}

static bool run_world(const struct printer *printer)
{
    struct bench_world_options options = {
        .members = 3, .rate = 100, .has_faults = true, .seed_ns = 60 * second_ns, .cpu_ns = 3 * second_ns};
    struct bench_world_result result;
    bench_world(&options, &result);
    double cpu_s = (double)result.cpu_ns / 1e9;
    print_figure(printer, "world", (double)result.simulated_ns / 1e9 / cpu_s, "simulated s/s", 3, true);
    print_figure(printer, "world.events", (double)result.events / cpu_s, "events/s", 3, true);
    print_figure(printer, "world.memory", peak_mebibytes(), "MiB", 3, true);
    return !result.is_violated;
}

static void print_judges(uint64_t judges)
{
    const char *lead = "";
    for (int judge = 0; judge < CHECK_COUNT; judge++) {
        if (judges >> judge & 1) {
            printf("%s%s", lead, check_info((enum check_judge)judge)->name);
            lead = ", ";
        }
    }
}

/* Of the time that the simulation takes without judges. */
static void print_share(const struct printer *printer, const struct bench_share *share, bool is_first)
{
    if (printer->is_json) {
        const char *name =
            is_first ? "all" : check_info((enum check_judge)__builtin_ctzll(share->judges))->name;
        printf("{\"name\":\"world-judges.%s\",\"value\":%.4g,\"unit\":\"%%\",\"members\":3,\"checks\":true,"
               "\"least\":%.4g,\"most\":%.4g,\"judges\":\"",
               name, 100 * share->middle, 100 * share->least, 100 * share->most);
        print_judges(share->judges);
        printf("\"}\n");
        return;
    }
    printf("%-22s %12.1f %% (%.1f to %.1f)  ", is_first ? "world-judges" : "", 100 * share->middle,
           100 * share->least, 100 * share->most);
    if (is_first) {
        printf("all checkers");
    } else {
        print_judges(share->judges);
    }
    printf("\n");
}

static bool run_world_judges(const struct printer *printer)
{
    struct bench_judges_result result;
    bench_judges(&result);
    for (uint32_t i = 0; i < result.count; i++) {
        print_share(printer, &result.shares[i], i == 0);
    }
    if (!printer->is_json && result.is_good) {
        printf("%-22s not measured (rarely called): ", "");
        print_judges(result.unmeasured);
        printf("\n");
    }
    return result.is_good;
}

static bool run_world_activity(const struct printer *printer)
{
    struct bench_world_options options = {
        .members = 3, .rate = 100, .has_faults = true, .seed_ns = 60 * second_ns, .cpu_ns = 3 * second_ns};
    struct bench_activity_result result = bench_activity(&options);
    print_figure(printer, "world-activity", 100 * result.counting, "%", 3, true);
    print_figure(printer, "world-activity.encode", 100 * result.encoding, "%", 3, true);
    return result.is_correct;
}

static bool run_world_idle(const struct printer *printer)
{
    struct bench_world_options options = {.members = 5, .seed_ns = 600 * second_ns, .cpu_ns = 2 * second_ns};
    struct bench_world_result result;
    bench_world(&options, &result);
    double cpu_s = (double)result.cpu_ns / 1e9;
    print_figure(printer, "world-idle", (double)result.simulated_ns / 1e9 / cpu_s, "simulated s/s", 5, true);
    print_figure(printer, "world-idle.memory", peak_mebibytes() / 5, "MiB/member", 5, true);
    return !result.is_violated;
}

static bool run_swarm(const struct printer *printer)
{
    struct bench_world_options options = {
        .members = 5, .rate = 100, .has_faults = true, .seed_ns = 60 * second_ns, .cpu_ns = 4 * second_ns};
    struct bench_world_result result;
    bench_world(&options, &result);
    double hours = (double)result.cpu_ns / 1e9 / 3600;
    print_figure(printer, "swarm", (double)result.seeds / hours, "seeds/CPU-hour", 5, true);
    return !result.is_violated;
}

/* An hour of a long run costs the same wherever it stands, if the two are alike. */
static bool run_long(const struct printer *printer)
{
    static const struct {
        const char *name;
        uint64_t hours;
    } runs[] = {{"long.hour", 1}, {"long.day", 24}};
    bool is_good = true;
    for (size_t i = 0; i < sizeof runs / sizeof runs[0]; i++) {
        struct bench_world_options options = {.members = 3,
                                              .rate = 20,
                                              .seed_ns = runs[i].hours * 3600 * second_ns,
                                              .cpu_ns = 2 * second_ns};
        struct bench_world_result result;
        bench_world(&options, &result);
        double cpu_s = (double)result.cpu_ns / 1e9;
        print_figure(printer, runs[i].name, (double)result.simulated_ns / 1e9 / cpu_s, "simulated s/s", 3,
                     true);
        is_good = is_good && !result.is_violated;
    }
    print_figure(printer, "long.memory", peak_mebibytes(), "MiB", 3, true);
    return is_good;
}

static bool run_history(const struct printer *printer)
{
    struct bench_history_options options = {.operations = 1000000, .keys = 100, .clients = 10};
    uint64_t cpu_ns = 0;
    bool is_right = bench_history(&options, &cpu_ns);
    print_figure(printer, "history", (double)cpu_ns / 1e9, "s", 0, true);
    return is_right;
}

static bool run_history_one_key(const struct printer *printer)
{
    struct bench_history_options options = {.operations = 5000000, .keys = 1, .clients = 10, .is_busy = true};
    uint64_t cpu_ns = 0;
    bool is_right = bench_history(&options, &cpu_ns);
    print_figure(printer, "history-one-key", (double)cpu_ns / 1e9, "s", 0, true);
    print_figure(printer, "history-one-key.memory", peak_mebibytes(), "MiB", 0, true);
    return is_right;
}

static bool run_history_impossible(const struct printer *printer)
{
    struct bench_history_options options = {.operations = 100000,
                                            .keys = 1,
                                            .clients = 10,
                                            .is_impossible = true};
    uint64_t cpu_ns = 0;
    bool is_right = bench_history(&options, &cpu_ns);
    print_figure(printer, "history-impossible", (double)cpu_ns / 1e9, "s", 0, true);
    print_figure(printer, "history-impossible.memory", peak_mebibytes(), "MiB", 0, true);
    return is_right;
}

static bool run_recovery(const struct printer *printer)
{
    struct bench_recovery_options options = {.entries = 100000,
                                             .entry_bytes = 64,
                                             .entries_per_save = 10,
                                             .segment_bytes = 4 << 20};
    uint64_t cpu_ns = 0;
    bool is_back = bench_recovery(&options, &cpu_ns);
    print_figure(printer, "recovery", (double)cpu_ns / 1e6, "ms", 1, false);
    return is_back;
}

/* From fork to exit of this program with nothing to do, the median of many. */
static bool run_startup(const struct printer *printer)
{
    uint64_t times_ns[STARTS];
    for (int i = 0; i < STARTS; i++) {
        uint64_t began_ns = campaign_real_ns();
        pid_t pid = fork();
        if (pid == 0) {
            int nowhere = open("/dev/null", O_WRONLY);
            (void)dup2(nowhere, STDOUT_FILENO);
            (void)execl("/proc/self/exe", "faultline", "version", (char *)NULL);
            _exit(CMD_UNJUDGED);
        }
        int status = 0;
        if (pid < 0 || waitpid(pid, &status, 0) != pid || status != 0) {
            return false;
        }
        times_ns[i] = campaign_real_ns() - began_ns;
    }
    qsort(times_ns, STARTS, sizeof times_ns[0], sim_compare_u64);
    print_figure(printer, "startup", (double)times_ns[STARTS / 2] / 1e6, "ms", 0, false);
    return true;
}

static struct sim_target *open_etcd(const struct printer *printer)
{
    const struct server_options options = {
        .name = "etcd", .binaries = &printer->server_binary, .binary_count = printer->server_binary != NULL};
    char error[SERVER_ERROR_MAX];
    struct sim_target *target = server_open(&driver_products, &options, error);
    if (!target) {
        fprintf(stderr, "faultline bench: server: %s\n", error);
        exit(CMD_WRONG);
    }
    return target;
}

static bool run_server(const struct printer *printer)
{
    struct bench_server_result result;
    struct sim_target *target = open_etcd(printer);
    bool is_measured = cmd_bench_server(target, &result);
    sim_target_close(target);
    if (is_measured) {
        print_figure(printer, "server.idle", result.idle, "simulated s/s", 3, true);
        print_figure(printer, "server.load", result.load, "simulated s/s", 3, true);
        print_figure(printer, "server.startup", result.startup_s, "s", 3, true);
        print_figure(printer, "server.memory", result.memory_mebibytes, "MiB", 3, true);
    }
    return is_measured;
}

static bool run_scale(const struct printer *printer, const char *name, enum bench_scale kind, uint32_t amount)
{
    struct bench_scale_result result;
    struct sim_target *target = open_etcd(printer);
    bool is_measured = cmd_bench_scale(target, kind, amount, &result);
    sim_target_close(target);
    if (is_measured) {
        char figure[64];
        (void)snprintf(figure, sizeof figure, "%s.cpu", name);
        print_figure(printer, figure, result.cpu_s, "s", 3, true);
        (void)snprintf(figure, sizeof figure, "%s.memory", name);
        print_figure(printer, figure, result.peak_mebibytes, "MiB", 3, true);
    }
    return is_measured;
}

static bool run_server_rate(const struct printer *printer)
{
    return run_scale(printer, "server-rate.500", BENCH_WRITE_RATE, 500) &&
           run_scale(printer, "server-rate.5000", BENCH_WRITE_RATE, 5000);
}

static bool run_server_clients(const struct printer *printer)
{
    return run_scale(printer, "server-clients.1000", BENCH_CLIENTS, 1000) &&
           run_scale(printer, "server-clients.4000", BENCH_CLIENTS, 4000);
}

static bool run_server_100mb(const struct printer *printer)
{
    return run_scale(printer, "server-100mb.data", BENCH_PREPARED_MB, 100) &&
           run_scale(printer, "server-100mb.written", BENCH_WRITTEN_MB, 100);
}

static bool run_server_1gb(const struct printer *printer)
{
    return run_scale(printer, "server-1gb.data", BENCH_PREPARED_MB, 1000) &&
           run_scale(printer, "server-1gb.written", BENCH_WRITTEN_MB, 1000);
}

static bool run_description(const struct printer *printer)
{
    double cpu_s = 0;
    bool is_measured = cmd_bench_description(false, &cpu_s);
    if (is_measured) {
        print_figure(printer, "description.cpu", cpu_s, "s", 5, true);
    }
    return is_measured;
}

static bool run_advice(const struct printer *printer)
{
    double cpu_s = 0;
    bool is_measured = cmd_bench_description(true, &cpu_s);
    if (is_measured) {
        print_figure(printer, "advice.cpu", cpu_s, "s", 5, true);
    }
    return is_measured;
}

static bool run_growth(const struct printer *printer)
{
    struct bench_growth_row rows[BENCH_GROWTH_ROWS_MAX];
    size_t count = cmd_bench_growth(rows);
    for (const struct bench_growth_row *row = rows; row < rows + count; row++) {
        char name[64];
        char unit[128] = "times";
        (void)snprintf(name, sizeof name, "growth.%s", row->name);
        if (!printer->is_json) {
            (void)snprintf(unit, sizeof unit, "times: %.2f s for %u %s, %.2f s for %u", row->small_s, row->size,
                           row->unit, row->large_s, BENCH_GROWTH_FACTOR * row->size);
        }
        print_figure(printer, name, round(10 * row->large_s / row->small_s) / 10, unit, 3, true);
    }
    return count > 0;
}

static const struct bench benches[] = {
    {"raft-idle", "Raft only, 5 idle nodes", run_raft_idle},
    {"raft-load", "Raft only, 5 nodes, 1,000 proposals/s", run_raft_load},
    {"raft-wide", "Raft only, 51 nodes, 1,000 proposals/s", run_raft_wide},
    {"raft-kept", "Raft only, 3 nodes holding 1,000,000 entries", run_raft_kept},
    {"raft-idle-judged", "raft-idle with all checkers", run_raft_idle_judged},
    {"raft-load-judged", "raft-load with all checkers", run_raft_load_judged},
    {"raft-wide-judged", "raft-wide with all checkers", run_raft_wide_judged},
    {"world", "3 members, 100 requests/s, faults, all checkers", run_world},
    {"world-judges", "overhead of each checker, in % of the simulation without checkers", run_world_judges},
    {"world-activity", "overhead of the activity plot in world, in %", run_world_activity},
    {"world-idle", "5 idle members, all checkers", run_world_idle},
    {"swarm", "runs of 60 simulated s, 5 members, 100 requests/s, faults, all checkers", run_swarm},
    {"long", "3 members for an hour and for a day, 10 writes/s, all checkers", run_long},
    {"history", "check 1,000,000 operations by 10 clients on 100 keys", run_history},
    {"history-one-key", "check 5,000,000 back-to-back operations by 10 clients on one key",
     run_history_one_key},
    {"history-impossible", "check a non-linearizable history of 100,000 operations on one key",
     run_history_impossible},
    {"recovery", "recover a log of 100,000 entries of 64 B after a crash", run_recovery},
    {"startup", "program start-up and exit", run_startup},
    {"growth", "CPU time of each feature for ten times the size, the worst first; runs only when named", run_growth},
    {"description", "run --cluster for 5 members at 500 writes/s; runs only when named", run_description},
    {"advice", "sweep --cluster for those, with a missed objective; runs only when named", run_advice},
    {"server", "3 real etcd members, idle and at 50 writes/s; runs only when named", run_server},
    {"server-rate", "likewise for 10 s at 500 and at 5,000 writes/s", run_server_rate},
    {"server-clients", "likewise with 1,000 and with 4,000 clients", run_server_clients},
    {"server-100mb", "likewise with 100 MB, as `data` and written by a client", run_server_100mb},
    {"server-1gb", "likewise with 1 GB; needs 10 GiB of memory", run_server_1gb},
};
enum { BENCHES = sizeof benches / sizeof benches[0] };

/* In a process of its own, so that its memory is its own too. */
static int run_apart(const struct bench *bench, const struct printer *printer)
{
    if (printer->against.program && bench->run == run_world_judges) {
        fprintf(stderr,
                "faultline bench: %s: not compared: its results are relative to one build's run time\n",
                bench->name);
        return CMD_HELD;
    }
    if (printer->against.program) {
        return cmd_against_run(&printer->against, bench->name);
    }
    (void)fflush(stdout);
    pid_t pid = fork();
    if (pid == 0) {
        bool is_good = bench->run(printer);
        (void)fflush(stdout);
        exit(is_good ? CMD_HELD : CMD_UNJUDGED); /* A build that is trained writes what it learned at the end. */
    }
    int status = 0;
    bool has_ended = pid > 0 && waitpid(pid, &status, 0) == pid && WIFEXITED(status);
    if (has_ended && WEXITSTATUS(status) == CMD_WRONG) {
        return CMD_WRONG;
    }
    if (!has_ended || WEXITSTATUS(status) != 0) {
        fprintf(stderr, "faultline bench: %s: not measured: the benchmark failed\n", bench->name);
        return CMD_UNJUDGED;
    }
    return CMD_HELD;
}

static const struct bench *find(const char *name)
{
    const char *names[BENCHES];
    for (int i = 0; i < BENCHES; i++) {
        names[i] = benches[i].name;
        if (strcmp(name, names[i]) == 0) {
            return &benches[i];
        }
    }
    const char *nearest = sim_nearest(name, names, BENCHES);
    fprintf(stderr, "faultline bench: found the name %s, expected %s\n", name,
            nearest ? nearest : "a name listed by faultline bench --help");
    return NULL;
}

static int run_named(const struct cmd_line *arguments, const struct printer *printer)
{
    int status = CMD_HELD;
    for (uint32_t i = 0; i < arguments->word_count; i++) {
        if (!find(arguments->words[i])) {
            return CMD_WRONG;
        }
    }
    for (uint32_t i = 0; i < arguments->word_count; i++) {
        int own = run_apart(find(arguments->words[i]), printer);
        status = own == CMD_HELD ? status : own;
    }
    for (int i = 0; arguments->word_count == 0 && i < BENCHES; i++) {
        bool must_be_named = strncmp(benches[i].name, "server", strlen("server")) == 0 || benches[i].run == run_description ||
                             benches[i].run == run_advice || benches[i].run == run_growth;
        int own = must_be_named ? CMD_HELD : run_apart(&benches[i], printer);
        status = own == CMD_HELD ? status : own;
    }
    return status;
}

static bool set_pairs(void *target, const char *value)
{
    struct printer *printer = target;
    uint64_t pairs = 0;
    if (!campaign_text_u64(value, &pairs) || pairs == 0 || pairs > CMD_PAIRS_MAX) {
        return false;
    }
    printer->against.pairs = (uint32_t)pairs;
    return true;
}

void cmd_bench_notes(FILE *out)
{
    fputs("Benchmarks:\n", out);
    for (int i = 0; i < BENCHES; i++) {
        fprintf(out, "  %-*s %s\n", CAMPAIGN_ARGUMENT_WIDTH, benches[i].name, benches[i].summary);
    }
}

int cmd_bench(struct cmd_line *line)
{
    static const struct cmd_setter setters[] = {{OPTION_PAIRS, set_pairs}, {0}};
    bool is_json = cmd_has(line, OPTION_PRINT_JSON);
    struct printer printer = {.is_json = is_json,
                              .server_binary = cmd_text(line, OPTION_SERVER_BINARY),
                              .against = {.program = cmd_text(line, OPTION_BASELINE), .pairs = 5, .is_json = is_json}};
    return cmd_apply(&line->command, setters, &printer) ? run_named(line, &printer) : CMD_WRONG;
}
