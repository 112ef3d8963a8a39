/* Turns the program, the working directory and the environment into options of the scenario. A replay line has those
 * options, so it works from any shell and folder. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/cmd/suites/test.h"

#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/campaign/command_line.h"
#include "sim/cmd/file.h"
#include "sim/cmd/last.h"
#include "sim/script/text.h"
#include "sim/servers/server/apps/workspace.h"
#include "sim/servers/server/host/cache.h"
#include "sim/servers/server/host/mounts.h"
#include "sim/servers/symbols/lock_sites.h"

#include <elf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define MINUTE_NS UINT64_C(60000000000)
#define USUAL_LIMIT_NS (15 * MINUTE_NS)

/* The variables that a program gets unasked. Their values appear in replay lines, so each is listed by its whole name:
 * GOPROXY and CARGO_REGISTRY_TOKEN may hold a password. */
static const char *const plain_variables[] = {"HOME",
                                              "USER",
                                              "LOGNAME",
                                              "LANG",
                                              "LC_ALL",
                                              "TZ",
                                              "GODEBUG",
                                              "GOGC",
                                              "GOMAXPROCS",
                                              "GOMEMLIMIT",
                                              "GORACE",
                                              "GOTRACEBACK",
                                              "CARGO",
                                              "CARGO_PKG_NAME",
                                              "CARGO_PKG_VERSION",
                                              "RUST_BACKTRACE",
                                              "RUST_LOG",
                                              "RUST_MIN_STACK",
                                              "RUST_TEST_THREADS",
                                              "PYTHONHASHSEED",
                                              "PYENV_VERSION",
                                              "ASAN_OPTIONS",
                                              "LSAN_OPTIONS",
                                              "MSAN_OPTIONS",
                                              "TSAN_OPTIONS",
                                              "UBSAN_OPTIONS",
                                              NULL};
/* Likewise, and the folders that they list become visible. */
static const char *const folder_variables[] = {"PATH",
                                               "LD_LIBRARY_PATH",
                                               "GOROOT",
                                               "GOPATH",
                                               "GOMODCACHE",
                                               "PYTHONPATH",
                                               "PYTHONHOME",
                                               "VIRTUAL_ENV",
                                               "CONDA_PREFIX",
                                               "PYENV_ROOT",
                                               "JAVA_HOME",
                                               "CLASSPATH",
                                               "CARGO_MANIFEST_DIR",
                                               "OUT_DIR",
                                               NULL};

/* Cargo tells an integration test where the package's programs are. */
static bool names_program(const char *setting)
{
    return strncmp(setting, "CARGO_BIN_EXE_", strlen("CARGO_BIN_EXE_")) == 0 ||
           strncmp(setting, "NEXTEST_BIN_EXE_", strlen("NEXTEST_BIN_EXE_")) == 0;
}

const char *test_keep_text(struct test *test, const char *first, const char *second)
{
    server_arguments_add(&test->texts, "%s%s", first, second);
    return test->texts.items[test->texts.count - 1];
}

static void cut_last_part(char *path)
{
    *strrchr(path, '/') = '\0';
}

/* --- folders --- */

static bool has_entry(const char *folder, const char *name)
{
    char path[SERVER_PATH_MAX + 32];
    (void)snprintf(path, sizeof path, "%s/%s", folder, name);
    return access(path, F_OK) == 0;
}

/* The nearest repository; or else the outermost project, which includes the members of a workspace; or else the folder. */
static char *find_top_folder(const char *directory)
{
    static const char *const projects[] = {"go.mod",         "go.work",        "Cargo.toml",
                                           "pyproject.toml", "CMakeLists.txt", "CMakeCache.txt"};
    char *top = sim_copy_text(directory);
    char *folder = sim_copy_text(directory);
    for (bool is_repository = false; folder[0] != '\0' && !is_repository; cut_last_part(folder)) {
        is_repository = has_entry(folder, ".git") || has_entry(folder, ".hg");
        bool is_top = is_repository;
        for (size_t i = 0; i < sizeof projects / sizeof projects[0]; i++) {
            is_top |= has_entry(folder, projects[i]);
        }
        if (is_top) {
            top[strlen(folder)] = '\0';
        }
    }
    free(folder);
    return top;
}

/* Such a folder has files that are none of the test's business, and that change from run to run. */
static bool is_too_broad(const char *path)
{
    const char *home = getenv("HOME");
    bool is_virtual = server_path_below(path, "/dev") || server_path_below(path, "/proc") ||
                      server_path_below(path, "/sys");
    return is_virtual || !strchr(path + 1, '/') || (home && server_path_below(home, path));
}

