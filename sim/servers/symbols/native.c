/* Reads the functions of C, C++ and Rust: from DWARF, which knows files and inlining, and then those that
 * only the symbol table has. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/inside.h"

#include "sim/base/affixes.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { NAME_BYTES_MAX = 1024, DEPTH_MAX = 200, RUST_HASH_LENGTH = 19 };

/* The demangler knows only the older of Rust's two schemes. For the newer, DWARF's namespaces give the name. */
struct alias {
    const char *symbol;
    const char *name;
};

struct aliases {
    struct alias *items;
    uint32_t count;
    uint32_t capacity;
};

/* Where a walk through DWARF is. */
struct scope {
    const char *folder;    /* Of the compilation. */
    const char *namespace; /* "a::b::" */
    const char *host;      /* The function whose code this is, or NULL. */
    int depth;
    struct aliases *aliases;
};

/* Overloads share a name, so the parameters go. So do Rust's hash and a compiler's ".isra.0". */
static const char *keep_name(struct symbols_reading *reading, const char *symbol)
{
    char plain[NAME_BYTES_MAX];
    bool is_mangled = sim_starts_with(symbol, "_Z");
    (void)snprintf(plain, sizeof plain, "%.*s", (int)(is_mangled ? strlen(symbol) : strcspn(symbol, ".")),
                   symbol);
    char *readable = is_mangled ? symbols_demangle(symbol) : NULL;
    const char *name = readable ? readable : plain;
    const char *end = strrchr(name, ')');
    for (int depth = 0; end && end > name && (depth += (*end == ')') - (*end == '(')) > 0;) {
        end--;
    }
    size_t size = end && end > name ? (size_t)(end - name) : strlen(name);
    size -= size > RUST_HASH_LENGTH && sim_starts_with(name + size - RUST_HASH_LENGTH, "::h") &&
                    strspn(name + size - RUST_HASH_LENGTH + 3, "0123456789abcdef") == RUST_HASH_LENGTH - 3
                ? RUST_HASH_LENGTH
                : 0;
    name = symbols_keep(reading, name, size);
    free(readable);
    return name;
}

bool symbols_is_own_file(const char *file)
{
    return !strstr(file, "/usr/include/") && !strstr(file, "/include/c++/") && !strstr(file, "/lib/gcc/") &&
           !sim_starts_with(file, "/rustc/") && !sim_starts_with(file, "/rust/deps/");
}

static bool is_own(const char *name, const char *file)
{
    static const char *const foreign[] = {"std::",        "core::",    "alloc::",
                                          "__",           "_start",    "_init",
                                          "_fini",        "_GLOBAL__", "non-virtual thunk",
                                          "virtual thunk"};
    for (size_t i = 0; i < sizeof foreign / sizeof foreign[0]; i++) {
        if (sim_starts_with(name, foreign[i])) {
            return false;
        }
    }
    return symbols_is_own_file(file);
}

static void add(struct symbols_reading *reading, const char *name, const char *file, int line,
                struct symbols_site site)
{
    const char *slash = strrchr(file, '/');
    symbols_add(reading, (struct symbols_entry){{.name = name,
                                                 .package = symbols_keep(reading, file,
                                                                         slash ? (size_t)(slash - file) : 0),
                                                 .file = symbols_keep(reading, file, strlen(file)),
                                                 .line = (uint32_t)line,
                                                 .is_own = is_own(name, file)},
                                                site});
}

/* --- DWARF --- */

static const char *attribute_text(Dwarf_Die *die, unsigned name)
{
    Dwarf_Attribute attribute;
    return dwarf_formstring(dwarf_attr_integrate(die, name, &attribute));
}

static const char *name_of(struct symbols_reading *reading, Dwarf_Die *die)
{
    const char *symbol = attribute_text(die, DW_AT_linkage_name);
    const char *plain = attribute_text(die, DW_AT_name);
    return symbol ? keep_name(reading, symbol) : plain ? symbols_keep(reading, plain, strlen(plain)) : NULL;
}

static void maybe_add_alias(struct symbols_reading *reading, Dwarf_Die *die, const struct scope *scope)
{
    char name[2 * NAME_BYTES_MAX];
    struct aliases *aliases = scope->aliases;
    const char *symbol = attribute_text(die, DW_AT_linkage_name);
    if (symbol && sim_starts_with(symbol, "_R") && dwarf_hasattr(die, DW_AT_name) && dwarf_diename(die)) {
        (void)snprintf(name, sizeof name, "%s%s", scope->namespace, dwarf_diename(die));
        aliases->items =
            sim_grow(aliases->items, &aliases->capacity, aliases->count + 1, sizeof(struct alias));
        aliases->items[aliases->count++] =
            (struct alias){keep_name(reading, symbol), symbols_keep(reading, name, strlen(name))};
    }
}

static int compare_aliases(const void *a, const void *b)
{
    return strcmp(((const struct alias *)a)->symbol, ((const struct alias *)b)->symbol);
}

static void apply_alias(const struct aliases *aliases, const char **name)
{
    if (!*name) {
        return;
    }

    const struct alias key = {.symbol = *name};
    const struct alias *alias = bsearch(&key, aliases->items, aliases->count, sizeof key, compare_aliases);
    if (alias) {
        *name = alias->name;
    }
}

/* The first range is the hot part of a function that the compiler has split. */
static uint64_t entry_of(Dwarf_Die *die)
{
    Dwarf_Addr address = 0;
    Dwarf_Addr base;
    Dwarf_Addr end;
    return dwarf_entrypc(die, &address) == 0 || dwarf_ranges(die, 0, &base, &address, &end) > 0 ? address : 0;
}

