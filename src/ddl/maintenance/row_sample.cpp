#include "ddl/maintenance/row_sample.h"

#include <cmath>

#include "catalog/generated_columns.h"
#include "catalog/operator_classes/common_terms.h"
#include "catalog/value_bytes.h"
#include "ddl/alter_table/table_rewrite.h"
#include "ddl/catalog/catalog_store.h"
#include "ddl/maintenance/group_sample.h"
#include "ddl/maintenance/index_sample.h"
#include "ddl/maintenance/path_sample.h"
#include "ddl/maintenance/sampled_expressions.h"
#include "ddl/objects/statistics_object.h"
#include "executor/operators/segment_scan.h"
#include "executor/overflow/overflow_reader.h"
#include "executor/rows/column_order.h"
#include "executor/rows/table_format.h"
#include "planner/physical/division.h"
#include "runtime/jobs.h"
#include "types/range/user_order.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

/// Rows sampled per unit of statistics target, as in PostgreSQL.
constexpr std::size_t kRowsPerTarget = 300;
constexpr std::size_t kMaxSampleRows = 300000;

/// Returns the column's statistics target: the number of most common values and of histogram buckets.
std::size_t target_of(const ColumnDescriptor& column, EvalContext& eval) {
    if (is_virtual_column(column)) return 0;
    return static_cast<std::size_t>(column.statistics_target >= 0
                                        ? column.statistics_target
                                        : number_setting(eval, "default_statistics_target"));
}

std::size_t target_of(const StatisticsDescriptor& object, const RelationDescriptor& table,
                      EvalContext& eval) {
    if (object.target >= 0) return static_cast<std::size_t>(object.target);
    std::size_t target = object.expressions.empty() ? 0 : target_of(ColumnDescriptor(), eval);
    for (const ColumnDescriptor& column : table.columns)
        if (std::ranges::count(object.columns, column.number) > 0)
            target = std::max(target, target_of(column, eval));
    return target;
}

/// Returns the column's option n_distinct: a count, the negated fraction of the rows, or 0 if it is not set.
double declared_distinct(const ColumnDescriptor& column, bool is_inherited) {
    const std::string_view prefix = is_inherited ? "n_distinct_inherited=" : "n_distinct=";
    for (const std::string& option : column.options)
        if (option.starts_with(prefix)) return std::strtod(option.c_str() + prefix.size(), nullptr);
    return 0;
}

std::size_t sample_rows(const RelationDescriptor& table,
                        std::span<const StatisticsDescriptor> objects, EvalContext& eval) {
    std::size_t target = 1;
    for (const StatisticsDescriptor& object : objects)
        target = std::max(target, target_of(object, table, eval));
    for (const ColumnDescriptor& column : table.columns)
        target = std::max(target, target_of(column, eval));
    return std::min(target * kRowsPerTarget, kMaxSampleRows);
}

/// Terms are counted in a subset of the sampled rows, for which wider values are kept.
constexpr std::size_t kWidestWithTerms = 32 * 1024;
bool has_terms_counted(std::size_t place) {
    return place < 1000 || (place < 30000 && place % 10 == 0);
}

/// Returns the column's default inverted-index operator class, or nullptr if its values have no terms.
const OperatorClass* default_class_of(const ColumnDescriptor& column) {
    if (contains_user_order(column.type.oid)) return nullptr;
    const Result<const OperatorClass*> found = operator_class_of({.type = column.type});
    return found.ok() && (*found)->extension.empty() ? *found : nullptr;
}

std::vector<const Value*> values_with_terms(const std::vector<std::vector<SampledValue>>& sample,
                                            std::size_t column) {
    std::vector<const Value*> values;
    for (std::size_t place = 0; place < sample.size(); ++place)
        if (has_terms_counted(place) && sample[place][column].width <= kWidestWithTerms)
            values.push_back(&sample[place][column].value);
    return values;
}

CommonTerms common_terms(const std::vector<const Value*>& values,
                         const OperatorClass& operator_class, std::size_t target) {
    constexpr std::size_t kTermsPerTarget = 20;
    TermCounter counter(operator_class);
    for (const Value* value : values)
        if (!value->is_null())
            counter.add(value->as<std::string_view>(), 1 / static_cast<double>(values.size()));
    return values.empty() ? CommonTerms() : counter.finish(target * kTermsPerTarget);
}

