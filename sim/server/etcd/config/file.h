/* Reads the settings in one of etcd's configuration files, whatever its format. It knows nothing of their meaning. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVER_ETCD_CONFIG_FILE_H
#define SIM_SERVER_ETCD_CONFIG_FILE_H

#include <stdbool.h>
#include <stdint.h>

enum { ETCD_FILE_BYTES_MAX = 1 << 16, ETCD_SETTINGS_MAX = 256, ETCD_NAME_MAX = 96, ETCD_VALUE_MAX = 2048 };

/* As the flag --NAME=VALUE. An empty value leaves etcd's default. */
struct etcd_setting {
    char name[ETCD_NAME_MAX];
    char value[ETCD_VALUE_MAX];
    uint32_t line;
    bool is_foreign; /* It is not for etcd's flags, like ETCDCTL_API or a pod's probe. */
    /* How the file gave it, which etcd can refuse whatever the value is. */
    bool is_variable;
    bool is_flag;
    bool has_separate_value;
};

/* Zero-initialise. */
struct etcd_file {
    struct etcd_setting settings[ETCD_SETTINGS_MAX];
    uint32_t count;
    uint32_t error_line;
    char error[600];
};

/* Each function that returns bool returns false with the file's error set. */
bool etcd_file_parse(struct etcd_file *file, const char *text);
bool etcd_file_fail(struct etcd_file *file, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Does the name match one of the shell patterns, which end with NULL? */
bool etcd_name_matches(const char *name, const char *const *patterns);

/* --- for the readers of formats --- */

/* Replaces an earlier setting of that name. */
bool etcd_file_add(struct etcd_file *file, uint32_t line, const char *name, const char *value);
bool etcd_file_add_foreign(struct etcd_file *file, uint32_t line, const char *name);
bool etcd_file_add_variable(struct etcd_file *file, uint32_t line, const char *name, const char *value);
/* Takes a word of a command line. `previous` is the one before it, or "". */
bool etcd_file_add_word(struct etcd_file *file, uint32_t line, const char *previous, const char *word);
bool etcd_file_parse_yaml(struct etcd_file *file, const char *text);

#endif
