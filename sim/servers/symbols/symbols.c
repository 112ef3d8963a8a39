/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/inside.h"

#include "sim/base/memory.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const char *symbols_keep(struct symbols_reading *reading, const char *text, size_t size)
{
    struct symbols *symbols = reading->symbols;
    symbols->texts =
        sim_grow(symbols->texts, &symbols->text_capacity, symbols->text_count + 1, sizeof(char *));
    char *copy = symbols->texts[symbols->text_count++] = memcpy(sim_allocate(size + 1), text, size);
    for (size_t i = 0; i < size; i++) { /* Reports have a line per name. */
        copy[i] = (char)((unsigned char)copy[i] < ' ' ? '?' : copy[i]);
    }
    return copy;
}

struct base_bytes symbols_bytes_at(const struct symbols_reading *reading, uint64_t address, uint32_t flags)
{
    GElf_Phdr segment;
    for (int i = 0; gelf_getphdr(reading->elf, i, &segment); i++) {
        uint64_t offset = address - segment.p_vaddr;
        if (segment.p_type == PT_LOAD && (segment.p_flags & flags) == flags && offset < segment.p_filesz &&
            segment.p_offset <= reading->file.size &&
            segment.p_filesz <= reading->file.size - segment.p_offset) {
            return (struct base_bytes){reading->file.data + segment.p_offset + offset,
                                       segment.p_filesz - offset};
        }
    }
    return (struct base_bytes){0};
}

void symbols_add(struct symbols_reading *reading, struct symbols_entry entry)
{
    /* A linker leaves the DWARF of a discarded function at address 0. */
    if (entry.site.address != 0 && symbols_bytes_at(reading, entry.site.address, PF_X).size > 0) {
        reading->entries = sim_grow(reading->entries, &reading->capacity, reading->count + 1, sizeof entry);
        reading->entries[reading->count++] = entry;
    }
}

/* Go's names are unique. In C, two files may each have a static function of one name. */
static int compare_functions(const struct symbols_entry *a, const struct symbols_entry *b, bool is_go)
{
    int order = strcmp(a->function.name, b->function.name);
    return order != 0 || is_go ? order : strcmp(a->function.file, b->function.file);
}

/* A function's own code comes first, because it describes the function best. */
static int compare_entries(const void *left, const void *right, void *source)
{
    const struct symbols_entry *a = left;
    const struct symbols_entry *b = right;
    int order = compare_functions(a, b, *(enum symbols_source *)source == SYMBOLS_GO);
    order = order != 0 ? order : (a->site.host != NULL) - (b->site.host != NULL);
    order = order != 0 ? order : b->function.is_own - a->function.is_own;
    return order != 0 ? order : (a->site.address > b->site.address) - (a->site.address < b->site.address);
}

static void group(struct symbols_reading *reading)
{
    struct symbols *symbols = reading->symbols;
    const struct symbols_entry *entries = reading->entries;
    qsort_r(reading->entries, reading->count, sizeof entries[0], compare_entries, &symbols->source);
    symbols->sites = sim_allocate(reading->count * sizeof symbols->sites[0]);
    symbols->functions = sim_allocate(reading->count * sizeof symbols->functions[0]);
    for (uint32_t i = 0; i < reading->count; i++) {
        if (i == 0 || compare_functions(&entries[i - 1], &entries[i], symbols->source == SYMBOLS_GO) != 0) {
            symbols->functions[symbols->count] = entries[i].function;
            symbols->functions[symbols->count++].sites = &symbols->sites[i];
        }
        symbols->sites[i] = entries[i].site;
        symbols->functions[symbols->count - 1].site_count++;
    }
}

void symbols_with_file(const char *path, void (*read)(struct symbols_reading *reading, void *context),
                       void *context)
{
    struct symbols_reading reading = {0};
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    (void)elf_version(EV_CURRENT);
    reading.elf = fd < 0 ? NULL : elf_begin(fd, ELF_C_READ_MMAP, NULL);
    if (reading.elf && gelf_getclass(reading.elf) == ELFCLASS64) {
        reading.file.data = (const uint8_t *)elf_rawfile(reading.elf, &reading.file.size);
        read(&reading, context);
    }
    (void)elf_end(reading.elf);
    if (fd >= 0) {
        (void)close(fd);
    }
}

static void read_functions(struct symbols_reading *reading, void *symbols)
{
    reading->symbols = symbols;
    enum symbols_source source = symbols_read_go(reading);
    reading->symbols->source = source != SYMBOLS_NONE ? source : symbols_read_native(reading);
    if (reading->count > 0) {
        group(reading);
    }
    free(reading->entries);
}

struct symbols *symbols_read(const char *path)
{
    struct symbols *symbols = sim_allocate(sizeof *symbols);
    symbols_with_file(path, read_functions, symbols);
    return symbols;
}

void symbols_free(struct symbols *symbols)
{
    if (!symbols) {
        return;
    }
    for (uint32_t i = 0; i < symbols->text_count; i++) {
        free(symbols->texts[i]);
    }
    free(symbols->texts);
    free(symbols->functions);
    free(symbols->sites);
    free(symbols);
}
