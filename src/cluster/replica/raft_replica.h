#pragma once

#include <set>

#include "cluster/replica/append_admission.h"
#include "cluster/replica/append_pacing.h"
#include "cluster/replica/applied_index.h"
#include "cluster/replica/commit_announcer.h"
#include "cluster/replica/election_guard.h"
#include "cluster/replica/election_timers.h"
#include "cluster/replica/evidence_exchange.h"
#include "cluster/replica/frame_queue.h"
#include "cluster/replica/heartbeat_repeater.h"
#include "cluster/replica/idle_heartbeats.h"
#include "cluster/replica/leadership.h"
#include "cluster/replica/log_retention.h"
#include "cluster/replica/proposal_queue.h"
#include "cluster/replica/raft_frame.h"
#include "cluster/replica/raft_lease.h"
#include "cluster/replica/raft_proposals.h"
#include "cluster/replica/raft_storage.h"
#include "cluster/replica/snapshot_recovery.h"
#include "cluster/replica/stored_replica.h"
#include "cluster/replica/thrifty_appends.h"
#include "cluster/signing/signing_gate.h"
#include "cluster/state/group_entry_checker.h"
#include "cluster/state/state_machine.h"
#include "common/assert.h"
#include "common/process_memory.h"

namespace aerolith {

/// A replica's applied index and its Raft configuration.
struct AppliedPosition {
    RaftIndex index = 0;  ///< 0 while a snapshot is being installed
    RaftConfiguration members;
};

/// Returns the point of the hash chain at the applied index.
inline ChainAnchor anchor_of(const AppliedState& applied) {
    return {applied.index, applied.term, applied.head};
}

struct RaftReplicaOptions {
    RaftOptions raft;
    /// Called on the replica's thread when the leader's log starts after this replica's last entry, so that the node
    /// must install a snapshot from another node.
    std::function<void()> need_state = [] {};
    /// Called on the replica's thread when a node is proven to be Byzantine.
    std::function<void(const Evidence&)> on_conviction;
    /// Called on the replica's thread when it asks to replace a leader that it considers faulty, at most once per term.
    std::function<void(std::uint64_t group, const Deposition&)> on_deposition;
    /// Returns when any bytes were last received from a node, in monotonic nanoseconds. This keeps a node that is
    /// sending a large message from being considered dead.
    std::function<std::int64_t(RaftNode)> last_contact = [](RaftNode) { return INT64_MIN / 2; };
    /// If the node belongs to no group yet, bootstraps a one-member group from its existing data.
    bool founder = false;
    std::chrono::microseconds log_poll{50};
    RaftGuards guards;
    SigningOptions signing;
    LeaderRecordCheck check_leader_records = nullptr;  ///< see check_group_entry()
    /// Called on an unrecoverable error. If it returns, the replica stays inactive.
    std::function<void(const Error&)> on_fatal = stop_node;
    /// Bytes of entries to retain in memory and on disk for lagging followers.
    std::size_t kept_bytes = 32u << 20;
};

/// One replica of a Raft group: the consensus core, the log and the state machine. It has no thread of its own; a
/// ReplicaStepper (groups/replica_stepper.h) runs its event loop, one iteration of which is called a *turn*. The
/// replica coordinates components that own the state of each concern; cluster/README.md lists them.
class RaftReplica final : public StoredReplica, public LeadershipSource {
  public:
    /// Sends an encoded frame (raft_frame.h) to another replica. May drop it, and must not block.
    using Send = std::function<void(RaftNode to, std::string frame)>;
    /// An operation on the Raft core other than a proposal, such as a configuration change.
    using Request = std::function<RaftUpdate(RaftCore&)>;

    RaftReplica(RaftReplicaOptions options, MvccStore& store, LogStore& log, Runtime& runtime,
                Send send);

    /// Restores the replica from its log and the store. REQUIRES: called once, before start().
    Status recover(RecoveredLog log);
    /// Attaches the replica to its ReplicaStepper. `wake` schedules an iteration of the replica's event loop and must
    /// be thread-safe. `take_turn` runs a nested iteration immediately, within the current one.
    void start(std::function<void()> wake, std::function<void()> take_turn);
    /// Stops accepting input and stops calling `wake`.
    void detach();
    /// Fails all pending proposals with 57P01. REQUIRES: the replica's event loop is not running and will not run
    /// again.
    void stop() override;

