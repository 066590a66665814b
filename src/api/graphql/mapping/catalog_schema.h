#pragma once

#include "api/graphql/language/type_system.h"
#include "api/schema/model.h"

namespace aerolith::api::graphql {

/// The GraphQL schema of one role, for one version of the catalog. It has only objects that the role has privileges on.
struct CatalogSchema {
    explicit CatalogSchema(schema::ModelPtr model);

    schema::ModelPtr model;
    std::deque<schema::Table>
        function_results;  ///< The row types of functions that do not return a readable table.
    TypeSystem types;
};

}  // namespace aerolith::api::graphql
