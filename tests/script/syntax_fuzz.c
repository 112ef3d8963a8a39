/* script_syntax_fuzz ROOT COUNT: compares the syntax tree with Lua's own compiler, on every Lua file below ROOT, on some
 * unusual texts, and on COUNT damaged copies.
 *
 * The tree is printed with parentheses around every operation, and with a new name for every local. If its precedence
 * and scopes are Lua's, that text compiles to the same code. */
/* SPDX-License-Identifier: Apache-2.0 */
/* test: BUILD/tests/script_syntax_fuzz ROOT 10000 */
#define _XOPEN_SOURCE 700
#include "sim/base/random.h"
#include "sim/script/state.h"
#include "sim/script/syntax/tree.h"
#include "tests/harness/law_seed.h"

#include <assert.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>

enum { SAMPLES_MAX = 4096, SAMPLE_BYTES_MAX = 1500 };

static const char *const unusual[] = {
    "",
    "local a, b, c = ... return -a ^ -b ^ c, not a == b, a .. b .. c",
    "local a, b, c = ... return a + b .. c << 1 & 2 ~ 3 | 4 < 5 and a or b",
    "local a, b = ... return a - b - 1, a // b % 2 * #a, ~a ~ ~b, a < b == true, - - a, 2 ^ a * b",
    "return 1e-5 + 0x1p+4 - 0xe-1, 3 .. 2, .5E+3, 0x.8P-1, 1. + 1",
    "local x = x local x = x + 1 do local x <const> = f(x) g(x) end return x",
    "local n = 0 repeat local n = f(n) until n return n",
    "for i = i, j do f(i) end for k, v in k, v do f(k, v) end return i, k",
    "local function f() return f end local g = function() return g end",
    "local t = {} function t.a.b:c(d, ...) return self, d, ... end function t.e() return self end",
    "if a then local v = 1 elseif v then local w = 2 else f(v, w) end",
    "for _ = 1, 2 do goto on; f() ::on:: ; break end do return end return;",
    "f 'a' [[b]] [==[]]]==] { a = 1; [a] = a == 1, a, } :m 'c' .d = (f)(g).h",
    "local s = 'a\\z\n  b\\\nc\\\r\nd\\'' -- one\r return s --[=[ ]] ]=] .. s",
};

static lua_State *lua;
static char *samples[SAMPLES_MAX];
static size_t sample_count;
static size_t file_count;

static void put(struct base_buffer *out, const void *data, size_t size)
{
    if (size > 0) {
        memcpy(base_buffer_extend(out, size), data, size);
    }
}

static int write_code(lua_State *state, const void *data, size_t size, void *code)
{
    (void)state;
    put(code, data, size);
    return 0;
}

static bool compile(struct base_bytes text, struct base_buffer *code)
{
    bool is_lua = luaL_loadbufferx(lua, (const char *)text.data, text.size, "=text", "t") == LUA_OK;
    if (is_lua) {
        lua_dump(lua, write_code, code, true);
    }
    lua_settop(lua, 0);
    return is_lua;
}

static bool may_rename(const struct script_node *name)
{
    const struct script_node *declaration = name->symbol->uses;
    bool is_implicit = declaration->start == declaration->end;
    return !name->symbol->is_global && !is_implicit && !script_node_is(name, SCRIPT_NODE_NAME, "...") &&
           !script_node_is(name, SCRIPT_NODE_NAME, "_ENV");
}

static void print(const struct script_tree *tree, const struct script_node *node, struct base_buffer *out)
{
    if (node->kind == SCRIPT_NODE_NAME && may_rename(node)) {
        char name[32];
        put(out, name, (size_t)snprintf(name, sizeof name, "local__%u", (unsigned)node->symbol->slot));
        return;
    }

    bool is_operation = node->kind == SCRIPT_NODE_UNARY || node->kind == SCRIPT_NODE_BINARY;
    size_t at = node->start;
    put(out, "(", is_operation);
    for (const struct script_node *child = node->first; child; child = child->next) {
        assert(child->parent == node);
        assert(at <= child->start && child->start <= child->end && child->end <= node->end);
        assert(node->line <= child->line && child->last_line <= node->last_line);
        put(out, tree->text.data + at, child->start - at);
        print(tree, child, out);
        at = child->end;
    }
    put(out, tree->text.data + at, node->end - at);
    put(out, ")", is_operation);
}

/* Returns whether the text is Lua. The parser must end on any other too. */
static bool compare(struct base_bytes text, const char *name)
{
    struct base_buffer code = {.allocator = &sim_memory};
    struct base_buffer printed = code;
    struct base_buffer printed_code = code;
    struct script_tree *tree = script_tree_new(text, 0);
    bool is_lua = compile(text, &code);

    if (is_lua && tree) {
        put(&printed, text.data, tree->root->start);
        print(tree, tree->root, &printed);
        put(&printed, "\n", 1);
        (void)compile(base_buffer_view(&printed), &printed_code);
    }
    if (is_lua && !base_bytes_equal(base_buffer_view(&code), base_buffer_view(&printed_code))) {
        printf("%s: %s\n%.*s\n", name, tree ? "the tree means something else" : "the parser refuses it",
               (int)(text.size < 2000 ? text.size : 2000), (const char *)text.data);
        exit(1);
    }

    script_tree_free(tree);
    base_buffer_release(&code);
    base_buffer_release(&printed);
    base_buffer_release(&printed_code);
    return is_lua;
}

