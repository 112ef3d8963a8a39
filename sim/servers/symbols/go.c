/* Lists the functions of a Go program, from its function table. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/go_table.h"

#include <stdio.h>
#include <string.h>

enum { PROLOGUE_BYTES = 32 };

/* The package is the first `size` bytes of the name. */
static bool is_standard(const char *name, size_t size)
{
    static const char roots[] =
        " archive bufio bytes cmp compress container context crypto database debug embed encoding errors "
        "expvar"
        " flag fmt go hash html image index internal io iter log maps math mime net os path plugin reflect"
        " regexp runtime slices sort strconv strings sync syscall testing text time unicode unique vendor "
        "weak ";
    char word[32];
    (void)snprintf(word, sizeof word, " %.*s ", (int)(strcspn(name, "/") < size ? strcspn(name, "/") : size),
                   name);
    return strstr(roots, word) != NULL;
}

/* Names read "host.tld/folder/package.(*Type).Method", and may have type arguments in brackets. */
static size_t package_size(const char *name)
{
    const char *slash = memrchr(name, '/', strcspn(name, "[("));
    const char *dot = strchr(slash ? slash : name, '.');
    return dot ? (size_t)(dot - name) : 0;
}

static bool is_written_by_hand(const char *name, const char *file)
{
    const char *ending = strrchr(file, '.');
    return ending && strcmp(ending, ".go") == 0 && !strstr(file, ".pb.") && !strstr(file, "_cgo_") &&
           !strchr(name, ':');
}

bool symbols_is_own_go(const char *name, const char *file)
{
    size_t size = package_size(name);
    return size > 0 && !is_standard(name, size) && is_written_by_hand(name, file);
}

static void add(struct go_table *table, const char *name, const char *file, uint32_t line, int id,
                struct symbols_site site)
{
    struct symbols_reading *reading = table->reading;
    const char *package = symbols_keep(reading, name, package_size(name));
    bool is_own = id != table->wrapper_id && symbols_is_own_go(name, file);
    if (name[0] != '\0') {
        symbols_add(reading, (struct symbols_entry){{.name = symbols_keep(reading, name, strlen(name)),
                                                     .package = package,
                                                     .file = symbols_keep(reading, file, strlen(file)),
                                                     .line = line,
                                                     .is_own = is_own},
                                                    site});
    }
}

/* "cmp 16(%r14), %rsp; jbe", or with r12 for a large frame. */
static uint64_t find_stack_check(const struct go_table *table, uint64_t entry, uint64_t size)
{
    struct base_bytes code = symbols_bytes_at(table->reading, entry, PF_X);
    for (uint64_t at = 0; at < PROLOGUE_BYTES && at < size; at++) {
        uint64_t compare = go_load(code, at, 4);
        if ((compare == 0x10663b49 || compare == 0x10663b4d) &&
            (go_load(code, at + 4, 1) == 0x76 || go_load(code, at + 4, 2) == 0x860f)) {
            return entry + at + 4;
        }
    }
    return 0;
}

/* Adds a site for the first instruction of each inlined call. */
static void add_inlined(struct go_table *table, uint64_t record, uint64_t entry, const char *host)
{
    struct go_inlining inlining = go_inlining_of(table, record);
    if (inlining.calls == 0) {
        return;
    }
    uint8_t seen[GO_INLINED_MAX / 8] = {0};
    host = symbols_keep(table->reading, host, strlen(host));
    for (struct go_cursor code = go_cursor_of(table, inlining.calls); go_advance(table, &code);) {
        if (code.value >= GO_INLINED_MAX || (seen[code.value / 8] >> code.value % 8 & 1)) {
            continue;
        }
        seen[code.value / 8] |= (uint8_t)(1 << code.value % 8);
        struct go_inlined_call call = go_inlined_call(table, &inlining, code.value);
        uint32_t line = table->is_1_20
                            ? call.line
                            : go_value_at(table, go_u32(table, record + GO_FUNC_LINES), code.start);
        add(table, call.name, go_file_at(table, record, code.start), line, call.id,
            (struct symbols_site){.address = entry + code.start, .host = host});
    }
}

