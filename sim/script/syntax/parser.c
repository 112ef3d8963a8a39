/* A recursive descent through the grammar in section 9 of Lua 5.4's manual. After the first error, every token is the
 * end of the text, so that all loops end and no caller needs to test for it. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/syntax/tree.h"

#include "core/base/map.h"
#include "sim/base/memory.h"
#include "sim/script/diagnostics/source.h"
#include "sim/script/state.h"

#include <assert.h>
#include <stdlib.h>

enum { DEPTH_MAX = 400 }; /* Twice Lua's own limit. */
enum { UNARY_PRIORITY = 12 };

/* A symbol while it is being built. */
struct binding {
    struct script_symbol symbol;
    const struct script_node **uses_end;
    struct binding *outer; /* The previous local in scope. */
};

struct parser {
    struct script_tree *tree;
    struct script_scanner scanner;
    struct script_token token, previous;
    struct binding *locals;
    struct base_map globals;
    const struct script_symbol **globals_end;
    unsigned depth;
    bool has_failed;
};

/* A node while it is being built. */
struct open_node {
    struct script_node *node;
    const struct script_node **children_end;
};

static struct script_node *read_expression(struct parser *parser, int limit);
static struct script_node *read_statements(struct parser *parser);

/* --- tokens --- */

static void fail(struct parser *parser)
{
    parser->has_failed = true;
    parser->token = (struct script_token){.start = parser->token.start, .end = parser->token.start};
}

/* The scanner ends a number before the sign of its exponent. */
static void join_exponent(struct parser *parser)
{
    struct script_token *number = &parser->token;
    const struct base_bytes text = parser->scanner.text;
    bool is_hexadecimal = number->text.size > 1 && (number->text.data[1] | 0x20) == 'x';
    bool has_sign =
        number->end < text.size && (text.data[number->end] == '+' || text.data[number->end] == '-');
    if (!has_sign || (text.data[number->end - 1] | 0x20) != (is_hexadecimal ? 'p' : 'e')) {
        return;
    }

    parser->scanner.at++;
    number->end = script_scan(&parser->scanner).end;
    number->text.size = number->end - number->start;
}

static void advance(struct parser *parser)
{
    if (parser->has_failed) {
        return;
    }

    parser->previous = parser->token;
    parser->token = script_scan(&parser->scanner);
    if (parser->token.kind == SCRIPT_TOKEN_NUMBER) {
        join_exponent(parser);
    }
}

static bool is_at(const struct parser *parser, const char *text)
{
    return script_token_is(&parser->token, text);
}

static bool accept(struct parser *parser, const char *text)
{
    bool is_found = is_at(parser, text);
    if (is_found) {
        advance(parser);
    }
    return is_found;
}

static void require(struct parser *parser, const char *text)
{
    if (!accept(parser, text)) {
        fail(parser);
    }
}

static bool is_at_block_end(const struct parser *parser)
{
    return parser->token.kind == SCRIPT_TOKEN_END || is_at(parser, "end") || is_at(parser, "else") ||
           is_at(parser, "elseif") || is_at(parser, "until");
}

static bool is_at_named_field(const struct parser *parser)
{
    struct script_scanner ahead = parser->scanner;
    const struct script_token next = script_scan(&ahead);
    return parser->token.kind == SCRIPT_TOKEN_NAME && script_token_is(&next, "=");
}

static void descend(struct parser *parser)
{
    if (++parser->depth > DEPTH_MAX) {
        fail(parser);
    }
}

/* --- nodes --- */

/* It begins at the current token. */
static struct open_node begin(const struct parser *parser, enum script_node_kind kind)
{
    struct script_node *node = base_arena_alloc(&parser->tree->arena, sizeof *node);
    *node = (struct script_node){.kind = kind,
                                 .start = (uint32_t)parser->token.start,
                                 .line = parser->token.line};
    return (struct open_node){node, &node->first};
}

static void add(struct open_node *parent, struct script_node *child)
{
    child->parent = parent->node;
    *parent->children_end = child;
    parent->children_end = &child->next;
    if (parent->node->height <= child->height) {
        parent->node->height = child->height + 1;
    }
}

