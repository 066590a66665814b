// HyperLogLog, and approx_count_distinct().
#include "functions/aggregate/hyperloglog.h"

#include <bit>
#include <cmath>

#include <numbers>
#include "functions/aggregate/aggregate_state.h"
#include "functions/families.h"
#include "types/type_parts.h"

namespace aerolith {

void HyperLogLog::add(std::int64_t hash, Arena& arena) {
    if (is_dense) {
        const auto bits = static_cast<std::uint64_t>(hash), rest = bits >> log2m;
        const int rank = rest == 0 ? 0 : std::min<int>(std::countr_zero(rest) + 1, max_rank);
        std::uint8_t& held = registers()[bits & (size - 1)];
        held = std::max(held, static_cast<std::uint8_t>(rank));
        return;
    }
    const auto after = std::ranges::lower_bound(hashes(), hash);
    if (after != hashes().end() && *after == hash) return;
    if (hashes().size() >= max_exact) return make_dense(arena), add(hash, arena);
    const auto at = static_cast<std::size_t>(after - hashes().begin()) * sizeof hash;
    if (size == room) {
        room = std::max<std::uint32_t>(32, 2 * room);
        const char* const old = std::exchange(data, static_cast<char*>(arena.allocate(room)));
        std::copy_n(old, size, data);
    }
    std::memmove(data + at + sizeof hash, data + at, size - at);
    std::memcpy(data + at, &hash, sizeof hash);
    size += sizeof hash;
}

void HyperLogLog::make_dense(Arena& arena) {
    if (is_dense) return;
    const std::span<const std::int64_t> old = hashes();
    is_dense = true;
    room = size = 1u << log2m;
    data = static_cast<char*>(arena.allocate(size));
    std::memset(data, 0, size);
    for (const std::int64_t hash : old) add(hash, arena);
}

void HyperLogLog::merge(const HyperLogLog& other, Arena& arena) {
    for (const std::int64_t hash : other.hashes()) add(hash, arena);
    if (!other.is_dense) return;
    make_dense(arena);
    ASSERT(size == other.size);
    std::ranges::transform(registers(), other.registers(), registers().begin(),
                           [](std::uint8_t a, std::uint8_t b) { return std::max(a, b); });
}

namespace {

/// The estimator of Ertl, "New cardinality estimation algorithms for HyperLogLog sketches" (2017), which has no bias between
/// small and large counts. Its correction for full registers does not matter with 64-bit hashes.
double estimate_distinct(std::span<const std::uint8_t> registers) {
    const auto count = static_cast<double>(registers.size());
    double sum = 0, empty = 0;
    for (const std::uint8_t rank : registers) (rank == 0 ? empty : sum) += std::ldexp(1.0, -rank);
    double power = empty / count, series = power;
    for (double factor = 1; power > 0 && power < 1; factor *= 2) {
        power *= power;
        series += power * factor;
    }
    return count * count / (2 * std::numbers::ln2 * (sum + count * series));
}

struct DistinctEstimate {
    /// The standard error is 1.04 / sqrt(2^14) = 0.8 %.
    HyperLogLog sketch{.log2m = 14, .max_rank = 50, .max_exact = 1024};

    void merge(const DistinctEstimate& other, Arena& arena) { sketch.merge(other.sketch, arena); }
    void finish(Vector& out, std::size_t row) const {
        out.set(row, Datum::of<std::int64_t>(
                         sketch.is_dense ? std::llround(estimate_distinct(sketch.registers()))
                                         : std::ssize(sketch.hashes())));
    }
    void fields(auto& archive) { archive(sketch); }

    static Status update(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                         std::byte* const* states, Arena& arena) {
        const Vector& values = arguments[0];
        const TypeInfo& type = type_info(values.type().oid);
        if (!type.hash)
            return error(SqlState::kUndefinedFunction,
                         "could not identify a hash function for type {}", format_type({type.oid}));
        for (std::size_t row = 0; row < count; ++row)
            if (!values.is_null(row))
                state_in<DistinctEstimate>(states[row])
                    .sketch.add(static_cast<std::int64_t>(hash_integer(type.hash(values.at(row)))),
                                arena);
        return {};
    }
};

constexpr AggregateSpec kApproximateAggregates[] = {
    aggregate(16180, "approx_count_distinct(anyelement) -> bigint",
              mergeable_code<DistinctEstimate>(DistinctEstimate::update),
              "Number of distinct non-null values. Exact up to 1,024, and otherwise estimated with "
              "a standard error of 0.8 %.",
              {"SELECT approx_count_distinct(i % 7) FROM generate_series(1, 100) i", "7"}),
};

}  // namespace

std::span<const AggregateSpec> approximate_aggregates() {
    return kApproximateAggregates;
}

}  // namespace aerolith
