#pragma once

#include <optional>

#include "catalog/routine.h"
#include "parser/ast/expressions.h"

// Matches the arguments of a call such as f(1, c => 2) to parameters (PostgreSQL manual, 4.3).
namespace aerolith {

/// Returns whether `call` names any of its arguments.
bool has_named_arguments(const ast::FunctionCall& call);
/// Returns the name of each argument of `call`, which is empty for a positional one, or an empty list if all are
/// positional. Fails with 42601 if a name is repeated or a positional argument follows a named one.
Result<std::vector<std::string_view>> written_argument_names(const ast::FunctionCall& call);
/// Returns the parameters for which a call passes arguments. For a procedure, these include the OUT parameters.
std::vector<const FunctionParameter*> passed_parameters(const Routine& routine);
/// Returns the position of the parameter that receives each argument, or nullopt if a name is unknown, a parameter is
/// given twice, or one without a default is omitted. `routine` is null if `function` is built in.
std::optional<std::vector<std::size_t>> match_argument_names(
    std::span<const std::string_view> names, Oid function, const Signature& signature,
    const Routine* routine);
/// Formats a call for a message, such as "s.f(integer, c => text)". `schema` and `names` may be empty.
std::string call_signature_text(std::string_view schema, std::string_view name,
                                std::span<const Oid> types,
                                std::span<const std::string_view> names);

}  // namespace aerolith
