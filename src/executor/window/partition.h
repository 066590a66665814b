#pragma once

#include <array>

#include "executor/aggregate/user_aggregate.h"
#include "executor/operator.h"
#include "executor/spill/spool_pages.h"

namespace aerolith {

/// The sorted rows of one window partition and the boundaries of its peer groups. Spills to disk beyond work_mem.
class WindowPartition {
  public:
    /// `types` are the child's columns, followed by the values that the operator computes for each row.
    WindowPartition(const std::vector<Type>& types, ExecContext& context);

    /// Appends rows to the partition.
    Status add(const Chunk& rows) { return rows_.add(rows); }
    /// Starts a new peer group at `row`, the next row of the partition.
    Status start_group(std::size_t row);
    Status finish();
    /// Appends the rows and groups of a finished partition to this empty one.
    Status copy_from(WindowPartition& other);

    std::size_t size() const { return static_cast<std::size_t>(rows_.rows()); }
    std::size_t groups() const { return group_count_; }
    /// Returns the partition's rows. REQUIRES: finish() has been called.
    SpoolPages& rows() { return *row_pages_; }
    /// Returns the first row of each peer group, followed by size(). REQUIRES: finish() has been called.
    SpoolPages& group_starts() { return *group_pages_; }

  private:
    Status write_starts();
    std::size_t memory_;
    RowSpool rows_, group_starts_;
    Chunk starts_;  // not yet in the spool
    std::size_t group_count_ = 0;
    std::optional<SpoolPages> row_pages_, group_pages_;
};

struct RowRange {
    std::size_t begin = 0, end = 0;
    bool operator==(const RowRange&) const = default;
};

/// A window frame: up to three row ranges, because EXCLUDE can cut holes. Empty ranges come last.
using Frame = std::array<RowRange, 3>;

/// The columns of a WindowPartition that a RANGE frame bound compares: each row's sort key, and the key value at which
/// that row's frame starts or ends.
struct RangeColumns {
    std::size_t key = 0, limit = 0;
};

/// The frame clause of a window, with its offsets.
struct FrameClause {
    const WindowSpecification& window;
    RangeColumns start_columns, end_columns;
    std::uint64_t start_offset = 0, end_offset = 0;

    /// Evaluates the offsets of the bounds; fails on NULL and negative ones.
    Status open(ExecContext& context);
};

/// Computes the frame and the peers of each row of a partition, from first to last.
class FrameCursor {
  public:
    FrameCursor(const FrameClause& clause, WindowPartition& partition);

    /// Makes `row` the current row. REQUIRES: `row` is not before the current row.
    Status move_to(std::size_t row);
    const RowRange& peers() const { return peers_; }
    std::size_t group() const { return group_; }
    Result<Frame> frame();

  private:
    Result<std::size_t> group_start(std::size_t group);
    Result<std::size_t> bound(const WindowFrameBound& bound, bool is_start);
    std::size_t rows_bound(bool preceding, std::uint64_t offset, bool is_start) const;
    Result<std::size_t> groups_bound(bool preceding, std::uint64_t offset, bool is_start);
    Result<std::size_t> range_bound(bool is_start);
    Result<RowRange> rows_with_keys(std::size_t key);

    /// The search state of one RANGE bound, which only moves forward.
    struct Search {
        explicit Search(SpoolPages& rows) : keys(rows) {}
        SpoolCursor keys;
        std::optional<RowRange> range;  // rows whose key is not NULL
        std::size_t at = 0;
    };

    const FrameClause& clause_;
    WindowPartition& partition_;
    SpoolCursor rows_, starts_, far_starts_;
    Search start_search_, end_search_;
    std::size_t row_ = 0;
    std::size_t group_ = 0;
    RowRange peers_;
};

/// One window function call, with the partition columns that hold its arguments and FILTER.
struct WindowCallStep {
    const WindowCall* call = nullptr;
    std::shared_ptr<const UserAggregate> own;  // null unless a user-defined aggregate
    Type result;
    std::vector<std::size_t> arguments;  // columns of the partition
    /// If not empty, the arguments of a window function are computed for each row that needs them, and `arguments` is
    /// not valid.
    std::vector<EvaluatorPtr> on_demand;
    std::size_t filter = SIZE_MAX;
};

/// The evaluation of one window function call over one partition.
class WindowCallRun {
  public:
    virtual ~WindowCallRun() = default;
    /// Stores in out[to] the result for partition row `row`, which is row `at` of `page`. Rows must be requested in
    /// order.
    virtual Status compute(std::size_t row, const Chunk& page, std::size_t at, Vector& out,
                           std::size_t to) = 0;
};

/// Starts evaluating a window function or aggregate over a partition. All arguments must outlive the result.
std::unique_ptr<WindowCallRun> run_window_call(const WindowCallStep& step,
                                               WindowPartition& partition,
                                               const FrameClause& frames, ExecContext& context);
std::unique_ptr<WindowCallRun> run_window_aggregate(const WindowCallStep& step,
                                                    WindowPartition& partition,
                                                    const FrameClause& frames,
                                                    ExecContext& context);

}  // namespace aerolith
