#include "copy/parquet/file_reader.h"

#include <boost/algorithm/string/predicate.hpp>
#include <cmath>

#include "common/bytes.h"
#include "common/stop_point.h"
#include "copy/parquet/encodings.h"
#include "planner/logical/comparisons.h"
#include "types/array/array.h"

namespace aerolith::parquet {
namespace {

bool is_string_type(Oid type) {
    return type == type_oid::kText || type == type_oid::kVarchar;
}

/// Returns nullopt if the types have no common order here.
std::optional<int> compare_with(Oid type, Datum stored, const Value& value) {
    const Oid other = value.type().oid;
    if (is_integer_type(type) && is_integer_type(other)) {
        const std::int64_t left = widened_integer(stored, physical_of_type(type));
        const std::int64_t right = widened_integer(value.datum(), physical_of_type(other));
        return (left > right) - (left < right);
    }
    if (is_string_type(type) && is_string_type(other))
        return stored.as<std::string_view>().compare(value.as<std::string_view>());
    if (type != other || !type_info(type).compare) return std::nullopt;
    return type_info(type).compare(stored, value.datum());
}

/// Returns a bound of the statistics as a value of `leaf.type`, or nullopt if it is missing or invalid.
std::optional<Datum> statistic_of(const Field& leaf, const Thrift& stored, Arena& arena) {
    if (!stored.exists() || (leaf.width > 0 && stored.bytes.size() != leaf.width))
        return std::nullopt;
    std::vector values{Datum::of(stored.bytes)};
    if (leaf.storage != Storage::kByteArray &&
        !decode_values(leaf, encoding::kPlain, stored.bytes, 1, arena, values).ok())
        return std::nullopt;
    if (!convert_stored(leaf, values, arena).ok()) return std::nullopt;
    const bool is_nan = leaf.type.oid == type_oid::kFloat4 ? std::isnan(values[0].as<float>())
                                                           : leaf.type.oid == type_oid::kFloat8 &&
                                                                 std::isnan(values[0].as<double>());
    return is_nan ? std::nullopt : std::optional(values[0]);
}

}  // namespace

std::vector<Value> non_null_elements(const Value& list) {
    std::vector<Value> values;
    if (list.is_null()) return values;
    const ArrayView array(list.as<std::string_view>());
    for (auto element = array.elements(); element.next();)
        if (!element.is_null())
            values.push_back(nullable_value({array.element_type()}, false, element.datum()));
    return values;
}

std::vector<ColumnBound> read_column_bounds(std::span<const Value> arguments) {
    std::vector<ColumnBound> bounds;
    for (; !arguments.empty(); arguments = arguments.subspan(3)) {
        const Value& operand = arguments[2];
        bounds.push_back({std::string(arguments[0].as<std::string_view>()),
                          static_cast<OperatorSpec::Kind>(arguments[1].as<std::int32_t>()),
                          operand.is_null() || type_info(operand.type().oid).is_array()
                              ? non_null_elements(operand)
                              : std::vector{operand}});
    }
    return bounds;
}

bool ColumnBound::admits(Oid type, const Datum* min, const Datum* max) const {
    using enum OperatorSpec::Kind;
    return std::ranges::any_of(values, [&](const Value& value) {
        const int low = min ? compare_with(type, *min, value).value_or(-1) : -1;
        const int high = max ? compare_with(type, *max, value).value_or(1) : 1;
        if (kind == kLess || kind == kLessEqual) return kind == kLess ? low < 0 : low <= 0;
        if (kind == kGreater || kind == kGreaterEqual)
            return kind == kGreater ? high > 0 : high >= 0;
        return kind != kEqual || (low <= 0 && high >= 0);
    });
}

Result<std::unique_ptr<FileReader>> FileReader::open(Source source) {
    constexpr std::size_t kTailBytes = sizeof(std::uint32_t) + kMagic.size();
    std::unique_ptr<FileReader> reader(new FileReader(std::move(source)));
    const std::uint64_t size = reader->source_.size;
    std::string tail;
    if (size >= kMagic.size() + kTailBytes)
        TRY(reader->source_.read(size - kTailBytes, kTailBytes, tail));
    if (tail.ends_with("PARE")) return not_supported("an encrypted Parquet file");
    if (!tail.ends_with(kMagic)) return corrupt("it does not end with the signature PAR1");
    const auto footer_bytes = load_little<std::uint32_t>(tail.data());
    if (footer_bytes > size - kTailBytes) return corrupt("the footer is longer than the file");
    TRY(reader->source_.read(size - kTailBytes - footer_bytes, footer_bytes, reader->footer_));
    std::string_view footer = reader->footer_;
    reader->metadata_ = TRY(take_struct(footer));
    if (reader->metadata_[file::kEncryption].exists())
        return not_supported("an encrypted Parquet file");
    reader->root_ = TRY(read_schema(reader->metadata_));
    return reader;
}

Result<const Field*> FileReader::find_field(std::string_view name) const {
    stop_point();
    if (const auto exact = std::ranges::find(fields(), name, &Field::name); exact != fields().end())
        return &*exact;
    const auto is_similar = [&](const Field& field) {
        stop_point();
        return boost::iequals(field.column_name, name);
    };
    if (std::ranges::count_if(fields(), is_similar) == 1)
        return &*std::ranges::find_if(fields(), is_similar);
    std::string names;
    for (const Field& field : fields()) names += (names.empty() ? "" : ", ") + field.name;
    return error(SqlState::kUndefinedColumn, "column \"{}\" is not in the Parquet file", name)
        .detail(fmt::format("The file has these columns: {}.", names))
        .hint("Columns are matched by name. List only columns that the file has.");
}

Status FileReader::select(std::vector<CopyColumn> columns, std::span<const ColumnBound> bounds,
                          const FormatSettings& format) {
    columns_ = std::move(columns);
    format_ = &format;
    groups_.clear();
    selected_.clear();
    for (const Thrift& group : metadata_[file::kRowGroups].items) {
        if (group[row_group::kColumns].items.size() != root_.end_column ||
            group[row_group::kRows].integer < 0)
            return corrupt("a row group does not match the schema");
        groups_.push_back(&group);
    }
    std::ranges::reverse(groups_);
    for (const CopyColumn& column : columns_) {
        const Field& field = *selected_.emplace_back(TRY(find_field(column.name)));
        TRY(check_attributes(field, column.type));
        // Other conversions, such as rounding, can move a value beyond the stored bounds.
        const bool keeps_order =
            is_read_unchanged(field, column.type) ||
            (is_integer_type(field.type.oid) && is_integer_type(column.type.oid));
        for (const ColumnBound& bound : bounds)
            if (bound.column == column.name && keeps_order && !field.is_repeated)
                std::erase_if(
                    groups_, [&](const Thrift* group) { return !may_match(*group, field, bound); });
    }
    return {};
}

bool FileReader::may_match(const Thrift& group, const Field& field,
                           const ColumnBound& bound) const {
    stop_point();
    // Without a column order, the format leaves the meaning of the bounds undefined.
    const std::vector<Thrift>& orders = metadata_[file::kColumnOrders].items;
    if (field.first_column >= orders.size() ||
        !orders[field.first_column][column_order::kOfType].exists() ||
        field.storage == Storage::kInt96 || field.annotation == logical::kInterval)
        return true;
    const Thrift& stored =
        group[row_group::kColumns]
            .items[field.first_column][column_chunk::kMetadata][chunk::kStatistics];
    Arena arena;
    const std::optional<Datum> min = statistic_of(field, stored[statistics::kMin], arena);
    std::optional<Datum> max = statistic_of(field, stored[statistics::kMax], arena);
    // Statistics ignore NaN, which is the highest value in SQL.
    if (field.type.oid == type_oid::kFloat4 || field.type.oid == type_oid::kFloat8) max.reset();
    // A writer may have cut the maximum of strings. No UTF-8 string has this byte.
    if (max && field.type.oid == type_oid::kText)
        max = Datum::of(arena.copy(std::string(max->as<std::string_view>()) + '\xFF'));
    if (field.type.oid == type_oid::kBytea) max.reset();
    return bound.admits(field.type.oid, min ? &*min : nullptr, max ? &*max : nullptr);
}

Result<FileReader::OpenGroup> FileReader::open_group(const Thrift& group) const {
    OpenGroup opened{.rows_left = static_cast<std::size_t>(group[row_group::kRows].integer)};
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
        std::vector<ColumnReader> leaves;
        const auto add = [&](const auto& self, const Field& field) -> Status {
            for (const Field& child : field.children) TRY(self(self, child));
            if (!field.is_leaf()) return {};
            stop_point();
            const Thrift& stored = group[row_group::kColumns].items[field.first_column];
            bytes += static_cast<std::uint64_t>(
                stored[column_chunk::kMetadata][chunk::kPlainBytes].integer);
            leaves.push_back(TRY(ColumnReader::open(field, stored, source_)));
            return {};
        };
        TRY(add(add, *selected_[i]));
        opened.readers.emplace_back(*selected_[i], std::move(leaves), columns_[i].type, *format_);
    }
    const std::uint64_t row_bytes = std::clamp<std::uint64_t>(
        bytes / std::max<std::size_t>(opened.rows_left, 1), 1, kVectorBytes);
    opened.chunk_rows = std::min<std::size_t>(kVectorBytes / row_bytes, kVectorSize);
    // Encoded values can be much smaller than decoded ones.
    opened.chunk_bytes = opened.chunk_rows * (row_bytes + columns_.size() * sizeof(std::int64_t));
    return opened;
}

