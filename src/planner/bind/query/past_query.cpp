#include "planner/bind/query/past_query.h"

#include "planner/bind/context/bind_context.h"
#include "planner/bind/expr/expr.h"
#include "planner/bind/query/query.h"

namespace aerolith {

namespace {

Error as_of_not_allowed(const ast::SelectStatement& select) {
    return not_supported("AS OF SYSTEM TIME in this context", select.as_of->location);
}

/// Caches variable lookups so that they can be repeated later, when the function that opened the cursor may have
/// returned.
class CachedVariables final : public Variables {
  public:
    explicit CachedVariables(Variables& source)
        : source_(&source), types_(source.parameter_types()), conflict_(source.conflict()) {}
    void detach() { source_ = nullptr; }

    Result<std::optional<Variable>> find(std::span<const std::string_view> name) override {
        std::optional<Variable>& known = variables_[{name.begin(), name.end()}];
        if (source_) known = TRY(source_->find(name));
        return known;
    }
    std::optional<Rows> find_rows(std::string_view name) override {
        std::optional<Rows>& known = rows_[std::string(name)];
        if (source_) known = source_->find_rows(name);
        return known;
    }
    std::vector<Oid> parameter_types() const override { return types_; }
    Conflict conflict() const override { return conflict_; }

  private:
    Variables* source_;
    const std::vector<Oid> types_;
    const Conflict conflict_;
    std::map<std::vector<std::string>, std::optional<Variable>> variables_;
    std::map<std::string, std::optional<Rows>> rows_;
};

}  // namespace

Result<SelectOutput> bind_as_of_query(BindContext& context, const ast::SelectStatement& select) {
    BindEnvironment& environment = context.environment;
    if (environment.as_of_mode == AsOfMode::kNone || !environment.inlined.empty() ||
        context.names.definition_depth() > 0)
        return as_of_not_allowed(select);
    const ScopedValue as_if_outermost(context.top, BindContext::TopQuery{.as_of_query = &select});
    const auto apart = context.ctes.forbid_visible();
    const auto variables =
        environment.variables ? std::make_shared<CachedVariables>(*environment.variables) : nullptr;
    const ScopedValue<Variables*> remembering(environment.variables, variables.get());
    SelectOutput output = TRY(bind_select(context, select, nullptr, true));
    if (variables) variables->detach();
    auto rows = std::make_unique<LogicalValues>();
    rows->columns = output.columns;
    rows->past = std::make_shared<HistoricalQuery>(
        HistoricalQuery{&select, variables, output.columns, std::move(output.plan)});
    output.plan = std::move(rows);
    return output;
}

Status bind_as_of(BindContext& context, const ast::SelectStatement& select) {
    if (context.top.as_of_query != &select) return as_of_not_allowed(select);
    ExprPtr moment = TRY(context.coercer.resolve_unknown(
        TRY(bind_expr(context, *select.as_of, Scope(), ExprPlace::kSystemTime))));
    context.top.as_of = std::move(moment);
    return {};
}

}  // namespace aerolith
