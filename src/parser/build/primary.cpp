#include "parser/build/primary.h"

#include "parser/ast/type_name.h"
#include "parser/build/calls.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/select.h"
#include "parser/build/sql_functions.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

// A scalar subquery, an expression, or a row.
const ast::Expr* parenthesis(BuildContext& b, Cursor c, int location) {
    if (const ast::SelectStatement* subquery = query_in_parenthesis(b, c)) {
        return make_sublink(b, ast::SubLinkKind::kScalar, subquery, location);
    }
    c.accept(sql::LP);
    if (c.is(sql::RP)) b.syntax_error(c.token());
    const ast::Expr* first = expr_next(b, c);
    if (c.is(sql::RP)) return first;
    std::vector<const ast::Expr*> fields{first};
    while (c.accept(sql::COMMA)) fields.push_back(expr_next(b, c));
    if (!c.is(sql::RP)) b.syntax_error(c.token());
    auto* row = b.make<ast::RowExpr>(location);
    row->fields = b.list(fields);
    return row;
}

const ast::Expr* with_steps(BuildContext& b, const ast::Expr* value, Cursor& c) {
    if (!c.is_rule(sql::RuleIndirection)) return value;
    auto* result = b.make<ast::Indirection>(value->location);
    result->operand = value;
    result->steps = b.list(steps(b, c));
    return result;
}

const ast::Expr* string_constant(BuildContext& b, std::uint32_t token) {
    auto* constant = b.make<ast::Constant>(b.place(token));
    constant->type = ast::Constant::Type::kString;
    constant->text = string_value(b, token);
    return b.note_literal(constant, token);
}

const ast::Expr* column_or_steps(BuildContext& b, const std::vector<std::string_view>& parts,
                                 Cursor& c, int location) {
    auto* column = b.make<ast::ColumnRef>(location);
    column->parts = b.list(parts);
    if (c.is_rule(sql::RuleIndirection) && !c.peek().is(sql::LB)) {
        c.skip();  // only ".*" can follow here
        column->star = true;
        if (c.is_rule(sql::RuleIndirection)) {
            refuse(error(SqlState::kSyntaxError, "improper use of \"*\"").at(location));
        }
        return column;
    }
    return with_steps(b, column, c);
}

// Builds an expression that starts with a name: a column reference, a function call or a typed literal.
const ast::Expr* named(BuildContext& b, Cursor& c) {
    int location = b.place(c.token());
    bool function_word = c.is_rule(sql::RuleKwTypeFunction);
    std::uint32_t first = c.token();
    std::vector<std::string_view> parts{ident(b, c)};
    while (c.is_rule(sql::RuleIndirection) && !c.peek().is(sql::LB)) {
        Cursor dotted = c.peek();
        dotted.accept(sql::DOT);
        if (dotted.is(sql::STAR)) break;
        parts.push_back(ident(b, dotted));
        c.skip();
    }
    bool double_precision = c.accept(sql::K_PRECISION);
    if (double_precision &&
        (b.type(first) != sql::K_DOUBLE || parts.size() != 1 || !c.is(sql::STRING))) {
        b.syntax_error(c.done() ? first : c.token());
    }
    if (c.is_rule(sql::RuleCallTail)) {
        ast::ObjectName name{b.list(parts), location};
        Cursor tail = c.enter();
        if (!c.is(sql::STRING)) return call(b, name, tail, location);
        bool has_arguments = tail.peek().skipped(sql::LP).is_rule(sql::RuleArgument);
        if (!has_arguments) b.syntax_error(c.token());
        auto* type = b.make<ast::TypeName>(location);
        type->name = name;
        std::vector<const ast::Expr*> type_modifiers;
        const auto* arguments =
            static_cast<const ast::FunctionCall*>(call(b, name, tail, location));
        for (const ast::FunctionArgument& argument : arguments->arguments)
            type_modifiers.push_back(argument.value);
        type->type_modifiers = b.list(type_modifiers);
        return make_cast(b, string_constant(b, c.take_token()), type, -1);
    }
    if (c.is(sql::STRING)) {
        auto* literal_type = b.make<ast::TypeName>(location);
        literal_type->name = {b.list(parts), location};
        if (double_precision) set_system_type(b, *literal_type, "float8");
        return make_cast(b, string_constant(b, c.take_token()), literal_type, -1);
    }
    if (function_word && parts.size() == 1) b.syntax_error(first + 1);
    return column_or_steps(b, parts, c, location);
}

