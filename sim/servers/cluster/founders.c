/* The rules are those of VerifyBootstrap in etcd's server/config/config.go, and of its cluster id, which is a hash of the
 * token and the peer URLs. A member stores these *initial* settings at its first start, and ignores them from then on. So
 * a mistake in them is only a note if the logs show that the cluster has formed, and correcting one is no remedy.
 *
 * A file does not show DNS or forwarded ports. A name therefore counts as equal to any address, and a listener on another
 * address or port is no mistake, unless that address is loopback or another member's. */
/* SPDX-License-Identifier: Apache-2.0 */
#define _GNU_SOURCE
#include "sim/servers/cluster/founders.h"

#include "sim/base/memory.h"
#include "sim/base/nearest.h"
#include "sim/base/text.h"
#include "sim/servers/etcd/config/config.h"
#include "sim/servers/etcd/config/settings.h"
#include "sim/servers/server/host/binaries.h"

#include <arpa/inet.h>
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DEFAULT_URL "http://localhost:2380"
#define DEFAULT_CLIENT_URL "http://localhost:2379"
#define SPACES " \t\n"

enum { TEXT_MAX = 1500 };

/* --- URLs --- */

bool cluster_host_is_loopback(const char *host)
{
    return strncmp(host, "127.", strlen("127.")) == 0 || strcmp(host, "localhost") == 0 ||
           strcmp(host, "[::1]") == 0;
}

bool cluster_host_is_wildcard(const char *host)
{
    return strcmp(host, "0.0.0.0") == 0 || strcmp(host, "[::]") == 0 || host[0] == '\0';
}

bool cluster_host_is_address(const char *host)
{
    struct in_addr address;
    return host[0] == '[' || inet_pton(AF_INET, host, &address) == 1;
}

/* Reads "[NAME=]http[s]://HOST:PORT", which has `size` bytes. etcd trims the URL, but not the name. */
static bool read_url(const char *text, size_t size, struct cluster_url *out)
{
    const char *equals = memchr(text, '=', size);
    const char *at = equals ? equals + 1 : text;
    (void)snprintf(out->member, sizeof out->member, "%.*s", (int)(equals ? equals - text : 0), text);
    at += strspn(at, SPACES);
    while (text + size > at && strchr(SPACES, text[size - 1])) {
        size--;
    }

    out->has_tls = strncmp(at, "https://", strlen("https://")) == 0;
    if (!out->has_tls && strncmp(at, "http://", strlen("http://")) != 0) {
        return false;
    }

    at = strchr(at, '/') + 2;
    const char *colon = memrchr(at, ':', (size_t)(text + size - at));
    char *end = NULL;
    unsigned long port = colon ? strtoul(colon + 1, &end, 10) : 0;
    (void)snprintf(out->host, sizeof out->host, "%.*s", (int)(colon ? colon - at : 0), at);
    out->port = (uint32_t)port;
    return port <= UINT16_MAX && end == text + size && !strpbrk(out->host, SPACES "/");
}

/* A template, a Unix socket or a shell's comment is unusual: etcd may never see that text, or accept it. */
enum form { PLAIN, UNUSUAL, MALFORMED };

static enum form read_urls(const struct etcd_setting *setting, const char *usual, struct cluster_urls *out)
{
    const char *text = setting->value[0] != '\0' ? setting->value : usual;
    out->line = setting->value[0] != '\0' ? setting->line : 0;
    out->count = 0;
    if (strpbrk(text, "$%{<#`") || strstr(text, "unix") || setting->is_list) {
        return UNUSUAL;
    }

    for (size_t size = 0; *text != '\0'; text += size + (text[size] == ',')) {
        size = strcspn(text, ",");
        if (strspn(text, SPACES) >= size) {
            continue;
        }
        if (out->count == CLUSTER_URLS_MAX) {
            return UNUSUAL;
        }
        if (!read_url(text, size, &out->items[out->count++])) {
            return MALFORMED;
        }
    }
    return out->count > 0 ? PLAIN : UNUSUAL;
}

static bool is_same_url(const struct cluster_url *a, const struct cluster_url *b)
{
    return strcmp(a->host, b->host) == 0 && a->port == b->port && a->has_tls == b->has_tls;
}

