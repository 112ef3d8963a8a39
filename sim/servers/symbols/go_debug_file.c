/* Turns the function table of a stripped Go program into DWARF 4, and appends them to a copy
 * of the program. Debuggers then need no second file, also if the program is position-independent. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/debugging.h"

#include "sim/base/memory.h"
#include "sim/servers/symbols/go_table.h"

#include <dwarf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

/* gdb reads all of this at its start, so size is time. */
enum part { STRINGS, FRAME, LINE, INFO, ABBREV, ARANGES, RANGES, NAMES, PART_COUNT };

static const char *const titles[PART_COUNT] = {".debug_str",    ".debug_frame",  ".debug_line",
                                               ".debug_info",   ".debug_abbrev", ".debug_aranges",
                                               ".debug_ranges", ".shstrtab"};

enum { ABBREV_UNIT = 1, ABBREV_FUNCTION, ABBREV_INLINED, ABBREV_INLINED_WHOLE };
/* A special opcode of a line program advances both the line and the address. */
enum { LINE_BASE = -2, LINE_RANGE = 7, OPCODE_BASE = 10 };
enum { REGISTER_SP = 7, REGISTER_PC = 16, FLAG_TOP_FRAME = 1, FILE_COUNT_MAX = 1 << 16, DEPTH_MAX = 64 };

struct output {
    uint8_t *data;
    size_t size, capacity;
};

/* An inlined call of the current function. The links are slots plus 1, or 0. */
struct call {
    uint32_t parent, first_child, next_sibling;
    uint32_t first_range, last_range;
    uint32_t place; /* An offset in the function that has the caller's file and line. */
};

struct range {
    uint32_t start, end, next;
};

struct writer {
    struct go_table table;
    struct output parts[PART_COUNT];
    uint64_t unit_start;
    struct base_bytes names; /* The table's own, with which the strings begin after a zero byte. */
    struct call *calls;
    uint32_t call_count, call_capacity;
    struct range *ranges;
    uint32_t range_count, range_capacity;
};

struct function {
    uint64_t record;
    uint64_t entry;
    uint32_t size;
    const char *name;
};

/* --- encoding --- */

static void put(struct output *out, const void *bytes, size_t size)
{
    if (size > out->capacity - out->size) {
        out->capacity = 2 * (out->size + size);
        out->data = sim_resize(out->data, out->capacity);
    }
    if (size > 0) {
        memcpy(out->data + out->size, bytes, size);
    }
    out->size += size;
}

static void put_number(struct output *out, uint64_t value, size_t size)
{
    put(out, &value, size);
}

static void put_text(struct output *out, const char *text)
{
    put(out, text, strlen(text) + 1);
}

/* A signed LEB128, which for a positive value is a valid unsigned one too. */
static void put_leb(struct output *out, int64_t value)
{
    for (; value >= 64 || value < -64; value >>= 7) {
        put_number(out, (uint64_t)value | 128, 1);
    }
    put_number(out, (uint64_t)value & 127, 1);
}

static void put_operation(struct output *out, uint8_t opcode, int64_t operand)
{
    put_number(out, opcode, 1);
    put_leb(out, operand);
}

/* Reserves a length field, for end_length. */
static size_t begin_length(struct output *out)
{
    put_number(out, 0, 4);
    return out->size;
}

static void end_length(struct output *out, size_t start)
{
    base_store_u32(out->data + start - 4, (uint32_t)(out->size - start));
}

/* Of a name that go_text_at has returned. */
static uint32_t string_offset(const struct writer *writer, const char *name)
{
    uint64_t offset = (uintptr_t)name - (uintptr_t)writer->names.data;
    return offset < writer->names.size ? (uint32_t)offset + 1 : 0;
}

