#include "functions/full_text/rank.h"

#include <cmath>

#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/full_text/match.h"
#include "functions/full_text/query_reader.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/array/array.h"

namespace aerolith::fts {
namespace {

using Bytes = std::string_view;
using Weights = std::array<float, 4>;  // of D, C, B and A
constexpr Weights kUsualWeights = {0.1f, 0.2f, 0.4f, 1};
constexpr double kSumOfSeries = 1.64493406685;  // of 1 / n^2

/// The normalization flags, which select the divisors of a rank (PostgreSQL manual, section 12.3.3).
enum Normalisation {
    kLogLength = 1,
    kLength = 2,
    kCoverDistance = 4,
    kUnique = 8,
    kLogUnique = 16,
    kItself = 32
};

Result<Weights> weights_in(Bytes bytes, Weights weights) {
    const ArrayView array(bytes);
    if (array.dimension_count() != 1)
        return Error(SqlState::kArraySubscriptError, "array of weight must be one-dimensional");
    if (array.size() < weights.size())
        return Error(SqlState::kArraySubscriptError, "array of weight is too short");
    std::size_t at = 0;
    for (auto given = array.elements(); given.next(); ++at) {
        if (given.is_null())
            return Error(SqlState::kNullValueNotAllowed, "array of weight must not contain nulls");
        if (at < weights.size() && given.datum().as<float>() >= 0)
            weights[at] = given.datum().as<float>();
    }
    if (std::ranges::max(weights) > 1)
        return Error(SqlState::kInvalidParameterValue, "weight out of range");
    return weights;
}

float nearness(int apart) {
    static const auto kByDistance = [] {
        std::array<float, 101> all{1e-30f};
        for (std::size_t at = 1; at < all.size(); ++at)
            all[at] = static_cast<float>(
                1 / (1.005 + 0.05 * std::exp(static_cast<double>(at) / 1.5 - 2)));
        return all;
    }();
    return kByDistance[apart < std::ssize(kByDistance) ? static_cast<std::size_t>(apart) : 0];
}

bool is_ranked_by_nearness(const TsQuery& query, std::size_t terms) {
    const Op top = query.nodes.back().op;
    return (top == Op::kAnd || top == Op::kPhrase) && terms > 1;
}

/// Do not change the mix of float and double arithmetic: it determines the last digit of a rank.
struct Ranking {
    /// ts_rank
    float by_words() const {
        const std::vector<const QueryNode*>& terms = reader.terms();
        return normalised(
            is_ranked_by_nearness(query, terms.size()) ? by_nearness(terms) : by_frequency(terms),
            std::log(2.0));
    }
    /// ts_rank_cd: Clarke, Cormack and Tudhope, "Relevance ranking for one to three term queries".
    float by_covers() {
        std::vector<Position> hits;
        TsVector found;
        for (const Lexeme& lexeme : document.lexemes) {
            const std::size_t before = hits.size();
            std::ranges::copy_if(lexeme.positions, std::back_inserter(hits),
                                 [&](Position position) { return is_asked(lexeme, position); });
            if (hits.size() > before) found.lexemes.push_back(lexeme);
        }
        std::ranges::sort(hits, {}, [](Position hit) { return std::pair(hit.at, hit.weight); });
        double rank = 0, closeness = 0, middle = 0;
        int covers = 0;
        for (auto first = hits.begin(); first != hits.end(); ++first) {
            const auto last = std::find_if(first, hits.end(), [&](Position hit) {
                return matches(found, query, {first->at, hit.at});
            });
            if (last == hits.end()) break;
            for (first = last; !matches(found, query, {first->at, last->at});) --first;
            rank += density({first, last + 1});
            const double before = std::exchange(middle, (first->at + last->at) / 2.0);
            if (covers++ > 0 && middle > before) closeness += 1 / (middle - before);
        }
        if ((method & kCoverDistance) && closeness > 0) rank /= covers / closeness;
        return static_cast<float>(normalised(rank, 1));
    }