static bool may_be_same_url(const struct cluster_url *a, const struct cluster_url *b)
{
    bool is_a_known = cluster_host_is_address(a->host) || cluster_host_is_loopback(a->host);
    bool is_b_known = cluster_host_is_address(b->host) || cluster_host_is_loopback(b->host);
    bool are_loopback = cluster_host_is_loopback(a->host) && cluster_host_is_loopback(b->host);
    return a->port == b->port && a->has_tls == b->has_tls &&
           (!is_a_known || !is_b_known || are_loopback || strcmp(a->host, b->host) == 0);
}

/* The first of `a` that `b` lacks, or NULL. */
static const struct cluster_url *find_extra(const struct cluster_urls *a, const struct cluster_urls *b)
{
    for (const struct cluster_url *url = a->items; url < a->items + a->count; url++) {
        bool is_shared = false;
        for (uint32_t i = 0; i < b->count; i++) {
            is_shared |= is_same_url(url, &b->items[i]);
        }
        if (!is_shared) {
            return url;
        }
    }
    return NULL;
}

bool cluster_urls_agree(const struct cluster_urls *a, const struct cluster_urls *b)
{
    return !find_extra(a, b) && !find_extra(b, a);
}

const struct cluster_url *cluster_listed_url(const struct cluster_urls *list, const char *member)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (strcmp(list->items[i].member, member) == 0) {
            return &list->items[i];
        }
    }
    return NULL;
}

struct url_text {
    char text[CLUSTER_HOST_MAX + 24];
};

static struct url_text text_of(const struct cluster_url *url)
{
    struct url_text out;
    (void)snprintf(out.text, sizeof out.text, "http%s://%s:%u", url->has_tls ? "s" : "", url->host,
                   url->port);
    return out;
}

/* --- reading a file --- */

static bool has_value(const struct etcd_file *file, const char *name)
{
    const char *value = etcd_file_find(file, name)->value;
    return value[0] != '\0' && strcmp(value, "false") != 0;
}

bool cluster_uses_discovery(const struct etcd_file *file)
{
    return has_value(file, "discovery") || has_value(file, "discovery-srv") ||
           has_value(file, "discovery-token");
}

static bool has_remote_member(const struct cluster_urls *list)
{
    bool is_found = false;
    for (uint32_t i = 0; i < list->count; i++) {
        is_found |= !cluster_host_is_loopback(list->items[i].host);
    }
    return is_found;
}

/* Members on one host can reach each other at a wildcard address too. */
static bool has_other_host(const struct cluster_urls *list)
{
    bool is_found = false;
    for (uint32_t i = 0; i < list->count; i++) {
        is_found |=
            !cluster_host_is_loopback(list->items[i].host) && !cluster_host_is_wildcard(list->items[i].host);
    }
    return is_found;
}

static void find_misspelt_list(const struct etcd_file *file, struct etcd_founder *out)
{
    static const char *const names[] = {"initial-cluster", "initial-cluster-state", "initial-cluster-token"};
    for (const struct etcd_setting *setting = file->settings; setting < file->settings + file->count;
         setting++) {
        if (setting->value[0] != '\0' &&
            sim_nearest(setting->name, names, sizeof names / sizeof names[0]) == names[0]) {
            (void)snprintf(out->misspelt_list, sizeof out->misspelt_list, "%.95s (line %u)", setting->name,
                           setting->line);
        }
    }
}