static struct function function_at(const struct go_table *table, uint64_t slot)
{
    uint64_t record = go_record_at(table, slot);
    return (struct function){.record = record,
                             .entry = table->text + go_u32(table, record),
                             .size = go_function_size(table, slot),
                             .name =
                                 go_text_at(table, GO_HEADER_NAMES, go_u32(table, record + GO_FUNC_NAME))};
}

static struct go_cursor cursor_in(const struct go_table *table, const struct function *function,
                                  uint64_t field)
{
    return go_cursor_of(table, go_u32(table, function->record + field));
}

/* --- unwinding --- */

static void add_common_frame(struct output *out)
{
    static const uint8_t body[] = {
        1, 0, 1, 0x78, REGISTER_PC, DW_CFA_def_cfa, REGISTER_SP, 8, DW_CFA_offset | REGISTER_PC, 1, 0, 0,
        0, 0, 0, 0};
    size_t start = begin_length(out);
    put_number(out, UINT32_MAX, 4);
    put(out, body, sizeof body);
    end_length(out, start);
}

/* The last three continue on another stack, which the table does not describe. */
static bool has_no_caller(const struct go_table *table, const struct function *function)
{
    return (go_load(table->bytes, go_id_offset(table, function->record) + 1, 1) & FLAG_TOP_FRAME) ||
           strcmp(function->name, "runtime.mcall") == 0 || strcmp(function->name, "runtime.morestack") == 0 ||
           strcmp(function->name, "runtime.systemstack") == 0;
}

static void add_frame(struct writer *writer, const struct function *function)
{
    const struct go_table *table = &writer->table;
    struct output *out = &writer->parts[FRAME];
    if (go_u32(table, function->record + GO_FUNC_STACK) == 0) { /* C code has its own tables. */
        return;
    }
    size_t start = begin_length(out);
    put_number(out, 0, 4);
    put_number(out, function->entry, 8);
    put_number(out, function->size, 8);
    if (has_no_caller(table, function)) {
        put_operation(out, DW_CFA_undefined, REGISTER_PC);
    }
    for (struct go_cursor depth = cursor_in(table, function, GO_FUNC_STACK);
         depth.end < function->size && go_advance(table, &depth);) {
        put_operation(out, DW_CFA_def_cfa_offset, (int64_t)depth.value + 8);
        uint32_t size = depth.end - depth.start;
        put_number(out, size < 64 ? DW_CFA_advance_loc | size : DW_CFA_advance_loc4, 1);
        put_number(out, size, size < 64 ? 0 : 4);
    }
    put_number(out, DW_CFA_nop, -out->size % 8);
    end_length(out, start);
}

/* --- inlined calls --- */

static struct call *call_at(struct writer *writer, uint32_t slot)
{
    if (slot >= writer->call_count) {
        writer->calls = sim_grow(writer->calls, &writer->call_capacity, slot + 1, sizeof(struct call));
        memset(writer->calls + writer->call_count, 0, (slot + 1 - writer->call_count) * sizeof(struct call));
        writer->call_count = slot + 1;
    }
    return &writer->calls[slot];
}

static void extend_call(struct writer *writer, struct call *call, const struct go_cursor *code)
{
    if (call->last_range != 0 && writer->ranges[call->last_range - 1].end == code->start) {
        writer->ranges[call->last_range - 1].end = code->end;
        return;
    }
    writer->ranges =
        sim_grow(writer->ranges, &writer->range_capacity, writer->range_count + 1, sizeof(struct range));
    writer->ranges[writer->range_count++] = (struct range){code->start, code->end, 0};
    *(call->last_range == 0 ? &call->first_range : &writer->ranges[call->last_range - 1].next) =
        writer->range_count;
    call->last_range = writer->range_count;
}

