#pragma once

#include <algorithm>

#include "catalog/function_descriptor.h"
#include "catalog/native_code.h"

namespace aerolith {

/// A function of a PostgreSQL library that users declare again by CREATE FUNCTION ... LANGUAGE c: with other result
/// columns (PostgreSQL manual, F.43.1.3), or as IMMUTABLE for use in an index. Databases that were upgraded from
/// old versions also declare the handlers of PL/pgSQL.
struct LibrarySymbol {
    std::string_view library, symbol;
    std::string_view declaration;  ///< of the NativeFunction
    bool is_callable = true;       ///< false for a language handler, which has no NativeFunction

    /// Returns whether `function` has the declared types, and is strict if it can be called.
    /// Any row type can stand for `record`.
    bool fits(const FunctionDescriptor& function) const {
        const NativeDeclaration declared(declaration);
        std::vector<Oid> inputs;
        for (const auto& each : declared.parameters)
            inputs.push_back(built_in_type_named(each.type));
        const Oid result =
            type_info(function.result).kind == 'c' ? type_oid::kRecord : function.result;
        return (function.strict || !is_callable) && function.returns_set == declared.returns_set &&
               function.input_types() == inputs && result == built_in_type_named(declared.result);
    }
};

inline constexpr LibrarySymbol kLibrarySymbols[] = {
    {"$libdir/plpgsql", "plpgsql_call_handler", "plpgsql_call_handler() -> language_handler",
     false},
    {"$libdir/plpgsql", "plpgsql_inline_handler", "plpgsql_inline_handler(internal) -> void",
     false},
    {"$libdir/plpgsql", "plpgsql_validator", "plpgsql_validator(oid) -> void", false},
    {"$libdir/tablefunc", "crosstab", "crosstab(text) -> setof record"},
    {"$libdir/tablefunc", "crosstab_hash", "crosstab(text, text) -> setof record"},
    {"$libdir/unaccent", "unaccent_dict", "unaccent(regdictionary, text) -> text"},
};

/// Returns the symbol that implements `function`, or null.
inline const LibrarySymbol* library_symbol_of(const FunctionDescriptor& function) {
    if (function.language != kNativeLanguage) return nullptr;
    const auto* found =
        std::ranges::find(kLibrarySymbols, function.body, &LibrarySymbol::declaration);
    return found == std::end(kLibrarySymbols) ? nullptr : found;
}

}  // namespace aerolith
