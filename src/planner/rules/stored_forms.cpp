#include "planner/rules/stored_forms.h"

#include "planner/logical/make.h"
#include "types/large_value.h"

namespace aerolith {

std::optional<OutputColumn> StoredForms::add_below(LogicalOp& op, ColumnId id) {
    for (LogicalPtr& child : op.children)
        if (std::ranges::count(output_columns(*child), id) > 0) return add(*child, id);
    return std::nullopt;
}

std::optional<OutputColumn> StoredForms::add_to_scan(LogicalScan& scan, ColumnId id) {
    const auto found = std::ranges::find(scan.columns, id, &ScanColumn::id);
    if (found == scan.columns.end() || found->number <= 0 || !may_be_large(found->type))
        return std::nullopt;
    const OutputColumn stored = context_.new_column(found->type, found->name);
    if (!mark_(scan, *found, stored.id)) return std::nullopt;
    scan.columns.push_back({found->number, stored.id, stored.name, stored.type});
    return stored;
}

std::optional<OutputColumn> StoredForms::add_to_project(LogicalProject& project, ColumnId id) {
    const auto item =
        std::ranges::find(project.items, id, [](const ProjectItem& one) { return one.column.id; });
    if (item == project.items.end() || item->expr->kind != ExprKind::kColumn) return std::nullopt;
    std::optional<OutputColumn> stored = add_below(project, item->expr->column());
    if (stored) project.items.push_back(pass_through(*stored));
    return stored;
}

std::optional<OutputColumn> StoredForms::add_to_append(LogicalSetOperation& append, ColumnId id) {
    const auto column = std::ranges::find(append.columns, id, &OutputColumn::id);
    if (!append.is_append() || column == append.columns.end()) return std::nullopt;
    std::vector<ColumnId> inputs;
    for (std::size_t arm = 0; arm < append.children.size(); ++arm) {
        const ColumnId input = append.inputs[arm].begin()[column - append.columns.begin()];
        const std::optional<OutputColumn> stored = add(append.child(arm), input);
        if (!stored) return std::nullopt;
        inputs.push_back(stored->id);
    }
    for (std::size_t arm = 0; arm < inputs.size(); ++arm) append.inputs[arm].push_back(inputs[arm]);
    return append.columns.emplace_back(context_.new_column(column->type, column->name));
}

std::optional<OutputColumn> StoredForms::add(LogicalOp& op, ColumnId id) {
    switch (op.kind) {
        case LogicalKind::kScan:
            return add_to_scan(op.as<LogicalScan>(), id);
        case LogicalKind::kProject:
            return add_to_project(op.as<LogicalProject>(), id);
        case LogicalKind::kSetOperation:
            return add_to_append(op.as<LogicalSetOperation>(), id);
        case LogicalKind::kFilter:
        case LogicalKind::kJoin:
        case LogicalKind::kSort:
        case LogicalKind::kLimit:
        case LogicalKind::kWindow:
        case LogicalKind::kLockRows:
            return add_below(op, id);
        default:
            return std::nullopt;
    }
}

}  // namespace aerolith