/* Builds the tree of calls, and returns the link to its first root. A caller precedes its callees. */
static uint32_t read_calls(struct writer *writer, const struct function *function,
                           const struct go_inlining *inlining)
{
    const struct go_table *table = &writer->table;
    uint32_t first_root = 0;
    writer->call_count = writer->range_count = 0;
    for (struct go_cursor code = go_cursor_of(table, inlining->calls);
         code.end < function->size && go_advance(table, &code);) {
        for (uint32_t link = code.value + 1, depth = 0; link - 1 < GO_INLINED_MAX && depth < DEPTH_MAX;
             depth++) {
            struct call *call = call_at(writer, link - 1);
            if (call->first_range == 0) {
                call->place = go_inlined_call(table, inlining, link - 1).place;
                uint32_t parent = go_value_at(table, inlining->calls, call->place) + 1;
                call->parent = parent < link ? parent : 0;
                uint32_t *head =
                    call->parent == 0 ? &first_root : &writer->calls[call->parent - 1].first_child;
                call->next_sibling = *head;
                *head = link;
            }
            extend_call(writer, call, &code);
            link = call->parent;
        }
    }
    return first_root;
}

static void add_ranges(struct writer *writer, const struct function *function, const struct call *call)
{
    uint64_t base = function->entry - writer->unit_start;
    for (uint32_t next = call->first_range; next != 0; next = writer->ranges[next - 1].next) {
        const struct range *range = &writer->ranges[next - 1];
        put(&writer->parts[RANGES], (uint64_t[2]){base + range->start, base + range->end}, 16);
    }
    put(&writer->parts[RANGES], (uint64_t[2]){0}, 16);
}

static void add_calls(struct writer *writer, const struct function *function,
                      const struct go_inlining *inlining, uint32_t link, uint32_t depth)
{
    const struct go_table *table = &writer->table;
    struct output *info = &writer->parts[INFO];
    for (; link != 0 && depth < DEPTH_MAX; link = writer->calls[link - 1].next_sibling) {
        const struct call *call = &writer->calls[link - 1];
        const struct range *first = &writer->ranges[call->first_range - 1];
        put_number(info, first->next == 0 ? ABBREV_INLINED_WHOLE : ABBREV_INLINED, 1);
        put_number(info, string_offset(writer, go_inlined_call(table, inlining, link - 1).name), 4);
        put_leb(info, go_value_at(table, go_u32(table, function->record + GO_FUNC_FILES), call->place) + 1);
        put_leb(info, go_value_at(table, go_u32(table, function->record + GO_FUNC_LINES), call->place));
        if (first->next == 0) {
            put_number(info, function->entry + first->start, 8);
            put_leb(info, first->end - first->start);
        } else {
            put_number(info, writer->parts[RANGES].size, 4);
            add_ranges(writer, function, call);
        }
        add_calls(writer, function, inlining, call->first_child, depth + 1);
    }
    put_number(info, 0, 1);
}

/* --- units: consecutive functions that share a list of files --- */

static void add_abbreviations(struct output *out)
{
    /* clang-format off */
    static const uint8_t table[] = {
        ABBREV_UNIT, DW_TAG_compile_unit, DW_CHILDREN_yes, DW_AT_name, DW_FORM_string, DW_AT_language, DW_FORM_data1,
            DW_AT_low_pc, DW_FORM_addr, DW_AT_high_pc, DW_FORM_addr, DW_AT_stmt_list, DW_FORM_sec_offset, 0, 0,
        ABBREV_FUNCTION, DW_TAG_subprogram, DW_CHILDREN_yes, DW_AT_name, DW_FORM_strp, DW_AT_low_pc, DW_FORM_addr,
            DW_AT_high_pc, DW_FORM_data4, DW_AT_decl_file, DW_FORM_udata, DW_AT_external, DW_FORM_flag_present, 0, 0,
        ABBREV_INLINED, DW_TAG_inlined_subroutine, DW_CHILDREN_yes, DW_AT_name, DW_FORM_strp,
            DW_AT_call_file, DW_FORM_udata, DW_AT_call_line, DW_FORM_udata, DW_AT_ranges, DW_FORM_sec_offset, 0, 0,
        ABBREV_INLINED_WHOLE, DW_TAG_inlined_subroutine, DW_CHILDREN_yes, DW_AT_name, DW_FORM_strp,
            DW_AT_call_file, DW_FORM_udata, DW_AT_call_line, DW_FORM_udata, DW_AT_low_pc, DW_FORM_addr,
            DW_AT_high_pc, DW_FORM_udata, 0, 0,
        0};
    /* clang-format on */
    put(out, table, sizeof table);
}

