/* Reads the settings in one of etcd's configuration files, whatever its format. It knows nothing of their meaning. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_ETCD_CONFIG_FILE_H
#define SIM_SERVERS_ETCD_CONFIG_FILE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum { ETCD_FILE_BYTES_MAX = 1 << 16, ETCD_SETTINGS_MAX = 256, ETCD_NAME_MAX = 96, ETCD_VALUE_MAX = 2048 };
enum { ETCD_YAML_BYTES_MAX = 1 << 22 }; /* Talos's file may contain whole manifests. */

#define ETCD_NAME_LETTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"

/* As the flag --NAME=VALUE. An empty value leaves etcd's default. */
struct etcd_setting {
    char name[ETCD_NAME_MAX];
    char value[ETCD_VALUE_MAX];
    char key[ETCD_NAME_MAX]; /* In a YAML file; otherwise the name. */
    const char *section;     /* Of that key, or NULL. */
    uint32_t line;
    bool is_ignored; /* etcd does not read it. */
    bool is_text;    /* Not a YAML number, Boolean, null, list or map. */
    bool is_list;
    bool is_foreign; /* It is not for etcd's flags, like ETCDCTL_API or a pod's probe. */
    /* How the file gave it, which etcd can refuse whatever the value is. */
    bool is_key;
    bool is_variable;
    bool is_flag;
    bool has_separate_value;
    /* In the file of a distribution. */
    bool is_optional; /* etcd skips it if it does not know it, as it does a variable. */
    bool
        is_for_any_version; /* A version may know the flag only as an experimental one, or as a feature gate. */
    bool is_default;        /* The file does not mention it, so `line` is where its document starts. */
    bool is_incomplete;     /* It is valid only with the distribution's names, addresses and certificates. */
};

/* An argument of a Kubernetes component. Its line is 0 if the file does not give it. */
struct etcd_argument {
    char value[256];
    uint32_t line;
};

enum { ETCD_CONTROLLER_COUNT = 2 }; /* The controller manager, and the scheduler. */

/* What a distribution's file says about etcd's clients. */
struct etcd_kubernetes {
    bool is_stacked; /* By default, each API server uses only the member on its own machine. */
    struct etcd_argument etcd_servers;
    struct etcd_argument renew_deadline[ETCD_CONTROLLER_COUNT];
    struct etcd_argument retry_period[ETCD_CONTROLLER_COUNT];
};

/* Zero-initialise. */
struct etcd_file {
    const char *path;         /* NULL if only text was parsed. */
    json_t *document;         /* The content of etcd's own YAML file; see document.h. */
    const char *distribution; /* Whose file it is, or NULL. */
    bool has_late_variable;   /* A unit or script sets it at its start, so it stays in a value as ${NAME}. */
    struct etcd_kubernetes kubernetes;
    struct etcd_setting settings[ETCD_SETTINGS_MAX];
    uint32_t count;
    uint32_t error_line;
    char error[600];
};

/* Each function that returns bool returns false with the file's error set. */
bool etcd_file_read(struct etcd_file *file, const char *path);
bool etcd_file_parse(struct etcd_file *file, const char *text);
void etcd_file_release(struct etcd_file *file);
/* A setting that is absent, foreign or ignored has an empty value and line 0. */
const struct etcd_setting *etcd_file_find(const struct etcd_file *file, const char *name);
bool etcd_file_fail(struct etcd_file *file, uint32_t line, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
/* Does the name match one of the shell patterns, which end with NULL? */
bool etcd_name_matches(const char *name, const char *const *patterns);

/* --- for the readers of formats --- */

/* Each replaces an earlier setting of that key or name. Those that return it return NULL on failure. */
struct etcd_setting *etcd_file_add_key(struct etcd_file *file, uint32_t line, const char *section,
                                       const char *key, const char *name, const char *value);
struct etcd_setting *etcd_file_add_flag(struct etcd_file *file, uint32_t line, const char *name,
                                        const char *value);
void etcd_file_remove_section(struct etcd_file *file, const char *section);
bool etcd_file_add_foreign(struct etcd_file *file, uint32_t line, const char *name);
bool etcd_file_add_variable(struct etcd_file *file, uint32_t line, const char *name, const char *value);
/* Takes a word of a command line. `previous` is the one before it, or "". */
bool etcd_file_add_word(struct etcd_file *file, uint32_t line, const char *previous, const char *word);
bool etcd_file_add_command_line(struct etcd_file *file, uint32_t line, const char *text);
/* Adds the assignments of an environment file to the object `values`. */
bool etcd_file_read_variables(struct etcd_file *file, const char *path, json_t *values);
bool etcd_file_parse_unit(struct etcd_file *file, const char *text);
/* Whether a command of the text starts etcd. */
bool etcd_has_command(const char *text);
bool etcd_file_parse_script(struct etcd_file *file, const char *text);
bool etcd_file_parse_yaml(struct etcd_file *file, const char *text);

/* ../flags.c: the feature gate that replaces this flag from etcd 3.6 on, or NULL. */
const char *etcd_gate_of(const char *flag);

#endif
