#include "ddl/maintenance/sampled_expressions.h"

#include "ddl/objects/statistics_object.h"
#include "ddl/tables/table_builder.h"
#include "executor/operator.h"
#include "planner/bind/binder.h"

namespace aerolith {

SampledExpressions::SampledExpressions(StatementContext& context)
    : context_(context), exec_(context.make_exec_context()) {}

SampledExpressions::~SampledExpressions() = default;

Status SampledExpressions::bind(const RelationDescriptor& table) {
    constexpr std::size_t kMaxExpressions = 1600;
    BindEnvironment environment = context_.bind_environment();
    ParameterTypes parameters({}, false);
    for (const StatisticsDescriptor& object : statistics_objects(table.oid, context_.catalog())) {
        std::vector<std::int16_t>& numbers = numbers_[object.oid];
        if (object.target == 0) continue;
        for (const StoredTree& tree : object.expressions) {
            ExprPtr bound = TRY(
                Binder(environment, parameters).bind_stored(*tree, &table, numbered_row(table)));
            resolve_table_slots(bound, table);
            const auto known = std::ranges::find_if(
                expressions_, [&](const ExprPtr& other) { return same_expr(*other, *bound); });
            numbers.push_back(static_cast<std::int16_t>(-1 - (known - expressions_.begin())));
            if (known != expressions_.end()) continue;
            if (expressions_.size() == kMaxExpressions)
                return error(SqlState::kProgramLimitExceeded,
                             "cannot analyze table \"{}\": its statistics objects have more than "
                             "{} expressions",
                             table.name, kMaxExpressions);
            evaluators_.push_back(
                make_evaluator(*expressions_.emplace_back(std::move(bound)), *exec_));
        }
    }
    return {};
}

std::vector<Type> SampledExpressions::types() const {
    std::vector<Type> all;
    all.reserve(expressions_.size());
    for (const ExprPtr& expression : expressions_) all.push_back(expression->type);
    return all;
}

Status SampledExpressions::append_to(Chunk& rows) const {
    const Chunk stored = rows;
    for (const EvaluatorPtr& evaluator : evaluators_)
        rows.columns.push_back(TRY(evaluator->evaluate(stored)));
    return {};
}

}  // namespace aerolith