static void add_info(struct writer *writer, uint64_t first, uint64_t end)
{
    const struct go_table *table = &writer->table;
    struct output *out = &writer->parts[INFO];
    struct output *aranges = &writer->parts[ARANGES];
    struct function last = function_at(table, end - 1);
    writer->unit_start = function_at(table, first).entry;

    size_t start = begin_length(aranges);
    put_number(aranges, 2, 2);
    put_number(aranges, out->size, 4);
    put_number(aranges, 8, 6); /* The size of an address, no segments, and padding. */
    put(aranges, (uint64_t[4]){writer->unit_start, last.entry + last.size - writer->unit_start}, 32);
    end_length(aranges, start);

    start = begin_length(out);
    put(out, (uint8_t[]){4, 0, 0, 0, 0, 0, 8, ABBREV_UNIT}, 8); /* Version, abbreviations, address size. */
    put_text(out, "go");
    put_number(out, DW_LANG_C, 1); /* With Go, gdb does not find a method in a given file, as rbreak does. */
    put(out, (uint64_t[2]){writer->unit_start, last.entry + last.size}, 16);
    put_number(out, writer->parts[LINE].size, 4);
    for (uint64_t slot = first; slot < end; slot++) {
        struct function function = function_at(table, slot);
        struct go_inlining inlining = go_inlining_of(table, function.record);
        put_number(out, ABBREV_FUNCTION, 1);
        put_number(out, string_offset(writer, function.name), 4);
        put_number(out, function.entry, 8);
        put_number(out, function.size, 4);
        put_leb(out, go_value_at(table, go_u32(table, function.record + GO_FUNC_FILES), 0) + 1);
        add_calls(writer, &function, &inlining, read_calls(writer, &function, &inlining), 0);
    }
    put_number(out, 0, 1);
    end_length(out, start);
}

static void add_row(struct output *out, uint32_t byte_count, int64_t line_count)
{
    if (line_count < LINE_BASE || line_count >= LINE_BASE + LINE_RANGE) {
        put_operation(out, DW_LNS_advance_line, line_count);
        line_count = 0;
    }
    if (byte_count >= (UINT8_MAX - OPCODE_BASE) / LINE_RANGE) {
        put_operation(out, DW_LNS_advance_pc, byte_count);
        byte_count = 0;
    }
    put_number(out, OPCODE_BASE + (uint64_t)(line_count - LINE_BASE) + (uint64_t)LINE_RANGE * byte_count, 1);
}

static void add_function_lines(struct writer *writer, const struct function *function)
{
    const struct go_table *table = &writer->table;
    struct output *out = &writer->parts[LINE];
    struct go_cursor file = cursor_in(table, function, GO_FUNC_FILES);
    struct go_cursor line = cursor_in(table, function, GO_FUNC_LINES);
    uint32_t last_line = 1;
    uint32_t last_at = 0;
    put(out, (uint8_t[]){0, 9, DW_LNE_set_address}, 3);
    put_number(out, function->entry, 8);
    for (uint32_t at = 0, next; at < function->size && (at < file.end || go_advance(table, &file)) &&
                                (at < line.end || go_advance(table, &line));
         at = next) {
        next = file.end < line.end ? file.end : line.end;
        if (at == file.start) {
            put_operation(out, DW_LNS_set_file, file.value + 1);
        }
        add_row(out, at - last_at, (int64_t)line.value - last_line);
        last_line = line.value;
        last_at = at;
    }
    put_operation(out, DW_LNS_advance_pc, function->size - last_at);
    put(out, (uint8_t[]){0, 1, DW_LNE_end_sequence}, 3);
}

