/* Reads the function table that the Go runtime needs for stack traces, and that strip therefore keeps.
 * The layouts are those of runtime/symtab.go from Go 1.18 on. Every offset in the file is untrusted. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/symbols/inside.h"

#include <stdio.h>
#include <string.h>

#define MAGIC_1_18 0xfffffff0u
#define MAGIC_1_20 0xfffffff1u

/* Words of pcHeader and of moduledata, and offsets in a _func record. */
enum {
    HEADER_COUNT = 1,
    HEADER_TEXT = 3,
    HEADER_NAMES,
    HEADER_UNITS,
    HEADER_FILES,
    HEADER_VALUES,
    HEADER_RECORDS
};
/* `gofunc` is word 38 in Go 1.18, 40 from 1.20 and 43 from 1.27, which kept the magic number. */
enum { MODULE_TEXT = 22, MODULE_DATA_FIRST = 38, MODULE_DATA_LAST = 50, PROBED_TREES = 64 };
enum {
    FUNC_NAME = 4,
    FUNC_FILES = 20,
    FUNC_LINES = 24,
    FUNC_TABLE_COUNT = 28,
    FUNC_UNIT = 32,
    FUNC_LINE = 36
};
enum { TABLE_OF_INLINING = 2, DATA_OF_INLINING = 3, PROLOGUE_BYTES = 32, INLINED_MAX = 1 << 16 };

struct table {
    struct symbols_reading *reading;
    struct base_bytes bytes;
    bool is_1_20;
    uint64_t text;      /* The address that entries count from, */
    uint64_t func_data; /* and inlining trees; 0 if unknown. */
    int wrapper_id;     /* The funcID of wrappers, which differs between versions; -1 if unknown. */
};

/* Decodes a table that maps ranges of a function's code to values. */
struct cursor {
    uint64_t at;
    uint32_t start; /* The range, as offsets from the function's entry. */
    uint32_t end;
    uint32_t value;
};

static uint64_t load(struct base_bytes bytes, uint64_t offset, size_t size)
{
    uint64_t value = 0;
    if (offset < bytes.size && size <= bytes.size - offset) {
        memcpy(&value, bytes.data + offset, size);
    }
    return value;
}

static uint32_t u32(const struct table *table, uint64_t offset)
{
    return (uint32_t)load(table->bytes, offset, 4);
}

static uint64_t header(const struct table *table, uint64_t word)
{
    return load(table->bytes, 8 * word, 8);
}

/* "" unless a terminated string starts there. */
static const char *text_at(const struct table *table, uint64_t part, uint32_t offset)
{
    uint64_t at = header(table, part) + offset;
    const uint8_t *data = table->bytes.data;
    return at > 0 && at < table->bytes.size && (offset == 0 || data[at - 1] == '\0') &&
                   memchr(data + at, '\0', table->bytes.size - at)
               ? (const char *)data + at
               : "";
}

static uint32_t next_varint(const struct table *table, uint64_t *at)
{
    uint32_t value = 0;
    for (uint32_t shift = 0, byte = 0x80; (byte & 0x80) && shift < 32; shift += 7) {
        byte = (uint32_t)load(table->bytes, (*at)++, 1);
        value |= (byte & 0x7f) << shift;
    }
    return value;
}

static struct cursor cursor_of(const struct table *table, uint32_t offset)
{
    return (struct cursor){.at = offset == 0 ? UINT64_MAX / 2 : header(table, HEADER_VALUES) + offset,
                           .value = UINT32_MAX};
}

static bool advance(const struct table *table, struct cursor *cursor)
{
    uint32_t change = next_varint(table, &cursor->at);
    if (change == 0 && cursor->end > 0) {
        return false;
    }
    cursor->value += -(change & 1) ^ change >> 1;
    cursor->start = cursor->end;
    cursor->end += next_varint(table, &cursor->at);
    return cursor->end > cursor->start;
}

static uint32_t value_at(const struct table *table, uint32_t offset, uint32_t place)
{
    struct cursor cursor = cursor_of(table, offset);
    while (cursor.end <= place && advance(table, &cursor)) {
    }
    return cursor.value;
}

/* --- records --- */

static uint64_t record_at(const struct table *table, uint64_t slot)
{
    return header(table, HEADER_RECORDS) + u32(table, header(table, HEADER_RECORDS) + 8 * slot + 4);
}

/* Of funcID, which three more bytes and the offsets of tables and data follow. */
static uint64_t id_offset(const struct table *table, uint64_t record)
{
    return record + FUNC_LINE + (table->is_1_20 ? 4 : 0);
}

