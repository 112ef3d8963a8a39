/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/script/state.h"

#include "sim/base/encoding.h"
#include "sim/base/environment.h"
#include "sim/base/file_guard.h"
#include "sim/base/memory.h"
#include "sim/script/api.h"
#include "sim/script/cluster/description.h"
#include "sim/script/diagnostics/expect_values.h"
#include "sim/script/diagnostics/hint.h"
#include "sim/script/diagnostics/instrument.h"
#include "sim/script/heap.h"
#include "sim/script/internal_error.h"
#include "sim/script/module_cache.h"
#include "sim/script/params.h"
#include "sim/script/sandbox/sandbox.h"
#include "sim/script/strict/spies.h"
#include "sim/script/syntax/tree.h"
#include "sim/script/text.h"
#include "sim/world/target/target.h"

#include <assert.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

/* Why the run is to end: set from a signal's handler, looked at between steps and by the
 * count hook. NULL: it is not. */
static const char *volatile interruption;
/* Whose step is under way, for that handler. */
static lua_State *volatile running;

/* What a library's function makes in one instruction is work, too: of large strings, a
 * loop makes seconds of it long before it has used up its instructions. */
static void charge(struct script_state *state, size_t bytes)
{
    uint64_t work = bytes / SCRIPT_INSTRUCTION_BYTES;
    state->budget -= work < state->budget ? work : state->budget;
}

/* Lua's allocator: counts, and refuses beyond the limit. */
static void *lua_memory(void *context, void *block, size_t size_old, size_t size_new)
{
    struct script_state *state = context;
    size_t size_before = block ? size_old : 0;
    if (size_new > size_before && state->memory_bytes - size_before + size_new > SCRIPT_MEMORY_MAX) {
        return NULL;
    }
    void *moved = script_heap_resize(state->heap, block, size_before, size_new);
    if (moved || size_new == 0) {
        charge(state, size_new > size_before ? size_new - size_before : 0);
        state->memory_bytes = state->memory_bytes - size_before + size_new;
    }
    if (state->tracer && moved && !block && size_old == LUA_TFUNCTION) { /* A new block comes with its type. */
        state->tracer->on_closure(state, moved);
    }
    return moved;
}

struct script_state *script_state_of(lua_State *lua)
{
    struct script_state *state = NULL;
    memcpy(&state, lua_getextraspace(lua), sizeof state);
    return state;
}

/* In a signal's handler: say to standard error where the script is, should it never
 * come back (a pattern can keep string.find busy for years). Nothing is allocated,
 * and the process has a second or two to live. */
static void tell_place(lua_State *lua, const char *why)
{
    lua_Debug record;
    for (int level = 0; lua_getstack(lua, level, &record) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", &record);
        if (record.source[0] == '@' && record.currentline > 0) {
            char text[320];
            int size = snprintf(text, sizeof text, "%.200s:%d: %.80s\n", record.source + 1, record.currentline,
                                why);
            (void)!write(STDERR_FILENO, text, (size_t)size);
            return;
        }
    }
}

void script_interrupt(const char *why)
{
    if (interruption && running) {
        tell_place(running, why);
    }
    interruption = why;
}

const char *script_interruption(void)
{
    return interruption;
}

/* A metatable may be made weak after setmetatable has seen it. */
static bool has_weak_tables(lua_State *lua)
{
    bool has_found = false;
    (void)lua_rawgetp(lua, LUA_REGISTRYINDEX, script_metatables_key);
    lua_pushnil(lua);
    while (!has_found && lua_next(lua, -2) != 0) {
        lua_pop(lua, 1);
        (void)lua_pushliteral(lua, "__mode");
        has_found = lua_rawget(lua, -2) != LUA_TNIL;
        lua_pop(lua, has_found ? 2 : 1);
    }
    lua_pop(lua, 1);
    return has_found;
}

/* Collecting on the run's own terms: not by Lua's pace. false: nothing is collected,
 * for a script could see it. */
