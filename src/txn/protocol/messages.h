#pragma once

#include <string_view>
#include <vector>

#include "cluster/commands/checked_commit.h"
#include "cluster/raft/raft_types.h"
#include "cluster/shards/shard_layout.h"
#include "storage/encoding/fields.h"
#include "txn/commit/commit_manager.h"
#include "txn/commit/written_keys.h"
#include "txn/commit/xid_source.h"
#include "txn/locks/lock_manager.h"
#include "txn/locks/lock_name.h"
#include "txn/prepared/prepared_transaction.h"
#include "txn/protocol/oracle_time.h"
#include "txn/protocol/placement_change.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

/// The size of the largest request that a leader serves in byzantine mode. It could not replicate an entry that is near
/// the size limit of a message, and would be deposed for that.
inline constexpr std::size_t kMaxCheckedRequestBytes = 128u << 20;

// The messages from a gateway (the node that runs a session) to the leader. A request is version(u8) kind(u8) followed
// by the fields in order. Never change or reuse a kind; changing fields requires a new version.

enum class LeaderRequest : std::uint8_t {
    kRegister = 1,
    kAcquire = 2,
    kRelease = 4,  ///< one-way; has no reply
    kReleaseAdvisory = 5,
    kSettle = 6,
    kListLocks = 7,
    kBlockers = 8,
    kSnapshot = 9,
    kCommit = 10,
    kClose = 11,
    kBeginSerializable = 12,
    kTakeValues = 13,
    kSetSequence = 14,
    kSequenceState = 15,
    kDropSequence = 16,
    kPlaceShards = 18,
    kChangePlacement = 20,
    kStage = 21,
    kAcquireRows = 22,
    kAcquireAll = 23,
    kAbandon = 24,
    kRecall = 26,  ///< one-way, from the leader to a gateway
    kIssueTimestamps = 27,
    kNewestTimestamp = 29,
    kBeginSsi = 40,
    kSsiStep = 41,
    kAllocateXid = 42,
    kXidSnapshot = 43,
    kXidState = 44,
    kCheckDeadlock = 51,
};

/// The protocol version, sent as the first byte of every request to the leader.
inline constexpr std::uint8_t kLeaderVersion = 13;

/// Identifies a table lease; see TableLeases. Later leases compare greater.
struct TableLeaseId {
    RaftTerm term = 0;
    std::uint64_t number = 0;  ///< 0 means no lease
    auto operator<=>(const TableLeaseId&) const = default;
    void fields(auto& archive) { archive(term, number); }
};

/// Reports the table locks that a session has got under a table lease since its last answered request, and still holds.
struct LeasedTableLocks {
    struct Lock {
        std::uint64_t number = 0;  ///< the request number of the acquisition
        std::uint64_t lease = 0;
        LockName table;
        void fields(auto& archive) { archive(number, lease, table); }
    };
    /// The request number of the session's newest leased table lock, even if it has been released. The leader ignores
    /// the locks up to this number in reports that arrive later.
    std::uint64_t through = 0;
    std::vector<Lock> locks;  ///< in ascending order
    void fields(auto& archive) { archive(through, locks); }
};

/// The transaction IDs that concern a session; 0 means none.
struct SessionXids {
    Xid own = 0;  ///< of the running transaction. The leader ends any other ID of the session.
    Xid committed = 0;  ///< of the last transaction that committed without a log entry
    Xid prepared = 0;   ///< of the prepared transaction that the next commit ends
    bool commits_prepared = false;
    void fields(auto& archive) { archive(own, committed, prepared, commits_prepared); }
};

/// Identifies the session in a request to the leader and carries its lock state. The session's node gives each lock
/// acquisition a unique, ascending request number. A release covers all acquisitions from some number onward, and is
/// resent until the leader confirms it.
struct SessionHead {
    std::uint64_t id = 0;  ///< assigned by the session's node; never reused
    std::int32_t process_id = 0;
    std::uint32_t transaction_id = 0;
    Oid database = kInvalidOid;
    std::uint32_t lock_timeout = 0;      ///< milliseconds
    std::uint32_t deadlock_timeout = 0;  ///< milliseconds
    /// The leader first releases the lock acquisitions from this request number onward; 0 releases none.
    std::uint64_t release_from = 0;
    /// The number of lock acquisitions left after applying `release_from`. The leader's count must match.
    std::uint64_t held = 0;
    std::uint64_t session_held = 0;  ///< number of session-level advisory locks
    LeasedTableLocks tables;         ///< applied after `release_from`, which does not cover them
    std::optional<SessionXids> xids = std::nullopt;
    /// Increases with every request of the session, including retries; 0 in releases and registrations.
    std::uint64_t sequence = 0;

