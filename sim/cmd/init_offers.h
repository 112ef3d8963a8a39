/* Removes the calls of `offers` from a shipped example, for a target that offers everything.
 *
 * The examples run on any server, so they ask what it offers. A newcomer on the built-in core or on etcd need not read
 * that. This is no Lua parser: it knows only these forms, each on lines of its own, and asserts that no other remains.
 *
 *     offers("x") and REST                       REST
 *     if offers("x") then A [else B] end         A
 *     if offers("x") then ⏎ LINES ⏎ end          LINES, indented less
 *     if not offers("x") then A end              nothing */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CMD_INIT_OFFERS_H
#define SIM_CMD_INIT_OFFERS_H

#include "sim/cmd/init_examples.h"

void cmd_example_remove_offers(struct cmd_example_file *file);

#endif
