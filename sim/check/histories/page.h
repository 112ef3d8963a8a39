/* An HTML page with the verdict on a recorded history, and a timeline of the operations that prove it. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CHECK_HISTORIES_PAGE_H
#define SIM_CHECK_HISTORIES_PAGE_H

#include "sim/check/histories/show.h"

/* `names` are the file names, or NULL for a single file. Returns false if writing fails. */
bool check_page_write(const char *path, const char *heading, const struct check_show *show,
                      const char *const *names);

#endif
