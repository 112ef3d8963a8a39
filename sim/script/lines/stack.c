/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/lines/stack.h"

#include "sim/base/memory.h"
#include "sim/script/lines/statement.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum { LEVELS_MAX = 200 }; /* Reading a level costs as much as all levels before it. */

/* A line as Lua reports it. A statement that spans lines has several sites. */
struct script_site {
    const struct script_source *source;
    uint32_t function_line, line;
    uint32_t caller;
    uint32_t statement;
};

void script_statements_init(struct script_statements *statements)
{
    *statements = (struct script_statements){0};
    uint32_t empty = script_statements_add_text(statements, "");
    assert(empty == 0);
}

void script_statements_release(struct script_statements *statements)
{
    free(statements->items);
    free(statements->sites);
    free(statements->texts);
}

uint32_t script_statements_add_text(struct script_statements *statements, const char *text)
{
    uint32_t offset = statements->text_bytes;
    uint32_t size = (uint32_t)strlen(text) + 1;
    statements->texts = sim_grow(statements->texts, &statements->text_capacity, offset + size, 1);
    memcpy(statements->texts + offset, text, size);
    statements->text_bytes += size;
    return offset;
}

static bool is_same(const struct script_statements *statements, uint32_t number,
                    const struct script_statement_text *text)
{
    const struct script_statement *statement = &statements->items[number - 1];
    return statement->line == text->line && strcmp(statements->texts + statement->text, text->text) == 0;
}

static uint32_t add_statement(struct script_statements *statements, const struct script_site *site)
{
    struct script_statement_text text;
    script_statement_at(site->source->tree, site->function_line, site->line, &text);

    /* The caller's text includes a function that is written on its line. */
    for (const struct script_site *other = statements->sites;
         other < statements->sites + statements->site_count; other++) {
        if (other->source != site->source) {
            continue;
        }
        if (other->statement == site->caller && other->line == site->line) {
            return site->caller;
        }
        if (other->caller == site->caller && is_same(statements, other->statement, &text)) {
            return other->statement;
        }
    }

    statements->items =
        sim_grow(statements->items, &statements->capacity, statements->count + 1, sizeof *statements->items);
    statements->items[statements->count++] =
        (struct script_statement){.line = text.line,
                                  .caller = site->caller,
                                  .text = script_statements_add_text(statements, text.text),
                                  .has_variables = text.has_variables};
    return statements->count;
}

static uint32_t statement_of(struct script_statements *statements, struct script_site site)
{
    for (uint32_t slot = statements->site_count; slot-- > 0;) {
        const struct script_site *known = &statements->sites[slot];
        if (known->line == site.line && known->caller == site.caller &&
            known->function_line == site.function_line && known->source == site.source) {
            return known->statement;
        }
    }

    site.statement = add_statement(statements, &site);
    statements->sites =
        sim_grow(statements->sites, &statements->site_capacity, statements->site_count + 1, sizeof site);
    statements->sites[statements->site_count++] = site;
    return site.statement;
}

const struct script_source *script_own_source(lua_State *lua, const lua_Debug *record)
{
    const struct script_source *source = script_source_named(script_state_of(lua)->sources, record->source);
    if (source && source->module && !source->is_typed) {
        return NULL;
    }
    return source;
}

struct script_position script_statements_locate(struct script_statements *statements, lua_State *thread)
{
    /* The innermost first. In a deep recursion, the last slot has the outermost. */
    struct script_site sites[SCRIPT_CALLERS_MAX];
    uint32_t count = 0;
    struct script_position position = {.is_direct = true};

    lua_Debug record;
    for (int level = 0; level < LEVELS_MAX && lua_getstack(thread, level, &record) == 1; level++) {
        (void)lua_getinfo(thread, "Sl", &record);
        const struct script_source *source = script_own_source(thread, &record);
        if (source && record.currentline > 0) {
            count -= count == SCRIPT_CALLERS_MAX;
            sites[count++] = (struct script_site){.source = source,
                                                  .function_line = (uint32_t)record.linedefined,
                                                  .line = (uint32_t)record.currentline};
            if (source->is_typed && record.linedefined == 1) { /* The prompt has called it. */
                sites[count - 1].function_line = 0;
                break;
            }
        } else if (count == 0 && position.is_direct && strcmp(record.what, "C") != 0) {
            position.is_direct = false;
            position.is_built_in = !script_source_named(script_state_of(thread)->sources, record.source);
        }
    }

    while (count-- > 0) {
        sites[count].caller = position.statement;
        position.statement = statement_of(statements, sites[count]);
    }
    return position;
}
