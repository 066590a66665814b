#pragma once

#include <rocksdb/db.h>

#include <span>

#include "storage/ordered_store.h"

namespace aerolith {

/// Returns how close the families are to one of RocksDB's write stalls: too many level-0 files, too many bytes to
/// compact, or a memtable that fills while the previous one is being flushed. Leaves StoreWriteLoad::stalls zero.
StoreWriteLoad rocks_write_load(rocksdb::DB& db,
                                std::span<rocksdb::ColumnFamilyHandle* const> families);

}  // namespace aerolith
