#pragma once

#include <rocksdb/flush_block_policy.h>

#include <memory>

namespace aerolith {

/// Returns a RocksDB flush policy that ends a block after `bytes`, and puts each row of that size in its own block.
/// Otherwise every lookup of a neighbouring row would decompress the long row too, because blocks that large are not
/// cached.
std::shared_ptr<rocksdb::FlushBlockPolicyFactory> cut_blocks_at(std::size_t bytes);

}  // namespace aerolith
