#include "ddl/access/authorize.h"
#include "executor/expression/evaluator.h"
#include "parser/ast/call.h"
#include "session/routines/routine_calls.h"
#include "session/run/prepare.h"
#include "session/statements/session_statements.h"

/// DO and CALL.
namespace aerolith {

Result<std::string> execute_do(const ast::Statement& syntax, CatalogView& session,
                               RoutineCalls& routines) {
    const auto& statement = syntax.as<ast::DoStatement>();
    const std::string_view name = statement.language.empty() ? "plpgsql" : statement.language;
    TRY(require_language(name, session));
    const auto language = session.catalog().objects<LanguageDescriptor>().find(kInvalidOid, name);
    if (language && !language->inline_handler)
        return error(SqlState::kFeatureNotSupported,
                     "language \"{}\" does not support inline code execution", language->name);
    TRY(session.transaction().begin_statement());
    TRY(routines.run_block(language ? "plpgsql" : name, statement.body));
    return std::string("DO");
}

Result<std::string> execute_call(const ast::Statement& syntax, SessionContext& session,
                                 RoutineCalls& routines, Client& client) {
    const auto& statement = syntax.as<ast::CallStatement>();
    TRY(session.transaction().begin_statement());
    BindEnvironment environment = session.bind_environment();
    const Embedding from = session.frame().embedding;
    const std::span<const Value> given = session.frame().parameters;
    ParameterTypes parameters(from.names ? from.names->parameter_types() : types_of(given), false);
    Binder binder(environment, parameters);
    Binder::BoundCall call = TRY(binder.bind_call(*statement.call));
    const FunctionDescriptor& procedure = call.routine->descriptor;
    const std::unique_ptr<ExecContext> context = session.make_exec_context();
    context->statement.variables = from.values;
    context->statement.parameters.assign(given.begin(), given.end());
    std::vector<Value> inputs;
    std::vector<std::size_t> outputs;
    for (std::size_t i = 0; i < procedure.parameters.size(); ++i) {
        const FunctionParameter& parameter = procedure.parameters[i];
        if (parameter.is_input()) {
            const FunctionSql::OwnSnapshot snapshot(routines.sql(), true);
            inputs.push_back(TRY(evaluate_scalar(*call.arguments[i], *context)));
        }
        if (parameter.is_output()) outputs.push_back(i);
    }
    const std::vector<ResultField> fields = call_fields(procedure, call.arguments);
    const std::vector<Value> row = TRY(routines.call_procedure(*call.routine, std::move(inputs)));
    routines.sql().set_call_outputs(std::move(outputs));
    if (fields.empty()) return std::string("CALL");
    Chunk chunk;
    chunk.size = 1;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        Value value = Value::null(fields[i].type);
        if (i < row.size()) value = TRY(routines.sql().convert(row[i], fields[i].type));
        value.set_type(fields[i].type);
        chunk.columns.push_back(Vector::constant(value));
    }
    TRY(client.describe_rows(fields, {}));
    TRY(client.send_rows(chunk, {}));
    return std::string("CALL");
}

}  // namespace aerolith
