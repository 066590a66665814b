#include "planner/bind/stored/embedded_expressions.h"

#include "planner/bind/context/bind_context.h"
#include "planner/bind/stored/partition_conditions.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {
namespace {

std::string placeholder_name(std::size_t position) {
    return fmt::format("embedded_expression_{}", position);
}

Result<ExprPtr> bind_over_item(BindContext& context, const StoredTree& tree,
                               const RelationDescriptor& table, const ScopeTable& item) {
    std::vector<ScanColumn> row;
    for (const ScopeColumn& column : item.columns)
        if (const ColumnDescriptor* own = table.find_column(column.name))
            row.push_back({own->number, column.id, own->name, own->type});
    ExprPtr bound = TRY(tree ? bind_stored(context, *tree, &table, row)
                             : bind_partition_condition(context, table, row));
    if (!bound) return make_constant(Value::of({type_oid::kBool}, true));
    Status status;
    rewrite(bound, [&](ExprPtr& node) {
        if (node->kind != ExprKind::kColumn || !status.ok()) return;
        const auto source = std::ranges::find(item.columns, node->column(), &ScopeColumn::id);
        if (source == item.columns.end() || source->type.oid == node->type.oid) return;
        Result<ExprPtr> cast =
            context.coercer.coerce(source->reference(), node->type, CastContext::kExplicit);
        if (cast.ok())
            node = std::move(*cast);
        else
            status = cast.take_error();
    });
    TRY(std::move(status));
    return bound;
}

}  // namespace

std::string EmbeddedExpressions::embed(StoredTree tree, RelationPtr table, std::string_view alias) {
    entries_.push_back({std::move(tree), std::move(table), std::string(alias)});
    return placeholder_name(entries_.size() - 1) + "()";
}

std::string EmbeddedExpressions::embed_partition_constraint(RelationPtr partition,
                                                            std::string_view alias) {
    return embed(nullptr, std::move(partition), alias);
}

std::string EmbeddedExpressions::cache_key() const {
    std::string key;
    for (const Entry& entry : entries_)
        key += fmt::format(" {}{}{}", fmt::ptr(entry.tree.get()), fmt::ptr(entry.table.get()),
                           entry.alias);
    return key;
}

Result<ExprPtr> EmbeddedExpressions::bind(BindContext& context, const ast::FunctionCall& call,
                                          const Scope& scope) const {
    // The rules and functions that the statement expands are written by users.
    if (context.symbols.is_active() || context.environment.variables) return ExprPtr();
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        if (call.name.base() != placeholder_name(i)) continue;
        const ScopeTable* item = TRY(scope.find_table("", entries_[i].alias, call.location)).table;
        ASSERT(item);
        return bind_over_item(context, entries_[i].tree, *entries_[i].table, *item);
    }
    return ExprPtr();
}

}  // namespace aerolith