static void add_folder(struct server_arguments *folders, const char *path)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < folders->count; i++) {
        if (server_path_below(path, folders->items[i])) {
            return;
        }
    }
    for (uint32_t i = 0; i < folders->count; i++) {
        if (server_path_below(folders->items[i], path)) {
            free(folders->items[i]);
        } else {
            folders->items[count++] = folders->items[i];
        }
    }
    folders->count = count;
    server_arguments_add(folders, "%s", path);
}

/* Under the name that programs use, and under the one to which that leads. */
static void maybe_show(struct server_arguments *folders, const char *path)
{
    char *real = path[0] == '/' ? realpath(path, NULL) : NULL;
    const char *const names[] = {real, path};
    for (size_t i = 0; real && !is_too_broad(real) && i < 2; i++) {
        bool is_plain = !strstr(names[i], "/..") && names[i][strlen(names[i]) - 1] != '/';
        if (is_plain && !server_workspace_is_system(names[i])) {
            add_folder(folders, names[i]);
        }
    }
    free(real);
}

/* A program in PREFIX/bin needs PREFIX/lib. */
static void show_installation(struct server_arguments *folders, const char *path)
{
    char *folder = sim_copy_text(path);
    const char *name = strrchr(folder, '/');
    maybe_show(folders, folder);
    if (name && (strcmp(name, "/bin") == 0 || strcmp(name, "/sbin") == 0 || strcmp(name, "/shims") == 0)) {
        cut_last_part(folder);
        maybe_show(folders, folder);
    }
    free(folder);
}

static void show_program(struct server_arguments *folders, const char *path)
{
    char *names[] = {sim_copy_text(path), realpath(path, NULL)};
    for (size_t i = 0; i < 2; i++) {
        if (names[i]) {
            maybe_show(folders, names[i]);
            cut_last_part(names[i]);
            show_installation(folders, names[i]);
        }
        free(names[i]);
    }
}

static void show_listed(struct server_arguments *folders, const char *list)
{
    char *copy = sim_copy_text(list);
    char *rest = NULL;
    for (char *item = strtok_r(copy, ":", &rest); item; item = strtok_r(NULL, ":", &rest)) {
        show_installation(folders, item);
    }
    free(copy);
}

static bool add_workspaces(struct test *test, const char *program)
{
    struct server_arguments folders = {0};
    add_folder(&folders, test->top_folder);
    for (const char *const *name = folder_variables; *name; name++) {
        show_listed(&folders, getenv(*name) ? getenv(*name) : "");
    }
    if (!test->temporary_program) {
        show_program(&folders, program);
    }
    for (uint32_t i = 1; i < test->command.count; i++) {
        const char *argument = test_go_simulated_argument(test->command.items[i]);
        maybe_show(&folders,
                   argument[0] == '-' && strchr(argument, '=') ? strchr(argument, '=') + 1 : argument);
    }
    for (char *const *setting = environ; *setting; setting++) {
        if (names_program(*setting) && strchr(*setting, '=')) {
            maybe_show(&folders, strchr(*setting, '=') + 1);
        }
    }

    bool fits = true;
    for (uint32_t i = 0; i < folders.count && fits; i++) {
        fits = cmd_plan_set(&test->run.plan, OPTION_WORKSPACE, test_keep_text(test, folders.items[i], ""));
    }
    if (!fits) {
        fputs("faultline test: found too many folders to show; shorten PATH or the arguments\n", stderr);
    }
    server_arguments_release(&folders);
    return fits;
}

/* --- variables --- */

static bool has_variable(const struct test *test, const char *name)
{
    const struct campaign_plan_options *options = &test->run.plan.options;
    for (size_t i = 0; i < sizeof options->variables / sizeof options->variables[0] && options->variables[i];
         i++) {
        const char *setting = options->variables[i];
        if (sim_setting_name_size(setting) == strlen(name) && strncmp(setting, name, strlen(name)) == 0) {
            return true;
        }
    }
    return false;
}

static const char *setting_of(struct test *test, const char *name)
{
    return test_keep_text(test, test_keep_text(test, name, "="), getenv(name));
}

