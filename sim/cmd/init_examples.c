/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/init_examples.h"

#include "sim/campaign/command_line.h"
#include "sim/campaign/memory.h"
#include "sim/campaign/print.h"
#include "sim/campaign/text_stream.h"
#include "sim/cmd/embedded.h"
#include "sim/cmd/file.h"
#include "sim/cmd/find.h"

#include <assert.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { PATH_BYTES_MAX = 4096, EMBEDDED_MAX = 2 };

struct edit {
    const char *old;
    const char *replacement;
};

/* The tutorial's Raft is correct, so its copy gets a classic mistake. */
static const struct edit raft_edits[] = {{"Raft, stage 4 of 4: snapshots. Compaction bounds the log.",
                                          "A small Raft, with one mistake for Faultline to find."},
                                         {"faultline run snapshots.lua --core 'exec:./snapshots.py'",
                                          "faultline fuzz --core 'exec:python3 raft.py'"},
                                         {"message[\"last\"] >= [self.log[-1][\"term\"], self.last()]",
                                          "message[\"last\"][1] >= self.last()"},
                                         {NULL, NULL}};

static const struct row {
    struct cmd_example example;
    const char *shipped; /* A folder below scenarios/, or NULL. */
    struct {
        const char *from;
        const char *to;
    } embedded[EMBEDDED_MAX];
    const struct edit *edits; /* Of its only file, or NULL. */
} rows[] = {
    {{.name = "failures",
      .needs_only_core = true,
      .has_scenarios = true,
      .summary = "etcd's five failures, each as a short scenario",
      .arguments = "run follower.lua leader.lua majority.lua partition.lua bootstrap.lua"},
     .shipped = "examples/failures"},
    {{.name = "cluster",
      .needs_only_core = true,
      .summary = "the metrics files of three members, whose disks stall now and then",
      .arguments = "run --cluster m1.txt --cluster m2.txt --cluster m3.txt"},
     .shipped = "examples/metrics"},
    {{.name = "flaky",
      .summary = "a Go package with a race, whose test almost always passes",
      .build = "go test -c -o node.test",
      .arguments = "test --seeds 100 -- ./node.test",
      .go_wrapper = "test --seeds 100 --",
      .packages = "golang-go"},
     .shipped = "suites/tutorial"},
    {{.name = "app",
      .summary = "a leader election on etcd that is not safe, and its scenario",
      .arguments = "fuzz app.lua --server etcd --program ./lead.sh --program sleep --fail-fast",
      .server = "etcd"},
     .embedded = {{"init/app.lua", "app.lua"}, {"init/lead.sh", "lead.sh"}}},
    {{.name = "server",
      .summary = "a small server that can skip its syncs, and a driver of four lines",
      .arguments = "fuzz --server driver.lua --server-args=--no-sync --fail-fast",
      .packages = "python3"},
     .embedded = {{"new/server/driver.lua", "driver.lua"},
                  {"new/server/example-server.py", "example-server.py"}}},
    {{.name = "replicated",
      .summary = "a Raft server of three members with one mistake, and its driver",
      .arguments = "fuzz --server driver.lua --fail-fast",
      .packages = "python3"},
     .embedded = {{"init/replicated/driver.lua", "driver.lua"},
                  {"init/replicated/raft-server.py", "raft-server.py"}}},
    {{.name = "raft",
      .needs_only_core = true,
      .summary = "a Raft in Python with one mistake",
      .arguments = "fuzz --core 'exec:python3 raft.py' --fail-fast",
      .packages = "python3"},
     .embedded = {{"scenarios/cores/tutorial/snapshots.py", "raft.py"}},
     .edits = raft_edits},
    {{.name = "workers",
      .summary = "two workers in Python that share a lock, and their scenarios",
      .arguments =
          "run workers.lua --scenario 'paused holder' --server etcd --program python3 --mount /app=.",
      .server = "etcd",
      .packages = "python3"},
     .shipped = "applications/tutorial"},
    {{.name = "compose",
      .summary = "a Compose project, and scripts that assemble images",
      .page = "deployment"},
     .shipped = "compose"},
};

const struct cmd_example *cmd_example_named(const char *name)
{
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        if (strcmp(rows[i].example.name, name) == 0) {
            return &rows[i].example;
        }
    }
    return NULL;
}

