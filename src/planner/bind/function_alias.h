#pragma once

#include "catalog/languages.h"
#include "functions/type_functions.h"

namespace aerolith {

/// Returns whether `function` has LANGUAGE internal. Its body is then PostgreSQL's symbol of a built-in function.
inline bool is_function_alias(const FunctionDescriptor& function) {
    return language_of(function).oid == kInternalLanguage && !function.aggregate;
}

/// Returns the input, output or estimator function that `function` is an alias of, or null.
const TypeFunction* aliased_support_function(const FunctionDescriptor& function);

/// Returns the built-in window function that the WINDOW function `function` is an alias of, or null.
const WindowFunction* aliased_window_function(const FunctionDescriptor& function);

/// Returns the SQL query that calls the built-in function of an alias. Its parameters and result have the
/// representation_of() the declared types. Fails with 42883 for an unknown symbol, with 42P13 if the types do not
/// match, and with 0A000 if the function cannot be called from SQL.
Result<std::string> query_of_alias(const FunctionDescriptor& function, const Catalog& catalog);

/// Validates a new alias. Fails like query_of_alias(), but accepts support functions.
Status check_function_alias(const FunctionDescriptor& function, const Catalog& catalog);

}  // namespace aerolith
