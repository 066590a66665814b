#pragma once

#include "catalog/descriptors.h"
#include "common/error.h"
#include "parser/ast/dml.h"

namespace aerolith {

/// Returns the error (42703) for an INSERT or UPDATE target column that does not exist.
inline Error undefined_target_column(const RelationDescriptor& table, std::string_view name,
                                     int location) {
    return error(SqlState::kUndefinedColumn, "column \"{}\" of relation \"{}\" does not exist",
                 name, table.name)
        .at(location);
}

/// Returns whether `expr` is the keyword DEFAULT.
inline bool is_default(const ast::Expr& expr) {
    return expr.is<ast::SetToDefault>();
}

}  // namespace aerolith