    // --- A turn is begin_turn(), then a loop of settle(), gather(), a log write and written() until begin_write()
    // returns false, then end_turn() and send_messages(). Turns never overlap; "on the replica's thread" means within a
    // turn.
    void begin_turn();
    /// Does all work of a node's `replicas` that needs no log write.
    static void settle(std::vector<RaftReplica*> replicas);
    /// Sends the queued messages of a node's `replicas`, which share one signature. Skips the replicas that must write
    /// their log first.
    static void send_messages(std::vector<RaftReplica*> replicas);
    /// Returns whether there are records to write.
    bool begin_write();
    void gather(std::vector<LogRecord>& records) const { storage_.gather(records); }
    void written();
    void end_turn();
    /// Returns when the replica's event loop must next run if no input arrives, in monotonic nanoseconds.
    std::int64_t next_turn() const;
    /// Shows that the replica is alive while its thread is busy with a large write or apply. A leader resends its last
    /// heartbeats, so that followers do not start an election. A follower passes an empty frame for each voter to
    /// `send`, so that the leader neither steps down nor truncates its log. Thread-safe.
    void keep_alive(const Send& send);

    /// Queues a frame from another replica, or drops it if it is malformed. Thread-safe.
    void receive(RaftNode from, std::string_view frame);
    /// REQUIRES: called on the replica's thread.
    const SigningGate& gate() const { return gate_; }
    /// Reports that the connection to a node has closed. Other traffic from that node then no longer counts as a sign
    /// that it is still the leader. Thread-safe.
    void disconnected(RaftNode node);
    /// Returns whether the node is outside the group. A dormant replica receives no log, and learns the leader from
    /// on_leader_announcement().
    bool is_dormant() const { return is_dormant_.load(); }
    /// Tells a dormant replica the group's current leader, term and configuration. Thread-safe.
    void on_leader_announcement(RaftNode leader, RaftTerm term, RaftConfiguration members);
    // --- Witnesses; see docs/internals/group-placement.md. Thread-safe.
    /// The state_names::group_record() that makes this replica a witness when it recovers or resumes.
    static constexpr std::string_view kWitnessRecord = "!witness";
    /// Returns whether this replica logs entries and votes, but does not apply them.
    bool is_witness() const { return is_witness_.load(); }
    /// Returns whether the store has the group's rows as of applied_index().
    bool has_rows() const { return !is_suspended() && !is_witness(); }
    /// Returns GroupSpec::witness of this group, or 0.
    RaftNode planned_witness() const;
    /// Returns whether a message from `node` has arrived within the election timeout. In an idle cluster, only a leader
    /// and its voters are in contact; use PeerNetwork::is_responsive() for other nodes.
    bool is_in_contact(RaftNode node) const;
    // --- Snapshot installation. Thread-safe.
    /// Stops applying entries, serving reads and voting until resume().
    void suspend();
    /// Like suspend(), unless an entry after `index` has been applied. Returns whether it has suspended the replica.
    bool suspend_unless_past(RaftIndex index);
    /// Reloads the state from the store and continues, or requests a newer snapshot. Then calls `done` on the
    /// replica's thread.
    void resume(std::function<void()> done = {});
    bool is_suspended() const { return recovery_.is_suspended(); }
    /// Returns whether the replica cannot continue without a snapshot.
    bool needs_state() const { return recovery_.needs_state(); }
    /// Returns the minimum applied index of a snapshot from which this replica's log can continue.
    RaftIndex min_state() const { return recovery_.min_index(); }
    /// Returns a lock that keeps entries from being applied while it is held.
    std::unique_lock<std::mutex> hold() { return std::unique_lock(applying_); }
    /// Like hold(), but gives up after about 100 ms, as during a large apply. The result is then unlocked.
    std::unique_lock<std::mutex> try_hold_briefly();
    /// Runs `request` in the next iteration of the replica's event loop, then calls `done` on the replica's thread.
    void request(Request request, std::function<void(RaftOutcome)> done);
    /// Starts a leadership transfer to `to`, or to the most up-to-date voter if `to` is 0. The outcome is kNotNow for a
    /// node in ElectionStatus::barred.
    void transfer_leadership(RaftNode to, std::function<void(RaftOutcome)> done);
    /// Makes this replica the only voter from `term` on, without a quorum. Its whole log then counts as committed, and the
    /// entries that it lacks are lost. Does nothing if it has an entry of that term, or lacks the rows. Thread-safe.
    /// REQUIRES: a majority of the voters never takes part again, and the group is not in byzantine mode.
    void force_sole_voter(RaftTerm term);