/* It begins with a child that has been read already. */
static struct open_node begin_with(const struct parser *parser, enum script_node_kind kind,
                                   struct script_node *first)
{
    struct open_node parent = begin(parser, kind);
    parent.node->start = first->start;
    parent.node->line = first->line;
    add(&parent, first);
    return parent;
}

/* It ends with the previous token. */
static struct script_node *finish(struct parser *parser, struct open_node open)
{
    struct script_node *node = open.node;
    node->end = (uint32_t)parser->previous.end;
    node->last_line = parser->previous.line;
    if (node->start > node->end) { /* It has no tokens. */
        node->start = node->end;
        node->line = node->last_line;
    }
    if (node->height > SCRIPT_TREE_HEIGHT_MAX) {
        fail(parser);
    }
    return node;
}

/* The previous token becomes the node's own. */
static void keep_token(const struct parser *parser, struct open_node open)
{
    open.node->token = parser->previous.text;
    open.node->token_start = (uint32_t)parser->previous.start;
    open.node->token_line = parser->previous.line;
}

static struct script_node *read_leaf(struct parser *parser, enum script_node_kind kind)
{
    struct open_node leaf = begin(parser, kind);
    advance(parser);
    keep_token(parser, leaf);
    return finish(parser, leaf);
}

static struct script_node *read_word(struct parser *parser, enum script_node_kind kind)
{
    if (parser->token.kind != SCRIPT_TOKEN_NAME || script_token_is_keyword(&parser->token)) {
        fail(parser);
    }
    return read_leaf(parser, kind);
}

/* --- scopes --- */

static void use(struct binding *binding, struct script_node *name)
{
    name->symbol = &binding->symbol;
    *binding->uses_end = name;
    binding->uses_end = &name->next_use;
}

static struct binding *new_binding(const struct parser *parser, struct script_node *name)
{
    struct binding *binding = base_arena_alloc(&parser->tree->arena, sizeof *binding);
    *binding = (struct binding){.symbol = {.name = name->token, .slot = parser->tree->symbol_count++},
                                .uses_end = &binding->symbol.uses};
    use(binding, name);
    return binding;
}

/* Adds a local to a scope, which need not be the current one yet. */
static struct script_node *declare(const struct parser *parser, struct binding **scope,
                                   struct script_node *name)
{
    struct binding *binding = new_binding(parser, name);
    binding->outer = *scope;
    *scope = binding;
    return name;
}

static struct script_node *resolve(struct parser *parser, struct script_node *name)
{
    struct binding *binding = parser->locals;
    while (binding && !base_bytes_equal(binding->symbol.name, name->token)) {
        binding = binding->outer;
    }
    if (!binding) {
        binding = base_map_get(&parser->globals, name->token);
    }
    if (binding) {
        use(binding, name);
        return name;
    }

    binding = new_binding(parser, name);
    binding->symbol.is_global = true;
    base_map_insert(&parser->globals, name->token, binding);
    *parser->globals_end = &binding->symbol;
    parser->globals_end = &binding->symbol.next_global;
    return name;
}

/* --- expressions --- */

static void read_items(struct parser *parser, struct open_node *list)
{
    do {
        add(list, read_expression(parser, 0));
    } while (accept(parser, ","));
}

static struct script_node *read_list(struct parser *parser, bool has_items)
{
    struct open_node list = begin(parser, SCRIPT_NODE_LIST);
    if (has_items) {
        read_items(parser, &list);
    }
    return finish(parser, list);
}

static struct script_node *read_parameters(struct parser *parser, bool is_method)
{
    struct open_node list = begin(parser, SCRIPT_NODE_LIST);
    require(parser, "(");
    keep_token(parser, list);
    if (is_method) {
        struct script_node *self = finish(parser, begin(parser, SCRIPT_NODE_NAME));
        self->token = base_bytes_of("self");
        add(&list, declare(parser, &parser->locals, self));
    }

