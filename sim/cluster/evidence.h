/* Reads an operator's configurations and logs for --cluster. The result is a JSON object, whose form is
 * faultline.evidence in sim/script/cluster/combine.lua. That file decides what applies. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_CLUSTER_EVIDENCE_H
#define SIM_CLUSTER_EVIDENCE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum { ETCD_OPERATOR_FILES_MAX = 17, ETCD_EVIDENCE_ERROR_MAX = 1024 };

struct sim_target;

/* All names are borrowed. */
struct etcd_operator_files {
    const char *configurations[ETCD_OPERATOR_FILES_MAX]; /* The first is also that of --server-config. */
    uint32_t configuration_count;
    const char *logs[ETCD_OPERATOR_FILES_MAX];
    uint32_t log_count;
};

/* If `server` is not NULL and runs etcd, that binary runs the members' configurations. Returns NULL with an error. */
json_t *etcd_evidence_read(const struct etcd_operator_files *files, const struct sim_target *server,
                           char error[ETCD_EVIDENCE_ERROR_MAX]);

/* --- for the readers of this folder --- */

/* What a problem is about. sim/script/cluster/diagnosis.lua has the advice for each. */
enum etcd_topic {
    ETCD_TOPIC_MEMBER,  /* Anything else that fails a member. */
    ETCD_TOPIC_SETTING, /* A wrong setting that etcd does not store with its data. */
    ETCD_TOPIC_ADDRESS,
    ETCD_TOPIC_CERTIFICATE,
    ETCD_TOPIC_DAMAGE, /* Of one member's files. */
    ETCD_TOPIC_QUOTA,
    ETCD_TOPIC_CORRUPTION,
    ETCD_TOPIC_SPLIT,
    ETCD_TOPIC_COUNT
};

/* What the logs show of the members' initial lists and tokens, which etcd ignores once it has data. */
enum etcd_founding { ETCD_FOUNDING_UNKNOWN, ETCD_FOUNDED_ALONE, ETCD_FOUNDED_TOGETHER };

/* Takes the item. */
void etcd_evidence_append(json_t *evidence, const char *list, json_t *item);
void etcd_evidence_add_line(json_t *evidence, const char *list, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Takes the value, and returns the fact, which is borrowed. `line` may be 0. */
json_t *etcd_evidence_add_fact(json_t *evidence, const char *key, json_t *value, const char *kind,
                               const char *file, uint32_t line);
/* `text` is one or more sentences. */
void etcd_evidence_add_problem(json_t *evidence, bool is_bootstrap, const char *text, enum etcd_topic topic);

#endif
