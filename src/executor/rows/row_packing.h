#pragma once

#include <algorithm>
#include <bit>
#include <string>
#include <string_view>
#include <vector>

#include "common/assert.h"
#include "common/bytes.h"

namespace aerolith {

/// So many copies of it, side by side.
inline void repeat_entry(std::string_view entry, std::size_t count, std::string& out) {
    out = entry;
    while (out.size() < count * entry.size()) out.append(out, 0, count * entry.size() - out.size());
}

// A number is a u64, or a u128 where the masks have more than 64 bits. An entry is a key and its row, side by side.
// A mask has the lowest so many bits of its byte: those come from the number, whose lowest bits go to the last byte.

/// Which bits of an entry are which of its number. The others are the same in all entries, so numbers have their order.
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

    /// `differing`: for each byte of an entry, the bits in which some is not `any`.
    RowPacking(std::string_view any, std::string_view differing, std::size_t key_bytes)
        : constant_(any), fields_(any.size()), key_bytes_(key_bytes) {
        for (std::size_t at = fields_.size(); at-- > 0;) {
            const auto width = std::bit_width(static_cast<unsigned char>(differing[at]));
            fields_[at] = {bits_, static_cast<std::uint8_t>((1u << width) - 1)};
            constant_[at] &= static_cast<char>(~fields_[at].mask);
            bits_ += width;
        }
    }

    /// By byte of an entry.
    const std::vector<Field>& fields() const { return fields_; }
    unsigned bits() const { return bits_; }
    std::size_t entry_bytes() const { return fields_.size(); }
    std::size_t number_bytes() const { return bits_ <= 64 ? 8 : 16; }

    /// While `visit(key, row)` returns true. Both last for the call. REQUIRES: bits() <= 128.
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
