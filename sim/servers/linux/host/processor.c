/* The leaves follow the CPUID entry of Intel's Software Developer's Manual, volume 2A. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/linux/host/processor.h"

#include <assert.h>
#include <cpuid.h>
#include <string.h>

#define EXTENDED 0x80000000u
#define HYPERVISOR 0x80000000u
#define CACHE(type, level, ways, kib)                                                                        \
    {                                                                                                        \
        (type) | (level) << 5 | 1 << 8, ((ways)-1u) << 22 | (LINUX_PROCESSOR_LINE_BYTES - 1),                \
            (kib)*1024 / (ways) / LINUX_PROCESSOR_LINE_BYTES - 1, 0                                          \
    }

static_assert(LINUX_PROCESSOR_CACHE_KIB == 8192, "leaf 2 has its descriptor");

enum {
    ANY = -1,
    SIGNATURE = LINUX_PROCESSOR_MODEL / 16 << 16 | LINUX_PROCESSOR_FAMILY << 8 |
                LINUX_PROCESSOR_MODEL % 16 << 4 | LINUX_PROCESSOR_STEPPING,
    FEATURES = bit_SSE3 | bit_PCLMUL | bit_SSSE3 | bit_FMA | bit_CMPXCHG16B | bit_SSE4_1 | bit_SSE4_2 |
               bit_MOVBE | bit_POPCNT | bit_AES | bit_XSAVE | bit_OSXSAVE | bit_AVX | bit_F16C,
    /* xsave stores what the host has enabled, so a program's buffer must hold that of any host. */
    XSAVE_BYTES = 11008
};

static const struct {
    uint32_t leaf;
    int subleaf;
    struct linux_cpuid value;
} leaves[] = {
    {0, ANY, {LINUX_PROCESSOR_LEAF_MAX, signature_INTEL_ebx, signature_INTEL_ecx, signature_INTEL_edx}},
    {1, ANY, {SIGNATURE, 1 << 16 | LINUX_PROCESSOR_LINE_BYTES / 8 << 8, FEATURES, LINUX_PROCESSOR_HWCAP}},
    /* The caches of leaf 4. A reference to that leaf would make glibc ask 30 times more in each process. */
    {2, ANY, {0x21302c01, 0xe4, 0, 0}},
    {4, 0, CACHE(1, 1, 8, 32)},
    {4, 1, CACHE(2, 1, 8, 32)},
    {4, 2, CACHE(3, 2, 8, 256)},
    {4, 3, CACHE(3, 3, 16, LINUX_PROCESSOR_CACHE_KIB)},
    {7, 0, {0, bit_BMI | bit_AVX2 | bit_BMI2, 0, 0}},
    {11, 0, {0, 1, 0x100, 0}}, /* One thread per core, */
    {11, 1, {0, 1, 0x201, 0}}, /* and one core per package. */
    {13, 0, {7, XSAVE_BYTES, XSAVE_BYTES, 0}},
    {13, 2, {256, 576, 0, 0}},
    {EXTENDED, ANY, {EXTENDED + 8, 0, 0, 0}},
    {EXTENDED + 1, ANY, {0, 0, bit_LAHF_LM | bit_LZCNT, 1 << 11 | 1 << 20 | 1 << 27 | bit_LM}},
    {EXTENDED + 6, ANY, {0, 0, 256 << 16 | 6 << 12 | LINUX_PROCESSOR_LINE_BYTES, 0}},
    {EXTENDED + 8, ANY, {LINUX_PROCESSOR_VIRTUAL_BITS << 8 | LINUX_PROCESSOR_PHYSICAL_BITS, 0, 0, 0}},
};

/* Asks the host once, because cpuid is slow in a virtual machine. */
static void remove_missing(uint32_t leaf, struct linux_cpuid *value)
{
    static struct linux_cpuid basic, structured, extended;
    if (basic.edx == 0) {
        (void)__get_cpuid(1, &basic.eax, &basic.ebx, &basic.ecx, &basic.edx);
        (void)__get_cpuid_count(7, 0, &structured.eax, &structured.ebx, &structured.ecx, &structured.edx);
        (void)__get_cpuid(EXTENDED + 1, &extended.eax, &extended.ebx, &extended.ecx, &extended.edx);
    }
    if (leaf == 1) {
        value->ecx = (value->ecx & basic.ecx) | HYPERVISOR;
    } else if (leaf == 7) {
        value->ebx &= structured.ebx;
    } else if (leaf == EXTENDED + 1) {
        value->ecx &= extended.ecx;
    }
}

struct linux_cpuid linux_processor_identify(uint32_t leaf, uint32_t subleaf)
{
    static const char name[3 * sizeof(struct linux_cpuid)] = LINUX_PROCESSOR_NAME;
    struct linux_cpuid value = {0};
    if (leaf >= EXTENDED + 2 && leaf <= EXTENDED + 4) {
        memcpy(&value, name + (leaf - EXTENDED - 2) * sizeof value, sizeof value);
    }
    for (size_t i = 0; i < sizeof leaves / sizeof leaves[0]; i++) {
        if (leaves[i].leaf == leaf && (leaves[i].subleaf == ANY || (uint32_t)leaves[i].subleaf == subleaf)) {
            value = leaves[i].value;
        }
    }
    remove_missing(leaf, &value);
    return value;
}
