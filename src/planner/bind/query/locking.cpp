#include "planner/bind/query/locking.h"

#include "catalog/column_masks.h"
#include "catalog/virtual_table.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/recheck.h"
#include "planner/bind/query/select_level.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

std::string_view clause_name(const ast::LockingClause& clause) {
    static constexpr std::string_view kNames[] = {"FOR KEY SHARE", "FOR SHARE", "FOR NO KEY UPDATE",
                                                  "FOR UPDATE"};
    return kNames[static_cast<int>(clause.strength)];
}

/// Returns the kind of FROM item, for the error message, if it cannot be locked; otherwise an empty string.
std::string_view unlockable_kind(const ScopeTable& table) {
    if (table.is_join_alias) return "a join";
    if (table.is_function) return "a function";
    return table.is_cte ? "a WITH query" : std::string_view();
}

Status lock_table(BindContext& context, const ast::LockingClause& clause, Scope& scope,
                  std::size_t table, LogicalLockRows& lock) {
    static constexpr RowLockStrength kStrengths[] = {
        RowLockStrength::kKeyShare, RowLockStrength::kShare, RowLockStrength::kNoKeyUpdate,
        RowLockStrength::kUpdate};
    const ScopeTable& entry = scope.tables[table];
    if (const VirtualTable* system = entry.relation ? nullptr : VirtualTables::find(entry.source);
        system && system->schema == "pg_catalog")
        return error(SqlState::kFeatureNotSupported, "cannot lock rows in system catalog \"{}\"",
                     system->name);
    if (!entry.scan && !entry.family) return {};
    if (entry.relation->has_query())
        return error(SqlState::kWrongObjectType, "cannot lock rows in materialized view \"{}\"",
                     entry.relation->name);
    context.uses.access(entry.relation->oid).needed |= privilege::kUpdate;
    TRY(context.policies.hide_rows(entry, 'w'));
    const RowLockStrength strength = kStrengths[static_cast<int>(clause.strength)];
    if (strength >= RowLockStrength::kNoKeyUpdate && context.uses.is_executable() &&
        !context.uses.is_constrained(*entry.relation))
        TRY(require_no_masked_locks(
            *entry.relation, strength == RowLockStrength::kUpdate,
            std::array{context.environment.role, context.uses.reader()},
            AccessChecker(context.environment.catalog, context.environment.database_oid)));
    for (RowMark mark :
         entry.family ? entry.family->marks : std::vector{mark_target(context, entry, strength)}) {
        mark.strength = strength;
        mark.wait = static_cast<LockWait>(clause.wait);
        context.uses.use_table(mark.table, TableAccess::kLockRows);
        const auto other = std::ranges::find(lock.marks, mark.row_key, &RowMark::row_key);
        if (other == lock.marks.end()) {
            lock.marks.push_back(std::move(mark));
            continue;
        }
        // With several clauses on one table, use the strongest lock and the strictest wait policy.
        other->strength = std::max(other->strength, mark.strength);
        other->wait = std::max(other->wait, mark.wait);
    }
    return {};
}

}  // namespace

std::vector<ast::LockingClause> locks_on(std::string_view alias, const Scope& scope) {
    std::vector<ast::LockingClause> locks;
    for (ast::LockingClause clause : scope.locking) {
        const bool named = std::ranges::any_of(
            clause.relations, [&](const ast::RelationName& name) { return name.name == alias; });
        if (!named && !clause.relations.empty()) continue;
        clause.relations = {};
        locks.push_back(clause);
    }
    return locks;
}

Error not_lockable(const ast::LockingClause& locking, std::string_view clause) {
    return error(SqlState::kFeatureNotSupported, "{} is not allowed with {}", clause_name(locking),
                 clause);
}

