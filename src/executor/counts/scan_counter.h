#pragma once

#include <boost/container/small_vector.hpp>

#include "executor/context.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// Counts the executions and rows of a scan and adds them to the node's CountTable on destruction. They are attributed
/// to the table or to the indexes that EXPLAIN shows.
class ScanCounter {
  public:
    ScanCounter(const PhysicalScan& scan, const ExecContext& context);
    /// Does not access `scan` or `context`, which may already be destroyed.
    ~ScanCounter();
    ScanCounter(const ScanCounter&) = delete;

    /// Counts one execution. A parallel scan counts once, however many key ranges it has.
    void begin_run() {
        const bool is_part = context_.worker.scope && context_.worker.scope->is_divided(scan_);
        runs_ += !is_part || context_.worker.partition == 0;
    }
    /// Counts rows read, before filtering.
    void read(std::size_t rows);
    /// Like read(), for rows of a column segment. Each value counts as 8 bytes in the tenant's usage.
    void read_columns(std::size_t rows);
    /// Adds the sizes of stored rows or index entries to the tenant's usage.
    static void read_bytes(const std::string_view* keys, const std::string_view* values,
                           std::size_t count);

  private:
    enum class Access : std::uint8_t { kSequential, kIndex, kBitmap };

    const PhysicalScan& scan_;
    const ExecContext& context_;
    CountTable* const counts_;
    const Oid database_, table_;
    const std::int64_t time_;  // the start of the statement, for Count::kLastScan
    Access access_ = Access::kSequential;
    boost::container::small_vector<Oid, 2> indexes_;
    std::int64_t runs_ = 0, rows_ = 0;
};

}  // namespace aerolith
