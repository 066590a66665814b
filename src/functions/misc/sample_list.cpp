// The row filter that implements TABLESAMPLE.
#include <bit>
#include <random>

#include "functions/families.h"
#include "functions/misc/sample.h"
#include "functions/spec.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

Result<double> sampled_fraction(const Vector& percentages, std::size_t row) {
    if (percentages.is_null(row))
        return Error(SqlState::kInvalidTablesampleArgument, "TABLESAMPLE parameter cannot be null");
    const float percent = percentages.at(row).as<float>();
    if (percent >= 0 && percent <= 100) return static_cast<double>(percent) / 100;
    return Error(SqlState::kInvalidTablesampleArgument,
                 "sample percentage must be between 0 and 100");
}

/// As in PostgreSQL, the sample is independent of setseed().
[[gnu::noinline]] bool draw_block(double probability) {
    thread_local std::mt19937_64 generator(std::random_device{}());
    return std::bernoulli_distribution(probability)(generator);
}

Status is_block_sampled(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                        Vector& out) {
    // About the rows of a PostgreSQL page.
    constexpr std::size_t kBlockRows = 128;
    for (std::size_t row = 0; row < count; row += kBlockRows) {
        const double fraction = TRY(sampled_fraction(arguments[0], row));
        std::fill_n(out.data<bool>() + row, std::min(kBlockRows, count - row),
                    draw_block(fraction));
    }
    return {};
}

/// The arguments are the percentage and either a random number or, for REPEATABLE, a seed and the row's tid.
Status is_sampled(EvalContext&, std::span<const Vector> arguments, std::size_t count, Vector& out) {
    const bool is_repeatable = arguments.size() > 2;
    for (std::size_t row = 0; row < count; ++row) {
        const double fraction = TRY(sampled_fraction(arguments[0], row));
        if (arguments[1].is_null(row))
            return Error(SqlState::kInvalidTablesampleRepeat,
                         "TABLESAMPLE REPEATABLE parameter cannot be null");
        double drawn = arguments[1].at(row).as<double>();
        if (is_repeatable) {
            const std::uint64_t place = type_info(type_oid::kTid).hash(arguments[2].at(row));
            const std::uint64_t seed = hash_integer(std::bit_cast<std::uint64_t>(drawn));
            drawn = static_cast<double>(hash_integer(place ^ seed) >> 11) * 0x1p-53;
        }
        out.set(row, Datum::of(drawn < fraction));
    }
    return {};
}

/// Validates the argument of SYSTEM_ROWS.
Status sample_size(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                   Vector& out) {
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row))
            return Error(SqlState::kInvalidTablesampleArgument,
                         "TABLESAMPLE parameter cannot be null");
        if (arguments[0].at(row).as<std::int64_t>() < 0)
            return Error(SqlState::kInvalidTablesampleArgument, "sample size must not be negative");
        out.set(row, arguments[0].at(row));
    }
    return {};
}

constexpr FunctionSpec kSampleFunctions[] = {
    on_null(internal(15863, "aerolith_sample_size(bigint) -> bigint", sample_size)),
    volatile_(on_null(internal(kBlockSampleFunction, "aerolith_is_block_sampled(real) -> boolean",
                               is_block_sampled))),
    on_null(internal(15940, "aerolith_is_sampled(real, double precision) -> boolean", is_sampled)),
    on_null(
        internal(15941, "aerolith_is_sampled(real, double precision, tid) -> boolean", is_sampled)),
};

}  // namespace

std::span<const FunctionSpec> sample_functions() {
    return kSampleFunctions;
}

}  // namespace aerolith