static bool maybe_collect(struct script_state *state, lua_State *lua)
{
    if (state->memory_bytes <= state->memory_collect_bytes) {
        return true;
    }
    if (!lua_checkstack(lua, 8) || has_weak_tables(lua)) {
        return false;
    }
    (void)lua_gc(lua, LUA_GCCOLLECT);
    state->memory_collect_bytes = state->memory_bytes * 2 + (size_t)8 * 1024 * 1024;
    return true;
}

static void on_count(lua_State *lua, lua_Debug *record)
{
    struct script_state *state = script_state_of(lua);
    (void)record;
    if (interruption) {
        script_doom(lua, SCRIPT_UNJUDGED, "%s", interruption);
    }
    if (state->budget < SCRIPT_HOOK_INSTRUCTIONS) {
        script_doom(lua, SCRIPT_WRONG,
                    "endless loop: more than %d million instructions without sleep, a client request or "
                    "another blocking call",
                    SCRIPT_STEP_INSTRUCTIONS / 1000000);
    }
    state->budget -= SCRIPT_HOOK_INSTRUCTIONS;
    if (!maybe_collect(state, lua)) {
        script_doom(lua, SCRIPT_WRONG, "weak tables (__mode) are not available in the sandbox");
    }
}

static void on_any_event(lua_State *lua, lua_Debug *record)
{
    (record->event == LUA_HOOKCOUNT ? on_count : script_state_of(lua)->tracer->on_event)(lua, record);
}

void script_state_trace(struct script_state *state, const struct script_tracer *tracer)
{
    state->tracer = tracer;
    lua_sethook(state->lua, on_any_event, LUA_MASKCOUNT | LUA_MASKLINE | LUA_MASKCALL | LUA_MASKRET, SCRIPT_HOOK_INSTRUCTIONS);
}

void script_state_begin_step(struct script_state *state)
{
    state->budget = SCRIPT_STEP_INSTRUCTIONS;
    state->has_waited = false;
}

void script_state_collect(struct script_state *state)
{
    (void)maybe_collect(state, state->lua);
}

int script_state_resume(struct script_state *state, lua_State *thread, int arguments)
{
    int results = 0;
    script_state_begin_step(state);
    script_state_collect(state);
    running = thread;
    int status = lua_resume(thread, state->lua, arguments, &results);
    running = NULL;
    return status;
}

static int open_all(lua_State *lua)
{
    script_sandbox_open(lua);
    script_api_open(lua);
    return 0;
}

static struct script_recipe recipe_of(struct script_sources *sources)
{
    static uint64_t last_serial;
    if (sources->serial == 0) {
        sources->serial = ++last_serial;
    }
    struct script_recipe recipe = {.serial = sources->serial,
                                   .target = sources->target,
                                   .faults = sources->target ? sources->target->choices.faults : NULL};
    for (uint32_t i = 0; i < sources->count; i++) {
        recipe.code_size += sources->items[i].code.size;
    }
    return recipe;
}

/* Puts the chunk of each compiled source into the registry, for script_source_load. */
static int preload(lua_State *lua)
{
    struct script_sources *sources = script_state_of(lua)->sources;
    for (struct script_source *source = sources->items; source < sources->items + sources->count; source++) {
        if (source->code.size > 0) {
            script_source_load(lua, source);
            lua_rawsetp(lua, LUA_REGISTRYINDEX, source);
        }
    }
    return 0;
}

/* Builds the sandbox, which depends on no parameter or seed. The state lies in its own heap, and is saved with it. */
static struct script_state *build_state(struct script_sources *sources, struct script_recipe recipe)
{
    enum { SANDBOX_BYTES = 4 << 20, BYTES_PER_CODE_BYTE = 32 };
    struct script_heap *heap = NULL;
    if (SCRIPT_USES_HEAPS) {
        heap = script_heap_new(SANDBOX_BYTES + BYTES_PER_CODE_BYTE * recipe.code_size);
    }
    struct script_state *state = script_heap_resize(heap, NULL, 0, sizeof *state);
    if (!state) {
        abort();
    }
    *state = (struct script_state){.sources = sources,
                                   .memory_collect_bytes = (size_t)8 * 1024 * 1024,
                                   .heap = heap,
                                   .recipe = recipe};
    state->lua = lua_newstate(lua_memory, state);
    if (!state->lua) {
        abort();
    }
    memcpy(lua_getextraspace(state->lua), &state, sizeof state);
    (void)lua_gc(state->lua, LUA_GCSTOP);
    lua_pushcfunction(state->lua, open_all);
    int status = lua_pcall(state->lua, 0, 0, 0);
    if (status != LUA_OK) {
        (void)fprintf(stderr, "%s\n", lua_tostring(state->lua, -1)); /* A bug of ours. */
        abort();
    }
    assert(state->drawn_count == 0);
    assert(memcmp(&state->random, &(struct sim_random){0}, sizeof state->random) == 0);

