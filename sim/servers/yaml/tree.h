/* YAML text as a tree with lines, for every reader of YAML. An alias shares its anchor's node, and merge keys are applied. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SERVERS_YAML_TREE_H
#define SIM_SERVERS_YAML_TREE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum { YAML_NODES_MAX = 100000 /* With aliases expanded. */, YAML_DEPTH_MAX = 64, YAML_ERROR_MAX = 300 };

enum yaml_kind { YAML_NULL, YAML_TEXT, YAML_LIST, YAML_MAP };

/* An item of a list, or an entry of a map. */
struct yaml_item {
    struct yaml_item *next;
    const char *key;
    uint32_t line;
    const struct yaml_node *value;
};

struct yaml_node {
    enum yaml_kind kind;
    uint32_t line;
    const char *text; /* Of a scalar, even of a null. */
    const char *tag;  /* NULL unless one is written. */
    struct yaml_item *items;
    uint64_t size; /* Nodes in it, with aliases expanded. */
    bool is_plain; /* Without quotes or a tag. */

    /* For merging Compose files. */
    json_t *resets; /* NULL, or an object of the keys with the tag !reset, which are not among the items. */
    bool is_reset;
    bool is_listed;  /* Compose keeps this map as a list of NAME=VALUE, in which !reset finds no key. */
    bool overrides;  /* It has the tag !override. */
    bool is_literal; /* It needs no interpolation. */
};

/* The programs whose files we read disagree about repeated keys and tags. */
enum yaml_dialect {
    YAML_OF_COMPOSE, /* A repeated key is an error. It has the tags !reset and !override. */
    YAML_OF_KUBECTL, /* A repeated key replaces the earlier entry, and is listed in `repeats`. */
    YAML_OF_ETCD     /* All entries stay in their order, including merged ones, and the last counts. */
};

/* Owns the nodes of any number of texts. Zero-initialise. */
struct yaml_tree {
    struct yaml_block *blocks;
    json_t *values;
    size_t used_bytes;
    struct yaml_item *repeats; /* Of the last text, without values. */
    uint32_t error_line;
    char error[YAML_ERROR_MAX];
};

/* Returns a list of the documents, or NULL with the tree's error set. The bytes are UTF-8 or UTF-16. */
const struct yaml_node *yaml_tree_parse(struct yaml_tree *tree, enum yaml_dialect dialect, const char *bytes,
                                        size_t size, uint32_t first_line);
/* Returns zeroed memory that lasts as long as the tree. */
void *yaml_tree_allocate(struct yaml_tree *tree, size_t size);
void yaml_tree_release(struct yaml_tree *tree);

/* These accept NULL, and nodes of any kind. */

/* The last entry with this key; NULL if it is missing or null. */
const struct yaml_item *yaml_entry(const struct yaml_node *map, const char *key);
/* That entry's value. */
const struct yaml_node *yaml_get(const struct yaml_node *map, const char *key);
/* The items of the list, or the entries of the map, at this key. */
const struct yaml_item *yaml_list(const struct yaml_node *map, const char *key);
const struct yaml_item *yaml_entries(const struct yaml_node *map, const char *key);
/* The node's text, or "". */
const char *yaml_text_of(const struct yaml_node *node);

#endif
