#include "planner/bind/change/merge.h"

#include "planner/bind/change/assignments.h"
#include "planner/bind/change/inheritance_binder.h"
#include "planner/bind/change/insert.h"
#include "planner/bind/change/partition_identity.h"
#include "planner/bind/change/returning.h"
#include "planner/bind/change/row_checks.h"
#include "planner/bind/change/target.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/from.h"
#include "planner/bind/from/joins.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/query/locking.h"
#include "planner/bind/views/view_change.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

Status check_reachable(ast::List<ast::MergeWhen> clauses) {
    bool is_decided[] = {false, false, false};
    for (const ast::MergeWhen& when : clauses) {
        if (is_decided[when.matched + when.by_source]) {
            return Error(SqlState::kSyntaxError,
                         "unreachable WHEN clause specified after unconditional WHEN clause");
        }
        is_decided[when.matched + when.by_source] = !when.condition;
    }
    return {};
}

/// Returns whether the source is named `name`. A join without an alias has no name.
bool has_alias_name(const ast::TableRef& source, const Scope& scope, std::string_view name) {
    const bool has_name = source.kind != ast::TableRefKind::kJoin || !source.alias.name.empty();
    return has_name && scope.tables.back().alias == name;
}

/// Returns a scope with both the target and the source, for the join condition and WHEN MATCHED clauses.
const Scope& scope_of_both(BindContext& context, const Scope& target, const Scope& source) {
    Scope& both = context.new_scope();
    both.append(target);
    both.append(source);
    return both;
}

bool inserts(const LogicalMerge& merge) {
    return std::ranges::count(merge.actions, MergeAction::Kind::kInsert, &MergeAction::kind) > 0;
}

MergeAction::Kind kind_of_action(const ast::MergeWhen& when) {
    switch (when.action) {
        case ast::MergeWhen::Action::kInsert:
            return MergeAction::Kind::kInsert;
        case ast::MergeWhen::Action::kUpdate:
            return MergeAction::Kind::kUpdate;
        case ast::MergeWhen::Action::kDelete:
            return MergeAction::Kind::kDelete;
        case ast::MergeWhen::Action::kNothing:
            break;
    }
    return MergeAction::Kind::kNothing;
}

/// MERGE uses no rules, so the hint for a view that is not updatable must recommend only a trigger.
Error without_advice_on_rules(Error error) {
    std::string& hint = error.diagnostic().hint;
    if (const std::size_t rule = hint.find(" or an unconditional"); rule != hint.npos)
        hint.replace(rule, hint.npos, ".").insert(hint.find(','), " using MERGE");
    return error;
}

/// Returns the target, without the defaults that a view inherits for INSERT.
Result<RelationPtr> find_merge_target(BindContext& context, const ast::MergeStatement& statement) {
    const ast::RelationName& name = statement.relation->name;
    const RelationPtr relation = TRY(context.names.find_relation(name, true));
    if (relation && (relation->sequence || relation->kind == RelationKind::kMaterializedView))
        return error(SqlState::kFeatureNotSupported, "cannot execute MERGE on relation \"{}\"",
                     relation->name)
            .detail(fmt::format("This operation is not supported for {}.",
                                relation->sequence ? "sequences" : "materialized views"));
    if (!relation) return find_target(context, name, TriggerDescriptor::kDelete);
    std::uint8_t events = 0;
    for (const ast::MergeWhen& when : statement.when) {
        const std::uint8_t event = ViewChange::event_of(kind_of_action(when));
        events |= event;
        if (!event || !relation->rules.empty()) continue;
        // Also reports a view that refers to itself.
        Result<RelationPtr> updatable = ViewChange::as_target(relation, event, context.environment);
        if (!updatable.ok()) return without_advice_on_rules(updatable.take_error());
    }
    for (RelationPtr level = relation; TRY(ViewChange::passes_merge_on(*level, events));)
        level = TRY(SimpleView::of(*level, context.environment)).base;
    context.uses.use_table(relation, TableAccess::kWrite);
    return relation;
}