    RaftStatus status() const;
    CertificateStatus certificate() const;
    ReplicationMode replication() const { return options_.signing.replication.mode; }
    /// Returns how often the cluster had changed its replication mode when this process started.
    std::uint64_t mode_changes() const { return options_.signing.replication.changes; }
    /// Builds a Receipt, a signed proof that an applied entry is in the log, and passes it to `then` on the replica's
    /// thread. Fails with 55000 if the entry has left the in-memory log or the group is unsigned, and with 57P03 if too
    /// few acknowledgements are known yet.
    void receipt(RaftIndex index, std::function<void(Result<Receipt>)> then);
    /// Passes the data of an applied entry to `then` on the replica's thread. Fails with 55000 if the entry is not
    /// applied or has left the in-memory log.
    void entry(RaftIndex index, std::function<void(Result<RaftBytes>)> then);
    /// Passes to `then` the log index of the transaction with timestamp `commit`: the last such entry for whose data
    /// `matches` holds, unless that is empty. Fails like entry().
    void find_commit(Timestamp commit, std::function<bool(std::string_view)> matches,
                     std::function<void(Result<RaftIndex>)> then);
    /// Returns the evidence against each node that this replica knows to be Byzantine.
    std::map<RaftNode, Evidence> evidence() const;
    /// Returns the nodes that evidence in the store proves to be Byzantine, including evidence that this replica has
    /// not processed yet. Skips evidence whose signers' keys are unknown. Thread-safe.
    Result<std::set<RaftNode>> accused() const;
    /// Treats the accused node as Byzantine. Thread-safe.
    /// REQUIRES: the evidence has been verified, possibly in another group.
    void convict(const Evidence& evidence);

    // --- Transactions in byzantine mode. Thread-safe.
    /// Asks the members to replace the leader of the term, even if this node is no member. Does nothing
    /// if that term is over. `reason` is for the server log.
    void depose(RaftTerm term, std::string reason);
    /// Returns the timers after which this node complains about the leader.
    LeaderWatch& leader_watch() { return elections_.watch(); }
    /// Returns an upper bound on the log indexes whose quorum certificate this replica has stored and confirmed.
    RaftIndex certified_index() const { return certified_index_.load(); }
    AppliedPosition applied_position() const;
    /// `listener` runs on the replica's thread whenever applied_position() may have changed.
    /// REQUIRES: before start().
    void on_position(std::function<void()> listener) { on_position_ = std::move(listener); }
    const SigningOptions& signing() const { return options_.signing; }
    const SigningGuards& guards() const { return options_.signing.guards; }

    std::uint64_t group() const { return options_.raft.group; }
    RaftIndex applied_index() const { return applied_index_.load(); }
    /// Lets a caller wait for an applied index, or stop the replica there. Thread-safe.
    AppliedIndex& progress() { return applied_index_; }
    /// Returns the number of propose() calls accepted since construction.
    std::uint64_t proposed() const { return proposed_.load(); }
    /// Returns whether the replica started without any state: it is new to the group, or has lost its data.
    bool began_empty() const { return began_empty_; }

    /// Wakes the replica's event loop. Thread-safe.
    void look_again();
    /// Sends the commit index to the followers without delay. Call before sending them a message that depends on a
    /// recent commit. Thread-safe.
    void announce_commits();

    void propose(std::string entry, ProposeOptions options, OnApplied on_applied) override;
    bool needs_quorum() const override { return true; }
    bool has_quorum() const override;
    Timestamp visible() const override { return machine_.visible(); }
    void when_visible(Timestamp timestamp, std::function<void()> then) override {
        machine_.when_visible(timestamp, std::move(then));
    }
    bool is_preparing(const std::string& first) override { return machine_.is_preparing(first); }
    void set_notified(OnNotified notified) { machine_.set_notified(std::move(notified)); }
    void set_catalog_hooks(CatalogHooks hooks) { machine_.set_catalog_hooks(std::move(hooks)); }
    void set_on_shard_map(std::function<void()> told) {
        machine_.set_on_shard_map(std::move(told));
    }
    void set_digest_hooks(DigestHooks hooks) { machine_.set_digest_hooks(std::move(hooks)); }
    void set_origins(OriginRegistry* origins) override {
        DEBUG_ASSERT(!is_stepped_);
        machine_.set_origins(origins);
    }
    std::uint64_t replayed_entries() const override { return replayed_; }
    Result<std::uint64_t> droppable_index() override;
    /// Reports the bytes written to the node's shared log since it was opened. The replica rewrites its old records at
    /// the end of the log, so that it does not pin old segments. Thread-safe.
    void log_has_grown(std::uint64_t bytes);
    /// Changes RaftReplicaOptions::kept_bytes. Thread-safe.
    void set_kept_bytes(std::size_t bytes) { retention_.set_limit(bytes); }