/* Returns NULL, or why the file cannot be checked. Without a list, etcd lists only the member itself. */
static const char *read_founder(const struct etcd_file *file, struct etcd_founder *out)
{
    if (cluster_uses_discovery(file)) {
        return "uses discovery";
    }
    out->name = *etcd_file_find(file, "name");
    out->token = *etcd_file_find(file, "initial-cluster-token");
    if (out->name.value[0] == '\0' || strpbrk(out->name.value, "$%{<")) {
        return "does not spell out its member's name";
    }
    if (out->token.value[0] == '\0') {
        out->token = (struct etcd_setting){.value = "etcd-cluster"};
    }
    out->is_joining = strcmp(etcd_file_find(file, "initial-cluster-state")->value, "existing") == 0;
    out->is_stacked = file->kubernetes.is_stacked;
    out->has_certificate = has_value(file, "peer-cert-file") || has_value(file, "peer-auto-tls");
    out->has_client_certificate = has_value(file, "cert-file") || has_value(file, "auto-tls");
    if (read_urls(etcd_file_find(file, "listen-client-urls"), DEFAULT_CLIENT_URL, &out->client_listeners) !=
        PLAIN) {
        out->client_listeners.count = 0;
    }

    bool has_list = has_value(file, "initial-cluster");
    if (read_urls(etcd_file_find(file, "listen-peer-urls"), DEFAULT_URL, &out->listeners) != PLAIN ||
        read_urls(etcd_file_find(file, "initial-advertise-peer-urls"), DEFAULT_URL, &out->advertised) !=
            PLAIN ||
        (has_list && read_urls(etcd_file_find(file, "initial-cluster"), DEFAULT_URL, &out->list) != PLAIN)) {
        return "has a template or an unusual URL";
    }
    if (out->advertised.line == 0 && cluster_host_is_wildcard(out->listeners.items[0].host)) {
        return "advertises its machine's default address";
    }
    if (out->advertised.line == 0 && out->listeners.line == 0) {
        return "has no peer URL of its own";
    }

    for (uint32_t i = 0; !has_list && i < out->advertised.count; i++) {
        struct cluster_url *own = &out->list.items[out->list.count++];
        *own = out->advertised.items[i];
        char name[ETCD_NAME_MAX]; /* gcc cannot see that the two fields do not overlap. */
        (void)snprintf(name, sizeof name, "%.*s", ETCD_NAME_MAX - 1, out->name.value);
        (void)snprintf(own->member, sizeof own->member, "%s", name);
    }
    if (!has_list) {
        find_misspelt_list(file, out);
    }
    return NULL;
}

/* --- mistakes within one file --- */

/* These return false with the file's error set. */

static bool check_values(struct etcd_file *file, struct cluster_urls *scratch)
{
    static const char *const with_urls[] = {"listen-*-urls", "advertise-client-urls",
                                            "initial-advertise-peer-urls", "initial-cluster", NULL};
    static const char *const states[] = {"new", "existing", NULL};
    for (const struct etcd_setting *setting = file->settings; setting < file->settings + file->count;
         setting++) {
        bool is_template = strpbrk(setting->value, "$%{<#`") != NULL;
        if (setting->is_foreign || setting->is_ignored || setting->value[0] == '\0' || is_template) {
            continue;
        }

        if (etcd_name_matches(setting->name, with_urls) && read_urls(setting, "", scratch) == MALFORMED) {
            return etcd_file_fail(file, setting->line,
                                  "%s: etcd takes only URLs like http://HOST:PORT, without a path, and with "
                                  "commas between them",
                                  setting->name);
        }
        if (strcmp(setting->name, "initial-cluster-state") == 0 &&
            !etcd_name_matches(setting->value, states)) {
            return etcd_file_fail(file, setting->line,
                                  "initial-cluster-state: etcd takes only new or existing");
        }
    }
    return true;
}

/* With a YAML file, or if it may become a proxy, etcd advertises localhost to clients by default. */
static bool check_advertised(struct etcd_file *file, struct cluster_urls *scratch)
{
    const struct etcd_setting *for_clients = etcd_file_find(file, "listen-client-urls");
    if (for_clients->value[0] != '\0' && !has_value(file, "advertise-client-urls") && !file->document &&
        !cluster_uses_discovery(file)) {
        return etcd_file_fail(file, for_clients->line,
                              "etcd exits if it has listen-client-urls, but no advertise-client-urls");
    }

    const struct etcd_setting *for_peers = etcd_file_find(file, "listen-peer-urls");
    bool has_own_address = read_urls(for_peers, DEFAULT_URL, scratch) == PLAIN &&
                           has_remote_member(scratch) && !cluster_host_is_wildcard(scratch->items[0].host);
    if (cluster_uses_discovery(file) && has_own_address && !has_value(file, "initial-advertise-peer-urls")) {
        return etcd_file_fail(file, for_peers->line,
                              "the member listens on %s, but without initial-advertise-peer-urls, it tells "
                              "its peers to use " DEFAULT_URL,
                              text_of(&scratch->items[0]).text);
    }
    return true;
}

