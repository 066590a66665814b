#pragma once

#include <map>
#include <memory>
#include <optional>

#include "functions/full_text/tokenizer.h"
#include "types/full_text/languages.h"
#include "types/full_text/tsquery.h"
#include "types/full_text/tsvector.h"

struct sb_stemmer;

namespace aerolith::fts {

/// Whose dictionary a configuration asks for tokens of a kind; null: they are left out.
const Language* dictionary_for(const Language& configuration, TokenKind kind);
bool has_stop_words(const Language& language);

/// Makes lexemes of texts, by one configuration. For one thread.
class Analyzer {
  public:
    explicit Analyzer(const Language& language) : language_(language) {}

    /// Empty: a stop word.
    std::string stem(std::string_view word, const Language& dictionary);
    /// Nothing: it takes no position.
    std::optional<std::string> lexeme(const Token& token);
    /// Appends its lexemes, each with one position, and counts `position` on.
    void add(std::string_view text, int& position, TsVector& vector);

    /// The lexemes of an operand's text with `op` between them.
    TsQuery query_of(const QueryNode& operand, Op op);
    /// Words, "phrases", or and -, as search engines take them. Nothing is a syntax error.
    TsQuery web_query(std::string_view text);

  private:
    const Language& language_;
    std::map<const Language*, std::shared_ptr<sb_stemmer>> stemmers_;
};

}  // namespace aerolith::fts
