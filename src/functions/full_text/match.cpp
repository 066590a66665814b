#include "functions/full_text/match.h"

#include <optional>

#include "common/stop_point.h"

namespace aerolith::fts {
namespace {

/// The end positions of the matches of a subexpression of a phrase.
struct Ends {
    std::vector<int> at;      // ascending
    bool is_inverse = false;  // matches at all positions except those in `at`
    int width = 0;  // distance from the first to the last position of a match
    bool is_unknown = false;  // a lexeme is present but has no positions

    bool is_nowhere() const { return at.empty() && !is_inverse && !is_unknown; }
    bool has(int position) const { return std::ranges::binary_search(at, position) != is_inverse; }
    void sort() {
        std::ranges::sort(at);
        at.erase(std::unique(at.begin(), at.end()), at.end());
    }
};

Ends combine(const QueryNode& node, Ends left, Ends right) {
    auto both = [&](bool l, bool r) { return node.op == Op::kOr ? l || r : l && r; };
    if (!both(!left.is_nowhere(), !right.is_nowhere())) return {};
    if (left.is_unknown || right.is_unknown) return {.is_unknown = true};
    const bool is_phrase = node.op == Op::kPhrase;
    for (Ends* side : {&left, &right})
        if (side->is_nowhere()) side->width = 0;
    Ends ends{.is_inverse = both(left.is_inverse, right.is_inverse),
              .width = is_phrase ? std::min(left.width + node.distance + right.width, 1 << 28)
                                 : std::max(left.width, right.width)};
    // Operands of & and | begin at the same position.
    for (int& at : left.at) ends.at.push_back(at += ends.width - left.width);
    for (int& at : right.at) ends.at.push_back(at += is_phrase ? 0 : ends.width - right.width);
    std::erase_if(ends.at,
                  [&](int at) { return both(left.has(at), right.has(at)) == ends.is_inverse; });
    ends.sort();
    return ends;
}

struct Matcher {
    bool holds(const QueryNode& node) const {
        if (node.op == Op::kNot) return !holds(node.right());
        if (node.op == Op::kAnd) return holds(node.left()) && holds(node.right());
        if (node.op == Op::kOr) return holds(node.left()) || holds(node.right());
        if (node.op == Op::kLexeme) return has_lexeme(node);
        const Ends ends = ends_of(node);
        return !ends.is_unknown && !ends.is_nowhere();
    }
    bool counts(const QueryNode& node, Position position) const {
        return node.takes(position.weight) && position.at >= extent.first &&
               position.at <= extent.last;
    }
    bool has_lexeme(const QueryNode& node) const {
        stop_point();
        return std::ranges::any_of(
            document.find(node.text, node.is_prefix), [&](const Lexeme& lexeme) {
                return lexeme.positions.empty() ||
                       std::ranges::any_of(lexeme.positions, [&](Position position) {
                           return counts(node, position);
                       });
            });
    }
    Ends ends_of(const QueryNode& node) const {
        if (node.op == Op::kLexeme) return ends_of_lexeme(node);
        Ends right = ends_of(node.right());
        if (node.op != Op::kNot) return combine(node, ends_of(node.left()), std::move(right));
        right.is_inverse = !right.is_inverse;
        return right;
    }
    Ends ends_of_lexeme(const QueryNode& node) const {
        stop_point();
        Ends ends;
        for (const Lexeme& lexeme : document.find(node.text, node.is_prefix)) {
            ends.is_unknown |= lexeme.positions.empty();
            for (Position position : lexeme.positions)
                if (counts(node, position)) ends.at.push_back(position.at);
        }
        ends.sort();
        return ends;
    }

    const TsVector& document;
    Extent extent;
};

}  // namespace

bool matches(const TsVector& document, const TsQuery& query, Extent extent) {
    return !query.nodes.empty() && Matcher{document, extent}.holds(query.nodes.back());
}

}  // namespace aerolith::fts
