#pragma once

#include <functional>

#include "parser/ast/dml.h"
#include "planner/bind/bound_statement.h"
#include "planner/bind/scope.h"

// Binds RETURNING, including its references to the old and the new version of each row.
namespace aerolith {

class BindContext;

/// Returns the range table entry for OLD or for NEW, which will have the name `alias`.
using RowVersionMaker = std::function<Result<ScopeTable>(bool is_old, std::string_view alias)>;

/// Binds the items of RETURNING, adding OLD and NEW to `scope` if the clause renames or needs them. A list that is
/// valid without them keeps its meaning from PostgreSQL 15, where `new` may be the variable of a trigger function.
Result<std::vector<ProjectItem>> bind_returning_list(BindContext& context,
                                                     const ast::Returning& syntax, Scope& scope,
                                                     const RowVersionMaker& make_version);

/// Makes the first table of `scope`, the scanned target of `modify`, refer to the written row instead.
void show_written_row(BindContext& context, LogicalModify& modify, Scope& scope);

/// Binds RETURNING into `modify` and describes its result in `bound`. The target is `scope.tables[target]`, and refers
/// to the written row, or for DELETE to the scanned row.
Status bind_returning(BindContext& context, const ast::Returning& syntax, LogicalModify& modify,
                      Scope& scope, BoundStatement& bound, std::size_t target = 0);

}  // namespace aerolith
