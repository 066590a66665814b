#pragma once

#include <rocksdb/env.h>

namespace aerolith {

/// LOG in the store's directory, and LOG.old for what came before. Lines that the disk does not take
/// are lost: with RocksDB's own logger the next one fails an assertion, which Debian's build has.
std::shared_ptr<rocksdb::Logger> open_rocks_info_log(const std::string& directory);

}  // namespace aerolith