static void warn_about_clients(const struct etcd_file *file, const struct etcd_founder *founder,
                               struct cluster_urls *scratch, json_t *evidence)
{
    const struct etcd_setting *advertised = etcd_file_find(file, "advertise-client-urls");
    if (read_urls(advertised, "", scratch) == PLAIN && !has_remote_member(scratch) &&
        has_remote_member(&founder->client_listeners)) {
        cluster_evidence_add_line(evidence, "notes",
                                  "warning: %s:%u advertises only loopback to clients, which misleads those "
                                  "that use the member list",
                                  founder->file, advertised->line);
    }
}

/* Whether the logs show that the members of these files have formed their cluster. */
static bool has_formed(const struct etcd_founders *founders)
{
    return founders->founding == CLUSTER_FOUNDED_TOGETHER ||
           (founders->founding == CLUSTER_FOUNDED_ALONE && founders->count <= 1);
}

/* The host's environment may set a variable that a script does not, so that is no mistake. It may be a typo, however, so
 * the note names it. */
static void describe_obstacle(struct etcd_founders *founders, const struct etcd_file *file, const char *name,
                              const char *obstacle)
{
    static const char *const for_bootstrap[] = {"name", "initial-cluster", "*-peer-urls", NULL};
    for (uint32_t i = 0; file->has_late_variable && i < file->count; i++) {
        const struct etcd_setting *setting = &file->settings[i];
        const char *variable = strstr(setting->value, "${");
        if (variable && etcd_name_matches(setting->name, for_bootstrap)) {
            struct sim_text text = sim_text_in(founders->unchecked, sizeof founders->unchecked);
            sim_text_add(&text, "%.200s:%u has %.*s}, which gets no value from the file itself", name,
                         setting->line, (int)strcspn(variable, "}"), variable);
            return;
        }
    }
    (void)snprintf(founders->unchecked, sizeof founders->unchecked, "%.200s %s", name, obstacle);
}

void cluster_founders_add(struct etcd_founders *founders, struct etcd_file *file, const char *name,
                          const struct server_binary *binary, json_t *evidence)
{
    assert(founders->count < CLUSTER_OPERATOR_FILES_MAX);
    struct etcd_founder *founder = &founders->items[founders->count];
    memset(founder, 0, sizeof *founder);
    founder->file = name;

    struct cluster_urls *scratch = sim_allocate(sizeof *scratch);
    const char *obstacle =
        file->distribution ? "leaves names and addresses to its distribution" : read_founder(file, founder);
    bool is_plausible =
        etcd_config_check_flags(file, founders->has_binary) &&
        (file->distribution || (check_values(file, scratch) && check_advertised(file, scratch)));
    if (!is_plausible || (binary && !etcd_config_try(binary, file))) {
        (void)snprintf(founder->refusal, sizeof founder->refusal, "%.200s:%u: %s.", name,
                       file->error_line > 0 ? file->error_line : 1, file->error);
        founders->refused_count++;
    }

    /* The rules below may say more precisely why etcd has exited. */
    if (is_plausible && !obstacle) {
        warn_about_clients(file, founder, scratch, evidence);
        founders->count++;
    } else if (founder->refusal[0] != '\0') {
        cluster_evidence_add_problem(evidence, !has_formed(founders), founder->refusal,
                                     CLUSTER_TOPIC_SETTING);
    } else {
        describe_obstacle(founders, file, name, obstacle);
    }
    free(scratch);
}

/* --- mistakes in the members' names and addresses --- */

/* What is wrong: a setting that etcd reads at each start, or only at its first. */
enum subject { LISTENER, INITIAL };

struct findings {
    json_t *evidence;
    bool has_formed;
    uint32_t count;
    uint32_t ignored_count; /* Of initial settings that no longer matter. */
};

/* A default has no line, so the finding then points at the member's name. Returns true. */
__attribute__((format(printf, 5, 6))) static bool find(struct findings *findings,
                                                       const struct etcd_founder *founder, uint32_t line,
                                                       enum subject subject, const char *format, ...)
{
    char cause[TEXT_MAX / 2];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(cause, sizeof cause, format, arguments);
    va_end(arguments);

    line = line > 0 ? line : founder->name.line;
    if (subject == INITIAL && findings->has_formed) {
        cluster_evidence_add_line(
            findings->evidence, "notes",
            "note: the logs show a cluster that has formed, and etcd ignores its initial "
            "settings once it has data. "
            "Without data: %s:%u: %s",
            founder->file, line, cause);
        findings->ignored_count++;
        return true;
    }

