#pragma once

#include <optional>
#include <vector>

#include "cluster/commands/command.h"
#include "cluster/commands/lock_condition.h"
#include "cluster/state/commit_decision.h"
#include "security/digest.h"
#include "security/ed25519.h"

namespace aerolith {

/// A commit condition for one table lock: no transaction that held the table in one of the lock modes in `conflicts`
/// (bit n is mode n) may have committed after `since`. If the commit succeeds, its timestamp is recorded as that of the
/// last holder of `mode`.
/// Two exceptions serve barriers, the empty commits that fence off conflicting transactions (CommitBasis::barrier):
/// mode 0 records nothing, and a condition without conflicts records `since` instead of the commit timestamp.
struct TableLockCondition {
    static constexpr std::uint8_t kModes = 8;

    std::uint32_t table = 0;
    std::uint8_t mode = 1;  ///< the table lock mode; at most kModes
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
    Timestamp snapshot;  ///< the snapshot at which the ranges in `reads` were read
    std::vector<ReadCondition> reads;
    std::vector<LockCondition> held_locks{};  ///< the locks on objects other than tables
    /// True for COMMIT PREPARED, which must stay possible after the traces for `held_locks` have been evicted.
    bool commits_prepared = false;

    /// Returns false if the ticket's slot or a lock mode is out of range, or a read range is empty.
    bool valid() const;
    void fields(auto& archive) {
        archive(ticket, locks, snapshot, reads, held_locks, commits_prepared);
    }
};

/// The gateway's statement that it has requested a commit for a role.
struct CommitAuthor {
    /// The OID of the role as which the session has logged in; 0 for the node's own work.
    std::uint32_t role = 0;
    Ed25519Signature signature{};  ///< of CommitDigest::finish()

    void fields(auto& archive) {
        archive(role);
        for (std::uint8_t& byte : signature) archive(byte);
    }
};

/// A commit in byzantine mode, which takes effect only if every replica finds that the node of its `origin` has signed
/// it and that its conditions hold. CommitChecker applies it; it is never nested in another entry.
///   body = origin_node(u64) request_number(u64) size(u32) conditions author inner
/// `inner` is the log entry of a WriteTransaction or a CommitParts. It is empty if the requesting node
/// abandons the commit.
struct CheckedCommit {
    static constexpr CommandKind kId = CommandKind::kCheckedCommit;

    Origin origin;
    CommitConditions conditions;
    std::string_view inner;
    CommitAuthor author{};

    /// Returns the log entry.
    std::string entry() const;
    /// Decodes a log entry. The result holds a view into `entry`. Fails if the entry is malformed or of another kind.
    static Result<CheckedCommit> of_entry(std::string_view entry);
};

/// Returns the entry without its OriginatedCommand or CheckedCommit wrapper, if it has one.
Result<std::string_view> without_origin(std::string_view entry);

/// Computes the bytes that a gateway signs for a CheckedCommit. They cover the cluster's name and the whole commit,
/// except for the commit timestamp, which the leader decides, and the division of the writes into transaction parts.
class CommitDigest {
  public:
    /// Starts a digest. `commit.inner` is the log entry of a WriteTransaction, or empty for an abandonment. Its writes
    /// and the signature are ignored.
    static Result<CommitDigest> begin(std::string_view cluster, CheckedCommit commit);
    /// Adds whole writes, encoded as in a WriteTransaction. Call it in the order in which replicas apply them: first
    /// for the parts, then for the entry. Fails with XX001 if a write is malformed.
    Status add(std::string_view writes);
    /// Returns the bytes to sign. REQUIRES: no method is called afterwards.
    std::string finish();

  private:
    DigestStream stream_;
};

}  // namespace aerolith