    bool is_asked(const Lexeme& lexeme, Position position) const {
        stop_point();
        return std::ranges::any_of(query.nodes, [&](const QueryNode& node) {
            return node.names(lexeme.text) && node.takes(position.weight);
        });
    }
    double density(std::span<const Position> cover) const {
        double lightness = 0;
        for (const Position& hit : cover) lightness += 1.0 / weight_of(hit);
        const int steps = static_cast<int>(cover.size()) - 1,
                  others = cover.back().at - cover.front().at - steps;
        return (steps + 1) / lightness / (1 + (others < 0 ? steps / 2 : others));
    }
    float weight_of(Position position) const {
        return weights[static_cast<std::size_t>(position.weight)];
    }
    static std::span<const Position> places_of(const Lexeme& lexeme) {
        static constexpr Position kUnknown[] = {{kMaxPosition}};
        if (lexeme.positions.empty()) return kUnknown;
        return {lexeme.positions.data(), lexeme.positions.size()};
    }
    /// The n-th occurrence of a word is scaled by 1 / n^2, except that the heaviest counts in full.
    float by_frequency(std::span<const QueryNode* const> terms) const {
        float rank = 0;
        for (const QueryNode* term : terms) {
            for (const Lexeme& lexeme : document.find(term->text, term->is_prefix)) {
                float sum = 0, heaviest = -1, its_share = 0, n = 0;
                for (const Position& position : places_of(lexeme)) {
                    ++n;
                    const float share = weight_of(position) / (n * n);
                    sum += share;
                    if (weight_of(position) > heaviest)
                        heaviest = weight_of(position), its_share = share;
                }
                rank = static_cast<float>(rank + (heaviest + sum - its_share) / kSumOfSeries);
            }
        }
        return rank / static_cast<float>(terms.size());
    }
    float by_nearness(std::span<const QueryNode* const> terms) const {
        std::optional<float> rank;
        boost::container::small_vector<const Lexeme*, 8> earlier;
        for (const QueryNode* term : terms) {
            const std::span<const Lexeme> found = document.find(term->text, term->is_prefix);
            for (const Lexeme& lexeme : found)
                for (const Lexeme* other : earlier) add_pairs(lexeme, *other, rank);
            if (!found.empty()) earlier.push_back(&found.back());
        }
        return rank.value_or(1e-20f);
    }
    void add_pairs(const Lexeme& one, const Lexeme& other, std::optional<float>& rank) const {
        stop_point();
        for (const Position& a : places_of(one)) {
            for (const Position& b : places_of(other)) {
                const int apart = std::abs(a.at - b.at);
                if (apart == 0 && !one.positions.empty() && !other.positions.empty()) continue;
                const float pair = std::sqrt(weight_of(a) * weight_of(b) * nearness(apart));
                rank = rank ? static_cast<float>(1 - (1.0 - *rank) * (1.0 - pair)) : pair;
            }
        }
    }
    template <class T>
    T normalised(T rank, double log_of_base) const {
        if (method == 0) return rank;
        const auto length = static_cast<double>(reader.length());
        const auto unique = static_cast<double>(reader.lexemes());
        for (auto [flag, divisor] : {std::pair(kLogLength, std::log(length + 1) / log_of_base),
                                     {kLength, length},
                                     {kUnique, unique},
                                     {kLogUnique, std::log(unique + 1) / std::log(2.0)}})
            if (method & flag) rank = static_cast<T>(rank / divisor);
        return method & kItself ? rank / (rank + 1) : rank;
    }

