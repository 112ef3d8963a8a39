/* Derives from the command line of etcdctl or etcdutl what it may change, so that the checkers stay strict
 * about everything else. A command line that is not fully understood may change anything. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/server/etcd/etcd.h"

#include <stdlib.h>

enum { WORDS_MAX = 8 };

struct command_line {
    const char *words[WORDS_MAX]; /* Without flags; "" after the last. */
    uint32_t count;
    bool has_prefix;
    bool has_from_key;
    bool has_command; /* Words after "--", which `watch` runs. */
};

static bool is_among(const char *word, size_t size, const char *list)
{
    for (; *list != '\0'; list += strcspn(list, " "), list += *list == ' ') {
        if (strcspn(list, " ") == size && strncmp(list, word, size) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_one_of(const char *word, const char *list)
{
    return is_among(word, strlen(word), list);
}

/* Returns how many arguments the flag takes up, or 0 if that is unknown. */
static uint32_t read_flag(const char *flag, struct command_line *line)
{
    static const char with_value[] = "--cacert --cert --key --command-timeout --dial-timeout "
                                     "--keepalive-time --keepalive-timeout --endpoints "
                                     "--user --password -w --write-out --lease --ttl --rev --limit "
                                     "--consistency --order --sort-by --peer-urls "
                                     "--data-dir --new-user-password";
    static const char switches[] = "--debug --hex --insecure-skip-tls-verify --insecure-transport --prev-kv "
                                   "--ignore-lease --ignore-value "
                                   "--prefix --from-key --range --keys-only --count-only --print-value-only "
                                   "--keys --once --cluster --learner "
                                   "--physical --progress-notify --listen -l --no-password --help -h";
    size_t size = strcspn(flag, "=");
    line->has_prefix |= is_among(flag, size, "--prefix");
    line->has_from_key |= is_among(flag, size, "--from-key");
    return flag[size] == '=' || is_one_of(flag, switches) ? 1 : is_one_of(flag, with_value) ? 2 : 0;
}

static bool parse(const struct server_arguments *arguments, struct command_line *line)
{
    *line = (struct command_line){0};
    for (uint32_t i = 0; i < WORDS_MAX; i++) {
        line->words[i] = "";
    }
    for (uint32_t i = 1; i < arguments->count;) {
        const char *argument = arguments->items[i];
        uint32_t taken = 1;
        if (!line->has_command && strcmp(argument, "--") == 0) {
            line->has_command = true;
        } else if (!line->has_command && argument[0] == '-' && argument[1] != '\0') {
            taken = read_flag(argument, line);
        } else if (line->count < WORDS_MAX) {
            line->words[line->count++] = argument;
        }
        if (taken == 0) {
            return false;
        }
        i += taken;
    }
    return true;
}

static void declare_delete(struct sim_world *world, const struct command_line *line)
{
    struct base_bytes key = base_bytes_of(line->words[1]);
    struct base_bytes end =
        line->has_from_key ? (struct base_bytes){(const uint8_t *)"", 1} : base_bytes_of(line->words[2]);
    if (line->has_prefix && !line->has_from_key) {
        check_unobserved_prefix(world->check, world->now_ns, key);
    } else {
        check_unobserved_keys(world->check, world->now_ns, key, end);
    }
}

static bool declare_lease(struct sim_world *world, const struct command_line *line)
{
    if (is_one_of(line->words[1], "revoke keep-alive")) {
        check_unobserved_lease(world->check, world->now_ns, (int64_t)strtoull(line->words[2], NULL, 16));
    } else if (strcmp(line->words[1], "grant") == 0) {
        check_unobserved_lease(world->check, world->now_ns, 0);
    }
    return is_one_of(line->words[1], "revoke keep-alive grant list timetolive");
}

/* A lock or an election writes one key under "NAME/", with a lease of its own. */
static void declare_session(struct sim_world *world, const char *name)
{
    struct base_buffer prefix = {.allocator = &server_memory};
    server_buffer_add(&prefix, base_bytes_of(name));
    base_put_u8(&prefix, '/');
    check_unobserved_prefix(world->check, world->now_ns, base_buffer_view(&prefix));
    base_buffer_release(&prefix);
}

bool etcd_declare_tool(struct sim_world *world, const struct server_command *command)
{
    const char *tool = command->arguments.items[0];
    struct command_line line;
    if (!command->binary->is_tool && command->binary->help && command->arguments.count > 1) {
        /* The proxy only forwards what other clients ask for. */
        return is_one_of(command->arguments.items[1], "grpc-proxy gateway --version");
    }
    if (!is_among(tool, strcspn(tool, "@"), "etcdctl etcdutl") || !parse(&command->arguments, &line)) {
        return false;
    }
    const char *verb = line.words[0];
    if (strcmp(verb, "put") == 0) {
        check_unobserved_keys(world->check, world->now_ns, base_bytes_of(line.words[1]),
                              (struct base_bytes){0});
    } else if (strcmp(verb, "del") == 0) {
        declare_delete(world, &line);
    } else if (strcmp(verb, "txn") == 0) {
        check_unobserved_prefix(world->check, world->now_ns, (struct base_bytes){0});
    } else if (strcmp(verb, "lease") == 0) {
        return declare_lease(world, &line);
    } else if (strcmp(verb, "elect") == 0 || (strcmp(verb, "lock") == 0 && line.count == 2)) {
        declare_session(world, line.words[1]);
    } else if (strcmp(verb, "member") == 0 && strcmp(line.words[1], "list") != 0) {
        check_unobserved_membership(world->check, world->now_ns);
    } else if (is_one_of(verb, "user role auth") && !is_one_of(line.words[1], "get list status")) {
        check_unobserved_permissions(world->check, world->now_ns);
    } else if (strcmp(verb, "snapshot") == 0) {
        return is_one_of(line.words[1], "save status");
    } else if (strcmp(verb, "watch") == 0) {
        return !line.has_command;
    } else {
        return is_one_of(verb, "get member endpoint alarm version help hashkv compaction defrag move-leader "
                               "downgrade user role auth");
    }
    return true;
}
