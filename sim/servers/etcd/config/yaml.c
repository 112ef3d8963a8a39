/* Tells the formats in YAML apart, and reads the static pod that kubeadm writes. document.c reads etcd's own
 * --config-file, and distribution.c the files of Kubernetes distributions. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/servers/etcd/config/file.h"

#include "sim/servers/etcd/config/distribution.h"
#include "sim/servers/etcd/config/document.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#define DEPLOYMENT_ADVICE                                                                                    \
    "save etcd's command line or variables as a file, or run its images with faultline fuzz --deployment "   \
    "FILE"

/* --- a static pod --- */

static bool read_variables(struct etcd_file *file, const struct yaml_node *container)
{
    const struct yaml_node *imported = yaml_get(container, "envFrom");
    if (imported) {
        return etcd_file_fail(file, imported->line, "envFrom: its settings are not in this file");
    }
    bool is_good = true;
    for (const struct yaml_item *item = yaml_list(container, "env"); is_good && item; item = item->next) {
        const char *name = yaml_text_of(yaml_get(item->value, "name"));
        if (yaml_get(item->value, "valueFrom")) {
            is_good = etcd_file_add_foreign(file, item->line, name);
        } else {
            is_good =
                etcd_file_add_variable(file, item->line, name, yaml_text_of(yaml_get(item->value, "value")));
        }
    }
    return is_good;
}

/* The value of the variable whose name is the first `size` bytes, or NULL if the file does not give one. */
static const char *variable_value(const struct yaml_node *container, const char *name, size_t size)
{
    const char *found = NULL;
    for (const struct yaml_item *item = yaml_list(container, "env"); item; item = item->next) {
        const char *own = yaml_text_of(yaml_get(item->value, "name"));
        if (strlen(own) == size && strncmp(own, name, size) == 0 && !yaml_get(item->value, "valueFrom")) {
            found = yaml_text_of(yaml_get(item->value, "value"));
        }
    }
    return found;
}

/* A word that is cut to this size is still refused for its length. */
enum { WORD_BYTES = 2 * ETCD_VALUE_MAX };

/* Kubernetes replaces $(NAME) and $$, and leaves an unknown name as it is. */
static void expand(const struct yaml_node *container, const char *text, char word[WORD_BYTES])
{
    size_t used = 0;
    while (*text != '\0' && used < WORD_BYTES - 1) {
        const char *end = strncmp(text, "$(", 2) == 0 ? strchr(text, ')') : NULL;
        const char *value = end ? variable_value(container, text + 2, (size_t)(end - text) - 2) : NULL;
        if (value) {
            while (*value != '\0' && used < WORD_BYTES - 1) {
                word[used++] = *value++;
            }
            text = end + 1;
        } else {
            word[used++] = *text;
            text += strncmp(text, "$$", 2) == 0 ? 2 : 1;
        }
    }
    word[used] = '\0';
}

/* `flags` are the words of its command, without the program. */
static bool read_container(struct etcd_file *file, const struct yaml_node *container,
                           const struct yaml_item *flags)
{
    static const char *const unsimulated[] = {"image", "*Probe", "resources", "volumeMounts", NULL};
    const struct yaml_node *arguments = yaml_get(container, "args");
    const char *previous = "";
    if (arguments && arguments->kind != YAML_LIST) {
        return etcd_file_fail(file, arguments->line, "args: expected a list");
    }
    bool is_good = read_variables(file, container);
    const struct yaml_item *lists[] = {flags, yaml_list(container, "args")};
    for (int list = 0; list < 2; list++) {
        for (const struct yaml_item *item = lists[list]; is_good && item; item = item->next) {
            char word[WORD_BYTES];
            expand(container, yaml_text_of(item->value), word);
            is_good = etcd_file_add_word(file, item->line, previous, word);
            previous = yaml_text_of(item->value);
        }
    }
    for (const struct yaml_item *item = container->items; is_good && item; item = item->next) {
        if (etcd_name_matches(item->key, unsimulated)) {
            is_good = etcd_file_add_foreign(file, item->line, item->key);
        }
    }
    return is_good;
}

