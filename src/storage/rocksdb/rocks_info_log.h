#pragma once

#include <rocksdb/env.h>

#include "runtime/disk.h"

namespace aerolith {

/// Returns a RocksDB logger that writes to LOG in `directory` and rotates it to LOG.old. It drops lines that cannot be
/// written. RocksDB's own logger instead fails an assertion on the next line, and Debian's build has assertions
/// enabled.
std::shared_ptr<rocksdb::Logger> open_rocks_info_log(Disk& disk, const std::string& directory);

}  // namespace aerolith
