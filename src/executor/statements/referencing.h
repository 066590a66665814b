#pragma once

#include "executor/statements/statement_context.h"
#include "planner/logical/operators.h"

namespace aerolith {

/// REQUIRES: the constraint is a foreign key, or a deferrable unique one.
ForeignKeyUse foreign_key_use(const RelationPtr& table, std::size_t constraint,
                              const Catalog& catalog);
/// Foreign keys of other tables that refer to a relation, and its own to itself if they are asked
/// for.
std::vector<ForeignKeyUse> referencing_constraints(const RelationDescriptor& relation,
                                                   const Catalog& catalog, bool with_own = false);
/// Takes a foreign key away from its table.
Status drop_foreign_key(const ForeignKeyUse& use, StatementContext& context);
/// "constraint c_p_fkey on table c"
std::string describe_foreign_key(const ForeignKeyUse& use);
/// As referencing_constraints(), with those to the tables that it is a partition of.
std::vector<ForeignKeyUse> references_to_rows(const RelationDescriptor& table,
                                              const Catalog& catalog, bool with_own = false);

}  // namespace aerolith
