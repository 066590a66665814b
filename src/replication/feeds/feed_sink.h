#pragma once

#include <memory>
#include <optional>
#include <span>

#include "replication/feeds/sink_address.h"
#include "runtime/wait.h"

namespace aerolith {

/// One event of a changefeed. The key and the value are JSON.
struct FeedMessage {
    enum class Kind : std::uint8_t {
        kRow,
        kDeletion,
        kWholeTopic,  ///< concerns all keys: a truncation or a resolved timestamp
    };
    Kind kind = Kind::kRow;
    std::string topic;
    std::optional<std::string> key;
    std::string value;

    /// Appends the single line {"topic": ..., "key": ..., "value": ...}, without a line break.
    void append_json(std::string& out) const;
};

/// The destination of a changefeed. Used by one fiber at a time.
class FeedSink {
  public:
    virtual ~FeedSink() = default;

    /// Delivers messages in order, and returns once the destination has acknowledged all. After an error, a prefix of
    /// each key's messages may have been delivered. Errors that a retry can fix have the class 08, 53 or 58.
    virtual Status write(std::span<const FeedMessage> messages) = 0;
    /// Returns whether few large writes matter more than latency.
    virtual bool prefers_large_batches() const { return false; }
};

/// Identifies one run of a changefeed's job. Later runs have a higher `claim`.
struct FeedRunId {
    std::uint64_t job = 0;
    std::uint32_t claim = 0;
};

/// Creates the sink for an address, without connecting. Fails with 22023 if a parameter is invalid. `cancel`
/// interrupts writes, and must outlive the sink.
Result<std::unique_ptr<FeedSink>> open_feed_sink(const SinkAddress& address, FeedRunId run,
                                                 CancelToken& cancel);
/// Implement open_feed_sink() for each kind of address.
Result<std::unique_ptr<FeedSink>> open_kafka_sink(const SinkAddress& address, CancelToken& cancel);
Result<std::unique_ptr<FeedSink>> open_webhook_sink(const SinkAddress& address,
                                                    CancelToken& cancel);
Result<std::unique_ptr<FeedSink>> open_file_sink(const SinkAddress& address, FeedRunId run,
                                                 CancelToken& cancel);

}  // namespace aerolith