    char text[TEXT_MAX];
    (void)snprintf(text, sizeof text, "%.200s:%u: %s.", founder->file, line, cause);
    cluster_evidence_add_problem(findings->evidence, !findings->has_formed, text,
                                 subject == LISTENER ? CLUSTER_TOPIC_SETTING : CLUSTER_TOPIC_MEMBER);
    findings->count++;
    return true;
}

static bool has_peers(const struct etcd_founder *founder)
{
    return strcmp(founder->list.items[0].member, founder->list.items[founder->list.count - 1].member) != 0;
}

static bool is_listed_with_spaces(const struct etcd_founder *founder)
{
    size_t size = strlen(founder->name.value);
    bool is_found = false;
    for (uint32_t i = 0; i < founder->list.count; i++) {
        const char *member = founder->list.items[i].member + strspn(founder->list.items[i].member, SPACES);
        is_found |= strcspn(member, SPACES) == size && strncmp(member, founder->name.value, size) == 0;
    }
    return is_found;
}

static bool find_in_list(struct findings *findings, const struct etcd_founder *founder)
{
    const struct cluster_urls *list = &founder->list;
    const char *name = founder->name.value;
    const struct cluster_url *own = cluster_listed_url(list, name);
    if (!own && is_listed_with_spaces(founder)) {
        return find(
            findings, founder, list->line, INITIAL,
            "initial-cluster has no member %s, since etcd takes the space beside it as part of the name",
            name);
    }
    if (!own) {
        return find(findings, founder, founder->name.line, INITIAL,
                    "initial-cluster (line %u) has no member %s", list->line, name);
    }

    for (const struct cluster_url *url = list->items; url < list->items + list->count; url++) {
        for (const struct cluster_url *other = list->items; other < url; other++) {
            if (is_same_url(url, other) && strcmp(url->member, other->member) != 0) {
                return find(findings, founder, list->line, INITIAL, "%s and %s have the same URL, %s",
                            other->member, url->member, text_of(url).text);
            }
        }
        bool is_unreachable = cluster_host_is_loopback(url->host) || cluster_host_is_wildcard(url->host);
        if (is_unreachable && has_other_host(list) && cluster_listed_url(list, url->member) == url &&
            has_peers(founder)) {
            return find(findings, founder, list->line, INITIAL,
                        "%s is listed as %s, which on each machine means that machine itself", url->member,
                        text_of(url).text);
        }
    }

    for (const struct cluster_url *url = founder->advertised.items;
         url < founder->advertised.items + founder->advertised.count; url++) {
        bool is_listed = false;
        for (uint32_t i = 0; i < list->count; i++) {
            is_listed |= strcmp(list->items[i].member, name) == 0 && may_be_same_url(url, &list->items[i]);
        }
        if (!is_listed && !founder->is_joining) {
            return find(findings, founder, founder->advertised.line, INITIAL,
                        "%s advertises %s, but initial-cluster (line %u) has %s", name, text_of(url).text,
                        list->line, text_of(own).text);
        }
    }
    return false;
}

static const struct cluster_url *other_member_at(const struct etcd_founder *founder, const char *host)
{
    const struct cluster_url *found = NULL;
    for (const struct cluster_url *url = founder->list.items; url < founder->list.items + founder->list.count;
         url++) {
        if (strcmp(url->host, host) == 0 && strcmp(url->member, founder->name.value) == 0) {
            return NULL;
        }
        found = strcmp(url->host, host) == 0 && !cluster_host_is_loopback(host) ? url : found;
    }
    return found;
}

/* etcd cannot open such a listener. `prefix` is that of the settings for its certificate. */
static bool find_unusable(struct findings *findings, const struct etcd_founder *founder,
                          const struct cluster_urls *listeners, bool has_certificate, const char *prefix)
{
    const char *name = founder->name.value;
    for (const struct cluster_url *url = listeners->items; url < listeners->items + listeners->count; url++) {
        if (!cluster_host_is_address(url->host) && !cluster_host_is_loopback(url->host) &&
            url->host[0] != '\0') {
            return find(findings, founder, listeners->line, LISTENER,
                        "%s listens on the name %s, but etcd needs an address", name, url->host);
        }
        if (url->has_tls && !has_certificate) {
            return find(findings, founder, listeners->line, LISTENER,
                        "%s listens with https, but has neither %scert-file nor %sauto-tls", name, prefix,
                        prefix);
        }
        if (other_member_at(founder, url->host)) {
            return find(findings, founder, listeners->line, LISTENER,
                        "%s listens on %s, which is the address of %s", name, url->host,
                        other_member_at(founder, url->host)->member);
        }
    }
    return false;
}

