/* Address spaces. The host kernel holds their pages, and this file decides everything that a program can observe.
 *
 * Three records describe an address space. The layout has every range with its protection, and is the source of
 * all new addresses. The origins say which file a range shows, for /proc and for stacks. The mappings keep
 * simulated files open while they are mapped.
 *
 * Invariants:
 * - The host never chooses an address, and the records change only after its call has succeeded.
 * - A host file is mapped directly. A simulated file is mapped from its window in the arena (files/mirror.c).
 * - A file is marked `has_stores` before a shared mapping of it becomes writable, or its changes would not reach
 *   the disk. Anonymous shared memory needs no mark, because it is only ever mapped. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/kernel.h"
#include "sim/servers/linux/process/holds.h"

#include <sys/mman.h>

enum { PROTECTIONS = PROT_READ | PROT_WRITE | PROT_EXEC, HUGE_PAGE_BYTES = 2 << 20 };

struct linux_mapping {
    struct linux_mapping *next;
    uint64_t start;
    uint64_t end;
    struct linux_handle *handle; /* Referenced. */
    bool is_shared;
};

static uint64_t page_end(uint64_t address, uint64_t size)
{
    return linux_page_up(address + size);
}

static void add_mapping(struct linux_mapping **link, struct linux_mapping mapping)
{
    mapping.next = *link;
    (void)linux_file_keep(&mapping.handle->file);
    *link = memcpy(sim_allocate(sizeof mapping), &mapping, sizeof mapping);
}

/* The lowest mapping that overlaps the range. */
static struct linux_mapping *find_mapping(const struct linux_memory *memory, uint64_t start, uint64_t end)
{
    struct linux_mapping *found = NULL;
    for (struct linux_mapping *mapping = memory->mappings; mapping && start < end; mapping = mapping->next) {
        if (mapping->start < end && mapping->end > start && (!found || mapping->start < found->start)) {
            found = mapping;
        }
    }
    return found;
}

static void forget_range(struct linux_memory *memory, uint64_t start, uint64_t end)
{
    linux_origin_remove(&memory->origins, start, end);
    linux_lock_sites_unmap(memory, start, end);
    for (struct linux_mapping **link = &memory->mappings; *link;) {
        struct linux_mapping old = **link;
        if (old.start >= end || old.end <= start) {
            link = &(*link)->next;
            continue;
        }
        free(*link);
        *link = old.next;
        if (old.start < start) {
            add_mapping(link, (struct linux_mapping){NULL, old.start, start, old.handle, old.is_shared});
        }
        if (old.end > end) {
            add_mapping(link, (struct linux_mapping){NULL, end, old.end, old.handle, old.is_shared});
        }
        linux_file_drop(&old.handle->file);
    }
}

struct linux_memory *linux_memory_new(struct linux_tracee *tracee, const struct linux_memory *parent)
{
    struct linux_memory *memory = sim_allocate(sizeof *memory);
    memory->tracee = tracee;
    linux_tracee_set_layout(tracee, &memory->layout);
    memory->reference_count = 1;
    if (parent) {
        linux_layout_copy(&memory->layout, &parent->layout);
        linux_origin_copy(&memory->origins, parent->origins);
        linux_lock_sites_copy(memory, parent);
    }
    for (const struct linux_mapping *mapping = parent ? parent->mappings : NULL; mapping;
         mapping = mapping->next) {
        add_mapping(&memory->mappings, *mapping);
    }
    return memory;
}

void linux_memory_drop(struct linux_memory *memory)
{
    if (--memory->reference_count == 0) {
        linux_tracee_free(memory->tracee);
        linux_lock_sites_release(memory);
        forget_range(memory, 0, UINT64_MAX);
        while (memory->aio) {
            linux_aio_remove(&memory->aio);
        }
        linux_layout_release(&memory->layout);
        free(memory);
    }
}

void linux_memory_path(const struct linux_memory *memory, uint64_t address, char path[PATH_MAX])
{
    struct linux_mapping *mapping = find_mapping(memory, address, address + 1);
    if (mapping) {
        linux_file_path(&mapping->handle->file, path);
    }
}

/* Passes the call, with its arguments as they are now, to the host. */
static int64_t pass_on(struct linux_thread *thread)
{
    uint64_t arguments[6];
    memcpy(arguments, thread->arg, sizeof arguments);
    return linux_tracee_call(linux_tracee_of(thread), thread->call, arguments);
}

