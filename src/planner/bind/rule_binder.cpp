#include "planner/bind/rule_binder.h"

#include "catalog/tree_codec.h"
#include "common/scoped_value.h"
#include "parser/ast/notify.h"
#include "planner/bind/binder.h"
#include "planner/bind/call/calls.h"
#include "planner/bind/change/change.h"
#include "planner/bind/change/inheritance_binder.h"
#include "planner/bind/change/target.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/joins.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/masks/masked_writes.h"
#include "planner/bind/query/query.h"
#include "planner/bind/scope.h"
#include "planner/bind/stored/row_system_columns.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/make.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

// The system columns of OLD and NEW in rules. `rows` is the scope with these two entries.

void show_in_rule_rows(const SystemColumn& column, const Expr& value, Scope& rows) {
    for (std::size_t row = 0; row < rows.tables.size(); ++row)
        rows.visible.push_back({std::string(column.name), value.clone(), false});
}

/// Adds all system columns to `rows`, to check an action that will not run.
void declare_rule_system_columns(Scope& rows) {
    for (const SystemColumn& column : kSystemColumns)
        show_in_rule_rows(column, *make_constant(Value::null({column.type})), rows);
}

/// Adds the system columns that `rule` reads to `rows`, to the scan of `target`, and to `values`. As in PostgreSQL, NEW
/// has the system columns of OLD. For INSERT, `target` is null and the columns are NULL.
Status add_rule_system_columns(BindContext& context, const RuleDescriptor& rule,
                               const ScopeTable* target, Scope& rows,
                               std::vector<ProjectItem>& values) {
    // The rule reads the columns, so the current role needs no privilege on them.
    const auto unnoted = context.uses.pause_column_tracking();
    for (const SystemColumn& column : kSystemColumns) {
        const auto reads = [&](const StoredTree& tree) {
            return reads_system_column(tree.get(), column);
        };
        if (!reads(rule.condition) && std::ranges::none_of(rule.actions, reads)) continue;
        ExprPtr value = make_constant(Value::null({column.type}));
        if (target) {
            // The entry of an UPDATE refers to the written row by now.
            ScopeTable scanned = *target;
            if (scanned.system) scanned.system = &scanned.scan->columns;
            value = TRY(bind_system_column(context, scanned, column, -1));
        }
        values.push_back(
            {context.new_output(std::string(column.name), {column.type}), std::move(value)});
        show_in_rule_rows(column, *make_column(values.back().column.id, {column.type}), rows);
    }
    return {};
}

std::string_view command_of(ast::StatementKind kind) {
    return kind == ast::StatementKind::kInsert   ? "INSERT"
           : kind == ast::StatementKind::kUpdate ? "UPDATE"
                                                 : "DELETE";
}

/// Computes the generated columns of NEW, which is the last row in `items`, from its other columns.
Status generate_new_columns(BindContext& context, const RelationDescriptor& table,
                            std::vector<ProjectItem>& items) {
    if (!table.has_rows() || std::ranges::none_of(table.columns, &ColumnDescriptor::generated))
        return {};
    const auto unnoted = context.uses.pause_column_tracking();
    std::vector<ScanColumn> row = row_columns(context, table);
    const std::span<ProjectItem> values = std::span(items).last(row.size());
    for (std::size_t i = 0; i < row.size(); ++i) row[i].id = values[i].column.id;
    for (std::size_t i = 0; i < row.size(); ++i) {
        const ColumnDescriptor& column = table.column(row[i].number);
        if (!column.generated) continue;
        LogicalFilter holder;
        holder.conditions.push_back(TRY(bind_stored(context, *column.default_value, &table, row)));
        substitute_items(holder, items);
        values[i].expr = TRY(assign_to_column(context, std::move(holder.conditions[0]), column));
    }
    return {};
}

LogicalPtr& first_scan(LogicalPtr& plan) {
    return plan->kind == LogicalKind::kScan ? plan : first_scan(plan->children.front());
}

