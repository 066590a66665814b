#include "planner/bind/rule_system_columns.h"

#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/columns.h"
#include "planner/bind/stored/row_system_columns.h"

namespace aerolith {
namespace {

void show_in_rule_rows(const SystemColumn& column, const Expr& value, Scope& rows) {
    for (std::size_t row = 0; row < rows.tables.size(); ++row)
        rows.visible.push_back({std::string(column.name), value.clone(), false});
}

}  // namespace

void declare_rule_system_columns(Scope& rows) {
    for (const SystemColumn& column : kSystemColumns)
        show_in_rule_rows(column, *make_constant(Value::null({column.type})), rows);
}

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

}  // namespace aerolith
