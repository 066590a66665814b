#include "planner/bind/views/view_change.h"

#include "catalog/authority.h"
#include "catalog/system_columns.h"
#include "common/scoped_value.h"
#include "planner/bind/change/arbiters.h"
#include "planner/bind/change/assignments.h"
#include "planner/bind/change/target.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/rule_binder.h"
#include "planner/bind/views/simple_view.h"

namespace aerolith {
namespace {

struct ChangeWords {
    std::string_view verb, doing, command;
    Privileges privilege;
};

ChangeWords words_for(std::uint8_t event) {
    if (event == TriggerDescriptor::kInsert)
        return {"insert into", "inserting into", "INSERT", privilege::kInsert};
    if (event == TriggerDescriptor::kUpdate)
        return {"update", "updating", "UPDATE", privilege::kUpdate};
    return {"delete from", "deleting from", "DELETE", privilege::kDelete};
}

Error not_updatable(const RelationDescriptor& view, std::uint8_t event, std::string_view obstacle) {
    const ChangeWords words = words_for(event);
    return error(SqlState::kObjectNotInPrerequisiteState, "cannot {} view \"{}\"", words.verb,
                 view.name)
        .detail(fmt::format("Views {} are not automatically updatable.", obstacle))
        .hint(fmt::format("To enable {0} the view, provide an INSTEAD OF {1} trigger or an "
                          "unconditional ON {1} DO INSTEAD rule.",
                          words.doing, words.command));
}

}  // namespace

Result<RelationPtr> ViewChange::as_target(const RelationPtr& relation, std::uint8_t event,
                                          const BindEnvironment& environment) {
    if (relation->kind != RelationKind::kView ||
        ((relation->instead_of() | relation->replaced_by_rules()) & event))
        return relation;
    if (std::ranges::any_of(relation->rules, [&](const RuleDescriptor& rule) {
            return rule.event == event && rule.instead;
        }))
        return not_updatable(*relation, event, "with conditional DO INSTEAD rules");
    const SimpleView simple = TRY(SimpleView::of(*relation, environment));
    if (!simple.obstacle.empty()) return not_updatable(*relation, event, simple.obstacle);
    if (event != TriggerDescriptor::kDelete &&
        std::ranges::none_of(simple.sources, std::identity()))
        return not_updatable(*relation, event, "that have no updatable columns");
    const RelationPtr base = TRY(as_target(simple.base, event, environment));
    auto view = std::make_shared<RelationDescriptor>(*relation);
    for (ColumnDescriptor& column : view->columns) {
        if (simple.source_of(column.number) == 0) continue;
        const ColumnDescriptor& source = base->column(simple.source_of(column.number));
        column.identity = source.identity;
        column.generated = source.generated;
        if (event == TriggerDescriptor::kInsert &&
            !has_declared_default(column, environment.catalog))
            column.default_value = source.default_value;
    }
    return RelationPtr(view);
}

ViewChange::ViewChange(BindContext& context, LogicalModify& change, const ScopeTable* target,
                       const ast::OnConflict* conflict)
    : context_(context),
      change_(change),
      event_(!target                               ? TriggerDescriptor::kInsert
             : change.kind == LogicalKind::kUpdate ? TriggerDescriptor::kUpdate
                                                   : TriggerDescriptor::kDelete),
      reads_target_(context.uses.reads_any(change.row) || context.uses.reads_any(change.system) ||
                    context.uses.reads_any(change.returning.existing) ||
                    (target && context.uses.reads_any(target->stored_columns()))) {
    if (target) target_ = *target;
    if (!conflict) return;
    // A conflict reveals the values of the arbiter's columns.
    reads_target_ |= !conflict->arbiter.empty() || !conflict->constraint.empty();
    conflict_ = *conflict;
    arbiters_.assign(conflict->arbiter.begin(), conflict->arbiter.end());
    conflict_->arbiter = arbiters_;
    const RelationDescriptor& table = *context.environment.catalog.relation(change.table->oid);
    for (ast::IndexElement& arbiter : arbiters_)
        if (const ColumnDescriptor* column = context.symbols.find_column(table, arbiter.column))
            arbiter.column = column->name;
}

Status ViewChange::rewrite() {
    const auto reader = context_.uses.keep_reader();
    const auto masked_readers = context_.masks.view_scope();
    const InsideDefinition inside(context_);
    for (;;) {
        TRY(context_.rules->fire(change_, event_, target_ ? &*target_ : nullptr));
        if (context_.rules->is_replaced()) return {};
        if (change_.table->kind != RelationKind::kView || (change_.table->instead_of() & event_))
            break;
        TRY(descend());
    }
    TRY(complete_change(context_, change_, target_ ? &*target_ : nullptr,
                        conflict_ ? &*conflict_ : nullptr, reads_target_));
    return target_ && change_.table->kind == RelationKind::kView ? read_for_triggers() : Status();
}

Status ViewChange::descend() {
    view_ = context_.environment.catalog.relation(change_.table->oid);
    TRY(check_views_allowed(context_, *view_));
    simple_ = TRY(SimpleView::of(*view_, context_.environment));
    note_written(context_, change_);
    if (conflict_) TRY(bind_conflict_target(context_, *conflict_, change_.as<LogicalInsert>()));
    // A conflict reveals the values of these columns.
    for (const ast::IndexElement& arbiter : arbiters_)
        if (const ColumnDescriptor* column = view_->find_column(arbiter.column))
            context_.uses.access(view_->oid).selected.insert(column->number);
    context_.masks.keep_reader();
    context_.uses.pass_to(view_access_role(*view_));
    context_.uses.use_table(simple_.base, TableAccess::kWrite);
    context_.uses.access(simple_.base->oid).needed |= words_for(event_).privilege;
    change_.table = TRY(as_target(simple_.base, event_, context_.environment));
    change_.alias = change_.table->name;
    change_.only = simple_.query().from[0]->as<ast::RelationRef>().only;

    const std::vector<ScanColumn> row =
        std::exchange(change_.row, row_columns(context_, *simple_.base));
    if (event_ == TriggerDescriptor::kInsert) TRY(move_values(change_.as<LogicalInsert>()));
    if (event_ == TriggerDescriptor::kUpdate)
        TRY(move_assignments(change_.as<LogicalUpdate>().assignments));
    for (std::int16_t& column : change_.given) column = simple_.source_of(column);
    // The columns that the view reads need SELECT only if the statement reads its target.
    std::set<std::int16_t> selected = context_.uses.access(simple_.base->oid).selected;
    if (target_) TRY(move_scan());
    if (event_ != TriggerDescriptor::kDelete) TRY(replace_row(row, change_.row));
    note_view_reads(std::move(selected));

    const std::string_view option = view_->option("check_option");
    checks_all_ |= option == "cascaded";
    if (event_ == TriggerDescriptor::kDelete || !simple_.query().where) return {};
    if (conflict_ && conflict_->do_update) TRY(add_view_check(RowCheck::Kind::kViewOfOldRow));
    return checks_all_ || !option.empty() ? add_view_check(RowCheck::Kind::kViewOption) : Status();
}

void ViewChange::note_view_reads(std::set<std::int16_t> selected) {
    if (reads_target_) {
        for (const ObjectUse& use : view_->query->uses)
            if (use.object == simple_.base->oid && use.column > 0) selected.insert(use.column);
    }
    context_.uses.access(simple_.base->oid).selected = std::move(selected);
}

Status ViewChange::add_view_check(RowCheck::Kind kind) {
    ExprPtr condition = TRY(simple_.bind_where(change_.row, context_));
    change_.checks.insert(change_.checks.begin(), {kind, view_->name, std::move(condition)});
    return {};
}

Result<std::int16_t> ViewChange::written_column(std::int16_t number) const {
    if (const std::int16_t source = simple_.source_of(number)) return source;
    const bool is_system = simple_.system_columns.contains(number);
    return error(SqlState::kFeatureNotSupported, "cannot {} column \"{}\" of view \"{}\"",
                 words_for(event_).verb, view_->column(number).name, view_->name)
        .detail(fmt::format(
            "View columns that {} are not updatable.",
            is_system ? "refer to system columns" : "are not columns of their base relation"));
}

Status ViewChange::move_assignments(std::vector<AssignmentTarget>& assignments) {
    std::set<std::int16_t> written;
    for (AssignmentTarget& assignment : assignments) {
        assignment.number = TRY(written_column(assignment.number));
        // DEFAULT was already replaced by the view's default, which is not valid for a generated or identity column.
        if (event_ == TriggerDescriptor::kUpdate && simple_.base->kind != RelationKind::kView)
            TRY(check_assignable(simple_.base->column(assignment.number)));
        if (!written.insert(assignment.number).second)
            return error(SqlState::kSyntaxError, "multiple assignments to same column \"{}\"",
                         simple_.base->column(assignment.number).name);
    }
    return {};
}

bool ViewChange::has_view_default(std::int16_t number) const {
    const ColumnDescriptor& column = view_->column(number);
    // The default of its type does not make an INSERT assign to a computed column.
    return column.default_value || (simple_.source_of(number) != 0 &&
                                    has_declared_default(column, context_.environment.catalog));
}

/// A view can expose one base column twice. DEFAULT for one of them then does not count as an assignment.
void ViewChange::drop_repeated_defaults(std::vector<AssignmentTarget>& values) {
    for (const std::int16_t number : std::exchange(defaulted_, {})) {
        const std::int16_t source = simple_.source_of(number);
        if (source == 0 || has_view_default(number)) continue;
        const auto assignments = std::ranges::count_if(values, [&](const AssignmentTarget& value) {
            return simple_.source_of(value.number) == source;
        });
        if (assignments == 1)
            defaulted_.insert(source);
        else
            std::erase_if(values, [&](const auto& value) { return value.number == number; });
    }
}

Status ViewChange::move_values(LogicalInsert& insert) {
    std::vector<AssignmentTarget> values = std::exchange(insert.values, {});
    std::erase_if(values, [&](const AssignmentTarget& value) {
        return std::ranges::count(insert.given, value.number) == 0 &&
               !has_view_default(value.number);
    });
    insert.given.clear();
    for (const AssignmentTarget& value : values) insert.given.push_back(value.number);
    drop_repeated_defaults(values);
    TRY(move_assignments(values));
    for (const ScanColumn& column : insert.row) {
        const auto given = std::ranges::find(values, column.number, &AssignmentTarget::number);
        ExprPtr value = given != values.end()
                            ? std::move(given->expr)
                            : TRY(bind_default(context_, insert.table->column(column.number)));
        insert.values.push_back({column.number, std::move(value)});
    }
    TRY(move_arbiters());
    TRY(move_assignments(insert.conflict.assignments));
    for (std::vector<ScanColumn>* row : {&insert.conflict.excluded, &insert.returning.existing}) {
        if (row->empty()) continue;
        const auto of_view = std::exchange(*row, row_columns(context_, *simple_.base));
        TRY(replace_row(of_view, *row));
    }
    return {};
}

Status ViewChange::move_arbiters() {
    for (ast::IndexElement& arbiter : arbiters_) {
        if (arbiter.expr) continue;
        const ColumnDescriptor* column = view_->find_column(arbiter.column);
        if (!column)
            return error(SqlState::kUndefinedColumn, "column \"{}\" does not exist", arbiter.column)
                .at(arbiter.location);
        arbiter.column = simple_.base->column(TRY(written_column(column->number))).name;
    }
    return {};
}

/// Returns the slot of the target's scan, which is the leftmost leaf, for MERGE of the join's right side.
LogicalPtr& ViewChange::place_of_scan() const {
    LogicalPtr* place = &change_.children.front();
    if (change_.kind == LogicalKind::kMerge) place = &(*place)->children.at(1);
    while (place->get() != target_->scan) place = &(*place)->children.at(0);
    return *place;
}

Status ViewChange::check_condition_readable(LogicalOp& filter,
                                            const std::vector<ScanColumn>& row) const {
    if (!context_.uses.is_executable()) return {};
    const AccessChecker authority(context_.environment.catalog, context_.environment.database_oid);
    const RelationDescriptor& base = *simple_.base;
    const auto may_select = [&](Oid role, std::int16_t column) {
        return ((authority.on(role, base) | authority.on_column(role, base, column)) &
                privilege::kSelect) != 0;
    };
    bool is_readable = true;
    rewrite_nodes(filter, ExprKind::kColumn, [&](ExprPtr& read) {
        const auto column = std::ranges::find(row, read->column(), &ScanColumn::id);
        if (column == row.end() || column->number <= 0) return;
        is_readable &= may_select(view_->owner, column->number) ||
                       may_select(context_.uses.reader(), column->number);
    });
    if (is_readable) return {};
    return error(SqlState::kInsufficientPrivilege, "permission denied for {} {}",
                 base.kind == RelationKind::kView ? "view" : "table", base.name)
        .hint(fmt::format(
            "Grant the owner of view \"{}\" SELECT on the columns that its WHERE clause reads.",
            view_->name));
}

Status ViewChange::move_scan() {
    Scope scope;
    LogicalPtr rows = TRY(scan_base(scope));
    ScopeTable& base = scope.tables.front();
    if (simple_.query().where) {
        auto filter = std::make_unique<LogicalFilter>();
        filter->is_barrier = true;
        split_conjunction(TRY(simple_.bind_where(base.stored_columns(), context_)),
                          filter->conditions);
        if (!reads_target_) TRY(check_condition_readable(*filter, base.stored_columns()));
        filter->children.push_back(std::move(rows));
        rows = std::move(filter);
    }
    TRY(replace_row(target_->scan->columns, base.stored_columns()));
    place_of_scan() = std::move(rows);
    target_ = base;
    return {};
}

Status ViewChange::replace_row(const std::vector<ScanColumn>& from,
                               const std::vector<ScanColumn>& to) {
    std::vector<ExprPtr> values;
    const auto value_of = [&](std::int16_t number) -> Result<ExprPtr> {
        const auto at = static_cast<std::size_t>(number) - 1;
        if (values.empty() || !values[at]) values = TRY(simple_.bind_columns(to, context_));
        if (!values[at]) return system_column_through_view();
        // Each use of a subquery needs column ids of its own.
        return contains_kind(*values[at], ExprKind::kSubquery) ? std::move(values[at])
                                                               : values[at]->clone();
    };
    Status status;
    const auto replace = [&](ExprPtr& read) {
        const auto column = std::ranges::find(from, read->column(), &ScanColumn::id);
        if (column == from.end() || !status.ok()) return;
        Result<ExprPtr> value = value_of(column->number);
        if (value.ok())
            read = std::move(*value);
        else
            status = value.take_error();
    };
    rewrite_nodes(change_, ExprKind::kColumn, replace);
    if (conflict_)
        rewrite_nodes(*change_.as<LogicalInsert>().conflict.target, ExprKind::kColumn, replace);
    return status;
}

/// INSTEAD OF triggers receive the rows of the view's query.
Status ViewChange::read_for_triggers() {
    place_of_scan() = TRY(context_.rules->read_whole(*target_->scan));
    return {};
}

}  // namespace aerolith