    /* What exceeds the limit of memory here is reported when the run loads it. */
    lua_pushcfunction(state->lua, preload);
    if (lua_pcall(state->lua, 0, 0, 0) != LUA_OK) {
        lua_pop(state->lua, 1);
    }
    lua_sethook(state->lua, on_count, LUA_MASKCOUNT, SCRIPT_HOOK_INSTRUCTIONS);
    if (heap) {
        script_heap_save(heap);
    }
    return state;
}

/* The states that were last freed, each restored to how it was built, the oldest first. A worker of `fuzz` alternates
 * between four files, a driver and the catalogue. */
enum { SPARES_MAX = 6 };
static struct script_state *spares[SPARES_MAX];
static size_t spare_count;

static struct script_state *remove_spare(size_t slot)
{
    struct script_state *state = spares[slot];
    for (spare_count--; slot < spare_count; slot++) {
        spares[slot] = spares[slot + 1];
    }
    return state;
}

/* Returns NULL if there is none. */
static struct script_state *take_spare(const struct script_sources *sources)
{
    for (size_t slot = 0; slot < spare_count; slot++) {
        if (spares[slot]->recipe.serial == sources->serial) {
            return remove_spare(slot);
        }
    }
    return NULL;
}

static bool is_same_recipe(const struct script_recipe *a, const struct script_recipe *b)
{
    return a->target == b->target && a->faults == b->faults && a->code_size == b->code_size;
}

struct script_state *script_state_new(struct script_sources *sources, const struct script_param *params,
                                      uint32_t param_count, uint64_t seed)
{
    interruption = NULL;
    const struct script_recipe recipe = recipe_of(sources);
    struct script_state *state = take_spare(sources);
    if (state && !is_same_recipe(&state->recipe, &recipe)) {
        script_heap_free(state->heap);
        state = NULL;
    }
    if (!state) {
        state = build_state(sources, recipe);
    }

    state->params = params;
    state->param_count = param_count;
    sim_random_init(&state->random, seed, 0, 0, SIM_FOR_SCRIPT);
    script_state_begin_step(state);
    return state;
}

void script_state_set_finalizer(lua_State *lua, lua_CFunction finalize)
{
    lua_pushcfunction(lua, finalize);
    lua_setfield(lua, -2, "__gc");
    script_state_of(lua)->has_finalizers = true;
}

void script_state_free(struct script_state *state)
{
    if (!state) {
        return;
    }
    if (state->has_finalizers || !state->heap) {
        lua_close(state->lua);
    }
    for (uint32_t i = 0; i < state->drawn_count; i++) {
        free((void *)(uintptr_t)state->drawn[i].name);
        free((void *)(uintptr_t)state->drawn[i].value);
    }
    free(state->drawn);

    if (!state->heap) {
        free(state);
        return;
    }
    if (spare_count == SPARES_MAX) {
        script_heap_free(remove_spare(0)->heap);
    }
    script_heap_restore(state->heap);
    spares[spare_count++] = state;
}

/* --- files --- */

static bool read_file(const char *path, struct base_buffer *out, char error[SCRIPT_TEXT_MAX])
{
    FILE *file = fopen(path, "rb");
    if (!file) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%.900s: cannot be read", path);
        return false;
    }
    sim_guard_input(path);
    struct stat status;
    bool is_too_large = stat(path, &status) == 0 && status.st_size > SCRIPT_MEMORY_MAX;
    for (size_t got = 1; got > 0 && !is_too_large;) {
        size_t size = out->size;
        got = fread(base_buffer_extend(out, 16384), 1, 16384, file);
        out->size = size + got;
        is_too_large = out->size > SCRIPT_MEMORY_MAX;
    }
    bool is_bad = ferror(file) != 0;
    (void)fclose(file);
    if (is_too_large) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%.900s: the file exceeds the limit of %d MiB", path,
                       SCRIPT_MEMORY_MAX >> 20);
    } else if (is_bad) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%.900s: cannot be read", path);
    }
    return !is_bad && !is_too_large;
}