    for (bool has_more = !is_at(parser, ")"); has_more; has_more = accept(parser, ",")) {
        struct script_node *name =
            is_at(parser, "...") ? read_leaf(parser, SCRIPT_NODE_NAME) : read_word(parser, SCRIPT_NODE_NAME);
        add(&list, declare(parser, &parser->locals, name));
    }
    require(parser, ")");
    return finish(parser, list);
}

/* From the parameters on. */
static struct script_node *read_function(struct parser *parser, struct open_node function, bool is_method)
{
    struct binding *outer = parser->locals;
    add(&function, read_parameters(parser, is_method));
    add(&function, read_statements(parser));
    require(parser, "end");
    parser->locals = outer;
    return finish(parser, function);
}

static struct script_node *read_field(struct parser *parser)
{
    if (!is_at(parser, "[") && !is_at_named_field(parser)) {
        return read_expression(parser, 0);
    }

    struct open_node pair = begin(parser, SCRIPT_NODE_PAIR);
    if (accept(parser, "[")) {
        add(&pair, read_expression(parser, 0));
        require(parser, "]");
    } else {
        add(&pair, read_word(parser, SCRIPT_NODE_KEY));
    }
    require(parser, "=");
    add(&pair, read_expression(parser, 0));
    return finish(parser, pair);
}

static struct script_node *read_table(struct parser *parser)
{
    struct open_node table = begin(parser, SCRIPT_NODE_TABLE);
    require(parser, "{");
    while (!is_at(parser, "}")) {
        add(&table, read_field(parser));
        if (!accept(parser, ",") && !accept(parser, ";")) {
            break;
        }
    }
    require(parser, "}");
    return finish(parser, table);
}

static struct script_node *read_arguments(struct parser *parser)
{
    struct open_node list = begin(parser, SCRIPT_NODE_LIST);
    if (parser->token.kind == SCRIPT_TOKEN_STRING) {
        add(&list, read_leaf(parser, SCRIPT_NODE_STRING));
    } else if (is_at(parser, "{")) {
        add(&list, read_table(parser));
    } else {
        require(parser, "(");
        keep_token(parser, list);
        if (!is_at(parser, ")")) {
            read_items(parser, &list);
        }
        require(parser, ")");
    }
    return finish(parser, list);
}

static struct script_node *read_primary(struct parser *parser)
{
    if (!is_at(parser, "(")) {
        return resolve(parser, read_word(parser, SCRIPT_NODE_NAME));
    }

    struct open_node group = begin(parser, SCRIPT_NODE_GROUP);
    advance(parser);
    add(&group, read_expression(parser, 0));
    require(parser, ")");
    return finish(parser, group);
}

/* A name or parentheses, and the indexes and calls that follow. */
static struct script_node *read_suffixed(struct parser *parser)
{
    struct script_node *object = read_primary(parser);
    for (;;) {
        struct open_node suffixed;
        if (accept(parser, ".")) {
            suffixed = begin_with(parser, SCRIPT_NODE_INDEX, object);
            add(&suffixed, read_word(parser, SCRIPT_NODE_KEY));
        } else if (accept(parser, "[")) {
            suffixed = begin_with(parser, SCRIPT_NODE_INDEX, object);
            add(&suffixed, read_expression(parser, 0));
            require(parser, "]");
        } else if (accept(parser, ":")) {
            suffixed = begin_with(parser, SCRIPT_NODE_METHOD, object);
            add(&suffixed, read_word(parser, SCRIPT_NODE_KEY));
            add(&suffixed, read_arguments(parser));
        } else if (is_at(parser, "(") || is_at(parser, "{") || parser->token.kind == SCRIPT_TOKEN_STRING) {
            suffixed = begin_with(parser, SCRIPT_NODE_CALL, object);
            add(&suffixed, read_arguments(parser));
        } else {
            return object;
        }
        object = finish(parser, suffixed);
    }
}

