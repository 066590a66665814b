#include "parser/ast/routine.h"

#include <boost/algorithm/string/case_conv.hpp>

#include "catalog/internal_aggregates.h"
#include "catalog/languages.h"
#include "catalog/library_symbols.h"
#include "catalog/trigger_types.h"
#include "ddl/access/authorize.h"
#include "ddl/access/default_privileges.h"
#include "ddl/extensions/membership.h"
#include "ddl/handlers.h"
#include "ddl/indexes/index_build.h"
#include "ddl/names.h"
#include "ddl/objects/base_type.h"
#include "ddl/objects/declared_type.h"
#include "ddl/objects/definitions.h"
#include "ddl/objects/handler_objects.h"
#include "ddl/objects/objects.h"
#include "ddl/objects/stored_settings.h"
#include "ddl/objects/transform.h"
#include "ddl/tables/stored_expressions.h"
#include "ddl/utility_binder.h"
#include "planner/bind/function_alias.h"
#include "planner/bind/polymorphic.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

/// CREATE and ALTER of functions and procedures.
namespace aerolith {
namespace {

/// Resolves the SUPPORT clause of a function. The planner never calls the result, which could only improve plans.
/// `schema` may be empty. Fails with 42883 if no such function takes `internal`, with 42P17 unless it also returns
/// `internal`, and with 42501 unless the current role is a superuser.
Result<Oid> planner_support_function(std::string_view schema, std::string_view name,
                                     StatementContext& context) {
    const QualifiedName written{std::string(schema), std::string(name)};
    Oid function = kInvalidOid, result = kInvalidOid;
    if (const TypeFunction* built_in = built_in_handler(written);
        built_in && built_in->arguments == std::to_string(kInternalPseudoType)) {
        function = built_in->oid;
        result = built_in->result;
    } else {
        const ScalarFunction* alias = TRY(exact_function(written, {kInternalPseudoType}, context));
        function = alias->spec->oid;
        result = alias->signature.result;
    }
    if (result != kInternalPseudoType)
        return error(SqlState::kInvalidObjectDefinition,
                     "support function {} must return type internal", written.text());
    TRY(require_superuser("specify a support function", context));
    return function;
}

using OptionKind = ast::RoutineOptionKind;

/// Returns the routine that `function` would replace, or null.
RoutinePtr same_signature(const FunctionDescriptor& function, StatementContext& context) {
    for (const RoutinePtr& known :
         context.catalog().routines().named(function.schema, function.name))
        if (known->descriptor.input_types() == function.input_types()) return known;
    return nullptr;
}

/// Returns true only if the definitions are certain to give the same results.
bool computes_the_same(const FunctionDescriptor& before, const FunctionDescriptor& after) {
    const auto has_trees = [](const FunctionDescriptor& function) {
        return std::ranges::any_of(function.trees(),
                                   [](const StoredTree& tree) { return tree != nullptr; });
    };
    return !has_trees(before) && !has_trees(after) && before.body == after.body &&
           before.language == after.language && before.strict == after.strict &&
           before.settings == after.settings;
}

Error invalid(std::string message) {
    return Error(SqlState::kInvalidFunctionDefinition, std::move(message));
}

class RoutineMaker {
  public:
    RoutineMaker(const ast::CreateRoutineStatement& statement, StatementContext& context)
        : statement_(statement), context_(context), binder_(context.bind_environment()) {
        for (const ast::RoutineOption& option : statement.options)
            if (option.kind == OptionKind::kLanguage)
                written_language_ = find_language(option.text);
    }

