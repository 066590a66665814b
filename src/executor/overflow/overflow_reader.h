#pragma once

#include <boost/container/small_vector.hpp>

#include "executor/overflow/value_window.h"
#include "executor/rows/table_format.h"

namespace aerolith {

/// Replaces references to out-of-line values with the values, in rows decoded by a TableFormat or from a segment. Every
/// reader of stored rows must use it, and must not pass it values from any other source.
class OverflowReader {
  public:
    /// `numbers` holds the attnum of each column (slot) of the chunks to read. The columns in `unread` keep their
    /// references. The table's descriptor must outlive the reader.
    OverflowReader(const TableFormat& format, std::span<const std::int16_t> numbers,
                   Transaction& transaction, std::span<const std::int16_t> unread = {});

    /// Stops loading the out-of-line values of the chunk column `slot`, which then keeps its references.
    void skip(std::size_t slot);
    /// The needed parts of the values of one column, for each form in which a value can be stored.
    struct Parts {
        Type type;
        DocumentParts of_documents = {};
        ValueWindow of_chunks = {};
    };
    /// The parts that differ from those of the previous rows, by the position of the row in the next chunk.
    using PartsByRow = std::map<std::size_t, Parts>;
    /// From now on, loads only these `parts` of the values in the chunk column `slot`.
    void want(std::size_t slot, PartsByRow parts) { parts_[slot] = std::move(parts); }

    /// Returns true if the chunk column `slot` has references to out-of-line values that read() would load.
    bool has_references(const Chunk& rows, std::size_t slot) const;
    bool has_references(const Chunk& rows) const;
    /// Returns the number of out-of-line values read so far.
    std::uint64_t values_read() const { return values_read_; }
    /// Returns the number of pieces of jsonb documents, and of chunks of partly read values, read so far.
    std::uint64_t pieces_read() const { return pieces_read_; }

    /// Receives a batch of the rows, starting at row `first`. Returns false to stop.
    using Taker = std::function<Result<bool>(Chunk& rows, std::size_t first)>;
    /// Loads the out-of-line values at `snapshot` and passes the rows to `take` in batches of about kVectorBytes.
    /// Returns false if `take` does. In a dry run of `batcher`, only requests the values, and returns false.
    Result<bool> read(const Chunk& rows, const Snapshot& snapshot, const Taker& take,
                      ReadBatcher* batcher = nullptr);
    /// Loads the out-of-line values of all rows at once. `versions` holds the result of Transaction::latest() for each
    /// row.
    Status read_latest(Chunk& rows, std::span<const LatestVersion> versions);
    /// Loads `parts` of one value, or all of it if `parts` is null.
    Status read_value(const ValueReference& reference, const Parts* parts, const Snapshot& snapshot,
                      std::string& out);

  private:
    using SnapshotOf = std::function<Result<Snapshot>(std::size_t row)>;
    /// Returns null if the whole value is needed.
    const Parts* parts_of(std::size_t slot, std::size_t row) const;
    /// Returns the keys of the values' chunks and of the documents' top pieces. Omits values that fill a request alone.
    std::vector<std::string> first_keys(const Chunk& rows, const Snapshot& snapshot) const;
    Result<Chunk> read_from(const Chunk& rows, std::size_t first, std::size_t max_bytes,
                            const SnapshotOf& snapshot_of);

    const RelationDescriptor& table_;
    Transaction& transaction_;
    boost::container::small_vector<std::uint32_t, 8> slots_;  // slots that can hold references
    std::map<std::size_t, PartsByRow> parts_;                 // by slot; absent: the whole value
    ExpectedPieces* expected_ = nullptr;                      // during read()
    std::uint64_t values_read_ = 0, pieces_read_ = 0;
};

}  // namespace aerolith
