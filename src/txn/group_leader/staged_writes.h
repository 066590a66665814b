#pragma once

#include <map>

#include "cluster/commands/group_commit.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

/// Logs a *part*, a batch of a large transaction's writes, ahead of the commit. The part takes effect only if a
/// CommitShare lists it. Its keys stay in the group until the transaction has ended.
struct StageWrites {
    static constexpr GroupMessage kKind = GroupMessage::kStage;
    enum class Answer : std::uint8_t { kLogged, kWaiting, kMoved };
    GlobalTransactionId transaction;
    std::uint32_t number = 0;  ///< unique within the transaction
    std::string_view writes;   ///< as in a WriteTransaction
    void fields(auto& archive) { archive(transaction, number, writes); }
};

/// Delivers the outcome of a commit with parts, and waits until the group has applied them.
struct FinishCommit {
    static constexpr GroupMessage kKind = GroupMessage::kFinish;
    using Answer = bool;  ///< whether the commit is no longer pending
    ResolveCommit outcome;
    void fields(auto& archive) { archive(outcome); }
};

/// Describes a part. The group stores two records for it, so that a new leader need not read the writes.
struct StagedPart {
    GlobalTransactionId transaction;
    std::uint32_t number = 0;
    std::string digest;  ///< LoggedWrites::digest
    SpanSet spans;       ///< from the first to the last key in each index
    std::uint64_t bytes = 0;
    void fields(auto& archive) { archive(transaction, number, digest, spans, bytes); }
    bool is_logged = false;

    /// Describes the part. The spans omit the keys that are not `owned`; returns nullptr if one of these is written.
    static Result<std::shared_ptr<StagedPart>> describe(const StageWrites& request,
                                                        const SpanSet& owned);
    /// Returns the log entry that stores the part.
    GroupCommit store(std::string_view writes) const;
};

/// A leader's index of the parts that its group, which can be the system group, has neither applied nor erased.
/// Not thread-safe.
class StagedWrites {
  public:
    using Parts = std::map<std::uint32_t, std::shared_ptr<StagedPart>>;

    Status load(MvccStore& store, GroupId group);
    const std::map<GlobalTransactionId, Parts>& all() const { return parts_; }
    /// Returns nullptr if there is no such part.
    std::shared_ptr<StagedPart> find(GlobalTransactionId id, std::uint32_t number) const;
    void add(const std::shared_ptr<StagedPart>& part) {
        parts_[part->transaction][part->number] = part;
    }
    /// Removes the numbered parts.
    void remove(GlobalTransactionId id, std::span<const std::uint32_t> numbers);
    /// Removes and returns all parts of the transaction.
    Parts take(GlobalTransactionId id);
    /// Like take(), and returns the log entry that erases the parts.
    GroupCommit erase(GlobalTransactionId id);
    /// Adds the spans of the numbered parts to `spans`. Returns whether all of these parts are logged.
    bool collect_spans(GlobalTransactionId id, std::span<const std::uint32_t> numbers,
                       SpanSet& spans) const;
    /// Returns what commits the numbered parts. They are ingested if they have at least `min_ingested_bytes`.
    LoggedParts to_commit(GlobalTransactionId id, std::span<const std::uint32_t> numbers,
                          std::uint64_t min_ingested_bytes) const;

  private:
    std::map<GlobalTransactionId, Parts> parts_;
};

}  // namespace aerolith
