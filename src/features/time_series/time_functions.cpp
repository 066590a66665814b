// The scalar functions and aggregates of the extension timescaledb. planner/bind/query/gap_fill.h fills the gaps.
#include "catalog/time_partitions.h"
#include "extensions/support/aggregates.h"
#include "features/time_series/calls.h"
#include "functions/aggregate/arena_string_buffer.h"
#include "functions/datetime/time_bucket.h"
#include "functions/datetime/zone_arithmetic.h"
#include "types/datetime/calendar.h"

namespace aerolith {
namespace {

/// Returns the buckets for the arguments of time_bucket() in one row, or nullopt if the result is NULL. After the width and the
/// time come a time zone, an origin and an offset, as their types show. They are optional only with a time zone.
Result<std::optional<TimeBuckets>> buckets_for(std::span<const Vector> arguments, std::size_t row,
                                               const FormatSettings& format) {
    const Value width = arguments[0].value(row);
    const bool is_date = arguments[1].type().oid == type_oid::kDate;
    std::optional<Zone> zone;
    std::optional<std::int64_t> origin;
    Interval offset{};
    if (width.is_null()) return std::optional<TimeBuckets>();
    for (const Vector& argument : arguments.subspan(2)) {
        const Value value = argument.value(row);
        if (value.is_null() && !zone) return std::optional<TimeBuckets>();
        if (value.is_null()) continue;
        if (value.type().oid == type_oid::kInterval)
            offset = value.as<Interval>();
        else if (argument.physical() == Physical::kBytes)
            zone = TRY(named_zone(value.as<std::string_view>(), format));
        else
            origin = is_date
                         ? std::clamp(time_of(value), kFirstDay, kTimestampEnd / kMicrosPerDay) *
                               kMicrosPerDay
                         : time_of(value);
    }
    if (width.type().oid != type_oid::kInterval)
        return std::optional(TRY(TimeBuckets::of_integer(time_of(width), origin.value_or(0))));
    if (is_date && width.as<Interval>().microseconds % kMicrosPerDay != 0)
        return Error(SqlState::kInvalidParameterValue, "interval must not have sub-day precision");
    return std::optional(
        TRY(TimeBuckets::of_interval(width.as<Interval>(), origin, std::move(zone), offset)));
}

/// The last `ignored` arguments are the bounds of time_bucket_gapfill().
template <std::size_t ignored>
Status time_bucket_kernel(EvalContext& context, std::span<const Vector> arguments,
                          std::size_t count, Vector& out) {
    arguments = arguments.first(arguments.size() - ignored);
    const Vector& times = arguments[1];
    const bool is_date = times.type().oid == type_oid::kDate,
               is_wide = times.physical() == physical_of<std::int64_t>();
    const bool varies = !arguments[0].is_constant() ||
                        !std::ranges::all_of(arguments.subspan(2), &Vector::is_constant);
    const VectorView view = times.view();
    std::optional<TimeBuckets> buckets;
    for (std::size_t row = 0; row < count; ++row) {
        if (!view.is_null(row) && (varies || !buckets))
            buckets = TRY(buckets_for(arguments, row, context.format()));
        if (view.is_null(row) || !buckets) {
            out.set_null(row);
        } else if (is_wide) {
            out.data<std::int64_t>()[row] = TRY(buckets->start_of(view.get<std::int64_t>(row)));
        } else if (const Value given = times.value(row);
                   is_date && is_infinite_date(given.as<std::int32_t>())) {
            out.set_value(row, given);
        } else {
            const std::int64_t unit = is_date ? kMicrosPerDay : 1, time = time_of(given);
            const Value start =
                is_date && time >= kTimestampEnd / unit
                    ? Value::null(out.type())
                    : time_value(out.type(), floor_div(TRY(buckets->start_of(time * unit)), unit));
            if (start.is_null())
                return Error(SqlState::kDatetimeFieldOverflow, "timestamp out of range");
            out.set_value(row, start);
        }
    }
    return {};
}

/// Without gaps, locf() and interpolate() have nothing to fill.
Status first_argument(EvalContext&, std::span<const Vector> arguments, std::size_t, Vector& out) {
    out = arguments[0];
    return {};
}

/// A value of any type in an aggregate state.
struct HeldValue {
    bool is_null = true, is_bytes = false;
    Datum scalar;
    ArenaStringBuffer text;

