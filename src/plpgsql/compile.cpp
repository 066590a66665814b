#include "plpgsql/compile.h"

#include "catalog/library_symbols.h"
#include "catalog/trigger_types.h"
#include "common/scoped_value.h"
#include "parser/plpgsql/plpgsql.h"
#include "planner/bind/function_alias.h"
#include "planner/bind/polymorphic.h"
#include "plpgsql/capturing_client.h"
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
        plpgsql::NoRows none;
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

void declare_parameters(const FunctionDescriptor& function, const std::vector<Oid>& types,
                        Compiler& compiler) {
    Program& program = compiler.program();
    compiler.open_scope(function.name);
    // $1 is the first argument in SQL, and the first parameter in PL/pgSQL.
    const bool counts_inputs = !program.is_procedural;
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

Result<std::shared_ptr<Program>> compile_sql(const FunctionDescriptor& function,
                                             std::vector<Oid> types, FunctionSql& sql,
                                             bool checks) {
    std::shared_ptr<Program> program = TRY(compile_with(read_sql, function, types, sql, checks));
    if (!checks || std::ranges::any_of(types, is_polymorphic)) return program;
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

Result<std::shared_ptr<Program>> compile_plpgsql(const FunctionDescriptor& function,
                                                 std::vector<Oid> types, FunctionSql& sql,
                                                 bool checks) {
    return compile_with(read_plpgsql, function, std::move(types), sql, checks);
}

Result<std::shared_ptr<Program>> compile_alias(const FunctionDescriptor& alias,
                                               std::vector<Oid> types, FunctionSql& sql,
                                               bool checks) {
    FunctionDescriptor function = alias;
    function.body = TRY(query_of_alias(alias, sql.catalog()));
    function.result = representation_of(function.result);
    const std::vector<Oid> declared = function.input_types();
    for (std::size_t i = 0; i < types.size(); ++i)
        if (!is_polymorphic(declared.at(i))) types[i] = representation_of(types[i]);
    std::shared_ptr<Program> program = TRY(compile_sql(function, std::move(types), sql, checks));
    program->body = std::make_unique<AliasBody>(std::move(program->body));
    return program;
}

/// A call of a native function that this server has goes straight to its kernel (Routine::native).
Result<std::shared_ptr<Program>> compile_native(const FunctionDescriptor& function,
                                                std::vector<Oid>, FunctionSql&, bool) {
    if (library_symbol_of(function)) return not_supported("calling a language handler");
    return error(SqlState::kUndefinedFunction,
                 "could not find function \"{}\" in this server version", function.body);
}

Status check_no_symbol(const FunctionDescriptor& function, std::string_view symbol) {
    if (symbol.empty()) return {};
    return error(SqlState::kInvalidFunctionDefinition,
                 "only one AS item needed for language \"{}\"", function.language);
}

Status validate_alias(FunctionDescriptor& function, std::string_view symbol,
                      const Catalog& catalog) {
    TRY(check_no_symbol(function, symbol));
    if (function.body.empty()) function.body = function.name;
    return check_function_alias(function, catalog);
}

/// Accepts only kLibrarySymbols, because native code trusts its arguments.
Status validate_native(FunctionDescriptor& function, std::string_view symbol, const Catalog&) {
    for (const LibrarySymbol& known : kLibrarySymbols) {
        if (known.symbol != symbol ||
            (known.library != function.body && known.library != "$libdir/" + function.body))
            continue;
        if (!known.fits(function))
            return error(SqlState::kInvalidFunctionDefinition,
                         "a function for \"{}\" must be strict and match {}", known.symbol,
                         known.declaration);
        function.body = known.declaration;
        return {};
    }
    return not_supported(fmt::format("a function in language \"{}\"", function.language));
}

}  // namespace

std::vector<Language> built_in_languages() {
    using enum Language::Kind;
    return {{.oid = kInternalLanguage,
             .name = "internal",
             .kind = kLinked,
             .is_trusted = false,
             .validate = validate_alias,
             .compile = compile_alias,
             .validator = 2246},
            {.oid = 13,
             .name = kNativeLanguage,
             .kind = kLinked,
             .is_trusted = false,
             .validate = validate_native,
             .compile = compile_native,
             .validator = 2247},
            {.oid = 14,
             .name = "sql",
             .title = "SQL",
             .kind = kSql,
             .validate = validate_signature,
             .compile = compile_sql,
             .validator = 2248},
            {.oid = kPlpgsqlLanguage,
             .name = "plpgsql",
             .title = "PL/pgSQL",
             .validate = validate_signature,
             .compile = compile_plpgsql,
             .handler = kPlpgsqlCallHandler,
             .inline_handler = kPlpgsqlInlineHandler,
             .validator = kPlpgsqlValidator}};
}

Status validate_signature(FunctionDescriptor& function, std::string_view symbol, const Catalog&) {
    TRY(check_no_symbol(function, symbol));
    const Language& language = language_of(function);
    const bool is_sql = language.kind == Language::Kind::kSql;
    const auto is_unusable = [](Oid type) {
        return type_info(type).kind == 'p' && !is_polymorphic(type) && type != type_oid::kRecord;
    };
    const auto refuse = [&](std::string_view verb, Oid type) {
        return error(is_sql ? SqlState::kInvalidFunctionDefinition : SqlState::kFeatureNotSupported,
                     "{} functions cannot {} type {}", language.title, verb, format_type({type}));
    };
    const Oid result = function.result;
    const bool is_trigger = result == kTriggerType || result == kEventTriggerType;
    if (is_unusable(result) && result != type_oid::kVoid && (is_sql || !is_trigger))
        return refuse("return", result);
    for (const FunctionParameter& parameter : function.parameters) {
        const Oid type = parameter.type;
        if (is_sql && !parameter.is_input()) {
            if (is_unusable(type) && type != type_oid::kVoid &&
                type_info(type).element != type_oid::kRecord)
                return refuse("have arguments of", type);
        } else if (is_unusable(type) || (is_sql && type == type_oid::kRecord)) {
            return refuse(is_sql ? "have arguments of" : "accept", type);
        }
    }
    return {};
}

bool is_row(Oid type) {
    const TypeInfo* info = find_type(type);
    return type == type_oid::kRecord || (info && info->kind == 'c');
}

Result<std::shared_ptr<Program>> compile_with(BodyReader read_body,
                                              const FunctionDescriptor& function,
                                              std::vector<Oid> types, FunctionSql& sql,
                                              bool checks) {
    if (function.result == kEventTriggerType && !function.parameters.empty())
        return Error(SqlState::kInvalidFunctionDefinition,
                     "event trigger functions cannot have declared arguments");
    // A column of pg_stats has the type anyarray, which no call can resolve further.
    if (const auto open = std::ranges::find_if(types, is_polymorphic);
        !checks && open != types.end())
        return error(SqlState::kFeatureNotSupported, "function {} cannot accept type {}",
                     function.name, format_type({*open}));
    auto program = std::make_shared<Program>();
    const Language& language = language_of(function);
    program->language = language.title;
    program->is_procedural = language.kind == Language::Kind::kProcedural;
    program->name = function.name + "(";
    for (Oid type : function.input_types())
        program->name += (program->name.ends_with('(') ? "" : ",") + format_type({type});
    program->name += ")";
    Compiler compiler(*program, sql, function.returns_set,
                      {function.result == kEventTriggerType ? type_oid::kVoid : function.result});
    compiler.is_trigger = function.result == kTriggerType;
    compiler.checks = checks;
    declare_parameters(function, types, compiler);
    TRY(read_body(function, compiler));
    return program;
}

}  // namespace aerolith