    Result<FunctionDescriptor> make() {
        function_.name = statement_.name.base();
        function_.kind = statement_.is_procedure ? 'p' : 'f';
        for (const ast::RoutineParameter& parameter : statement_.parameters)
            TRY(add_parameter(parameter));
        TRY(settle_result());
        const std::vector<Oid> inputs = function_.input_types();
        TRY(check_polymorphic_result(function_.result, inputs));
        for (const FunctionParameter& output : function_.outputs())
            TRY(check_polymorphic_result(output.type, inputs));
        if (statement_.has_standard_body && std::ranges::any_of(inputs, is_polymorphic))
            return invalid(
                "SQL function with unquoted function body cannot have polymorphic arguments");
        for (const ast::RoutineOption& option : statement_.options)
            TRY(apply_routine_option(option, function_, statement_.is_procedure, context_));
        if (statement_.has_standard_body) {
            if (!function_.language.empty() && language_of(function_).kind != Language::Kind::kSql)
                return invalid("inline SQL function body only valid for language SQL");
            if (!function_.body.empty()) return invalid("duplicate function body specified");
            function_.language = "sql";
            function_.body = statement_.standard_body;
        }
        if (function_.language.empty()) return invalid("no language specified");
        TRY(require_language(function_.language, context_));
        for (const ast::RoutineOption& option : statement_.options)
            if (option.kind == OptionKind::kTransform)
                function_.transforms =
                    TRY(transforms_for(option.types, function_.language, context_));
        if (const auto language = context_.catalog().objects<LanguageDescriptor>().find(
                kInvalidOid, function_.language)) {
            function_.user_language = language->oid;
            function_.language = "plpgsql";
        }
        const auto as =
            std::ranges::find(statement_.options, OptionKind::kAs, &ast::RoutineOption::kind);
        const bool has_body = as != statement_.options.end();
        const Language& language = language_of(function_);
        TRY(language.validate(function_, has_body ? as->text2 : "", context_.catalog()));
        if (!has_body && !statement_.has_standard_body)
            return invalid("no function body specified");
        if (language.kind == Language::Kind::kLinked &&
            std::ranges::count(statement_.options, OptionKind::kCost, &ast::RoutineOption::kind) ==
                0)
            function_.cost = 1;
        if (function_.returns_set && function_.rows == 0) function_.rows = 1000;
        return std::move(function_);
    }

    Result<std::vector<FunctionParameter>> parameters() {
        for (const ast::RoutineParameter& parameter : statement_.parameters)
            TRY(add_parameter(parameter));
        return std::move(function_.parameters);
    }

  private:
    Result<Type> type_of(const ast::RoutineType& type) {
        if (!type.is_reference) {
            if (const Oid shell = TRY(find_shell_type(*type.name, context_)))
                return use_shell(shell, &type == &statement_.returns);
            ast::TypeName plain = *type.name;
            plain.set_of = false;
            Result<Type> found = bind_signature_type(plain, binder_, context_.eval());
            if (found.ok() && found->oid == kInternalStateType && &type == &statement_.returns &&
                plain.name.base() == "opaque")
                return Type{opaque_result()};
            if (found.ok()) return Type{found->oid};
            // The input function of a base type may come first in its script.
            if (&type == &statement_.returns &&
                found.error().state() == SqlState::kUndefinedObject &&
                is_written_in(Language::Kind::kLinked) && plain.array_bounds.empty())
                return Type{TRY(create_shell_for_result(plain, context_))};
            // PostgreSQL does not quote the type of a parameter.
            if (&type != &statement_.returns && found.error().state() == SqlState::kUndefinedObject)
                std::erase(found.error().diagnostic().message, '"');
            return found;
        }
        ast::ObjectName relation = type.name->name;
        const std::string_view column = relation.base();
        relation.parts = relation.parts.first(relation.parts.size() - 1);
        const RelationPtr table = TRY(binder_.describe_relation(relation_name(relation)));
        const ColumnDescriptor* found = TRY(get_column(*table, column));
        context_.notice(Severity::kNotice, "type reference {}.{}%TYPE converted to {}", table->name,
                        column, format_type({found->type.oid}));
        return Type{found->type.oid};
    }

