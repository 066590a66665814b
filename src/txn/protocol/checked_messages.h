#pragma once

#include "cluster/state/committed_share.h"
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

// Any member serves the following requests from its own replica, and fails if that lags. See MemberQuorum.

/// Checks a `Prepare` against the rows and the earlier prepared commits.
struct CheckShare {
    static constexpr GroupMessage kKind = GroupMessage::kCheckShare;
    CommitId id;
    std::string digest;  ///< see digest_of_share()
    std::uint32_t step =
        0;  ///< 0 for the reads and the writes in the `Prepare`, n for the nth staged part
    Timestamp snapshot;  ///< of the reads
    void fields(auto& archive) { archive(id, digest, step, snapshot); }

    struct Answer {
        enum class State : std::uint8_t {
            kValid,
            kAltered,
            kRowChanged,
            kReadChanged,
            kAwaitsLargeCommit,
            kAwaitsYounger
        };
        State state = State::kValid;
        RaftIndex index = 0;  ///< of the `Prepare`
        HandoverClock clock;
        CommitId
            younger{};  ///< for kAwaitsYounger: the undecided attempt that the gateway must abort
        ShareScope scope{};  ///< for the decision
        void fields(auto& archive) { archive(state, index, clock, younger, scope); }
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
