#pragma once

#include <cstdint>
#include <string_view>

#include "common/bytes.h"

namespace aerolith {

/// A view of a pg_snapshot or txid_snapshot value. The storage format is `xmin | xmax | active IDs`, each a big-endian
/// u64. The active IDs are distinct, ascending and in [xmin, xmax).
struct XidSnapshotView {
    std::uint64_t xmin() const { return load_big<std::uint64_t>(bytes.data()); }
    std::uint64_t xmax() const { return load_big<std::uint64_t>(bytes.data() + 8); }
    std::size_t active_count() const { return bytes.size() / 8 - 2; }
    std::uint64_t active(std::size_t at) const {
        return load_big<std::uint64_t>(bytes.data() + 8 * (at + 2));
    }

    std::string_view bytes;
};

}  // namespace aerolith
