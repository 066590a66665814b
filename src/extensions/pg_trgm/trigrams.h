#pragma once

#include <functional>
#include <string_view>

#include "functions/function.h"

namespace aerolith {

/// Receives trigrams as pg_trgm defines them: three consecutive characters of a lower-cased word. A word is a run of
/// letters and digits, padded with two spaces before and one after. Indexes store trigrams, so this definition must
/// never change.
using TrigramVisitor = std::function<void(std::string_view trigram)>;

/// Calls `visit` for each trigram of `text` in order, including duplicates.
void each_trigram(std::string_view text, const TrigramVisitor& visit);
/// Calls `visit` for the trigrams that every string matching the LIKE or ILIKE `pattern` must contain.
void each_pattern_trigram(std::string_view pattern, const TrigramVisitor& visit);

}  // namespace aerolith
