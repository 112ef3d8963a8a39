/* Reads a Compose file into the settings that a simulation can honour, and refuses all others. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_COMPOSE_COMPOSE_H
#define SIM_COMPOSE_COMPOSE_H

#include <jansson.h>
#include <stdbool.h>

enum {
    COMPOSE_ERROR_MAX = 1024,
    COMPOSE_PATH_MAX = 4096,
    COMPOSE_SERVICES_MAX = 64,
    COMPOSE_NETWORKS_MAX = 16
};

struct compose_options {
    const char *path; /* Override files follow, each after a colon, as in COMPOSE_FILE. */
    /* An object of variables that take precedence over .env: a string, or null for one that is unset. Other
     * names are looked up in the environment, and added with what was found. From then on,
     * sim/base/environment.h hides those values. */
    json_t *variables;
    const char *const *allowed_folders; /* Besides the file's own, for all that it names; ended by NULL. */
    json_t *refusals;  /* NULL, or a list that receives those for which `error` has no room. */
    const char *login; /* These two are the options of those names, or NULL. Only manifests use them. */
    const char *cluster_domain;
};

size_t compose_first_path_size(const char *paths);

/* Returns a list of containers in the file's order, or NULL with a line "FILE:LINE: cause" for each refusal. Beside every
 * `line` is a `file`, relative to the first file's folder, unless it is the first file. Each container is an object:
 *
 *   name, line, image              the name is SERVICE-REPLICA if the service has several replicas
 *   service, replica               the service's name, and a number from 1
 *   project, is_project_named      its name, and whether that is more than the folder's
 *   lines, files                   the place of each of its keys
 *   setting_places                 {line} of each flag, without its dashes, and of each variable, by name
 *   notes                          in the first container only: a list of what the project's user should know
 *   entrypoint, command, groups    lists of strings; the first two are missing if the image decides
 *   environment                    an object of strings
 *   user, working_dir, hostname, stop_signal    strings, if given
 *   names                          a list of its further host names
 *   networks                       a list of {key, name, aliases, has_no_names, address, prefix}. Without a name, it is
 *                                  PROJECT_KEY. The last two are numbers, and missing if the simulation decides
 *   links                          an object of services, by the alias under which this one knows them
 *   memory, ulimits                bytes, if given; a list of {resource, soft, hard}, in which -1 is unlimited
 *   cpus                           its limit in thousandths of a processor, if given
 *   contents                       a list of {target, text, mode, uid, gid}: files that the host does not have
 *   post_start                     a list of {command, user, line}
 *   member, client                 from x-faultline, if given: a boolean; an object of strings
 *   hosts                          a list of lines for /etc/hosts
 *   mounts                         a list of {type: volume, bind or tmpfs; source; target; read_only; nocopy; line}.
 *                                  A bind's source is absolute, and an anonymous volume has none. A tmpfs may have
 *                                  the numbers mode, uid and gid
 *   health                         if given: {test, interval, timeout, retries, start_period, start_interval}.
 *                                  `test` is as in an image's configuration, and times are in seconds
 *   depends_on                     a list of {service, condition}, without cycles
 *   restart, restart_limit         "no", "always" or "on-failure"; a number, if given
 *   exits                          if given: {final; stop, a list of numbers; a list of messages by kind of damage}
 *   stop_grace_period, read_only
 *   excluded                       an object with true for "network", "kill", "pause" or "stop" */
json_t *compose_read(const struct compose_options *options, char error[COMPOSE_ERROR_MAX]);

#endif
