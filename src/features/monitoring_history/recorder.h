#pragma once

#include "features/monitoring_history/history_records.h"
#include "monitoring/node_counters.h"
#include "session/instance.h"

namespace aerolith::history {

/// A record of Level::kOfMinute, in the form that nodes exchange.
struct RecentRecord {
    std::int64_t start = 0;
    std::string value;

    void fields(auto& archive) { archive(start, value); }
};

/// Samples this node's metrics and statements, and keeps the last hour in memory. Thread-safe, but only one thread may
/// call sample() and pause().
class Recorder {
  public:
    explicit Recorder(Instance::Parts& node);

    /// Records the activity since the last call.
    void sample();
    /// Discards the records, and the activity since the last call.
    void pause();
    /// Returns the records that start at `since` or later. The last one can still grow.
    std::vector<RecentRecord> read(RecordKind kind, std::int64_t since);

  private:
    struct Totals {
        std::int64_t nanos = 0, cpu_nanos = 0;
        std::uint64_t statements = 0, commits = 0, errors = 0;
        std::array<std::uint64_t, NodeCounters::kDurationMicros.size() + 1> durations{};
    };
    Totals read_totals() const;
    std::vector<double> measure();
    void add_statements();
    /// Moves the recent executions of the PlanTable to the records. REQUIRES: the mutex is held.
    void add_plans();

    Instance::Parts& node_;
    Totals last_;
    // The current minute.
    std::int64_t start_ = 0;
    std::vector<MetricSample> samples_;
    std::vector<TopStatement> candidates_;

    std::mutex mutex_;
    // The plans of the current minute, which readers bring up to date; under mutex_.
    std::int64_t plans_start_ = 0;
    std::vector<PlanUse> plan_uses_;
    std::vector<PlanText> plan_texts_;
    Records records_;  // with node 0; under mutex_
};

}  // namespace aerolith::history
