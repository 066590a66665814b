#pragma once

#include "cluster/commands/change_ownership.h"
#include "cluster/commands/lock_condition.h"
#include "cluster/shards/group_balance.h"
#include "common/tenant.h"
#include "txn/locks/lock_modes.h"
#include "txn/protocol/group_layout.h"
#include "txn/protocol/oracle_time.h"
#include "txn/protocol/prefetched_versions.h"
#include "txn/protocol/row_messages.h"

namespace aerolith {

// The messages of PeerService::kGroups: kind(u8) group(u64), then the fields in order. Every request may be repeated.
enum class GroupMessage : std::uint8_t {
    kLock = 1,
    kRead = 2,
    kVote = 3,
    kListLocks = 4,
    kRunning = 5,   ///< from a leader to a gateway
    kResolve = 6,   ///< one-way
    kResolved = 7,  ///< one-way, from a leader to all nodes
    kListOwned = 8,
    kAdopt = 9,  ///< from a leader to another
    kMeasure = 10,
    // Byzantine mode; see protocol/checked_messages.h
    kPrepareShare = 33,
    kCheckShare = 34,
    kReadAtMember = 35,
    kConfirmRelease = 36,
    kConfirmAdoption = 37,
    kConfirmResolved = 38,
    kReadHorizon = 39,
    kReadShare = 60,
    kJoinCut = 30,
    kConfirmCut = 31,

    kStageHandover = 28,  ///< from a leader to another
    kStage = 14,
    kFinish = 15,
    kInheritLocks = 16,  ///< from a leader to its predecessor
    kReportLocks = 41,   ///< from a leader to all nodes
    kRecallLease = 47,   ///< from a leader to a gateway
    kShuttingDown = 32,  ///< one-way, to all nodes
    kReadCurrent = 18,
    kJournalGrew = 19,  ///< one-way; see JournalAnnouncer
    kMeasureJournal = 20,
    kReceipt = 40,
    // See repair_messages.h
    kListReplicas = 42,
    kTakeOver = 43,
    kReadOwnership = 44,
    kCorrectOwnership = 45,
    kReadReplica = 46,  ///< to any node; see unavailable_keys.h
    kListCopies = 22,   ///< to any node, which answers with the set of groups whose rows it has
};

/// The longest time that a request waits at a leader. The sender then repeats it, possibly at another leader.
inline constexpr std::chrono::milliseconds kGroupWaitSlice{250};
/// No group accepts a commit at a timestamp that is more than this after CommitId::began.
inline constexpr std::chrono::seconds kCommitLifetime{60};

/// Identifies a transaction by its gateway and a number that the gateway never reuses.
struct GlobalTransactionId {
    RaftNode node = 0;
    std::uint64_t number = 0;
    auto operator<=>(const GlobalTransactionId&) const = default;
    void fields(auto& archive) { archive(node, number); }
};

struct CommitId {
    Timestamp began;
    GlobalTransactionId transaction;
    std::uint32_t attempt = 0;  ///< how often a group has answered with GroupVote::Kind::kMoved
    auto operator<=>(const CommitId&) const = default;
    void fields(auto& archive) { archive(began, transaction, attempt); }

