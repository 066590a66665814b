#pragma once

#include "txn/gateway/leader_client.h"
#include "txn/sequences/sequence_source.h"

namespace aerolith {

/// Implements sequences for this node's sessions by sending requests to the leader.
class GatewaySequences final : public SequenceSource {
  public:
    explicit GatewaySequences(LeaderClient& client) : client_(client) {}

    Result<std::optional<SequenceValues>> take(SequenceId id,
                                               const SequenceOptions& options) override;
    Status set(SequenceId id, std::int64_t value, bool is_called) override;
    Result<SequenceState> state(SequenceId id, const SequenceOptions& options) override;
    Status discard(SequenceId id) override;

  private:
    LeaderClient& client_;
};

}  // namespace aerolith
