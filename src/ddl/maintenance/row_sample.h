#pragma once

#include <random>

#include "catalog/operator_classes/common_terms.h"
#include "ddl/maintenance/column_sample.h"
#include "ddl/statement_context.h"
#include "executor/rows/table_format.h"
#include "jobs/durable_job.h"
#include "planner/nodes/node.h"

namespace aerolith {

class SampledExpressions;
class SegmentCursor;

/// A uniform reservoir sample of a table's rows (Vitter's Algorithm R), from which ANALYZE computes statistics. Decodes
/// only the sampled rows. Needs no locks, and uses no session state except default_statistics_target.
class RowSample {
  public:
    /// Progress is reported to `job`. If `job` is nullptr, there are no progress reports, and no statistics are
    /// computed for terms, index expressions and statistics objects.
    RowSample(RelationPtr table, const Catalog& catalog, EvalContext& eval, Job* job);

    /// Also samples the expressions of the table's statistics objects. Call before read(). REQUIRES: the scan is not
    /// resumable, and `expressions` outlives this object.
    void add_expressions(const SampledExpressions& expressions);
    /// Makes the scan resumable: restores the checkpoint of `job`, unless the table was altered since, and saves
    /// further checkpoints to it. Call before read(). REQUIRES: the table is not partitioned.
    Status make_resumable(DurableJob& job);
    /// Sets a throttling callback, which is called after every few thousand rows read from the store.
    void set_throttle(std::function<void()> rest) { throttle_ = std::move(rest); }

    /// Samples the rows of `member`, which is the table or one of its partitions.
    Status read(const RelationPtr& member, const Snapshot& snapshot, Transaction& transaction);
    /// Computes the statistics from the sample. Consumes the sampled values.
    Result<TableStatistics> finish();

  private:
    struct Drawn {
        Selection rows;
        std::vector<std::size_t> places;  // their slots in the reservoir
    };
    using RowSink = std::function<Status(const Chunk& rows)>;

    /// Saves a checkpoint that covers all rows before the key `position`, if one is due.
    Status checkpoint(std::string position);
    /// Chooses which of the next `count` rows enter the sample.
    Drawn draw(std::size_t count);
    Status read_rows(const TableFormat& format, const KeySpan& span, const Snapshot& snapshot,
                     Transaction& transaction);
    Status read_segment(const TableFormat& format, SegmentCursor& cursor, const Snapshot& snapshot,
                        Transaction& transaction);
    /// Returns a callback that stores the chosen rows, one batch at a time.
    RowSink row_sink(const TableFormat& format, const Drawn& drawn);
    void keep(const Chunk& rows, std::size_t row, std::size_t place);
    /// Computes the statistics of `columns_[position]`, and consumes its values.
    ColumnStatistics summarise_column(std::size_t position, std::size_t target,
                                      std::span<const std::size_t> joint_places);
    Status summarise_expressions(std::span<const std::size_t> joint_places,
                                 TableStatistics& statistics);

    const RelationPtr table_;
    EvalContext& eval_;
    Job* const job_;
    const std::vector<StatisticsDescriptor> objects_;
    const std::vector<std::int16_t> live_;
    const std::size_t max_rows_;
    std::mt19937_64 random_;  // fixed seed: the same rows give the same plans
    const SampledExpressions* computed_ = nullptr;
    std::vector<SampledColumn> columns_;  // `live_`, followed by the expressions of `computed_`
    std::vector<const OperatorClass*> classes_;
    std::vector<std::vector<SampledValue>> rows_;
    ExpressionStatistics expressions_;
    std::uint64_t seen_ = 0, rested_at_ = 0, saved_at_ = 0;
    std::function<void()> throttle_ = [] {};
    DurableJob* durable_job_ = nullptr;
    std::string first_key_;
};

}  // namespace aerolith