/* Takes the hint if it is free, as Linux does. Returns 0 if there is no room. */
static uint64_t choose_address(const struct linux_layout *layout, uint64_t hint, uint64_t size,
                               uint64_t flags)
{
    uint64_t limit = flags & MAP_32BIT ? UINT64_C(1) << 31 : linux_mappings_end(layout);
    hint &= PAGE_MASK;
    return hint < limit && linux_layout_is_free(layout, hint, size) ? hint
                                                                    : linux_layout_place(layout, size, limit);
}

int64_t linux_memory_map(struct linux_memory *memory, const uint64_t arguments[6])
{
    uint64_t address = arguments[0];
    uint64_t size = linux_page_up(arguments[1]);
    uint64_t flags = arguments[3] & ~(uint64_t)MAP_GROWSDOWN; /* The layout would not see it grow. */
    if (size > 0 && !(flags & (MAP_FIXED | MAP_FIXED_NOREPLACE))) {
        address = choose_address(&memory->layout, address, size, flags);
        flags |= MAP_FIXED;
        if (address == 0) {
            return -ENOMEM;
        }
    } else if (size > 0 && (flags & MAP_FIXED_NOREPLACE) && address % PAGE_SIZE == 0 &&
               !linux_layout_is_free(&memory->layout, address, size)) {
        return -EEXIST;
    }
    int64_t result = linux_tracee_call(memory->tracee, SYS_mmap,
                                       (uint64_t[6]){address, arguments[1], arguments[2], flags, arguments[4],
                                                     arguments[5]});
    if (result >= 0) {
        linux_layout_add(&memory->layout,
                         (struct linux_region){(uint64_t)result, (uint64_t)result + size,
                                               (int)(arguments[2] & PROTECTIONS), flags & MAP_SHARED,
                                               !(flags & MAP_ANONYMOUS)});
        forget_range(memory, (uint64_t)result, (uint64_t)result + size);
    }
    return result;
}

int64_t linux_memory_unmap(struct linux_memory *memory, uint64_t address, uint64_t size)
{
    int64_t result = linux_tracee_call(memory->tracee, SYS_munmap, (uint64_t[6]){address, size});
    if (result == 0) {
        linux_layout_remove(&memory->layout, address, page_end(address, size));
        forget_range(memory, address, page_end(address, size));
    }
    return result;
}

/* Maps with the call's arguments as they are now. */
static int64_t map(struct linux_thread *thread)
{
    uint64_t arguments[6];
    memcpy(arguments, thread->arg, sizeof arguments);
    return linux_memory_map(thread->process->memory, arguments);
}

/* Would a mapping of `size` bytes exceed RLIMIT_AS, if it replaced whatever lies in `old`? */
static bool exceeds_limit(const struct linux_process *process, uint64_t size, struct linux_span old)
{
    const struct linux_layout *layout = &process->memory->layout;
    uint64_t limit = process->limits[RLIMIT_AS].rlim_cur;
    if (limit == RLIM_INFINITY) {
        return false;
    }

    uint64_t mapped = 0;
    uint64_t replaced = 0;
    for (const struct linux_region *region = layout->regions; region < layout->regions + layout->count;
         region++) {
        uint64_t from = linux_max(region->start, old.address);
        mapped += region->end - region->start;
        replaced += linux_max(from, linux_min(region->end, old.address + old.size)) - from;
    }
    return size > replaced && (size > limit || mapped - replaced > limit - size);
}

/* A failure returns the old break. */
int64_t linux_sys_brk(struct linux_thread *thread)
{
    struct linux_memory *memory = thread->process->memory;
    struct linux_layout *layout = &memory->layout;
    uint64_t wanted = thread->arg[0].u64;
    uint64_t old_end = linux_page_up(layout->heap_end);
    uint64_t end = linux_page_up(wanted);
    int64_t result = wanted < layout->heap_start || wanted > LINUX_ADDRESS_END ? -ENOMEM : 0;
    if (result == 0 && end < old_end) {
        result = linux_memory_unmap(memory, end, old_end - end);
    } else if (result == 0 && exceeds_limit(thread->process, end - old_end, (struct linux_span){0})) {
        result = -ENOMEM;
    } else if (result == 0 && end > old_end) {
        uint64_t flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE;
        result =
            linux_memory_map(memory, (uint64_t[6]){old_end, end - old_end, PROT_READ | PROT_WRITE, flags});
    }
    layout->heap_end = result < 0 ? layout->heap_end : wanted;
    return (int64_t)layout->heap_end;
}

