#include "parser/build/sql_functions.h"

// Functions that have special syntax in SQL.

#include "parser/ast/expressions.h"
#include "parser/ast/type_name.h"
#include "parser/build/calls.h"
#include "parser/build/json.h"
#include "parser/build/json_table.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/primary.h"
#include "parser/build/types.h"
#include "parser/build/xml.h"
#include "types/type_parts.h"

namespace aerolith::build {

namespace {

// current_date, current_timestamp(3), ...
const ast::Expr* value_function(BuildContext& b, Cursor& c, std::uint32_t word, int location) {
    auto* function = b.make<ast::SqlValueFunction>(location);
    using Kind = ast::SqlValueKind;
    constexpr std::pair<std::uint32_t, Kind> kKinds[] = {
        {sql::K_CURRENT_DATE, Kind::kCurrentDate},
        {sql::K_CURRENT_TIME, Kind::kCurrentTime},
        {sql::K_CURRENT_TIMESTAMP, Kind::kCurrentTimestamp},
        {sql::K_LOCALTIME, Kind::kLocalTime},
        {sql::K_LOCALTIMESTAMP, Kind::kLocalTimestamp},
        {sql::K_CURRENT_ROLE, Kind::kCurrentRole},
        {sql::K_CURRENT_USER, Kind::kCurrentUser},
        {sql::K_USER, Kind::kUser},
        {sql::K_SESSION_USER, Kind::kSessionUser},
        {sql::K_CURRENT_CATALOG, Kind::kCurrentCatalog},
        {sql::K_CURRENT_SCHEMA, Kind::kCurrentSchema}};
    function->value = keyword_value(kKinds, word).value_or(function->value);
    if (!c.accept(sql::LP)) return function;
    if (word == sql::K_CURRENT_SCHEMA) {  // current_schema() is an ordinary function.
        auto* plain = b.make<ast::FunctionCall>(location);
        plain->name = plain_name(b, "current_schema", location);
        return plain;
    }
    function->precision = static_cast<int>(integer_value(b, c.token()));
    return function;
}

// Builds the functions that take a plain argument list: COALESCE, GREATEST, LEAST, NULLIF and NORMALIZE.
const ast::Expr* list_function(BuildContext& b, Cursor& c, std::uint32_t word, int location) {
    c.accept(sql::LP);
    std::uint32_t list_token = c.token();
    ast::ExprList items = expr_list(b, c.enter());
    if (word == sql::K_COALESCE) {
        auto* coalesce = b.make<ast::CoalesceExpr>(location);
        coalesce->arguments = items;
        return coalesce;
    }
    if (word == sql::K_NULLIF) {
        if (items.size() != 2) b.syntax_error(items.size() < 2 ? c.token() : list_token);
        return make_operator(b, ast::OperatorKind::kNullIf, plain_name(b, "=", location), items[0],
                             items[1], location);
    }
    if (word == sql::K_NORMALIZE) {
        std::vector<const ast::Expr*> arguments(items.begin(), items.end());
        if (items.size() > 1) {
            const std::uint32_t last = c.token() - 1;
            constexpr std::uint32_t kForms[] = {sql::K_NFC, sql::K_NFD, sql::K_NFKC, sql::K_NFKD};
            if (items.size() > 2 || b.type(last - 1) != sql::COMMA ||
                std::ranges::count(kForms, b.type(last)) == 0)
                b.syntax_error(last);
            arguments[1] = text_constant(b, with_ascii_upper(b.raw(last)), items[1]->location);
        }
        return make_call(b, "normalize", b.list(arguments), location);
    }
    auto* minmax = b.make<ast::MinMaxExpr>(location);
    minmax->greatest = word == sql::K_GREATEST;
    minmax->arguments = items;
    return minmax;
}

const ast::Expr* extract(BuildContext& b, Cursor& c, int location) {
    c.accept(sql::LP);
    const int field_location = b.place(c.token());
    const ast::Expr* field = text_constant(b, string_or_ident(b, c), field_location);
    c.accept(sql::K_FROM);
    return make_call(b, "extract", {field, expr_next(b, c)}, location);
}

// Reads any comma-separated arguments, and builds a call that is resolved by search path.
const ast::FunctionCall* ordinary_call(BuildContext& b, Cursor& c, std::string_view name,
                                       int location) {
    auto* call = b.make<ast::FunctionCall>(location);
    call->name = plain_name(b, name, location);
    std::vector<ast::FunctionArgument> arguments;
    for (; c.is_rule(sql::RuleArgument); c.accept(sql::COMMA))
        arguments.push_back(argument(b, c.enter(), call->variadic));
    call->arguments = b.list(arguments);
    return call;
}

// substring(a, b, c) is an ordinary call resolved by search path. The keyword forms always call pg_catalog.substring.
const ast::Expr* substring(BuildContext& b, Cursor& c, int location) {
    c.accept(sql::LP);
    Cursor similar = c.is_rule(sql::RuleArgument) ? c.peek() : c;
    if (similar.is_rule(sql::RuleExpr)) {
        Cursor inner = similar.enter();
        const ast::Expr* text = climb(b, inner, 0, false);
        if (inner.accept(sql::K_SIMILAR)) {
            const ast::Expr* pattern = climb(b, inner, 7, false);
            if (!inner.accept(sql::K_ESCAPE))
                b.syntax_error(inner.done() ? c.token() : inner.token());
            return make_call(b, "substring", {text, pattern, climb(b, inner, 7, false)}, location);
        }
    }
    const ast::FunctionCall* call = ordinary_call(b, c, "substring", location);
    if (c.is(sql::RP) || c.done()) return call;
    if (call->arguments.size() != 1) b.syntax_error(c.token());
    const ast::Expr* from = nullptr;
    const ast::Expr* length = nullptr;
    while (c.is(sql::K_FROM) || c.is(sql::K_FOR)) {
        bool is_from = c.is(sql::K_FROM);
        c.skip();
        (is_from ? from : length) = expr_next(b, c);
    }
    const ast::Expr* text = call->arguments[0].value;
    if (length == nullptr) return make_call(b, "substring", {text, from}, location);
    if (from == nullptr) {
        return make_call(
            b, "substring",
            {text, integer_constant(b, 1, -1), make_cast(b, length, system_type(b, "int4"), -1)},
            location);
    }
    return make_call(b, "substring", {text, from, length}, location);
}

const ast::Expr* overlay(BuildContext& b, Cursor& c, int location) {
    c.accept(sql::LP);
    const ast::FunctionCall* call = ordinary_call(b, c, "overlay", location);
    if (!c.is(sql::K_PLACING)) return call;
    if (call->arguments.size() != 1) b.syntax_error(c.token());
    std::vector<const ast::Expr*> values{call->arguments[0].value};
    while (c.is(sql::K_PLACING) || c.is(sql::K_FROM) || c.is(sql::K_FOR)) {
        c.skip();
        values.push_back(expr_next(b, c));
    }
    return make_call(b, "overlay", b.list(values), location);
}

const ast::Expr* trim(BuildContext& b, Cursor& c, int location) {
    c.accept(sql::LP);
    std::string_view name = c.is(sql::K_LEADING)    ? "ltrim"
                            : c.is(sql::K_TRAILING) ? "rtrim"
                                                    : "btrim";
    if (!c.is_rule() && !c.is(sql::K_FROM)) c.skip();
    std::vector<const ast::Expr*> arguments;
    if (c.is_rule(sql::RuleExpr)) arguments.push_back(expr_next(b, c));
    if (c.accept(sql::K_FROM)) {
        ast::ExprList sources = expr_list(b, c.enter());
        arguments.insert(arguments.begin(), sources.begin(), sources.end());
    }
    while (c.accept(sql::COMMA)) arguments.push_back(expr_next(b, c));
    return make_call(b, name, b.list(arguments), location);
}

}  // namespace

const ast::Expr* sql_function(BuildContext& b, Cursor c) {
    if (c.is_rule(sql::RuleJsonFunction)) return json_function(b, c.enter());
    if (c.is_rule(sql::RuleXmlFunction)) return xml_function(b, c.enter());
    int location = b.place(c.token());
    std::uint32_t word = c.take_symbol();
    if (!c.is(sql::LP) && word == sql::K_COLLATION) {
        c.accept(sql::K_FOR);
        c.accept(sql::LP);
        return make_call(b, "pg_collation_for", {expr_next(b, c)}, location);
    }
    if (c.done() && !is_value_function(word)) b.syntax_error(c.token());
    switch (word) {
        case sql::K_CAST:
        case sql::K_TREAT: {
            c.accept(sql::LP);
            const ast::Expr* value = expr_next(b, c);
            c.accept(sql::K_AS);
            const ast::TypeName* type = type_name(b, c.enter());
            if (word == sql::K_CAST) return make_cast(b, value, type, location);
            return make_call(b, type->name.base(), {value}, location);
        }
        case sql::K_COALESCE:
        case sql::K_GREATEST:
        case sql::K_LEAST:
        case sql::K_NULLIF:
        case sql::K_NORMALIZE:
            return list_function(b, c, word, location);
        case sql::K_EXTRACT:
            return extract(b, c, location);
        case sql::K_SUBSTRING:
            return substring(b, c, location);
        case sql::K_OVERLAY:
            return overlay(b, c, location);
        case sql::K_TRIM:
            return trim(b, c, location);
        case sql::K_POSITION: {
            c.accept(sql::LP);
            const ast::Expr* part = restricted_expr(b, c);
            c.accept(sql::K_IN);
            return make_call(b, "position", {restricted_expr(b, c), part}, location);
        }
        default:
            return value_function(b, c, word, location);
    }
}

}  // namespace aerolith::build
