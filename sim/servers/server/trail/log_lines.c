/* Chooses the members' log lines for a failure's timeline, by comparing their forms with those of a healthy boot.
 *
 *     the first boot printed the form      it is quoted
 *     never, or only after it went wrong   yes
 *     only after its own faults began      if this run has it far more often
 *     before its faults                    no
 *
 * Without a first boot, the run's own lines before its first fault stand in. If there are too many forms, those of the
 * failure's time and the rarest take turns. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/base/error_line.h"
#include "sim/base/memory.h"
#include "sim/base/private_values.h"
#include "sim/servers/server/trail/baseline.h"
#include "sim/servers/server/trail/search.h"
#include "sim/world/faults/spans.h"
#include "sim/world/trace/details.h"

#include <stdlib.h>

#define RECENT_NS (5 * (uint64_t)SERVER_SECOND)
enum { FAR_MORE_OFTEN = 10 };

struct server_log_lines {
    const struct check_finding *finding;
    struct server_line_forms lines;
    struct server_word_set written;
    uint64_t calm_ns; /* The time of the last line before any fault. */
};

/* Returns 0 without a witness. */
static uint64_t start_of_witness(const struct check_finding *finding)
{
    uint64_t start_ns = 0;
    for (uint32_t slot = 0; slot < finding->witness_count; slot++) {
        uint64_t sent_ns = finding->witness[slot].sent_ns;
        if (sent_ns != 0 && (start_ns == 0 || sent_ns < start_ns)) {
            start_ns = sent_ns;
        }
    }
    return start_ns;
}

/* Returns NULL unless the run's lines are wanted. A driver that decodes its members' traffic and log has better events,
 * unless nothing happens any more. */
static struct server_log_lines *log_of(struct sim_world *world)
{
    const struct sim_trail *trail = world->recorder.trail;
    if (!sim_details_are_wanted(&world->recorder) || !trail || sim_private_values_in_use()) {
        return NULL;
    }
    const struct server *server = world->target->context;
    if (server->driver->traffic && trail->finding->checker != CHECK_PROGRESS) {
        return NULL;
    }

    struct server_run *run = world->target_state;
    if (!run->log_lines) {
        run->log_lines = sim_allocate(sizeof *run->log_lines);
        run->log_lines->finding = trail->finding;
        server_line_forms_init(&run->log_lines->lines, start_of_witness(trail->finding));
        server_word_set_init(&run->log_lines->written);
    }
    return run->log_lines;
}

static void add_line(struct server_line_forms *lines, uint64_t *calm_ns, const struct server_node *node,
                     const char *text)
{
    const struct sim_world *world = node->world;
    struct server_line_form form = {.line = {.time_ns = world->now_ns,
                                             .event = world->recorder.count,
                                             .member = node->machine->number,
                                             .members = UINT64_C(1) << (node->machine->number - 1),
                                             .count = 1,
                                             .first_ns = world->now_ns,
                                             .last_ns = world->now_ns}};
    server_line_form_read(&form, text);
    server_line_forms_add(lines, &form);
    if (sim_fault_total(world) == 0) {
        *calm_ns = world->now_ns;
    }
}

void server_log_lines_see(const struct server_node *node, const char *text)
{
    if (!sim_is_member(node->machine)) {
        return;
    }

    struct server_baseline *baseline = server_baseline_recording(node->world);
    struct server_log_lines *log = log_of(node->world);
    if (baseline) {
        add_line(&baseline->lines, &baseline->calm_ns, node, text);
    } else if (log && node->world->now_ns <= log->finding->time_ns) {
        add_line(&log->lines, &log->calm_ns, node, text);
    }
}

void server_log_lines_see_operand(struct sim_world *world, struct base_bytes operand)
{
    struct server_baseline *baseline = server_baseline_recording(world);
    struct server_log_lines *log = log_of(world);
    if (baseline) {
        server_word_set_add(&baseline->written, operand);
    } else if (log) {
        server_word_set_add(&log->written, operand);
    }
}

/* --- choosing --- */

struct comparison {
    const struct check_finding *finding;
    const struct server_log_lines *log;
    const struct server_baseline *baseline; /* May be NULL. */
    struct server_line_forms own, healthy;  /* Without the keys and values of either run. */
};