bool test_options_add_variable(struct test *test, const char *setting)
{
    if (strchr(setting, '=')) {
        return cmd_plan_set(&test->run.plan, OPTION_ENV, setting);
    }
    if (!getenv(setting)) {
        return false;
    }
    char *pin = sim_setting_pin(setting_of(test, setting));
    bool is_added = cmd_plan_set(&test->run.plan, OPTION_ENV, test_keep_text(test, pin, ""));
    free(pin);
    return is_added;
}

static bool add_variables(struct test *test, const char *const *names)
{
    for (; *names; names++) {
        if (getenv(*names) && !has_variable(test, *names) &&
            !cmd_plan_set(&test->run.plan, OPTION_ENV, setting_of(test, *names))) {
            fprintf(stderr,
                    "faultline test: cannot pass on %s: it is not UTF-8, or there are too many variables\n",
                    *names);
            return false;
        }
    }
    return true;
}

static bool add_program_variables(struct test *test)
{
    bool is_added = true;
    for (char *const *setting = environ; *setting && is_added; setting++) {
        if (names_program(*setting)) {
            server_arguments_add(&test->texts, "%.*s", (int)strcspn(*setting, "="), *setting);
            is_added = add_variables(test, (const char *[]){test->texts.items[test->texts.count - 1], NULL});
        }
    }
    return is_added;
}

/* --- the program --- */

/* Returns its absolute path for free(), or NULL after printing an error. A link stays: Python finds its virtual environment
 * by that name. */
static char *find_program(const char *word)
{
    char *found = strchr(word, '/') ? sim_copy_text(word) : campaign_program_find(word);
    struct stat facts;
    if (!found || stat(found, &facts) != 0 || !S_ISREG(facts.st_mode) || access(found, X_OK) != 0) {
        fprintf(stderr, "faultline test: found no program \"%s\"%s\n", word,
                strchr(word, '/') ? ", expected an executable file"
                                  : " on PATH; give its path, such as ./NAME");
        free(found);
        return NULL;
    }

    char *name = strrchr(found, '/');
    *name++ = '\0';
    char *folder = realpath(found[0] == '\0' ? "/" : found, NULL);
    char *path = NULL;
    if (!folder || asprintf(&path, "%s/%s", strcmp(folder, "/") == 0 ? "" : folder, name) < 0) {
        fprintf(stderr, "faultline test: %s: %s\n", word, strerror(errno));
        path = NULL;
    }
    free(folder);
    free(found);
    return path;
}

const char *test_join_words(struct test *test, const char *prefix, const char *first,
                            const struct server_arguments *words)
{
    struct base_buffer text = {.allocator = &sim_memory};
    for (uint32_t i = 0; i < words->count; i++) {
        const char *word = i == 0 && first ? first : test_go_simulated_argument(words->items[i]);
        if (i > 0) {
            base_put_u8(&text, ' ');
        }
        if (word[0] == '\0') {
            base_put_u8(&text, '%');
        }
        for (const unsigned char *at = (const unsigned char *)word; *at != '\0'; at++) {
            char escape[4];
            if (*at > ' ' && *at < 0x7f && *at != '%') {
                base_put_u8(&text, *at);
            } else {
                (void)snprintf(escape, sizeof escape, "%%%02X", *at);
                memcpy(base_buffer_extend(&text, 3), escape, 3);
            }
        }
    }
    base_put_u8(&text, 0);
    const char *joined = test_keep_text(test, prefix, (const char *)text.data);
    base_buffer_release(&text);
    return joined;
}

