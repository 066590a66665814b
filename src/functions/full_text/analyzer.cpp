#include "functions/full_text/analyzer.h"

#include <libstemmer.h>
#include <unordered_set>

#include "common/stop_point.h"
#include "functions/text/text_functions.h"
#include "types/full_text/lexeme_text.h"

namespace aerolith::fts {
namespace {

constexpr std::pair<std::string_view, std::string_view> kStopWords[] = {
#include "stop_words.inc"
};

const std::unordered_set<std::string_view>& stop_words(const Language& language) {
    static const auto kByLanguage = [] {
        std::map<std::string_view, std::unordered_set<std::string_view>> all;
        for (const Language& each : languages()) all[each.name];
        for (auto [name, words] : kStopWords) {
            for (std::size_t end; (end = words.find('\n')) != words.npos;
                 words.remove_prefix(end + 1))
                all[name].insert(trim_spaces(words.substr(0, end)));
        }
        return all;
    }();
    return kByLanguage.at(language.name);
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

const Language* dictionary_for(const Language& configuration, TokenKind kind) {
    using enum TokenKind;
    if (kind == kBlank || kind == kTag || kind == kProtocol || kind == kEntity) return nullptr;
    if (kind == kWord || kind == kPart || kind == kCompound) return &configuration;
    if (kind != kAsciiWord && kind != kAsciiPart && kind != kAsciiCompound) return &languages()[0];
    const bool has_own_letters = configuration.name == "russian" || configuration.name == "hindi";
    return has_own_letters ? find_language("english").value() : &configuration;
}

bool has_stop_words(const Language& language) {
    return !stop_words(language).empty();
}

std::string Analyzer::stem(std::string_view word, const Language& dictionary) {
    constexpr std::size_t kLongestStemmed = 1000;
    std::string lower;
    lower_text(word, lower);
    if (dictionary.is_simple() || word.size() > kLongestStemmed) return lower;
    if (stop_words(dictionary).contains(lower)) return {};
    std::shared_ptr<sb_stemmer>& stemmer = stemmers_[&dictionary];
    if (!stemmer)
        stemmer.reset(sb_stemmer_new(std::string(dictionary.name).c_str(), nullptr),
                      sb_stemmer_delete);
    ASSERT(stemmer);
    const sb_symbol* stem =
        sb_stemmer_stem(stemmer.get(), reinterpret_cast<const sb_symbol*>(lower.data()),
                        static_cast<int>(lower.size()));
    ASSERT(stem);
    return *stem ? reinterpret_cast<const char*>(stem) : lower;
}

std::optional<std::string> Analyzer::lexeme(const Token& token) {
    stop_point();
    const Language* dictionary = dictionary_for(language_, token.kind);
    if (!dictionary || token.text.size() > kLongestLexeme) return std::nullopt;
    return stem(token.text, *dictionary);
}

void Analyzer::add(std::string_view text, int& position, TsVector& vector) {
    for (const Token& token : tokenize(text)) {
        std::optional<std::string> word = lexeme(token);
        position += word.has_value();
        if (word && !word->empty())
            vector.lexemes.push_back({std::move(*word), {Position{position}}});
    }
}

TsQuery Analyzer::query_of(const QueryNode& operand, Op op) {
    TsVector words;
    int position = 0;
    add(operand.text, position, words);
    TsQuery query;
    for (Lexeme& word : words.lexemes) {
        // It will be refused, however it goes on.
        if (!query.nodes.empty() && query.nodes.back().depth > kMostQueryLevels) break;
        const int before = std::exchange(position, word.positions[0].at);
        query.join(op, {{{Op::kLexeme, std::move(word.text), operand.weights, operand.is_prefix}}},
                   query.nodes.empty() ? 0 : position - before);
    }
    return query;
}

TsQuery Analyzer::web_query(std::string_view text) {
    TsQuery any, all;
    for (TextReader in("tsquery", text); skip_web_blanks(in);) {
        int negations = 0;
        while (skip_web_blanks(in) && in.take('-')) ++negations;
        TsQuery operand = query_of({.text = take_web_operand(in)}, Op::kPhrase);
        while (negations-- > 0) operand.negate();
        all.join(Op::kAnd, std::move(operand));
        if (skip_web_blanks(in) && take_web_or(in)) any.join(Op::kOr, std::exchange(all, {}));
    }
    any.join(Op::kOr, std::move(all));
    return any;
}

}  // namespace aerolith::fts