static void add_function(struct go_table *table, uint64_t slot)
{
    uint64_t record = go_record_at(table, slot);
    uint64_t entry = table->text + go_u32(table, record);
    uint32_t size = go_function_size(table, slot);
    const char *name = go_text_at(table, GO_HEADER_NAMES, go_u32(table, record + GO_FUNC_NAME));
    uint32_t line = table->is_1_20 ? go_u32(table, record + GO_FUNC_LINE)
                                   : go_value_at(table, go_u32(table, record + GO_FUNC_LINES), 0);
    add(table, name, go_file_at(table, record, 0), line,
        (int)go_load(table->bytes, go_id_offset(table, record), 1),
        (struct symbols_site){.address = entry, .stack_check = find_stack_check(table, entry, size)});
    add_inlined(table, record, entry, name);
}

static bool is_go_program(Elf *elf)
{
    size_t names = 0;
    GElf_Shdr section;
    (void)elf_getshdrstrndx(elf, &names);
    for (Elf_Scn *next = NULL; (next = elf_nextscn(elf, next)) && gelf_getshdr(next, &section);) {
        const char *name = elf_strptr(elf, names, section.sh_name);
        if (name && (strstr(name, ".gopclntab") || strcmp(name, ".go.buildinfo") == 0)) {
            return true;
        }
    }
    return false;
}

static void find_wrapper_id(struct go_table *table)
{
    uint32_t counts[UINT8_MAX + 1] = {0};
    for (uint64_t slot = 0; slot < go_header(table, GO_HEADER_COUNT); slot++) {
        uint64_t record = go_record_at(table, slot);
        int id = (int)go_load(table->bytes, go_id_offset(table, record), 1);
        if (id != 0 && strcmp(go_file_at(table, record, 0), "<autogenerated>") == 0) {
            counts[id]++;
            table->wrapper_id =
                table->wrapper_id < 0 || counts[id] > counts[table->wrapper_id] ? id : table->wrapper_id;
        }
    }
}

enum symbols_source symbols_read_go(struct symbols_reading *reading)
{
    struct go_table table;
    reading->symbols->hides_inlining = is_go_program(reading->elf);
    if (!symbols_find_go_table(reading, &table)) {
        return SYMBOLS_NONE;
    }
    reading->symbols->hides_inlining &= !table.has_trees;
    find_wrapper_id(&table);
    for (uint64_t slot = 0; slot < go_header(&table, GO_HEADER_COUNT); slot++) {
        add_function(&table, slot);
    }
    return reading->count > 0 ? SYMBOLS_GO : SYMBOLS_NONE;
}

struct body_search {
    const char *name;
    uint64_t address;
};

static void find_body(const struct go_table *table, void *context)
{
    enum { SHORT_BRANCH = 0x76, SHORT_BRANCH_BYTES = 2, LONG_BRANCH_BYTES = 6 };
    struct body_search *search = context;
    for (uint64_t slot = 0; search->address == 0 && slot < go_header(table, GO_HEADER_COUNT); slot++) {
        uint64_t record = go_record_at(table, slot);
        if (strcmp(go_text_at(table, GO_HEADER_NAMES, go_u32(table, record + GO_FUNC_NAME)), search->name) !=
            0) {
            continue;
        }

        uint64_t branch =
            find_stack_check(table, table->text + go_u32(table, record), go_function_size(table, slot));
        if (branch != 0) {
            bool is_short = go_load(symbols_bytes_at(table->reading, branch, PF_X), 0, 1) == SHORT_BRANCH;
            search->address = branch + (is_short ? SHORT_BRANCH_BYTES : LONG_BRANCH_BYTES);
        }
    }
}

uint64_t symbols_find_go_body(const char *path, const char *name)
{
    struct body_search search = {.name = name};
    (void)symbols_with_go_table(path, find_body, &search);
    return search.address;
}
