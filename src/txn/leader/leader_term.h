#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <string>

#include "cluster/leadership.h"
#include "cluster/placement/placement.h"
#include "cluster/placement/placement_plan.h"
#include "txn/leader/leader_sessions.h"
#include "txn/leader/part_stager.h"
#include "txn/leader/registration_gate.h"
#include "txn/leader/reply.h"
#include "txn/leader/small_neighbours.h"
#include "txn/leader/term_replica.h"
#include "txn/leader/write_load.h"
#include "txn/rows/committed_rows.h"
#include "txn/sequence_table.h"

namespace aerolith {

class RaftReplica;

/// What a leader decides with.
struct LeaderParts {
    LeadershipSource& source;
    Replica& replica;
    MvccStore& store;
    Clock& clock;
    const ShardMap& map;
    PartLogs* parts;  ///< nullptr: there is one group only, for good
    PartSizes part_sizes;
    std::uint64_t shard_bytes;       ///< from which on a shard is split; 0: never
    std::uint64_t shard_writes = 0;  ///< the same, in writes per second
    /// nullptr: all nodes have all rows, for good.
    const Placement* placement = nullptr;
    std::function<PlacementMembers()> placement_members;
    const RowSources* rows = nullptr;        ///< where rows are that this node does not have
    const RaftReplica* byzantine = nullptr;  ///< `replica`, in byzantine mode
    SpillSpace* spill = nullptr;             ///< for row locks; nullptr: they stay in memory
};

/// One term in which this node leads: its lock table, its order of commits, its sequences. They
/// begin empty; what the sessions of all nodes hold they register. Thread-safe.
class LeaderTerm {
  public:
    /// REQUIRES: everything committed before the term has been applied.
    static Result<std::shared_ptr<LeaderTerm>> begin(RaftTerm term, const LeaderParts& parts);

    RaftTerm term() const { return term_; }
    /// Answers a request whose kind and term have been read; the answer's bytes.
    std::string answer(RaftNode from, LeaderRequest kind, FieldReader& reader, CancelToken& cancel);
    /// Carries out a ReleaseRequest; never waits.
    void release(RaftNode from, const ReleaseRequest& request);

    /// Now everything goes on; what nodes have not registered by now is lost.
    void open() { gate_.open(); }
    bool is_open() const { return gate_.is_open(); }
    bool has_registered(RaftNode node);
    std::set<RaftNode> nodes_with_sessions() { return sessions_.nodes(); }
    /// The node is gone for good, or has forgotten everything. Waits for its requests at work.
    void drop_node(RaftNode node);
    bool drop_idle_sessions(RaftNode node);
    /// The node is silent: writes down that its locks are free, so that it does not bring them to a
    /// later leader; upkeep() then frees them.
    static void let_go_of(const std::shared_ptr<LeaderTerm>& self, RaftNode node);
    /// What is due since then; waits for requests at work.
    void upkeep();
    /// Another node may lead: who waits here is sent away.
    void end();

    std::uint64_t commits() const { return commits_.commits(); }

  private:
    LeaderTerm(RaftTerm term, const LeaderParts& parts, Timestamp recovered);

    template <class Request>
    std::string run(RaftNode from, FieldReader& reader, CancelToken& cancel);
    bool is_registered(RaftNode node, std::uint64_t incarnation);

    template <class Answer>
    std::string done(const Answer& answer);
    std::string done() { return encode_reply(Verdict::kDone, parts_.replica.visible()); }
    std::string failure(const Error& error);
    std::string stale();
    /// The answer to a request of a session that is `busy` meanwhile.
    std::string for_session(RaftNode from, const SessionHead& head,
                            const std::function<std::string(LeaderSession&)>& work);
    std::string for_session_or(
        RaftNode from, const SessionHead& head,
        const std::function<std::optional<std::string>(LeaderSession&)>& known,
        const std::function<std::string(LeaderSession&)>& work);

