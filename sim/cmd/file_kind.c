/* SPDX-License-Identifier: Apache-2.0 */
#define _POSIX_C_SOURCE 200809L
#include "sim/cmd/file_kind.h"

#include "sim/base/memory.h"
#include "sim/base/text_file.h"
#include "sim/servers/cluster/log_entry.h"

#include <regex.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { HEAD_BYTES = 1 << 16, BOLT_MAGIC_OFFSET = 16 };

/* Each applies to single lines. */
#define SAMPLE_LINE "^(# (HELP|TYPE) [a-z_]+ |etcd_[a-z0-9_]+(\\{.*\\})? +[0-9])"
#define RETURN_LINE "^([^#:]*[ \t;)}])?return([ \t{(]|$)"
#define SCENARIO_LINE "^[ \t]*(scenario|experiment|fuzzer)[ \t(\"']"
#define DESCRIPTION_LINE "(^|[ \t{,])(cluster|sites|network|disk|data|metrics|load|objectives) *="
#define DRIVER_LINE                                                                                          \
    "(^|[ \t{,.])start *= *function|(^|[ \t{,.])put *= *[\"'[]+[A-Z]* *:[0-9]|^function [a-z_]+\\.start\\("
#define SETTING_LINE                                                                                         \
    "^(ETCD_[A-Z_]+=|(heartbeat-interval|election-timeout|initial-cluster|data-dir|listen-[a-z]+-urls):|"    \
    "cluster-init:|etcd-arg\\+?:|server: *[\"']?https://|(ExecStart=|(exec |nohup |sudo )*)[^ =]*etcd( +-| " \
    "*\\\\))"

#define MANIFEST_LINE "^(apiVersion|kind):"
#define SAVE_PAGES "save curl http://MEMBER:2379/metrics of each member"
#define SAVE_BOTH SAVE_PAGES ", or etcd's log"

/* What operators often have, but Faultline cannot use. A file must have a line for each pattern. */
static const struct {
    const char *patterns[2];
    const char *advice;
} unusable[] = {
    {{"^fio-[0-9]|\"fio version\"|^ *fsync/fdatasync/sync_file_range:"},
     "found the output of fio, which is too short to show a disk's rare stalls; " SAVE_PAGES
     ", or put its percentiles into disk.sync of a description"},
    {{"\"resultType\" *:"},
     "found the JSON of a Prometheus query; " SAVE_PAGES ", or the output of Prometheus's /federate"},
    {{"^nodes:", "^ *-? *role:"},
     "found RKE's cluster.yml; pass docker logs etcd, which has the settings, or " SAVE_PAGES},
    {{MANIFEST_LINE, "namespace: openshift-etcd|^ *exec (nice .*|ionice .*)?etcd "},
     "found a pod that starts etcd from a script, as OpenShift's does; pass its log (kubectl logs), which "
     "has the "
     "settings, or " SAVE_PAGES},
    {{"^kind: *KubeadmControlPlane"},
     "found Cluster API's KubeadmControlPlane; pass its clusterConfiguration with the line \"kind: "
     "ClusterConfiguration\", or a node's /etc/kubernetes/manifests/etcd.yaml"},
    {{"^\\| +ENDPOINT +\\||^\\[\\{\"Endpoint\":|^[^ ]+:[0-9]+, [0-9a-f]+, 3\\.|^[^ ]+:[0-9]+ is "
      "(un)?healthy"},
     "found the output of etcdctl endpoint, which shows only one moment; " SAVE_BOTH},
    {{"^\\| +ID +\\| +STATUS|^[0-9a-f]+, (un)?started, "},
     "found the output of etcdctl member list, which has no timing; " SAVE_BOTH},
};

static const struct {
    const char *magic;
    const char *advice;
} unusable_binaries[] = {
    {"\x1f\x8b", "found a file that gzip has compressed; unpack it first"},
    {"\x28\xb5\x2f\xfd", "found a file that zstd has compressed; unpack it first"},
    {"\xfd\x37\x7a\x58\x5a", "found a file that xz has compressed; unpack it first"},
    {"PK\x03\x04", "found a zip archive; unpack it first"},
    {"LPKSHHRH", "found a binary journal; save journalctl --file FILE -o short-iso-precise"},
};

static bool has_line(const char *text, const char *pattern)
{
    regex_t compiled;
    if (regcomp(&compiled, pattern, REG_EXTENDED | REG_NEWLINE | REG_NOSUB) != 0) {
        abort();
    }
    bool is_found = regexec(&compiled, text, 0, NULL, 0) == 0;
    regfree(&compiled);
    return is_found;
}

/* Decodes the start of a file in place. A zero byte, such as a power loss leaves in a log, ends its line. */
static void decode_head(char text[HEAD_BYTES + 1], size_t size)
{
    struct sim_decoder decoder = {0};
    struct base_buffer decoded = {.allocator = &sim_memory};
    (void)sim_decoder_add(&decoder, (struct base_bytes){(const uint8_t *)text, size}, &decoded);
    (void)sim_decoder_add(&decoder, (struct base_bytes){0},
                          &decoded); /* The file's reader reports an error. */
    sim_decoder_release(&decoder);

    size = decoded.size < HEAD_BYTES ? decoded.size : HEAD_BYTES;
    for (size_t i = 0; i < size; i++) {
        text[i] = (char)(decoded.data[i] == '\0' ? '\n' : decoded.data[i]);
    }
    text[size] = '\0';
    base_buffer_release(&decoded);
}

