#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/commit_parts.h"
#include "cluster/signing/signing_member.h"
#include "cluster/state/commit_authority.h"
#include "cluster/state/lock_traces.h"

namespace aerolith {

/// Returns the CommitTicket that the node's next CheckedCommit in commit slot `slot` must carry to be valid.
Result<CommitTicket> next_ticket(MvccStore& store, std::uint64_t node, std::uint32_t slot);

/// Returns the highest timestamp that a TimestampAdvance has closed; 0 if there was none.
Result<Timestamp> closed_timestamp(MvccStore& store);

/// Returns whether the table lock condition of a commit holds in the store now. Once false, it stays false.
Result<bool> still_holds(MvccStore& store, const TableLockCondition& lock);

/// Applies the CheckedCommit entries of one batch: it checks the signature and the conditions of each, and
/// writes the rows of those that pass. See "Transactions in byzantine mode" in docs/internals/signing.md.
///
/// Every replica must reach the same verdict. The checks therefore use only the newest version of
/// live rows, which garbage collection never touches, and skip rows that not all nodes store, and
/// the journals, which each node discards at its own time. Not thread-safe.
class CommitChecker {
  public:
    /// `signing` and `authority`, which may be null, must outlive this object.
    /// REQUIRES: the batch of `context` has no other kind of entry.
    CommitChecker(MvccStore& store, ApplyContext& context, const SigningOptions& signing,
                  CommitAuthority* authority)
        : store_(store),
          context_(context),
          signing_(signing),
          guards_(signing.guards),
          authority_(authority) {}

    /// Returns whether the entry must be alone in its apply batch, because its check reads transaction parts or ranges
    /// of rows from the store, or because it writes rows that checks read from there. Those are all
    /// system rows and ledger blocks, except for the ones that ordinary commits add.
    static bool needs_own_batch(std::string_view entry);

    /// Checks and applies the CheckedCommit at context.index(). A condition that does not hold is reported in
    /// CommitDecision::verdict; an error means that the entry is malformed or the store has failed.
    Result<CommitDecision> apply(std::string_view entry, std::uint64_t term);

    /// For each table lock mode (element 0 is mode 1): the commit timestamp of the last transaction that held the table
    /// in that mode.
    using LastHolders = std::array<Timestamp, TableLockCondition::kModes>;

  private:
    /// The entry's transaction, decoded.
    struct Content {
        CommitParts parts;  ///< the transaction parts; none if all writes are in the entry
        Timestamp commit;
        std::string_view writes;  ///< the writes in the log entry itself
    };

    static Result<Content> content_of(std::string_view inner);
    Status for_all_writes(const Content& content,
                          const std::function<Status(std::string_view writes)>& then);
    Result<CommitVerdict> check(const CommitConditions& conditions, const Content& content);
    /// Changes the verdict of `decision` if the gateway may not make the commit's writes.
    Status check_authority(const CheckedCommit& command, const Content& content,
                           CommitDecision& decision);
    /// Returns why the commit may not insert its cuts, or an empty string if it may or has none.
    Result<std::string> find_violation_of_cut(const CommitConditions& conditions,
                                              const Content& content);
    Result<bool> is_in_order(Timestamp commit);
    Result<bool> holds(const ReadCondition& read, Timestamp snapshot);
    Result<bool> versions_hold(std::string_view writes);
    /// Returns the commit timestamp of the row at `key`, or 0 if there is none.
    Result<Timestamp> newest_version(std::string_view key);
    Status commit(const CommitConditions& conditions, const Content& content);
    Result<std::uint64_t*> slot(const std::string& name);
    Result<LastHolders*> last_holders(std::uint32_t table);

    MvccStore& store_;
    ApplyContext& context_;
    const SigningOptions& signing_;
    const SigningGuards guards_;
    CommitAuthority* const authority_;
    // The state as the batch has left it so far; the store does not have it yet.
    std::map<std::string, std::uint64_t> slots_;
    std::map<std::uint32_t, LastHolders> tables_;
    LockTraces traces_{context_};
    // By row key: the newest commit timestamp, or 0 if the row was deleted
    boost::unordered_flat_map<std::string_view, Timestamp> versions_;
    std::optional<Timestamp> closed_;
    RowBuffer row_;
};

}  // namespace aerolith
