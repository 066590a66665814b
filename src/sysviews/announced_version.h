#pragma once

#include "catalog/descriptors.h"
#include "session/system_view_context.h"

// What the catalogs show to a session that has chosen an older aerolith.announced_version. An older pg_dump would lose
// or misprint these definitions, so they appear in forms that it prints correctly.
namespace aerolith {

/// Returns the major version that is announced to the session.
inline int announced_version(CatalogView& session) {
    return std::stoi(session.eval().setting("aerolith.announced_version", false).value());
}

/// Returns pg_constraint.contype, or 0 if the constraint is not listed.
inline char listed_kind(const ConstraintDescriptor& constraint, int version) {
    if (version >= 18) return constraint.kind;
    // pg_dump prints checks and exclusion constraints with pg_get_constraintdef(), but rebuilds keys from their columns.
    if (constraint.kind == 'n') return constraint.validated && !constraint.no_inherit ? 0 : 'c';
    return constraint.operators.empty() ? constraint.kind : 'x';
}

}  // namespace aerolith
