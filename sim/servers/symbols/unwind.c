/* Walks stacks with elfutils, which follows unwind tables, and frame pointers where there are none. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/symbols/debugging.h"

#include "sim/base/memory.h"
#include "sim/servers/symbols/inside.h"

#include <dwarf.h>
#include <elfutils/libdwfl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { THREAD_ID = 1, REGISTER_PC = 16 };

struct symbols_unwinder {
    Dwfl *dwfl;
    bool is_attached;
    const struct symbols_thread *thread;
    uint32_t frame_count;
};

/* Separate debug files are looked up by build id on this host, and never on a server. */
static const Dwfl_Callbacks file_callbacks = {.find_debuginfo = dwfl_build_id_find_debuginfo};

struct symbols_unwinder *symbols_unwinder_new(void)
{
    struct symbols_unwinder *unwinder = sim_allocate(sizeof *unwinder);
    unwinder->dwfl = dwfl_begin(&file_callbacks);
    return unwinder;
}

void symbols_unwinder_add(struct symbols_unwinder *unwinder, const char *name, int fd, uint64_t address)
{
    if (fd >= 0 && !dwfl_report_elf(unwinder->dwfl, name, name, fd, address, false)) {
        (void)close(fd);
    }
}

void symbols_unwinder_free(struct symbols_unwinder *unwinder)
{
    if (unwinder) {
        dwfl_end(unwinder->dwfl);
    }
    free(unwinder);
}

/* --- naming --- */

static uint64_t number_of(Dwarf_Die *die, unsigned name)
{
    Dwarf_Attribute attribute;
    Dwarf_Word number = 0;
    (void)dwarf_formudata(dwarf_attr(die, name, &attribute), &number);
    return number;
}

/* Finds the child that holds the address, also inside namespaces and classes. */
static bool find_child(Dwarf_Die *parent, Dwarf_Addr address, Dwarf_Die *child)
{
    for (int end = dwarf_child(parent, child); end == 0; end = dwarf_siblingof(child, child)) {
        Dwarf_Die inner;
        if (dwarf_haspc(child, address) == 1) {
            return true;
        }
        if (dwarf_tag(child) == DW_TAG_namespace && find_child(child, address, &inner)) {
            *child = inner;
            return true;
        }
    }
    return false;
}

/* Visits the calls that are inlined in `scope`, and leaves their host and its place in the frame. */
static bool visit_inlined(const struct symbols_thread *thread, Dwarf_Die *unit, Dwarf_Die *scope,
                          Dwarf_Addr address, struct symbols_frame *frame)
{
    Dwarf_Die child;
    Dwarf_Files *files = NULL;
    if (find_child(scope, address, &child) && !visit_inlined(thread, unit, &child, address, frame)) {
        return false;
    }
    if (dwarf_tag(scope) != DW_TAG_inlined_subroutine) {
        frame->function = dwarf_tag(scope) == DW_TAG_subprogram ? dwarf_diename(scope) : frame->function;
        return true;
    }
    frame->function = dwarf_diename(scope);
    bool goes_on = thread->visit(thread->context, frame);
    (void)dwarf_getsrcfiles(unit, &files, NULL);
    frame->file = dwarf_filesrc(files, number_of(scope, DW_AT_call_file), NULL, NULL);
    frame->line = (uint32_t)number_of(scope, DW_AT_call_line);
    return goes_on;
}

static bool visit_address(struct symbols_unwinder *unwinder, uint64_t address, bool is_return)
{
    const struct symbols_thread *thread = unwinder->thread;
    struct symbols_frame frame = {.address = address};
    Dwarf_Addr inside = address - is_return;
    Dwfl_Module *module = dwfl_addrmodule(unwinder->dwfl, inside);
    Dwarf_Addr start = 0;
    Dwarf_Addr end = 0;
    const char *name = module ? dwfl_module_info(module, NULL, &start, &end, NULL, NULL, NULL, NULL) : NULL;
    unwinder->frame_count++;
    if (!name || inside < start || inside >= end) {
        return thread->visit(thread->context, &frame);
    }
    int line = 0;
    Dwarf_Addr bias = 0;
    frame.module = name;
    frame.offset = address - start;
    frame.file = dwfl_lineinfo(dwfl_module_getsrc(module, inside), NULL, &line, NULL, NULL, NULL);
    frame.line = (uint32_t)line;
    Dwarf_Die *unit = frame.file ? dwfl_module_addrdie(module, inside, &bias) : NULL;
    if (unit && !visit_inlined(thread, unit, unit, inside - bias, &frame)) {
        return false;
    }
    GElf_Sym symbol;
    GElf_Off offset = 0;
    const char *mangled = dwfl_module_addrinfo(module, inside, &offset, &symbol, NULL, NULL, NULL);
    char *readable = mangled && offset < symbol.st_size && strncmp(mangled, "_Z", 2) == 0
                         ? symbols_demangle(mangled)
                         : NULL;
    /* In a stripped file, the nearest symbol may be another function's. */
    frame.function = readable ? readable : mangled && offset < symbol.st_size ? mangled : frame.function;
    bool goes_on = thread->visit(thread->context, &frame);
    free(readable);
    return goes_on;
}

/* --- walking --- */

static pid_t next_thread(Dwfl *dwfl, void *context, void **thread_context)
{
    (void)dwfl;
    bool is_first = *thread_context == NULL;
    *thread_context = context;
    return is_first ? THREAD_ID : 0;
}

static bool read_word(Dwfl *dwfl, Dwarf_Addr address, Dwarf_Word *word, void *context)
{
    const struct symbols_thread *thread = ((const struct symbols_unwinder *)context)->thread;
    (void)dwfl;
    return thread->read(thread->context, address, word);
}

static bool set_registers(Dwfl_Thread *handle, void *context)
{
    const struct symbols_thread *thread = ((const struct symbols_unwinder *)context)->thread;
    return dwfl_thread_state_registers(handle, 0, SYMBOLS_REGISTER_COUNT, thread->registers);
}

static int take_frame(Dwfl_Frame *frame, void *context)
{
    Dwarf_Addr address = 0;
    bool is_activation = false;
    return dwfl_frame_pc(frame, &address, &is_activation) && visit_address(context, address, !is_activation)
               ? DWARF_CB_OK
               : DWARF_CB_ABORT;
}

void symbols_unwind(struct symbols_unwinder *unwinder, const struct symbols_thread *thread)
{
    static const Dwfl_Thread_Callbacks callbacks = {.next_thread = next_thread,
                                                    .memory_read = read_word,
                                                    .set_initial_registers = set_registers};
    if (!unwinder->is_attached) {
        (void)dwfl_report_end(unwinder->dwfl, NULL, NULL);
        unwinder->is_attached = dwfl_attach_state(unwinder->dwfl, NULL, THREAD_ID, &callbacks, unwinder);
    }
    unwinder->thread = thread;
    unwinder->frame_count = 0;
    if (unwinder->is_attached) {
        (void)dwfl_getthread_frames(unwinder->dwfl, THREAD_ID, take_frame, unwinder);
    }
    if (unwinder->frame_count == 0) {
        (void)visit_address(unwinder, thread->registers[REGISTER_PC], false);
    }
    unwinder->thread = NULL;
}
