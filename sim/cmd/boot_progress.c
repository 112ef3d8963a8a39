/* A terminal has one line, which is redrawn. A pipe gets its first line sooner than a campaign's, since the command has
 * printed nothing yet. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/cmd/cmd.h"

#include "sim/campaign/progress.h"
#include "sim/campaign/workers/pool.h"
#include "sim/servers/drivers/drivers.h"

#include <inttypes.h>

#define REAL_SECOND_NS UINT64_C(1000000000)
#define LONG_BOOT_NS (3 * REAL_SECOND_NS)

static struct campaign_progress boot_progress;
static bool is_boot_hidden;
static uint64_t boot_began_ns; /* 0 between boots. */
static uint64_t next_line_ns;
static uint64_t shown_s;

static void redraw_boot(uint64_t simulated_s, uint64_t now_ns)
{
    if (boot_progress.is_there && simulated_s == shown_s && now_ns < next_line_ns) {
        return;
    }

    fprintf(stderr, "\r\033[Klearning from a boot: %" PRIu64 " simulated s", simulated_s);
    if (now_ns - boot_began_ns >= LONG_BOOT_NS) {
        fprintf(stderr, " in %" PRIu64 " s", (now_ns - boot_began_ns) / REAL_SECOND_NS);
    }
    (void)fflush(stderr);
    boot_progress.is_there = true;
    shown_s = simulated_s;
    next_line_ns = now_ns + REAL_SECOND_NS;
}

static void show_boot(uint64_t simulated_s, bool has_ended)
{
    if (has_ended) {
        boot_began_ns = 0;
        campaign_progress_clear(&boot_progress);
        return;
    }

    uint64_t now_ns = campaign_real_ns();
    uint64_t interval_ns = boot_progress.interval_ns;
    if (boot_began_ns == 0) {
        boot_began_ns = now_ns;
        next_line_ns = now_ns + (interval_ns < LONG_BOOT_NS ? interval_ns : LONG_BOOT_NS);
    }

    if (boot_progress.is_shown) {
        redraw_boot(simulated_s, now_ns);
    } else if (interval_ns > 0 && now_ns >= next_line_ns) {
        fprintf(stderr, "progress: learning from a boot: %" PRIu64 " simulated s in %" PRIu64 " s\n",
                simulated_s, (now_ns - boot_began_ns) / REAL_SECOND_NS);
        next_line_ns = now_ns + interval_ns;
    }
}

void cmd_show_boot_progress(void)
{
    campaign_progress_init(&boot_progress, stderr);
    driver_watch_boots(is_boot_hidden ? NULL : show_boot);
}

void cmd_hide_boot_progress(void)
{
    is_boot_hidden = true;
    driver_watch_boots(NULL);
}