/// Returns a copy of an assigned value that can be evaluated without the other assignments.
ExprPtr unshared(const Expr& value) {
    ExprPtr copy = value.clone();
    rewrite(copy, [](ExprPtr& node) {
        if (node->kind == ExprKind::kField)
            node->get<FieldRef>().sharing = FieldRef::Sharing::kNone;
    });
    return copy;
}

/// REQUIRES: row-level security has placed a barrier filter above the first scan.
LogicalFilter& barrier_above_first_scan(LogicalOp& plan) {
    return plan.child().kind == LogicalKind::kScan ? plan.as<LogicalFilter>()
                                                   : barrier_above_first_scan(plan.child());
}

/// Returns the rule's rows without the scan of the target table, so that the action is not repeated for each target
/// row. Returns null if the action or the statement references the target.
LogicalPtr without_target(const LogicalProject& values, const LogicalModify& change,
                          const LogicalScan& target, LogicalOp& action) {
    std::set<ColumnId> read;
    const auto note = [&](ExprPtr& column) { read.insert(column->column()); };
    rewrite_nodes(action, ExprKind::kColumn, note);
    std::erase_if(read, [&](ColumnId id) {
        return std::ranges::count(target.columns, id, &ScanColumn::id) > 0;
    });
    // NEW counts as a row of the table even if the statement assigns a constant.
    for (const ProjectItem& item : values.items)
        if (read.contains(item.column.id)) return nullptr;
    LogicalPtr rest = project_above(change.child().clone(), {});
    first_scan(rest->children[0]) = std::make_unique<LogicalEmpty>();
    rewrite_nodes(*rest, ExprKind::kColumn, note);
    if (std::ranges::any_of(target.columns,
                            [&](const ScanColumn& column) { return read.contains(column.id); }))
        return nullptr;
    return rest;
}

/// Returns whether an INSERT into a view leaves the column to the default of the base relation, which NEW does not show.
bool has_base_default(const LogicalModify& insert, const ColumnDescriptor& column,
                      const Catalog& catalog) {
    return insert.table->kind == RelationKind::kView && (column.default_value || column.identity) &&
           std::ranges::count(insert.given, column.number) == 0 &&
           !has_declared_default(catalog.relation(insert.table->oid)->column(column.number),
                                 catalog);
}

/// Returns the kind of rule, for the error message, if `rule` is not allowed for a statement in WITH; otherwise an
/// empty string.
std::string_view obstacle_of(const RuleDescriptor& rule) {
    if (!rule.instead) return "DO ALSO";
    if (!rule.replaces()) return "conditional DO INSTEAD";
    if (rule.actions.empty()) return "DO INSTEAD NOTHING";
    return rule.actions.size() > 1 ? "multi-statement DO INSTEAD" : "";
}

Status check_returning(const std::vector<ResultField>& fields, const std::vector<ScanColumn>& row) {
    if (fields.size() != row.size())
        return error(SqlState::kInvalidObjectDefinition, "RETURNING list has too {} entries",
                     fields.size() > row.size() ? "many" : "few");
    for (std::size_t i = 0; i < row.size(); ++i)
        if (fields[i].type.oid != row[i].type.oid)
            return error(SqlState::kInvalidObjectDefinition,
                         "RETURNING list's entry {} has different type from column \"{}\"", i + 1,
                         row[i].name)
                .detail(fmt::format("RETURNING list entry has type {}, but column has type {}.",
                                    format_type({fields[i].type.oid}),
                                    format_type({row[i].type.oid})));
    return {};
}

}  // namespace

RuleBinder::RuleBinder(BindContext& context, const ast::Statement& statement)
    : context_(context), statement_(statement), is_in_with_(context.ctes.is_inside()) {
    const Rows* firing = context.rules ? context.rules->firing_ : nullptr;
    if (!firing || firing->action != &statement) return;
    outer_ = firing;
    is_in_with_ = context.rules->is_in_with_;
}