static void add_lines(struct writer *writer, uint64_t first, uint64_t end, uint32_t file_count)
{
    /* The standard opcodes are those of DWARF 2; there are no folders. */
    static const uint8_t settings[] = {
        1, 1, (uint8_t)LINE_BASE, LINE_RANGE, OPCODE_BASE, 0, 1, 1, 1, 1, 0, 0, 0, 1, 0};
    const struct go_table *table = &writer->table;
    struct output *out = &writer->parts[LINE];
    size_t start = begin_length(out);
    put_number(out, 2, 2);
    size_t header = begin_length(out);
    put(out, settings, sizeof settings);
    for (uint32_t number = 0; number < file_count; number++) {
        const char *name = go_file_name(table, go_record_at(table, first), number);
        put_text(out, name[0] != '\0' ? name : "?");
        put_number(out, 0, 3);
    }
    put_number(out, 0, 1);
    end_length(out, header);
    for (uint64_t slot = first; slot < end; slot++) {
        struct function function = function_at(table, slot);
        add_function_lines(writer, &function);
    }
    end_length(out, start);
}

static void add_unit(struct writer *writer, uint64_t first, uint64_t end)
{
    const struct go_table *table = &writer->table;
    uint32_t file_count = 0;
    for (uint64_t slot = first; slot < end; slot++) {
        struct function function = function_at(table, slot);
        add_frame(writer, &function);
        for (struct go_cursor file = cursor_in(table, &function, GO_FUNC_FILES);
             file.end < function.size && go_advance(table, &file);) {
            file_count =
                file.value < FILE_COUNT_MAX && file.value >= file_count ? file.value + 1 : file_count;
        }
    }
    if (file_count > 0) {
        add_info(writer, first, end);
        add_lines(writer, first, end, file_count);
    }
}

static void add_units(struct writer *writer)
{
    const struct go_table *table = &writer->table;
    uint64_t count = go_header(table, GO_HEADER_COUNT);
    uint64_t start = go_header(table, GO_HEADER_NAMES);
    uint64_t limit = go_header(table, GO_HEADER_UNITS);
    if (start < limit && limit <= table->bytes.size) {
        writer->names = (struct base_bytes){table->bytes.data + start, limit - start};
    }
    put_text(&writer->parts[STRINGS], "");
    put(&writer->parts[STRINGS], writer->names.data, writer->names.size);
    put_text(&writer->parts[STRINGS], "");
    add_common_frame(&writer->parts[FRAME]);
    add_abbreviations(&writer->parts[ABBREV]);
    for (uint64_t first = 0, end = 1; first < count; end++) {
        if (end == count || go_u32(table, go_record_at(table, end) + GO_FUNC_UNIT) !=
                                go_u32(table, go_record_at(table, first) + GO_FUNC_UNIT)) {
            add_unit(writer, first, end);
            first = end;
        }
    }
}

/* --- the file --- */

/* Returns the section's number, or 0. */
static size_t find_section(Elf *elf, const char *wanted)
{
    size_t names = 0;
    GElf_Shdr section;
    (void)elf_getshdrstrndx(elf, &names);
    for (Elf_Scn *next = NULL; (next = elf_nextscn(elf, next)) && gelf_getshdr(next, &section);) {
        const char *name = elf_strptr(elf, names, section.sh_name);
        if (name && strcmp(name, wanted) == 0) {
            return elf_ndxscn(next);
        }
    }
    return 0;
}

static int write_all(int fd, const void *bytes, size_t size)
{
    for (size_t done = 0; done < size;) {
        ssize_t more = write(fd, (const uint8_t *)bytes + done, size - done);
        if (more < 0 && errno != EINTR) {
            return errno;
        }
        done += more > 0 ? (size_t)more : 0;
    }
    return 0;
}