/* As Lua's messages show it: long paths lose their front. */
static void shorten(const char *path, char out[LUA_IDSIZE])
{
    size_t size = strlen(path);
    bool fits = size + 1 <= LUA_IDSIZE;
    size_t kept = fits ? size : LUA_IDSIZE - 4;
    (void)snprintf(out, LUA_IDSIZE, "%s%s", fits ? "" : "...", path + size - kept);
}

/* What Lua itself would skip at the head of a file: a byte order mark, and a first line
 * that begins with #. The line's end stays, so that lines keep their numbers. */
static size_t head_size(const char *data, size_t size)
{
    size_t at = sim_encoding_mark_size(data, size);
    bool is_line = at < size && data[at] == '#';
    while (is_line && at < size && data[at] != '\n') {
        at++;
    }
    return at;
}

static void append_code(struct base_buffer *to, const struct base_buffer *from)
{
    if (from->size > 0) {
        memcpy(base_buffer_extend(to, from->size), from->data, from->size);
    }
}

static struct script_source *add_source(struct script_sources *sources, const char *path, const char *module,
                                        struct base_buffer take_text)
{
    assert(sources->count < SCRIPT_SOURCES_MAX);
    struct script_source *source = &sources->items[sources->count++];
    *source = (struct script_source){.path = sim_copy_text(path), .text = take_text};
    source->module = module ? sim_copy_text(module) : NULL;
    shorten(path, source->short_path);
    base_buffer_init(&source->code, &sim_memory);
    const struct base_bytes text = base_buffer_view(&source->text);
    size_t from = head_size((const char *)text.data, text.size);
    if (module) {
        source->cached = script_module_cache_enter(path, take_text, from);
        source->text = source->cached->text;
        source->tree = source->cached->tree;
        append_code(&source->code, &source->cached->code);
    } else {
        source->tree = script_tree_new(text, from);
    }
    return source;
}

struct script_source *script_source_add(struct script_sources *sources, const char *path, const char *module,
                                        char error[SCRIPT_TEXT_MAX])
{
    if (sources->count == SCRIPT_SOURCES_MAX) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%.900s: found more than %d required files", path,
                       SCRIPT_SOURCES_MAX - 1);
        return NULL;
    }
    struct base_buffer text = {0};
    base_buffer_init(&text, &sim_memory);
    if (!read_file(path, &text, error)) {
        base_buffer_release(&text);
        return NULL;
    }
    return add_source(sources, path, module, text);
}

struct script_source *script_source_add_text(struct script_sources *sources, const char *path,
                                             struct base_bytes text)
{
    struct base_buffer copy = {0};
    base_buffer_init(&copy, &sim_memory);
    if (text.size > 0) {
        memcpy(base_buffer_extend(&copy, text.size), text.data, text.size);
    }
    return add_source(sources, path, NULL, copy);
}

struct script_source *script_source_add_table(struct script_sources *sources, const char *path,
                                              char error[SCRIPT_TEXT_MAX])
{
    for (uint32_t i = 0; i < sources->table_count; i++) {
        if (strcmp(sources->tables[i].path, path) == 0) {
            return &sources->tables[i];
        }
    }
    if (sources->table_count == SCRIPT_SOURCES_MAX) {
        (void)snprintf(error, SCRIPT_TEXT_MAX, "%.900s: found more than %d tables", path, SCRIPT_SOURCES_MAX);
        return NULL;
    }
    struct script_source *table = &sources->tables[sources->table_count];
    *table = (struct script_source){.path = sim_copy_text(path)};
    base_buffer_init(&table->text, &sim_memory);
    base_buffer_init(&table->code, &sim_memory);
    sources->table_count++;
    return read_file(path, &table->text, error) ? table : NULL;
}