const ast::Expr* typed_builtin(BuildContext& b, Cursor& c) {
    int location = b.place(c.token());
    Cursor inner = c.peek();
    std::uint32_t word = c.token();
    inner.skip();
    bool single_word = inner.done();
    Cursor after = c;
    after.skip();
    if (!after.is(sql::STRING)) {
        if (!single_word) b.syntax_error(after.done() ? word + 1 : after.token());
        return named(b, c);
    }
    auto* type = b.make<ast::TypeName>(location);
    builtin_type(b, c.enter(), *type, true);
    return make_cast(b, string_constant(b, c.take_token()), type, -1);
}

const ast::Expr* bit_constant(BuildContext& b, std::uint32_t token) {
    auto* constant = b.make<ast::Constant>(b.place(token));
    constant->type = ast::Constant::Type::kBitString;
    std::string digits(1, static_cast<char>(b.raw(token).front() | 0x20));
    bool inside = false;
    for (char c : b.raw(token).substr(1)) {
        if (c == '\'')
            inside = !inside;
        else if (inside)
            digits.push_back(c);
    }
    constant->text = b.arena().copy(digits);
    return constant;
}

const ast::Expr* typed_interval(BuildContext& b, Cursor& c) {
    Cursor after = c;
    after.skip();
    if (!after.is(sql::STRING) && !after.is(sql::LP)) return named(b, c);
    auto* type = b.make<ast::TypeName>(b.place(c.token()));
    c = after;
    set_system_type(b, *type, "interval");
    if (c.is(sql::LP)) interval_type(b, c, *type);
    std::uint32_t token = c.take_token();
    if (c.is_rule(sql::RuleIntervalFields)) type->type_modifiers = interval_fields(b, c.enter());
    return make_cast(b, string_constant(b, token), type, -1);
}

ast::CaseWhen case_when(BuildContext& b, Cursor c) {
    const int location = b.place(c.take_token());
    const ast::Expr* condition = expr_next(b, c);
    c.accept(sql::K_THEN);
    return {condition, expr_next(b, c), location};
}

const ast::Expr* case_expr(BuildContext& b, Cursor& c) {
    auto* result = b.make<ast::CaseExpr>(b.place(c.token()));
    c.skip();
    if (c.is_rule(sql::RuleExpr)) result->operand = expr_next(b, c);
    result->whens = rule_list(b, c, sql::RuleCaseWhen, case_when);
    if (c.accept(sql::K_ELSE)) result->otherwise = expr_next(b, c);
    c.accept(sql::K_END);
    return result;
}

const ast::Expr* array_literal(BuildContext& b, Cursor c, int location) {
    b.check_stack();
    auto* array = b.make<ast::ArrayExpr>(location);
    c.accept(sql::LB);
    if (c.is_rule(sql::RuleExprList)) {
        array->elements = expr_list(b, c.enter());
        return array;
    }
    std::vector<const ast::Expr*> elements;
    while (c.is_rule(sql::RuleArrayLiteral)) {
        int inner = b.place(c.token());
        elements.push_back(array_literal(b, c.enter(), inner));
        c.accept(sql::COMMA);
    }
    array->elements = b.list(elements);
    return array;
}

void hash_text(BuildContext& b, const ast::SelectStatement& query, std::uint32_t begin,
               std::uint32_t end) {
    const std::size_t from = b.token(begin).begin;
    const std::string_view text = b.text().substr(from, b.token(end - 1).begin - from);
    const_cast<ast::SelectStatement&>(query).text_hash = std::hash<std::string_view>()(text);
}

// Builds ARRAY (query) or EXISTS (query). `c` is positioned after the opening parenthesis.
const ast::Expr* keyword_sublink(BuildContext& b, Cursor& c, ast::SubLinkKind kind, int location) {
    const std::uint32_t first = c.token();
    const ast::SelectStatement* subquery = query(b, c.enter());
    hash_text(b, *subquery, first, c.token());
    c.accept(sql::RP);
    return make_sublink(b, kind, subquery, location);
}

