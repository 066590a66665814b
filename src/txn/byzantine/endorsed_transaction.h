#pragma once

#include "txn/byzantine/endorsement.h"
#include "txn/gateway/commit_groups.h"
#include "txn/transaction.h"

namespace aerolith {

/// Writes by their keys, in a form that does not depend on the locks that their transaction held.
using ComparableWrites = std::map<std::string, std::pair<WriteEffect, std::string>, std::less<>>;

/// The view of a transaction that its gateway and its endorsers need; see docs/internals/endorsement.md.
class EndorsedTransaction {
  public:
    /// `indexes` are those of the endorsed tables. Both arguments must outlive this object.
    EndorsedTransaction(Transaction& transaction, const std::set<std::uint32_t>& indexes)
        : transaction_(transaction), indexes_(indexes) {}

    /// Returns the stamps of the writes to endorsed tables, which are empty if there are none. Fails with 54000 if
    /// these writes are too large.
    Result<std::set<Stamp>> written_stamps();

    /// Takes the snapshot for all statements of a repetition, and begins to track their reads.
    /// REQUIRES: the transaction is new, and SessionSlot::is_repeating is set.
    Result<Timestamp> begin_repetition();
    /// Returns the commit that the prepared `shares` make, or nullopt unless they have exactly this transaction's
    /// writes to endorsed tables. Fails with 57P03 if the members of a group do not confirm a share, and like
    /// written_stamps().
    Result<std::optional<EndorsedCommit>> match(RaftNode gateway,
                                                std::span<const SharePlace> shares);
    /// Returns Endorsement::reads. REQUIRES: match() has returned a commit.
    std::set<Stamp> read_stamps();
    /// Returns false if no row that the repetition has read has changed after `since`.
    bool may_have_read_changes(Timestamp since);

  private:
    Result<ComparableWrites> own_writes();

    Transaction& transaction_;
    const std::set<std::uint32_t>& indexes_;
    StampCollector written_;
};

/// Answers a ReadShare from this node's replica.
Result<ReadShare::Answer> read_share(CommitGroups& groups, GroupId group, const ReadShare& request,
                                     CancelToken& cancel);

}  // namespace aerolith
