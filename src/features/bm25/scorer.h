#pragma once

#include "features/bm25/corpus_counts.h"
#include "features/bm25/lexeme_postings.h"

namespace aerolith {

/// Computes Okapi BM25 scores for one query (Robertson and Zaragoza, "The probabilistic relevance framework", 2009).
///
/// A score is the sum of term_score() over the lexemes, in their order. Every operation is monotonic also when it is
/// rounded, so a sum over upper bounds of the frequencies is an upper bound, and one over the frequencies is the score.
class Bm25Scorer {
  public:
    /// Analyzes the query. Call set_counts() next.
    static Result<Bm25Scorer> of(std::string_view query, Bm25Options options, ExecContext& context);
    void set_counts(CorpusCounts counts);

    const CorpusCounts& counts() const { return counts_; }
    /// Returns the distinct lexemes of the query, sorted.
    const std::vector<std::string>& lexemes() const { return lexemes_; }

    /// Sets `frequencies` to those of lexemes() in a document, and returns its length.
    Result<std::uint32_t> measure(std::string_view document, bool is_array,
                                  std::vector<std::uint32_t>& frequencies) const;
    /// Returns the score of a document: positive if it has a lexeme of the query, and otherwise 0.
    Result<double> score(std::string_view document, bool is_array) const;

    /// Returns the frequency at which a lexeme reaches half its highest score in a document of this length.
    double saturation(std::uint32_t length) const {
        return options_.k1 * (1 - options_.b + options_.b * length / average_length_);
    }
    double term_score(std::size_t lexeme, double frequency, double saturation) const {
        return frequency == 0 ? 0 : weights_[lexeme] / (1 + saturation / frequency);
    }

  private:
    Bm25Scorer(Bm25Options options, DocumentAnalyzer analyzer)
        : options_(std::move(options)), analyzer_(std::move(analyzer)) {}

    Bm25Options options_;
    DocumentAnalyzer analyzer_;
    std::vector<std::string> lexemes_;
    std::vector<double> weights_;  // until set_counts(): the frequencies in the query
    CorpusCounts counts_;
    double average_length_ = 1;
};

}  // namespace aerolith
