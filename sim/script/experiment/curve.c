/* Reads a published curve from two CSV columns: { file = "wan.csv", x = "f0", y = "q" }. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/experiment/csv.h"
#include "sim/script/scenario.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define COUNT(list) (sizeof(list) / sizeof((list)[0]))

enum { PATH_MAX_BYTES = 1024, POINTS_MAX = 1000000, ROWS_MAX = 8 };

struct reading {
    const char *file;
    const char *x; /* NULL: the first column. */
    const char *y; /* NULL: the second column. */
    const char *x_unit;
    const char *y_unit;
    const char *title;
};

/* A row filter: the column must contain this text. */
struct wanted {
    const char *column;
    const char *value;
    size_t place;
};

/* Restricted to the scenario's folder, like `require`. */
static void find_path(lua_State *lua, const struct script_path *path, const char *name,
                      char out[PATH_MAX_BYTES])
{
    const char *main = script_state_of(lua)->sources->items[0].path;
    const char *slash = strrchr(main, '/');
    int size = snprintf(out, PATH_MAX_BYTES, "%.*s%s", slash ? (int)(slash - main) + 1 : 0, main, name);
    if (name[0] == '\0' || name[0] == '/' || strstr(name, "..") || size >= PATH_MAX_BYTES) {
        script_path_error(lua, path, "found the file \"%.100s\", expected one in the scenario's folder",
                          name);
    }
}

static size_t find_column(lua_State *lua, const struct script_path *path, const char *file,
                          const struct script_csv *head, const char *name)
{
    char names[300] = "";
    size_t used = 0;
    for (size_t i = 0; i < head->count; i++) {
        if (strcmp(head->cells[i], name) == 0) {
            return i;
        }
        int more = snprintf(names + used, sizeof names - used, " %s", head->cells[i]);
        used += more > 0 && (size_t)more < sizeof names - used ? (size_t)more : 0;
    }
    for (size_t i = 0; i < head->count; i++) {
        if (strcasecmp(head->cells[i], name) == 0) {
            return i;
        }
    }
    names[used] = '\0';
    script_path_error(lua, path, "found \"%.60s\", expected a column of %.200s:%s", name, file, names);
}

/* Read rows = { mode = "quorum" }. The table on the Lua stack owns the strings. */
static size_t read_rows(lua_State *lua, const struct script_path *path, struct wanted rows[ROWS_MAX])
{
    struct script_path inner = script_path_in(path, "rows");
    size_t count = 0;
    if (lua_getfield(lua, -1, "rows") != LUA_TNIL) {
        lua_pushnil(lua);
        for (; lua_next(lua, -2) != 0; lua_pop(lua, 1)) {
            bool is_text = lua_type(lua, -1) == LUA_TSTRING;
            if (lua_type(lua, -2) != LUA_TSTRING || !is_text || count == ROWS_MAX) {
                script_path_error(lua, &inner, "expected { column = \"text\" } with at most %d columns",
                                  ROWS_MAX);
            }
            rows[count++] = (struct wanted){.column = lua_tostring(lua, -2), .value = lua_tostring(lua, -1)};
        }
    }
    lua_pop(lua, 1);
    return count;
}

static bool is_wanted(const struct script_csv *csv, const struct wanted *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (rows[i].place >= csv->count || strcmp(csv->cells[rows[i].place], rows[i].value) != 0) {
            return false;
        }
    }
    return true;
}

/* Parse a column of the current row; sets `is_empty` if the cell is missing. */
static double take(lua_State *lua, const struct script_path *path, const char *file, struct script_csv *csv,
                   size_t place, bool *is_empty)
{
    const char *cell = place < csv->count ? csv->cells[place] : "";
    double number = script_csv_local_number(csv, cell);
    *is_empty = cell[0] == '\0';
    if (!*is_empty && !isfinite(number)) {
        script_path_error(lua, path, "%.300s:%" PRIu32 ": found \"%.60s\", expected a number%s", file,
                          csv->line, cell, strpbrk(cell, ",.") ? " with one unambiguous decimal mark" : "");
    }
    return number;
}

/* Copy the file into Lua-owned memory, which the parser may modify. */
static char *load_text(lua_State *lua, const struct script_path *path, const char *file)
{
    char error[SCRIPT_TEXT_MAX];
    struct script_source *table = script_source_add_table(script_state_of(lua)->sources, file, error);
    if (!table) {
        script_path_error(lua, path, "%s", error);
    }
    table->is_curve = true;

    const char *text = script_push_table_text(lua, path, table);
    size_t size = strlen(text) + 1;
    char *copy = memcpy(lua_newuserdatauv(lua, size, 0), text, size);
    lua_remove(lua, -2);
    return copy;
}