static void keep_sample(const char *text)
{
    if (sample_count < SAMPLES_MAX && strlen(text) <= SAMPLE_BYTES_MAX) {
        samples[sample_count++] = strdup(text);
    }
}

static int compare_file(const char *path, const struct stat *status, int type, struct FTW *place)
{
    const char *suffix = strrchr(path + place->base, '.');
    if (type != FTW_F || !suffix || strcmp(suffix, ".lua") != 0) {
        return 0;
    }

    char *text = calloc((size_t)status->st_size + 1, 1);
    FILE *file = fopen(path, "rb");
    assert(text && file);
    size_t size = fread(text, 1, (size_t)status->st_size, file);
    fclose(file);

    file_count += compare((struct base_bytes){(const uint8_t *)text, size}, path);
    keep_sample(text);
    free(text);
    return 0;
}

static int compare_texts(const void *a, const void *b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

/* Replaces a few bytes, mostly at a space, where the result is often Lua too. */
static bool compare_damaged(uint64_t seed)
{
    static const char *const words[] = {" not ",   " -",    " #",       " ^ c ", " .. c ",    " or c ",
                                        " and c ", " < c ", " | c ",    " * c ", " local ",   " do ",
                                        " end ",   "(",     ")",        "{",     " local c ", " do end ",
                                        " until ", " ... ", "'",        "[[",    "--",        " 1e-",
                                        "\\z\n",   "\r",    " return ", ""};
    struct sim_random random;
    sim_random_init(&random, seed, 0, 0, SIM_FOR_SCRIPT);
    const char *sample = samples[sim_random_below(&random, sample_count)];
    const char *word = words[sim_random_below(&random, sizeof words / sizeof words[0])];
    size_t at = sim_random_below(&random, strlen(sample) + 1);
    at += seed % 4 == 0 ? 0 : strcspn(sample + at, " \n");
    size_t removed = seed % 3 == 0 ? sim_random_below(&random, strnlen(sample + at, 8) + 1) : 0;

    char text[SAMPLE_BYTES_MAX + 32];
    char name[32];
    snprintf(text, sizeof text, "%.*s%s%s", (int)at, sample, word, sample + at + removed);
    snprintf(name, sizeof name, "seed %llu", (unsigned long long)seed);
    return compare(base_bytes_of(text), name);
}

/* Neither deep nesting nor a long chain may exhaust the stack. */
static void expect_refusal(const char *repeated)
{
    struct base_buffer text = {.allocator = &sim_memory};
    put(&text, "x = ", 4);
    for (int count = 0; count < 100000; count++) {
        put(&text, repeated, strlen(repeated));
    }
    put(&text, "a", 1);
    assert(!script_tree_new(base_buffer_view(&text), 0));
    base_buffer_release(&text);
}

int main(int argc, char **argv)
{
    static const char *const folders[] = {"scenarios", "sim", "tests"};
    static const char *const endless[] = {"(",        "{", "- ", "a + ", "a.", "a .. ", "function() return ",
                                          "a do x = "};
    assert(argc == 3);
    lua = luaL_newstate();

    for (size_t slot = 0; slot < sizeof unusual / sizeof unusual[0]; slot++) {
        assert(compare(base_bytes_of(unusual[slot]), "an unusual text"));
        keep_sample(unusual[slot]);
    }
    for (size_t slot = 0; slot < sizeof endless / sizeof endless[0]; slot++) {
        expect_refusal(endless[slot]);
    }
    for (size_t slot = 0; slot < sizeof folders / sizeof folders[0]; slot++) {
        char path[1024];
        snprintf(path, sizeof path, "%s/%s", argv[1], folders[slot]);
        assert(nftw(path, compare_file, 16, FTW_PHYS) == 0);
    }

    qsort(samples, sample_count, sizeof samples[0], compare_texts); /* A folder's order is the host's. */
    uint64_t count = strtoull(argv[2], NULL, 10);
    uint64_t valid_count = 0;
    for (uint64_t seed = law_seed(); seed < law_seed() + count; seed++) {
        valid_count += compare_damaged(seed);
    }
    printf("%zu files agree, and %llu of %llu damaged texts were Lua\n", file_count,
           (unsigned long long)valid_count, (unsigned long long)count);

    for (size_t slot = 0; slot < sample_count; slot++) {
        free(samples[slot]);
    }
    lua_close(lua);
    return file_count > 100 && valid_count >= count / 10 ? 0 : 1;
}