    /// Before PostgreSQL 13, trigger functions, language handlers and I/O functions could be declared RETURNS opaque.
    /// Returns the actual type, or internal for any other function.
    Oid opaque_result() {
        Oid actual = kInternalStateType;
        if (statement_.parameters.empty() && is_written_in(Language::Kind::kProcedural))
            actual = kTriggerType;
        if (written_language_ && written_language_->oid == kInternalLanguage) {
            for (const ast::RoutineOption& option : statement_.options)
                if (option.kind == OptionKind::kAs)
                    if (const TypeFunction* support = find_type_function(option.text))
                        actual = support->result;
        } else if (statement_.parameters.empty() && is_written_in(Language::Kind::kLinked)) {
            actual = built_in_type_named("language_handler");
        }
        context_.notice(Severity::kWarning, "changing return type of function {} from opaque to {}",
                        function_.name, format_type({actual}));
        return actual;
    }

    Result<Type> use_shell(Oid shell, bool is_result) {
        const std::string name = display_type_name(shell, context_);
        if (!is_written_in(Language::Kind::kLinked))
            return error(SqlState::kInvalidFunctionDefinition, "{}function cannot {} shell type {}",
                         is_written_in(Language::Kind::kSql) ? "SQL " : "",
                         is_result ? "return" : "accept", name);
        context_.notice(Severity::kNotice, "{} type {} is only a shell",
                        is_result ? "return" : "argument", name);
        return Type{shell};
    }

    bool is_written_in(Language::Kind kind) const {
        return written_language_ && written_language_->kind == kind;
    }

    Status add_parameter(const ast::RoutineParameter& parameter) {
        FunctionParameter made;
        made.name = parameter.name;
        made.mode = static_cast<char>(parameter.mode);
        made.type = TRY(type_of(parameter.type)).oid;
        const TypeInfo& type = type_info(made.type);
        if (made.mode == 'v' && type.element == kInvalidOid && made.type != type_oid::kAny &&
            made.type != type_oid::kAnyArray && made.type != type_oid::kAnyCompatibleArray)
            return invalid("VARIADIC parameter must be an array");
        for (const FunctionParameter& other : function_.parameters) {
            if (other.mode == 'v' && (made.is_input() || statement_.is_procedure))
                return invalid(fmt::format("VARIADIC parameter must be the last {}parameter",
                                           made.is_input() ? "input " : ""));
            if (statement_.is_procedure && !made.is_input() && other.default_value)
                return invalid(
                    "procedure OUT parameters cannot appear after one with a default value");
            // In SQL functions, an input and an output parameter may share a name.
            const bool meet = (made.is_input() && other.is_input()) ||
                              (made.is_output() && other.is_output()) ||
                              is_written_in(Language::Kind::kProcedural);
            if (meet && !made.name.empty() && other.name == made.name)
                return error(SqlState::kInvalidFunctionDefinition,
                             "parameter name \"{}\" used more than once", made.name);
        }
        if (parameter.default_value) {
            if (!made.is_input()) return invalid("only input parameters can have default values");
            const bool is_fixed = type.kind != 'p';
            made.default_value = TRY(
                define_expression(*parameter.default_value, BoundTree::Kind::kDefault, nullptr,
                                  binder_.environment, Type{is_fixed ? made.type : kInvalidOid}));
        } else if (made.is_input()) {
            for (const FunctionParameter& before : function_.parameters)
                if (before.is_input() && before.default_value)
                    return invalid(
                        "input parameters after one with a default value must also have defaults");
        }
        function_.parameters.push_back(std::move(made));
        return {};
    }