LogicalPtr RuleBinder::for_outer_rows(LogicalPtr plan) const {
    return outer_ ? join_pair(JoinKind::kInner, outer_->plan->clone(), std::move(plan))
                  : std::move(plan);
}

LogicalPtr RuleBinder::join_target_to_outer_rows(LogicalPtr target) const {
    return outer_ ? join_pair(JoinKind::kInner, std::move(target), outer_->plan->clone())
                  : std::move(target);
}

Result<LogicalPtr> RuleBinder::read_whole(const LogicalScan& scan) {
    const RelationPtr table = context_.environment.catalog.relation(scan.table->oid);
    const Privileges needed = context_.uses.access(table->oid).needed;
    Scope scope;
    auto rows = std::make_unique<LogicalProject>();
    rows->children.push_back(TRY(table->has_rows()
                                     ? InheritanceBinder(context_).scan(table, scan.alias, scope)
                                     : scan_view(context_, table, scan.alias, scope)));
    context_.uses.access(table->oid).needed = needed;
    const ScopeTable& read = scope.tables.front();
    for (const ScanColumn& column : scan.columns) {
        ExprPtr value = make_constant(Value::null(column.type));
        if (column.number == kRowKeyColumn)  // MERGE needs it to tell whether a row has matched
            value = make_constant(Value::of<std::string_view>(column.type, {}));
        else if (column.number > 0)
            value = make_column(
                std::ranges::find(read.columns, column.name, &ScopeColumn::name)->id, column.type);
        else if (column.number < 0 && read.family)
            value = make_column(
                std::ranges::find(read.family->columns, column.name, &ScanColumn::name)->id,
                column.type);
        rows->items.push_back({{column.id, column.name, column.type}, std::move(value)});
    }
    return LogicalPtr(std::move(rows));
}

Result<LogicalPtr> RuleBinder::source_of(const LogicalModify& change, const ScopeTable* target) {
    LogicalPtr source = change.child().clone();
    if (target && target->barrier) {
        // An action reads these rows as SELECT does, or for an UPDATE as SELECT FOR UPDATE does.
        // The statement itself need not read them, so its own barrier stays as it is.
        ScopeTable read = *target;
        read.barrier = &barrier_above_first_scan(*source);
        if (change.kind == LogicalKind::kUpdate) TRY(context_.policies.hide_rows(read, 'w'));
        TRY(context_.policies.hide_rows(read, 'r'));
    }
    const bool has_children =
        !change.only && !context_.environment.catalog.children(change.table->oid).empty();
    if (!target || (change.table->has_rows() && !has_children)) return source;
    first_scan(source) = TRY(read_whole(*target->scan));
    return source;
}

Scope& RuleBinder::describe_rows(const LogicalModify& change, std::uint8_t event,
                                 const ScopeTable* target, std::vector<ProjectItem>& values) {
    Scope& scope = context_.new_scope();
    const auto add = [&](std::string alias, const std::vector<AssignmentTarget>& given) {
        ScopeTable& table = scope.tables.emplace_back();
        table.alias = std::move(alias);
        table.row_type = change.table->row_type;
        for (const ColumnDescriptor& column : change.table->columns) {
            if (column.dropped) continue;
            const auto assigned =
                !target && has_base_default(change, column, context_.environment.catalog)
                    ? given.end()
                    : std::ranges::find(given, column.number, &AssignmentTarget::number);
            values.push_back(
                {context_.new_output(column.name, column.type),
                 assigned != given.end() ? unshared(*assigned->expr)
                 : target ? make_column(std::ranges::find(target->scan->columns, column.number,
                                                          &ScanColumn::number)
                                            ->id,
                                        column.type)
                          : make_constant(Value::null(column.type))});
            table.columns.push_back(
                {column.name, values.back().column.id, column.type, scope.tables.size() - 1});
        }
    };
    if (event != TriggerDescriptor::kInsert) add("old", {});
    if (event != TriggerDescriptor::kDelete)
        add("new", change.kind == LogicalKind::kUpdate ? change.as<LogicalUpdate>().assignments
                                                       : change.as<LogicalInsert>().values);
    return scope;
}

