/* Reads an operator's configurations and logs for --cluster. The result is a JSON object, whose form is
 * faultline.evidence in sim/script/cluster/combine.lua. That file decides what applies. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_EVIDENCE_H
#define SIM_SERVERS_CLUSTER_EVIDENCE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum { CLUSTER_OPERATOR_FILES_MAX = 17, CLUSTER_EVIDENCE_ERROR_MAX = 1024 };

struct sim_target;

/* All names are borrowed. */
struct cluster_operator_files {
    bool
        may_replace_timeouts; /* A description or --param may, so a lone configuration's are checked later. */
    const char *configurations[CLUSTER_OPERATOR_FILES_MAX]; /* The first is also that of --server-config. */
    uint32_t configuration_count;
    const char *logs[CLUSTER_OPERATOR_FILES_MAX];
    uint32_t log_count;
};

/* If `server` is not NULL and runs etcd, that binary runs the members' configurations. Returns NULL with an error. */
json_t *cluster_evidence_read(const struct cluster_operator_files *files, const struct sim_target *server,
                              char error[CLUSTER_EVIDENCE_ERROR_MAX]);

/* --- for the readers of this folder --- */

/* What a problem is about. sim/script/cluster/diagnosis.lua has the advice for each. */
enum cluster_topic {
    CLUSTER_TOPIC_MEMBER,  /* Anything else that fails a member. */
    CLUSTER_TOPIC_SETTING, /* A wrong setting that etcd does not store with its data. */
    CLUSTER_TOPIC_ADDRESS,
    CLUSTER_TOPIC_CERTIFICATE,
    CLUSTER_TOPIC_DAMAGE, /* Of one member's files. */
    CLUSTER_TOPIC_QUOTA,
    CLUSTER_TOPIC_CORRUPTION,
    CLUSTER_TOPIC_SPLIT,
    CLUSTER_TOPIC_HAZARD, /* A setting that has done no harm yet. */
    CLUSTER_TOPIC_COUNT
};

/* What the logs show of the members' initial lists and tokens, which etcd ignores once it has data. */
enum cluster_founding { CLUSTER_FOUNDING_UNKNOWN, CLUSTER_FOUNDED_ALONE, CLUSTER_FOUNDED_TOGETHER };

/* Takes the item. */
void cluster_evidence_append(json_t *evidence, const char *list, json_t *item);
void cluster_evidence_add_line(json_t *evidence, const char *list, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Takes the value, and returns the fact, which is borrowed. `line` may be 0. */
json_t *cluster_evidence_add_fact(json_t *evidence, const char *key, json_t *value, const char *kind,
                                  const char *file, uint32_t line);
/* `text` is one or more sentences. */
void cluster_evidence_add_problem(json_t *evidence, bool is_bootstrap, const char *text,
                                  enum cluster_topic topic);

#endif
