/* What a campaign is to run: the scenarios found under its paths, and the seeds of
 * each; and the order of all that as one row of tasks. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CAMPAIGN_PLAN_H
#define SIM_CAMPAIGN_PLAN_H

#include "sim/script/script.h"

/* What is meant of the files. An experiment stands for every point of its grid, but in
 * a list. */
enum campaign_plan_kind {
    CAMPAIGN_SCENARIOS,
    CAMPAIGN_EXPERIMENTS,
    CAMPAIGN_BOTH,
    CAMPAIGN_LIST, /* Both, an experiment as one. */
};

/* What a run of a scenario costs, in events: so that shards are dealt alike. */
struct campaign_cost {
    const char *file;
    const char *name;
    double events;
};

enum { CAMPAIGN_SELECTORS_MAX = 64 };

struct campaign_seed_range {
    uint64_t first, last;
};

struct campaign_plan_options {
    const char *const *paths; /* Files, and folders whose *.lua files are meant. */
    uint32_t path_count;
    const struct script_param *params;
    uint32_t param_count;
    /* A scenario must match one value of each list that has any. A list ends with NULL, unless it is full. */
    const char *filters[CAMPAIGN_SELECTORS_MAX];   /* Parts of names. */
    const char *scenarios[CAMPAIGN_SELECTORS_MAX]; /* Whole names. */
    const char *tags[CAMPAIGN_SELECTORS_MAX];
    const char *claims[CAMPAIGN_SELECTORS_MAX];
    bool has_seeds;       /* Else each scenario's own number, from 1. */
    uint64_t seed_first;
    uint64_t seed_last;
    struct campaign_seed_range more_seeds[CAMPAIGN_SELECTORS_MAX]; /* Shorter ranges, which touch no other. */
    uint32_t more_seed_count;
    const uint64_t *trials; /* How many seeds each unit has, in the plan's order; NULL: nobody says. */
    bool is_endless; /* Seeds go on (from 1 unless said) until somebody stops. */
    enum campaign_plan_kind kind;
    const char *core;         /* NULL: ours; else whose (sim/world/guest/load.h), */
    const char *core_options; /* and what it is told, or NULL. */
    uint32_t shard;           /* From 1. */
    uint32_t shard_count; /* 0: all is ours. */
    const struct campaign_cost *costs; /* Of an earlier campaign; a scenario without one counts as dear. */
    size_t cost_count;                 /* 0: scenarios are dealt as they come. */
    const struct sim_target *target;   /* Borrowed. NULL: the built-in core. */
    /* Loaded from a results file: the options of each scenario, identified by paths[0] and scenarios[0]. */
    const struct campaign_plan_options *by_scenario;
    size_t by_scenario_count;
    const char *checks; /* The argument of --checks, or NULL. It takes effect through `target`. */
    const char *server; /* --server and its companions; each may be NULL. */
    const char *server_binaries[8];
    const char *server_args;
    const char *server_build;
    const char *branch; /* The arguments of replay's --branch and --without, for replay lines. */
    const char *without;
    const char *known[8]; /* --known. It takes effect through `target`. */
    const char *programs[32]; /* --program, --mount and --faults, for applications. */
    const char *mounts[16];
    const char *faults;
    const char *app_image;
    const char *image; /* The argument of --image, or NULL. */
    const char *plant; /* The argument of --plant, or NULL. It takes effect through `target`. */
    const char *compose; /* --compose, --images, --allow-bind and --env, for services. */
    const char *images[16];
    const char *allowed_binds[16];
    const char *variables[128];
    const char *exhaust; /* The argument of --exhaust, or NULL. */
    const char *server_config; /* The argument of --server-config, or NULL. */
    const char *strict;        /* "" with --strict, else NULL. It takes effect through `target`. */
    const char *login;          /* The argument of --login, or NULL. */
    const char *cluster_domain; /* The argument of --cluster-domain, or NULL. */
    const char *native;        /* "" with --native, and otherwise NULL. */
    const char *cluster[16];   /* --cluster. It takes effect through `target`. */
    const char *workspaces[64]; /* --workspace, for applications. */
    const char *base_binaries[8];       /* --base-binary. It takes effect through `target`. */
    const char *first_start; /* NULL, or a file whose first scenario `fuzz` runs as trials of --exhaust. */
    const char *snapshots;   /* NULL, or a file whose scenario, if it has one, `fuzz` runs with a single boot. */
    const char *membership;  /* Likewise. */
    /* NULL, or a file whose scenario is a further unit with seed 1, on a target that repeats a driver's first boot. */
    const char *first_boot;
    const struct sim_target *first_boot_target; /* Borrowed. */
    /* NULL, or a file that shares the campaign with the paths. Parameters may leave either without a scenario. */
    const char *second_fuzzer;
    const char *quorums; /* The argument of --quorums, or NULL. It takes effect through `target`. */
};

