/* One walk over the syntax tree, in the order of evaluation. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/slicing/dependencies.h"

#include <assert.h>

/* What the end of a branch, loop or function restores. */
struct context {
    struct script_variable *guard;
    struct script_variable *loop; /* The guard of the innermost loop, or else of the function. */
    struct script_function *function;
    const struct script_term *call; /* Whose arguments are being read. */
    struct script_label label;
    uint32_t condition_line; /* That this line has run does not show that the block has. */
};

struct reader {
    struct base_arena *arena;
    struct script_term **terms_end;
    struct script_variable *variables; /* By the slot of their symbol. */
    struct context context;
};

/* The left side of an assignment. */
struct target {
    struct script_variable *variable; /* NULL if there is no name to assign to. */
    struct base_bytes field;
    bool is_part; /* Of that variable or field. */
};

static struct script_expression read_expression(struct reader *reader, const struct script_node *node);
static void read_statement(struct reader *reader, const struct script_node *statement);

/* --- records --- */

static void *allocate(const struct reader *reader, size_t size)
{
    return memset(base_arena_alloc(reader->arena, size), 0, size);
}

static struct script_variable *variable_of(const struct reader *reader, const struct script_node *name)
{
    struct script_variable *variable = &reader->variables[name->symbol->slot];
    variable->name = name->token;
    return variable;
}

static struct script_variable *declare(const struct reader *reader, struct script_variable *variable)
{
    variable->function = reader->context.function;
    variable->guard = reader->context.guard;
    return variable;
}

static struct script_variable *new_unnamed_variable(const struct reader *reader)
{
    return declare(reader, allocate(reader, sizeof(struct script_variable)));
}

static void begin_guard(struct reader *reader, uint32_t line)
{
    reader->context.guard = new_unnamed_variable(reader);
    reader->context.condition_line = line;
}

static struct script_term *new_term(const struct reader *reader, enum script_term_kind kind, uint32_t line)
{
    struct script_term *term = allocate(reader, sizeof *term);
    *term = (struct script_term){.kind = kind,
                                 .line = line,
                                 .last_line = line,
                                 .function = reader->context.function,
                                 .guard = reader->context.guard,
                                 .label = reader->context.label};
    return term;
}

static void add_term(struct reader *reader, struct script_term *term, size_t offset)
{
    term->offset = offset;
    *reader->terms_end = term;
    reader->terms_end = &term->next;
}

static struct script_expression empty_expression(const struct reader *reader, size_t offset)
{
    return (struct script_expression){.start = offset,
                                      .end = offset,
                                      .terms = reader->terms_end,
                                      .function = reader->context.function};
}

/* Its terms are those that are added next. */
static struct script_expression expression_of(const struct reader *reader, const struct script_node *node)
{
    struct script_expression expression = empty_expression(reader, node->start);
    expression.node = node;
    expression.end = node->end;
    return expression;
}

static struct script_assignment *assign(const struct reader *reader, struct script_variable *variable,
                                        struct script_expression value, uint32_t line, uint32_t last_line)
{
    struct script_assignment *assignment = allocate(reader, sizeof *assignment);
    *assignment = (struct script_assignment){.value = value,
                                             .line = line,
                                             .last_line = last_line,
                                             .guard = reader->context.guard,
                                             .next = variable->assignments};
    variable->assignments = assignment;
    return assignment;
}

static struct script_assignment *assign_to(const struct reader *reader, struct target target,
                                           struct script_expression value,
                                           const struct script_node *statement)
{
    struct script_assignment *assignment =
        assign(reader, target.variable, value, statement->line, statement->last_line);
    assignment->field = target.field;
    assignment->is_to_table = target.is_part || target.field.size > 0;
    return assignment;
}

/* --- expressions --- */

/* The key of an INDEX. It is empty if it is computed, or the node is no INDEX. */
static struct base_bytes field_of(const struct script_node *node)
{
    if (!script_node_has_kind(node, SCRIPT_NODE_INDEX)) {
        return (struct base_bytes){0};
    }
    const struct script_node *key = node->first->next;
    bool is_literal =
        key->kind == SCRIPT_NODE_KEY || key->kind == SCRIPT_NODE_STRING || key->kind == SCRIPT_NODE_NUMBER;
    return is_literal ? key->token : (struct base_bytes){0};
}

