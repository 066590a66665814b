#include "planner/logical/document_path.h"

#include <algorithm>

#include "planner/logical/comparisons.h"
#include "types/large_value.h"

namespace aerolith {
namespace {

std::optional<DocumentStep::Kind> document_step_of(const Expr& call) {
    if (call.kind != ExprKind::kFunction || call.children.size() < 2 ||
        call.children[0]->type.oid != type_oid::kJsonb || call.call().function->routine)
        return std::nullopt;
    if (call.children[1]->type.oid == type_oid::kJsonpath) return DocumentStep::Kind::kJsonPath;
    const std::string_view name = call.call().function->signature.name;
    if (name.starts_with("jsonb_object_field") || name.starts_with("jsonb_array_element") ||
        name.starts_with("jsonb_extract_path"))
        return DocumentStep::Kind::kMember;
    if (name == "jsonb_exists") return DocumentStep::Kind::kKey;
    if (name == "jsonb_contains") return DocumentStep::Kind::kContained;
    return std::nullopt;
}

/// Returns whether the call is = or <> of text or bytea, for which values of different lengths differ.
bool compares_bytes(const Expr& call) {
    return is_call_of(call, 67) || is_call_of(call, 157) || is_call_of(call, 1948) ||
           is_call_of(call, 1953);
}

bool reads_outline(const Expr& call) {
    // array_ndims, array_dims, array_lower, array_upper, array_length, cardinality, jsonb_array_length, jsonb_typeof and
    // length(tsvector)
    constexpr Oid kFunctions[] = {748, 747, 2091, 2092, 2176, 3179, 3207, 3210, 3711};
    return call.kind == ExprKind::kFunction &&
           std::ranges::count(kFunctions, call.call().function->spec->oid) > 0;
}

/// A scan evaluates an operand also for rows that a condition or a CASE would exclude, so no value of theirs may make
/// that costly.
bool is_cheap_call(const Expr& call) {
    constexpr Oid kTextConcatenation = 1258;
    const auto is_integer = [](const ExprPtr& child) { return is_integer_type(child->type.oid); };
    return is_call_of(call, kTextConcatenation) ||
           (is_integer_type(call.type.oid) && std::ranges::all_of(call.children, is_integer));
}

}  // namespace

bool is_plain_operand(const Expr& expr) {
    if (expr.kind == ExprKind::kConstant || expr.kind == ExprKind::kParameter) return true;
    if (expr.kind == ExprKind::kColumn || expr.kind == ExprKind::kSlot) return true;
    const bool prints_integer =
        expr.kind == ExprKind::kInOut && expr.children[0]->type.oid == type_oid::kInt4;
    const bool is_pure_call = expr.kind == ExprKind::kFunction && !expr.call().function->routine &&
                              expr.call().function->spec->volatility == Volatility::kImmutable &&
                              (is_cheap_call(expr) || !(contains_kind(expr, ExprKind::kColumn) ||
                                                        contains_kind(expr, ExprKind::kSlot)));
    return (prints_integer || is_pure_call || expr.kind == ExprKind::kArray ||
            expr.kind == ExprKind::kRelabel) &&
           std::ranges::all_of(expr.children, [](const ExprPtr& child) {
               return child->type.oid < kFirstUserOid && is_plain_operand(*child);
           });
}

std::set<ColumnId> operand_columns(const std::vector<DocumentPath>& paths) {
    std::set<ColumnId> columns;
    for (const DocumentPath& path : paths)
        for (const DocumentStep& step : path) collect_columns(*step.operand, columns);
    return columns;
}

DocumentPath step_without_operand(DocumentStep::Kind kind) {
    return {{kind, make_constant(Value::int4(0))}};
}

std::optional<DocumentUse> large_value_use(const Expr& expr) {
    using enum DocumentStep::Kind;
    if (expr.children.empty() || !expr.children[0]) return std::nullopt;
    const Expr& value = strip_relabels(*expr.children[0]);
    if (value.kind != ExprKind::kColumn || !may_be_large(value.type)) return std::nullopt;
    DocumentUse use{value.column(), {}};
    const std::span<const ExprPtr> operands = std::span(expr.children).subspan(1);
    if (expr.kind == ExprKind::kIsNull || expr.kind == ExprKind::kIsNotNull) {
        // The test of a row depends on its fields, and a vector can convert its numerics.
        const TypeInfo& type = type_info(base_type(value.type).oid);
        if (type.kind != 'b' || type.oid == type_oid::kNumeric) return std::nullopt;
        use.path = step_without_operand(kPresence);
    } else if (reads_outline(expr)) {
        use.path = step_without_operand(kOutline);
        for (const ExprPtr& operand : operands) use.others.push_back(operand.get());
    } else if (compares_bytes(expr) && is_plain_operand(*operands[0])) {
        use.path = {{DocumentStep::Kind::kOutline, operands[0]->clone()}};
    } else if (expr.kind == ExprKind::kSubscript && operands.size() == (expr.get<bool>() ? 2 : 1) &&
               is_plain_operand(*operands.front()) && is_plain_operand(*operands.back())) {
        use.path = {{kElements, operands.front()->clone()}, {kElements, operands.back()->clone()}};
    } else {
        return std::nullopt;
    }
    return use;
}

std::optional<DocumentUse> document_use(const Expr& expr) {
    DocumentUse use{};
    for (const Expr* call = &expr;; call = call->children[0].get()) {
        if (call != &expr && call->kind == ExprKind::kColumn) {
            use.column = call->column();
            std::ranges::reverse(use.path);
            return use;
        }
        if (call != &expr && call->kind == ExprKind::kRelabel) continue;
        const std::optional<DocumentStep::Kind> kind = document_step_of(*call);
        if (!kind || (call != &expr && kind != DocumentStep::Kind::kMember)) return std::nullopt;
        const std::size_t steps = kind == DocumentStep::Kind::kMember ? call->children.size() : 2;
        for (std::size_t at = call->children.size(); at-- > 1;) {
            const Expr& argument = *call->children[at];
            if (at >= steps)
                use.others.push_back(&argument);
            else if (is_plain_operand(argument))
                use.path.push_back({*kind, argument.clone()});
            else
                return std::nullopt;
        }
    }
}

}  // namespace aerolith
