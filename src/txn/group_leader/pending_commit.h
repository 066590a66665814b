#pragma once

#include "cluster/commands/write_transaction.h"
#include "runtime/wait.h"
#include "storage/mvcc/shared_span.h"
#include "txn/group_leader/spilled_key_locks.h"

namespace aerolith {

/// A commit at a group's leader, from the marking of its keys until its outcome is applied. The fields() are its
/// `Prepare` record, which begins with the writes; see LoggedWrites.
struct PendingCommit {
    enum class Phase : std::uint8_t { kMarked, kLogging, kPrepared, kApplying, kResolving };

    CommitId id;
    CommitShare share;
    std::vector<KeyLock> locks;
    KeyLockRanges spilled_locks;
    OracleTime
        time;  ///< a lower bound of the commit timestamp, also before the oracle has answered
    void fields(auto& archive) { archive(share, id, locks, spilled_locks, time); }

    Phase phase = Phase::kMarked;
    std::vector<std::string_view> keys;  ///< sorted views into share.writes
    std::vector<JournalKind> records;    ///< the writes to the journal, which conflict with nothing
    SpanSet
        staged;  ///< covers the keys of share.parts and `clones`; all of its keys count as written
    SpanSet reads;  ///< must be owned and cannot move; see CheckedShare and `clones`
    std::vector<LockCondition> named_locks;  ///< see CheckedShare::locks
    std::vector<SharedSpan> clones;          ///< the writes with WriteEffect::kShare
    LockEpoch epoch;
    Timestamp expires;
    std::string certification;  ///< see RequestGroupVote
    Deadline in_doubt_at{0};    ///< in phase kPrepared, when the outcome stops being imminent
    std::vector<std::shared_ptr<Event>>
        waiters;  ///< woken when an entry is applied or the commit is withdrawn

    Status index_keys() {
        TRY(for_each_write(
            share.writes,
            [this](WriteEffect effect, std::string_view key, std::string_view row) -> Status {
                if (effect == WriteEffect::kShare)
                    clones.push_back(TRY(SharedSpan::decode(key, row)));
                else if (is_unstamped_journal_key(key))
                    records.push_back(journal_kind_of(key));
                else
                    keys.push_back(key);
                return Status();
            }));
        std::ranges::sort(keys);
        for (const SharedSpan& clone : clones) {
            staged.add(clone.keys);
            reads.add(clone.keys);
            reads.add(clone.source_keys());
        }
        return {};
    }
    void set_prepared() {
        phase = Phase::kPrepared;
        in_doubt_at = Deadline::after(4 * kGroupWaitSlice);
    }
    bool is_large() const { return !share.parts.empty() || !clones.empty(); }
    /// Returns whether the commit can stay pending for long without any failure. The system group stages its share last.
    bool is_slow() const {
        return is_large() &&
               (phase >= Phase::kApplying || share.participants.front() == kSystemGroup);
    }
    bool certainly_writes(std::string_view key) const {
        return std::ranges::binary_search(keys, key);
    }
    bool writes(std::string_view key) const {
        return certainly_writes(key) || staged.contains(key);
    }
    bool writes_in(const KeySpan& span) const {
        if (staged.first_within(span)) return true;
        const auto first = std::ranges::lower_bound(keys, std::string_view(span.start));
        return first != keys.end() && *first < span.end;
    }
    bool writes_any(const auto& others) const {
        return std::ranges::any_of(others, [this](std::string_view key) { return writes(key); });
    }
    bool affects(const RowReadRequest& read) const {
        if (read.kind == RowReadKind::kJournal)
            return is_journal_key(read.span.start) &&
                   std::ranges::count(records, journal_kind_of(read.span.start)) > 0;
        if (!read.has_keys()) return writes_in(read.span);
        return writes_any(read.keys) ||
               std::ranges::any_of(read.scans,
                                   [this](const SpanRead& scan) { return writes_in(scan.span); });
    }
    bool overwrites(const PendingCommit& other) const {
        return writes_any(other.keys) ||
               std::ranges::any_of(other.staged,
                                   [this](const KeySpan& span) { return writes_in(span); });
    }
    /// Returns whether this commit may still write rows that a clone of `other` starts with.
    bool precedes_clone_of(const PendingCommit& other) const {
        return std::ranges::any_of(other.clones, [this](const SharedSpan& clone) {
            return time.timestamp <= clone.at && writes_in(clone.source_keys());
        });
    }
    void wake() {
        for (const std::shared_ptr<Event>& waiter : std::exchange(waiters, {})) waiter->set();
    }
};
using PendingCommitPtr = std::shared_ptr<PendingCommit>;

}  // namespace aerolith
