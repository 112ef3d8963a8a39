/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/arguments.h"
#include "sim/campaign/text.h"
#include "sim/check/histories/linear.h"
#include "sim/check/histories/txn_file.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/usage.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NS_PER_MS = 1000000, MS_PER_S = 1000 };

static bool set_model(void *target, const char *value)
{
    struct check_txn_request *own = target;
    own->common.model = value;
    return true;
}

static bool set_initial(void *target, const char *value)
{
    struct check_txn_request *own = target;
    own->common.initial = value;
    return true;
}

/* The budget counts work, not time, so the verdict does not depend on machine load. */
static bool set_effort(void *target, const char *value)
{
    struct check_txn_request *own = target;
    uint64_t ns = 0;
    if (!campaign_text_duration(value, &ns)) {
        return false;
    }
    own->common.effort = ns / NS_PER_MS * (CHECK_STEPS_A_SECOND / MS_PER_S) + 1;
    return true;
}

static bool set_json(void *target, const char *value)
{
    (void)value;
    struct check_txn_request *own = target;
    own->common.is_json = true;
    return true;
}

static bool set_page(void *target, const char *value)
{
    struct check_txn_request *own = target;
    own->common.page = value;
    return true;
}

static bool set_consistency(void *target, const char *value)
{
    struct check_txn_request *own = target;
    own->consistency = value;
    return true;
}

static bool set_total(void *target, const char *value)
{
    struct check_txn_request *own = target;
    own->total = value;
    return true;
}

static bool set_allowed(void *target, const char *value)
{
    struct check_txn_request *own = target;
    bool is_duplicates = strcmp(value, "duplicates") == 0;
    bool is_negative = strcmp(value, "negative-balances") == 0;
    bool is_stale = strcmp(value, "stale-reads") == 0;
    own->allows_stale_reads |= is_stale;
    own->allows_duplicates |= is_duplicates;
    own->allows_negative_balances |= is_negative;
    return is_duplicates || is_negative || is_stale;
}

static const struct campaign_argument known[] = {
    {"--model", "MODEL",
     "kv, cas-register, etcd, list-append, set, queue, fifo-queue, counter, bank or kafka", set_model,
     "a model such as cas-register or list-append"},
    {"--consistency", "LEVEL",
     "isolation level of list-append, by Elle's name (default: strict-serializable)", set_consistency,
     "a level such as snapshot-isolation"},
    {"--initial", "VALUE", "initial value of every register (default: none) or counter (default: 0)",
     set_initial, "a value"},
    {"--total", "AMOUNT", "sum of a bank's balances (default: what most reads saw)", set_total, "an integer"},
    {"--allow", "WHAT", "duplicates (queue, log), negative-balances (bank) or stale-reads (counter)",
     set_allowed, "duplicates, negative-balances or stale-reads"},
    {"--effort", "DURATION",
     "search budget as an approximate time; the same work on every machine (default: 10s)", set_effort,
     "a duration such as 10s"},
    {"--json", NULL, "print the verdict as JSON", set_json, NULL},
    {"--html", "FILE", "write an HTML page that draws the violation", set_page, "a file name"},
};

static const char looks[] =
    "A history is a file of events, each with a process, a type (invoke, ok, fail or info), a\n"
    "function (read, write, cas, append, delete) and a value, and optionally a key and a time:\n"
    "  {:process 0, :type :invoke, :f :write, :value 1}\n"
    "  {\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"key\":\"x\",\"value\":1,\"time\":20}\n"
    "  0\t:invoke\t:cas\t[1 2]\n"
    "A transaction's value lists its steps:\n"
    "  {:process 0, :type :ok, :f :txn, :value [[:append 3 1] [:r 4 [1 2]]]}\n"
    "A history may also consist of operations with call and return times:\n"
    "  {\"client\":0,\"op\":\"read\",\"key\":\"x\",\"output\":1,\"call\":10,\"return\":20}\n"
    "or a CSV table of either, with a header row:\n"
    "  client,op,key,value,start,end\n"
    "Jepsen's and Maelstrom's history.edn, history.txt and jepsen.log are read as they are, and so\n"
    "are the operations.json of etcd's robustness tests, with --model etcd. Several files are one\n"
    "run, ordered by time; they may be compressed with gzip or zstd, and - is standard input.\n"
    "Exit status: 0 the model holds; 1 it does not; 2 invalid input; 3 too little evidence or --effort.\n";

int cmd_check(int argc, char **argv)
{
    struct check_txn_request request = {0};
    struct campaign_arguments arguments = {.command = "check",
                                           .usage = "FILE... --model MODEL",
                                           .known = known,
                                           .known_count = sizeof known / sizeof known[0],
                                           .target = &request};
    int status = CMD_WRONG;
    if (!cmd_usage_read(&arguments, argc, argv, looks)) {
        status = cmd_usage_status(&arguments);
    } else if (arguments.word_count == 0 || !request.common.model) {
        fprintf(stderr, "faultline check: found no %s, expected %s\n",
                arguments.word_count == 0 ? "file" : "--model", arguments.usage);
    } else {
        request.common.paths = arguments.words;
        request.common.path_count = arguments.word_count;
        status = check_any_files(&request);
    }
    free(arguments.words);
    return status;
}
