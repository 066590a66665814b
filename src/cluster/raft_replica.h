#pragma once

#include <deque>
#include <set>

#include "cluster/append_pacing.h"
#include "cluster/leadership.h"
#include "cluster/raft_frame.h"
#include "cluster/raft_lease.h"
#include "cluster/raft_proposals.h"
#include "cluster/raft_storage.h"
#include "cluster/state_machine.h"
#include "cluster/stored_replica.h"
#include "cluster/thrifty_appends.h"
#include "common/assert.h"

namespace aerolith {

/// A member has stopped following the leader of a term; see RaftReplica::depose().
struct Deposition {
    RaftTerm term = 0;
    RaftNode leader = 0;  ///< 0: unknown
    std::string reason;
    RaftNode reported_by = 0;  ///< 0: this member has caught the leader itself
};

/// How far a member has applied its log, and who votes according to that log.
struct AppliedPosition {
    RaftIndex index = 0;  ///< 0 while the member's state is being replaced
    RaftConfiguration members;
};

struct RaftReplicaOptions {
    RaftOptions raft;
    /// Called on the replica's thread when the log goes on behind what this member has: the node
    /// has to take over another's state.
    std::function<void()> need_state = [] {};
    /// The same of a group that has nothing but parts (commands/parts.h): the node needs those up
    /// to the index, and says parts_are_here() then. Else the node's whole state does it.
    std::function<void(RaftIndex last)> need_parts;
    /// Somebody is proven to have lied; called on the replica's thread.
    std::function<void(const Evidence&)> on_conviction;
    /// Called on the replica's thread, at most once per term.
    std::function<void(std::uint64_t group, const Deposition&)> on_deposition;
    /// When another node was last heard of, by part of a frame; monotonic nanoseconds. Who is in
    /// the middle of sending something long is not taken for gone.
    std::function<std::int64_t(RaftNode)> heard_at = [](RaftNode) { return INT64_MIN / 2; };
    /// A group in which nothing has happened for so long rests; 0: never.
    RaftMillis rest_after = 0;
    /// Makes a group of its own of what the node has, when it is in none yet.
    bool founder = false;
    std::chrono::microseconds log_poll{50};
    RaftGuards guards;
    SigningOptions signing;
    /// The group cannot go on here; when it returns, the replica does nothing any more.
    std::function<void(const Error&)> on_fatal = stop_node;
    /// Whether what the entry needs of other groups is here; look_again() when that changes. What
    /// lies before it has been applied, as far as it decides about that.
    std::function<bool(RaftIndex index, std::string_view entry)> ready;
    /// Entries have been applied; on the replica's thread.
    std::function<void()> on_applied;
    /// What lies behind this index in the log stays, however much it is.
    std::function<RaftIndex()> needed_behind = [] { return UINT64_MAX; };
    /// Of entries that stay in memory and in the log for members that are behind.
    std::size_t kept_bytes = 32u << 20;
    /// A transaction of so many bytes is applied bit by bit, with turns in between.
    std::uint64_t large_bytes = kLargeTransaction;
};

/// One member of a group: consensus, its log and its state machine, stepped by whoever has it (see
/// groups/replica_stepper.h).
class RaftReplica final : public StoredReplica, public LeadershipSource {
  public:
    /// Takes a frame (raft_frame.h) to another member, or loses it; must not wait.
    using Send = std::function<void(RaftNode to, std::string frame)>;
    /// What a member may ask of consensus besides proposing.
    using Request = std::function<RaftUpdate(RaftCore&)>;

    RaftReplica(RaftReplicaOptions options, MvccStore& store, LogStore& log, Runtime& runtime,
                Send send);

    /// REQUIRES: once, before start().
    Status recover(RecoveredLog log);
    /// `wake`: has the replica take a turn soon; thread-safe. `take_turn`: has it take one at once,
    /// within the one that it is in.
    void start(std::function<void()> wake, std::function<void()> take_turn);
    /// Takes nothing more and wakes nobody.
    void detach();
    /// REQUIRES: it is stepped no more.
    void stop() override;

    // --- A turn: begin_turn(), then settle(), writing and written() until there is nothing to
    // write, then end_turn(). What must not run at the same time is called "on the replica's
    // thread" here.
    void begin_turn();
    /// Gets on without a write; whether something has to be written.
    bool settle();
    void gather(std::vector<LogRecord>& records) const { storage_.gather(records); }
    void written();
    void end_turn();
    /// When the next turn is due, if nothing comes before: monotonic nanoseconds.
    std::int64_t next_turn() const;
    /// While the replica's thread writes or applies something large, the members must not take it
    /// for gone: a leader's last heartbeats, said again. Thread-safe.
    void keep_alive(const Send& send);

