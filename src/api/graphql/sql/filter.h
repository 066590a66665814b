#pragma once

#include "api/graphql/language/expansion.h"
#include "api/graphql/sql/row_scope.h"

namespace aerolith::api::graphql {

/// Returns the condition of the argument "filter" of `selected`, or an empty fragment if there is none. Fails with 22023
/// for a null inside the filter, and for an empty object in the filter of an update or delete.
Result<Sql> filter_condition(const SelectedField& selected, RowScope& rows, ScopeFactory& scopes);

/// Returns the condition that relates the rows of `target` to the current row of `source`.
Sql join_condition(const schema::Relationship& link, RowScope& source, RowScope& target);

}  // namespace aerolith::api::graphql
