/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/campaign/arguments.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/text.h"
#include "sim/check/histories/file.h"
#include "sim/check/histories/linear.h"
#include "sim/cmd/cmd.h"

#include <stdio.h>
#include <stdlib.h>

enum { NS_PER_MS = 1000000, MS_PER_S = 1000 };

static bool set_model(void *target, const char *value)
{
    struct check_request *own = target;
    own->model = value;
    return true;
}

static bool set_initial(void *target, const char *value)
{
    struct check_request *own = target;
    own->initial = value;
    return true;
}

/* The budget counts work, not time, so the verdict does not depend on machine load. */
static bool set_effort(void *target, const char *value)
{
    struct check_request *own = target;
    uint64_t ns = 0;
    if (!campaign_text_duration(value, &ns)) {
        return false;
    }
    own->effort = ns / NS_PER_MS * (CHECK_STEPS_A_SECOND / MS_PER_S) + 1;
    return true;
}

static bool set_json(void *target, const char *value)
{
    (void)value;
    struct check_request *own = target;
    own->is_json = true;
    return true;
}

static bool set_page(void *target, const char *value)
{
    struct check_request *own = target;
    own->page = value;
    return true;
}

static const struct campaign_argument known[] = {
    {"--model", "MODEL", "the model to check against: kv, cas-register or etcd", set_model,
     "kv, cas-register or etcd"},
    {"--initial", "VALUE", "initial value of every register (default: none)", set_initial, "a value"},
    {"--effort", "DURATION",
     "search budget as an approximate time; the same work on every machine (default: 10s)", set_effort,
     "a duration such as 10s"},
    {"--json", NULL, "print the verdict as JSON", set_json, NULL},
    {"--html", "FILE", "write an HTML page showing the operations that cannot be linearized", set_page,
     "a file name"},
};

static const char looks[] =
    "A history is a file of events, each with a process, a type (invoke, ok, fail or info), a\n"
    "function (read, write, cas, append, delete) and a value, and optionally a key and a time:\n"
    "  {:process 0, :type :invoke, :f :write, :value 1}\n"
    "  {\"process\":0,\"type\":\"ok\",\"f\":\"write\",\"key\":\"x\",\"value\":1,\"time\":20}\n"
    "  0\t:invoke\t:cas\t[1 2]\n"
    "or of operations with call and return times:\n"
    "  {\"client\":0,\"op\":\"read\",\"key\":\"x\",\"output\":1,\"call\":10,\"return\":20}\n"
    "or a CSV table of either, with a header row:\n"
    "  client,op,key,value,start,end\n"
    "Jepsen's and Maelstrom's history.edn, history.txt and jepsen.log are read as they are, and so\n"
    "are the operations.json of etcd's robustness tests, with --model etcd. Several files are one\n"
    "run, ordered by time; they may be compressed with gzip or zstd, and - is standard input.\n"
    "Exit status: 0 linearizable; 1 not linearizable; 2 invalid input; 3 undecided within --effort.\n";

int cmd_check(int argc, char **argv)
{
    struct check_request request = {0};
    struct campaign_arguments arguments = {.command = "check",
                                           .usage = "FILE... --model kv|cas-register|etcd",
                                           .known = known,
                                           .known_count = sizeof known / sizeof known[0],
                                           .target = &request};
    arguments.words = campaign_alloc((size_t)argc * sizeof arguments.words[0]);
    int status = CMD_WRONG;
    if (!campaign_arguments_read(&arguments, argc - 1, argv + 1, stderr)) {
        status = CMD_WRONG;
    } else if (arguments.wants_help) {
        campaign_arguments_help(&arguments, stdout);
        (void)fputs(looks, stdout);
        status = CMD_HELD;
    } else if (arguments.word_count == 0 || !request.model) {
        fprintf(stderr, "faultline check: found no %s, expected %s\n",
                arguments.word_count == 0 ? "file" : "--model", arguments.usage);
    } else {
        request.paths = arguments.words;
        request.path_count = arguments.word_count;
        status = check_files(&request);
    }
    free(arguments.words);
    return status;
}