static bool do_collide(const struct cluster_url *a, const struct cluster_url *b)
{
    const char *a_host = strcmp(a->host, "localhost") == 0 ? "127.0.0.1" : a->host;
    const char *b_host = strcmp(b->host, "localhost") == 0 ? "127.0.0.1" : b->host;
    return a->port == b->port && a->port != 0 &&
           (strcmp(a_host, b_host) == 0 || cluster_host_is_wildcard(a_host) ||
            cluster_host_is_wildcard(b_host));
}

static bool find_in_client_listeners(struct findings *findings, const struct etcd_founder *founder)
{
    const struct cluster_urls *listeners = &founder->client_listeners;
    for (const struct cluster_url *url = listeners->items; url < listeners->items + listeners->count; url++) {
        for (uint32_t i = 0; i < founder->listeners.count; i++) {
            if (do_collide(url, &founder->listeners.items[i])) {
                return find(findings, founder, listeners->line, LISTENER,
                            "%s listens for both clients and peers on port %u", founder->name.value,
                            url->port);
            }
        }
    }
    return find_unusable(findings, founder, listeners, founder->has_client_certificate, "");
}

/* A port on which the member's own client listener is bound is not forwarded to its peer listener. */
static bool reaches_clients(const struct etcd_founder *founder, const struct cluster_url *url)
{
    for (uint32_t i = 0; i < founder->listeners.count; i++) {
        if (founder->listeners.items[i].port == url->port) {
            return false;
        }
    }

    const struct cluster_urls *listeners = &founder->client_listeners;
    for (const struct cluster_url *own = listeners->items; own < listeners->items + listeners->count; own++) {
        bool is_named = !cluster_host_is_address(url->host) && !cluster_host_is_loopback(own->host);
        if (do_collide(own, url) || (is_named && own->port == url->port)) {
            return true;
        }
    }
    return false;
}

static bool find_in_listeners(struct findings *findings, const struct etcd_founder *founder)
{
    const struct cluster_urls *listeners = &founder->listeners;
    const char *name = founder->name.value;
    const struct cluster_url *own = cluster_listed_url(&founder->list, name);
    if (!own || findings->has_formed) { /* The list may be out of date. */
        own = &founder->advertised.items[0];
    }
    if (find_unusable(findings, founder, listeners, founder->has_certificate, "peer-")) {
        return true;
    }

    if (has_peers(founder) && reaches_clients(founder, own)) {
        return find(findings, founder, founder->advertised.line, INITIAL,
                    "%s tells its peers to use %s, but listens for clients on that port", name,
                    text_of(own).text);
    }

    const struct cluster_url *other_scheme = NULL;
    bool has_same_scheme = false;
    for (const struct cluster_url *url = listeners->items; url < listeners->items + listeners->count; url++) {
        other_scheme = url->port == own->port && url->has_tls != own->has_tls ? url : other_scheme;
        has_same_scheme |= url->has_tls == own->has_tls;
    }

    if (has_peers(founder) && !has_remote_member(listeners) && !cluster_host_is_loopback(own->host)) {
        return find(findings, founder, listeners->line, LISTENER,
                    "%s listens for peers only on %s%s, so none can reach it at %s", name,
                    text_of(&listeners->items[0]).text, listeners->line == 0 ? " (the default)" : "",
                    text_of(own).text);
    }
    if (has_peers(founder) && other_scheme && !has_same_scheme) {
        return find(findings, founder, listeners->line, LISTENER,
                    "%s listens on %s, but its peers connect to %s", name, text_of(other_scheme).text,
                    text_of(own).text);
    }
    return false;
}

static bool found_same_cluster(const struct etcd_founder *a, const struct etcd_founder *b)
{
    return strcmp(a->token.value, b->token.value) == 0 && cluster_urls_agree(&a->list, &b->list);
}

