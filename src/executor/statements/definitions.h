#pragma once

#include "executor/statements/objects.h"
#include "parser/ast/option.h"

/// What the statements about aggregates, operators and casts share.
namespace aerolith {

// definitions.cpp: the values of options, which may be written as names or as strings
Result<std::string> option_value(const ast::Option& option);
/// True without a value.
Result<bool> option_truth(const ast::Option& option);
Result<Oid> option_type(const ast::Option& option, StatementContext& context);
/// Of a function or an operator.
struct QualifiedName {
    std::string schema, name;

    QualifiedName(std::string schema, std::string name)
        : schema(std::move(schema)), name(std::move(name)) {}
    explicit QualifiedName(const ast::ObjectName& written);
    std::string text() const { return schema.empty() ? name : schema + "." + name; }
};
Result<QualifiedName> option_name(const ast::Option& option);
void warn_of_option(std::string_view object, const ast::Option& unknown, StatementContext& context);

/// Qualified where the search path would not find it.
std::string shown_type_name(Oid type, StatementContext& context);
/// Built-in ones first, then those of the catalog, as the search path finds them.
std::vector<const ScalarFunction*> functions_named(const QualifiedName& name,
                                                   StatementContext& context);
Error no_such_function(const QualifiedName& name, std::span<const Oid> arguments,
                       StatementContext& context);
/// The function of exactly these arguments.
Result<const ScalarFunction*> exact_function(const QualifiedName& name,
                                             const std::vector<Oid>& arguments,
                                             StatementContext& context);
/// As a part of another object: the current role may call it, and it returns one value.
Status check_usable(const ScalarFunction& function, StatementContext& context);

// routine.cpp
Result<std::vector<FunctionParameter>> make_parameters(ast::List<ast::RoutineParameter> parameters,
                                                       StatementContext& context);
/// Gives it an OID and an owner, or those of the one that it replaces.
Status put_routine(FunctionDescriptor& function, bool replace, StatementContext& context);

// operator.cpp
/// Null: none.
const OperatorSpec* exact_operator(const QualifiedName& name, Oid left, Oid right,
                                   StatementContext& context);
Result<std::optional<SchemaObject>> find_operator_object(const ast::ObjectReference& reference,
                                                         StatementContext& context);

// cast.cpp
Result<std::optional<SchemaObject>> find_cast_object(const ast::ObjectReference& reference,
                                                     StatementContext& context);
Status require_owner_of_cast(const CastSpec& cast, StatementContext& context);

}  // namespace aerolith
