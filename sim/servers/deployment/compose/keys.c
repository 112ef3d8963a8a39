/* What becomes of each key of the Compose specification.
 *
 * A key is read, or ignored with a note, or refused because the run would test another deployment than the user's.
 * Where that depends on its value, it counts as read here.
 * scenarios/manual/reference/containers.md summarises it for users. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/deployment/compose/inside.h"

#define HOST "ignored, as they concern building or the host"
#define RESOURCES "ignored, as each service has a machine with one processor to itself"
#define PRIVILEGES "ignored, as all containers have the same privileges and kernel settings"
#define NETWORK "ignored, as the simulation has its own interfaces and name server"
#define TERMINAL "ignored, as programs have no terminal and an empty input"

enum treatment { READ, IGNORED, REFUSED };

static const struct rule {
    const char *section;
    enum treatment treatment;
    const char *keys;
    const char *reason;
} rules[] = {
    {"top", READ, "version name include services volumes networks configs secrets", NULL},
    {"top", IGNORED, "models", HOST},
    {"include", READ, "path project_directory env_file", NULL},

    {"service", READ,
     "annotations command configs container_name depends_on deploy entrypoint env_file environment extends "
     "extra_hosts group_add healthcheck hostname image init label_file labels links mem_limit network_mode "
     "networks "
     "post_start profiles read_only restart scale secrets stop_grace_period stop_signal tmpfs ulimits user "
     "volumes working_dir ipc pid runtime cpus",
     NULL},
    {"service", IGNORED,
     "attach build cgroup cgroup_parent credential_spec develop expose isolation logging platform ports "
     "pull_policy pull_refresh_after storage_opt userns_mode uts",
     HOST},
    {"service", IGNORED,
     "blkio_config cpu_count cpu_percent cpu_period cpu_quota cpu_rt_period cpu_rt_runtime cpu_shares "
     "cpuset "
     "mem_reservation mem_swappiness memswap_limit oom_kill_disable oom_score_adj pids_limit shm_size",
     RESOURCES},
    {"service", IGNORED, "cap_add cap_drop device_cgroup_rules privileged security_opt sysctls", PRIVILEGES},
    {"service", IGNORED, "dns dns_opt dns_search domainname mac_address", NETWORK},
    {"service", IGNORED, "stdin_open tty", TERMINAL},
    {"service", IGNORED, "pre_stop", "ignored, as a service is stopped as by docker stop"},
    {"service", REFUSED, "devices gpus", "the simulation has no such devices"},
    {"service", REFUSED, "external_links models provider use_api_socket", "nothing outside the file runs"},
    {"service", REFUSED, "volumes_from", "mount named volumes in both services"},
    {"service", REFUSED, "pre_start", "use a job and service_completed_successfully"},
    {"extends", READ, "file service", NULL},
    {"env_file", READ, "path required format", NULL},
    {"healthcheck", READ, "test interval timeout start_period start_interval retries disable", NULL},
    {"depends_on", READ, "condition restart required", NULL},
    {"ulimit", READ, "soft hard", NULL},
    {"post_start", READ, "command user", NULL},
    {"post_start", IGNORED, "privileged", PRIVILEGES},
    {"post_start", REFUSED, "environment working_dir", "set it in the command"},
    {"x-faultline", READ, "exits member client", NULL},
    {"exits", READ, "final stop disk_error bad_data lost_data", NULL},

    {"deploy", READ, "replicas resources restart_policy", NULL},
    {"deploy", IGNORED, "endpoint_mode labels mode placement rollback_config update_config", HOST},
    {"resources", READ, "limits reservations", NULL},
    {"limits", READ, "cpus memory", NULL},
    {"limits", IGNORED, "pids", RESOURCES},
    {"reservations", IGNORED, "cpus generic_resources memory", RESOURCES},
    {"reservations", REFUSED, "devices", "the simulation has no such devices"},
    {"restart_policy", READ, "condition max_attempts", NULL},
    {"restart_policy", IGNORED, "delay window", "ignored, as by Docker outside a swarm"},

    {"attachment", READ, "aliases ipv4_address", NULL},
    {"attachment", IGNORED,
     "driver_opts gw_priority interface_name ipv6_address link_local_ips mac_address priority", NETWORK},
    {"network", READ, "name driver ipam internal attachable external labels", NULL},
    {"network", IGNORED, "driver_opts enable_ipv4 enable_ipv6", NETWORK},
    {"ipam", READ, "config driver", NULL},
    {"ipam", IGNORED, "options", NETWORK},
    {"pool", READ, "subnet ip_range gateway aux_addresses", NULL},

    {"mount", READ, "type source target read_only consistency bind volume tmpfs", NULL},
    {"mount", REFUSED, "image", "copy the files into the service's image"},
    {"mount.bind", READ, "create_host_path", NULL},
    {"mount.bind", IGNORED, "propagation recursive selinux", HOST},
    {"mount.volume", READ, "nocopy labels", NULL},
    {"mount.volume", REFUSED, "subpath", "mount the whole volume"},
    {"mount.tmpfs", READ, "mode", NULL},
    {"mount.tmpfs", IGNORED, "size", RESOURCES},
    {"volume", READ, "name driver driver_opts external labels", NULL},
    {"configs or secrets", READ, "source target uid gid mode", NULL},
    {"file", READ, "file content environment external name labels", NULL},
    {"file", REFUSED, "driver driver_opts template_driver", "give its content in a file"},
};

static const struct rule *find_rule(const char *section, const char *key)
{
    for (size_t i = 0; i < sizeof rules / sizeof rules[0]; i++) {
        if (strcmp(rules[i].section, section) == 0 && compose_is_among(key, rules[i].keys)) {
            return &rules[i];
        }
    }
    return NULL;
}

static bool asks_for_nothing(const struct yaml_node *value)
{
    return value->kind == YAML_TEXT ? strcmp(value->text, "false") == 0 : !value->items;
}

void compose_check_keys(struct compose_reader *reader, const struct yaml_node *map, const char *key,
                        const char *section)
{
    for (const struct yaml_item *item = compose_items(reader, map, YAML_MAP, key); item; item = item->next) {
        const struct rule *rule = find_rule(section, item->key);
        if (!rule && strncmp(item->key, "x-", 2) != 0) {
            compose_refuse(reader, item->line, "%.100s: the key \"%.100s\" is unknown or not supported", key,
                           item->key);
        }
        if (!rule || asks_for_nothing(item->value)) {
            continue;
        }
        if (rule->treatment == REFUSED) {
            compose_refuse(reader, item->line, "%.100s: the key \"%s\" is not supported; %s", key, item->key,
                           rule->reason);
        } else if (rule->treatment == IGNORED) {
            compose_note(reader, item->line, rule->reason, item->key);
        }
    }
}

const struct yaml_node *compose_section(struct compose_reader *reader, const struct yaml_node *map,
                                        const char *key)
{
    const struct yaml_node *section = yaml_get(map, key);
    compose_check_keys(reader, section, key, key);
    return section;
}
