#include "planner/bind/literal_parameters.h"

#include <boost/algorithm/string/predicate.hpp>

#include "planner/logical/parameters.h"
#include "types/range/range_type_info.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns whether the text, if it is read as a date or a time, depends on the clock.
bool names_current_time(std::string text) {
    std::erase(text, '\\');  // an escape in an array or a range
    const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0; };
    for (auto from = text.begin(); from != text.end();) {
        const auto begin = std::find_if(from, text.end(), is_letter);
        from = std::find_if_not(begin, text.end(), is_letter);
        const std::string_view word(begin, from);
        for (const std::string_view special : {"now", "today", "tomorrow", "yesterday"})
            if (word.size() == special.size() && boost::iequals(word, special)) return true;
    }
    return false;
}

/// Returns whether the type's input function alone produces the same value as a literal would. This is not so for
/// intervals, whose input depends on the type modifier, or for user-defined arrays, composites and ranges, which can
/// contain domains.
bool parses_like_literal(Oid oid) {
    const TypeInfo& type = type_info(base_type({oid}).oid);
    const RangeTypeInfo* range = type.oid < kFirstCatalogType ? nullptr : find_range_type(type.oid);
    if (range && range->element >= kFirstCatalogType) return false;
    return type.parse && type.kind != 'p' && type.oid != type_oid::kInterval &&
           type.element != type_oid::kInterval &&
           (type.oid < kFirstCatalogType || (type.kind != 'c' && type.category != 'A'));
}

Result<Value> parse_constant(const ast::Constant& constant, Oid type,
                             const FormatSettings& format) {
    Result<Value> parsed = parse_typed(constant.text, {type}, format);
    if (!parsed.ok()) return parsed.take_error().at(constant.location);
    return parsed;
}

Result<Value> number_value(const ast::Constant& constant, const FormatSettings& format) {
    if (constant.text.find_first_not_of("-0123456789") == std::string_view::npos) {
        if (Result<Value> wide = parse_constant(constant, type_oid::kInt8, format); wide.ok()) {
            // -2147483648 arrives here because its digits overflow int4 without the sign.
            const auto number = wide->as<std::int64_t>();
            return std::in_range<std::int32_t>(number)
                       ? Value::int4(static_cast<std::int32_t>(number))
                       : *wide;
        }
    }
    return parse_constant(constant, type_oid::kNumeric, format);
}

}  // namespace

Result<Value> constant_value(const ast::Constant& constant, const FormatSettings& format) {
    switch (constant.type) {
        case ast::Constant::Type::kNull:
            return Value::null({type_oid::kUnknown});
        case ast::Constant::Type::kBoolean:
            return Value::boolean(constant.integer != 0);
        case ast::Constant::Type::kInteger:
            return Value::int4(constant.integer);
        case ast::Constant::Type::kString:
            return Value::of<std::string_view>({type_oid::kUnknown}, constant.text);
        case ast::Constant::Type::kNumeric:
            return number_value(constant, format);
        case ast::Constant::Type::kBitString:
            return parse_constant(constant, type_oid::kBit, format);
    }
    UNREACHABLE();
}

void LiteralParameters::add(const ast::Constant& literal, Oid type) {
    parameters_.emplace(&literal, Parameter{static_cast<std::uint32_t>(types_.size())});
    types_.push_back(type);
}

ExprPtr LiteralParameters::bind(const ast::Constant& constant) {
    const auto found = parameters_.find(&constant);
    if (found == parameters_.end()) {
        if (constant.type == ast::Constant::Type::kString &&
            names_current_time(std::string(constant.text)))
            is_reusable_ = false;
        return nullptr;
    }
    auto& [index, is_bound] = found->second;
    is_bound = true;
    // A string is unknown at each use, so that two uses as different types are a conflict.
    return make_expr(ExprKind::kParameter, {types_[index]}, {}, constant.location,
                     ParameterRef{index});
}

bool LiteralParameters::is_reusable(const LogicalOp& plan, const std::vector<Oid>& deduced) const {
    // A literal that was not bound is syntax, as in ORDER BY 1.
    if (!is_reusable_ || !std::ranges::all_of(deduced, parses_like_literal) ||
        !std::ranges::all_of(parameters_, [](const auto& each) { return each.second.is_bound; }))
        return false;
    if (empty()) return true;
    bool has_other_type = false, sorts = false, counts_calls = false;
    for_each_operator(plan, [&](const LogicalOp& op) {
        sorts |= op.kind == LogicalKind::kSort || op.kind == LogicalKind::kAggregate ||
                 op.kind == LogicalKind::kDistinct || op.kind == LogicalKind::kWindow;
        for_each_expr(op, [&](const Expr& expr) {
            if (!contains_kind(expr, ExprKind::kParameter)) return;
            counts_calls |= op.kind == LogicalKind::kProjectSet || is_volatile(expr);
            walk(expr, [&](const Expr& node) {
                const auto* parameter = std::get_if<ParameterRef>(&node.payload);
                has_other_type |= parameter && (parameter->index >= deduced.size() ||
                                                deduced[parameter->index] != node.type.oid);
            });
        });
    });
    // In SELECT random() * 5 ORDER BY random() * 5, the equal literals make it one call. The same
    // holds for set-returning functions.
    return !has_other_type && !(sorts && counts_calls);
}

}  // namespace aerolith