static void add_program(struct test *test, const char *program, const char *directory)
{
    /* --program makes the binary a part of the campaign's identity, and shows it at /opt/bin. */
    const char *name = strrchr(program, '/') + 1;
    bool is_usable = test->temporary_program && strlen(name) < sizeof((struct server_binary *)NULL)->name &&
                     !strchr(name, '=');
    name = is_usable ? name : "test-program";
    (void)cmd_plan_set(&test->run.plan, OPTION_PROGRAM,
                       test_keep_text(test, test_keep_text(test, name, "="), program));

    const char *path = test->temporary_program ? test_keep_text(test, "/opt/bin/", name) : program;
    test->simulated_program = test_keep_text(test, path, "");
    (void)cmd_plan_set(&test->run.plan, OPTION_PARAM,
                       test_join_words(test, "command=", path, &test->command));
    (void)cmd_plan_set(&test->run.plan, OPTION_PARAM, test_keep_text(test, "directory=", directory));

    /* Go runs all goroutines of this machine on one thread, so delays of threads find only races with timers. */
    test->is_go = symbols_is_go(program);
    if (!test->hold && !test->delays) {
        test->delays = test->is_go ? "locks,syncs,epoll" : "locks,threads,syncs,epoll";
    }
    if (test->hold) {
        (void)cmd_plan_set(&test->run.plan, OPTION_PARAM, test_keep_text(test, "hold=", test->hold));
    } else {
        (void)cmd_plan_set(&test->run.plan, OPTION_PARAM, test_keep_text(test, "delays=", test->delays));
    }
    if (test->date) {
        (void)cmd_plan_set(&test->run.plan, OPTION_PARAM, test_keep_text(test, "date=", test->date));
    }
    if (test->temporary_program || getenv("CARGO_MANIFEST_DIR")) {
        (void)cmd_plan_set(&test->run.plan, OPTION_PARAM,
                           test->temporary_program ? "runner=go" : "runner=cargo");
    }

    /* Go's own timeout comes first, since it names the test. */
    uint64_t after_timeout_ns = test_go_timeout_ns(test) + MINUTE_NS;
    uint64_t limit_ns =
        test->limit_ns == 0 && after_timeout_ns > USUAL_LIMIT_NS ? after_timeout_ns : test->limit_ns;
    if (limit_ns > 0) {
        char limit[32];
        script_text_duration(limit_ns, limit);
        (void)cmd_plan_set(&test->run.plan, OPTION_PARAM, test_keep_text(test, "limit=", limit));
    }
    if (test->optional_calls.count > 0) {
        (void)cmd_plan_set(&test->run.plan, OPTION_PARAM,
                           test_join_words(test, "optional_calls=", NULL, &test->optional_calls));
    }
}

static bool is_elf(const char *path)
{
    char magic[SELFMAG] = {0};
    FILE *file = fopen(path, "rb");
    bool is_read = file && fread(magic, 1, sizeof magic, file) == sizeof magic;
    if (file) {
        (void)fclose(file);
    }
    return is_read && memcmp(magic, ELFMAG, SELFMAG) == 0;
}

/* An interpreter or a script stays the same when the user fixes a test, so only a binary of the project says anything. */
static bool is_built_by_project(const struct test *test, const char *program)
{
    char *real = realpath(program, NULL);
    bool is_own = test->temporary_program || (real && server_path_below(real, test->top_folder));
    free(real);
    return is_own && is_elf(program);
}

bool test_options_derive(struct test *test)
{
    char directory[SERVER_PATH_MAX];
    if (!getcwd(directory, sizeof directory) || strcmp(directory, "/") == 0) {
        fputs(
            "faultline test: found / or a removed folder as the working directory, expected the project's\n",
            stderr);
        return false;
    }
    char *program = find_program(test->command.items[0]);
    if (!program) {
        return false;
    }

    test->directory = test_keep_text(test, directory, "");
    test->top_folder = find_top_folder(directory);
    test->temporary_program = test_go_folder_size(program) > 0 ? sim_copy_text(program) : NULL;
    test->is_failed_build = test->hold && is_built_by_project(test, program) && cmd_last_has_file(program);
    add_program(test, program, directory);
    bool is_good = add_workspaces(test, program) && add_variables(test, plain_variables) &&
                   add_variables(test, folder_variables) && add_program_variables(test);
    free(program);
    return is_good;
}

void test_options_add_usual_date(struct test *test)
{
    enum { DAY_S = 24 * 60 * 60 };
    char date[32];
    struct tm parts;
    time_t tomorrow = time(NULL) + DAY_S;
    (void)strftime(date, sizeof date, "%Y-%m-%d", gmtime_r(&tomorrow, &parts));
    (void)cmd_plan_set(&test->run.plan, OPTION_PARAM, test_keep_text(test, "date=", date));
}

void test_options_keep_program(struct test *test)
{
    if (!test->temporary_program) {
        return;
    }

    size_t size = 0;
    char path[SERVER_PATH_MAX];
    const char **option = &test->run.plan.options.programs[0];
    uint8_t *bytes = cmd_file_read(test->temporary_program, "", &size);
    if (bytes && server_cache_program((struct base_bytes){bytes, size}, path)) {
        server_arguments_add(&test->texts, "%.*s=%s", (int)strcspn(*option, "="), *option, path);
        *option = test->run.campaign.plan.programs[0] = test->texts.items[test->texts.count - 1];
    } else {
        fputs("faultline test: warning: cannot keep the test binary in the cache; to replay it, build it "
              "with go test -c\n",
              stderr);
    }
    free(bytes);
}
