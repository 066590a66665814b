#include "ddl/inner_query.h"

#include <algorithm>
#include <set>

#include "catalog/cold_rows.h"
#include "common/assert.h"
#include "ddl/access/check_access.h"

namespace aerolith {

RelationLockMode lock_mode(TableAccess access) {
    switch (access) {
        case TableAccess::kRead:
            return RelationLockMode::kAccessShare;
        case TableAccess::kLockRows:
            return RelationLockMode::kRowShare;
        case TableAccess::kWrite:
            return RelationLockMode::kRowExclusive;
    }
    UNREACHABLE();
}

Result<BoundStatement> bind_and_lock(const std::function<Result<BoundStatement>()>& bind,
                                     StatementContext& context) {
    std::set<std::pair<Oid, RelationLockMode>> locked;
    for (;;) {
        BoundStatement bound = TRY(bind());
        const std::size_t before = locked.size();
        for (const TableUse& use : bound.tables) {
            const RelationLockMode mode = lock_mode(use.access);
            if (locked.emplace(use.table->oid, mode).second)
                TRY(context.transaction().lock_relation(use.table->oid, mode));
        }
        if (locked.size() == before) return bound;
        TRY(context.refresh_catalog());
    }
}

Result<BoundStatement> prepare_query(const std::function<Result<BoundStatement>()>& bind,
                                     StatementContext& context) {
    for (;;) {
        BoundStatement bound = TRY(bind_and_lock(bind, context));
        TRY(check_access(bound, context));
        TRY(check_readable(bound.tables));
        const std::uint64_t version = context.catalog().version();
        TRY(context.transaction().begin_statement());
        if (!can_change_while_locked(bound.tables)) return bound;
        TRY(context.refresh_catalog());
        if (context.catalog().version() == version) return bound;
    }
}

bool can_change_while_locked(std::span<const TableUse> tables) {
    return std::ranges::any_of(tables, [](const TableUse& use) {
        return use.table->partition_key || is_cold(*use.table);
    });
}

Status check_readable(const std::vector<TableUse>& tables) {
    for (const TableUse& use : tables) {
        if (use.table->populated) continue;
        return error(SqlState::kObjectNotInPrerequisiteState,
                     "materialized view \"{}\" has not been populated", use.table->name)
            .hint("Use the REFRESH MATERIALIZED VIEW command.");
    }
    if (std::ranges::none_of(tables, [](const TableUse& use) { return use.table->too_new; }))
        return {};
    return concurrent_update().detail(
        "A table was rewritten after this transaction took its snapshot.");
}

}  // namespace aerolith
