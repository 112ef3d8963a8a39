/* Lua has already compiled the text, so this parser reports no errors, and ignores the precedence of operators. */
/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/script/catalogue/slicing/dependencies.h"

#include "sim/script/strict/calls.h"

enum { DEPTH_MAX = 400 }; /* Twice Lua's own limit. */

/* What the end of a block restores. */
struct scope {
    struct script_variable *variables;
    struct script_variable *guard;
    struct script_variable *loop; /* The guard of the innermost loop, or else of the function. */
    struct script_function *function;
    const struct script_term *call; /* Whose arguments are being read. */
    struct script_label label;
    uint32_t condition_line; /* That this line has run does not show that the block has. */
};

struct parser {
    struct base_arena *arena;
    struct script_scanner scanner;
    struct script_token token, previous;
    struct script_term **terms_end;
    struct script_variable *globals;
    struct scope scope;
    unsigned depth;
};

/* The left side of an assignment. */
struct target {
    struct script_variable *variable; /* NULL if there is no name to assign to. */
    struct base_bytes field;
    bool is_part; /* Of that variable or field. */
    struct script_expression written;
    struct target *next;
};

static struct script_expression *read_expression(struct parser *parser);
static void read_statements(struct parser *parser);

/* --- tokens and records --- */

static void advance(struct parser *parser)
{
    parser->previous = parser->token;
    parser->token = script_scan(&parser->scanner);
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

static struct base_bytes read_name(struct parser *parser)
{
    advance(parser);
    return parser->previous.text;
}

static bool is_at_block_end(const struct parser *parser)
{
    static const char *const ends[] = {"end", "else", "elseif", "until", NULL};
    return parser->token.kind == SCRIPT_TOKEN_END || script_token_is_among(&parser->token, ends);
}

static void *allocate(const struct parser *parser, size_t size)
{
    return memset(base_arena_alloc(parser->arena, size), 0, size);
}

static struct script_variable *new_variable(const struct parser *parser, struct base_bytes name)
{
    struct script_variable *variable = allocate(parser, sizeof *variable);
    *variable = (struct script_variable){.name = name,
                                         .function = parser->scope.function,
                                         .guard = parser->scope.guard};
    return variable;
}

static void declare(struct parser *parser, struct script_variable *variable)
{
    variable->outer = parser->scope.variables;
    parser->scope.variables = variable;
}

static struct script_variable *find(struct script_variable *variable, struct base_bytes name)
{
    while (variable && !base_bytes_equal(variable->name, name)) {
        variable = variable->outer;
    }
    return variable;
}

static struct script_variable *resolve(struct parser *parser, struct base_bytes name)
{
    struct script_variable *variable = find(parser->scope.variables, name);
    variable = variable ? variable : find(parser->globals, name);
    if (!variable) {
        variable = allocate(parser, sizeof *variable);
        *variable = (struct script_variable){.name = name, .outer = parser->globals};
        parser->globals = variable;
    }
    return variable;
}

static struct script_term *new_term(const struct parser *parser, enum script_term_kind kind, uint32_t line)
{
    struct script_term *term = allocate(parser, sizeof *term);
    *term = (struct script_term){.kind = kind,
                                 .line = line,
                                 .last_line = line,
                                 .function = parser->scope.function,
                                 .guard = parser->scope.guard,
                                 .label = parser->scope.label};
    return term;
}

static void append(struct parser *parser, struct script_term *term)
{
    term->offset = parser->previous.start;
    *parser->terms_end = term;
    parser->terms_end = &term->next;
}

static struct script_expression begin_expression(const struct parser *parser)
{
    return (struct script_expression){.start = parser->token.start,
                                      .end = parser->token.start,
                                      .terms = parser->terms_end,
                                      .function = parser->scope.function};
}

static struct script_expression end_expression(const struct parser *parser, struct script_expression begun)
{
    begun.end = parser->previous.end;
    return begun;
}

static struct script_assignment *assign(const struct parser *parser, struct script_variable *variable,
                                        struct script_expression value, uint32_t line)
{
    struct script_assignment *assignment = allocate(parser, sizeof *assignment);
    *assignment = (struct script_assignment){.value = value,
                                             .line = line,
                                             .last_line = parser->previous.line,
                                             .guard = parser->scope.guard,
                                             .next = variable->assignments};
    variable->assignments = assignment;
    return assignment;
}

static void initialize(const struct parser *parser, struct script_variable *variable,
                       struct script_expression value, uint32_t line)
{
    assign(parser, variable, value, line)->replaces = true;
}

static struct script_assignment *assign_to(const struct parser *parser, const struct target *target,
                                           struct script_expression value, uint32_t line)
{
    struct script_assignment *assignment = assign(parser, target->variable, value, line);
    assignment->field = target->field;
    assignment->is_to_table = target->is_part || target->field.size > 0;
    return assignment;
}

static void begin_guard(struct parser *parser)
{
    parser->scope.guard = new_variable(parser, (struct base_bytes){0});
    parser->scope.condition_line = parser->previous.line;
}

/* --- expressions --- */

static struct script_expression *read_list(struct parser *parser)
{
    struct script_expression *first = read_expression(parser);
    for (struct script_expression *last = first; accept(parser, ","); last = last->next) {
        last->next = read_expression(parser);
    }
    return first;
}

static void begin_function(struct parser *parser, uint32_t line)
{
    struct script_function *function = allocate(parser, sizeof *function);
    *function = (struct script_function){.line = line,
                                         .outer = parser->scope.function,
                                         .receiver = parser->scope.call};

    parser->scope = (struct scope){.variables = parser->scope.variables, .function = function};
    begin_guard(parser);
    function->entry = parser->scope.guard;
    begin_guard(parser);
    function->guard = parser->scope.guard;
    function->result = new_variable(parser, (struct base_bytes){0});
    parser->scope.loop = function->guard;
}

static void declare_parameter(struct parser *parser, struct base_bytes name, uint32_t position)
{
    declare(parser, new_variable(parser, name));
    parser->scope.variables->is_parameter = true;
    parser->scope.variables->position = position;
}

/* From the parameters on. */
static struct script_expression read_function(struct parser *parser, struct base_bytes name, bool is_method)
{
    const struct scope outer = parser->scope;
    const struct script_expression whole = begin_expression(parser);
    begin_function(parser, parser->token.line);
    parser->scope.function->name = name;

    if (is_method) {
        declare_parameter(parser, base_bytes_of("self"), 0);
    }
    (void)accept(parser, "(");
    for (uint32_t position = is_method; !accept(parser, ")") && !is_at_block_end(parser); position++) {
        declare_parameter(parser, read_name(parser), position);
        (void)accept(parser, ",");
    }
    read_statements(parser);
    (void)accept(parser, "end");

    parser->scope = outer;
    return end_expression(parser, whole);
}

/* After the opening brace. */
static void read_table(struct parser *parser)
{
    const struct script_label outer_label = parser->scope.label;
    const size_t table = parser->previous.start;
    while (!accept(parser, "}") && !is_at_block_end(parser)) {
        struct script_scanner ahead = parser->scanner;
        struct script_token next = script_scan(&ahead);
        struct base_bytes name = {0};
        if (accept(parser, "[")) {
            (void)read_expression(parser);
            (void)accept(parser, "]");
        } else if (script_token_is(&next, "=")) {
            name = read_name(parser);
        }

        parser->scope.label = outer_label.table > 0 ? outer_label : (struct script_label){table, name};
        (void)accept(parser, "=");
        (void)read_expression(parser);
        parser->scope.label = outer_label;
        (void)(accept(parser, ",") || accept(parser, ";"));
    }
}

/* table.insert(list, value) assigns to a part of the list. */
static void note_insertion(const struct parser *parser, const struct script_term *call)
{
    const struct script_expression *list = call->arguments;
    if (!base_bytes_equal(call->callee, base_bytes_of("insert")) || !list || !list->next) {
        return;
    }
    const struct script_term *name = *list->terms;
    if (name && name->kind == SCRIPT_TERM_READ && name->offset == list->start) {
        const struct target target = {.variable = name->variable, .field = name->field, .is_part = true};
        (void)assign_to(parser, &target, end_expression(parser, *list->next), call->line);
    }
}

static void read_call(struct parser *parser, struct script_expression object, uint32_t line)
{
    const struct script_term *outer_call = parser->scope.call;
    struct script_term *call = new_term(parser, SCRIPT_TERM_CALL, line);
    bool is_method = accept(parser, ":");
    if (is_method) {
        advance(parser);
    }
    call->last_line = parser->token.line;
    call->object = object;
    if (parser->previous.kind == SCRIPT_TOKEN_NAME) {
        call->callee = parser->previous.text;
    }

    parser->scope.call = call;
    if (accept(parser, "(")) {
        call->arguments = is_at(parser, ")") ? NULL : read_list(parser);
        (void)accept(parser, ")");
    } else {
        const struct script_expression argument = begin_expression(parser);
        accept(parser, "{") ? read_table(parser) : advance(parser);
        call->arguments = allocate(parser, sizeof *call->arguments);
        *call->arguments = end_expression(parser, argument);
    }
    parser->scope.call = outer_call;
    if (is_method) {
        call->object.next = call->arguments;
        call->arguments = &call->object;
    }

    append(parser, call);
    note_insertion(parser, call);
}

/* Returns the name of the field, unless it is computed. */
static struct base_bytes read_index(struct parser *parser, struct script_expression object)
{
    struct base_bytes field = {0};
    if (accept(parser, "[")) {
        const struct script_token key = parser->token;
        bool is_literal = key.kind == SCRIPT_TOKEN_STRING || key.kind == SCRIPT_TOKEN_NUMBER;
        if (read_expression(parser)->end == key.end && is_literal) {
            field = key.text;
        }
        (void)accept(parser, "]");
    } else {
        advance(parser);
        field = read_name(parser);
    }

    struct script_term *index = new_term(parser, SCRIPT_TERM_INDEX, parser->previous.line);
    index->object = object;
    index->field = field;
    append(parser, index);
    return field;
}

/* A name or parentheses, and the indexes and calls that follow. */
static struct target read_suffixed(struct parser *parser)
{
    const uint32_t line = parser->token.line;
    struct target target = {.written = begin_expression(parser)};
    struct script_term *read = new_term(parser, SCRIPT_TERM_READ, line);
    if (accept(parser, "(")) {
        (void)read_expression(parser);
        (void)accept(parser, ")");
    } else {
        read->variable = resolve(parser, read_name(parser));
        target.variable = read->variable;
        append(parser, read);
    }

    for (bool is_first = true;; is_first = false) {
        target.written = end_expression(parser, target.written);
        if (is_at(parser, ".") || is_at(parser, "[")) {
            struct base_bytes field = read_index(parser, target.written);
            read->field = is_first ? field : read->field;
            target.field = read->field;
            target.is_part = !is_first || field.size == 0;
        } else if (is_at(parser, ":") || is_at(parser, "(") || is_at(parser, "{") ||
                   parser->token.kind == SCRIPT_TOKEN_STRING) {
            read_call(parser, target.written, line);
        } else {
            return target;
        }
    }
}

static void read_operand(struct parser *parser)
{
    static const char *const unary[] = {"not", "-", "#", "~", NULL};
    while (script_token_is_among(&parser->token, unary)) {
        advance(parser);
    }

    bool is_name = parser->token.kind == SCRIPT_TOKEN_NAME && !script_token_is_keyword(&parser->token);
    if (accept(parser, "function")) {
        (void)read_function(parser, (struct base_bytes){0}, false);
    } else if (accept(parser, "{")) {
        read_table(parser);
    } else if (is_name || is_at(parser, "(") || is_at(parser, "...")) {
        (void)read_suffixed(parser);
    } else {
        advance(parser);
    }
}

static struct script_expression *read_expression(struct parser *parser)
{
    static const char *const binary[] = {"and", "or", "==", "~=", "<", "<=", ">", ">=", "..", "+",  "-",
                                         "*",   "/",  "//", "%",  "^", "&",  "|", "~",  "<<", ">>", NULL};
    struct script_expression *expression = allocate(parser, sizeof *expression);
    *expression = begin_expression(parser);
    if (parser->depth >= DEPTH_MAX) {
        advance(parser);
        return expression;
    }

    parser->depth++;
    read_operand(parser);
    while (script_token_is_among(&parser->token, binary)) {
        advance(parser);
        read_operand(parser);
    }
    parser->depth--;
    *expression = end_expression(parser, *expression);
    return expression;
}

/* --- statements --- */

static bool reads(const struct script_expression *value, const struct target *target)
{
    for (const struct script_term *term = *value->terms; term && term->offset < value->end;
         term = term->next) {
        bool is_other_field =
            term->field.size > 0 && target->field.size > 0 && !base_bytes_equal(term->field, target->field);
        if (term->variable == target->variable && !is_other_field) {
            return true;
        }
    }
    return false;
}

/* It may also be a call. The last value goes to all remaining targets, as a call can return several. */
static void read_assignment(struct parser *parser, uint32_t line)
{
    struct target first = read_suffixed(parser);
    for (struct target *last = &first; accept(parser, ","); last = last->next) {
        last->next = allocate(parser, sizeof *last);
        *last->next = read_suffixed(parser);
    }
    if (!accept(parser, "=")) {
        return;
    }

    const struct script_expression *value = read_list(parser);
    uint32_t result = 0;
    for (const struct target *target = &first; target && target->variable; target = target->next) {
        struct script_assignment *assignment = assign_to(parser, target, *value, line);
        assignment->result = value->next ? 0 : result++;
        assignment->replaces =
            !target->is_part && line != parser->scope.condition_line && !reads(value, target);
        if (target->is_part) { /* seen[key] = true depends on the key. */
            (void)assign_to(parser, target, target->written, line);
        }
        value = value->next ? value->next : value;
    }
}

/* After `local` or `for`. Returns the values. */
static struct script_expression read_declarations(struct parser *parser, uint32_t line)
{
    bool is_repeated =
        script_token_is(&parser->previous, "for") || parser->scope.loop != parser->scope.function->guard;
    struct target *first = NULL;
    struct target **end = &first;
    do {
        *end = allocate(parser, sizeof **end);
        (*end)->variable = new_variable(parser, read_name(parser));
        (*end)->variable->line_in_loop = is_repeated ? line : 0;
        end = &(*end)->next;
        if (accept(parser, "<")) {
            advance(parser);
            (void)accept(parser, ">");
        }
    } while (accept(parser, ","));

    bool is_iteration = accept(parser, "in");
    bool has_values = is_iteration || accept(parser, "=");
    struct script_expression all = begin_expression(parser);
    const struct script_expression *value = has_values ? read_list(parser) : &all;
    if (is_iteration) {
        struct script_term *iterator = new_term(parser, SCRIPT_TERM_CALL, line);
        iterator->callee = base_bytes_of("for iterator"); /* As Lua calls it. */
        iterator->object = begin_expression(parser);
        append(parser, iterator);
        value = &all;
    }
    all = has_values ? end_expression(parser, all) : all;

    uint32_t result = 0;
    for (const struct target *target = first; target; target = target->next) {
        initialize(parser, target->variable, *value, line);
        target->variable->assignments->result = value->next ? 0 : result++;
        declare(parser, target->variable);
        value = value->next ? value->next : value;
    }
    return all;
}

static void read_named_function(struct parser *parser, bool is_local, uint32_t line)
{
    struct base_bytes name = read_name(parser);
    if (is_local) {
        declare(parser, new_variable(parser, name));
    }

    struct target target = {.variable = resolve(parser, name)};
    bool is_method = false;
    while (accept(parser, ".") || accept(parser, ":")) {
        is_method = script_token_is(&parser->previous, ":");
        name = read_name(parser);
        target.field = target.field.size > 0 ? target.field : name;
    }
    (void)assign_to(parser, &target, read_function(parser, name, is_method), line);
}

/* Each branch has a guard of its own, which also depends on the conditions before it. */
static void read_if(struct parser *parser)
{
    const struct scope outer = parser->scope;
    do {
        const uint32_t line = parser->previous.line;
        const struct script_expression *condition = read_expression(parser);
        begin_guard(parser);
        initialize(parser, parser->scope.guard, *condition, line);
        (void)accept(parser, "then");
        read_statements(parser);
        parser->scope.variables = outer.variables;
    } while (accept(parser, "elseif"));

    if (accept(parser, "else")) {
        read_statements(parser);
    }
    (void)accept(parser, "end");
    parser->scope = outer;
}

static void read_loop(struct parser *parser, uint32_t line)
{
    const struct scope outer = parser->scope;
    struct script_expression condition = begin_expression(parser);
    if (accept(parser, "for")) {
        condition = read_declarations(parser, line);
    } else if (accept(parser, "while")) {
        condition = *read_expression(parser);
    }

    advance(parser); /* do, or repeat */
    begin_guard(parser);
    parser->scope.loop = parser->scope.guard;
    parser->scope.condition_line = outer.condition_line;
    initialize(parser, parser->scope.guard, condition, line);
    read_statements(parser);

    if (accept(parser, "until")) {
        const uint32_t last_line = parser->previous.line;
        (void)assign(parser, parser->scope.guard, *read_expression(parser), last_line);
    } else {
        (void)accept(parser, "end");
    }
    parser->scope = outer;
}

/* A jump makes the rest of the loop or function depend on the conditions around it. */
static void read_jump(struct parser *parser, uint32_t line)
{
    const struct script_function *function = parser->scope.function;
    struct script_expression value = begin_expression(parser);
    bool is_return = is_at(parser, "return");
    (void)accept(parser, "goto");
    advance(parser);
    (void)assign(parser, parser->scope.loop, value, line);

    if (is_return) {
        (void)assign(parser, function->guard, value, line);
        value = is_at_block_end(parser) || is_at(parser, ";") ? value : *read_list(parser);
        (void)assign(parser, function->result, value, line);
    }
}

static void read_statement(struct parser *parser)
{
    const uint32_t line = parser->token.line;
    const struct scope outer = parser->scope;
    bool is_local = accept(parser, "local");
    if (accept(parser, "function")) {
        read_named_function(parser, is_local, line);
    } else if (is_local) {
        (void)read_declarations(parser, line);
    } else if (accept(parser, "if")) {
        read_if(parser);
    } else if (is_at(parser, "for") || is_at(parser, "while") || is_at(parser, "repeat")) {
        read_loop(parser, line);
    } else if (is_at(parser, "return") || is_at(parser, "break") || is_at(parser, "goto")) {
        read_jump(parser, line);
    } else if (accept(parser, "do")) {
        read_statements(parser);
        (void)accept(parser, "end");
        parser->scope = outer;
    } else if (parser->token.kind == SCRIPT_TOKEN_NAME || is_at(parser, "(")) {
        read_assignment(parser, line);
    } else {
        advance(parser);
    }
}

static void read_statements(struct parser *parser)
{
    parser->depth++;
    while (parser->depth < DEPTH_MAX && !is_at_block_end(parser)) {
        read_statement(parser);
    }
    parser->depth--;
}

const struct script_term *script_dependencies_read(struct base_bytes text, struct base_arena *arena)
{
    struct parser parser = {.arena = arena};
    struct script_term **terms = allocate(&parser, sizeof(struct script_term *));
    parser.terms_end = terms;
    script_scanner_init(&parser.scanner, text);
    begin_function(&parser, 0);
    do {
        advance(&parser);
        read_statements(&parser);
    } while (parser.token.kind != SCRIPT_TOKEN_END);
    return *terms;
}
