#pragma once

#include <span>
#include <string_view>

#include "functions/function.h"

namespace aerolith {

/// The pg_proc entry of a support function that a type, access method or language refers to in the catalog.
struct TypeFunction {
    Oid oid;
    std::string_view name;
    Oid result;
    std::string_view arguments;  // argument types, as the text of an oidvector
    Volatility volatility;
    bool strict;
};
std::span<const TypeFunction> type_functions();
/// Returns the support function with this OID or name, or nullptr if there is none.
const TypeFunction* find_type_function(Oid oid);
const TypeFunction* find_type_function(std::string_view name);

/// The OIDs of a type's support functions, as listed in pg_type.
struct TypeIo {
    Oid type, input, output, receive, send, modifiers_in, modifiers_out, analyze, subscript;
};
/// Returns the support functions of `type`, or nullptr if the type is unknown.
const TypeIo* find_type_io(Oid type);

/// Returns the volatility of an I/O conversion cast: immutable if the output function of `from` and the input function
/// of `to` are both immutable, and stable otherwise.
Volatility text_conversion_volatility(Oid from, Oid to);

/// Returns the OIDs of PostgreSQL's built-in functions whose pg_proc.prosrc is `symbol`.
std::vector<Oid> functions_with_symbol(std::string_view symbol);

}  // namespace aerolith
