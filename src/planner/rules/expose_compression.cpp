#include "functions/registry.h"
#include "planner/logical/make.h"
#include "planner/rules/rule.h"
#include "types/large_value.h"

/// A value does not record how it was stored; its reference does. So in
///   SELECT pg_column_compression(body) FROM f
/// the scan returns the stored form of `body` as another column, which is decoded instead. The rule
/// cannot apply to `body || ''` or to the result of an aggregate: these are never compressed.
namespace aerolith {
namespace {

/// Makes `op` also return the stored form of its column `id`. Returns `nullopt` if the column does
/// not come unchanged from a table. prune_columns removes what a failed attempt has added.
std::optional<OutputColumn> add_stored_form(LogicalOp& op, ColumnId id, RuleContext& context);

std::optional<OutputColumn> stored_form_below(LogicalOp& op, ColumnId id, RuleContext& context) {
    for (LogicalPtr& child : op.children)
        if (std::ranges::count(output_columns(*child), id) > 0)
            return add_stored_form(*child, id, context);
    return std::nullopt;
}

std::optional<OutputColumn> stored_form_of_scan(LogicalScan& scan, ColumnId id,
                                                RuleContext& context) {
    const auto found = std::ranges::find(scan.columns, id, &ScanColumn::id);
    if (found == scan.columns.end() || found->number <= 0 || !may_be_large(found->type))
        return std::nullopt;
    const OutputColumn stored = context.new_column(found->type, found->name);
    scan.columns.push_back({found->number, stored.id, stored.name, stored.type});
    scan.unread.insert(stored.id);
    return stored;
}

std::optional<OutputColumn> stored_form_of_project(LogicalProject& project, ColumnId id,
                                                   RuleContext& context) {
    const auto item =
        std::ranges::find(project.items, id, [](const ProjectItem& one) { return one.column.id; });
    if (item == project.items.end() || item->expr->kind != ExprKind::kColumn) return std::nullopt;
    std::optional<OutputColumn> stored = stored_form_below(project, item->expr->column(), context);
    if (stored) project.items.push_back(pass_through(*stored));
    return stored;
}

std::optional<OutputColumn> stored_form_of_append(LogicalSetOperation& append, ColumnId id,
                                                  RuleContext& context) {
    const auto column = std::ranges::find(append.columns, id, &OutputColumn::id);
    if (!append.is_append() || column == append.columns.end()) return std::nullopt;
    std::vector<ColumnId> inputs;
    for (std::size_t arm = 0; arm < append.children.size(); ++arm) {
        const ColumnId input = append.inputs[arm].begin()[column - append.columns.begin()];
        const std::optional<OutputColumn> stored =
            add_stored_form(append.child(arm), input, context);
        if (!stored) return std::nullopt;
        inputs.push_back(stored->id);
    }
    for (std::size_t arm = 0; arm < inputs.size(); ++arm) append.inputs[arm].push_back(inputs[arm]);
    return append.columns.emplace_back(context.new_column(column->type, column->name));
}

std::optional<OutputColumn> add_stored_form(LogicalOp& op, ColumnId id, RuleContext& context) {
    switch (op.kind) {
        case LogicalKind::kScan:
            return stored_form_of_scan(op.as<LogicalScan>(), id, context);
        case LogicalKind::kProject:
            return stored_form_of_project(op.as<LogicalProject>(), id, context);
        case LogicalKind::kSetOperation:
            return stored_form_of_append(op.as<LogicalSetOperation>(), id, context);
        case LogicalKind::kFilter:
        case LogicalKind::kJoin:
        case LogicalKind::kSort:
        case LogicalKind::kLimit:
        case LogicalKind::kWindow:
        case LogicalKind::kLockRows:
            return stored_form_below(op, id, context);
        default:
            return std::nullopt;
    }
}

bool is_compression_call(const Expr& expr) {
    return is_call_of(expr, kColumnCompressionFunction) && !expr.call().function->routine &&
           expr.children[0]->kind == ExprKind::kColumn;
}

}  // namespace

void expose_compression(LogicalPtr& root, RuleContext& context) {
    for (LogicalPtr& child : root->children) expose_compression(child, context);
    std::vector<Expr*> calls;
    for_each_node(*root, [&](const Expr& node) {
        if (is_compression_call(node)) calls.push_back(const_cast<Expr*>(&node));
    });
    for (Expr* call : calls) {
        const std::optional<OutputColumn> stored =
            stored_form_below(*root, call->children[0]->column(), context);
        if (!stored) continue;
        call->children[0] = make_column(*stored);
        call->get<FunctionCall>().function =
            Registry::instance().scalar(kStoredCompressionFunction);
    }
}

}  // namespace aerolith
