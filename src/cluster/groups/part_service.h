#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <mutex>

#include "cluster/commands/parts.h"
#include "cluster/raft_replica.h"
#include "cluster/rpc/peer_network.h"

namespace aerolith {

/// This node's replica of a group; nullptr: it has none.
using FindReplica = std::function<std::shared_ptr<RaftReplica>(std::uint64_t group)>;

/// Takes parts of transactions (commands/parts.h) into the logs of their groups. Thread-safe.
class PartLogs {
  public:
    virtual ~PartLogs() = default;

    struct Part {
        std::uint64_t group = 0;
        std::size_t bytes = 0;
        /// For each attempt another entry: an attempt that nobody heard of again may yet succeed.
        std::function<std::string()> entry;
    };
    /// Where the parts lie, once they are there for good. 57P03 when `go_on` says no more, or a
    /// group has no leader for long: some may have come into their logs, or may yet.
    virtual Result<std::vector<std::uint64_t>> stage(const std::vector<Part>& parts, bool sync,
                                                     const std::function<bool()>& go_on) = 0;
    /// What a group keeps of which this node has no log; of others nothing.
    virtual std::vector<KeptPart> kept_elsewhere(std::uint64_t group) = 0;
};

/// The same wherever the groups are led. Thread-safe.
//   message = propose: kind(u8) id(u64) group(u64) sync(u8) the entry
//           | placed: kind(u8) id(u64) index(u64; 0: not here)
//   request = group(u64), of what it keeps
//   answer  = { index(u64) epoch(u64) number(u64) }*
class PartService final : public PeerHandler, public PartLogs {
  public:
    /// `life`: another number after each start, for answers to what the node asked before it
    /// crashed may still come.
    PartService(FindReplica find, MvccStore& store, PeerNetwork& network, RaftNode self,
                std::uint64_t life)
        : store_(store), state_(std::make_shared<State>(std::move(find), network, self)) {
        state_->last_id = life;
    }
    ~PartService() override { stop(); }

    Result<std::vector<std::uint64_t>> stage(const std::vector<Part>& parts, bool sync,
                                             const std::function<bool()>& go_on) override;
    std::vector<KeptPart> kept_elsewhere(std::uint64_t group) override;
    /// Nobody waits or is answered from here on.
    void stop();

    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode from, std::string_view request, CancelToken&) override;
    /// What it was asked, or has answered, may be lost.
    void disconnected(RaftNode peer) override;

  private:
    enum class Kind : std::uint8_t { kPropose = 1, kPlaced = 2 };
    struct Attempt {
        Event answered;
        std::uint64_t id = 0;
        Leadership asked;
        std::atomic<std::uint64_t> index{0};  ///< 0: not there
        /// In byzantine mode: the hash of the part, as the state is to have it.
        std::optional<Digest> digest;
    };
    using AttemptPtr = std::shared_ptr<Attempt>;
    /// Outlived by no attempt: replicas call back late.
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

    /// Waits for the attempt, and for others that take its place.
    Status complete(const Part& part, AttemptPtr& current, bool sync,
                    const std::function<bool()>& go_on);
    /// Returns whether the part is where the group's leader has reported it. In byzantine mode this
    /// waits until this node has applied that entry, and deposes a leader that has lied.
    bool is_staged(std::uint64_t group, const Attempt& attempt, const std::function<bool()>& go_on);
    /// nullptr: there is nobody to ask just now.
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
