/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/world/faults/text.h"

#include "sim/world/network/retransmission.h"
#include "sim/world/trace/call_text.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* A comma-separated list of changes. */
struct list {
    char *out;
    size_t used;
    const char *lead; /* Before the first; NULL for "disk ". */
};

__attribute__((format(printf, 2, 3))) static void add(struct list *list, const char *format, ...)
{
    size_t left = SIM_FAULT_WORDS - list->used;
    int before = snprintf(list->out + list->used, left, "%s",
                          list->used > 0 ? ", "
                          : list->lead   ? list->lead
                                         : "disk ");
    if ((size_t)before + 1 >= left) {
        return;
    }
    list->used += (size_t)before;
    left -= (size_t)before;
    va_list arguments;
    va_start(arguments, format);
    int size = vsnprintf(list->out + list->used, left, format, arguments);
    va_end(arguments);
    list->used += (size_t)size < left ? (size_t)size : left - 1;
}

/* "fails 0.5 % of its writes" */
static void add_share(struct list *list, uint32_t before_ppm, uint32_t after_ppm, const char *verb,
                      const char *whats)
{
    if (before_ppm == after_ppm) {
        return;
    }
    if (after_ppm == 0) {
        add(list, "no longer %s %s", verb, whats);
        return;
    }
    char decimals[8];
    (void)snprintf(decimals, sizeof decimals, ".%04" PRIu32, after_ppm % 10000);
    size_t size = strlen(decimals);
    while (size > 0 && (decimals[size - 1] == '0' || decimals[size - 1] == '.')) {
        decimals[--size] = '\0';
    }
    add(list, "%s %" PRIu32 "%s %% of its %s", verb, after_ppm / 10000, decimals, whats);
}

bool sim_delays_are_same(const struct sim_dist *a, const struct sim_dist *b)
{
    return a->kind == b->kind && a->a_ns == b->a_ns && a->b == b->b && a->points == b->points;
}

static void add_pace(struct list *list, const struct sim_dist *before, const struct sim_dist *after,
                     const char *what)
{
    char median[SIM_SPAN_TEXT];
    if (!sim_delays_are_same(before, after)) {
        sim_span_text(sim_dist_at(after, UINT64_C(1) << 63), median);
        add(list, "takes %s per %s", median, what);
    }
}

void sim_disk_words(const struct sim_disk_behaviour *before, const struct sim_disk_behaviour *after,
                    char out[SIM_FAULT_WORDS])
{
    struct list list = {.out = out};
    if (before->is_lying != after->is_lying) {
        add(&list, after->is_lying ? "starts ignoring syncs" : "stops ignoring syncs");
    }
    if (before->full_bytes != after->full_bytes && after->full_bytes > 0) {
        add(&list, "is limited to %" PRIu64 " bytes", after->full_bytes);
    } else if (before->full_bytes != after->full_bytes) {
        add(&list, "is no longer limited in size");
    }
    add_share(&list, before->read_error_ppm, after->read_error_ppm, "fails", "reads");
    add_share(&list, before->write_error_ppm, after->write_error_ppm, "fails", "writes");
    add_share(&list, before->sync_error_ppm, after->sync_error_ppm, "fails", "syncs");
    add_share(&list, before->misdirect_ppm, after->misdirect_ppm, "misdirects", "writes");
    add_pace(&list, &before->write, &after->write, "write");
    add_pace(&list, &before->sync, &after->sync, "sync");
    if (list.used == 0) {
        (void)snprintf(out, SIM_FAULT_WORDS, SIM_DISK_UNCHANGED);
    }
}

void sim_disk_done_words(const struct sim_disk_done *done, char out[SIM_FAULT_WORDS])
{
    static const char *const texts[] = {[DISK_OK] = "",
                                        [DISK_NOT_FOUND] = ": not found",
                                        [DISK_EXISTS] = ": already exists",
                                        [DISK_FULL] = ": disk full",
                                        [DISK_IO_ERROR] = ": failed"};
    char span[SIM_SPAN_TEXT] = "";
    if (done->took_ns > 0) {
        sim_span_text(done->took_ns, span);
    }
    (void)snprintf(out, SIM_FAULT_WORDS, "%s%s%s%s", done->verb, done->took_ns > 0 ? " " : "", span,
                   texts[done->status]);
}

void sim_drift_words(int64_t drift_ppm, char out[SIM_FAULT_WORDS])
{
    if (drift_ppm == 0) {
        (void)snprintf(out, SIM_FAULT_WORDS, "clock stops drifting");
        return;
    }
    (void)snprintf(out, SIM_FAULT_WORDS, "clock runs %" PRId64 " ppm %s",
                   drift_ppm < 0 ? -drift_ppm : drift_ppm, drift_ppm < 0 ? "slow" : "fast");
}

void sim_shift_words(const char *what, int64_t shift_ns, char out[SIM_FAULT_WORDS])
{
    char span[SIM_SPAN_TEXT];
    sim_span_text(shift_ns < 0 ? (uint64_t)0 - (uint64_t)shift_ns : (uint64_t)shift_ns, span);
    (void)snprintf(out, SIM_FAULT_WORDS, "%s %s%s", what, shift_ns < 0 ? "-" : "", span);
}

static void add_rate(struct list *list, const char *what, uint32_t before_ppm, uint32_t after_ppm)
{
    if (before_ppm != after_ppm) {
        add(list, "%s %g %%", what, after_ppm / 1e4);
    }
}

void sim_link_words(const struct sim_link_options *before, const struct sim_link_options *after,
                    char out[SIM_FAULT_WORDS])
{
    static const uint64_t median = UINT64_MAX / 2;
    struct list list = {.out = out, .lead = ""};
    out[0] = '\0';
    if (sim_dist_at(&before->latency, median) != sim_dist_at(&after->latency, median)) {
        char span[SIM_SPAN_TEXT];
        sim_span_text(sim_dist_at(&after->latency, median), span);
        add(&list, "delay %s", span);
    }
    add_rate(&list, "loss", before->loss_ppm, after->loss_ppm);
    add_rate(&list, "duplication", before->duplicate_ppm, after->duplicate_ppm);
    add_rate(&list, "reordering", before->reorder_ppm, after->reorder_ppm);
    add_rate(&list, "corruption", before->corrupt_ppm, after->corrupt_ppm);
    if (sim_link_mtu(before) != sim_link_mtu(after)) {
        add(&list, "MTU %" PRIu64, sim_link_mtu(after));
    }
    if (before->bandwidth_bytes != after->bandwidth_bytes && after->bandwidth_bytes == 0) {
        add(&list, "no bandwidth limit");
    } else if (before->bandwidth_bytes != after->bandwidth_bytes) {
        add(&list, "%" PRIu64 " bytes/s", after->bandwidth_bytes);
    }
}
