#pragma once

#include <optional>
#include <vector>

#include "cluster/commands/command.h"
#include "cluster/state/commit_decision.h"
#include "security/set_hash.h"

namespace aerolith {

/// A table lock of the transaction. No transaction that held one of the modes in `conflicts` (bit n
/// is mode n) may have committed after `since`. The commit is then recorded as the last holder of
/// `mode`, with two exceptions for barriers (CommitBasis::barrier): mode 0 records nothing, and a
/// condition without conflicts records `since` instead of the commit.
struct TableLockCondition {
    static constexpr std::uint8_t kModes = 8;

    std::uint32_t table = 0;
    std::uint8_t mode = 1;  ///< at most kModes
    std::uint16_t conflicts = 0;
    Timestamp since;

    void fields(auto& archive) { archive(table, mode, conflicts, since); }
};

/// A range that a serializable transaction has read, and the number of rows in it at the snapshot.
/// The count reveals deletions, whose tombstones each replica collects at a time of its own.
struct ReadCondition {
    std::string start, end;
    std::uint64_t rows = 0;

    void fields(auto& archive) { archive(start, end, rows); }
};

/// The conditions for a transaction to commit, in addition to the row versions that its writes expect.
struct CommitConditions {
    CommitTicket ticket;
    std::vector<TableLockCondition> locks;
    Timestamp snapshot;  ///< of `reads`
    std::vector<ReadCondition> reads;

    /// Returns false if a lock mode is out of range or a read range is empty.
    bool valid() const;
    void fields(auto& archive) { archive(ticket, locks, snapshot, reads); }
};

/// A commit in byzantine mode, which takes effect only if every replica finds that its conditions
/// hold. CommitChecker applies it; it is never nested in another entry.
///   body = node(u64) number(u64) conditions(u32 size, fields) inner
/// `inner` is the entry of a WriteTransaction, a Notify or a CommitParts. It is empty if the origin
/// abandons the commit.
struct CheckedCommit {
    static constexpr CommandKind kId = CommandKind::kCheckedCommit;

    Origin origin;
    CommitConditions conditions;
    std::string_view inner;

    /// Returns the log entry.
    std::string entry() const;
    /// Keeps a view into the entry. Returns an error if it is malformed or of another kind.
    static Result<CheckedCommit> of_entry(std::string_view entry);
};

inline bool is_checked_commit(std::string_view entry) {
    return entry.size() >= sizeof(CommandKind) &&
           load_little<CommandKind>(entry.data()) == CheckedCommit::kId;
}

/// Returns the entry without its OriginatedCommand or CheckedCommit wrapper, if it has one.
Result<std::string_view> without_origin(std::string_view entry);

/// Hashes everything that the origin decides about a commit: all but its timestamp and the way the
/// leader cuts its writes into parts. The keys of a transaction differ, so the order of its writes
/// does not matter and they are hashed as a set.
class CommitDigest {
  public:
    /// `transaction`: the entry of a WriteTransaction or a Notify. Its writes are not added.
    static Result<CommitDigest> begin(const Origin& origin, const CommitConditions& conditions,
                                      std::string_view transaction);
    /// Adds whole writes, encoded as in a WriteTransaction.
    Status add(std::string_view writes);
    Digest finish() const;

  private:
    std::string head_;
    SetHash writes_;
};

}  // namespace aerolith
