#pragma once

#include "executor/overflow/stored_pieces.h"
#include "types/vector.h"

namespace aerolith {

/// Puts large documents in the place of their roots, in rows that TableFormat or a segment gave.
/// Whoever decodes a column that may have some has to.
class OverflowReader {
  public:
    /// `numbers`: of the column in each slot.
    OverflowReader(const RelationDescriptor& table, std::span<const std::int16_t> numbers,
                   Transaction& transaction);

    bool has_documents(std::size_t slot) const { return parts_.contains(slot); }
    bool has_roots(const Chunk& rows, std::size_t slot) const;
    bool has_roots(const Chunk& rows) const;
    /// From now on only these.
    void want(std::size_t slot, DocumentParts parts) { parts_.at(slot) = std::move(parts); }
    std::uint64_t pieces_read() const { return pieces_read_; }

    /// Gets some of the rows, from the one numbered `first` on; false: it wants no more.
    using Taker = std::function<Result<bool>(Chunk& rows, std::size_t first)>;
    /// Passes the rows on, as many at a time as are about kVectorBytes.
    Result<bool> read(const Chunk& rows, const Snapshot& snapshot, const Taker& take);
    /// Of rows that Transaction::latest() has found, all at once.
    Status read_latest(Chunk& rows, std::span<const LatestVersion> versions);

  private:
    using SnapshotOf = std::function<Result<Snapshot>(std::size_t row)>;
    Result<Chunk> read_from(const Chunk& rows, std::size_t first, std::size_t most_bytes,
                            const SnapshotOf& snapshot_of);

    const RelationDescriptor& table_;
    Transaction& transaction_;
    std::map<std::size_t, DocumentParts> parts_;  // by slot, of all that may have roots
    std::uint64_t pieces_read_ = 0;
};

}  // namespace aerolith
