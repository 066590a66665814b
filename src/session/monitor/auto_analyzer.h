#pragma once

#include <memory>

#include "catalog/catalog.h"
#include "executor/counts/count_table.h"
#include "runtime/scheduler.h"
#include "runtime/wait.h"
#include "session/instance.h"

namespace aerolith {

class Job;
class LastingJob;

/// Renews the statistics of tables that have changed enough, by the rule and the settings of
/// PostgreSQL's autovacuum (manual, 25.1.6); in a cluster at the node that leads. It reads a table
/// without a lock, and locks it only to store what it has found, if nobody is in the way: no
/// statement waits for its scan. At every node it forgets the counts of what was dropped.
class AutoAnalyzer {
  public:
    /// REQUIRES: all other parts are there, and outlive it.
    explicit AutoAnalyzer(Instance::Parts& node);
    ~AutoAnalyzer();

    /// That of a large table lasts.
    static constexpr std::string_view kJob = "AUTO ANALYZE";
    /// Blocks its thread, which may be any.
    Status run(LastingJob& job, CancelToken& cancel);

  private:
    bool step();
    Status forget_dropped();
    Status analyze_changed();
    bool is_due(const RelationDescriptor& table, const TableStatistics* known,
                const Counts& counts);
    /// Nothing happens to a table that is being altered or analyzed.
    Status analyze(Oid database, const RelationPtr& table);
    /// `lasting`: null, or that which `job` shows.
    Status sample(Oid database, const RelationPtr& table, Job& job, LastingJob* lasting,
                  CancelToken& cancel);
    /// The table's own, or else the server's.
    std::string parameter(const RelationDescriptor& table, std::string_view name) const;
    Result<bool> is_unchanged(Oid database, const RelationDescriptor& table);
    /// Whether it was stored. Null: whether it could be.
    Result<bool> store(Oid database, const RelationDescriptor& table,
                       const TableStatistics* statistics);
    void report(Severity severity, const std::string& text) const;

    Instance::Parts& node_;
    CancelToken stop_;
    std::int64_t last_round_;  // monotonic nanoseconds
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