Scope& RuleBinder::named_rows(const Scope& rows, const RelationDescriptor& table) {
    Scope& scope = context_.new_scope();
    scope.tables = rows.tables;
    for (const Scope::Visible& column : rows.visible)
        scope.visible.push_back({qualified_only_name(column.name), column.expr->clone(), false});
    for (ScopeTable& row : scope.tables)
        context_.symbols.name_columns(row, kOwnRow, live_columns(table.columns));
    return scope;
}

Result<ExprPtr> RuleBinder::bind_condition(const BoundTree& condition, const Scope& rows,
                                           const RelationDescriptor& table) {
    const auto syntax = TRY(decode_expression(condition.nodes));
    const InsideTree inside(context_, condition);
    Scope& scope = named_rows(rows, table);
    for (std::size_t i = 0; i < rows.visible.size(); ++i)
        scope.visible[i].name = rows.visible[i].name;
    for (const ScopeTable& row : scope.tables)
        for (const ScopeColumn& column : row.columns)
            scope.visible.push_back({column.name, make_column(column.id, column.type)});
    return bind_boolean(context_, *syntax, scope, ExprPlace::kWhere, "WHERE");
}

Result<BoundStatement> RuleBinder::bind_action(const ast::Statement& action, Rows& rows) {
    rows.action = &action;
    const ScopedValue<const Rows*> firing(firing_, &rows);
    const auto top = context_.ctes.clear_top_level();
    BoundStatement bound;
    if (const auto* select = action.try_as<ast::SelectStatement>()) {
        bound.plan = join_pair(JoinKind::kInner, rows.plan->clone(),
                               TRY(bind_select(context_, *select, rows.scope, true)).plan);
    } else if (const auto* notify = action.try_as<ast::NotifyStatement>()) {
        auto arguments = expr_list(make_constant(Value::text(notify->channel)),
                                   make_constant(Value::text(notify->payload)));
        auto once = make_above<LogicalProject>(std::make_unique<LogicalEmpty>());
        ExprPtr call = TRY(call_builtin(context_, "pg_notify", std::move(arguments), -1));
        once->items.push_back({context_.new_output("pg_notify", call->type), std::move(call)});
        bound.plan = std::move(once);
    } else {
        return bind_change(context_, action);
    }
    return bound;
}

Result<LogicalPtr> RuleBinder::return_from(BoundStatement action, const LogicalModify& change,
                                           const ScopeTable* target) {
    if (change.returning.has_versions)
        return not_supported("RETURNING OLD or NEW through a DO INSTEAD rule");
    std::vector<ScanColumn> row =
        change.kind == LogicalKind::kDelete ? target->scan->columns : change.row;
    std::erase_if(row, [](const ScanColumn& column) { return column.number <= 0; });
    TRY(check_returning(action.fields, row));
    std::vector<ProjectItem> returned;
    returned.reserve(row.size());
    for (std::size_t i = 0; i < row.size(); ++i)
        returned.push_back({{row[i].id}, make_column(action.fields[i].id, action.fields[i].type)});
    auto result = std::make_unique<LogicalProject>();
    result->items = clone_all(change.returning.items);
    substitute_items(*result, returned);
    for (ColumnId id : free_columns(*result))
        if (std::ranges::count(action.fields, id, &ResultField::id) == 0)
            return not_supported("RETURNING columns of another relation through a rule");
    result->children.push_back(std::move(action.plan));
    return LogicalPtr(std::move(result));
}

