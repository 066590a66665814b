// The phases of a replica's turn, which is split wherever a log write must complete first.
#include "cluster/replica/raft_replica.h"

namespace aerolith {

namespace {
/// Retry interval for work that is blocked.
constexpr std::int64_t kAgainNanos = 10'000'000;
}  // namespace

void RaftReplica::begin_turn() {
    if (failed_) return;
    take_inbox();
    record_evidence();
    propose_waiting();
    if (is_time_to_tick()) {
        if (core_->leads() && !is_deposed() && majority_is_alive()) core_->extend_leadership();
        take(core_->tick());
    }
    notify_leader_awake();
    end_handover();
    if (lacks_state() && core_->leads() && !lease_.released()) take(begin_handover(0));
    compact();
}

bool RaftReplica::is_time_to_tick() const {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    return !is_quiesced() && !is_spare() && now >= nanos(timer_) && now >= tick_from_ &&
           !leader_is_sending() && may_campaign();
}

bool RaftReplica::settle() {
    if (failed_) return false;
    begin_lead();
    do {
        take_released();
        if (core_->leads()) apply_committed();
        if (!write_first_) send_messages();
        if (gate_.certificates().wants_stored()) store_hard_state();
    } while ((core_->leads() && appliable() > 0) ||
             (!write_first_ && (!outbox_.empty() || gate_.is_busy())));
    writing_since_ = runtime_.clock.monotonic_nanos();
    return !failed_ && storage_.anything_to_write();
}

/// A leader knows that entries of earlier terms are committed only after it commits one of its own term. The proposal
/// fails during a leadership transfer and is then retried.
void RaftReplica::begin_lead() {
    const RaftTerm term = hard_state_.term;
    if (!core_->leads() || led_term_ == term) return;
    led_term_ = term;
    led_from_ = runtime_.clock.monotonic_nanos();
    waiting_.push_front({term, std::make_shared<const std::string>(), [this](const Status& begun) {
                             if (!begun.ok()) led_term_ = 0;
                         }});
    propose_waiting();
}

/// If persisting a vote is slow here, it is probably slow on the other nodes too. Extend the election timeout by a
/// random amount, or no election would ever finish.
void RaftReplica::note_write_time() {
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    write_nanos_ = now - writing_since_;
    if (!write_first_ || core_->leads() || write_nanos_ < nanos(options_.raft.heartbeat)) return;
    const auto spread = static_cast<std::uint64_t>(4 * write_nanos_);
    tick_from_ =
        now + 2 * write_nanos_ + static_cast<std::int64_t>(runtime_.random.next() % spread);
}

void RaftReplica::written() {
    note_write_time();
    storage_.written();
    gate_.certificates().stored();
    write_first_ = false;
    for (const auto& [index, term] : std::exchange(written_, {})) {
        gate_.durable(index, term);
        take(core_->entries_persisted(index, term));
    }
}

/// Followers apply entries only now, after sending their acknowledgements, because clients wait for those and for the
/// leader's apply.
void RaftReplica::end_turn() {
    if (failed_) return;
    // Nested turns during a large apply may commit more entries.
    while (!core_->leads() && appliable() > 0) apply_committed();
    forget_need_of_state();
    droppable_index_.store(compacted_to_);
    publish();
    announce_commit();
    send_messages();
    if (is_deposed()) complain();
    if (is_quiesced() || is_spare())
        verify_stored_evidence();
    else
        gossip();
}

std::int64_t RaftReplica::next_turn() const {
    if (failed_ || is_quiesced()) return INT64_MAX;
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    std::int64_t due = is_spare() ? INT64_MAX : std::max(nanos(timer_), tick_from_);
    if (lease_.released()) due = std::min(due, handover_until_);
    if (gate_.signs() && !is_spare()) due = std::min(due, gossip_at_);
    if (tell_by_ != 0) due = std::min(due, tell_by_);
    due = std::min(due, thrifty_.due());
    if (suspended_.load() || !waiting_.empty()) due = std::min(due, now + kAgainNanos);
    return due <= now ? now + kAgainNanos : due;
}

}  // namespace aerolith
