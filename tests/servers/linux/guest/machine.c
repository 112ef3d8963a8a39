/* Cases about the address space, the loader and the processor. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/servers/linux/guest/guest.h"

#include <cpuid.h>
#include <elf.h>
#include <math.h>
#include <sys/auxv.h>

#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS)

enum { PAGE = 4096 };

extern char _start[];

static char *pages(void *hint, size_t count, int flags)
{
    return mmap(hint, count * PAGE, PROT_READ | PROT_WRITE, ANONYMOUS | flags, -1, 0);
}

static void resize_mappings(void)
{
    char *first = pages(NULL, 8, 0);
    first[0] = 'x';
    SHOW(munmap(first + 2 * PAGE, 2 * PAGE));
    SHOW(mremap(first, 2 * PAGE, 3 * PAGE, 0) == first);
    SHOW(mremap(first, 3 * PAGE, 5 * PAGE, 0));
    char *moved = mremap(first, 3 * PAGE, 5 * PAGE, MREMAP_MAYMOVE);
    SHOW(moved != first && moved[0] == 'x');
    SHOW(mremap(first, PAGE, 2 * PAGE, MREMAP_MAYMOVE));
    SHOW(mremap(moved + 1, PAGE, 2 * PAGE, MREMAP_MAYMOVE));
    SHOW(mremap(moved, 5 * PAGE, PAGE, MREMAP_MAYMOVE) == moved);
    SHOW(pages(first + PAGE, 1, 0) == first + PAGE);
    SHOW(pages(moved, 1, 0) != moved && moved[0] == 'x');
    SHOW(pages(moved, 1, MAP_FIXED_NOREPLACE));
    SHOW(pages(moved, 1, MAP_FIXED) == moved && moved[0] == 0);
    SHOW(pages(NULL, 0, 0));
    SHOW((uintptr_t)pages(NULL, 1, MAP_32BIT) >> 31);
}

static void protect_pages(void)
{
    int ends[2];
    char *page = pages(NULL, 2, 0);
    SHOW(pipe(ends));
    SHOW(mprotect(page + PAGE, PAGE, PROT_NONE));
    SHOW(write(ends[1], page + PAGE, 1));
    SHOW(access(page + PAGE - 1, F_OK));
    SHOW(mprotect(page, PAGE, PROT_READ));
    SHOW(write(ends[1], page, 1));
    SHOW(read(ends[0], page, 1));
    SHOW(mprotect((void *)((uintptr_t)ends & -PAGE), PAGE, PROT_READ | PROT_WRITE | PROT_GROWSDOWN));
}

CASE(address_space)
{
    resize_mappings();
    protect_pages();
    char *end = sbrk(0);
    SHOW(sbrk(3 * PAGE) == end);
    end[2 * PAGE] = 'x';
    SHOW(brk(end));
    SHOW(sbrk(3 * PAGE) == end && end[2 * PAGE] == 0);
    SHOW(syscall(SYS_brk, 1) == (long)end + 3 * PAGE);
    SHOW(getauxval(AT_ENTRY) == (uintptr_t)_start);
    SHOW(((Elf64_Phdr *)getauxval(AT_PHDR))->p_type);
    SHOW(memcmp((void *)getauxval(AT_BASE), ELFMAG, SELFMAG));
    printf("%s %s\n", (char *)getauxval(AT_PLATFORM), basename(program_invocation_name));
}

/* Linux 6.7 and later would align the large mapping for huge pages. */
CASE(addresses)
{
    char *small = pages(NULL, 1000, 0);
    char *large = pages(NULL, 1024, 0);
    printf("%td %lx %lx\n", (small - large) / PAGE, (uintptr_t)&small >> 20, (uintptr_t)guest_text >> 24);
}

CASE(cpuid)
{
    unsigned words[13] = {0};
    unsigned a, b, c, d;
    if (fork() != 0) {
        wait(NULL);
        return;
    }
    for (int i = 0; i < 3; i++) {
        __cpuid(0x80000002 + i, words[4 * i], words[4 * i + 1], words[4 * i + 2], words[4 * i + 3]);
    }
    __cpuid(1, a, b, c, d);
    printf("%s, rdrand %d, processor %u, ", (char *)words, (c & bit_RDRND) != 0, b >> 24);
    __cpuid_count(7, 0, a, b, c, d);
    printf("avx512 %d, cache %ld\n", (b & bit_AVX512F) != 0, sysconf(_SC_LEVEL3_CACHE_SIZE));
}

/* What the C library chooses by processor. */
CASE(library_variants)
{
    void *volatile variants[] = {memcpy, memset, strlen, strcmp, strstr, strchr, sin, exp};
    for (size_t i = 0; i < sizeof variants / sizeof variants[0]; i++) {
        printf("%p\n", variants[i]);
    }
    printf("%ld %lx\n", sysconf(_SC_MINSIGSTKSZ), getauxval(AT_HWCAP));
}

CASE(environment)
{

    if (guest_argument[0] == '\0') {
        setenv("GODEBUG", "netdns=go", 1);
        execl("/proc/self/exe", "guest", "environment", "again", NULL);
    }
    for (char **setting = environ; *setting; setting++) {
        puts(*setting);
    }
}