const struct cmd_example *cmd_example_at(size_t slot)
{
    return slot < sizeof rows / sizeof rows[0] ? &rows[slot].example : NULL;
}

void cmd_example_print_command(FILE *out, const struct cmd_example *example, const char *program)
{
    assert(example->arguments);
    if (!example->go_wrapper) {
        campaign_print_quoted(out, program);
        fprintf(out, " %s", example->arguments);
        return;
    }

    struct campaign_text_stream stream;
    campaign_print_go_word(campaign_text_open(&stream), program);
    fprintf(stream.out, " %s", example->go_wrapper);
    char *wrapper = campaign_text_close(&stream);
    fputs("go test -exec ", out);
    campaign_print_quoted(out, wrapper);
    free(wrapper);
}

static void add(struct cmd_example_files *files, struct cmd_example_file file)
{
    files->items = campaign_grow(files->items, files->count, sizeof file);
    files->items[files->count++] = file;
}

/* Takes `text`, and returns another for free(). */
static char *apply(char *text, const struct edit *edit)
{
    const char *at = strstr(text, edit->old);
    assert(at);
    size_t size = strlen(text) + strlen(edit->replacement) + 1;
    char *edited = sim_allocate(size);
    (void)snprintf(edited, size, "%.*s%s%s", (int)(at - text), text, edit->replacement,
                   at + strlen(edit->old));
    free(text);
    return edited;
}

static void add_embedded(struct cmd_example_files *files, const char *from, const char *to,
                         const struct edit *edits)
{
    struct base_bytes bytes = cmd_embedded(from);
    char *text = memcpy(sim_allocate(bytes.size + 1), bytes.data, bytes.size);
    for (const struct edit *edit = edits; edit && edit->old; edit++) {
        text = apply(text, edit);
    }
    add(files, (struct cmd_example_file){sim_copy_text(to), (uint8_t *)text, strlen(text),
                                         strncmp(text, "#!", strlen("#!")) == 0});
}

static int is_source(const struct dirent *entry)
{
    return entry->d_name[0] != '.' && strcmp(entry->d_name, "__pycache__") != 0;
}

/* `path` is the root's, followed by "/" and the file's path in the example. */
static bool add_tree(struct cmd_example_files *files, const char *path, size_t root_size)
{
    struct stat facts;
    if (stat(path, &facts) != 0) {
        return false;
    }
    if (!S_ISDIR(facts.st_mode)) {
        size_t size = 0;
        uint8_t *data = strlen(path) > root_size ? cmd_file_read(path, "", &size) : NULL;
        if (data) {
            add(files, (struct cmd_example_file){sim_copy_text(path + root_size + 1), data, size,
                                                 (facts.st_mode & S_IXUSR) != 0});
        }
        return data != NULL;
    }

    struct dirent **entries = NULL;
    int count = scandir(path, &entries, is_source, alphasort);
    bool is_good = count >= 0;
    for (int i = 0; i < count; i++) {
        char inner[PATH_BYTES_MAX];
        int size = snprintf(inner, sizeof inner, "%s/%s", path, entries[i]->d_name);
        is_good = is_good && (size_t)size < sizeof inner && add_tree(files, inner, root_size);
        free(entries[i]);
    }
    free((void *)entries);
    return is_good;
}

bool cmd_example_read(const struct cmd_example *example, struct cmd_example_files *files)
{
    const struct row *row = (const struct row *)example;
    assert(row >= rows && row < rows + sizeof rows / sizeof rows[0]);
    *files = (struct cmd_example_files){0};
    for (size_t i = 0; i < EMBEDDED_MAX && row->embedded[i].from; i++) {
        add_embedded(files, row->embedded[i].from, row->embedded[i].to, row->edits);
    }

    const char *root = row->shipped ? cmd_find_scenarios(row->shipped) : NULL;
    if (root && !add_tree(files, root, strlen(root))) {
        fprintf(stderr, "faultline init: %s: cannot be read; this example needs an installation\n", root);
        return false;
    }
    return true;
}

void cmd_example_release(struct cmd_example_files *files)
{
    for (size_t i = 0; i < files->count; i++) {
        free(files->items[i].path);
        free(files->items[i].data);
    }
    free(files->items);
}
