/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/child_wait.h"

volatile sig_atomic_t sim_is_waiting_for_child;
