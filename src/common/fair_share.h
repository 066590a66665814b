#pragma once

#include <cstdint>
#include <mutex>
#include <unordered_map>

#include "common/tenant_registry.h"
#include "common/unmetered.h"

namespace aerolith {

/// Returns whether a holder that has `own` of a resource, of which all holders have `all`, may take more. Each can use
/// three quarters of what the others leave, so that some remains for the next one (dynamic thresholds, Choudhury and
/// Hahne, 1998). A holder that has nothing always may, so the caller must enforce `capacity` if it is a hard limit.
inline bool is_below_fair_share(std::uint64_t own, std::uint64_t all, std::uint64_t capacity) {
    return own == 0 || own + 3 * all < 3 * capacity;
}

/// Returns the holder for which the running statement takes a resource: the id of its ResourceShare, or 0 for the node.
inline std::uint64_t running_holder() {
    const Tenant* tenant = running_tenant();
    return tenant ? tenant->share.id : 0;
}

/// Divides a resource among holders by is_below_fair_share(). Thread-safe.
class SharedResource {
  private:
    friend class FairShare;

    std::mutex mutex_;
    std::unordered_map<std::uint64_t, std::uint64_t> used_by_;
    std::uint64_t used_ = 0;
};

/// An amount of a SharedResource, which the destructor returns. A holder can have many of them.
class FairShare {
  public:
    explicit FairShare(SharedResource& resource) : resource_(resource) {}
    FairShare(const FairShare&) = delete;
    ~FairShare() { release(); }

    /// Replaces the holder and the amount. Returns false, and keeps them, if the share would grow while the holder's
    /// other shares have reached its part of `capacity`. The only share of a holder is therefore always granted.
    bool claim(std::uint64_t holder, std::uint64_t amount, std::uint64_t capacity) {
        if (holder == holder_ && amount == amount_) return true;
        const Unmetered unmetered;
        const std::lock_guard lock(resource_.mutex_);
        const std::uint64_t held = holder == holder_ ? amount_ : 0;
        const std::uint64_t own = resource_.used_by_[holder] - held,
                            all = resource_.used_ - amount_;
        if (amount > held && !is_below_fair_share(own, all, capacity)) return false;
        resource_.used_by_[holder] += amount;
        if ((resource_.used_by_[holder_] -= amount_) == 0) resource_.used_by_.erase(holder_);
        resource_.used_ = all + amount;
        holder_ = holder;
        amount_ = amount;
        return true;
    }
    void release() { claim(holder_, 0, 0); }
    std::uint64_t amount() const { return amount_; }

  private:
    SharedResource& resource_;
    std::uint64_t holder_ = 0, amount_ = 0;
};

}  // namespace aerolith
