#pragma once

#include "catalog/catalog.h"
#include "parser/ast/statement.h"
#include "types/value.h"

// Derives the rows that event triggers see by comparing the catalog before and after a statement.
namespace aerolith {

/// A DDL statement and its effect on the catalog.
struct CatalogDifference {
    const ast::Statement& statement;
    std::string_view tag;
    const Catalog &before, &after;
    std::vector<Oid> objects;  // the objects whose descriptors were written, in that order
    Oid database = kInvalidOid;
    /// The relation that ALTER TABLE names. Its descriptor need not be among `objects`.
    Oid altered_relation = kInvalidOid;
};

using EventRows = std::vector<std::vector<Value>>;

/// Returns the rows of pg_event_trigger_dropped_objects().
EventRows dropped_objects(const CatalogDifference& difference);
/// Returns the rows of pg_event_trigger_ddl_commands().
EventRows ddl_commands(const CatalogDifference& difference);

}  // namespace aerolith
