/* SPDX-License-Identifier: Apache-2.0 */
#include "reports/export/export.h"

#include "reports/export/sequence.h"
#include "sim/base/affixes.h"
#include "sim/base/environment.h"
#include "sim/base/memory.h"
#include "sim/base/utf8.h"
#include "sim/campaign/timeline/relevant.h"
#include "sim/world/trace/details.h"

#include <stdlib.h>
#include <string.h>

struct report_export {
    struct sim_sink sink;
    struct sim_sink first;
    struct campaign_names names;
    const struct report_form *form; /* NULL for Mermaid, which has its own sink. */
    void *state;
    struct report_sequence *sequence;
    FILE *out;
    bool is_finished;
};

static const struct report_form *const forms[] = {&report_form_csv, &report_form_edn, &report_form_raft,
                                                  &report_form_shiviz};
enum { FORMS = sizeof forms / sizeof forms[0] };

static const struct report_form *form_of(const char *path)
{
    for (size_t i = 0; i < FORMS; i++) {
        if (sim_ends_with(path, forms[i]->end)) {
            return forms[i];
        }
    }
    return NULL;
}

bool report_export_knows(const char *path)
{
    return form_of(path) || sim_ends_with(path, ".mmd");
}

void report_export_quoted(struct base_bytes text, FILE *out)
{
    char *masked = sim_environment_hide(&text, SIM_HIDE_LONG);
    fputc('"', out);
    for (size_t at = 0; at < text.size;) {
        unsigned byte = text.data[at];
        size_t size = byte < 0x80 ? 1 : check_utf8_size(text.data + at, text.size - at);
        if (byte == '\n' || byte == '\t') {
            fputs(byte == '\n' ? "\\n" : "\\t", out);
        } else if (size == 0 || byte < 0x20 || byte == 0x7f) {
            fprintf(out, "\\u%04x", size == 0 ? 0xdc00 + byte : byte);
        } else {
            fputs(byte == '"' || byte == '\\' ? "\\" : "", out);
            (void)fwrite(text.data + at, 1, size, out);
        }
        at += size > 0 ? size : 1;
    }
    fputc('"', out);
    free(masked);
}

static void take(void *context, const struct sim_event *event)
{
    struct report_export *export = context;
    campaign_names_learn(&export->names, event);
    if (export->form == &report_form_shiviz || export->form == &report_form_csv) {
        sim_details_ask(&export->sink, NULL);
    }
    if (export->form->attempt && export->sink.recorder) {
        export->sink.recorder->attempt = export->form->attempt;
        export->sink.recorder->attempt_context = export->state;
    }
    export->form->event(export->state, event, export->sink.recorder, &export->names, export->out);
}

static void learn(void *context, const struct sim_event *event)
{
    struct report_export *export = context;
    campaign_names_learn(&export->names, event);
}

struct sim_sink *report_export_first(struct report_export *export)
{
    export->first = (struct sim_sink){.context = export, .event = learn};
    return export->form && export->form->needs_names ? &export->first : NULL;
}

struct report_export *report_export_new(const struct report_run *run, const char *path, FILE *out)
{
    struct report_export *export = sim_allocate(sizeof *export);
    export->out = out;
    export->form = form_of(path);
    export->sink = (struct sim_sink){.context = export, .event = take};
    if (!export->form) {
        bool has_judge = report_run_has_judge(run);
        uint32_t groups = has_judge ? campaign_relevant(run->failure->judge) : campaign_overview();
        export->sequence = report_sequence_new(groups, has_judge ? run->failure->time_ns : UINT64_MAX);
        return export;
    }
    export->state = sim_allocate(export->form->state_size);
    if (export->form->begin) {
        export->form->begin(export->state, out);
    }
    return export;
}

struct sim_sink *report_export_sink(struct report_export *export)
{
    return export->sequence ? report_sequence_sink(export->sequence) : &export->sink;
}

const char *report_export_finish(struct report_export *export)
{
    bool is_due = !export->is_finished && export->form && export->form->finish;
    export->is_finished = true;
    return is_due ? export->form->finish(export->state, export->out) : NULL;
}

void report_export_end(struct report_export *export)
{
    (void)report_export_finish(export);
    if (export->sequence) {
        report_sequence_print(export->sequence, export->out);
        report_sequence_free(export->sequence);
    } else if (export->form->release) {
        export->form->release(export->state);
    }
    free(export->state);
    campaign_names_release(&export->names);
    free(export);
}
