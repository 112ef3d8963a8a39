/* The command line of one command: what it takes, and what was given. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_ARGUMENTS_H
#define SIM_CAMPAIGN_ARGUMENTS_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

/* One option. Its value goes to `set`, which answers false for one it cannot read;
 * an option without `takes` is told NULL. */
struct campaign_argument {
    const char *name;  /* "--seeds", "-v" */
    const char *takes; /* What stands for the value in the help: "N"; NULL: no value. */
    const char *help;
    bool (*set)(void *target, const char *value);
    /* What a complaint expects: "a number from 1 to 1024"; NULL: what `takes` says. */
    const char *expected;
};

/* How wide the column of options is in the help, unless one is longer. */
enum { CAMPAIGN_ARGUMENT_WIDTH = 22 };

struct campaign_arguments {
    const char *command; /* "run" */
    const char *usage;   /* "PATH… [options]" */
    const struct campaign_argument *known;
    uint32_t known_count;
    void *target;       /* For `set`. */
    const char **words; /* What is not an option: room for `argc`. */
    uint32_t word_count;
    bool wants_help; /* --help or -h was given. */
    bool wants_summary; /* It was -h. */
    /* If set, these get each option and each other word in their order, in place of `set` and `words`; the word NULL is
     * "--". Reading then goes on after the first complaint, without a further one. */
    bool (*take_option)(void *target, uint32_t slot, const char *value);
    void (*take_operand)(void *target, const char *word);
};

/* Read `count` words. false: the complaint was written to `complaints`. */
bool campaign_arguments_read(struct campaign_arguments *arguments, int count, char *const *given,
                             FILE *complaints);

#endif
