#pragma once

#include <set>

#include "executor/distributed/fragment_run.h"
#include "runtime/wait.h"
#include "txn/node/cluster_node.h"

namespace aerolith {

/// Runs plan fragments on behalf of other nodes. Serves PeerService::kFragments. Thread-safe.
class FragmentService final : public PeerHandler {
  public:
    /// Requests are accepted only between start() and stop(). stop() waits for running requests.
    void start(FragmentHost host);
    void stop();
    /// Cancels and closes all open fragments and waits for running requests.
    void end_all();
    /// Returns the shares that have open fragments.
    std::set<const ResourceShare*> shares() const;
    /// Cancels and closes the fragments of `share`. Their statements fail with 53200.
    void close_for_memory(const ResourceShare& share);

    /// Lets other nodes fetch `rows`, the partitioned join input that this node has produced for its own plan fragment
    /// `number`, until withdraw().
    void publish(RaftNode self, std::uint64_t number, std::shared_ptr<ExchangeRows> rows);
    void withdraw(RaftNode self, std::uint64_t number);
    /// Returns the partitioned join input that this node has produced for plan fragment `number` of the coordinator
    /// `owner`. Fails with SQLSTATE 08P01 if there is no such fragment.
    Result<std::shared_ptr<ExchangeRows>> exchange_rows(RaftNode owner, std::uint64_t number) const;

    /// REQUIRES: start() has been called, and stop() has not.
    WorkerPool& workers() const { return host_->workers; }

    void received(RaftNode from, std::string_view message) override;
    Result<std::string> called(RaftNode from, std::string_view request,
                               CancelToken& cancel) override;
    void disconnected(RaftNode peer) override;

  private:
    using Key = std::pair<RaftNode, std::uint64_t>;
    using RunPtr = std::shared_ptr<FragmentRun>;
    class Call;

    Result<std::string> answer(RaftNode from, FragmentRequest kind, FieldReader& request,
                               CancelToken& cancel);
    Result<std::string> open(RaftNode from, OpenFragment request, CancelToken& cancel);
    /// Encodes the rows, and closes a fragment that ends with them.
    Result<std::string> answer_rows(const Key& key, const FragmentRun& run, Result<PartRows> rows);
    Result<RunPtr> find(RaftNode from, std::uint64_t fragment) const;
    void close(const std::function<bool(const Key&)>& which);

    mutable std::mutex mutex_;
    std::optional<FragmentHost> host_;
    std::map<Key, RunPtr> runs_;
    std::set<Key> closed_for_memory_;  // until their coordinators close them
    std::map<Key, std::shared_ptr<ExchangeRows>> published_;
    std::size_t calls_ = 0;
    bool ending_ = false;
    Event* idle_ = nullptr;
};

}  // namespace aerolith
