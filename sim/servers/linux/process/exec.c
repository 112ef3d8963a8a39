/* Starting programs, for the simulator and for execve. Both launch a new tracee, since nothing of an old one is
 * needed.
 *
 * The path is first followed through `#!` lines to an ELF file, which is then loaded into the new tracee. Only
 * after that does the process lose its other threads and its old memory, so a missing or forbidden file leaves it
 * intact. Such errors are the program's to handle. If instead the ELF file cannot be loaded or the host refuses,
 * an execve abandons the run, because Linux might have succeeded. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/files/container.h"
#include "sim/servers/linux/kernel.h"

#include "sim/base/affinity.h"
#include "sim/servers/linux/process/loader.h"
#include "sim/servers/linux/process/refused.h"

#include <stdio.h>

#define REFUSED_PREFIX "execve of "
#define REFUSED_SUFFIX ", which is not an allowed program"

enum { SCRIPT_DEPTH_MAX = 4, SCRIPT_LINE_MAX = 256, WORD_BYTES_MAX = 1 << 17, LIST_BYTES_MAX = 1 << 19 };

/* Owned strings, ended by NULL. */
struct words {
    char **list;
    uint32_t count;
    uint32_t capacity;
};

struct program {
    struct linux_executable executable;
    struct words arguments;
    struct words environment;
    struct linux_error error; /* Set if the file or the host is at fault. */
};

static void insert_word(struct words *words, uint32_t slot, const char *text)
{
    words->list = sim_grow(words->list, &words->capacity, words->count + 2, sizeof words->list[0]);
    memmove(words->list + slot + 1, words->list + slot, (words->count - slot) * sizeof words->list[0]);
    words->list[slot] = linux_copy_text(text);
    words->list[++words->count] = NULL;
}

static void release_words(struct words *words)
{
    for (uint32_t i = 0; i < words->count; i++) {
        free(words->list[i]);
    }
    free(words->list);
}

/* Turns "#!interpreter option" into the arguments "interpreter", "option", "path", and the rest. */
static void apply_script_line(struct words *arguments, const char *path, char *line)
{
    size_t length = strcspn(line, "\n");
    while (line[length - 1] == ' ' || line[length - 1] == '\t') {
        length--;
    }
    line[length] = '\0';
    char *interpreter = line + 2 + strspn(line + 2, " \t");
    char *end = interpreter + strcspn(interpreter, " \t");
    char *script = linux_copy_text(path);
    free(arguments->list[0]);
    arguments->list[0] = script;
    if (*end != '\0') {
        insert_word(arguments, 0, end + strspn(end, " \t"));
    }
    *end = '\0';
    insert_word(arguments, 0, interpreter);
}

/* Python's find_library asks ldconfig, and then gcc and ld. A machine has no loader cache, so ldconfig would
 * list nothing; and the library that Faultline supplies loads without any search. */
static bool is_needless_search(const struct linux_kernel *kernel, const struct program *program)
{
    const char *library = kernel->files->replaced_library;
    const struct words *arguments = &program->arguments;
    for (uint32_t i = 1; i < arguments->count; i++) {
        if ((library && strncmp(arguments->list[i], "-l", 2) == 0 &&
             strcmp(arguments->list[i] + 2, library) == 0) ||
            (strcmp(basename(arguments->list[0]), "ldconfig") == 0 &&
             strcmp(arguments->list[i], "-p") == 0)) {
            return true;
        }
    }
    return false;
}

static int refuse(struct linux_thread *thread, const char *path)
{
    struct linux_kernel *kernel = thread->kernel;
    char request[LINUX_PATH_BYTES + sizeof REFUSED_PREFIX REFUSED_SUFFIX];
    (void)snprintf(request, sizeof request, REFUSED_PREFIX "%s" REFUSED_SUFFIX, path);
    int error = linux_unsupported(kernel, EACCES, "%s", request);

    for (uint32_t slot = 0; slot < LINUX_UNSUPPORTED_MAX && kernel->unsupported[slot]; slot++) {
        if (strcmp(kernel->unsupported[slot], request) == 0) {
            linux_refusal_note(thread->process, slot);
        }
    }
    return error;
}

/* Follows scripts to the ELF file that runs them. */
static int find_executable(struct linux_thread *thread, const char *path, struct program *program)
{
    struct linux_node *node = &program->executable.program.node;
    for (int depth = 0; depth <= SCRIPT_DEPTH_MAX; depth++) {
        int error = linux_resolve_at(thread, AT_FDCWD, path, LINUX_FOLLOW, node);
        if (error < 0) {
            return error;
        }
        char line[SCRIPT_LINE_MAX + 1] = {0};
        if (!S_ISREG(node->mode) || !(node->mode & 0111) || linux_permit(thread->process, node, X_OK) < 0 ||
            linux_node_read(node, 0, line, SCRIPT_LINE_MAX) < 0) {
            return -EACCES;
        }
        if (!node->is_executable && is_needless_search(thread->kernel, program)) {
            return -ENOENT;
        }
        if (memcmp(line, "\177ELF", 4) == 0) {
            return node->is_executable || linux_overlay_store_program(node) ? 0 : refuse(thread, node->path);
        }
        if (memcmp(line, "#!", 2) != 0) {
            return -ENOEXEC;
        }
        apply_script_line(&program->arguments, path, line);
        path = program->arguments.list[0];
    }
    return -ELOOP;
}