static struct script_node *read_operand(struct parser *parser)
{
    if (is_at(parser, "not") || is_at(parser, "-") || is_at(parser, "#") || is_at(parser, "~")) {
        struct open_node unary = begin(parser, SCRIPT_NODE_UNARY);
        advance(parser);
        keep_token(parser, unary);
        add(&unary, read_expression(parser, UNARY_PRIORITY));
        return finish(parser, unary);
    }
    if (is_at(parser, "function")) {
        struct open_node function = begin(parser, SCRIPT_NODE_FUNCTION);
        advance(parser);
        return read_function(parser, function, false);
    }

    if (parser->token.kind == SCRIPT_TOKEN_NUMBER) {
        return read_leaf(parser, SCRIPT_NODE_NUMBER);
    }
    if (parser->token.kind == SCRIPT_TOKEN_STRING) {
        return read_leaf(parser, SCRIPT_NODE_STRING);
    }
    if (is_at(parser, "nil") || is_at(parser, "true") || is_at(parser, "false")) {
        return read_leaf(parser, SCRIPT_NODE_CONSTANT);
    }
    if (is_at(parser, "...")) {
        return resolve(parser, read_leaf(parser, SCRIPT_NODE_NAME));
    }
    return is_at(parser, "{") ? read_table(parser) : read_suffixed(parser);
}

/* How tightly a binary operator binds on each side: section 3.4.8 of the manual. */
struct priority {
    const char *text;
    int left, right;
};

static struct priority priority_at(const struct parser *parser)
{
    static const struct priority priorities[] = {{"or", 1, 1},  {"and", 2, 2}, {"<", 3, 3},    {">", 3, 3},
                                                 {"<=", 3, 3},  {">=", 3, 3},  {"~=", 3, 3},   {"==", 3, 3},
                                                 {"|", 4, 4},   {"~", 5, 5},   {"&", 6, 6},    {"<<", 7, 7},
                                                 {">>", 7, 7},  {"..", 9, 8},  {"+", 10, 10},  {"-", 10, 10},
                                                 {"*", 11, 11}, {"/", 11, 11}, {"//", 11, 11}, {"%", 11, 11},
                                                 {"^", 14, 13}};
    for (size_t slot = 0; slot < sizeof priorities / sizeof priorities[0]; slot++) {
        if (is_at(parser, priorities[slot].text)) {
            return priorities[slot];
        }
    }
    return (struct priority){0};
}

/* It ends before an operator whose priority is not above `limit`. */
static struct script_node *read_expression(struct parser *parser, int limit)
{
    descend(parser);
    struct script_node *left = read_operand(parser);
    for (struct priority priority = priority_at(parser); priority.left > limit;
         priority = priority_at(parser)) {
        struct open_node binary = begin_with(parser, SCRIPT_NODE_BINARY, left);
        advance(parser);
        keep_token(parser, binary);
        add(&binary, read_expression(parser, priority.right));
        left = finish(parser, binary);
    }
    parser->depth--;
    return left;
}

/* --- statements: each function is called after its first keyword --- */

static struct script_node *read_block(struct parser *parser)
{
    struct binding *outer = parser->locals;
    struct script_node *block = read_statements(parser);
    parser->locals = outer;
    return block;
}

/* The names are added to `scope`, so that the values after them cannot see them. */
static struct script_node *read_names(struct parser *parser, struct binding **scope)
{
    struct open_node list = begin(parser, SCRIPT_NODE_LIST);
    do {
        add(&list, declare(parser, scope, read_word(parser, SCRIPT_NODE_NAME)));
        if (accept(parser, "<")) { /* <const> or <close> */
            advance(parser);
            require(parser, ">");
        }
    } while (accept(parser, ","));
    return finish(parser, list);
}

static enum script_node_kind read_local(struct parser *parser, struct open_node *statement)
{
    if (accept(parser, "function")) {
        add(statement, declare(parser, &parser->locals, read_word(parser, SCRIPT_NODE_NAME)));
        add(statement, read_function(parser, begin(parser, SCRIPT_NODE_FUNCTION), false));
        return SCRIPT_NODE_DEFINE;
    }

    struct binding *scope = parser->locals;
    add(statement, read_names(parser, &scope));
    add(statement, read_list(parser, accept(parser, "=")));
    parser->locals = scope;
    return SCRIPT_NODE_LOCAL;
}

