#include "api/live/watch_hub.h"

#include "api/core/fibers.h"
#include "session/instance_parts.h"

namespace aerolith::api::live {
namespace {

using namespace std::chrono_literals;

// Polling keeps wake-ups off the commit path, and batches the changes of a busy table.
constexpr std::chrono::milliseconds kWatchPoll = 5ms, kIdleWatchPoll = 50ms;
constexpr int kMaxLaneFibers = 4;

std::shared_ptr<const Watcher::Batch> batch_of(PlacedEvents events, ChangePosition end,
                                               const ResumeTokens& tokens) {
    PlacedEvent progress{end, {WatchEvent::Kind::kProgress, {}, {}, tokens.encode(end)}};
    return std::make_shared<const Watcher::Batch>(Watcher::Batch{
        std::move(events), std::make_shared<const PlacedEvent>(std::move(progress))});
}

void count_down(std::map<Oid, std::int64_t>& counts, Oid key) {
    if (--counts[key] == 0) counts.erase(key);
}

}  // namespace

Result<std::shared_ptr<WatchHub>> WatchHub::of(Gateway& gateway, Oid database) {
    static std::mutex mutex;
    static std::map<std::pair<Gateway*, Oid>, std::weak_ptr<WatchHub>> hubs;
    const std::lock_guard lock(mutex);
    std::weak_ptr<WatchHub>& known = hubs[{&gateway, database}];
    std::shared_ptr<WatchHub> hub = known.lock();
    if (hub && !hub->stopped_.is_cancelled()) return hub;
    known = hub = std::make_shared<WatchHub>(gateway, database);
    if (!hub->spawn([hub] { hub->schedule_until_stopped(); }) ||
        !hub->spawn([hub] { hub->read_until_stopped(); }))
        hub->stopped_.cancel(CancelReason::kShutdown);
    TRY(hub->stopped_.check());
    return hub;
}

WatchHub::WatchHub(Gateway& gateway, Oid database)
    : gateway_(gateway),
      slot_(gateway.instance().storage().transactions(), *gateway.instance().parts().changes,
            {gateway.instance().parts().new_process_id(), database, stopped_}) {}

bool WatchHub::spawn(std::function<void()> work) {
    return gateway_.spawn([self = shared_from_this(), work = std::move(work)] {
        const Unmetered unmetered;  // The buffers are bounded, and other fibers free them.
        return_to(*self->gateway_.instance().parts().workers);
        work();
    });
}

void WatchHub::rest(std::chrono::milliseconds duration) {
    Event never;
    (void)wait(never, Deadline::after(duration), &stopped_);
}

std::chrono::milliseconds WatchHub::retention() const {
    return std::chrono::milliseconds(
        gateway_.instance().parts().setting_files->integer("aerolith.watch_retention"));
}

std::chrono::milliseconds WatchHub::progress_interval() const {
    return std::min(retention() / 10, 10'000ms);
}

Status WatchHub::await_recording() {
    const Deadline deadline = Deadline::after(20s);
    for (;; rest(4 * kWatchPoll)) {
        TRY(stopped_.check());
        const bool has_slot = slot_.retaining(slot_.end()).ok();
        const std::lock_guard lock(mutex_);
        wanted_until_ = Deadline::after(1s);
        if (!has_slot) is_recording_ = false;
        if (is_recording_) return {};
        if (deadline.passed())
            return Error(SqlState::kCannotConnectNow,
                         "cannot start the watch: changes are not being recorded yet")
                .detail(reader_error_)
                .hint(
                    "The first watch waits for all open transactions that have written. Try again "
                    "later.");
    }
}

Result<std::shared_ptr<Watcher>> WatchHub::add(const WatchQuery& query, const IdentityPtr& identity,
                                               std::string_view resume) {
    const std::int64_t limit =
        gateway_.instance().parts().setting_files->integer("aerolith.watch_limit");
    const auto too_many = [&] {
        return error(SqlState::kConfigurationLimitExceeded, "too many watches for role \"{}\"",
                     identity->role)
            .hint("Close a watch, or increase aerolith.watch_limit.");
    };
    if (limit == 0) return too_many();
    TRY(await_recording());
    const ResumeTokens tokens{token_key_, identity->role_id, query.table()};
    const ChangePosition start =
        resume.empty() ? ChangePosition{slot_.end()} : TRY(tokens.decode(resume));
    TRY(slot_.retaining(start.resolved()));
    auto watcher = std::make_shared<Watcher>(identity, start);
    watcher->deliver(batch_of({}, start, tokens), progress_interval());
    auto group = std::make_shared<Group>(Group{query, tokens.role});
    std::string key = query.sharing_key(*identity);

    const Unmetered uninterrupted;
    const std::lock_guard lock(mutex_);
    TRY(stopped_.check());
    if (watchers_by_role_[tokens.role] >= limit) return too_many();
    ++watchers_by_role_[tokens.role];
    ++watchers_by_table_[tokens.table];
    groups_.try_emplace(std::move(key), std::move(group)).first->second->watchers.insert(watcher);
    return watcher;
}

void WatchHub::remove(const std::string& key, const std::shared_ptr<Watcher>& watcher) {
    const std::lock_guard lock(mutex_);
    Group& group = *groups_.at(key);
    count_down(watchers_by_role_, group.role);
    count_down(watchers_by_table_, group.query.table());
    group.watchers.erase(watcher);
    if (group.watchers.empty()) groups_.erase(key);
}

void WatchHub::read_until_stopped() {
    while (!stopped_.is_cancelled()) {
        bool threw = false;
        const Result<std::chrono::milliseconds> pause = guarded(threw, [&] { return read_once(); });
        if (!pause.ok()) {
            const std::lock_guard lock(mutex_);
            is_recording_ = false;
            reader_error_ = pause.error().message();
        }
        if (pause.ok() && *pause == 0ms)
            Fiber::current()->yield();
        else
            rest(pause.ok() ? *pause : kIdleWatchPoll);
    }
}

Result<std::chrono::milliseconds> WatchHub::read_once() {
    std::set<Oid> tables;
    std::unique_lock lock(mutex_);
    for (const auto& [table, count] : watchers_by_table_) tables.insert(table);
    const bool is_wanted = !tables.empty() || !wanted_until_.passed();
    const bool was_recording = is_recording_ = is_recording_ && is_wanted;
    lock.unlock();
    const std::chrono::nanoseconds now(system_clock().monotonic_nanos());
    if (is_wanted && (!was_recording || now - renewed_at_ >= progress_interval())) {
        if (token_key_.empty()) token_key_ = TRY(slot_.token_key());
        TRY(slot_.renew(retention()));
        renewed_at_ = now;
        const std::lock_guard relocked(mutex_);
        is_recording_ = true;
        reader_error_.clear();
    }
    if (!TRY(tail_.advance(tables))) return is_wanted ? kWatchPoll : kIdleWatchPoll;
    notify();
    return 0ms;
}

void WatchHub::schedule_until_stopped() {
    Deadline next_scan{0};
    while (!gateway_.is_stopping() && !stopped_.is_cancelled()) {
        if (has_news_.exchange(false) || next_scan.passed()) {
            next_scan = Deadline::after(200ms);
            for (const LaneKey key : schedule()) spawn([this, key] { run_lane(key); });
        }
        rest(extents_.empty() ? kIdleWatchPoll : kWatchPoll);
    }
    stopped_.cancel(CancelReason::kShutdown);
    const std::lock_guard lock(mutex_);
    for (const auto& [key, group] : groups_)
        for (const auto& watcher : group->watchers) watcher->fail(stopped_.error());
    interrupt_executions();
}

WatchHub::Execution::Execution(WatchHub& owner, Group& served, LaneKey key, SqlSession& borrowed)
    : hub(owner), group(served), lane(key), session(borrowed) {
    const std::lock_guard lock(hub.mutex_);
    hub.executions_.insert(this);
}

WatchHub::Execution::~Execution() {
    const std::lock_guard lock(hub.mutex_);
    hub.executions_.erase(this);
    if (slow_at.passed() && (lane.is_slow || is_interrupted))
        group.slow_until = Deadline::after(60s);
}

void WatchHub::interrupt_executions() {
    for (Execution* execution : executions_) {
        const Lane& lane = lanes_.at(execution->lane);
        const bool delays_others = !execution->lane.is_slow && execution->slow_at.passed() &&
                                   lane.fibers == kMaxLaneFibers && !lane.queue.empty();
        const bool is_needless = execution->group.watchers.empty() || stopped_.is_cancelled();
        if ((delays_others || is_needless) && !execution->is_interrupted.exchange(true))
            execution->session.cancel();
    }
}

std::vector<WatchHub::LaneKey> WatchHub::schedule() {
    std::vector<LaneKey> new_fibers;
    const std::lock_guard lock(mutex_);
    interrupt_executions();
    extents_ = tail_.extents();
    for (const auto& [sharing_key, group] : groups_) {
        for (const bool is_lagging : {false, true}) {
            if (group->is_scheduled[is_lagging] || demands_of(*group, is_lagging, 1).empty())
                continue;
            group->is_scheduled[is_lagging] = true;
            const LaneKey key{group->role, group->query.table(), is_lagging,
                              !group->slow_until.passed()};
            Lane& lane = lanes_[key];
            lane.queue.push_back(group);
            if (lane.fibers == kMaxLaneFibers) continue;
            ++lane.fibers;
            new_fibers.push_back(key);
        }
    }
    return new_fibers;
}

WatchHub::Demands WatchHub::demands_of(const Group& group, bool is_lagging,
                                       std::size_t max_count) const {
    const auto found = extents_.find(group.query.table());
    const ChangeTail::Extent extent =
        found == extents_.end() ? ChangeTail::Extent() : found->second;
    const std::int64_t now = system_clock().monotonic_nanos();
    Demands demands;
    for (const auto& watcher : group.watchers) {
        if (group.in_service.contains(watcher.get())) continue;
        const std::optional<Watcher::Demand> demand = watcher->demand(now);
        if (!demand || (demand->position < extent.start) != is_lagging) continue;
        if (demand->is_progress_due || demand->position < extent.newest)
            demands.emplace_back(demand->position, watcher);
        if (demands.size() == max_count) break;
    }
    return demands;
}

void WatchHub::run_lane(LaneKey key) {
    std::unique_lock lock(mutex_);
    Lane& lane = lanes_.at(key);
    while (!lane.queue.empty() && !stopped_.is_cancelled()) {
        const std::shared_ptr<Group> group = std::move(lane.queue.front());
        lane.queue.pop_front();
        Demands demands = demands_of(*group, key.is_lagging, SIZE_MAX);
        for (const auto& [position, watcher] : demands) group->in_service.insert(watcher.get());
        lock.unlock();
        std::ranges::sort(demands, {}, &Demands::value_type::first);
        for (std::span rest(demands); !rest.empty();) {
            bool threw = false;
            const Result<std::size_t> met =
                guarded(threw, [&] { return serve(*group, key, rest); });
            // The error may be due to the first watcher's credentials or position, so the others get their own attempt.
            if (!met.ok()) rest.front().second->fail(met.error());
            rest = rest.subspan(met.ok() ? *met : 1);
            if (Fiber::current()->slice_used()) Fiber::current()->yield();
        }
        lock.lock();
        for (const auto& [position, watcher] : demands) group->in_service.erase(watcher.get());
        group->is_scheduled[key.is_lagging] = false;
        notify();
    }
    if (--lane.fibers == 0) lanes_.erase(key);
}

Result<std::size_t> WatchHub::serve(Group& group, LaneKey lane,
                                    std::span<const Demands::value_type> demands) {
    const ResumeTokens tokens{token_key_, group.role, group.query.table()};
    const WatchedChangeBatch changes = TRY(tail_.read(tokens.table, demands.front().first));
    // The session is opened second, so that it sees every REVOKE that committed before one of the changes.
    SessionLease session = TRY(gateway_.open_session(demands.front().second->identity()));
    // Otherwise each progress event of an idle watch would add a permanent record.
    if (changes.changes.empty()) session->omit_audited_reads();
    PlacedEvents events;
    {
        const Execution execution(*this, group, lane, *session);
        TRY(stopped_.check());
        Result<PlacedEvents> result = group.query.run(changes, tokens, *session);
        if (execution.is_interrupted) return demands.size();  // They are scheduled again.
        events = TRY(std::move(result));
    }
    session.reset();
    const auto batch = batch_of(std::move(events), changes.end, tokens);
    const std::chrono::milliseconds interval = progress_interval();
    const Identity* checked = nullptr;
    Status valid;
    std::size_t met = 0;
    for (; met < demands.size() && demands[met].first <= changes.end; ++met) {
        Watcher& watcher = *demands[met].second;
        if (std::exchange(checked, &watcher.identity()) != &watcher.identity())
            valid = gateway_.revalidate(*checked);
        if (valid.ok())
            watcher.deliver(batch, interval);
        else
            watcher.fail(valid.error());
    }
    return met;
}

}  // namespace aerolith::api::live
