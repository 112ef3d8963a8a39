/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/log_line.h"

#include "core/raft/id_set.h"
#include "sim/base/affixes.h"

#include <stdio.h>
#include <stdlib.h>

/* The text after the first occurrence of `marker`, or NULL. */
static const char *after(const char *text, const char *marker)
{
    const char *at = text ? strstr(text, marker) : NULL;
    return at ? at + strlen(marker) : NULL;
}

static uint64_t number(const char *text, const char *marker, int base)
{
    const char *at = after(text, marker);
    return at ? strtoull(at, NULL, base) : 0;
}

/* The length of a JSON string's content. */
static int string_length(const char *text)
{
    int length = 0;
    while (text[length] != '\0' && text[length] != '"') {
        length += text[length] == '\\' && text[length + 1] != '\0' ? 2 : 1;
    }
    return length;
}

/* The message without time, level and logger. Warnings quote users' keys, so everything else is
 * matched at the start of the message. */
static const char *message_of(const char *line)
{
    const char *message = line[0] == '{'                  ? after(line, "\"msg\":\"")
                          : sim_starts_with(line, "raft") ? after(line, ": ")
                                                          : after(after(line, " | "), ": ");
    return message ? message : line;
}

/* etcd exits after these, but logs them as mere errors (3.4) or warnings. */
static bool is_discovery_error(const char *message)
{
    return sim_starts_with(message, "failed to join discovery cluster") ||
           sim_starts_with(message, "failed to bootstrap; discovery token") ||
           sim_starts_with(message, "member has been registered with discovery service") ||
           sim_starts_with(message, "member with duplicated name has ") ||
           (sim_starts_with(message, "member \"") &&
            strstr(message, " has previously registered with discovery service"));
}

static bool is_fatal(const char *line, const char *message)
{
    static const char *const line_starts[] = {"panic: ",
                                              "fatal error: ",
                                              "unexpected fault address",
                                              "{\"level\":\"fatal\"",
                                              "{\"level\":\"panic\"",
                                              "flag provided but not defined",
                                              "flag needs an argument",
                                              "bad flag syntax",
                                              "invalid value ",
                                              "invalid boolean "};
    const char *bar = strchr(line, '|');
    for (size_t i = 0; i < sizeof line_starts / sizeof line_starts[0]; i++) {
        if (sim_starts_with(line, line_starts[i])) {
            return true;
        }
    }
    return (line[0] != '{' && bar && bar - line >= 3 && sim_starts_with(bar - 3, " C |")) ||
           is_discovery_error(message) || sim_starts_with(message, "failed to verify flags") ||
           sim_starts_with(message, "error verifying flags") ||
           sim_starts_with(message, "failed to start\"") ||
           sim_starts_with(message, "couldn't find local name") ||
           sim_starts_with(message, "--initial-cluster ") ||
           sim_starts_with(message, "--initial-advertise-peer-urls ");
}

static void take_fatal(const char *line, const char *message, struct etcd_line *out)
{
    const char *error = after(line, "\"error\":\"");
    out->kind = ETCD_LINE_FATAL;
    if (line[0] != '{') {
        (void)snprintf(out->text, sizeof out->text, "%s", message);
    } else if (error && (sim_starts_with(message, "discovery failed") ||
                         sim_starts_with(message, "failed to bootstrap; "))) {
        /* These headings blame the discovery or its token for any error. */
        (void)snprintf(out->text, sizeof out->text, "%.*s", string_length(error), error);
    } else {
        (void)snprintf(out->text, sizeof out->text, "%.*s%s%.*s", string_length(message), message,
                       error ? ": " : "", error ? string_length(error) : 0, error ? error : "");
    }
}

/* They are decimal before etcd 3.7, and hexadecimal since. */
static int base_of_ids(const char *text)
{
    bool is_in_list = false;
    for (; *text != '\0'; text++) {
        is_in_list = *text == '(' || (is_in_list && *text != ')');
        if (is_in_list && *text >= 'a' && *text <= 'f') {
            return 16;
        }
    }
    return 10;
}

