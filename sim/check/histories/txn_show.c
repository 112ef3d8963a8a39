/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/histories/txn_show.h"

#include "sim/base/utf8.h"
#include "sim/check/histories/output.h"

#include <inttypes.h>
#include <string.h>

enum { TEXT_SIZE = 600 };

static const char *const verdicts[] = {"valid", "invalid", "not judged"};
static const char *const outcomes[] = {"unknown", "ok", "failed"};

static uint32_t operation_count(const struct check_anomalies *result)
{
    return result->ok_count + result->failed_count + result->unknown_count;
}

static void write_heading(const struct check_txn_show *show, char *text)
{
    const struct check_anomalies *result = show->result;
    const char *level = !show->level              ? ""
                        : show->level->checked_as ? show->level->checked_as
                                                  : show->level->name;
    (void)snprintf(text, TEXT_SIZE,
                   "%s: %s%s%s, %" PRIu32 " operations (%" PRIu32 " ok, %" PRIu32 " failed, %" PRIu32
                   " unknown) on %" PRIu32 " keys%s%s",
                   verdicts[result->verdict], show->request->model, show->level ? " at " : "", level,
                   operation_count(result), result->ok_count, result->failed_count, result->unknown_count,
                   result->key_count, result->why[0] ? "; " : "", result->why);
}

static void write_lines(const struct check_txn_show *show, const struct check_party *party, char *text)
{
    const struct check_origin *origin = &show->origins[party->slot];
    size_t size = 0;
    if (show->request->path_count > 1) {
        const char *path = show->request->paths[origin->text];
        size = check_utf8_print(text, TEXT_SIZE / 2, (const unsigned char *)path, strlen(path));
        text[size++] = ':';
    }
    size += (size_t)snprintf(text + size, TEXT_SIZE - size, "%" PRIu32, origin->line);
    if (origin->end_line > origin->line) {
        (void)snprintf(text + size, TEXT_SIZE - size, "-%" PRIu32, origin->end_line);
    }
}

static const char *remark_of(const struct check_anomaly *anomaly)
{
    return anomaly->is_allowed ? " (allowed)" : "";
}

static const char exhausted[] =
    "the search for examples ran out; a higher --effort may find shorter cycles or more classes";

void check_txn_show_text(const struct check_txn_show *show)
{
    char text[TEXT_SIZE];
    write_heading(show, text);
    (void)puts(text);
    for (uint32_t i = 0; i < show->result->count; i++) {
        const struct check_anomaly *anomaly = &show->result->all[i];
        if (anomaly->is_cycle) {
            (void)printf("%s: %s\n", check_anomaly_name(anomaly->kind), check_anomaly_meaning(anomaly->kind));
        } else {
            (void)printf("%s%s\n", anomaly->message, remark_of(anomaly));
        }
        for (uint32_t k = 0; k < anomaly->party_count; k++) {
            const struct check_party *party = &anomaly->parties[k];
            write_lines(show, party, text);
            (void)printf("  %s: T%" PRIu64 " (%s%s%s), %s: %s\n", text, party->id, party->client,
                         party->member[0] ? ", " : "", party->member, outcomes[party->outcome], party->steps);
            if (anomaly->is_cycle) {
                (void)printf("    %s: %s\n", check_edge_name(party->edge), party->reason);
            }
        }
    }
    if (show->result->is_exhausted && show->result->verdict == CHECK_TXN_VIOLATED) {
        (void)puts(exhausted);
    }
}

static void print_field(const char *name, const char *text)
{
    (void)printf(",\"%s\":", name);
    check_print_json(text);
}

static void print_party(const struct check_txn_show *show, const struct check_party *party)
{
    const struct check_origin *origin = &show->origins[party->slot];
    (void)printf("{\"id\":%" PRIu64 ",\"line\":%" PRIu32, party->id, origin->line);
    if (origin->end_line > 0) {
        (void)printf(",\"end_line\":%" PRIu32, origin->end_line);
    }
    print_field("file", show->request->paths[origin->text]);
    print_field("client", party->client);
    if (party->member[0]) {
        print_field("member", party->member);
    }
    print_field("outcome", outcomes[party->outcome]);
    print_field("steps", party->steps);
    if (party->edge != CHECK_EDGE_NONE) {
        print_field("edge", check_edge_name(party->edge));
        print_field("reason", party->reason);
    }
    (void)putchar('}');
}

void check_txn_show_json(const struct check_txn_show *show)
{
    const struct check_anomalies *result = show->result;
    (void)printf("{\"verdict\":\"%s\"", verdicts[result->verdict]);
    print_field("why", result->why);
    print_field("model", show->request->model);
    if (show->level) {
        print_field("consistency", show->level->checked_as ? show->level->checked_as : show->level->name);
    }
    (void)printf(",\"operations\":%" PRIu32 ",\"ok\":%" PRIu32 ",\"failed\":%" PRIu32 ",\"unknown\":%" PRIu32
                 ",\"keys\":%" PRIu32 ",\"exhausted\":%s,\"anomalies\":[",
                 operation_count(result), result->ok_count, result->failed_count, result->unknown_count,
                 result->key_count, result->is_exhausted ? "true" : "false");
    for (uint32_t i = 0; i < result->count; i++) {
        const struct check_anomaly *anomaly = &result->all[i];
        (void)printf("%s{\"class\":\"%s\",\"count\":%" PRIu64 ",\"cycle\":%s,\"allowed\":%s",
                     i > 0 ? "," : "", check_anomaly_name(anomaly->kind), anomaly->count,
                     anomaly->is_cycle ? "true" : "false", anomaly->is_allowed ? "true" : "false");
        print_field("message", anomaly->message);
        (void)printf(",\"transactions\":[");
        for (uint32_t k = 0; k < anomaly->party_count; k++) {
            (void)fputs(k > 0 ? "," : "", stdout);
            print_party(show, &anomaly->parties[k]);
        }
        (void)printf("]}");
    }
    (void)puts("]}");
}

static void put_anomaly(const struct check_txn_show *show, const struct check_anomaly *anomaly, FILE *file)
{
    (void)fprintf(file, "<h2>%s: %s%s</h2>\n<p>", check_anomaly_name(anomaly->kind),
                  check_anomaly_meaning(anomaly->kind), remark_of(anomaly));
    check_put_html(file, anomaly->message + strlen(check_anomaly_name(anomaly->kind)) + strlen(": "));
    (void)fputs("</p>\n<div class=\"scroll\">", file);
    check_anomaly_write_svg(anomaly, file);
    (void)fputs("</div>\n<table><tr><th>transaction<th>outcome<th>lines\n", file);
    for (uint32_t i = 0; i < anomaly->party_count; i++) {
        const struct check_party *party = &anomaly->parties[i];
        char text[TEXT_SIZE];
        write_lines(show, party, text);
        (void)fprintf(file, "<tr><td>T%" PRIu64 "<td>%s<td>", party->id, outcomes[party->outcome]);
        check_put_html(file, text);
        (void)fputc('\n', file);
    }
    (void)fputs("</table>\n", file);
}

bool check_txn_show_page(const struct check_txn_show *show)
{
    char heading[TEXT_SIZE];
    write_heading(show, heading);
    FILE *file = check_page_open(show->request->page, heading);
    if (!file) {
        return false;
    }
    for (uint32_t i = 0; i < show->result->count; i++) {
        put_anomaly(show, &show->result->all[i], file);
    }
    if (show->result->is_exhausted && show->result->verdict == CHECK_TXN_VIOLATED) {
        (void)fprintf(file, "<p>Note: %s.</p>\n", exhausted);
    }
    return check_page_close(file);
}
