#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "common/result.h"
#include "security/digest.h"

// The append-only Merkle tree of RFC 9162, section 2.1, with SHA-256.
namespace aerolith {

/// Returns the hash of the complete subtree number `index` among those with 2^`level` leaves.
using SubtreeReader = std::function<Result<Digest>(std::uint8_t level, std::uint64_t index)>;

Digest merkle_leaf_hash(std::string_view leaf);

/// The roots of the largest complete subtrees of a log, which suffice to append leaves and to compute the root.
class MerkleFrontier {
  public:
    /// Reads the frontier of the leaves in [begin, end). REQUIRES: they form a subtree of a log.
    static Result<MerkleFrontier> read(std::uint64_t begin, std::uint64_t end,
                                       const SubtreeReader& subtree);

    /// Appends a leaf hash. Returns the hashes of the subtrees that it completes, by level.
    std::vector<Digest> append(const Digest& leaf);
    Digest root() const;
    std::uint64_t size() const { return size_; }

  private:
    std::vector<Digest> roots_;
    std::uint64_t size_ = 0;
};

/// The size and root hash of a log.
struct TreeHead {
    std::uint64_t size = 0;
    Digest root{};
};

/// Returns the inclusion proof of a leaf (section 2.1.3). REQUIRES: position < size.
Result<std::vector<Digest>> prove_inclusion(std::uint64_t position, std::uint64_t size,
                                            const SubtreeReader& subtree);
/// Returns the root that a leaf hash and its inclusion proof imply, or nullopt if the proof does not fit the position.
std::optional<Digest> implied_root(std::uint64_t position, std::uint64_t size, Digest leaf,
                                   std::span<const Digest> proof);
bool verify_inclusion(std::uint64_t position, Digest leaf, std::span<const Digest> proof,
                      const TreeHead& tree);
/// Returns the proof that the log of size `old` is a prefix (section 2.1.4). REQUIRES: 0 < old <= size.
Result<std::vector<Digest>> prove_consistency(std::uint64_t old, std::uint64_t size,
                                              const SubtreeReader& subtree);
bool verify_consistency(const TreeHead& old, std::span<const Digest> proof, const TreeHead& tree);

/// A log in memory, which lets one signature of the root cover a batch.
class MerkleTree {
  public:
    void append(std::string_view leaf);
    Digest root() const { return frontier_.root(); }
    /// Returns the inclusion proof of a leaf.
    std::vector<Digest> proof(std::uint64_t position) const;

  private:
    MerkleFrontier frontier_;
    std::vector<std::vector<Digest>> subtrees_;  // by level
};

}  // namespace aerolith
