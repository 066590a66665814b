// The hash functions of PostgreSQL's hash operator classes, which applications call to derive lock keys and shard
// numbers. Their results equal PostgreSQL's on a little-endian machine, except for enums.
#include <bit>
#include <cmath>

#include "common/bytes.h"
#include "common/stop_point.h"
#include "functions/families.h"
#include "functions/misc/acl_item.h"
#include "functions/misc/extended_hash.h"
#include "functions/spec.h"
#include "functions/text/text_functions.h"
#include "functions/vectorise.h"
#include "types/array/array.h"
#include "types/json/jsonb.h"
#include "types/numeric/numeric.h"
#include "types/range/bound_order.h"
#include "types/range/multirange.h"
#include "types/record/record.h"
#include "types/text/collation.h"
#include "types/text/database_encoding.h"
#include "types/type_info.h"
#include "types/user_defined/class_calls.h"
#include "types/user_defined/user_defined_type.h"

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

std::int64_t hash_database_text(std::string_view text, std::int64_t seed) {
    std::string buffer;
    return hash_text_extended(database_bytes(text, buffer), seed);
}

std::int64_t hash_padded_text(std::string_view text, std::int64_t seed) {
    return hash_database_text(text.substr(0, text.find_last_not_of(' ') + 1), seed);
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

/// Hashes the address family, and then the stored form: the prefix length and the address.
std::int64_t hash_network_address(std::string_view stored, std::int64_t seed) {
    constexpr std::size_t kIpv4Bytes = 5;
    return hash_text_extended(std::string(1, stored.size() == kIpv4Bytes ? 2 : 3).append(stored),
                              seed);
}

std::int64_t hash_oid_vector(const ArrayView& oids, std::int64_t seed) {
    std::string bytes;
    for (ArrayView::Cursor oid = oids.elements(); oid.next();)
        append_little(bytes, oid.datum().as<std::int32_t>());
    return hash_text_extended(bytes, seed);
}

/// A tid is stored as big-endian 16-bit words.
std::int64_t hash_row_place(std::string_view stored, std::int64_t seed) {
    std::string words(stored);
    for (std::size_t at = 1; at < words.size(); at += 2) std::swap(words[at - 1], words[at]);
    return hash_text_extended(words, seed);
}

/// Returns whether PostgreSQL has no hash function for a built-in type.
bool lacks_hash_function(const TypeInfo& type) {
    return type.oid < kFirstUserOid &&
           (!type.hash || type.category == 'V' || type.name == "money" || type.name == "tsvector" ||
            type.name == "tsquery");
}

/// Returns nullopt for a container, and for a type without a hash function.
std::optional<std::int64_t> hash_scalar_value(const TypeInfo& type, Datum value,
                                              std::int64_t seed) {
    using namespace type_oid;
    constexpr Oid kHashedOidVector = 30, kHashedCidr = 650, kHashedMacaddr8 = 774, kHashedTid = 27,
                  kHashedMacaddr = 829, kHashedInet = 869;
    switch (type.oid) {
        case kBool:
            return hash_whole_number<std::int32_t>(value.as<bool>(), seed);
        case kInt2:
            return hash_whole_number(value.as<std::int16_t>(), seed);
        case kFloat4:
            return hash_real_number(value.as<float>(), seed);
        case kFloat8:
            return hash_real_number(value.as<double>(), seed);
        case kNumeric:
            return hash_numeric_digits(value.as<std::string_view>(), seed);
        case kChar:
            return hash_single_byte(value.as<std::string_view>(), seed);
        case kBpchar:
            return hash_padded_text(value.as<std::string_view>(), seed);
        case kUuid:
            return hash_representation(value.as<Uuid>(), seed);
        case kInterval:
            return hash_interval_length(value.as<Interval>(), seed);
        case kTimetz:
            return hash_whole_number(value.as<Interval>().microseconds, seed) ^
                   hash_whole_number(value.as<Interval>().days, seed);
        case kHashedInet:
        case kHashedCidr:
            return hash_network_address(value.as<std::string_view>(), seed);
        case kHashedTid:
            return hash_row_place(value.as<std::string_view>(), seed);
        case kHashedOidVector:
            return hash_oid_vector(ArrayView(value.as<std::string_view>()), seed);
        case kText:
        case kVarchar:
        case kName:
            return hash_database_text(value.as<std::string_view>(), seed);
        case kBytea:
        case kHashedMacaddr:
        case kHashedMacaddr8:
            return hash_text_extended(value.as<std::string_view>(), seed);
        default:
            if (type.extended_hash) return type.extended_hash(value.as<std::string_view>(), seed);
            if (type.physical == Physical::kInt32)
                return hash_whole_number(value.as<std::int32_t>(), seed);
            if (type.physical == Physical::kInt64)
                return hash_whole_number(value.as<std::int64_t>(), seed);
            return std::nullopt;
    }
}

/// Hashes a value of any type. With the seed 0, the low half of the result is the 32-bit hash.
struct SeededHasher {
    Result<std::uint64_t> of(Oid oid, Datum value) const {
        const TypeInfo& type = type_info(base_type({oid}).oid);
        if (!type.is_array() && lacks_hash_function(type)) return unhashable(type);
        if (collation && !collation->is_deterministic && type.category == 'S') {
            std::string key;
            bounds->append_string_key(type.oid, value, *collation, key);
            return static_cast<std::uint64_t>(hash_text_extended(key, seed));
        }
        if (const auto scalar = hash_scalar_value(type, value, seed))
            return static_cast<std::uint64_t>(*scalar);
        if (type.is_array()) return of_array(ArrayView(value.as<std::string_view>()));
        if (type.kind == 'c' || type.oid == type_oid::kRecord)
            return of_record(type, value.as<std::string_view>());
        if (type.kind == 'r') return of_range(load_range(value.as<std::string_view>()));
        if (type.kind == 'm') return of_multirange(load_multirange(value.as<std::string_view>()));
        if (type.oid == type_oid::kJsonb) return of_jsonb(JsonbView(value.as<std::string_view>()));
        return unhashable(type);
    }

    /// Hashes an element, field or bound, whose type may have a user-defined default class.
    Result<std::uint64_t> of_member(Oid type, Datum value) const {
        const Oid chosen = default_class_of(type, ClassMethod::kHash);
        // Values that a default B-tree class considers equal could have different built-in hashes.
        if (!chosen && default_class_of(type)) return unhashable(type_info(type));
        if (!chosen) return of(type, value);
        return TRY(class_calls_for(type))
            ->hash(chosen, type, value, is_extended ? std::optional(seed) : std::nullopt);
    }

    Error unhashable(const TypeInfo& type) const {
        return error(SqlState::kUndefinedFunction,
                     "could not identify {} hash function for type {}",
                     is_extended ? "an extended" : "a", type.sql_name);
    }

    Result<std::uint64_t> of_array(const ArrayView& array) const {
        if (lacks_hash_function(array.element_info()) && !equality_class_of(array.element_type()))
            return unhashable(array.element_info());
        std::uint64_t hash = 1;
        for (ArrayView::Cursor element = array.elements(); element.next();) {
            stop_point();
            hash *= 31;
            if (!element.is_null()) hash += TRY(of_member(array.element_type(), element.datum()));
        }
        return hash;
    }

    Result<std::uint64_t> of_record(const TypeInfo& type, std::string_view record) const {
        SeededHasher inner = *this;
        std::size_t position = 0;
        std::uint64_t hash = 0;
        for (const RecordField& field : read_record(record)) {
            hash *= 31;
            if (bounds) inner.collation = bounds->field_collation(type, position++);
            if (!field.is_null) hash += TRY(inner.of_member(field.type, field.value));
        }
        return hash;
    }

    Result<std::uint64_t> of_range(const Range& range) const {
        const BoundOrder order(*range.facts);
        const SeededHasher inner{seed, is_extended, &order, order.ordering().collation};
        auto hash =
            static_cast<std::uint64_t>(hash_whole_number<std::int32_t>(flags_of(range), seed));
        if (!range.is_empty && !range.lower.is_infinite)
            hash ^= TRY(inner.of_member(range.facts->element, range.lower.value));
        hash = rotate_halves(hash);
        if (!range.is_empty && !range.upper.is_infinite)
            hash ^= TRY(inner.of_member(range.facts->element, range.upper.value));
        return hash;
    }

    Result<std::uint64_t> of_multirange(const Multirange& ranges) const {
        std::uint64_t hash = 1;
        for (const Range& range : ranges.ranges) hash = hash * 31 + TRY(of_range(range));
        return hash;
    }

    /// A scalar document is hashed like an array of one element.
    std::uint64_t of_jsonb(JsonbView document) const {
        if (!document.is_scalar() && document.size() == 0) return static_cast<std::uint64_t>(seed);
        return with_json(document.is_scalar() ? kJsonArrayMark : 0, document);
    }

    std::uint64_t with_json(std::uint64_t hash, JsonbView value) const {
        stop_point();
        if (value.is_scalar()) return rotate_halves(hash) ^ of_json_scalar(value);
        hash ^= value.is_array() ? kJsonArrayMark : kJsonObjectMark;
        for (std::size_t at = 0; at < value.size(); ++at) {
            if (value.is_object())
                hash = rotate_halves(hash) ^
                       static_cast<std::uint64_t>(hash_database_text(value.key(at), seed));
            hash = with_json(hash, value.is_object() ? value.member(at) : value.item(at));
        }
        return hash;
    }

    std::uint64_t of_json_scalar(JsonbView value) const {
        if (value.kind() == JsonKind::kNull) return static_cast<std::uint64_t>(seed) + 1;
        if (value.kind() == JsonKind::kString)
            return static_cast<std::uint64_t>(hash_database_text(value.text(), seed));
        if (value.kind() == JsonKind::kNumber) {
            std::string number;
            encode_numeric(jsonb_number(value), number);
            return static_cast<std::uint64_t>(hash_numeric_digits(number, seed));
        }
        const bool truth = value.kind() == JsonKind::kTrue;
        if (seed == 0) return truth ? 2 : 4;
        return static_cast<std::uint64_t>(hash_whole_number<std::int32_t>(truth, seed));
    }

    static std::uint64_t rotate_halves(std::uint64_t hash) {
        return std::uint64_t{std::rotl(static_cast<std::uint32_t>(hash >> 32), 1)} << 32 |
               std::rotl(static_cast<std::uint32_t>(hash), 1);
    }
    static constexpr std::uint64_t kJsonArrayMark = 0x4000000040000000,
                                   kJsonObjectMark = 0x2000000020000000;

    std::int64_t seed;
    bool is_extended;
    // Set within the bounds of a range. Elsewhere the planner has already replaced strings by their keys.
    const BoundOrder* bounds = nullptr;
    const Collation* collation = nullptr;
};

Status hash_by_type(EvalContext&, std::span<const Vector> arguments, std::size_t count,
                    Vector& out) {
    detail::propagate_nulls(arguments, count, out);
    const bool is_extended = arguments.size() == 2;
    for (std::size_t row = 0; row < count; ++row) {
        if (out.is_null(row)) continue;
        const SeededHasher hasher{is_extended ? arguments[1].at(row).as<std::int64_t>() : 0,
                                  is_extended};
        const std::uint64_t hash = TRY(hasher.of(arguments[0].type().oid, arguments[0].at(row)));
        out.set(row, is_extended ? Datum::of(static_cast<std::int64_t>(hash))
                                 : Datum::of(static_cast<std::int32_t>(hash)));
    }
    return {};
}

Result<std::int64_t> hash_acl_item_extended(EvalContext& context, std::string_view text,
                                            std::int64_t seed) {
    const ParsedAclItem item = TRY(parse_acl_item_text(text, context));
    const auto sum = static_cast<std::uint32_t>(std::int64_t{item.grantee} + item.grantor +
                                                (item.grantable << 16 | item.granted));
    return seed == 0 ? sum : hash_representation(sum, seed);
}

Result<std::int32_t> hash_acl_item(EvalContext& context, std::string_view text) {
    return static_cast<std::int32_t>(TRY(hash_acl_item_extended(context, text, 0)));
}

#define TYPE_HASH(oid, extended_oid, name, extended, type)                                 \
    function(oid, name "(" type ") -> integer", hash_by_type, "32-bit hash of a value."),  \
        function(extended_oid, name extended "(" type ", bigint) -> bigint", hash_by_type, \
                 "64-bit hash of a value with a seed.")

constexpr FunctionSpec kTypeHashFunctions[] = {
    TYPE_HASH(449, 441, "hashint2", "extended", "smallint"),
    TYPE_HASH(450, 425, "hashint4", "extended", "integer"),
    TYPE_HASH(949, 442, "hashint8", "extended", "bigint"),
    TYPE_HASH(453, 445, "hashoid", "extended", "oid"),
    TYPE_HASH(451, 443, "hashfloat4", "extended", "real"),
    TYPE_HASH(452, 444, "hashfloat8", "extended", "double precision"),
    TYPE_HASH(432, 780, "hash_numeric", "_extended", "numeric"),
    TYPE_HASH(454, 446, "hashchar", "extended", "\"char\""),
    TYPE_HASH(455, 447, "hashname", "extended", "name"),
    TYPE_HASH(1080, 972, "hashbpchar", "extended", "character"),
    TYPE_HASH(2963, 3412, "uuid_hash", "_extended", "uuid"),
    TYPE_HASH(1688, 3409, "time_hash", "_extended", "time"),
    TYPE_HASH(2039, 3411, "timestamp_hash", "_extended", "timestamp"),
    TYPE_HASH(1697, 3418, "interval_hash", "_extended", "interval"),
    TYPE_HASH(3252, 3413, "pg_lsn_hash", "_extended", "pg_lsn"),
    TYPE_HASH(399, 778, "hashmacaddr", "extended", "macaddr"),
    TYPE_HASH(328, 781, "hashmacaddr8", "extended", "macaddr8"),
    TYPE_HASH(422, 779, "hashinet", "extended", "inet"),
    TYPE_HASH(2233, 2234, "hashtid", "extended", "tid"),
    TYPE_HASH(457, 776, "hashoidvector", "extended", "oidvector"),
    TYPE_HASH(1696, 3410, "timetz_hash", "_extended", "timetz"),
    TYPE_HASH(3515, 3414, "hashenum", "extended", "anyenum"),
    TYPE_HASH(4045, 3416, "jsonb_hash", "_extended", "jsonb"),
    TYPE_HASH(626, 782, "hash_array", "_extended", "anyarray"),
    TYPE_HASH(3902, 3417, "hash_range", "_extended", "anyrange"),
    TYPE_HASH(4278, 4279, "hash_multirange", "_extended", "anymultirange"),
    TYPE_HASH(6192, 6193, "hash_record", "_extended", "record"),
    // An aclitem holds the names of its roles, so their OIDs come from the catalog.
    stable(internal(329, "hash_aclitem(aclitem) -> integer", vectorise<hash_acl_item>)),
    stable(internal(777, "hash_aclitem_extended(aclitem, bigint) -> bigint",
                    vectorise<hash_acl_item_extended>)),
    // Added in PostgreSQL 18.
    TYPE_HASH(6413, 6414, "hashbytea", "extended", "bytea"),
    TYPE_HASH(6415, 6416, "hashdate", "extended", "date"),
    TYPE_HASH(6417, 6418, "hashbool", "extended", "boolean"),
    TYPE_HASH(6419, 6420, "hashxid", "extended", "xid"),
    TYPE_HASH(6421, 6422, "hashxid8", "extended", "xid8"),
    TYPE_HASH(6423, 6424, "hashcid", "extended", "cid"),
    TYPE_HASH(6425, 6426, "timestamptz_hash", "_extended", "timestamptz"),
};

#undef TYPE_HASH

}  // namespace

Result<std::uint64_t> extended_hash_of(Oid type, Datum value, std::uint64_t seed) {
    return SeededHasher{static_cast<std::int64_t>(seed), true}.of(type, value);
}

std::span<const FunctionSpec> type_hash_functions() {
    return kTypeHashFunctions;
}

}  // namespace aerolith