    Status settle_result() {
        const std::vector<FunctionParameter> outputs = function_.outputs();
        const Oid of_outputs = outputs.empty()       ? type_oid::kVoid
                               : outputs.size() == 1 ? outputs[0].type
                                                     : type_oid::kRecord;
        function_.returns_set = statement_.returns_table;
        function_.result = of_outputs;
        if (statement_.is_procedure) {
            if (outputs.size() == 1) function_.result = type_oid::kRecord;
            return {};
        }
        if (!statement_.returns.name) {
            if (outputs.empty()) return invalid("function result type must be specified");
            return {};
        }
        const Oid said = TRY(type_of(statement_.returns)).oid;
        function_.returns_set = statement_.returns.name->set_of;
        if (!outputs.empty() && said != of_outputs)
            return error(SqlState::kInvalidFunctionDefinition,
                         "function result type must be {} because of OUT parameters",
                         format_type({of_outputs}));
        function_.result = said;
        return {};
    }

    const ast::CreateRoutineStatement& statement_;
    StatementContext& context_;
    UtilityBinder binder_;
    const Language* written_language_ = nullptr;  // if LANGUAGE names an installed language
    FunctionDescriptor function_;
};

/// Maps the position of an error in a routine body to a position in the CREATE statement, if possible.
Error in_statement(Error failure, const std::string& body, int body_location) {
    Diagnostic& diagnostic = failure.diagnostic();
    if (diagnostic.position >= 0) {
        diagnostic.internal_query = body;
        diagnostic.internal_position = std::exchange(diagnostic.position, -1);
    }
    const std::size_t part = body.find(diagnostic.internal_query);
    if (body_location < 0 || diagnostic.internal_position < 0 || part == std::string::npos)
        return failure;
    diagnostic.position =
        body_location + static_cast<int>(part) + std::exchange(diagnostic.internal_position, -1);
    diagnostic.internal_query.clear();
    return failure;
}

Status check_replaced(const FunctionDescriptor& before, const FunctionDescriptor& after) {
    if (before.kind != after.kind) {
        return error(SqlState::kWrongObjectType, "cannot change routine kind")
            .detail(fmt::format("\"{}\" is {}.", before.name,
                                before.kind == 'p'   ? "a procedure"
                                : before.kind == 'a' ? "an aggregate function"
                                : before.kind == 'w' ? "a window function"
                                                     : "a function"));
    }
    if (const char kind = before.aggregate ? aggregate_kind(*before.aggregate) : '\0';
        kind && kind != aggregate_kind(*after.aggregate))
        return Error(SqlState::kWrongObjectType, "cannot change routine kind")
            .detail(fmt::format("\"{}\" is {}.", before.name,
                                kind == 'n'   ? "an ordinary aggregate function"
                                : kind == 'o' ? "an ordered-set aggregate"
                                              : "a hypothetical-set aggregate"));
    if (before.aggregate &&
        before.aggregate->plain.direct_count != after.aggregate->plain.direct_count)
        return invalid("cannot change number of direct arguments of an aggregate function");
    if (before.result != after.result || before.returns_set != after.returns_set) {
        return Error(SqlState::kInvalidFunctionDefinition,
                     before.kind == 'p' ? "cannot change whether a procedure has output parameters"
                                        : "cannot change return type of existing function")
            .hint(fmt::format("Use DROP {} {} first.",
                              before.kind == 'p'   ? "PROCEDURE"
                              : before.kind == 'a' ? "AGGREGATE"
                                                   : "FUNCTION",
                              describe_routine(before)));
    }
    const std::vector<FunctionParameter> old_outputs = before.outputs(), outputs = after.outputs();
    const bool same_row = std::ranges::equal(
        old_outputs, outputs,
        [](const auto& a, const auto& b) { return a.name == b.name && a.type == b.type; });
    if (!same_row && after.result == type_oid::kRecord)
        return Error(SqlState::kInvalidFunctionDefinition,
                     "cannot change return type of existing function")
            .detail("Row type defined by OUT parameters is different.")
            .hint(fmt::format("Use DROP FUNCTION {} first.", describe_routine(before)));
    std::size_t at = 0;
    for (const FunctionParameter& old : before.parameters) {
        if (!old.is_input()) continue;
        while (!after.parameters[at].is_input()) ++at;
        const FunctionParameter& now = after.parameters[at++];
        if (!old.name.empty() && old.name != now.name)
            return error(SqlState::kInvalidFunctionDefinition,
                         "cannot change name of input parameter \"{}\"", old.name)
                .hint(fmt::format("Use DROP FUNCTION {} first.", describe_routine(before)));
        if (old.default_value && !now.default_value)
            return Error(SqlState::kInvalidFunctionDefinition,
                         "cannot remove parameter defaults from existing function")
                .hint(fmt::format("Use DROP FUNCTION {} first.", describe_routine(before)));
    }
    return {};
}

/// Replaces the text of a SQL-standard body by stored trees. As in PostgreSQL, the body is bound
/// before the routine exists.
Status bind_standard_body(FunctionDescriptor& function, StatementContext& context) {
    const std::string text = std::exchange(function.body, {});
    // The parser ends each statement of BEGIN ATOMIC with a semicolon.
    function.standard_body = text.empty() || text.ends_with(';') ? 'a' : 'r';
    for (const RawStatement& raw : TRY(Parser().parse(text)))
        function.statements.push_back(
            TRY(define_routine_statement(*raw.statement, function, context.bind_environment())));
    return {};
}

}  // namespace

/// The name and the input types identify an overload in PostgreSQL.
std::string routine_key(const FunctionDescriptor& function) {
    std::string key = function.name + "(";
    for (Oid type : function.input_types()) key += fmt::format("{},", type);
    return key;
}

Status apply_routine_option(const ast::RoutineOption& option, FunctionDescriptor& function,
                            bool is_procedure, StatementContext& context) {
    if (is_procedure && option.kind != OptionKind::kAs && option.kind != OptionKind::kLanguage &&
        option.kind != OptionKind::kSecurity && option.kind != OptionKind::kSetting &&
        option.kind != OptionKind::kTransform)
        return Error(SqlState::kInvalidFunctionDefinition,
                     "invalid attribute in procedure definition")
            .at(option.location);
    switch (option.kind) {
        case OptionKind::kAs:
            function.body = option.text;
            return {};
        case OptionKind::kLanguage:
            function.language = boost::to_lower_copy(std::string(option.text));
            return {};
        case OptionKind::kVolatility:
            function.volatility = option.text[0];
            return {};
        case OptionKind::kLeakproof:
            if (option.flag && !is_superuser(context))
                return Error(SqlState::kInsufficientPrivilege,
                             "only superuser can define a leakproof function");
            function.leakproof = option.flag;
            return {};
        case OptionKind::kStrict:
            function.strict = option.flag;
            return {};
        case OptionKind::kSecurity:
            function.security_definer = option.flag;
            return {};
        case OptionKind::kCost:
        case OptionKind::kRows: {
            const float number = std::strtof(std::string(option.text).c_str(), nullptr);
            const bool is_cost = option.kind == OptionKind::kCost;
            if (number <= 0)
                return error(SqlState::kInvalidParameterValue, "{} must be positive",
                             is_cost ? "COST" : "ROWS");
            if (!is_cost && !function.returns_set)
                return Error(SqlState::kInvalidParameterValue,
                             "ROWS is not applicable when function does not return a set");
            (is_cost ? function.cost : function.rows) = number;
            return {};
        }
        case OptionKind::kParallel:
            if (option.text != "safe" && option.text != "restricted" && option.text != "unsafe")
                return Error(SqlState::kSyntaxError,
                             "parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
            function.parallel = option.text[0];
            return {};
        case OptionKind::kSetting:
            return change_settings(function.settings, *option.set, context);
        case OptionKind::kTransform:
            break;  // resolved once the language is known
        case OptionKind::kWindow:
            function.kind = 'w';
            break;
        case OptionKind::kSupport:
            function.support = TRY(planner_support_function(option.text2, option.text, context));
            break;
    }
    return {};
}

Result<std::vector<FunctionParameter>> make_parameters(ast::List<ast::RoutineParameter> parameters,
                                                       StatementContext& context) {
    ast::CreateRoutineStatement statement;
    statement.parameters = parameters;
    return RoutineMaker(statement, context).parameters();
}

Status put_routine(FunctionDescriptor& function, bool replace, StatementContext& context) {
    for (const FunctionParameter& parameter : function.parameters)
        TRY(require_usage(parameter.type, context));
    TRY(require_usage(function.result, context));
    function.owner = context.current_role();
    function.acl = initial_acl(AclKind::kFunction, function.owner, function.schema, context);
    const RoutinePtr replaced = same_signature(function, context);
    if (!replaced && TRY(put_new_object(function, context))) return {};
    if (!replaced || !replace)
        return error(SqlState::kDuplicateFunction,
                     "function \"{}\" already exists with same argument types", function.name);
    const FunctionDescriptor& before = replaced->descriptor;
    TRY(require_owner_of(before, "function", context));
    TRY(check_script_may_reuse(before.oid, context));
    TRY(check_replaced(before, function));
    // A base type does not call its functions, so it would not follow the change.
    if (aliased_support_function(before) &&
        aliased_support_function(before) != aliased_support_function(function))
        return not_supported("replacing an input, output or estimator function");
    static_cast<ObjectHead&>(function) = static_cast<const ObjectHead&>(before);
    return context.save(function);
}

Result<std::string> execute_create_routine(const ast::CreateRoutineStatement& statement,
                                           StatementContext& context) {
    const Oid schema = TRY(creation_schema(relation_name(statement.name), context));
    FunctionDescriptor function = TRY(RoutineMaker(statement, context).make());
    function.schema = schema;
    if (Status bound =
            statement.has_standard_body ? bind_standard_body(function, context) : Status();
        !bound.ok())
        return without_position(bound.take_error());
    const RoutinePtr replaced = same_signature(function, context);
    TRY(put_routine(function, statement.replace, context));
    const auto language =
        context.catalog().objects<LanguageDescriptor>().find(function.user_language);
    // Validate the body after storing the routine, because it may be recursive.
    if (Status checked = library_symbol_of(function) || aliased_support_function(function) ||
                                 aliased_window_function(function) ||
                                 (language && !language->validator)
                             ? Status()
                             : context.check_routine(function);
        !checked.ok())
        return in_statement(checked.take_error(), function.body, statement.body_location);
    if (replaced && !computes_the_same(replaced->descriptor, function))
        TRY(rebuild_indexes_that_call(function.oid, context));
    return std::string(statement.is_procedure ? "CREATE PROCEDURE" : "CREATE FUNCTION");
}

Result<std::string> execute_alter_routine(const ast::AlterRoutineStatement& statement,
                                          StatementContext& context) {
    const RoutinePtr routine = TRY(find_routine(statement.routine, statement.object_type, context));
    TRY(require_owner_of(routine->descriptor, "function", context));
    if (routine->descriptor.aggregate)
        return error(SqlState::kWrongObjectType, "\"{}\" is an aggregate function",
                     written_name(statement.routine.name));
    FunctionDescriptor changed = routine->descriptor;
    for (const ast::RoutineOption& option : statement.options)
        TRY(apply_routine_option(option, changed, routine->is_procedure(), context));
    if (changed.kind != routine->descriptor.kind)
        return Error(SqlState::kSyntaxError, "WINDOW cannot be specified in ALTER FUNCTION");
    if (routine->native && (changed.strict != routine->descriptor.strict ||
                            changed.security_definer || !changed.settings.empty()))
        return not_supported("changing STRICT, SECURITY or SET of an extension's native function");
    TRY(context.save(changed));
    if (changed.strict != routine->descriptor.strict ||
        changed.settings != routine->descriptor.settings)
        TRY(rebuild_indexes_that_call(changed.oid, context));
    return alter_tag(statement.object_type);
}

}  // namespace aerolith
