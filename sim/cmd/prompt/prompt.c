/* The run calls the prompt for each statement, so a statement costs only its own work. To take one back, the prompt
 * abandons the run, starts the seed again, and repeats the kept statements without printing. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/prompt/prompt.h"

#include "sim/base/affixes.h"
#include "sim/base/budget.h"
#include "sim/base/console.h"
#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/campaign/failure_text.h"
#include "sim/campaign/text.h"
#include "sim/campaign/timeline/assembly.h"
#include "sim/campaign/timeline/ring.h"
#include "sim/campaign/timeline/script/items.h"
#include "sim/campaign/timeline/script/print.h"
#include "sim/campaign/workers/watchdog.h"
#include "sim/cmd/cmd.h"
#include "sim/cmd/prompt/input.h"
#include "sim/cmd/prompt/transcript.h"
#include "sim/script/prompt/prompt.h"
#include "sim/script/run/account.h"

#include <assert.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

enum { INDENT = 2, ROWS_MAX = 200 };

enum ending {
    ENDING_NONE, /* The run has ended by itself. */
    ENDING_RESTART,
    ENDING_FINISH, /* With the final checks. */
    ENDING_QUIT    /* Without them, since the run has failed. */
};

struct prompt {
    struct cmd_input input;
    struct cmd_transcript transcript;
    bool has_greeted;
    bool has_unsaved; /* A `save` has failed. */
    bool has_mistake; /* A statement had an error, or was refused. */
    bool has_error;   /* The scenario itself has one. */

    /* The state of the current run. */
    const struct script_run *run; /* NULL outside it. */
    struct campaign_story story;
    struct campaign_story_place shown; /* Up to here, effects have been printed or skipped. */
    uint32_t repeated_count;           /* The kept statements that this run has executed. */
    char *pending;                     /* The new statement that is running, or NULL. */
    bool is_pending_sent;
    enum ending ending;
};

static volatile sig_atomic_t is_running_statement;

/* The editor hears of the signal by EINTR. */
static void on_interrupt(int number)
{
    (void)number;
    if (is_running_statement) {
        is_running_statement = false;
        script_interrupt("interrupted");
    }
}

/* --- output --- */

/* Values and errors are Lua's own text, which may hold a secret of the environment. */
static void print_masked(const char *text)
{
    struct base_bytes bytes = base_bytes_of(text);
    char *masked = sim_environment_hide(&bytes, SIM_HIDE_LONG);
    sim_console_print(stdout, INDENT, "%s", masked ? masked : text);
    free(masked);
}

static void pass_effects(struct prompt *prompt, const struct script_turn *turn, bool prints)
{
    struct script_account *account = script_account_of_run(turn->run);
    prompt->story.account = account;
    if (prints) {
        size_t count = 0;
        struct campaign_event *rows =
            campaign_story_take_effects(&prompt->story, prompt->shown, ROWS_MAX, &count);
        if (!rows && account->statement_count > 0) {
            puts("(too many effects to show)");
        } else if (turn->kind == SCRIPT_TURN_FIRST && count > 0) {
            campaign_view_print(rows, count, stdout);
        } else {
            campaign_view_print_effects(rows, count, turn->line, stdout);
        }
        campaign_events_free(rows, count);
    }

    prompt->shown = campaign_items_end(&prompt->story, turn->time_ns);
    campaign_story_forget_rows(&prompt->story);
    prompt->story.account = NULL;
    free(account);
}

static void greet(struct prompt *prompt, const struct script_turn *turn)
{
    prompt->transcript.offset = turn->offset;
    prompt->transcript.has_failed = turn->failure || turn->error;
    prompt->has_error = turn->error != NULL;
    pass_effects(prompt, turn, !prompt->has_greeted);
    if (prompt->has_greeted) {
        return;
    }

    prompt->has_greeted = true;
    if (turn->error) {
        printf("script error: ");
        print_masked(turn->error);
    }
    if (turn->failure) {
        print_masked(turn->failure);
        puts("The prompt continues where the run failed. No checker is on any more.");
    }
    puts("Type Lua, undo, save FILE, help or quit.");
}

static void print_help(void)
{
    puts("  c:isolate(c[1])   a statement runs, and prints its effects\n"
         "  c:leader()        an expression prints its value\n"
         "  sleep(5*s)        time passes only while a statement waits\n"
         "  undo              takes the last statement back\n"
         "  save FILE.lua     writes a scenario that repeats this run\n"
         "  quit, or Ctrl-D   heals all faults, runs the final checks, and ends\n"
         "  help WORD         explains a function or a topic, as `faultline help WORD` does\n"
         "Tab completes a name, and Ctrl-C takes back a statement that is still running.");
}

