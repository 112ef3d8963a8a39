/* Replaces this library on hosts other than x86-64 Linux. The preflight checks fail there, so no
 * kernel is ever created, and the other functions exist only for the linker. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/contacts.h"
#include "sim/servers/linux/container.h"
#include "sim/servers/linux/control.h"
#include "sim/servers/linux/file_events.h"
#include "sim/servers/linux/linux.h"
#include "sim/servers/linux/lock_sites.h"
#include "sim/servers/linux/native/native.h"
#include "sim/servers/linux/process/refused.h"

#include <stdio.h>
#include <stdlib.h>

bool linux_check_architecture(struct linux_error *error)
{
    (void)snprintf(error->text, sizeof error->text,
                   "unmodified servers run only on x86-64 Linux; use such a host, or omit --server to test "
                   "the built-in core");
    return false;
}

bool linux_check_host(struct linux_error *error)
{
    return linux_check_architecture(error);
}

bool linux_check_program(const char *host_path, struct linux_error *error)
{
    (void)host_path;
    return linux_check_host(error);
}

bool linux_is_call_name(const char *name)
{
    (void)name;
    return false;
}

void linux_kernel_free(struct linux_kernel *kernel)
{
    (void)kernel;
}

#pragma GCC diagnostic ignored "-Wunused-parameter"
/* NOLINTBEGIN(misc-unused-parameters) */
#define UNREACHABLE(declaration)                                                                             \
    declaration                                                                                              \
    {                                                                                                        \
        abort();                                                                                             \
    }

UNREACHABLE(struct linux_kernel *linux_kernel_new(const struct linux_host *host,
                                                  const struct linux_options *options))
UNREACHABLE(bool linux_is_refused_program(const char *request, char name[LINUX_PROGRAM_NAME_BYTES]))
UNREACHABLE(bool linux_native_enter(struct linux_error *error))
UNREACHABLE(struct linux_native_run *linux_native_run_new(uint64_t window_ns))
UNREACHABLE(void linux_native_run_free(struct linux_native_run *run))
UNREACHABLE(int64_t linux_native_epoch_ns(const struct linux_native_run *run))
UNREACHABLE(struct linux_native_delays linux_native_delays(const struct linux_native_run *run,
                                                           bool is_recent))
UNREACHABLE(void linux_native_forget_cpu_waits(struct linux_native_run *run))
UNREACHABLE(bool linux_native_wait(struct linux_native_run *run, uint64_t next_ns))
UNREACHABLE(struct linux_kernel *linux_native_kernel_new(struct linux_native_run *run,
                                                         const struct linux_host *host,
                                                         const struct linux_options *options))
UNREACHABLE(void linux_native_wipe(struct linux_kernel *kernel))
UNREACHABLE(uint32_t linux_native_packet_flow(struct base_bytes packet))
UNREACHABLE(uint64_t linux_processor_hash(void))
UNREACHABLE(int linux_checkpoint_fork(void))
UNREACHABLE(void linux_kernel_cover(struct linux_kernel *kernel, const struct linux_coverage *coverage))
UNREACHABLE(void linux_kernel_watch_function(struct linux_kernel *kernel,
                                             const struct linux_function *function))
