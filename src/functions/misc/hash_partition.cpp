// The hash function of hash partitioning. Dumps load rows directly into partitions, so for the built-in types
// it must match PostgreSQL's: Bob Jenkins's lookup3 (2006), seeded, with a 64-bit result. The placement
// of stored rows depends on it, so it must never change.
#include "functions/misc/hash_partition.h"

#include <bit>

#include "common/bytes.h"
#include "functions/eval_context.h"
#include "functions/families.h"
#include "functions/misc/extended_hash.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"
#include "types/range/user_order.h"
#include "types/range/user_range.h"
#include "types/text/database_encoding.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

std::uint64_t hash_key_bytes(std::string_view bytes) {
    return static_cast<std::uint64_t>(
        hash_text_extended(bytes, static_cast<std::int64_t>(kPartitionHashSeed)));
}

/// Equal values hash equally regardless of the width of their integer type.
std::uint64_t hash_key_integer(std::int64_t value) {
    const auto high = static_cast<std::uint32_t>(value >> 32);
    const std::uint32_t folded = static_cast<std::uint32_t>(value) ^ (value < 0 ? ~high : high);
    std::string bytes;
    append_little(bytes, folded);
    return hash_key_bytes(bytes);
}

Status in_hash_partition(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                         Vector& out) {
    const Vector &moduli = arguments[1], &remainders = arguments[2];
    for (std::size_t row = 0; row < count; ++row) {
        if (arguments[0].is_null(row) || moduli.is_null(row) || remainders.is_null(row)) {
            out.set(row, Datum::of<bool>(false));
            continue;
        }
        const auto modulus = moduli.at(row).as<std::int32_t>();
        const auto remainder = remainders.at(row).as<std::int32_t>();
        TRY(check_hash_bound(modulus, remainder));
        std::uint64_t hash = 0;
        for (const Vector& key : arguments.subspan(3)) {
            if (key.is_null(row)) continue;
            hash = combine_key_hashes(
                hash, TRY(partition_column_hash(base_type(key.type()).oid, key.at(row))));
        }
        out.set(row, Datum::of<bool>(
                         std::cmp_equal(hash % static_cast<std::uint64_t>(modulus), remainder)));
    }
    return {};
}

constexpr FunctionSpec kHashPartitionFunctions[] = {
    on_null(
        internal(kInHashPartition,
                 "aerolith_in_hash_partition(oid, integer, integer, variadic \"any\") -> boolean",
                 in_hash_partition)),
};

}  // namespace

Result<std::uint64_t> partition_column_hash(Oid type, Datum value) {
    using namespace type_oid;
    if (type == kInt2) return hash_key_integer(value.as<std::int16_t>());
    if (type == kInt4 || type == kDate) return hash_key_integer(value.as<std::int32_t>());
    if (type == kInt8 || type == kTimestamp || type == kTimestamptz || type == kTime)
        return hash_key_integer(value.as<std::int64_t>());
    if (type == kBytea) return hash_key_bytes(value.as<std::string_view>());
    if (type == kText || type == kVarchar || type == kName || type == kBpchar) {
        auto text = value.as<std::string_view>();
        if (type == kBpchar) text = text.substr(0, text.find_last_not_of(' ') + 1);
        std::string buffer;
        return hash_key_bytes(database_bytes(text, buffer));
    }
    const TypeInfo& info = type_info(type);
    // The key's class is the built-in one, so a default class of the type itself must not change the hash.
    if (info.kind != 'e' && contains_user_order(info.is_array() ? info.element : type))
        return extended_hash_of(type, value, kPartitionHashSeed);
    if (!info.encode_key)
        return error(SqlState::kUndefinedFunction,
                     "could not identify an extended hash function for type {}",
                     format_type({type}));
    const TypeInfo& scalar = info.is_array() ? type_info(info.element) : info;
    const char kind = scalar.kind;
    if (type < kFirstUserOid || scalar.extended_hash || kind == 'r' || kind == 'm' || kind == 'c') {
        Result<std::uint64_t> hash = extended_hash_of(type, value, kPartitionHashSeed);
        // The key of a collated range is no substitute, because it depends on the ICU version.
        if (hash.ok() || hash.error().state() != SqlState::kUndefinedFunction ||
            !range_collation_versions(type).empty())
            return hash;
    }
    std::string key;
    info.encode_key(value, key);
    return hash_key_bytes(key);
}

Status check_hash_bound(std::int32_t modulus, std::int32_t remainder) {
    if (modulus <= 0)
        return Error(SqlState::kInvalidParameterValue,
                     "modulus for hash partition must be an integer value greater than zero");
    if (remainder >= 0 && remainder < modulus) return {};
    return error(
        SqlState::kInvalidParameterValue, "remainder for hash partition must be {}",
        remainder < 0 ? "an integer value greater than or equal to zero" : "less than modulus");
}

Result<std::uint64_t> partition_hash(const Value& key) {
    if (key.is_null()) return std::uint64_t{0};
    return combine_key_hashes(0,
                              TRY(partition_column_hash(base_type(key.type()).oid, key.datum())));
}

std::span<const FunctionSpec> hash_partition_functions() {
    return kHashPartitionFunctions;
}

}  // namespace aerolith
