#pragma once

#include <string_view>

#include "common/arena.h"
#include "common/bytes.h"

namespace aerolith {

/// A byte string in two machine words. Up to 15 bytes are stored inline, so comparing them needs no further memory
/// access. A longer string is referenced by pointer and length.
class PackedKey {
  public:
    /// Leaves the key uninitialized, for arrays that are about to be filled.
    PackedKey() = default;
    /// A string longer than 15 bytes is not copied and must outlive the key.
    explicit PackedKey(std::string_view bytes) : low_(0), high_(0) {
        const char* at = bytes.data();
        const std::size_t size = bytes.size();
        if (size > kMaxInline) {
            low_ = reinterpret_cast<std::uintptr_t>(at);
            high_ = size | kElsewhere << 56;
            return;
        }
        // The loads overlap instead of reading beyond the end.
        if (size >= 8) {
            low_ = load_little<std::uint64_t>(at);
            high_ = load_little<std::uint64_t>(at + size - 8) >> 8 >> (kMaxInline - size) * 8;
        } else if (size >= 4) {
            low_ = load_little<std::uint32_t>(at) |
                   std::uint64_t{load_little<std::uint32_t>(at + size - 4)} << (size - 4) * 8;
        } else {
            for (std::size_t i = 0; i < size; ++i)
                low_ |= std::uint64_t{static_cast<unsigned char>(at[i])} << i * 8;
        }
        high_ |= size << 56;
    }

    /// Returns an equal key whose out-of-line bytes, if any, are copied into `arena`.
    PackedKey kept_in(Arena& arena) const {
        return is_inline() ? *this : PackedKey(arena.copy(bytes()));
    }
    /// Returns the key's bytes. For an inline key, the result is valid only as long as this object.
    std::string_view bytes() const {
        if (is_inline()) return {reinterpret_cast<const char*>(this), high_ >> 56};
        return {reinterpret_cast<const char*>(low_), high_ << 8 >> 8};
    }
    bool operator==(const PackedKey& other) const {
        return high_ == other.high_ &&
               (is_inline() ? low_ == other.low_ : bytes() == other.bytes());
    }

  private:
    static constexpr std::uint64_t kMaxInline = 15, kElsewhere = 0xFF;
    bool is_inline() const { return high_ >> 56 != kElsewhere; }

    std::uint64_t low_, high_;
};

}  // namespace aerolith
