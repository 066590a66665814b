#include "common/memory_pin.h"

#include <mutex>

#include "common/statement_meter.h"

namespace aerolith {

struct alignas(64) MemoryPin::Stripe {
    static constexpr std::size_t kCount = 61;

    std::mutex mutex;
    MemoryPin* first = nullptr;
};

constinit MemoryPin::Stripe MemoryPin::stripes_[Stripe::kCount];

MemoryPin::MemoryPin(const void* object, const std::atomic<std::int64_t>& bytes) : bytes_(bytes) {
    const StatementUse* use = StatementMeter::running_use();
    record_ = {object, use, use ? use->tenant.load(std::memory_order_acquire) : nullptr};
    if (!record_.tenant) return;
    stripe_ = &stripes_[reinterpret_cast<std::uintptr_t>(use) % Stripe::kCount];
    const std::lock_guard lock(stripe_->mutex);
    next_ = stripe_->first;
    if (next_) next_->previous_ = this;
    stripe_->first = this;
}

MemoryPin::~MemoryPin() {
    if (!stripe_) return;
    const std::lock_guard lock(stripe_->mutex);
    if (next_) next_->previous_ = previous_;
    (previous_ ? previous_->next_ : stripe_->first) = next_;
}

std::vector<MemoryPin::Record> MemoryPin::list() {
    std::vector<Record> records;
    for (Stripe& stripe : stripes_) {
        const std::lock_guard lock(stripe.mutex);
        for (const MemoryPin* pin = stripe.first; pin; pin = pin->next_)
            if (const std::int64_t bytes = pin->bytes_.load(); bytes > 0)
                records.emplace_back(pin->record_).bytes = bytes;
    }
    return records;
}

}  // namespace aerolith
