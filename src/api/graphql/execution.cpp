#include "api/graphql/execution.h"

#include "api/graphql/language/parser.h"
#include "api/graphql/language/validation.h"
#include "api/graphql/response.h"

namespace aerolith::api::graphql {
namespace {

Result<const Operation*> choose_operation(const Document& document, std::string_view name) {
    if (name.empty() && document.operations.size() > 1)
        return Error(SqlState::kInvalidParameterValue,
                     "A document with several operations needs an operationName.");
    for (const Operation& operation : document.operations)
        if (name.empty() || operation.root.name == name) return &operation;
    return error(SqlState::kUndefinedObject, "Unknown operation named \"{}\".", name);
}

/// Runs a statement that returns the tuple of `fields`, and adds them to the response.
Status read_fields(const Sql& statement, std::span<const SelectedField> fields,
                   const Variables& variables, std::uint64_t affected, SqlSession& session,
                   ResponseWriter& response) {
    if (statement.empty()) return response.add(fields, "[]", affected);
    TRY(session.execute(bind_variables(statement, variables),
                        [&](RowView row) { return response.add(fields, *row[0], affected); }));
    return {};
}

/// Runs the write of a step, stores its rows in the variable kWrittenRows, and returns their number.
Result<std::uint64_t> run_write(const MutationStep& step, Variables& variables, std::uint64_t& cost,
                                SqlSession& session) {
    std::string rows;
    const auto collect = [&](RowView row) -> Status {
        cost += step.cost_per_row;
        if (cost > ScopeFactory::kMaxRows)
            return error(SqlState::kStatementTooComplex,
                         "The mutation could return more than {} rows.", ScopeFactory::kMaxRows)
                .hint("Select only affectedCount, or request smaller pages.");
        rows += rows.empty() ? "[" : ",[";
        for (const std::optional<std::string_view>& column : row) {
            if (column) append_json_string(*column, rows);
            rows += column ? "," : "null,";
        }
        rows.back() = ']';
        return {};
    };
    std::uint64_t affected = 0;
    if (!step.write.empty())
        affected = TRY(session.execute(bind_variables(step.write, variables), collect));
    variables[std::string(kWrittenRows)] = {Value::Kind::kJson, fmt::format("[{}]", rows)};
    return affected;
}

Status run_mutation(const Plan& plan, Variables& variables, SqlSession& session,
                    ResponseWriter& response) {
    std::uint64_t cost = 0;
    for (std::size_t i = 0; i < plan.steps.size(); ++i) {
        const std::uint64_t affected = TRY(run_write(plan.steps[i], variables, cost, session));
        TRY(read_fields(plan.steps[i].read, {&plan.fields[i], 1}, variables, affected, session,
                        response));
        // A client that receives no data must be able to assume that nothing was written.
        TRY(response.check_has_data());
    }
    return {};
}

}  // namespace

Result<OperationRequest> OperationRequest::from_json(Json object) {
    OperationRequest request;
    for (auto& [name, value] : object.members) {
        const bool is_object = name == "variables" || name == "extensions";
        if (value.kind == JsonKind::kNull ||
            (!is_object && name != "query" && name != "operationName"))
            continue;
        if (value.kind != (is_object ? JsonKind::kObject : JsonKind::kString))
            return error(SqlState::kInvalidParameterValue, "Request parameter \"{}\" must be {}.",
                         name, is_object ? "an object" : "a string");
        if (name == "query") request.query = std::move(value.text);
        if (name == "operationName") request.operation_name = std::move(value.text);
        if (name == "variables") request.variables = std::move(value);
    }
    if (request.query.empty())
        return Error(SqlState::kInvalidParameterValue, "The request has no parameter \"query\".");
    return request;
}

Result<bool> is_subscription(const OperationRequest& request) {
    if (request.query.find("subscription") == std::string::npos) return false;
    const Document document = TRY(parse_document(request.query));
    const Operation* operation = TRY(choose_operation(document, request.operation_name));
    return operation->kind == OperationKind::kSubscription;
}

Result<PreparedOperation> prepare_operation(OperationCache& cache, const Gateway& gateway,
                                            SqlSession& session, const OperationRequest& request) {
    const schema::ModelPtr model = TRY(schema::model_of(*session.catalog(), session.database(),
                                                        session.role(), gateway.schemas()));
    const OperationCache::SchemaPtr schema = cache.schema_of(session.role(), model);
    std::shared_ptr<const OperationCache::Entry> entry = cache.find(schema, request.query);
    if (!entry) {
        auto document = std::make_shared<const Document>(TRY(parse_document(request.query)));
        TRY(validate_document(schema->types, *document));
        entry =
            std::make_shared<OperationCache::Entry>(OperationCache::Entry{std::move(document), {}});
    }
    const Operation* operation = TRY(choose_operation(*entry->document, request.operation_name));
    Variables variables = TRY(coerce_variables(schema->types, *operation, request.variables));
    for (const auto& [compiled, plan] : entry->plans)
        if (compiled == operation && plan->accepts(variables))
            return PreparedOperation{plan, std::move(variables)};
    const PlanPtr plan = TRY(compile_operation(schema, *entry->document, *operation, variables));
    OperationCache::Entry extended = *entry;
    extended.plans.emplace_back(operation, plan);
    cache.store(schema, request.query, std::move(extended));
    return PreparedOperation{plan, std::move(variables)};
}

Result<std::string> execute_operation(PreparedOperation operation, SqlSession& session) {
    const Plan& plan = *operation.plan;
    ResponseWriter response(plan);
    if (plan.kind == OperationKind::kMutation) {
        TRY(session.transaction(
            [&] { return run_mutation(plan, operation.variables, session, response); }));
    } else {
        // A view or a stable function can call a function that writes.
        TRY(session.transaction(
            [&] {
                return read_fields(plan.query, plan.fields, operation.variables, 0, session,
                                   response);
            },
            AccessMode::kReadOnly));
    }
    return response.finish();
}

std::string execution_failure(const Error& error) {
    return fmt::format(R"({{"data":null,"errors":[{}]}})", error_entry(error, {}));
}

}  // namespace aerolith::api::graphql
