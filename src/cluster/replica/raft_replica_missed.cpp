// Fetching entries that the leader's log no longer has from other replicas. This replaces snapshot installation for a
// node that has the only copy of some rows.
#include "cluster/replica/raft_replica.h"

namespace aerolith {

void RaftReplica::committed_after(RaftIndex index, RaftNode to,
                                  std::function<void(Result<std::string>)> then) {
    enqueue([this, index, to, then = std::move(then)] {
        const RaftEntry* before = core_->entry(index);
        AppendEntries page{index, RaftTerm{index != 0}, machine_.applied().index, {}};
        if (before) page.prev_term = before->term;
        std::size_t bytes = 0;
        for (RaftIndex next = index + 1; next <= page.commit && bytes < kMessageBytes; ++next) {
            const RaftEntry* entry = core_->entry(next);
            if (!entry)
                return then(error(SqlState::kObjectNotInPrerequisiteState,
                                  "Raft log entry {} is no longer in memory", next));
            bytes += entry->data->size();
            page.entries.push_back(*entry);
        }
        then(encode_message({group(), self(), to, hard_state_.term, std::move(page)}));
    });
}

void RaftReplica::take_missed(AppendEntries page, std::function<void(RaftIndex)> ask_on) {
    enqueue([this, page = std::move(page), ask_on = std::move(ask_on)] {
        if (!installing_ || suspended_.load() || is_applying_ || !committed_.empty()) return;
        const RaftIndex applied = machine_.applied().index;
        if (page.prev_index != applied + missed_.size()) return missed_.clear();
        for (const RaftEntry& entry : page.entries) {
            if (applied + missed_.size() < installing_->index) missed_.push_back(entry);
        }
        if (applied + missed_.size() >= installing_->index) return go_on_with_missed();
        if (!page.entries.empty()) ask_on(applied + missed_.size());
    });
}

/// In a signed group, the entries are discarded unless their hash chain leads to the leader's snapshot.
void RaftReplica::go_on_with_missed() {
    const RaftIndex first = machine_.applied().index + 1;
    RaftAppend missed{first, std::exchange(missed_, {})};
    if (gate_.signs()) {
        Digest head = machine_.applied().head;
        RaftIndex index = first;
        for (const RaftEntry& entry : missed.entries)
            head = extend_chain(head, index++, entry.term, entry.kind, digest_of(*entry.data));
        if (head != anchor_of(*installing_).head) return;
    }
    gate_.appended(missed);
    for (RaftIndex index = first; RaftEntry & entry : missed.entries)
        committed_.push_back({index++, std::move(entry)});
}

/// The missing entries or parts may have arrived before the snapshot did.
void RaftReplica::forget_need_of_state() {
    if (!needs_state_.load() || suspended_.load()) return;
    const RaftIndex applied = machine_.applied().index;
    if (!installing_ && applied >= min_state_.load()) needs_state_.store(false);
    if (installing_ && applied >= installing_->index) on_parts_fetched(installing_->index);
}

}  // namespace aerolith
