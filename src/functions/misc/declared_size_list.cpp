#include "functions/families.h"
#include "functions/misc/declared_size.h"
#include "functions/spec.h"
#include "functions/vectorise.h"
#include "types/record/record.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::int32_t kTypmodHeader = 4;

template <std::optional<std::int32_t> (*measure)(const Type&)>
std::optional<std::int32_t> by_oid(std::int32_t oid, std::int32_t typmod) {
    return measure({static_cast<Oid>(oid), typmod});
}

bool interval_type(std::int32_t oid, std::int32_t typmod, std::string& out) {
    const std::string fields(interval_fields({static_cast<Oid>(oid), typmod}));
    out += fields;
    return !fields.empty();
}

Result<RecordField> catalog_row_field(std::string_view row, std::string_view name, Oid type) {
    for (const RecordField& field : read_record(row))
        if (field.name == name && field.type == type) return field;
    return error(SqlState::kDatatypeMismatch, "record has no field \"{}\" of type {}", name,
                 format_type({type}));
}

/// Returns a column's type (`result` is oid) or type modifier (int4) from its rows of pg_attribute and pg_type. A domain
/// is reported as its base type.
template <Oid result>
Result<std::optional<std::int32_t>> true_column_type(std::string_view attribute,
                                                     std::string_view type) {
    constexpr bool kIsOid = result == type_oid::kOid;
    const RecordField base = TRY(catalog_row_field(type, "typbasetype", type_oid::kOid));
    const bool is_domain = !base.is_null && base.value.as<std::int32_t>() != 0;
    const RecordField field =
        TRY(is_domain ? catalog_row_field(type, kIsOid ? "typbasetype" : "typtypmod", result)
                      : catalog_row_field(attribute, kIsOid ? "atttypid" : "atttypmod", result));
    return field.is_null ? std::nullopt : std::optional(field.value.as<std::int32_t>());
}

constexpr FunctionSpec kDeclaredSizeFunctions[] = {
    internal(15922, "information_schema._pg_char_max_length(oid, integer) -> integer",
             vectorise<by_oid<character_maximum_length>>),
    internal(15923, "information_schema._pg_char_octet_length(oid, integer) -> integer",
             vectorise<by_oid<character_octet_length>>),
    internal(15924, "information_schema._pg_numeric_precision(oid, integer) -> integer",
             vectorise<by_oid<numeric_precision>>),
    internal(15925, "information_schema._pg_numeric_precision_radix(oid, integer) -> integer",
             vectorise<by_oid<numeric_precision_radix>>),
    internal(15926, "information_schema._pg_numeric_scale(oid, integer) -> integer",
             vectorise<by_oid<numeric_scale>>),
    internal(15927, "information_schema._pg_datetime_precision(oid, integer) -> integer",
             vectorise<by_oid<datetime_precision>>),
    internal(15928, "information_schema._pg_interval_type(oid, integer) -> text",
             vectorise<interval_type>),
    internal(15929, "information_schema._pg_truetypid(record, record) -> oid",
             vectorise<true_column_type<type_oid::kOid>>),
    internal(15930, "information_schema._pg_truetypmod(record, record) -> integer",
             vectorise<true_column_type<type_oid::kInt4>>),
};

constexpr Oid kVarbit = 1562;

bool is_binary_number(Oid oid) {
    return oid == type_oid::kInt2 || oid == type_oid::kInt4 || oid == type_oid::kInt8 ||
           oid == type_oid::kFloat4 || oid == type_oid::kFloat8;
}

}  // namespace

std::optional<std::int32_t> character_maximum_length(const Type& type) {
    const bool counts = type.oid == type_oid::kVarchar || type.oid == type_oid::kBpchar;
    if (counts && type.typmod >= kTypmodHeader) return type.typmod - kTypmodHeader;
    const bool counts_bits = type.oid == type_oid::kBit || type.oid == kVarbit;
    return counts_bits && type.typmod >= 0 ? std::optional(type.typmod) : std::nullopt;
}

std::optional<std::int32_t> character_octet_length(const Type& type) {
    constexpr std::int32_t kBytesPerCharacter = 4, kLongestText = 1 << 30;
    if (type.oid != type_oid::kVarchar && type.oid != type_oid::kBpchar &&
        type.oid != type_oid::kText)
        return std::nullopt;
    const std::optional<std::int32_t> length = character_maximum_length(type);
    return length ? *length * kBytesPerCharacter : kLongestText;
}

std::optional<std::int32_t> numeric_precision(const Type& type) {
    switch (type.oid) {
        case type_oid::kInt2:
            return 16;
        case type_oid::kInt4:
            return 32;
        case type_oid::kInt8:
            return 64;
        case type_oid::kFloat4:
            return 24;
        case type_oid::kFloat8:
            return 53;
        case type_oid::kNumeric:
            if (type.typmod >= kTypmodHeader) return (type.typmod - kTypmodHeader) >> 16 & 0xFFFF;
            return std::nullopt;
        default:
            return std::nullopt;
    }
}

std::optional<std::int32_t> numeric_precision_radix(const Type& type) {
    if (is_binary_number(type.oid)) return 2;
    return type.oid == type_oid::kNumeric ? std::optional(10) : std::nullopt;
}

std::optional<std::int32_t> numeric_scale(const Type& type) {
    if (type.oid == type_oid::kInt2 || type.oid == type_oid::kInt4 || type.oid == type_oid::kInt8)
        return 0;
    if (type.oid != type_oid::kNumeric || type.typmod < kTypmodHeader) return std::nullopt;
    return (type.typmod - kTypmodHeader) & 0x7FF;
}

std::optional<std::int32_t> datetime_precision(const Type& type) {
    constexpr std::int32_t kMicroseconds = 6, kAnyPrecision = 0xFFFF;
    switch (type.oid) {
        case type_oid::kDate:
            return 0;
        case type_oid::kTime:
        case type_oid::kTimetz:
        case type_oid::kTimestamp:
        case type_oid::kTimestamptz:
            return type.typmod >= 0 ? type.typmod : kMicroseconds;
        case type_oid::kInterval: {
            const std::int32_t digits = type.typmod & 0xFFFF;
            return type.typmod < 0 || digits == kAnyPrecision ? kMicroseconds : digits;
        }
        default:
            return std::nullopt;
    }
}

std::string interval_fields(const Type& type) {
    if (type.oid != type_oid::kInterval) return {};
    std::string text = format_type(type).substr(std::string_view("interval").size());
    text.erase(0, text.find_first_not_of("()0123456789"));
    for (char& c : text) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    return text.starts_with(' ') ? text.substr(1) : std::string();
}

std::span<const FunctionSpec> declared_size_functions() {
    return kDeclaredSizeFunctions;
}

}  // namespace aerolith