static void release_source(struct script_source *source)
{
    if (!source->cached) {
        base_buffer_release(&source->text);
        script_tree_free(source->tree);
    }
    base_buffer_release(&source->code);
    free(source->path);
    free(source->module);
}

void script_sources_release(struct script_sources *sources)
{
    for (struct script_state *state; (state = take_spare(sources)) != NULL;) {
        script_heap_free(state->heap);
    }
    for (uint32_t i = 0; i < sources->count; i++) {
        release_source(&sources->items[i]);
    }
    for (uint32_t i = 0; i < sources->table_count; i++) {
        release_source(&sources->tables[i]);
    }
    sources->serial = 0;
    sources->count = 0;
    sources->table_count = 0;
}

static int write_code(lua_State *lua, const void *data, size_t size, void *context)
{
    struct base_buffer *code = context;
    (void)lua;
    if (size > 0) {
        memcpy(base_buffer_extend(code, size), data, size);
    }
    return 0;
}

/* What sees the values in demands (sim/script/diagnostics/instrument.h), as a local of the whole file. */
static const char watcher[] = SCRIPT_WATCHER;

/* Push the source's chunk with demands watched: a function inside of one that has the watcher. Returns false if that
 * does not compile (a function may have too many variables already). */
static bool push_watched(lua_State *lua, const struct script_source *source, size_t from, const char *chunk)
{
    const struct script_insertions more = {source->place_insertions, source->tree};
    static const char head[] = "local operand__, " SCRIPT_SPY " return function(...) ";
    static const char tail[] = "\nend";
    struct base_buffer watched = {0};
    base_buffer_init(&watched, &sim_memory);
    memcpy(base_buffer_extend(&watched, sizeof head - 1), head, sizeof head - 1);
    bool is_watched =
        source->tree && script_instrument_with(source->tree, from, more.place ? &more : NULL, &watched);
    memcpy(base_buffer_extend(&watched, sizeof tail - 1), tail, sizeof tail - 1);
    if (is_watched) {
        is_watched = luaL_loadbufferx(lua, (const char *)watched.data, watched.size, chunk, "t") == LUA_OK;
        if (is_watched) {
            lua_call(lua, 0, 1);
        } else {
            lua_pop(lua, 1);
        }
    }
    base_buffer_release(&watched);
    return is_watched;
}

/* A function that was compiled apart has its globals and the watcher from here. */
void script_source_bind(lua_State *lua)
{
    const char *name = NULL;
    for (int i = 1; (name = lua_getupvalue(lua, -1, i)) != NULL; i++) {
        bool is_watcher = strcmp(name, watcher) == 0;
        lua_pop(lua, 1);
        if (is_watcher) {
            lua_pushcfunction(lua, script_found_keep);
        } else if (strcmp(name, SCRIPT_SPY) == 0) {
            script_spy_push(lua);
        } else {
            lua_pushglobaltable(lua); /* "_ENV" */
        }
        (void)lua_setupvalue(lua, -2, i);
    }
}

/* Pushes the chunk that `preload` has left, once. A tracer must see its closure being made. */
static bool take_preloaded(lua_State *lua, const struct script_source *source)
{
    if (lua_rawgetp(lua, LUA_REGISTRYINDEX, source) == LUA_TNIL || script_state_of(lua)->tracer) {
        lua_pop(lua, 1);
        return false;
    }
    lua_pushnil(lua);
    lua_rawsetp(lua, LUA_REGISTRYINDEX, source);
    return true;
}

