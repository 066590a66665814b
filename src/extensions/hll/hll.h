#pragma once

#include "common/result.h"
#include "functions/aggregate/hyperloglog.h"

// The values of the extension hll, in version 1 of its storage specification (github.com/aggregateknowledge/hll-storage-spec):
//   value = version << 4 | kind, (register width - 1) << 5 | log2m, sparse << 6 | explicit cutoff, data
// The data are ascending big-endian hashes, bit-packed pairs of an index and a register, or all registers bit-packed.
namespace aerolith::hll {

struct Parameters {
    std::int32_t log2m = 11, register_width = 5;
    std::int64_t explicit_threshold =
        -1;  ///< -1: as many hashes as take the space of the registers
    std::int32_t sparse = 1;

    /// Fails with 22023 if a parameter is out of range.
    Status check() const;
    /// Fails with 22000 if `source` differs.
    Status check_same(const Parameters& source) const;
    std::uint32_t max_exact() const;
    /// REQUIRES: check() succeeds.
    std::int32_t typmod() const;
    static Parameters of_typmod(std::int32_t typmod);
    void fields(auto& archive) { archive(log2m, register_width, explicit_threshold, sparse); }
};

struct Set {
    Parameters parameters;
    bool is_undefined = false;  ///< like NULL, it stays so in a union
    HyperLogLog sketch;

    static Set empty(const Parameters& parameters);
    /// Fails with 22000 if `bytes` are not valid.
    static Result<Set> decode(std::string_view bytes, Arena& arena);
    void encode(std::string& out) const;
    Status unite(const Set& other, Arena& arena);
    /// Returns nullopt if the set is undefined. Fails with 22000 if it has too few registers.
    Result<std::optional<double>> cardinality() const;
    std::string describe() const;
    void fields(auto& archive) { archive(parameters, is_undefined, sketch); }
};

}  // namespace aerolith::hll
