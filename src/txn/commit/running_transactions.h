#pragma once

#include <algorithm>
#include <map>
#include <memory>

#include "txn/commit/recent_commits.h"

namespace aerolith {

class LockOwner;

/// The serializable transactions that may still commit. Their read sets let a pivot (see RecentCommits) abort in place
/// of a reader whose client already has the results. The sets may be incomplete, because every reader is checked again
/// at its commit. Not thread-safe.
///
/// As in PostgreSQL, a reader that is not declared READ ONLY counts as a writer for as long as it runs.
class RunningTransactions {
  public:
    struct Entry {
        Timestamp snapshot;
        ReadSpans* reads = nullptr;  ///< may grow concurrently
        bool may_write = false;
        std::shared_ptr<const WrittenKeys> writes = {};  ///< as of the last check; may be null
        /// The last time at which a reader of `writes` with `may_write` committed without writing.
        Timestamp read_until = {};
    };

    void add(const LockOwner& owner, Entry entry) { entries_[&owner] = std::move(entry); }
    void remove(const LockOwner& owner) { entries_.erase(&owner); }
    /// Returns nullptr if the owner has no running transaction.
    Entry* find(const LockOwner& owner) {
        const auto found = entries_.find(&owner);
        return found == entries_.end() ? nullptr : &found->second;
    }

    bool has_older_than(Timestamp snapshot) const {
        return std::ranges::any_of(
            entries_, [&](const auto& each) { return each.second.snapshot < snapshot; });
    }
    /// Returns whether another transaction has read one of `writes`, and may have to follow the commit that overwrote
    /// the reads of `writer` at `overwritten_at`.
    bool is_pivot(const Entry& writer, const WrittenKeys& writes, Timestamp overwritten_at,
                  const RecentCommits& recent) const {
        const auto may_follow = [&](const auto& each) {
            const Entry& reader = each.second;
            if (&reader == &writer) return false;
            if (reader.snapshot >= overwritten_at) return writes.were_read_so_far(*reader.reads);
            // A reader of an already replaced version conflicts with the earlier writer instead.
            return reader.may_write && writes.were_read_so_far(*reader.reads) &&
                   !recent.has_writer_of(*reader.reads->settled_copy(), reader.snapshot,
                                         writer.snapshot);
        };
        return writer.read_until >= overwritten_at || std::ranges::any_of(entries_, may_follow);
    }
    /// Sets Entry::read_until for the writers of `reads`. REQUIRES: ReadSpans::settle() has been called.
    void note_reads(const ReadSpans& reads, Timestamp now) {
        for (auto& [owner, entry] : entries_)
            if (entry.writes && entry.writes->were_read(reads)) entry.read_until = now;
    }

  private:
    std::map<const LockOwner*, Entry> entries_;
};

}  // namespace aerolith