/* Returns whether the scenario names any column, so that the table must have a header. */
static bool seek_table(struct script_csv *csv, const struct reading *reading, const struct wanted *rows,
                       size_t row_count)
{
    const char *names[ROWS_MAX + 2] = {NULL};
    size_t count = 0;
    for (; count < row_count; count++) {
        names[count] = rows[count].column;
    }
    if (reading->x) {
        names[count++] = reading->x;
    }
    if (reading->y) {
        names[count++] = reading->y;
    }
    script_csv_seek(csv, names, count);
    return count > 0;
}

static void read_points(lua_State *lua, const struct script_path *path, const char *file,
                        const struct reading *reading, struct wanted *rows, size_t row_count,
                        struct base_arena *arena, struct script_curve *out)
{
    char *text = load_text(lua, path, file);
    size_t lines = 1;
    for (const char *at = text; *at != '\0'; at++) {
        lines += *at == '\n';
    }
    if (lines > POINTS_MAX) {
        script_path_error(lua, path, "%.300s: found %zu lines, expected at most %d", file, lines, POINTS_MAX);
    }
    struct script_csv *csv = lua_newuserdatauv(lua, sizeof *csv, 0);
    double *x = base_arena_alloc(arena, lines * sizeof *x);
    double *y = base_arena_alloc(arena, lines * sizeof *y);
    script_csv_init(csv, text);
    bool has_names = seek_table(csv, reading, rows, row_count);
    bool has_row = script_csv_next(csv);
    bool has_head = has_row && (has_names || csv->cells[0][0] == '\0' ||
                                strspn(csv->cells[0], "+-.,0123456789eE") < strlen(csv->cells[0]));
    size_t places[2] = {0, 1};
    const char *const names[2] = {reading->x, reading->y};
    for (size_t i = 0; has_row && i < 2; i++) {
        places[i] = names[i] ? find_column(lua, path, file, csv, names[i]) : places[i];
    }
    for (size_t i = 0; has_row && i < row_count; i++) {
        rows[i].place = find_column(lua, path, file, csv, rows[i].column);
    }
    for (has_row = has_head ? script_csv_next(csv) : has_row; has_row; has_row = script_csv_next(csv)) {
        bool is_empty[2];
        if (is_wanted(csv, rows, row_count)) {
            x[out->count] =
                take(lua, path, file, csv, places[0], &is_empty[0]) * script_unit_size(reading->x_unit);
            y[out->count] =
                take(lua, path, file, csv, places[1], &is_empty[1]) * script_unit_size(reading->y_unit);
            out->count += !is_empty[0] && !is_empty[1];
        }
    }
    if (csv->error) {
        script_path_error(lua, path, "%.300s:%" PRIu32 ": %s", file, csv->line, csv->error);
    }
    if (out->count == 0) {
        script_path_error(lua, path, "%.300s: no row has numbers in both columns", file);
    }
    out->x = x;
    out->y = y;
    lua_pop(lua, 2);
}

void script_read_curve(lua_State *lua, const struct script_path *path, struct base_arena *arena,
                       const struct script_scenario *scenario, struct script_curve *out)
{
#define CURVE(member)                                                                                        \
    {                                                                                                        \
#member, SCRIPT_TEXT, offsetof(struct reading, member), 0, 0, NULL                                   \
    }
    static const struct script_key keys[] = {CURVE(file),
                                             CURVE(x),
                                             CURVE(y),
                                             CURVE(x_unit),
                                             CURVE(y_unit),
                                             CURVE(title),
                                             {"rows", SCRIPT_TABLE, 0, 0, 0, NULL},
                                             {"where", SCRIPT_TABLE, 0, 0, 0, NULL}};
#undef CURVE
    struct reading reading = {.file = NULL};
    struct wanted rows[ROWS_MAX];
    char file[PATH_MAX_BYTES];
    *out = (struct script_curve){.title = NULL};
    script_read_table(lua, -1, path, keys, COUNT(keys), &reading);
    if (!reading.file) {
        script_path_error(lua, path, "found no file, expected the name of a CSV file");
    }
    find_path(lua, path, reading.file, file);
    size_t row_count = read_rows(lua, path, rows);
    read_points(lua, path, file, &reading, rows, row_count, arena, out);
    out->title = script_keep(arena, reading.title);
    out->where_count = script_read_where(lua, path, "where", arena, scenario, &out->where);
}
