/* Reads a Compose file into the settings that a simulation can honour, and refuses all others. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_COMPOSE_COMPOSE_H
#define SIM_COMPOSE_COMPOSE_H

#include <jansson.h>
#include <stdbool.h>

enum { COMPOSE_ERROR_MAX = 1024, COMPOSE_PATH_MAX = 4096, COMPOSE_SERVICES_MAX = 64 };

struct compose_options {
    const char *path;
    /* An object of variables that take precedence over .env: a string, or null for one that is unset. Other
     * names are looked up in the environment, and added with what was found. From then on,
     * sim/base/environment.h hides those values. */
    json_t *variables;
    const char *const *allowed_folders; /* Besides the file's own, for binds and env_file; ended by NULL. */
};

/* Returns a list of services in the file's order, or NULL with "FILE:LINE: cause". Each is an object:
 *
 *   name, line, image
 *   entrypoint, command, groups    lists of strings; the first two are missing if the image decides
 *   environment                    an object of strings
 *   user, working_dir, hostname, address, stop_signal    strings, if given
 *   names                          a list of its further host names
 *   hosts                          a list of lines for /etc/hosts
 *   mounts                         a list of {type: volume, bind or tmpfs; source; target; read_only; nocopy; line}.
 *                                  A bind's source is absolute, and an anonymous volume has none
 *   health                         if given: {test, interval, timeout, retries, start_period, start_interval}.
 *                                  `test` is as in an image's configuration, and times are in seconds
 *   depends_on                     a list of {service, condition}, without cycles
 *   restart, restart_limit         "no", "always" or "on-failure"; a number, if given
 *   exits                          if given: {final; stop, a list of numbers; a list of messages by kind of damage}
 *   stop_grace_period, read_only
 *   excluded                       an object with true for "network", "kill", "pause" or "stop" */
json_t *compose_read(const struct compose_options *options, char error[COMPOSE_ERROR_MAX]);

#endif
