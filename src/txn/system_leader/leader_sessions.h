#pragma once

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <vector>

#include "runtime/fiber_mutex.h"
#include "txn/commit/commit_pipeline.h"
#include "txn/commit/xid_registry.h"
#include "txn/group_leader/staged_writes.h"
#include "txn/locks/lock_table.h"
#include "txn/protocol/acquisition_numbers.h"
#include "txn/protocol/messages.h"
#include "txn/system_leader/table_leases.h"

namespace aerolith {

/// The leader's state for one session on any node: its locks and the progress of its requests.
struct LeaderSession {
    LeaderSession(std::uint64_t id, std::int32_t process_id) : id(id), owner(process_id) {}

    /// Records the locks acquired since the last call as one acquisition, under the request number that the session's
    /// node assigned.
    void record_acquisition(std::uint64_t number) {
        owner.join_since(acquired.size());
        acquired.push_back(number);
    }

    const std::uint64_t id;  ///< assigned by the session's node
    /// The highest LeasedTableLocks::through that has been applied. Modified while `busy` is held.
    std::atomic<std::uint64_t> tables_through{0};
    /// True once the log records that the locks of the node are dropped. The session is dropped as soon as it is idle.
    std::atomic<bool> is_expired{false};
    /// Guards the members below. Held while a request of the session is executing.
    FiberMutex busy;
    bool gone = false;
    std::uint64_t last_sequence = 0;  ///< the highest SessionHead::sequence so far
    LockOwner owner;
    /// Request numbers of the lock acquisitions, by LockOwner::position()
    AcquisitionNumbers acquired;
    std::uint64_t session_held = 0;
    /// The last change of `session_held`, whose reply may have been lost.
    struct AdvisoryChange {
        LockName lock;
        std::uint64_t granted_by = 0;  ///< the request number; 0 if the lock was released
    };
    std::optional<AdvisoryChange> last_advisory_change;
    std::optional<Timestamp> serializable;
    struct Ssi {
        std::uint64_t begun_by = 0;  ///< the request number
        ReadSpans reads;             ///< as far as the session's node has reported them
        std::unique_ptr<SsiTransaction> transaction;
        bool is_certified = false;  ///< whatever the outcome was
    };
    std::unique_ptr<Ssi> ssi;  ///< null unless SSI tracks the serializable transaction
    StagedWrites staged;       ///< the parts of the commit `staging`
    GlobalTransactionId staging;
    /// The number of the last request that set `serializable` or `staged`.
    std::uint64_t transaction_number = 0;
    /// The number of the last commit, used to deduplicate retried commit requests.
    std::uint64_t commit_number = 0;
    /// The encoded reply to the last commit; nullopt while its outcome is unknown.
    std::optional<std::string> commit_answer;
    Xid xid = 0;  ///< the transaction's ID; 0 if it has none
    /// The number of the request that allocated `xid`; 0 if an earlier leader did.
    std::uint64_t xid_number = 0;
};
using LeaderSessionPtr = std::shared_ptr<LeaderSession>;

/// The leader's sessions in one term, by node and session id. Thread-safe.
class LeaderSessions {
  public:
    LeaderSessions(LockTable& locks, TableLeases& table_leases, CommitPipeline& commits,
                   XidRegistry& xids, Replica& replica)
        : locks_(locks),
          table_leases_(table_leases),
          commits_(commits),
          xids_(xids),
          replica_(replica) {}
    ~LeaderSessions();

    /// Returns the session, creating it if necessary. Does not lock its `busy` mutex.
    LeaderSessionPtr find_or_create(RaftNode node, const SessionHead& head);
    LeaderSessionPtr find(RaftNode node, std::uint64_t id);
    std::vector<LeaderSessionPtr> of_node(RaftNode node);
    std::set<RaftNode> nodes();

    // --- REQUIRES: session.busy is held
    /// Applies the pending lock release and the settings in `head`. If the remaining lock counts or the transaction ID
    /// differ from those in `head`, drops the session with all its locks and returns false.
    bool bring_up_to_date(RaftNode node, LeaderSession& session, const SessionHead& head);
    /// Releases the lock acquisitions with request number `from` or higher. Does nothing if the session has one
    /// numbered `until` or higher, which shows that the release is outdated.
    void release(LeaderSession& session, std::uint64_t from, std::uint64_t until);
    /// Applies a lock release that the session's node sent asynchronously. Duplicate and outdated releases are ignored.
    void release(RaftNode node, LeaderSession& session, const Release& release);
    void end_transaction(LeaderSession& session);
    /// Makes `id` the commit whose parts the session stages, and discards those of any other. Returns false if another
    /// session stages that commit: it could replace a part after the leader has verified the commit's signature.
    bool begin_staging(LeaderSession& session, GlobalTransactionId id);
    /// Logs the erasure of the parts that the session has staged.
    void discard_parts(LeaderSession& session);
    /// Releases the session's serializable snapshot, if it has one.
    void end_serializable(LeaderSession& session);
    /// Removes the session and releases all its locks.
    void drop(RaftNode node, LeaderSession& session);

  private:
    /// Ends the session's transaction ID, unless its node reports it as running.
    void release_xid(LeaderSession& session, const SessionXids& reported);
    /// Applies `head.release_from`, but keeps the leased table locks that an earlier message has reported.
    void apply_release(LeaderSession& session, const SessionHead& head, std::uint64_t until);
    /// Adds the newly reported locks to the lock table. It omits those whose lease was revoked, so that the lock count
    /// of the session's next request differs and its transaction fails.
    void install_leased_tables(RaftNode node, LeaderSession& session,
                               const LeasedTableLocks& tables);
    /// Releases a session-level lock that was granted before request `until`, if `head` does not count it.
    void revoke_unreceived_grant(LeaderSession& session, const SessionHead& head,
                                 std::uint64_t until);

    LockTable& locks_;
    TableLeases& table_leases_;
    CommitPipeline& commits_;
    XidRegistry& xids_;
    Replica& replica_;
    std::mutex mutex_;
    std::map<std::pair<RaftNode, std::uint64_t>, LeaderSessionPtr> sessions_;
    std::set<GlobalTransactionId> staging_;  // the LeaderSession::staging of all sessions
};

}  // namespace aerolith
