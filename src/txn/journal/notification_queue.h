#pragma once

#include <cstdint>
#include <span>

#include "common/memory_charge.h"

/// Accounts for the notifications that the listeners of this node have not read. The node owns their memory, because
/// the senders and not the listeners decide how much it is. The shares of the listeners divide it by
/// is_below_fair_share(). Thread-safe.
namespace aerolith::notification_queue {

/// A listener can always have this many unread bytes, so it is charged for them.
inline constexpr std::int64_t kListenerAllowance = 64 * 1024;
/// The size of a notification in addition to its strings, and of each listener's reference to it.
inline constexpr std::int64_t kHeaderBytes = 160, kReferenceBytes = 16;

/// Returns the fraction of the capacity that is in use.
double usage();
/// Returns whether commits that were admitted at the same time have together exceeded the capacity.
inline bool has_overflowed() {
    return usage() > 1;
}

/// Occupies a part of the queue for its lifetime. Never fails, because the notification has been committed: after an
/// overflow, it charges the tenant instead, so that the node can reclaim the memory.
class Space {
  public:
    /// `tenant` may be nullptr.
    Space(Tenant* tenant, std::int64_t bytes);
    Space(const Space&) = delete;
    ~Space();

  private:
    const ResourceShare* const share_;
    const std::int64_t bytes_;
    const MemoryCharge overflow_;
};

/// The bytes that a commit would add for the listeners of one tenant.
struct Growth {
    const Tenant* tenant = nullptr;
    std::int64_t bytes = 0;
    bool exceeds_allowance = false;  ///< of one of the listeners
};
/// Returns whether each share stays within its part of the queue, or its listeners within their allowance.
bool has_room_for(std::span<const Growth> growths);

}  // namespace aerolith::notification_queue
