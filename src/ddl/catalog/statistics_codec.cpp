#include "ddl/catalog/statistics_codec.h"

#include <algorithm>

#include "catalog/value_bytes.h"
#include "common/bytes.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::uint8_t kStatisticsFormat = 3;

/// Fixed-width values are stored in binary, so those of an enum survive the renaming of a label. Other values are stored
/// as text, because their binary form can contain type OIDs, which differ in a copy of the database.
void put_values(const std::vector<Value>& values, ByteWriter& out) {
    FormatSettings settings;
    out.put(static_cast<std::uint32_t>(values.size()));
    out.put(values.empty() ? kInvalidOid : values.front().type().oid);
    for (const Value& value : values) {
        std::string text;
        const TypeInfo& info = type_info(value.type().oid);
        if (info.physical == Physical::kBytes)
            info.print(value.datum(), settings, text);
        else
            text = value_bytes(value);
        out.put(std::string_view(text));
    }
}

/// Returns NULL if the type has been dropped, or no longer accepts the value.
Value decode_statistics_value(const TypeInfo* info, std::string_view stored) {
    if (!info) return Value();
    if (info->physical != Physical::kBytes)
        return stored.size() == physical_width(info->physical)
                   ? value_from_bytes({info->oid}, stored)
                   : Value();
    std::string bytes;
    if (!info->parse(stored, -1, FormatSettings(), bytes).ok()) return Value();
    return value_from_bytes({info->oid}, bytes);
}

Result<std::vector<Value>> get_values(ByteReader& in, const std::function<Oid(Oid)>& map_oid) {
    std::vector<Value> values;
    auto count = TRY(in.get<std::uint32_t>());
    Oid type = TRY(in.get<Oid>());
    if (map_oid) type = map_oid(type);
    const TypeInfo* info = find_type(type);
    for (std::uint32_t i = 0; i < count; ++i)
        values.push_back(decode_statistics_value(info, TRY(in.get_string())));
    return values;
}

void put_column_statistics(const ColumnStatistics& column, ByteWriter& out) {
    out.put(column.null_fraction)
        .put(column.average_width)
        .put(column.distinct)
        .put(column.correlation);
    put_values(column.common_values, out);
    for (double frequency : column.common_frequencies) out.put(frequency);
    put_values(column.histogram, out);
    out.put(column.terms.other_term_frequency)
        .put(static_cast<std::uint32_t>(column.terms.shares.size()));
    for (const auto& [term, share] : column.terms.shares)
        out.put(std::string_view(term)).put(share);
    out.put(static_cast<std::uint32_t>(column.sample.size()));
    for (const std::uint16_t code : column.sample) out.put(code);
}

Result<ColumnStatistics> get_column_statistics(ByteReader& in,
                                               const std::function<Oid(Oid)>& map_oid) {
    ColumnStatistics column;
    column.null_fraction = TRY(in.get<double>());
    column.average_width = TRY(in.get<double>());
    column.distinct = TRY(in.get<double>());
    column.correlation = TRY(in.get<double>());
    column.common_values = TRY(get_values(in, map_oid));
    for (std::size_t j = 0; j < column.common_values.size(); ++j)
        column.common_frequencies.push_back(TRY(in.get<double>()));
    column.histogram = TRY(get_values(in, map_oid));
    column.terms.other_term_frequency = TRY(in.get<float>());
    for (auto left = TRY(in.get<std::uint32_t>()); left > 0; --left) {
        const std::string_view term = TRY(in.get_string());
        column.terms.shares.emplace_back(term, TRY(in.get<float>()));
    }
    for (auto left = TRY(in.get<std::uint32_t>()); left > 0; --left)
        column.sample.push_back(TRY(in.get<std::uint16_t>()));
    if (std::ranges::any_of(column.common_values, &Value::is_null) ||
        std::ranges::any_of(column.histogram, &Value::is_null)) {
        column.common_values.clear();
        column.common_frequencies.clear();
        column.histogram.clear();
        column.sample.clear();
    }
    return column;
}