    void fields(auto& archive) {
        archive(id, process_id, transaction_id, database, lock_timeout, deadlock_timeout,
                release_from, held, session_held, tables, xids, sequence);
    }
};

/// The header of every request: the term that it is meant for, and a random id of the sender's process.
struct RequestHead {
    RaftTerm term = 0;
    std::uint64_t incarnation = 0;
    void fields(auto& archive) { archive(term, incarnation); }
};

/// A session's locks, as registered with a new leader.
struct RegisteredSession {
    struct Acquisition {
        std::uint64_t number = 0;
        std::vector<LockName> locks;
        void fields(auto& archive) { archive(number, locks); }
    };
    SessionHead head;
    std::vector<Acquisition> held;
    std::vector<LockName> session_held;
    std::size_t size() const {
        std::size_t locks = session_held.size();
        for (const Acquisition& acquisition : held) locks += acquisition.locks.size();
        return locks;
    }
    void fields(auto& archive) { archive(head, held, session_held); }
};

struct RegisterRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kRegister;
    RequestHead head;
    std::vector<RegisteredSession> sessions;
    void fields(auto& archive) { archive(head, sessions); }
};
/// Lists the sessions whose locks the leader could not restore.
struct RegisterAnswer {
    std::vector<std::uint64_t> refused;
    void fields(auto& archive) { archive(refused); }
};

enum class AcquireKind : std::uint8_t { kPlain, kAdvisory, kSessionAdvisory };

struct AcquireRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kAcquire;
    RequestHead head;
    SessionHead session;
    std::uint64_t number = 0;
    AcquireKind kind = AcquireKind::kPlain;
    LockName lock;
    WaitPolicy policy = WaitPolicy::kBlock;
    void fields(auto& archive) { archive(head, session, number, kind, lock, policy); }
};
struct AcquireAnswer {
    LockOutcome outcome = LockOutcome::kNotAvailable;
    Timestamp newest{};  ///< with commit groups, a snapshot from after the grant; otherwise 0
    void fields(auto& archive) { archive(outcome, newest); }
};

/// Requests several locks, in the order given. They use consecutive request numbers, starting at `number`.
template <LeaderRequest kind>
struct AcquireManyRequest {
    static constexpr LeaderRequest kKind = kind;
    RequestHead head;
    SessionHead session;
    std::uint64_t number = 0;
    std::vector<LockName> locks;
    void fields(auto& archive) { archive(head, session, number, locks); }
};

/// Locks rows without waiting, and stops at the first one that is unavailable.
using AcquireRowsRequest = AcquireManyRequest<LeaderRequest::kAcquireRows>;
struct AcquireRowsAnswer {
    std::uint64_t locked = 0;  ///< how many leading rows were locked
    void fields(auto& archive) { archive(locked); }
};

/// Locks tables, or in byzantine mode also rows, blocking on each. Acquires either all locks or none.
using AcquireAllRequest = AcquireManyRequest<LeaderRequest::kAcquireAll>;
struct AcquireAllAnswer {
    /// The newest commit when all locks were held; 0 if the leader has no lease.
    Timestamp newest;
    /// The number of the table lease to which the leader has added all the tables; 0 if it has not.
    std::uint64_t table_lease = 0;
    bool is_from_oracle = false;  ///< `newest` also covers the commit groups
    void fields(auto& archive) { archive(newest, table_lease, is_from_oracle); }
};

/// Asks a node to return its table lease.
struct RecallMessage {
    static constexpr LeaderRequest kKind = LeaderRequest::kRecall;
    TableLeaseId table_lease;
    void fields(auto& archive) { archive(table_lease); }
};

