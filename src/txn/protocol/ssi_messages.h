#pragma once

#include "txn/commit/ssi_transaction.h"
#include "txn/commit/written_keys.h"
#include "txn/protocol/messages.h"

namespace aerolith {

/// Runs CommitManager::begin_ssi() at the leader. In SsiMode::kReadWrite, it is also a lock acquisition.
struct BeginSsiRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kBeginSsi;
    RequestHead head;
    SessionHead session;
    std::uint64_t number = 0;  ///< request number, counted together with lock acquisitions
    SsiMode mode = SsiMode::kReadWrite;
    void fields(auto& archive) { archive(head, session, number, mode); }
};
struct BeginSsiAnswer {
    Timestamp snapshot;
    bool is_safe = false;
    /// The timestamp at which the transaction reads. With commit groups it can exceed `snapshot`, but only commits at
    /// lower isolation levels are between them.
    OracleTime read_at;
    void fields(auto& archive) { archive(snapshot, is_safe, read_at); }
};

/// Asks the leader for the final check of a serializable transaction, and for its commit timestamp. The gateway sends it
/// to the participant that votes last, which passes it on in an IssueTimestampsRequest. It succeeds at most once.
struct Certification {
    RaftNode gateway = 0;
    std::uint64_t session = 0;
    std::uint64_t begun_by = 0;  ///< BeginSsiRequest::number
    std::vector<ReadSpan> reads{};
    std::vector<WrittenKeys::Span> writes{};
    void fields(auto& archive) { archive(gateway, session, begun_by, reads, writes); }
};

enum class SsiStep : std::uint8_t { kQuickCheck, kCompleteCheck, kCommitReads, kWithdraw };

/// Reports reads, and calls a method of the leader's SsiTransaction. It may be repeated, and changes no locks.
struct SsiStepRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kSsiStep;
    RequestHead head;
    std::uint64_t session = 0;
    std::uint64_t begun_by = 0;  ///< BeginSsiRequest::number, which a session never reuses
    SsiStep step = SsiStep::kQuickCheck;
    std::vector<ReadSpan> reads = {};  ///< those that the leader has not confirmed yet
    std::vector<WrittenKeys::Span> writes = {};
    void fields(auto& archive) { archive(head, session, begun_by, step, reads, writes); }
};
struct SsiStepAnswer {
    /// False if the transaction began under another leader, or if the leader has dropped its session.
    bool is_tracked = false;
    bool is_safe = false;
    bool is_overwritten = false;
    void fields(auto& archive) { archive(is_tracked, is_safe, is_overwritten); }
};

}  // namespace aerolith
