// Snapshot installation for a replica that is too far behind to catch up from the log.
#include <thread>

#include "cluster/replica/raft_replica.h"
#include "cluster/shards/shard_map.h"

namespace aerolith {

/// The log on disk is left unchanged until the snapshot is in place, because it records this replica's votes and
/// acknowledged entries.
void RaftReplica::begin_install(RaftSnapshot snapshot) {
    const RaftIndex index = snapshot.index;
    recovery_.begin(std::move(snapshot));
    retention_.clear();
    committed_.clear();
    written_.clear();
    delivered_ = index;
    recovery_.set_min_index(index);
    // A previously installed snapshot may already cover this one.
    if (machine_.applied().index < index && !is_witness()) return ask_for_state();
    finish_install_later(index);
}

void RaftReplica::finish_install_later(RaftIndex index) {
    enqueue([this, index] {
        if (recovery_.target() && recovery_.target()->index == index && !is_suspended())
            finish_install();
    });
}

void RaftReplica::ask_for_state() {
    recovery_.request_state();
    options_.need_state();
}

std::unique_lock<std::mutex> RaftReplica::try_hold_briefly() {
    constexpr std::chrono::milliseconds kTimeout{100}, kAgain{1};
    std::unique_lock held(applying_, std::try_to_lock);
    for (auto left = kTimeout; !held && left > kAgain; left -= kAgain) {
        std::this_thread::sleep_for(kAgain);
        held = std::unique_lock(applying_, std::try_to_lock);
    }
    return held;
}

void RaftReplica::suspend() {
    {
        std::lock_guard lock(applying_);
        recovery_.suspend();
        machine_.hide();
    }
    look_again();
}

bool RaftReplica::suspend_unless_past(RaftIndex index) {
    const std::lock_guard lock(applying_);
    if (applied_index() > index) return false;
    recovery_.suspend();
    return true;
}

bool RaftReplica::lacks_group_rows() const {
    return is_suspended() && group() != kSystemGroup;
}

void RaftReplica::resume(std::function<void()> done) {
    enqueue([this, done = std::move(done)] {
        reload();
        if (done) done();
    });
}

void RaftReplica::reload() {
    Status loaded = machine_.load();
    if (loaded.ok()) loaded = evidence_.load(store_);
    if (loaded.ok()) loaded = load_witness_record();
    if (!loaded.ok()) return options_.on_fatal(loaded.error());
    const RaftIndex applied = machine_.applied().index;
    if (applied < recovery_.min_index() && !(is_witness() && recovery_.target()))
        return ask_for_state();
    applied_index_.store(applied);
    proposals_.give_up(applied, Error(SqlState::kConnectionFailure,
                                      "it is not known whether the transaction was committed")
                                    .hint("This node fell behind and installed a snapshot. Check "
                                          "whether the changes exist before retrying."));
    committed_.clear();
    recovery_.resume();
    if (recovery_.target()) return finish_install();
    for (RaftIndex index = applied + 1; index <= delivered_; ++index)
        committed_.push_back({index, *core_->entry(index)});
}

void RaftReplica::finish_install() {
    const ChainAnchor anchor = recovery_.target_anchor();
    // A witness skips the entries of the snapshot.
    if (machine_.applied().index < anchor.index) {
        AppliedState applied = machine_.applied();
        applied.index = anchor.index;
        applied.term = anchor.term;
        applied.head = anchor.head;
        applied.configuration = recovery_.target()->configuration;
        applied.configuration_index = recovery_.target()->configuration_index;
        std::lock_guard lock(applying_);
        Status adopted = machine_.adopt(std::move(applied));
        if (!adopted.ok()) return options_.on_fatal(adopted.error());
        applied_index_.store(anchor.index);
    }
    gate_.begin(anchor, recovery_.target()->configuration, recovery_.target()->configuration_index,
                {}, anchor_of(machine_.applied()));
    storage_.put_reset(anchor);
    recovery_.finish();
    take(core_->snapshot_persisted());
}

}  // namespace aerolith
