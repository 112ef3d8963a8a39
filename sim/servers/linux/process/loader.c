/* Follows Linux's fs/binfmt_elf.c, without randomization. The host cannot do this work: it would take
 * the interpreter from its own files, and its addresses and auxiliary vector vary with its version. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/process/loader.h"

#include "sim/servers/linux/host/processor.h"
#include "sim/servers/linux/kernel.h"
#include "sim/servers/linux/process/computation.h"
#include "sim/servers/linux/process/holds.h"

#include <sys/mman.h>

enum { RANDOM_BYTES = 16, SIGNAL_STACK_BYTES_MIN = 3632, TICKS_PER_SECOND = 100, AUXILIARY_COUNT_MAX = 24 };

static bool has_interpreter(const struct linux_executable *executable)
{
    return executable->program.elf.interpreter[0] != '\0';
}

int linux_executable_read(struct linux_kernel *kernel, struct linux_executable *executable,
                          struct linux_error *error)
{
    struct linux_object *program = &executable->program;
    struct linux_object *interpreter = &executable->interpreter;
    linux_node_save_content(&program->node);
    if (!linux_elf_read(&program->elf, program->node.host_path, program->node.path, error)) {
        return -ENOEXEC;
    }
    executable->sanitizers = linux_sanitizers_of(&program->elf, program->node.host_path);
    if (!has_interpreter(executable)) {
        return 0;
    }
    if (linux_resolve(kernel, NULL, "/", program->elf.interpreter, LINUX_FOLLOW, &interpreter->node) < 0 ||
        interpreter->node.file != 0) {
        (void)linux_fail(error, "%s: its loader %s is missing; install it, or run the program from its image",
                         program->node.path, program->elf.interpreter);
        return -ENOENT;
    }
    linux_node_note_use(&interpreter->node);
    return linux_elf_read(&interpreter->elf, interpreter->node.host_path, interpreter->node.path, error)
               ? 0
               : -ELIBBAD;
}

/* --- segments --- */

static int protection_of(const Elf64_Phdr *segment)
{
    return (segment->p_flags & PF_R ? PROT_READ : 0) | (segment->p_flags & PF_W ? PROT_WRITE : 0) |
           (segment->p_flags & PF_X ? PROT_EXEC : 0);
}

/* Without a file, `fd` is -1. Returns 0 or -errno. */
static int64_t map(struct linux_memory *memory, uint64_t start, uint64_t end, int protection, int64_t fd,
                   uint64_t offset)
{
    uint64_t flags = MAP_PRIVATE | MAP_FIXED | MAP_NORESERVE | (fd < 0 ? MAP_ANONYMOUS : 0);
    uint64_t arguments[6] = {start, end - start, (uint64_t)protection, flags, (uint64_t)fd, offset};
    int64_t result = start < end ? linux_memory_map(memory, arguments) : 0;
    return result < 0 ? result : 0;
}

/* A server runs for microseconds at a time, mostly with a cold TLB, so huge pages make a large program faster.
 * The host keeps them in its page cache, for later processes too. No program can tell the difference. */
static void request_huge_pages(struct linux_tracee *tracee, uint64_t start, uint64_t end, uint64_t offset)
{
    enum { HUGE_BYTES = 2 << 20, ADVICE_COLLAPSE = 25 /* Since Linux 6.1. */, REFUSAL_COUNT_MAX = 8 };
    static uint32_t refusal_count; /* Many file systems cannot do it, and trying takes time. */
    if ((end - start) / HUGE_BYTES < 2 || (start - offset) % HUGE_BYTES != 0 ||
        refusal_count == REFUSAL_COUNT_MAX) {
        return;
    }
    (void)linux_tracee_call(tracee, SYS_madvise, (uint64_t[6]){start, end - start, MADV_HUGEPAGE});
    if (linux_tracee_call(tracee, SYS_madvise, (uint64_t[6]){start, end - start, ADVICE_COLLAPSE}) < 0) {
        refusal_count++;
    }
}

static int64_t map_segment(struct linux_memory *memory, const Elf64_Phdr *segment, uint64_t bias, int64_t fd)
{
    static const uint8_t zeros[PAGE_SIZE];
    uint64_t address = bias + segment->p_vaddr;
    uint64_t start = address & PAGE_MASK;
    uint64_t data_end = address + segment->p_filesz;
    uint64_t file_end = segment->p_filesz == 0 ? start : linux_page_up(data_end);
    int64_t result = map(memory, start, file_end, protection_of(segment), fd, segment->p_offset & PAGE_MASK);
    if (result == 0 && !(segment->p_flags & PF_W)) {
        request_huge_pages(memory->tracee, start, file_end, segment->p_offset & PAGE_MASK);
    }
    if (result < 0 || segment->p_memsz == segment->p_filesz) {
        return result;
    }
    if (data_end < file_end && (segment->p_flags & PF_W)) {
        (void)linux_tracee_write(memory->tracee, data_end, zeros, file_end - data_end);
    }
    return map(memory, file_end, linux_page_up(address + segment->p_memsz), protection_of(segment), -1, 0);
}