    /// Returns a prefix of name() that the commits of about ten seconds share. Prefixes ascend with time.
    static std::string period_of(std::int64_t wall_micros) {
        const std::int64_t period = std::max<std::int64_t>(wall_micros, 0) / 10'000'000;
        return with_big_endian({}, static_cast<std::uint32_t>(period));
    }
    std::string name() const {
        std::string bytes = period_of(began.wall_micros());
        append_big(bytes, transaction.node);
        append_big(bytes, transaction.number);
        if (attempt > 0) append_big(bytes, attempt);
        return bytes;
    }
    /// Returns the bytes of a name() that identify the transaction.
    static std::string_view transaction_in(std::string_view name) {
        return name.substr(std::min(name.size(), sizeof(std::uint32_t)), 2 * sizeof(std::uint64_t));
    }
};

/// Returns how long an attempt may collect votes before it is withdrawn, which breaks cycles among pending commits. The
/// time doubles with each attempt, so that a slow commit completes.
inline std::chrono::milliseconds attempt_timeout(const CommitId& id,
                                                 std::chrono::milliseconds first) {
    return std::min<std::chrono::milliseconds>(first * (1 << std::min(id.attempt, 3u)),
                                               kCommitLifetime / 2);
}

/// Encodes or decodes an enumeration. Decoding fails unless the value is from `first` to `last`.
template <class Archive, class Enum>
void enum_field(Archive& archive, Enum& value, Enum first, Enum last) {
    archive(value);
    if constexpr (Archive::kReads)
        if (value < first || value > last) archive.fail();
}

void row_lock_mode_field(auto& archive, RowLockMode& mode) {
    enum_field(archive, mode, RowLockMode::kKeyShare, RowLockMode::kUpdate);
}

struct KeyLock {
    std::string key;
    RowLockMode mode = RowLockMode::kUpdate;
    Timestamp granted;  ///< set if an earlier leader has granted the lock
    void fields(auto& archive) {
        archive(key);
        row_lock_mode_field(archive, mode);
        archive(granted);
    }
};

/// Identifies a period in which one leader has kept a transaction's locks. A delayed request can acquire the same locks
/// again, but not under the same token.
struct LockToken {
    RaftIndex leader = 0;  ///< the leader's first log entry
    std::uint64_t number = 0;
    bool operator==(const LockToken&) const = default;
    void fields(auto& archive) { archive(leader, number); }
};

/// The row locks that a gateway has granted under a lease, which has ended; see IndexLeases.
struct LeasedKeyLocks {
    std::uint64_t lease = 0;  ///< the LockKeys::number that requested it; 0 if there was none
    std::uint64_t first = 0;  ///< the number of the transaction's earlier locks in the group
    std::vector<KeyLock> locks{};
    void fields(auto& archive) { archive(lease, first, locks); }
};

/// Ends a transaction's lease in the group, also if the gateway has not received it yet.
struct RecallLease {
    static constexpr GroupMessage kKind = GroupMessage::kRecallLease;
    using Answer = LeasedKeyLocks;
    GlobalTransactionId transaction;
    std::uint64_t lease = 0;
    void fields(auto& archive) { archive(transaction, lease); }
};

/// Lets a gateway grant the transaction's locks on `keys`, and read their rows once it has applied the log up to `index`.
struct KeyLease {
    SpanSet keys;
    RaftIndex index = 0;
    void fields(auto& archive) { archive(keys, index); }
};

/// The locks that a transaction has in one group, according to its gateway. The leader releases any later ones.
struct HeldKeyLocks {
    std::uint64_t count = 0;
    LockToken token;
    LeasedKeyLocks leased{};  ///< included in `count`
    void fields(auto& archive) { archive(count, token, leased); }
};

/// Returns whether the snapshot `at` sees the `newest` version of a key, and that is a live row.
inline bool is_live_at(const std::optional<PrefetchedVersions::Version>& newest, Timestamp at) {
    return newest && newest->found && !newest->deleted && newest->commit <= at;
}

/// Acquires row locks in order, up to the first that is unavailable.
struct LockKeys {
    static constexpr GroupMessage kKind = GroupMessage::kLock;
    GlobalTransactionId transaction;
    std::int32_t process_id = 0;
    std::uint32_t transaction_id = 0;
    std::uint64_t number =
        0;  ///< ascends within the transaction; a repeated request keeps its place in the queue
    HeldKeyLocks held;
    std::vector<KeyLock> locks;
    bool queues = false;
    std::uint32_t wait_millis = 0;
    /// If set, a lock is granted only if it is free and this snapshot sees the key's newest version, a live row.
    std::optional<Timestamp> read_at{};
    /// If set, the answer has the locked rows. The value is the `since` of read_newest_version().
    std::optional<Timestamp> rows_since{};
    std::vector<std::uint32_t> lease_indexes{};  ///< for which the gateway requests a lease
    void fields(auto& archive) {
        archive(transaction, process_id, transaction_id, number, held, locks, queues, wait_millis,
                read_at, rows_since, lease_indexes);
    }

