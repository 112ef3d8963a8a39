/* A bundle is either complete or reported as failed, whichever of its files cannot be read or written. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _XOPEN_SOURCE 700
#include "reports/bundle.h"
#include "reports/db/db_schema.h"
#include "tests/world/host_files.h"

#include <criterion/criterion.h>
#include <sqlite3.h>
#include <sys/stat.h>
#include <unistd.h>

TestSuite(reports_bundle_files, .init = host_files_enter, .fini = host_files_leave);

static const char *const packed[] = {"README",       "scripts/a.lua", "scripts/empty.lua",
                                     "scripts/tool", "own.patch",     "a.csv",
                                     "b.csv",        "SHA256SUMS"};
enum { PACKED_COUNT = sizeof packed / sizeof packed[0] };

static char error[REPORT_TEXT_MAX];
static char bundle[32];

static void expect(bool is_true, const char *subject)
{
    cr_expect(is_true, "%s; last error: %s", subject, error);
}

static void execute(const char *sql)
{
    sqlite3 *db = NULL;
    (void)sqlite3_open("sweep/results.db", &db);
    (void)sqlite3_exec(db, "PRAGMA synchronous = OFF", NULL, NULL, NULL);
    expect(sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK, sql);
    (void)sqlite3_close(db);
}

static void make_sweep(void)
{
    (void)mkdir("sweep", 0700);
    execute(report_db_tables);
    execute(report_db_more_tables);
    execute(
        "INSERT INTO about VALUES ('schema', 2);"
        "INSERT INTO origin VALUES (json_object('command', json_array('faultline', 'sweep', 'a.lua')));"
        "INSERT INTO script VALUES ('a.lua', '', NULL, 'return 1'), ('empty.lua', '', NULL, '');"
        "INSERT INTO used_file VALUES ('own', 'tool', '', x'7f454c46'), ('patch', 'own.patch', '', 'diff')");
    host_files_write("sweep/a.csv", "a\n");
    host_files_write("sweep/b.csv", "b\n");
}

static const char *in_bundle(const char *name)
{
    static char path[128];
    (void)snprintf(path, sizeof path, "%s/%s", bundle, name);
    return path;
}

static bool is_table(const char *name)
{
    return strstr(name, ".csv") != NULL;
}

/* Fills a new folder, in which a directory takes the place of the file `blocked`, unless that is NULL. */
static bool fill(const char *blocked, size_t limit_bytes)
{
    static int count;
    (void)snprintf(bundle, sizeof bundle, "bundle%d", count++);
    (void)mkdir(bundle, 0700);
    if (blocked) {
        (void)mkdir(in_bundle("scripts"), 0700);
        (void)mkdir(in_bundle(blocked), 0700);
    }

    host_files_limit(limit_bytes);
    bool is_filled = report_bundle_fill("sweep/results.db", "sweep", bundle, is_table, error);
    host_files_limit(SIZE_MAX);
    return is_filled;
}

Test(reports_bundle_files, each_file_is_needed)
{
    make_sweep();
    for (size_t i = 0; i < PACKED_COUNT; i++) {
        expect(!fill(packed[i], SIZE_MAX), packed[i]);

        expect(fill(NULL, SIZE_MAX) && report_bundle_is_whole(bundle, error), "an intact bundle");
        bool is_program = strcmp(packed[i], "scripts/tool") == 0;
        expect((access(in_bundle(packed[i]), X_OK) == 0) == is_program, "only a program is executable");

        expect(remove(in_bundle(packed[i])) == 0, packed[i]);
        expect(!report_bundle_is_whole(bundle, error) && strstr(error, packed[i]), packed[i]);
    }

    expect(symlink("gone", "sweep/0.csv") == 0 && !fill(NULL, SIZE_MAX), "an unreadable table");
}

