#pragma once

#include <boost/container/small_vector.hpp>

#include "executor/context.h"
#include "planner/nodes/scan.h"

namespace aerolith {

/// Counts the runs and rows of a scan, and tells the node when it ends: under the table, or the
/// indexes that EXPLAIN names.
class ScanCounter {
  public:
    ScanCounter(const PhysicalScan& scan, const ExecContext& context);
    /// Needs neither of them any more.
    ~ScanCounter();
    ScanCounter(const ScanCounter&) = delete;

    /// A scan that is divided is one, however many parts it has.
    void begin_run() {
        const bool is_part = context_.scope && context_.scope->source == &scan_;
        runs_ += !is_part || context_.partition == 0;
    }
    /// Before conditions are asked of them.
    void read(std::size_t rows) { rows_ += static_cast<std::int64_t>(rows); }

  private:
    enum class Access : std::uint8_t { kSequential, kIndex, kBitmap };

    const PhysicalScan& scan_;
    const ExecContext& context_;
    CountTable* const counts_;
    const Oid database_, table_;
    Access access_ = Access::kSequential;
    boost::container::small_vector<Oid, 2> indexes_;
    std::int64_t runs_ = 0, rows_ = 0;
};

}  // namespace aerolith
