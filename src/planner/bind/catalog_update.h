#pragma once

#include "planner/bind/binder.h"

namespace aerolith {

/// Binds an UPDATE of kUpdatableCatalogColumns as a query that calls aerolith.update_catalog() for each matching row and
/// assigned column. Returns nullopt for any other statement.
Result<std::optional<BoundStatement>> bind_catalog_update(BindContext& context,
                                                          const ast::Statement& statement);

}  // namespace aerolith