void script_source_load(lua_State *lua, struct script_source *source)
{
    if (take_preloaded(lua, source)) {
        return;
    }

    const char *chunk = lua_pushfstring(lua, "@%s", source->path);
    bool is_compiled = source->code.size > 0;
    const struct base_buffer *from = is_compiled ? &source->code : &source->text;
    const char *data = from->data ? (const char *)from->data : "";
    size_t skipped = is_compiled ? 0 : head_size(data, from->size);
    if (!is_compiled && data[0] == LUA_SIGNATURE[0]) {
        (void)lua_pushfstring(lua, "%s:1: found bytecode, expected Lua source", source->short_path);
        (void)lua_error(lua);
    }
    if (!is_compiled && (strncmp(data, "\xff\xfe", 2) == 0 || strncmp(data, "\xfe\xff", 2) == 0)) {
        (void)lua_pushfstring(lua, "%s:1: found UTF-16, expected Lua source in UTF-8", source->short_path);
        (void)lua_error(lua);
    }
    bool is_watched = !is_compiled && push_watched(lua, source, skipped, chunk);
    if (!is_watched &&
        luaL_loadbufferx(lua, data + skipped, from->size - skipped, chunk, is_compiled ? "b" : "t") != LUA_OK) {
        (void)lua_error(lua);
    }
    if (!is_compiled) {
        (void)lua_dump(lua, write_code, &source->code, 0);
    }
    if (source->cached && source->cached->code.size == 0) {
        append_code(&source->cached->code, &source->code);
    }
    script_source_bind(lua);
    lua_remove(lua, -2);
}

/* In a coroutine: load and run the source at 1. */
static int run_source(lua_State *lua)
{
    struct script_source *source = lua_touserdata(lua, 1);
    script_description_open(lua);
    script_source_load(lua, source);
    lua_call(lua, 0, 0);
    return 0;
}

bool script_source_run(struct script_state *state, struct script_source *source, char error[SCRIPT_TEXT_MAX])
{
    state->top = lua_newthread(state->lua);
    lua_pushcfunction(state->top, run_source);
    lua_pushlightuserdata(state->top, source);
    int status = script_state_resume(state, state->top, 1);
    if (status != LUA_OK) {
        script_error_text(state->top, NULL, error);
    }
    state->top = NULL;
    lua_pop(state->lua, 1);
    return status == LUA_OK;
}

const struct script_source *script_source_named(const struct script_sources *sources, const char *chunk)
{
    for (uint32_t i = 0; chunk[0] == '@' && i < sources->count; i++) {
        if (strcmp(sources->items[i].path, chunk + 1) == 0) {
            return &sources->items[i];
        }
    }
    return NULL;
}

/* --- errors --- */

bool script_where(lua_State *lua, struct script_place *out, lua_Debug *record)
{
    lua_Debug own;
    lua_Debug *ar = record ? record : &own;
    for (int level = 0; lua_getstack(lua, level, ar) == 1; level++) {
        (void)lua_getinfo(lua, "Sl", ar);
        const struct script_source *source = script_source_named(script_state_of(lua)->sources, ar->source);
        if (source && ar->currentline > 0) {
            *out = (struct script_place){.source = source, .line = (uint32_t)ar->currentline};
            return true;
        }
    }
    return false;
}

static size_t print_place(const struct script_place *place, char *out, size_t size)
{
    int length = snprintf(out, size, "%.700s:%u: ", place->source->path, (unsigned)place->line);
    assert(length > 0 && (size_t)length < size);
    return (size_t)length;
}

_Noreturn void script_error(lua_State *lua, const char *format, ...)
{
    struct script_place place;
    char text[SCRIPT_TEXT_MAX];
    size_t size = script_where(lua, &place, NULL) ? print_place(&place, text, sizeof text) : 0;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text + size, sizeof text - size, format, arguments);
    va_end(arguments);
    (void)lua_pushstring(lua, text);
    (void)lua_error(lua);
    abort();
}

_Noreturn void script_error_at(lua_State *lua, const struct script_place *place, const char *format, ...)
{
    char text[SCRIPT_TEXT_MAX];
    size_t size = place->source ? print_place(place, text, sizeof text) : 0;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text + size, sizeof text - size, format, arguments);
    va_end(arguments);
    (void)lua_pushstring(lua, text);
    (void)lua_error(lua);
    abort();
}

_Noreturn void script_doom(lua_State *lua, enum script_verdict verdict, const char *format, ...)
{
    struct script_state *state = script_state_of(lua);
    struct script_place place;
    char *text = state->doom_text;
    size_t size = script_where(lua, &place, NULL) ? print_place(&place, text, sizeof state->doom_text) : 0;
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(text + size, sizeof state->doom_text - size, format, arguments);
    va_end(arguments);
    sim_environment_hide_in(text + size, sizeof state->doom_text - size, SIM_HIDE_LONG);
    state->doom_place_size = size;
    state->is_doomed = true;
    state->doom = verdict;
    (void)lua_pushstring(lua, "the run is over");
    (void)lua_error(lua);
    abort();
}