    RaftNode self() const override { return options_.raft.self; }
    Leadership leadership() const override;
    bool holds_lease(RaftTerm term) const override;
    bool is_followed_since(RaftTerm term, std::int64_t instant) const override;
    void on_change(std::function<void(Leadership)> listener) override {
        listeners_.push_back(std::move(listener));
    }

  private:
    using Proposal = ProposalQueue::Proposal;
    struct Inbox {
        std::vector<Proposal> proposals;
        FrameQueue frames;
        std::vector<std::function<void()>> requests;
        /// Each follower's latest frame whose processing may be deferred; see can_wait().
        std::map<RaftNode, RaftFrame> late;
    };

    /// How long a replica that is busy with a large write or apply is still considered alive.
    static constexpr std::int64_t kBusyNanos = 5'000'000'000;
    static constexpr std::size_t kMessageBytes = 2u << 20;
    static constexpr std::size_t kApplyBytes = 1u << 20;

    Status apply_standalone_log(const RaftPersisted& persisted);
    Status found(RaftPersisted& persisted);
    RaftSnapshot snapshot_of(const AppliedState& applied) const;
    RaftSnapshot provable_snapshot(RaftIndex first_index) const;
    /// Returns the hash chain head at `index`; all zeros in an unsigned group.
    Digest head_of(RaftIndex index) const;
    StateMachine::HeadOf heads() const {
        return [this](RaftIndex index) { return head_of(index); };
    }
    /// Returns the point of the hash chain that precedes the first entry on disk.
    Result<ChainAnchor> find_anchor(const RecoveredLog& log) const;

    struct AnnouncedLeader {
        RaftNode leader = 0;
        RaftTerm term = 0;
        RaftConfiguration members;
        bool operator==(const AnnouncedLeader&) const = default;
    };

    /// Returns whether the replica is dormant, and then fills `status` from the leader's announcement.
    bool apply_leader_announcement(RaftStatus& status) const;
    void begin_install(RaftSnapshot snapshot);
    void ask_for_state();
    /// Returns whether this is a suspended replica of a commit group. The rest of its node keeps running.
    bool lacks_group_rows() const;
    Status load_witness_record();
    void hand_over_as_witness();
    void reload();
    void finish_install();
    /// Calls finish_install() in the next turn, if the pending snapshot is still the one at `index`.
    void finish_install_later(RaftIndex index);

    /// Queues a task for the replica's thread. Drops it if the replica is stopping.
    void enqueue(std::function<void()> task);
    /// Returns whether a leader that is delaying its commit notification may defer this frame: it only acknowledges
    /// entries that are already applied, and the follower's next frame supersedes it.
    /// REQUIRES: mutex_ is held.
    bool can_wait(const RaftFrame& frame) const;
    void take_inbox();
    void take_frame(RaftNode from, RaftFrame frame);
    bool too_early_to_vote(const RaftMessage& message) const;
    void propose_waiting();
    void take(RaftUpdate update);
    /// Proposes the no-op entry with which a new leader starts its term.
    void begin_lead();
    /// Queues the attestations for the messages in the outbox.
    void prepare_messages();
    void send_signed_messages();
    void take_late();
    void announce_commit();
    void send_news();
    void hold_back_appends();
    void store_hard_state();
    /// Passes to the core the messages that the signing gate has stopped holding back.
    void take_released();
    bool leader_is_sending() const;
    bool majority_is_alive() const;
    void apply_committed();
    /// Returns whether applying is blocked until a snapshot has been installed.
    bool lacks_state() const { return is_suspended() || recovery_.needs_state(); }
    /// Returns how many of the committed entries may be applied now.
    std::size_t appliable() const;
    /// Like appliable(), but also counts the entries that need apply_checked_entries().
    std::size_t certified_entries() const;
    bool must_check_entries() const;
    void apply_checked_entries();
    void compact();
    /// Truncates the oldest entries until `kept_bytes` remain, but only those whose effects are durable in the store.
    void discard(std::size_t kept_bytes);
    RaftIndex known_to_members() const;
    void rewrite_retained_entries();
    RaftUpdate begin_handover(RaftNode to);
    void end_handover();
    bool may_campaign() const;
    void tick();
    bool is_settled() const;

