#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>

#include "cluster/commands/parts.h"
#include "cluster/replica/raft_replica.h"
#include "cluster/rpc/peer_network.h"

namespace aerolith {

/// Returns this node's replica of a group, or nullptr if it has none.
using FindReplica = std::function<std::shared_ptr<RaftReplica>(std::uint64_t group)>;

/// Appends transaction parts (commands/parts.h) to the logs of their groups. Thread-safe.
class PartLogs {
  public:
    virtual ~PartLogs() = default;

    struct Part {
        std::uint64_t group = 0;
        std::size_t bytes = 0;
        /// Builds the log entry. Each attempt needs a distinct entry, because an unanswered attempt may still succeed.
        std::function<std::string()> entry;
    };
    /// Appends the transaction parts to their groups' logs, and returns their log indexes once Raft has committed them.
    /// `go_on` is polled while waiting. Fails with 57P03 if it returns false or a group has no leader for too long;
    /// some parts may then be in their logs or still get there.
    virtual Result<std::vector<std::uint64_t>> stage(const std::vector<Part>& parts, bool sync,
                                                     const std::function<bool()>& go_on) = 0;
    /// If this node keeps no log of `group` (it is a spare), asks the group's leader for the transaction parts that are
    /// neither committed nor dropped. Returns an empty list otherwise, or if the request fails.
    virtual std::vector<PendingPart> remote_pending_parts(std::uint64_t group) = 0;
};

/// Implements PartLogs by forwarding each transaction part to the leader of its Raft group. Thread-safe.
///   message  = kPropose(u8) attempt_id(u64) group(u64) sync(u8) entry
///            | kPlaced(u8) attempt_id(u64) log_index(u64; 0 on failure)
///   request  = group(u64); asks for the group's pending transaction parts
///   response = { log_index(u64) epoch(u64) number(u64) }*; see PendingPart
class PartService final : public PeerHandler, public PartLogs {
  public:
    /// `life` seeds the request ids and must differ after each restart, because responses to requests from before a
    /// crash may still arrive.
    PartService(FindReplica find, MvccStore& store, PeerNetwork& network, RaftNode self,
                std::uint64_t life)
        : store_(store), state_(std::make_shared<State>(std::move(find), network, self)) {
        state_->last_id = life;
    }
    ~PartService() override { stop(); }

    Result<std::vector<std::uint64_t>> stage(const std::vector<Part>& parts, bool sync,
                                             const std::function<bool()>& go_on) override;
    std::vector<PendingPart> remote_pending_parts(std::uint64_t group) override;
    /// Wakes all waiters, and stops sending proposals and responses.
    void stop();

    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode from, std::string_view request, CancelToken&) override;
    /// Fails the attempts sent to `peer`, since the request or its response may be lost.
    void disconnected(RaftNode peer) override;

  private:
    enum class Kind : std::uint8_t { kPropose = 1, kPlaced = 2 };
    struct Attempt {
        Event answered;
        std::uint64_t id = 0;
        Leadership asked;
        /// The transaction part's log index; 0 while pending or after a failure
        std::atomic<std::uint64_t> index{0};
        /// In byzantine mode, the expected digest of the stored transaction part.
        std::optional<Digest> digest;
    };
    using AttemptPtr = std::shared_ptr<Attempt>;
    /// Shared with the replicas' callbacks, which may run after the service is destroyed.
    struct State {
        State(FindReplica find, PeerNetwork& network, RaftNode self)
            : find(std::move(find)), network(network), self(self) {}
        FindReplica find;
        PeerNetwork& network;
        const RaftNode self;
        std::mutex mutex;
        bool stopped = false;
        std::uint64_t last_id = 0;
        std::map<std::uint64_t, AttemptPtr> attempts;
    };

    /// Waits for the attempt to succeed, replacing it with a new one whenever it fails.
    Status complete(const Part& part, AttemptPtr& current, bool sync,
                    const std::function<bool()>& go_on);
    /// Returns whether the transaction part is at the log index that the group's leader reported. In byzantine mode,
    /// waits until this node has applied that entry, and stops following the leader if the report was false.
    bool is_staged(std::uint64_t group, const Attempt& attempt, const std::function<bool()>& go_on);
    /// Sends the transaction part to its group's leader. Returns nullptr if no leader is known or the service has
    /// stopped.
    AttemptPtr attempt(const Part& part, bool sync);
    void give_up(const AttemptPtr& attempt);
    static void settle(State& state, std::uint64_t id, std::uint64_t index);
    static void propose_here(const std::shared_ptr<State>& state, std::uint64_t group,
                             std::string entry, bool sync,
                             std::function<void(std::uint64_t index)> then);
    Leadership leadership(std::uint64_t group) const;

    MvccStore& store_;
    std::shared_ptr<State> state_;
};

}  // namespace aerolith