/* The source whose "path:line:" a message begins with, and what follows the path;
 * Lua shortens long paths. */
static const struct script_source *placed_in(const struct script_sources *sources, const char *text,
                                             const char **rest)
{
    for (uint32_t i = 0; i < sources->count; i++) {
        const struct script_source *source = &sources->items[i];
        const char *names[] = {source->path, source->short_path};
        for (size_t j = 0; j < 2; j++) {
            size_t size = strlen(names[j]);
            if (size > 0 && strncmp(text, names[j], size) == 0 && text[size] == ':' &&
                text[size + 1] >= '0' && text[size + 1] <= '9') {
                *rest = text + size;
                return source;
            }
        }
    }
    return NULL;
}

/* What an error is that is not a text. */
static const char *describe_error(lua_State *lua, char buffer[128])
{
    if (lua_type(lua, -1) == LUA_TSTRING) {
        return lua_tostring(lua, -1);
    }
    if (lua_istable(lua, -1)) {
        (void)lua_pushstring(lua, "code");
        (void)lua_rawget(lua, -2);
        (void)snprintf(buffer, 128, "error: %.100s",
                       lua_isstring(lua, -1) ? lua_tostring(lua, -1) : "a table");
        lua_pop(lua, 1);
        return buffer;
    }
    (void)snprintf(buffer, 128, "error: a value of type %s", luaL_typename(lua, -1));
    return buffer;
}

/* "attempt to call a nil value (global 'slep')": say which name may be meant. */
static void add_hint(const char *text, char *out, size_t size)
{
    static const char mark[] = "(global '";
    const char *start = strstr(text, mark);
    const char *end = start ? strchr(start + sizeof mark - 1, '\'') : NULL;
    char name[64];
    if (!end || strstr(text, "a nil value") == NULL ||
        (size_t)(end - start) - (sizeof mark - 1) >= sizeof name) {
        return;
    }
    start += sizeof mark - 1;
    memcpy(name, start, (size_t)(end - start));
    name[end - start] = '\0';
    size_t used = strlen(out);
    script_api_hint_global(name, out + used, size - used);
}

void script_error_text(lua_State *lua, const struct script_place *fallback, char out[SCRIPT_TEXT_MAX])
{
    struct script_state *state = script_state_of(lua);
    char buffer[128];
    const char *text = describe_error(lua, buffer);
    const char *rest = text;
    struct script_place place = fallback ? *fallback : (struct script_place){.source = NULL};
    const struct script_source *source = placed_in(state->sources, text, &rest);
    script_internal_error_notice(state, text);
    if (state->is_doomed) {
        (void)snprintf(out, SCRIPT_TEXT_MAX, "%s", state->doom_text);
        return;
    }
    if (source) {
        place = (struct script_place){.source = source, .line = (uint32_t)strtoul(rest + 1, NULL, 10)};
        (void)snprintf(out, SCRIPT_TEXT_MAX, "%.600s%s", source->path, rest);
    } else if (script_where(lua, &place, NULL) || place.source) {
        size_t size = print_place(&place, out, SCRIPT_TEXT_MAX);
        (void)snprintf(out + size, SCRIPT_TEXT_MAX - size, "%s", text);
    } else {
        (void)snprintf(out, SCRIPT_TEXT_MAX, "%s", text);
    }
    size_t path_size = place.source ? strcspn(out, ":") : 0;
    sim_environment_hide_in(out + path_size, SCRIPT_TEXT_MAX - path_size, SIM_HIDE_LONG);
    if (strstr(text, "not enough memory")) {
        size_t size = strlen(out);
        (void)snprintf(out + size, SCRIPT_TEXT_MAX - size, ": a script's limit is %d MiB", SCRIPT_MEMORY_MAX >> 20);
    }
    add_hint(text, out, SCRIPT_TEXT_MAX);
    script_hint(state, &place, text, out, SCRIPT_TEXT_MAX);
}
