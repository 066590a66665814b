#pragma once

#include <compare>
#include <cstdint>

namespace aerolith {

/// The commit timestamp of a row version: 46 bits of milliseconds since the Unix epoch, followed by an 18-bit logical
/// counter. It is stored on disk in every row.
struct Timestamp {
    static constexpr int kCounterBits = 18;

    std::uint64_t value = 0;

    /// Returns the last timestamp of the millisecond that contains `wall_micros`. A read at it sees all commits of that
    /// millisecond.
    static Timestamp end_of_millisecond(std::int64_t wall_micros) {
        return {((static_cast<std::uint64_t>(wall_micros / 1000) + 1) << kCounterBits) - 1};
    }
    static Timestamp start_of_millisecond(std::int64_t wall_micros) {
        return {static_cast<std::uint64_t>(wall_micros / 1000) << kCounterBits};
    }
    std::int64_t wall_micros() const {
        return static_cast<std::int64_t>(value >> kCounterBits) * 1000;
    }
    auto operator<=>(const Timestamp&) const = default;
};

}  // namespace aerolith
