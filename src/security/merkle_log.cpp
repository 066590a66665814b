#include "security/merkle_log.h"

#include <algorithm>
#include <bit>

namespace aerolith {
namespace {

Digest merkle_parent(const Digest& left, const Digest& right) {
    char bytes[1 + 2 * sizeof(Digest)] = {1};
    bytes_of(left).copy(bytes + 1, sizeof left);
    bytes_of(right).copy(bytes + 1 + sizeof left, sizeof right);
    return digest_of({bytes, sizeof bytes});
}

struct LeafRange {
    std::uint64_t begin, end;
};

/// Descends from the root toward the leaf `last`. If `to_leaf` is false, stops at the first subtree that ends with that
/// leaf. Returns the subtree reached, followed by the siblings on the way back up.
std::vector<LeafRange> merkle_descent(std::uint64_t last, std::uint64_t size, bool to_leaf) {
    std::vector<LeafRange> path;
    LeafRange at{0, size};
    while (at.end != last + 1 || (to_leaf && at.begin != last)) {
        const std::uint64_t middle = at.begin + std::bit_floor(at.end - at.begin - 1);
        path.push_back(last < middle ? LeafRange{middle, at.end} : LeafRange{at.begin, middle});
        (last < middle ? at.end : at.begin) = middle;
    }
    path.push_back(at);
    std::ranges::reverse(path);
    return path;
}

Result<std::vector<Digest>> subtree_roots(std::span<const LeafRange> ranges,
                                          const SubtreeReader& subtree) {
    std::vector<Digest> hashes;
    for (const LeafRange& range : ranges)
        hashes.push_back(TRY(MerkleFrontier::read(range.begin, range.end, subtree)).root());
    return hashes;
}

}  // namespace

Digest merkle_leaf_hash(std::string_view leaf) {
    return digest_of(std::string(1, '\0').append(leaf));
}

Result<MerkleFrontier> MerkleFrontier::read(std::uint64_t begin, std::uint64_t end,
                                            const SubtreeReader& subtree) {
    DEBUG_ASSERT(begin <= end);
    DEBUG_ASSERT(begin == 0 || begin % std::bit_ceil(end - begin) == 0);
    MerkleFrontier frontier;
    frontier.size_ = end - begin;
    for (; begin < end; begin += std::bit_floor(end - begin)) {
        const auto level = static_cast<std::uint8_t>(std::bit_width(end - begin) - 1);
        frontier.roots_.push_back(TRY(subtree(level, begin >> level)));
    }
    return frontier;
}

std::vector<Digest> MerkleFrontier::append(const Digest& leaf) {
    DEBUG_ASSERT(std::ssize(roots_) == std::popcount(size_));
    std::vector<Digest> completed{leaf};
    for (std::uint64_t before = size_++; before % 2 == 1; before /= 2) {
        completed.push_back(merkle_parent(roots_.back(), completed.back()));
        roots_.pop_back();
    }
    roots_.push_back(completed.back());
    return completed;
}

Digest MerkleFrontier::root() const {
    if (roots_.empty()) return digest_of("");
    Digest hash = roots_.back();
    for (std::size_t i = roots_.size() - 1; i > 0; --i) hash = merkle_parent(roots_[i - 1], hash);
    return hash;
}

Result<std::vector<Digest>> prove_inclusion(std::uint64_t position, std::uint64_t size,
                                            const SubtreeReader& subtree) {
    DEBUG_ASSERT(position < size);
    const std::vector<LeafRange> path = merkle_descent(position, size, true);
    return subtree_roots(std::span(path).subspan(1), subtree);
}

std::optional<Digest> implied_root(std::uint64_t position, std::uint64_t size, Digest leaf,
                                   std::span<const Digest> proof) {
    if (position >= size) return std::nullopt;
    const std::vector<LeafRange> path = merkle_descent(position, size, true);
    if (proof.size() + 1 != path.size()) return std::nullopt;
    for (std::size_t i = 0; i < proof.size(); ++i)
        leaf = path[i + 1].begin < position ? merkle_parent(proof[i], leaf)
                                            : merkle_parent(leaf, proof[i]);
    return leaf;
}

bool verify_inclusion(std::uint64_t position, Digest leaf, std::span<const Digest> proof,
                      const TreeHead& tree) {
    return implied_root(position, tree.size, leaf, proof) == tree.root;
}

Result<std::vector<Digest>> prove_consistency(std::uint64_t old, std::uint64_t size,
                                              const SubtreeReader& subtree) {
    DEBUG_ASSERT(0 < old && old <= size);
    const std::vector<LeafRange> path = merkle_descent(old - 1, size, false);
    // The verifier already has the old root.
    return subtree_roots(std::span(path).subspan(path[0].begin == 0 ? 1 : 0), subtree);
}

bool verify_consistency(const TreeHead& old, std::span<const Digest> proof, const TreeHead& tree) {
    if (old.size == 0 || old.size > tree.size) return false;
    const std::vector<LeafRange> path = merkle_descent(old.size - 1, tree.size, false);
    const std::size_t omitted = path[0].begin == 0 ? 1 : 0;
    if (proof.size() + omitted != path.size()) return false;
    Digest old_root = omitted ? old.root : proof[0], root = old_root;
    for (std::size_t i = 1; i < path.size(); ++i) {
        const Digest& sibling = proof[i - omitted];
        const bool is_left = path[i].begin < old.size;
        if (is_left) old_root = merkle_parent(sibling, old_root);
        root = is_left ? merkle_parent(sibling, root) : merkle_parent(root, sibling);
    }
    return old_root == old.root && root == tree.root;
}

void MerkleTree::append(std::string_view leaf) {
    const std::vector<Digest> completed = frontier_.append(merkle_leaf_hash(leaf));
    subtrees_.resize(std::max(subtrees_.size(), completed.size()));
    for (std::size_t level = 0; level < completed.size(); ++level)
        subtrees_[level].push_back(completed[level]);
}

std::vector<Digest> MerkleTree::proof(std::uint64_t position) const {
    const auto subtree = [this](std::uint8_t level, std::uint64_t index) {
        return Result<Digest>(subtrees_[level][index]);
    };
    return prove_inclusion(position, frontier_.size(), subtree).value();
}

}  // namespace aerolith