static void replace_image(struct linux_thread *thread, struct linux_memory *memory, const char *path)
{
    struct linux_process *process = thread->process;
    linux_refusal_go_on(process);
    process->refusals = (struct linux_refusals){0};
    linux_process_vacate(process, thread);
    process->memory = memory;
    free(process->program);
    process->program = linux_copy_text(path);
    linux_descriptors_close(process, true);
    for (int i = 0; i < LINUX_SIGNAL_COUNT; i++) {
        bool is_ignored = process->actions[i].handler == (uintptr_t)SIG_IGN;
        process->actions[i] = (struct linux_action){.handler = (uintptr_t)(is_ignored ? SIG_IGN : SIG_DFL)};
    }
    thread->tid = process->pid;
    thread->clear_tid = 0;
    thread->alternate_stack = 0;
    thread->alternate_size = 0;
    (void)snprintf(thread->name, sizeof thread->name, "%.15s", basename(path));
}

/* Returns NULL with the program's error set. */
static struct linux_memory *load(struct linux_kernel *kernel, struct program *program,
                                 struct linux_context *context)
{
    struct words *environment = &program->environment;
    environment->list = sim_grow(environment->list, &environment->capacity,
                                 environment->count + LINUX_PIN_COUNT + 1, sizeof environment->list[0]);
    bool checks_leaks = program->executable.sanitizers.checks_leaks;
    linux_environment_pin(environment->list, &environment->count, program->executable.program.node.path,
                          checks_leaks);
    kernel->differences.has_disabled_leak_check |= checks_leaks;
    if (!kernel->arena.page &&
        !linux_arena_open(&kernel->arena, kernel->options.is_ptrace_only, &program->error)) {
        return NULL;
    }
    const char *const *arguments = (const char *const *)program->arguments.list;
    struct linux_tracee *tracee = linux_tracee_launch(&kernel->arena, arguments, context, &program->error);
    struct linux_memory *memory = tracee ? linux_memory_new(tracee, NULL) : NULL;
    if (memory && !linux_executable_load(kernel, &program->executable, arguments,
                                         (const char *const *)environment->list, memory, &context->registers,
                                         &program->error)) {
        linux_memory_drop(memory);
        return NULL;
    }
    return memory;
}

static void report_execution(struct linux_thread *thread, const struct program *program)
{
    const struct linux_host *host = &thread->kernel->host;
    const struct linux_node *node = &program->executable.program.node;
    char directory[PATH_MAX];
    uint64_t delay_ns = 0;
    linux_file_path(thread->process->directory, directory);
    host->executed(host->context,
                   &(struct linux_execution){.pid = thread->process->pid,
                                             .spawned_pid = thread->process->spawned_pid,
                                             .program = node->path,
                                             .host_path = node->host_path,
                                             .directory = directory,
                                             .arguments = (const char *const *)program->arguments.list,
                                             .environment = (const char *const *)program->environment.list,
                                             .delay_ns = &delay_ns});
    if (delay_ns > 0) {
        linux_deschedule(thread, delay_ns);
    }
}

static int execute(struct linux_thread *thread, const char *path, struct program *program)
{
    struct linux_kernel *kernel = thread->kernel;
    if (program->arguments.count == 0) {
        insert_word(&program->arguments, 0, "");
    }
    int error = find_executable(thread, path, program);
    error = error < 0 ? error : linux_executable_read(kernel, &program->executable, &program->error);
    if (error < 0) {
        return error;
    }
    struct linux_context context;
    linux_credentials_exec(thread->process, &program->executable.program.node);
    program->executable.credentials = &thread->process->credentials;
    struct linux_memory *memory = load(kernel, program, &context);
    if (!memory) {
        return -ENOEXEC;
    }
    replace_image(thread, memory, program->executable.program.node.path);
    thread->context = context;
    linux_startup_note(thread, program->arguments.list, program->environment.list);
    if (kernel->host.executed) {
        report_execution(thread, program);
    }
    return 0;
}

static int copy_words(struct linux_thread *thread, uint64_t address, struct words *words)
{
    char *text = linux_buffer(thread->kernel, WORD_BYTES_MAX);
    for (size_t total = 0; total < LIST_BYTES_MAX; address += 8) {
        uint64_t pointer = 0;
        int error = address == 0 ? 0 : linux_copy_in(thread, address, &pointer, sizeof pointer);
        if (error < 0 || pointer == 0) {
            return error;
        }
        error = linux_copy_string(thread, pointer, text, WORD_BYTES_MAX);
        if (error < 0) {
            return error == -EFAULT ? error : -E2BIG;
        }
        insert_word(words, words->count, text);
        total += strlen(text) + 1 + sizeof pointer;
    }
    return -E2BIG;
}