/* The founder with which most others agree, if possible with peers; NULL if all only join. */
static const struct etcd_founder *find_reference(const struct etcd_founders *founders)
{
    const struct etcd_founder *reference = NULL;
    uint32_t most = 0;
    for (const struct etcd_founder *founder = founders->items; founder < founders->items + founders->count;
         founder++) {
        uint32_t count = 0;
        for (uint32_t i = 0; i < founders->count; i++) {
            count += !founders->items[i].is_joining && found_same_cluster(founder, &founders->items[i]);
        }
        count += has_peers(founder) ? founders->count : 0;
        if (!founder->is_joining && count > most) {
            reference = founder;
            most = count;
        }
    }
    return reference;
}

static bool find_loner(struct findings *findings, const struct etcd_founders *founders,
                       const struct etcd_founder *founder)
{
    const char *name = founder->name.value;
    bool may_be_upgraded =
        founder->is_stacked && founder->list.line > 0 && founders->founding != CLUSTER_FOUNDED_ALONE;
    if (may_be_upgraded) {
        cluster_evidence_add_line(
            findings->evidence, "notes",
            "note: %s:%u lists only %s, as after kubeadm upgrade; etcd ignores the list once it has data",
            founder->file, founder->list.line, name);
        findings->ignored_count++;
        return true;
    }

    if (founder->misspelt_list[0] != '\0') {
        return find(findings, founder, 0, INITIAL,
                    "%s has %s in place of initial-cluster, so it founds a cluster of its own", name,
                    founder->misspelt_list);
    }
    return find(findings, founder, founder->list.line, INITIAL, "%s %s, so it founds a cluster of its own",
                name, founder->list.line == 0 ? "has no initial-cluster" : "lists only itself");
}

/* A token can be a secret, so it is not quoted. */
static bool find_between(struct findings *findings, const struct etcd_founders *founders,
                         const struct etcd_founder *founder)
{
    const char *name = founder->name.value;
    for (const struct etcd_founder *other = founders->items; other < founder; other++) {
        if (strcmp(other->name.value, name) == 0) {
            return find(findings, founder, founder->name.line, INITIAL, "%s:%u has the name %s too",
                        other->file, other->name.line, name);
        }
    }

    uint32_t founding_count = 0;
    for (uint32_t i = 0; i < founders->count; i++) {
        founding_count += !founders->items[i].is_joining;
    }
    if (!founder->is_joining && !has_peers(founder) && founding_count > 1) {
        return find_loner(findings, founders, founder);
    }

    const struct etcd_founder *reference = find_reference(founders);
    if (!reference || founder->is_joining || !has_peers(reference) ||
        found_same_cluster(founder, reference)) {
        return false;
    }
    if (cluster_urls_agree(&founder->list, &reference->list)) {
        return find(findings, founder, founder->token.line, INITIAL,
                    "%s has another token than %s, so it founds another cluster", name, reference->file);
    }
    const struct cluster_url *extra = find_extra(&founder->list, &reference->list);
    const struct cluster_url *differing = extra ? extra : find_extra(&reference->list, &founder->list);
    assert(differing);
    return find(findings, founder, founder->list.line, INITIAL,
                "the member list of %s %s %s, unlike that of %s, so it founds another cluster", name,
                extra ? "has" : "lacks", text_of(differing).text, reference->file);
}

/* --- the result --- */

static bool has_joiner(const struct etcd_founders *founders)
{
    bool is_found = false;
    for (uint32_t i = 0; i < founders->count; i++) {
        is_found |= founders->items[i].is_joining;
    }
    return is_found;
}

static void add_note(const struct etcd_founders *founders, const char *result, json_t *evidence)
{
    cluster_evidence_add_line(
        evidence, "notes", "bootstrap: %s%s%s%s", result,
        has_joiner(founders)
            ? "; a member with the state \"existing\" may also need etcdctl member add, which no file shows"
            : "",
        founders->unchecked[0] != '\0' ? "; not checked: " : "", founders->unchecked);
}

