/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/run/waiting.h"

#include "sim/base/text.h"
#include "sim/world/client/open_requests.h"

#include <stdio.h>
#include <string.h>

enum { TASKS_BYTES_MAX = 400 };

static void add_task(const struct script_task *task, const char *lead, char text[SCRIPT_WAITING_BYTES])
{
    struct script_place place = task->place;
    (void)script_where(task->thread, &place, NULL);
    const char *call = task->wait.what;
    if (!call) {
        call = "?";
    }
    sim_text_append(text, SCRIPT_WAITING_BYTES, "%s%.20s at line %u", lead, call, (unsigned)place.line);
}

void script_waiting_describe_tasks(const struct script_run *run, const char *why,
                                   char text[SCRIPT_WAITING_BYTES])
{
    (void)snprintf(text, SCRIPT_WAITING_BYTES, "%.200s:%u: %s", run->start.source->path,
                   (unsigned)run->start.line, why);

    const char *lead = "; still waiting: ";
    for (const struct script_task *task = run->tasks; task && strlen(text) < TASKS_BYTES_MAX;
         task = task->next) {
        add_task(task, lead, text);
        lead = ", ";
    }
}

void script_waiting_describe(const struct script_run *run, const char *why, char text[SCRIPT_WAITING_BYTES])
{
    script_waiting_describe_tasks(run, why, text);
    if (run->tasks) {
        sim_open_requests_describe(run->world, run->admin, text, SCRIPT_WAITING_BYTES);
    }
}