    void receive(RaftNode from, std::string_view frame);
    /// On the replica's thread only.
    const SigningGate& gate() const { return gate_; }
    /// The node is not heard of any more, or has been started anew: it leads no group. Thread-safe.
    void lost(RaftNode node);
    /// Its connection has ended: that it is heard of does not say any more that it still leads.
    /// Thread-safe.
    void disconnected(RaftNode node);
    bool is_resting() const { return resting_on_.load() != 0; }
    /// It is a spare: its log is not brought up to date, and who leads it has by hearsay.
    bool is_outside() const { return is_outside_.load(); }
    /// What a leader tells spares. Thread-safe.
    void hear_of_lead(RaftNode leader, RaftTerm term, RaftConfiguration members);
    // --- While the node takes over another's state. Thread-safe.
    /// Nothing is applied, visible or voted for from here on.
    void suspend();
    /// Goes on with what the store has now.
    void resume();
    /// See RaftReplicaOptions::need_parts.
    void parts_are_here(RaftIndex last);
    /// The entry cannot be applied here, nor can what comes behind it: the node needs the state of
    /// another that has done so.
    void need_state_with(RaftIndex entry);
    /// What is committed behind the index, as far as one message holds it, for another member's
    /// take_missed(): an encoded AppendEntries. 55000: the log in memory begins later.
    void committed_behind(RaftIndex index, RaftNode to,
                          std::function<void(Result<std::string>)> then);
    /// Applied as if the leader had sent it, once it reaches as far back as this member and as far
    /// as the leader's log; `ask_on` is told behind what more is missing.
    void take_missed(AppendEntries page, std::function<void(RaftIndex behind)> ask_on);
    bool is_suspended() const { return suspended_.load(); }
    /// It cannot go on with the state that it has.
    bool needs_state() const { return needs_state_.load(); }
    /// How far a state has to have been applied for this member's log to go on behind it.
    RaftIndex least_state() const { return least_state_.load(); }
    /// Nothing is applied while it is held.
    std::unique_lock<std::mutex> hold() { return std::unique_lock(applying_); }
    /// The same for who writes to the store: not had while all of it is being replaced.
    std::unique_lock<std::mutex> hold_to_write() {
        std::unique_lock held(applying_);
        if (suspended_.load()) held.unlock();
        return held;
    }
    std::unique_lock<std::mutex> try_hold() {
        return std::unique_lock(applying_, std::try_to_lock);
    }
    /// The same for who must not wait long: it is not had while something large is applied.
    std::unique_lock<std::mutex> hold_soon();
    /// Carried out in turn; `done` runs on the replica's thread.
    void request(Request request, std::function<void(RaftOutcome)> done);
    /// To whoever is most up to date when 0.
    void transfer_leadership(RaftNode to, std::function<void(RaftOutcome)> done);
    RaftStatus status() const;
    CertificateStatus certificate() const;
    ReplicationMode replication() const { return options_.signing.replication.mode; }
    /// For an entry that has been applied here; `then` runs on the replica's thread. 55000: it is
    /// not in the log in memory any more, or the group is unsigned.
    void receipt(RaftIndex index, std::function<void(Result<Receipt>)> then);
    /// What has been applied and is in the log in memory; else 55000. `then` runs on the replica's
    /// thread.
    void entry(RaftIndex index, std::function<void(Result<RaftBytes>)> then);
    /// Where the transaction with the timestamp is, in the same way.
    void find_commit(Timestamp commit, std::function<void(Result<RaftIndex>)> then);
    /// Who is proven to have lied, as this member knows.
    std::map<RaftNode, Evidence> evidence() const;
    /// Who is convicted by what the state has, as far as the keys of those who signed it are known;
    /// also before this member has looked at it. Thread-safe.
    Result<std::set<RaftNode>> accused() const;
    /// REQUIRES: it convicts, in whatever group it was found. Thread-safe.
    void convict(const Evidence& evidence);

    // --- Transactions in byzantine mode. Thread-safe.
    /// Stops following the leader of the term and asks the other members to do the same. Does nothing
    /// if that term is over. `reason` is for the server log.
    void depose(RaftTerm term, std::string reason);
    /// Signs, as the leader of the term, that the entry at the index is the origin's commit.
    SignedStatement attest_commit(RaftTerm term, RaftIndex index, const Origin& origin) const;
    /// Convicts the signer if a log that it has signed contradicts the attestation.
    void dispute_commit(const SignedStatement& attestation);
    /// Returns an index at or above every entry whose certificate this member has confirmed.
    RaftIndex certified_index() const { return certified_index_.load(); }
    AppliedPosition applied_position() const;
    /// `listener` runs on the replica's thread whenever applied_position() may have changed.
    /// REQUIRES: before start().
    void on_position(std::function<void()> listener) { on_position_ = std::move(listener); }
    const SigningGuards& guards() const { return options_.signing.guards; }

