#pragma once

#include <rocksdb/memtablerep.h>

namespace aerolith {

/// Memtables over a MemtableIndex in the place of a skip list. REQUIRES: keys are in the order of their bytes, and
/// allow_concurrent_memtable_write is off.
std::shared_ptr<rocksdb::MemTableRepFactory> btree_memtables();

}  // namespace aerolith
