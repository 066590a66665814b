// The hash functions of PostgreSQL's hash operator classes, which applications call to derive lock keys and shard
// numbers. Their results equal PostgreSQL's on a little-endian machine.
#include <cmath>

#include "common/bytes.h"
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

template <class T>
std::int64_t hash_representation(T value, std::int64_t seed) {
    return hash_text_extended({reinterpret_cast<const char*>(&value), sizeof value}, seed);
}

/// Equal numbers have the same hash in all integer types.
template <class T>
std::int64_t hash_whole_number(T number, std::int64_t seed) {
    const auto high = static_cast<std::uint32_t>(std::int64_t{number} >> 32);
    return hash_representation(static_cast<std::uint32_t>(number) ^ (number < 0 ? ~high : high),
                               seed);
}

template <class T>
std::int64_t hash_real_number(T number, std::int64_t seed) {
    if (number == 0) return seed;
    return hash_representation<double>(
        std::isnan(number) ? std::numeric_limits<double>::quiet_NaN() : number, seed);
}

std::int64_t hash_single_byte(std::string_view text, std::int64_t seed) {
    return hash_whole_number<std::int32_t>(text.empty() ? 0 : static_cast<signed char>(text[0]),
                                           seed);
}

std::int64_t hash_padded_text(std::string_view text, std::int64_t seed) {
    return hash_text_extended(text.substr(0, text.find_last_not_of(' ') + 1), seed);
}

std::int64_t hash_interval_length(Interval interval, std::int64_t seed) {
    constexpr std::uint64_t kMicrosecondsPerDay = 86'400'000'000;
    const auto days =
        static_cast<std::uint64_t>(std::int64_t{interval.months} * 30 + interval.days);
    return hash_whole_number(
        static_cast<std::int64_t>(days * kMicrosecondsPerDay +
                                  static_cast<std::uint64_t>(interval.microseconds)),
        seed);
}

/// Hashes the base-10000 digits and the weight, which the binary format provides, but not the sign or the scale.
std::int64_t hash_numeric_digits(std::string_view number, std::int64_t seed) {
    constexpr std::size_t kHeaderBytes = 8;
    constexpr std::uint16_t kNotFinite = 0xC000;
    std::string wire, digits;
    type_info(type_oid::kNumeric).send(Datum::of(number), wire);
    if (load_big<std::uint16_t>(wire.data() + 4) >= kNotFinite) return seed;
    if (wire.size() == kHeaderBytes)
        return static_cast<std::int64_t>(static_cast<std::uint64_t>(seed) - 1);
    for (std::size_t at = kHeaderBytes; at < wire.size(); at += 2)
        digits += {wire[at + 1], wire[at]};
    return hash_text_extended(digits, seed) ^ load_big<std::int16_t>(wire.data() + 2);
}

template <class T, std::int64_t (*hash)(T, std::int64_t)>
std::int32_t hash_without_seed(T value) {
    return static_cast<std::int32_t>(hash(value, 0));
}

#define TYPE_HASH(oid, extended_oid, name, extended, type, T, hash)                           \
    function(oid, name "(" type ") -> integer", vectorise<hash_without_seed<T, hash>>,        \
             "32-bit hash of a value, compatible with PostgreSQL."),                          \
        function(extended_oid, name extended "(" type ", bigint) -> bigint", vectorise<hash>, \
                 "64-bit hash of a value with a seed, compatible with PostgreSQL.")

constexpr FunctionSpec kTypeHashFunctions[] = {
    TYPE_HASH(449, 441, "hashint2", "extended", "smallint", std::int16_t,
              hash_whole_number<std::int16_t>),
    TYPE_HASH(450, 425, "hashint4", "extended", "integer", std::int32_t,
              hash_whole_number<std::int32_t>),
    TYPE_HASH(949, 442, "hashint8", "extended", "bigint", std::int64_t,
              hash_whole_number<std::int64_t>),
    TYPE_HASH(453, 445, "hashoid", "extended", "oid", std::int32_t,
              hash_whole_number<std::int32_t>),
    TYPE_HASH(451, 443, "hashfloat4", "extended", "real", float, hash_real_number<float>),
    TYPE_HASH(452, 444, "hashfloat8", "extended", "double precision", double,
              hash_real_number<double>),
    TYPE_HASH(432, 780, "hash_numeric", "_extended", "numeric", std::string_view,
              hash_numeric_digits),
    TYPE_HASH(454, 446, "hashchar", "extended", "\"char\"", std::string_view, hash_single_byte),
    TYPE_HASH(455, 447, "hashname", "extended", "name", std::string_view, hash_text_extended),
    TYPE_HASH(1080, 972, "hashbpchar", "extended", "character", std::string_view, hash_padded_text),
    TYPE_HASH(2963, 3412, "uuid_hash", "_extended", "uuid", Uuid, hash_representation<Uuid>),
    TYPE_HASH(1688, 3409, "time_hash", "_extended", "time", std::int64_t,
              hash_whole_number<std::int64_t>),
    TYPE_HASH(2039, 3411, "timestamp_hash", "_extended", "timestamp", std::int64_t,
              hash_whole_number<std::int64_t>),
    TYPE_HASH(1697, 3418, "interval_hash", "_extended", "interval", Interval, hash_interval_length),
    TYPE_HASH(3252, 3413, "pg_lsn_hash", "_extended", "pg_lsn", std::int64_t,
              hash_whole_number<std::int64_t>),
};

#undef TYPE_HASH

}  // namespace

std::span<const FunctionSpec> type_hash_functions() {
    return kTypeHashFunctions;
}

}  // namespace aerolith
