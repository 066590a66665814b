#include "cluster/raft/raft_log.h"

#include "common/assert.h"

namespace aerolith {

RaftLog::RaftLog(RaftIndex first, std::vector<RaftEntry> entries, RaftSnapshot snapshot,
                 RaftTerm term_before)
    : first_(first),
      entries_(entries.begin(), entries.end()),
      snapshot_(std::move(snapshot)),
      term_before_(term_before) {}

const RaftEntry* RaftLog::at(RaftIndex index) const {
    if (index < first_ || index > last_index()) return nullptr;
    return &entries_[index - first_];
}

RaftTerm RaftLog::term_at(RaftIndex index) const {
    if (const RaftEntry* entry = at(index)) return entry->term;
    if (index == snapshot_.index) return snapshot_.term;
    return index + 1 == first_ ? term_before_ : 0;
}

RaftIndex RaftLog::start_of_term_at(RaftIndex index) const {
    DEBUG_ASSERT(at(index));
    const RaftTerm term = at(index)->term;
    while (index > first_ && entries_[index - 1 - first_].term == term) --index;
    return index;
}

void RaftLog::append(RaftIndex first, const std::vector<RaftEntry>& entries) {
    ASSERT(first >= first_ && first <= last_index() + 1);
    entries_.resize(first - first_);
    entries_.insert(entries_.end(), entries.begin(), entries.end());
}

void RaftLog::reset_to(RaftSnapshot snapshot) {
    first_ = snapshot.index + 1;
    term_before_ = snapshot.term;
    entries_.clear();
    snapshot_ = std::move(snapshot);
}

void RaftLog::compact(RaftSnapshot snapshot, RaftIndex trailing) {
    while (!entries_.empty() && first_ + trailing <= snapshot.index) {
        term_before_ = entries_.front().term;
        entries_.pop_front();
        ++first_;
    }
    snapshot_ = std::move(snapshot);
}

}  // namespace aerolith
