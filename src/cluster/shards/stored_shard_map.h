#pragma once

#include "cluster/shards/shard_map.h"

namespace aerolith {

class ApplyContext;
class MvccStore;

/// The difference between two shard maps. Its size depends only on the number of shards that differ.
struct ShardMapChange {
    std::vector<Shard> put;  ///< the new shards and the changed ones
    std::vector<std::uint64_t> erased;
    void fields(auto& archive) { archive(put, erased); }

    static ShardMapChange between(const std::vector<Shard>& before,
                                  const std::vector<Shard>& after);
    bool empty() const { return put.empty() && erased.empty(); }
    /// Writes the change to the store. REQUIRES: no earlier entry of the batch has changed the shard map.
    Status apply(ApplyContext& context) const;
};

/// Reads the shard map from the store, which has one record for each shard and one for the last change. Not thread-safe.
class StoredShardMap {
  public:
    /// Updates shards(). Reads only the last change if the previous call has seen the one before it. Fails with XX001 if
    /// the stored shards do not partition the keys.
    Status refresh(MvccStore& store);
    const std::vector<Shard>& shards() const { return shards_; }
    /// Returns shards() with the change, which need not partition the keys.
    std::vector<Shard> after(const ShardMapChange& change) const;

  private:
    std::vector<Shard> shards_ = ShardMap::initial();
    std::uint64_t version_ = 0;  // the log index of the last change
};

}  // namespace aerolith
