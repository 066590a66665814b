#include "runtime/share_scheduler.h"

#include <cmath>
#include <thread>

#include "common/unmetered.h"

namespace aerolith {
namespace {

void refresh_weight(ShareSchedule& schedule) {
    schedule.flow.weight = std::max<std::int64_t>(schedule.share.limits.cpu_weight, 1);
}

bool has_statements_at_gates(const ShareSchedule& schedule) {
    // In this order, a statement that is admitted meanwhile is not missed.
    return schedule.statements.queued() > 0 || schedule.statements.running() > 0 ||
           schedule.long_statements.queued() > 0 || schedule.long_statements.running() > 0;
}

}  // namespace

double ShareSchedule::cpu_nanos_per_second() const {
    const std::int64_t percent = share.limits.cpu_cap_percent.load(std::memory_order_relaxed);
    if (percent <= 0 || percent >= 100) return 0;
    return 1e7 * static_cast<double>(percent * ShareScheduler::cores());
}

ShareScheduler& ShareScheduler::instance() {
    static auto& scheduler = []() -> ShareScheduler& {
        const Unmetered unmetered;
        return *new ShareScheduler();  // outlives every thread
    }();
    return scheduler;
}

std::int64_t ShareScheduler::cores() {
    static const std::int64_t count = std::max(1u, std::thread::hardware_concurrency());
    return count;
}

ShareSchedule& ShareScheduler::enlist(ResourceShare& share) {
    const Unmetered unmetered;
    const std::lock_guard lock(mutex_);
    if (!share.schedule.load()) share.schedule = &all_.emplace_back(share);
    ShareSchedule& schedule = *share.schedule.load();
    if (!schedule.is_listed.exchange(true)) listed_.push_back(&schedule);
    refresh_weight(schedule);
    return schedule;
}

bool ShareScheduler::tick(double write_pressure, std::int64_t now) {
    const std::lock_guard lock(mutex_);
    const std::int64_t interval = now - ticked_at_;
    // Tests run several nodes in one process, each of which calls this.
    if (interval < std::chrono::nanoseconds(kTickInterval).count() / 2) return true;
    ticked_at_ = now;
    balance(static_cast<double>(interval));
    update_load(write_pressure, static_cast<double>(interval), now);
    for (ShareSchedule* schedule : listed_) {
        schedule->statements.review(schedule->share.limits.concurrency, now);
        schedule->long_statements.review(long_statement_limit(*schedule), now);
    }
    std::erase_if(listed_, [](ShareSchedule* schedule) {
        if (schedule->balance.history != 0) return false;
        // A statement calls of() after it has entered a gate, so it sees the flag or is seen here.
        schedule->is_listed = false;
        return !(schedule->is_listed = has_statements_at_gates(*schedule));
    });
    return !listed_.empty() || write_pressure_ > 0;
}

void ShareScheduler::balance(double interval_nanos) {
    std::vector<ShareBalance*> balances;
    balances.reserve(listed_.size());
    for (ShareSchedule* schedule : listed_) {
        refresh_weight(*schedule);
        const std::int64_t used = schedule->flow.cpu_nanos;
        schedule->balance.sample = {
            static_cast<double>(schedule->flow.weight),
            static_cast<double>(used - std::exchange(schedule->cpu_nanos_at_tick, used)),
            static_cast<double>(schedule->short_nanos.exchange(0)),
            static_cast<double>(schedule->short_turns.exchange(0)),
            schedule->has_several_sessions.exchange(false),
            schedule->flow.queued > 0,
            static_cast<double>(schedule->short_elapsed_nanos.exchange(0)),
            peer_load_.sparse_share != kInvalidOid &&
                peer_load_.sparse_share != schedule->share.id};
        balances.push_back(&schedule->balance);
    }
    balance_shares(balances, interval_nanos, static_cast<double>(cores()));
    for (ShareSchedule* schedule : listed_) schedule->is_displaced = schedule->balance.is_displaced;
}

void ShareScheduler::update_load(double write_pressure, double interval_nanos, std::int64_t now) {
    // Pressure falls gradually, because it drops to zero after each flush, and other nodes learn of it late.
    constexpr double kPressureDecayNanos = 1e9;
    constexpr std::int64_t kContentionLastsNanos = 1'000'000'000;
    own_pressure_ = std::max(write_pressure, own_pressure_ - interval_nanos / kPressureDecayNanos);
    own_load_ = {kInvalidOid, static_cast<std::uint8_t>(std::lround(100 * own_pressure_))};
    std::int64_t weights = 0;
    for (const ShareSchedule* schedule : listed_) {
        if (!schedule->balance.is_active()) continue;
        const Oid id = schedule->share.id;
        own_load_.add({id, 0, schedule->balance.is_sparse() ? id : kInvalidOid});
        weights += schedule->flow.weight;
    }
    active_weights_ = weights;
    NodeLoad cluster = own_load_;
    cluster.add(peer_load_);
    if (cluster.active_share == NodeLoad::kSeveralShares)
        contended_until_ = now + kContentionLastsNanos;
    is_contended_ = now < contended_until_;
    write_pressure_ = std::min<int>(cluster.write_pressure, 100);
}

double ShareScheduler::part_of(const ShareSchedule& schedule) const {
    const std::int64_t weight = schedule.flow.weight.load(std::memory_order_relaxed);
    return static_cast<double>(weight) /
           static_cast<double>(std::max(weight, active_weights_.load(std::memory_order_relaxed)));
}

double ShareScheduler::write_rate(const ShareSchedule& schedule) const {
    constexpr double kHighestRate = 256 << 20, kLowestRate = 1 << 20;
    const int pressure = write_pressure();
    if (pressure == 0) return 0;
    // Each step of pressure lowers the rate by the same factor.
    return part_of(schedule) * kHighestRate *
           std::pow(kLowestRate / kHighestRate, pressure / 100.0);
}

std::int64_t ShareScheduler::long_statement_limit(const ShareSchedule& schedule) const {
    constexpr std::int64_t kPerCore = 4;
    const std::int64_t asked = max_long_statements.load(std::memory_order_relaxed);
    const std::int64_t all = asked > 0 ? asked : kPerCore * cores();
    // A share can always use all cores, in case the others leave them idle.
    return std::max<std::int64_t>(std::min(all, cores()),
                                  std::llround(part_of(schedule) * static_cast<double>(all)));
}

ShareScheduler::Gauges ShareScheduler::gauges() {
    const std::lock_guard lock(mutex_);
    Gauges gauges;
    for (const ShareSchedule* schedule : listed_) {
        gauges.active_shares += schedule->balance.is_active();
        gauges.displaced_shares += schedule->balance.is_displaced;
        gauges.queued_statements +=
            schedule->statements.queued() + schedule->long_statements.queued();
    }
    return gauges;
}

NodeLoad own_node_load() {
    ShareScheduler& scheduler = ShareScheduler::instance();
    const std::lock_guard lock(scheduler.mutex_);
    return scheduler.own_load_;
}

void set_peer_load(const NodeLoad& load) {
    ShareScheduler& scheduler = ShareScheduler::instance();
    const std::lock_guard lock(scheduler.mutex_);
    scheduler.peer_load_ = load;
}

}  // namespace aerolith