const ast::Expr* keyword_expr(BuildContext& b, Cursor& c) {
    std::uint32_t token = c.token();
    int location = b.place(token);
    switch (c.symbol()) {
        case sql::K_TRUE:
        case sql::K_FALSE:
        case sql::K_NULL: {
            auto* constant = b.make<ast::Constant>(location);
            if (c.symbol() != sql::K_NULL) constant->type = ast::Constant::Type::kBoolean;
            constant->integer = c.symbol() == sql::K_TRUE;
            c.skip();
            return constant;
        }
        case sql::K_INTERVAL:
            return typed_interval(b, c);
        case sql::K_CASE:
            return case_expr(b, c);
        case sql::K_ARRAY: {
            c.skip();
            if (c.is_rule(sql::RuleArrayLiteral)) return array_literal(b, c.enter(), location);
            c.accept(sql::LP);
            return keyword_sublink(b, c, ast::SubLinkKind::kArray, location);
        }
        default:
            break;
    }
    std::uint32_t word = c.symbol();
    Cursor after = c;
    after.skip();
    if (!after.accept(sql::LP)) return named(b, c);
    c = after;
    if (word == sql::K_EXISTS) return keyword_sublink(b, c, ast::SubLinkKind::kExists, location);
    ast::ExprList items;
    if (c.is_rule(sql::RuleExprList)) items = expr_list(b, c.enter());
    c.accept(sql::RP);
    if (word == sql::K_GROUPING) {
        auto* grouping = b.make<ast::GroupingExpr>(location);
        grouping->arguments = items;
        return grouping;
    }
    auto* row = b.make<ast::RowExpr>(location);
    row->fields = items;
    row->explicit_row = true;
    return with_steps(b, row, c);
}

const ast::Expr* primary_head(BuildContext& b, Cursor& c) {
    std::uint32_t token = c.token();
    int location = b.place(token);
    if (c.is_rule()) {
        switch (c.symbol()) {
            case sql::RuleParenthesis: {
                const ast::Expr* inner = parenthesis(b, c.enter(), location);
                return with_steps(b, inner, c);
            }
            case sql::RuleBuiltinType:
                return typed_builtin(b, c);
            case sql::RuleSqlFunction: {
                if (is_bare_name(c.peek())) return named(b, c);
                const ast::Expr* value = sql_function(b, c.enter());
                if (c.is_rule(sql::RuleIndirection)) b.syntax_error(c.token());
                return value;
            }
            default:
                return named(b, c);
        }
    }
    switch (c.symbol()) {
        case sql::IDENT:
            return named(b, c);
        case sql::INTEGER:
        case sql::NUMERIC:
            c.skip();
            return number_constant(b, token);
        case sql::STRING:
            c.skip();
            return string_constant(b, token);
        case sql::BIT_STRING:
            c.skip();
            return bit_constant(b, token);
        case sql::PARAM: {
            auto* param = b.make<ast::Param>(location);
            std::string_view digits = b.raw(token).substr(1);
            while (digits.size() > 1 && digits.front() == '0') digits.remove_prefix(1);
            std::int64_t number = 0;
            for (char digit : digits.substr(0, 11)) number = number * 10 + (digit - '0');
            param->number = static_cast<int>(std::min<std::int64_t>(number, INT32_MAX));
            c.skip();
            return with_steps(b, param, c);
        }
        default:
            return keyword_expr(b, c);
    }
}

ast::IndirectionStep step(BuildContext& b, Cursor c) {
    using Kind = ast::IndirectionStep::Kind;
    ast::IndirectionStep step;
    step.location = b.place(c.token());
    if (c.accept(sql::DOT)) {
        step.kind = c.is(sql::STAR) ? Kind::kStar : Kind::kField;
        if (step.kind == Kind::kField) step.field = ident(b, c);
        return step;
    }
    c.accept(sql::LB);
    step.kind = Kind::kIndex;
    if (c.is_rule(sql::RuleExpr)) step.upper = expr_next(b, c);
    if (c.accept(sql::COLON)) {
        step.kind = Kind::kSlice;
        step.lower = std::exchange(step.upper, nullptr);
        if (c.is_rule(sql::RuleExpr)) step.upper = expr_next(b, c);
    }
    return step;
}

