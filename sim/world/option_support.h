/* What each kind of target does with an option that differs from its default. option_support.def is the table. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_WORLD_OPTION_SUPPORT_H
#define SIM_WORLD_OPTION_SUPPORT_H

#include "sim/world/options.h"
#include "sim/world/target/target.h"

/* The last two are ways to run the three before them, and override their columns. */
enum sim_target_kind {
    SIM_ON_BUILTIN,
    SIM_ON_CORE,
    SIM_ON_ETCD,
    SIM_ON_DRIVER,
    SIM_ON_PROGRAMS,
    SIM_ON_DEPLOYMENT,
    SIM_ON_NATIVE,
    SIM_TARGET_KIND_COUNT
};

enum sim_support {
    SIM_OPTION_TAKES,
    SIM_OPTION_PASSES,  /* The user's code gets the value, and only the runs can show whether that uses it. */
    SIM_OPTION_IF_READ, /* PASSES if the driver's source reads that field of a member; otherwise IGNORES. */
    SIM_OPTION_ALWAYS,  /* The target behaves as if the option were true. */
    SIM_OPTION_IGNORES, /* An experiment is not judged, and any other script gets a warning. */
    SIM_OPTION_UNJUDGED, /* The option is ignored, and no script that sets it is judged. */
    SIM_OPTION_REFUSES,  /* The script does not apply. */
    /* sim_option_support resolves these. */
    SIM_OPTION_NEEDS,   /* TAKES with the row's capability; otherwise REFUSES. */
    SIM_OPTION_IF_ABLE, /* TAKES with the row's capability; otherwise IGNORES. */
    SIM_OPTION_SAME     /* The column of the underlying target applies. */
};

/* The struct that has the option's field. A member may have its own of the first two. */
enum sim_option_group { SIM_IN_CLUSTER, SIM_IN_DISK, SIM_IN_WORLD };
enum sim_option_type { SIM_VALUE_SCALAR, SIM_VALUE_TEXT, SIM_VALUE_DELAY };

struct sim_option {
    const char *name;
    enum sim_support on[SIM_TARGET_KIND_COUNT];
    enum sim_capability capability; /* SIM_CAPABILITY_COUNT for none. */
    enum sim_option_group group;
    enum sim_option_type type;
    size_t offset, size;
};

enum { SIM_OPTION_COUNT_MAX = 96 };

/* Ends with a row whose name is NULL. */
extern const struct sim_option sim_option_table[];

enum sim_support sim_option_support(const struct sim_option *option, const struct sim_target *target);

/* Returns 0 if the option has the target's default everywhere, and otherwise a hash of its values. */
uint64_t sim_option_setting(const struct sim_option *option, const struct sim_options *options,
                            const struct sim_target *target);
/* The same for one member's options; 0 for an option of another group. */
uint64_t sim_option_member_setting(const struct sim_option *option, const struct sim_cluster_options *cluster,
                                   const struct sim_target *target);

#endif
