/* The statements that the prompt has kept, and the scenario that repeats them. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_PROMPT_TRANSCRIPT_H
#define SIM_CMD_PROMPT_TRANSCRIPT_H

#include "sim/campaign/plan.h"

enum { CMD_STATEMENTS_MAX = 2000 };

struct cmd_statement {
    char *typed;
    char *source;    /* As a scenario has it. */
    bool has_failed; /* A checker or an assertion has failed during it. */
};

struct cmd_transcript {
    const struct campaign_plan_options *plan;
    const struct script_file *file;
    const struct script_scenario *scenario;
    bool is_fresh;   /* The file is cmd_fresh_scenario. */
    size_t offset;   /* Where the statements go in the file's text; 0 if it has no such place. */
    bool has_failed; /* The scenario has, before any statement. */
    struct cmd_statement *statements;
    uint32_t count, capacity;
    char *saved_path; /* A file that may be replaced; or NULL. */
};

/* The scenario of a prompt that was given none. */
extern const char cmd_fresh_scenario[];

void cmd_transcript_add(struct cmd_transcript *transcript, const char *typed, const char *source,
                        bool has_failed);
void cmd_transcript_drop_last(struct cmd_transcript *transcript);
bool cmd_transcript_has_failure(const struct cmd_transcript *transcript);
/* Prints what it has done, or returns false after printing why not. */
bool cmd_transcript_save(struct cmd_transcript *transcript, const char *path);
void cmd_transcript_release(struct cmd_transcript *transcript);

#endif