static void read_ids(const char *text, int base, struct raft_id_set *out)
{
    while (text && out->count < RAFT_MEMBERS_MAX) {
        char *end = NULL;
        raft_id id = strtoull(text, &end, base);
        if (id == RAFT_NONE) {
            return;
        }
        (void)raft_id_set_add(out, id);
        text = end;
    }
}

/* The Raft library's own lines: a member id, then `rest`. */
static void take_raft(const char *rest, struct etcd_line *out)
{
    static const char *const roles[] = {[RAFT_FOLLOWER] = " became follower",
                                        [RAFT_CANDIDATE] = " became candidate",
                                        [RAFT_LEADER] = " became leader",
                                        [RAFT_PRE_CANDIDATE] = " became pre-candidate"};
    for (size_t role = 0; role < sizeof roles / sizeof roles[0]; role++) {
        if (sim_starts_with(rest, roles[role])) {
            out->kind = ETCD_LINE_ROLE;
            out->role = (enum raft_role)role;
            out->term = number(rest, " at term ", 10);
        }
    }
    if (sim_starts_with(rest, " switched to configuration ")) {
        out->kind = ETCD_LINE_CONFIGURATION;
        read_ids(after(rest, "voters=("), base_of_ids(rest), &out->configuration.voters);
        read_ids(after(rest, "learners=("), base_of_ids(rest), &out->configuration.learners);
    }
}

/* Returns false unless the message reports a compaction or an alarm. */
static bool take_maintenance(const char *message, struct etcd_line *out)
{
    bool is_raised = sim_starts_with(message, "alarm raised\"") ||
                     (sim_starts_with(message, "alarm ") && strstr(message, " raised by peer "));
    if (sim_starts_with(message, "compact tree index\"") ||
        sim_starts_with(message, "store.index: compact ")) {
        out->kind = ETCD_LINE_COMPACTION;
        out->revision = number(message, "\"revision\":", 10) + number(message, "store.index: compact ", 10);
    } else if (is_raised) {
        out->kind = ETCD_LINE_ALARM;
        out->id = number(message, "\"from\":\"", 16) + number(message, " raised by peer ", 16);
        out->alarm = WIRE_ALARM_NO_SPACE;
        if (strstr(message, "CORRUPT")) {
            out->alarm = WIRE_ALARM_CORRUPT;
        }
    } else if (sim_starts_with(message, "alarm disarmed")) {
        out->kind = ETCD_LINE_ALARM;
        out->alarm = WIRE_ALARM_CLEAR;
    }
    return out->kind != ETCD_LINE_OTHER;
}

void etcd_line_parse(const char *line, struct etcd_line *out)
{
    const char *message = message_of(line);
    *out = (struct etcd_line){.kind = ETCD_LINE_OTHER};
    if (is_fatal(line, message)) {
        take_fatal(line, message, out);
    } else if (sim_starts_with(message, "applied snapshot\"")) {
        out->kind = ETCD_LINE_SNAPSHOT;
        out->last_index = number(message, "\"current-applied-index\":", 10);
    } else if (sim_starts_with(message, "finished applying incoming snapshot ")) {
        out->kind = ETCD_LINE_SNAPSHOT;
        out->last_index = number(message, " at index ", 10);
    } else if (sim_starts_with(message, "starting member ") ||
               sim_starts_with(message, "restarting member ") ||
               sim_starts_with(message, "forcing restart of member ")) {
        out->kind = ETCD_LINE_IDENTITY;
        out->is_forced = sim_starts_with(message, "forcing ");
        out->id = number(message, "member ", 16);
        out->cluster_id = number(message, " in cluster ", 16);
    } else if (sim_starts_with(message, "starting local member") ||
               sim_starts_with(message, "restarting local member") ||
               sim_starts_with(message, "forcing restart member")) {
        out->kind = ETCD_LINE_IDENTITY;
        out->is_forced = sim_starts_with(message, "forcing ");
        out->id = number(message, "\"local-member-id\":\"", 16);
        out->cluster_id = number(message, "\"cluster-id\":\"", 16);
    } else if (sim_starts_with(message, "raft.node: ")) {
        out->kind = ETCD_LINE_LEADER;
        out->id = number(message, strstr(message, " changed leader ") ? " to " : " elected leader ", 16);
        out->term = number(message, " at term ", 10);
    } else if (sim_starts_with(message, "newRaft ")) {
        out->kind = ETCD_LINE_RECOVERED;
        out->commit = number(message, "commit: ", 10);
        out->last_index = number(message, "lastindex: ", 10);
        out->term = number(message, "lastterm: ", 10);
    } else if (strstr(message, "has been permanently removed from the cluster")) {
        out->kind = ETCD_LINE_REMOVED;
    } else if (!take_maintenance(message, out)) {
        take_raft(message + strspn(message, "0123456789abcdef"), out);
    }
}

