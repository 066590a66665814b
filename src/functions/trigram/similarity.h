#pragma once

#include <string_view>

/// The similarity measures of pg_trgm, from 0 to 1 (PostgreSQL manual, F.35).
namespace aerolith {

/// Returns the share of the trigrams of either text that both have.
float trigram_similarity(std::string_view left, std::string_view right);

/// Returns the greatest similarity between `word` and a run of consecutive trigrams of `text`.
float word_similarity(std::string_view word, std::string_view text);

/// The same for runs that consist of whole words.
float strict_word_similarity(std::string_view word, std::string_view text);

/// The settings with the thresholds of the three.
inline constexpr std::string_view kSimilarityThreshold = "pg_trgm.similarity_threshold",
                                  kWordThreshold = "pg_trgm.word_similarity_threshold",
                                  kStrictWordThreshold = "pg_trgm.strict_word_similarity_threshold";

/// The OIDs of the functions behind the operators %, <%, %>, <<% and %>>.
namespace trigram_function {
inline constexpr unsigned kSimilar = 15430, kHasWord = 15431, kHasWordMirrored = 15432,
                          kHasStrictWord = 15433, kHasStrictWordMirrored = 15434;
}

}  // namespace aerolith
