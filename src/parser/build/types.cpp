#include "parser/build/types.h"

#include "parser/ast/expressions.h"
#include "parser/build/names.h"
#include "parser/build/operators.h"
#include "parser/build/primary.h"

namespace aerolith::build {

namespace {

ast::ExprList modifiers(BuildContext& b, Cursor c) {
    return expr_list(b, c.skipped(sql::LP));
}

void simple_type(BuildContext& b, Cursor c, ast::TypeName& type) {
    if (c.is_rule(sql::RuleBuiltinType)) {
        builtin_type(b, c.enter(), type);
    } else if (c.is_rule(sql::RuleIntervalType)) {
        Cursor interval = c.enter();
        interval.skip();
        interval_type(b, interval, type);
    } else {
        bool is_double = b.type(c.token()) == sql::K_DOUBLE;
        std::vector<std::string_view> parts{ident(b, c)};
        if (is_double && c.accept(sql::K_PRECISION)) return set_system_type(b, type, "float8");
        dotted_tail(b, c, parts);
        type.name = {b.list(parts), type.location};
        if (c.is_rule(sql::RuleTypeModifiers)) type.type_modifiers = modifiers(b, c.enter());
    }
}

void float_type(BuildContext& b, Cursor& c, ast::TypeName& type) {
    set_system_type(b, type, "float8");
    if (!c.is_rule(sql::RuleTypeModifiers)) return;
    Cursor peeked = c.peek();
    peeked.skip();
    int location = b.place(peeked.token());
    ast::ExprList precision = modifiers(b, c.enter());
    const auto* digits = precision[0]->try_as<ast::Constant>();
    if (precision.size() != 1 || digits == nullptr ||
        digits->type != ast::Constant::Type::kInteger) {
        b.syntax_error(peeked.token());
    }
    if (digits->integer < 1) {
        refuse(error(SqlState::kInvalidParameterValue,
                     "precision for type float must be at least 1 bit")
                   .at(location));
    }
    if (digits->integer > 53) {
        refuse(error(SqlState::kInvalidParameterValue,
                     "precision for type float must be less than 54 bits")
                   .at(location));
    }
    if (digits->integer <= 24) set_system_type(b, type, "float4");
}

}  // namespace

void set_system_type(BuildContext& b, ast::TypeName& type, std::string_view name) {
    type.name = system_name(b, name);
    type.name.location = type.location;
}

const ast::TypeName* system_type(BuildContext& b, std::string_view name) {
    auto* type = b.make<ast::TypeName>();
    set_system_type(b, *type, name);
    return type;
}

const ast::TypeName* type_name(BuildContext& b, Cursor c) {
    auto* type = b.make<ast::TypeName>();
    type->set_of = c.accept(sql::K_SETOF);
    type->location = b.place(c.token());
    simple_type(b, c.enter(), *type);
    std::vector<int> bounds;
    if (c.accept(sql::K_ARRAY) && c.done()) bounds.push_back(-1);
    while (c.accept(sql::LB)) {
        bounds.push_back(c.is(sql::INTEGER) ? static_cast<int>(integer_next(b, c)) : -1);
        c.accept(sql::RB);
    }
    type->array_bounds = b.list(bounds);
    return type;
}

void builtin_type(BuildContext& b, Cursor c, ast::TypeName& type, bool is_of_literal) {
    std::uint32_t keyword = c.symbol();
    int location = b.place(c.take_token());
    if (keyword == sql::K_NATIONAL) c.skip();
    bool varying = c.accept(sql::K_VARYING);
    if (keyword == sql::K_FLOAT) return float_type(b, c, type);
    if (c.is_rule(sql::RuleTypeModifiers)) type.type_modifiers = modifiers(b, c.enter());
    bool with_zone = c.is(sql::WITH_LA);
    constexpr std::pair<std::uint32_t, std::string_view> kNames[] = {
        {sql::K_INT, "int4"},        {sql::K_INTEGER, "int4"}, {sql::K_SMALLINT, "int2"},
        {sql::K_BIGINT, "int8"},     {sql::K_REAL, "float4"},  {sql::K_BOOLEAN, "bool"},
        {sql::K_DECIMAL, "numeric"}, {sql::K_DEC, "numeric"},  {sql::K_NUMERIC, "numeric"},
        {sql::K_VARCHAR, "varchar"}};
    if (const auto name = keyword_value(kNames, keyword)) return set_system_type(b, type, *name);
    if (keyword == sql::K_TIME) return set_system_type(b, type, with_zone ? "timetz" : "time");
    if (keyword == sql::K_TIMESTAMP)
        return set_system_type(b, type, with_zone ? "timestamptz" : "timestamp");
    bool is_bit = keyword == sql::K_BIT;
    set_system_type(b, type,
                    is_bit ? (varying ? "varbit" : "bit") : (varying ? "varchar" : "bpchar"));
    if (!varying && !is_of_literal && type.type_modifiers.empty()) {
        type.type_modifiers =
            b.one<const ast::Expr*>(integer_constant(b, 1, is_bit ? location : -1));
    }
}

// Builds the precision "(p)" or the field list that follows INTERVAL.
void interval_type(BuildContext& b, Cursor& c, ast::TypeName& type) {
    set_system_type(b, type, "interval");
    if (c.accept(sql::LP)) {
        type.type_modifiers = b.list(std::vector<const ast::Expr*>{
            integer_constant(b, ast::kIntervalFullRange, -1), number_constant(b, c.token())});
        c.skip();
        c.accept(sql::RP);
    } else if (c.is_rule(sql::RuleIntervalFields)) {
        type.type_modifiers = interval_fields(b, c.enter());
    }
}

ast::ExprList interval_fields(BuildContext& b, Cursor c) {
    constexpr std::pair<std::uint32_t, int> kFields[] = {
        {sql::K_YEAR, ast::kIntervalYear},     {sql::K_MONTH, ast::kIntervalMonth},
        {sql::K_DAY, ast::kIntervalDay},       {sql::K_HOUR, ast::kIntervalHour},
        {sql::K_MINUTE, ast::kIntervalMinute}, {sql::K_SECOND, ast::kIntervalSecond}};
    int location = b.place(c.token());
    int mask = 0;
    std::vector<const ast::Expr*> result(1);
    bool in_range = false;
    std::size_t last = 0;
    for (; !c.done(); c.skip()) {
        std::uint32_t word = b.type(c.token());
        if (word == sql::K_TO) {
            in_range = true;
            continue;
        }
        std::size_t field = 0;
        while (kFields[field].first != word) ++field;
        for (std::size_t i = in_range ? last + 1 : field; i <= field; ++i)
            mask |= kFields[i].second;
        last = field;
        if (c.is_rule(sql::RuleIntervalSecond)) {
            Cursor second = c.peek();
            second.skip();
            if (second.accept(sql::LP)) result.push_back(number_constant(b, second.token()));
        }
    }
    result[0] = integer_constant(b, mask, location);
    return b.list(result);
}

}  // namespace aerolith::build