    void gossip();
    /// On the leader, proposes new evidence so that it becomes part of the replicated state.
    void record_evidence();
    void publish();

    /// Leaves the current term if the members have agreed to; see TermAgreement.
    void enter_agreed_term();
    void watch_leader();
    void dispute_timestamp(const CommitDecision& decision);
    /// Returns evidence that the leader of `term` signed the log entries at `indexes`, which are in ascending order:
    /// the entries and a kSegment attestation that covers them. Returns `nullopt` if this replica cannot provide that.
    std::optional<Evidence> evidence_of_entries(RaftTerm term,
                                                const std::vector<RaftIndex>& indexes) const;

    RaftReplicaOptions options_;
    MvccStore& store_;
    Runtime& runtime_;
    Send send_;
    StateMachine machine_;
    RaftStorage storage_;
    SigningGate gate_;
    std::uint64_t replayed_ = 0;
    bool began_empty_ = false;
    std::vector<std::function<void(Leadership)>> listeners_;
    std::function<void()> on_position_;

    mutable std::mutex mutex_;
    Inbox inbox_;                             // under mutex_
    bool stopping_ = false;                   // under mutex_
    RaftStatus status_;                       // under mutex_
    CertificateStatus certificate_;           // under mutex_
    std::map<RaftNode, Evidence> convicted_;  // under mutex_
    RaftIndex published_index_ = 0;           // applied index that matches status_; under mutex_
    Leadership leadership_;                   // under mutex_
    std::int64_t followed_at_ = 0;            // last quorum acknowledgement; under mutex_
    HeartbeatRepeater heartbeats_;            // under mutex_
    AnnouncedLeader announced_leader_;        // under mutex_
    std::mutex applying_;
    std::atomic<bool> is_dormant_{false};
    std::atomic<bool> is_witness_{false};
    AppliedIndex applied_index_;
    std::atomic<RaftIndex> certified_index_{0};
    std::atomic<std::uint64_t> proposed_{0};

    // Each of these states which of its methods other threads may call.
    PublishedLease published_lease_;
    SnapshotRecovery recovery_;
    LogRetention retention_{options_.kept_bytes,
                            static_cast<std::uint64_t>(process_memory::limit_bytes())};
    CommitAnnouncer announcer_;

    // Accessed only on the replica's thread.
    std::unique_ptr<RaftCore> core_;
    ElectionTimers timers_{options_.raft};
    EvidenceExchange evidence_{options_.raft.group, gate_};
    ElectionGuard elections_;
    RaftLease lease_;
    AppendAdmission admission_{options_.signing, gate_, store_, runtime_.clock};
    AppendPacing pacing_;
    ThriftyAppends thrifty_;
    IdleHeartbeats idle_heartbeats_{options_.raft.heartbeat};
    RaftProposals proposals_;
    ProposalQueue waiting_{options_.raft.max_inflight_entries / 2, proposals_, announcer_};
    std::map<RaftNode, std::vector<RaftMessage>> outbox_;
    // InstallSnapshot messages that wait for a proof (byzantine mode)
    std::map<RaftNode, RaftMessage> unbacked_;
    bool failed_ = false;
    bool write_first_ = false;                             // write before sending the outbox
    std::vector<std::pair<RaftIndex, RaftTerm>> written_;  // last entry of each pending append
    std::vector<RaftCommitted> committed_;
    bool is_applying_ = false;
    bool awaits_files_ = false;  // see StateMachine::prepare_files()
    RaftHardState hard_state_;
    RaftTerm led_term_ = 0;  // the last term for which begin_lead() has proposed an entry
    std::int64_t handover_until_ = 0;
    RaftIndex delivered_ = 0;  // last committed index delivered by the core

    bool is_stepped_ = false;  // under mutex_
    /// Separate from mutex_, which the woken thread locks immediately.
    std::mutex wake_mutex_;
    std::function<void()> wake_;  // under wake_mutex_
    std::function<void()> take_turn_;
};

/// Returns this node's replica of a group, or nullptr if it has none.
using FindReplica = std::function<std::shared_ptr<RaftReplica>(std::uint64_t group)>;

}  // namespace aerolith