/* kubeadm's first node lists only itself, and so does a file that lacks its list. */
static void add_size(const struct etcd_founders *founders, json_t *evidence)
{
    json_t *names = json_object();
    bool has_list = false;
    for (uint32_t i = 0; i < founders->count; i++) {
        (void)json_object_set_nocheck(names, founders->items[i].name.value, json_true());
        has_list |= has_peers(&founders->items[i]);
    }
    if (!has_list && json_object_size(names) > 1) {
        const struct etcd_founder *last = &founders->items[founders->count - 1];
        (void)cluster_evidence_add_fact(evidence, "members",
                                        json_integer((json_int_t)json_object_size(names)), "stated",
                                        last->file, last->name.line);
    }
    json_decref(names);
}

static void add_formation(const struct etcd_founders *founders, const struct server_binary *binary,
                          bool has_findings, json_t *evidence)
{
    char buffer[TEXT_MAX];
    struct sim_text text = sim_text_in(buffer, sizeof buffer);
    char outcome[CLUSTER_FORMATION_TEXT_MAX] = "";
    enum cluster_formation formation = cluster_founders_run(founders, binary, outcome);

    bool need_not_found = has_formed(founders) || (!has_findings && has_joiner(founders));
    if (formation == CLUSTER_NOT_FORMED && need_not_found) {
        /* Operators often change the state once the cluster runs, so such files may never have had to found it. */
        sim_text_add(&text,
                     "the files work only while their cluster runs. From empty disks, on etcd %s, %.*s",
                     binary->version, (int)strlen(outcome) - 1, outcome);
    } else if (formation == CLUSTER_NOT_FORMED) {
        sim_text_add(&text, "On etcd %s, %s", binary->version, outcome);
        cluster_evidence_add_problem(evidence, true, buffer, CLUSTER_TOPIC_MEMBER);
        return;
    } else if (formation == CLUSTER_FORMED && has_findings) {
        sim_text_add(&text, "on etcd %s, a cluster formed in spite of the mistakes", binary->version);
    } else if (formation == CLUSTER_FORMED) {
        sim_text_add(&text, "etcd %s formed one cluster from the names, listeners, lists and tokens%s",
                     binary->version, outcome);
    } else if (!has_findings && outcome[0] != '\0') {
        sim_text_add(&text, "the files were not run: %s", outcome);
    } else if (!has_findings) {
        sim_text_add(
            &text,
            "the names, listeners, lists and tokens agree, but were not run: only --server etcd runs them");
    }
    if (text.length > 0) {
        add_note(founders, buffer, evidence);
    }
}

static void check_founder(struct findings *findings, const struct etcd_founders *founders,
                          const struct etcd_founder *founder)
{
    uint32_t earlier_count = findings->count;
    bool has_wrong_list = find_in_list(findings, founder);
    if (!has_wrong_list) {
        (void)find_between(findings, founders, founder);
    }
    if (findings->count == earlier_count && !find_in_listeners(findings, founder)) {
        (void)find_in_client_listeners(findings, founder);
    }

    /* etcd was tried without data, so it has read the list. */
    if (founder->refusal[0] != '\0' && !(has_wrong_list && findings->has_formed)) {
        cluster_evidence_add_problem(findings->evidence, !findings->has_formed, founder->refusal,
                                     has_wrong_list ? CLUSTER_TOPIC_MEMBER : CLUSTER_TOPIC_SETTING);
    }
}

void cluster_founders_check(const struct etcd_founders *founders, const struct server_binary *binary,
                            json_t *evidence)
{
    if (founders->count == 0) {
        if (founders->unchecked[0] != '\0') {
            cluster_evidence_add_line(evidence, "notes", "bootstrap: not checked, since %s",
                                      founders->unchecked);
        }
        return;
    }

    struct findings findings = {.evidence = evidence, .has_formed = has_formed(founders)};
    for (const struct etcd_founder *founder = founders->items; founder < founders->items + founders->count;
         founder++) {
        check_founder(&findings, founders, founder);
    }
    add_size(founders, evidence);

    if (founders->refused_count > 0) { /* Without that member's mistake, the others would form a cluster. */
        return;
    }
    if (findings.ignored_count > 0) {
        add_note(founders, "the files work only while each member keeps its data", evidence);
    } else if (findings.count == 0 && !find_reference(founders)) {
        add_note(founders, "no file founds a cluster, so they work only while one runs", evidence);
    } else {
        add_formation(founders, binary, findings.count > 0, evidence);
    }
}
