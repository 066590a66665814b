#pragma once

#include <functional>
#include <string_view>

#include "functions/function.h"

namespace aerolith {

/// Trigrams as pg_trgm has them: three characters in a row of a word, in small letters. A word is
/// letters and digits, with two spaces before it and one behind. Indexes store them: never change.
using TrigramVisitor = std::function<void(std::string_view trigram)>;

/// Some may come again.
void each_trigram(std::string_view text, const TrigramVisitor& visit);
/// Those that every text has which matches a pattern of LIKE or ILIKE.
void each_pattern_trigram(std::string_view pattern, const TrigramVisitor& visit);

std::span<const FunctionSpec> trigram_functions();

}  // namespace aerolith
