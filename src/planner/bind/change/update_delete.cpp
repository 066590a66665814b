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
#include "planner/logical/make.h"

namespace aerolith {
namespace {

/// Binds the target of UPDATE or DELETE, its FROM or USING, and its WHERE clause into `change` and its child. Returns
/// the scope of the other clauses.
Result<Scope*> bind_changed_relation(BindContext& context, const ast::RelationRef& relation,
                                     ast::List<const ast::TableRef*> from, const ast::Expr* where,
                                     LogicalModify& change) {
    change.only = relation.only;
    change.alias =
        relation.alias.name.empty() ? change.table->name : std::string(relation.alias.name);
    Scope& scope = context.new_scope(context.rules->outer_scope());
    LogicalPtr plan = context.rules->join_target_to_outer_rows(
        TRY(bind_relation_ref(context, relation, scope, change.table->oid)));
    if (!from.empty()) {
        // The target is in scope, but LATERAL must not reference it.
        scope.tables.front().unreachable = true;
        LogicalPtr others = TRY(bind_from(context, from, scope));
        scope.tables.front().unreachable = false;
        plan = join_pair(JoinKind::kInner, std::move(plan), std::move(others));
    }
    if (where) {
        ExprPtr condition = TRY(bind_boolean(context, *where, scope, ExprPlace::kWhere, "WHERE"));
        plan = filter_by(std::move(plan), std::move(condition));
    }
    change.children.push_back(std::move(plan));
    return &scope;
}

}  // namespace

Result<BoundStatement> bind_update(BindContext& context, const ast::UpdateStatement& statement) {
    auto update = std::make_unique<LogicalUpdate>();
    update->table = TRY(find_target(context, statement.relation->name, TriggerDescriptor::kUpdate));
    const RelationPtr with_defaults =
        with_ancestor_identities(update->table, context.environment.catalog);
    const RelationDescriptor& table = *with_defaults;
    context.uses.access(table.oid).needed |= privilege::kUpdate;
    Scope& scope = *TRY(bind_changed_relation(context, *statement.relation, statement.from,
                                              statement.where, *update));
    update->assignments = TRY(bind_assignments(context, statement.assignments, table, scope));
    for (const AssignmentTarget& target : update->assignments)
        update->given.push_back(target.number);
    // RETURNING and constraints see the new row under new column ids. Columns of FROM keep their ids.
    update->row = row_columns(context, table);

    show_written_row(context, *update, scope);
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
    Scope& scope = *TRY(bind_changed_relation(context, *statement.relation, statement.using_tables,
                                              statement.where, *erase));
    BoundStatement bound;
    TRY(bind_returning(context, statement.returning, *erase, scope, bound));

    TRY(ViewChange(context, *erase, &scope.tables.front(), nullptr).rewrite());
    bound.plan = std::move(erase);
    return bound;
}

}  // namespace aerolith
