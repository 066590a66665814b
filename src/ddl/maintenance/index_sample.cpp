#include "ddl/maintenance/index_sample.h"

#include <random>

#include "catalog/index_cover.h"
#include "catalog/index_methods.h"
#include "ddl/maintenance/column_sample.h"
#include "executor/rows/entry_columns.h"
#include "executor/rows/table_format.h"

namespace aerolith {
namespace {

/// Returns the number of leading key columns to decode: up to the last expression that can be reached.
std::size_t sampled_key_columns(const IndexDescriptor& index) {
    if (!index.valid || index.too_new || index.predicate || !kind_of(index).is_ordered) return 0;
    std::size_t count = 0;
    for (std::size_t i = 0; i < index.columns.size(); ++i) {
        const IndexColumn& column = index.columns[i];
        const Oid type = column.type.oid;
        const bool is_readable = is_decodable_key(type) || type == type_oid::kBytea ||
                                 type == type_oid::kNumeric || type == type_oid::kFloat4 ||
                                 type == type_oid::kFloat8;
        if (column.form != IndexColumn::Form::kPlain || !is_readable) break;
        if (column.expression) count = i + 1;
    }
    return count;
}

Result<Value> numeric_of_key(const KeyReader::Numeric& key) {
    using enum NumericKeyClass;
    std::string text = key.key_class < kZero ? "-" : "";
    if (key.key_class == kNegative || key.key_class == kPositive) {
        text += "0.";
        for (const char digit : key.digits) text += fmt::format("{:02}", int{digit});
        // A padding zero could exceed the largest scale.
        if (text.back() == '0') text.pop_back();
        text += fmt::format("e{}", 2 * key.exponent);
    } else {
        text += key.key_class == kZero ? "0" : key.key_class == kNaN ? "NaN" : "Infinity";
    }
    return parse_typed(text, {type_oid::kNumeric}, FormatSettings());
}

/// The key of a number has lost its scale and the sign of zero, which statistics do not need.
Result<Value> next_key_value(KeyReader& key, const IndexColumn& column) {
    const KeyColumnFormat format = TableFormat::key_format(column);
    if (is_decodable_key(column.type.oid)) {
        Vector one(column.type, 1);
        TRY(read_key_column(key, format, column.type.oid, &one, 0));
        return one.value(0);
    }
    if (!TRY(key.begin(format))) return Value::null(column.type);
    if (column.type.oid == type_oid::kBytea)
        return Value::of(column.type, std::string_view(TRY(key.bytea())));
    if (column.type.oid == type_oid::kFloat4) return Value::of(column.type, TRY(key.float32()));
    if (column.type.oid == type_oid::kFloat8) return Value::of(column.type, TRY(key.float64()));
    return numeric_of_key(TRY(key.numeric()));
}

Result<std::vector<SampledValue>> sample_entry(std::string_view entry, bool is_colocated,
                                               std::span<const IndexColumn> columns) {
    KeyReader key(entry);
    TRY(skip_index_key_start(key, is_colocated));
    std::vector<SampledValue> values;
    for (const IndexColumn& column : columns)
        values.push_back(
            sample_value(TRY(next_key_value(key, column)), physical_of_type(column.type.oid)));
    return values;
}

}  // namespace

Result<ExpressionStatistics> sample_index(const RelationDescriptor& table,
                                          const IndexDescriptor& index,
                                          const IndexSampling& sampling, const Snapshot& snapshot,
                                          Transaction& transaction) {
    constexpr std::size_t kEntriesPerPause = 8192;
    ExpressionStatistics statistics;
    const std::span columns(index.columns.data(), sampled_key_columns(index));
    if (columns.empty()) return statistics;
    std::string prefix;
    KeyWriter(prefix).index_id(index.storage);
    const auto cursor = TRY(transaction.scan(snapshot, KeySpan::of_prefix(prefix)));
    std::mt19937_64 random(index.oid);
    std::vector<std::vector<SampledValue>> reservoir;
    std::uint64_t seen = 0;
    KeyValueBatch batch;
    batch.read_once();
    do {
        TRY(sampling.pause());
        TRY(cursor->next(batch, kEntriesPerPause));
        for (std::size_t i = 0; i < batch.size(); ++i, ++seen) {
            const std::uint64_t place = seen < sampling.entries ? seen : random() % (seen + 1);
            if (place >= sampling.entries) continue;
            if (place == reservoir.size()) reservoir.emplace_back();
            reservoir[place] = TRY(sample_entry(batch.key(i), table.is_colocated(index), columns));
        }
    } while (!batch.empty());
    for (std::uint32_t position = 0; seen > 0 && position < columns.size(); ++position) {
        const auto& own = columns[position].statistics_target;
        const std::size_t target = own ? static_cast<std::size_t>(*own) : sampling.target;
        if (!columns[position].expression || target == 0) continue;
        ColumnSample values;
        for (std::vector<SampledValue>& entry : reservoir) values.add(std::move(entry[position]));
        statistics[{index.oid, position}] =
            summarise(std::move(values), reservoir.size(), static_cast<double>(seen), target,
                      type_info(columns[position].type.oid));
    }
    return statistics;
}

}  // namespace aerolith