const ast::SelectStatement* bare_query(BuildContext& b, Cursor primary) {
    if (!primary.is_rule(sql::RuleParenthesis)) return nullptr;
    Cursor inner = primary.enter();
    return primary.done() ? query_in_parenthesis(b, inner) : nullptr;
}

const ast::SelectStatement* enclosed_query(BuildContext& b, Cursor c) {
    b.check_stack();
    c.accept(sql::LP);
    if (c.is_rule(sql::RuleNestedQuery)) return nested_query(b, c.enter());
    if (!c.is_rule(sql::RuleExpr)) return nullptr;
    Cursor inner = c.enter();
    bool is_only = c.is(sql::RP) || c.is_rule(sql::RuleQueryTail);
    if (!is_only || !inner.is_rule(sql::RulePrimary)) return nullptr;
    Cursor primary = inner.enter();
    if (!inner.done()) return nullptr;
    const ast::SelectStatement* query = bare_query(b, primary);
    return query ? optional_tail(b, query, c) : nullptr;
}

}  // namespace

const ast::Expr* primary(BuildContext& b, Cursor c) {
    const ast::Expr* result = primary_head(b, c);
    while (c.is(sql::TYPECAST)) {
        int location = b.place(c.take_token());
        result = make_cast(b, result, type_name(b, c.enter()), location);
    }
    if (!c.done()) b.syntax_error(c.token());
    return result;
}

// Returns true for functions that are called without parentheses, such as current_date.
bool is_value_function(std::uint32_t word) {
    return (word >= sql::K_CURRENT_CATALOG && word <= sql::K_CURRENT_USER) ||
           word == sql::K_LOCALTIME || word == sql::K_LOCALTIMESTAMP || word == sql::K_USER ||
           word == sql::K_SESSION_USER;
}

// Returns true if a sqlFunction node is only a keyword without parentheses, used as a column or table name.
bool is_bare_name(Cursor function) {
    if (function.is_rule()) function = function.peek();
    std::uint32_t word = function.take_symbol();
    return function.done() && !is_value_function(word);
}

std::vector<ast::IndirectionStep> steps(BuildContext& b, Cursor& c) {
    std::vector<ast::IndirectionStep> result;
    while (c.is_rule(sql::RuleIndirection)) {
        result.push_back(step(b, c.enter()));
        if (result.back().kind == ast::IndirectionStep::Kind::kStar &&
            c.is_rule(sql::RuleIndirection)) {
            refuse(
                error(SqlState::kSyntaxError, "improper use of \"*\"").at(result.back().location));
        }
    }
    return result;
}

// Returns a cursor into the parentheses that make up all of `primary`, as IN and ANY require. Anything else is a syntax
// error.
Cursor only_parenthesis(BuildContext& b, Cursor primary, std::uint32_t token) {
    if (!primary.is_rule(sql::RuleParenthesis)) b.syntax_error(token);
    Cursor inner = primary.enter();
    if (!primary.done()) b.syntax_error(primary.token());
    return inner;
}

// Returns the query in (SELECT ...), ((SELECT ...)) or ((SELECT ...) UNION ...), or nullptr if the parentheses contain
// an expression.
const ast::SelectStatement* query_in_parenthesis(BuildContext& b, Cursor c) {
    const ast::SelectStatement* query = enclosed_query(b, c);
    if (!query) return nullptr;
    const std::uint32_t first = c.token();
    while (!c.done()) c.skip();
    hash_text(b, *query, first, c.token());
    return query;
}

const ast::Expr* number_constant(BuildContext& b, std::uint32_t token) {
    if (b.type(token) == sql::INTEGER)
        return b.note_literal(
            integer_constant(b, static_cast<int>(integer_value(b, token)), b.place(token)), token);
    auto* constant = b.make<ast::Constant>(b.place(token));
    constant->type = ast::Constant::Type::kNumeric;
    constant->text = b.arena().copy(number_text(b, token));
    return b.note_literal(constant, token);
}

const ast::Expr* integer_constant(BuildContext& b, int value, int location) {
    auto* constant = b.make<ast::Constant>(location);
    constant->type = ast::Constant::Type::kInteger;
    constant->integer = value;
    return constant;
}

}  // namespace aerolith::build
