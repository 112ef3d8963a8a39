/* The fixed addresses of a supervised process. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_LINUX_HOST_ADDRESSES_H
#define SIM_SERVERS_LINUX_HOST_ADDRESSES_H

#include "sim/servers/linux/stub/page.h"

/* A program's addresses lie in this range. The host keeps a stack and a vDSO above it, even with
 * the widest address randomization. */
#define LINUX_ADDRESS_MIN UINT64_C(0x10000)
#define LINUX_ADDRESS_END UINT64_C(0x6f0000000000)

#define LINUX_STACK_BYTES (UINT64_C(8) << 20)
#define LINUX_STACK_END (LINUX_ADDRESS_END - PAGE_SIZE)
/* Mappings are placed downwards from here. */
#define LINUX_MAPPINGS_END (LINUX_ADDRESS_END - (UINT64_C(128) << 20))
/* The stack and the mappings of a program with ThreadSanitizer lie lower by this much, where all its versions accept them. */
#define LINUX_SANITIZER_DROP (LINUX_ADDRESS_END - UINT64_C(0x567000000000))
/* Of a position-independent program. */
#define LINUX_PROGRAM_ADDRESS UINT64_C(0x555555554000)

/* One page each, within a jump's reach of fixed programs, position-independent ones, and libraries. */
#define LINUX_TRAMPOLINE_LOW UINT64_C(0x100000)
#define LINUX_TRAMPOLINE_MIDDLE UINT64_C(0x555550000000)
#define LINUX_TRAMPOLINE_HIGH (LINUX_MAPPINGS_END + (UINT64_C(16) << 20))

/* Likewise for the meters of process/computation.c, in a program that has any. */
#define LINUX_METERS_LOW (LINUX_TRAMPOLINE_LOW + 2 * PAGE_SIZE)
#define LINUX_METERS_MIDDLE (LINUX_TRAMPOLINE_MIDDLE + 2 * PAGE_SIZE)

#endif
