#pragma once

#include "catalog/catalog.h"
#include "parser/ast/statement.h"
#include "types/value.h"

/// What a statement has done, as the difference that it has made to the catalog.
namespace aerolith {

struct CatalogDifference {
    const ast::Statement& statement;
    std::string_view tag;
    const Catalog &before, &after;
    std::vector<Oid> objects;  // that it has written, in that order
};

using EventRows = std::vector<std::vector<Value>>;

/// Those of pg_event_trigger_dropped_objects().
EventRows dropped_objects(const CatalogDifference& difference);
/// Those of pg_event_trigger_ddl_commands().
EventRows ddl_commands(const CatalogDifference& difference);

}  // namespace aerolith
