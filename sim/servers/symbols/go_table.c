/* Finds Go's function table in a file. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/go_table.h"

#include <fcntl.h>
#include <unistd.h>

#define MAGIC_1_18 0xfffffff0u
#define MAGIC_1_20 0xfffffff1u

/* Words of moduledata. `gofunc` is word 38 in Go 1.18, 40 from 1.20 and 43 from 1.27, which kept the magic number. */
enum { MODULE_TEXT = 22, MODULE_DATA_FIRST = 38, MODULE_DATA_LAST = 50, PROBED_TREES = 64 };

/* With the right address, the first node of every inlining tree points to the start of a name. */
static bool are_trees_sound(const struct go_table *table)
{
    for (uint64_t slot = 0, count = 0; slot < go_header(table, GO_HEADER_COUNT) && count < PROBED_TREES;
         slot++) {
        struct go_inlining inlining = go_inlining_of(table, go_record_at(table, slot));
        if (inlining.calls != 0 && go_inlined_call(table, &inlining, 0).name[0] == '\0') {
            return false;
        }
        count += inlining.calls != 0;
    }
    return true;
}

/* The runtime's moduledata starts with the addresses of the table and of its names. */
static void read_module(struct go_table *table, uint64_t address)
{
    const uint64_t start[] = {address, address + go_header(table, GO_HEADER_NAMES)};
    struct base_bytes file = table->reading->file;
    const uint8_t *found = memmem(file.data, file.size, start, sizeof start);
    uint64_t offset = found ? (uint64_t)(found - file.data) : file.size;
    table->text =
        found ? go_load(file, offset + UINT64_C(8) * MODULE_TEXT, 8) : go_header(table, GO_HEADER_TEXT);
    for (uint64_t word = MODULE_DATA_FIRST; word <= MODULE_DATA_LAST; word++) {
        table->func_data = go_load(file, offset + 8 * word, 8);
        table->has_trees = true;
        if (are_trees_sound(table)) {
            return;
        }
    }
    table->has_trees = false;
}

static bool is_header(const struct go_table *table)
{
    return (go_u32(table, 0) == MAGIC_1_18 || go_u32(table, 0) == MAGIC_1_20) &&
           go_u32(table, 4) == 0x08010000 && go_header(table, GO_HEADER_COUNT) < table->bytes.size / 8;
}

/* An external linker puts the table of a position-independent program into .data.rel.ro. */
bool symbols_find_go_table(struct symbols_reading *reading, struct go_table *table)
{
    *table = (struct go_table){.reading = reading, .wrapper_id = -1};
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
                table->is_1_20 = go_u32(table, 0) == MAGIC_1_20;
                read_module(table, section.sh_addr + at);
                return table->text != 0;
            }
        }
    }
    return false;
}

bool symbols_with_go_table(const char *path, void (*use)(const struct go_table *table, void *context),
                           void *context)
{
    struct symbols_reading reading = {0};
    struct go_table table;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    (void)elf_version(EV_CURRENT);
    reading.elf = fd < 0 ? NULL : elf_begin(fd, ELF_C_READ_MMAP, NULL);
    bool is_elf = reading.elf && gelf_getclass(reading.elf) == ELFCLASS64;
    reading.file.data = is_elf ? (const uint8_t *)elf_rawfile(reading.elf, &reading.file.size) : NULL;
    bool is_go = reading.file.data && symbols_find_go_table(&reading, &table);
    if (is_go) {
        use(&table, context);
    }
    (void)elf_end(reading.elf);
    if (fd >= 0) {
        (void)close(fd);
    }
    return is_go;
}
