/* Keeps the fields of a member and of a client reachable directly in struct sim_machine, as they
 * were up to release 0.2. Only installed headers include this. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_COMPAT_V0_2_H
#define SIM_COMPAT_V0_2_H

#define SIM_RELEASED_FIELD_NAMES

#endif
