#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "random/choices.h"

namespace aerolith::testing {

/// The rules of a grammar file. README.md describes the format. Immutable, and so thread-safe.
class Grammar {
  public:
    enum class Kind { kRule, kQuery, kSessionQuery };
    struct Alternative {
        unsigned weight;
        std::string text;
    };
    struct Rule {
        Kind kind;
        std::vector<Alternative> alternatives;
    };

    /// Reads the file. Throws std::runtime_error if it is missing or malformed.
    explicit Grammar(const std::string& path);

    /// Returns the rule. Throws std::runtime_error if the grammar has none of that name.
    const Rule& rule(std::string_view name) const;
    /// Returns the text of the rule's first alternative as a number.
    unsigned number(std::string_view name) const;

  private:
    std::map<std::string, Rule, std::less<>> rules_;
};

/// Replaces the placeholders of a grammar at random. The result depends only on the seed and on
/// the rows that the queries return. Not thread-safe.
class GrammarExpander {
  public:
    using Row = std::vector<std::string>;
    /// Runs the SQL of a query rule, and returns its rows in a reproducible order.
    using Lookup = std::function<std::vector<Row>(Grammar::Kind, const std::string& sql)>;

    /// `grammar` must outlive the expander.
    GrammarExpander(const Grammar& grammar, unsigned seed, Lookup lookup)
        : grammar_(grammar), choices_(seed), lookup_(std::move(lookup)) {}

    /// Returns `text` without placeholders, or nullopt if the objects that it needs do not exist.
    /// Throws std::runtime_error for an unknown rule or variable.
    std::optional<std::string> expand(std::string_view text);

  private:
    using Variables = std::map<std::string, Row, std::less<>>;

    std::optional<std::string> expand_text(std::string_view text, Variables& variables);
    std::optional<std::string> expand_placeholder(std::string_view body, Variables& variables);
    std::optional<std::string> expand_loop(std::string_view body, Variables variables);
    /// Returns one random expansion of a rule, or one random row of a query.
    std::optional<Row> pick(std::string_view name, const Variables& variables);
    std::vector<Row> query_rows(const Grammar::Rule& query, Variables variables);

    const Grammar& grammar_;
    Choices choices_;
    Lookup lookup_;
    unsigned serial_ = 0;
    int depth_ = 0, remaining_picks_ = 0;
};

}  // namespace aerolith::testing
