#pragma once

#include <string>

#include "catalog/bound_tree.h"
#include "planner/deparse/catalog_names.h"

// Deparses definitions stored in the catalog (BoundTree) into SQL text, using the current names of the objects that
// they reference. Printing needs no privileges, and fails only if the catalog lacks an object that the definition
// uses.
namespace aerolith {

class EvalContext;
struct VirtualTable;

struct PrintOptions {
    CatalogNames names;
    EvalContext& eval;
    bool pretty = false;  ///< omits redundant parentheses
    /// Prints constants in the standard formats instead of by the session's settings.
    bool has_standard_formats = false;
};

/// Returns `tree` as SQL; a statement has no final semicolon. `table` is the relation that the tree belongs to, or
/// domain_row(); it may be null for a default.
Result<std::string> print_tree(const BoundTree& tree, const RelationDescriptor* table,
                               const PrintOptions& options);

/// Returns the table's WITH (...) options as "name=value" strings, as in pg_class.reloptions.
Result<std::vector<std::string>> print_table_options(const RelationDescriptor& table,
                                                     const PrintOptions& options);

/// Returns the query of a system view, without the final semicolon.
Result<std::string> print_system_view(const VirtualTable& view, const PrintOptions& options);

/// Returns RETURN ... or BEGIN ATOMIC ... END. REQUIRES: the routine has a SQL-standard body.
Result<std::string> print_standard_body(const FunctionDescriptor& routine,
                                        const PrintOptions& options);

/// Returns the name or expression of a column of an index or partition key.
Result<std::string> print_key(const IndexColumn& key, const RelationDescriptor& table,
                              const PrintOptions& options);

/// Returns the partition constraint of `table` as SQL, or an empty string if it has none. See
/// bind_partition_condition().
Result<std::string> print_partition_condition(const RelationDescriptor& table,
                                              const PrintOptions& options);

}  // namespace aerolith