static int64_t map_host_file(struct linux_thread *thread, const char *host_path)
{
    struct linux_tracee *tracee = linux_tracee_of(thread);
    thread->arg[4].i64 = linux_tracee_open(tracee, host_path);
    if (thread->arg[4].i64 < 0) {
        return thread->arg[4].i64;
    }
    int64_t result = map(thread);
    if (result > 0 && (thread->arg[2].i32 & PROT_EXEC)) {
        linux_instructions_hide(thread, host_path, (struct linux_span){(uint64_t)result, thread->arg[1].u64});
    }
    return result;
}

static int allow_stores(struct linux_handle *handle)
{
    if ((handle->file.flags & O_ACCMODE) != O_RDWR || !handle->inode) {
        return -EACCES;
    }
    linux_contact_file(&handle->file);
    handle->inode->has_stores = !handle->inode->is_only_mapped;
    linux_mirror_separate(handle->inode);
    return 0;
}

static int64_t map_file(struct linux_thread *thread, struct linux_handle *handle)
{
    union linux_argument *arg = thread->arg;
    if (!handle || !S_ISREG(handle->mode) || (!handle->inode && handle->host_path[0] == '\0')) {
        return -ENODEV;
    }
    bool stores = (arg[3].i32 & MAP_SHARED) && (arg[2].i32 & PROT_WRITE);
    if ((handle->file.flags & O_ACCMODE) == O_WRONLY || (stores && allow_stores(handle) < 0)) {
        return -EACCES;
    }
    if (!handle->inode) {
        return map_host_file(thread, handle->host_path);
    }
    if (arg[1].u64 > LINUX_WINDOW_BYTES || arg[5].u64 > LINUX_WINDOW_BYTES - arg[1].u64) {
        return linux_unsupported(thread->kernel, ENOMEM, "mmap beyond the first TiB of a file");
    }
    linux_inode_fetch(handle->inode, arg[5].u64, arg[1].u64); /* Page faults are invisible. */
    arg[4].u64 = LINUX_ARENA_FD;
    arg[5].u64 += linux_mirror_open(handle->inode);
    return map(thread);
}

static int64_t map_and_remember(struct linux_thread *thread, bool is_anonymous, struct linux_handle *handle)
{
    union linux_argument *arg = thread->arg;
    uint64_t offset = arg[5].u64;
    const struct linux_span replaced = {arg[0].u64, arg[3].i32 & MAP_FIXED ? arg[1].u64 : 0};
    if ((arg[3].i32 & MAP_HUGETLB) || exceeds_limit(thread->process, arg[1].u64, replaced)) {
        return -ENOMEM;
    }
    /* The result must not depend on the host's free memory, and bbolt would populate 10 GiB. */
    arg[3].i32 = (arg[3].i32 & ~(MAP_POPULATE | MAP_LOCKED)) | MAP_NORESERVE;
    int64_t result = is_anonymous ? map(thread) : map_file(thread, handle);
    if (result == -ENOMEM) {
        return linux_unsupported(thread->kernel, ENOMEM,
                                 "mmap of more memory than the host allows (see `ulimit -v`)");
    }
    if (result >= 0 && handle && handle->inode) {
        struct linux_mapping mapping = {NULL, (uint64_t)result, page_end((uint64_t)result, arg[1].u64),
                                        handle, arg[3].i32 & MAP_SHARED};
        add_mapping(&thread->process->memory->mappings, mapping);
    }
    if (result >= 0 && handle) {
        char path[PATH_MAX];
        linux_file_path(&handle->file, path);
        linux_origin_add(&thread->process->memory->origins, (struct linux_span){(uint64_t)result, arg[1].u64},
                         offset, path);
    }
    if (result >= 0 && handle && !handle->inode && (arg[2].i32 & PROT_EXEC) && !(arg[3].i32 & MAP_SHARED)) {
        linux_lock_sites_map(thread, handle->host_path, (uint64_t)result, offset);
    }
    return result;
}

/* As on Linux, the memory is a file without a name. It then lies in the arena, which a checkpoint saves. */
static int64_t map_shared_memory(struct linux_thread *thread)
{
    union linux_argument *arg = thread->arg;
    struct linux_handle *handle = linux_handle_anonymous(thread->kernel, linux_page_up(arg[1].u64));
    handle->inode->is_only_mapped = true;
    arg[3].i32 &= ~MAP_ANONYMOUS;
    arg[5].u64 = 0;
    int64_t result = map_and_remember(thread, false, handle);
    linux_file_drop(&handle->file);
    return result;
}

