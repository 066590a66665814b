#pragma once

#include <rocksdb/table_properties.h>

// A file of rows knows the greatest stamp of its values (see OrderedStore::iterate_newer), so that who looks
// for later ones need not open it: the time-bound iterators of CockroachDB. It also knows whether it has deletions.
namespace aerolith {

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> note_newest_stamp();
/// Files that were written without one may.
bool may_have_newer(const rocksdb::TableProperties& file, std::uint64_t stamp);
/// Of rows, or of RocksDB's own.
bool may_have_deletions(const rocksdb::TableProperties& file);

}  // namespace aerolith
