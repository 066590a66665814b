// The part of ViewChange that rewrites MERGE.
#include "planner/bind/change/inheritance_binder.h"
#include "planner/bind/change/target.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/from/relations.h"
#include "planner/bind/views/view_change.h"

namespace aerolith {

std::uint8_t ViewChange::event_of(MergeAction::Kind kind) {
    switch (kind) {
        case MergeAction::Kind::kInsert:
            return TriggerDescriptor::kInsert;
        case MergeAction::Kind::kUpdate:
            return TriggerDescriptor::kUpdate;
        case MergeAction::Kind::kDelete:
            return TriggerDescriptor::kDelete;
        case MergeAction::Kind::kNothing:
            break;
    }
    return 0;
}

Result<bool> ViewChange::passes_merge_on(const RelationDescriptor& relation, std::uint8_t events) {
    if (!relation.rules.empty())
        return error(SqlState::kFeatureNotSupported, "cannot execute MERGE on relation \"{}\"",
                     relation.name)
            .detail("MERGE is not supported for relations with rules.");
    const std::uint8_t with_triggers = relation.instead_of() & events;
    if (relation.kind != RelationKind::kView || with_triggers == events) return false;
    if (with_triggers == 0) return true;
    return error(SqlState::kFeatureNotSupported, "cannot merge into view \"{}\"", relation.name)
        .detail(
            "MERGE is not supported for views with INSTEAD OF triggers for some actions but not "
            "all.")
        .hint(
            "To enable merging into the view, either provide a full set of INSTEAD OF triggers or "
            "drop the existing INSTEAD OF triggers.");
}

Status ViewChange::rewrite_merge(const MergeCompletion& complete) {
    auto& merge = change_.as<LogicalMerge>();
    reads_target_ |=
        std::ranges::count(merge.actions, MergeAction::Kind::kNothing, &MergeAction::kind) > 0;
    if (merge.table->kind != RelationKind::kView) return complete(*target_, reads_target_);
    const auto reader = context_.uses.keep_reader();
    const auto masked_readers = context_.masks.view_scope();
    const InsideDefinition inside(context_);
    std::uint8_t events = 0;
    for (const MergeAction& action : merge.actions) events |= event_of(action.kind);
    while (TRY(passes_merge_on(*merge.table, events))) TRY(descend_merge(merge));
    for (MergeAction& action : merge.actions) {
        if (action.kind != MergeAction::Kind::kInsert) continue;
        for (const ScanColumn& column : merge.row)
            if (std::ranges::count(action.values, column.number, &AssignmentTarget::number) == 0)
                action.values.push_back(
                    {column.number,
                     TRY(bind_default(context_, merge.table->column(column.number)))});
    }
    TRY(complete(*target_, reads_target_));
    return merge.table->kind == RelationKind::kView ? read_for_triggers() : Status();
}

Status ViewChange::descend_merge(LogicalMerge& merge) {
    view_ = context_.environment.catalog.relation(merge.table->oid);
    TRY(check_views_allowed(context_, *view_));
    simple_ = TRY(SimpleView::of(*view_, context_.environment));
    for (MergeAction& action : merge.actions) TRY(add_view_defaults(action));
    context_.masks.keep_reader();
    context_.uses.pass_to(view_access_role(*view_));
    context_.uses.use_table(simple_.base, TableAccess::kWrite);
    merge.table = simple_.base;
    merge.alias = simple_.base->name;
    for (MergeAction& action : merge.actions) TRY(move_action(action));

    const std::vector<ScanColumn> row =
        std::exchange(merge.row, row_columns(context_, *simple_.base));
    const std::set<std::int16_t> selected = context_.uses.access(simple_.base->oid).selected;
    TRY(move_scan());
    TRY(replace_row(row, merge.row));
    note_view_reads(selected);

    const std::string_view option = view_->option("check_option");
    checks_all_ |= option == "cascaded";
    if (!simple_.query().where) return {};
    // A concurrent update can move a row out of the view. The view's condition protects the statement's.
    merge.recheck.insert(merge.recheck.begin(),
                         TRY(simple_.bind_where(target_->stored_columns(), context_)));
    return checks_all_ || !option.empty() ? add_view_check(RowCheck::Kind::kViewOption) : Status();
}

Status ViewChange::add_view_defaults(MergeAction& action) {
    if (action.kind != MergeAction::Kind::kInsert) return {};
    for (const ColumnDescriptor& column : view_->columns)
        if (has_view_default(column.number) &&
            std::ranges::count(action.values, column.number, &AssignmentTarget::number) == 0)
            action.values.push_back({column.number, TRY(bind_default(context_, column))});
    return {};
}

Status ViewChange::move_action(MergeAction& action) {
    event_ = event_of(action.kind);
    TRY(move_assignments(action.values));
    RelationAccess& used = context_.uses.access(simple_.base->oid);
    const bool inserts = event_ == TriggerDescriptor::kInsert;
    used.needed |= inserts                                ? privilege::kInsert
                   : event_ == TriggerDescriptor::kUpdate ? privilege::kUpdate
                   : event_ == TriggerDescriptor::kDelete ? privilege::kDelete
                                                          : privilege::kSelect;
    for (const AssignmentTarget& value : action.values)
        (inserts ? used.inserted : used.updated).insert(value.number);
    return {};
}

/// Unlike UPDATE and DELETE, MERGE reads a table and its descendants in one scan.
Result<LogicalPtr> ViewChange::scan_base(Scope& scope) {
    if (change_.kind == LogicalKind::kMerge &&
        !simple_.query().from[0]->as<ast::RelationRef>().only &&
        !context_.environment.catalog.children(simple_.base->oid).empty()) {
        ast::RelationRef ref;
        ref.name.name = simple_.base->name;
        return InheritanceBinder(context_).scan_target(simple_.base, ref, scope);
    }
    LogicalPtr rows = scan_table(context_, simple_.base, change_.alias, scope);
    TRY(context_.policies.secure_scan(rows, scope.tables.front(), true));
    return rows;
}

}  // namespace aerolith
