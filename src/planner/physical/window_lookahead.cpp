#include "planner/physical/window_lookahead.h"

#include "functions/function.h"

namespace aerolith {
namespace {

using Lookahead = std::optional<std::size_t>;

std::optional<std::int64_t> integer_constant(const Expr& expr) {
    if (expr.kind != ExprKind::kConstant || expr.value().is_null()) return std::nullopt;
    if (expr.type.oid == type_oid::kInt4) return expr.value().as<std::int32_t>();
    if (expr.type.oid == type_oid::kInt8) return expr.value().as<std::int64_t>();
    return std::nullopt;
}

Lookahead rows_after(std::optional<std::int64_t> offset, int direction) {
    if (!offset) return std::nullopt;
    return static_cast<std::size_t>(std::max<std::int64_t>(0, *offset * direction));
}

Lookahead frame_lookahead(const WindowSpecification& window) {
    using Kind = WindowFrameBound::Kind;
    if (window.end.kind == Kind::kCurrentRow) return 0;
    if (window.units != WindowSpecification::Units::kRows || !window.end.offset)
        return std::nullopt;
    if (window.end.kind == Kind::kPreceding) return 0;
    return rows_after(integer_constant(*window.end.offset), 1);
}

Lookahead call_lookahead(const Expr& expr, const WindowSpecification& window) {
    const auto& call = expr.get<WindowCall>();
    if (call.aggregate)
        return call.aggregate->spec->oid < kFirstUserOid ? frame_lookahead(window) : std::nullopt;
    switch (const WindowKind kind = call.function->spec->kind) {
        case WindowKind::kRowNumber:
        case WindowKind::kRank:
        case WindowKind::kDenseRank:
            return 0;
        case WindowKind::kPercentRank:
        case WindowKind::kCumeDist:
        case WindowKind::kNtile:
            return std::nullopt;
        case WindowKind::kLag:
        case WindowKind::kLead:
            return rows_after(expr.children.size() > 1 ? integer_constant(*expr.children[1]) : 1,
                              kind == WindowKind::kLead ? 1 : -1);
        case WindowKind::kFirstValue:
        case WindowKind::kLastValue:
        case WindowKind::kNthValue:
            return frame_lookahead(window);
    }
    UNREACHABLE();
}

}  // namespace

std::optional<std::size_t> window_lookahead(const LogicalWindow& op) {
    std::size_t rows = 0;
    for (const AggregateItem& item : op.calls) {
        const Lookahead needed = call_lookahead(*item.call, op.window);
        if (!needed) return std::nullopt;
        rows = std::max(rows, *needed);
    }
    return rows;
}

}  // namespace aerolith
