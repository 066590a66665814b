#pragma once

#include <functional>

#include "api/graphql/language/type_system.h"
#include "api/graphql/language/work_budget.h"
#include "types/json/json_tree.h"

namespace aerolith::api::graphql {

/// The coerced values of the variables that were provided or have a default.
using Variables = std::map<std::string, Value, std::less<>>;

/// Returns the replacement of `variable`, or nullopt if it has no value. `expected` is nullptr inside a JSON literal.
/// `is_parameter` is that of the Field whose whole value the variable is, and otherwise false.
using VariableLookup = std::function<Result<std::optional<Value>>(
    const Value& variable, const TypeRef* expected, bool is_parameter)>;

/// Checks input values against their types (section 3 of the specification). A mismatch fails with 22023.
struct InputCoercion {
    WorkBudget& budget;
    VariableLookup lookup{};    ///< If it is empty, variables are rejected.
    bool is_from_json = false;  ///< Whether strings stand for enum values.

    Result<Value> coerce(const Value& value, const TypeRef& type) const;
    /// Coerces an input object or the arguments of `owner`. `type` is nullptr if no arguments are allowed.
    Result<Value> coerce_members(const Value& object, const NamedType* type,
                                 std::string_view owner) const;
};

/// Coerces the members of `provided` to the variable types of a validated operation.
Result<Variables> coerce_variables(const TypeSystem& types, const Operation& operation,
                                   const JsonTree& provided);

/// Returns a text that is equal for equal values, whatever the order of their members.
std::string canonical_text(const Value& value);

}  // namespace aerolith::api::graphql
