#pragma once

#include "catalog/descriptors.h"
#include "functions/eval_context.h"

namespace aerolith {

/// The cost of a small call to another node.
inline constexpr double kRemoteCallCost = 180;

/// Returns the estimated fraction of the table's rows that only other nodes store.
inline double remote_row_fraction(const RelationDescriptor& table, EvalContext& eval) {
    if (eval.other_nodes() == 0) return 0;
    const Result<Value> fraction =
        eval.catalog_function("remote_row_fraction", {Value::int8(table.storage)});
    return fraction.ok() ? fraction->as<double>() : 0;
}

/// Returns whether a plan should expect to read rows of the table from other nodes.
inline bool expects_remote_rows(const RelationDescriptor& table, EvalContext& eval) {
    return may_be_remote(table) || remote_row_fraction(table, eval) > 0;
}

}  // namespace aerolith
