#pragma once

#include "ddl/access/authorize.h"

namespace aerolith {

/// Returns whether the current role owns the table or has the MAINTAIN privilege on it.
inline bool may_maintain(const RelationDescriptor& table, CatalogView& context) {
    const AccessChecker authority = authority_of(context);
    return authority.owns(context.current_role(), table.owner) ||
           (authority.on(context.current_role(), table) & privilege::kMaintain);
}

/// Fails with 42501 unless may_maintain() is true.
inline Status require_maintain(const RelationDescriptor& table, StatementContext& context) {
    return may_maintain(table, context) ? Status() : permission_denied(table);
}

}  // namespace aerolith