/// Releases the session's lock acquisitions with request numbers in [session.release_from, until).
struct Release {
    SessionHead session;
    std::uint64_t until = 0;
    bool transaction_ended = false;
    void fields(auto& archive) { archive(session, until, transaction_ended); }
};
struct ReleaseRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kRelease;
    RequestHead head;
    Release release;
    void fields(auto& archive) { archive(head, release); }
};
/// Resends the lock releases and the ids of closed sessions that the leader has not confirmed.
struct SettleRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kSettle;
    RequestHead head;
    std::vector<Release> releases;
    std::vector<std::uint64_t> ended;
    /// The number of a table lease to return, or 0. `releases` then includes every session with locks under it.
    std::uint64_t table_lease = 0;
    void fields(auto& archive) { archive(head, releases, ended, table_lease); }
};
/// The reply to a SettleRequest. Lists the sessions that were executing another request, for which the sender must
/// retry.
struct SettleAnswer {
    std::vector<std::uint64_t> busy;
    bool is_lease_returned = false;
    void fields(auto& archive) { archive(busy, is_lease_returned); }
};

struct ReleaseAdvisoryRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kReleaseAdvisory;
    RequestHead head;
    SessionHead session;
    LockName lock;
    void fields(auto& archive) { archive(head, session, lock); }
};

struct ListLocksRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kListLocks;
    RequestHead head;
    void fields(auto& archive) { archive(head); }
};
struct ListLocksAnswer {
    struct Line {
        LockName lock;
        bool granted = false;
        bool fast_path = false;
        std::int32_t process_id = 0;
        std::uint32_t transaction_id = 0;
        void fields(auto& archive) {
            archive(lock, granted, fast_path, process_id, transaction_id);
        }
    };
    std::vector<Line> lines;
    void fields(auto& archive) { archive(lines); }
};

/// Runs LockTable::check_remote_wait() for a session that waits for a row lock in a commit group. The reply is a bool.
struct CheckDeadlockRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kCheckDeadlock;
    RequestHead head;
    std::int32_t process_id = 0;
    bool may_abort = false;
    void fields(auto& archive) { archive(head, process_id, may_abort); }
};
struct BlockersRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kBlockers;
    RequestHead head;
    std::int32_t process_id = 0;
    void fields(auto& archive) { archive(head, process_id); }
};
struct BlockersAnswer {
    std::vector<std::int32_t> process_ids;
    void fields(auto& archive) { archive(process_ids); }
};

struct SnapshotRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kSnapshot;
    RequestHead head;
    void fields(auto& archive) { archive(head); }
};
struct SnapshotAnswer {
    Timestamp newest;
    std::uint64_t table_lease = 0;  ///< the number of the sender's table lease; 0 if it has none
    void fields(auto& archive) { archive(newest, table_lease); }
};
/// Requests consecutive commit timestamps for a commit group.
struct IssueTimestampsRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kIssueTimestamps;
    RequestHead head;
    std::uint32_t count = 1;
    std::vector<std::string> certifications{};  ///< encoded Certifications
    void fields(auto& archive) { archive(head, count, certifications); }
};
struct IssueTimestampsAnswer {
    OracleTime first;
    std::vector<LockEpoch> epochs;  ///< of the nodes that may have locks
    /// The commit timestamp for each certification, or 0 if its transaction must abort. They are below `first`.
    std::vector<Timestamp> certified{};
    void fields(auto& archive) { archive(first, epochs, certified); }
};

/// Requests the newest timestamp that the oracle has issued. Unlike a new one, it usually needs no log entry.
struct NewestTimestampRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kNewestTimestamp;
    RequestHead head;
    void fields(auto& archive) { archive(head); }
};
struct NewestTimestampAnswer {
    OracleTime newest;
    bool is_final = false;  ///< a later one is issued only after a new log entry
    void fields(auto& archive) { archive(newest, is_final); }
};

struct TimestampAnswer {
    Timestamp timestamp;
    void fields(auto& archive) { archive(timestamp); }
};