int64_t linux_sys_execve(struct linux_thread *thread)
{
    char path[PATH_MAX];
    struct program program = {0};
    int error = linux_copy_string(thread, thread->arg[1].u64, path, sizeof path);
    error = error < 0 ? error : copy_words(thread, thread->arg[2].u64, &program.arguments);
    error = error < 0 ? error : copy_words(thread, thread->arg[3].u64, &program.environment);
    error = error < 0 ? error : execute(thread, path, &program);
    release_words(&program.arguments);
    release_words(&program.environment);
    if (program.error.text[0] != '\0') {
        linux_abandon(thread->kernel, "%s", program.error.text);
    }
    return error < 0 ? error : LINUX_NO_RESULT;
}

static void add_words(struct words *words, const char *const *list)
{
    for (; list && *list; list++) {
        insert_word(words, words->count, *list);
    }
}

static void add_defaults(struct words *environment, const char *const *defaults)
{
    for (; defaults && *defaults; defaults++) {
        size_t length = strcspn(*defaults, "=") + 1;
        uint32_t slot = 0;
        while (slot < environment->count && strncmp(environment->list[slot], *defaults, length) != 0) {
            slot++;
        }
        if (slot == environment->count) {
            insert_word(environment, slot, *defaults);
        }
    }
}

static bool start(struct linux_thread *thread, const struct linux_command *command, struct linux_error *error)
{
    struct linux_process *process = thread->process;
    struct program program = {0};
    struct linux_node node;
    const struct linux_image *image = &linux_files_of(thread->kernel)->image;
    const char *directory = command->directory ? command->directory : "/";
    if (!command->directory && image->directory) {
        directory = image->directory;
        (void)linux_kernel_make_directory(thread->kernel, directory);
    }
    if (linux_resolve(thread->kernel, NULL, "/", directory, LINUX_FOLLOW, &node) < 0 || !S_ISDIR(node.mode)) {
        return linux_fail(error, "%s: no such directory on the simulated machine", directory);
    }
    process->directory = &linux_handle_open(thread->kernel, &node, O_RDONLY)->file;
    (void)linux_descriptor_add(process, linux_pipe_of(thread->kernel, command->input), 0);
    (void)linux_descriptor_add(process, linux_output_open(thread->kernel, process->pid, 1), 0);
    (void)linux_descriptor_add(process, linux_output_open(thread->kernel, process->pid, 2), 0);
    add_words(&program.arguments, command->arguments);
    add_words(&program.environment, command->environment);
    add_defaults(&program.environment, image->environment);
    uint32_t count = program.arguments.count;
    int result = execute(thread, command->program, &program);
    *error = program.error;
    if (result < 0 && error->text[0] == '\0') {
        bool is_script = count > 0 && program.arguments.count > count;
        (void)linux_fail(error, "cannot execute %s on the simulated machine: %s",
                         is_script ? program.arguments.list[0] : command->program, strerror(-result));
    }
    release_words(&program.arguments);
    release_words(&program.environment);
    return result == 0;
}

bool linux_kernel_check_program(struct linux_kernel *kernel, const char *path, struct linux_error *error)
{
    struct linux_executable executable;
    struct linux_node *node = &executable.program.node;
    char magic[2] = {0};
    int result = linux_resolve(kernel, NULL, "/", path, LINUX_FOLLOW, node);
    if (result < 0) {
        return linux_fail(error, "%s: %s", path, strerror(-result));
    }
    if (S_ISREG(node->mode) && !(node->mode & 0111)) {
        return linux_fail(error, "%s: not executable", path);
    }
    (void)linux_node_read(node, 0, magic, sizeof magic);
    return memcmp(magic, "#!", sizeof magic) == 0 || linux_executable_read(kernel, &executable, error) == 0;
}

int linux_emulated_kernel_spawn(struct linux_kernel *kernel, const struct linux_command *command,
                                struct linux_error *error)
{
    if (kernel->is_off) {
        return linux_fail(error, "cannot execute %s: the machine is powered off", command->program);
    }
    sim_place_settle();
    struct linux_thread *thread = linux_process_new(kernel, NULL);
    if (!start(thread, command, error)) {
        linux_process_end(thread->process, SIGKILL);
        return 0;
    }
    thread->process->is_spawned = true;
    linux_settle(kernel);
    return thread->tid;
}

bool linux_is_refused_program(const char *request, char name[LINUX_PROGRAM_NAME_BYTES])
{
    const char *end = strstr(request, REFUSED_SUFFIX);
    const char *slash = strrchr(request, '/');
    if (strncmp(request, REFUSED_PREFIX, strlen(REFUSED_PREFIX)) != 0 || !end || !slash || slash > end) {
        return false;
    }
    (void)snprintf(name, LINUX_PROGRAM_NAME_BYTES, "%.*s", (int)(end - slash - 1), slash + 1);
    return true;
}
