#include "session/monitor/memory_watch.h"

#include <algorithm>
#include <set>

#include "common/memory_charge.h"
#include "common/memory_pin.h"
#include "common/memory_samples.h"
#include "common/process_memory.h"
#include "common/share_budget.h"
#include "common/tenant.h"
#include "storage/rocksdb/block_cache_pressure.h"
#include "storage/segments/segment_store.h"

namespace aerolith {
namespace {

/// How long a consumer has to release its memory before the next one is chosen.
constexpr std::chrono::seconds kReleaseTime{2};

const ResourceShare* memory_share_of(const StatementUse& use) {
    const Tenant* tenant = use.tenant.load();
    return tenant ? &tenant->share : nullptr;
}

/// Returns what the running statement has allocated without being charged, as in a C library, or 0. The allocator's
/// count includes the caches that the statement has filled, so it is believed only beyond their size.
std::int64_t uncharged_statement_bytes(const StatementUse& use) {
    const std::int64_t bytes = use.bytes.load() - use.memory.bytes();
    return bytes > (memory_samples::is_enabled() ? process_memory::limit_bytes() / 2 : 0) ? bytes
                                                                                          : 0;
}

bool is_making_progress(const StatementUse& use) {
    const WaitEvent event = use.wait_event.load();
    return use.memory.is_in_message() && event != WaitEvent::kSleep &&
           event != WaitEvent::kClientRead && event != WaitEvent::kClientWrite;
}

/// The memory of the node that sessions and shares keep from being freed. Each counts an object once.
struct PinnedBytes {
    explicit PinnedBytes(const std::vector<MemoryPin::Record>& pins) {
        std::set<std::pair<const void*, const void*>> counted;
        for (const MemoryPin::Record& pin : pins)
            for (const void* holder :
                 {static_cast<const void*>(pin.use), static_cast<const void*>(&pin.tenant->share)})
                if (counted.emplace(holder, pin.object).second) by_holder[holder] += pin.bytes;
    }