    std::uint64_t group() const { return options_.raft.group; }
    RaftIndex applied_index() const { return applied_index_.load(); }
    /// How many entries it has been given to propose since it began.
    std::uint64_t proposed() const { return proposed_.load(); }
    /// Whether it began with nothing: it has never been in the group, or has lost what it knew.
    bool began_empty() const { return began_empty_; }

    /// Has the replica take a turn: what `ready` said may be otherwise now. Thread-safe.
    void look_again();
    /// Members hear now of what is committed here, before they are asked or told something that
    /// builds on it. Thread-safe.
    void tell_commits();

    void propose(std::string entry, ProposeOptions options, OnApplied on_applied) override;
    bool needs_quorum() const override { return true; }
    bool has_quorum() const override;
    Timestamp visible() const override { return machine_.visible(); }
    void when_visible(Timestamp timestamp, std::function<void()> then) override {
        machine_.when_visible(timestamp, std::move(then));
    }
    bool is_preparing(const PartName& first) override { return machine_.is_preparing(first); }
    void set_notified(OnNotified notified) { machine_.set_notified(std::move(notified)); }
    void set_catalog_hooks(CatalogHooks hooks) { machine_.set_catalog_hooks(std::move(hooks)); }
    void set_on_shard_map(std::function<void()> told) {
        machine_.set_on_shard_map(std::move(told));
    }
    void set_placement(Placement* placement) { machine_.set_placement(placement); }
    void set_digest_hooks(DigestHooks hooks) { machine_.set_digest_hooks(std::move(hooks)); }
    void set_origins(OriginRegistry* origins) override {
        DEBUG_ASSERT(!is_stepped_);
        machine_.set_origins(origins);
    }
    std::uint64_t replayed_entries() const override { return replayed_; }
    Result<std::uint64_t> droppable_index() override;
    /// What the store has for good. Thread-safe.
    Result<RaftIndex> durable_index() const { return TRY(machine_.durable()).index; }
    /// How much the node's log has grown since it was opened: what the replica still has far behind
    /// is written again, so that the others' segments can go. Thread-safe.
    void log_has_grown(std::uint64_t bytes);
    /// Of entries that stay in memory and in the log. Thread-safe.
    void set_kept_bytes(std::size_t bytes) { kept_limit_.store(bytes); }

    RaftNode self() const override { return options_.raft.self; }
    Leadership leadership() const override;
    bool holds_lease(RaftTerm term) const override;
    bool is_followed_since(RaftTerm term, std::int64_t instant) const override;
    void on_change(std::function<void(Leadership)> listener) override {
        listeners_.push_back(std::move(listener));
    }

  private:
    struct Proposal {
        RaftTerm term;  // it is refused in any other
        RaftBytes entry;
        OnApplied done;
        RaftIndex* index = nullptr;
        bool quiet = false;
    };
    struct Inbox {
        std::vector<Proposal> proposals;
        std::vector<std::pair<RaftNode, RaftFrame>> frames;
        std::vector<std::function<void()>> requests;
        /// The last of each member that can wait for a turn; see can_wait().
        std::map<RaftNode, RaftFrame> late;
    };

    /// For so long a thread that writes or applies something large is taken for alive.
    static constexpr std::int64_t kBusyNanos = 5'000'000'000;
    static constexpr std::int64_t kGossipAgainNanos = 1'000'000'000;
    /// At the latest then members hear of a quiet commit; and when no other node has wanted to know
    /// of one for a while.
    static constexpr std::int64_t kQuietNanos = 10'000'000;
    static constexpr std::int64_t kAloneNanos = 50'000'000;
    static constexpr std::int64_t kInterestNanos = 1'000'000'000;
    static constexpr std::size_t kMessageBytes = 2u << 20;
    /// What cannot be forgotten yet is not looked at in every turn.
    static constexpr std::int64_t kForgetAgainNanos = 50'000'000;
    /// What lies further back in the node's log is moved to its end, when it is less than this.
    static constexpr std::uint64_t kMoveAfterBytes = 128u << 20;
    static constexpr std::size_t kMovedBytes = 1u << 20;
    /// For members that are there and slow a leader keeps so many times as much of the log.
    static constexpr std::size_t kMoreForSlowMembers = 8;
    /// More of the log is not held for nodes that are away and alone have some rows.
    static constexpr std::size_t kMostKeptBytes = std::size_t{1} << 30;
    static constexpr std::size_t kApplyBytes = 1u << 20;
    static constexpr std::size_t kLookAhead = 16;             // entries
    static constexpr std::size_t kProposalBytes = 16u << 20;  // of one step