/* --- commands --- */

/* Returns NULL unless the text is that command. Lua's `save = 1` and `save("x")` are none. */
static const char *argument_of(const char *text, const char *command)
{
    const char *rest = sim_after_prefix(text, command);
    if (!rest || (rest[0] != '\0' && rest[0] != ' ')) {
        return NULL;
    }
    rest += strspn(rest, " ");
    return rest[0] == '=' || rest[0] == '(' ? NULL : rest;
}

static bool is_quit(const char *text)
{
    return strcmp(text, "quit") == 0 || strcmp(text, "exit") == 0;
}

static bool is_command(const char *text)
{
    return strcmp(text, "undo") == 0 || argument_of(text, "help") || is_quit(text) ||
           argument_of(text, "save");
}

static void save(struct prompt *prompt, const char *argument)
{
    char *path = sim_copy_text(argument);
    size_t length = strlen(path);
    bool is_quoted = length >= 2 && strchr("\"'", path[0]) && path[length - 1] == path[0];
    if (is_quoted) {
        path[length - 1] = '\0';
    }
    prompt->has_unsaved = !cmd_transcript_save(&prompt->transcript, path + is_quoted);
    free(path);
}

static void help(const char *argument)
{
    enum { WORDS_MAX = 8 };
    if (argument[0] == '\0') {
        print_help();
        return;
    }

    const char *words[WORDS_MAX + 1] = {NULL};
    struct cmd_line line = {.words = words};
    char *text = sim_copy_text(argument);
    char *rest = NULL;
    for (char *word = strtok_r(text, " \"'", &rest); word && line.word_count < WORDS_MAX;
         word = strtok_r(NULL, " \"'", &rest)) {
        words[line.word_count++] = word;
    }
    (void)cmd_help(&line);
    free(text);
}

static bool undo(struct prompt *prompt)
{
    struct cmd_transcript *transcript = &prompt->transcript;
    if (transcript->count == 0) {
        puts("undo: there is no statement to take back");
        return false;
    }

    printf("taken back: %s\n", transcript->statements[transcript->count - 1].typed);
    cmd_transcript_drop_last(transcript);
    return true;
}

static const char *refusal_of(const struct prompt *prompt, const char *statement)
{
    if (!prompt->run) {
        return "the run cannot go on after that failure; undo, save or quit";
    }
    if (strlen(statement) > CMD_STATEMENT_BYTES_MAX) {
        return "the statement exceeds the limit of 64 KiB";
    }
    if (prompt->transcript.count == CMD_STATEMENTS_MAX) {
        return "the prompt has reached its limit of 2,000 statements";
    }
    return NULL;
}

/* Carries out commands until there is a statement, which becomes `pending`; or until the run has to end. */
static void read_statement(struct prompt *prompt, uint64_t time_ns)
{
    assert(!prompt->pending);
    while (!prompt->pending && prompt->ending == ENDING_NONE) {
        char *text = cmd_input_read(&prompt->input, time_ns, is_command);
        if (!text || is_quit(text)) {
            prompt->ending = cmd_transcript_has_failure(&prompt->transcript) ? ENDING_QUIT : ENDING_FINISH;
        } else if (strcmp(text, "undo") == 0) {
            prompt->ending = undo(prompt) ? ENDING_RESTART : ENDING_NONE;
        } else if (argument_of(text, "help")) {
            help(argument_of(text, "help"));
        } else if (is_command(text)) {
            save(prompt, argument_of(text, "save"));
        } else if (refusal_of(prompt, text)) {
            puts(refusal_of(prompt, text));
            prompt->has_mistake |= prompt->run != NULL;
        } else {
            prompt->pending = sim_copy_text(text + (text[0] == '=')); /* As in Lua's own prompt. */
        }
        free(text);
    }
}

static void complete(void *context, const char *before, bool has_begun_name,
                     void (*add)(void *list, const char *name), void *list)
{
    static const char *const commands[] = {"help", "quit", "save", "undo", "local", "function", NULL};
    const struct prompt *prompt = context;
    before += strspn(before, " ");
    for (const char *const *command = commands; *command && has_begun_name && before[0] == '\0'; command++) {
        add(list, *command);
    }
    if (prompt->run && !argument_of(before, "save")) {
        script_prompt_complete(prompt->run, before, has_begun_name, add, list);
    }
}

/* --- turns --- */

