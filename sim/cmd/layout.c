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

static bool is_in_ci(void)
{
    const char *ci = variable("CI");
    return ci[0] != '\0' && strcmp(ci, "false") != 0 && strcmp(ci, "0") != 0;
}

static bool is_chosen(void)
{
    const char *chosen = variable("FAULTLINE_OUTPUT");
    return strcmp(chosen, "short") == 0 || strcmp(chosen, "full") == 0;
}

bool cmd_layout_is_short(void)
{
    const char *chosen = variable("FAULTLINE_OUTPUT");
    if (is_chosen()) {
        return strcmp(chosen, "short") == 0;
    }
    if (chosen[0] != '\0') {
        script_warn_command("FAULTLINE_OUTPUT is ignored, because it is neither short nor full");
    }

    return !is_in_ci();
}

bool cmd_layout_is_ci_log(void)
{
    return is_in_ci() && !is_chosen();
}
