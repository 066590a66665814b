#include "planner/bind/stored/stored_trees.h"

#include "catalog/tree_codec.h"
#include "planner/bind/argument_names.h"
#include "planner/bind/collations.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/table_exprs.h"
#include "planner/bind/statement.h"
#include "planner/bind/stored/row_system_columns.h"
#include "planner/logical/make.h"

namespace aerolith {
namespace {

ExprPlace place_of(BoundTree::Kind kind) {
    using enum BoundTree::Kind;
    switch (kind) {
        case kGenerated:
            return ExprPlace::kGenerated;
        case kCheck:
            return ExprPlace::kCheck;
        case kKey:
            return ExprPlace::kIndex;
        case kIndexPredicate:
            return ExprPlace::kIndexPredicate;
        case kPolicy:
            return ExprPlace::kPolicy;
        case kTriggerCondition:
            return ExprPlace::kTriggerWhen;
        case kExpiry:
            return ExprPlace::kExpiry;
        case kRuleCondition:
            return ExprPlace::kWhere;
        default:
            return ExprPlace::kDefault;
    }
}

}  // namespace

RelationDescriptor domain_row(const TypeDescriptor& domain) {
    RelationDescriptor row;
    // As in PostgreSQL, VALUE has the collation of the base type, not that of the domain.
    row.columns.push_back({1, "value", domain.base});
    return row;
}

std::vector<ScanColumn> numbered_row(const RelationDescriptor& table, ColumnId offset) {
    std::vector<ScanColumn> row;
    for (const ColumnDescriptor& column : table.columns) {
        if (column.dropped) continue;
        const ColumnId id = offset + static_cast<ColumnId>(column.number);
        row.push_back({column.number, id, column.name, column.type});
    }
    return row;
}

Scope& old_and_new(BindContext& context, const BoundTree& tree, const RelationDescriptor& table) {
    Scope& scope = context.new_scope();
    for (const BoundParameter& row : tree.parameters) {
        const ColumnId offset = row.name == "new" ? kNewRowOffset : 0;
        // Actions have their own tables, so only conditions may omit the OLD or NEW qualifier.
        ScopeTable& entry = add_row_to_scope(context, numbered_row(table, offset), kOwnRow,
                                             row.name, !tree.is_statement(), scope);
        const bool is_rule = tree.kind != BoundTree::Kind::kTriggerCondition;
        if (is_rule) entry.row_type = table.row_type;
        if (is_rule && table.kind == RelationKind::kView) continue;
        for (const SystemColumn& column : kSystemColumns)
            scope.visible.push_back(
                {tree.is_statement() ? qualified_only_name(column.name) : std::string(column.name),
                 make_column(offset + row_system_id(column), {column.type}), false});
    }
    return scope;
}

Result<ExprPtr> bind_root(BindContext& context, const BoundTree& tree, const ast::Expr& root,
                          const RelationDescriptor* table, const std::vector<ScanColumn>& row) {
    const ExprPlace place = place_of(tree.kind);
    if (!tree.parameters.empty()) {
        Collations collations(context);
        collations.learn(*table, numbered_row(*table));
        collations.learn(*table, numbered_row(*table, kNewRowOffset));
        context.uses.note_collations_of(*table);
        return bind_in_row_scope(context, root, old_and_new(context, tree, *table), collations,
                                 place);
    }
    ExprPtr bound = TRY(bind_table_expression(context, root, table, row, place));
    if (tree.target == kInvalidOid) return bound;
    return context.coercer.coerce(std::move(bound), {tree.target}, CastContext::kAssignment);
}

Result<ExprPtr> bind_stored(BindContext& context, const BoundTree& tree,
                            const RelationDescriptor* table, const std::vector<ScanColumn>& row) {
    const std::shared_ptr<const ast::Expr> root = TRY(decode_expression(tree.nodes));
    const InsideTree inside(context, tree);
    return bind_root(context, tree, *root, table, row);
}

Result<BoundStatement> bind_stored_statement(const BoundTree& tree, BindEnvironment& environment) {
    const std::shared_ptr<const ast::Statement> root = TRY(decode_statement(tree.nodes));
    ArgumentNames arguments(tree.label, tree.parameters);
    ParameterTypes parameters(arguments.parameter_types(), false);
    BindContext context(environment, parameters);
    const InsideTree inside(context, tree, &arguments);
    BoundStatement bound = TRY(bind_top_level(context, *root));
    bound.parameters = arguments.parameter_types();
    return bound;
}

Result<BoundStatement> bind_stored_condition(const BoundTree& tree, const RelationDescriptor& table,
                                             BindEnvironment& environment) {
    ParameterTypes parameters({}, false);
    BindContext context(environment, parameters);
    const std::vector<ScanColumn> row = numbered_row(table);
    ExprPtr condition = TRY(bind_stored(context, tree, &table, row));
    context.virtual_columns.add_row(table, row);
    context.virtual_columns.add_row(table, numbered_row(table, kNewRowOffset));
    condition = TRY(context.virtual_columns.expand(context, std::move(condition)));
    rewrite(condition, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn) return;
        const SystemColumn* system = row_system_column(node->column());
        if (system && system->number == kTableOidColumn) {
            node = make_oid_constant(table.oid);
            return;
        }
        const auto column = std::ranges::find(row, node->column() % kNewRowOffset, &ScanColumn::id);
        const bool is_new = node->column() > kNewRowOffset;
        const auto position = system ? 2 * std::ssize(row) + (system - kSystemColumns) +
                                           (is_new ? std::ssize(kSystemColumns) : 0)
                                     : (column - row.begin()) + (is_new ? std::ssize(row) : 0);
        node->kind = ExprKind::kParameter;
        node->payload = ParameterRef{static_cast<std::uint32_t>(position)};
    });
    const OutputColumn result = context.new_output("?column?", condition->type);
    auto project = make_above<LogicalProject>(std::make_unique<LogicalEmpty>());
    project->items.push_back({result, std::move(condition)});
    BoundStatement bound;
    bound.plan = std::move(project);
    bound.fields = context.uses.fields_of({result});
    bound.returns_rows = true;
    add_uses(context, bound);
    return bound;
}

}  // namespace aerolith
