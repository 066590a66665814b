#pragma once

#include <mutex>
#include <vector>

#include "storage/spill/spill_space.h"

namespace aerolith {

// Spill files do not outlive the process, so their format may change freely.
//   block = LZ4(entry*)
//   entry = key size(varint) key sequence(varint) value size(varint) value

/// One version of a key. Entries sort by ascending key and then by descending sequence number.
struct SpillEntry {
    std::string_view key, value;
    std::uint64_t sequence = 0;
};

/// A decompressed block. The entries point into `bytes`.
struct SpillBlock {
    std::string bytes;
    std::vector<SpillEntry> entries;
};
using SpillBlockPtr = std::shared_ptr<const SpillBlock>;

/// A section of a spill file: sorted entries in consecutive blocks, with a sparse index in memory. Immutable once
/// SpillWriter has finished it, and thread-safe.
class SpillSection {
  public:
    SpillSection(SpillSpace& space, std::shared_ptr<TempFile> file, std::uint64_t id)
        : id(id), space_(space), file_(std::move(file)) {}
    ~SpillSection() { space_.release_filter(filter_.size() * sizeof(std::uint64_t)); }

    std::size_t block_count() const { return blocks_.size(); }
    /// Returns the first block that may have an entry at or after `key`.
    std::size_t block_of(std::string_view key) const;
    /// Reads and decompresses a block. Fails with 58030 if it cannot be read or its checksum is wrong.
    Result<SpillBlockPtr> read(std::size_t block) const;

    /// Returns false only if the section has no entry for the key.
    bool may_contain(std::string_view key) const;
    /// Records that a lookup read a block without finding its key. Builds a Bloom filter once the misses have cost
    /// about a quarter of what building it does.
    Status note_miss() const;

    const std::uint64_t id;  ///< unique within its SpillSet
    std::string first_key, last_key;
    std::uint64_t entries = 0;
    std::uint64_t min_sequence = UINT64_MAX, max_sequence = 0;
    std::size_t max_block_bytes = 0;  ///< uncompressed size of the largest block

  private:
    friend class SpillWriter;

    struct BlockHandle {
        std::uint64_t offset;
        std::uint32_t stored_bytes, plain_bytes, checksum;
        std::uint32_t separator_end;
    };
    /// Returns a string that is at or after all keys of earlier blocks, and at or before this block's.
    std::string_view separator(std::size_t block) const;
    Status build_filter() const;

    SpillSpace& space_;
    const std::shared_ptr<TempFile> file_;
    std::vector<BlockHandle> blocks_;
    std::string separators_;
    mutable std::atomic<std::size_t> misses_{0};
    mutable std::atomic<bool> has_filter_{false};
    mutable std::vector<std::uint64_t> filter_;  // written once, before has_filter_ is set
};
using SpillSectionPtr = std::shared_ptr<const SpillSection>;

}  // namespace aerolith
