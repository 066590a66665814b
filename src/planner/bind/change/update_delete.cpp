#include "planner/bind/change/update_delete.h"

#include "planner/bind/change/assignments.h"
#include "planner/bind/change/partition_identity.h"
#include "planner/bind/change/returning.h"
#include "planner/bind/change/target.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/from/from.h"
#include "planner/bind/from/joins.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/rule_binder.h"
#include "planner/bind/views/view_change.h"

namespace aerolith {
namespace {

/// Binds FROM of UPDATE or USING of DELETE. The target is in scope, but LATERAL must not reference it.
Result<LogicalPtr> bind_from_with_target(BindContext& context, ast::List<const ast::TableRef*> from,
                                         Scope& scope) {
    scope.tables.front().unreachable = true;
    LogicalPtr plan = TRY(bind_from(context, from, scope));
    scope.tables.front().unreachable = false;
    return plan;
}

/// Adds a filter for the WHERE clause on top of `plan`.
Result<LogicalPtr> keep_where(BindContext& context, const ast::Expr& where, LogicalPtr plan,
                              const Scope& scope) {
    ExprPtr condition = TRY(context.coercer.coerce_to_boolean(
        TRY(bind_expr(context, where, scope, ExprPlace::kWhere)), "WHERE"));
    auto filter = std::make_unique<LogicalFilter>();
    split_conjunction(std::move(condition), filter->conditions);
    filter->children.push_back(std::move(plan));
    return LogicalPtr(std::move(filter));
}

}  // namespace

Result<BoundStatement> bind_update(BindContext& context, const ast::UpdateStatement& statement) {
    auto update = std::make_unique<LogicalUpdate>();
    update->table = TRY(find_target(context, statement.relation->name, TriggerDescriptor::kUpdate));
    const RelationPtr with_defaults =
        with_ancestor_identities(update->table, context.environment.catalog);
    const RelationDescriptor& table = *with_defaults;
    context.uses.access(table.oid).needed |= privilege::kUpdate;
    update->only = statement.relation->only;
    update->alias = statement.relation->alias.name.empty()
                        ? table.name
                        : std::string(statement.relation->alias.name);
    Scope& scope = context.new_scope(context.rules->outer_scope());
    LogicalPtr plan = context.rules->join_target_to_outer_rows(
        TRY(bind_relation_ref(context, *statement.relation, scope, table.oid)));

    if (!statement.from.empty())
        plan = join_pair(JoinKind::kInner, std::move(plan),
                         TRY(bind_from_with_target(context, statement.from, scope)));
    if (statement.where) plan = TRY(keep_where(context, *statement.where, std::move(plan), scope));
    update->assignments = TRY(bind_assignments(context, statement.assignments, table, scope));
    for (const AssignmentTarget& target : update->assignments)
        update->given.push_back(target.number);
    // RETURNING and constraints see the new row under new column ids. Columns of FROM keep their ids.
    update->row = row_columns(context, table);

    show_written_row(context, *update, scope);
    update->children.push_back(std::move(plan));
    BoundStatement bound;
    TRY(bind_returning(context, statement.returning, *update, scope, bound));
    TRY(ViewChange(context, *update, &scope.tables.front(), nullptr).rewrite());
    bound.plan = std::move(update);
    return bound;
}

Result<BoundStatement> bind_delete(BindContext& context, const ast::DeleteStatement& statement) {
    auto erase = std::make_unique<LogicalDelete>();
    erase->table = TRY(find_target(context, statement.relation->name, TriggerDescriptor::kDelete));
    context.uses.access(erase->table->oid).needed |= privilege::kDelete;
    erase->only = statement.relation->only;
    erase->alias = statement.relation->alias.name.empty()
                       ? erase->table->name
                       : std::string(statement.relation->alias.name);
    Scope& scope = context.new_scope(context.rules->outer_scope());
    LogicalPtr plan = context.rules->join_target_to_outer_rows(
        TRY(bind_relation_ref(context, *statement.relation, scope, erase->table->oid)));

    if (!statement.using_tables.empty()) {
        plan = join_pair(JoinKind::kInner, std::move(plan),
                         TRY(bind_from_with_target(context, statement.using_tables, scope)));
    }
    if (statement.where) plan = TRY(keep_where(context, *statement.where, std::move(plan), scope));

    erase->children.push_back(std::move(plan));
    BoundStatement bound;
    TRY(bind_returning(context, statement.returning, *erase, scope, bound));

    TRY(ViewChange(context, *erase, &scope.tables.front(), nullptr).rewrite());
    bound.plan = std::move(erase);
    return bound;
}

}  // namespace aerolith