UNREACHABLE(bool linux_kernel_run(struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_receive(struct linux_kernel *kernel, struct base_bytes packet))
UNREACHABLE(void linux_kernel_disk_done(struct linux_kernel *kernel, uint64_t token, enum disk_status status))
UNREACHABLE(void linux_kernel_disk_changed(struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_clock_changed(struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_kill_all(struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_power_off(struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_power_on(struct linux_kernel *kernel, uint32_t incarnation))
UNREACHABLE(void linux_kernel_pause(struct linux_kernel *kernel, bool is_paused))
UNREACHABLE(void linux_kernel_set_call_cost(struct linux_kernel *kernel, uint64_t cost_ns))
UNREACHABLE(void linux_kernel_set_thread_delays(struct linux_kernel *kernel, uint32_t ppm, uint64_t max_ns))
UNREACHABLE(void linux_kernel_behave(struct linux_kernel *kernel, const struct linux_behaviour *behaviour))
UNREACHABLE(void linux_kernel_hook_calls(struct linux_kernel *kernel, bool is_on))
UNREACHABLE(void linux_kernel_mount(struct linux_kernel *kernel, const char *path, const char *host_path,
                                    bool is_executable))
UNREACHABLE(void linux_kernel_use_image(struct linux_kernel *kernel, const struct linux_image *image))
UNREACHABLE(void linux_kernel_watch_files(struct linux_kernel *kernel, linux_file_watcher watch,
                                          void *context))
UNREACHABLE(int linux_kernel_write_file(struct linux_kernel *kernel, const char *path,
                                        struct base_bytes bytes))
UNREACHABLE(int linux_kernel_make_directory(struct linux_kernel *kernel, const char *path))
UNREACHABLE(int linux_kernel_remove_tree(struct linux_kernel *kernel, const char *path))
UNREACHABLE(int linux_kernel_read_file(struct linux_kernel *kernel, const char *path, uint8_t **bytes,
                                       size_t *size))
UNREACHABLE(bool linux_kernel_check_program(struct linux_kernel *kernel, const char *path,
                                            struct linux_error *error))
UNREACHABLE(int linux_kernel_spawn(struct linux_kernel *kernel, const struct linux_command *command,
                                   struct linux_error *error))
UNREACHABLE(bool linux_kernel_signal(struct linux_kernel *kernel, int pid, int signal))
UNREACHABLE(struct linux_connection *linux_connect(struct linux_kernel *kernel, uint32_t address,
                                                   uint16_t port,
                                                   const struct linux_connection_events *events))
UNREACHABLE(struct linux_connection *linux_connect_unix(struct linux_kernel *kernel, const char *path,
                                                        const struct linux_connection_events *events))
UNREACHABLE(void linux_kernel_feed(struct linux_kernel *kernel, int pid, struct base_bytes bytes))
UNREACHABLE(void linux_connection_send(struct linux_connection *connection, struct base_bytes bytes))
UNREACHABLE(void linux_connection_set_timeout(struct linux_connection *connection, uint64_t timeout_ns))
UNREACHABLE(void linux_connection_close(struct linux_connection *connection))
UNREACHABLE(uint64_t linux_kernel_digest(const struct linux_kernel *kernel))
UNREACHABLE(const char *linux_kernel_unsupported(const struct linux_kernel *kernel, uint32_t slot))
UNREACHABLE(const char *linux_kernel_busy_thread(const struct linux_kernel *kernel))
UNREACHABLE(uint64_t linux_kernel_dormant_until(const struct linux_kernel *kernel))
UNREACHABLE(uint64_t linux_kernel_lost_ns(const struct linux_kernel *kernel))
UNREACHABLE(bool linux_kernel_is_listening(const struct linux_kernel *kernel, uint16_t port))
UNREACHABLE(const struct linux_differences *linux_kernel_differences(const struct linux_kernel *kernel))
UNREACHABLE(struct linux_usage linux_kernel_usage(const struct linux_kernel *kernel))
UNREACHABLE(uint64_t linux_kernel_busy_until(const struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_hook_call(struct linux_kernel *kernel, const char *name, bool with_sockets))
UNREACHABLE(uint64_t linux_packet_ip_bytes(struct base_bytes packet))
UNREACHABLE(uint32_t linux_packet_flow(struct base_bytes packet))
UNREACHABLE(void linux_kernel_add_report_file(struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_link_report_file(struct linux_kernel *kernel, const char *path))
UNREACHABLE(void linux_kernel_replace_library(struct linux_kernel *kernel, const char *path,
                                              struct base_bytes bytes))
UNREACHABLE(const char *linux_kernel_spared_folder(const struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_watch_contacts(struct linux_kernel *kernel,
                                             const struct linux_contact_watcher *watcher))
UNREACHABLE(int linux_kernel_listener(struct linux_kernel *kernel, uint16_t port, bool is_udp))
UNREACHABLE(struct linux_share *linux_share_new(uint64_t seed, uint32_t number))
UNREACHABLE(void linux_share_free(struct linux_share *share))
UNREACHABLE(bool linux_kernel_use_container(struct linux_kernel *kernel,
                                            const struct linux_container *container,
                                            struct linux_error *error))
UNREACHABLE(void linux_kernel_recreate_container(struct linux_kernel *kernel))
UNREACHABLE(bool linux_kernel_remove_container(struct linux_kernel *kernel, struct linux_error *error))
UNREACHABLE(struct linux_packet_header linux_packet_header(struct base_bytes packet))
UNREACHABLE(void linux_kernel_regroup_volume(struct linux_kernel *kernel, const char *kept, uint32_t group,
                                             bool trusts_root))
UNREACHABLE(void linux_kernel_discard_volume(struct linux_kernel *kernel, const char *kept))
UNREACHABLE(void linux_kernel_set_address(struct linux_kernel *kernel, uint32_t address))
UNREACHABLE(int linux_kernel_install_link(struct linux_kernel *kernel, const char *path, const char *target))
UNREACHABLE(void linux_kernel_set_owner(struct linux_kernel *kernel, const char *path, uint32_t user,
                                        uint32_t group))
UNREACHABLE(bool linux_kernel_start_container(struct linux_kernel *kernel, struct linux_error *error))
UNREACHABLE(bool linux_kernel_find_program(struct linux_kernel *kernel, const char *name, const char *folders,
                                           char out[LINUX_PATH_BYTES]))
UNREACHABLE(int linux_kernel_install_file(struct linux_kernel *kernel, const char *path, uint32_t mode,
                                          struct base_bytes bytes))
UNREACHABLE(bool linux_kernel_next_process(struct linux_kernel *kernel, struct linux_listed_process *out))
UNREACHABLE(void linux_kernel_control(struct linux_kernel *kernel, int pid, int signal))
UNREACHABLE(void linux_kernel_control_family(struct linux_kernel *kernel, int spawned_pid, int signal))
UNREACHABLE(uint32_t linux_kernel_reset_connections(struct linux_kernel *kernel, uint32_t address))
UNREACHABLE(bool linux_kernel_is_in_call(const struct linux_kernel *kernel))
UNREACHABLE(bool linux_kernel_is_script_command(const struct linux_kernel *kernel, uint32_t slot))
UNREACHABLE(void linux_kernel_current_call(struct linux_kernel *kernel, struct linux_current_call *call))
UNREACHABLE(void linux_kernel_interrupt(struct linux_kernel *kernel))
UNREACHABLE(void linux_kernel_observe_files(struct linux_kernel *kernel, struct linux_file_observer observer))
UNREACHABLE(void linux_kernel_stop_at_calls(struct linux_kernel *kernel, bool is_on))
UNREACHABLE(void linux_kernel_visit_next_lines(struct linux_kernel *kernel, linux_line_visitor visit,
                                               void *context))
UNREACHABLE(int linux_kernel_stopped_caller(const struct linux_kernel *kernel))
UNREACHABLE(uint64_t linux_kernel_retransmission_ns(struct linux_kernel *kernel))
UNREACHABLE(void linux_lock_sites_host(struct linux_kernel *kernel, const struct linux_site_host *host))
UNREACHABLE(void linux_lock_sites_visit(struct linux_kernel *kernel, linux_code_visitor visit, void *context))
UNREACHABLE(bool linux_lock_sites_visit_one(struct linux_kernel *kernel, const char *host_path,
                                            linux_code_visitor visit, void *context))
UNREACHABLE(bool linux_lock_site_poll(const struct linux_code *code, const struct linux_code_site *site))
UNREACHABLE(void linux_lock_site_hold(const struct linux_code *code, const struct linux_code_site *site,
                                      const struct linux_hold *hold))
UNREACHABLE(void linux_lock_site_set_point(const struct linux_code *code, const struct linux_code_site *site,
                                           bool is_point))
UNREACHABLE(void linux_lock_sites_end_holds(struct linux_kernel *kernel, const void *description))
UNREACHABLE(void linux_lock_sites_use_calls(const struct linux_code *code))
UNREACHABLE(void linux_passer_visit(struct linux_kernel *kernel, linux_passer_visitor visit, void *context))
UNREACHABLE(bool linux_passer_read(const struct linux_kernel *kernel, uint64_t address, uint64_t *word))
/* NOLINTEND(misc-unused-parameters) */
