/* Finds the statements of a project in C, C++ or Rust, from DWARF.
 *
 * The line table gives the instruction at which each statement starts. Where the compiler has inlined a library's function,
 * such as a lock, the table has only the library's lines. The record of that call then gives the project's line.
 *
 * A statement synchronizes if its code has an atomic instruction, or a call of a function whose name speaks of locks or
 * threads. That needs no disassembler: a false match only makes the search prefer one line more.
 *
 * Two kinds of race have no statement in their window. A line may synchronize twice, as in `term = term + 1`, and C++ loops
 * between a predicate and its wait in a system header. Their sites are also rows of the line table, which has one for each
 * column, so every site is the start of an instruction. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/inside.h"

#include "core/base/hash.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { DEPTH_MAX = 200, PATH_BYTES = 2048, SCANNED_BYTES_MAX = 256 };
enum {
    CALL = 0xe8,
    JUMP = 0xe9,
    INDIRECT = 0xff,
    CALL_BY_SLOT = 0x15,
    JUMP_BY_SLOT = 0x25,
    LOCK_PREFIX = 0xf0
};

struct addresses {
    uint64_t *items;
    uint32_t count, capacity;
};

/* A range of code that belongs to one of the project's functions. */
struct owner {
    uint64_t start, end;
    const char *name;
    int depth; /* Of inlining. */
};

struct search {
    struct symbols_reading *reading;
    struct symbols_lock_sites *sites;
    struct addresses synchronizers; /* Such functions, and the slots that point to them. */
    struct addresses waits;         /* The addresses that wait for a condition variable. */

    /* Of the current compilation unit. */
    const char *folder;
    Dwarf_Files *files;
    struct owner *owners;
    uint32_t owner_count, owner_capacity;
};

/* --- functions that synchronize --- */

static bool has_any(const char *text, const char *const *parts)
{
    while (*parts && !strstr(text, *parts)) {
        parts++;
    }
    return *parts != NULL;
}

/* Mangled names contain their identifiers, so they need no demangling. */
static bool is_synchronizer(const char *name)
{
    static const char *const parts[] = {"mutex",       "Mutex",        "mtx_",
                                        "rwlock",      "RwLock",       "pthread_spin",
                                        "lock_guard",  "unique_lock",  "scoped_lock",
                                        "shared_lock", "pthread_cond", "uv_cond",
                                        "cnd_",        "Condvar",      "condition_variable",
                                        "sem_wait",    "sem_post",     "sem_timedwait",
                                        "atomic",      "Atomic",       "thread_create",
                                        "thread_join", "thrd_",        "St6thread",
                                        "spawn",       "JoinHandle",   "mpsc",
                                        "mpmc",        "St7promise",   "St6future",
                                        NULL};
    return name && has_any(name, parts);
}

static bool is_wait(const char *name)
{
    static const char *const parts[] = {"pthread_cond_wait",
                                        "pthread_cond_timedwait",
                                        "pthread_cond_clockwait",
                                        "18condition_variable4waitE",
                                        "18condition_variable15__do_timed_wait",
                                        NULL};
    return name && has_any(name, parts);
}

static void add_address(struct addresses *list, uint64_t address)
{
    list->items = sim_grow(list->items, &list->capacity, list->count + 1, sizeof address);
    list->items[list->count++] = address;
}

static void sort(struct addresses *list)
{
    if (list->count > 0) {
        qsort(list->items, list->count, sizeof list->items[0], sim_compare_u64);
    }
}

static bool lists(const struct addresses *list, uint32_t count, uint64_t address)
{
    return count > 0 && bsearch(&address, list->items, count, sizeof address, sim_compare_u64);
}

static const char *symbol_name(Elf *elf, size_t table, size_t slot, GElf_Sym *symbol)
{
    GElf_Shdr header;
    Elf_Scn *section = elf_getscn(elf, table);
    bool is_read =
        gelf_getshdr(section, &header) && gelf_getsym(elf_getdata(section, NULL), (int)slot, symbol);
    return is_read ? elf_strptr(elf, header.sh_link, symbol->st_name) : NULL;
}