/// The number of rows in ColumnStatistics::sample. Smaller tables are planned well enough without it.
constexpr std::size_t kJointRows = 1000;

std::vector<std::uint16_t> sample_codes(const ColumnStatistics& statistics,
                                        std::span<const SampledValue> values,
                                        const TypeInfo& info) {
    auto is_less = [&](const Value& left, const Value& right) {
        return info.compare(left.datum(), right.datum()) < 0;
    };
    std::map<Value, std::size_t, decltype(is_less)> common(is_less);
    for (const Value& value : statistics.common_values) common.emplace(value, common.size());
    const std::vector<Value>& edges = statistics.histogram;
    auto code_of = [&](const SampledValue& sampled) -> std::size_t {
        if (sampled.value.is_null()) return sampled.width == 0 ? 0 : 1 + common.size();
        if (const auto found = common.find(sampled.value); found != common.end())
            return 1 + found->second;
        if (edges.size() < 2) return 1 + common.size();
        const auto above =
            std::upper_bound(edges.begin() + 1, edges.end() - 1, sampled.value, is_less);
        return common.size() + static_cast<std::size_t>(above - edges.begin());
    };
    std::vector<std::uint16_t> codes;
    for (const SampledValue& value : values)
        codes.push_back(static_cast<std::uint16_t>(code_of(value)));
    return codes;
}

struct SampleProgress {
    struct Field {
        std::uint32_t width = 0;
        std::optional<std::string> bytes = {};  // the value in its in-memory representation

        void fields(auto& archive) { archive(width, bytes); }
    };

    std::string table, position;  // encoded descriptor; first key not yet read
    std::uint64_t seen = 0;
    std::vector<std::vector<Field>> rows = {};

    void fields(auto& archive) { archive(table, position, seen, rows); }
};

}  // namespace

RowSample::RowSample(RelationPtr table, const Catalog& catalog, EvalContext& eval, Job* job)
    : table_(std::move(table)),
      eval_(eval),
      job_(job),
      objects_(statistics_objects(table_->oid, catalog)),
      live_(TableFormat(table_).live_columns()),
      max_rows_(sample_rows(*table_, objects_, eval)),
      random_(table_->oid) {
    for (std::int16_t number : live_) {
        columns_.push_back({number, table_->column(number).type});
        classes_.push_back(default_class_of(table_->column(number)));
    }
}

void RowSample::add_expressions(const SampledExpressions& expressions) {
    computed_ = &expressions;
    for (std::int16_t number = 0; const Type& type : expressions.types())
        columns_.push_back({--number, type});
    classes_.resize(columns_.size());
}

Status RowSample::make_resumable(DurableJob& job) {
    durable_job_ = &job;
    SampleProgress progress;
    TRY(job.read_progress(progress));
    if (progress.table != encode_descriptor(*table_) || progress.rows.size() != max_rows_)
        return {};
    first_key_ = std::move(progress.position);
    seen_ = saved_at_ = progress.seen;
    random_.seed(seen_);
    for (const auto& fields : progress.rows) {
        ASSERT(fields.size() == live_.size());
        std::vector<SampledValue>& row = rows_.emplace_back();
        for (const auto& [width, bytes] : fields)
            row.push_back(
                {bytes ? value_from_bytes(table_->column(live_[row.size()]).type, *bytes) : Value(),
                 width});
    }
    return {};
}

/// A checkpoint contains the whole sample, so write one only after reading many times that many rows.
Status RowSample::checkpoint(std::string position) {
    constexpr std::size_t kReadPerSampled = 256, kMaxBytes = 32u << 20, kBytesOfField = 9;
    if (!durable_job_ || seen_ - saved_at_ < kReadPerSampled * max_rows_) return {};
    SampleProgress progress{encode_descriptor(*table_), std::move(position), saved_at_ = seen_};
    std::size_t bytes = 0;
    for (const std::vector<SampledValue>& row : rows_) {
        auto& fields = progress.rows.emplace_back();
        for (const auto& [value, width] : row) {
            fields.push_back({static_cast<std::uint32_t>(width)});
            if (!value.is_null()) fields.back().bytes = value_bytes(value);
            bytes += kBytesOfField + (value.is_null() ? 0 : width);
        }
        if (bytes > kMaxBytes) return {};
    }
    return durable_job_->checkpoint(progress);
}

