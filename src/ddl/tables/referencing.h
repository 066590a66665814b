#pragma once

#include "ddl/statement_context.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// Describes the constraint at position `constraint` of `table` and the table that it references. REQUIRES: the
/// constraint is a foreign key or a deferrable unique constraint.
ForeignKeyUse foreign_key_use(const RelationPtr& table, std::size_t constraint,
                              const Catalog& catalog);
/// Returns the foreign keys that reference `relation`, in OID order. Includes self-references only if `with_own` is
/// true.
std::vector<ForeignKeyUse> referencing_constraints(const RelationDescriptor& relation,
                                                   const Catalog& catalog, bool with_own = false);
/// Like referencing_constraints(), but also returns the foreign keys that reference a partitioned ancestor of `table`.
std::vector<ForeignKeyUse> references_to_rows(const RelationDescriptor& table,
                                              const Catalog& catalog, bool with_own = false);

/// Drops the foreign keys that rely on `index` of `table`. Without `cascade`, fails with 2BP01 if there are any; `what`
/// names the dropped object in that error.
Status drop_references_through(const IndexDescriptor& index, const RelationDescriptor& table,
                               std::string_view what, bool cascade, StatementContext& context);

}  // namespace aerolith