/* Returns false for an interpreter, whose lines are not those of the user's project. */
static bool find_functions(const struct search *search, bool (*is_wanted)(const char *name),
                           struct addresses *found)
{
    static const char *const interpreters[] = {"Py_BytesMain", "Py_Main", "JLI_Launch", "JNI_CreateJavaVM",
                                               NULL};
    Elf *elf = search->reading->elf;
    GElf_Shdr header;
    GElf_Sym symbol;
    for (Elf_Scn *section = NULL; (section = elf_nextscn(elf, section)) && gelf_getshdr(section, &header);) {
        const char *name = NULL;
        bool is_table = header.sh_type == SHT_SYMTAB || header.sh_type == SHT_DYNSYM;
        for (size_t slot = 0; is_table && (name = symbol_name(elf, elf_ndxscn(section), slot, &symbol));
             slot++) {
            if (has_any(name, interpreters)) {
                return false;
            }
            if (GELF_ST_TYPE(symbol.st_info) == STT_FUNC && symbol.st_value != 0 && is_wanted(name)) {
                add_address(found, symbol.st_value);
            }
        }
    }
    sort(found);

    uint32_t function_count = found->count;
    for (Elf_Scn *section = NULL; (section = elf_nextscn(elf, section)) && gelf_getshdr(section, &header);) {
        GElf_Rela entry;
        Elf_Data *data = header.sh_type == SHT_RELA ? elf_getdata(section, NULL) : NULL;
        for (int slot = 0; data && gelf_getrela(data, slot, &entry); slot++) {
            size_t number = GELF_R_SYM(entry.r_info);
            if (number != 0 ? is_wanted(symbol_name(elf, header.sh_link, number, &symbol))
                            : lists(found, function_count, (uint64_t)entry.r_addend)) {
                add_address(found, entry.r_offset);
            }
        }
    }
    sort(found);
    return true;
}

/* --- instructions --- */

/* The address to which the last four bytes of an instruction refer; 0 if the code ends before them. */
static uint64_t target_of(struct base_bytes code, uint64_t address, size_t end)
{
    return end <= code.size ? address + end + (uint64_t)(int64_t)(int32_t)base_load_u32(code.data + end - 4)
                            : 0;
}

/* A call into a library goes to a stub, which jumps through a slot after at most two short instructions. */
static bool leads_to(const struct search *search, const struct addresses *known, uint64_t address)
{
    enum { STUB_LEAD_BYTES_MAX = 5 };
    struct base_bytes code = symbols_bytes_at(search->reading, address, PF_X);
    for (size_t at = 0; at <= STUB_LEAD_BYTES_MAX && at + 1 < code.size; at++) {
        if (code.data[at] == INDIRECT && code.data[at + 1] == JUMP_BY_SLOT) {
            return lists(known, known->count, target_of(code, address, at + 6));
        }
    }
    return lists(known, known->count, address);
}

static bool is_atomic(struct base_bytes code, size_t at)
{
    /* Two-byte opcodes, such as cmpxchg and xadd; then add, or, and, sub, the immediate forms, and inc or dec. */
    static const uint8_t opcodes[] = {0x0f, 0x01, 0x09, 0x21, 0x29, 0x80, 0x81, 0x83, 0xff};
    size_t opcode_at = at + 1 + (at + 1 < code.size && (code.data[at + 1] & 0xf0) == 0x40);
    bool follows_operand = at > 0 && (code.data[at - 1] & 0xc7) == 0x45; /* As in -16(%rbp). */
    return code.data[at] == LOCK_PREFIX && !follows_operand && opcode_at < code.size &&
           memchr(opcodes, code.data[opcode_at], sizeof opcodes);
}

/* Does the code have an atomic instruction, or call a known function? */
static bool synchronizes(const struct search *search, const struct addresses *known, uint64_t start,
                         uint64_t end)
{
    struct base_bytes code = symbols_bytes_at(search->reading, start, PF_X);
    code.size = end - start < code.size ? end - start : code.size;
    for (size_t at = 0; at < code.size && at < SCANNED_BYTES_MAX; at++) {
        bool is_direct = code.data[at] == CALL || code.data[at] == JUMP;
        bool is_by_slot = code.data[at] == INDIRECT && at + 1 < code.size &&
                          (code.data[at + 1] == CALL_BY_SLOT || code.data[at + 1] == JUMP_BY_SLOT);
        if (is_atomic(code, at) || (is_direct && leads_to(search, known, target_of(code, start, at + 5))) ||
            (is_by_slot && lists(known, known->count, target_of(code, start, at + 6)))) {
            return true;
        }
    }
    return false;
}

/* --- sites --- */

