#pragma once

#include <boost/container/flat_map.hpp>
#include <vector>

#include "cluster/shards/group_directory.h"
#include "storage/cache/index_summary.h"
#include "txn/protocol/group_messages.h"

namespace aerolith {

/// Decides for which indexes of one group a transaction requests a lease (IndexLeases): for those in which it keeps
/// locking a few rows at a time.
class LeaseDemand {
  public:
    /// A larger batch of locks is worth a call of its own.
    static constexpr std::size_t kMaxBatch = 64;

    /// Counts a call for `locks`, and returns the indexes to request. An index qualifies after `min_calls` calls, and
    /// after four times as many each time that the leader has refused it.
    std::vector<std::uint32_t> count_call(std::span<const KeyLock> locks, std::uint64_t min_calls) {
        if (locks.size() > kMaxBatch) return {};
        ++calls_;
        for (const KeyLock& lock : locks) {
            Index& index = indexes_[index_of_key(lock.key)];
            index.calls += std::exchange(index.last_call, calls_) != calls_;
        }
        std::vector<std::uint32_t> wanted;
        for (const auto& [id, index] : indexes_)
            if (index.calls > std::max(min_calls, 4 * index.refused_at)) wanted.push_back(id);
        return wanted;
    }
    void note_answer(std::span<const std::uint32_t> requested, const SpanSet& granted) {
        for (const std::uint32_t id : requested)
            if (!granted.first_within(keys_of_index(id)))
                indexes_[id].refused_at = indexes_[id].calls;
    }

  private:
    struct Index {
        std::uint64_t calls = 0, last_call = 0;
        std::uint64_t refused_at = 0;  // the value of `calls` at the last refusal
    };
    boost::container::flat_map<std::uint32_t, Index> indexes_;
    std::uint64_t calls_ = 0;
};

}  // namespace aerolith