static void generalise(const struct comparison *comparison, const struct server_line_forms *from,
                       struct server_line_forms *to)
{
    struct base_map_cursor cursor = base_map_seek(&from->forms, base_bytes_of(""));
    for (const struct server_line_form *form; (form = base_map_next(&cursor));) {
        struct server_line_form general = *form;
        server_line_form_remove_words(&general, &comparison->log->written);
        if (comparison->baseline) {
            server_line_form_remove_words(&general, &comparison->baseline->written);
        }
        server_line_forms_add(to, &general);
    }
}

static bool is_unusual(const struct comparison *comparison, const struct server_line_form *form)
{
    const struct server_baseline *baseline = comparison->baseline;
    if (!baseline) {
        return form->line.first_ns > comparison->log->calm_ns;
    }

    const struct server_line_form *known = server_line_forms_find(&comparison->healthy, form);
    if (!known || known->line.first_ns > baseline->healthy_ns) {
        return true;
    }
    return known->line.first_ns > baseline->calm_ns && form->line.count > FAR_MORE_OFTEN * known->line.count;
}

/* The timeline of an exit has the member's last lines anyway. */
static bool is_of_exit(const struct check_finding *finding, const struct sim_unusual_line *line)
{
    bool is_exit = finding->checker == CHECK_ASSERTION || finding->checker == CHECK_SURVIVAL;
    return is_exit && line->first_ns + SIM_ERROR_RECENT_NS >= finding->time_ns;
}

static bool is_timely(const struct comparison *comparison, const struct sim_unusual_line *line)
{
    if (comparison->own.from_ns != 0) {
        return line->last_ns >= comparison->own.from_ns;
    }
    return line->last_ns + RECENT_NS >= comparison->finding->time_ns;
}

/* An indented line continues another, as in a stack trace. */
static bool is_better(const struct comparison *comparison, const struct sim_unusual_line *a,
                      const struct sim_unusual_line *b, bool wants_rare)
{
    if ((a->text[0] == ' ') != (b->text[0] == ' ')) {
        return b->text[0] == ' ';
    }
    if (wants_rare && a->count != b->count) {
        return a->count < b->count;
    }
    if (is_timely(comparison, a) != is_timely(comparison, b)) {
        return is_timely(comparison, a);
    }
    if (a->first_ns != b->first_ns) {
        return a->first_ns > b->first_ns;
    }
    return a->event > b->event;
}

static void choose(const struct comparison *comparison, struct sim_trail *trail)
{
    struct sim_unusual_line *lines = sim_allocate((comparison->own.forms.count + 1) * sizeof *lines);
    uint32_t count = 0;
    struct base_map_cursor cursor = base_map_seek(&comparison->own.forms, base_bytes_of(""));
    for (const struct server_line_form *form; (form = base_map_next(&cursor));) {
        if (is_unusual(comparison, form) && !is_of_exit(comparison->finding, &form->line)) {
            lines[count++] = form->line;
        }
    }

    for (trail->line_count = 0; trail->line_count < SIM_TRAIL_LINES_MAX && count > 0; trail->line_count++) {
        uint32_t best = 0;
        for (uint32_t slot = 1; slot < count; slot++) {
            if (is_better(comparison, &lines[slot], &lines[best], trail->line_count % 2 == 1)) {
                best = slot;
            }
        }
        trail->lines[trail->line_count] = lines[best];
        lines[best] = lines[--count];
    }
    trail->omitted_line_count = count;
    free(lines);
}

void server_log_lines_conclude(struct sim_world *world)
{
    const struct server_log_lines *log = log_of(world);
    if (!log) {
        return;
    }

    struct comparison comparison = {.finding = log->finding,
                                    .log = log,
                                    .baseline = ((const struct server *)world->target->context)->baseline};
    server_line_forms_init(&comparison.own, log->lines.from_ns);
    server_line_forms_init(&comparison.healthy, 0);
    generalise(&comparison, &log->lines, &comparison.own);
    if (comparison.baseline) {
        generalise(&comparison, &comparison.baseline->lines, &comparison.healthy);
    }

    choose(&comparison, world->recorder.trail);
    server_line_forms_release(&comparison.own);
    server_line_forms_release(&comparison.healthy);
}

void server_log_lines_end_run(struct sim_world *world)
{
    struct server_run *run = world->target_state;
    if (run->log_lines) {
        server_line_forms_release(&run->log_lines->lines);
        server_word_set_release(&run->log_lines->written);
        free(run->log_lines);
        run->log_lines = NULL;
    }
}
