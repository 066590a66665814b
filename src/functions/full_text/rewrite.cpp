#include "functions/full_text/rewrite.h"

#include "common/stack_depth.h"
#include "common/stop_point.h"

namespace aerolith::fts {
namespace {

using Tree = QueryRewriter::Tree;

/// Recursing over a Tree needs more stack than recursing over the nodes of a TsQuery.
constexpr std::size_t kMaxTreeLevels = 1000;

bool is_commutative(const Tree& tree) {
    return tree.node.op == Op::kAnd || tree.node.op == Op::kOr;
}

std::strong_ordering compare_trees(const Tree& left, const Tree& right) {
    stop_point();
    auto head = [](const Tree& tree) {
        return std::tuple(-static_cast<int>(tree.node.op), -std::ssize(tree.operands),
                          lexeme_checksum(tree.node.text), std::string_view(tree.node.text));
    };
    if (const auto order = head(left) <=> head(right); order != 0) return order;
    for (std::size_t i = 0; i < left.operands.size(); ++i)
        if (const auto order = compare_trees(left.operands[i], right.operands[i]); order != 0)
            return order;
    return right.node.distance <=> left.node.distance;
}

bool is_tree_before(const Tree& left, const Tree& right) {
    return compare_trees(left, right) < 0;
}

Tree tree_of(const QueryNode& node) {
    Tree tree{node};
    if (node.op != Op::kLexeme) tree.operands.push_back(tree_of(node.right()));
    if (node.op > Op::kNot) tree.operands.push_back(tree_of(node.left()));
    return tree;
}

void sort_tree(Tree& tree) {
    for (Tree& operand : tree.operands) sort_tree(operand);
    if (is_commutative(tree)) std::ranges::stable_sort(tree.operands, is_tree_before);
}

/// a & (b & c) becomes one node.
void flatten_tree(Tree& tree) {
    tree.is_new = false;
    for (Tree& operand : std::exchange(tree.operands, {})) {
        flatten_tree(operand);
        if (is_commutative(tree) && operand.node.op == tree.node.op)
            std::ranges::move(operand.operands, std::back_inserter(tree.operands));
        else
            tree.operands.push_back(std::move(operand));
    }
}

std::size_t levels_of(const Tree& tree) {
    std::size_t below = 0;
    for (const Tree& operand : tree.operands) below = std::max(below, levels_of(operand));
    return below + 1;
}

/// Returns false if the whole tree was removed.
bool replace_in(Tree& tree, const Tree& sought, const std::optional<Tree>& substitute) {
    if (tree.is_new) return true;
    if (compare_trees(tree, sought) == 0) {
        if (substitute) tree = *substitute;
        return substitute.has_value();
    }
    std::vector<Tree>& operands = tree.operands;
    if (tree.node.op == sought.node.op && operands.size() > sought.operands.size() &&
        std::ranges::includes(operands, sought.operands, is_tree_before)) {
        std::vector<Tree> others;
        std::ranges::set_difference(operands, sought.operands, std::back_inserter(others),
                                    is_tree_before);
        operands = std::move(others);
        if (substitute) operands.push_back(*substitute);
        sort_tree(tree);
    }
    if (tree.node.op == Op::kLexeme) return true;
    for (Tree& operand : std::exchange(operands, {}))
        if (replace_in(operand, sought, substitute)) operands.push_back(std::move(operand));
    if (operands.empty()) return false;
    if (operands.size() == 1 && tree.node.op != Op::kNot) tree = Tree(std::move(operands[0]));
    return true;
}

/// Operands are paired from both ends: the first with the second, that with the last, and so on
/// inward.
TsQuery query_of_tree(const Tree& tree) {
    if (tree.node.op == Op::kLexeme) return {{tree.node}};
    TsQuery query = query_of_tree(tree.operands[0]);
    if (tree.node.op == Op::kNot) query.negate();
    const std::size_t count = tree.operands.size();
    for (std::size_t i = 1; i < count && query.nodes.back().depth <= kMaxQueryLevels; ++i) {
        TsQuery left = query_of_tree(tree.operands[i == 1 ? 1 : count + 1 - i]);
        left.join(tree.node.op, std::move(query), tree.node.distance);
        query = std::move(left);
    }
    return query;
}

}  // namespace

QueryRewriter::QueryRewriter(const TsQuery& query) {
    if (!query.nodes.empty()) tree_ = tree_of(query.nodes.back());
    normalise();
}

void QueryRewriter::normalise() {
    if (!tree_) return;
    flatten_tree(*tree_);
    sort_tree(*tree_);
}

Status QueryRewriter::replace(const TsQuery& sought, const TsQuery& substitute) {
    const QueryRewriter part(sought);
    if (!tree_ || !part.tree_) return {};
    std::optional<Tree> new_part;
    if (!substitute.nodes.empty()) {
        new_part = tree_of(substitute.nodes.back());
        new_part->is_new = true;
    }
    if (levels_of(*tree_) > kMaxTreeLevels) return stack_depth_exceeded();
    if (!replace_in(*tree_, *part.tree_, new_part)) tree_.reset();
    return {};
}

TsQuery QueryRewriter::query() const {
    return tree_ ? query_of_tree(*tree_) : TsQuery();
}

}  // namespace aerolith::fts
