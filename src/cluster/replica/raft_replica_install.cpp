// Snapshot installation for a replica that is too far behind to catch up from the log.
#include <thread>

#include "cluster/replica/raft_replica.h"

namespace aerolith {

ChainAnchor RaftReplica::anchor_of(const RaftSnapshot& snapshot) {
    ChainAnchor anchor{snapshot.index, snapshot.term, {}};
    if (snapshot.data->size() >= anchor.head.size())
        std::ranges::copy(snapshot.data->substr(snapshot.data->size() - anchor.head.size()),
                          anchor.head.begin());
    return anchor;
}

/// The log on disk is left unchanged until the snapshot is in place, because it records this replica's votes and
/// acknowledged entries.
void RaftReplica::begin_install(RaftSnapshot snapshot) {
    installing_ = std::move(snapshot);
    missed_.clear();
    kept_.clear();
    kept_bytes_ = 0;
    committed_.clear();
    written_.clear();
    delivered_ = installing_->index;
    if (options_.need_parts) return options_.need_parts(installing_->index);
    min_state_.store(installing_->index);
    // A previously installed snapshot may already cover this one.
    if (machine_.applied().index >= installing_->index) return on_parts_fetched(installing_->index);
    ask_for_state();
}

void RaftReplica::ask_for_state() {
    needs_state_.store(true);
    options_.need_state();
}

void RaftReplica::on_parts_fetched(RaftIndex last) {
    enqueue([this, last] {
        if (installing_ && installing_->index == last && !suspended_.load()) finish_install();
    });
}

void RaftReplica::need_state_with(RaftIndex entry) {
    enqueue([this, entry] {
        if (machine_.applied().index >= entry) return;
        min_state_.store(std::max(min_state_.load(), entry));
        ask_for_state();
    });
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
        suspended_.store(true);
        machine_.hide();
    }
    enqueue([] {});  // wakes a quiesced group
}

void RaftReplica::resume() {
    enqueue([this] { reload(); });
}

void RaftReplica::reload() {
    Status loaded = machine_.load();
    if (loaded.ok()) loaded = load_evidence();
    if (!loaded.ok()) return options_.on_fatal(loaded.error());
    const RaftIndex applied = machine_.applied().index;
    if (applied < min_state_.load()) return ask_for_state();
    applied_index_.store(applied);
    proposals_.give_up(applied, Error(SqlState::kConnectionFailure,
                                      "it is not known whether the transaction was committed")
                                    .hint("This node fell behind and installed a snapshot. Check "
                                          "whether the changes exist before retrying."));
    committed_.clear();
    needs_state_.store(false);
    suspended_.store(false);
    if (options_.on_applied) options_.on_applied();
    if (installing_ && options_.need_parts) return options_.need_parts(installing_->index);
    if (installing_) return finish_install();
    for (RaftIndex index = applied + 1; index <= delivered_; ++index)
        committed_.push_back({index, *core_->entry(index)});
}

void RaftReplica::finish_install() {
    const ChainAnchor anchor = anchor_of(*installing_);
    if (machine_.applied().index < anchor.index) {
        AppliedState applied = machine_.applied();
        applied.index = anchor.index;
        applied.term = anchor.term;
        applied.head = anchor.head;
        applied.configuration = installing_->configuration;
        applied.configuration_index = installing_->configuration_index;
        std::lock_guard lock(applying_);
        Status adopted = machine_.adopt(std::move(applied));
        if (!adopted.ok()) return options_.on_fatal(adopted.error());
        applied_index_.store(anchor.index);
        if (options_.on_applied) options_.on_applied();
    }
    gate_.begin(anchor, installing_->configuration, installing_->configuration_index, {},
                applied_anchor());
    storage_.put_reset(anchor);
    installing_.reset();
    needs_state_.store(false);
    take(core_->snapshot_persisted());
}

}  // namespace aerolith
