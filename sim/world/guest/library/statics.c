/* Cores modify few pages of their static data (libraft has 130 kB, mostly unused buffers), so a page is
 * swapped only once some member has changed it. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE /* dl_iterate_phdr */
#include "sim/world/guest/library/statics.h"

#include "sim/base/memory.h"
#include "sim/base/used_files.h"
#include "sim/world/guest/library/asan.h"

#include <link.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

enum { MACHINES = 65, OBJECTS_MAX = 256, PAGE = 4096 };

/* Up to one page of an object's writable memory. */
struct part {
    uint8_t *at;
    size_t size;
    const uint8_t *loaded; /* Initial contents, in `first` or `zeros`. */
    bool is_written;       /* By any member, ever. */
};

static ElfW(Addr) known[OBJECTS_MAX];
static uint32_t known_count;
static struct part *parts;
static uint32_t part_count, part_capacity;
static const uint8_t zeros[PAGE]; /* More likely to be cached than `first`. */
static size_t all_bytes;
static bool has_red_zones;
static uint8_t *first;            /* The initial image. */
static uint8_t *images[MACHINES]; /* The images of swapped-out members. */
static uint32_t owner;            /* The machine that is swapped in, or 0. */

static struct {
    uintptr_t start, end;
} code[OBJECTS_MAX];
static uint32_t code_count;

/* From the ELF TLS ABI. It allocates a module's block on first use. */
struct tls_index {
    unsigned long module, offset;
};
void *__tls_get_addr(
    struct tls_index *index); /* NOLINT(bugprone-reserved-identifier, cert-dcl37-c, cert-dcl51-cpp) */

/* AddressSanitizer's memcpy and memcmp would report the red zones between a core's variables. */
__attribute__((no_sanitize("address"))) static void copy(uint8_t *to, const uint8_t *from, size_t size)
{
    if (!has_red_zones) {
        memcpy(to, from, size);
        return;
    }
    for (size_t i = 0; i < size; i++) {
        ((volatile uint8_t *)to)[i] = from[i];
    }
}

static int remember(struct dl_phdr_info *info, size_t size, void *context)
{
    (void)size;
    (void)context;
    if (known_count < OBJECTS_MAX) {
        known[known_count++] = info->dlpi_addr;
    }
    return 0;
}

void guest_statics_before(void)
{
    known_count = 0;
    (void)dl_iterate_phdr(remember, NULL);
}

/* Language runtimes hold process-wide state, such as the list of open files. */
static bool is_shared(const char *path)
{
    static const char *const names[] = {"libc.so",     "libm.so",  "libstdc++.so",
                                        "libgcc_s.so", "ld-linux", "libpthread.so",
                                        "libdl.so",    "librt.so", "libubsan.so"};
    const char *slash = strrchr(path, '/');
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (strncmp(slash ? slash + 1 : path, names[i], strlen(names[i])) == 0) {
            return true;
        }
    }
    return false;
}

/* The end of the region that is read-only after relocation. */
static ElfW(Addr) relro_end(const struct dl_phdr_info *info)
{
    for (ElfW(Half) i = 0; i < info->dlpi_phnum; i++) {
        const ElfW(Phdr) *header = &info->dlpi_phdr[i];
        if (header->p_type == PT_GNU_RELRO) {
            return (info->dlpi_addr + header->p_vaddr + header->p_memsz) & ~(ElfW(Addr))(PAGE - 1);
        }
    }
    return 0;
}

static void add_parts(uint8_t *at, size_t size)
{
    for (size_t done = 0; done < size; done += PAGE) {
        if (part_count == part_capacity) {
            part_capacity = 2 * part_capacity + 64;
            parts = sim_resize(parts, part_capacity * sizeof *parts);
        }
        parts[part_count++] = (struct part){.at = at + done, .size = size - done < PAGE ? size - done : PAGE};
    }
    has_red_zones |= guest_asan_has_poison(at, size);
    all_bytes += size;
}

