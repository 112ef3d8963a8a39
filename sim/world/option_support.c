/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/option_support.h"

#include "core/base/hash.h"
#include "sim/world/inside.h"
#include "sim/world/target/hooks.h"

#include <assert.h>

/* clang-format off */
#define FIELD(group, type, field) group, \
    _Generic(((struct type *)0)->field, char *: SIM_VALUE_TEXT, struct sim_dist: SIM_VALUE_DELAY, default: SIM_VALUE_SCALAR), \
    offsetof(struct type, field), sizeof((struct type *)0)->field
#define CLUSTER(field) FIELD(SIM_IN_CLUSTER, sim_cluster_options, field)
#define DISK(field) FIELD(SIM_IN_DISK, sim_disk_options, field)
#define WORLD(field) FIELD(SIM_IN_WORLD, sim_options, field)
#define SIM_CAN_NONE SIM_CAPABILITY_COUNT

const struct sim_option sim_option_table[] = {
#define SUPPORT(name, builtin, core, etcd, driver, programs, deployment, native, capability, field) \
    {name, {SIM_OPTION_##builtin, SIM_OPTION_##core, SIM_OPTION_##etcd, SIM_OPTION_##driver, SIM_OPTION_##programs, \
            SIM_OPTION_##deployment, SIM_OPTION_##native}, SIM_CAN_##capability, field},
#include "sim/world/option_support.def"
    {0}
};
/* clang-format on */

static_assert(sizeof sim_option_table / sizeof sim_option_table[0] <= SIM_OPTION_COUNT_MAX,
              "raise the limit");

static enum sim_target_kind kind_of(const struct sim_target *target)
{
    if (!sim_target_can(target, SIM_CAN_PROCESSES)) {
        return sim_target_can(target, SIM_CAN_MODEL) ? SIM_ON_BUILTIN : SIM_ON_CORE;
    }
    if (!target->start) {
        return SIM_ON_PROGRAMS;
    }
    return sim_target_can(target, SIM_CAN_ETCD) ? SIM_ON_ETCD : SIM_ON_DRIVER;
}

enum sim_support sim_option_support(const struct sim_option *option, const struct sim_target *target)
{
    enum sim_support support = option->on[kind_of(target)];
    if (target->deployment && option->on[SIM_ON_DEPLOYMENT] != SIM_OPTION_SAME) {
        support = option->on[SIM_ON_DEPLOYMENT];
    }
    if (sim_target_can(target, SIM_CAN_NATIVE) && option->on[SIM_ON_NATIVE] != SIM_OPTION_SAME) {
        support = option->on[SIM_ON_NATIVE];
    }
    assert(support != SIM_OPTION_SAME);

    if (support != SIM_OPTION_NEEDS && support != SIM_OPTION_IF_ABLE) {
        return support;
    }
    assert(option->capability != SIM_CAN_NONE);
    if (sim_target_can(target, option->capability)) {
        return SIM_OPTION_TAKES;
    }
    return support == SIM_OPTION_NEEDS ? SIM_OPTION_REFUSES : SIM_OPTION_IGNORES;
}

/* --- values --- */

static const struct sim_options *defaults(void)
{
    static struct sim_options options; /* Too large to fill in every run. */
    if (options.limit_ns == 0) {
        sim_options_init(&options);
    }
    return &options;
}

/* Never 0. A delay counts by its quantiles, since one can be written in several ways. */
static uint64_t hash_of(const struct sim_option *option, const void *field)
{
    uint64_t hash = 0;
    if (option->type == SIM_VALUE_DELAY) {
        for (uint64_t third = 0; third <= 3; third++) {
            hash = base_hash_u64(hash, sim_dist_at(field, UINT64_MAX / 3 * third));
        }
    } else if (option->type == SIM_VALUE_TEXT) {
        hash = base_hash_bytes(0, base_bytes_of(field));
    } else {
        hash = base_hash_bytes(0, (struct base_bytes){field, option->size});
    }
    return hash | 1;
}

static const void *field_in(const struct sim_option *option, const void *group)
{
    return (const char *)group + option->offset;
}

static uint64_t setting_of(const struct sim_option *option, const void *field, const void *usual)
{
    bool is_usual =
        memcmp(field, usual, option->size) == 0 || hash_of(option, field) == hash_of(option, usual);
    return is_usual ? 0 : hash_of(option, field);
}

uint64_t sim_option_member_setting(const struct sim_option *option, const struct sim_cluster_options *cluster,
                                   const struct sim_target *target)
{
    if (option->group != SIM_IN_CLUSTER) {
        return 0;
    }

    /* A default may be another option's value, or the target's own. */
    const void *field = field_in(option, cluster);
    const void *usual = field_in(option, &defaults()->cluster);
    if (target->deployment) {
        usual = field_in(option, target->deployment);
    } else if (field == &cluster->tick_ns && cluster->tick_ns != 0) {
        usual = &cluster->heartbeat_ns;
    } else if (field == &cluster->election_spread_ns && cluster->election_spread_ns != 0) {
        usual = &cluster->election_ns;
    } else if (field == &cluster->election_ns && target->default_members != 0) {
        usual = &target->default_election_ns;
    } else if (field == &cluster->members && target->default_members != 0) {
        usual = &target->default_members;
    } else if (field == &cluster->has_ordered_names && target->hooks) {
        usual = &target->hooks->has_ordered_names;
    }
    return setting_of(option, field, usual);
}

static uint64_t disk_setting(const struct sim_option *option, const struct sim_disk_options *disk)
{
    return setting_of(option, field_in(option, disk), field_in(option, &defaults()->disk));
}

/* A real program runs at the usual speed, and its messages, entries and requests have no cost of their own. */
static uint64_t world_setting(const struct sim_option *option, const struct sim_options *options,
                              const struct sim_target *target)
{
    const struct sim_cpu_options *cpu = &options->cpu;
    const void *field = field_in(option, options);
    bool is_cost = field == &cpu->message_ns || field == &cpu->entry_ns || field == &cpu->request_ns;
    bool is_free = is_cost && *(const uint64_t *)field == 0;
    bool is_usual_speed = field == &cpu->speed_thousandths && cpu->speed_thousandths == SIM_USUAL_PACE;
    if (sim_target_can(target, SIM_CAN_PROCESSES) && (is_free || is_usual_speed)) {
        return 0;
    }
    return setting_of(option, field, field_in(option, defaults()));
}

uint64_t sim_option_setting(const struct sim_option *option, const struct sim_options *options,
                            const struct sim_target *target)
{
    if (option->group == SIM_IN_WORLD) {
        return world_setting(option, options, target);
    }

    bool is_of_disk = option->group == SIM_IN_DISK;
    const bool *has_own = is_of_disk ? options->has_member_disk : options->has_member;
    uint64_t all = 0;
    for (uint32_t number = 0; number <= SIM_MEMBERS_MAX; number++) { /* 0 stands for the whole cluster. */
        if (number > 0 && !has_own[number]) {
            continue;
        }

        uint64_t own = 0;
        if (is_of_disk) {
            own = disk_setting(option, sim_usual_disk(options, number));
        } else {
            own = sim_option_member_setting(option, number > 0 ? &options->member[number] : &options->cluster,
                                            target);
        }
        if (own != 0) {
            all = base_hash_u64(all + number, own) | 1;
        }
    }
    return all;
}
