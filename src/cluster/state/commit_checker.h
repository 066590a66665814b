#pragma once

#include <array>
#include <boost/unordered/unordered_flat_map.hpp>
#include <map>

#include "cluster/commands/checked_commit.h"
#include "cluster/commands/parts.h"
#include "cluster/signing/signing_guards.h"

namespace aerolith {

class OriginRegistry;

/// Returns the ticket that the next entry in this slot of the node has to present.
Result<CommitTicket> next_ticket(MvccStore& store, std::uint64_t node, std::uint32_t slot);

/// Returns the highest timestamp that a TimestampAdvance has closed; 0 if there was none.
Result<Timestamp> closed_timestamp(MvccStore& store);

/// Returns whether the lock condition holds in the store now. Once false, it stays false.
Result<bool> still_holds(MvccStore& store, const TableLockCondition& lock);

/// Applies the CheckedCommit entries of one batch: it checks the conditions of each, and writes the
/// rows of those that pass. See "Transactions in byzantine mode" in docs/internals/signing.md.
///
/// Every replica must reach the same verdict. The checks therefore use only the newest version of
/// live rows, which garbage collection never touches, and skip rows that not all nodes store.
/// Not thread-safe.
class CommitChecker {
  public:
    /// `origins` may be nullptr. REQUIRES: the batch of `context` has no other kind of entry.
    CommitChecker(MvccStore& store, ApplyContext& context, OriginRegistry* origins,
                  SigningGuards guards)
        : store_(store), context_(context), origins_(origins), guards_(guards) {}

    /// Returns whether the entry must be alone in its batch, because its check reads parts or
    /// ranges of rows from the store.
    static bool needs_own_batch(std::string_view entry);

    /// Applies the entry at context.index(). A failed check is a verdict; an error means that the
    /// entry is malformed or the store has failed.
    Result<CommitDecision> apply(std::string_view entry, std::uint64_t term);

    /// By lock mode, from 1: the last commit of a transaction that held the table in that mode.
    using LastHolders = std::array<Timestamp, TableLockCondition::kModes>;

  private:
    /// The entry's transaction, decoded.
    struct Content {
        CommitParts parts;  ///< none if all writes are in the entry
        Timestamp commit;
        std::string_view writes;  ///< those that are not in parts
    };

    static Result<Content> content_of(std::string_view inner);
    Status for_all_writes(const Content& content,
                          const std::function<Status(std::string_view writes)>& then);
    Result<CommitVerdict> check(const CommitConditions& conditions, const Content& content);
    Result<bool> is_in_order(Timestamp commit);
    Result<bool> holds(const ReadCondition& read, Timestamp snapshot);
    Result<bool> versions_hold(std::string_view writes);
    Result<Digest> digest(const CheckedCommit& command, const Content& content);
    Status commit(const CommitConditions& conditions, const Content& content);
    Result<std::uint64_t*> slot(const std::string& name);
    Result<LastHolders*> last_holders(std::uint32_t table);

    MvccStore& store_;
    ApplyContext& context_;
    OriginRegistry* const origins_;
    const SigningGuards guards_;
    // The state as the batch has left it so far; the store does not have it yet.
    std::map<std::string, std::uint64_t> slots_;
    std::map<std::uint32_t, LastHolders> tables_;
    boost::unordered_flat_map<std::string_view, Timestamp> versions_;  // 0: deleted
    std::optional<Timestamp> closed_;
    RowBuffer row_;
};

}  // namespace aerolith
