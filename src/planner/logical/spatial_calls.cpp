#include "planner/logical/spatial_calls.h"

#include "catalog/native_code.h"
#include "catalog/routine.h"
#include "catalog/spatial/spatial_class.h"

namespace aerolith {

std::string_view spatial_call_name(const Expr& expr) {
    if (expr.kind != ExprKind::kFunction || expr.children.size() < 2) return {};
    const FunctionCall& call = expr.call();
    if (call.op && call.op->oid < kFirstUserOid) return call.op->name;
    const Routine* routine = call.function->routine;
    return routine && routine->native ? routine->native->name() : std::string_view();
}

std::optional<SpatialMatch> spatial_match(const Expr& condition, std::size_t value) {
    const std::string_view name = spatial_call_name(condition);
    if (name.empty()) return std::nullopt;
    const Expr &tested = *condition.children[value], &operand = *condition.children[1 - value];
    const SpatialCall* call = find_spatial_call(name, tested.type.oid, operand.type.oid);
    if (!call) return std::nullopt;
    return SpatialMatch{&tested, &operand,
                        call->has_distance ? condition.children[2].get() : nullptr,
                        value == 0 ? call->on_left : call->on_right};
}

}  // namespace aerolith
