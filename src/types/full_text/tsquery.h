#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith::fts {

/// The numbers are those of the binary form.
enum class Op : std::uint8_t { kLexeme, kNot, kAnd, kOr, kPhrase };

inline constexpr int kLongestDistance = 16384;
Error invalid_distance();

/// Lies in TsQuery::nodes, behind its operands.
struct QueryNode {
    Op op = Op::kLexeme;
    std::string text;
    std::uint8_t weights = 0;  // a bit for each that counts; 0: all
    bool is_prefix = false;
    int distance = 0;
    int size = 1, depth = 1;  // of the tree that ends here

    /// Also what NOT is of.
    const QueryNode& right() const { return this[-1]; }
    const QueryNode& left() const { return this[-1 - right().size]; }
    bool names(std::string_view lexeme) const {
        return op == Op::kLexeme && (is_prefix ? lexeme.starts_with(text) : lexeme == text);
    }
    bool takes(int weight) const { return !weights || weights >> weight & 1; }
};

/// By which PostgreSQL orders the lexemes of queries, before their texts.
std::int32_t order_of_lexeme(std::string_view text);

inline constexpr int kMostQueryLevels = 5000;

/// A tsquery. It is stored in PostgreSQL's binary wire form.
struct TsQuery {
    std::vector<QueryNode> nodes;  // in postfix order; none: it matches nothing
    /// While it is built: the positions of stop words before and behind it.
    int gap_before = 0, gap_behind = 0;

    /// What an operand that was read stands for.
    using Operand = std::function<Result<TsQuery>(QueryNode)>;
    static Result<TsQuery> parse(std::string_view text, const Operand& operand = {});
    static Result<TsQuery> decode(std::string_view bytes);
    /// 54000 or 54001: it is too large.
    Status encode(std::string& out) const;
    void print(std::string& out) const;
    void encode_key(std::string& out) const;

    /// An empty operand is left out, and keeps its place in a phrase.
    void join(Op op, TsQuery right, int distance = 1);
    void negate();
    /// Each text once, in their order.
    std::vector<const QueryNode*> lexemes() const;
};

}  // namespace aerolith::fts
