#pragma once

#include <atomic>
#include <mutex>
#include <optional>
#include <set>

#include "cluster/digests/digest_round.h"
#include "cluster/digests/digest_scan.h"
#include "cluster/replica/leadership.h"
#include "cluster/replica/replica.h"
#include "cluster/rpc/peer_network.h"
#include "cluster/signing/signatures.h"
#include "cluster/state/state_machine.h"
#include "runtime/scheduler.h"

namespace aerolith {

struct DigestOptions {
    RaftNode self = 1;
    std::string cluster;
    /// nullptr on a standalone node, which signs nothing.
    std::shared_ptr<const Signatures> signatures;
    /// Minimum interval between automatic digest rounds, which are skipped if nothing has changed. 0 disables them.
    std::chrono::milliseconds interval{0};
    std::uint64_t bucket_bytes = 1u << 20;
    std::function<Leadership()> leadership;
    std::function<DigestQuorum()> jury;
    std::function<std::vector<Shard>()> shards;
    /// nullptr on a standalone node. Must outlive the service.
    PeerNetwork* network = nullptr;
    std::function<void(Severity, const std::string&)> report = [](Severity, const std::string&) {};
    /// Called when this node is found to be corrupt: its rows differ from a quorum's, or it cannot read rows that a
    /// quorum can.
    std::function<void(const Error&)> on_differs = stop_node;
};

/// The operations of a node with commit groups that digests need.
struct DigestGroups {
    /// Returns a fresh timestamp, up to which this node has applied the system group.
    std::function<Result<Timestamp>(CancelToken&)> now;
    /// Waits until the node's own groups have applied all commits up to the timestamp.
    std::function<Status(Timestamp, CancelToken&)> catch_up;
    /// Returns `nullopt` unless one local replica has the span's rows as of the timestamp. They have stayed in the store
    /// between two calls with the same result.
    std::function<std::optional<std::uint64_t>(const KeySpan&, Timestamp)> local_version;
};

/// Detects diverging replicas. Computes and signs digests of this node's rows for each TakeDigests entry, submits them
/// to the log through the leader, and compares them with those of the other nodes. Thread-safe. Its peer protocol:
///   one-way message  = an encoded NodeDigests, for the leader to propose
///   empty request    = starts a digest round; the response is the log index(u64) of its TakeDigests entry
///   one-byte request = implements is_computing(); the response is the result(u8)
class DigestService final : public PeerHandler {
  public:
    DigestService(DigestOptions options, MvccStore& store, Runtime& runtime);
    ~DigestService() override;

    /// Returns the hooks to install in the system group's replica.
    DigestHooks hooks();
    /// REQUIRES: `replica` has the hooks() installed and outlives this object.
    void start(Replica& replica);
    void stop();
    /// Reports that a snapshot is replacing the node's data.
    void on_snapshot_install();

    /// Reports that this node failed to read its own data. Errors other than XX001 are ignored.
    void report_corruption(const Error& damage);
    /// Requests a digest round in the background. Has no effect unless this node is the leader.
    void request_round_async() { asked_for_.store(true); }
    /// Makes all nodes compute their row digests, and returns the log index of the TakeDigests entry. Fails with 57P03
    /// if there is no leader.
    Result<RaftIndex> begin_round(CancelToken& cancel);
    /// Like begin_round(), and waits until this node has reported and either a quorum agrees or all nodes have
    /// reported. Fails as DigestRoundMonitor::check() does.
    Result<RaftIndex> take(CancelToken& cancel);
    /// Returns whether `node` is computing row digests or submitting them to the leader; false if it does not respond.
    bool is_computing(RaftNode node, CancelToken& cancel);

    DigestQuorum jury() const { return options_.jury(); }
    RaftNode self() const { return options_.self; }
    /// Returns the newest digest round on which a quorum agrees, among those that this process has applied since its
    /// last snapshot installation, or `nullopt`. The row versions of that round still exist unless the GC horizon has
    /// passed it.
    Result<std::optional<DigestRound>> comparable_round() const;

    // --- Commit groups
    /// REQUIRES: no entry has been applied, and start() has not been called.
    void set_groups(DigestGroups groups);
    bool has_groups() const { return groups_.has_value(); }
    /// Starts to hash the local rows as of the round's timestamp. Returns nullptr if those versions may be gone.
    Result<std::unique_ptr<DigestScan>> scan_with_groups(RaftIndex round, CancelToken& cancel);
    /// Returns false while the round lacks answers to compare this node's commit groups with.
    bool covers_own_groups(const DigestRound& round) const;

    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode) override {}

  private:
    /// Limits on the rows hashed in one step. With one step every kEvery, hashing uses at most a fifth of a core.
    static constexpr std::size_t kRowsAtOnce = 4096;
    static constexpr std::size_t kBytesAtOnce = 1u << 20;
    static constexpr std::chrono::milliseconds kEvery{50};
    static constexpr std::int64_t kAgainNanos = 1'000'000'000;

    /// The pause between automatic digest rounds is at least this multiple of the last round's duration.
    static constexpr std::int64_t kRestPerWork = 10;

    struct Asked {
        RaftIndex index = 0;
        std::int64_t at = 0;  ///< monotonic nanoseconds
        Timestamp commit;
        std::unique_ptr<DigestScan> walk;  ///< with commit groups, compute() creates it
    };

    void taken(RaftIndex index, Timestamp commit);
    bool step();
    void compute();
    /// Returns whether rows remain to be hashed. Leaves `asked.walk` empty if the round is too old.
    Result<bool> hash_some(Asked& asked);
    void sign(Asked& asked);
    /// Sends this node's digests to the leader, repeatedly until they are in the log.
    void submit();
    /// Verifies that the digests are signed by `from` and match a stored plan.
    Status check(const NodeDigests& digests, RaftNode from) const;
    void put_into_log(RaftNode from, std::string_view digests);
    Result<std::string> plan_entry(CancelToken& cancel) const;
    void plan_when_due();
    bool has_changed() const;
    void ask_for_witnesses();
    void compare_digests();
    bool has_valid_signature(const NodeDigests& answer);
    void compare_digests(const DigestRound& round, const DigestQuorum& jury);
    void report_once(RaftIndex index, RaftNode node, const std::string& text);

    DigestOptions options_;
    MvccStore& store_;
    Runtime& runtime_;
    Replica* replica_ = nullptr;

    mutable std::mutex mutex_;
    std::optional<Asked> next_;  // under mutex_
    std::set<RaftIndex> seen_;   // under mutex_
    std::string damage_;         // under mutex_; empty if no corruption is known
    std::atomic<bool> changed_{true};
    std::atomic<std::int64_t> planned_at_;
    std::int64_t took_ = 0;  // last round's duration in ns; service thread only
    std::atomic<bool> asked_for_{false};
    std::atomic<bool> is_computing_{false};  // changed under mutex_
    std::atomic<bool> stopped_{false};
    CancelToken stopping_;

    // Accessed only on the service's thread.
    std::optional<Asked> current_;
    std::optional<NodeDigests> outgoing_;
    std::int64_t sent_at_ = 0;
    std::int64_t compared_at_ = 0;
    bool unproven_ = false;
    RaftIndex witnessed_from_ = 0;  // first round started after corruption was found
    std::int64_t ask_witnesses_at_ = 0;
    std::set<Digest> genuine_;
    std::set<std::pair<RaftIndex, RaftNode>> reported_;
    std::mutex service_mutex_;
    std::unique_ptr<Service> service_;  // under service_mutex_
    std::optional<DigestGroups> groups_;
    Timestamp started_at_;
};

}  // namespace aerolith
