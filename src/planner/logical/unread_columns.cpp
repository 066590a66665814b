#include "planner/logical/unread_columns.h"

#include "types/large_value.h"

namespace aerolith {
namespace {

bool index_expressions_read(const IndexDescriptor& index, ColumnId id, const LogicalScan* scan) {
    if (!scan) return true;
    const auto bound =
        std::ranges::find(scan->index_expressions, index.oid, &IndexExpressions::index);
    if (bound == scan->index_expressions.end()) return true;
    // The stored trees are not sufficient: their dependencies omit whole-row references.
    std::set<ColumnId> read;
    for (const auto* exprs : {&bound->columns, &bound->predicate})
        for (const ExprPtr& expr : *exprs)
            if (expr) collect_columns(*expr, read);
    return read.contains(id);
}

}  // namespace

RequiredValues::RequiredValues(const LogicalModify& change) : change_(change) {
    const auto read_old = [this](const std::vector<ExprPtr>& exprs) {
        for (const ExprPtr& expr : exprs) collect_columns(*expr, read_from_old_);
    };
    if (change.kind == LogicalKind::kUpdate) {
        add_assignments(change.as<LogicalUpdate>().assignments);
        read_old(change.as<LogicalUpdate>().recheck);
    } else if (change.kind == LogicalKind::kDelete) {
        events_ = TriggerDescriptor::kDelete;
        read_old(change.as<LogicalDelete>().recheck);
    } else if (change.kind == LogicalKind::kInsert) {
        const ConflictClause& conflict = change.as<LogicalInsert>().conflict;
        add_assignments(conflict.assignments);
        if (conflict.where) collect_columns(*conflict.where, read_from_old_);
    } else {
        const auto& merge = change.as<LogicalMerge>();
        read_old(merge.recheck);
        read_old(merge.rejoin);
        // For a deleted row, RETURNING reads the old values.
        for (const ProjectItem& item : merge.returning.items)
            collect_columns(*item.expr, read_from_old_);
        for (const MergeAction& action : merge.actions) {
            if (action.condition) collect_columns(*action.condition, read_from_old_);
            if (action.kind == MergeAction::Kind::kUpdate) add_assignments(action.values);
            if (action.kind == MergeAction::Kind::kDelete) events_ |= TriggerDescriptor::kDelete;
        }
    }
    // A row that moves to another partition fires the DELETE triggers of its old one.
    if (change.route && set_lists_ > 0) events_ |= TriggerDescriptor::kDelete;
    for (const ProjectItem& item : change.returning.items)
        collect_columns(*item.expr, read_from_new_);
    add_table(change);
}

void RequiredValues::add_assignments(const std::vector<AssignmentTarget>& assignments) {
    events_ |= TriggerDescriptor::kUpdate;
    ++set_lists_;
    std::set<std::string> names;
    for (const AssignmentTarget& target : assignments) {
        collect_columns(*target.expr, read_from_old_);
        names.insert(change_.table->column(target.number).name);
    }
    for (const std::string& name : names) ++assignments_[name];
}

void RequiredValues::add_table(const LogicalModify& table) {
    for (const ScanColumn& column : table.row) row_ids_.emplace(column.name, column.id);
    for (const RowCheck& check : table.checks) {
        const bool is_of_old_row = check.kind == RowCheck::Kind::kPolicyOfOldRow ||
                                   check.kind == RowCheck::Kind::kViewOfOldRow;
        collect_columns(*check.condition, is_of_old_row ? read_from_old_ : read_from_new_);
    }
    // This follows Triggers::set_updated(), which decides what the executor recomputes.
    for (const AssignmentTarget& target : table.generated) {
        const ColumnDescriptor& column = table.table->column(target.number);
        const auto is_assigned = [&](std::int16_t number) {
            return assignments_.contains(table.table->column(number).name);
        };
        if (is_assigned(column.number) ||
            std::ranges::any_of(own_columns(column.default_value), is_assigned))
            collect_columns(*target.expr, read_from_new_);
    }
}

bool RequiredValues::by_expressions(const std::string& name, ColumnId old_id) const {
    const auto assigned = assignments_.find(name);
    const bool is_replaced = assigned != assignments_.end();
    // Within one statement, a column of the new rows must hold either only references or only values.
    if (is_replaced && assigned->second < set_lists_) return true;
    if (captures_child_rows(change_.root) || read_from_old_.contains(old_id)) return true;
    bool is_row_id = false;
    for (auto [at, end] = row_ids_.equal_range(name); at != end; ++at) {
        const ColumnId id = at->second;
        is_row_id |= id == old_id;
        if (read_from_old_.contains(id) || (!is_replaced && read_from_new_.contains(id)))
            return true;
    }
    return !is_row_id && read_from_new_.contains(old_id);
}

bool RequiredValues::by_table(const RelationDescriptor& table, const ScanColumn& column,
                              const LogicalScan* scan) const {
    const auto has_column = [&](const std::vector<std::int16_t>& numbers) {
        return std::ranges::count(numbers, column.number) > 0;
    };
    const auto sees_rows = [&](const TriggerDescriptor& trigger) {
        return (trigger.events & events_) && (trigger.each_row || trigger.has_transition_table());
    };
    const auto is_key_with_column = [&](const ConstraintDescriptor& constraint) {
        return constraint.kind != 'c' && constraint.kind != 'n' && has_column(constraint.columns);
    };
    const auto reads_column = [&](const IndexDescriptor& index) {
        return has_column(index.included) ||
               std::ranges::count(index.columns, column.number, &IndexColumn::number) > 0 ||
               (has_expressions(index) && index_expressions_read(index, column.id, scan));
    };
    // Columns referenced by other tables always have a unique index, so they are covered too.
    return has_column(table.key_columns) || std::ranges::any_of(table.triggers, sees_rows) ||
           std::ranges::any_of(table.constraints, is_key_with_column) ||
           std::ranges::any_of(table.indexes, reads_column);
}

std::vector<std::int16_t> unread_on_conflict(const LogicalInsert& insert,
                                             const LogicalInsert& table) {
    std::vector<std::int16_t> unread;
    if (table.table->overflow == 0 || !insert.returning.existing.empty()) return unread;
    RequiredValues needs(insert);
    if (&table != &insert) needs.add_table(table);
    for (const ScanColumn& column : table.row)
        if (may_be_large(column.type) && !needs.by_expressions(column.name, column.id) &&
            !needs.by_table(*table.table, column, nullptr))
            unread.push_back(column.number);
    return unread;
}

}  // namespace aerolith
