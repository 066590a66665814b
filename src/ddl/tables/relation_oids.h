#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Allocates the OIDs of a new relation, its row type and the array type of its rows.
inline Status allocate_relation_oids(RelationDescriptor& relation, StatementContext& context) {
    relation.row_array = TRY(context.new_oid());
    relation.row_type = TRY(context.new_oid());
    relation.oid = TRY(context.new_oid());
    return {};
}

}  // namespace aerolith