/* Returns false unless the file is the project's. */
static bool find_own_path(const struct search *search, const char *file, char path[PATH_BYTES])
{
    static const char *const foreign[] = {"/.cargo/registry/", "/libsanitizer/", "/compiler-rt/", "/sysdeps/",
                                          "/lib/clang/",       "/libgcc/",       "/csu/",         NULL};
    if (!file) {
        return false;
    }
    bool is_relative = file[0] != '/' && search->folder;
    (void)snprintf(path, PATH_BYTES, "%s%s%s", is_relative ? search->folder : "", is_relative ? "/" : "",
                   file);
    return symbols_is_own_file(path) && !has_any(path, foreign);
}

static void add_site(struct search *search, uint64_t address, const char *path, int line,
                     const char *function, bool is_synchronizing)
{
    struct symbols_lock_sites *sites = search->sites;
    if (address == 0 || line <= 0 || symbols_bytes_at(search->reading, address, PF_X).size == 0) {
        return;
    }

    const char *file = strrchr(path, '/');
    const char *folder = file ? memrchr(path, '/', (size_t)(file - path)) : NULL;
    sites->items = sim_grow(sites->items, &sites->capacity, sites->count + 1, sizeof *sites->items);
    struct symbols_lock_site *site = &sites->items[sites->count++];
    *site = (struct symbols_lock_site){.address = address,
                                       .fingerprint = base_hash_bytes(0, base_bytes_of(function)),
                                       .is_plain = !is_synchronizing};

    /* A name must fit, and must be one word of a list. */
    const char *name = folder && strlen(folder + 1) < 80 ? folder + 1 : file ? file + 1 : path;
    (void)snprintf(site->name, sizeof site->name, "%.80s:%d", name, line);
    for (char *at = site->name; *at != '\0'; at++) {
        *at = (unsigned char)*at < ' ' || strchr(",=~", *at) ? '_' : *at;
    }
    (void)snprintf(site->function, sizeof site->function, "%s", function);
}

/* --- functions and inlined calls --- */

static const char *attribute_text(Dwarf_Die *die, unsigned name)
{
    Dwarf_Attribute attribute;
    return dwarf_formstring(dwarf_attr_integrate(die, name, &attribute));
}

static Dwarf_Word attribute_number(Dwarf_Die *die, unsigned name)
{
    Dwarf_Attribute attribute;
    Dwarf_Word number = 0;
    return dwarf_formudata(dwarf_attr(die, name, &attribute), &number) == 0 ? number : 0;
}

/* Where a walk through the functions is. */
struct scope {
    const char *function; /* The nearest one of the project; NULL outside of code. */
    uint32_t call_site;   /* Inside a library's inlined code: the slot of the project's call, plus 1. */
    int depth;
};

static void add_owner(struct search *search, Dwarf_Die *die, const struct scope *scope)
{
    Dwarf_Addr base = 0;
    Dwarf_Addr start = 0;
    Dwarf_Addr end = 0;
    for (ptrdiff_t next = 0; (next = dwarf_ranges(die, next, &base, &start, &end)) > 0;) {
        search->owners =
            sim_grow(search->owners, &search->owner_capacity, search->owner_count + 1, sizeof(struct owner));
        search->owners[search->owner_count++] = (struct owner){start, end, scope->function, scope->depth};
    }
}

static void see_inlined_call(struct search *search, Dwarf_Die *die, struct scope *scope, bool is_own)
{
    char path[PATH_BYTES];
    struct symbols_lock_sites *sites = search->sites;
    const char *caller =
        search->files ? dwarf_filesrc(search->files, attribute_number(die, DW_AT_call_file), NULL, NULL)
                      : NULL;
    if (!is_own && scope->function && find_own_path(search, caller, path)) {
        Dwarf_Addr base = 0;
        Dwarf_Addr start = 0;
        Dwarf_Addr end = 0;
        uint32_t count = sites->count;
        if (dwarf_ranges(die, 0, &base, &start, &end) > 0 && end > start) {
            add_site(search, start, path, (int)attribute_number(die, DW_AT_call_line), scope->function,
                     false);
        }
        scope->call_site = sites->count > count ? sites->count : 0;
    }

    bool is_synchronizing = is_synchronizer(attribute_text(die, DW_AT_linkage_name)) ||
                            is_synchronizer(attribute_text(die, DW_AT_name));
    if (!is_own && scope->call_site != 0 && is_synchronizing) {
        sites->items[scope->call_site - 1].is_plain = false;
    }
}

