#include "api/graphql/sql/plan.h"

#include "api/graphql/sql/filter.h"
#include "api/graphql/sql/mutation.h"

namespace aerolith::api::graphql {
namespace {

Status charge_copy(const Value& value, WorkBudget& budget) {
    for (const Value& item : value.items) TRY(charge_copy(item, budget));
    return budget.charge_value(value.text.size());
}

Status compile_query(Plan& plan, SelectionCompiler& compiler) {
    RowScope root;
    TRY(compiler.add_fields(plan.fields, root));
    if (!root.values.empty()) plan.query = compose("SELECT {}", tuple_of(root.values));
    return {};
}

Status compile_subscription(Plan& plan, SelectionCompiler& compiler) {
    const SelectedField& changes = plan.fields[0];
    RowScope row{changes.field->table, Sql("t"), 1};  // the alias of live::WatchRequest
    for (const SelectedField& member : changes.children)
        TRY(compiler.add_fields(member.children, row));
    plan.watched_row = tuple_of(row.values);
    plan.watched_condition = TRY(filter_condition(changes, row, compiler.scopes()));
    return {};
}

/// Checks the size of the statements, and adds it to that of the plan.
Status measure_statements(Plan& plan) {
    constexpr std::size_t kMaxParameters = 65'535;
    std::vector<const Sql*> statements{&plan.query, &plan.watched_row, &plan.watched_condition};
    for (const MutationStep& step : plan.steps)
        statements.insert(statements.end(), {&step.write, &step.read});
    for (const Sql* sql : statements) {
        if (sql->parameters().size() > kMaxParameters)
            return error(SqlState::kStatementTooComplex,
                         "The operation has more than {} values in one statement.", kMaxParameters);
        plan.bytes += sql->text().size();
    }
    return {};
}

}  // namespace

bool Plan::accepts(const Variables& variables) const {
    WorkBudget budget;
    for (const auto& [name, use] : variable_uses) {
        const auto found = variables.find(name);
        const Value* value = found == variables.end() ? nullptr : &found->second;
        if (use.inlined && *use.inlined != (value ? canonical_text(*value) : "")) return false;
        for (std::size_t i = 0; i < use.parameters; ++i)
            if (!value || value->is_null() || !charge_copy(*value, budget).ok()) return false;
    }
    return true;
}

Result<PlanPtr> compile_operation(std::shared_ptr<const CatalogSchema> schema,
                                  const Document& document, const Operation& operation,
                                  const Variables& variables) {
    auto plan = std::make_shared<Plan>();
    plan->schema = std::move(schema);
    plan->kind = operation.kind;
    WorkBudget budget;
    InputCoercion coercion{budget};
    coercion.lookup = [&](const Value& variable, const TypeRef*,
                          bool is_parameter) -> Result<std::optional<Value>> {
        Plan::VariableUse& use = plan->variable_uses[variable.text];
        const auto found = variables.find(variable.text);
        if (found == variables.end()) {
            use.inlined.emplace();
            return std::nullopt;
        }
        TRY(charge_copy(found->second, budget));
        if (is_parameter && !found->second.is_null()) {
            ++use.parameters;
            return variable;
        }
        if (!use.inlined) use.inlined = canonical_text(found->second);
        return found->second;
    };
    Expansion expansion(plan->schema->types, document, coercion, Expansion::Mode::kExecute);
    plan->fields = TRY(expansion.expand(operation));
    plan->slots.resize(expansion.field_count());
    plan->bytes = budget.used();

    SelectionCompiler compiler(*plan);
    if (operation.kind == OperationKind::kQuery) {
        TRY(compile_query(*plan, compiler));
    } else if (operation.kind == OperationKind::kSubscription) {
        TRY(compile_subscription(*plan, compiler));
    } else {
        for (const SelectedField& field : plan->fields)
            plan->steps.push_back(TRY(compile_mutation(field, compiler)));
    }
    TRY(measure_statements(*plan));
    return plan;
}

}  // namespace aerolith::api::graphql
