// The phases of a replica's turn, which is split wherever a log write must complete first.
#include "cluster/replica/raft_replica.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

namespace {
/// Retry interval for work that is blocked.
constexpr std::int64_t kAgainNanos = 10'000'000;
}  // namespace

void RaftReplica::begin_turn() {
    if (failed_) return;
    take_inbox();
    if (gate_.is_byzantine_mode()) enter_agreed_term();
    record_evidence();
    propose_waiting();
    const bool is_tick_due = runtime_.clock.monotonic_nanos() >= timers_.next_tick();
    if (is_tick_due && !is_dormant() && !leader_is_sending() && may_campaign()) tick();
    end_handover();
    if (lacks_state() && core_->leads() && !lease_.released()) take(begin_handover(0));
    // A leader's messages normally trigger the snapshot, but there are none if all voters lack the rows.
    if (lacks_group_rows() && !is_dormant() &&
        (core_->leads() || runtime_.clock.monotonic_nanos() >= timers_.next_tick()) &&
        is_voter(core_->status().configuration, self()))
        ask_for_state();
    if (is_witness()) hand_over_as_witness();
    compact();
}

void RaftReplica::tick() {
    if (core_->leads() && majority_is_alive()) core_->extend_leadership();
    gate_.held().begin_pre_vote();
    RaftUpdate update = core_->tick();
    std::vector<RaftMessage> responses;
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    if (core_->leads())
        responses = idle_heartbeats_.withhold(update.messages, core_->status(),
                                              machine_.applied().index, now);
    take(std::move(update));
    if (responses.empty()) return;
    for (RaftMessage& response : responses) take(core_->receive(std::move(response)));
    const std::lock_guard lock(mutex_);
    heartbeats_.note_withheld(now);
}

void RaftReplica::settle(std::vector<RaftReplica*> replicas) {
    std::erase_if(replicas, [](const RaftReplica* each) { return each->failed_; });
    for (RaftReplica* each : replicas) each->begin_lead();
    while (!replicas.empty()) {
        for (RaftReplica* each : replicas) {
            each->take_released();
            if (each->core_->leads()) each->apply_committed();
        }
        send_messages(replicas);
        for (RaftReplica* each : replicas)
            if (each->gate_.certificates().wants_stored()) each->store_hard_state();
        std::erase_if(replicas, [](const RaftReplica* each) { return each->is_settled(); });
    }
}

bool RaftReplica::is_settled() const {
    if (failed_) return true;
    if (core_->leads() && appliable() > 0) return false;
    return write_first_ || (outbox_.empty() && !gate_.is_busy());
}

bool RaftReplica::begin_write() {
    timers_.begin_write(runtime_.clock.monotonic_nanos());
    return !failed_ && storage_.anything_to_write();
}

/// A leader knows that entries of earlier terms are committed only after it commits one of its own term. The proposal
/// fails during a leadership transfer and is then retried.
void RaftReplica::begin_lead() {
    const RaftTerm term = hard_state_.term;
    if (!core_->leads() || led_term_ == term) return;
    led_term_ = term;
    timers_.begin_leading(runtime_.clock.monotonic_nanos());
    waiting_.push_front({term, std::make_shared<const std::string>(), [this](const Status& begun) {
                             if (!begun.ok()) led_term_ = 0;
                         }});
    propose_waiting();
}

void RaftReplica::written() {
    timers_.end_write(runtime_.clock.monotonic_nanos(), write_first_ && !core_->leads(),
                      runtime_.random);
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
    const bool had_to_wait = awaits_files_;
    if (had_to_wait) awaits_files_ = machine_.awaits_files();
    // A follower must not get ahead of its leader, whose snapshots would then seem false.
    if (const RaftIndex relayed = gate_.certificates().relayed_index();
        relayed > delivered_ && core_->status().leader == 0)
        take(core_->deliver_through(relayed));
    apply_checked_entries();
    // Nested turns during a large apply may commit more entries.
    while ((had_to_wait || !core_->leads()) && appliable() > 0) apply_committed();
    if (!is_applying_ && applied_index_.pass_stops()) look_again();
    // An apply that was running when the snapshot was announced may have reached it.
    if (recovery_.note_applied(machine_.applied().index))
        finish_install_later(recovery_.target()->index);
    retention_.publish_truncation();
    publish();
    announce_commit();
    if (gate_.is_byzantine_mode()) watch_leader();
    if (is_dormant())
        evidence_.verify_stored();
    else
        gossip();
}

std::int64_t RaftReplica::next_turn() const {
    if (failed_) return INT64_MAX;
    const std::int64_t now = runtime_.clock.monotonic_nanos();
    std::int64_t due = is_dormant() ? INT64_MAX : timers_.next_tick();
    if (lease_.released()) due = std::min(due, handover_until_);
    if (gate_.signs() && !is_dormant()) due = std::min(due, evidence_.next_gossip());
    if (gate_.is_byzantine_mode() && is_dormant()) due = std::min(due, elections_.next_turn());
    due = std::min(due, announcer_.due());
    due = std::min(due, thrifty_.due());
    due = std::min(due, admission_.due());
    if ((is_suspended() && !lacks_group_rows()) || !waiting_.empty() || awaits_files_ ||
        (must_check_entries() && certified_entries() > 0))
        due = std::min(due, now + kAgainNanos);
    return due <= now ? now + kAgainNanos : due;
}

}  // namespace aerolith
