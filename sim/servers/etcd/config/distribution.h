/* The settings of etcd in the configuration of k3s, RKE2, kubeadm, Talos or kubespray. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_CONFIG_DISTRIBUTION_H
#define SIM_SERVERS_ETCD_CONFIG_DISTRIBUTION_H

#include "sim/servers/etcd/config/file.h"
#include "sim/servers/yaml/tree.h"

bool etcd_is_distribution(const struct yaml_node *top);
/* Adds the settings of such a document, and the distribution's defaults for those that it leaves open. */
bool etcd_distribution_read(struct etcd_file *file, const struct yaml_node *top);

#endif
