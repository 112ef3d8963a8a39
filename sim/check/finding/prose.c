/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/check/finding/prose.h"

#include "sim/base/affixes.h"
#include "sim/base/utf8.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Ends the text at the mark, and returns what followed the mark; NULL if there is none. */
static char *cut_at(char *text, const char *mark)
{
    char *at = strstr(text, mark);
    if (!at) {
        return NULL;
    }
    *at = '\0';
    return at + strlen(mark);
}

/* --- signatures --- */

/* Keeps the file's name and the line: two `expect(ok)` differ in nothing else. */
static const char *expectation(char *text)
{
    char *rest = strstr(text, ": ");
    const char *name = text;
    rest = rest ? rest : text;
    for (const char *at = text; at < rest; at++) {
        name = *at == '/' ? at + 1 : name;
    }
    cut_at(rest, " (found ");
    cut_at(rest, "; ");
    cut_at(rest + (*rest != '\0'), ": found ");
    check_generalize(rest, false);
    return name;
}

static const char *symptom(enum check_judge checker, char *text)
{
    cut_at(text, "; note: ");
    if (checker == CHECK_EXPECT) {
        return expectation(text);
    }
    if (checker == CHECK_ISOLATION || checker == CHECK_LOG) {
        cut_at(text, ": "); /* The anomaly class keeps its digits. */
        return text;
    }
    /* The system's own message tells crashes apart. Other checkers start with a label. */
    bool is_crash = checker == CHECK_ASSERTION || checker == CHECK_SURVIVAL || checker == CHECK_ADAPTER;
    char *excuse = checker == CHECK_SURVIVAL ? strstr(text, ", although ") : NULL;
    char *reason = excuse ? strstr(excuse, ": ") : NULL;
    text = reason ? reason + 2 : text;
    check_generalize(text, !is_crash);
    if (!is_crash) {
        cut_at(text, ": ");
    }
    return text;
}

static size_t append(char out[CHECK_SIGNATURE_MAX], size_t size, size_t room, const char *text)
{
    size += check_utf8_print(out + size, room - size, (const unsigned char *)text, strlen(text));
    while (out[size - 1] == ' ') {
        out[--size] = '\0';
    }
    return size;
}

void check_signature(enum check_judge checker, const char *sentence, char out[CHECK_SIGNATURE_MAX])
{
    char text[512];
    char frame[CHECK_SIGNATURE_MAX / 2] = "";
    (void)snprintf(text, sizeof text, "%s", sentence);
    cut_at(text, "; note: ");
    /* A frame keeps its numbers, because a line may be all that tells two crashes apart. */
    char *at = checker == CHECK_ASSERTION ? strstr(text, CHECK_CRASH_FRAME) : NULL;
    if (at) {
        (void)snprintf(frame, sizeof frame, "%.*s", (int)sizeof frame - 1, at);
        *at = '\0';
    }
    size_t size = (size_t)snprintf(out, CHECK_SIGNATURE_MAX, "%s: ", check_info(checker)->name);
    size = append(out, size, CHECK_SIGNATURE_MAX - strlen(frame), symptom(checker, text));
    (void)append(out, size, CHECK_SIGNATURE_MAX, frame);
}

/* --- stored violations --- */

/* "ID: TITLE (FIX)", or only the id if the sentence had no room for more. */
static void read_bug(struct check_finding *finding, char *text)
{
    const char *title = cut_at(text, ": ");
    const char *fix = title ? strrchr(title, '(') : NULL;
    finding->bug.id = check_finding_text(finding, "%s", text);
    if (fix && fix > title) {
        finding->bug.title = check_finding_text(finding, "%.*s", (int)(fix - title) - 1, title);
        finding->bug.fix = check_finding_text(finding, "%.*s", (int)strcspn(fix + 1, ")"), fix + 1);
    }
}

struct check_finding *check_prose_finding(const struct check_violation *violation)
{
    struct check_finding *finding =
        check_finding_new(violation->judge, violation->time_ns, violation->machine, NULL);
    char text[sizeof violation->sentence];
    memcpy(text, violation->sentence, sizeof text);
    char *bug = cut_at(text, "; note: known bug ");
    const char *resembles = cut_at(text, "; note: resembles ");
    if (bug) {
        read_bug(finding, bug);
    } else if (resembles) {
        finding->bug.resembles = check_finding_text(finding, "%s", resembles);
    }
    finding->detail = check_finding_text(finding, "%s", text);
    finding->is_hang = violation->judge == CHECK_EXPECT && (strstr(text, " exceeded the time limit of ") ||
                                                            strstr(text, "deadlock: no events are pending"));
    return finding;
}

struct check_finding *check_prose_unconfirmed(const char *error, uint64_t time_ns, uint32_t machine)
{
    const char *mark = strstr(error, "; " CHECK_UNCONFIRMED);
    for (enum check_judge checker = 0; mark && checker < CHECK_COUNT; checker++) {
        const char *rest = sim_after_prefix(mark + strlen("; " CHECK_UNCONFIRMED), check_info(checker)->name);
        if (rest && sim_after_prefix(rest, ": ")) {
            struct check_violation violation = {.judge = checker, .time_ns = time_ns, .machine = machine};
            (void)snprintf(violation.sentence, sizeof violation.sentence, "%s", rest + strlen(": "));
            return check_prose_finding(&violation);
        }
    }
    return NULL;
}