/* A position-independent object goes to `address`, or among the mappings if that is 0. */
static bool map_object(struct linux_memory *memory, struct linux_object *object, uint64_t address,
                       struct linux_error *error)
{
    const struct linux_elf *elf = &object->elf;
    uint64_t size = elf->end - elf->start;
    if (elf->header.e_type == ET_EXEC) {
        address = elf->start;
    } else if (address == 0) {
        address = linux_layout_place(&memory->layout, size + elf->alignment - PAGE_SIZE,
                                     linux_mappings_end(&memory->layout));
        address = (address + elf->alignment - 1) & ~(elf->alignment - 1);
    } else {
        address &= ~(elf->alignment - 1);
    }
    object->bias = address - elf->start;
    if (!linux_layout_is_free(&memory->layout, address, size)) {
        return linux_fail(error, "%s: its segments need addresses that are reserved", object->node.path);
    }
    int64_t fd = linux_tracee_open(memory->tracee, object->node.host_path);
    int64_t result = fd;
    for (uint32_t i = 0; i < elf->header.e_phnum && result >= 0; i++) {
        if (elf->segments[i].p_type == PT_LOAD) {
            const Elf64_Phdr *segment = &elf->segments[i];
            uint64_t lead = segment->p_vaddr % PAGE_SIZE;
            result = map_segment(memory, segment, object->bias, fd);
            linux_origin_add(&memory->origins,
                             (struct linux_span){object->bias + segment->p_vaddr - lead,
                                                 segment->p_filesz + lead},
                             segment->p_offset - lead, object->node.path);
        }
    }
    return result >= 0 || linux_fail(error,
                                     "cannot map %s: %s; check `ulimit -v`, and that its file system "
                                     "is not mounted noexec",
                                     object->node.host_path, strerror((int)-result));
}

/* --- the stack --- */

/* The top of the stack, built in the supervisor. Words fill it upwards and data downwards. */
struct stack {
    uint8_t *bytes;
    uint64_t start;
    uint64_t words_end;
    uint64_t data_start;
};

static void push_word(struct stack *stack, uint64_t word)
{
    assert(stack->words_end + sizeof word <= stack->data_start);
    base_store_u64(stack->bytes + (stack->words_end - stack->start), word);
    stack->words_end += sizeof word;
}

static uint64_t push_data(struct stack *stack, const void *data, size_t size)
{
    stack->data_start -= size;
    assert(stack->words_end <= stack->data_start);
    memcpy(stack->bytes + (stack->data_start - stack->start), data, size);
    return stack->data_start;
}

static uint64_t push_text(struct stack *stack, const char *text)
{
    return push_data(stack, text, strlen(text) + 1);
}

static size_t count_of(const char *const *list)
{
    size_t count = 0;
    while (list[count]) {
        count++;
    }
    return count;
}

/* Strings ascend without gaps, which programs rely on to set their process title. Returns the first. */
static uint64_t push_strings(struct stack *stack, const char *const *list)
{
    for (size_t i = count_of(list); i > 0; i--) {
        (void)push_text(stack, list[i - 1]);
    }
    return stack->data_start;
}

static void push_pointers(struct stack *stack, const char *const *list, uint64_t address)
{
    for (; *list; address += strlen(*list++) + 1) {
        push_word(stack, address);
    }
    push_word(stack, 0);
}

static uint64_t headers_address(const struct linux_object *object)
{
    const struct linux_elf *elf = &object->elf;
    for (const Elf64_Phdr *segment = elf->segments; segment < elf->segments + elf->header.e_phnum;
         segment++) {
        if (segment->p_type == PT_LOAD && elf->header.e_phoff - segment->p_offset < segment->p_filesz) {
            return object->bias + segment->p_vaddr + (elf->header.e_phoff - segment->p_offset);
        }
    }
    return 0;
}

