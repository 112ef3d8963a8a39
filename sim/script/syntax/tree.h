/* The syntax tree of a Lua file, in which each name is resolved to its declaration.
 *
 * All nodes have one type, and list their children in the order of the text. So a reader can either follow the grammar
 * or visit all nodes in a loop. Lua compiles the text itself and reports its errors, so the parser reports none. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_SYNTAX_TREE_H
#define SIM_SCRIPT_SYNTAX_TREE_H

#include "core/base/arena.h"

/* The comments give the children, and after a semicolon the node's own token. */
enum script_node_kind {
    SCRIPT_NODE_CONSTANT, /* ; nil, true or false */
    SCRIPT_NODE_NUMBER,   /* ; the number */
    SCRIPT_NODE_STRING,   /* ; its text without quotes, with escapes as written */
    SCRIPT_NODE_NAME,     /* ; a variable, or ... */
    SCRIPT_NODE_KEY,      /* ; the b of a.b, a:b() or { b = 1 } */
    SCRIPT_NODE_FUNCTION, /* LIST of parameters, BLOCK */
    SCRIPT_NODE_TABLE,    /* a PAIR or an expression for each field */
    SCRIPT_NODE_PAIR,     /* KEY or expression, value */
    SCRIPT_NODE_INDEX,    /* object, KEY or expression */
    SCRIPT_NODE_CALL,     /* function, LIST of arguments */
    SCRIPT_NODE_METHOD,   /* object, KEY, LIST of arguments */
    SCRIPT_NODE_UNARY,    /* operand; the operator */
    SCRIPT_NODE_BINARY,   /* left, right; the operator */
    SCRIPT_NODE_GROUP,    /* the expression in parentheses */
    SCRIPT_NODE_LIST,     /* its items; "(" if they are in parentheses */

    SCRIPT_NODE_BLOCK,     /* statements: those below, BLOCK, CALL and METHOD */
    SCRIPT_NODE_LOCAL,     /* LIST of names, LIST of values */
    SCRIPT_NODE_ASSIGN,    /* LIST of targets, LIST of values */
    SCRIPT_NODE_DEFINE,    /* NAME or INDEX, FUNCTION */
    SCRIPT_NODE_IF,        /* a BRANCH for each condition, and the BLOCK of any else */
    SCRIPT_NODE_BRANCH,    /* condition, BLOCK */
    SCRIPT_NODE_WHILE,     /* condition, BLOCK; do */
    SCRIPT_NODE_REPEAT,    /* BLOCK, condition; until */
    SCRIPT_NODE_FOR_RANGE, /* LIST of the name, LIST of bounds, BLOCK; do */
    SCRIPT_NODE_FOR_IN,    /* LIST of names, LIST of values, BLOCK; do */
    SCRIPT_NODE_RETURN,    /* LIST of values */
    SCRIPT_NODE_JUMP,      /* ; break or goto */
    SCRIPT_NODE_LABEL,
};

struct script_node {
    enum script_node_kind kind;
    uint32_t start, end;      /* Offsets in the text. A node without tokens has start == end. */
    uint32_t line, last_line; /* On which its first and last tokens begin. */
    uint32_t token_start, token_line;
    uint32_t height;
    struct base_bytes token;
    const struct script_node *parent, *first, *next;

    const struct script_symbol *symbol; /* Of a NAME. */
    const struct script_node *next_use; /* The next NAME with that symbol. */
};

/* One variable. */
struct script_symbol {
    struct base_bytes name;
    uint32_t slot;                  /* Below the tree's symbol_count. */
    bool is_global;                 /* Otherwise its first use is its declaration. */
    const struct script_node *uses; /* In the order of the text. */
    const struct script_symbol *next_global;
};

/* It owns its nodes and symbols, and borrows the text. */
struct script_tree {
    struct base_bytes text;
    const struct script_node *root;
    const struct script_symbol *globals; /* In the order of their first use. */
    uint32_t symbol_count;
    struct base_arena arena;
    struct script_tree *older; /* It owns that tree, some of whose statements it has adopted; or NULL. */
};