Test(reports_bundle_files, the_largest_file_must_fit)
{
    make_sweep();
    expect(fill(NULL, SIZE_MAX), "no limit");
    size_t size = strlen(host_files_read(in_bundle("README")));
    expect(fill(NULL, size) && !fill(NULL, size - 1), "the README");

    execute("WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < 30) INSERT INTO script SELECT i, '', "
            "NULL, '' FROM n");
    expect(fill(NULL, SIZE_MAX), "no limit");
    size = strlen(host_files_read(in_bundle("SHA256SUMS")));
    expect(fill(NULL, size) && !fill(NULL, size - 1), "the checksums");

    execute("UPDATE script SET text = zeroblob(65536) WHERE file = 'a.lua'");
    expect(fill(NULL, 65536) && !fill(NULL, 32768), "a script that bypasses the stream's buffer");
}

Test(reports_bundle_files, a_damaged_list_of_checksums_is_refused)
{
    static char long_line[REPORT_PATH_MAX + 64];
    memset(long_line, 'a', sizeof long_line - 1);

    const char *const lines[] = {"\n", "abc\n", "\\abc\\\n", long_line};
    for (size_t i = 0; i < sizeof lines / sizeof lines[0]; i++) {
        host_files_write("SHA256SUMS", lines[i]);
        expect(!report_bundle_is_whole("./././.", error) && strstr(error, "cannot be read"), lines[i]);
    }
}

Test(reports_bundle_files, paths_stay_inside_the_bundle)
{
    static const char *const places[][2] = {{"/a/../b.lua", "a/up/b.lua"},
                                            {"./a//.b/./c", "a/.b/c"},
                                            {"../...", "up/..."},
                                            {"/", "."}};
    char place[REPORT_PATH_MAX];
    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
        report_bundle_place(places[i][0], place);
        expect(strcmp(place, places[i][1]) == 0, places[i][0]);
    }

    static char long_path[2 * REPORT_PATH_MAX] = "a/";
    memset(long_path + 2, 'b', REPORT_PATH_MAX);
    report_bundle_place(long_path, place);
    expect(strcmp(place, "a") == 0, "a part that does not fit");

    make_sweep();
    execute("INSERT INTO script VALUES (hex(zeroblob(2045)), '', NULL, '')");
    expect(!fill(NULL, SIZE_MAX), "a path that does not fit below scripts/");
}

Test(reports_bundle_files, only_distinct_sweeps_are_repeated)
{
    make_sweep();
    execute(
        "INSERT INTO origin VALUES ('{}'), (json_object('command', json_array('faultline', 'run', 'a.lua'))),"
        " (json_object('command', json_array('faultline', 'sweep', 'b.lua'))),"
        " (json_object('commit', 'other', 'command', json_array('faultline', 'sweep', 'a.lua')))");

    size_t count = 0;
    struct report_command *commands = report_commands_of("sweep/results.db", &count, error);
    expect(count == 2 && strcmp(commands[0].words[1], "a.lua") == 0 &&
               strcmp(commands[1].words[1], "b.lua") == 0,
           "two sweeps");
    report_commands_free(commands, count);
}

Test(reports_bundle_files, tables_may_differ_only_in_added_times)
{
    static const char timed[] = "name,time_s\n\"a\nb\",77\nc,77\n";
    host_files_write("earlier", "name\n\"a\nb\"\nc\n");
    for (size_t i = 0; i < strlen(timed); i++) {
        char again[sizeof timed];
        memcpy(again, timed, sizeof timed);
        again[i] = '8';
        host_files_write("again", again);
        expect(report_bundle_is_same("earlier", "again") == (timed[i] == '7'), again);

        again[i] = '\0';
        host_files_write("again", again);
        expect(!report_bundle_is_same("earlier", "again"), again);
    }

    host_files_write("empty", "");
    expect(report_bundle_is_same("empty", "empty"), "empty tables");
    expect(!report_bundle_is_same("empty", "missing") && !report_bundle_is_same("missing", "empty"),
           "a missing table");
    expect(!report_bundle_is_same("empty", "."), "an unreadable table");
}
