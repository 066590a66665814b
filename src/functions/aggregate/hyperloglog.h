#pragma once

#include <span>

#include "common/arena.h"

namespace aerolith {

/// A HyperLogLog sketch of 64-bit hashes (Flajolet et al. 2007) in an arena, for use in aggregate states. It keeps the hashes
/// themselves until there are more than `max_exact`.
struct HyperLogLog {
    std::uint8_t log2m = 0;     ///< the base-2 logarithm of the number of registers
    std::uint8_t max_rank = 0;  ///< the largest value of a register
    std::uint32_t max_exact = 0;
    bool is_dense = false;
    char* data = nullptr;  ///< the ascending hashes or, if `is_dense`, one byte for each register
    std::uint32_t size = 0, room = 0;

    std::span<const std::int64_t> hashes() const {
        return {reinterpret_cast<const std::int64_t*>(data),
                is_dense ? 0 : size / sizeof(std::int64_t)};
    }
    std::span<std::uint8_t> registers() const {
        return {reinterpret_cast<std::uint8_t*>(data), is_dense ? size : 0};
    }

    void add(std::int64_t hash, Arena& arena);
    /// REQUIRES: both have the same parameters.
    void merge(const HyperLogLog& other, Arena& arena);
    void make_dense(Arena& arena);

    /// `archive` is a StateWriter or a StateReader.
    template <class Archive>
    void fields(Archive& archive) {
        const char* stored = data;
        archive(log2m, max_rank, max_exact, is_dense);
        archive.bytes(stored, size);
        if constexpr (Archive::kReads) {
            if (log2m > 17 || (is_dense ? size != 1u << log2m : size % sizeof(std::int64_t) != 0))
                return archive.fail();
            data = static_cast<char*>(archive.arena().allocate(room = size));
            std::copy_n(stored, size, data);
        }
    }
};

}  // namespace aerolith
