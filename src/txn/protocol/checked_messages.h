#pragma once

#include "cluster/state/group_cut.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

// The requests of PeerService::kGroups that only byzantine mode uses; see docs/internals/byzantine-groups.md.

/// Asks a group's leader to log a `Prepare`. The leader aborts a younger attempt that blocks it, which is one with a
/// higher CommitId. The answer is only a hint; see CheckShare.
struct PrepareShare {
    static constexpr GroupMessage kKind = GroupMessage::kPrepareShare;
    using Answer = GroupVote;
    RequestGroupVote vote;
    void fields(auto& archive) { archive(vote, vote.reads, vote.named_locks); }
};

/// A gateway's request to commit a share that the members have checked, and that is its transaction's only one.
struct CutOrder {
    static constexpr std::size_t kMaxLocks = 64;  ///< in each of `tables` and `rows`

    CommitId id;
    RaftIndex index = 0;  ///< of the `Prepare`, so that the order cannot be replayed
    std::string digest{};
    ShareScope scope{};
    std::uint32_t role = 0;
    std::vector<TableLockCondition> tables{};
    std::vector<LockCondition> rows{};  ///< the locks that leave a trace
    CutSignature signature{};           ///< the gateway's, of signed_order()
    void fields(auto& archive) { archive(id, index, digest, scope, role, tables, rows, signature); }
};

/// Asks a group's leader to commit a share with its next cut. The answer is only a hint: a commit of the system group at
/// or after the cut, or 0 if the leader knows of none. Any node can read the outcome there.
struct JoinCut {
    static constexpr GroupMessage kKind = GroupMessage::kJoinCut;
    using Answer = Timestamp;
    CutOrder order;
    void fields(auto& archive) { archive(order); }
};

// Any member serves the following requests from its own replica, and fails if that lags. See MemberQuorum.

/// Checks a `Prepare` against the rows and the earlier prepared commits.
struct CheckShare {
    static constexpr GroupMessage kKind = GroupMessage::kCheckShare;
    CommitId id;
    std::string digest;  ///< see digest_of_share()
    std::uint32_t step =
        0;  ///< 0 for the reads and the writes in the `Prepare`, n for the nth staged part
    std::optional<Timestamp> snapshot;  ///< of the reads, if the transaction is serializable
    /// The conditions with a LockCondition::row_key. Their keys are among the share's reads.
    std::vector<LockCondition> locked_rows{};
    /// The conditions that leave no trace, if a cut may commit the share; see needs_own_decision().
    std::vector<LockCondition> updated_rows{};
    void fields(auto& archive) { archive(id, digest, step, snapshot, locked_rows, updated_rows); }

    struct Answer {
        enum class State : std::uint8_t {
            kValid,
            kAltered,
            kRowChanged,
            kReadChanged,
            kLockedRowChanged,
            kAwaitsLargeCommit,
            kAwaitsYounger
        };
        State state = State::kValid;
        RaftIndex index = 0;  ///< of the `Prepare`
        HandoverClock clock;
        CommitId
            younger{};  ///< for kAwaitsYounger: the undecided attempt that the gateway must abort
        ShareScope scope{};  ///< for the decision
        bool needs_own_decision = false;
        void fields(auto& archive) {
            archive(state, index, clock, younger, scope, needs_own_decision);
        }
    };
};

/// Reads an unresolved `Prepare` for an endorser.
struct ReadShare {
    static constexpr GroupMessage kKind = GroupMessage::kReadShare;
    RaftIndex index = 0;  ///< of the `Prepare`
    std::set<std::uint32_t> indexes;
    void fields(auto& archive) { archive(index, indexes); }

    struct Answer {
        CommittedShare share;  ///< the decision that commits it
        std::string writes{};  ///< to `indexes`, including the staged ones
        void fields(auto& archive) { archive(share, writes); }
    };
};

/// Requests the member's signature of the cut that a CutBuilder makes from these orders.
struct ConfirmCut {
    static constexpr GroupMessage kKind = GroupMessage::kConfirmCut;
    using Answer = CutSignature;
    std::vector<CutOrder> orders;
    void fields(auto& archive) { archive(orders); }
};

/// Reads rows once the member has applied all commits up to `through`, which is visible at the sender.
struct ReadAtMember {
    static constexpr GroupMessage kKind = GroupMessage::kReadAtMember;
    RowReadRequest read;
    Timestamp through;
    void fields(auto& archive) { archive(read, through); }

    struct Answer {
        enum class State : std::uint8_t { kDone, kMoved, kTooOld, kAwaitsLargeCommit };
        State state = State::kDone;
        RowReadResponse rows{};
        void fields(auto& archive) { archive(state, rows); }
    };
};

/// Requests the member's signed_release(). Succeeds if the group has released these rows to `recipient`.
struct ConfirmRelease {
    static constexpr GroupMessage kKind = GroupMessage::kConfirmRelease;
    using Answer = HandoverSignature;
    GroupId recipient = 0;
    AdoptKeys handover;  ///< without the row versions
    void fields(auto& archive) { archive(recipient, handover); }
};

/// Requests the member's signed_adoption(). Succeeds if the group has adopted the first `count` handovers of `from`.
struct ConfirmAdoption {
    static constexpr GroupMessage kKind = GroupMessage::kConfirmAdoption;
    using Answer = HandoverSignature;
    GroupId from = 0;
    std::uint64_t count = 0;
    void fields(auto& archive) { archive(from, count); }
};

/// Succeeds if the member checks the group's entries, and has resolved every `Prepare` up to `index`.
struct ConfirmResolved {
    static constexpr GroupMessage kKind = GroupMessage::kConfirmResolved;
    using Answer = bool;
    RaftIndex index = 0;
    bool flushes = false;  ///< makes that durable, and commits the member's resolved_mark_key()
    void fields(auto& archive) { archive(index, flushes); }
};

/// Requests the GC horizon of the member's copy of the group's rows.
struct ReadHorizon {
    static constexpr GroupMessage kKind = GroupMessage::kReadHorizon;
    using Answer = Timestamp;
    void fields(auto&) {}
};

}  // namespace aerolith
