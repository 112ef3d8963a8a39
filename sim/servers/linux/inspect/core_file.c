/* Writes an ELF core file as Linux's fs/binfmt_elf.c does, with an entry for each simulated thread. Unlike
 * Linux it includes mapped files, which the host may not have at the machine's paths. Zeros become holes.
 *
 *   ELF header | memory | notes | program headers */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/inspect/stretch.h"

#include <elf.h>
#include <sys/mman.h>
#include <sys/procfs.h>
#include <unistd.h>

enum { CHUNK_BYTES = 1 << 16 };

struct core {
    int fd;
    int error;
    struct linux_process *process;
    Elf64_Phdr *headers; /* The first is that of the notes. */
    uint32_t header_count, header_capacity;
    uint64_t end; /* Of the file so far. */
};

static void put(struct core *core, uint64_t offset, const void *bytes, size_t size)
{
    for (size_t done = 0; core->error == 0 && done < size;) {
        ssize_t more = pwrite(core->fd, (const uint8_t *)bytes + done, size - done, (off_t)(offset + done));
        core->error = more > 0 || (more < 0 && errno == EINTR) ? 0 : more < 0 ? errno : EIO;
        done += more > 0 ? (size_t)more : 0;
    }
    core->end = linux_max(core->end, offset + size);
}

static void add_header(struct core *core, Elf64_Phdr header)
{
    core->headers = sim_grow(core->headers, &core->header_capacity, core->header_count + 1, sizeof header);
    core->headers[core->header_count++] = header;
}

/* --- memory --- */

static void add_mapping(void *context, uint64_t start, uint64_t end, int protection)
{
    struct core *core = context;
    uint32_t flags = PF_R | (protection & PROT_WRITE ? PF_W : 0) | (protection & PROT_EXEC ? PF_X : 0);
    core->end = linux_page_up(core->end);
    add_header(core, (Elf64_Phdr){PT_LOAD, flags, core->end, start, 0, 0, end - start, PAGE_SIZE});
}

/* Zeros at the end of a mapping are left out, as its size in memory implies them. */
static void add_data(void *context, uint64_t start, uint64_t end)
{
    static const uint8_t zeros[CHUNK_BYTES];
    struct core *core = context;
    Elf64_Phdr *header = &core->headers[core->header_count - 1];
    for (uint64_t at = start; at < end; at += CHUNK_BYTES) {
        uint8_t bytes[CHUNK_BYTES];
        size_t size =
            linux_tracee_peek(core->process->memory->tracee, at, bytes, linux_min(CHUNK_BYTES, end - at));
        if (memcmp(bytes, zeros, size) != 0) {
            put(core, header->p_offset + (at - header->p_vaddr), bytes, size);
        }
        header->p_filesz =
            size > 0 ? linux_max(header->p_filesz, at + size - header->p_vaddr) : header->p_filesz;
    }
    core->end = linux_max(core->end, header->p_offset + header->p_filesz);
}

/* --- notes --- */

static void add_note(struct core *core, uint32_t type, const void *bytes, size_t size)
{
    put(core, core->end, &(Elf64_Nhdr){sizeof "CORE", (uint32_t)size, type}, sizeof(Elf64_Nhdr));
    put(core, core->end, "CORE\0\0\0", 8);
    put(core, core->end, bytes, size);
    put(core, core->end, "\0\0\0", -size % 4);
}

static void add_thread(struct core *core, int tid)
{
    struct linux_registers registers = {0};
    struct elf_prstatus status;
    memset(&status, 0, sizeof status);
    status.pr_pid = tid;
    status.pr_fpvalid = 1;
    (void)linux_inspect_registers(core->process->kernel, tid, &registers);
    memcpy(status.pr_reg, &registers, sizeof status.pr_reg);
    add_note(core, NT_PRSTATUS, &status, sizeof status);
    add_note(core, NT_FPREGSET, registers.fxsave, sizeof registers.fxsave);
}

static void add_process(struct core *core)
{
    const struct linux_process *process = core->process;
    uint8_t vector[LINUX_AUXV_BYTES_MAX];
    struct elf_prpsinfo info;
    memset(&info, 0, sizeof info);
    info.pr_pid = process->pid;
    (void)snprintf(info.pr_fname, sizeof info.pr_fname, "%.15s", basename(process->program));
    (void)snprintf(info.pr_psargs, sizeof info.pr_psargs, "%.79s", process->program);
    add_note(core, NT_PRPSINFO, &info, sizeof info);
    add_note(core, NT_AUXV, vector, linux_inspect_auxv(process->kernel, process->pid, vector));
}

int linux_inspect_write_core(struct linux_kernel *kernel, int tid, int fd)
{
    const struct linux_thread *first = linux_thread_find(kernel, tid);
    if (!first) {
        return ESRCH;
    }
    struct core core = {.fd = fd, .process = first->process, .end = sizeof(Elf64_Ehdr)};
    add_header(&core, (Elf64_Phdr){.p_type = PT_NOTE, .p_align = 4});
    linux_tracee_unpatch(linux_tracee_of(first));
    int error = linux_tracee_visit_pages(linux_tracee_of(first),
                                         &(struct linux_pages_visitor){&core, add_mapping, add_data});
    core.headers[0].p_offset = core.end = linux_page_up(core.end);
    add_process(&core);
    add_thread(&core, tid);
    for (const struct linux_thread *thread = kernel->scheduler.threads; thread; thread = thread->next) {
        if (thread->process == core.process && thread->state != LINUX_ENDED && thread != first) {
            add_thread(&core, thread->tid);
        }
    }
    core.headers[0].p_filesz = core.end - core.headers[0].p_offset;
    const Elf64_Ehdr header = {.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB,
                                           EV_CURRENT},
                               .e_type = ET_CORE,
                               .e_machine = EM_X86_64,
                               .e_version = EV_CURRENT,
                               .e_phoff = linux_page_up(core.end),
                               .e_ehsize = sizeof header,
                               .e_phentsize = sizeof(Elf64_Phdr),
                               .e_phnum = (uint16_t)core.header_count};
    put(&core, header.e_phoff, core.headers, core.header_count * sizeof(Elf64_Phdr));
    put(&core, 0, &header, sizeof header);
    free(core.headers);
    return error != 0 ? error : core.header_count >= PN_XNUM ? E2BIG : core.error;
}