static void push_auxiliary_vector(struct linux_kernel *kernel, struct stack *stack,
                                  const struct linux_executable *executable, uint64_t path)
{
    const struct linux_object *program = &executable->program;
    uint8_t random[RANDOM_BYTES];
    linux_random_bytes(kernel, random, sizeof random);
    uint64_t platform = push_text(stack, "x86_64");
    const uint64_t entries[][2] = {
        {AT_SYSINFO_EHDR, LINUX_STUB_ADDRESS},
        {AT_MINSIGSTKSZ, SIGNAL_STACK_BYTES_MIN},
        {AT_HWCAP, LINUX_PROCESSOR_HWCAP},
        {AT_PAGESZ, PAGE_SIZE},
        {AT_CLKTCK, TICKS_PER_SECOND},
        {AT_PHDR, headers_address(program)},
        {AT_PHENT, sizeof(Elf64_Phdr)},
        {AT_PHNUM, program->elf.header.e_phnum},
        {AT_BASE, has_interpreter(executable) ? executable->interpreter.bias : 0},
        {AT_FLAGS, 0},
        {AT_ENTRY, program->bias + program->elf.header.e_entry},
        {AT_UID, executable->credentials->users[LINUX_REAL]},
        {AT_EUID, executable->credentials->users[LINUX_EFFECTIVE]},
        {AT_GID, executable->credentials->groups[LINUX_REAL]},
        {AT_EGID, executable->credentials->groups[LINUX_EFFECTIVE]},
        {AT_SECURE, 0},
        {AT_RANDOM, push_data(stack, random, sizeof random)},
        {AT_HWCAP2, 0},
        {AT_EXECFN, path},
        {AT_PLATFORM, platform},
        {AT_NULL, 0},
    };
    static_assert(sizeof entries / sizeof entries[0] <= AUXILIARY_COUNT_MAX, "the stack has room");
    for (size_t i = 0; i < sizeof entries / sizeof entries[0]; i++) {
        push_word(stack, entries[i][0]);
        push_word(stack, entries[i][1]);
    }
}

static size_t list_bytes(const char *const *list)
{
    size_t size = sizeof(uint64_t);
    for (; *list; list++) {
        size += sizeof(uint64_t) + strlen(*list) + 1;
    }
    return size;
}

static int stack_protection(const struct linux_elf *elf)
{
    for (uint32_t i = 0; i < elf->header.e_phnum; i++) {
        if (elf->segments[i].p_type == PT_GNU_STACK && (elf->segments[i].p_flags & PF_X)) {
            return PROT_READ | PROT_WRITE | PROT_EXEC;
        }
    }
    return PROT_READ | PROT_WRITE;
}

/* Returns the stack pointer, or 0. */
static uint64_t build_stack(struct linux_kernel *kernel, const struct linux_executable *executable,
                            const char *const *arguments, const char *const *environment,
                            struct linux_memory *memory)
{
    const char *path = executable->program.node.path;
    uint64_t end = linux_stack_end(&memory->layout);
    size_t size = list_bytes(arguments) + list_bytes(environment) + strlen(path) +
                  (AUXILIARY_COUNT_MAX + 4) * sizeof(Elf64_auxv_t);
    size = (size + 15) / 16 * 16;
    if (size > LINUX_STACK_BYTES / 2 ||
        map(memory, end - LINUX_STACK_BYTES, end, stack_protection(&executable->program.elf), -1, 0) < 0) {
        return 0;
    }
    struct stack stack = {sim_allocate(size), end - size, end - size, end - sizeof(uint64_t)};
    uint64_t path_address = push_text(&stack, path);
    uint64_t environment_address = push_strings(&stack, environment);
    uint64_t arguments_address = push_strings(&stack, arguments);
    push_word(&stack, count_of(arguments));
    push_pointers(&stack, arguments, arguments_address);
    push_pointers(&stack, environment, environment_address);
    push_auxiliary_vector(kernel, &stack, executable, path_address);
    bool is_written = linux_tracee_write(memory->tracee, stack.start, stack.bytes, size) == size;
    free(stack.bytes);
    return is_written ? stack.start : 0;
}

bool linux_executable_load(struct linux_kernel *kernel, struct linux_executable *executable,
                           const char *const *arguments, const char *const *environment,
                           struct linux_memory *memory, struct user_regs_struct *registers,
                           struct linux_error *error)
{
    struct linux_object *program = &executable->program;
    struct linux_object *first = has_interpreter(executable) ? &executable->interpreter : program;
    memory->layout.drop = executable->sanitizers.checks_threads ? LINUX_SANITIZER_DROP : 0;
    if (!map_object(memory, program, LINUX_PROGRAM_ADDRESS, error) ||
        (first != program && !map_object(memory, first, 0, error))) {
        return false;
    }
    linux_computation_meter(kernel, memory, program->node.host_path, program->bias);
    linux_functions_arm(kernel, memory->tracee, program->node.host_path, program->bias);
    linux_lock_sites_load(kernel, &(struct linux_code){memory, program->node.host_path, program->bias, true});
    memory->layout.heap_start = program->bias + program->elf.end;
    memory->layout.heap_end = memory->layout.heap_start;
    registers->rip = first->bias + first->elf.header.e_entry;
    registers->rsp = build_stack(kernel, executable, arguments, environment, memory);
    return registers->rsp != 0 ||
           linux_fail(error, "%s: cannot build its stack; shorten its arguments, or check `ulimit -v`",
                      program->node.path);
}