Status FileReader::decode_column(OpenGroup& group, std::size_t column) const {
    FieldReader& reader = group.readers[column];
    for (Chunk& chunk : group.decoded) {
        stop_point();
        Result<Vector> values = reader.read(chunk.size);
        if (!values.ok())
            return values.take_error().context(
                fmt::format("Parquet column \"{}\"", columns_[column].name));
        chunk.columns[column] = std::move(*values);
    }
    return group.rows_left == 0 ? reader.finish() : Status();
}

Status FileReader::decode_chunks() {
    constexpr std::size_t kMaxChunks = 256, kMaxBytes = 4 * kVectorBytes;
    for (std::size_t chunks = 0, bytes = 0; chunks < batch_chunks_ && bytes < kMaxBytes; ++chunks) {
        if (open_.empty() || open_.back().rows_left == 0) {
            if (groups_.empty() || open_.size() >= workers_.threads) break;
            open_.push_back(TRY(open_group(*groups_.back())));
            groups_.pop_back();
        }
        OpenGroup& group = open_.back();
        const std::size_t rows = std::min(group.rows_left, group.chunk_rows);
        if (rows > 0) group.decoded.push_back({std::vector<Vector>(columns_.size()), rows});
        group.rows_left -= rows;
        bytes += group.chunk_bytes;
    }
    std::vector<std::pair<OpenGroup*, std::size_t>> shared;
    for (OpenGroup& group : open_)
        for (std::size_t column = 0; column < columns_.size(); ++column) {
            if (group.decoded.size() > 1 && group.readers[column].is_plain())
                shared.emplace_back(&group, column);
            else
                TRY(decode_column(group, column));
        }
    if (workers_.threads > 1) batch_chunks_ = std::min(4 * batch_chunks_, kMaxChunks);
    return workers_.run(shared.size(), [&](std::size_t i) {
        return decode_column(*shared[i].first, shared[i].second);
    });
}

Result<Chunk> FileReader::next() {
    while (open_.empty() || open_.front().decoded.empty()) {
        stop_point();
        if (open_.empty() && groups_.empty()) return Chunk();
        if (!open_.empty() && open_.front().rows_left == 0)
            open_.pop_front();
        else
            TRY(decode_chunks());
    }
    Chunk out = std::move(open_.front().decoded.front());
    open_.front().decoded.pop_front();
    return out;
}

}  // namespace aerolith::parquet
