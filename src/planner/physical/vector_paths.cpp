#include "planner/physical/vector_paths.h"

#include "catalog/index_methods.h"
#include "catalog/native_code.h"
#include "catalog/operator_classes/operator_class.h"
#include "catalog/routine.h"
#include "catalog/vector_distance.h"

namespace aerolith {

bool reads_nearest_index(const LogicalOp& op) {
    if (op.kind == LogicalKind::kScan)
        return std::ranges::any_of(
            op.as<LogicalScan>().table->indexes,
            [](const IndexDescriptor& index) { return kind_of(index).nearest_path != nullptr; });
    return std::ranges::any_of(op.children,
                               [](const LogicalPtr& child) { return reads_nearest_index(*child); });
}

std::optional<AccessPath> vector_path(const LogicalScan& scan, const IndexDescriptor& index,
                                      const IndexExpressions* expressions, const OrderKey& first) {
    const Expr& call = *first.expr;
    const IndexColumn& column = index.columns[0];
    const OperatorClass* used = find_extension_class(column, index.method);
    if (!used || first.descending || first.nulls_first || call.kind != ExprKind::kFunction)
        return std::nullopt;
    const auto& routine = call.call().function->routine;
    if (!routine || !routine->native || routine->native->name() != used->distance->function)
        return std::nullopt;
    const KeyColumn key{.number = column.number,
                        .type = column.type,
                        .expr = column.number ? nullptr : expressions->columns[0].get()};
    for (std::size_t side = 0; side < 2; ++side) {
        const Expr& origin = *call.children[1 - side];
        if (!is_key(scan.columns, *call.children[side], key) || !usable_bound(scan.columns, origin))
            continue;
        AccessPath path;
        path.nearest_index = &index;
        path.distance = &call;
        path.range.shape = origin.clone();
        return path;
    }
    return std::nullopt;
}

}  // namespace aerolith
