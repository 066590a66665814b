#include "copy/parquet/schema.h"

#include "catalog/system_columns.h"
#include "common/clip_text.h"
#include "types/text/utf8.h"
#include "types/type_info.h"

namespace aerolith::parquet {
namespace {

/// The logical type of a field, in one form for both generations of annotations.
struct Annotation {
    logical::Kind kind = logical::kNone;
    std::int64_t precision = 0, scale = 0, bits = 0, nanos = 0;
    bool is_utc = true, is_unsigned = false;
};

Annotation converted_annotation(const Thrift& node) {
    using namespace converted;
    constexpr std::pair<int, logical::Kind> kPlain[] = {
        {kUtf8, logical::kString}, {kMap, logical::kMap},          {kMapKeyValue, logical::kMap},
        {kList, logical::kList},   {kEnum, logical::kEnum},        {kDate, logical::kDate},
        {kJson, logical::kJson},   {kInterval, logical::kInterval}};
    if (!node[element::kConverted].exists()) return {};
    const std::int64_t type = node[element::kConverted].integer;
    for (const auto& [number, kind] : kPlain)
        if (type == number) return {kind};
    if (type == kDecimal)
        return {logical::kDecimal, node[element::kPrecision].integer,
                node[element::kScale].integer};
    if (type >= kTimeMillis && type <= kTimestampMicros)
        return {.kind = type <= kTimeMicros ? logical::kTime : logical::kTimestamp,
                .nanos = type == kTimeMillis || type == kTimestampMillis ? 1'000'000 : 1000};
    if (type >= kUint8 && type <= kInt64)
        return {.kind = logical::kInteger,
                .bits = 8 << (type - kUint8) % 4,
                .is_unsigned = type <= kUint64};
    return {};
}

/// The logical type takes precedence, because writers also set a converted type for UTC on local timestamps.
Annotation annotation_of(const Thrift& node) {
    const std::vector<Thrift>& chosen = node[element::kLogical].items;
    if (chosen.empty() || chosen[0].id <= 0 || chosen[0].id > logical::kFloat16)
        return converted_annotation(node);
    const Thrift& type = chosen[0];
    Annotation found{static_cast<logical::Kind>(type.id)};
    if (found.kind == logical::kDecimal) {
        found.precision = type[decimal_type::kPrecision].integer;
        found.scale = type[decimal_type::kScale].integer;
    } else if (found.kind == logical::kInteger) {
        found.bits = type[integer_type::kBits].integer;
        found.is_unsigned = !type[integer_type::kIsSigned].integer;
    } else if (found.kind == logical::kTime || found.kind == logical::kTimestamp) {
        const Thrift& unit = type[time_type::kUnit];
        found.is_utc = type[time_type::kIsUtc].integer;
        found.nanos = unit[time_unit::kMillis].exists()   ? 1'000'000
                      : unit[time_unit::kMicros].exists() ? 1000
                      : unit[time_unit::kNanos].exists()  ? 1
                                                          : 0;
        if (found.nanos == 0) return {};
    }
    return found;
}

Type numeric_type(std::int64_t precision, std::int64_t scale) {
    return {type_oid::kNumeric, static_cast<std::int32_t>((precision << 16 | scale) + 4)};
}

Type integer_sql_type(const Field& leaf, const Annotation& given) {
    if (leaf.storage == Storage::kInt64)
        return given.is_unsigned ? numeric_type(20, 0) : Type{type_oid::kInt8};
    const std::int64_t bits = given.kind == logical::kInteger ? given.bits : 32;
    if (bits == 8 || (bits == 16 && !given.is_unsigned)) return {type_oid::kInt2};
    return {bits == 16 || !given.is_unsigned ? type_oid::kInt4 : type_oid::kInt8};
}

/// Returns a type with kInvalidOid if the annotation does not suit the storage.
Type sql_type_of(const Field& leaf, const Annotation& given) {
    using enum Storage;
    constexpr Oid kPlainTypes[] = {type_oid::kBool,      type_oid::kInt4,   type_oid::kInt8,
                                   type_oid::kTimestamp, type_oid::kFloat4, type_oid::kFloat8,
                                   type_oid::kBytea,     type_oid::kBytea};
    constexpr std::int64_t kMaxPrecision = 1000;
    const bool is_integer = leaf.storage == kInt32 || leaf.storage == kInt64;
    const bool is_bytes = leaf.storage == kByteArray || leaf.storage == kFixedBytes;
    const auto only_if = [](bool suits, Type type) { return suits ? type : Type{kInvalidOid}; };
    switch (given.kind) {
        case logical::kString:
        case logical::kEnum:
            return only_if(is_bytes, {type_oid::kText});
        case logical::kJson:
            return only_if(is_bytes, {type_oid::kJson});
        case logical::kDecimal:
            if (given.scale < 0 || given.precision < std::max<std::int64_t>(given.scale, 1) ||
                given.precision > kMaxPrecision)
                return {kInvalidOid};
            return only_if(is_integer || is_bytes, numeric_type(given.precision, given.scale));
        case logical::kDate:
            return only_if(leaf.storage == kInt32, {type_oid::kDate});
        case logical::kTime:
            return only_if(is_integer, {type_oid::kTime});
        case logical::kTimestamp:
            return only_if(leaf.storage == kInt64,
                           {given.is_utc ? type_oid::kTimestamptz : type_oid::kTimestamp});
        case logical::kInteger:
            return only_if(is_integer, integer_sql_type(leaf, given));
        case logical::kInterval:
            return only_if(is_bytes && leaf.width == 12, {type_oid::kInterval});
        case logical::kUuid:
            return only_if(is_bytes && leaf.width == 16, {type_oid::kUuid});
        case logical::kFloat16:
            return only_if(is_bytes && leaf.width == 2, {type_oid::kFloat4});
        default:
            return {kPlainTypes[static_cast<int>(leaf.storage)]};
    }
}

Status describe_leaf(const Thrift& node, const Annotation& given, Field& leaf) {
    constexpr std::int64_t kWidths[] = {0, 4, 8, 12, 4, 8, 0};
    const auto storage = static_cast<std::uint64_t>(node[element::kType].integer);
    const std::int64_t width =
        storage < std::size(kWidths) ? kWidths[storage] : node[element::kWidth].integer;
    if (!node[element::kType].exists() || storage > std::size(kWidths) ||
        (storage == std::size(kWidths) && (width <= 0 || width > INT32_MAX)))
        return corrupt(fmt::format("field \"{}\" has no valid type", leaf.name));
    leaf.storage = static_cast<Storage>(storage);
    leaf.width = static_cast<std::size_t>(width);
    leaf.type = sql_type_of(leaf, given);
    if (leaf.type.oid == kInvalidOid)
        return corrupt(fmt::format("field \"{}\" has an invalid logical type", leaf.name));
    leaf.scale = static_cast<int>(given.scale);
    leaf.nanos = given.nanos;
    leaf.is_unsigned = given.is_unsigned;
    return {};
}

/// Removes `count` fields with their descendants from `nodes`, which are in depth-first order.
Status take_children(std::span<const Thrift>& nodes, std::int64_t count, int depth, Field& parent) {
    constexpr int kMaxDepth = 100;
    if (depth > kMaxDepth) return corrupt("the schema is nested too deeply");
    for (parent.end_column = parent.first_column; count > 0; --count) {
        if (nodes.empty()) return corrupt("the schema is incomplete");
        const Thrift& node = nodes.front();
        nodes = nodes.subspan(1);
        if (!check_utf8(node[element::kName].bytes).ok()) return corrupt("a name is not in UTF-8");
        const std::int64_t occurs = node[element::kRepetition].integer;
        const Annotation given = annotation_of(node);
        Field& field = parent.children.emplace_back();
        field.name = node[element::kName].bytes;
        field.is_repeated = occurs == repetition::kRepeated;
        field.definition =
            static_cast<std::uint8_t>(parent.definition + (occurs != repetition::kRequired));
        field.repetition = static_cast<std::uint8_t>(parent.repetition + field.is_repeated);
        field.annotation = given.kind;
        field.first_column = parent.end_column;
        field.end_column = field.first_column + 1;
        if (const std::int64_t children = node[element::kChildren].integer; children > 0)
            TRY(take_children(nodes, children, depth + 1, field));
        else
            TRY(describe_leaf(node, given, field));
        parent.end_column = field.end_column;
    }
    return {};
}

}  // namespace

std::pair<const Field*, const Field*> Field::list_parts() const {
    if (annotation != logical::kList || children.size() != 1 || !children[0].is_repeated) return {};
    const Field& repeated = children[0];
    // Older writers have no level between the list and its element.
    const bool is_element = repeated.children.size() != 1 || repeated.children[0].is_repeated ||
                            repeated.name == "array" || repeated.name == name + "_tuple";
    return {&repeated, is_element ? &repeated : &repeated.children[0]};
}

bool Field::is_map() const {
    if (annotation != logical::kMap || children.size() != 1 || !children[0].is_repeated)
        return false;
    const std::vector<Field>& entry = children[0].children;
    return entry.size() == 2 && entry[0].is_leaf() && !entry[0].is_repeated;
}

Result<Field> read_schema(const Thrift& metadata) {
    const std::vector<Thrift>& all = metadata[file::kSchema].items;
    if (all.empty()) return corrupt("the schema is missing");
    std::span nodes = std::span(all).subspan(1);
    Field root;
    TRY(take_children(nodes, all[0][element::kChildren].integer, 0, root));
    constexpr std::size_t kMaxNameBytes = 63;
    for (std::size_t position = 0; Field & field : root.children) {
        ++position;
        field.column_name = field.name.empty() ? fmt::format("column{}", position)
                                               : std::string(clip_text(field.name, kMaxNameBytes));
        if (find_system_column(field.name)) field.column_name += '_';
    }
    return root;
}

FormatSettings exact_format(const FormatSettings& session) {
    return {.time_zone = session.time_zone, .fixed_offset_seconds = session.fixed_offset_seconds};
}

Type inferred_type(const Field& field) {
    const Field* const element = field.is_repeated ? &field : field.list_parts().second;
    const Field& scalar = element ? *element : field;
    if (!scalar.is_leaf()) return {type_oid::kJsonb};
    const Type type = scalar.type.oid == type_oid::kJson ? Type{type_oid::kJsonb} : scalar.type;
    return element ? Type{type_info(type.oid).array, type.typmod} : type;
}

}  // namespace aerolith::parquet
