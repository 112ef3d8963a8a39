/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/world/guest/process/lockstep.h"

#include "sim/base/affinity.h"
#include "sim/world/guest/load.h"
#include "sim/world/guest/process/event.h"
#include "sim/world/guest/process/file_watch.h"
#include "sim/world/guest/process/journal.h"
#include "sim/world/guest/process/last_lines.h"
#include "sim/world/guest/process/process.h"
#include "sim/world/guest/state.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { NODES = 65, IDLE_MAX = 64 };

struct node;

/* A `done` value, returned to the process once. */
struct token {
    struct fl_done done;
    struct node *node;
    struct token *next, **link;
    size_t size;
    char text[];
};

struct node {
    const struct fl_host *host;
    struct guest_process *process;
    struct token *tokens;
    struct fl_state state;
    struct fl_configuration configuration;
    uint64_t id;
    uint64_t step;
    bool is_broken;
    struct base_buffer line; /* The event being sent. */
    struct base_buffer held; /* Decoded base64 data of the reply. */
};

static struct fl_core table;
static const char *command;
static bool may_start_again, reports_state;
static char name[100];
static struct node nodes[NODES];
static struct guest_process *idle[IDLE_MAX];
static uint32_t idle_count;

static void *resize(void *context, void *block, size_t size_old, size_t size_new)
{
    (void)context;
    (void)size_old;
    if (size_new == 0) {
        free(block);
        return NULL;
    }
    void *moved = realloc(block, size_new);
    if (!moved) {
        abort();
    }
    return moved;
}

static const struct base_allocator memory = {.resize = resize};

/* --- errors --- */