    struct Answer {
        enum class State : std::uint8_t { kDone, kWaiting, kLocksMissing, kMoved };
        State state = State::kDone;
        bool has_waited = false;
        OracleTime time;  ///< at or above all commits of earlier holders
        /// For each granted lock, the timestamp of the key's newest version; 0 if there is none or it is unknown.
        std::vector<Timestamp> versions;
        LockToken token;
        /// The newest version of the leading granted keys, as many as fit in one answer; nullopt if it is unknown.
        std::vector<std::optional<PrefetchedVersions::Version>> rows{};
        /// For kWaiting without `queues`: the committing holders, whose gateways know whether they have ended.
        std::vector<GlobalTransactionId> committers{};
        KeyLease lease{};
        void fields(auto& archive) {
            enum_field(archive, state, State::kDone, State::kMoved);
            archive(has_waited, time, versions, token, rows, committers, lease);
        }
    };
};

/// States that a group's log up to `index` has all of the group's commits at or below `timestamp`.
struct ResolvedTimestamp {
    static constexpr GroupMessage kKind = GroupMessage::kResolved;
    Timestamp timestamp;
    RaftIndex index = 0;
    void fields(auto& archive) { archive(timestamp, index); }
};

struct ReadGroupRows {
    static constexpr GroupMessage kKind = GroupMessage::kRead;
    RowReadRequest read;  ///< `seen` is any timestamp that the oracle has issued
    /// If set, no rows are read. The answer waits until the group has resolved the snapshot (Raft's ReadIndex).
    bool only_index = false;
    TenantId tenant{};  ///< is charged for the read
    void fields(auto& archive) { archive(read, only_index, tenant); }

    struct Answer {
        std::optional<RowReadResponse> rows;  ///< nullopt while the read waits for a pending key
        ResolvedTimestamp resolved;
        bool has_moved = false;            ///< the group does not own all of the keys
        bool awaits_large_commit = false;  ///< the wait may be long although the group is available
        /// The snapshot is provisional, and misses a commit of these keys that may have been acknowledged.
        bool is_outdated = false;
        OracleTime last_commit{};  ///< at or above all commits of the group that have a timestamp
        void fields(auto& archive) {
            archive(rows, resolved, has_moved, awaits_large_commit, is_outdated, last_commit);
        }
    };
};

/// Reads one row at a snapshot that the leader chooses, and that includes every acknowledged write of the row.
struct ReadCurrentRow {
    static constexpr GroupMessage kKind = GroupMessage::kReadCurrent;
    std::string key;
    Timestamp seen;  ///< the gateway's visible timestamp, which is a lower bound of the snapshot
    void fields(auto& archive) { archive(key, seen); }

    struct Answer {
        /// nullopt if the key has moved, or if a commit that writes it is still pending
        std::optional<OracleTime> snapshot;
        std::optional<std::string> row;
        void fields(auto& archive) { archive(snapshot, row); }
    };
};

/// One participant's part of a transaction.
struct CommitShare {
    std::vector<GroupId> participants;  ///< ascending
    std::string writes;                 ///< as in a WriteTransaction
    /// PreparedHold::key(), if the commit is that of PREPARE TRANSACTION, COMMIT PREPARED or ROLLBACK PREPARED.
    std::optional<std::string> prepared_id;
    bool ends_prepared = false;
    std::vector<std::uint32_t> parts;  ///< the StageWrites::number of each batch of further writes
    void fields(auto& archive) { archive(writes, participants, prepared_id, ends_prepared, parts); }
};

/// A group's decision about a commit. Only kAccepted and the refusals are logged, and they are final. kMoved means that
/// a participant does not own its share, that it lets a large commit go first, or that the attempt was withdrawn. The
/// transaction then keeps its locks and staged writes for another attempt.
struct GroupVote {
    enum class Kind : std::uint8_t {
        kUndecided,
        kLocksMissing,
        kAccepted,
        kRefused,
        kMoved,
        kNotSerializable
    };
    Kind kind = Kind::kUndecided;
    /// For kAccepted, a lower bound of the commit timestamp. Otherwise the newest time that the leader knows.
    OracleTime time;
    bool awaits_large_commit =
        false;  ///< for kMoved: attempts may fail for long although the group is available
    bool is_refusal() const { return kind >= Kind::kRefused; }
    void fields(auto& archive) { archive(kind, time, awaits_large_commit); }
};

/// Requests a group's vote. Without a share, a group that has not voted yet refuses.
struct RequestGroupVote {
    static constexpr GroupMessage kKind = GroupMessage::kVote;
    using Answer = GroupVote;
    CommitId id;
    std::optional<CommitShare> share;
    HeldKeyLocks held;
    LockEpoch epoch;
    Timestamp expires;  ///< the highest timestamp that this request may get
    /// If set, a group that has not voted yet votes kMoved, so that a slow commit is repeated and does not fail.
    bool withdraws = false;
    std::string certification{};  ///< an encoded Certification, or empty
    void fields(auto& archive) {
        archive(id, share, held, epoch, expires, withdraws, certification);
    }

