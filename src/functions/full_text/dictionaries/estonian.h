#pragma once

#include <string>

namespace aerolith::fts {

/// Returns the stem of a lower-case UTF-8 word by Linda Freienthal's Estonian algorithm
/// (https://snowballstem.org/algorithms/estonian/stemmer.html), in the revision that PostgreSQL 18 uses.
/// libstemmer 2.2 lacks this language.
std::string estonian_stem(std::string word);

}  // namespace aerolith::fts