static const char *file_at(const struct table *table, uint64_t record, uint32_t place)
{
    if (u32(table, record + FUNC_FILES) == 0) { /* C code has no such table. */
        return "";
    }
    uint32_t slot = u32(table, record + FUNC_UNIT) + value_at(table, u32(table, record + FUNC_FILES), place);
    return text_at(table, HEADER_FILES, u32(table, header(table, HEADER_UNITS) + UINT64_C(4) * slot));
}

static bool is_standard(const char *package)
{
    static const char roots[] =
        " archive bufio bytes cmp compress container context crypto database debug embed encoding errors "
        "expvar"
        " flag fmt go hash html image index internal io iter log maps math mime net os path plugin reflect"
        " regexp runtime slices sort strconv strings sync syscall testing text time unicode unique vendor "
        "weak ";
    char word[32];
    (void)snprintf(word, sizeof word, " %.*s ", (int)strcspn(package, "/"), package);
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

static void add(struct table *table, const char *name, const char *file, uint32_t line, int id,
                struct symbols_site site)
{
    struct symbols_reading *reading = table->reading;
    const char *package = symbols_keep(reading, name, package_size(name));
    bool is_own = package[0] != '\0' && id != table->wrapper_id && !is_standard(package) &&
                  is_written_by_hand(name, file);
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
static uint64_t find_stack_check(const struct table *table, uint64_t entry, uint64_t size)
{
    struct base_bytes code = symbols_bytes_at(table->reading, entry, PF_X);
    for (uint64_t at = 0; at < PROLOGUE_BYTES && at < size; at++) {
        uint64_t compare = load(code, at, 4);
        if ((compare == 0x10663b49 || compare == 0x10663b4d) &&
            (load(code, at + 4, 1) == 0x76 || load(code, at + 4, 2) == 0x860f)) {
            return entry + at + 4;
        }
    }
    return 0;
}

/* The offset of its inlining tree from `func_data`, or UINT32_MAX. */
static uint32_t tree_offset(const struct table *table, uint64_t record)
{
    uint64_t offsets = id_offset(table, record) + 4;
    uint64_t table_count = u32(table, record + FUNC_TABLE_COUNT);
    return table_count <= TABLE_OF_INLINING || load(table->bytes, offsets - 1, 1) <= DATA_OF_INLINING
               ? UINT32_MAX
               : u32(table, offsets + 4 * (table_count + DATA_OF_INLINING));
}

static uint32_t node_name(const struct table *table, struct base_bytes tree, uint64_t node)
{
    return (uint32_t)load(tree, node + (table->is_1_20 ? 4 : 12), 4);
}

/* Adds a site for the first instruction of each inlined call. */
static void add_inlined(struct table *table, uint64_t record, uint64_t entry, const char *host)
{
    uint64_t offsets = id_offset(table, record) + 4;
    if (table->func_data == 0 || tree_offset(table, record) == UINT32_MAX) {
        return;
    }
    struct base_bytes tree =
        symbols_bytes_at(table->reading, table->func_data + tree_offset(table, record), PF_R);
    uint8_t seen[INLINED_MAX / 8] = {0};
    host = symbols_keep(table->reading, host, strlen(host));
    for (struct cursor call = cursor_of(table, u32(table, offsets + UINT64_C(4) * TABLE_OF_INLINING));
         advance(table, &call);) {
        if (call.value >= INLINED_MAX || (seen[call.value / 8] >> call.value % 8 & 1)) {
            continue;
        }
        seen[call.value / 8] |= (uint8_t)(1 << call.value % 8);
        uint64_t node = (uint64_t)call.value * (table->is_1_20 ? 16 : 20);
        const char *name = text_at(table, HEADER_NAMES, node_name(table, tree, node));
        uint32_t line = table->is_1_20 ? (uint32_t)load(tree, node + 12, 4)
                                       : value_at(table, u32(table, record + FUNC_LINES), call.start);
        add(table, name, file_at(table, record, call.start), line,
            (int)load(tree, node + (table->is_1_20 ? 0 : 2), 1),
            (struct symbols_site){.address = entry + call.start, .host = host});
    }
}

static void add_function(struct table *table, uint64_t slot)
{
    uint64_t record = record_at(table, slot);
    uint64_t entry = table->text + u32(table, record);
    uint32_t size = u32(table, header(table, HEADER_RECORDS) + 8 * (slot + 1)) - u32(table, record);
    const char *name = text_at(table, HEADER_NAMES, u32(table, record + FUNC_NAME));
    uint32_t line =
        table->is_1_20 ? u32(table, record + FUNC_LINE) : value_at(table, u32(table, record + FUNC_LINES), 0);
    add(table, name, file_at(table, record, 0), line, (int)load(table->bytes, id_offset(table, record), 1),
        (struct symbols_site){.address = entry, .stack_check = find_stack_check(table, entry, size)});
    add_inlined(table, record, entry, name);
}

/* --- finding the table --- */

/* With the right address, the first node of every inlining tree points to the start of a name. */
static bool has_trees_at(const struct table *table, uint64_t func_data)
{
    for (uint64_t slot = 0, count = 0; slot < header(table, HEADER_COUNT) && count < PROBED_TREES; slot++) {
        uint32_t offset = tree_offset(table, record_at(table, slot));
        if (offset == UINT32_MAX) {
            continue;
        }
        uint32_t name = node_name(table, symbols_bytes_at(table->reading, func_data + offset, PF_R), 0);
        if (name == 0 || text_at(table, HEADER_NAMES, name)[0] == '\0') {
            return false;
        }
        count++;
    }
    return true;
}

/* The runtime's moduledata starts with the addresses of the table and of its names. */
static void read_module(struct table *table, uint64_t address)
{
    const uint64_t start[] = {address, address + header(table, HEADER_NAMES)};
    struct base_bytes file = table->reading->file;
    const uint8_t *found = memmem(file.data, file.size, start, sizeof start);
    uint64_t offset = found ? (uint64_t)(found - file.data) : file.size;
    table->text = found ? load(file, offset + UINT64_C(8) * MODULE_TEXT, 8) : header(table, HEADER_TEXT);
    for (uint64_t word = MODULE_DATA_FIRST; word <= MODULE_DATA_LAST; word++) {
        if (has_trees_at(table, load(file, offset + 8 * word, 8))) {
            table->func_data = load(file, offset + 8 * word, 8);
            table->reading->symbols->hides_inlining = false;
            return;
        }
    }
}

static bool is_header(const struct table *table)
{
    return (u32(table, 0) == MAGIC_1_18 || u32(table, 0) == MAGIC_1_20) && u32(table, 4) == 0x08010000 &&
           header(table, HEADER_COUNT) < table->bytes.size / 8;
}

/* An external linker puts the table of a position-independent program into .data.rel.ro. */
static bool find_table(struct table *table)
{
    Elf *elf = table->reading->elf;
    size_t names = 0;
    GElf_Shdr section;
    (void)elf_getshdrstrndx(elf, &names);
    for (Elf_Scn *next = NULL; (next = elf_nextscn(elf, next)) && gelf_getshdr(next, &section);) {
        const char *name = elf_strptr(elf, names, section.sh_name);
        bool may_hold = name && (strstr(name, ".gopclntab") || strcmp(name, ".data.rel.ro") == 0);
        struct base_bytes all = symbols_bytes_at(table->reading, section.sh_addr, PF_R);
        for (uint64_t at = 0; may_hold && at < section.sh_size && at < all.size; at += 8) {
            table->bytes = (struct base_bytes){all.data + at, all.size - at};
            if (is_header(table)) {
                table->is_1_20 = u32(table, 0) == MAGIC_1_20;
                read_module(table, section.sh_addr + at);
                return table->text != 0;
            }
        }
    }
    return false;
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

static void find_wrapper_id(struct table *table)
{
    uint32_t counts[UINT8_MAX + 1] = {0};
    for (uint64_t slot = 0; slot < header(table, HEADER_COUNT); slot++) {
        uint64_t record = record_at(table, slot);
        int id = (int)load(table->bytes, id_offset(table, record), 1);
        if (id != 0 && strcmp(file_at(table, record, 0), "<autogenerated>") == 0) {
            counts[id]++;
            table->wrapper_id =
                table->wrapper_id < 0 || counts[id] > counts[table->wrapper_id] ? id : table->wrapper_id;
        }
    }
}

enum symbols_source symbols_read_go(struct symbols_reading *reading)
{
    struct table table = {.reading = reading, .wrapper_id = -1};
    reading->symbols->hides_inlining = is_go_program(reading->elf);
    if (!find_table(&table)) {
        return SYMBOLS_NONE;
    }
    find_wrapper_id(&table);
    for (uint64_t slot = 0; slot < header(&table, HEADER_COUNT); slot++) {
        add_function(&table, slot);
    }
    return reading->count > 0 ? SYMBOLS_GO : SYMBOLS_NONE;
}