struct ReadSpan {
    std::string_view start;
    std::string_view end;
    void fields(auto& archive) { archive(start, end); }
};
/// Logs a part of a large transaction's writes in the system group, before its commit; see StageWrites.
struct StageRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kStage;
    RequestHead head;
    SessionHead session;
    std::uint64_t number = 0;  ///< request number, counted together with lock acquisitions
    std::uint64_t commit = 0;  ///< the commit number; see GatewayCommits::next_number()
    std::uint32_t part = 0;    ///< counts from 1
    std::string_view writes;
    void fields(auto& archive) { archive(head, session, number, commit, part, writes); }
};
struct CommitMessage {
    static constexpr LeaderRequest kKind = LeaderRequest::kCommit;
    RequestHead head;
    SessionHead session;
    std::uint64_t number = 0;  ///< the commit number; see GatewayCommits::next_number()
    bool sync = true;
    bool serializable = false;
    Timestamp snapshot;
    std::vector<ReadSpan> reads;
    std::uint32_t staged = 0;  ///< the number of parts
    bool is_sorted = false;    ///< the parts have only CommitRequest::large_writes
    std::string_view entry;    ///< a WriteTransaction with the remaining writes
    // For two-phase commit; see the fields of the same names in CommitRequest.
    std::optional<PreparedHold> prepares;
    std::string_view ends_prepared;
    /// The conditions that replicas check in byzantine mode.
    std::optional<CommitConditions> conditions;
    std::optional<CommitAuthor> author;  ///< set together with `conditions`
    /// If not empty, the keys that the transaction writes in all groups; see CommitRequest::written.
    std::vector<WrittenKeys::Span> written;
    void fields(auto& archive) {
        archive(head, session, number, sync, serializable, snapshot, reads, staged, is_sorted,
                entry, prepares, ends_prepared, conditions, author, written);
    }
};
/// In byzantine mode, cancels a commit by consuming its single-use CommitTicket, so that the commit can never take
/// effect.
struct AbandonRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kAbandon;
    RequestHead head;
    std::uint64_t number = 0;  ///< the commit number; see GatewayCommits::next_number()
    CommitTicket ticket;
    CommitAuthor author{};
    void fields(auto& archive) { archive(head, number, ticket, author); }

    /// Returns the entry to log for this request of `node`.
    CheckedCommit command(RaftNode node) const {
        return {{node, number}, {.ticket = ticket}, {}, author};
    }
};

struct CloseRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kClose;
    RequestHead head;
    Timestamp timestamp;
    bool may_be_in_future = false;  ///< see CommitManager::advance_past()
    void fields(auto& archive) { archive(head, timestamp, may_be_in_future); }
};
struct BeginSerializableRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kBeginSerializable;
    RequestHead head;
    SessionHead session;
    std::uint64_t number = 0;  ///< request number, counted together with lock acquisitions
    void fields(auto& archive) { archive(head, session, number); }
};

struct SequenceMessage {
    SequenceId id;
    SequenceOptions options{};
    void fields(auto& archive) {
        archive(id.oid, id.generation, options.start, options.increment, options.min, options.max,
                options.cache, options.cycle);
    }
};
/// The reply is a SequenceValues, whose count is 0 if the sequence is exhausted.
struct TakeValuesRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kTakeValues;
    RequestHead head;
    SequenceMessage sequence;
    void fields(auto& archive) { archive(head, sequence); }
};
struct SetSequenceRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kSetSequence;
    RequestHead head;
    SequenceMessage sequence;
    std::int64_t value = 0;
    bool is_called = false;
    void fields(auto& archive) { archive(head, sequence, value, is_called); }
};
/// The reply is a SequenceState.
struct SequenceStateRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kSequenceState;
    RequestHead head;
    SequenceMessage sequence;
    void fields(auto& archive) { archive(head, sequence); }
};
struct DropSequenceRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kDropSequence;
    RequestHead head;
    SequenceMessage sequence;
    void fields(auto& archive) { archive(head, sequence); }
};

/// Changes the shard boundaries; see place_shards().
struct PlaceShardsRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kPlaceShards;
    RequestHead head;
    std::vector<ShardStart> starts;
    void fields(auto& archive) { archive(head, starts); }
};

struct ChangePlacementRequest {
    static constexpr LeaderRequest kKind = LeaderRequest::kChangePlacement;
    RequestHead head;
    PlacementChange order;
    void fields(auto& archive) { archive(head, order); }
};

template <class Request>
std::string encode_request(const Request& request) {
    return encode_fields(kLeaderVersion, Request::kKind, request);
}

}  // namespace aerolith