Status RuleBinder::fire_rule(const RuleDescriptor& rule, LogicalModify& change,
                             const ScopeTable* target) {
    for (const Rows* around = outer_; around; around = around->outer)
        if (around->rule->oid == rule.oid)
            return error(SqlState::kInvalidObjectDefinition,
                         "infinite recursion detected in rules for relation \"{}\"",
                         change.table->name);
    auto values = std::make_unique<LogicalProject>();
    Scope& scope = describe_rows(change, rule.event, target, values->items);
    if (rule.event != TriggerDescriptor::kDelete)
        TRY(generate_new_columns(context_, *change.table, values->items));
    TRY(add_rule_system_columns(context_, rule, target, scope, values->items));
    values->children.push_back(TRY(source_of(change, target)));
    const auto masked_readers = context_.masks.view_scope();
    context_.masks.keep_reader();
    const auto as_owner = context_.uses.read_as(change.table->owner);
    ExprPtr condition =
        rule.condition ? TRY(bind_condition(*rule.condition, scope, *change.table)) : nullptr;
    if (condition && rule.instead) {
        LogicalFilter own;
        own.conditions.push_back(condition->clone());
        substitute_items(own, values->items);
        instead_conditions_.push_back(std::move(own.conditions[0]));
    }
    const auto rows_of = [&](LogicalPtr plan) {
        return Rows{&named_rows(scope, *change.table),
                    condition ? filter_by(std::move(plan), condition->clone()) : std::move(plan),
                    &rule, nullptr, outer_};
    };
    // The owner needs SELECT on the columns of OLD and NEW that an action reads.
    for (const ScopeTable& row : scope.tables)
        for (const ScopeColumn& column : row.columns)
            context_.uses.remember_source(column.id, change.table->oid,
                                          change.table->find_column(column.name)->number);
    if (obstacle_.empty()) obstacle_ = obstacle_of(rule);
    for (std::size_t i = 0; collects_ && i < rule.actions.size(); ++i) {
        const auto action = TRY(decode_statement(rule.actions[i]->nodes));
        const InsideTree inside(context_, *rule.actions[i]);
        Rows rows = rows_of(values->clone());
        BoundStatement bound = TRY(bind_action(*action, rows));
        if (LogicalPtr fewer =
                target ? without_target(*values, change, *target->scan, *bound.plan) : nullptr) {
            Rows once = rows_of(std::move(fewer));
            bound = TRY(bind_action(*action, once));
        }
        if (obstacle_.empty() && (action->kind == ast::StatementKind::kSelect ||
                                  action->kind == ast::StatementKind::kNotify))
            obstacle_ = action->kind == ast::StatementKind::kSelect ? "DO INSTEAD SELECT"
                                                                    : "DO INSTEAD NOTIFY";
        const bool returns = rule.replaces() && bound.returns_rows && change.returning.present;
        actions_.push_back(
            {returns ? TRY(return_from(std::move(bound), change, target)) : std::move(bound.plan),
             rule.instead && action->kind == statement_.kind, returns});
    }
    return {};
}

Status RuleBinder::fire(LogicalModify& change, std::uint8_t event, const ScopeTable* target) {
    const RelationPtr table = change.table;
    if (table->rules.empty() || TRY(applies_replicated_changes(context_, *table))) return {};
    const bool is_replica =
        TRY(context_.environment.eval.setting("session_replication_role", true)) == "replica";
    const bool resolves =
        !target && change.as<LogicalInsert>().conflict.action != ConflictClause::Action::kNone;
    // The relation below an automatically updatable view resolves the conflict.
    const bool is_passed_on = table->kind == RelationKind::kView &&
                              !((table->instead_of() | table->replaced_by_rules()) & event);
    for (const RuleDescriptor& rule : table->rules) {
        if (table->has_rows() && rule.enabled != 'A' && rule.enabled != (is_replica ? 'R' : 'O'))
            continue;
        if (resolves && !is_passed_on && rule.event != TriggerDescriptor::kDelete)
            return Error(SqlState::kFeatureNotSupported,
                         "INSERT with ON CONFLICT clause cannot be used with table that has INSERT "
                         "or UPDATE rules");
        if (rule.event != event) continue;
        TRY(check_masked_rule(context_, *table, rule));
        TRY(fire_rule(rule, change, target));
        has_fired_ = true;
        is_replaced_ |= rule.replaces();
    }
    if (change.returning.present && (is_replaced_ || !instead_conditions_.empty()) &&
        std::ranges::none_of(actions_, &Action::returns))
        return error(SqlState::kFeatureNotSupported,
                     "cannot perform {} RETURNING on relation \"{}\"", command_of(statement_.kind),
                     table->name)
            .hint(fmt::format(
                "You need an unconditional ON {} DO INSTEAD rule with a RETURNING clause.",
                command_of(statement_.kind)));
    if (is_replaced_) note_written(context_, change);
    for (ExprPtr& condition : std::exchange(instead_conditions_, {})) {
        ExprPtr is_left = make_predicate(ExprKind::kBooleanTest, std::move(condition));
        is_left->payload = BooleanTestKind::kNotTrue;
        change.children[0] = filter_by(std::move(change.children[0]), std::move(is_left));
    }
    return {};
}