/* One scenario and its seeds, both ends included. */
struct campaign_unit {
    const struct script_file *file;
    const struct script_scenario *scenario; /* The file's, or the plan's: a point of a grid. */
    uint64_t seed_first;
    uint64_t seed_last;
    /* Seeds, or whole boots, are dealt to the shards one by one: the one in place i goes to start + i,
     * modulo their number. */
    uint64_t start;
    uint64_t before; /* Tasks of this shard in the units before. */
    bool is_first_boot; /* The unit comes from the options' first_boot. */
    struct campaign_retries *retries; /* The remembered runs, or NULL. The plan owns them. */
};

/* Owns the files and points. Tasks go scenario by scenario, or seed by seed when endless. */
struct campaign_plan {
    struct script_file **files;
    size_t file_count;
    struct script_scenario **points;
    size_t point_count;
    struct campaign_unit *units;
    size_t unit_count;
    uint64_t task_count; /* Of this shard; UINT64_MAX when endless. */
    uint32_t shard;      /* From 0. */
    uint32_t shard_count;
    bool is_by_seed;
    bool is_dealt; /* By what runs cost. */
    /* Both NULL, or the tasks are permuted: task i is the one that would be order[i], and places is the inverse. */
    uint64_t *order;
    uint64_t *places;
    bool takes_turns;  /* See turns.h. */
    bool has_deadline; /* --time ends the campaign. */
    bool is_too_short_for_snapshots; /* A longer campaign would have tested them. */
    char **ignored; /* Sentences on what the command was given but will not run, sorted. */
    size_t ignored_count;
    struct campaign_retried_task *retried; /* This shard's remembered runs, which are its first tasks. */
    size_t retried_count;
    size_t unselected_count; /* The remembered failures of scenarios that the selection leaves out. */
};

/* Read all files. false: `error` says what is wrong; nothing is to be released. */
bool campaign_plan_init(struct campaign_plan *plan, const struct campaign_plan_options *options,
                        char error[SCRIPT_TEXT_MAX]);
/* Call when the units have other seeds. Tasks then go scenario by scenario. */
void campaign_plan_recount(struct campaign_plan *plan, const struct campaign_plan_options *options);
void campaign_plan_release(struct campaign_plan *plan);
/* The unit (its slot) and the seed that a task is. */
void campaign_plan_task(const struct campaign_plan *plan, uint64_t task, size_t *unit, uint64_t *seed);
/* The task that a seed of a unit is; false: it is none of this shard's. */
bool campaign_plan_find(const struct campaign_plan *plan, size_t unit, uint64_t seed, uint64_t *task);

/* Applies --filter and --scenario to the scenarios that `fuzz` adds after it has read the command's files. */
/* As their files name them. A selection is applied before those are read, since reading one may boot a cluster. */
#define CAMPAIGN_SNAPSHOTS_NAME "swarm: snapshots of a server"
#define CAMPAIGN_MEMBERSHIP_NAME "swarm: membership of a server"
#define CAMPAIGN_FIRST_START_NAME "a cluster starts"
#define CAMPAIGN_FIRST_BOOT_NAME "the first boot"
#define CAMPAIGN_EPISODES_NAME "swarm: episodes"
/* Ends the name of a sample of trials, after that of the scenario which it samples. */
#define CAMPAIGN_SAMPLE_SUFFIX ", with a crash at a step"

enum { CAMPAIGN_ADDING_SEEDS_MIN = 10 }; /* A shorter campaign is a first look, or a replay. */

/* Whether those two options select a scenario of this name. */
bool campaign_selects_name(const struct campaign_plan_options *options, const char *name);
/* Likewise for that scenario's sample. The scenario's own name selects its sample too. */
bool campaign_selects_sample_of(const struct campaign_plan_options *options, const char *name);
/* The unit that a scenario would have without those two options. Returns false if another option leaves it out. */
bool campaign_unit_of(const struct script_file *file, const struct script_scenario *scenario,
                      const struct campaign_plan_options *options, struct campaign_unit *unit);

/* As campaign_plan_init, but the plan may have no unit yet. */
bool campaign_plan_open(struct campaign_plan *plan, const struct campaign_plan_options *options,
                        char error[SCRIPT_TEXT_MAX]);
/* Returns false, and says why, if the plan has no unit. */
bool campaign_plan_has_units(const struct campaign_plan *plan, const struct campaign_plan_options *options,
                             char error[SCRIPT_TEXT_MAX]);

#endif