static void breach(struct node *node, struct base_bytes answer, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

static void breach(struct node *node, struct base_bytes answer, const char *format, ...)
{
    char what[200];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(what, sizeof what, format, arguments);
    va_end(arguments);
    node->is_broken = true;
    guest_breach(node->host->context, "m%" PRIu64 ", step %" PRIu64 ": %s, in the line %.*s%s", node->id,
                 node->step, what, (int)(answer.size < 120 ? answer.size : 120), (const char *)answer.data,
                 answer.size < 120 ? "" : "…");
}

/* A crash is a failure of the core, not a contract violation. */
static void died(struct node *node)
{
    char words[420];
    char text[500];
    struct guest_last_lines last;
    node->is_broken = true;
    guest_process_last_lines(node->process, &last, words, sizeof words);
    for (uint32_t slot = 0; slot < last.count; slot++) {
        node->host->log(node->host->context, last.lines[slot]);
    }
    (void)snprintf(text, sizeof text, "the process died: %s", words);
    node->host->stop(node->host->context, text);
}

/* --- completion tokens --- */

static void step(struct node *node);

static void token_free(struct token *token)
{
    *token->link = token->next;
    if (token->next) {
        token->next->link = token->link;
    }
    free(token);
}

static void on_done(struct fl_done *done, enum fl_status status)
{
    struct token *token = (struct token *)done;
    struct node *node = token->node;
    guest_event_begin(&node->line, "done", node->host->now(node->host->context));
    guest_event_raw(&node->line, "done", (struct fl_bytes){.data = token->text, .size = token->size});
    guest_event_text(&node->line, "status", guest_status_word(status));
    token_free(token);
    step(node);
}

static struct fl_done *token_new(struct node *node, const struct guest_json *value)
{
    if (value->type == GUEST_JSON_NONE) {
        return NULL;
    }
    struct token *token = malloc(sizeof *token + value->size);
    if (!token) {
        abort();
    }
    *token = (struct token){.done = {.call = on_done},
                            .node = node,
                            .next = node->tokens,
                            .link = &node->tokens,
                            .size = value->size};
    memcpy(token->text, value->text, value->size);
    if (token->next) {
        token->next->link = &token->next;
    }
    node->tokens = token;
    return &token->done;
}

/* --- effects --- */

static void take(struct node *node, const struct guest_effect_line *line, struct base_buffer *next)
{
    struct fl_bytes state = node->host->take(node->host->context);
    guest_event_begin(next, "done", node->host->now(node->host->context));
    guest_event_raw(next, "done", (struct fl_bytes){.data = line->done.text, .size = line->done.size});
    guest_event_text(next, "status", "ok");
    guest_event_bytes(next, "state", state);
}

static void record_effect(struct node *node, const struct guest_effect_line *line, struct base_buffer *next)
{
    const struct fl_host *host = node->host;
    void *context = host->context;
    struct fl_done *done = line->kind == GUEST_LINE_TAKE ? NULL : token_new(node, &line->done);
    switch (line->kind) {
    case GUEST_LINE_SEND:
        host->send(context, line->to, line->message, line->label, line->term, line->index, done);
        break;
    case GUEST_LINE_AFTER:
        host->after(context, line->delay_ns, done);
        break;
    case GUEST_LINE_SET_VOTE:
        host->set_vote(context, line->term, line->vote, line->commit, done);
        break;
    case GUEST_LINE_APPEND:
        host->append(context, line->entries, line->entry_count, done);
        break;
    case GUEST_LINE_TRUNCATE:
        host->truncate(context, line->from, done);
        break;
    case GUEST_LINE_SAVE:
        host->save(context, &line->snapshot, line->first_kept, done);
        break;
    case GUEST_LINE_APPLY:
        host->apply(context, &line->entries[0]);
        break;
    case GUEST_LINE_TAKE:
        take(node, line, next);
        break;
    case GUEST_LINE_RESTORE:
        host->restore(context, &line->snapshot);
        break;
    case GUEST_LINE_ANSWER:
        host->answer(context, line->request, line->status);
        break;
    case GUEST_LINE_LOG:
        host->log(context, line->text);
        break;
    case GUEST_LINE_STOP:
        host->stop(context, line->text);
        break;
    }
}

static void handle_reply(struct node *node, struct base_bytes answer, struct base_buffer *next)
{
    struct guest_answer parts;
    char why[200];
    if (!guest_answer_read(answer, &parts, why, sizeof why)) {
        breach(node, answer, "%s", why);
        return;
    }
    struct guest_json_walk walk = guest_json_begin(&parts.effects);
    struct guest_json key;
    struct guest_json value;
    while (!node->is_broken && guest_json_next(&walk, &key, &value)) {
        struct guest_effect_line line;
        base_buffer_reset(&node->held);
        if (!guest_effect_read(&value, &node->held, &line, why, sizeof why)) {
            breach(node, answer, "%s", why);
        } else if (line.kind == GUEST_LINE_TAKE && next->size > 0) {
            breach(node, answer, "a second `take`");
        } else {
            record_effect(node, &line, next);
        }
        guest_effect_free(&line);
    }
    if (parts.has_configuration && !table.configuration) {
        breach(node, answer, "a configuration, but `offers` does not list \"configuration\"");
    } else if (parts.has_configuration) {
        node->configuration = parts.configuration;
    }
    if (parts.has_state) {
        node->state = parts.state;
    }
}

/* Sends the event in `node->line` and handles the reply. Repeats to deliver the result of a `take`. */
static void step(struct node *node)
{
    while (!node->is_broken && node->line.size > 0) {
        struct base_buffer next;
        struct base_bytes answer;
        base_buffer_init(&next, &memory);
        guest_event_end(&node->line);
        node->step++;
        enum guest_process_answer status =
            guest_process_ask(node->process, base_buffer_view(&node->line), &answer);
        guest_journal_add(node->id, node->step, base_buffer_view(&node->line), answer);
        switch (status) {
        case GUEST_ANSWERED:
            handle_reply(node, answer, &next);
            break;
        case GUEST_ANSWERED_TWICE:
            breach(node, answer, "more than one output line for one event");
            break;
        case GUEST_SILENT:
            breach(node, (struct base_bytes){node->line.data, node->line.size - 1},
                   "no complete reply within 10 s and 256 MiB to the event");
            break;
        case GUEST_DIED:
            died(node);
            break;
        }
        base_buffer_release(&node->line);
        node->line = next;
    }
    base_buffer_reset(&node->line);
}

/* --- struct fl_core --- */

/* A forked worker must not use its parent's child processes. */
static void reset_after_fork(void)
{
    static pid_t owner;
    if (owner != getpid()) {
        owner = getpid();
        idle_count = 0;
        memset(nodes, 0, sizeof nodes);
    }
}

/* Sets the CPU affinity once per worker. */
static void pin_worker(void)
{
    static pid_t settled;
    if (settled != getpid()) {
        settled = getpid();
        sim_place_settle();
    }
}

static void *lockstep_start(const struct fl_host *host, const struct fl_start *start)
{
    uint32_t machine = guest_machine_of(start->id);
    guest_lockstep_end(machine);
    pin_worker();
    struct node *node = &nodes[machine];
    *node = (struct node){.host = host, .id = machine, .state = {.role = FL_FOLLOWER}};
    node->state.term = node->state.vote = node->state.leader = UINT64_MAX;
    node->state.last = node->state.stored = node->state.commit = node->state.applied = UINT64_MAX;
    base_buffer_init(&node->line, &memory);
    base_buffer_init(&node->held, &memory);
    node->process = idle_count > 0 ? idle[--idle_count] : guest_process_new(command);
    if (!node->process) {
        return NULL;
    }
    guest_event_start(&node->line, host->now(host->context), host->random(host->context) >> 11, start);
    step(node);
    return node;
}

static void lockstep_receive(void *context, uint64_t from, struct fl_bytes message)
{
    struct node *node = context;
    guest_event_begin(&node->line, "receive", node->host->now(node->host->context));
    guest_event_number(&node->line, "from", from);
    guest_event_raw(&node->line, "message", message);
    step(node);
}

static void lockstep_propose(void *context, uint64_t request, struct fl_bytes bytes)
{
    struct node *node = context;
    guest_event_begin(&node->line, "propose", node->host->now(node->host->context));
    guest_event_number(&node->line, "request", request);
    guest_event_bytes(&node->line, "command", bytes);
    step(node);
}

static void lockstep_read(void *context, uint64_t request)
{
    struct node *node = context;
    guest_event_begin(&node->line, "read", node->host->now(node->host->context));
    guest_event_number(&node->line, "request", request);
    step(node);
}

static void lockstep_change(void *context, uint64_t request, uint64_t id, enum fl_role role)
{
    struct node *node = context;
    guest_event_begin(&node->line, "change", node->host->now(node->host->context));
    guest_event_number(&node->line, "request", request);
    guest_event_number(&node->line, "id", id);
    guest_event_text(&node->line, "role", guest_role_word(role));
    step(node);
}

static void lockstep_transfer(void *context, uint64_t request, uint64_t to)
{
    struct node *node = context;
    guest_event_begin(&node->line, "transfer", node->host->now(node->host->context));
    guest_event_number(&node->line, "request", request);
    guest_event_number(&node->line, "to", to);
    step(node);
}

static void lockstep_leave(void *context)
{
    struct node *node = context;
    guest_event_begin(&node->line, "leave", node->host->now(node->host->context));
    step(node);
}

static void lockstep_state(const void *context, struct fl_state *state)
{
    const struct node *node = context;
    *state = node->state;
}

static void lockstep_configuration(const void *context, struct fl_configuration *configuration)
{
    const struct node *node = context;
    *configuration = node->configuration;
}

/* Starts a throwaway incarnation to learn the core's name and capabilities. */
static bool probe_capabilities(char *why, uint32_t why_size)
{
    sim_place_look();
    struct guest_process *process = guest_process_new(command);
    struct base_buffer line;
    struct base_bytes answer = {0};
    struct guest_answer parts;
    const uint64_t peers[] = {1, 2, 3};
    const struct fl_start start = {.id = 1,
                                   .is_new = true,
                                   .peers = peers,
                                   .peer_count = 3,
                                   .tick_ns = 100000000,
                                   .heartbeat_ns = 100000000,
                                   .election_ns = 1000000000,
                                   .snapshot_entries = 10000,
                                   .kept_entries = 5000,
                                   .max_inflight = 512,
                                   .max_message = 1 << 20,
                                   .check_quorum = true,
                                   .options = table.name};
    base_buffer_init(&line, &memory);
    guest_event_start(&line, 1000000000, 1, &start);
    guest_event_end(&line);
    enum guest_process_answer status =
        process ? guest_process_ask(process, base_buffer_view(&line), &answer) : GUEST_DIED;
    bool is_good = false;
    if (!process) {
        (void)snprintf(why, why_size, "exec:%s: cannot be started", command);
    } else if (status == GUEST_DIED) {
        char words[420];
        guest_process_last_words(process, words, sizeof words);
        (void)snprintf(why, why_size, "exec:%s: exited before its first reply: %s", command, words);
    } else if (status != GUEST_ANSWERED) {
        (void)snprintf(why, why_size, "exec:%s: %s, expected one output line per event", command,
                       status == GUEST_SILENT ? "found no answer within 10 s" : "found a second line");
    } else {
        char what[200];
        is_good = guest_answer_read(answer, &parts, what, sizeof what);
        if (!is_good) {
            (void)snprintf(why, why_size, "exec:%s: the adapter breaks the contract: %s, in the line %.*s",
                           command, what, (int)(answer.size < 200 ? answer.size : 200),
                           (const char *)answer.data);
        }
    }
    if (is_good) {
        guest_json_print(&parts.name, name, sizeof name);
        reports_state = parts.has_state;
        may_start_again = parts.may_start_again;
        table.flags = (parts.is_unordered ? FL_UNORDERED : 0U) | (parts.is_not_raft ? FL_NOT_RAFT : 0U) |
                      (parts.has_stable_leader ? FL_STABLE_LEADER : 0U);
        table.configuration = parts.offers_configuration ? lockstep_configuration : NULL;
        table.read = parts.offers_read ? lockstep_read : NULL;
        table.change = parts.offers_change ? lockstep_change : NULL;
        table.transfer = parts.offers_transfer ? lockstep_transfer : NULL;
        table.leave = parts.offers_leave ? lockstep_leave : NULL;
    }
    if (process) {
        guest_process_free(process);
    }
    base_buffer_release(&line);
    return is_good;
}

const struct fl_core *guest_lockstep_open(const char *given, const char *options, char *why,
                                          uint32_t why_size)
{
    command = given;
    table = (struct fl_core){
        .version = FL_CORE_VERSION,
        .name = options, /* Carries the options until the name is known. */
        .start = lockstep_start,
        .receive = lockstep_receive,
        .propose = lockstep_propose,
        .state = lockstep_state,
    };
    bool is_good = probe_capabilities(why, why_size);
    if (!is_good && guest_watch_is_wanted()) {
        guest_watch_give_up();
        is_good = probe_capabilities(why, why_size);
    }
    if (is_good && !guest_process_has_fixed_addresses()) {
        (void)fputs("faultline: warning: addresses are random on this host, which refuses "
                    "personality(ADDR_NO_RANDOMIZE); a core that depends on them will not replay\n",
                    stderr);
    }
    table.name = name[0] ? name : command;
    return is_good ? &table : NULL;
}

bool guest_lockstep_reports_state(void)
{
    return reports_state;
}

void guest_lockstep_end(uint64_t id)
{
    reset_after_fork();
    struct node *node = &nodes[id];
    for (struct token *token = node->tokens; token;) {
        struct token *next = token->next;
        free(token);
        token = next;
    }
    if (node->process && may_start_again && !node->is_broken && idle_count < IDLE_MAX) {
        idle[idle_count++] = node->process;
    } else if (node->process) {
        guest_process_free(node->process);
    }
    if (node->host) {
        base_buffer_release(&node->line);
        base_buffer_release(&node->held);
    }
    *node = (struct node){0};
}

void guest_lockstep_close(void)
{
    for (uint32_t id = 0; id < NODES; id++) {
        guest_lockstep_end(id);
    }
    while (idle_count > 0) {
        guest_process_free(idle[--idle_count]);
    }
}
