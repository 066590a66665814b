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
#include "functions/vectorise.h"
#include "types/range/user_order.h"
#include "types/range/user_range.h"
#include "types/text/database_encoding.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

class Lookup3 {
  public:
    static std::uint64_t of(std::string_view bytes) {
        Lookup3 hash(static_cast<std::uint32_t>(bytes.size()));
        hash.state_[0] += static_cast<std::uint32_t>(kPartitionHashSeed >> 32);
        hash.state_[1] += static_cast<std::uint32_t>(kPartitionHashSeed);
        hash.mix();
        for (; bytes.size() >= kBlock; bytes.remove_prefix(kBlock)) {
            hash.add(bytes.data());
            hash.mix();
        }
        // The lowest byte of the last word is left out.
        char rest[kBlock] = {};
        for (std::size_t i = 0; i < bytes.size(); ++i) rest[i < 8 ? i : i + 1] = bytes[i];
        hash.add(rest);
        return hash.finish();
    }

  private:
    static constexpr std::size_t kBlock = 12;

    explicit Lookup3(std::uint32_t size) { state_.fill(0x9e3779b9 + size + 3923095); }
    std::uint32_t& word(std::size_t at) { return state_[at % 3]; }
    void add(const char* block) {
        for (std::size_t i = 0; i < 3; ++i) word(i) += load_little<std::uint32_t>(block + 4 * i);
    }
    void mix() {
        for (std::size_t i = 0; const int bits : {4, 6, 8, 16, 19, 4}) {
            word(i) = (word(i) - word(i + 2)) ^ std::rotl(word(i + 2), bits);
            word(i + 2) += word(i + 1);
            ++i;
        }
    }
    std::uint64_t finish() {
        for (std::size_t i = 2; const int bits : {14, 11, 25, 16, 4, 14, 24}) {
            word(i) = (word(i) ^ word(i + 2)) - std::rotl(word(i + 2), bits);
            ++i;
        }
        return std::uint64_t{state_[1]} << 32 | state_[2];
    }

    std::array<std::uint32_t, 3> state_;
};

/// Equal values hash equally regardless of the width of their integer type.
std::uint64_t hash_integer(std::int64_t value) {
    const auto high = static_cast<std::uint32_t>(value >> 32);
    const std::uint32_t folded = static_cast<std::uint32_t>(value) ^ (value < 0 ? ~high : high);
    std::string bytes;
    append_little(bytes, folded);
    return Lookup3::of(bytes);
}

Result<std::uint64_t> hash_value(Oid type, Datum value) {
    using namespace type_oid;
    if (type == kInt2) return hash_integer(value.as<std::int16_t>());
    if (type == kInt4 || type == kDate) return hash_integer(value.as<std::int32_t>());
    if (type == kInt8 || type == kTimestamp || type == kTimestamptz || type == kTime)
        return hash_integer(value.as<std::int64_t>());
    if (type == kBytea) return Lookup3::of(value.as<std::string_view>());
    if (type == kText || type == kVarchar || type == kName || type == kBpchar) {
        auto text = value.as<std::string_view>();
        if (type == kBpchar) text = text.substr(0, text.find_last_not_of(' ') + 1);
        std::string buffer;
        return Lookup3::of(database_bytes(text, buffer));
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
    return Lookup3::of(key);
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
            hash =
                combine_key_hashes(hash, TRY(hash_value(base_type(key.type()).oid, key.at(row))));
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
    return hash_value(type, value);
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
    return combine_key_hashes(0, TRY(hash_value(base_type(key.type()).oid, key.datum())));
}

std::span<const FunctionSpec> hash_partition_functions() {
    return kHashPartitionFunctions;
}

}  // namespace aerolith
