#include "runtime/statement_gate.h"

#include "common/statement_meter.h"

namespace aerolith {

bool StatementGate::enter(Ticket& ticket, std::int64_t limit, std::int64_t max_queued,
                          std::int64_t now) {
    const std::lock_guard lock(mutex_);
    limit_ = limit;
    admit_queued(now);
    const bool has_place = has_place_for(ticket);
    // A statement that may hold locks is bounded like any other: its failure releases them.
    if (!has_place && std::ssize(queued_) >= max_queued) return false;
    ticket.position = queued_.insert(queued_.end(), &ticket);
    if (has_place) admit(ticket, now);
    return true;
}

void StatementGate::leave(Ticket& ticket, std::int64_t now) {
    const std::lock_guard lock(mutex_);
    (ticket.state == Ticket::State::kQueued ? queued_ : running_).erase(ticket.position);
    set_state(ticket, Ticket::State::kQueued);
    admit_queued(now);
}

void StatementGate::review(std::int64_t limit, std::int64_t now) {
    const std::lock_guard lock(mutex_);
    limit_ = limit;
    for (Ticket* ticket : running_) set_state(*ticket, reviewed_state(*ticket, now));
    admit_queued(now);
}

std::size_t StatementGate::running() const {
    const std::lock_guard lock(mutex_);
    return running_.size();
}

std::size_t StatementGate::queued() const {
    const std::lock_guard lock(mutex_);
    return queued_.size();
}

bool StatementGate::has_place_for(const Ticket& ticket) const {
    return limit_ <= 0 || counted_ + (ticket.may_hold_locks ? 0 : lent_to_lock_holders_) < limit_;
}

void StatementGate::admit(Ticket& ticket, std::int64_t now) {
    running_.splice(running_.end(), queued_, ticket.position);
    set_state(ticket, Ticket::State::kCounted);
    ticket.admitted_at = now;
    ticket.cpu_nanos_before = ticket.use.cpu_nanos.load(std::memory_order_relaxed);
    ticket.admitted.set();
}

void StatementGate::admit_queued(std::int64_t now) {
    for (auto next = queued_.begin(); next != queued_.end() && (limit_ <= 0 || counted_ < limit_);)
        if (Ticket& ticket = **next++; has_place_for(ticket)) admit(ticket, now);
}

void StatementGate::set_state(Ticket& ticket, Ticket::State state) {
    using enum Ticket::State;
    counted_ += (state == kCounted) - (ticket.state == kCounted);
    lent_to_lock_holders_ += (state == kLentToLockHolders) - (ticket.state == kLentToLockHolders);
    ticket.state = state;
}

StatementGate::Ticket::State StatementGate::reviewed_state(Ticket& ticket, std::int64_t now) const {
    using enum Ticket::State;
    const WaitEvent event = ticket.use.wait_event.load(std::memory_order_relaxed);
    const std::string_view type = name_of(event).type;
    Ticket::State if_lasting = kCounted;
    if (type == "Client" || type == "Extension") {
        if_lasting = kLent;
    } else if (kind_ == Kind::kConcurrency) {
        if (type == "Lock") if_lasting = kLentToLockHolders;
    } else if (type == "Lock" || event == WaitEvent::kSleep) {
        if_lasting = kLent;
    }
    ticket.blocked_reviews =
        if_lasting == kCounted ? 0 : std::min(ticket.blocked_reviews + 1, kReviewsUntilBlocked);
    const std::int64_t used =
        ticket.use.cpu_nanos.load(std::memory_order_relaxed) - ticket.cpu_nanos_before;
    if (kind_ == Kind::kOverload &&
        (used >= kLeaseCpuNanos || now - ticket.admitted_at >= kLeaseNanos))
        return kLent;
    return ticket.blocked_reviews == kReviewsUntilBlocked ? if_lasting : kCounted;
}

}  // namespace aerolith
