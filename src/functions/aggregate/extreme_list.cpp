#include "functions/aggregate/aggregate_state.h"
#include "functions/aggregate/arena_string_buffer.h"
#include "functions/families.h"
#include "functions/typed_order.h"
#include "types/number_loops.h"
#include "types/record/record.h"
#include "types/type_info.h"
#include "types/user_defined/value_order.h"

namespace aerolith {
namespace {

/// Returns true if values of `type` sort like the C++ numbers that represent them, except for NaN.
bool has_order_of_numbers(Oid type) {
    using namespace type_oid;
    constexpr Oid kTypes[] = {kInt2, kInt4, kInt8,      kFloat4,     kFloat8,
                              kDate, kTime, kTimestamp, kTimestamptz};
    return std::ranges::count(kTypes, type) > 0;
}

/// min and max for any ordered type. The state holds the best value so far, with variable-length data in the arena.
/// With `keeps_first`, it is any_value, which needs no order.
template <bool smallest, bool keeps_first = false>
struct Extreme {
    struct State {
        Datum best;
        std::uint32_t room = 0;  // capacity of the buffer that holds `best`
        Oid type = kInvalidOid;
        bool any = false;
    };
    static void initialise(std::byte* state) { new (state) State{}; }

    static void keep(State& state, Datum value, bool is_bytes, Arena& arena) {
        state.any = true;
        if (!is_bytes) {
            state.best = value;
            return;
        }
        std::string_view bytes = value.as<std::string_view>();
        char* to = const_cast<char*>(state.best.template as<std::string_view>().data());
        if (!state.room || bytes.size() > state.room) {
            state.room = static_cast<std::uint32_t>(bytes.size() * 2 + 8);
            to = static_cast<char*>(arena.allocate(state.room, 1));
        }
        bytes.copy(to, bytes.size());
        state.best = Datum::of(std::string_view(to, bytes.size()));
    }
    static bool is_better(const TypeInfo& type, Datum value, const State& state) {
        if (!state.any || keeps_first) return !state.any;
        const int order = type.compare ? type.compare(value, state.best)
                                       : ValueOrder(type.oid).compare(value, state.best);
        // Among equal values PostgreSQL keeps the last (1.0 and 1.00), but for bpchar the first.
        if (order == 0) return type.oid != type_oid::kBpchar;
        return smallest ? order < 0 : order > 0;
    }

