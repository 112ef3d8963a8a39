/* Fits the command to `go test -exec`, which starts it once for each package, with options that name its own temporary
 * folder. That folder also lets the packages of one `go test` share their reports. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/cmd/suites/test.h"

#include "core/base/hash.h"
#include "sim/base/affixes.h"
#include "sim/base/duration.h"
#include "sim/base/memory.h"
#include "sim/cmd/file.h"
#include "sim/servers/server/host/cache.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#define PROFILE_OPTION "-test.coverprofile="
#define SIMULATED_PROFILE "/tmp/cover.out"

/* `go test` builds in $TMPDIR/go-buildNUMBER, whose name would make each command's runs differ. */
size_t test_go_folder_size(const char *program)
{
    const char *folder = strstr(program, "/go-build");
    const char *number = folder ? folder + strlen("/go-build") : "";
    size_t digits = strspn(number, "0123456789");
    return digits > 0 && number[digits] == '/' ? (size_t)(number + digits - program) : 0;
}

/* --- arguments --- */

static const char *find_value(const struct test *test, const char *option)
{
    const char *value = NULL;
    for (uint32_t i = 1; i < test->command.count; i++) {
        const char *found = sim_after_prefix(test->command.items[i], option);
        value = found ? found : value;
    }
    return value;
}

const char *test_go_simulated_argument(const char *argument)
{
    if (test_go_folder_size(argument) == 0) {
        return argument;
    }
    return sim_after_prefix(argument, "-test.gocoverdir=")    ? "-test.gocoverdir=/tmp"
           : sim_after_prefix(argument, PROFILE_OPTION)       ? PROFILE_OPTION SIMULATED_PROFILE
           : sim_after_prefix(argument, "-test.testlogfile=") ? "-test.testlogfile=/tmp/testlog.txt"
                                                              : argument;
}

uint64_t test_go_timeout_ns(const struct test *test)
{
    const char *text = find_value(test, "-test.timeout=");
    uint64_t timeout_ns = 0;
    if (text) {
        (void)sim_duration_parse(text, SIM_DURATION_GO, &timeout_ns);
    }
    return timeout_ns;
}

bool test_go_is_verbose(const struct test *test)
{
    const char *value = find_value(test, "-test.v=");
    return test->temporary_program && value && strcmp(value, "false") != 0;
}

void test_go_deliver_profile(struct test *test, const struct campaign_unit *unit)
{
    const char *path = find_value(test, PROFILE_OPTION);
    if (!path || test_go_folder_size(path) == 0) {
        return;
    }

    struct test_run run;
    test_run_init(&run, test,
                  &(struct test_variant){.unit = unit, .seed = 1, .hold = "none", .file = SIMULATED_PROFILE});
    if (run.file.size > 0 && !server_cache_write(path, base_buffer_view(&run.file), 0644)) {
        fprintf(stderr, "faultline test: warning: cannot write the coverage profile %s: %s\n", path,
                strerror(errno));
    }
    test_run_release(&run);
}

/* --- reports --- */

/* Opens the file in Go's folder that stands for a report. Returns -1 if it cannot. */
static int open_shared(const char *program, const char *report, int flags)
{
    char path[SERVER_PATH_MAX];
    (void)snprintf(path, sizeof path, "%.*s/faultline-%016" PRIx64, (int)test_go_folder_size(program),
                   program, base_hash_bytes(0, base_bytes_of(report)));
    return open(path, O_RDWR | O_CREAT | O_CLOEXEC | flags, 0600);
}

/* "/r/out.json" becomes "/r/out.raft-b012.json". Go's number tells apart packages with one name. */
static char *name_for_package(const char *program, const char *report)
{
    const char *name = strrchr(program, '/') + 1;
    const char *action = program + test_go_folder_size(program) + 1;
    const char *dot = strrchr(strrchr(report, '/'), '.');
    size_t stem = dot ? (size_t)(dot - report) : strlen(report);
    char path[SERVER_PATH_MAX];
    (void)snprintf(path, sizeof path, "%.*s.%.*s-%.*s%s", (int)stem, report, (int)strcspn(name, "."), name,
                   (int)strcspn(action, "/"), action, report + stem);
    return sim_copy_text(path);
}

void test_go_rename_shared_reports(struct campaign_command *command, const char *program)
{
    for (struct campaign_word *word = command->words; word < command->words + command->count; word++) {
        enum campaign_option_id id = word->option ? word->option->id : OPTION_SEPARATOR;
        bool is_report = id == OPTION_JSON || id == OPTION_HTML || id == OPTION_DB;
        if (!is_report || word->value[0] != '/' || test_go_folder_size(program) == 0) {
            continue;
        }

        int fd = open_shared(program, word->value, O_EXCL);
        if (fd >= 0) {
            (void)close(fd);
        } else if (errno == EEXIST) {
            char *own = name_for_package(program, word->value);
            fprintf(stderr, "faultline test: another package has %s, so this one writes %s\n", word->value,
                    own);
            free(word->value);
            word->value = own;
        }
    }
}

void test_go_divert_junit(struct test *test)
{
    const char *path = test->run.files.junit;
    if (test->temporary_program && path && path[0] == '/') {
        test->shared_junit = path;
        test->run.files.junit = test_keep_text(test, test->temporary_program, ".xml");
    }
}

/* The file in Go's folder has the suites of all packages so far. */
static bool merge_junit(int shared, const char *own, const char *path)
{
    const char *root = strstr(own, "<testsuites");
    const char *suites = root ? strchr(root, '>') : NULL;
    const char *end = suites ? strstr(suites, "</testsuites>") : NULL;
    if (!end || flock(shared, LOCK_EX) != 0) {
        return false;
    }
    suites++;
    if (write(shared, suites, (size_t)(end - suites)) != end - suites) {
        return false;
    }

    off_t size = lseek(shared, 0, SEEK_END);
    char *all = size < 0 ? NULL : sim_allocate((size_t)size + 1);
    FILE *out = all && pread(shared, all, (size_t)size, 0) == size ? fopen(path, "we") : NULL;
    bool is_written = out && fprintf(out, "%.*s%s%s", (int)(suites - own), own, all, end) > 0;
    is_written = out && fclose(out) == 0 && is_written;
    free(all);
    return is_written;
}

bool test_go_merge_junit(const struct test *test)
{
    if (!test->shared_junit) {
        return true;
    }

    size_t size = 0;
    uint8_t *bytes = cmd_file_read(test->run.files.junit, "", &size);
    char *own = bytes ? memcpy(sim_allocate(size + 1), bytes, size) : NULL;
    int shared = open_shared(test->temporary_program, test->shared_junit, O_APPEND);
    bool is_merged = own && shared >= 0 && merge_junit(shared, own, test->shared_junit);
    if (!is_merged) {
        fprintf(stderr, "faultline test: %s: cannot be written: %s\n", test->shared_junit, strerror(errno));
    }

    if (shared >= 0) {
        (void)close(shared);
    }
    free(own);
    free(bytes);
    return is_merged;
}