    std::string take(RaftNode from, const RegisterRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const AcquireRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const AcquireRowsRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const AcquireAllRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const ClaimRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SettleRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const ReleaseAdvisoryRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const ListLocksRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const BlockersRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SnapshotRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const StageRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const CommitMessage& request, CancelToken& cancel);
    std::string take(RaftNode from, const AbandonRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const CloseRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const BeginSerializableRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const TakeValuesRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SetSequenceRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const SequenceStateRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const ForgetSequenceRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const PlaceShardsRequest& request, CancelToken& cancel);
    std::string take(RaftNode from, const PlaceRowsRequest& request, CancelToken& cancel);

    /// The latest that anybody may have been told of. Without a lease it waits until a quorum has
    /// followed this node once more; nothing: another may lead.
    std::optional<Timestamp> latest(CancelToken& cancel);
    /// Has the replicas start on the table files for the sorted parts from `first_new` on. After the last
    /// part, waits until this node has its files. Ends early if `go_on` returns false.
    void prepare_replicas(const PartStager::Staged& staged, std::size_t first_new, bool is_last,
                          const std::function<bool()>& go_on);
    void drop_dead_parts();
    /// REQUIRES: changing_map_ is held.
    Status check_last_change() const;
    /// Proposes a change of shards or placement, and waits for it. REQUIRES: changing_map_ is held.
    Status propose_change(std::string entry);
    using ChangeMap = std::function<Result<std::vector<Shard>>(const std::vector<Shard>& before)>;
    /// Waits until the map is in force here.
    Status change_map(const ChangeMap& change);
    /// With those of colocated tables. `why`: for whoever looks at jobs.
    Status split_shard(const Shard& shard, const std::string& middle, ShardStart::Group group,
                       std::string_view why);
    /// Of what is cut off for its size.
    ShardStart::Group group_of_half(const KeySpan& rows) const;
    void split_large_shards();
    /// Waits until what changes is in force here.
    Status change_places(const std::function<Status(PlacementPlan&)>& change);
    Status check_order(const PlacementOrder& order) const;
    void settle_places();
    /// How much lies where, now and then.
    void weigh_places();
    /// Whether commits say where the keys of their parts lie, for nodes that have no rows there.
    bool names_keys() const;
    /// One at a time: what the others take is then known anew.
    void split_busy_shard();
    void merge_dropped_shards();
    void merge_small_shards(std::int64_t now);
    bool install(RaftNode from, const RegisteredSession& registered);
    bool install_locks(LeaderSession& session, const RegisteredSession& registered);
    bool install_lock(LeaderSession& session, const LockName& lock, LockDuration duration);
    std::string commit(RaftNode from, LeaderSession& session, const CommitMessage& request,
                       CancelToken& cancel);
    std::string attested(RaftIndex index, const Origin& origin);

    struct Registered {
        std::uint64_t incarnation = 0;
        std::string answer;
    };

    const RaftTerm term_;
    LeaderParts parts_;
    TermReplica replica_;
    LockTable locks_;
    PreparedLocks prepared_;
    CommitPipeline commits_;
    SequenceTable sequences_;
    PartStager stager_;
    WriteLoad load_;
    LeaderSessions sessions_;
    RegistrationGate gate_;
    std::atomic<bool> ended_{false};
    FiberMutex registering_;
    std::mutex mutex_;
    std::map<RaftNode, Registered> registered_;
    std::vector<RaftNode> let_go_of_;
    // Of upkeep()
    std::int64_t shards_looked_at_ = 0;
    std::int64_t suspicious_until_ = 0;
    std::int64_t look_for_parts_at_ = 0;
    SmallNeighbours small_;
    FiberMutex changing_map_;
    std::optional<PendingProposal> last_change_;         // under changing_map_
    std::map<std::string, std::uint64_t> placed_bytes_;  // under changing_map_
    std::int64_t weigh_places_at_ = 0;
};

}  // namespace aerolith
