#pragma once

#include <string_view>

// The similarity measures of pg_trgm, from 0 to 1 (PostgreSQL manual, F.35).
namespace aerolith {

/// Returns the number of trigrams that both strings share, divided by the number of distinct trigrams in either (the
/// Jaccard index).
float trigram_similarity(std::string_view left, std::string_view right);

/// Returns the greatest similarity between `word` and a run of consecutive trigrams of `text`.
float word_similarity(std::string_view word, std::string_view text);

/// Returns the greatest trigram similarity between `word` and a run of whole words of `text`.
float strict_word_similarity(std::string_view word, std::string_view text);

/// Names of the settings that hold the thresholds for similarity, word similarity and strict word similarity.
inline constexpr std::string_view kSimilarityThreshold = "pg_trgm.similarity_threshold",
                                  kWordThreshold = "pg_trgm.word_similarity_threshold",
                                  kStrictWordThreshold = "pg_trgm.strict_word_similarity_threshold";

}  // namespace aerolith
