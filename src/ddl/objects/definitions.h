#pragma once

#include "ddl/objects/objects.h"
#include "parser/ast/option.h"

// Helpers shared by the DDL statements for aggregates, operators and casts.
namespace aerolith {

/// Returns the option's value, written as a name or a string, as text. Fails with 42601 if it has no value.
Result<std::string> option_value(const ast::Option& option);
/// Returns the option's Boolean value, or true if it has no value. Fails with 42601 for any other value.
Result<bool> option_boolean(const ast::Option& option);
Result<Oid> option_type(const ast::Option& option, StatementContext& context);
/// The name of a function or operator. `schema` is empty if the name is unqualified.
struct QualifiedName {
    std::string schema, name;

    QualifiedName(std::string schema, std::string name)
        : schema(std::move(schema)), name(std::move(name)) {}
    explicit QualifiedName(const ast::ObjectName& written);
    std::string text() const { return schema.empty() ? name : schema + "." + name; }
};
Result<QualifiedName> option_name(const ast::Option& option);
void warn_unknown_option(std::string_view object, const ast::Option& unknown,
                         StatementContext& context);

/// Returns the type's name for messages, schema-qualified if the search path would not find it.
std::string display_type_name(Oid type, StatementContext& context);
/// Returns the display_type_name() of each argument type of `reference`; an empty string for NONE.
Result<std::vector<std::string>> display_argument_types(const ast::ObjectReference& reference,
                                                        StatementContext& context);
/// Returns the functions called `name`: built-in ones first, then user-defined ones in search path order.
std::vector<const ScalarFunction*> functions_named(const QualifiedName& name,
                                                   StatementContext& context);
Error no_such_function(const QualifiedName& name, std::span<const Oid> arguments,
                       StatementContext& context);
/// Returns the function with exactly these argument types. Fails with 42883 if there is none.
Result<const ScalarFunction*> exact_function(const QualifiedName& name,
                                             const std::vector<Oid>& arguments,
                                             StatementContext& context);
/// Checks that another object may use `function`. Fails with 42804 if it returns a set, and with 42501 if the current
/// role may not execute it.
Status check_usable(const ScalarFunction& function, StatementContext& context);

Result<std::vector<FunctionParameter>> make_parameters(ast::List<ast::RoutineParameter> parameters,
                                                       StatementContext& context);
/// Stores a routine. A new routine gets a new OID and owner. A replacement keeps those of the routine it replaces.
Status put_routine(FunctionDescriptor& function, bool replace, StatementContext& context);

/// Returns the operator with exactly these operand types, or nullptr if there is none.
const OperatorSpec* exact_operator(const QualifiedName& name, Oid left, Oid right,
                                   StatementContext& context);

/// Returns the owner of a type. The bootstrap superuser owns the built-in types.
Oid owner_of_type(Oid type, const Catalog& catalog);
Status require_owner_of_cast(const CastSpec& cast, StatementContext& context);

}  // namespace aerolith
