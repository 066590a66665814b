#include "common/share_budget.h"

#include <algorithm>
#include <chrono>
#include <thread>

#include "common/memory_charge.h"
#include "common/process_memory.h"
#include "common/tenant_registry.h"

namespace aerolith::share_budget {
namespace {

constexpr std::int64_t kMegabyte = 1 << 20;
/// A statement that has grown by no more than this is never refused and never waits.
constexpr std::int64_t kStatementAllowance = kMegabyte;

/// The bytes that may be granted before the resident size is measured again.
constinit std::atomic<std::int64_t> unmeasured_credit{0};
/// Large blocks that were granted a moment ago. They become resident only as they are written.
constinit std::atomic<std::int64_t> unwritten_bytes{0};
constinit std::atomic<std::int64_t> awaited_bytes{0}, claimed_bytes{0};
constinit std::atomic<std::uint64_t> fruitless_rounds{0};

constinit std::atomic<const ResourceShare*> heaviest_share{nullptr};
constinit std::atomic<std::int64_t> heaviest_weight{0}, second_weight{0};

/// Returns the memory for all shares together. The rest is for the program, memtables and what remains of the caches.
std::int64_t capacity() {
    const std::int64_t limit = process_memory::limit_bytes();
    return limit - limit / 8 - std::min(64 * kMegabyte, limit / 4);
}

std::int64_t held_by(const ResourceShare& share) {
    return share.memory_bytes.load(std::memory_order_relaxed);
}

std::int64_t left_by_others(const ResourceShare& share) {
    return std::max<std::int64_t>(
        capacity() - std::max<std::int64_t>(MemoryCharge::total_bytes() - held_by(share), 0), 0);
}

std::int64_t group_limit(const ResourceShare& share) {
    const std::int64_t limit = share.limits.memory_bytes.load(std::memory_order_relaxed);
    return limit > 0 ? limit : INT64_MAX;
}

/// Returns the growth up to which a statement is not blamed for the memory of its share's other sessions.
std::int64_t small_growth() {
    return std::max(2 * kMegabyte, process_memory::limit_bytes() / 64);
}

/// Returns the free memory that a grant must leave, for allocations that cannot be refused.
std::int64_t margin() {
    return process_memory::limit_bytes() / 12 +
           std::min(unwritten_bytes.load(std::memory_order_relaxed), MemoryCharge::total_bytes());
}

/// Returns whether `bytes` more fit into the process, and if so, counts them as used.
bool take_room(std::int64_t bytes) {
    if (unmeasured_credit.fetch_sub(bytes, std::memory_order_relaxed) < bytes) {
        const std::int64_t needed = bytes + margin();
        const bool fits = process_memory::has_room_for(needed);
        unmeasured_credit.store(
            fits ? std::min(process_memory::room() - needed, process_memory::limit_bytes() / 64)
                 : -1,
            std::memory_order_relaxed);
        if (!fits) return false;
    }
    if (bytes >= 4 * kMegabyte) unwritten_bytes.fetch_add(bytes, std::memory_order_relaxed);
    return true;
}

/// Blocks the thread, because the caller is operator new: the fiber may hold a mutex, and so must not be parked.
bool await_room(const StatementUse& use, std::int64_t bytes, bool claims) {
    constexpr std::uint64_t kMaxFruitlessRounds = 10;
    constexpr std::chrono::milliseconds kPause{4};
    constexpr int kMaxPauses = 1250;
    if (take_room(bytes)) return true;
    const std::uint64_t last_round = fruitless_rounds.load() + kMaxFruitlessRounds;
    awaited_bytes += bytes + 1;
    if (claims) claimed_bytes += bytes + 1;
    bool fits = false;
    for (int pauses = 0; pauses < kMaxPauses && fruitless_rounds.load() < last_round; ++pauses) {
        std::this_thread::sleep_for(kPause);
        if (use.stop.is_cancelled()) break;
        fits = take_room(bytes);
        if (fits) break;
    }
    awaited_bytes -= bytes + 1;
    if (claims) claimed_bytes -= bytes + 1;
    return fits;
}

/// Returns whether another share would have to make room before `share` with `bytes`.
bool is_outweighed(const ResourceShare& share, std::int64_t bytes) {
    return MemoryCharge::largest_other(share) > bytes ||
           (heaviest_share.load() == &share ? second_weight : heaviest_weight).load() > bytes;
}

Error over_budget(const ResourceShare& share, std::int64_t bytes, bool is_group_limit) {
    return Error(SqlState::kOutOfMemory, "out of memory")
        .detail(
            fmt::format("Failed on request of size {}. {} {} kB of {} kB on this node.", bytes,
                        is_group_limit ? "The resource group uses" : "The role or its group uses",
                        held_by(share) / 1024, running_budget(share) / 1024))
        .hint(fmt::format(
            "Process less data at a time, release what aerolith.session_memory shows, or raise {}.",
            is_group_limit ? "the group's memory limit" : "--memory-limit"));
}

}  // namespace

std::int64_t least_room() {
    return process_memory::limit_bytes() / 16;
}

std::int64_t running_budget(const ResourceShare& share) {
    return std::min(group_limit(share), left_by_others(share) / 8 * 7);
}

std::int64_t retained_budget(const ResourceShare& share) {
    return std::min(group_limit(share) / 4 * 3, left_by_others(share) / 3);
}

bool is_half_used() {
    const Tenant* tenant = running_tenant();
    return tenant && held_by(tenant->share) > running_budget(tenant->share) / 2;
}

bool is_granted(const StatementUse& use, std::int64_t bytes) {
    if (use.memory.growth() + bytes <= kStatementAllowance) return true;
    const Tenant* tenant = use.tenant.load(std::memory_order_acquire);
    if (!tenant) return bytes < 32 * kMegabyte || take_room(bytes);
    return bytes <= running_budget(tenant->share) - held_by(tenant->share) && take_room(bytes);
}

Status request(const StatementUse& use, std::int64_t bytes) {
    if (bytes / 2 > process_memory::limit_bytes())
        return out_of_memory(static_cast<std::size_t>(bytes));
    const bool is_small = use.memory.growth() + bytes <= small_growth();
    bool claims = is_small;
    if (const Tenant* tenant = use.tenant.load(std::memory_order_acquire)) {
        const ResourceShare& share = tenant->share;
        const std::int64_t wanted = held_by(share) + bytes;
        if (wanted > group_limit(share)) return over_budget(share, bytes, true);
        claims = is_small || is_outweighed(share, wanted + use.memory.retained());
        if (!claims && wanted > running_budget(share)) return over_budget(share, bytes, false);
    }
    if (await_room(use, bytes, claims)) return {};
    if (use.stop.is_cancelled()) return use.stop.error();
    if (!is_small)
        return out_of_memory(static_cast<std::size_t>(bytes))
            .hint("Process less data at a time, or raise --memory-limit.");
    // No tenant can make room. Small statements go on, and do not wait again at their next allocation.
    unmeasured_credit.store(small_growth(), std::memory_order_relaxed);
    return {};
}

Status check_retained(const ResourceShare& share, std::int64_t bytes) {
    const std::int64_t budget = retained_budget(share);
    const bool is_group_limit = bytes > group_limit(share) / 4 * 3;
    if (bytes <= budget || (!is_group_limit && MemoryCharge::largest_other(share) > bytes))
        return {};
    return Error(SqlState::kOutOfMemory, "out of memory")
        .detail(fmt::format(
            "The sessions of this {} would keep {} kB between statements, and may keep {} kB.",
            is_group_limit ? "resource group" : "role or its group", bytes / 1024, budget / 1024))
        .hint(
            "Release memory with ROLLBACK, CLOSE, DEALLOCATE, RESET or DISCARD ALL, close sessions "
            "that aerolith.session_memory shows, or send smaller messages.");
}

void set_heaviest(const ResourceShare* share, std::int64_t weight, std::int64_t next_weight) {
    heaviest_share = share;
    heaviest_weight = weight;
    second_weight = next_weight;
}

Demand demand() {
    // The rest of margin() is gone after a few rounds, and no reason to release anything.
    const auto with_margin = [](std::int64_t bytes) {
        return bytes > 0 ? bytes + process_memory::limit_bytes() / 12 : 0;
    };
    return {with_margin(awaited_bytes.load()), with_margin(claimed_bytes.load())};
}

void end_round(bool is_releasing) {
    const std::int64_t unwritten = unwritten_bytes.load();
    unwritten_bytes -= unwritten - unwritten / 4;
    if (!is_releasing) ++fruitless_rounds;
}

}  // namespace aerolith::share_budget
