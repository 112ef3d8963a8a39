/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/layout.h"

#include "sim/script/diagnostics/run_warnings.h"

#include <stdlib.h>
#include <string.h>

static const char *variable(const char *name)
{
    const char *value = getenv(name);
    return value ? value : "";
}

bool cmd_layout_is_short(void)
{
    const char *chosen = variable("FAULTLINE_OUTPUT");
    if (strcmp(chosen, "short") == 0 || strcmp(chosen, "full") == 0) {
        return strcmp(chosen, "short") == 0;
    }
    if (chosen[0] != '\0') {
        script_warn_command("FAULTLINE_OUTPUT is ignored, because it is neither short nor full");
    }

    const char *ci = variable("CI");
    return ci[0] == '\0' || strcmp(ci, "false") == 0 || strcmp(ci, "0") == 0;
}
