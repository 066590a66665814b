#pragma once

#include <cstdint>
#include <list>
#include <string>
#include <vector>

namespace aerolith {

/// The state of a replication connection for pg_stat_replication, in the form that nodes exchange.
struct SenderRecord {
    /// The consumer's progress in writing, flushing or applying changes.
    struct Stage {
        std::uint64_t position = 0;    ///< 0 until it is reported
        std::int64_t lag_micros = -1;  ///< -1 if the consumer is idle
        void fields(auto& archive) { archive(position, lag_micros); }
    };

    std::int32_t process_id = 0;
    std::string state = "startup";
    std::uint64_t sent = 0;
    Stage write, flush, replay;
    std::int64_t reply_time = 0;  ///< as a timestamptz; 0 before the first reply

    void fields(auto& archive) {
        archive(process_id, state, sent, write, flush, replay, reply_time);
    }
};

/// Lists a replication connection among those of this node for the lifetime of the object. Thread-safe.
class SenderStatus {
  public:
    explicit SenderStatus(std::int32_t process_id);
    ~SenderStatus();
    SenderStatus(const SenderStatus&) = delete;
    SenderStatus& operator=(const SenderStatus&) = delete;

    /// Replaces the listed record, except for its process ID.
    void publish(SenderRecord record);
    /// Returns the records of this node.
    static std::vector<SenderRecord> list();

  private:
    std::list<SenderRecord>::iterator record_;
};

}  // namespace aerolith