static int find_parts(struct dl_phdr_info *info, size_t size, void *context)
{
    (void)size;
    (void)context;
    for (uint32_t i = 0; i < known_count; i++) {
        if (known[i] == info->dlpi_addr) {
            return 0;
        }
    }
    sim_used_files_note(SIM_FILE_READ, info->dlpi_name);

    /* Allocate it now even for a shared runtime, or it would land in the first member's heap. */
    uint8_t *tls = info->dlpi_tls_modid ? __tls_get_addr(&(struct tls_index){info->dlpi_tls_modid, 0}) : NULL;
    ElfW(Addr) relro = relro_end(info);
    for (ElfW(Half) i = 0; i < info->dlpi_phnum && !is_shared(info->dlpi_name); i++) {
        const ElfW(Phdr) *header = &info->dlpi_phdr[i];
        ElfW(Addr) at = info->dlpi_addr + header->p_vaddr;
        ElfW(Addr) end = at + header->p_memsz;
        at = relro > at && relro <= end ? relro : at;
        if (header->p_type == PT_LOAD && (header->p_flags & PF_W) != 0 && at < end) {
            add_parts((uint8_t *)at, end - at);
        } else if (header->p_type == PT_TLS && tls) {
            add_parts(tls, header->p_memsz);
        } else if (header->p_type == PT_LOAD && (header->p_flags & PF_X) != 0 && code_count < OBJECTS_MAX) {
            code[code_count].start = at;
            code[code_count++].end = end;
        }
    }
    return 0;
}

/* Saves the current member's modified pages. */
static void copy_out(uint8_t *image)
{
    for (uint32_t i = 0; i < part_count; i++) {
        struct part *part = &parts[i];
        part->is_written =
            part->is_written || has_red_zones || memcmp(part->at, part->loaded, part->size) != 0;
        if (part->is_written) {
            copy(image, part->at, part->size);
        }
        image += part->size;
    }
}

static void copy_in(const uint8_t *image)
{
    for (uint32_t i = 0; i < part_count; i++) {
        if (parts[i].is_written) {
            copy(parts[i].at, image, parts[i].size);
        }
        image += parts[i].size;
    }
}

/* The initial image. */
static void save_initial_image(void)
{
    first = sim_resize(first, all_bytes + 1);
    uint8_t *image = first;
    for (uint32_t i = 0; i < part_count; i++) {
        struct part *part = &parts[i];
        copy(image, part->at, part->size);
        part->loaded = memcmp(image, zeros, part->size) == 0 ? zeros : image;
        image += part->size;
    }
}

void guest_statics_after(void)
{
    part_count = 0;
    code_count = 0;
    all_bytes = 0;
    owner = 0;
    (void)dl_iterate_phdr(find_parts, NULL);
    save_initial_image();
    for (uint32_t number = 0; number < MACHINES; number++) {
        free(images[number]);
        images[number] = NULL;
    }
}

static uint8_t *image_of(uint32_t number)
{
    if (!images[number]) {
        images[number] = sim_resize(NULL, all_bytes + 1);
        memcpy(images[number], first, all_bytes);
    }
    return images[number];
}

void guest_statics_enter(uint32_t number)
{
    if ((owner != number || number == 0) && all_bytes > 0) {
        if (owner != 0) {
            copy_out(image_of(owner));
        }
        copy_in(image_of(number));
        owner = number;
    }
}

void guest_statics_renew(uint32_t number)
{
    if (all_bytes > 0 && images[number]) {
        if (owner == number) {
            copy_out(images[number]); /* Marks its modified pages, so that they are reset. */
        }
        memcpy(images[number], first, all_bytes);
    }
    if (owner == number) {
        owner = 0;
    }
}

bool guest_statics_is_core_code(const void *address)
{
    for (uint32_t i = 0; i < code_count; i++) {
        if ((uintptr_t)address >= code[i].start && (uintptr_t)address < code[i].end) {
            return true;
        }
    }
    return false;
}
