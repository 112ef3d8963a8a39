/* Walks a stack as runtime/traceback.go does: a table gives the size of a function's frame at each instruction, and the
 * return address lies above that frame. Unlike frame pointers, this also works in a prologue and in a leaf. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/go_stack.h"

#include "sim/base/memory.h"
#include "sim/servers/symbols/go_table.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

/* These bound the walk of a deep recursion, and of damaged tables. */
enum { FRAMES_MAX = 256, INLINING_DEPTH_MAX = 64 };

struct symbols_go_program {
    struct symbols_reading reading;
    struct go_table table;
};

struct symbols_go_program *symbols_go_program_new(const char *path)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return NULL;
    }

    struct symbols_go_program *program = sim_allocate(sizeof *program);
    struct symbols_reading *reading = &program->reading;
    (void)elf_version(EV_CURRENT);
    reading->elf = elf_begin(fd, ELF_C_READ_MMAP, NULL);
    if (reading->elf && gelf_getclass(reading->elf) == ELFCLASS64 &&
        elf_cntl(reading->elf, ELF_C_FDREAD) == 0) {
        reading->file.data = (const uint8_t *)elf_rawfile(reading->elf, &reading->file.size);
    }
    (void)close(fd);

    if (!reading->file.data || !symbols_find_go_table(reading, &program->table)) {
        symbols_go_program_free(program);
        return NULL;
    }
    return program;
}

void symbols_go_program_free(struct symbols_go_program *program)
{
    if (program) {
        (void)elf_end(program->reading.elf);
        free(program);
    }
}

/* Finds the function that has this address of the file, and the address's offset in it. */
static bool find_function(const struct go_table *table, uint64_t address, uint64_t *record, uint32_t *offset)
{
    uint64_t low = 0;
    for (uint64_t high = go_header(table, GO_HEADER_COUNT); high - low > 1;) {
        uint64_t middle = low + (high - low) / 2;
        if (table->text + go_u32(table, go_record_at(table, middle)) <= address) {
            low = middle;
        } else {
            high = middle;
        }
    }

    *record = go_record_at(table, low);
    uint64_t entry = table->text + go_u32(table, *record);
    *offset = (uint32_t)(address - entry);
    return address >= entry && address - entry < go_function_size(table, low);
}

static void visit_frame(const struct go_table *table, uint64_t record, uint32_t offset,
                        const struct symbols_go_place *place)
{
    struct go_inlining inlining = go_inlining_of(table, record);
    for (int depth = 0; inlining.calls != 0 && depth < INLINING_DEPTH_MAX; depth++) {
        uint32_t slot = go_value_at(table, inlining.calls, offset);
        if (slot >= GO_INLINED_MAX) {
            break;
        }

        struct go_inlined_call call = go_inlined_call(table, &inlining, slot);
        place->visit(place->context, call.name);
        offset = call.place;
    }
    place->visit(place->context, go_text_at(table, GO_HEADER_NAMES, go_u32(table, record + GO_FUNC_NAME)));
}

void symbols_go_walk(const struct symbols_go_program *program, const struct symbols_go_place *place)
{
    const struct go_table *table = &program->table;
    uint64_t address = place->address;
    uint64_t stack_pointer = place->stack_pointer;
    for (int count = 0; count < FRAMES_MAX; count++) {
        uint64_t record = 0;
        uint32_t offset = 0;
        if (!find_function(table, address - place->bias, &record, &offset)) {
            return;
        }

        /* Every goroutine's first function returns there. */
        const char *name = go_text_at(table, GO_HEADER_NAMES, go_u32(table, record + GO_FUNC_NAME));
        uint32_t frame_sizes = go_u32(table, record + GO_FUNC_STACK);
        if (frame_sizes == 0 || strcmp(name, "runtime.goexit") == 0) {
            return;
        }
        visit_frame(table, record, offset, place);

        stack_pointer += go_value_at(table, frame_sizes, offset);
        if (!place->read(place->context, stack_pointer, &address)) {
            return;
        }
        stack_pointer += sizeof address;
        address--; /* Into the call, since the next instruction may belong to another inlined function. */
    }
}
