#include "features/bm25/scorer.h"

#include <cmath>

namespace aerolith {

Result<Bm25Scorer> Bm25Scorer::of(std::string_view query, Bm25Options options,
                                  ExecContext& context) {
    Bm25Scorer scorer(options, TRY(DocumentAnalyzer::of(options, context)));
    std::map<std::string, double> frequencies;
    TRY(scorer.analyzer_.read(query, false, [&](const auto& lexeme) { ++frequencies[lexeme]; }));
    for (const auto& [lexeme, frequency] : frequencies) {
        scorer.lexemes_.push_back(lexeme);
        scorer.weights_.push_back(frequency);
    }
    return scorer;
}

void Bm25Scorer::set_counts(CorpusCounts counts) {
    constexpr double kMinFts5Idf = 1e-6;
    counts_ = std::move(counts);
    // The counters can be out of range if the configuration was altered after the index was built.
    counts_.documents = std::max<std::int64_t>(0, counts_.documents);
    const auto documents = static_cast<double>(counts_.documents);
    if (documents > 0 && counts_.total_length > 0)
        average_length_ = static_cast<double>(counts_.total_length) / documents;
    for (std::size_t i = 0; i < lexemes_.size(); ++i) {
        std::int64_t& count = counts_.document_frequencies[i];
        count = std::clamp<std::int64_t>(count, 0, counts_.documents);
        const auto with = static_cast<double>(count);
        const double odds = (documents - with + 0.5) / (with + 0.5);
        const double idf = !options_.has_fts5_idf ? std::log1p(odds)
                           : odds > 1             ? std::log(odds)
                                                  : kMinFts5Idf;
        weights_[i] *= idf * (options_.k1 + 1);
    }
}

Result<std::uint32_t> Bm25Scorer::measure(std::string_view document, bool is_array,
                                          std::vector<std::uint32_t>& frequencies) const {
    frequencies.assign(lexemes_.size(), 0);
    return analyzer_.read(document, is_array, [&](const std::string& lexeme) {
        const auto found = std::ranges::lower_bound(lexemes_, lexeme);
        if (found != lexemes_.end() && *found == lexeme)
            ++frequencies[static_cast<std::size_t>(found - lexemes_.begin())];
    });
}

Result<double> Bm25Scorer::score(std::string_view document, bool is_array) const {
    if (lexemes_.empty()) return 0.0;
    std::vector<std::uint32_t> frequencies;
    const double of_length = saturation(TRY(measure(document, is_array, frequencies)));
    double sum = 0;
    for (std::size_t i = 0; i < lexemes_.size(); ++i)
        sum += term_score(i, frequencies[i], of_length);
    return sum;
}

}  // namespace aerolith