    static Status update(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                         std::byte* const* states, Arena& arena) {
        return add_rows(arguments[0], count, arena, [states](std::size_t row) -> State& {
            return state_in<State>(states[row]);
        });
    }
    static Status update_one(std::span<const Vector> arguments, std::size_t count, std::byte* state,
                             Arena& arena) {
        Vector values = arguments[0];
        if (!keeps_first && count > 1 && values.is_flat() && !values.has_nulls() &&
            has_order_of_numbers(values.type().oid)) {
            dispatch_physical(values.physical(), [&]<class T>() {
                if constexpr (std::is_integral_v<T> && std::is_signed_v<T>) {
                    const auto range = range_of(std::span(&values.view().get_at<T>(0), count));
                    values = Vector::constant(
                        Value::of<T>(values.type(), smallest ? range.first : range.second));
                    count = 1;
                }
            });
        }
        return add_rows(values, count, arena,
                        [state](std::size_t) -> State& { return state_in<State>(state); });
    }
    static Status add_rows(const Vector& values, std::size_t count, Arena& arena, auto state_of) {
        const TypeInfo& type = type_info(values.type().oid);
        if (!keeps_first) TRY(comparison_of(type, false));
        VectorView view = values.view();
        const bool are_numbers = has_order_of_numbers(type.oid);
        const bool are_records =
            !keeps_first && (type.oid == type_oid::kRecord || type.kind == 'c');
        Status compared;
        dispatch_physical(values.physical(), [&]<class T>() {
            for (std::size_t row = 0; row < count; ++row) {
                std::size_t index = view.index(row);
                if (view.nulls && view.is_null_at(index)) continue;
                State& state = state_of(row);
                if constexpr (std::is_arithmetic_v<T>) {
                    const T number = view.get_at<T>(index), best = state.best.template as<T>();
                    if (are_numbers && state.any &&
                        ((smallest ? number > best : number < best) ||
                         (std::is_integral_v<T> && number == best)))
                        continue;
                }
                Datum value = Datum::of<T>(view.get_at<T>(index));
                // TypeInfo::compare cannot report fields that have no order.
                if (are_records && state.any) {
                    Result<int> order = compare_records(value.as<std::string_view>(),
                                                        state.best.template as<std::string_view>());
                    if (!order.ok()) compared = order.take_error();
                }
                if (!is_better(type, value, state)) continue;
                state.type = type.oid;
                keep(state, value, std::is_same_v<T, std::string_view>, arena);
            }
        });
        return compared;
    }
    static Status combine(EvalContext&, const std::byte* from, std::byte* into, Arena& arena) {
        const State& other = state_in<State>(from);
        if (!other.any) return {};
        const TypeInfo& type = type_info(other.type);
        State& state = state_in<State>(into);
        if (!is_better(type, other.best, state)) return {};
        state.type = other.type;
        keep(state, other.best, type.physical == Physical::kBytes, arena);
        return {};
    }
    static Status finish(EvalContext&, const std::byte* from, Vector& out, std::size_t row) {
        const State& state = state_in<State>(from);
        if (state.any)
            out.set(row, state.best);
        else
            out.set_null(row);
        return {};
    }
    /// Writes the type's OID (0 if there is no value yet), followed by the best value.
    static void encode(const std::byte* from, std::string& out) {
        const State& state = state_in<State>(from);
        append_little(out, state.any ? state.type : kInvalidOid);
        if (!state.any) return;
        dispatch_physical(type_info(state.type).physical, [&]<class T>() {
            if constexpr (std::is_same_v<T, std::string_view>)
                out.append(state.best.template as<T>());
            else
                append_little(out, state.best.template as<T>());
        });
    }
    static Status decode(std::string_view in, std::byte* into, Arena& arena) {
        const Error corrupt(
            SqlState::kProtocolViolation,
            "could not decode aggregate state received from another node: data is corrupt");
        Oid oid = TRY(ByteReader(in).get<Oid>());
        if (oid == kInvalidOid) return {};
        const TypeInfo* type = find_type(oid);
        if (!type || (!keeps_first && !type->compare)) return corrupt.clone();
        in.remove_prefix(sizeof(Oid));
        State& state = state_in<State>(into);
        state.type = oid;
        return dispatch_physical(type->physical, [&]<class T>() -> Status {
            if constexpr (std::is_same_v<T, std::string_view>) {
                keep(state, Datum::of(in), true, arena);
            } else {
                if (in.size() != sizeof(T)) return corrupt.clone();
                keep(state, Datum::of(load_little<T>(in.data())), false, arena);
            }
            return {};
        });
    }
    static constexpr AggregateCode kCode = {.state_size = sizeof(State),
                                            .initialise = initialise,
                                            .update = update,
                                            .update_one = update_one,
                                            .combine = combine,
                                            .finish = finish,
                                            .encode = encode,
                                            .decode = decode};
};

constexpr AggregateCode kMin = Extreme<true>::kCode, kMax = Extreme<false>::kCode;
constexpr std::string_view kMinSummary = "Minimum of the non-null input values.",
                           kMaxSummary = "Maximum of the non-null input values.";

enum class Fold { kAnd, kOr, kXor };

template <class T, Fold fold>
struct Folded {
    T value{};
    bool any = false;
    void fields(auto& archive) { archive(value, any); }
    void add_value(T other) {
        if (!any)
            value = other;
        else if constexpr (fold == Fold::kAnd)
            value = static_cast<T>(value & other);
        else if constexpr (fold == Fold::kOr)
            value = static_cast<T>(value | other);
        else
            value = static_cast<T>(value ^ other);
        any = true;
    }
    void add(const VectorView* arguments, std::size_t row, Arena&) {
        add_value(arguments[0].get<T>(row));
    }
    void merge(const Folded& other, Arena&) {
        if (other.any) add_value(other.value);
    }
    void finish(Vector& out, std::size_t row) const {
        if (any)
            out.data<T>()[row] = value;
        else
            out.set_null(row);
    }
};

template <class T, Fold fold>
constexpr AggregateCode kFold = kAggregateCode<Folded<T, fold>>;

/// Makes room for `bytes` more at once. An arena keeps the buffers that a state outgrows, so doubling step by step would
/// take up to four times the size of the result.
void reserve_joined(ArenaStringBuffer& state, std::uint64_t bytes, Arena& arena) {
    const std::uint64_t needed = state.size + bytes;
    if (needed <= std::max<std::uint64_t>(2 * state.room, 1 << 20) ||
        needed >= ArenaStringBuffer::kMaxBytes)
        return;
    char* larger = static_cast<char*>(arena.allocate(needed, 1));
    if (state.size > 0) std::memcpy(larger, state.text, state.size);
    state.text = larger;
    state.room = static_cast<std::uint32_t>(needed);
}

/// Transition function of string_agg. There is no combine function, because a state does not keep the delimiter of its
/// first value.
Status update_joined(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                     std::byte* const* states, Arena& arena) {
    VectorView values = arguments[0].view(), delimiters = arguments[1].view();
    std::uint64_t bytes = 0;  // for the group of the first rows
    for (std::size_t row = 0; row < count && states[row] == states[0]; ++row)
        for (const VectorView* part : {&values, &delimiters})
            if (!values.is_null(row) && !part->is_null(row))
                bytes += part->get<std::string_view>(row).size();
    if (count > 0) reserve_joined(state_in<ArenaStringBuffer>(states[0]), bytes, arena);
    for (std::size_t row = 0; row < count; ++row) {
        if (values.is_null(row)) continue;
        auto& state = state_in<ArenaStringBuffer>(states[row]);
        if (state.any && !delimiters.is_null(row))
            TRY(state.append(delimiters.get<std::string_view>(row), arena));
        state.any = true;
        TRY(state.append(values.get<std::string_view>(row), arena));
    }
    return {};
}

Status finish_joined(EvalContext&, const std::byte* from, Vector& out, std::size_t row) {
    const auto& state = state_in<ArenaStringBuffer>(from);
    if (state.any)
        out.set(row, Datum::of(std::string_view(state.text, state.size)));
    else
        out.set_null(row);
    return {};
}

constexpr AggregateCode kJoin = sequential_code<ArenaStringBuffer>(update_joined, finish_joined);

constexpr AggregateSpec kExtremes[] = {
    aggregate(2131, "min(bigint) -> bigint", kMin, kMinSummary),
    aggregate(2245, "min(character) -> character", kMin, kMinSummary),
    aggregate(2138, "min(date) -> date", kMin, kMinSummary),
    aggregate(2136, "min(double precision) -> double precision", kMin, kMinSummary),
    aggregate(2132, "min(integer) -> integer", kMin, kMinSummary),
    aggregate(3565, "min(inet) -> inet", kMin, kMinSummary),
    aggregate(2144, "min(interval) -> interval", kMin, kMinSummary),
    aggregate(2141, "min(money) -> money", kMin, kMinSummary),
    aggregate(2146, "min(numeric) -> numeric", kMin, kMinSummary),
    aggregate(2134, "min(oid) -> oid", kMin, kMinSummary),
    aggregate(4190, "min(pg_lsn) -> pg_lsn", kMin, kMinSummary),
    aggregate(2135, "min(real) -> real", kMin, kMinSummary),
    aggregate(2133, "min(smallint) -> smallint", kMin, kMinSummary),
    aggregate(2145, "min(text) -> text", kMin, kMinSummary),
    aggregate(2798, "min(tid) -> tid", kMin, kMinSummary),
    aggregate(2140, "min(time with time zone) -> time with time zone", kMin, kMinSummary),
    aggregate(2139, "min(time without time zone) -> time without time zone", kMin, kMinSummary),
    aggregate(2143, "min(timestamp with time zone) -> timestamp with time zone", kMin, kMinSummary),
    aggregate(2142, "min(timestamp without time zone) -> timestamp without time zone", kMin,
              kMinSummary),
    aggregate(5100, "min(xid8) -> xid8", kMin, kMinSummary),
    aggregate(2051, "min(anyarray) -> anyarray", kMin, kMinSummary),
    aggregate(3527, "min(anyenum) -> anyenum", kMin, kMinSummary),
    aggregate(2115, "max(bigint) -> bigint", kMax, kMaxSummary),
    aggregate(2244, "max(character) -> character", kMax, kMaxSummary),
    aggregate(2122, "max(date) -> date", kMax, kMaxSummary),
    aggregate(2120, "max(double precision) -> double precision", kMax, kMaxSummary),
    aggregate(2116, "max(integer) -> integer", kMax, kMaxSummary),
    aggregate(3564, "max(inet) -> inet", kMax, kMaxSummary),
    aggregate(2128, "max(interval) -> interval", kMax, kMaxSummary),
    aggregate(2125, "max(money) -> money", kMax, kMaxSummary),
    aggregate(2130, "max(numeric) -> numeric", kMax, kMaxSummary),
    aggregate(2118, "max(oid) -> oid", kMax, kMaxSummary),
    aggregate(4189, "max(pg_lsn) -> pg_lsn", kMax, kMaxSummary),
    aggregate(2119, "max(real) -> real", kMax, kMaxSummary),
    aggregate(2117, "max(smallint) -> smallint", kMax, kMaxSummary),
    aggregate(2129, "max(text) -> text", kMax, kMaxSummary),
    aggregate(2797, "max(tid) -> tid", kMax, kMaxSummary),
    aggregate(2124, "max(time with time zone) -> time with time zone", kMax, kMaxSummary),
    aggregate(2123, "max(time without time zone) -> time without time zone", kMax, kMaxSummary),
    aggregate(2127, "max(timestamp with time zone) -> timestamp with time zone", kMax, kMaxSummary),
    aggregate(2126, "max(timestamp without time zone) -> timestamp without time zone", kMax,
              kMaxSummary),
    aggregate(5099, "max(xid8) -> xid8", kMax, kMaxSummary),
    aggregate(2050, "max(anyarray) -> anyarray", kMax, kMaxSummary),
    aggregate(3526, "max(anyenum) -> anyenum", kMax, kMaxSummary),
    aggregate(15848, "min(bytea) -> bytea", kMin, kMinSummary),
    aggregate(15849, "max(bytea) -> bytea", kMax, kMaxSummary),
    aggregate(15861, "min(record) -> record", kMin, kMinSummary),
    aggregate(15862, "max(record) -> record", kMax, kMaxSummary),
    aggregate(15850, "any_value(anyelement) -> anyelement", Extreme<true, true>::kCode,
              "An arbitrary one of the non-null input values."),
    aggregate(2236, "bit_and(smallint) -> smallint", kFold<std::int16_t, Fold::kAnd>,
              "Bitwise AND of the non-null input values."),
    aggregate(2238, "bit_and(integer) -> integer", kFold<std::int32_t, Fold::kAnd>,
              "Bitwise AND of the non-null input values."),
    aggregate(2240, "bit_and(bigint) -> bigint", kFold<std::int64_t, Fold::kAnd>,
              "Bitwise AND of the non-null input values."),
    aggregate(2237, "bit_or(smallint) -> smallint", kFold<std::int16_t, Fold::kOr>,
              "Bitwise OR of the non-null input values."),
    aggregate(2239, "bit_or(integer) -> integer", kFold<std::int32_t, Fold::kOr>,
              "Bitwise OR of the non-null input values."),
    aggregate(2241, "bit_or(bigint) -> bigint", kFold<std::int64_t, Fold::kOr>,
              "Bitwise OR of the non-null input values."),
    aggregate(6164, "bit_xor(smallint) -> smallint", kFold<std::int16_t, Fold::kXor>,
              "Bitwise exclusive OR of the non-null input values."),
    aggregate(6165, "bit_xor(integer) -> integer", kFold<std::int32_t, Fold::kXor>,
              "Bitwise exclusive OR of the non-null input values."),
    aggregate(6166, "bit_xor(bigint) -> bigint", kFold<std::int64_t, Fold::kXor>,
              "Bitwise exclusive OR of the non-null input values."),
    aggregate(2517, "bool_and(boolean) -> boolean", kFold<bool, Fold::kAnd>,
              "True if all non-null input values are true.",
              {"SELECT bool_and(x) FROM (VALUES (true), (false)) t(x)", "f"}),
    aggregate(2519, "every(boolean) -> boolean", kFold<bool, Fold::kAnd>,
              "True if all non-null input values are true."),
    aggregate(2518, "bool_or(boolean) -> boolean", kFold<bool, Fold::kOr>,
              "True if any input value is true.",
              {"SELECT bool_or(x) FROM (VALUES (true), (false)) t(x)", "t"}),
    non_strict_aggregate(
        aggregate(3538, "string_agg(text, text) -> text", kJoin,
                  "Concatenates the non-null input strings, separated by a delimiter.",
                  {"SELECT string_agg(x, ',') FROM (VALUES ('a'), ('b')) t(x)", "a,b"})),
    non_strict_aggregate(
        aggregate(3545, "string_agg(bytea, bytea) -> bytea", kJoin,
                  "Concatenates the non-null input byte strings, separated by a delimiter.")),
};

}  // namespace

std::span<const AggregateSpec> extreme_aggregates() {
    return kExtremes;
}

}  // namespace aerolith