    std::map<const void*, std::int64_t> by_holder;  ///< by StatementUse and by ResourceShare
};

}  // namespace

void MemoryWatch::run_round() {
    const std::int64_t limit = process_memory::limit_bytes();
    const share_budget::Demand demand = share_budget::demand();
    process_memory::update_memory_pressure();
    publish_heaviest();
    bool is_releasing = false;
    if (process_memory::is_short() || demand.bytes > 0) {
        is_releasing = evict_caches(demand.bytes);
        const std::int64_t needed = std::max(demand.claimed_bytes, share_budget::least_room());
        if (!is_releasing && !process_memory::has_room_for(needed))
            is_releasing = relieve(needed - process_memory::room(), nullptr);
    } else {
        ownerless_until_ = Deadline::never();
        regrow_block_caches(static_cast<std::size_t>(limit / 1024));
    }
    // The allowances of many sessions, and memory that cannot be refused, can take a group beyond its limit.
    std::set<const ResourceShare*> groups;
    for (const Tenant* tenant : MemoryCharge::tenants())
        if (tenant->share.limits.memory_bytes > 0) groups.insert(&tenant->share);
    for (const ResourceShare* group : groups) {
        const std::int64_t allowed = group->limits.memory_bytes;
        const std::int64_t excess =
            group->memory_bytes - allowed - std::max<std::int64_t>(allowed / 4, 8 << 20);
        if (allowed > 0 && excess > 0) relieve(excess, group);
    }
    share_budget::end_round(is_releasing);
}

void MemoryWatch::publish_heaviest() {
    // Below this, no share comes near its budget because of another.
    if (MemoryCharge::total_bytes() < process_memory::limit_bytes() / 16 &&
        !process_memory::is_short())
        return share_budget::set_heaviest(nullptr, 0, 0);
    const std::lock_guard lock(node_.sessions_mutex);
    const std::vector<Consumer> consumers = list_consumers(nullptr);
    if (consumers.empty()) return share_budget::set_heaviest(nullptr, 0, 0);
    const Consumer& first = consumers.front();
    const auto next = std::ranges::find_if(
        consumers, [&](const Consumer& each) { return each.share != first.share; });
    share_budget::set_heaviest(first.share, first.share_weight,
                               next == consumers.end() ? 0 : next->share_weight);
}

/// Returns whether it has evicted enough to be worth measuring again.
bool MemoryWatch::evict_caches(std::int64_t wanted_room) {
    const std::int64_t limit = process_memory::limit_bytes();
    const auto lack = [&](std::int64_t least_room) {
        const std::int64_t needed = std::max(wanted_room, least_room);
        return static_cast<std::size_t>(
            process_memory::has_room_for(needed)
                ? 0
                : std::max<std::int64_t>(needed - process_memory::room(), 1));
    };
    SegmentStore& segments = node_.storage->store().segments();
    const auto cached = [&] {
        return static_cast<std::int64_t>(segments.bytes() + node_.vectors->bytes());
    };
    const std::int64_t before = cached();
    bool has_shrunk = false;
    if (const std::size_t bytes = lack(limit / 8)) segments.evict_lru(bytes);
    if (const std::size_t bytes = lack(limit / 9)) has_shrunk = shrink_block_caches(bytes);
    if (lack(limit / 14) > 0) node_.vectors->evict_one();
    return has_shrunk || before - cached() > limit / 128;
}

/// Lists the consumers, those of the largest share first, and the largest first within a share.
/// REQUIRES: the node's sessions_mutex is held.
std::vector<MemoryWatch::Consumer> MemoryWatch::list_consumers(const ResourceShare* only) const {
    // A group's own limit is not about the node's memory.
    auto pinned =
        PinnedBytes(only ? std::vector<MemoryPin::Record>() : MemoryPin::list()).by_holder;
    std::vector<Consumer> consumers;
    std::map<const ResourceShare*, std::int64_t> in_sessions, uncharged, resting;
    for (const auto& [id, session] : node_.sessions) {
        const ResourceShare* share = memory_share_of(*session.use);
        if (only && share != only) continue;
        const std::int64_t charged = session.use->memory.bytes();
        const std::int64_t others = uncharged_statement_bytes(*session.use);
        consumers.push_back(
            {share, &session, charged + others + pinned[session.use], pinned[session.use]});
        in_sessions[share] += charged + pinned[session.use];
        uncharged[share] += others;
        resting[share] += is_making_progress(*session.use) ? session.use->memory.retained()
                                                           : charged + pinned[session.use];
    }
    // Sessions can be charged for the same notifications, so their sum may exceed what the share holds.
    const auto held_by = [&](const ResourceShare* share) {
        return share ? share->memory_bytes + pinned[share] : in_sessions[share];
    };
    for (const ResourceShare* share : node_.fragments.shares())
        if (!only || share == only)
            consumers.push_back({share, nullptr, held_by(share) - in_sessions[share]});
    std::map<const ResourceShare*, std::int64_t> weights;
    for (const auto& [share, bytes] : resting)
        weights[share] = held_by(share) + uncharged[share] + std::min(bytes, held_by(share));
    for (Consumer& consumer : consumers)
        consumer.share_weight =
            weights.try_emplace(consumer.share, held_by(consumer.share)).first->second;
    std::ranges::sort(consumers, std::greater(), [](const Consumer& consumer) {
        return std::pair(consumer.share_weight, consumer.bytes);
    });
    return consumers;
}

/// Makes the largest share, or `only`, release `lack` bytes. Returns whether memory is about to be released.
bool MemoryWatch::relieve(std::int64_t lack, const ResourceShare* only) {
    std::unique_lock lock(node_.sessions_mutex);
    std::erase_if(releasing_, [&](const auto& entry) {
        const auto session = node_.sessions.find(entry.first);
        return session == node_.sessions.end() || !session->second.cancel->is_cancelled();
    });
    const std::vector<Consumer> consumers = list_consumers(only);
    // Otherwise the node itself has the memory, and ending sessions would harm them for nothing.
    const std::int64_t least = only ? 0 : process_memory::limit_bytes() / 16;
    if (consumers.empty() || consumers.front().share_weight < least) return false;
    const ResourceShare* const share = consumers.front().share;
    // A heavier share without consumers is probably freeing the memory of sessions that have just ended.
    if (!only && share && MemoryCharge::largest_other(*share) > consumers.front().share_weight) {
        if (ownerless_until_.is_never()) ownerless_until_ = Deadline::after(kReleaseTime);
        if (!ownerless_until_.passed()) return true;
    }
    // A share is relieved only until it is no longer the largest, but by one consumer at least.
    if (const auto next = std::ranges::find_if(
            consumers, [&](const Consumer& each) { return each.share != share; });
        next != consumers.end())
        lack = std::clamp<std::int64_t>((consumers.front().share_weight - next->share_weight) / 2,
                                        1, std::max<std::int64_t>(lack, 1));
    // Memory that is on its way back counts, whichever share releases it.
    bool is_releasing = !fragments_closed_until_.passed();
    if (is_releasing && !only) return true;
    for (const Consumer& consumer : consumers) {
        const auto told =
            consumer.session ? releasing_.find(consumer.session->process_id) : releasing_.end();
        if (told == releasing_.end() || told->second.passed()) continue;
        lack -= consumer.bytes;
        is_releasing = true;
    }
    for (const Consumer& consumer : consumers) {
        if (lack <= 0 || consumer.share != share || consumer.bytes <= 0) break;
        if (!consumer.session) {
            lock.unlock();
            node_.fragments.close_for_memory(*share);
            fragments_closed_until_ = Deadline::after(std::chrono::milliseconds(100));
            return true;
        }
        const SessionEntry& session = *consumer.session;
        const auto told = releasing_.find(session.process_id);
        const bool is_ending = session.cancel->reason() >= CancelReason::kIdleInTransactionTimeout;
        if (told != releasing_.end() && (is_ending || !told->second.passed())) continue;
        const MemoryOwner& memory = session.use->memory;
        const std::int64_t of_statement = memory.growth() +
                                          uncharged_statement_bytes(*session.use) +
                                          (memory.is_in_message() ? consumer.pinned_bytes : 0);
        if (told == releasing_.end() && of_statement > consumer.bytes / 2)
            session.cancel->cancel_for_memory();
        else if (!is_ending)
            end_session(session, consumer.bytes);
        releasing_[session.process_id] = Deadline::after(kReleaseTime);
        lack -= consumer.bytes;
        is_releasing = true;
    }
    return is_releasing;
}

void MemoryWatch::end_session(const SessionEntry& session, std::int64_t bytes) {
    session.cancel->cancel(CancelReason::kRetainsMemory);
    node_.report(Severity::kWarning,
                 fmt::format("memory is short: terminating process {}, which holds {} kB",
                             session.process_id, bytes / 1024));
}

Status check_retained_memory(Instance::Parts& node, const StatementUse& use) {
    if (use.memory.retained() <= share_budget::kSessionAllowance) return {};
    const ResourceShare* share = memory_share_of(use);
    if (!share || share->memory_bytes.load() <= share_budget::retained_budget(*share)) return {};
    std::int64_t retained = 0;
    {
        const std::lock_guard lock(node.sessions_mutex);
        for (const auto& [id, session] : node.sessions)
            if (memory_share_of(*session.use) == share) retained += session.use->memory.retained();
    }
    return share_budget::check_retained(*share, std::min(retained, share->memory_bytes.load()));
}

}  // namespace aerolith
