/* The data and control dependencies of a Lua file: what each expression reads and calls, and where each variable is
 * assigned. The condition under which a block runs is a variable too, called its guard. */
/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_SCRIPT_CATALOGUE_SLICING_DEPENDENCIES_H
#define SIM_SCRIPT_CATALOGUE_SLICING_DEPENDENCIES_H

#include "sim/script/syntax/tree.h"

struct script_term;
struct script_assignment;

/* One expression, or a list of them. It includes the terms of the functions that it defines. */
struct script_expression {
    const struct script_node *node;   /* NULL if it is empty. */
    size_t start, end;                /* Offsets in the text. */
    struct script_term *const *terms; /* The link to the first term from `start` on. */
    const struct script_function *function;
    struct script_expression *next; /* In a list. */
};

struct script_variable {
    struct base_bytes name;                 /* Empty for a guard or a result. */
    const struct script_function *function; /* NULL for a global. */
    struct script_variable *guard;          /* Of the block that declares it. */
    uint32_t line_in_loop;                  /* Of its declaration, if a loop repeats that; else 0. */
    bool is_parameter;
    uint32_t position;                     /* Among the parameters, from 0. */
    struct script_assignment *assignments; /* The last in the text comes first. */
};

struct script_function {
    struct base_bytes name; /* May be empty. */
    uint32_t line;          /* The file's top level begins at 0. */
    const struct script_function *outer;
    struct script_variable *entry; /* The guard of its being called. */
    struct script_variable *guard; /* Of its body, which `return` ends. */
    struct script_variable *result;
    const struct script_term *receiver; /* The call that it is an argument of, or NULL. */
};

struct script_assignment {
    struct script_expression value;
    struct base_bytes field; /* "b" for a.b = 1 and a.b.c = 1. */
    uint32_t result;         /* Which result of the value, from 0. */
    uint32_t line, last_line;
    struct script_variable *guard;
    bool is_to_table; /* Rather than to the variable itself. */
    bool replaces; /* Once its line has run, nothing remains of the earlier value of the variable or field. */
    struct script_assignment *next;
};

enum script_term_kind {
    SCRIPT_TERM_READ,
    SCRIPT_TERM_CALL,
    SCRIPT_TERM_INDEX, /* It calls C if the value is one of the API's objects. */
};

/* Where a term stands in the outermost table constructor around it. */
struct script_label {
    size_t table;           /* Its offset, or 0. */
    struct base_bytes name; /* "a" inside { a = … }. */
};

/* They are listed in the order of evaluation. */
struct script_term {
    enum script_term_kind kind;
    size_t offset;            /* Of the name that is read, or else of the last byte. */
    uint32_t line, last_line; /* Versions of Lua differ in which of them they report for a call. */
    const struct script_function *function;
    struct script_variable *guard;
    struct script_label label;
    struct script_term *next;

    struct script_variable *variable; /* Of a read. */
    struct base_bytes field;          /* "b" for the read and the index in a.b. */

    struct base_bytes callee;            /* Of a call; empty if it is computed. */
    struct script_expression *arguments; /* They begin with the object of a method. */
    struct script_expression object;     /* What precedes the arguments or the index. */
};

/* Returns the first term, or NULL. The result borrows from the tree, which may be NULL. */
const struct script_term *script_dependencies_read(const struct script_tree *tree, struct base_arena *arena);

#endif