static enum script_node_kind read_definition(struct parser *parser, struct open_node *statement)
{
    struct script_node *target = resolve(parser, read_word(parser, SCRIPT_NODE_NAME));
    bool is_method = false;
    while (!is_method && (accept(parser, ".") || accept(parser, ":"))) {
        is_method = script_token_is(&parser->previous, ":");
        struct open_node index = begin_with(parser, SCRIPT_NODE_INDEX, target);
        add(&index, read_word(parser, SCRIPT_NODE_KEY));
        target = finish(parser, index);
    }

    add(statement, target);
    add(statement, read_function(parser, begin(parser, SCRIPT_NODE_FUNCTION), is_method));
    return SCRIPT_NODE_DEFINE;
}

/* This one is called at its keyword. */
static enum script_node_kind read_if(struct parser *parser, struct open_node *statement)
{
    do {
        struct open_node branch = begin(parser, SCRIPT_NODE_BRANCH);
        advance(parser);
        add(&branch, read_expression(parser, 0));
        require(parser, "then");
        add(&branch, read_block(parser));
        add(statement, finish(parser, branch));
    } while (is_at(parser, "elseif"));

    if (accept(parser, "else")) {
        add(statement, read_block(parser));
    }
    require(parser, "end");
    return SCRIPT_NODE_IF;
}

static void read_loop_body(struct parser *parser, struct open_node *loop)
{
    require(parser, "do");
    keep_token(parser, *loop);
    add(loop, read_block(parser));
    require(parser, "end");
}

static enum script_node_kind read_for(struct parser *parser, struct open_node *statement)
{
    struct binding *outer = parser->locals;
    struct binding *scope = outer;
    add(statement, read_names(parser, &scope));
    bool is_range = accept(parser, "=");
    if (!is_range) {
        require(parser, "in");
    }
    add(statement, read_list(parser, true));

    parser->locals = scope;
    read_loop_body(parser, statement);
    parser->locals = outer;
    return is_range ? SCRIPT_NODE_FOR_RANGE : SCRIPT_NODE_FOR_IN;
}

/* The condition sees the locals of the body. */
static enum script_node_kind read_repeat(struct parser *parser, struct open_node *statement)
{
    struct binding *outer = parser->locals;
    add(statement, read_statements(parser));
    require(parser, "until");
    keep_token(parser, *statement);
    add(statement, read_expression(parser, 0));
    parser->locals = outer;
    return SCRIPT_NODE_REPEAT;
}

/* Returns the kind of the statement, or SCRIPT_NODE_ASSIGN without reading anything if no keyword begins it. */
static enum script_node_kind read_by_keyword(struct parser *parser, struct open_node *statement)
{
    if (accept(parser, "local")) {
        return read_local(parser, statement);
    }
    if (accept(parser, "function")) {
        return read_definition(parser, statement);
    }
    if (is_at(parser, "if")) {
        return read_if(parser, statement);
    }
    if (accept(parser, "for")) {
        return read_for(parser, statement);
    }
    if (accept(parser, "repeat")) {
        return read_repeat(parser, statement);
    }

    if (accept(parser, "while")) {
        add(statement, read_expression(parser, 0));
        read_loop_body(parser, statement);
        return SCRIPT_NODE_WHILE;
    }
    if (accept(parser, "return")) {
        add(statement, read_list(parser, !is_at_block_end(parser) && !is_at(parser, ";")));
        return SCRIPT_NODE_RETURN;
    }
    if (accept(parser, "break") || accept(parser, "goto")) {
        keep_token(parser, *statement);
        if (script_token_is(&parser->previous, "goto")) {
            (void)read_word(parser, SCRIPT_NODE_KEY);
        }
        return SCRIPT_NODE_JUMP;
    }
    if (accept(parser, "::")) {
        (void)read_word(parser, SCRIPT_NODE_KEY);
        require(parser, "::");
        return SCRIPT_NODE_LABEL;
    }
    return SCRIPT_NODE_ASSIGN;
}

