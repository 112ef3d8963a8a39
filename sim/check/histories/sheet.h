/* Reads CSV histories: a header, then one operation or event per row. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_SHEET_H
#define SIM_CHECK_HISTORIES_SHEET_H

#include "sim/check/histories/unpack.h"

/* Rewrites each row as a map on the same line, and leaves other formats unchanged. Returns false and sets
 * `line` and `error` for an invalid row. */
bool check_sheet_unfold(struct check_file_text *text);

#endif
