// Converts the values of Parquet's logical types to SQL values.
#include <cmath>

#include "common/bytes.h"
#include "common/stop_point.h"
#include "copy/parquet/schema.h"
#include "types/datetime/calendar.h"
#include "types/numeric/numeric.h"
#include "types/text/utf8.h"
#include "types/type_info.h"

namespace aerolith::parquet {
namespace {

using Bytes = std::string_view;

Error value_out_of_range(const Field& leaf) {
    return error(leaf.nanos || leaf.type.oid == type_oid::kDate || leaf.storage == Storage::kInt96
                     ? SqlState::kDatetimeFieldOverflow
                     : SqlState::kNumericValueOutOfRange,
                 "a value of Parquet field \"{}\" is out of range for type {}", leaf.name,
                 format_type(leaf.type));
}

/// Rounds down, so that the order of values is kept.
__int128 micros_of(std::int64_t count, std::int64_t unit_nanos) {
    return unit_nanos == 1 ? floor_div(count, std::int64_t{1000})
                           : __int128{count} * (unit_nanos / 1000);
}

std::optional<Datum> timestamp_of(const Field& leaf, Datum stored) {
    __int128 micros = 0;
    if (leaf.storage == Storage::kInt96) {
        constexpr std::int64_t kJulianDayOfUnixEpoch = 2'440'588;
        const char* const bytes = stored.as<Bytes>().data();
        micros =
            micros_of(load_little<std::int64_t>(bytes), 1) +
            __int128{load_little<std::int32_t>(bytes + 8) - kJulianDayOfUnixEpoch} * kMicrosPerDay;
    } else {
        const auto count = stored.as<std::int64_t>();
        if (count == INT64_MAX || count <= -INT64_MAX)
            return Datum::of(count > 0 ? kTimestampInfinity : kTimestampMinusInfinity);
        micros = micros_of(count, leaf.nanos);
    }
    micros -= kUnixEpochMicros;
    if (micros < kTimestampFirst || micros >= kTimestampEnd) return std::nullopt;
    return Datum::of(static_cast<std::int64_t>(micros));
}

std::optional<Datum> date_of(std::int64_t days) {
    if (std::abs(days) >= INT32_MAX)
        return Datum::of(days > 0 ? kDateInfinity : kDateMinusInfinity);
    if (!is_valid_date(days - kUnixEpochDays)) return std::nullopt;
    return Datum::of(static_cast<std::int32_t>(days - kUnixEpochDays));
}

std::optional<Datum> time_of(const Field& leaf, std::int64_t count) {
    const __int128 micros = micros_of(count, leaf.nanos);
    if (micros < 0 || micros > kMicrosPerDay) return std::nullopt;
    return Datum::of(static_cast<std::int64_t>(micros));
}

std::optional<Datum> interval_of(Bytes stored) {
    const auto months = load_little<std::int32_t>(stored.data());
    const auto days = load_little<std::int32_t>(stored.data() + 4);
    if (months < 0 || days < 0) return std::nullopt;  // the fields are unsigned
    return Datum::of(
        Interval{std::int64_t{load_little<std::uint32_t>(stored.data() + 8)} * 1000, days, months});
}

float float_of_half(std::uint16_t half) {
    const int exponent = half >> 10 & 31, fraction = half & 1023;
    const float magnitude =
        exponent == 31 ? (fraction ? NAN : INFINITY)
                       : std::ldexp(static_cast<float>(exponent ? fraction + 1024 : fraction),
                                    std::max(exponent, 1) - 25);
    return half >> 15 ? -magnitude : magnitude;
}

/// Bytes hold a big-endian integer in two's complement. REQUIRES: `Integer` can hold the value.
template <class Integer>
Integer unscaled_of(const Field& leaf, Datum stored) {
    if (leaf.storage == Storage::kInt32 || leaf.storage == Storage::kInt64) {
        const auto value = stored.as<std::int64_t>();
        return leaf.is_unsigned ? Integer(static_cast<std::uint64_t>(value)) : Integer(value);
    }
    const auto bytes = stored.as<Bytes>();
    Integer unscaled = !bytes.empty() && bytes[0] & 0x80 ? -1 : 0;
    for (const char byte : bytes) unscaled = unscaled * 256 + static_cast<std::uint8_t>(byte);
    return unscaled;
}

std::optional<Datum> numeric_of(const Field& leaf, Datum stored, Arena& arena) {
    constexpr std::size_t kMaxBytes = 512;
    constexpr int kMaxWideDigits = 38;
    const std::size_t size = leaf.width > 0 ? leaf.width : stored.as<Bytes>().size();
    const int precision = NumericModifier(leaf.type.typmod).precision;
    if (size <= sizeof(__int128) && precision <= kMaxWideDigits) {
        const WideNumeric number{unscaled_of<__int128>(leaf, stored), leaf.scale};
        if (number.magnitude() >= power_of_ten(precision)) return std::nullopt;
        return Datum::of(
            number.encode(static_cast<char*>(arena.allocate(WideNumeric::kMaxBytes, 1))));
    }
    if (size > kMaxBytes) return std::nullopt;
    const Numeric number = Numeric::of(unscaled_of<BigInteger>(leaf, stored), leaf.scale);
    if (digit_count(number) > precision) return std::nullopt;
    std::string bytes;
    encode_numeric(number, bytes);
    return Datum::of(arena.copy(bytes));
}

template <class Integer>
std::optional<Datum> narrowed(Datum stored) {
    const auto value = stored.as<std::int64_t>();
    if (!std::in_range<Integer>(value)) return std::nullopt;
    return Datum::of(static_cast<Integer>(value));
}

Status check_strings(const Field& leaf, std::span<const Datum> values) {
    WorkCounter work;
    std::string unused;
    for (const Datum& value : values) {
        work.add(value.as<Bytes>().size() + 1);
        TRY(check_utf8(value.as<Bytes>()));
        if (leaf.type.oid != type_oid::kJson) continue;
        unused.clear();
        TRY(type_info(type_oid::kJson).parse(value.as<Bytes>(), -1, FormatSettings(), unused));
    }
    return {};
}

}  // namespace

Status convert_stored(const Field& leaf, std::span<Datum> values, Arena& arena) {
    const auto convert = [&](const auto& function) -> Status {
        WorkCounter work;
        for (Datum& value : values) {
            work.add(1);
            const std::optional<Datum> result = function(value);
            if (!result) return value_out_of_range(leaf);
            value = *result;
        }
        return {};
    };
    switch (leaf.type.oid) {
        case type_oid::kInt2:
            return convert(narrowed<std::int16_t>);
        case type_oid::kInt4:
            return convert(narrowed<std::int32_t>);
        case type_oid::kInt8:
            if (!leaf.is_unsigned) return {};
            return convert(
                [](Datum value) { return Datum::of(value.as<std::int64_t>() & UINT32_MAX); });
        case type_oid::kFloat4:
            if (leaf.storage == Storage::kFloat) return {};
            return convert([](Datum value) {
                return Datum::of(
                    float_of_half(load_little<std::uint16_t>(value.as<Bytes>().data())));
            });
        case type_oid::kNumeric:
            return convert([&](Datum value) { return numeric_of(leaf, value, arena); });
        case type_oid::kDate:
            return convert([](Datum value) { return date_of(value.as<std::int64_t>()); });
        case type_oid::kTime:
            return convert([&](Datum value) { return time_of(leaf, value.as<std::int64_t>()); });
        case type_oid::kTimestamp:
        case type_oid::kTimestamptz:
            return convert([&](Datum value) { return timestamp_of(leaf, value); });
        case type_oid::kInterval:
            return convert([](Datum value) { return interval_of(value.as<Bytes>()); });
        case type_oid::kUuid:
            return convert(
                [](Datum value) { return Datum::of(load_little<Uuid>(value.as<Bytes>().data())); });
        case type_oid::kText:
        case type_oid::kJson:
            return check_strings(leaf, values);
        default:
            return {};
    }
}

}  // namespace aerolith::parquet
