#pragma once

#include <atomic>
#include <mutex>
#include <optional>

#include "cluster/shards/shard_map.h"

namespace aerolith {

/// The value of --shard-writes if the option is absent.
inline constexpr std::uint64_t kDefaultShardWrites = 5000;

/// Samples the written keys over ten-second windows, to find shards that are busy enough to be split in two with
/// separate leaders. Thread-safe.
class WriteLoad {
  public:
    static constexpr std::int64_t kWindowNanos = 10'000'000'000;

    /// `most` is the rate in writes per second at which a shard counts as busy; 0 disables sampling.
    explicit WriteLoad(std::uint64_t most) : max_rate_(most) {}

    void note(std::string_view key);
    /// Counts a read that this node has served as a group's leader as a quarter of a write.
    void note_read(std::string_view key);
    /// Ends the current sampling window if it is complete, and returns whether it did. per_second() and middle()
    /// describe the last completed window. `now` is in monotonic nanoseconds.
    bool advance(std::int64_t now);
    std::uint64_t per_second(const Shard& shard) const;
    /// Returns a key that splits a busy shard so that both halves receive writes. Returns nullopt if the shard is not
    /// busy or there is no such key, because all writes go to one key or the hot spot moves, as with ascending keys.
    std::optional<std::string> middle(const Shard& shard) const;
    /// Returns a few dozen of the sampled keys. A range with more than a thirtieth of the load contains one of them.
    std::vector<std::string> busy_keys() const;

  private:
    struct Sample {
        std::uint64_t number;
        std::string key;
    };
    using Samples = std::vector<Sample>;

    static constexpr std::size_t kMaxSamples = 4096;
    /// The minimum number of samples needed to choose a split key for a shard.
    static constexpr std::size_t kFewestSamples = 64;

    /// REQUIRES: mutex_ is held.
    std::span<const Sample> samples_of(const Shard& shard) const;

    const std::uint64_t max_rate_;
    std::atomic<std::uint64_t> written_{0}, reads_{0};
    std::atomic<std::uint64_t> skipped_{0};  // one in skipped_ + 1 writes is sampled
    mutable std::mutex mutex_;
    Samples samples_;             // under mutex_
    std::int64_t begun_ = 0;      // under mutex_
    Samples last_;                // of the last completed window, in key order; under mutex_
    double each_per_second_ = 0;  // writes per second per sample in last_; under mutex_
};

}  // namespace aerolith
