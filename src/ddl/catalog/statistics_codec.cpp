#include "ddl/catalog/statistics_codec.h"

#include <algorithm>

#include "catalog/value_bytes.h"
#include "common/field_codec.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

constexpr std::uint8_t kStatisticsFormat = 3;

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

template <class Archive>
void serialize_column_statistics(Archive& archive, auto& column) {
    archive(column.null_fraction, column.average_width, column.distinct, column.correlation,
            column.common_values);
    if constexpr (Archive::kReads) column.common_frequencies.resize(column.common_values.size());
    for (auto& frequency : column.common_frequencies) archive(frequency);
    archive(column.histogram, column.terms.other_term_frequency, column.terms.shares,
            column.sample);
}

void serialize_path_statistics(auto& archive, auto& path) {
    archive(path.keys, path.row_fraction, path.values_per_row, path.values);
}

template <class Archive>
void serialize_group_statistics(Archive& archive, auto& group) {
    archive(group.columns, group.expression_numbers, group.distinct, group.dependencies,
            group.frequencies);
    if constexpr (Archive::kReads)
        if (!group.frequencies.empty()) group.common.resize(group.columns.size());
    for (auto& column : group.common) archive(column);
}

class StatisticsWriter : public BasicFieldWriter<StatisticsWriter> {
    friend BasicFieldWriter;
    using BasicFieldWriter::write;

    void write(const ColumnStatistics& column) { serialize_column_statistics(*this, column); }
    void write(const PathStatistics& path) { serialize_path_statistics(*this, path); }
    void write(const ColumnGroupStatistics& group) { serialize_group_statistics(*this, group); }
    template <class First, class Second>
    void write(const std::pair<First, Second>& pair) {
        (*this)(pair.first, pair.second);
    }
    template <class Key, class T>
    void write(const std::map<Key, T>& entries) {
        write(static_cast<std::uint32_t>(entries.size()));
        for (const auto& entry : entries) write(entry);
    }

    /// Fixed-width values are stored in binary, so those of an enum survive the renaming of a label. Other values are stored
    /// as text, because their binary form can contain type OIDs, which differ in a copy of the database.
    void write(const std::vector<Value>& values) {
        FormatSettings settings;
        write(static_cast<std::uint32_t>(values.size()));
        write(values.empty() ? kInvalidOid : values.front().type().oid);
        for (const Value& value : values) {
            std::string text;
            const TypeInfo& info = type_info(value.type().oid);
            if (info.physical == Physical::kBytes)
                info.print(value.datum(), settings, text);
            else
                text = value_bytes(value);
            write(text);
        }
    }
};

class StatisticsReader : public BasicFieldReader<StatisticsReader> {
  public:
    StatisticsReader(std::string_view bytes, const std::function<Oid(Oid)>& map_oid)
        : BasicFieldReader(bytes), map_oid_(map_oid) {}

    Oid mapped(Oid oid) const { return map_oid_ ? map_oid_(oid) : oid; }

  private:
    friend BasicFieldReader;
    using BasicFieldReader::read;

    void read(ColumnStatistics& column) {
        serialize_column_statistics(*this, column);
        if (std::ranges::any_of(column.common_values, &Value::is_null) ||
            std::ranges::any_of(column.histogram, &Value::is_null)) {
            column.common_values.clear();
            column.common_frequencies.clear();
            column.histogram.clear();
            column.sample.clear();
        }
    }
    void read(PathStatistics& path) { serialize_path_statistics(*this, path); }
    void read(ColumnGroupStatistics& group) { serialize_group_statistics(*this, group); }
    template <class First, class Second>
    void read(std::pair<First, Second>& pair) {
        (*this)(pair.first, pair.second);
    }
    void read(std::vector<Value>& values) {
        const auto count = number<std::uint32_t>();
        const TypeInfo* info = find_type(mapped(number<Oid>()));
        for (std::uint32_t i = 0; i < count; ++i) {
            std::string_view stored;
            read(stored);
            if (failed()) return;
            values.push_back(decode_statistics_value(info, stored));
        }
    }

    const std::function<Oid(Oid)>& map_oid_;
};

}  // namespace

std::string encode_statistics(const TableStatistics& statistics) {
    StatisticsWriter writer;
    writer(kStatisticsFormat, statistics.rows, statistics.bytes, statistics.columns,
           statistics.expressions, statistics.groups);
    for (const auto& [number, column] : statistics.columns)
        if (!column.paths.empty()) writer(number, column.paths);
    return writer.take();
}

Result<StatisticsTotals> decode_statistics_totals(std::string_view bytes) {
    const std::function<Oid(Oid)> same_oid;
    StatisticsReader reader(bytes, same_oid);
    std::uint8_t format = 0;
    StatisticsTotals totals;
    reader(format, totals.rows, totals.bytes);
    if (reader.failed() || format != kStatisticsFormat)
        return Error(SqlState::kDataCorrupted, "table statistics are stored in an unknown format");
    return totals;
}

Result<TableStatistics> decode_statistics(std::string_view bytes,
                                          const std::function<Oid(Oid)>& map_oid) {
    StatisticsReader reader(bytes, map_oid);
    std::uint8_t format = 0;
    reader(format);
    if (!reader.failed() && format != kStatisticsFormat)
        return Error(SqlState::kDataCorrupted, "table statistics are stored in an unknown format");
    TableStatistics statistics;
    std::vector<std::pair<std::int16_t, ColumnStatistics>> columns;
    std::vector<std::pair<ExpressionStatistics::key_type, ColumnStatistics>> expressions;
    std::vector<std::pair<Oid, ColumnGroupStatistics>> groups;
    reader(statistics.rows, statistics.bytes, columns, expressions, groups);
    for (auto& [number, column] : columns) statistics.columns[number] = std::move(column);
    for (std::int16_t number = 0; !reader.failed() && !reader.is_complete();) {
        reader(number);
        reader(statistics.columns[number].paths);
    }
    if (reader.failed()) return Error(SqlState::kDataCorrupted, "stored record is truncated");
    for (auto& [key, column] : expressions)
        statistics.expressions[{reader.mapped(key.first), key.second}] = std::move(column);
    for (auto& [object, group] : groups)
        statistics.groups[reader.mapped(object)] = std::move(group);
    return statistics;
}

}  // namespace aerolith
