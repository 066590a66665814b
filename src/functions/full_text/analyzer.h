#pragma once

#include "functions/full_text/configuration.h"
#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"

namespace aerolith::fts {

/// The maximum number of positions that to_tsvector() keeps for one lexeme.
inline constexpr std::size_t kMaxPositionsOfText = 255;

/// Converts text to lexemes with one text search configuration.
class Analyzer {
  public:
    Analyzer(ConfigurationPtr configuration, EvalContext& context)
        : configuration_(std::move(configuration)), context_(context) {}

    /// Receives a token, or the tokens of a phrase, with their lexemes. `stems` is empty for a stop word. It is nullptr
    /// if no dictionary recognized the token, which then occupies no word position.
    using Visitor = std::function<void(std::span<const Token> tokens, Stems* stems)>;
    /// Tokenizes `text`, applies the dictionaries and calls `visit` for each token or phrase.
    Status read(std::string_view text, const Visitor& visit) const;
    /// Appends the lexemes of `text` to `vector`, each with one position, and advances `position`.
    Status add(std::string_view text, int& position, TsVector& vector) const;

    /// Normalizes `operand.text` into lexemes and returns a query that joins them with `op`.
    Result<TsQuery> query_of(const QueryNode& operand, Op op) const;
    /// Parses the syntax of websearch_to_tsquery(): words, "quoted phrases", `or` and `-`. Never reports a syntax
    /// error.
    Result<TsQuery> web_query(std::string_view text) const;

  private:
    /// Returns the lexemes of the first token, and shrinks `tokens` to the tokens that the dictionary consumed.
    Result<std::optional<Stems>> lexize(std::span<const Token>& tokens) const;

    ConfigurationPtr configuration_;
    EvalContext& context_;
};

}  // namespace aerolith::fts
