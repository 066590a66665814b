#pragma once

#include <vector>

#include "executor/keys/key_table.h"
#include "planner/logical/expr.h"

namespace aerolith {

/// Returns the KeyEncoder columns for the given types, expressions or sort keys. The order is ascending unless a sort
/// key specifies otherwise.
inline std::vector<KeyEncoder::Column> key_columns(const std::vector<Type>& types) {
    std::vector<KeyEncoder::Column> columns;
    columns.reserve(types.size());
    for (const Type& type : types) columns.push_back({type.oid});
    return columns;
}
inline std::vector<KeyEncoder::Column> key_columns(const std::vector<Oid>& types) {
    std::vector<KeyEncoder::Column> columns;
    columns.reserve(types.size());
    for (const Oid type : types) columns.push_back({type});
    return columns;
}
inline std::vector<KeyEncoder::Column> key_columns(const std::vector<ExprPtr>& exprs) {
    std::vector<KeyEncoder::Column> columns;
    columns.reserve(exprs.size());
    for (const ExprPtr& expr : exprs) columns.push_back({expr->type.oid});
    return columns;
}
inline std::vector<KeyEncoder::Column> key_columns(const std::vector<SortKey>& keys) {
    std::vector<KeyEncoder::Column> columns;
    columns.reserve(keys.size());
    for (const SortKey& key : keys)
        columns.push_back({key.expr->type.oid, key.descending, key.nulls_first});
    return columns;
}

}  // namespace aerolith