    const QueryReader& reader;
    const Weights weights;
    const std::int32_t method;
    const TsVector& document = reader.found();
    const TsQuery& query = reader.query();
};

/// The arguments are [weights,] document, query [, normalization].
template <bool by_covers>
Status rank(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    const bool has_nulls = detail::propagate_nulls(arguments, count, out);
    const bool has_weights = type_info(arguments[0].type().oid).category == 'A';
    const std::span<const Vector> rest = arguments.subspan(has_weights);
    const VectorView vectors = rest[0].view(), queries = rest[1].view();
    float* ranks = out.data<float>();
    QueryReader reader;
    for (std::size_t row = 0; row < count; ++row) {
        if (has_nulls && out.is_null(row)) continue;
        Weights weights = kUsualWeights;
        if (has_weights) weights = TRY(weights_in(arguments[0].at(row).as<Bytes>(), weights));
        const std::int32_t method = rest.size() > 2 ? rest[2].at(row).as<std::int32_t>() : 0;
        TRY(reader.set_query(queries.get<Bytes>(row)));
        TRY(reader.read(vectors.get<Bytes>(row), method != 0));
        Ranking ranking{reader, weights, method};
        const bool is_empty = reader.lexemes() == 0 || reader.query().nodes.empty();
        ranks[row] = is_empty ? 0 : by_covers ? ranking.by_covers() : ranking.by_words();
    }
    return {};
}

constexpr FunctionSpec kRankFunctions[] = {
    function(3703, "ts_rank(real[], tsvector, tsquery, integer) -> real", rank<false>,
             "Ranks a document against a query by the frequency of matching lexemes."),
    function(3704, "ts_rank(real[], tsvector, tsquery) -> real", rank<false>,
             "Ranks a document against a query by the frequency of matching lexemes."),
    function(3705, "ts_rank(tsvector, tsquery, integer) -> real", rank<false>,
             "Ranks a document against a query by the frequency of matching lexemes."),
    function(kPlainRankFunction, "ts_rank(tsvector, tsquery) -> real", rank<false>,
             "Ranks a document against a query by the frequency of matching lexemes.",
             {"SELECT ts_rank('a:1 b:3A', 'a & b')", "0.31148705"}),
    function(3707, "ts_rank_cd(real[], tsvector, tsquery, integer) -> real", rank<true>,
             "Ranks a document against a query by cover density."),
    function(3708, "ts_rank_cd(real[], tsvector, tsquery) -> real", rank<true>,
             "Ranks a document against a query by cover density."),
    function(3709, "ts_rank_cd(tsvector, tsquery, integer) -> real", rank<true>,
             "Ranks a document against a query by cover density."),
    function(3710, "ts_rank_cd(tsvector, tsquery) -> real", rank<true>,
             "Ranks a document against a query by cover density.",
             {"SELECT ts_rank_cd('a:1 b:3A', 'a & b')", "0.09090909"}),
};

double heaviest_weight(Impact impact) {
    return kUsualWeights[static_cast<std::size_t>(impact.heaviest())];
}

/// Upper bound: counts the heaviest position in full, and the others in their most favorable order.
double greatest_by_frequency(Impact impact) {
    auto series = [](int count) {
        double sum = 0;
        if (count > 32) return kSumOfSeries;
        for (int n = 1; n <= count; ++n) sum += 1.0 / (n * n);
        return sum;
    };
    const double light = kUsualWeights[0], heavy = heaviest_weight(impact);
    if (impact.heaviest() == 0) return light * series(impact.positions()) / kSumOfSeries;
    return (heavy + (heavy - light) * series(impact.heavy_positions() - 1) +
            light * series(impact.positions() - 1)) /
           kSumOfSeries;
}

/// Returns the smallest factor by which two lexemes can scale 1 - rank, which is when all their positions are adjacent.
double min_left_by(Impact one, Impact other) {
    auto counts_by_weight = [](Impact impact) {
        const int heavy = impact.heavy_positions();
        return std::array<std::pair<double, double>, 2>{
            {{heaviest_weight(impact), heavy},
             {kUsualWeights[0], std::max(0, impact.positions() - heavy)}}};
    };
    double left = 1;
    for (const auto& [a, count_a] : counts_by_weight(one))
        for (const auto& [b, count_b] : counts_by_weight(other))
            left *= std::pow(1 - std::sqrt(a * b * nearness(1)), count_a * count_b);
    return left;
}

}  // namespace

double rank_upper_bound(const TsQuery& query, std::span<const Impact> impacts) {
    constexpr double kRoundingOfFloats = 1 + 2e-5;
    if (!is_ranked_by_nearness(query, impacts.size())) {
        double sum = 0;
        for (Impact impact : impacts) sum += greatest_by_frequency(impact);
        return sum / static_cast<double>(impacts.size()) * kRoundingOfFloats;
    }
    double left = 1;
    for (std::size_t i = 0; i < impacts.size(); ++i)
        for (Impact earlier : impacts.first(i)) left *= min_left_by(impacts[i], earlier);
    return (1 - left) * kRoundingOfFloats;
}

}  // namespace aerolith::fts

namespace aerolith {

std::span<const FunctionSpec> full_text_rank_functions() {
    return fts::kRankFunctions;
}

}  // namespace aerolith
