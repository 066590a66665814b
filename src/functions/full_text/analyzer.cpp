#include "functions/full_text/analyzer.h"

#include "common/stop_point.h"
#include "types/full_text/lexeme_text.h"

namespace aerolith::fts {
namespace {

/// Iterates over the words after the first token, for as long as they are mapped to the given dictionary.
class WordsOfDictionary final : public FollowingWords {
  public:
    WordsOfDictionary(std::span<const Token> tokens, const Configuration& configuration, Oid asked)
        : tokens_(tokens), configuration_(configuration), asked_(asked) {}

    Next next(std::string_view& word) override {
        while (++at_ < tokens_.size()) {
            const auto& asked = configuration_.dictionaries_for(tokens_[at_].kind);
            if (asked.empty()) continue;
            if (std::ranges::count(asked, asked_, &Configuration::MappedDictionary::oid) == 0)
                return Next::kOtherDictionary;
            word = tokens_[at_].text;
            places_.push_back(at_);
            return Next::kWord;
        }
        return Next::kEnd;
    }
    /// Returns the number of tokens from the first one through the `words`-th following word.
    std::size_t tokens_with(std::size_t words) const { return words ? places_[words - 1] + 1 : 1; }

  private:
    const std::span<const Token> tokens_;
    const Configuration& configuration_;
    const Oid asked_;
    std::size_t at_ = 0;
    std::vector<std::size_t> places_;
};

/// Returns the OR of all variants, each of which is the AND of its lexemes.
TsQuery any_variant(std::span<Stem> stems, const QueryNode& operand) {
    TsQuery any, all;
    for (std::size_t i = 0; i < stems.size(); ++i) {
        all.join(Op::kAnd, {{{Op::kLexeme, std::move(stems[i].text), operand.weights,
                              operand.is_prefix || stems[i].is_prefix}}});
        if (i + 1 == stems.size() || stems[i + 1].variant != stems[i].variant)
            any.join(Op::kOr, std::exchange(all, {}));
    }
    return any;
}

constexpr std::string_view kWebBlanks = " \t\n\v\f\r!&|()<";

bool skip_web_blanks(TextReader& in) {
    in.rest.remove_prefix(std::min(in.rest.find_first_not_of(kWebBlanks), in.rest.size()));
    return !in.rest.empty();
}

std::string take_web_operand(TextReader& in) {
    const bool is_quoted = in.take('"');
    const std::string text(
        in.rest.substr(0, is_quoted ? in.rest.find('"')
                                    : in.rest.find_first_of(std::string(kWebBlanks) + "\":", 1)));
    in.rest.remove_prefix(text.size());
    if (is_quoted) in.take('"');
    return text;
}

bool take_web_or(TextReader& in) {
    const std::string_view text = in.rest;
    if (text.size() < 4 || !equals_ignoring_case(text.substr(0, 2), "or") || text[2] == '-' ||
        text[2] == '_' || begins_word(text.substr(2)) || trim_spaces(text.substr(3)).empty())
        return false;
    in.rest.remove_prefix(2);
    return true;
}

}  // namespace

Result<std::optional<Stems>> Analyzer::lexize(std::span<const Token>& tokens) const {
    const std::span<const Token> all = std::exchange(tokens, tokens.first(1));
    std::string filtered;
    std::string_view word = all[0].text;
    if (word.size() > kMaxLexemeBytes) return std::optional<Stems>();
    for (const auto& [oid, dictionary] : configuration_->dictionaries_for(all[0].kind)) {
        WordsOfDictionary following(all, *configuration_, oid);
        std::size_t taken = 0;
        std::optional<Stems> stems =
            TRY(dictionary->lexize_phrase(word, following, taken, context_));
        if (!stems) continue;
        if (dictionary->is_filter()) {
            word = filtered = std::move(stems->front().text);
            continue;
        }
        tokens = all.first(following.tokens_with(taken));
        return stems;
    }
    return std::optional<Stems>();
}

Status Analyzer::read(std::string_view text, const Visitor& visit) const {
    const std::vector<Token> all = tokenize(text);
    for (std::span<const Token> rest = all; !rest.empty();) {
        stop_point();
        std::span<const Token> tokens = rest;
        std::optional<Stems> stems = TRY(lexize(tokens));
        visit(tokens, stems ? &*stems : nullptr);
        rest = rest.subspan(tokens.size());
    }
    return {};
}

Status Analyzer::add(std::string_view text, int& position, TsVector& vector) const {
    return read(text, [&](std::span<const Token>, Stems* stems) {
        if (!stems) return;
        ++position;
        for (Stem& stem : *stems)
            vector.lexemes.push_back({std::move(stem.text), {Position{position += stem.follows}}});
    });
}

Result<TsQuery> Analyzer::query_of(const QueryNode& operand, Op op) const {
    TsQuery query;
    int distance = 0;
    TRY(read(operand.text, [&](std::span<const Token>, Stems* stems) {
        if (!stems) return;
        distance += stems->empty();
        for (std::span<Stem> rest(stems->data(), stems->size()); !rest.empty();) {
            // The query is already too deep and will be rejected.
            if (!query.nodes.empty() && query.nodes.back().depth > kMaxQueryLevels) return;
            const auto end = std::ranges::find_if(rest.subspan(1), &Stem::follows);
            query.join(op, any_variant({rest.begin(), end}, operand),
                       query.nodes.empty() ? 0 : distance + 1);
            rest = {end, rest.end()};
            distance = 0;
        }
    }));
    return query;
}

Result<TsQuery> Analyzer::web_query(std::string_view text) const {
    TsQuery any, all;
    for (TextReader in("tsquery", text); skip_web_blanks(in);) {
        int negations = 0;
        while (skip_web_blanks(in) && in.take('-')) ++negations;
        TsQuery operand = TRY(query_of({.text = take_web_operand(in)}, Op::kPhrase));
        while (negations-- > 0) operand.negate();
        all.join(Op::kAnd, std::move(operand));
        if (skip_web_blanks(in) && take_web_or(in)) any.join(Op::kOr, std::exchange(all, {}));
    }
    any.join(Op::kOr, std::move(all));
    return any;
}

}  // namespace aerolith::fts