/* An assignment shows only after its first target that it is not a call. */
static struct script_node *read_assignment(struct parser *parser, struct open_node statement)
{
    struct script_node *first = read_suffixed(parser);
    if (script_node_is_call(first)) {
        return first;
    }

    struct open_node targets = begin_with(parser, SCRIPT_NODE_LIST, first);
    while (accept(parser, ",")) {
        add(&targets, read_suffixed(parser));
    }
    add(&statement, finish(parser, targets));

    require(parser, "=");
    add(&statement, read_list(parser, true));
    return finish(parser, statement);
}

static struct script_node *read_statement(struct parser *parser)
{
    if (accept(parser, "do")) {
        struct script_node *block = read_block(parser);
        require(parser, "end");
        return block;
    }

    struct open_node statement = begin(parser, SCRIPT_NODE_ASSIGN);
    statement.node->kind = read_by_keyword(parser, &statement);
    return statement.node->kind == SCRIPT_NODE_ASSIGN ? read_assignment(parser, statement)
                                                      : finish(parser, statement);
}

/* Their locals stay in scope. */
static struct script_node *read_statements(struct parser *parser)
{
    descend(parser);
    struct open_node block = begin(parser, SCRIPT_NODE_BLOCK);
    while (!is_at_block_end(parser)) {
        if (!accept(parser, ";")) {
            add(&block, read_statement(parser));
        }
    }
    parser->depth--;
    return finish(parser, block);
}

/* --- trees --- */

static struct script_tree *parse(struct base_bytes text, size_t start, size_t stop, uint32_t line,
                                 bool is_expression)
{
    assert(start <= stop);
    assert(stop <= text.size);
    if (stop > UINT32_MAX) {
        return NULL;
    }

    struct script_tree *tree = sim_allocate(sizeof *tree);
    *tree = (struct script_tree){.text = text};
    base_arena_init(&tree->arena, &sim_memory);

    struct parser parser = {.tree = tree,
                            .scanner = {.text = {text.data, stop}, .at = start, .line = line},
                            .token = {.start = start, .end = start, .line = line},
                            .globals_end = &tree->globals};
    base_map_init(&parser.globals, &sim_memory);
    advance(&parser);
    tree->root = is_expression ? read_expression(&parser, 0) : read_statements(&parser);
    base_map_release(&parser.globals);
    assert(parser.depth == 0);

    if (parser.has_failed || parser.token.kind != SCRIPT_TOKEN_END) {
        script_tree_free(tree);
        return NULL;
    }
    return tree;
}

struct script_tree *script_tree_new(struct base_bytes text, size_t from)
{
    return parse(text, from, text.size, 1, false);
}

struct script_tree *script_tree_new_tail(struct base_bytes text, size_t from, uint32_t line)
{
    return parse(text, from, text.size, line, false);
}

/* The parser has allocated all nodes, so it may change them. */
static struct script_node *writable(const struct script_node *node)
{
    return (struct script_node *)(uintptr_t)node;
}

static bool contains_function(const struct script_node *statement)
{
    const struct script_node *node = statement;
    while (node && node->kind != SCRIPT_NODE_FUNCTION) {
        node = script_node_after(node, statement);
    }
    return node != NULL;
}

void script_tree_adopt_functions(struct script_tree *tree, struct script_tree *take_older)
{
    assert(!tree->older);
    tree->older = take_older;
    if (!take_older) {
        return;
    }

    struct script_node *root = writable(tree->root);
    const struct script_node *own = root->first;
    const struct script_node **end = &root->first;
    for (const struct script_node *statement = take_older->root->first; statement;
         statement = statement->next) {
        if (contains_function(statement)) {
            *end = statement;
            end = &writable(statement)->next;
            writable(statement)->parent = root;
        }
    }
    *end = own;
    root->start = take_older->root->start;
    root->line = take_older->root->line;
}

struct script_tree *script_tree_new_expression(struct base_bytes text, size_t start, size_t end)
{
    return parse(text, start, end, 1, true);
}

void script_tree_free(struct script_tree *tree)
{
    while (tree) {
        struct script_tree *older = tree->older;
        base_arena_release(&tree->arena);
        free(tree);
        tree = older;
    }
}
