#pragma once

#include "storage/rocksdb/rocks_access.h"

namespace aerolith {

// The RocksDB implementations of OrderedStore::files() and OrderedStore::verify().
std::vector<StoreFile> rocks_files(rocksdb::DB& db);
Status verify_rocks_file(rocksdb::DB& db, const StoreFile& file);

}  // namespace aerolith