static bool has_extension(const char *path, const char *wanted)
{
    const char *extension = strrchr(path, '.');
    return extension && strcmp(extension, wanted) == 0;
}

/* The start of the file that was read last. */
static char head[HEAD_BYTES + 1];

static bool is_blank(void)
{
    return head[strspn(head, " \n")] == '\0';
}

static const char *find_advice(void)
{
    if (is_blank()) {
        return "found an empty file; if curl saved it, that member may be down, so give only the others' "
               "files";
    }
    for (size_t i = 0; i < sizeof unusable_binaries / sizeof unusable_binaries[0]; i++) {
        if (strncmp(head, unusable_binaries[i].magic, strlen(unusable_binaries[i].magic)) == 0) {
            return unusable_binaries[i].advice;
        }
    }
    for (size_t i = 0; i < sizeof unusable / sizeof unusable[0]; i++) {
        const char *const *patterns = unusable[i].patterns;
        if (has_line(head, patterns[0]) && (!patterns[1] || has_line(head, patterns[1]))) {
            return unusable[i].advice;
        }
    }
    return NULL;
}

/* A journal may start with the lines of other programs, so any log counts. */
static bool has_log_line(void)
{
    static char line[HEAD_BYTES + 1];
    struct cluster_log_entry entry;
    for (const char *at = head; *at != '\0'; at += *at == '\n') {
        size_t size = strcspn(at, "\n");
        memcpy(line, at, size);
        line[size] = '\0';
        if (cluster_log_entry_read(line, &entry)) {
            return true;
        }
        at += size;
    }
    return false;
}

enum cmd_file_kind cmd_file_kind_of(const char *path)
{
    static const char bolt_magic[] = "\xed\xda\x0c\xed";
    head[0] = '\0';
    struct stat facts;
    bool is_regular = stat(path, &facts) == 0 && S_ISREG(facts.st_mode); /* Reading would empty a pipe. */
    FILE *file = is_regular ? fopen(path, "rb") : NULL;
    if (!file) {
        return CMD_FILE_LUA;
    }
    size_t size = fread(head, 1, HEAD_BYTES, file);
    (void)fclose(file);

    if (size > BOLT_MAGIC_OFFSET + strlen(bolt_magic) &&
        memcmp(head + BOLT_MAGIC_OFFSET, bolt_magic, strlen(bolt_magic)) == 0) {
        return CMD_FILE_SNAPSHOT;
    }

    decode_head(head, size);
    if (has_line(head, SAMPLE_LINE)) {
        return CMD_FILE_METRICS;
    }
    if (has_extension(path, ".lua")) {
        return CMD_FILE_LUA;
    }
    if (find_advice()) {
        return CMD_FILE_UNUSABLE;
    }
    if (has_line(head, MANIFEST_LINE)) { /* Its scripts may say "return". */
        return CMD_FILE_CONFIGURATION;
    }
    if (has_log_line()) {
        return CMD_FILE_LOG;
    }
    return has_line(head, RETURN_LINE) ? CMD_FILE_LUA : CMD_FILE_CONFIGURATION;
}

const char *cmd_file_advice(const char *path)
{
    return cmd_file_kind_of(path) == CMD_FILE_UNUSABLE ? find_advice() : NULL;
}

bool cmd_file_is_empty(const char *path)
{
    return cmd_file_kind_of(path) == CMD_FILE_UNUSABLE && is_blank();
}

bool cmd_file_is_kubeadm_pod(const char *path)
{
    return cmd_file_kind_of(path) == CMD_FILE_CONFIGURATION && has_line(head, "tier: control-plane");
}

enum cmd_file_use cmd_file_use_of(const char *path)
{
    enum cmd_file_kind kind = cmd_file_kind_of(path);
    if (kind == CMD_FILE_SNAPSHOT) {
        return CMD_USE_CLUSTER;
    }
    if (head[0] == '\0' || has_line(head, SCENARIO_LINE)) {
        return CMD_USE_UNKNOWN;
    }

    if (strncmp(head, "\177ELF", strlen("\177ELF")) == 0) {
        return has_extension(path, ".so") ? CMD_USE_LIBRARY : CMD_USE_PROGRAM;
    }
    if (has_extension(path, ".py")) {
        return CMD_USE_PYTHON;
    }
    if (strncmp(head, "#!", strlen("#!")) == 0 && !has_extension(path, ".lua")) {
        return CMD_USE_PROGRAM;
    }

    if (kind == CMD_FILE_METRICS || kind == CMD_FILE_LOG || has_line(head, SETTING_LINE)) {
        return CMD_USE_CLUSTER;
    }
    if (kind != CMD_FILE_LUA || !has_line(head, RETURN_LINE)) {
        return CMD_USE_UNKNOWN;
    }
    if (has_line(head, DRIVER_LINE)) {
        return CMD_USE_DRIVER;
    }
    return has_line(head, DESCRIPTION_LINE) ? CMD_USE_CLUSTER : CMD_USE_UNKNOWN;
}
