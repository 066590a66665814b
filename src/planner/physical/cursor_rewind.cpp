#include "planner/physical/cursor_rewind.h"

#include "planner/nodes/scan.h"
#include "planner/nodes/set_operation.h"

namespace aerolith {
namespace {

CursorRewind rewind_of_append(const PhysicalSetOperation& node, bool is_repeatable) {
    if (node.op != LogicalSetOperation::Op::kUnion || !node.all) return CursorRewind::kNone;
    CursorRewind all = CursorRewind::kRerun;
    for (const PhysicalPtr& child : node.children) {
        const CursorRewind own = cursor_rewind(*child, is_repeatable);
        if (own == CursorRewind::kNone) return own;
        all = std::max(all, own);
    }
    return all;
}

}  // namespace

CursorRewind cursor_rewind(const PhysicalNode& node, bool is_repeatable) {
    switch (node.kind) {
        case PlanKind::kScan:
            return is_repeatable && !static_cast<const PhysicalScan&>(node).distance
                       ? CursorRewind::kRerun
                       : CursorRewind::kStored;
        // A second run of these can return other rows, or ties in another order.
        case PlanKind::kSort:
        case PlanKind::kValues:
        case PlanKind::kSetFunction:
        case PlanKind::kVirtualScan:
        case PlanKind::kCteScan:
            return CursorRewind::kStored;
        case PlanKind::kProject:
        case PlanKind::kFilter:
        case PlanKind::kLimit:
        case PlanKind::kCte:
            return cursor_rewind(*node.children.back(), is_repeatable);
        case PlanKind::kSetOperation:
            return rewind_of_append(static_cast<const PhysicalSetOperation&>(node), is_repeatable);
        default:
            return CursorRewind::kNone;
    }
}

}  // namespace aerolith