/* "b" for the a in a.b. */
static struct base_bytes field_read_of(const struct script_node *name)
{
    return name->parent->first == name ? field_of(name->parent) : (struct base_bytes){0};
}

static struct target target_of(const struct reader *reader, const struct script_node *node)
{
    const struct script_node *name = node;
    while (name->kind == SCRIPT_NODE_INDEX || script_node_is_call(name)) {
        name = name->first;
    }
    if (name->kind != SCRIPT_NODE_NAME) {
        return (struct target){0};
    }

    struct target target = {.variable = variable_of(reader, name), .field = field_read_of(name)};
    target.is_part = name != node && (name->parent != node || target.field.size == 0);
    return target;
}

/* Returns NULL if the list is empty. */
static struct script_expression *read_list(struct reader *reader, const struct script_node *list)
{
    struct script_expression *first = NULL;
    struct script_expression **end = &first;
    for (const struct script_node *item = list->first; item; item = item->next) {
        *end = allocate(reader, sizeof **end);
        **end = read_expression(reader, item);
        end = &(*end)->next;
    }
    return first;
}

static void begin_function(struct reader *reader, uint32_t line)
{
    struct script_function *function = allocate(reader, sizeof *function);
    *function = (struct script_function){.line = line,
                                         .outer = reader->context.function,
                                         .receiver = reader->context.call};

    reader->context = (struct context){.function = function};
    begin_guard(reader, line);
    function->entry = reader->context.guard;
    begin_guard(reader, line);
    function->guard = reader->context.guard;
    function->result = new_unnamed_variable(reader);
    reader->context.loop = function->guard;
}

static void read_function(struct reader *reader, const struct script_node *function)
{
    const struct context outer = reader->context;
    const struct script_node *parameters = function->first;
    begin_function(reader, parameters->line);
    if (function->parent->kind == SCRIPT_NODE_DEFINE) {
        reader->context.function->name = script_node_receiver(function)->token;
    }

    uint32_t position = 0;
    for (const struct script_node *name = parameters->first; name; name = name->next) {
        struct script_variable *parameter = declare(reader, variable_of(reader, name));
        parameter->is_parameter = true;
        parameter->position = position++;
    }
    read_statement(reader, parameters->next);
    reader->context = outer;
}

static void read_table(struct reader *reader, const struct script_node *table)
{
    const struct script_label outer_label = reader->context.label;
    for (const struct script_node *field = table->first; field; field = field->next) {
        struct script_label label = {.table = table->start};
        const struct script_node *value = field;
        if (field->kind == SCRIPT_NODE_PAIR) {
            (void)read_expression(reader, field->first);
            label.name = field->first->kind == SCRIPT_NODE_KEY ? field->first->token : label.name;
            value = field->first->next;
        }

        reader->context.label = outer_label.table > 0 ? outer_label : label;
        (void)read_expression(reader, value);
        reader->context.label = outer_label;
    }
}

/* table.insert(list, value) assigns to a part of the list. */
static void note_insertion(const struct reader *reader, const struct script_term *call,
                           const struct script_node *node)
{
    const struct script_expression *list = call->arguments;
    if (!base_bytes_equal(call->callee, base_bytes_of("insert")) || !list || !list->next) {
        return;
    }

    const struct script_term *name = *list->terms;
    if (name && name->kind == SCRIPT_TERM_READ && name->offset == list->start) {
        const struct target target = {.variable = name->variable, .field = name->field, .is_part = true};
        struct script_expression values = *list->next;
        values.end = node->end;
        (void)assign_to(reader, target, values, node);
    }
}

static void read_call(struct reader *reader, const struct script_node *node)
{
    const struct script_node *callee = script_node_callee(node);
    const struct script_node *arguments = script_node_arguments(node);
    struct script_term *call = new_term(reader, SCRIPT_TERM_CALL, node->line);
    call->last_line = arguments->line;
    call->callee = callee ? callee->token : (struct base_bytes){0};
    call->object = read_expression(reader, node->first);

    const struct script_term *outer_call = reader->context.call;
    reader->context.call = call;
    call->arguments = read_list(reader, arguments);
    reader->context.call = outer_call;
    if (node->kind == SCRIPT_NODE_METHOD) {
        call->object.next = call->arguments;
        call->arguments = &call->object;
    }

    add_term(reader, call, node->end - 1);
    note_insertion(reader, call, node);
}

