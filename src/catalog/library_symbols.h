#pragma once

#include <algorithm>

#include "catalog/function_descriptor.h"
#include "catalog/native_code.h"

namespace aerolith {

/// A function of a PostgreSQL library that users declare again with other result columns, by CREATE FUNCTION ...
/// LANGUAGE c (PostgreSQL manual, F.43.1.3). Its arguments are of type text, and it returns a set of any row type.
struct LibrarySymbol {
    std::string_view library, symbol;
    std::size_t arguments;
    std::string_view declaration;  ///< of the NativeFunction
};

inline constexpr LibrarySymbol kLibrarySymbols[] = {
    {"$libdir/tablefunc", "crosstab", 1, "crosstab(text) -> setof record"},
    {"$libdir/tablefunc", "crosstab_hash", 2, "crosstab(text, text) -> setof record"},
};

/// Returns the symbol that implements `function`, or null.
inline const LibrarySymbol* library_symbol_of(const FunctionDescriptor& function) {
    if (function.language != kNativeLanguage) return nullptr;
    const auto* found =
        std::ranges::find(kLibrarySymbols, function.body, &LibrarySymbol::declaration);
    return found == std::end(kLibrarySymbols) ? nullptr : found;
}

}  // namespace aerolith
