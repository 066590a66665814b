#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "common/statement_meter.h"

namespace aerolith {

struct ResourceShare;

/// Charges a number of bytes for its lifetime. Operator new does this for the heap (memory_samples.h). Use it directly
/// for other memory, such as a stack. Never fails: share_budget.h decides whether memory may be used.
class MemoryCharge {
  public:
    MemoryCharge() = default;
    /// Charges `owner`, and `tenant` with its share. Either may be nullptr. The charge may outlive `owner`.
    MemoryCharge(const MemoryOwner* owner, Tenant* tenant, std::int64_t bytes) noexcept;
    MemoryCharge(const StatementUse& use, std::int64_t bytes) noexcept
        : MemoryCharge(&use.memory, use.tenant.load(std::memory_order_acquire), bytes) {}
    MemoryCharge(MemoryCharge&& other) noexcept { swap(other); }
    MemoryCharge& operator=(MemoryCharge&& other) noexcept {
        MemoryCharge(std::move(other)).swap(*this);
        return *this;
    }
    ~MemoryCharge() {
        if (bytes_ > 0) release();
    }

    std::int64_t bytes() const { return bytes_; }

    /// Returns the sum of the charges of all tenants.
    static std::int64_t total_bytes();
    /// Returns the tenants that have been charged.
    static std::vector<Tenant*> tenants();
    /// Returns the most memory that a share other than `own` holds.
    static std::int64_t largest_other(const ResourceShare& own);

  private:
    void swap(MemoryCharge& other) noexcept;
    void release() noexcept;

    MemoryAccount* account_ = nullptr;
    Tenant* tenant_ = nullptr;
    std::int64_t bytes_ = 0;
};

/// Charges the calling thread's allocations to `use` for its lifetime, without aborting them. For work that is done
/// for a session outside its statements. Does nothing if `use` is nullptr.
class ChargedTo {
  public:
    explicit ChargedTo(StatementUse* use) {
        if (use) outer_ = StatementMeter::exchange(&meter_.emplace(*use));
    }
    ChargedTo(const ChargedTo&) = delete;
    ~ChargedTo() {
        if (meter_) StatementMeter::exchange(outer_);
    }

  private:
    std::optional<StatementMeter> meter_;
    StatementMeter* outer_ = nullptr;
};

}  // namespace aerolith
