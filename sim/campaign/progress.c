/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/campaign/progress.h"

#include "sim/campaign/time_left.h"
#include "sim/campaign/workers/pool.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <unistd.h>

static uint64_t read_interval_ns(void)
{
    enum { USUAL_S = 30, LONGEST_S = 86400 };
    const char *text = getenv("FAULTLINE_PROGRESS");
    char *end = NULL;
    double seconds = text ? strtod(text, &end) : USUAL_S;
    if (text && (end == text || *end != '\0' || !(seconds >= 0 && seconds <= LONGEST_S))) {
        seconds = USUAL_S;
    }
    return (uint64_t)(seconds * 1e9);
}

void campaign_progress_init(struct campaign_progress *progress, FILE *out)
{
    *progress = (struct campaign_progress){.out = out,
                                           .is_shown = isatty(fileno(out)) != 0,
                                           .interval_ns = read_interval_ns()};
}

/* The limit of --time decides unless the runs will end before it. */
static struct campaign_time_left estimate_time_left(const struct campaign *campaign, uint64_t took_ns)
{
    uint64_t total = campaign->plan.task_count;
    struct campaign_time_left by_pace = {0};
    if (total != UINT64_MAX && campaign->paces) {
        by_pace = campaign_time_left(campaign->paces, campaign->tally_count, total - campaign->finished,
                                     campaign->worker_count);
    }

    uint64_t limit_ns = campaign->options->time_ns;
    double by_limit_s = limit_ns > took_ns ? (double)(limit_ns - took_ns) / 1e9 : 0;
    if (limit_ns > 0 && (!by_pace.is_known || by_limit_s < by_pace.seconds)) {
        return (struct campaign_time_left){.seconds = by_limit_s, .is_known = true};
    }
    return by_pace;
}

static void print_state(const struct campaign_progress *progress, const struct campaign *campaign)
{
    uint64_t took_ns = campaign_real_ns() - campaign->began_ns + 1;
    double seconds = (double)took_ns / 1e9;
    fprintf(progress->out, "%" PRIu64, campaign->finished);
    if (campaign->plan.task_count != UINT64_MAX) {
        fprintf(progress->out, "/%" PRIu64, campaign->plan.task_count);
    }
    if (campaign->finished > 0) {
        double pace = (double)campaign->finished / seconds;
        const char *noun = campaign->options->plan.exhaust ? "run" : "seed";
        if (pace >= 1) {
            fprintf(progress->out, "  %.*f %ss/s", pace < 10, pace, noun);
        } else {
            fprintf(progress->out, "  %.1f s/%s", 1 / pace, noun);
        }
        fprintf(progress->out, "  %.0f simulated s/s", (double)campaign->time_ns / (double)took_ns);
    }
    fprintf(progress->out, "  %" PRIu64 " violations", campaign->failures);

    struct campaign_time_left left = estimate_time_left(campaign, took_ns);
    bool says_nothing = left.is_lower_bound && left.seconds < 60; /* One slow scenario can take that. */
    if (left.is_known && !says_nothing) {
        uint64_t left_s = (uint64_t)fmin(left.seconds, UINT32_MAX);
        fprintf(progress->out, "  %s%" PRIu64 ":%02" PRIu64 " left", left.is_lower_bound ? "at least " : "",
                left_s / 60, left_s % 60);
    }
}

static void report_in_pipe(struct campaign_progress *progress, const struct campaign *campaign)
{
    uint64_t now_ns = campaign_real_ns();
    uint64_t total = campaign->plan.task_count;
    uint64_t quarters = total == UINT64_MAX || total == 0 ? 0 : campaign->finished * 4 / total;
    uint64_t since_ns = progress->said_ns > campaign->began_ns ? progress->said_ns : campaign->began_ns;

    if (progress->says_quarters && quarters > progress->quarters && quarters < 4) {
        fprintf(progress->out, "%" PRIu64 " of %" PRIu64 " runs\n", campaign->finished, total);
        progress->quarters = quarters;
        progress->said_ns = now_ns;
    } else if (progress->interval_ns > 0 && now_ns - since_ns >= progress->interval_ns) {
        fputs("progress: ", progress->out);
        print_state(progress, campaign);
        fputc('\n', progress->out);
        progress->said_ns = now_ns;
    }
}

void campaign_progress_show(struct campaign_progress *progress, const struct campaign *campaign)
{
    if (!progress->is_shown) {
        report_in_pipe(progress, campaign);
        return;
    }

    fputs("\r\033[K", progress->out);
    print_state(progress, campaign);
    (void)fflush(progress->out);
    progress->is_there = true;
}

void campaign_progress_clear(struct campaign_progress *progress)
{
    if (progress->is_there) {
        fprintf(progress->out, "\r\033[K");
        (void)fflush(progress->out);
        progress->is_there = false;
    }
}