/* The old sections keep their numbers. Their old names, and remains of DWARF, are dropped. */
static void add_old_sections(struct writer *writer, Elf *elf, struct output *headers)
{
    size_t names = 0;
    GElf_Shdr section;
    (void)elf_getshdrstrndx(elf, &names);
    put(headers, &(Elf64_Shdr){0}, sizeof(Elf64_Shdr));
    put_text(&writer->parts[NAMES], "");
    for (Elf_Scn *next = NULL; (next = elf_nextscn(elf, next)) && gelf_getshdr(next, &section);) {
        const char *name = elf_strptr(elf, names, section.sh_name);
        if (name && elf_ndxscn(next) != names && strncmp(name, ".debug_", strlen(".debug_")) != 0) {
            section.sh_name = (uint32_t)writer->parts[NAMES].size;
            put_text(&writer->parts[NAMES], name);
        } else {
            section = (GElf_Shdr){0};
        }
        put(headers, &section, sizeof section);
    }
}

static int write_file(struct writer *writer, const struct symbols_reading *reading, int fd)
{
    static const uint8_t zeros[8];
    struct output headers = {0};
    uint32_t title_offsets[PART_COUNT];
    add_old_sections(writer, reading->elf, &headers);
    uint32_t first = (uint32_t)(headers.size / sizeof(Elf64_Shdr));
    for (int i = 0; i < PART_COUNT; i++) {
        title_offsets[i] = (uint32_t)writer->parts[NAMES].size;
        put_text(&writer->parts[NAMES], titles[i]);
    }
    uint64_t offset = reading->file.size;
    int error = write_all(fd, reading->file.data, reading->file.size);
    for (int i = 0; i <= PART_COUNT; i++) {
        const struct output *part = i < PART_COUNT ? &writer->parts[i] : &headers;
        error = error != 0 ? error : write_all(fd, zeros, -offset % 8);
        offset += -offset % 8;
        if (i < PART_COUNT) {
            Elf64_Shdr section = {title_offsets[i], SHT_PROGBITS, 0, 0, offset, part->size, 0, 0, 1, 0};
            section.sh_type = i == NAMES ? SHT_STRTAB : section.sh_type;
            put(&headers, &section, sizeof section);
        }
        error = error != 0 ? error : write_all(fd, part->data, part->size);
        offset += part->size;
    }
    Elf64_Ehdr header;
    memcpy(&header, reading->file.data, sizeof header);
    header.e_shoff = offset - headers.size;
    header.e_shnum = (uint16_t)(first + PART_COUNT);
    header.e_shstrndx = (uint16_t)(first + NAMES);
    free(headers.data);
    return error != 0 ? error : pwrite(fd, &header, sizeof header, 0) == sizeof header ? 0 : errno;
}

static void look_for_dwarf(const struct go_table *table, void *context)
{
    int *has_dwarf = context;
    Elf *elf = table->reading->elf;
    *has_dwarf = find_section(elf, ".debug_info") != 0 || find_section(elf, ".zdebug_info") != 0;
}

enum symbols_go symbols_go_kind(const char *path)
{
    int has_dwarf = 0;
    return !symbols_with_go_table(path, look_for_dwarf, &has_dwarf) ? SYMBOLS_NOT_GO
           : has_dwarf                                              ? SYMBOLS_GO_WITH_DWARF
                                                                    : SYMBOLS_GO_STRIPPED;
}

static void write_program(const struct go_table *table, void *context)
{
    int *value = context; /* The descriptor, and then the error. */
    struct writer writer = {.table = *table};
    add_units(&writer);
    *value = write_file(&writer, table->reading, *value);
    for (int i = 0; i < PART_COUNT; i++) {
        free(writer.parts[i].data);
    }
    free(writer.calls);
    free(writer.ranges);
}

int symbols_write_unstripped(const char *path, int fd)
{
    return symbols_with_go_table(path, write_program, &fd) ? fd : ENOEXEC;
}
