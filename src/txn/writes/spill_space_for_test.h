#pragma once

#include <unistd.h>

#include <filesystem>

#include "storage/spill/spill_space.h"

namespace aerolith {

/// A SpillSpace in a temporary directory.
struct TestSpillSpace {
    explicit TestSpillSpace(std::size_t transaction_bytes)
        : space(system_disk(), path, transaction_bytes) {
        space.prepare().value();
    }
    ~TestSpillSpace() { std::filesystem::remove_all(path); }

    const std::string path =
        std::filesystem::temp_directory_path() / fmt::format("spill_{}", getpid());
    SpillSpace space;
};

}  // namespace aerolith
