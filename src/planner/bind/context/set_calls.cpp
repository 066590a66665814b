#include "planner/bind/context/set_calls.h"

namespace aerolith {
namespace {

constexpr std::string_view kMoveHint =
    "You might be able to move the set-returning function into a LATERAL FROM item.";

}  // namespace

Status SetCalls::reject_calls_since(const SetCalls& before, std::string_view construct) const {
    if (!any_since(before)) return {};
    return error(SqlState::kFeatureNotSupported, "set-returning functions are not allowed in {}",
                 construct)
        .hint(std::string(kMoveHint))
        .at(last_);
}

Status SetCalls::reject_boolean_calls_since(const SetCalls& before,
                                            std::string_view construct) const {
    if (!any_since(before)) return {};
    return error(SqlState::kDatatypeMismatch, "argument of {} must not return a set", construct)
        .at(last_);
}

Status reject_set_calls_in(std::span<const ExprPtr> arguments, std::string_view callee) {
    int location = -2;
    for (const ExprPtr& argument : arguments) {
        walk(*argument, [&](const Expr& node) {
            if (node.kind == ExprKind::kSetFunction && location == -2) location = node.location;
        });
    }
    if (location == -2) return {};
    return error(SqlState::kFeatureNotSupported,
                 "{} function calls cannot contain set-returning function calls", callee)
        .hint(std::string(kMoveHint))
        .at(location);
}

Error set_in_row_comparison(int location) {
    return error(SqlState::kDatatypeMismatch, "row comparison operator must not return a set")
        .at(location);
}

}  // namespace aerolith