    Status apply_standalone_log(const RaftPersisted& persisted);
    Status found(RaftPersisted& persisted);
    RaftSnapshot snapshot_of(const AppliedState& applied) const;
    static ChainAnchor anchor_of(const RaftSnapshot& snapshot);
    RaftSnapshot provable_snapshot(RaftIndex first_index) const;
    ChainAnchor applied_anchor() const;
    /// Zeros in an unsigned group.
    Digest head_of(RaftIndex index) const;
    StateMachine::HeadOf heads() const {
        return [this](RaftIndex index) { return head_of(index); };
    }
    /// From where the chain of the log on disk goes on.
    Result<ChainAnchor> find_anchor(const RecoveredLog& log) const;

    struct ToldLead {
        RaftNode leader = 0;
        RaftTerm term = 0;
        RaftConfiguration members;
        bool operator==(const ToldLead&) const = default;
    };

    /// Puts into the status what a spare has been told; whether it is one, or no member yet.
    bool take_hearsay(RaftStatus& status) const;
    void begin_install(RaftSnapshot snapshot);
    void ask_for_state();
    void reload();
    void finish_install();
    void go_on_with_missed();
    void forget_need_of_state();

    /// For the replica's thread, unless it is stopping.
    void enqueue(std::function<void()> task);
    /// Of a leader, while it says nothing of commits: whether it acknowledges no more than what has
    /// been applied. Nobody waits for that, and the member's next one says it too. REQUIRES:
    /// mutex_.
    bool can_wait(const RaftFrame& frame) const;
    void take_inbox();
    void take_frame(RaftNode from, RaftFrame frame);
    bool too_early_to_vote(const RaftMessage& message) const;
    void propose_waiting();
    void take(RaftUpdate update);
    /// A leader that is new begins with an entry of its term.
    void begin_lead();
    void note_write_time();
    void send_messages();
    void take_late();
    void announce_commit();
    void send_news();
    void hold_back_appends();
    void store_hard_state();
    /// What the gate has held back reaches the core.
    void take_released();
    void note_sent(const RaftMessage& message);
    bool leader_is_sending() const;
    bool members_are_there() const;
    void apply_committed();
    /// It applies nothing until it has another node's.
    bool lacks_state() const { return suspended_.load() || needs_state_.load(); }
    /// Of what is committed, how many entries may be applied now.
    std::size_t appliable() const;
    void compact();
    /// Entries of more bytes than these go, as far as the store has them for good.
    void forget(std::size_t kept_bytes);
    RaftIndex known_to_members() const;
    void move_up_log();
    RaftUpdate begin_handover(RaftNode to);
    void end_handover();
    bool may_campaign() const;
    bool is_time_to_tick() const;
    // Of a group that rests, or is about to.
    void stir();
    void note_stir();
    bool may_rest() const;
    void hear_of_rest(RaftNode from, const RaftFrame& frame);
    void say_awake();
    RaftRest rest_for(RaftNode to);
    bool agrees_to_rest(RaftNode with);

    Status load_evidence();
    void note_evidence(std::string_view entry);
    void judge_stored_evidence();
    void gossip();
    /// A leader's: what members are convicted of becomes part of the state.
    void record_evidence();
    void publish();