    SpanSet reads{};  ///< see CheckedShare; only a PrepareShare transmits them
    std::vector<LockCondition>
        named_locks{};  ///< see CheckedShare::locks; transmitted like `reads`
};

struct ResolveCommit {
    static constexpr GroupMessage kKind = GroupMessage::kResolve;
    CommitId id;
    std::optional<OracleTime> commit;  ///< nullopt if the transaction is aborted
    bool keeps_locks = false;          ///< the transaction makes another attempt
    void fields(auto& archive) { archive(id, commit, keeps_locks); }
};

struct ListKeyLocks {
    static constexpr GroupMessage kKind = GroupMessage::kListLocks;
    bool only_waiting = false;
    void fields(auto& archive) { archive(only_waiting); }

    struct Line {
        KeyLock lock;
        std::int32_t process_id = 0;
        std::uint32_t transaction_id = 0;
        std::vector<std::int32_t> blockers;  ///< empty if the lock is granted
        void fields(auto& archive) { archive(lock, process_id, transaction_id, blockers); }
    };
    using Answer = std::vector<Line>;
};

/// Requests the numbers of a gateway's running transactions.
struct ListRunningTransactions {
    static constexpr GroupMessage kKind = GroupMessage::kRunning;
    using Answer = std::set<std::uint64_t>;
    void fields(auto&) {}
};

struct ListOwnedKeys {
    static constexpr GroupMessage kKind = GroupMessage::kListOwned;
    using Answer = SpanSet;
    void fields(auto&) {}
};

/// Requests the load of each span.
struct MeasureKeys {
    static constexpr GroupMessage kKind = GroupMessage::kMeasure;
    std::vector<SpanField> spans;
    /// If set, the leader flushes its store first. Rows count with their compressed size only once they are flushed.
    bool flushes = false;
    void fields(auto& archive) { archive(spans, flushes); }

    struct Answer {
        std::vector<std::optional<RangeLoad>>
            loads;                           ///< nullopt for a span that the group does not own
        std::vector<std::string> busy_keys;  ///< see WriteLoad::busy_keys()
        void fields(auto& archive) { archive(loads, busy_keys); }
    };
};

/// Hands over keys that the group `from` has released in its log.
struct AdoptKeys {
    static constexpr GroupMessage kKind = GroupMessage::kAdopt;
    using Answer = bool;  ///< whether the adoption is logged
    GroupId from = 0;
    HandoverClock clock;
    OracleTime time;    ///< at or above all commits that have written or locked the keys
    Timestamp horizon;  ///< see GroupOwnership
    SpanVersions rows;
    RaftIndex map_index = 0;  ///< the sender's applied index in the system group
    /// In byzantine mode: digest_of_versions() of the rows, and the answers to ConfirmRelease.
    std::string digest{};
    std::vector<HandoverSignature> signatures{};
    void fields(auto& archive) {
        archive(from, clock, time, horizon, rows, map_index, digest, signatures);
    }

    /// Returns the justification of the adoption.
    HandoverStep step() const {
        return {HandoverStep::Kind::kAdoption, signatures, from, clock, time.timestamp, digest};
    }
};

}  // namespace aerolith
