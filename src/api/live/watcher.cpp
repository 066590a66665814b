#include "api/live/watcher.h"

namespace aerolith::api::live {
namespace {

bool is_worth_retrying(const Error& error) {
    const std::string_view code = code_of(error.diagnostic());
    return code.starts_with("40") || code.starts_with("08") || code == "53300" || code == "55P03" ||
           code == "57P03";
}

}  // namespace

// The events are computed again when the consumer returns. That frees their memory, and applies its rights of that time.
void Watcher::discard_stale_batch(std::int64_t now) {
    if (now >= batch_expiry_.nanos) batch_.reset();
}

Result<std::shared_ptr<const PlacedEvent>> Watcher::take() {
    const std::lock_guard lock(mutex_);
    if (failure_) return failure_->clone();
    if (batch_) {
        const auto next =
            std::ranges::upper_bound(batch_->events, position_, {}, &PlacedEvent::position);
        if (next != batch_->events.end()) {
            position_ = (*next)->position;
            return *next;
        }
        std::shared_ptr<const PlacedEvent> end = std::exchange(batch_, nullptr)->end;
        position_ = end->position;
        if (std::exchange(reports_progress_, false)) return end;
    }
    has_demand_ = true;
    return std::shared_ptr<const PlacedEvent>();
}

void Watcher::set_listener(std::function<void()> listener) {
    const std::lock_guard lock(mutex_);
    listener_ = std::move(listener);
}

std::optional<Watcher::Demand> Watcher::demand(std::int64_t now) {
    const std::lock_guard lock(mutex_);
    if (batch_ && !batch_->events.empty()) discard_stale_batch(now);
    if (!has_demand_ || failure_ || now < next_attempt_.nanos) return std::nullopt;
    return Demand{position_, now >= next_progress_.nanos};
}

void Watcher::deliver(const std::shared_ptr<const Batch>& batch,
                      std::chrono::milliseconds interval) {
    const std::lock_guard lock(mutex_);
    if (!has_demand_ || batch->end->position < position_) return;
    last_attempt_ = Deadline::never();
    if (next_progress_.passed()) {
        reports_progress_ = true;
        // Equal deadlines let the watchers of one query share its execution.
        const std::int64_t nanos = std::chrono::nanoseconds(interval).count();
        next_progress_ = {Deadline::after(interval).nanos / nanos * nanos};
    }
    if (batch->events.empty() && !reports_progress_) {
        position_ = batch->end->position;
        return;
    }
    batch_ = batch;
    batch_expiry_ = Deadline::after(std::chrono::seconds(5));
    has_demand_ = false;
    if (listener_) listener_();
}

void Watcher::fail(const Error& error) {
    const std::lock_guard lock(mutex_);
    if (failure_) return;
    if (is_worth_retrying(error) && !last_attempt_.passed()) {
        last_attempt_ = earlier(last_attempt_, Deadline::after(std::chrono::seconds(30)));
        next_attempt_ = Deadline::after(std::chrono::milliseconds(200));
        return;
    }
    failure_ = error.clone();
    batch_.reset();
    if (listener_) listener_();
}

}  // namespace aerolith::api::live