static void walk(struct search *search, Dwarf_Die *parent, const struct scope *outer)
{
    Dwarf_Die die;
    for (int status = dwarf_child(parent, &die); status == 0 && outer->depth < DEPTH_MAX;
         status = dwarf_siblingof(&die, &die)) {
        char path[PATH_BYTES];
        struct scope scope = {outer->function, outer->call_site, outer->depth + 1};
        int tag = dwarf_tag(&die);
        bool has_code = dwarf_hasattr(&die, DW_AT_low_pc) || dwarf_hasattr(&die, DW_AT_ranges);
        bool is_function = has_code && (tag == DW_TAG_subprogram || tag == DW_TAG_inlined_subroutine);

        /* A lambda's body has no file of its own. */
        const char *file = is_function ? dwarf_decl_file(&die) : NULL;
        bool is_own = is_function && (!file || find_own_path(search, file, path));
        if (is_function && tag == DW_TAG_inlined_subroutine) {
            see_inlined_call(search, &die, &scope, is_own);
        } else if (tag == DW_TAG_subprogram) {
            scope = (struct scope){.depth = scope.depth};
        }
        if (is_own) {
            const char *name = attribute_text(&die, DW_AT_name);
            scope.function = name ? name : "a function without a name";
            scope.call_site = 0;
            add_owner(search, &die, &scope);
        }
        walk(search, &die, &scope);
    }
}

/* --- the line table --- */

static int compare_owners(const void *left, const void *right)
{
    const struct owner *a = left;
    const struct owner *b = right;
    int order = (a->start > b->start) - (a->start < b->start);
    order = order != 0 ? order : a->depth - b->depth;
    return order != 0 ? order : strcmp(a->name, b->name);
}

/* The innermost function of the project at an address, or NULL. `*next` only grows while the addresses do. */
static const char *owner_at(const struct search *search, uint32_t *next, uint64_t address)
{
    enum { LOOKED_BACK_MAX = 4096 };
    while (*next < search->owner_count && search->owners[*next].start <= address) {
        ++*next;
    }
    for (uint32_t slot = *next; slot > 0 && *next - slot < LOOKED_BACK_MAX; slot--) {
        if (search->owners[slot - 1].start != 0 && address < search->owners[slot - 1].end) {
            return search->owners[slot - 1].name;
        }
    }
    return NULL;
}

struct row {
    uint64_t address;
    const char *file;
    int line;
    bool is_statement;
    bool is_end;
};

static struct row row_at(Dwarf_Lines *lines, size_t slot)
{
    Dwarf_Line *line = dwarf_onesrcline(lines, slot);
    struct row row = {.file = dwarf_linesrc(line, NULL, NULL)};
    Dwarf_Addr address = 0;
    (void)dwarf_lineaddr(line, &address);
    (void)dwarf_lineno(line, &row.line);
    (void)dwarf_linebeginstatement(line, &row.is_statement);
    (void)dwarf_lineendsequence(line, &row.is_end);
    row.address = address;
    return row;
}

/* Consecutive rows of one line. The row at `end` exists. */
struct columns {
    Dwarf_Lines *lines;
    size_t first, end;
};

/* Returns the slot of the first row that synchronizes, or `end`. */
static size_t find_column(const struct search *search, const struct addresses *known, struct columns columns)
{
    size_t slot = columns.first;
    while (slot < columns.end && !synchronizes(search, known, row_at(columns.lines, slot).address,
                                               row_at(columns.lines, slot + 1).address)) {
        slot++;
    }
    return slot;
}

static void add_columns(struct search *search, const struct addresses *known, struct columns columns,
                        const char *path, const char *function)
{
    struct symbols_lock_sites *sites = search->sites;
    for (; (columns.first = find_column(search, known, columns)) < columns.end; columns.first++) {
        struct row row = row_at(columns.lines, columns.first);
        uint32_t slot = sites->count;
        add_site(search, row.address, path, row.line, function, true);
        if (slot < sites->count) {
            sites->items[slot].is_for_applications = true;
            sites->items[slot].is_wait = known == &search->waits;
        }
    }
}

/* The headers in which libstdc++ and libc++ wait. */
static bool may_wait(const char *file)
{
    static const char *const headers[] = {"/condition_variable", "/std_mutex.h", "/gthr-default.h",
                                          "/__mutex_base", NULL};
    return file && has_any(file, headers);
}

