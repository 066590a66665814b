#include <cmath>

#include "functions/aggregate/aggregate_state.h"
#include "functions/datetime/fields.h"
#include "functions/families.h"
#include "types/array/array.h"
#include "types/datetime/interval.h"
#include "types/type_info.h"
#include "types/user_defined/value_order.h"

/// Ordered-set aggregates (WITHIN GROUP). Their input is already sorted, so the state only stores it.
namespace aerolith {
namespace {

struct SortedValues {
    Datum* values;
    std::uint32_t count, room;

    void add(const Vector& from, std::size_t row, Arena& arena) {
        if (count == room) {
            room = std::max<std::uint32_t>(8, room * 2);
            auto* larger = static_cast<Datum*>(arena.allocate(room * sizeof(Datum)));
            if (count) std::memcpy(static_cast<void*>(larger), values, count * sizeof(Datum));
            values = larger;
        }
        Datum value = from.at(row);
        if (from.physical() == Physical::kBytes)
            value = Datum::of<std::string_view>(arena.copy(value.as<std::string_view>()));
        values[count++] = value;
    }
};

struct Percentile {
    SortedValues sorted;
    double fraction;
    std::string_view fractions;  // set if the argument is an array of fractions
};

Status check_fraction(double fraction) {
    if (fraction >= 0 && fraction <= 1) return {};
    return error(SqlState::kNumericValueOutOfRange, "percentile value {:g} is not between 0 and 1",
                 fraction);
}

Status add_percentile(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                      std::byte* const* states, Arena& arena) {
    for (std::size_t row = 0; row < count; ++row) {
        Percentile& state = state_in<Percentile>(states[row]);
        if (state.sorted.count == 0 && arguments[0].physical() == Physical::kBytes) {
            state.fractions = arena.copy(arguments[0].at(row).as<std::string_view>());
        } else if (state.sorted.count == 0) {
            state.fraction = arguments[0].at(row).as<double>();
            TRY(check_fraction(state.fraction));
        }
        state.sorted.add(arguments[1], row, arena);
    }
    return {};
}

/// Computes percentile_cont by linear interpolation between intervals or doubles.
Result<Datum> continuous(const SortedValues& sorted, double fraction, Oid type) {
    const double at = fraction * (sorted.count - 1), low = std::floor(at);
    const Datum* around = sorted.values + static_cast<std::size_t>(low);
    if (low == at) return around[0];
    if (type != type_oid::kInterval) {
        const double first = around[0].as<double>();
        return Datum::of(first + (around[1].as<double>() - first) * (at - low));
    }
    const Interval first = around[0].as<Interval>();
    const Interval between = TRY(subtract_intervals(around[1].as<Interval>(), first));
    return Datum::of(TRY(add_intervals(TRY(multiply_interval(between, at - low)), first)));
}

Result<Datum> discrete(const SortedValues& sorted, double fraction, Oid) {
    auto at = static_cast<std::size_t>(std::ceil(fraction * sorted.count));
    return sorted.values[at == 0 ? 0 : at - 1];
}

template <auto percentile>
Status finish_one(EvalContext&, const std::byte* from, Vector& out, std::size_t row) {
    const Percentile& state = state_in<Percentile>(from);
    if (state.sorted.count == 0)
        out.set_null(row);
    else
        out.set(row, TRY(percentile(state.sorted, state.fraction, out.type().oid)));
    return {};
}

/// Returns an array with one percentile for each requested fraction.
template <auto percentile>
Status finish_many(EvalContext&, const std::byte* from, Vector& out, std::size_t row) {
    const Percentile& state = state_in<Percentile>(from);
    if (state.sorted.count == 0) {
        out.set_null(row);
        return {};
    }
    const Oid element = type_info(out.type().oid).element;
    ArrayBuilder builder(element);
    ArrayView array(state.fractions);
    for (ArrayView::Cursor fraction = array.elements(); fraction.next();) {
        if (fraction.is_null()) {
            builder.add_null();
            continue;
        }
        double value = fraction.datum().as<double>();
        TRY(check_fraction(value));
        builder.add(TRY(percentile(state.sorted, value, element)));
    }
    std::string bytes;
    builder.finish(array.dimensions(), bytes);
    out.set(row, Datum::of<std::string_view>(bytes));
    return {};
}

struct Mode {
    Datum best, current;
    std::uint64_t best_count, current_count;
};

Status add_mode(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                std::byte* const* states, Arena& arena) {
    const Vector& values = arguments[0];
    const TypeInfo& info = type_info(values.type().oid);
    for (std::size_t row = 0; row < count; ++row) {
        Mode& state = state_in<Mode>(states[row]);
        Datum value = values.at(row);
        if (state.current_count == 0 || !ValueOrder(info.oid).equals(state.current, value)) {
            state.current =
                info.physical == Physical::kBytes
                    ? Datum::of<std::string_view>(arena.copy(value.as<std::string_view>()))
                    : value;
            state.current_count = 0;
        }
        if (++state.current_count > state.best_count) {
            state.best = state.current;
            state.best_count = state.current_count;
        }
    }
    return {};
}

Status finish_mode(EvalContext&, const std::byte* from, Vector& out, std::size_t row) {
    const Mode& state = state_in<Mode>(from);
    if (state.best_count == 0)
        out.set_null(row);
    else
        out.set(row, state.best);
    return {};
}

constexpr AggregateCode percentile_code(decltype(AggregateSpec::finish) finish) {
    return sequential_code<Percentile>(add_percentile, finish);
}
constexpr AggregateCode kMode = sequential_code<Mode>(add_mode, finish_mode);

constexpr AggregateSpec ordered(AggregateSpec spec) {
    spec.ordered_set = true;
    return spec;
}

constexpr AggregateSpec kOrderedSet[] = {
    ordered(aggregate(3974,
                      "percentile_cont(double precision, double precision) -> double precision",
                      percentile_code(finish_one<continuous>),
                      "Continuous percentile: the value at the given fraction of the sorted input, "
                      "interpolated if needed.",
                      {"SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY x) FROM (VALUES (1), "
                       "(2), (4), (9)) t(x)",
                       "3"})),
    ordered(aggregate(3980,
                      "percentile_cont(double precision[], double precision) -> double precision[]",
                      percentile_code(finish_many<continuous>),
                      "Array with the continuous percentile for each of the given fractions.",
                      {"SELECT percentile_cont(array[0, 0.5]) WITHIN GROUP (ORDER BY x) FROM "
                       "(VALUES (1), (3)) t(x)",
                       "{1,2}"})),
    ordered(aggregate(3976, "percentile_cont(double precision, interval) -> interval",
                      percentile_code(finish_one<continuous>),
                      "Continuous percentile: the interval at the given fraction of the sorted "
                      "input, interpolated if needed.",
                      {"SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY x) FROM (VALUES "
                       "(interval '1 day'), ('2 days')) t(x)",
                       "1 day 12:00:00"})),
    ordered(aggregate(3982, "percentile_cont(double precision[], interval) -> interval[]",
                      percentile_code(finish_many<continuous>),
                      "Array with the continuous percentile for each of the given fractions.")),
    ordered(aggregate(3972, "percentile_disc(double precision, anyelement) -> anyelement",
                      percentile_code(finish_one<discrete>),
                      "Discrete percentile: the first sorted value whose position is at or after "
                      "the given fraction.",
                      {"SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY x) FROM (VALUES ('a'), "
                       "('b'), ('c'), ('d')) t(x)",
                       "b"})),
    ordered(aggregate(3978, "percentile_disc(double precision[], anyelement) -> anyarray",
                      percentile_code(finish_many<discrete>),
                      "Array with the discrete percentile for each of the given fractions.",
                      {"SELECT percentile_disc(array[0, 1]) WITHIN GROUP (ORDER BY x) FROM (VALUES "
                       "(1), (3)) t(x)",
                       "{1,3}"})),
    ordered(aggregate(
        3984, "mode(anyelement) -> anyelement", kMode,
        "The most frequent input value; of equally frequent values, the first in sort order.",
        {"SELECT mode() WITHIN GROUP (ORDER BY x) FROM (VALUES (2), (1), (2)) t(x)", "2"})),
};

}  // namespace

std::span<const AggregateSpec> ordered_set_aggregates() {
    return kOrderedSet;
}

}  // namespace aerolith
