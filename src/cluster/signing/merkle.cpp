#include "cluster/signing/merkle.h"
#include "common/assert.h"

#include <string>

namespace aerolith {

namespace {

Digest leaf_node(const Digest& leaf) {
    std::string bytes(1, '\0');
    bytes.append(bytes_of(leaf));
    return digest_of(bytes);
}

Digest inner_node(const Digest& left, const Digest& right) {
    std::string bytes(1, '\1');
    bytes.append(bytes_of(left)).append(bytes_of(right));
    return digest_of(bytes);
}

}  // namespace

// The last node of a level of odd length is promoted unchanged.
MerkleTree::MerkleTree(std::span<const Digest> leaves) {
    DEBUG_ASSERT(!leaves.empty());
    std::vector<Digest> level;
    level.reserve(leaves.size());
    for (const Digest& leaf : leaves) level.push_back(leaf_node(leaf));
    levels_.push_back(std::move(level));
    while (levels_.back().size() > 1) {
        const std::vector<Digest>& below = levels_.back();
        std::vector<Digest> above;
        for (std::size_t i = 0; i + 1 < below.size(); i += 2)
            above.push_back(inner_node(below[i], below[i + 1]));
        if (below.size() % 2 == 1) above.push_back(below.back());
        levels_.push_back(std::move(above));
    }
}

MerklePath MerkleTree::path(std::uint32_t leaf) const {
    MerklePath path{leaf, static_cast<std::uint32_t>(levels_.front().size()), {}};
    std::size_t place = leaf;
    for (const std::vector<Digest>& level : levels_) {
        const std::size_t sibling = place ^ 1;
        if (sibling < level.size()) path.siblings.push_back(level[sibling]);
        place /= 2;
    }
    return path;
}

bool compute_merkle_root(const MerklePath& path, const Digest& leaf, Digest& root) {
    if (path.leaf >= path.leaves) return false;
    root = leaf_node(leaf);
    std::size_t place = path.leaf;
    std::size_t width = path.leaves;
    auto sibling = path.siblings.begin();
    while (width > 1) {
        if ((place ^ 1) < width) {
            if (sibling == path.siblings.end()) return false;
            root = place % 2 == 0 ? inner_node(root, *sibling) : inner_node(*sibling, root);
            ++sibling;
        }
        place /= 2;
        width = (width + 1) / 2;
    }
    return sibling == path.siblings.end();
}

}  // namespace aerolith
