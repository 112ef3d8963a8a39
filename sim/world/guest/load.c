/* SPDX-License-Identifier: Apache-2.0 */
#define _DEFAULT_SOURCE /* tzset */
#include "sim/world/guest/load.h"

#include "sim/base/memory.h"
#include "sim/world/guest/library/coverage.h"
#include "sim/world/guest/library/mappings.h"
#include "sim/world/guest/library/memory.h"
#include "sim/world/guest/library/statics.h"
#include "sim/world/guest/library/thread_keys.h"
#include "sim/world/guest/process/journal.h"
#include "sim/world/guest/process/lockstep.h"
#include "sim/world/guest/run_state.h"

#include <assert.h>
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

struct guest_core {
    void *object; /* NULL for a process. */
    const struct fl_core *table;
    struct fl_core upgraded; /* A version 1 table, with the later fields zero. */
    struct guest_run_state run;
    const char *options;
    uint64_t known;                 /* One bit per machine. */
    uint64_t ids[GUEST_MACHINES];   /* Each machine's member id; 0 for its first member. */
    uint64_t added[GUEST_MACHINES]; /* The id most recently added on each machine. */
};

/* The C library's lazy allocations must not land in a member's heap. */
static void warm_up(void)
{
    static char out[1 << 16];
    static char errors[1 << 12];
    (void)setvbuf(stdout, out, _IOFBF, sizeof out);
    (void)setvbuf(stderr, errors, _IOLBF, sizeof errors);
    tzset();
}

static bool check_table(const char *path, const struct fl_core *table, char *why, uint32_t why_size)
{
    const struct {
        const char *name;
        bool is_present;
    } needed[] = {{"name", table->name},
                  {"start", table->start},
                  {"receive", table->receive},
                  {"propose", table->propose}};
    if (table->version < 1 || table->version > FL_CORE_VERSION) {
        (void)snprintf(why, why_size,
                       "%s: found version %u of the contract in faultline_core.version, expected 1 to %d",
                       path, (unsigned)table->version, FL_CORE_VERSION);
        return false;
    }
    if ((table->flags & ~(uint64_t)(FL_UNORDERED | FL_NOT_RAFT | FL_STABLE_LEADER)) != 0) {
        (void)snprintf(why, why_size,
                       "%s: found unknown bits in faultline_core.flags, expected FL_UNORDERED, FL_NOT_RAFT "
                       "or FL_STABLE_LEADER",
                       path);
        return false;
    }
    for (size_t i = 0; i < sizeof needed / sizeof needed[0]; i++) {
        if (!needed[i].is_present) {
            (void)snprintf(why, why_size, "%s: found no faultline_core.%s, which is required", path,
                           needed[i].name);
            return false;
        }
    }
    return true;
}

static bool open_object(struct guest_core *core, const char *path, char *why, uint32_t why_size)
{
    char here[4096];
    /* Without a slash, dlopen would search the system directories. */
    (void)snprintf(here, sizeof here, "%s%s", strchr(path, '/') ? "" : "./", path);
    guest_statics_before();
    core->object = dlopen(here, RTLD_NOW | RTLD_LOCAL);
    guest_statics_after();
    if (!core->object) {
        const char *error = dlerror();
        bool is_program =
            strstr(error, "ELF header") || strstr(error, "too short") || strstr(error, "executable");
        (void)snprintf(why, why_size, "%s: cannot be loaded: %s%s", path, error,
                       is_program ? "; for a script or program, use 'exec:COMMAND'" : "");
        return false;
    }
    core->table = dlsym(core->object, "faultline_core");
    if (!core->table) {
        (void)snprintf(why, why_size,
                       "%s: found no symbol faultline_core, expected `const struct fl_core faultline_core` "
                       "(in C++ within extern \"C\")",
                       path);
        return false;
    }
    if (core->table->version == 1) {
        memcpy(&core->upgraded, core->table, offsetof(struct fl_core, flags));
        core->table = &core->upgraded;
    }
    guest_coverage_open(core->object);
    return check_table(path, core->table, why, why_size);
}

struct guest_core *guest_open(const char *path, const char *options, char *why, uint32_t why_size)
{
    struct guest_core *core = sim_allocate(sizeof *core);
    core->options = options ? options : "";
    warm_up();
    bool is_command = strncmp(path, "exec:", 5) == 0;
    bool is_open = is_command
                       ? (core->table = guest_lockstep_open(path + 5, core->options, why, why_size)) != NULL
                       : open_object(core, path, why, why_size);
    if (!is_open) {
        guest_close(core);
        return NULL;
    }
    return core;
}

void guest_close(struct guest_core *core)
{
    if (core && core->object) {
        guest_statics_enter(0); /* Destructors must not see a dead member's variables. */
        (void)dlclose(core->object);
    } else if (core) {
        guest_lockstep_close();
    }
    free(core);
}

bool guest_is_object(const struct guest_core *core)
{
    return core->object != NULL;
}

const struct fl_core *guest_table(const struct guest_core *core)
{
    return core->table;
}

bool guest_reports_state(const struct guest_core *core)
{
    return core->object ? core->table->state != NULL : guest_lockstep_reports_state();
}

const char *guest_options(const struct guest_core *core)
{
    return core->options;
}

struct guest_run_state *guest_run_state(struct guest_core *core)
{
    return &core->run;
}

void guest_run_begin(struct guest_core *core, uint8_t pattern)
{
    memset(&core->run, 0, sizeof core->run);
    core->known = 0;
    memset(core->ids, 0, sizeof core->ids);
    memset(core->added, 0, sizeof core->added);
    guest_memory_pattern(pattern);
}

void guest_life_end(const struct guest_core *core, uint32_t number)
{
    if (core->object) {
        guest_coverage_write(number);
        guest_mappings_drop(number);
        guest_thread_keys_drop(number);
        guest_memory_drop(number);
        guest_statics_renew(number);
    } else {
        guest_lockstep_end(number);
    }
}

void guest_repeat(const struct guest_core *core, bool is_again)
{
    if (!core->object) {
        (is_again ? guest_journal_compare : guest_journal_keep)();
    }
}

/* --- ids --- */

uint64_t guest_id_after(uint64_t first, uint32_t earlier)
{
    return first + (uint64_t)earlier * GUEST_MACHINES;
}

uint32_t guest_machine_of(uint64_t id)
{
    return id == 0 ? 0 : (uint32_t)((id - 1) % GUEST_MACHINES + 1);
}

uint64_t guest_id_at(struct guest_core *core, uint32_t machine, bool is_blank)
{
    uint32_t slot = machine - 1;
    if (is_blank) {
        core->ids[slot] = core->added[slot];
    }
    return core->ids[slot] == 0 ? machine : core->ids[slot];
}

bool guest_is_known(const struct guest_core *core, uint64_t id)
{
    uint32_t machine = guest_machine_of(id);
    return machine != 0 && (core->known >> (machine - 1) & 1) != 0;
}

void guest_meet(struct guest_core *core, uint64_t id)
{
    assert(id != 0);
    core->known |= UINT64_C(1) << (guest_machine_of(id) - 1);
}

void guest_expect(struct guest_core *core, uint64_t id)
{
    guest_meet(core, id);
    core->added[guest_machine_of(id) - 1] = id;
}