Status check_locking(const ast::SelectStatement& select, const SelectLevel& level) {
    if (level.scope.locking.empty()) return {};
    auto calls = [&](ExprKind kind) {
        return std::ranges::any_of(level.targets, [&](const ProjectItem& item) {
            return contains_kind(*item.expr, kind);
        });
    };
    std::string_view clause;
    if (select.distinct)
        clause = "DISTINCT clause";
    else if (!select.group_by.empty())
        clause = "GROUP BY clause";
    else if (select.having)
        clause = "HAVING clause";
    else if (calls(ExprKind::kAggregate) || !level.scope.inner_aggregates.empty())
        clause = "aggregate functions";
    else if (calls(ExprKind::kWindow))
        clause = "window functions";
    else if (calls(ExprKind::kSetFunction))
        clause = "set-returning functions in the target list";
    else
        return {};
    return not_lockable(level.scope.locking.front(), clause);
}

Status check_nullable_locks(const ast::SelectStatement& select, const SelectLevel& level) {
    const auto& tables = level.scope.tables;
    if (select.locking.empty() || std::ranges::none_of(tables, &ScopeTable::nullable)) return {};
    std::set<ColumnId> tested;
    for (const ExprPtr& condition : conditions_to_recheck(*level.plan)) {
        if (contains_kind(*condition, ExprKind::kSubquery)) return {};
        collect_columns(*condition, tested);
    }
    for (const ScopeTable& table : tables)
        if (table.relation && !table.nullable)
            std::erase_if(tested, [&](ColumnId column) { return table.owns(column); });
    if (!tested.empty()) return {};
    for (const ScopeTable& table : tables) {
        if (!table.nullable || (!table.scan && !table.family)) continue;
        if (const auto locks = locks_on(table.alias, level.scope); !locks.empty())
            return error(SqlState::kFeatureNotSupported,
                         "{} cannot be applied to the nullable side of an outer join",
                         clause_name(locks.front()));
    }
    return {};
}

Status bind_locking(BindContext& context, Scope& scope, LogicalPtr& plan) {
    auto lock = std::make_unique<LogicalLockRows>();
    for (const ast::LockingClause& clause : scope.locking) {
        for (std::size_t i = 0; i < scope.tables.size() && clause.relations.empty(); ++i)
            TRY(lock_table(context, clause, scope, i, *lock));
        for (const ast::RelationName& relation : clause.relations) {
            auto found = std::ranges::find_if(scope.tables, [&](const ScopeTable& table) {
                return table.visible && table.alias == relation.name;
            });
            if (found == scope.tables.end())
                return error(SqlState::kUndefinedTable,
                             "relation \"{}\" in {} clause not found in FROM clause", relation.name,
                             clause_name(clause))
                    .at(relation.location);
            if (std::string_view form = unlockable_kind(*found); !form.empty())
                return error(SqlState::kFeatureNotSupported, "{} cannot be applied to {}",
                             clause_name(clause), form)
                    .at(relation.location);
            TRY(lock_table(context, clause, scope,
                           static_cast<std::size_t>(found - scope.tables.begin()), *lock));
        }
    }
    if (!lock->marks.empty()) {
        lock->recheck = conditions_to_recheck(*plan);
        put_on_top(std::move(lock), plan);
    }
    return {};
}

RowMark mark_target(BindContext& context, const ScopeTable& entry, RowLockStrength strength) {
    RowMark mark{.table = entry.relation, .alias = entry.alias, .strength = strength};
    complete_mark(mark, entry);
    mark.row_key = row_key_of(context, *entry.scan);
    return mark;
}

void complete_mark(RowMark& mark, const ScopeTable& table) {
    mark.columns.clear();
    for (const ScanColumn& column : table.scan->columns) {
        if (column.number != kRowKeyColumn) mark.columns.push_back(column);
    }
}

ColumnId row_key_of(BindContext& context, LogicalScan& scan) {
    for (const ScanColumn& column : scan.columns) {
        if (column.number == kRowKeyColumn) return column.id;
    }
    scan.columns.push_back({kRowKeyColumn, context.new_column(), "", {type_oid::kBytea}});
    return scan.columns.back().id;
}

}  // namespace aerolith
