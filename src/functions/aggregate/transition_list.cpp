// The transition and final functions of PostgreSQL's sum, avg and variance that keep their state in an SQL type. The
// built-in aggregates do not use them, but user-defined aggregates do.
#include <array>
#include <cmath>

#include "functions/aggregate/transition_state.h"
#include "functions/arithmetic/float_arithmetic.h"
#include "functions/datetime/fields.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/datetime/interval.h"
#include "types/numeric/numeric_math.h"

namespace aerolith {
namespace {

/// The count, the sum, and the sum of the squared deviations from the mean.
using MomentArray = std::array<double, 3>;
using CountAndSum = std::array<std::int64_t, 2>;
/// The sum, and the count as a number of microseconds.
using IntervalSumAndCount = std::array<Interval, 2>;

/// Uses the update formula of Youngs and Cramer (1971), which avoids cancellation.
template <class T>
Status accumulate_moments(std::string_view bytes, T value, std::string& out) {
    const auto [count, sum, squares] = TRY(load_transition_state<MomentArray>(bytes));
    MomentArray next{count + 1, sum + value, squares};
    const double deviation = value * next[0] - next[1];
    if (count > 0) next[2] += deviation * deviation / (next[0] * count);
    if (count > 0 ? std::isinf(next[1]) || std::isinf(next[2]) : !std::isfinite(value)) {
        if (count > 0 && !std::isinf(sum) && !std::isinf(value)) return float_overflow();
        next[2] = std::nan("");
    }
    return store_transition_state(next, out);
}

Status combine_moments(std::string_view left, std::string_view right, std::string& out) {
    const MomentArray a = TRY(load_transition_state<MomentArray>(left));
    const MomentArray b = TRY(load_transition_state<MomentArray>(right));
    if (a[0] == 0 || b[0] == 0) return store_transition_state(a[0] == 0 ? b : a, out);
    const double count = a[0] + b[0], gap = a[1] / a[0] - b[1] / b[0];
    const MomentArray both{count, a[1] + b[1], a[2] + b[2] + a[0] * b[0] * gap * gap / count};
    for (std::size_t at = 1; at < both.size(); ++at)
        if (std::isinf(both[at]) && !std::isinf(a[at]) && !std::isinf(b[at]))
            return float_overflow();
    return store_transition_state(both, out);
}

Result<std::optional<double>> mean_of_moments(std::string_view bytes) {
    const MomentArray state = TRY(load_transition_state<MomentArray>(bytes));
    return state[0] == 0 ? std::nullopt : std::optional(state[1] / state[0]);
}

template <bool is_sample, bool is_root>
Result<std::optional<double>> spread_of_moments(std::string_view bytes) {
    const MomentArray state = TRY(load_transition_state<MomentArray>(bytes));
    if (is_sample ? state[0] <= 1 : state[0] == 0) return std::optional<double>();
    const double variance = state[2] / (is_sample ? state[0] - 1 : state[0]);
    return std::optional(is_root ? std::sqrt(variance) : variance);
}

/// Wraps around on overflow, as PostgreSQL's transition functions do.
std::int64_t wrapping_sum(std::int64_t a, std::int64_t b) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}

/// `sign` is 1 to add the value, and -1 to remove it.
template <class T, std::int64_t sign = 1>
Status accumulate_count_and_sum(std::string_view bytes, T value, std::string& out) {
    const CountAndSum state = TRY(load_transition_state<CountAndSum>(bytes));
    return store_transition_state(
        CountAndSum{wrapping_sum(state[0], sign), wrapping_sum(state[1], sign * value)}, out);
}

Status combine_count_and_sum(std::string_view left, std::string_view right, std::string& out) {
    const CountAndSum a = TRY(load_transition_state<CountAndSum>(left));
    const CountAndSum b = TRY(load_transition_state<CountAndSum>(right));
    return store_transition_state(CountAndSum{wrapping_sum(a[0], b[0]), wrapping_sum(a[1], b[1])},
                                  out);
}

Result<std::optional<std::int64_t>> sum_of_count_and_sum(std::string_view bytes) {
    const CountAndSum state = TRY(load_transition_state<CountAndSum>(bytes));
    return state[0] == 0 ? std::nullopt : std::optional(state[1]);
}

Result<bool> mean_of_count_and_sum(std::string_view bytes, std::string& out) {
    const CountAndSum state = TRY(load_transition_state<CountAndSum>(bytes));
    if (state[0] == 0) return false;
    encode_numeric(TRY(divide_numerics(Numeric::of(state[1]), Numeric::of(state[0]))), out);
    return true;
}

template <std::int64_t sign>
Status accumulate_interval_state(std::string_view bytes, Interval value, std::string& out) {
    IntervalSumAndCount state = TRY(load_transition_state<IntervalSumAndCount>(bytes));
    state[0] = TRY(sign > 0 ? add_intervals(state[0], value) : subtract_intervals(state[0], value));
    state[1].microseconds = wrapping_sum(state[1].microseconds, sign);
    return store_transition_state(state, out);
}

Status combine_interval_states(std::string_view left, std::string_view right, std::string& out) {
    IntervalSumAndCount state = TRY(load_transition_state<IntervalSumAndCount>(left));
    const IntervalSumAndCount other = TRY(load_transition_state<IntervalSumAndCount>(right));
    state[0] = TRY(add_intervals(state[0], other[0]));
    state[1].microseconds = wrapping_sum(state[1].microseconds, other[1].microseconds);
    return store_transition_state(state, out);
}

Result<std::optional<Interval>> mean_of_interval_state(std::string_view bytes) {
    const IntervalSumAndCount state = TRY(load_transition_state<IntervalSumAndCount>(bytes));
    if (state[1].microseconds == 0) return std::optional<Interval>();
    const Interval mean =
        TRY(divide_interval(state[0], static_cast<double>(state[1].microseconds)));
    return std::optional(mean);
}

/// The result is NULL only if both arguments are.
template <class T>
Status add_to_running_sum(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                          Vector& out) {
    const Vector &sums = arguments[0], &values = arguments[1];
    for (std::size_t row = 0; row < count; ++row) {
        if (sums.is_null(row) && values.is_null(row)) {
            out.set_null(row);
            continue;
        }
        const std::int64_t sum = sums.is_null(row) ? 0 : sums.at(row).as<std::int64_t>();
        out.set(row,
                Datum::of(wrapping_sum(sum, values.is_null(row) ? 0 : values.at(row).as<T>())));
    }
    return {};
}

template <std::int64_t step>
Status count_any_value(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                       Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        const auto counted = arguments[0].at(row).as<std::int64_t>();
        if (counted == (step > 0 ? INT64_MAX : INT64_MIN))
            return Error(SqlState::kNumericValueOutOfRange, "bigint out of range");
        out.set(row, Datum::of<std::int64_t>(counted + step));
    }
    return {};
}

