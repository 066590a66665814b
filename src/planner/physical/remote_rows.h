#pragma once

#include "catalog/descriptors.h"
#include "functions/eval_context.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// The cost of a small call to another node.
inline constexpr double kRemoteCallCost = 180;

/// Returns the estimated fraction of the rows or entries in `storage` that only other nodes store.
inline double remote_row_fraction(IndexId storage, EvalContext& eval) {
    return eval.other_nodes() == 0 ? 0 : eval.remote_row_fraction(storage);
}

inline double remote_row_fraction(const PhysicalScan& scan, EvalContext& eval) {
    return remote_row_fraction(scan.index_only ? scan.index->storage : scan.table->storage, eval);
}

/// Returns whether a plan should expect to read rows of the table from other nodes.
inline bool expects_remote_rows(const RelationDescriptor& table, EvalContext& eval) {
    return may_be_remote(table) || remote_row_fraction(table.storage, eval) > 0;
}

}  // namespace aerolith