/* libdw sorts the rows by address. Several statements may start at one; the last has the instructions. */
static void read_lines(struct search *search, Dwarf_Die *unit)
{
    Dwarf_Lines *lines = NULL;
    size_t count = 0;
    uint32_t next_owner = 0;
    if (dwarf_getsrclines(unit, &lines, &count) != 0) {
        return;
    }

    for (size_t slot = 0, end = 0; slot < count; slot = end) {
        char path[PATH_BYTES];
        struct row row = row_at(lines, slot);
        struct row after = row;
        bool is_statement = false;
        for (end = slot; end < count && !after.is_end && after.line == row.line && after.file == row.file;) {
            is_statement |= after.is_statement;
            after = ++end < count ? row_at(lines, end) : after;
        }
        end += end == slot;

        struct columns columns = {lines, slot, end < count ? end : count - 1};
        if (after.address <= row.address) {
            continue;
        }
        if (!find_own_path(search, row.file, path)) {
            if (may_wait(row.file)) {
                add_columns(search, &search->waits, columns, path, "a wait, after its predicate");
            }
            continue;
        }

        /* An optimiser may leave a call such as `cv.wait(lock)` without the mark of a statement. */
        bool is_synchronizing = synchronizes(search, &search->synchronizers, row.address, after.address);
        const char *function =
            is_statement || is_synchronizing ? owner_at(search, &next_owner, row.address) : NULL;
        if (function) {
            add_site(search, row.address, path, row.line, function, is_synchronizing);
        }
        if (function && is_synchronizing) {
            columns.first = find_column(search, &search->synchronizers, columns) + 1;
            add_columns(search, &search->synchronizers, columns, path, function);
        }
    }
}

/* --- the whole file --- */

/* Of the sites at one address, the one that synchronizes comes first, and stays. */
static int compare_sites(const void *left, const void *right)
{
    const struct symbols_lock_site *a = left;
    const struct symbols_lock_site *b = right;
    int order = sim_compare_u64(&a->address, &b->address);
    order = order != 0 ? order : a->is_for_applications - b->is_for_applications;
    order = order != 0 ? order : a->is_plain - b->is_plain;
    order = order != 0 ? order : strcmp(a->name, b->name);
    return order != 0 ? order : strcmp(a->function, b->function);
}

static int compare_names(const void *left, const void *right)
{
    const struct symbols_lock_site *a = left;
    const struct symbols_lock_site *b = right;
    int order = strcmp(a->name, b->name);
    return order != 0 ? order : compare_sites(a, b);
}

/* A hold names a line, and so applies to all of its sites. They therefore agree on whether it synchronizes. */
static void finish(struct symbols_lock_sites *sites)
{
    qsort(sites->items, sites->count, sizeof *sites->items, compare_names);
    for (uint32_t first = 0, end = 0; first < sites->count; first = end) {
        bool is_plain = true;
        for (end = first; end < sites->count && strcmp(sites->items[end].name, sites->items[first].name) == 0;
             end++) {
            is_plain &= sites->items[end].is_plain;
        }
        for (uint32_t slot = first; slot < end; slot++) {
            sites->items[slot].is_plain = is_plain;
        }
    }

    qsort(sites->items, sites->count, sizeof *sites->items, compare_sites);
    uint32_t count = 0;
    for (uint32_t slot = 0; slot < sites->count; slot++) {
        if (count == 0 || sites->items[count - 1].address != sites->items[slot].address) {
            sites->items[count++] = sites->items[slot];
        }
    }
    sites->count = count;
}

void symbols_read_statements(struct symbols_reading *reading, struct symbols_lock_sites *sites)
{
    struct search search = {.reading = reading, .sites = sites};
    Dwarf *dwarf = dwarf_begin_elf(reading->elf, DWARF_C_READ, NULL);
    bool is_project = dwarf && find_functions(&search, is_synchronizer, &search.synchronizers) &&
                      find_functions(&search, is_wait, &search.waits);

    Dwarf_Die unit;
    for (Dwarf_CU *next = NULL;
         is_project && dwarf_get_units(dwarf, next, &next, NULL, NULL, &unit, NULL) == 0;) {
        search.folder = attribute_text(&unit, DW_AT_comp_dir);
        search.owner_count = 0;
        if (dwarf_getsrcfiles(&unit, &search.files, NULL) != 0) {
            search.files = NULL;
        }

        walk(&search, &unit, &(struct scope){0});
        if (search.owner_count > 0) {
            qsort(search.owners, search.owner_count, sizeof *search.owners, compare_owners);
            read_lines(&search, &unit);
        }
    }
    if (sites->count > 0) {
        finish(sites);
    }

    free(search.owners);
    free(search.waits.items);
    free(search.synchronizers.items);
    (void)dwarf_end(dwarf);
}
