#include "parser/plpgsql/builder.h"

#include "parser/antlr/tokenizer.h"
#include "plpgsql_symbols.h"

/// Builds compound statements: blocks, conditionals and loops.
namespace aerolith::plpgsql {

Function Builder::function() {
    Function function;
    Cursor c(nodes_.data(), 0);
    while (c.is_rule(RuleDirective)) {
        Cursor directive = c.enter();
        directive.skip();
        const std::string name = word_at(directive.token());
        directive.skip();
        const std::uint32_t value = directive.token();
        if (name == "variable_conflict") {
            const std::string word = word_at(value);
            if (word != "error" && word != "use_variable" && word != "use_column") fail(value);
            function.variable_conflict = word;
        } else if (name == "print_strict_params") {
            function.print_strict_params = word_at(value);
            if (word_at(value) != "on" && word_at(value) != "off") fail(value);
        } else if (name != "option") {
            fail(value - 1);
        } else {
            fail(value, error(SqlState::kFeatureNotSupported, "#{} {} is not supported in PL/pgSQL",
                              name, word_at(value))
                            .hint("Remove the directive. It affects only diagnostic output."));
        }
    }
    function.block = block(c.enter());
    return function;
}

std::string Builder::label(Cursor& c) {
    if (!c.is_rule(RuleLabel)) return {};
    Cursor label = c.enter();
    label.skip();
    return name_at(label.token());
}

void Builder::check_end_label(Cursor& c, const std::string& label) {
    if (!c.is_rule(RuleWord)) return;
    const std::string name = name_at(c.token());
    if (name == label) return;
    fail(c.token(),
         label.empty()
             ? error(SqlState::kSyntaxError, "end label \"{}\" specified for unlabeled block", name)
             : error(SqlState::kSyntaxError, "end label \"{}\" differs from block's label \"{}\"",
                     name, label));
}

Body Builder::body(Cursor& c) {
    Body statements;
    while (c.is_rule(RuleStatement)) statements.push_back(statement(c.enter()));
    return statements;
}

Statement Builder::block(Cursor c) {
    if (guard_.exceeded()) guard_.fail();
    std::string name = label(c);
    Block made_block;
    const std::uint32_t first_token = c.token();
    while (!c.is(K_BEGIN)) {
        if (!c.is_rule()) {
            c.skip();
            continue;
        }
        const std::uint32_t first = c.take_token();
        made_block.declarations.push_back(declaration({first, c.token() - 1}));
    }
    c.skip();
    made_block.body = body(c);
    c.accept(K_EXCEPTION);
    while (c.is_rule(RuleHandler)) {
        Cursor h = c.enter();
        h.accept(K_WHEN);
        Range conditions = next_range(h);
        Handler handler;
        while (!conditions.empty()) {
            if (accept_word(conditions, "sqlstate"))
                handler.conditions.push_back(string_at(conditions.at++));
            else
                handler.conditions.push_back(name_at(conditions.at++));
            if (!conditions.empty() && !accept(conditions, K_OR)) fail(conditions.at);
        }
        if (handler.conditions.empty()) fail(conditions.end);
        h.accept(K_THEN);
        handler.body = body(h);
        made_block.handlers.push_back(std::move(handler));
    }
    c.accept(K_END);
    check_end_label(c, name);
    Statement statement = made(first_token, std::move(made_block));
    statement.label = std::move(name);
    return statement;
}

Statement Builder::statement(Cursor c) {
    if (c.is_rule(RuleBlock)) return block(c.enter());
    if (c.is_rule(RuleSimple)) return simple(next_range(c));
    if (c.is(K_IF)) return if_statement(c);
    if (c.is(K_CASE)) return case_statement(c);
    std::string name = label(c);
    return loop(c, std::move(name));
}

Statement Builder::if_statement(Cursor& c) {
    const std::uint32_t first = c.token();
    If made_if;
    while (c.is(K_IF) || c.is(K_ELSIF)) {
        c.skip();
        Sql condition = needed_sql(next_range(c), c.token());
        c.accept(K_THEN);
        made_if.branches.push_back({std::move(condition), body(c)});
    }
    if (c.accept(K_ELSE)) made_if.otherwise = body(c);
    return made(first, std::move(made_if));
}

Statement Builder::case_statement(Cursor& c) {
    const std::uint32_t first = c.token();
    Case made_case;
    c.skip();
    made_case.operand = sql_of(next_range(c));
    while (c.accept(K_WHEN)) {
        Sql values = needed_sql(next_range(c), c.token());
        c.accept(K_THEN);
        made_case.branches.push_back({std::move(values), body(c)});
    }
    if (c.accept(K_ELSE)) made_case.otherwise = body(c);
    return made(first, std::move(made_case));
}

Statement Builder::loop(Cursor& c, std::string name) {
    const std::uint32_t first = c.token();
    const std::uint32_t kind = c.symbol();
    Range head;
    if (kind != K_LOOP) {
        c.skip();
        head = next_range(c);
    }
    c.accept(K_LOOP);
    Body inside = body(c);
    c.accept(K_END);
    c.accept(K_LOOP);
    check_end_label(c, name);
    Statement statement = kind == K_FOR       ? for_loop(head, std::move(inside))
                          : kind == K_FOREACH ? for_each(head, std::move(inside))
                                              : made(first, Loop{sql_of(head), std::move(inside)});
    if (kind == K_WHILE && head.empty()) fail(head.end);
    statement.line = line_of(first);
    statement.label = std::move(name);
    return statement;
}

Statement Builder::for_loop(Range head, Body inside) {
    std::vector<Target> variables = targets(head);
    if (!accept(head, K_IN)) fail(head.at);
    const std::uint32_t first = head.at;
    const bool reverse = is_word(head, "reverse");
    if (const std::uint32_t dots = find(head, {DOT_DOT}); dots != head.end) {
        ForRange range;
        if (variables.size() > 1 || variables[0].name.size() > 1)
            throw antlr_glue::ParseFailure{
                Error(SqlState::kSyntaxError, "integer FOR loop must have only one target variable")
                    .at(variables[0].position)};
        range.variable = variables[0].name[0];
        range.reverse = reverse;
        head.at += reverse;
        range.from = needed_sql({head.at, dots}, dots);
        head.at = dots + 1;
        range.to = needed_sql(take_until(head, {K_BY}), head.end);
        range.step = sql_of(head);
        range.body = std::move(inside);
        return made(first, std::move(range));
    }
    ForQuery loop;
    loop.targets = std::move(variables);
    loop.body = std::move(inside);
    // A bare name, optionally followed by arguments, is a cursor.
    Range rest = head;
    if (type(rest.at) == IDENT) {
        Target cursor = target(rest);
        const Range arguments = is(rest, LP) ? this->inside(rest) : Range{};
        if (rest.empty()) {
            loop.cursor = std::move(cursor);
            loop.arguments = list(arguments);
            return made(first, std::move(loop));
        }
    }
    loop.query = query(head);
    return made(first, std::move(loop));
}

Statement Builder::for_each(Range head, Body inside) {
    const std::uint32_t first = head.at;
    ForEach loop;
    loop.targets = targets(head);
    if (accept_word(head, "slice")) {
        if (type(head.at) != INTEGER) fail(head.at);
        loop.slice = std::stoi(word_at(head.at++));
    }
    if (!accept(head, K_IN)) fail(head.at);
    if (!accept(head, K_ARRAY)) fail(head.at);
    loop.array = needed_sql(head, head.end);
    loop.body = std::move(inside);
    return made(first, std::move(loop));
}

}  // namespace aerolith::plpgsql
