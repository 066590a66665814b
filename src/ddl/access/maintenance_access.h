#pragma once

#include "catalog/maintain_privilege.h"
#include "ddl/access/authorize.h"

namespace aerolith {

/// Returns whether the current role owns the table or has the MAINTAIN privilege on it.
inline bool may_maintain(const RelationDescriptor& table, CatalogView& context) {
    return authority_of(context).on(context.current_role(), table) & privilege::kMaintain;
}

/// Fails with 42501 unless may_maintain() is true. The message is that of PostgreSQL 15.
inline Status require_maintain(const RelationDescriptor& table, StatementContext& context) {
    return may_maintain(table, context) ? Status() : require_owner(table, context);
}

}  // namespace aerolith
