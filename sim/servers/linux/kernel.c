/* The life of a machine, and the entry points that concern all of it.
 *
 * The kernel does nothing by itself. It computes the next time at which a thread, the network or write-back has
 * work, and asks its host for a run then. A run fires the network's timers, executes one burst, and reports exits
 * and the news of the simulator's connections last, when no handler is active.
 *
 * Invariants:
 * - Every entry point that may create work ends with linux_settle, so `armed_ns` is never later than the next
 *   work.
 * - Runs do not nest. Within one, linux_settle does nothing, because the run settles at its end.
 * - The random streams depend only on the seed, the machine and its incarnation.
 *
 * Each way in which the host could affect a run has a remedy:
 *
 *     addresses and the auxiliary vector    process/loader.c and process/layout.c choose them
 *     cpuid                                 host/processor.c where the host can trap it; process/environment.c
 *     a container's seccomp profile         PTRACE_SYSEMU stops before any filter; host/access.c
 *     rdtsc, rdtscp, rdrand and rdseed      process/instructions.c
 *     resident memory                       process/memory_limit.c counts pages by their content
 *     MADV_FREE                             acts as MADV_DONTNEED
 *     mincore and overcommit                all pages count as resident, and mappings use MAP_NORESERVE
 *     XSAVE headers and the resume flag     are cleared, because they record the host's preemptions
 *     the metadata and order of host files  are derived from paths, or fixed
 *     spin loops and other busy loops       host/spin.c and process/busy.c
 *
 * The supervisor has no timer in its own process, and only the signal handler of host/cpuid_trap.c. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"

#include "sim/base/bulk_hash.h"
#include "sim/servers/linux/files/container.h"

#include "sim/servers/linux/process/holds.h"
#include "sim/world/disk/strict.h"

#include <stdarg.h>

/* Some runtimes take a monotonic time of 0 for "never". */
#define FIRST_UPTIME_NS (1000 * LINUX_SECOND)
/* How long after a power loss a machine has been up when its programs start. */
#define BOOT_MIN_NS (2 * LINUX_SECOND)
#define BOOT_MAX_NS (30 * LINUX_SECOND)

uint64_t linux_now(const struct linux_kernel *kernel)
{
    return kernel->host.now(kernel->host.context);
}

void *linux_buffer(struct linux_kernel *kernel, size_t size)
{
    if (size >= kernel->buffer_size) {
        free(kernel->buffer);
        kernel->buffer_size = size + 4096;
        kernel->buffer = sim_resize(NULL, kernel->buffer_size);
    }
    return kernel->buffer;
}

char *linux_copy_text(const char *text)
{
    size_t size = strlen(text) + 1;
    return memcpy(sim_allocate(size), text, size);
}

void linux_digest(struct linux_kernel *kernel, const void *bytes, size_t size)
{
    kernel->digest = sim_bulk_hash(kernel->digest, (struct base_bytes){bytes, size});
}

void linux_random_bytes(struct linux_kernel *kernel, void *bytes, size_t size)
{
    for (size_t at = 0; at < size; at += 8) {
        uint64_t draw = sim_random_u64(&kernel->entropy);
        memcpy((uint8_t *)bytes + at, &draw, linux_min(8, size - at));
    }
}

int linux_unsupported(struct linux_kernel *kernel, int error, const char *format, ...)
{
    char text[256];
    va_list list;
    va_start(list, format);
    (void)vsnprintf(text, sizeof text, format, list);
    va_end(list);
    for (uint32_t i = 0; i < LINUX_UNSUPPORTED_MAX; i++) {
        if (!kernel->unsupported[i]) {
            kernel->unsupported[i] = linux_copy_text(text);
        }
        if (strcmp(kernel->unsupported[i], text) == 0) {
            break;
        }
    }
    return -error;
}

int linux_refuse(struct linux_kernel *kernel, int error, const char *request)
{
    for (struct linux_refusal *slot = kernel->differences.refusals;
         slot < kernel->differences.refusals + LINUX_REFUSAL_COUNT_MAX; slot++) {
        if (!slot->request || strcmp(slot->request, request) == 0) {
            *slot = (struct linux_refusal){request, error};
            break;
        }
    }
    return -error;
}

