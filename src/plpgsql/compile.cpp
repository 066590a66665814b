#include "plpgsql/compile.h"

#include "catalog/trigger_types.h"
#include "common/scoped_value.h"
#include "parser/plpgsql/plpgsql.h"
#include "planner/bind/function_alias.h"
#include "planner/bind/polymorphic.h"
#include "plpgsql/capturing_client.h"
#include "plpgsql/compiler.h"
#include "plpgsql/result_rows.h"
#include "types/type_info.h"
#include "types/user_defined/alias_type.h"

namespace aerolith {
namespace {

using plpgsql::Activation;
using plpgsql::Compiler;
using plpgsql::Flow;
using plpgsql::Program;

/// Checks that the last statement of a SQL function returns the declared result type.
Status check_result(const Prepared& last, Activation& function) {
    const Oid result = function.result_type.oid;
    if (result == type_oid::kVoid) return {};
    auto mismatch = [&](std::string detail) {
        return error(SqlState::kInvalidFunctionDefinition,
                     "return type mismatch in function declared to return {}",
                     format_type({result}))
            .detail(std::move(detail));
    };
    if (!last.returns_rows)
        return mismatch(
            "Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
    ParameterTypes none;
    const Coercer coercer = function.sql.coercer(none);
    auto fits = [&](std::size_t i, Oid wanted) {
        return coercer.can_coerce(last.fields[i].type.oid, wanted, CastContext::kAssignment);
    };
    auto name = [&](std::size_t i) { return format_type({last.fields[i].type.oid}); };
    if (last.fields.size() == 1 && fits(0, result)) return {};
    if (!is_row(result))
        return mismatch(last.fields.size() == 1
                            ? fmt::format("Actual return type is {}.", name(0))
                            : "Final statement must return exactly one column.");
    const std::vector<RowTypeField> wanted =
        result == type_oid::kRecord ? function.program.columns : row_type_fields(type_info(result));
    if (wanted.empty()) return {};
    for (std::size_t i = 0; i < std::min(wanted.size(), last.fields.size()); ++i)
        if (!fits(i, wanted[i].type.oid))
            return mismatch(fmt::format("Final statement returns {} instead of {} at column {}.",
                                        name(i), format_type({wanted[i].type.oid}), i + 1));
    if (wanted.size() == last.fields.size()) return {};
    return mismatch(fmt::format("Final statement returns too {} columns.",
                                last.fields.size() < wanted.size() ? "few" : "many"));
}

/// The statements of a function of language SQL: the last one's rows are the result.
class SqlBody final : public plpgsql::Step {
  public:
    SqlBody() : Step(1) {}
    std::string_view name() const override { return {}; }

    Result<Flow> run(Activation& function) override {
        for (at = 0; at + 1 < statements.size(); ++at)
            TRY(run_for_effect(*statements[at], function));
        if (statements.empty()) return Flow::kReturn;
        plpgsql::EmbeddedSql& last = *statements.back();
        const PreparedPtr prepared = TRY(last.prepare(function));
        if (prepared != checked_ && (prepared->is_query || prepared->returns_rows))
            TRY(check_result(*prepared, function));
        checked_ = prepared;
        if (function.result_type.oid == type_oid::kVoid || !prepared->returns_rows) {
            TRY(run_for_effect(last, function));
        } else if (function.rows) {
            plpgsql::ResultRows rows(function, plpgsql::fields_of(*prepared));
            TRY(last.run(function, rows));
        } else {
            plpgsql::FirstRows first(1);
            TRY(last.run(function, first));
            if (!first.rows.empty()) {
                std::vector<Value>& row = first.rows.front();
                if (is_row(function.result_type.oid) &&
                    (row.size() != 1 || !is_row(row[0].type().oid)))
                    function.result_row = std::move(row);
                else
                    function.result = std::move(row.front());
            }
        }
        return Flow::kReturn;
    }

    /// Validates the body without running it. Unsupported features are reported only by a call.
    Status check(Activation& function) {
        PreparedPtr last = std::make_shared<Prepared>();
        for (const plpgsql::SqlPtr& statement : statements) {
            Result<PreparedPtr> prepared = statement->prepare(function);
            if (!prepared.ok() && prepared.error().state() == SqlState::kFeatureNotSupported)
                return {};
            last = TRY(std::move(prepared));
        }
        return check_result(*last, function);
    }

    std::vector<plpgsql::SqlPtr> statements;
    std::size_t at = 0;  // the running statement, for CONTEXT

  private:
    static Status run_for_effect(plpgsql::EmbeddedSql& sql, Activation& function) {
        class NoRows final : public RowSink {
          public:
            Result<bool> push(Chunk&) override { return true; }
        } none;
        const PreparedPtr prepared = TRY(sql.prepare(function));
        if (prepared->is_query) {
            TRY(sql.run(function, none));
            return {};
        }
        CapturingClient rows;
        TRY(sql.run_utility_statement(function, rows));
        return {};
    }

    PreparedPtr checked_;
};

/// The body of a LANGUAGE internal function. Relabels the values of user-defined base types for the built-in function.
class AliasBody final : public plpgsql::Step {
  public:
    explicit AliasBody(plpgsql::StepPtr query) : Step(1), query_(std::move(query)) {}
    std::string_view name() const override { return {}; }

    Result<Flow> run(Activation& function) override {
        for (std::size_t i = 0; i < function.program.argument_types.size(); ++i)
            function.values[i].set_type({function.program.argument_types[i]});
        const Type declared = function.result_type, built_in{representation_of(declared.oid)};
        const ScopedValue relabelled(function.result_type, built_in);
        TRY(query_->run(function));
        if (function.result && function.result->type().oid == built_in.oid)
            function.result->set_type(declared);
        return Flow::kReturn;
    }

  private:
    plpgsql::StepPtr query_;
};

Result<std::shared_ptr<Program>> compile_alias(FunctionDescriptor function, std::vector<Oid> types,
                                               FunctionSql& sql, bool checks) {
    function.body = TRY(query_of_alias(function, sql.catalog()));
    function.language = "sql";
    function.result = representation_of(function.result);
    const std::vector<Oid> declared = function.input_types();
    for (std::size_t i = 0; i < types.size(); ++i)
        if (!is_polymorphic(declared.at(i))) types[i] = representation_of(types[i]);
    std::shared_ptr<Program> program = TRY(compile(function, std::move(types), sql, checks));
    program->body = std::make_unique<AliasBody>(std::move(program->body));
    return program;
}

void declare_parameters(const FunctionDescriptor& function, const std::vector<Oid>& types,
                        Compiler& compiler) {
    Program& program = compiler.program();
    compiler.open_scope(function.name);
    // $1 is the first argument in SQL, and the first parameter in PL/pgSQL.
    const bool counts_inputs = function.language == "sql";
    program.slots =
        static_cast<std::uint32_t>(counts_inputs ? types.size() : function.parameters.size());
    std::uint32_t input = 0;
    for (std::size_t i = 0; i < function.parameters.size(); ++i) {
        const FunctionParameter& parameter = function.parameters[i];
        const bool is_input = parameter.is_input();
        const std::uint32_t place = counts_inputs ? input : static_cast<std::uint32_t>(i);
        const std::string name =
            parameter.name.empty() ? fmt::format("${}", place + 1) : parameter.name;
        const Type type{
            is_input ? types[input]
                     : resolved_polymorphic_type(parameter.type, function.input_types(), types)};
        const std::uint32_t number = is_input || !counts_inputs
                                         ? compiler.declare_argument(name, type, place)
                                         : compiler.declare("", type);
        if (is_input || !counts_inputs) {
            program.argument_types.push_back(type.oid);
            program.parameters.push_back(number);
        }
        if (is_input) {
            program.arguments.push_back(number);
            program.argument_slots.push_back(place);
            ++input;
        }
        if (!parameter.is_output()) continue;
        program.outputs.push_back(number);
        program.columns.push_back({parameter.name.empty()
                                       ? fmt::format("column{}", program.outputs.size())
                                       : parameter.name,
                                   type});
    }
    if (!counts_inputs && program.outputs.empty() && is_polymorphic(function.result))
        compiler.declare(
            "$0", {resolved_polymorphic_type(function.result, function.input_types(), types)});
    if (program.columns.size() == 1 && function.kind != 'p') program.columns.clear();
}

void declare_trigger_variables(std::string body, Compiler& compiler) {
    Program& program = compiler.program();
    program.new_row = compiler.declare("new", {type_oid::kRecord});
    program.old_row = compiler.declare("old", {type_oid::kRecord});
    for (char& c : body) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (body.find("tg_") == std::string::npos) return;
    for (std::string_view name : {"tg_name", "tg_when", "tg_level", "tg_op", "tg_relname",
                                  "tg_table_name", "tg_table_schema"})
        program.trigger_variables[std::string(name)] =
            compiler.declare(std::string(name), {type_oid::kText});
    program.trigger_variables["tg_relid"] = compiler.declare("tg_relid", {type_oid::kOid});
    program.trigger_variables["tg_nargs"] = compiler.declare("tg_nargs", {type_oid::kInt4});
    program.trigger_variables["tg_argv"] = compiler.declare("tg_argv", {type_oid::kTextArray});
}

Status read_sql(const FunctionDescriptor& function, Compiler& compiler) {
    auto body = std::make_unique<SqlBody>();
    for (const StoredTree& statement : function.statements)
        body->statements.push_back(compiler.query(statement));
    for (const RawStatement& raw : TRY(Parser().parse(function.body))) {
        body->statements.push_back(compiler.query(function.body.substr(
            static_cast<std::size_t>(raw.begin), static_cast<std::size_t>(raw.length))));
    }
    Program& program = compiler.program();
    program.is_plpgsql = false;
    program.conflict = Variables::Conflict::kColumn;
    program.outputs.clear();  // the query's result supplies their values
    program.body = std::move(body);
    return {};
}

Status read_plpgsql(const FunctionDescriptor& function, Compiler& compiler) {
    Program& program = compiler.program();
    program.tree = TRY(parse_plpgsql(function.body));
    const auto option = [&](const std::string& directive,
                            std::string_view setting) -> Result<std::string> {
        if (!directive.empty()) return directive;
        return compiler.sql().eval().setting(setting, false);
    };
    const std::string conflict =
        TRY(option(program.tree.variable_conflict, "plpgsql.variable_conflict"));
    if (conflict == "use_column") program.conflict = Variables::Conflict::kColumn;
    if (conflict == "use_variable") program.conflict = Variables::Conflict::kVariable;
    program.prints_strict_params =
        TRY(option(program.tree.print_strict_params, "plpgsql.print_strict_params")) == "on";
    program.routine = function.oid;
    program.is_procedure = function.kind == 'p';
    program.found = compiler.declare("found", {type_oid::kBool});
    if (compiler.is_trigger) declare_trigger_variables(function.body, compiler);
    if (function.result == kEventTriggerType)
        for (const char* name : {"tg_event", "tg_tag"})
            program.trigger_variables[name] = compiler.declare(name, {type_oid::kText});
    program.is_trigger = compiler.is_trigger || function.result == kEventTriggerType;
    try {
        program.body = compiler.step(program.tree.block);
    } catch (plpgsql::CompileFailure& failure) {
        return std::move(failure.error);
    }
    return {};
}

}  // namespace

bool is_row(Oid type) {
    const TypeInfo* info = find_type(type);
    return type == type_oid::kRecord || (info && info->kind == 'c');
}

Result<std::shared_ptr<Program>> compile(const FunctionDescriptor& function, std::vector<Oid> types,
                                         FunctionSql& sql, bool checks) {
    if (is_function_alias(function)) return compile_alias(function, std::move(types), sql, checks);
    if (function.result == kEventTriggerType && !function.parameters.empty())
        return Error(SqlState::kInvalidFunctionDefinition,
                     "event trigger functions cannot have declared arguments");
    // A column of pg_stats has the type anyarray, which no call can resolve further.
    if (const auto open = std::ranges::find_if(types, is_polymorphic);
        !checks && open != types.end())
        return error(SqlState::kFeatureNotSupported, "function {} cannot accept type {}",
                     function.name, format_type({*open}));
    auto program = std::make_shared<Program>();
    program->name = function.name + "(";
    for (Oid type : function.input_types())
        program->name += (program->name.ends_with('(') ? "" : ",") + format_type({type});
    program->name += ")";
    Compiler compiler(*program, sql, function.returns_set,
                      {function.result == kEventTriggerType ? type_oid::kVoid : function.result});
    compiler.is_trigger = function.result == kTriggerType;
    compiler.checks = checks;
    declare_parameters(function, types, compiler);
    TRY(function.language == "sql" ? read_sql(function, compiler)
                                   : read_plpgsql(function, compiler));
    if (!checks || program->is_plpgsql || std::ranges::any_of(types, is_polymorphic))
        return program;
    Activation call(*program, sql);
    call.result_type = {function.result};
    for (std::uint32_t argument : program->arguments)
        if (const plpgsql::Variable& variable = program->variables[argument];
            !variable.shapes.empty())
            call.shapes[argument] = variable.shapes.front().get();
    Status checked = static_cast<SqlBody&>(*program->body).check(call);
    if (checked.ok()) return program;
    Error failure = checked.take_error();
    if (failure.diagnostic().internal_query.empty())
        failure.diagnostic().context = fmt::format("SQL function \"{}\"", function.name);
    return failure;
}

}  // namespace aerolith
