#pragma once

#include <cstdlib>
#include <filesystem>

#include "common/assert.h"
#include "storage/memory_store.h"
#include "storage/rocksdb/rocks_store.h"

namespace aerolith {

/// A new, empty directory. The destructor removes it with its content.
struct ScratchDirectory {
    ScratchDirectory() { ASSERT(mkdtemp(path.data()) != nullptr); }
    ScratchDirectory(const ScratchDirectory&) = delete;
    ~ScratchDirectory() { std::filesystem::remove_all(path); }

    std::string path = std::filesystem::temp_directory_path() / "aerolith-storage-XXXXXX";
};

/// An empty RocksDB store in a ScratchDirectory.
struct ScratchStore {
    const ScratchDirectory directory;
    std::unique_ptr<OrderedStore> store = open_rocks_store(directory.path, {}).value();
};

inline std::unique_ptr<OrderedStore> new_memory_store() {
    return std::make_unique<MemoryStore>(std::make_shared<MemoryStoreImage>());
}

/// Writes one entry to the rows family.
inline void put_row(OrderedStore& store, std::string_view key, std::string_view value) {
    const auto batch = store.new_batch();
    batch->put(Family::kRows, key, value);
    store.write(*batch).value();
}

}  // namespace aerolith
