#pragma once

#include <span>
#include <vector>

#include "security/digest.h"

namespace aerolith {

/// A Merkle inclusion proof: the position of a leaf, and the sibling hashes on its path to the root.
struct MerklePath {
    std::uint32_t leaf = 0;
    std::uint32_t leaves = 1;
    std::vector<Digest> siblings;
    bool operator==(const MerklePath&) const = default;
};

/// A Merkle tree, which lets one signature of the root cover all leaves. Leaves and inner nodes are hashed with
/// different prefixes, as in RFC 6962, section 2.1.
class MerkleTree {
  public:
    /// REQUIRES: at least one leaf.
    explicit MerkleTree(std::span<const Digest> leaves);

    const Digest& root() const { return levels_.back().front(); }
    MerklePath path(std::uint32_t leaf) const;

  private:
    std::vector<std::vector<Digest>> levels_;
};

/// Computes into `root` the root hash implied by `leaf` and `path`. Returns false if the path is malformed.
bool compute_merkle_root(const MerklePath& path, const Digest& leaf, Digest& root);

}  // namespace aerolith
