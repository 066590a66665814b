#pragma once

#include <algorithm>
#include <bit>
#include <string>
#include <string_view>
#include <vector>

#include "common/assert.h"
#include "common/bytes.h"

namespace aerolith {

/// Sets `out` to `count` consecutive copies of `entry`.
inline void repeat_entry(std::string_view entry, std::size_t count, std::string& out) {
    out = entry;
    while (out.size() < count * entry.size()) out.append(out, 0, count * entry.size() - out.size());
}

// An entry is a key followed by its row. It is packed into an integer: a u64, or a u128 if more than 64 bits vary. For
// each byte of the entry, a mask selects the low bits that are stored. The last byte maps to the integer's lowest bits.

/// Maps the varying bits of fixed-size entries to the bits of an integer. All other bits are equal in all entries, so
/// the integers sort like the entries.
class RowPacking {
  public:
    struct Field {
        unsigned shift;
        std::uint8_t mask;

        template <class Number>
        Number of(char byte) const {
            return static_cast<Number>(byte & mask) << shift;
        }
    };

    /// `any` is a sample entry. `differing` has, for each byte, the bits in which some entry differs from it.
    RowPacking(std::string_view any, std::string_view differing, std::size_t key_bytes)
        : constant_(any), fields_(any.size()), key_bytes_(key_bytes) {
        for (std::size_t at = fields_.size(); at-- > 0;) {
            const auto width = std::bit_width(static_cast<unsigned char>(differing[at]));
            fields_[at] = {bits_, static_cast<std::uint8_t>((1u << width) - 1)};
            constant_[at] &= static_cast<char>(~fields_[at].mask);
            bits_ += width;
        }
    }

    /// Returns one Field per byte of an entry.
    const std::vector<Field>& fields() const { return fields_; }
    unsigned bits() const { return bits_; }
    std::size_t entry_bytes() const { return fields_.size(); }
    std::size_t number_bytes() const { return bits_ <= 64 ? 8 : 16; }

    /// Unpacks `numbers` and calls `visit(key, row)` for each until it returns false. The views are valid only during
    /// the call. REQUIRES: bits() <= 128.
    void read(std::string_view numbers, const auto& visit) const {
        DEBUG_ASSERT(bits() <= 128);
        constexpr std::size_t kAtOnce = 256;
        const std::size_t stride = entry_bytes(), key_bytes = key_bytes_;
        std::string entries;
        repeat_entry(constant_, std::min(kAtOnce, numbers.size() / number_bytes()), entries);
        while (const std::size_t count = std::min(kAtOnce, numbers.size() / number_bytes())) {
            if (bits_ <= 64)
                unpack<std::uint64_t>(numbers.data(), count, entries.data());
            else
                unpack<unsigned __int128>(numbers.data(), count, entries.data());
            for (const char *at = entries.data(), *end = at + count * stride; at < end;
                 at += stride)
                if (!visit(std::string_view(at, key_bytes),
                           std::string_view(at + key_bytes, stride - key_bytes)))
                    return;
            numbers.remove_prefix(count * number_bytes());
        }
    }

  private:
    template <class Number>
    void unpack(const char* numbers, std::size_t count, char* entries) const {
        const std::size_t stride = entry_bytes();
        for (std::size_t at = 0; at < stride; ++at) {
            const auto [shift, mask] = fields_[at];
            if (!mask) continue;
            const char constant = constant_[at];
            for (std::size_t i = 0; i < count; ++i)
                entries[i * stride + at] = static_cast<char>(
                    constant | (load_little<Number>(numbers + i * sizeof(Number)) >> shift & mask));
        }
    }

    std::string constant_;
    std::vector<Field> fields_;
    std::size_t key_bytes_;
    unsigned bits_ = 0;
};

}  // namespace aerolith
