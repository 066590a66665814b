#include "planner/bind/binder.h"

/// Names of a function's variables, in the SQL inside it.
namespace aerolith {

ExprPtr Binder::variable_value(const Variables::Variable& variable, int location, bool is_value) {
    std::vector<ExprPtr> fields;
    RowCall row;
    auto add = [&](const Variables::Place& place) {
        auto field = std::make_unique<Expr>(ExprKind::kParameter, place.type, location);
        field->payload = ParameterRef{place.parameter};
        fields.push_back(std::move(field));
    };
    for (const Variables::Place& place : variable.places) {
        add(place);
        row.names.push_back(place.name);
    }
    if (!variable.is_record) return std::move(fields.front());
    if (is_value && variable.existence) {
        row.existence = static_cast<std::ptrdiff_t>(fields.size());
        add(*variable.existence);
    }
    row.alias = variable.name;
    ExprPtr record = make_expr(ExprKind::kRow, {variable.row_type}, std::move(fields), location);
    record->payload = std::move(row);
    return record;
}

Result<ExprPtr> Binder::bind_column_ref(const ast::ColumnRef& ref, const Scope& scope) {
    Variables* variables = environment_.variables;
    if (!variables || ref.star) return bind_query_column(ref, scope);
    const std::optional<Variables::Variable> variable = TRY(variables->find(ref.parts));
    if (!variable) return bind_query_column(ref, scope);
    if (variables->conflict() == Variables::Conflict::kVariable)
        return variable_value(*variable, ref.location, !ref.star);
    Result<ExprPtr> column = bind_query_column(ref, scope);
    if (column.ok()) {
        if (variables->conflict() == Variables::Conflict::kColumn) return column;
        std::string name;
        for (std::string_view part : ref.parts)
            name += (name.empty() ? "" : ".") + std::string(part);
        return error(SqlState::kAmbiguousColumn, "column reference \"{}\" is ambiguous", name)
            .detail("It could refer to either a PL/pgSQL variable or a table column.")
            .at(ref.location);
    }
    const SqlState state = column.error().state();
    if (state != SqlState::kUndefinedColumn && state != SqlState::kUndefinedTable) return column;
    return variable_value(*variable, ref.location, !ref.star);
}

/// The record that `name.*` stands for where no table is called so; null: none.
Result<ExprPtr> Binder::bind_record_variable(ast::List<std::string_view> name, int location) {
    if (!environment_.variables) return ExprPtr{};
    const std::optional<Variables::Variable> variable = TRY(environment_.variables->find(name));
    if (!variable || !variable->is_record) return ExprPtr{};
    return variable_value(*variable, location, false);
}

}  // namespace aerolith