    Datum datum() const {
        return is_bytes ? Datum::of(std::string_view(text.text, text.size)) : scalar;
    }
    Status assign(Datum value, bool has_bytes, Arena& arena) {
        is_null = false;
        is_bytes = has_bytes;
        scalar = has_bytes ? Datum() : value;
        text.size = 0;
        return has_bytes ? text.append(value.as<std::string_view>(), arena) : Status();
    }
    Status assign(const Vector& values, std::size_t row, Arena& arena) {
        is_null = true;
        return values.is_null(row)
                   ? Status()
                   : assign(values.at(row), values.physical() == Physical::kBytes, arena);
    }
    Status assign(const HeldValue& other, Arena& arena) {
        is_null = true;
        return other.is_null ? Status() : assign(other.datum(), other.is_bytes, arena);
    }

    template <class Archive>
    void fields(Archive& archive) {
        auto bits = std::bit_cast<__int128>(scalar);
        const char* bytes = text.text;
        archive(is_null, is_bytes, bits);
        archive.bytes(bytes, text.size);
        if constexpr (Archive::kReads) {
            scalar = std::bit_cast<Datum>(bits);
            text.text = const_cast<char*>(bytes);
            text.room = text.size;
        }
    }
};

/// The value at the earliest or, if `sign` is 1, the latest time that is not NULL.
template <int sign>
struct ValueAtExtreme {
    Oid time_type = kInvalidOid;
    HeldValue value, time;

    bool is_beaten_by(Datum other) const {
        return time.is_null || sign * type_info(time_type).compare(other, time.datum()) > 0;
    }
    Status add(std::span<const Vector> arguments, std::size_t row, Arena& arena) {
        if (arguments[1].is_null(row)) return {};
        time_type = arguments[1].type().oid;
        if (time.is_null &&
            (!type_info(time_type).compare || type_info(time_type).collation != kInvalidOid))
            return not_supported(
                fmt::format("first() or last() by a value of type {}", format_type({time_type})));
        if (!is_beaten_by(arguments[1].at(row))) return {};
        TRY(value.assign(arguments[0], row, arena));
        return time.assign(arguments[1], row, arena);
    }
    Status merge(const ValueAtExtreme& other, Arena& arena) {
        if (other.time.is_null || !is_beaten_by(other.time.datum())) return {};
        time_type = other.time_type;
        TRY(value.assign(other.value, arena));
        return time.assign(other.time, arena);
    }
    void finish(Vector& out, std::size_t row) const {
        value.is_null ? out.set_null(row) : out.set(row, value.datum());
    }
    void fields(auto& archive) { archive(time_type, value, time); }
};

}  // namespace

void add_time_functions(std::vector<NativeFunction>& functions) {
    constexpr unsigned kOnNull = NativeFunction::kCalledOnNull;
    const auto add = [&](std::string declaration, ScalarKernel kernel, unsigned traits = 0) {
        functions.push_back({std::move(declaration), kernel, {}, traits});
    };
    for (const std::string_view type :
         {"int2", "int4", "int8", "date", "timestamp", "timestamptz"}) {
        const bool is_integer = type.starts_with("int");
        const std::string_view width = is_integer ? type : "interval";
        add(fmt::format("time_bucket(bucket_width {1}, ts {0}) -> {0}", type, width),
            time_bucket_kernel<0>);
        add(fmt::format("time_bucket(bucket_width {1}, ts {0}, offset {1}) -> {0}", type, width),
            time_bucket_kernel<0>);
        if (!is_integer)
            add(fmt::format("time_bucket(bucket_width interval, ts {0}, origin {0}) -> {0}", type),
                time_bucket_kernel<0>);
        add(fmt::format("time_bucket_gapfill(bucket_width {1}, ts {0}, start {0} = NULL, finish "
                        "{0} = NULL) -> {0}",
                        type, width),
            time_bucket_kernel<2>, kOnNull | NativeFunction::kStable);
    }
    add("time_bucket(bucket_width interval, ts timestamptz, timezone text, origin timestamptz = "
        "NULL, offset interval = NULL) -> timestamptz",
        time_bucket_kernel<0>, kOnNull);
    add("time_bucket_gapfill(bucket_width interval, ts timestamptz, timezone text, start "
        "timestamptz = NULL, finish timestamptz = NULL) -> timestamptz",
        time_bucket_kernel<2>, kOnNull | NativeFunction::kStable);
    add("locf(value anyelement, prev anyelement = NULL, treat_null_as_missing bool = false) -> "
        "anyelement",
        first_argument, kOnNull | NativeFunction::kStable);
    for (const std::string_view type : {"int2", "int4", "int8", "float4", "float8"})
        add(fmt::format("interpolate(value {0}, prev record = NULL, next record = NULL) -> {0}",
                        type),
            first_argument, kOnNull | NativeFunction::kStable);
    functions.push_back(
        native_aggregate<ValueAtExtreme<-1>>("first(anyelement, any) -> anyelement"));
    functions.push_back(native_aggregate<ValueAtExtreme<1>>("last(anyelement, any) -> anyelement"));
}

}  // namespace aerolith