/* Returns the function's name, or NULL if this entry has no code. */
static const char *add_die(struct symbols_reading *reading, Dwarf_Die *die, const struct scope *scope)
{
    char file[2 * NAME_BYTES_MAX];
    int line = 0;
    uint64_t address = entry_of(die);
    const char *name = address == 0 ? NULL : name_of(reading, die);
    if (!name) {
        return NULL;
    }
    const char *path = dwarf_decl_file(die);
    bool is_relative = path && path[0] != '/' && scope->folder;
    (void)snprintf(file, sizeof file, "%s%s%s", is_relative ? scope->folder : "", is_relative ? "/" : "",
                   path ? path : "");
    (void)dwarf_decl_line(die, &line);
    const char *host = dwarf_tag(die) == DW_TAG_inlined_subroutine ? scope->host : NULL;
    add(reading, name, file, line, (struct symbols_site){.address = address, .host = host});
    return name;
}

static void walk(struct symbols_reading *reading, Dwarf_Die *parent, const struct scope *scope)
{
    Dwarf_Die die;
    for (int status = dwarf_child(parent, &die); status == 0 && scope->depth < DEPTH_MAX;
         status = dwarf_siblingof(&die, &die)) {
        char namespace[NAME_BYTES_MAX];
        struct scope inner = *scope;
        int tag = dwarf_tag(&die);
        inner.depth++;
        if (tag == DW_TAG_subprogram) {
            maybe_add_alias(reading, &die, scope);
            inner.host = add_die(reading, &die, scope);
        } else if (tag == DW_TAG_inlined_subroutine && scope->host) {
            (void)add_die(reading, &die, scope);
        } else if ((tag == DW_TAG_namespace || tag == DW_TAG_structure_type) && dwarf_diename(&die)) {
            (void)snprintf(namespace, sizeof namespace, "%s%s::", scope->namespace, dwarf_diename(&die));
            inner.namespace = namespace;
        }
        walk(reading, &die, &inner);
    }
}

static void read_dwarf(struct symbols_reading *reading)
{
    Dwarf *dwarf = dwarf_begin_elf(reading->elf, DWARF_C_READ, NULL);
    Dwarf_Die unit;
    struct aliases aliases = {0};
    for (Dwarf_CU *next = NULL; dwarf && dwarf_get_units(dwarf, next, &next, NULL, NULL, &unit, NULL) == 0;) {
        walk(reading, &unit,
             &(struct scope){.folder = attribute_text(&unit, DW_AT_comp_dir),
                             .namespace = "",
                             .aliases = &aliases});
    }
    if (aliases.count > 0) {
        qsort(aliases.items, aliases.count, sizeof aliases.items[0], compare_aliases);
    }
    for (uint32_t i = 0; i < reading->count && aliases.count > 0; i++) {
        apply_alias(&aliases, &reading->entries[i].function.name);
        apply_alias(&aliases, &reading->entries[i].site.host);
    }
    free(aliases.items);
    (void)dwarf_end(dwarf);
}

/* --- symbol tables --- */

static Elf_Scn *find_section(Elf *elf, uint32_t type, GElf_Shdr *section)
{
    Elf_Scn *next = NULL;
    while ((next = elf_nextscn(elf, next)) && !(gelf_getshdr(next, section) && section->sh_type == type)) {
    }
    return next;
}

/* Returns whether the table has a function, be it known or not. */
static bool read_table(struct symbols_reading *reading, uint32_t type)
{
    GElf_Shdr section = {0};
    GElf_Sym symbol;
    Elf_Data *data = elf_getdata(find_section(reading->elf, type, &section), NULL);
    uint32_t known_count = reading->count;
    uint64_t *known = sim_allocate((known_count + 1) * sizeof known[0]);
    bool has_function = false;
    for (uint32_t i = 0; i < known_count; i++) {
        known[i] = reading->entries[i].site.host ? 0 : reading->entries[i].site.address;
    }
    qsort(known, known_count, sizeof known[0], sim_compare_u64);
    for (int i = 0; data && gelf_getsym(data, i, &symbol); i++) {
        const char *name = elf_strptr(reading->elf, section.sh_link, symbol.st_name);
        if (GELF_ST_TYPE(symbol.st_info) != STT_FUNC || symbol.st_shndx == SHN_UNDEF || symbol.st_size == 0 ||
            !name || strstr(name, ".cold") ||
            strstr(name, ".part.")) { /* Those are fragments, which nothing calls. */
            continue;
        }
        has_function = true;
        if (!bsearch(&symbol.st_value, known, known_count, sizeof known[0], sim_compare_u64)) {
            add(reading, keep_name(reading, name), "", 0, (struct symbols_site){.address = symbol.st_value});
        }
    }
    free(known);
    return has_function;
}

enum symbols_source symbols_read_native(struct symbols_reading *reading)
{
    read_dwarf(reading);
    uint32_t described_count = reading->count;
    bool is_described = false; /* A prebuilt library may bring DWARF into a program that has none. */
    for (uint32_t i = 0; i < described_count; i++) {
        is_described |= reading->entries[i].function.is_own;
    }
    bool has_table = read_table(reading, SHT_SYMTAB);
    for (uint32_t i = described_count; i < reading->count && is_described; i++) {
        reading->entries[i].function.is_own = false; /* Start-up code and prebuilt libraries. */
    }
    if (has_table || described_count > 0) {
        return is_described ? SYMBOLS_DWARF : SYMBOLS_TABLE;
    }
    return read_table(reading, SHT_DYNSYM) ? SYMBOLS_EXPORTED : SYMBOLS_NONE;
}