    void take_complaint(Deposition deposition);
    bool is_deposed() const { return deposed_term_ != 0 && deposed_term_ == hard_state_.term; }
    bool is_from_deposed(const RaftMessage& message) const;
    void complain();
    void dispute_timestamp(const CommitDecision& decision);
    /// Returns the entries, in ascending order, with a segment of the term that covers them.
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
    RaftIndex published_index_ = 0;           // applied, as of status_; under mutex_
    Leadership leadership_;                   // under mutex_
    std::int64_t followed_at_ = 0;            // by a quorum, while it leads; under mutex_
    /// Of a leader, by member: its last message without the entries, to be said again while the
    /// thread is busy. Under mutex_.
    std::map<RaftNode, RaftMessage> heartbeats_;
    bool leads_ = false;        // under mutex_
    bool released_ = false;     // under mutex_
    ToldLead told_lead_;        // under mutex_
    std::int64_t sent_at_ = 0;  // under mutex_
    std::mutex applying_;
    std::atomic<bool> suspended_{false};  // set under applying_
    std::atomic<bool> is_outside_{false};
    std::atomic<RaftIndex> least_state_{0};
    std::atomic<bool> needs_state_{false};
    std::atomic<RaftNode> resting_on_{0};  // the leader while the group rests; else 0
    std::atomic<RaftTerm> lease_term_{0};
    std::atomic<std::int64_t> lease_until_{0};
    std::atomic<RaftIndex> applied_index_{0};
    std::atomic<RaftIndex> certified_index_{0};
    std::atomic<std::uint64_t> proposed_{0};
    std::atomic<RaftIndex> flushed_index_{0};    // the store has it for good
    std::atomic<RaftIndex> droppable_index_{0};  // and the log needs it no more
    std::atomic<std::uint64_t> log_bytes_{0};
    std::atomic<std::uint64_t> moved_up_at_{0};  // log_bytes_ then
    std::atomic<bool> has_untold_{false};        // committed quietly
    std::atomic<bool> tells_{false};
    std::atomic<std::int64_t> late_until_{0};  // what can_wait() does so; 0: nothing does
    std::atomic<bool> keeps_much_{false};
    std::atomic<bool> is_full_{false};
    std::atomic<std::size_t> kept_limit_;

    // The replica's thread's.
    std::unique_ptr<RaftCore> core_;
    RaftLease lease_;
    AppendPacing pacing_;
    ThriftyAppends thrifty_;
    RaftProposals proposals_;
    std::deque<Proposal> waiting_;
    std::map<RaftNode, std::vector<RaftMessage>> outbox_;
    std::map<RaftNode, RaftMessage> unbacked_;  // snapshots that nobody could believe yet
    bool failed_ = false;
    bool write_first_ = false;                             // before anything in the outbox leaves
    std::vector<std::pair<RaftIndex, RaftTerm>> written_;  // ends of what storage_ gathered
    std::vector<RaftCommitted> committed_;
    bool is_applying_ = false;
    std::deque<std::pair<RaftIndex, std::size_t>> kept_;  // sizes of entries in memory
    std::size_t kept_bytes_ = 0;
    RaftHardState hard_state_;
    RaftIndex told_ = 0;                     // applied when members were told last
    std::deque<RaftIndex> loud_;             // entries that they are to hear of at once
    std::int64_t tell_by_ = 0;               // monotonic nanoseconds; 0: they know all
    std::int64_t asked_at_ = INT64_MIN / 2;  // when another node last wanted to know at once
    RaftTerm led_term_ = 0;
    std::int64_t led_from_ = 0;       // monotonic nanoseconds, when it became so
    std::int64_t writing_since_ = 0;  // in the same way
    std::int64_t write_nanos_ = 0;    // what the last write took
    RaftMillis timer_ = 0;
    std::int64_t votes_from_ = 0;  // monotonic nanoseconds before which no vote is given
    std::int64_t handover_until_ = 0;
    std::int64_t leader_spoke_at_ = INT64_MIN / 2;
    std::int64_t stirred_at_ = 0;                  // something happened
    std::int64_t awake_from_ = 0;                  // said so, and not again before
    std::int64_t tick_from_ = 0;                   // not before, after a rest
    std::set<RaftNode> rest_agreed_;               // of a leader
    std::pair<RaftNode, RaftTerm> rest_proposed_;  // by whom
    std::optional<RaftSnapshot> installing_;
    std::vector<RaftEntry> missed_;  // behind what is applied: see take_missed()
    RaftIndex delivered_ = 0;        // the last that has been in committed_
    RaftIndex compacted_to_ = 0;
    std::int64_t forget_from_ = 0;  // monotonic nanoseconds
    std::set<RaftNode> recorded_;   // the evidence against them is in the log
    std::vector<Evidence> stored_evidence_;
    std::vector<SignedStatement> gossip_;
    std::int64_t gossip_at_ = 0;
    std::int64_t gossip_again_at_ = 0;
    RaftTerm deposed_term_ = 0;
    RaftNode banned_ = 0;            // the leader of that term
    std::int64_t banned_until_ = 0;  // monotonic nanoseconds, as the next
    std::int64_t complain_at_ = 0;

    bool is_stepped_ = false;  // under mutex_
    /// Its own, for who is woken wants mutex_ at once.
    std::mutex wake_mutex_;
    std::function<void()> wake_;  // under wake_mutex_
    std::function<void()> take_turn_;
};

}  // namespace aerolith