/* An error quotes only a kind that it knows, because other text in these files can be a secret. */
static const char *kind_for_error(const struct yaml_node *kind)
{
    static const char *const known[] = {"InitConfiguration",
                                        "JoinConfiguration",
                                        "KubeletConfiguration",
                                        "StatefulSet",
                                        "Deployment",
                                        "DaemonSet",
                                        "Service",
                                        "ConfigMap",
                                        "Secret",
                                        "List",
                                        NULL};
    if (etcd_name_matches(yaml_text_of(kind), known)) {
        return yaml_text_of(kind);
    }
    return "object of another kind";
}

static bool read_manifest(struct etcd_file *file, const struct yaml_node *top, const struct yaml_node *kind)
{
    static const char *const programs[] = {"etcd", "*/etcd", NULL};
    if (strcmp(yaml_text_of(kind), "Pod") != 0) {
        return etcd_file_fail(
            file, kind->line,
            "found a Kubernetes %s, but expected kubeadm's ClusterConfiguration or etcd's static pod "
            "(/etc/kubernetes/manifests/etcd.yaml); for a StatefulSet, " DEPLOYMENT_ADVICE,
            kind_for_error(kind));
    }
    const struct yaml_node *labels = yaml_get(yaml_get(top, "metadata"), "labels");
    file->kubernetes.is_stacked =
        strcmp(yaml_text_of(yaml_get(labels, "tier")), "control-plane") == 0; /* kubeadm's */

    const struct yaml_node *containers = yaml_get(yaml_get(top, "spec"), "containers");
    for (const struct yaml_item *item = containers ? containers->items : NULL; item; item = item->next) {
        const struct yaml_item *command = yaml_list(item->value, "command");
        if (command && etcd_name_matches(yaml_text_of(command->value), programs)) {
            return read_container(file, item->value, command->next);
        }
    }
    return etcd_file_fail(file, (containers ? containers : kind)->line,
                          "found no container whose command starts with etcd; a script needs --deployment");
}

/* --- documents --- */

static bool read_document(struct etcd_file *file, const struct yaml_node *top)
{
    assert(top);
    const struct yaml_node *kind = yaml_get(top, "kind");
    if (top->text && top->text[0] == '\0') {
        return true;
    }
    if (file->document) { /* etcd reads only the first. */
        struct etcd_setting *setting =
            etcd_file_add_key(file, top->line, NULL, "a further document", "document", "");
        if (setting) {
            setting->is_ignored = true;
        }
        return setting != NULL;
    }
    if (file->count > 0) {
        return etcd_file_fail(file, top->line, "found a second YAML document, expected one");
    }
    if (top->kind == YAML_LIST && top->items && yaml_get(top->items->value, "op")) {
        return etcd_file_fail(
            file, top->line,
            "found a JSON patch; of Talos, pass the machine's configuration, or a strategic merge "
            "patch with cluster.etcd.extraArgs");
    }
    if (top->kind != YAML_MAP) {
        return etcd_file_fail(file, top->line,
                              "expected etcd's YAML file, an environment file or a static pod");
    }
    if (yaml_get(top, "services")) {
        return etcd_file_fail(file, top->line, "found a Compose file; " DEPLOYMENT_ADVICE);
    }
    return kind ? read_manifest(file, top, kind) : etcd_document_read(file, top);
}

static bool read_documents(struct etcd_file *file, const struct yaml_item *documents)
{
    /* kubeadm and Talos keep other documents in the same file. */
    const struct yaml_node *found = NULL;
    for (const struct yaml_item *item = documents; item; item = item->next) {
        if (!etcd_is_distribution(item->value)) {
            continue;
        }
        if (found) {
            return etcd_file_fail(file, item->value->line, "found a second configuration, expected one");
        }
        found = item->value;
    }
    if (found) {
        return etcd_distribution_read(file, found);
    }

    bool is_good = true;
    for (const struct yaml_item *item = documents; is_good && item; item = item->next) {
        is_good = read_document(file, item->value);
    }
    return is_good;
}

bool etcd_file_parse_yaml(struct etcd_file *file, const char *text)
{
    struct yaml_tree tree = {0};
    const struct yaml_node *documents = yaml_tree_parse(&tree, YAML_OF_ETCD, text, strlen(text), 1);
    bool is_good = documents ? read_documents(file, documents->items)
                             : etcd_file_fail(file, tree.error_line, "%s", tree.error);
    yaml_tree_release(&tree);
    return is_good;
}