const struct linux_differences *linux_emulated_kernel_differences(const struct linux_kernel *kernel)
{
    return &kernel->differences;
}

void linux_abandon(struct linux_kernel *kernel, const char *format, ...)
{
    char text[768];
    va_list list;
    va_start(list, format);
    (void)vsnprintf(text, sizeof text, format, list);
    va_end(list);
    bool is_first = !kernel->is_abandoned;
    kernel->is_abandoned = true;
    if (is_first && kernel->host.abandon) {
        kernel->host.abandon(kernel->host.context, text);
    }
}

static void request_run(struct linux_kernel *kernel)
{
    if (kernel->is_running) {
        return;
    }
    uint64_t next = linux_min(linux_scheduler_next(kernel), linux_network_next(kernel));
    next = linux_min(next, linux_files_next(kernel));
    next = linux_max(linux_process_has_exits(kernel) ? 0 : next, linux_now(kernel));
    if (next < kernel->armed_ns) {
        kernel->armed_ns = next;
        kernel->host.arm(kernel->host.context, next);
    }
}

uint64_t linux_emulated_kernel_dormant_until(const struct linux_kernel *kernel)
{
    const struct linux_socket *socket;
    LIST_FOREACH(socket, &kernel->network.sockets, in_all)
    {
        bool takes_any_packet = socket->is_listening || socket->type != SOCK_STREAM;
        if (takes_any_packet && linux_is_ip_family(socket->local.family)) {
            return 0;
        }
    }
    if (kernel->is_paused) {
        return 0;
    }
    return kernel->armed_ns;
}

/* Through a shared volume, a machine may have woken the threads of others. */
void linux_settle(struct linux_kernel *kernel)
{
    uint32_t slot = 0;
    request_run(kernel);
    for (const struct linux_volume *own;
         !kernel->is_running && (own = linux_share_next(kernel->files, &slot));) {
        for (const struct linux_volume *view = own->share->views; view; view = view->next_view) {
            request_run(view->kernel);
        }
    }
}

struct linux_kernel *linux_kernel_new(const struct linux_host *host, const struct linux_options *options)
{
    assert(options->cpu_count <= 64);
    struct linux_kernel *kernel = sim_allocate(sizeof *kernel);
    kernel->host = *host;
    kernel->options = *options;
    kernel->options.cpu_count = options->cpu_count == 0 ? 1 : options->cpu_count;
    (void)snprintf(kernel->host_name, sizeof kernel->host_name, "%s",
                   options->host_name ? options->host_name : "client");
    kernel->options.host_name = kernel->host_name;
    kernel->last_id = 99;
    kernel->clock_shift_ns = FIRST_UPTIME_NS;
    if (options->disk) {
        sim_disk_use_journal(options->disk);
        /* Large files may still lie in the arena of the disk's previous kernel, which this one cannot map. */
        sim_disk_leave_kept_storage(options->disk);
    }
    linux_network_init(&kernel->network);
    linux_kernel_set_call_cost(kernel, 0);
    linux_kernel_power_on(kernel, options->incarnation);
    return kernel;
}

void linux_emulated_kernel_free(struct linux_kernel *kernel)
{
    if (!kernel) {
        return;
    }
    kernel->host.output = NULL;
    kernel->host.tap = NULL;
    kernel->host.abandon = NULL;
    kernel->is_running = true;
    linux_kernel_power_off(kernel);
    linux_network_release(kernel);
    linux_files_free(kernel);
    linux_functions_free(kernel);
    linux_lock_sites_free(kernel);
    linux_arena_close(&kernel->arena);
    for (uint32_t i = 0; i < LINUX_UNSUPPORTED_MAX; i++) {
        free(kernel->unsupported[i]);
    }
    free(kernel->buffer);
    free(kernel);
}

bool linux_emulated_kernel_run(struct linux_kernel *kernel)
{
    assert(!kernel->is_running);
    if (linux_now(kernel) < kernel->armed_ns) {
        return false;
    }
    kernel->armed_ns = LINUX_NEVER;
    kernel->is_running = true;
    linux_shares_enter(kernel);
    if (kernel->files) {
        linux_root_write_back(kernel->files);
    }
    linux_network_run(kernel);
    bool is_stopped = linux_scheduler_run(kernel);
    linux_files_run(kernel);
    linux_process_collect(kernel);
    linux_connections_report(kernel);
    kernel->is_running = false;
    linux_settle(kernel);
    return is_stopped;
}