void etcd_line_fields(const char *line, const struct sim_log_fields *fields)
{
    void *context = fields->context;
    struct etcd_line seen;
    etcd_line_parse(line, &seen);

    switch (seen.kind) {
    case ETCD_LINE_IDENTITY:
        if (seen.is_forced) {
            fields->text(context, "reports", "forced restart");
        }
        break;
    case ETCD_LINE_RECOVERED:
        fields->text(context, "reports", "recovery");
        fields->number(context, "commit", seen.commit);
        fields->number(context, "last_index", seen.last_index);
        fields->number(context, "last_term", seen.term);
        break;
    case ETCD_LINE_CONFIGURATION:
        fields->text(context, "reports", "configuration");
        fields->ids(context, "voters", &seen.configuration.voters);
        fields->ids(context, "learners", &seen.configuration.learners);
        break;
    case ETCD_LINE_SNAPSHOT:
        fields->text(context, "reports", "installed snapshot");
        fields->number(context, "last_index", seen.last_index);
        break;
    case ETCD_LINE_ROLE: /* Roles and exits have events of their own. */
    case ETCD_LINE_LEADER:
    case ETCD_LINE_COMPACTION:
    case ETCD_LINE_ALARM:
    case ETCD_LINE_REMOVED:
    case ETCD_LINE_FATAL:
    case ETCD_LINE_OTHER:
        break;
    }
}

/* Fatal errors with a known cause, by a part of their text. */
static const struct {
    const char *text;
    enum member_end class;
} causes[] = {
    {"flag provided but not defined", MEMBER_END_OPTIONS},
    {"flag needs an argument", MEMBER_END_OPTIONS},
    {"bad flag syntax", MEMBER_END_OPTIONS},
    {"for flag -", MEMBER_END_OPTIONS},
    {"invalid boolean ", MEMBER_END_OPTIONS},
    {"verify flags", MEMBER_END_OPTIONS},
    {"verifying flags", MEMBER_END_OPTIONS},
    {"error parsing CompactionRetention", MEMBER_END_OPTIONS},
    {"unsupported compaction mode", MEMBER_END_OPTIONS},
    {"has already been bootstrapped", MEMBER_END_BOOTSTRAP},
    {"failed to join discovery cluster", MEMBER_END_BOOTSTRAP},
    {"registered with discovery service", MEMBER_END_BOOTSTRAP},
    {"member with duplicated name has ", MEMBER_END_BOOTSTRAP},
    {" has duplicate url", MEMBER_END_BOOTSTRAP},
    {"couldn't find local name", MEMBER_END_BOOTSTRAP},
    {"--initial-", MEMBER_END_BOOTSTRAP},
    {"initial cluster", MEMBER_END_BOOTSTRAP},
    {"member exists with identical ID", MEMBER_END_BOOTSTRAP},
    {"cannot fetch cluster info", MEMBER_END_BOOTSTRAP},
    {"error validating peerURLs", MEMBER_END_BOOTSTRAP},
    {"incompatible with current running cluster", MEMBER_END_BOOTSTRAP},
    {"invalid downgrade; server version is ", MEMBER_END_BOOTSTRAP},
    {"cluster cannot be downgraded (current version: ", MEMBER_END_BOOTSTRAP},
    {".0\\\" is not supported", MEMBER_END_BOOTSTRAP}, /* The version of its data is newer. */
    {"no space left on device", MEMBER_END_DISK},
    {"input/output error", MEMBER_END_DISK},
};

enum member_end etcd_fatal_class(const char *text)
{
    for (size_t i = 0; i < sizeof causes / sizeof causes[0]; i++) {
        if (strstr(text, causes[i].text)) {
            return causes[i].class;
        }
    }
    return MEMBER_END_OTHER;
}
