#include "txn/journal/notification_queue.h"

#include <algorithm>
#include <map>

#include "common/fair_share.h"
#include "common/process_memory.h"

namespace aerolith::notification_queue {
namespace {

std::mutex queue_mutex;
std::map<const ResourceShare*, std::int64_t> bytes_by_share;
std::atomic<std::int64_t> queued_bytes{0};

std::int64_t capacity() {
    return process_memory::limit_bytes() / 16;
}
const ResourceShare* share_of(const Tenant* tenant) {
    return tenant ? &tenant->share : nullptr;
}

void add_bytes(const ResourceShare* share, std::int64_t bytes) {
    const Unmetered unmetered;
    const std::lock_guard lock(queue_mutex);
    bytes_by_share[share] += bytes;
    queued_bytes += bytes;
}

}  // namespace

double usage() {
    return static_cast<double>(queued_bytes.load()) / static_cast<double>(capacity());
}

Space::Space(Tenant* tenant, std::int64_t bytes)
    : share_(share_of(tenant)),
      bytes_(bytes),
      overflow_(has_overflowed() ? MemoryCharge(nullptr, tenant, bytes) : MemoryCharge()) {
    add_bytes(share_, bytes_);
}

Space::~Space() {
    add_bytes(share_, -bytes_);
}

bool has_room_for(std::span<const Growth> growths) {
    std::map<const ResourceShare*, std::int64_t> added;
    std::int64_t all = queued_bytes;
    for (const Growth& growth : growths) {
        added[share_of(growth.tenant)] += growth.bytes;
        all += growth.bytes;
    }
    const Unmetered unmetered;
    const std::lock_guard lock(queue_mutex);
    return std::ranges::all_of(growths, [&](const Growth& growth) {
        const ResourceShare* share = share_of(growth.tenant);
        return !growth.exceeds_allowance ||
               is_below_fair_share(static_cast<std::uint64_t>(bytes_by_share[share] + added[share]),
                                   static_cast<std::uint64_t>(all),
                                   static_cast<std::uint64_t>(capacity()));
    });
}

}  // namespace aerolith::notification_queue