/* Bounds the recursion of readers. Lua nests at most 200 levels, but does not limit chains such as a + b + c. */
enum { SCRIPT_TREE_HEIGHT_MAX = 2000 };

/* --- parser.c --- */

/* Parses a file from offset `from` on, into a BLOCK. Returns NULL if it is not Lua, or the tree would be too high. */
struct script_tree *script_tree_new(struct base_bytes text, size_t from);
/* The same for the end of a text that grows, where `from` is on that line. */
struct script_tree *script_tree_new_tail(struct base_bytes text, size_t from, uint32_t line);
/* Puts those statements of an older part of the same text which contain a function before the tree's own. The others
 * cannot run again, so readers need not visit them. */
void script_tree_adopt_functions(struct script_tree *tree, struct script_tree *take_older);
/* The same for one expression, in which all free names are globals. */
struct script_tree *script_tree_new_expression(struct base_bytes text, size_t start, size_t end);
/* NULL is ignored. */
void script_tree_free(struct script_tree *tree);

/* --- tree.c: the shape of the tree. A node that is tested may be NULL. --- */

/* The next node below `root`, parents first, or NULL. */
const struct script_node *script_node_after(const struct script_node *node, const struct script_node *root);
/* The same, but only for the nodes that cover this line. It enters no other, so it is quick in a long file. */
const struct script_node *script_node_after_on_line(const struct script_node *node,
                                                    const struct script_node *root, uint32_t line);
/* Returns NULL if there are too few children. */
const struct script_node *script_node_child(const struct script_node *node, uint32_t slot);
/* The innermost FUNCTION around the node, or NULL at the top level. */
const struct script_node *script_node_function(const struct script_node *node);
struct base_bytes script_node_text(const struct script_tree *tree, const struct script_node *node);
bool script_node_contains(const struct script_node *outer, const struct script_node *node);

static inline bool script_node_has_kind(const struct script_node *node, enum script_node_kind kind)
{
    return node && node->kind == kind;
}

bool script_node_is(const struct script_node *node, enum script_node_kind kind, const char *token);
/* `tokens` ends with NULL. */
bool script_node_is_among(const struct script_node *node, enum script_node_kind kind,
                          const char *const *tokens);
bool script_node_is_global(const struct script_node *node, const char *name);
bool script_node_is_comparison(const struct script_node *node);
/* A CALL or a METHOD. */
bool script_node_is_call(const struct script_node *node);

/* Without the parentheses around it. */
const struct script_node *script_node_ungroup(const struct script_node *node);
/* The KEY of a.b or of a:b(), if the node has that kind; else NULL. */
const struct script_node *script_node_key(const struct script_node *node, enum script_node_kind kind);
/* The NAME or KEY by which a call names its function, or NULL. */
const struct script_node *script_node_callee(const struct script_node *call);
/* The LIST of a call's arguments. */
const struct script_node *script_node_arguments(const struct script_node *call);
/* The only call in the line with that name, or NULL. */
const struct script_node *script_tree_call_at(const struct script_tree *tree, uint32_t line,
                                              const char *name);

/* --- tree.c: what names stand for --- */

/* Whether a NAME or an INDEX is the target of an assignment. A declaration is none. */
bool script_node_is_assigned(const struct script_node *node);
/* The NAME or KEY to which a value is directly given, as `a` in `local a = 1`, `t.a = 1` and `{ a = 1 }`; else NULL. */
const struct script_node *script_node_receiver(const struct script_node *value);
/* Whether the variable is a local that nothing assigns after its declaration. */
bool script_symbol_is_fixed(const struct script_symbol *symbol);
/* The expression that gives a node its value, as far as the text shows it. This looks through parentheses, fixed
 * locals, and the fields of table constructors whose variable is fixed. Otherwise it returns the node itself. */
const struct script_node *script_node_origin(const struct script_node *node);

#endif
