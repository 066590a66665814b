#include "features/monitoring_history/recorder.h"

#include <cmath>
#include <ctime>

#include "common/process_memory.h"
#include "common/unmetered.h"
#include "session/instance_parts.h"
#include "txn/gateway/commit_groups.h"
#include "txn/node/disk_space_guard.h"

namespace aerolith::history {

Recorder::Recorder(Instance::Parts& node) : node_(node), last_(read_totals()) {
    node_.statements.take_recent(true);
    node_.plans.take_recent(true);
}

Recorder::Totals Recorder::read_totals() const {
    timespec cpu{};
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &cpu);
    const NodeCounters& counters = node_.counters;
    Totals totals{system_clock().monotonic_nanos(), cpu.tv_sec * 1'000'000'000 + cpu.tv_nsec,
                  counters.statements, counters.commits, counters.errors};
    std::ranges::copy(counters.durations, totals.durations.begin());
    return totals;
}

std::vector<double> Recorder::measure() {
    Totals before = std::exchange(last_, read_totals());
    const double seconds =
        static_cast<double>(std::max<std::int64_t>(last_.nanos - before.nanos, 1)) / 1e9;
    const auto rate = [&](auto total) {
        return static_cast<double>(last_.*total - before.*total) / seconds;
    };
    std::vector<double> values(kMetricCount, NAN);
    values[kCpuUsage] = rate(&Totals::cpu_nanos) / 1e9;
    values[kStatementRate] = rate(&Totals::statements);
    values[kCommitRate] = rate(&Totals::commits);
    values[kErrorRate] = rate(&Totals::errors);
    auto ended = last_.durations;
    for (std::size_t i = 0; i < ended.size(); ++i) ended[i] -= before.durations[i];
    values[kLatencyP50] = duration_quantile(ended, 0.5);
    values[kLatencyP99] = duration_quantile(ended, 0.99);

    values[kMemoryBytes] = static_cast<double>(process_memory::resident_bytes());
    const NodeStorage::Statistics files = node_.storage->statistics();
    values[kDiskUsedBytes] =
        static_cast<double>(files.table_file_bytes + files.log_bytes + files.spill_file_bytes);
    if (const std::optional<DiskSpace> disk = measure_disk_space(node_.options.data_directory))
        values[kDiskFreeBytes] = static_cast<double>(disk->available);
    CommitGroups* groups = node_.storage->transactions().rows().groups();
    values[kReplicationLag] =
        groups ? static_cast<double>(groups->resolved_lag().count()) / 1e6 : 0;
    const std::lock_guard lock(node_.sessions_mutex);
    values[kConnections] = static_cast<double>(node_.sessions.size());
    return values;
}

void Recorder::add_statements() {
    // A statement that is never among these in a sample is unlikely to lead the minute.
    constexpr std::size_t kCandidates = 50;
    std::vector<StatementTable::Recent> recent = node_.statements.take_recent(true);
    if (recent.empty()) return;
    const Result<CatalogPtr> catalog = node_.catalog(kInvalidOid);
    for (StatementTable::Recent& each : recent) {
        TopStatement& statement = candidates_.emplace_back(
            TopStatement{each.key, {}, {}, std::move(each.text), std::move(each.period)});
        if (!catalog.ok()) continue;
        if (const RoleDescriptor* role = (*catalog)->role(each.key.role))
            statement.role = role->name;
        const auto& databases = (*catalog)->databases();
        if (const auto found = databases.find(each.key.database); found != databases.end())
            statement.database = found->second->name;
    }
    candidates_ = top_statements(std::move(candidates_), kCandidates);
}

void Recorder::add_plans() {
    std::vector<PlanTable::Recent> recent = node_.plans.take_recent(true);
    if (recent.empty()) return;
    if (const std::int64_t now = system_clock().wall_micros();
        now / kMinute != plans_start_ / kMinute) {
        plans_start_ = now;
        plan_uses_.clear();
        plan_texts_.clear();
    }
    const std::size_t known_texts = plan_texts_.size();
    for (auto& [key, period, description] : recent) {
        plan_uses_.push_back({key, period});
        if (description) plan_texts_.push_back({key, std::move(*description)});
    }
    plan_uses_ = top_plans(plan_uses_);
    records_[{RecordKind::kPlanUses, plans_start_}] = encode_fields(plan_uses_);
    if (plan_texts_.size() > known_texts)
        records_[{RecordKind::kPlanTexts, plans_start_}] = encode_fields(plan_texts_);
}

void Recorder::sample() {
    constexpr std::size_t kStatementsOfMinute = 10;
    const std::int64_t now = system_clock().wall_micros();
    // A record starts with its first sample, so a restarted node does not overwrite the record of the same minute.
    if (now / kMinute != start_ / kMinute) {
        start_ = now;
        samples_.clear();
        candidates_.clear();
    }
    samples_.push_back({now, measure()});
    add_statements();
    const std::vector<TopStatement> top = top_statements(candidates_, kStatementsOfMinute);

    const std::lock_guard lock(mutex_);
    add_plans();
    records_[{RecordKind::kMetrics, start_}] = encode_fields(samples_);
    if (!top.empty()) records_[{RecordKind::kStatements, start_}] = encode_fields(top);
    std::erase_if(records_,
                  [&](const auto& each) { return each.first.start < now - kKeptInMemory; });
}

void Recorder::pause() {
    last_ = read_totals();
    node_.statements.take_recent(false);
    start_ = 0;
    const std::lock_guard lock(mutex_);
    node_.plans.take_recent(false);
    plans_start_ = 0;
    records_.clear();
}

std::vector<RecentRecord> Recorder::read(RecordKind kind, std::int64_t since) {
    const Unmetered unmetered;  // a statement must not be paused while it holds the mutex
    const std::lock_guard lock(mutex_);
    if (kind == RecordKind::kPlanUses && node_.plans.is_enabled()) add_plans();
    std::vector<RecentRecord> found;
    for (const auto& [key, value] : records_)
        if (key.kind == kind && key.start >= since) found.push_back({key.start, value});
    return found;
}

}  // namespace aerolith::history
