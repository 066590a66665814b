#pragma once

#include <memory>
#include <mutex>

#include "catalog/catalog.h"
#include "executor/counts/count_table.h"
#include "runtime/scheduler.h"
#include "runtime/wait.h"
#include "session/instance.h"
#include "storage/timestamp.h"

namespace aerolith {

class Job;
class DurableJob;
struct StoredJob;

/// Analyzes tables that have changed enough, using the thresholds and settings of PostgreSQL's autovacuum (manual,
/// 25.1.6). In a cluster, only the leader analyzes. A table is scanned without a lock, so no statement waits for the
/// scan. It is locked only to store the statistics, which is skipped if the lock is not available. On every node, this
/// class also removes the activity counters (pg_stat_*) of dropped objects, and expires dead row counts.
class AutoAnalyzer {
  public:
    /// REQUIRES: all other components of `node` are initialized and outlive this object.
    explicit AutoAnalyzer(Instance::Parts& node);
    ~AutoAnalyzer();

    /// The kind under which an automatic analysis is listed as a job. Only for a large table is that job durable, so
    /// that it survives a restart.
    static constexpr std::string_view kJob = "AUTO ANALYZE";
    /// Runs or resumes the durable job that analyzes one large table. May be called on any thread, and blocks it.
    Status run(DurableJob& job, CancelToken& cancel);
    /// Appends a job for each due table that has statistics on expressions. Those can run user-defined code, so they need
    /// a session and must not delay other tables. A table waits while two jobs in `stored` run for its owner.
    /// Thread-safe.
    void add_due_jobs(std::span<const StoredJob> stored,
                      std::vector<std::unique_ptr<DurableJob>>& due);

  private:
    bool step();
    Status erase_dropped_counts();
    /// Subtracts from kDeadRows the row versions that the garbage collection horizon has passed.
    Status expire_dead_rows();
    Status analyze_changed();
    bool is_due(const RelationDescriptor& table, const StatisticsTotals* known,
                const Counts& counts);
    /// Analyzes `table`, unless it is being altered or is already being analyzed.
    Status analyze(Oid database, const RelationPtr& table);
    /// Samples the rows of `table` and reports progress to `job`. `durable_job` is the corresponding durable job, or
    /// nullptr if there is none.
    Status sample(Oid database, const RelationPtr& table, Job& job, DurableJob* durable_job,
                  CancelToken& cancel);
    /// Returns the table's storage parameter `name`, or the server setting if the table has none.
    std::string parameter(const RelationDescriptor& table, std::string_view name) const;
    Result<bool> is_unchanged(Oid database, const RelationDescriptor& table);
    /// Stores `statistics` and returns true, or returns false if the table is locked or has changed. If `statistics` is
    /// nullptr, only tests whether the lock is available.
    Result<bool> store(Oid database, const RelationDescriptor& table,
                       const TableStatistics* statistics);
    void report(Severity severity, const std::string& text) const;

    /// The value of a table's kDeadRows on this node at a timestamp.
    struct DeadRows {
        Timestamp at;
        std::int64_t rows = 0;
    };

    Instance::Parts& node_;
    std::map<CountedObject, DeadRows> dead_rows_;
    /// CatalogCache::last_change() of the databases in which no table was due and no row was counted as changed.
    std::map<Oid, std::uint64_t> unchanged_;
    CancelToken stop_;
    std::mutex due_mutex_;
    std::map<std::pair<Oid, Oid>, RelationPtr>
        due_;                  // tables by database and OID; see add_due_jobs()
    std::int64_t last_round_;  // monotonic nanoseconds
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
