/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/file_events.h"

#include "sim/servers/linux/control.h"
#include "sim/servers/linux/kernel.h"
#include "sim/world/disk/chosen_files.h"

void linux_emulated_kernel_observe_files(struct linux_kernel *kernel, struct linux_file_observer observer)
{
    kernel->file_observer = observer;
}

void linux_emulated_kernel_stop_at_calls(struct linux_kernel *kernel, bool is_on)
{
    kernel->stops_at_calls = is_on;
}

int linux_emulated_kernel_stopped_caller(const struct linux_kernel *kernel)
{
    if (!linux_kernel_is_in_call(kernel) ||
        linux_tracee_is_ahead(linux_tracee_of(kernel->scheduler.current))) {
        return 0;
    }
    return kernel->scheduler.current->tid;
}

void linux_volume_publish(const struct linux_volume *volume, struct linux_file_event event)
{
    const struct linux_kernel *kernel = volume->kernel;
    if (!kernel->file_observer.see || !linux_kernel_is_in_call(kernel)) {
        return;
    }
    const struct linux_thread *thread = kernel->scheduler.current;
    event.pid = thread->process->pid;
    event.spawned_pid = thread->process->spawned_pid;
    event.tid = thread->tid;
    event.disk = volume->disk;
    event.prefix = volume->prefix;
    event.is_volatile = (volume == &kernel->files->root && !sim_disk_has_carrier(volume->disk)) ||
                        sim_disk_spares_file(volume->disk, event.file);
    event.is_for_all = thread->call == SYS_sync || thread->call == SYS_syncfs;
    kernel->file_observer.see(kernel->file_observer.context, &event);
}