Result<BoundStatement> RuleBinder::finish(BoundStatement bound, bool has_with) {
    if (!has_fired_) return bound;
    if (obstacle_.empty() && actions_.size() > 1) obstacle_ = "multi-statement DO INSTEAD";
    if (is_in_with_ && !obstacle_.empty())
        return error(SqlState::kFeatureNotSupported,
                     "{} rules are not supported for data-modifying statements in WITH", obstacle_);
    bound.rewritten_by = obstacle_;
    if (!is_replaced_) {
        for (Action& action : actions_) action.is_counted = false;
        // The actions of an INSERT run after it and see the new rows. Those of UPDATE and DELETE run first and see the
        // old rows.
        actions_.insert(
            statement_.kind == ast::StatementKind::kInsert ? actions_.begin() : actions_.end(),
            {std::move(bound.plan), true, bound.returns_rows});
    }
    if (has_with && actions_.size() > 1)
        return Error(
            SqlState::kFeatureNotSupported,
            "WITH cannot be used in a query that is rewritten by rules into multiple queries");
    auto commands = std::make_unique<LogicalCommands>();
    for (Action& action : actions_) {
        if (action.is_counted) commands->counted = commands->children.size();
        if (action.returns) commands->returning = commands->children.size();
        commands->children.push_back(std::move(action.plan));
    }
    bound.plan = std::move(commands);
    return bound;
}

Status RuleBinder::check_action(BindContext& context, const RuleDescriptor& rule,
                                const RelationPtr& table, const ast::Statement& action) {
    const ast::NotifyStatement none{};
    RuleBinder self(context, none);
    const ScopedValue of_rule(context.rules, &self);
    LogicalInsert change;
    change.table = table;
    const auto bind_for = [&](std::uint8_t event) {
        auto values = make_above<LogicalProject>(std::make_unique<LogicalEmpty>());
        Scope& scope = self.describe_rows(change, event, nullptr, values->items);
        if (table->kind != RelationKind::kView) declare_rule_system_columns(scope);
        Rows rows{&self.named_rows(scope, *table), std::move(values), &rule};
        return self.bind_action(action, rows);
    };
    Result<BoundStatement> tried = bind_for(rule.event);
    if (!tried.ok() && rule.event != TriggerDescriptor::kUpdate &&
        bind_for(TriggerDescriptor::kUpdate).ok())
        return Error(SqlState::kInvalidObjectDefinition, rule.event == TriggerDescriptor::kInsert
                                                             ? "ON INSERT rule cannot use OLD"
                                                             : "ON DELETE rule cannot use NEW");
    const BoundStatement bound = TRY(std::move(tried));
    if (action.kind == ast::StatementKind::kNotify && rule.condition)
        return Error(SqlState::kInvalidObjectDefinition,
                     "rules with WHERE conditions can only have SELECT, INSERT, UPDATE, or "
                     "DELETE actions");
    if (!bound.returns_rows) return {};
    if (!rule.replaces())
        return error(SqlState::kFeatureNotSupported,
                     "RETURNING lists are not supported in {} rules",
                     rule.instead ? "conditional" : "non-INSTEAD");
    return check_returning(bound.fields, row_columns(context, *table));
}

}  // namespace aerolith
