#pragma once

#include <memory>
#include <string>

#include "storage/ordered_store.h"

namespace aerolith {

class EncryptedDisk;

struct RocksStoreOptions {
    std::size_t memtable_bytes = 32u << 20;
    /// Total memtable budget of all families. It bounds memory usage and the length of log replay.
    std::size_t write_buffer_bytes = 128u << 20;
    /// The size of the block cache; 0 selects a quarter of the machine's memory. The cache allocates memory only as it
    /// fills.
    std::size_t block_cache_bytes = 0;
    /// Stores the files, and must outlive the store. If nullptr, the files are plaintext.
    EncryptedDisk* disk = nullptr;
};

/// Returns the effective cache size when RocksStoreOptions::block_cache_bytes is `asked`.
std::size_t block_cache_bytes(std::size_t asked);

/// Opens the RocksDB database in `directory`, creating it if necessary.
Result<std::unique_ptr<OrderedStore>> open_rocks_store(const std::string& directory,
                                                       RocksStoreOptions options);

}  // namespace aerolith
