#pragma once

#include "session/instance_parts.h"
#include "session/node_hooks.h"

namespace aerolith {

/// Background service that, on the leader, signs a checkpoint of each ledger that has grown, and publishes it. See the
/// settings aerolith.ledger_checkpoint_interval and aerolith.ledger_checkpoint_to.
class LedgerCheckpointScheduler final : public NodeHooks {
  public:
    explicit LedgerCheckpointScheduler(Instance::Parts& node);
    ~LedgerCheckpointScheduler() override { stop(); }

    /// Cancels the current round and waits for its end.
    void stop() override;
    void add_metrics(MetricList& list) override;

  private:
    void step();
    Result<bool> may_seal() const;
    Status seal_placed_ledgers();
    Status run_round();
    Status update(Oid database);
    void warn(const std::string& message) const;

    Instance::Parts& node_;
    CancelToken stop_;
    std::int64_t last_round_;                                       // monotonic nanoseconds
    std::map<Oid, std::pair<std::string, std::string>> published_;  // location and checkpoint
    std::atomic<std::uint64_t> failures_{0};
    std::unique_ptr<Service> service_;
};

}  // namespace aerolith
