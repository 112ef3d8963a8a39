/* What only the files of this library share. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_COMPOSE_INSIDE_H
#define SIM_COMPOSE_INSIDE_H

#include "sim/servers/deployment/compose/reader.h"

#define COMPOSE_NO_HOST "out of reach, as the simulation has no Docker host"

/* --- files.c, merge.c --- */

/* Returns the top level of the whole project, and sets its name. */
const struct yaml_node *compose_load(struct compose_reader *reader);
/* `base` may be NULL. `path` says where both are, as in "/services/db"; the top level is "". */
const struct yaml_node *compose_merge(struct compose_reader *reader, const struct yaml_node *base,
                                      const struct yaml_node *over, const char *path);
/* Returns the new end of the list. */
struct yaml_item **compose_append(struct compose_reader *reader, struct yaml_item **end,
                                  struct yaml_item from);
/* Drops each volume, config or secret whose target comes again. */
const struct yaml_item *compose_last_mounts(struct compose_reader *reader, const struct yaml_item *items,
                                            bool are_volumes);
const struct yaml_node *compose_hosts_as_list(struct compose_reader *reader, const struct yaml_node *node);

/* --- variables.c --- */

/* NULL if it is unset. */
const char *compose_variable(struct compose_reader *reader, const char *name);
/* Passes the variables that came from the environment to sim/base/environment.h. `services` may be NULL. */
void compose_hide_inherited(const struct compose_reader *reader, const json_t *services);
/* `locals` may be NULL. They count where compose_variable finds nothing. */
const char *compose_interpolate(struct compose_reader *reader, uint32_t line, const char *text,
                                const json_t *locals);
/* Adds the variables of an environment file to the object. Returns false if it cannot be opened. */
bool compose_read_variables(struct compose_reader *reader, const char *path, json_t *into);
/* The same for `format: raw`, in which quotes and dollar signs are ordinary. */
bool compose_read_raw_variables(struct compose_reader *reader, const char *path, json_t *into);

/* --- values.c, scalars.c: each reads one kind of value, or fails with the name of `key` --- */

const char *compose_text(struct compose_reader *reader, const struct yaml_node *node, const char *key);
bool compose_boolean(struct compose_reader *reader, const struct yaml_node *node, const char *key);
json_t *compose_count(struct compose_reader *reader, uint32_t line, const char *text, const char *key);
json_t *compose_seconds(struct compose_reader *reader, const struct yaml_node *node, const char *key);
/* The items of a list or map; NULL for a null or missing node. */
const struct yaml_item *compose_items(struct compose_reader *reader, const struct yaml_node *node,
                                      enum yaml_kind kind, const char *key);
/* A list of strings, or one string. */
json_t *compose_texts(struct compose_reader *reader, const struct yaml_node *node, const char *key);
/* A list of strings, or one that is split as a shell would. */
json_t *compose_words(struct compose_reader *reader, const struct yaml_node *node, const char *key);
/* A map, or a list of NAME=VALUE. A name without a value gives null. */
json_t *compose_pairs(struct compose_reader *reader, const struct yaml_node *node, const char *key);
/* Like compose_text, but an unquoted boolean or number is in its canonical form. */
const char *compose_scalar(struct compose_reader *reader, const struct yaml_node *node, const char *key);
/* NULL if the map has no such entry. */
const char *compose_text_at(struct compose_reader *reader, const struct yaml_node *map, const char *key);
/* A text, or a map of this section that has it under `key`. */
const char *compose_short_or_long(struct compose_reader *reader, const struct yaml_node *node,
                                  const char *section, const char *key);
/* The items of a list, or else the node as the only one. */
struct yaml_item *compose_one_or_more(struct compose_reader *reader, const struct yaml_node *node);
json_t *compose_host_name(struct compose_reader *reader, uint32_t line, const char *name);
bool compose_is_external(struct compose_reader *reader, const struct yaml_node *declared);
/* The name of a network or volume, or NULL if it is the project's own. */
const char *compose_declared_name(struct compose_reader *reader, const struct yaml_node *declared,
                                  const char *key);

/* --- keys.c --- */

/* Refuses or notes the map's keys, by the table's rows for `section`. Messages call the map `key`. */
void compose_check_keys(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                        const char *section);
/* Like yaml_get, and checks the keys of the result. */
const struct yaml_node *compose_section(struct compose_reader *reader, const struct yaml_node *map,
                                        const char *key);

/* --- service.c, and its steps in mounts.c, networks.c and resources.c --- */

json_t *compose_new_list(const struct compose_service *service, const char *key);
void compose_read_service(const struct compose_service *service);
/* Fails unless the top-level section has the name. */
const struct yaml_item *compose_find_declared(struct compose_reader *reader, const struct yaml_node *top,
                                              const char *section, const char *name, uint32_t line);
void compose_read_mounts(const struct compose_service *service);
void compose_read_networks(const struct compose_service *service);
void compose_read_hosts(const struct compose_service *service);
void compose_read_replicas(const struct compose_service *service);
int compose_replica_count(const struct compose_service *service);
void compose_read_memory(const struct compose_service *service);
void compose_read_ulimits(const struct compose_service *service);
void compose_check_isolation(const struct compose_service *service);
/* For each replica, after all services have been read. */
void compose_assign_addresses(const struct compose_service *service);

/* --- conflicts.c --- */

void compose_check_conflicts(struct compose_reader *reader, const struct compose_service *services,
                             size_t count);

#endif
