#pragma once

#include <deque>
#include <map>

#include "runtime/fiber_mutex.h"
#include "txn/journal/journal_backlog.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

class CommitGroups;

struct JournalRecord {
    Timestamp commit;
    GroupId group = 0;
    std::string value;
};

/// Records of one kind, in commit order.
struct JournalPage {
    std::vector<JournalRecord> records;
    Timestamp through;  ///< the page has all requested records up to this timestamp
};

/// Requests JournalBacklog::measure() of the changes in a group's journal.
struct MeasureJournal {
    static constexpr GroupMessage kKind = GroupMessage::kMeasureJournal;
    using Answer = JournalSize;
    Timestamp after, until;
    void fields(auto& archive) { archive(after, until); }
};

/// Reads the journals of all groups as one sequence; see docs/internals/journals.md. Thread-safe.
class Journals {
  public:
    /// For each journal, the timestamp after which to read.
    using Positions = std::map<GroupId, Timestamp>;

    /// `groups` is nullptr on a standalone node.
    Journals(MvccStore& store, CommitGroups* groups) : store_(store), groups_(groups) {}

    /// Returns the position `after` for each journal, except for those of groups that are down if `skips_down`.
    Result<Positions> positions(Timestamp after, bool skips_down = false) const;
    /// Returns the first records after `positions` and up to `until`. Fails with 57P03 if a group has not answered by
    /// the deadline; it is asked at least once. REQUIRES: the oracle has issued `until`, which is visible on this node if
    /// the system group's journal is read.
    Result<JournalPage> read(JournalKind kind, const Positions& positions, Timestamp until,
                             Deadline deadline, CancelToken& cancel);
    /// Like read(), for the changes in all journals. Readers near the end share their requests. Waits for as long as
    /// all groups are available. REQUIRES: after < until, which is visible.
    Result<JournalPage> read_changes(Timestamp after, Timestamp until, CancelToken& cancel);
    /// Returns the next chunks of the transaction with that head, from number `first` on; none if they were discarded.
    Result<std::vector<RowReadEntry>> read_chunks(const JournalRecord& head, std::string_view id,
                                                  std::uint32_t first, CancelToken& cancel);
    /// Returns whether reading the changes after `position` is worth a request to each group now.
    bool expects_changes_after(Timestamp position, Timestamp visible) const;
    /// Returns the newest timestamp up to which the journal of a lost group may have had records; 0 if there is none.
    Result<Timestamp> lost_through() const;
    /// Records that some journal has changes at `commit`, which is visible.
    void note_changes(Timestamp commit);

    /// Returns the size of the changes in (`after`, `until`] in all journals. Omits the groups that do not answer.
    Result<JournalSize> measure(Timestamp after, Timestamp until, CancelToken& cancel);
    /// Like measure(), for the journals in this node's store as of the last count_local().
    Result<JournalSize> measure_local(Timestamp after);
    Result<JournalSize> serve(GroupId group, const MeasureJournal& request, CancelToken& cancel);
    /// Counts the new records in this node's store, up to `visible`. Returns the size of those that have become garbage
    /// since the last call.
    Result<std::int64_t> count_local(Timestamp visible, CancelToken& cancel);

  private:
    /// Returns the reply of each group. With `deadline` never, fails only if a group is unavailable.
    Result<std::map<GroupId, RowReadResponse>> ask(std::map<GroupId, KeySpan> spans, Timestamp at,
                                                   Deadline deadline, CancelToken& cancel);
    Status extend_recent(Timestamp after, Timestamp until, CancelToken& cancel);
    JournalBacklog& backlog(GroupId group, JournalKind kind);

    MvccStore& store_;
    CommitGroups* const groups_;
    std::atomic<std::uint64_t> newest_changes_{0};

    FiberMutex recent_mutex_;
    std::deque<JournalRecord> recent_;  // all changes in (recent_after_, recent_through_]
    Timestamp recent_after_, recent_through_;
    std::size_t recent_bytes_ = 0;
    std::uint64_t recent_replacements_ = 0;  // MvccStore::replacements() when they were read

    std::mutex backlogs_mutex_;
    std::map<std::pair<GroupId, JournalKind>, JournalBacklog> backlogs_;
};

}  // namespace aerolith