Status keep_transition_state(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                             Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    for (std::size_t row = 0; row < count; ++row)
        if (!out.is_null(row)) out.set(row, arguments[0].at(row));
    return {};
}

constexpr FunctionSpec kTransitionFunctions[] = {
    internal(208, "float4_accum(double precision[], real) -> double precision[]",
             vectorise<accumulate_moments<float>>),
    internal(222, "float8_accum(double precision[], float8) -> double precision[]",
             vectorise<accumulate_moments<double>>),
    internal(276, "float8_combine(double precision[], double precision[]) -> double precision[]",
             vectorise<combine_moments>),
    internal(1830, "float8_avg(double precision[]) -> float8", vectorise<mean_of_moments>),
    internal(1831, "float8_var_samp(double precision[]) -> float8",
             vectorise<spread_of_moments<true, false>>),
    internal(1832, "float8_stddev_samp(double precision[]) -> float8",
             vectorise<spread_of_moments<true, true>>),
    internal(2512, "float8_var_pop(double precision[]) -> float8",
             vectorise<spread_of_moments<false, false>>),
    internal(2513, "float8_stddev_pop(double precision[]) -> float8",
             vectorise<spread_of_moments<false, true>>),
    internal(1962, "int2_avg_accum(bigint[], smallint) -> bigint[]",
             vectorise<accumulate_count_and_sum<std::int16_t>>),
    internal(1963, "int4_avg_accum(bigint[], integer) -> bigint[]",
             vectorise<accumulate_count_and_sum<std::int32_t>>),
    internal(1964, "int8_avg(bigint[]) -> numeric", vectorise<mean_of_count_and_sum>),
    on_null(
        internal(1840, "int2_sum(bigint, smallint) -> bigint", add_to_running_sum<std::int16_t>)),
    on_null(
        internal(1841, "int4_sum(bigint, integer) -> bigint", add_to_running_sum<std::int32_t>)),
    internal(2804, "int8inc_any(bigint, \"any\") -> bigint", count_any_value<1>),
    internal(2805, "int8inc_float8_float8(bigint, float8, float8) -> bigint", count_any_value<1>),
    internal(3546, "int8dec(bigint) -> bigint", count_any_value<-1>),
    internal(3547, "int8dec_any(bigint, \"any\") -> bigint", count_any_value<-1>),
    internal(3324, "int4_avg_combine(bigint[], bigint[]) -> bigint[]",
             vectorise<combine_count_and_sum>),
    internal(3570, "int2_avg_accum_inv(bigint[], smallint) -> bigint[]",
             vectorise<accumulate_count_and_sum<std::int16_t, -1>>),
    internal(3571, "int4_avg_accum_inv(bigint[], integer) -> bigint[]",
             vectorise<accumulate_count_and_sum<std::int32_t, -1>>),
    internal(3572, "int2int4_sum(bigint[]) -> bigint", vectorise<sum_of_count_and_sum>),
    internal(1843, "interval_accum(interval[], interval) -> interval[]",
             vectorise<accumulate_interval_state<1>>),
    internal(3549, "interval_accum_inv(interval[], interval) -> interval[]",
             vectorise<accumulate_interval_state<-1>>),
    internal(3325, "interval_combine(interval[], interval[]) -> interval[]",
             vectorise<combine_interval_states>),
    internal(1844, "interval_avg(interval[]) -> interval", vectorise<mean_of_interval_state>),
    internal(6292, "any_value_transfn(anyelement, anyelement) -> anyelement",
             keep_transition_state),
};

}  // namespace

std::span<const FunctionSpec> transition_functions() {
    return kTransitionFunctions;
}

}  // namespace aerolith
