#pragma once

#include "cluster/snapshots/checkpoint_messages.h"
#include "cluster/snapshots/snapshot_stream.h"

namespace aerolith {

struct ConfirmedStreamHost {
    MvccStore& store;
    Clock& clock;
    FetchState fetch;
    RaftNode self = 0;
    std::size_t chunk_bytes = 0;
    std::function<void(Severity, const std::string&)> report;
};

/// Fetches a snapshot in byzantine mode. Several nodes take a checkpoint at one log index, and a chunk counts only if
/// f + 1 of them agree on its hash. See docs/internals/byzantine-snapshots.md.
class ConfirmedStream final : public SnapshotStream {
  public:
    ConfirmedStream(std::uint64_t group, ConfirmedStreamHost host)
        : group_(group), host_(std::move(host)) {}

    Status start(const std::vector<RaftNode>& others, RaftNode leader,
                 RaftIndex min_index) override;
    Result<std::optional<Chunk>> poll() override;
    void request_next() override;

  private:
    enum class Phase : std::uint8_t { kSurvey, kCheckpoint, kChunks };
    using Answers = std::map<RaftNode, TakeCheckpoint::Answer>;

    /// Sends one request to each of nodes_.
    void send_round();
    /// Returns the well-formed answers to TakeCheckpoint, and removes the other nodes from nodes_.
    Answers take_answers();
    /// Returns the value of `field` that at least one honest node has reached, or 0.
    std::uint64_t vouched(const Answers& answers,
                          std::uint64_t TakeCheckpoint::Answer::*field) const;
    Status take_survey(const Answers& answers);
    Status take_checkpoints(const Answers& answers);
    /// Returns the highest horizons of the checkpoints, but at most slack_ above those that an honest node has reached.
    IndexHorizons plausible_horizons(const std::vector<IndexHorizons>& reported);
    /// Sets read_.horizons and horizon_ from plausible_horizons().
    Status choose_horizons(IndexHorizons horizons);
    Result<std::optional<Chunk>> take_chunk();
    /// Returns the error that ends an attempt, and reports it if the attempts have failed for long.
    Error too_few_nodes();

    const std::uint64_t group_;
    const ConfirmedStreamHost host_;
    std::size_t attempts_ = 0;
    RaftIndex margin_ =
        0;  // how far the group is expected to advance until all nodes have a request
    std::uint64_t slack_ = 0;                // a difference of timestamps
    std::optional<std::int64_t> report_at_;  // of the lack of progress; INT64_MAX after the report

    // The current attempt
    Phase phase_ = Phase::kSurvey;
    std::vector<RaftNode> nodes_;  // the first one sends the chunks
    std::map<RaftNode, StateResponse> responses_;
    std::size_t needed_ = 1;  // f + 1
    RaftIndex min_index_ = 0;
    RaftIndex reached_ = 0;        // by an honest node, up to the index of the checkpoints
    std::int64_t wait_until_ = 0;  // for the checkpoints
    bool excludes_nodes_ = false;  // some have higher horizons than read_, and will refuse it
    TakeCheckpoint checkpoint_;
    ReadCheckpoint read_;
    Timestamp horizon_;
};

}  // namespace aerolith