RowSample::Drawn RowSample::draw(std::size_t count) {
    Drawn drawn;
    if (job_) job_->advance(count);
    for (std::uint32_t row = 0; row < count; ++row, ++seen_) {
        const std::uint64_t place =
            seen_ < max_rows_ ? seen_
                              : std::uniform_int_distribution<std::uint64_t>(0, seen_)(random_);
        if (place >= max_rows_) continue;
        drawn.rows.push_back(row);
        drawn.places.push_back(place);
    }
    return drawn;
}

RowSample::RowSink RowSample::row_sink(const TableFormat& format, const Drawn& drawn) {
    return [this, in_order = ColumnOrder(format.table(), *table_),
            place = drawn.places.begin()](const Chunk& some) mutable -> Status {
        Chunk rows = in_order(some);
        if (computed_) TRY(computed_->append_to(rows));
        for (std::size_t row = 0; row < rows.size; ++row) keep(rows, row, *place++);
        return {};
    };
}

/// Draws the same rows whether or not columnar segments are used.
Status RowSample::read(const RelationPtr& member, const Snapshot& snapshot,
                       Transaction& transaction) {
    const TableFormat format(member);
    SegmentRequest request = segment_request(member);
    // A sample is no reason to build every column.
    if (request.use == SegmentUse::kOn) request.use = SegmentUse::kAuto;
    for (KeySpan rest{std::max(request.table.start, first_key_), request.table.end};
         rest.start < rest.end;) {
        SegmentPiece piece = transaction.first_piece(snapshot, request, rest);
        TRY(piece.cursor ? read_segment(format, *piece.cursor, snapshot, transaction)
                         : read_rows(format, piece.span, snapshot, transaction));
        rest.start = std::move(piece.span.end);
        TRY(checkpoint(rest.start));
    }
    if (!job_ || table_->partition_key) return {};
    const IndexSampling sampling{
        .entries = max_rows_,
        .target = static_cast<std::size_t>(number_setting(eval_, "default_statistics_target")),
        .pause = [this] { return throttle_(), eval_.check_interrupts(); }};
    for (const IndexDescriptor& index : table_->indexes)
        expressions_.merge(TRY(sample_index(*table_, index, sampling, snapshot, transaction)));
    return {};
}

Status RowSample::read_rows(const TableFormat& format, const KeySpan& span,
                            const Snapshot& snapshot, Transaction& transaction) {
    const auto cursor = TRY(transaction.scan(snapshot, span));
    KeyValueBatch batch, chosen;
    batch.read_once();
    for (;;) {
        TRY(eval_.check_interrupts());
        TRY(cursor->next(batch, kVectorSize));
        if (batch.empty()) return {};
        TRY(checkpoint(std::string(batch.key(0))));
        if (constexpr std::size_t kRowsPerRest = 8192; seen_ - rested_at_ >= kRowsPerRest) {
            rested_at_ = seen_;
            throttle_();
        }
        const Drawn drawn = draw(batch.size());
        if (drawn.rows.empty()) continue;
        chosen.clear();
        for (const std::uint32_t row : drawn.rows) chosen.add(batch.key(row), batch.value(row));
        chosen.finish();
        const RowSink keep_next = row_sink(format, drawn);
        TRY(decode_live(
            format, chosen, snapshot, transaction,
            [&](const Chunk& some, const std::string_view*) { return keep_next(some); }));
    }
}

Status RowSample::read_segment(const TableFormat& format, SegmentCursor& cursor,
                               const Snapshot& snapshot, Transaction& transaction) {
    OverflowReader values(format, format.live_columns(), transaction);
    for (SegmentBatch batch;;) {
        TRY(eval_.check_interrupts());
        TRY(cursor.next(batch));
        if (batch.size() == 0) return {};
        const Drawn drawn = draw(batch.size());
        if (drawn.rows.empty()) continue;
        batch.select(drawn.rows);
        Chunk stored{{}, batch.size()};
        for (const std::int16_t number : format.live_columns()) {
            const Type type = format.table().column(number).type;
            stored.columns.push_back(batch.column(static_cast<std::size_t>(number) - 1, type,
                                                  type_info(type.oid).physical));
        }
        const RowSink keep_next = row_sink(format, drawn);
        TRY(values.read(stored, snapshot, [&](Chunk& some, std::size_t) -> Result<bool> {
            TRY(keep_next(some));
            return true;
        }));
    }
}

