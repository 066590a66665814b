#pragma once

#include "functions/full_text/configuration.h"
#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"

namespace aerolith::fts {

/// Of a lexeme that is made of a text.
inline constexpr std::size_t kMostPositionsOfText = 255;

/// Makes lexemes of texts, by one configuration.
class Analyzer {
  public:
    Analyzer(ConfigurationPtr configuration, EvalContext& context)
        : configuration_(std::move(configuration)), context_(context) {}

    /// Gets a token, or those of a phrase, and what they stand for; null: they take no position.
    using Visitor = std::function<void(std::span<const Token> tokens, Stems* stems)>;
    Status read(std::string_view text, const Visitor& visit) const;
    /// Appends its lexemes, each with one position, and counts `position` on.
    Status add(std::string_view text, int& position, TsVector& vector) const;

    /// The words of an operand's text with `op` between them.
    Result<TsQuery> query_of(const QueryNode& operand, Op op) const;
    /// Words, "phrases", or and -, as search engines take them. Nothing is a syntax error.
    Result<TsQuery> web_query(std::string_view text) const;

  private:
    /// Of the first token, and of those that go with it: the others are cut off.
    Result<std::optional<Stems>> lexize(std::span<const Token>& tokens) const;

    ConfigurationPtr configuration_;
    EvalContext& context_;
};

}  // namespace aerolith::fts