bool check_prose_is_spin(const char *text)
{
    return strstr(text, "spins or computes without a system call") != NULL;
}

/* --- mentions --- */

static bool is_word_byte(char byte)
{
    return (byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') || (byte >= '0' && byte <= '9') ||
           byte == '_';
}

/* Reads "m1", "lease 8b7e" or "entry 12" at the start of a word. */
static bool read_mention(const char *word, struct check_mention *out)
{
    static const struct {
        const char *prefix;
        enum check_operand_kind kind;
        bool may_be_time; /* "a change at 15" names an entry, but "at 15.2 s" does not. */
    } forms[] = {{"m", CHECK_OPERAND_MACHINE, false},          {"c", CHECK_OPERAND_MACHINE, false},
                 {"a", CHECK_OPERAND_MACHINE, false},          {"member ", CHECK_OPERAND_MACHINE, false},
                 {"client ", CHECK_OPERAND_MACHINE, false},    {"lease ", CHECK_OPERAND_LEASE, false},
                 {"entry ", CHECK_OPERAND_INDEX, false},       {"index ", CHECK_OPERAND_INDEX, false},
                 {"at ", CHECK_OPERAND_INDEX, true},           {"to ", CHECK_OPERAND_INDEX, true},
                 {"revision ", CHECK_OPERAND_REVISION, false}, {"term ", CHECK_OPERAND_TERM, false}};
    for (size_t slot = 0; slot < sizeof forms / sizeof forms[0]; slot++) {
        const char *digits = sim_after_prefix(word, forms[slot].prefix);
        if (!digits || !is_word_byte(*digits)) {
            continue;
        }
        char *end = NULL;
        uint64_t number = strtoull(digits, &end, forms[slot].kind == CHECK_OPERAND_LEASE ? 16 : 10);
        bool is_time = forms[slot].may_be_time && (*end == '.' || sim_after_prefix(end, " s"));
        if (!is_word_byte(*end) && !is_time) {
            *out = (struct check_mention){.kind = forms[slot].kind, .letter = word[0], .number = number};
            return true;
        }
    }
    return false;
}

void check_prose_mentions(const char *text, void (*take)(void *context, struct check_mention mention),
                          void *context)
{
    for (const char *at = text; *at != '\0'; at++) {
        const char *quote = *at == '"' ? strchr(at + 1, '"') : NULL;
        struct check_mention mention = {.kind = CHECK_OPERAND_KEY};
        if (quote) {
            mention.key =
                (struct base_bytes){.data = (const uint8_t *)at + 1, .size = (size_t)(quote - at) - 1};
            take(context, mention);
            at = quote;
        } else if ((at == text || !is_word_byte(at[-1])) && read_mention(at, &mention)) {
            take(context, mention);
        }
    }
}

/* --- anomalies --- */

/* "T1 → T3 (LABEL): REASON". Edges come in the order of the cycle, so each moves its transaction to the end. */
static void read_edge(struct check_finding *finding, uint64_t id, char *text)
{
    const char *reason = cut_at(text, "): ");
    const char *label = cut_at(text, " (");
    uint32_t slot = 0;
    while (slot < finding->witness_count && finding->witness[slot].id != id) {
        slot++;
    }
    if (!reason || !label || slot == finding->witness_count) {
        return;
    }
    struct check_witness operation = finding->witness[slot];
    operation.label = label;
    operation.reason = reason;
    operation.edge = 0;
    while (operation.edge < CHECK_EDGE_NONE && !sim_after_prefix(label, check_edge_name(operation.edge))) {
        operation.edge++;
    }
    finding->witness_count--;
    memmove(&finding->witness[slot], &finding->witness[slot + 1],
            (finding->witness_count - slot) * sizeof operation);
    check_finding_witness(finding, operation);
}

/* "T1 on m2: STEPS, took 3 ms" */
static void read_transaction(struct check_finding *finding, uint64_t id, uint32_t client, char *text)
{
    char *steps = cut_at(text, ": ");
    const char *member = sim_after_prefix(text, " on m");
    if (steps) {
        cut_at(steps, ", took ");
        check_finding_witness(finding,
                              (struct check_witness){.client = client,
                                                     .member =
                                                         member ? (uint32_t)strtoul(member, NULL, 10) : 0,
                                                     .outcome = CHECK_TXN_OK,
                                                     .text = steps,
                                                     .id = id});
    }
}

void check_prose_anomaly_row(struct check_finding *finding, uint32_t machine, const char *row)
{
    char text[1024];
    char *rest = NULL;
    if (!finding->rule) {
        size_t size = strcspn(finding->detail, ":");
        finding->rule = check_finding_text(finding, "%.*s", (int)size, finding->detail);
        finding->detail += size;
    }
    if (row[0] != 'T') {
        return;
    }
    (void)snprintf(text, sizeof text, "%s", row + 1);
    uint64_t id = strtoull(text, &rest, 10);
    if (sim_after_prefix(rest, " → T")) {
        read_edge(finding, id, rest);
    } else {
        read_transaction(finding, id, machine, rest);
    }
}