/* Go and the JVM commit their heaps in this way, and soon fill them. Huge pages save the host most page faults. */
static bool commits_heap(const union linux_argument *arg)
{
    return (arg[3].i32 & MAP_FIXED) && (arg[2].i32 & PROT_WRITE) && arg[1].u64 >= HUGE_PAGE_BYTES &&
           arg[0].u64 % HUGE_PAGE_BYTES == 0;
}

static int64_t map_anonymous(struct linux_thread *thread)
{
    union linux_argument *arg = thread->arg;
    if ((arg[3].i32 & MAP_TYPE) == MAP_SHARED && arg[1].u64 > 0 && arg[1].u64 < LINUX_FILE_BYTES_MAX) {
        return map_shared_memory(thread);
    }
    arg[3].i32 |= MAP_ANONYMOUS;
    int64_t result = map_and_remember(thread, true, NULL);
    if (result >= 0 && commits_heap(arg)) {
        (void)linux_tracee_call(linux_tracee_of(thread), SYS_madvise,
                                (uint64_t[6]){(uint64_t)result, arg[1].u64, MADV_HUGEPAGE});
    }
    return result;
}

int64_t linux_sys_mmap(struct linux_thread *thread)
{
    union linux_argument *arg = thread->arg;
    struct linux_file *file = linux_descriptor_file(thread->process, arg[4].i32);
    if ((arg[3].i32 & MAP_ANONYMOUS) || linux_is_zero_device(file)) {
        return map_anonymous(thread);
    }
    return file ? map_and_remember(thread, false, linux_handle_of(file)) : -EBADF;
}

int64_t linux_memory_attach(struct linux_thread *thread, struct linux_handle *handle, struct linux_span span,
                            int protection, int flags)
{
    const uint64_t arguments[6] = {span.address, span.size, (uint64_t)protection, (uint64_t)flags};
    memcpy(thread->arg, arguments, sizeof arguments);
    return map_and_remember(thread, false, handle);
}

bool linux_memory_detach(struct linux_thread *thread, const struct linux_handle *handle,
                         struct linux_span span)
{
    struct linux_memory *memory = thread->process->memory;
    const struct linux_mapping *mapping = find_mapping(memory, span.address, span.address + 1);
    if (!mapping || mapping->handle != handle || mapping->start != span.address) {
        return false;
    }
    uint64_t end = page_end(span.address, span.size);
    for (uint64_t at = span.address; (mapping = find_mapping(memory, at, end));) {
        at = mapping->end;
        if (mapping->handle == handle) {
            (void)linux_memory_unmap(memory, mapping->start, at - mapping->start);
        }
    }
    return true;
}

int64_t linux_sys_munmap(struct linux_thread *thread)
{
    return linux_memory_unmap(thread->process->memory, thread->arg[0].u64, thread->arg[1].u64);
}

/* Rewrites the arguments of mremap so that the host has no choice. Returns false if there is no room. */
static bool choose_destination(const struct linux_layout *layout, union linux_argument *arg)
{
    uint64_t old_size = linux_page_up(arg[1].u64);
    uint64_t size = linux_page_up(arg[2].u64);
    uint32_t flags = arg[3].u32;
    if ((flags & MREMAP_FIXED) || size == 0 || arg[0].u64 % PAGE_SIZE != 0) {
        return true;
    }
    if (!(flags & MREMAP_DONTUNMAP) &&
        (size <= old_size || linux_layout_is_free(layout, arg[0].u64 + old_size, size - old_size))) {
        arg[3].u64 = flags & ~(uint32_t)MREMAP_MAYMOVE;
        return true;
    }
    arg[3].u64 = flags | MREMAP_FIXED;
    arg[4].u64 = flags & MREMAP_MAYMOVE ? linux_layout_place(layout, size, linux_mappings_end(layout)) : 0;
    return arg[4].u64 != 0;
}

