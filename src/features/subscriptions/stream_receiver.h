#pragma once

#include <thread>

#include "ddl/subscriptions/subscription_records.h"
#include "features/support/remote_connection.h"
#include "runtime/wait.h"

namespace aerolith {

/// Reads a replication stream on a thread of its own, so that the publisher keeps decoding and receives status updates
/// while the apply worker is busy. Buffers a bounded amount of data. One fiber calls the methods.
class StreamReceiver {
  public:
    /// Consecutive messages of pgoutput.
    struct Block {
        std::string messages;  ///< each preceded by its length (u32, little endian)
        /// The position up to which all transactions have been delivered. 0 if the block ends inside a transaction,
        /// which happens only if that transaction exceeds the buffer.
        std::uint64_t end_lsn = 0;
    };

    /// `connection` must be streaming, and belongs to the receiver until it is destroyed. `timeout` is the longest
    /// silence of the publisher, or zero for no limit.
    StreamReceiver(RemoteConnection& connection, std::chrono::milliseconds timeout);
    ~StreamReceiver();

    /// Waits for the next block until `deadline`, and returns an empty one after that. Fails once the stream has ended
    /// and all complete transactions have been taken.
    Result<Block> take(Deadline deadline, CancelToken& cancel);
    /// Reports to the publisher that everything before `lsn` is durable.
    void confirm(std::uint64_t lsn) { confirmed_ = lsn; }
    /// Sets the fields of `progress` that describe the last message.
    void describe(ApplyProgress& progress);

  private:
    Status receive();
    Status add(std::string_view frame);
    void send_status(bool is_silent);
    bool is_full() const;

    RemoteConnection& connection_;
    const std::chrono::milliseconds timeout_;
    std::atomic<bool> stops_{false};
    std::atomic<std::uint64_t> confirmed_{0};
    // Used by the thread only:
    std::uint64_t reported_ = 0;
    Deadline next_status_ = Deadline::after({});
    bool in_transaction_ = false;

    std::mutex mutex_;  // protects the members below
    Event ready_;
    Block buffer_;
    std::size_t complete_ = 0;  // the bytes of `buffer_` that precede its end_lsn
    ApplyProgress progress_;
    std::optional<Status> outcome_;
    std::thread thread_;
};

}  // namespace aerolith