Result<std::vector<AssignmentTarget>> bind_merge_insert(BindContext& context,
                                                        const ast::MergeWhen& when,
                                                        const RelationDescriptor& table,
                                                        const Scope& scope) {
    const std::vector<std::int16_t> numbers = TRY(insert_columns(context, table, when.columns));
    std::vector<ExprPtr> given;
    const SetCalls calls = context.set_calls;
    if (!when.values.empty()) {
        given = TRY(bind_inserted_row(context, when.values,
                                      {TRY(insert_targets(context, table, numbers, when.columns)),
                                       when.columns, when.overriding},
                                      scope, ExprPlace::kInsertValues));
    }
    if (context.set_calls.any_since(calls)) {
        return Error(SqlState::kFeatureNotSupported,
                     "set-valued function called in context that cannot accept a set")
            .at(context.set_calls.last_location());
    }
    RelationAccess& used = context.uses.access(table.oid);
    used.needed |= privilege::kInsert;
    used.inserted.insert(numbers.begin(),
                         numbers.begin() + static_cast<std::ptrdiff_t>(given.size()));
    std::vector<AssignmentTarget> values;
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        ExprPtr value;
        for (std::size_t i = 0; i < given.size(); ++i) {
            if (numbers[i] != column.number) continue;
            if (when.columns.empty() || when.columns[i].steps.empty())
                value = std::move(given[i]);
            else
                value = TRY(insert_part(context, std::move(value), column, when.columns[i],
                                        std::move(given[i]), std::span(numbers).subspan(i + 1)));
        }
        if (!value && table.kind == RelationKind::kView) continue;
        if (!value) value = TRY(bind_default(context, column));
        values.push_back({column.number, std::move(value)});
    }
    return values;
}

Result<MergeAction> bind_merge_when(BindContext& context, const ast::MergeWhen& when,
                                    const RelationPtr& relation, const Scope& scope) {
    MergeAction action{kind_of_action(when), when.matched, when.by_source};
    const std::uint8_t event = ViewChange::event_of(action.kind);
    const RelationPtr target =
        event ? TRY(ViewChange::as_target(relation, event, context.environment)) : relation;
    const RelationPtr with_defaults = with_ancestor_identities(target, context.environment.catalog);
    const RelationDescriptor& table = *with_defaults;
    if (when.condition) {
        action.condition =
            TRY(bind_boolean(context, *when.condition, scope, ExprPlace::kMergeWhen, "WHEN"));
    }
    switch (when.action) {
        case ast::MergeWhen::Action::kNothing:
            context.uses.access(table.oid).needed |= privilege::kSelect;
            break;
        case ast::MergeWhen::Action::kInsert:
            action.values = TRY(bind_merge_insert(context, when, table, scope));
            break;
        case ast::MergeWhen::Action::kUpdate:
            action.values = TRY(bind_assignments(context, when.assignments, table, scope));
            context.uses.access(table.oid).needed |= privilege::kUpdate;
            for (const AssignmentTarget& value : action.values)
                context.uses.access(table.oid).updated.insert(value.number);
            break;
        case ast::MergeWhen::Action::kDelete:
            context.uses.access(table.oid).needed |= privilege::kDelete;
            break;
    }
    return action;
}

Status bind_merge_returning(BindContext& context, const ast::Returning& syntax, LogicalMerge& merge,
                            const Scope& target, const Scope& source, BoundStatement& bound) {
    if (syntax.targets.empty()) return {};
    Scope written;
    written.append(target);
    show_written_row(context, merge, written);
    Scope& scope = context.new_scope();
    scope.append(source);
    if (!merge.has_source.empty())
        for (ScopeTable& table : scope.tables) table.presence = merge.has_source[0]->clone();
    scope.append(written);
    scope.merge_action = merge.returning.action = context.new_column();
    TRY(bind_returning(context, syntax, merge, scope, bound, source.tables.size()));
    // The system columns of a deleted row come from the scan.
    for (const ScanColumn& column : merge.system)
        TRY(bind_system_column(context, target.tables.front(), system_column(column.number), -1));
    return {};
}

