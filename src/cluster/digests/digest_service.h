#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <set>

#include "cluster/digests/digest_round.h"
#include "cluster/digests/digest_walk.h"
#include "cluster/leadership.h"
#include "cluster/replica.h"
#include "cluster/rpc/peer_network.h"
#include "cluster/signing/signatures.h"
#include "cluster/state_machine.h"
#include "runtime/scheduler.h"

namespace aerolith {

struct DigestOptions {
    RaftNode self = 1;
    std::string cluster;
    /// nullptr: the node is on its own, and signs nothing.
    std::shared_ptr<const Signatures> signatures;
    /// How often the leader asks for digests, when something has changed; 0: never.
    std::chrono::milliseconds interval{0};
    std::uint64_t bucket_bytes = 1u << 20;
    std::function<Leadership()> leadership;
    std::function<DigestJury()> jury;
    std::function<std::vector<Shard>()> shards;
    /// What not all nodes have, as far as the log has been applied.
    std::function<PlacedRanges()> placed = [] { return PlacedRanges(); };
    /// Whether this node has all rows of a placed range as they were then.
    std::function<bool(const KeySpan&, Timestamp)> serves;
    /// nullptr: there is nobody else. Outlives the service.
    PeerNetwork* network = nullptr;
    std::function<void(Severity, const std::string&)> report = [](Severity, const std::string&) {};
    /// A quorum has other rows than this node, or has read all of them where this node cannot.
    std::function<void(const Error&)> on_differs = stop_node;
};

/// Computes and signs digests of this node's rows when the log asks for it, takes them into the log
/// at the leader, and looks what the others have found. Thread-safe.
//   message = the bytes of NodeDigests: to be put into the log
//   request = nothing: digests are to be taken; answer = index(u64) of the entry
//           | any byte: see is_computing(); answer = whether it is(u8)
class DigestService final : public PeerHandler {
  public:
    DigestService(DigestOptions options, MvccStore& store, Runtime& runtime);
    ~DigestService() override;

    /// For the replica of the first group.
    DigestHooks hooks();
    /// REQUIRES: the replica has its hooks, and outlives this.
    void start(Replica& replica);
    void stop();
    /// All that the node has is replaced.
    void state_is_replaced();

    /// This node cannot read something that it has stored.
    void note_damage(const Error& damage);
    /// Has all nodes take digests soon, if this node leads.
    void ask_for_round() { asked_for_.store(true); }
    /// Has all nodes take digests now; where in the log.
    Result<RaftIndex> begin_round(CancelToken& cancel);
    /// The same, and waits until a quorum and this node have signed theirs, or all nodes have.
    /// Fails as RoundWatch::check() does.
    Result<RaftIndex> take(CancelToken& cancel);
    /// Returns whether the node is computing digests or handing them to a leader; false if it does
    /// not answer.
    bool is_computing(RaftNode node, CancelToken& cancel);

    DigestJury jury() const { return options_.jury(); }
    std::vector<BucketPlace> places_of(const DigestPlan& plan, Timestamp at) const;
    RaftNode self() const { return options_.self; }
    /// The last one that a quorum agrees on, of those that the log has asked for since this node
    /// has its state: versions of rows that were there then are not collected unless the horizon
    /// has passed it.
    Result<std::optional<DigestRound>> comparable_round() const;

    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode) override {}

  private:
    /// Of rows, every kEvery: a fifth of a core at most.
    static constexpr std::size_t kRowsAtOnce = 4096;
    static constexpr std::size_t kBytesAtOnce = 1u << 20;
    static constexpr std::chrono::milliseconds kEvery{50};
    static constexpr std::int64_t kAgainNanos = 1'000'000'000;

    /// Taking digests is at most this part of the time.
    static constexpr std::int64_t kRestPerWork = 10;

    struct Asked {
        RaftIndex index = 0;
        std::int64_t at = 0;  ///< monotonic nanoseconds
        Timestamp commit;
        std::unique_ptr<DigestWalk> walk;
    };

    void taken(RaftIndex index, Timestamp commit);
    bool step();
    void compute();
    void sign(Asked& asked);
    /// Until it is in the log.
    void submit();
    /// Whether they are the node's own, for a plan that there is.
    Status check(const NodeDigests& digests, RaftNode from) const;
    void put_into_log(RaftNode from, std::string_view digests);
    Result<std::string> plan_entry() const;
    void plan_when_due();
    bool has_changed() const;
    void ask_for_witnesses();
    void judge();
    bool is_genuine(const NodeDigests& answer);
    void judge(const DigestRound& round, const DigestJury& jury);
    void report_once(RaftIndex index, RaftNode node, const std::string& text);

    DigestOptions options_;
    MvccStore& store_;
    Runtime& runtime_;
    Replica* replica_ = nullptr;

    mutable std::mutex mutex_;
    std::optional<Asked> next_;  // under mutex_
    std::set<RaftIndex> seen_;   // under mutex_
    std::string damage_;         // under mutex_; empty: none is known
    std::atomic<bool> changed_{true};
    std::atomic<std::int64_t> planned_at_;
    std::int64_t took_ = 0;  // nanoseconds, the last time; of the service's thread
    std::atomic<bool> asked_for_{false};
    std::atomic<bool> is_computing_{false};  // changed under mutex_
    std::atomic<bool> stopped_{false};
    CancelToken stopping_;

    // Of the service's thread.
    std::optional<Asked> current_;
    std::optional<NodeDigests> outgoing_;
    std::int64_t sent_at_ = 0;
    std::int64_t judged_at_ = 0;
    bool unproven_ = false;
    RaftIndex witnessed_from_ = 0;  // the first round that began after the damage was known
    std::int64_t ask_witnesses_at_ = 0;
    std::set<Digest> genuine_;
    std::set<std::pair<RaftIndex, RaftNode>> reported_;
    std::mutex service_mutex_;
    std::unique_ptr<Service> service_;  // under service_mutex_
};

}  // namespace aerolith