void RowSample::keep(const Chunk& rows, std::size_t row, std::size_t place) {
    if (place == rows_.size()) rows_.emplace_back(rows.columns.size());
    for (std::size_t i = 0; i < rows.columns.size(); ++i)
        rows_[place][i] =
            sample_value(rows.columns[i].value(row), rows.columns[i].physical(),
                         classes_[i] && has_terms_counted(place) ? kWidestWithTerms : kWidestValue);
}

ColumnStatistics RowSample::summarise_column(std::size_t position, std::size_t target,
                                             std::span<const std::size_t> joint_places) {
    const TypeInfo& info = type_info(columns_[position].type.oid);
    CommonTerms terms;
    std::vector<PathStatistics> paths;
    if (classes_[position] && job_) {
        const std::vector<const Value*> values = values_with_terms(rows_, position);
        terms = common_terms(values, *classes_[position], target);
        if (info.oid == type_oid::kJsonb)
            paths = summarise_paths(values, static_cast<double>(seen_), target);
    }
    std::vector<SampledValue> joint;
    joint.reserve(joint_places.size());
    for (const std::size_t place : joint_places) joint.push_back(rows_[place][position]);
    ColumnSample column;
    for (std::vector<SampledValue>& row : rows_) column.add(std::move(row[position]));
    ColumnStatistics summary =
        summarise(std::move(column), rows_.size(), static_cast<double>(seen_), target, info);
    summary.terms = std::move(terms);
    summary.paths = std::move(paths);
    if (info.compare && !contains_user_order(info.oid))
        summary.sample = sample_codes(summary, joint, info);
    return summary;
}

Status RowSample::summarise_expressions(std::span<const std::size_t> joint_places,
                                        TableStatistics& statistics) {
    for (std::size_t i = live_.size(); i < columns_.size() && !rows_.empty(); ++i) {
        TRY(eval_.check_interrupts());
        std::size_t target = 1;
        std::vector<ExpressionStatistics::key_type> uses;
        for (const StatisticsDescriptor& object : objects_) {
            const std::vector<std::int16_t>& numbers = computed_->numbers_of(object.oid);
            for (std::uint32_t position = 0; position < numbers.size(); ++position) {
                if (numbers[position] != columns_[i].number) continue;
                uses.emplace_back(object.oid, position);
                target = std::max(target, target_of(object, *table_, eval_));
            }
        }
        const ColumnStatistics summary = summarise_column(i, target, joint_places);
        for (const auto& use : uses) statistics.expressions[use] = summary;
    }
    return {};
}

Result<TableStatistics> RowSample::finish() {
    TableStatistics statistics;
    statistics.rows = static_cast<double>(seen_);
    statistics.expressions = std::move(expressions_);
    for (const StatisticsDescriptor& object : objects_) {
        const std::size_t target = target_of(object, *table_, eval_);
        if (!job_ || rows_.empty() || target == 0) continue;
        GroupSample sample{columns_, {}, rows_, statistics.rows};
        if (computed_) sample.expression_numbers = computed_->numbers_of(object.oid);
        statistics.groups[object.oid] = TRY(summarise_group(sample, object, target, eval_));
    }
    std::vector<std::size_t> joint_places;
    while (columns_.size() > 1 && rows_.size() >= kJointRows && joint_places.size() < kJointRows)
        joint_places.push_back(random_() % rows_.size());
    for (std::size_t i = 0; i < live_.size(); ++i) {
        TRY(eval_.check_interrupts());
        const std::size_t target = target_of(table_->column(live_[i]), eval_);
        if (target == 0) continue;
        ColumnStatistics summary = summarise_column(i, target, joint_places);
        if (const double declared =
                declared_distinct(table_->column(live_[i]), table_->partition_key.has_value());
            declared != 0)
            summary.distinct = declared > 0 ? declared : -declared * statistics.rows;
        statistics.bytes += summary.average_width * statistics.rows;
        statistics.columns[live_[i]] = std::move(summary);
    }
    TRY(summarise_expressions(joint_places, statistics));
    return statistics;
}

}  // namespace aerolith