static void read_index(struct reader *reader, const struct script_node *node)
{
    struct script_term *index = new_term(reader, SCRIPT_TERM_INDEX, node->last_line);
    index->object = read_expression(reader, node->first);
    index->field = field_of(node);
    (void)read_expression(reader, node->first->next);
    add_term(reader, index, node->end - 1);
}

static struct script_expression read_expression(struct reader *reader, const struct script_node *node)
{
    const struct script_expression expression = expression_of(reader, node);
    if (node->kind == SCRIPT_NODE_NAME) {
        struct script_term *read = new_term(reader, SCRIPT_TERM_READ, node->line);
        read->variable = variable_of(reader, node);
        read->field = field_read_of(node);
        add_term(reader, read, node->start);
    } else if (node->kind == SCRIPT_NODE_INDEX) {
        read_index(reader, node);
    } else if (script_node_is_call(node)) {
        read_call(reader, node);
    } else if (node->kind == SCRIPT_NODE_FUNCTION) {
        read_function(reader, node);
    } else if (node->kind == SCRIPT_NODE_TABLE) {
        read_table(reader, node);
    } else {
        for (const struct script_node *child = node->first; child; child = child->next) {
            (void)read_expression(reader, child);
        }
    }
    return expression;
}

/* --- statements --- */

static bool reads(const struct script_expression *value, struct target target)
{
    for (const struct script_term *term = *value->terms; term && term->offset < value->end;
         term = term->next) {
        bool is_other_field =
            term->field.size > 0 && target.field.size > 0 && !base_bytes_equal(term->field, target.field);
        if (term->variable == target.variable && !is_other_field) {
            return true;
        }
    }
    return false;
}

/* The last value goes to all remaining targets, as a call can return several. */
static void read_assignment(struct reader *reader, const struct script_node *statement)
{
    const struct script_expression *written = read_list(reader, statement->first);
    const struct script_expression *value = read_list(reader, statement->first->next);
    assert(value);

    for (uint32_t result = 0; written; written = written->next) {
        const struct target target = target_of(reader, written->node);
        if (!target.variable) {
            return;
        }

        struct script_assignment *assignment = assign_to(reader, target, *value, statement);
        assignment->result = value->next ? 0 : result++;
        assignment->replaces =
            !target.is_part && statement->line != reader->context.condition_line && !reads(value, target);
        if (target.is_part) { /* seen[key] = true depends on the key. */
            (void)assign_to(reader, target, *written, statement);
        }
        value = value->next ? value->next : value;
    }
}

/* Of a LOCAL or a `for`. Returns the values. */
static struct script_expression read_declarations(struct reader *reader, const struct script_node *statement)
{
    const struct script_node *values = statement->first->next;
    const struct script_expression all = expression_of(reader, values);
    const struct script_expression *value = values->first ? read_list(reader, values) : &all;
    if (statement->kind == SCRIPT_NODE_FOR_IN) {
        struct script_term *iterator = new_term(reader, SCRIPT_TERM_CALL, statement->line);
        iterator->callee = base_bytes_of("for iterator"); /* As Lua calls it. */
        iterator->object = empty_expression(reader, values->end);
        add_term(reader, iterator, values->end - 1);
        value = &all;
    }

    bool is_repeated =
        statement->kind != SCRIPT_NODE_LOCAL || reader->context.loop != reader->context.function->guard;
    uint32_t result = 0;
    for (const struct script_node *name = statement->first->first; name; name = name->next) {
        struct script_variable *variable = declare(reader, variable_of(reader, name));
        variable->line_in_loop = is_repeated ? statement->line : 0;

        struct script_assignment *assignment =
            assign(reader, variable, *value, statement->line, values->last_line);
        assignment->replaces = true;
        assignment->result = value->next ? 0 : result++;
        value = value->next ? value->next : value;
    }
    return all;
}

