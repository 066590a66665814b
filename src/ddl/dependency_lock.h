#pragma once

#include "ddl/statement_context.h"

namespace aerolith {

/// Locks a schema, relation, type or other object until the transaction ends. DDL takes the lock in shared mode to
/// refer to the object, and in exclusive mode to drop it or change its fields. Queries never take these locks.
inline Status lock_for_dependency(Oid object, bool is_exclusive, StatementContext& context) {
    constexpr std::uint32_t kDependencyLocks = 2608;  // the OID of pg_depend
    TRY(context.transaction().lock_object(
        LockClass::kObject, kDependencyLocks, std::uint64_t{context.database()} << 32 | object,
        is_exclusive ? RelationLockMode::kAccessExclusive : RelationLockMode::kAccessShare));
    return {};
}

}  // namespace aerolith
