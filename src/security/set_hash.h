#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "security/digest.h"

namespace aerolith {

/// An incremental, order-independent hash of a multiset of key-value pairs. The hashes of disjoint sets add up to the
/// hash of their union. Adding an element takes about 1.5 microseconds.
///
/// Implements LtHash16 (Bellare and Micciancio, Eurocrypt 1997; Lewi, Kim, Maykov and Weis, "Securing Update
/// Propagation with Homomorphic Hashing", 2019): each element is expanded to 1024 16-bit lanes, which are summed. The
/// lanes are the ChaCha20 keystream keyed by the element's BLAKE2b hash.
class SetHash {
  public:
    void add(std::string_view key, std::string_view value);
    /// Removes a pair that was previously added.
    void remove(std::string_view key, std::string_view value);
    /// Adds all elements of `other`.
    void add(const SetHash& other);
    /// Returns the SHA-256 hash of the lane sums in little-endian byte order.
    Digest checksum() const;
    bool operator==(const SetHash&) const = default;

  private:
    static constexpr std::size_t kLanes = 1024;
    using Lanes = std::array<std::uint16_t, kLanes>;

    static Lanes expand(std::string_view key, std::string_view value);

    Lanes sums_{};
};

}  // namespace aerolith
