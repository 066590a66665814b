#include "planner/bind/binder.h"

namespace aerolith {

/// TABLESAMPLE of the table that was added last. Both methods decide row by row: rows lie in no pages.
Result<LogicalPtr> Binder::bind_sample(const ast::RelationRef& ref, LogicalPtr scan, Scope& scope) {
    const ast::TableSample& sample = *ref.sample;
    const ScopeTable& table = scope.tables.back();
    if (!table.system)
        return Error(SqlState::kFeatureNotSupported,
                     "TABLESAMPLE clause can only be applied to tables and materialized views")
            .at(ref.location);
    const std::string_view method = sample.method.base();
    if (method != "system" && method != "bernoulli")
        return error(SqlState::kUndefinedObject, "tablesample method {} does not exist", method)
            .at(sample.method.location);
    if (sample.arguments.size() != 1)
        return error(SqlState::kInvalidTablesampleArgument,
                     "tablesample method {} requires 1 argument, not {}", method,
                     sample.arguments.size())
            .at(sample.method.location);
    std::vector<ExprPtr> arguments;
    for (const auto& [syntax, type] : {std::pair(sample.arguments[0], type_oid::kFloat4),
                                       std::pair(sample.repeatable, type_oid::kFloat8)}) {
        if (!syntax) continue;
        ExprPtr value = TRY(bind_expr(*syntax, Scope(scope.parent), ExprPlace::kFunctionInFrom));
        arguments.push_back(
            TRY(coercer_.coerce(std::move(value), {type}, CastContext::kAssignment)));
        if (record_) record_->tables[&ref].values.push_back(arguments.back()->clone());
    }
    if (recording_) return scan;
    arguments.push_back(TRY(
        sample.repeatable ? bind_system_column(table, system_column(kPlaceColumn), sample.location)
                          : call_builtin("random", {}, sample.location)));
    auto filter = std::make_unique<LogicalFilter>();
    filter->conditions.push_back(
        TRY(call_builtin("aerolith_is_sampled", std::move(arguments), sample.location)));
    filter->children.push_back(std::move(scan));
    return filter;
}

}  // namespace aerolith
