#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <vector>

namespace aerolith {

struct StatementUse;
struct Tenant;

/// Records that the running statement keeps an object of the node from being freed, as a suspended cursor keeps a
/// memtable. A pin counts against no budget, because other sessions decide how large the object is and when it becomes
/// obsolete. It counts when the node is full and has to choose a session to end. Thread-safe.
class MemoryPin {
  public:
    /// `bytes` is what freeing `object` would gain. It may change, and must outlive the pin.
    MemoryPin(const void* object, const std::atomic<std::int64_t>& bytes);
    MemoryPin(const MemoryPin&) = delete;
    ~MemoryPin();

    struct Record {
        const void* object = nullptr;
        const StatementUse* use =
            nullptr;  ///< may have ended, and serves only to tell sessions apart
        const Tenant* tenant = nullptr;
        std::int64_t bytes = 0;
    };
    /// Returns the pins of all tenants on objects of more than 0 bytes.
    static std::vector<Record> list();

  private:
    struct Stripe;
    static Stripe stripes_[];

    Record record_;
    const std::atomic<std::int64_t>& bytes_;
    Stripe* stripe_ = nullptr;  // nullptr without a tenant
    MemoryPin *previous_ = nullptr, *next_ = nullptr;
};

/// Returns a pointer to `object` that holds a MemoryPin of `bytes`. Pins with the same `identity` count once.
template <class T>
std::shared_ptr<T> pin_shared(std::shared_ptr<T> object, const void* identity, std::size_t bytes) {
    struct Holder {
        Holder(std::shared_ptr<T> held, const void* identity, std::size_t size)
            : object(std::move(held)),
              bytes(static_cast<std::int64_t>(size)),
              pin(identity, bytes) {}
        const std::shared_ptr<T> object;
        const std::atomic<std::int64_t> bytes;
        MemoryPin pin;
    };
    const auto holder = std::make_shared<Holder>(std::move(object), identity, bytes);
    return {holder, holder->object.get()};
}

}  // namespace aerolith