static void read_definition(struct reader *reader, const struct script_node *statement)
{
    struct target target = target_of(reader, statement->first);
    assert(target.variable); /* The name of a function begins with a variable. */
    if (!script_node_is_assigned(statement->first)) {
        (void)declare(reader, target.variable);
    }
    (void)assign_to(reader, target, read_expression(reader, statement->first->next), statement);
}

/* Each branch has a guard of its own, which also depends on the conditions before it. */
static void read_if(struct reader *reader, const struct script_node *statement)
{
    const struct context outer = reader->context;
    const struct script_node *branch = statement->first;
    for (; script_node_has_kind(branch, SCRIPT_NODE_BRANCH); branch = branch->next) {
        const struct script_expression condition = read_expression(reader, branch->first);
        const uint32_t last_line = branch->first->last_line;
        begin_guard(reader, last_line);
        assign(reader, reader->context.guard, condition, branch->line, last_line)->replaces = true;
        read_statement(reader, branch->first->next);
    }

    if (branch) {
        read_statement(reader, branch);
    }
    reader->context = outer;
}

static void read_loop(struct reader *reader, const struct script_node *loop)
{
    const struct context outer = reader->context;
    struct script_expression condition = empty_expression(reader, loop->start);
    const struct script_node *body = loop->first;
    if (loop->kind == SCRIPT_NODE_WHILE) {
        condition = read_expression(reader, loop->first);
        body = script_node_child(loop, 1);
    } else if (loop->kind != SCRIPT_NODE_REPEAT) {
        condition = read_declarations(reader, loop);
        body = script_node_child(loop, 2);
    }

    begin_guard(reader, outer.condition_line);
    struct script_variable *guard = reader->context.guard;
    const uint32_t body_line = loop->kind == SCRIPT_NODE_REPEAT ? loop->line : loop->token_line;
    reader->context.loop = guard;
    assign(reader, guard, condition, loop->line, body_line)->replaces = true;
    read_statement(reader, body);

    if (loop->kind == SCRIPT_NODE_REPEAT) {
        (void)assign(reader, guard, read_expression(reader, body->next), loop->token_line, loop->last_line);
    }
    reader->context = outer;
}

/* A jump makes the rest of the loop or function depend on the conditions around it. */
static void read_jump(struct reader *reader, const struct script_node *jump)
{
    const struct script_function *function = reader->context.function;
    const struct script_expression nothing = empty_expression(reader, jump->start);
    (void)assign(reader, reader->context.loop, nothing, jump->line, jump->line);

    if (jump->kind == SCRIPT_NODE_RETURN) {
        (void)assign(reader, function->guard, nothing, jump->line, jump->line);
        const struct script_expression *values = read_list(reader, jump->first);
        (void)assign(reader, function->result, values ? *values : nothing, jump->line, jump->last_line);
    }
}

static void read_statement(struct reader *reader, const struct script_node *statement)
{
    const enum script_node_kind kind = statement->kind;
    if (kind == SCRIPT_NODE_BLOCK) {
        for (const struct script_node *inner = statement->first; inner; inner = inner->next) {
            read_statement(reader, inner);
        }
    } else if (kind == SCRIPT_NODE_LOCAL) {
        (void)read_declarations(reader, statement);
    } else if (kind == SCRIPT_NODE_ASSIGN) {
        read_assignment(reader, statement);
    } else if (kind == SCRIPT_NODE_DEFINE) {
        read_definition(reader, statement);
    } else if (kind == SCRIPT_NODE_IF) {
        read_if(reader, statement);
    } else if (kind == SCRIPT_NODE_RETURN || kind == SCRIPT_NODE_JUMP) {
        read_jump(reader, statement);
    } else if (script_node_is_call(statement)) {
        read_call(reader, statement);
    } else if (kind != SCRIPT_NODE_LABEL) {
        read_loop(reader, statement);
    }
}

const struct script_term *script_dependencies_read(const struct script_tree *tree, struct base_arena *arena)
{
    if (!tree) {
        return NULL;
    }

    struct reader reader = {.arena = arena};
    struct script_term **terms = allocate(&reader, sizeof(struct script_term *));
    reader.terms_end = terms;
    reader.variables = allocate(&reader, tree->symbol_count * sizeof(struct script_variable));
    begin_function(&reader, 0);
    read_statement(&reader, tree->root);
    return *terms;
}
