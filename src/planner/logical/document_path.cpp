#include "planner/logical/document_path.h"

#include <algorithm>

namespace aerolith {
namespace {

bool is_plain_operand(const Expr& expr) {
    if (expr.kind == ExprKind::kConstant || expr.kind == ExprKind::kParameter) return true;
    const bool prints_integer =
        expr.kind == ExprKind::kInOut && expr.children[0]->type.oid == type_oid::kInt4;
    return (prints_integer || expr.kind == ExprKind::kArray || expr.kind == ExprKind::kRelabel) &&
           std::ranges::all_of(expr.children,
                               [](const ExprPtr& child) { return is_plain_operand(*child); });
}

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

}  // namespace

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
