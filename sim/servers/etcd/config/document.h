/* etcd's own YAML file as a tree that can be edited and written again. A leaf is the text of a YAML scalar, with its
 * quotes, so that only etcd decides its type. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_CONFIG_DOCUMENT_H
#define SIM_SERVERS_ETCD_CONFIG_DOCUMENT_H

#include "sim/servers/etcd/config/file.h"
#include "sim/servers/yaml/tree.h"

/* Sets the file's document and settings. */
bool etcd_document_read(struct etcd_file *file, const struct yaml_node *top);
void etcd_document_remove(json_t *document, const struct etcd_setting *setting);
/* Gives the setting a string as its value. */
void etcd_document_replace(json_t *document, const struct etcd_setting *setting, const char *text);
/* Sets the key that means the same as a flag of the driver's, "--NAME[=VALUE]". */
void etcd_document_set_flag(json_t *document, const char *flag);
/* Returns YAML, for free(). */
char *etcd_document_write(json_t *document);

#endif
