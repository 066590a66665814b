#pragma once

#include <span>

#include "common/arena.h"
#include "common/result.h"

// A merging t-digest (Dunning and Ertl, "Computing Extremely Accurate Quantiles Using t-Digests", 2019), with the formats of the
// extension tdigest. A value is stored in its binary format, which is big-endian:
//   flags (i32: 1) count (i64) compression (i32) centroids (i32) { mean (f64) count (i64) }
namespace aerolith::tdigest {

struct Centroid {
    double mean = 0;
    std::int64_t count = 0;
};

/// A digest in an arena, for use in aggregate states.
struct Digest {
    std::int32_t compression = 0;  ///< 0 until start()
    std::int64_t count = 0;
    std::uint32_t compactions = 0;
    Centroid* data = nullptr;
    std::uint32_t size = 0, room = 0;
    bool is_compact = true;

    /// Fails with 22023 unless the compression is from 10 to 10,000.
    Status start(std::int32_t wanted);
    /// Fails with 22023 unless the mean is finite and the count positive, and with 22003 if the total overflows.
    Status add(Centroid centroid, Arena& arena);
    /// Like add(), for `added.count` equal values, which may need several centroids.
    Status add_values(Centroid added, Arena& arena);
    /// Starts the digest if necessary.
    Status merge(const Digest& other, Arena& arena);
    /// Sorts the centroids, and merges neighbors as far as their quantiles allow.
    void compact();
    /// Returns a compact copy.
    Digest compacted(Arena& arena) const;
    std::span<Centroid> centroids() const { return {data, size}; }

    // These require a compact digest that is not empty.
    double quantile(double fraction) const;
    double rank_of(double value) const;
    /// Returns the sum and the number of the values between two quantiles.
    std::pair<double, std::int64_t> trimmed(double low, double high) const;

    /// Fails with 22023 if the value is not valid.
    static Result<Digest> decode(std::string_view bytes, Arena& arena);
    static Result<Digest> parse(std::string_view text, Arena& arena);
    void encode(std::string& out) const;
    void print(std::string& out) const;
};

}  // namespace aerolith::tdigest