void put_group_statistics(const ColumnGroupStatistics& group, ByteWriter& out) {
    for (const auto* numbers : {&group.columns, &group.expression_numbers}) {
        out.put(static_cast<std::uint32_t>(numbers->size()));
        for (const std::int16_t number : *numbers) out.put(number);
    }
    for (const auto* measures : {&group.distinct, &group.dependencies}) {
        out.put(static_cast<std::uint32_t>(measures->size()));
        for (const auto& each : *measures) out.put(each.subset).put(each.dependent).put(each.value);
    }
    out.put(static_cast<std::uint32_t>(group.frequencies.size()));
    for (const double frequency : group.frequencies) out.put(frequency);
    for (const ColumnStatistics& column : group.common) put_column_statistics(column, out);
}

Result<ColumnGroupStatistics> get_group_statistics(ByteReader& in,
                                                   const std::function<Oid(Oid)>& map_oid) {
    ColumnGroupStatistics group;
    for (auto* numbers : {&group.columns, &group.expression_numbers})
        for (auto left = TRY(in.get<std::uint32_t>()); left > 0; --left)
            numbers->push_back(TRY(in.get<std::int16_t>()));
    for (auto* measures : {&group.distinct, &group.dependencies})
        for (auto left = TRY(in.get<std::uint32_t>()); left > 0; --left) {
            ColumnGroupStatistics::Measure& each = measures->emplace_back();
            each.subset = TRY(in.get<std::uint8_t>());
            each.dependent = TRY(in.get<std::uint8_t>());
            each.value = TRY(in.get<double>());
        }
    for (auto left = TRY(in.get<std::uint32_t>()); left > 0; --left)
        group.frequencies.push_back(TRY(in.get<double>()));
    while (!group.frequencies.empty() && group.common.size() < group.columns.size())
        group.common.push_back(TRY(get_column_statistics(in, map_oid)));
    return group;
}

}  // namespace

std::string encode_statistics(const TableStatistics& statistics) {
    ByteWriter out;
    out.put(kStatisticsFormat).put(statistics.rows).put(statistics.bytes);
    out.put(static_cast<std::uint32_t>(statistics.columns.size()));
    for (const auto& [number, column] : statistics.columns) {
        put_column_statistics(column, out.put(number));
    }
    out.put(static_cast<std::uint32_t>(statistics.expressions.size()));
    for (const auto& [key, column] : statistics.expressions) {
        put_column_statistics(column, out.put(key.first).put(key.second));
    }
    out.put(static_cast<std::uint32_t>(statistics.groups.size()));
    for (const auto& [object, group] : statistics.groups)
        put_group_statistics(group, out.put(object));
    return out.take();
}

Result<TableStatistics> decode_statistics(std::string_view bytes,
                                          const std::function<Oid(Oid)>& map_oid) {
    ByteReader in(bytes);
    TableStatistics statistics;
    if (TRY(in.get<std::uint8_t>()) != kStatisticsFormat)
        return Error(SqlState::kDataCorrupted, "table statistics are stored in an unknown format");
    statistics.rows = TRY(in.get<double>());
    statistics.bytes = TRY(in.get<double>());
    auto count = TRY(in.get<std::uint32_t>());
    for (std::uint32_t i = 0; i < count; ++i) {
        auto number = TRY(in.get<std::int16_t>());
        statistics.columns[number] = TRY(get_column_statistics(in, map_oid));
    }
    for (auto left = TRY(in.get<std::uint32_t>()); left > 0; --left) {
        const Oid index = TRY(in.get<Oid>());
        const auto position = TRY(in.get<std::uint32_t>());
        statistics.expressions[{map_oid ? map_oid(index) : index, position}] =
            TRY(get_column_statistics(in, map_oid));
    }
    for (auto left = TRY(in.get<std::uint32_t>()); left > 0; --left) {
        const Oid object = TRY(in.get<Oid>());
        statistics.groups[map_oid ? map_oid(object) : object] =
            TRY(get_group_statistics(in, map_oid));
    }
    return statistics;
}

}  // namespace aerolith
