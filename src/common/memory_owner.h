#pragma once

#include <atomic>
#include <cstdint>

namespace aerolith {

struct MemoryAccount;

/// The memory that is charged to one session, job or request and has not been freed yet, whichever thread frees it.
/// Thread-safe.
class MemoryOwner {
  public:
    MemoryOwner() = default;
    MemoryOwner(const MemoryOwner&) = delete;
    MemoryOwner& operator=(const MemoryOwner&) = delete;
    /// Memory that outlives its owner stays charged to the tenant.
    ~MemoryOwner();

    std::int64_t bytes() const;
    /// Returns the part of bytes() that the running message has added. Without a MessageScope, that is all of it.
    std::int64_t growth() const;
    /// Returns the part of bytes() that earlier messages have left.
    std::int64_t retained() const { return bytes() - growth(); }

    /// Returns whether a MessageScope exists, or none ever has.
    bool is_in_message() const { return baseline_.load(std::memory_order_relaxed) != INT64_MAX; }

    /// Marks the handling of one message of the owner's client.
    class MessageScope {
      public:
        explicit MessageScope(MemoryOwner& owner) : owner_(owner) {
            owner.baseline_.store(owner.bytes(), std::memory_order_relaxed);
        }
        MessageScope(const MessageScope&) = delete;
        ~MessageScope() { owner_.baseline_.store(INT64_MAX, std::memory_order_relaxed); }

      private:
        MemoryOwner& owner_;
    };

  private:
    friend class MemoryCharge;

    mutable std::atomic<MemoryAccount*> account_{nullptr};  // created by the first charge
    std::atomic<std::int64_t> baseline_{0};
};

}  // namespace aerolith
