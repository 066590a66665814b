#pragma once

#include "executor/statements/statement_context.h"

namespace aerolith {

/// Locks a schema, relation, type or other object until the end of the transaction: in shared mode
/// for a definition that refers to it, or exclusively to drop it or to change its fields. Queries
/// never take these locks.
inline Status lock_for_dependency(Oid object, bool is_exclusive, StatementContext& context) {
    constexpr std::uint32_t kDependencyLocks = 2608;  // the OID of pg_depend
    TRY(context.transaction().lock_object(
        LockClass::kObject, kDependencyLocks, std::uint64_t{context.database()} << 32 | object,
        is_exclusive ? RelationLockMode::kAccessExclusive : RelationLockMode::kAccessShare));
    return {};
}

}  // namespace aerolith
