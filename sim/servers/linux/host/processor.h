/* The processor that programs see: x86-64-v3 with AES, and without instructions that return random
 * numbers. It claims no constant timestamp counter, so programs read the vDSO instead of trapping on
 * rdtsc. The emulated /proc/cpuinfo and the auxiliary vector must agree with it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_PROCESSOR_H
#define SIM_SERVERS_LINUX_HOST_PROCESSOR_H

#include <stdint.h>

#define LINUX_PROCESSOR_VENDOR "GenuineIntel"
#define LINUX_PROCESSOR_NAME "Faultline virtual processor"
/* As /proc/cpuinfo lists them. */
#define LINUX_PROCESSOR_FLAGS                                                                                \
    "fpu vme de pse tsc msr pae mce cx8 apic sep mtrr pge mca cmov pat pse36 clflush mmx fxsr sse sse2 "     \
    "syscall nx rdtscp lm pni pclmulqdq ssse3 fma cx16 sse4_1 sse4_2 movbe popcnt "                          \
    "aes xsave avx f16c hypervisor lahf_lm abm bmi1 avx2 bmi2"

enum {
    LINUX_PROCESSOR_FAMILY = 6,
    LINUX_PROCESSOR_MODEL = 60,
    LINUX_PROCESSOR_STEPPING = 1,
    LINUX_PROCESSOR_LEAF_MAX = 13,
    LINUX_PROCESSOR_MHZ = 1000, /* The timestamp counter counts nanoseconds. */
    LINUX_PROCESSOR_CACHE_KIB = 8192,
    LINUX_PROCESSOR_LINE_BYTES = 64,
    LINUX_PROCESSOR_PHYSICAL_BITS = 46,
    LINUX_PROCESSOR_VIRTUAL_BITS = 48,
    LINUX_PROCESSOR_HWCAP = 0x078bfbff /* edx of leaf 1: "fpu" to "sse2". */
};

/* The substitute is rdmsr, which no program may execute. It is answered like cpuid. */
enum { LINUX_CPUID_OPCODE = 0xa20f, LINUX_CPUID_SUBSTITUTE = 0x320f };

struct linux_cpuid {
    uint32_t eax, ebx, ecx, edx;
};

/* The result of the cpuid instruction, less any feature that the host could not execute. */
struct linux_cpuid linux_processor_identify(uint32_t leaf, uint32_t subleaf);

#endif
