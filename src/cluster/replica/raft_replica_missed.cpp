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
        if (!recovery_.target() || is_suspended() || is_applying_ || !committed_.empty()) return;
        const std::optional<RaftIndex> last = recovery_.collect(page, machine_.applied().index);
        if (!last) return;
        if (*last < recovery_.target()->index) {
            if (!page.entries.empty()) ask_on(*last);
            return;
        }
        auto missed = recovery_.take_collected(applied_anchor(), gate_.signs());
        if (!missed) return;
        gate_.appended(*missed);
        RaftIndex index = missed->first;
        for (RaftEntry& entry : missed->entries) committed_.push_back({index++, std::move(entry)});
    });
}

}  // namespace aerolith
