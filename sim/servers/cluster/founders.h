/* Whether the members' configurations, as they are written, found one cluster. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_CLUSTER_FOUNDERS_H
#define SIM_SERVERS_CLUSTER_FOUNDERS_H

#include "sim/servers/cluster/evidence.h"
#include "sim/servers/etcd/config/file.h"

enum { CLUSTER_URLS_MAX = 32, CLUSTER_HOST_MAX = 256, CLUSTER_FORMATION_TEXT_MAX = 600 };

struct server_binary;

struct cluster_url {
    char member[ETCD_NAME_MAX]; /* In a member list. */
    char host[CLUSTER_HOST_MAX];
    uint32_t port;
    bool has_tls;
};

struct cluster_urls {
    struct cluster_url items[CLUSTER_URLS_MAX];
    uint32_t count;
    uint32_t line; /* 0 if they are etcd's default. */
};

struct etcd_founder {
    const char *file;
    struct etcd_setting name;
    struct etcd_setting token;
    struct cluster_urls listeners;
    struct cluster_urls advertised;
    struct cluster_urls list;
    struct cluster_urls client_listeners; /* Empty if they are a template. */
    bool is_joining;                      /* Its state is "existing". */
    bool is_stacked;                      /* kubeadm has written its file. */
    bool has_certificate;                 /* For its peers. */
    bool has_client_certificate;
    char refusal[1000]; /* Why etcd has exited with the whole file, or "". */
    char misspelt_list[ETCD_NAME_MAX +
                       24]; /* The setting that was meant as its member list, with its line; or "". */
};

/* Zero-initialise. */
struct etcd_founders {
    struct etcd_founder items[CLUSTER_OPERATOR_FILES_MAX];
    uint32_t count;
    uint32_t refused_count;         /* Of the files with which etcd does not start. */
    enum cluster_founding founding; /* Set before the first file is added. */
    bool has_binary;                /* Then etcd itself says which flags it knows. */
    char unchecked[300];            /* Why some file was left out, or "". */
};

/* `name` is how reports call the file, and is borrowed. A mistake that stops etcd at once becomes a problem. Unless `binary`
 * is NULL, it is started with the whole file, which may set the file's error. */
void cluster_founders_add(struct etcd_founders *founders, struct etcd_file *file, const char *name,
                          const struct server_binary *binary, json_t *evidence);
/* Adds the problems, or a note on what was checked. Unless `binary` is NULL, it runs the members too. */
void cluster_founders_check(const struct etcd_founders *founders, const struct server_binary *binary,
                            json_t *evidence);

bool cluster_uses_discovery(const struct etcd_file *file);
bool cluster_host_is_loopback(const char *host);
bool cluster_host_is_wildcard(const char *host);
bool cluster_host_is_address(const char *host);
/* The first entry of the member list with this name, or NULL. */
const struct cluster_url *cluster_listed_url(const struct cluster_urls *list, const char *member);
/* Whether they have the same URLs, in any order and under any names. */
bool cluster_urls_agree(const struct cluster_urls *a, const struct cluster_urls *b);

/* --- formation.c --- */

enum cluster_formation { CLUSTER_FORMED, CLUSTER_NOT_FORMED, CLUSTER_NOT_RUN };

/* Starts the founders on simulated machines, unless `binary` is NULL. `text` says what went wrong, or why they cannot
 * be run. */
enum cluster_formation cluster_founders_run(const struct etcd_founders *founders,
                                            const struct server_binary *binary,
                                            char text[CLUSTER_FORMATION_TEXT_MAX]);

#endif
