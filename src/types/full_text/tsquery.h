#pragma once

#include <functional>
#include <string>
#include <vector>

#include "common/result.h"

namespace aerolith::fts {

/// The kind of a tsquery node. The operators' values are their codes in the binary format.
enum class Op : std::uint8_t { kLexeme, kNot, kAnd, kOr, kPhrase };

inline constexpr int kMaxPhraseDistance = 16384;
Error invalid_distance();

/// A node of a tsquery. It must be stored in TsQuery::nodes, directly after its operands, because left() and right()
/// use pointer arithmetic.
struct QueryNode {
    Op op = Op::kLexeme;
    std::string text;
    std::uint8_t weights = 0;  // one bit per accepted weight; 0 accepts all
    bool is_prefix = false;
    int distance = 0;
    int size = 1, depth = 1;  // node count and height of this node's subtree

    /// Returns the right operand, or the only operand of NOT.
    const QueryNode& right() const { return this[-1]; }
    const QueryNode& left() const { return this[-1 - right().size]; }
    /// Returns true if this is a lexeme node that matches `lexeme`, ignoring weights.
    bool names(std::string_view lexeme) const {
        return op == Op::kLexeme && (is_prefix ? lexeme.starts_with(text) : lexeme == text);
    }
    /// Returns true if this node accepts positions of the given weight.
    bool takes(int weight) const { return !weights || weights >> weight & 1; }
};

/// Returns the checksum that PostgreSQL compares before the text when ordering the lexemes of tsquery values.
std::int32_t lexeme_checksum(std::string_view text);

inline constexpr int kMaxQueryLevels = 5000;

/// A decoded tsquery. Values are stored in PostgreSQL's binary wire format.
struct TsQuery {
    std::vector<QueryNode> nodes;  // in postfix order; an empty query matches nothing
    /// Used while building a query: the phrase distance taken up by removed stop words at its start and end.
    int gap_before = 0, gap_after = 0;

    /// A callback for parse() that converts each operand into the subquery that replaces it.
    using Operand = std::function<Result<TsQuery>(QueryNode)>;
    static Result<TsQuery> parse(std::string_view text, const Operand& operand = {});
    static Result<TsQuery> decode(std::string_view bytes);
    /// Appends the storage format to `out`. Fails with 54000 if a lexeme is too long, 54001 if nesting is too deep, or
    /// 22023 if a phrase distance is too large.
    Status encode(std::string& out) const;
    void print(std::string& out) const;
    void encode_key(std::string& out) const;

    /// Replaces this query by `*this op right`. An empty operand is dropped, but still counts toward phrase distances.
    void join(Op op, TsQuery right, int distance = 1);
    void negate();
    /// Returns one node per distinct lexeme, sorted by text.
    std::vector<const QueryNode*> lexemes() const;
};

}  // namespace aerolith::fts