/// Fails if an action changes the rows of a published table that has no suitable replica identity.
Status check_merge_identity(const BindContext& context, const LogicalMerge& merge) {
    for (const MergeAction& action : merge.actions) {
        const bool deletes = action.kind == MergeAction::Kind::kDelete;
        if (!deletes && action.kind != MergeAction::Kind::kUpdate) continue;
        TRY(check_publishable_change(context, *merge.table, deletes));
        for (const auto& member : merge.members)
            TRY(check_publishable_change(context, *member->table, deletes));
    }
    return {};
}

/// Adds the row locks, constraints and policies of the table that the statement changes.
Status complete_merge(BindContext& context, LogicalMerge& merge, const ScopeTable& target,
                      bool reads_target) {
    merge.mark = target.family ? target.family->marks[0]
                               : mark_target(context, target, RowLockStrength::kUpdate);
    TRY(bind_checks(context, merge));
    InheritanceBinder family(context);
    TRY(family.route_rows(merge));
    if (target.family) TRY(family.add_members(merge, target));
    TRY(check_merge_identity(context, merge));
    (merge.has_source.empty() ? merge.recheck : merge.rejoin) =
        clone_all(merge.child().as<LogicalJoin>().conditions);
    return context.policies.secure_change(merge, &target, reads_target);
}

}  // namespace

Result<BoundStatement> bind_merge(BindContext& context, const ast::MergeStatement& statement) {
    TRY(check_reachable(statement.when));
    auto merge = std::make_unique<LogicalMerge>();
    const RelationPtr relation = merge->table = TRY(find_merge_target(context, statement));
    const RelationDescriptor& table = *relation;
    const bool has_members =
        !statement.relation->only && !context.environment.catalog.children(table.oid).empty();
    InheritanceBinder family(context);
    Scope& target = context.new_scope();
    LogicalPtr target_rows =
        TRY(has_members ? family.scan_target(merge->table, *statement.relation, target)
                        : bind_relation_ref(context, *statement.relation, target, table.oid));
    merge->alias = target.tables.front().alias;

    Scope& source = context.new_scope();
    source.beside = &target;
    LogicalPtr source_rows = TRY(bind_table_ref(context, *statement.source, source));
    if (has_alias_name(*statement.source, source, merge->alias)) {
        return error(SqlState::kDuplicateAlias, "name \"{}\" specified more than once",
                     merge->alias)
            .detail("The name is used both as MERGE target table and data source.");
    }
    const Scope& both = scope_of_both(context, target, source);
    ExprPtr condition =
        TRY(bind_boolean(context, *statement.condition, both, ExprPlace::kJoinOn, "JOIN/ON"));
    Scope& target_only = context.new_scope();
    target_only.append(target);
    target_only.beside = &source;
    for (const ast::MergeWhen& when : statement.when)
        merge->actions.push_back(TRY(bind_merge_when(context, when, relation,
                                                     when.by_source ? target_only
                                                     : when.matched ? both
                                                                    : source)));
    merge->row = row_columns(context, table);
    const bool by_source = std::ranges::any_of(statement.when, &ast::MergeWhen::by_source);
    const OutputColumn marker = context.new_output("", {type_oid::kBool});
    if (by_source)
        merge->has_source.push_back(
            make_expr(ExprKind::kIsNotNull, marker.type, expr_list(make_column(marker))));
    BoundStatement bound;
    TRY(bind_merge_returning(context, statement.returning, *merge, target, source, bound));

    JoinKind kind = inserts(*merge) ? JoinKind::kLeft : JoinKind::kInner;
    if (by_source) {
        kind = inserts(*merge) ? JoinKind::kFull : JoinKind::kRight;
        // The marker is NULL only where the outer join finds no source row.
        source_rows =
            with_column(std::move(source_rows), {marker, make_constant(Value::boolean(true))});
    }
    LogicalPtr joined = join_pair(kind, std::move(source_rows), std::move(target_rows));
    split_conjunction(std::move(condition), joined->as<LogicalJoin>().conditions);
    merge->children.push_back(std::move(joined));
    TRY(ViewChange(context, *merge, &target.tables.front(), nullptr)
            .rewrite_merge([&](const ScopeTable& base, bool reads_target) {
                return complete_merge(context, *merge, base, reads_target);
            }));
    bound.plan = std::move(merge);
    return bound;
}

}  // namespace aerolith
