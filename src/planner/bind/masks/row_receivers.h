#pragma once

#include <map>
#include <set>

#include "planner/bind/bind_environment.h"

// Finds the functions to which the definition of a table passes stored values: ValueExit::kFunction of catalog/exits.h.
namespace aerolith {

class BindContext;

/// Stored expressions by the name of their object. Some are null.
using NamedRowExpressions = std::multimap<std::string_view, StoredTree>;

/// Returns the keys and the predicate of an index, or of all indexes of `table`.
NamedRowExpressions index_row_expressions(const IndexDescriptor& index);
NamedRowExpressions index_row_expressions(const RelationDescriptor& table);
/// Like index_row_expressions(), for all expressions that check or complete a written row.
NamedRowExpressions written_row_expressions(const RelationDescriptor& table,
                                            const Catalog& catalog);
/// Returns the partition keys of `partition` and its ancestors, as expressions of `table`, which has the same columns.
NamedRowExpressions partition_row_expressions(const RelationDescriptor& partition,
                                              const RelationDescriptor& table,
                                              const Catalog& catalog);

/// Returns whether `tree` calls a user-defined or volatile function, which could store or send its arguments.
bool can_keep_values(const BoundTree& tree, const Catalog& catalog);

/// Values that code with side effects receives, and can therefore keep.
struct PassedValues {
    std::set<std::int16_t> columns = {};
    /// True if a function belongs to a role other than the current one and the table's owner.
    bool reach_other_role = false;
};

/// Returns the columns that `tree`, an expression of `table`, can pass to a user-defined or volatile function. Fails
/// with 42501 if one of them is masked for the owner of such a function.
Result<PassedValues> pass_to_functions(const RelationPtr& table, const BoundTree& tree,
                                       const BindEnvironment& environment);

/// Does the same for the triggers, expressions and domains of each table that the statement writes, and adds the
/// columns to RelationAccess::disclosed.
Status pass_written_rows(BindContext& context);

/// Does the same for `tree`, a row policy or mask of `table` that the statement evaluates for stored rows. Adds all its
/// columns to RelationAccess::disclosed.
Status pass_to_policy(BindContext& context, const RelationDescriptor& table, const BoundTree& tree);

}  // namespace aerolith
