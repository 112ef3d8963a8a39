/* What the files of this library share.
 *
 * The reader of sim/servers/deployment/compose owns all memory. A refusal does not end the reading, so that one command shows them all. The
 * functions of values.c therefore treat a value of the wrong type, which fields.c has refused, as missing. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_KUBERNETES_INSIDE_H
#define SIM_KUBERNETES_INSIDE_H

#include "sim/servers/deployment/compose/reader.h"
#include "sim/servers/deployment/kubernetes/kubernetes.h"

#define KUBERNETES_POD_NAME_LABEL "statefulset.kubernetes.io/pod-name"
#define KUBERNETES_POD_INDEX_LABEL "apps.kubernetes.io/pod-index"

/* An object of a kind that is read. */
struct kubernetes_object {
    struct kubernetes_object *next;
    const char *kind;
    const char *name;
    const char *space; /* Its namespace. */
    const struct yaml_node *node;
    const struct yaml_node *spec; /* May be NULL. */
    json_t *data;                 /* See kubernetes_data; NULL until it is used. */
    uint32_t slot;                /* Of a Service, in the manifest's list. */
};

struct kubernetes_manifest {
    struct compose_reader *reader;
    const char *server; /* Its plain name, or "". */
    struct kubernetes_object *objects;
    struct yaml_item *other_workloads; /* Those that do not run. */
    bool has_role;                     /* It binds one, so a program may change objects. */
    const char *domain;
    json_t *services;
};

/* A pod that is being read into `out`. */
struct kubernetes_pod {
    const struct kubernetes_manifest *manifest;
    const struct kubernetes_object *set;
    const struct yaml_node *metadata; /* Of the template. */
    const struct yaml_node *spec;
    const struct yaml_node *main; /* The container that runs. */
    const char *name;
    json_t *out;
};

/* A container that is being read into `out`. */
struct kubernetes_container {
    struct compose_reader *reader;
    const struct kubernetes_pod *pod;
    const struct yaml_node *node;
    json_t *out;
};

/* --- objects.c --- */

void kubernetes_load(struct kubernetes_manifest *manifest);
/* In the pod's namespace; or NULL. */
struct kubernetes_object *kubernetes_find(const struct kubernetes_pod *pod, const char *kind,
                                          const char *name);

/* --- fields.c --- */

/* Refuses or notes the fields of an object, at all depths. */
void kubernetes_check_fields(struct compose_reader *reader, const struct yaml_node *node, const char *kind);

/* --- validation.c --- */

void kubernetes_validate(struct compose_reader *reader, const struct kubernetes_object *object);

/* --- values.c: `map` may be NULL --- */

/* The line of the entry, or else the map's. */
uint32_t kubernetes_line(const struct yaml_node *map, const char *key);
/* Empty text counts as missing. */
const char *kubernetes_text(const struct yaml_node *map, const char *key, const char *otherwise);
/* Refuses a missing one, and returns "" for it. `what` names the map. */
const char *kubernetes_required(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                                const char *what);
/* 1 or 0 for a boolean, and -1 for any other node. */
int kubernetes_truth_of(const struct yaml_node *node);
bool kubernetes_is_true(const struct yaml_node *map, const char *key);
/* -1 unless the node is a whole number from 0 to INT32_MAX. */
json_int_t kubernetes_count_of(struct compose_reader *reader, const struct yaml_node *node);
json_int_t kubernetes_count(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                            json_int_t otherwise);
/* The value of "1.5Gi" or "100m"; negative if the node is no such quantity. */
double kubernetes_quantity_of(const struct yaml_node *node);
/* The first item of a list of maps with this `name`, or NULL. */
const struct yaml_node *kubernetes_named(const struct yaml_item *items, const char *name);

/* A new object with the place `line`, and the `lines` of the map. */
json_t *kubernetes_placed(struct compose_reader *reader, uint32_t line, const struct yaml_node *map);
/* Adds a map's fields to the `lines` of such an object. */
void kubernetes_add_lines(json_t *object, const struct yaml_node *map);
void kubernetes_set_text(struct compose_reader *reader, json_t *object, const char *key, const char *text);
void kubernetes_set_number(json_t *object, const char *key, json_int_t number);
void kubernetes_set_flag(json_t *object, const char *key, bool flag);
/* Returns the new list or object, which `object` owns. */
json_t *kubernetes_add_list(json_t *object, const char *key);
json_t *kubernetes_add_object(json_t *object, const char *key);

/* --- data.c --- */

/* The values of the ConfigMap or Secret that `reference` names under `key`, as strings of any bytes. Returns NULL if it is
 * missing, which is refused unless the reference is optional. */
json_t *kubernetes_data(const struct kubernetes_pod *pod, const char *kind, const struct yaml_node *reference,
                        const char *key);
/* One value of that result. The key is in `selector`, and a missing one is refused likewise. */
const json_t *kubernetes_datum(struct compose_reader *reader, const json_t *data,
                               const struct yaml_node *reference, const struct yaml_node *selector);
/* Sets the container's client.password, if --login names a Secret's key. */
void kubernetes_read_login(const struct kubernetes_pod *pod, json_t *container);
/* Is the value UTF-8, without zero bytes? */
bool kubernetes_is_text(const json_t *value);

/* --- selection.c --- */

/* Does a selector with matchLabels and matchExpressions select these labels? */
bool kubernetes_selects(const struct yaml_node *selector, const json_t *labels);
bool kubernetes_has_labels(const struct yaml_item *wanted, const json_t *labels);
/* For the containers of all pods. */
void kubernetes_find_budgets(const struct kubernetes_manifest *manifest, const json_t *containers);

/* --- services.c --- */

/* Sets the manifest's `services`, which the others need. */
void kubernetes_read_services(struct kubernetes_manifest *manifest);
void kubernetes_find_services(const struct kubernetes_pod *pod);
void kubernetes_add_service_variables(const struct kubernetes_container *container);

/* --- policies.c --- */

void kubernetes_apply_policies(const struct kubernetes_manifest *manifest, const json_t *containers);

/* --- sidecars.c --- */

/* NULL if the pod has no container. */
const struct yaml_node *kubernetes_choose_container(const struct kubernetes_pod *pod);
void kubernetes_leave_out(const struct kubernetes_pod *pod, const struct yaml_node *container);
/* Does a sidecar declare this port, or none at all? */
bool kubernetes_may_be_sidecar_port(const struct kubernetes_pod *pod, json_int_t port);
/* Does only a sidecar declare this port? */
bool kubernetes_is_sidecar_port(const struct kubernetes_pod *pod, json_int_t port);

/* --- container.c, and its steps in environment.c, volumes.c and actions.c --- */

json_t *kubernetes_read_container(const struct kubernetes_pod *pod, const struct yaml_node *node);
void kubernetes_read_environment(const struct kubernetes_container *container);
/* Replaces each $(NAME) that `variables` has. */
const char *kubernetes_expand(struct compose_reader *reader, const char *text, const json_t *variables);
/* The value of the map's fieldRef or resourceFieldRef; NULL if it has neither. */
const char *kubernetes_downward_value(const struct kubernetes_container *container,
                                      const struct yaml_node *map);
void kubernetes_read_mounts(const struct kubernetes_container *container);
void kubernetes_read_actions(const struct kubernetes_container *container);
/* A port's number, or that of its name in this container; otherwise -1. */
json_int_t kubernetes_port(struct compose_reader *reader, const struct yaml_node *container,
                           const struct yaml_node *port);

#endif
