#pragma once

#include <array>

#include "storage/encoding/key_value.h"
#include "storage/spill/spill_section.h"

namespace aerolith {

/// A sorted run of spilled entries of one index. It consists of file sections (SpillSection) with ascending, disjoint
/// key ranges.
struct SpillRun {
    struct Piece {
        SpillSectionPtr section;
        /// Entries with this sequence number or a higher one have been rolled back.
        std::uint64_t valid_below = UINT64_MAX;
    };

    /// Returns the number of `pieces` whose keys are all less than `key`.
    std::size_t pieces_before(std::string_view key) const {
        const auto is_before = [&](const Piece& piece) { return piece.section->last_key < key; };
        return static_cast<std::size_t>(std::ranges::partition_point(pieces, is_before) -
                                        pieces.begin());
    }

    std::vector<Piece> pieces;
};

/// Keeps recently read blocks of one SpillSet, so that lookups of neighbouring keys decompress a block
/// once. Direct-mapped and thread-safe.
class SpillBlockCache {
  public:
    Result<SpillBlockPtr> read(const SpillSection& section, std::size_t block);

  private:
    struct Slot {
        std::uint64_t section = 0;
        std::size_t number = 0;
        SpillBlockPtr block;
    };
    std::mutex mutex_;
    std::array<Slot, 61> slots_;
};

/// Iterates over the entries of one sorted run that are in a key span and have not been rolled back.
class SpillRunCursor {
  public:
    /// Skips entries whose sequence number is not below `below`. An empty `span.end` means no upper bound. `run`,
    /// `span` and `cache` must outlive the cursor.
    SpillRunCursor(const SpillRun& run, const KeySpan& span, Direction direction,
                   std::uint64_t below, SpillBlockCache& cache);

    /// Moves to the next entry; the first call moves to the first entry. Returns false at the end.
    Result<bool> next();
    /// Returns the current entry, which is valid until the next call of next().
    const SpillEntry& entry() const { return block_->entries[at_]; }

  private:
    Result<bool> load_next_block();

    const SpillRun* run_;
    const KeySpan* span_;
    SpillBlockCache* cache_;
    std::uint64_t below_, piece_below_ = 0;
    std::ptrdiff_t step_;
    std::ptrdiff_t piece_, block_number_ = 0;
    std::ptrdiff_t at_ = 0, end_ = 0;  // positions in block_; end_ is one step past the span
    SpillBlockPtr block_;
    bool ends_in_block_ = false;
};

}  // namespace aerolith