void linux_emulated_kernel_clock_changed(struct linux_kernel *kernel)
{
    linux_clock_update(kernel);
    linux_settle(kernel);
}

void linux_emulated_kernel_kill_all(struct linux_kernel *kernel)
{
    linux_process_kill_all(kernel);
    linux_rights_discard(kernel, NULL);
    kernel->is_paused = false;
    kernel->armed_ns = LINUX_NEVER; /* The host may discard the events of an ended incarnation. */
    linux_settle(kernel);
}

void linux_emulated_kernel_power_off(struct linux_kernel *kernel)
{
    kernel->is_off = true;
    linux_network_abort(kernel);
    linux_name_server_run(kernel, LINUX_NEVER); /* Without power, that discards the replies. */
    linux_kernel_kill_all(kernel);
    linux_ipc_remove_all(kernel);
    linux_files_power_off(kernel);
}

void linux_emulated_kernel_power_on(struct linux_kernel *kernel, uint32_t incarnation)
{
    const struct linux_options *options = &kernel->options;
    sim_random_init(&kernel->entropy, options->seed, options->machine, incarnation, SIM_FOR_RAFT);
    uint64_t seed = sim_random_u64(&kernel->entropy); /* The world has its own SIM_FOR_SCHEDULE stream. */
    sim_random_init(&kernel->scheduler.random, seed, options->machine, incarnation, SIM_FOR_SCHEDULE);
    sim_random_init(&kernel->network.random, seed, options->machine, incarnation, SIM_FOR_NETWORK);
    kernel->options.incarnation = incarnation;
    if (kernel->is_off) {
        uint64_t uptime_ns = sim_random_between(&kernel->entropy, BOOT_MIN_NS, BOOT_MAX_NS);
        kernel->clock_shift_ns = uptime_ns - kernel->host.monotonic(kernel->host.context);
    }
    if (!kernel->scheduler.threads) {
        kernel->clock_ns = 0; /* The host's monotonic clock may start again. */
    }
    kernel->boot_count += kernel->is_off;
    kernel->is_off = false;
    kernel->armed_ns = LINUX_NEVER;
    linux_settle(kernel);
}

void linux_emulated_kernel_behave(struct linux_kernel *kernel, const struct linux_behaviour *behaviour)
{
    assert(behaviour->buffer_bytes <= LINUX_STREAM_BYTES);
    kernel->behaviour = *behaviour;
    if (kernel->options.disk) {
        sim_disk_set_ordered(kernel->options.disk, behaviour->has_ordered_names);
        sim_disk_set_strict(kernel->options.disk, behaviour->has_strict_names);
        sim_disk_limit_to_linux(kernel->options.disk, behaviour->has_linux_names);
    }
    if (kernel->files) {
        linux_root_behave(kernel->files);
    }
}

void linux_emulated_kernel_pause(struct linux_kernel *kernel, bool is_paused)
{
    for (struct linux_thread *thread = kernel->scheduler.threads; is_paused && thread;
         thread = thread->next) {
        linux_call_stop(thread);
    }
    kernel->is_paused = is_paused;
    linux_settle(kernel);
}

uint64_t linux_emulated_kernel_digest(const struct linux_kernel *kernel)
{
    return kernel->digest;
}

const char *linux_emulated_kernel_unsupported(const struct linux_kernel *kernel, uint32_t slot)
{
    return slot < LINUX_UNSUPPORTED_MAX ? kernel->unsupported[slot] : NULL;
}

uint64_t linux_emulated_kernel_busy_until(const struct linux_kernel *kernel)
{
    return kernel->scheduler.busy_until_ns;
}

struct linux_usage linux_emulated_kernel_usage(const struct linux_kernel *kernel)
{
    struct linux_usage usage = kernel->usage;
    usage.stop_count = kernel->arena.stop_count;
    usage.host_cpu_ns = kernel->arena.ended_cpu_ns;
    for (const struct linux_process *process = kernel->processes; process; process = process->next) {
        if (process->memory && !process->is_borrowing) {
            usage.host_cpu_ns += linux_tracee_cpu_ns(process->memory->tracee);
        }
    }
    return usage;
}
