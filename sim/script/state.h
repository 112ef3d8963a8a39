/* One Lua state: what it may use, what it was made for, and how errors in it are
 * said. A state lives for one run, or for reading one file. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_STATE_H
#define SIM_SCRIPT_STATE_H

#include "sim/base/memory.h"
#include "sim/base/random.h"
#include "sim/script/script.h"

#include <lauxlib.h>
#include <lua.h>

enum {
    SCRIPT_MEMORY_MAX = 256 * 1024 * 1024,
    SCRIPT_STEP_INSTRUCTIONS = 100 * 1000 * 1000, /* From one wait to the next. */
    SCRIPT_HOOK_INSTRUCTIONS = 4000,
    SCRIPT_INSTRUCTION_BYTES = 16, /* Filling so much memory costs as much as one. */
    SCRIPT_SOURCES_MAX = 128
};

/* A file of Lua: the scenario's, or one that it requires. Owns all. */
struct script_source {
    char *path;
    char *module;                /* As it is required; NULL for the scenario's own. */
    char short_path[LUA_IDSIZE]; /* As Lua's own messages show the path. */
    struct base_buffer text;
    struct base_buffer code; /* Compiled; empty before the first use. */
    struct script_tree *tree; /* sim/script/syntax/tree.h; NULL for a table, and if the text is not Lua. */
    bool is_typed;            /* At the prompt; see sim/script/prompt/typed.h. */
    /* May be NULL. It is given the tree; see struct script_insertions. */
    void (*place_insertions)(const void *tree, void (*insert)(void *, size_t, bool, const char *),
                             void *context);
    bool is_curve; /* A CSV file of published data, which no run reads. */
    struct script_cached_module *cached; /* NULL, or the owner of `text` and `tree`. */
};

/* What states of one file share: read and compiled once. */
struct script_sources {
    struct script_source items[SCRIPT_SOURCES_MAX];
    uint32_t count;
    struct script_source tables[SCRIPT_SOURCES_MAX]; /* Published figures (CSV). */
    uint32_t table_count;
    const struct sim_target *target; /* NULL: the default. */
    uint64_t serial;                 /* Unique in the process; 0 until the first state is made. */
};

/* All that a new state's contents depend on. */
struct script_recipe {
    uint64_t serial; /* The serial number of its sources. */
    const struct sim_target *target;
    const char *faults; /* The target's --faults. */
    size_t code_size;   /* How much of the sources was compiled. */
};

/* A place in a script. */
struct script_place {
    const struct script_source *source;
    uint32_t line;
};

struct script_run;
struct script_reading;
struct script_tape;

struct script_state {
    lua_State *lua;
    lua_State *top; /* The coroutine that runs a file's top level. */
    struct script_sources *sources;
    const struct script_param *params;
    uint32_t param_count;
    struct script_param *drawn; /* What param() has answered; owns the texts. */
    uint32_t drawn_count, drawn_capacity;
    struct script_run *run;         /* NULL while a file is only read. */
    struct script_tape *tape;       /* Calls are taken down there; NULL: nowhere. */
    struct script_reading *reading; /* Where `scenario` puts what it finds; NULL: nowhere. */
    struct sim_random random;
    size_t memory_bytes;
    size_t memory_collect_bytes; /* Collect garbage when more than this is used. */
    uint64_t budget;             /* Instructions left in this step. */
    bool has_waited;             /* The coroutine that yields waits for the world. */
    bool is_doomed;              /* The run is over, nothing in Lua may catch why: */
    enum script_verdict doom;
    char doom_text[SCRIPT_TEXT_MAX];
    size_t doom_place_size; /* Of the file and line with which doom_text begins. */
    const struct script_tracer *tracer;
    bool has_firm_expectations; /* checks = { expect = true }: they count after the fault of a trial too. */
    bool has_finalizers;
    struct script_heap *heap; /* Holds the state itself too; see heap.h. NULL: malloc does. */
    struct script_recipe recipe;
};

/* A sandboxed state with all globals. It may be a freed one of the same sources, restored byte for byte. */
struct script_state *script_state_new(struct script_sources *sources, const struct script_param *params,
                                      uint32_t param_count, uint64_t seed);
void script_state_free(struct script_state *state);
/* Sets __gc of the metatable on top of the stack. Only this makes script_state_free call finalizers. */
void script_state_set_finalizer(lua_State *lua, lua_CFunction finalize);
struct script_state *script_state_of(lua_State *lua);
struct script_tracer {
    lua_Hook on_event; /* For lines, calls and returns. */
    /* `closure` is the address that lua_topointer will give. This must not call Lua. */
    void (*on_closure)(const struct script_state *state, const void *closure);
};
/* Applies to the coroutines that are created from now on. */
void script_state_trace(struct script_state *state, const struct script_tracer *tracer);
/* A step begins: it has its whole budget. */
void script_state_begin_step(struct script_state *state);
/* Collects garbage if enough has accumulated. Call it between steps. */
void script_state_collect(struct script_state *state);
/* Let a coroutine take a step; lua_resume's answer. */
int script_state_resume(struct script_state *state, lua_State *thread, int arguments);
/* What script_interrupt was told since the run began; NULL: nothing. */
const char *script_interruption(void);

/* Read a file into `sources`; NULL, `error` filled, when it cannot be read. */
struct script_source *script_source_add(struct script_sources *sources, const char *path, const char *module,
                                        char error[SCRIPT_TEXT_MAX]);
/* A table that is read, not run: likewise. */
struct script_source *script_source_add_table(struct script_sources *sources, const char *path,
                                              char error[SCRIPT_TEXT_MAX]);
/* The same of a text. */
struct script_source *script_source_add_text(struct script_sources *sources, const char *path,
                                             struct base_bytes text);
void script_sources_release(struct script_sources *sources);
/* Read what the files require later, as far as their text says: all that a run is made of is there
 * before it begins. What cannot be read is an error of the run that wants it. */
void script_require_ahead(struct script_sources *sources);
/* The one module that `require` finds in the program. It defines no global. */
#define SCRIPT_GUARANTEES_MODULE "faultline.guarantees"
/* Push the compiled chunk, or raise what does not compile. */
void script_source_load(lua_State *lua, struct script_source *source);
/* Run the chunk, in a coroutine of its own: an error leaves its stack to look at.
 * false: `error` is filled. */
bool script_source_run(struct script_state *state, struct script_source *source, char error[SCRIPT_TEXT_MAX]);
const struct script_source *script_source_named(const struct script_sources *sources, const char *chunk);

/* The innermost place of the user's own code on a stack; false: there is none. Its
 * activation record is left in `record`, unless that is NULL. */
bool script_where(lua_State *lua, struct script_place *out, lua_Debug *record);
/* Push the value that a name has on the level of `record`: a local, what the function
 * closed over, or a global. */
void script_push_named(lua_State *lua, lua_Debug *record, const char *name);
/* Raise "file:line: …" for that place. */
_Noreturn void script_error(lua_State *lua, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Raise it for another line of the same file. */
_Noreturn void script_error_at(lua_State *lua, const struct script_place *place, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* End the run with a verdict; pcall does not stop this. */
_Noreturn void script_doom(lua_State *lua, enum script_verdict verdict, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* The error on top of the stack as "file:line: message", for whoever caught it. */
void script_error_text(lua_State *lua, const struct script_place *fallback, char out[SCRIPT_TEXT_MAX]);

#endif