static void drop_pending(struct prompt *prompt)
{
    free(prompt->pending);
    prompt->pending = NULL;
    prompt->is_pending_sent = false;
}

static void report(struct prompt *prompt, const struct script_turn *turn)
{
    pass_effects(prompt, turn, turn->kind == SCRIPT_TURN_DONE);
    if (turn->kind == SCRIPT_TURN_SPOILT) {
        prompt->ending = ENDING_RESTART;
    }
    if (turn->error) {
        printf("error: ");
        print_masked(turn->error);
        prompt->has_mistake = true;
    }
    if (turn->values) {
        print_masked(turn->values);
    }

    if (turn->failure) {
        bool is_first = !cmd_transcript_has_failure(&prompt->transcript);
        print_masked(turn->failure);
        puts(is_first ? "violated: `undo` takes the statement back, and `save` keeps it as a failing test"
                      : "violated");
    }
    if (turn->source) {
        cmd_transcript_add(&prompt->transcript, prompt->pending, turn->source, turn->failure != NULL);
        prompt->repeated_count++;
    }
    drop_pending(prompt);
}

/* A repeated statement does the same again, unless the user interrupts it. */
static void check_repetition(struct prompt *prompt, const struct script_turn *turn)
{
    pass_effects(prompt, turn, false);
    if (turn->kind == SCRIPT_TURN_DONE) {
        return;
    }

    printf("error: while repeating the run: ");
    print_masked(turn->error);
    while (prompt->transcript.count >= prompt->repeated_count) {
        (void)undo(prompt);
    }
    prompt->ending = ENDING_RESTART;
}

static enum script_prompt_action next(void *context, const struct script_turn *turn, const char **statement)
{
    struct prompt *prompt = context;
    is_running_statement = false;
    campaign_watch_end();
    prompt->run = turn->run;

    if (turn->kind == SCRIPT_TURN_FIRST) {
        prompt->repeated_count = 0;
        prompt->is_pending_sent = false;
        greet(prompt, turn);
    } else if (prompt->is_pending_sent) {
        report(prompt, turn);
    } else {
        check_repetition(prompt, turn);
    }

    bool repeats = prompt->repeated_count < prompt->transcript.count;
    if (!repeats && !prompt->pending) {
        read_statement(prompt, turn->time_ns);
    }
    prompt->run = NULL;
    if (prompt->ending == ENDING_RESTART || prompt->ending == ENDING_QUIT) {
        return SCRIPT_PROMPT_ABANDON;
    }

    sim_budget_begin();
    campaign_watch_begin();
    is_running_statement = prompt->ending == ENDING_FINISH || !repeats;
    if (prompt->ending == ENDING_FINISH) {
        return SCRIPT_PROMPT_FINISH;
    }
    prompt->is_pending_sent = !repeats;
    *statement = repeats ? prompt->transcript.statements[prompt->repeated_count++].typed : prompt->pending;
    return SCRIPT_PROMPT_RUN;
}

/* --- runs --- */

static void print_outcome(const struct script_outcome *outcome)
{
    if (outcome->verdict == SCRIPT_VIOLATED) {
        sim_console_print(stdout, INDENT, "%s: %s", check_info(outcome->violation.judge)->name,
                          outcome->violation.sentence);
    } else {
        sim_console_print(stdout, INDENT, "%s: %s", outcome->verdict == SCRIPT_WRONG ? "error" : "not judged",
                          outcome->error);
    }
}

static int status_of(const struct script_outcome *outcome)
{
    if (outcome->verdict == SCRIPT_VIOLATED) {
        return CMD_VIOLATED;
    }
    return outcome->verdict == SCRIPT_WRONG ? CMD_WRONG : CMD_UNJUDGED;
}

static int conclude(const struct prompt *prompt, const struct script_outcome *outcome)
{
    if (outcome->verdict == SCRIPT_VIOLATED) {
        puts("in the final checks, or in a task that was still running:");
    }
    if (outcome->verdict != SCRIPT_HELD) {
        print_outcome(outcome);
        return status_of(outcome);
    }

    char time[32];
    campaign_text_time(outcome->time_ns, time);
    printf("held: %s of simulated time, %" PRIu64 " events, digest %s\n", time, prompt->story.event_count,
           outcome->digest);
    return CMD_HELD;
}

