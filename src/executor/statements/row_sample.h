#pragma once

#include <random>

#include "catalog/operator_classes/common_terms.h"
#include "executor/rows/table_format.h"
#include "executor/statements/statement_context.h"
#include "jobs/lasting_job.h"
#include "planner/nodes/node.h"

namespace aerolith {

class SegmentCursor;

struct SampledValue {
    Value value;            // NULL too if it is too wide to be kept
    std::size_t width = 0;  // 0: NULL
};

/// Draws evenly from all rows that it reads (Vitter's algorithm R), and decodes only those drawn. It needs no lock, and of
/// the session only default_statistics_target.
class RowSample {
  public:
    /// `job`: null, and no terms are counted.
    RowSample(RelationPtr table, EvalContext& eval, Job* job);

    /// Before read(): it goes on from the job's checkpoint, unless the table has been altered, and makes further ones.
    /// REQUIRES: the table is not partitioned.
    Status last_as(LastingJob& job);
    /// It is called each time that some thousand rows have been read from the store.
    void rest_by(std::function<void()> rest) { rest_ = std::move(rest); }

    /// `member`: the table, or one of its partitions.
    Status read(const RelationPtr& member, const Snapshot& snapshot, Transaction& transaction);
    Result<TableStatistics> finish();

  private:
    struct Drawn {
        Selection rows;
        std::vector<std::size_t> places;  // in the sample
    };
    using Keeper = std::function<void(const Chunk& rows)>;

    /// Of all rows below the key.
    Status checkpoint(std::string position);
    /// Of so many more rows.
    Drawn draw(std::size_t count);
    Status read_rows(const TableFormat& format, const KeySpan& span, const Snapshot& snapshot,
                     Transaction& transaction);
    Status read_segment(const TableFormat& format, SegmentCursor& cursor, const Snapshot& snapshot,
                        Transaction& transaction);
    /// For the drawn rows, some at a time.
    Keeper keeper(const TableFormat& format, const Drawn& drawn);
    void keep(const Chunk& rows, std::size_t row, std::size_t place);

    const RelationPtr table_;
    EvalContext& eval_;
    Job* const job_;
    const std::vector<std::int16_t> live_;
    const std::size_t most_;
    std::mt19937_64 random_;  // with a fixed seed: the same rows give the same plans
    std::vector<const OperatorClass*> classes_;
    std::vector<std::vector<SampledValue>> rows_;
    std::uint64_t seen_ = 0, rested_at_ = 0, saved_at_ = 0;
    std::function<void()> rest_ = [] {};
    LastingJob* lasting_ = nullptr;
    std::string first_key_;
};

}  // namespace aerolith
