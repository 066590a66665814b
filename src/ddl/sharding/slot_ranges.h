#pragma once

#include <deque>

#include "ddl/statement_context.h"
#include "txn/node/cluster_transactions.h"

namespace aerolith {

/// The maximum number of shards that a table can request.
inline constexpr std::size_t kMaxHashShards = 16384;

/// Plans the shard boundaries of hash-sharded tables and asks the leader to create them. Each shard owns a range of
/// hash slots, so splitting a shard moves no rows.
class SlotRanges {
  public:
    explicit SlotRanges(StatementContext& context);

    bool has_cluster() const;
    /// Returns true if a shard starts at the first key of the table or index with the key prefix `storage`.
    bool begins_at(IndexId storage) const;
    /// Plans `count` shards with equal ranges of hash slots for a new table, each in its own Raft group.
    void plan_even_shards(const RelationDescriptor& table, std::size_t count);
    /// Plans shards for a new table with the same boundaries and Raft groups as the table with the storage ID `other`.
    /// REQUIRES: both are hash-sharded.
    void plan_shards_like(const RelationDescriptor& table, IndexId other);
    /// Like plan_shards_like(), but also copies the boundaries of automatic splits, and first gives `other` a Raft group
    /// if it shares one with unrelated tables. Replica placement recognizes colocated shards by group and boundary.
    /// A table that is not hash-sharded goes entirely into the Raft group of the first shard of `other`.
    void plan_colocated_shards(const RelationDescriptor& table, IndexId other);
    /// Plans to halve the widest hash slot ranges of the first table until it has `count` shards, and to split the
    /// other tables at the same slots. Returns the resulting number of shards.
    std::size_t divide(const std::vector<RelationPtr>& tables, std::size_t count);
    /// Plans shards that separate the integer keys 1, 2 and 3 of a new table; see `scatters_keys`.
    void plan_scattered_shards(const RelationDescriptor& table);
    /// Asks the leader to create the planned shards.
    Status place();

  private:
    /// Returns the first hash slot of each shard of `storage`. Always includes 0.
    std::vector<std::uint32_t> slots_of(IndexId storage) const;
    std::uint64_t group_of(IndexId storage) const;
    std::string_view key_of(IndexId storage, std::uint32_t slot);
    void fence(IndexId storage);

    StatementContext& context_;
    std::shared_ptr<const std::vector<Shard>> shards_;
    std::deque<std::string> keys_;
    std::vector<ShardStart> starts_;
};

}  // namespace aerolith
