/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "reports/html/html.h"

#include "reports/text.h"
#include "sim/base/affixes.h"
#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/base/text_file.h"
#include "sim/campaign/timeline/script/print.h"
#include "sim/check/finding/finding.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { CONTEXT_LINES = 150, LINE_BYTES = 400, PATH_BYTES = 4096, FILE_BYTES_MAX = 1 << 20 };

static const struct check_finding *finding_of(const struct report_run *run)
{
    return run->failure ? run->failure->finding : NULL;
}

/* The last marked row of that kind in the script's view, or NULL. */
static const struct campaign_event *find_marked(const struct report_run *run, enum campaign_row_kind kind)
{
    const struct campaign_failure *failure = run->failure;
    if (!failure || !campaign_rows_are_view(failure->events, failure->event_count)) {
        return NULL;
    }

    for (size_t slot = failure->event_count; slot-- > 0;) {
        if (failure->events[slot].is_marked && failure->events[slot].kind == kind) {
            return &failure->events[slot];
        }
    }
    return NULL;
}

/* Returns UTF-8 with newlines, for free(); or NULL. */
static char *read_script(const char *path)
{
    struct stat status;
    bool is_script = sim_ends_with(path, ".lua") && stat(path, &status) == 0 && S_ISREG(status.st_mode);
    const char *why = NULL;
    return is_script ? sim_read_text(path, FILE_BYTES_MAX, &why) : NULL;
}

static json_t *line_of(const char *at)
{
    char line[LINE_BYTES];
    (void)snprintf(line, sizeof line, "%.*s", (int)strcspn(at, "\r\n"), at);
    sim_environment_hide_in(line, sizeof line, SIM_HIDE_LONG);

    char *clean = report_text_clean(line);
    json_t *string = json_string(clean);
    free(clean);
    return string;
}

json_t *report_page_source(const struct report_run *run)
{
    char path[PATH_BYTES];
    const struct check_finding *finding = finding_of(run);
    const char *colon = finding && finding->location ? strrchr(finding->location, ':') : NULL;
    const struct campaign_event *statement = find_marked(run, CAMPAIGN_ROW_STATEMENT);
    long failing = statement ? (long)statement->line : 0;
    (void)snprintf(path, sizeof path, "%s", run->scenario->file);
    if (colon && finding->checker == CHECK_EXPECT) {
        /* The rows of the script's view have lines of the scenario's own file, also if a module has failed. */
        int size = (int)(colon - finding->location);
        bool is_own = strncmp(path, finding->location, (size_t)size) == 0 && path[size] == '\0';
        if (is_own || !statement) {
            (void)snprintf(path, sizeof path, "%.*s", size, finding->location);
            failing = strtol(colon + 1, NULL, 10);
        }
    }
    char *text = read_script(path);
    if (!text) {
        return json_null();
    }

    long middle = failing > 0 ? failing : (long)run->scenario->line;
    long first = middle > CONTEXT_LINES ? middle - CONTEXT_LINES : 1;
    json_t *lines = json_array();
    const char *at = text;
    for (long number = 1; *at != '\0' && number <= middle + CONTEXT_LINES; number++) {
        if (number >= first) {
            json_array_append_new(lines, line_of(at));
        }
        at += strcspn(at, "\n");
        at += *at == '\n';
    }
    free(text);
    return json_pack("{so sI sI so}", "file", line_of(path), "first", (json_int_t)first, "failing",
                     (json_int_t)failing, "lines", lines);
}

static void add_reply(json_t *replies, uint32_t client, uint64_t time_ns)
{
    json_array_append_new(replies, json_pack("[i,I]", (int)client, (json_int_t)time_ns));
}

json_t *report_page_wrong_replies(const struct report_run *run)
{
    json_t *replies = json_array();
    const struct check_finding *finding = finding_of(run);
    if (!finding) {
        return replies;
    }

    const struct campaign_event *reply = find_marked(run, CAMPAIGN_ROW_EVENT);
    if (finding->witness_count > 0 && finding->witness[0].returned_ns != 0) {
        add_reply(replies, finding->witness[0].client, finding->witness[0].returned_ns);
    } else if (finding->witness_count == 0 && reply) {
        add_reply(replies, reply->machine, reply->time_ns);
    }
    return replies;
}