/* The system under test has ended the run, as by failing an assertion of its own. */
static void handle_end(struct prompt *prompt, const struct script_outcome *outcome)
{
    print_outcome(outcome);
    if (outcome->verdict == SCRIPT_VIOLATED && prompt->is_pending_sent) {
        cmd_transcript_add(&prompt->transcript, prompt->pending, prompt->pending, true);
    }
    bool is_mistake = outcome->verdict != SCRIPT_VIOLATED && prompt->is_pending_sent;
    drop_pending(prompt);

    if (is_mistake) {
        prompt->has_mistake |= outcome->verdict == SCRIPT_WRONG;
        prompt->ending = ENDING_RESTART;
    } else {
        read_statement(prompt, outcome->time_ns);
    }
}

/* Returns -1 if the run has to start again. */
static int run_once(struct prompt *prompt, struct script_run_options options, struct script_worlds **worlds)
{
    struct script_outcome outcome = {0};
    prompt->ending = ENDING_NONE;
    prompt->shown = (struct campaign_story_place){0};
    campaign_story_init_held(&prompt->story);
    options.sink = &prompt->story.sink;

    campaign_watch_begin();
    script_run(prompt->transcript.file, prompt->transcript.scenario->number, &options, worlds, &outcome);
    campaign_watch_end();
    is_running_statement = false;

    int status = -1;
    bool has_ended_itself = prompt->ending == ENDING_NONE;
    if (has_ended_itself && prompt->has_greeted) {
        handle_end(prompt, &outcome);
    } else if (has_ended_itself) {
        print_outcome(&outcome);
        puts("The run has ended where no prompt can continue it.");
    }

    if (prompt->ending == ENDING_QUIT) {
        status = prompt->has_error ? CMD_WRONG : CMD_VIOLATED;
    } else if (has_ended_itself && prompt->ending != ENDING_RESTART) {
        status = status_of(&outcome);
    } else if (prompt->ending == ENDING_FINISH) {
        status = conclude(prompt, &outcome);
    }
    campaign_story_release(&prompt->story);
    script_outcome_release(&outcome);
    return status;
}

static int run_all(const struct cmd_plan *plan, struct prompt *prompt, struct script_run_options options)
{
    const struct script_prompt hook = {.context = prompt, .next = next};
    options.prompt = &hook;
    options.seed = plan->options.seed_first;
    options.point = prompt->transcript.scenario->point;
    options.params = plan->options.params;
    options.param_count = plan->options.param_count;
    options.steps = &campaign_worker_steps;

    uint64_t seed_ns = plan->seed_ns > 0 ? plan->seed_ns : campaign_seed_ns(plan->options.target);
    campaign_watch_init(&(struct campaign_watch){
        .run_ns = seed_ns, .interrupt = script_interrupt, .may_wait = true, .status = CMD_UNJUDGED});
    cmd_input_init(&prompt->input, (struct cmd_completer){complete, prompt});
    if (prompt->input.is_terminal) {
        (void)sigaction(SIGINT, &(struct sigaction){.sa_handler = on_interrupt}, NULL);
    }
    script_prompt_prepare(prompt->transcript.file);

    struct script_worlds *worlds = NULL;
    int status = -1;
    while (status < 0) {
        status = run_once(prompt, options, &worlds);
    }

    script_worlds_free(worlds);
    cmd_input_release(&prompt->input);

    /* Nobody has read the errors of a pipe. A violation stands all the same, since the saved file has it too. */
    bool has_failed = prompt->has_unsaved || (prompt->has_mistake && status != CMD_VIOLATED);
    if (has_failed && !prompt->input.is_terminal) {
        return CMD_WRONG;
    }
    return status;
}

int cmd_prompt(const struct cmd_plan *plan, const struct campaign_unit *unit,
               struct script_run_options options)
{
    struct prompt *prompt = sim_allocate(sizeof *prompt);
    struct script_file *fresh = NULL;
    prompt->transcript = (struct cmd_transcript){.plan = &plan->options, .is_fresh = !unit};
    if (unit) {
        prompt->transcript.file = unit->file;
        prompt->transcript.scenario = unit->scenario;
    } else {
        char error[SCRIPT_TEXT_MAX];
        fresh =
            script_open_text_for(plan->options.target, "typed.lua", base_bytes_of(cmd_fresh_scenario), error);
        if (!fresh) {
            fprintf(stderr, "faultline replay: %s\n", error);
            free(prompt);
            return CMD_WRONG;
        }
        prompt->transcript.file = fresh;
        prompt->transcript.scenario = script_get(fresh, 0);
    }

    int status = run_all(plan, prompt, options);
    cmd_transcript_release(&prompt->transcript);
    if (fresh) {
        script_close(fresh);
    }
    free(prompt);
    return status;
}