int64_t linux_sys_mremap(struct linux_thread *thread)
{
    struct linux_memory *memory = thread->process->memory;
    uint64_t from = thread->arg[0].u64;
    const struct linux_region *found = linux_layout_find(&memory->layout, from);
    if (!found) {
        return from % PAGE_SIZE == 0 ? -EFAULT : -EINVAL;
    }
    if (exceeds_limit(thread->process, thread->arg[2].u64, (struct linux_span){from, thread->arg[1].u64})) {
        return -ENOMEM;
    }
    struct linux_region region = *found;
    int64_t result = choose_destination(&memory->layout, thread->arg) ? pass_on(thread) : -ENOMEM;
    if (result < 0) {
        return result;
    }
    const struct linux_mapping *old = find_mapping(memory, from, from + 1);
    struct linux_mapping *moved = NULL;
    uint64_t end = page_end((uint64_t)result, thread->arg[2].u64);
    if (old) {
        add_mapping(&moved, (struct linux_mapping){NULL, (uint64_t)result, end, old->handle, old->is_shared});
    }
    if (!(thread->arg[3].u32 & MREMAP_DONTUNMAP)) {
        linux_layout_remove(&memory->layout, from, page_end(from, thread->arg[1].u64));
        forget_range(memory, from, page_end(from, thread->arg[1].u64));
    }
    region.start = (uint64_t)result;
    region.end = end;
    linux_layout_add(&memory->layout, region);
    forget_range(memory, (uint64_t)result, end);
    if (moved) {
        moved->next = memory->mappings;
        memory->mappings = moved;
    }
    return result;
}

int64_t linux_sys_mprotect(struct linux_thread *thread)
{
    uint64_t at = thread->arg[0].u64;
    uint64_t end = page_end(at, thread->arg[1].u64);
    for (struct linux_mapping *mapping; (mapping = find_mapping(thread->process->memory, at, end));
         at = mapping->end) {
        if (mapping->is_shared && (thread->arg[2].i32 & PROT_WRITE) && allow_stores(mapping->handle) < 0) {
            return -EACCES;
        }
    }
    struct linux_layout *layout = &thread->process->memory->layout;
    if ((thread->arg[2].i32 & PROT_GROWSDOWN) &&
        linux_stack_end(layout) - thread->arg[0].u64 <= LINUX_STACK_BYTES) {
        thread->arg[0].u64 =
            linux_stack_end(layout) - LINUX_STACK_BYTES; /* To the host it is an ordinary mapping. */
        thread->arg[1].u64 = end - thread->arg[0].u64;
        thread->arg[2].i32 &= ~PROT_GROWSDOWN;
    }
    int64_t result = pass_on(thread);
    if (result == 0) {
        linux_layout_protect(layout, thread->arg[0].u64, end, thread->arg[2].i32 & PROTECTIONS);
    }
    return result;
}

int64_t linux_sys_madvise(struct linux_thread *thread)
{
    switch (thread->arg[2].i32) {
    case MADV_FREE: /* It would let the host's memory pressure decide what a page holds. */
        thread->arg[2].u64 = MADV_DONTNEED;
        return pass_on(thread);
    case MADV_DONTNEED:
    case MADV_DONTFORK:
    case MADV_DOFORK:
    case MADV_WIPEONFORK:
    case MADV_KEEPONFORK:
        return pass_on(thread);
    case MADV_REMOVE:
        return linux_unsupported(thread->kernel, EOPNOTSUPP, "madvise with MADV_REMOVE");
    default:
        return thread->arg[0].u64 % PAGE_SIZE == 0 && thread->arg[2].u32 <= MADV_POPULATE_WRITE ? 0 : -EINVAL;
    }
}

/* The host checks the range; every page is then reported as resident. */
int64_t linux_sys_mincore(struct linux_thread *thread)
{
    int64_t result = pass_on(thread);
    size_t count = page_end(0, thread->arg[1].u64) / PAGE_SIZE;
    return result < 0 ? result
                      : linux_copy_out(thread, thread->arg[2].u64,
                                       memset(linux_buffer(thread->kernel, count), 1, count), count);
}

/* Syncs the whole of each file that is mapped in the range. */
int64_t linux_sys_msync(struct linux_thread *thread)
{
    struct linux_wait *wait = &thread->wait;
    int64_t result = thread->is_retry ? 0 : pass_on(thread);
    uint64_t end = page_end(thread->arg[0].u64, thread->arg[1].u64);
    wait->progress = linux_max(wait->progress, thread->arg[0].u64);
    while (result == 0 && (thread->arg[2].i32 & MS_SYNC)) {
        const struct linux_mapping *mapping = find_mapping(thread->process->memory, wait->progress, end);
        if (!mapping) {
            break;
        }
        result = mapping->is_shared ? linux_handle_sync(thread, mapping->handle) : 0;
        wait->progress = result == 0 ? mapping->end : wait->progress;
    }
    return result;
}
