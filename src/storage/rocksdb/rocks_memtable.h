#pragma once

#include <rocksdb/memtablerep.h>

namespace aerolith {

/// Returns a factory for memtables that use a MemtableIndex instead of a skip list.
/// REQUIRES: the bytewise comparator is used, and allow_concurrent_memtable_write is off.
std::shared_ptr<rocksdb::MemTableRepFactory> btree_memtables();

}  // namespace aerolith
