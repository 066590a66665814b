#pragma once

#include "storage/spill/spill_section.h"

namespace aerolith {

/// Returns the part of a key by which a SpillSet is partitioned: its index id.
inline std::string_view spill_partition(std::string_view key) {
    return key.substr(0, sizeof(std::uint32_t));
}

/// Writes sorted entries to spill files, as SpillSection objects. A section has keys of one index only, and all entries
/// of a key. Consecutive sections share a file, so that a transaction keeps few files open. Not thread-safe.
class SpillWriter {
  public:
    explicit SpillWriter(SpillSpace& space) : space_(space) {}

    /// Starts a new sequence of entries, and discards an unfinished one. `pause` must live until finish().
    void begin(const Pause& pause);
    /// Appends an entry. REQUIRES: entries are added in SpillEntry order.
    Status add(const SpillEntry& entry);
    /// Completes the output and returns the file sections that were written since begin(), in key order.
    Result<std::vector<SpillSectionPtr>> finish();

  private:
    Status begin_section(std::string_view key);
    /// Returns the current block compressed, or unchanged if compression would save less than a third.
    std::string_view stored_block();
    Status end_block();
    Status end_section();

    SpillSpace& space_;
    const Pause* pause_ = nullptr;
    std::shared_ptr<TempFile> file_;
    std::uint64_t next_id_ = 0;
    std::vector<SpillSectionPtr> finished_;
    std::shared_ptr<SpillSection> section_;
    std::size_t section_bytes_ = 0;
    std::string block_, compressed_;
    int plain_blocks_left_ = 0;  // blocks to store before compression is tried again
    std::size_t last_key_at_ = 0, last_key_size_ = 0;  // in block_
};

}  // namespace aerolith
