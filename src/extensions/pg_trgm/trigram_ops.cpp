// The terms of a string are its trigrams, in UTF-8.
#include "extensions/pg_trgm/trigram_ops.h"

#include <unicode/uchar.h>

#include <cmath>
#include <set>

#include "extensions/pg_trgm/similarity.h"
#include "extensions/pg_trgm/trigrams.h"
#include "functions/regex/parser.h"
#include "types/text/utf8.h"

namespace aerolith {
namespace {

Status trigram_terms(std::string_view value, TermList& out) {
    each_trigram(value, [&](std::string_view trigram) { out.add(trigram); });
    return {};
}

template <auto each>
Result<TermQuery> has_trigrams(std::string_view operand) {
    // Further trigrams would exclude hardly any more rows.
    constexpr std::size_t kMax = 64;
    TermQuery query = TermQuery::all_rows();
    each(operand, [&](std::string_view trigram) {
        if (query.parts.size() < kMax) query.require(TermQuery::of(std::string(trigram)));
    });
    return query;
}

/// Derives the trigrams that a string must contain to match a regular expression, from the pattern's runs of literal
/// characters.
class RegexTrigrams {
  public:
    static Result<TermQuery> of(const RegexSyntax& syntax, const RegexNode& node, int depth = 0) {
        RegexTrigrams trigrams(syntax);
        TRY(trigrams.add(node, depth));
        TRY(trigrams.end_literal());
        return std::move(trigrams.needed_);
    }

  private:
    explicit RegexTrigrams(const RegexSyntax& syntax) : syntax_(syntax) {}

    Status add(const RegexNode& node, int depth) {
        constexpr int kMaxLevels = 32;
        using Kind = RegexNode::Kind;
        if (depth > kMaxLevels) return end_literal();
        if (node.kind == Kind::kSet)
            return add_set(syntax_.sets[static_cast<std::size_t>(node.set)]);
        if (node.kind == Kind::kSequence || node.kind == Kind::kGroup) {
            for (const RegexNode* part : node.parts) TRY(add(*part, depth + 1));
            return {};
        }
        TRY(end_literal());
        if (node.kind != Kind::kChoice && (node.kind != Kind::kRepeat || node.min == 0)) return {};
        TermQuery any = TermQuery::no_rows();
        for (const RegexNode* part : node.parts) any.allow(TRY(of(syntax_, *part, depth + 1)));
        any.is_exact = false;
        if (!node.parts.empty()) needed_.require(std::move(any));
        return {};
    }

    /// A set counts as one literal character if all its members have the same lowercase form.
    Status add_set(const CharacterSet& set) {
        auto lower = [](char32_t character) { return u_tolower(static_cast<UChar32>(character)); };
        const bool is_one = !set.empty() && std::ranges::all_of(set.ranges(), [&](auto range) {
            return range.second - range.first <= 1 && lower(range.first) == lower(range.second) &&
                   lower(range.first) == lower(set.ranges()[0].first);
        });
        if (!is_one) return end_literal();
        append_character(set.ranges()[0].first, literal_ += '\\');
        return {};
    }

    Status end_literal() {
        if (!literal_.empty())
            needed_.require(TRY(has_trigrams<each_pattern_trigram>("%" + literal_ + "%")));
        literal_.clear();
        return {};
    }

    const RegexSyntax& syntax_;
    TermQuery needed_ = TermQuery::all_rows();
    std::string literal_;  // as a LIKE pattern
};

template <bool ignores_case>
Result<TermQuery> has_trigrams_of_regex(std::string_view pattern) {
    const RegexSyntax syntax = TRY(parse_regex(pattern, {.ignore_case = ignores_case}));
    return RegexTrigrams::of(syntax, *syntax.root);
}

/// Every similarity measure is at most the fraction of the operand's trigrams that the string contains.
TermQuery has_enough_trigrams(std::string_view operand, double threshold) {
    if (threshold <= 0) return TermQuery::all_rows();
    std::set<std::string> trigrams;
    each_trigram(operand, [&](std::string_view trigram) { trigrams.emplace(trigram); });
    if (trigrams.empty()) return TermQuery::no_rows();
    // The measures are rounded to single precision.
    const double minimum = std::ceil(threshold * static_cast<double>(trigrams.size()) * (1 - 1e-6));
    TermQuery query{.kind = TermQuery::Kind::kAtLeast,
                    .minimum = static_cast<std::size_t>(minimum)};
    for (const std::string& trigram : trigrams) query.parts.push_back(TermQuery::of(trigram));
    return query;
}

constexpr TermOperator similarity_operator(std::string_view function, std::size_t side,
                                           std::string_view setting) {
    return {
        .side = side, .function = function, .threshold = setting, .query_at = has_enough_trigrams};
}

constexpr TermOperator kTrigramOperators[] = {
    {1209, 0, has_trigrams<each_pattern_trigram>},  // LIKE
    {1627, 0, has_trigrams<each_pattern_trigram>},  // ILIKE
    {641, 0, has_trigrams_of_regex<false>},         // ~
    {1228, 0, has_trigrams_of_regex<true>},         // ~*
    {98, 0, has_trigrams<each_trigram>},            // =
    {98, 1, has_trigrams<each_trigram>},
    similarity_operator("similarity_op", 0, kSimilarityThreshold),
    similarity_operator("similarity_op", 1, kSimilarityThreshold),
    similarity_operator("word_similarity_op", 1, kWordThreshold),
    similarity_operator("word_similarity_commutator_op", 0, kWordThreshold),
    similarity_operator("strict_word_similarity_op", 1, kStrictWordThreshold),
    similarity_operator("strict_word_similarity_commutator_op", 0, kStrictWordThreshold),
};

constexpr TermOperator kTrigramDistances[] = {
    {.side = 0, .function = "similarity_dist"},
    {.side = 1, .function = "similarity_dist"},
    {.side = 1, .function = "word_similarity_dist_op"},
    {.side = 0, .function = "word_similarity_dist_commutator_op"},
    {.side = 1, .function = "strict_word_similarity_dist_op"},
    {.side = 0, .function = "strict_word_similarity_dist_commutator_op"},
};

}  // namespace

OperatorClass trigram_class(std::string_view name, std::string_view method) {
    return {.name = name,
            .type = type_oid::kText,
            .is_default = false,
            .terms = trigram_terms,
            .operators = kTrigramOperators,
            .method = method,
            .term_distances = kTrigramDistances};
}

}  // namespace aerolith
