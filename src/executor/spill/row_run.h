#pragma once

#include <memory>
#include <vector>

#include "executor/operator.h"
#include "runtime/temp_space.h"

namespace aerolith {

/// Rows in a temporary file, in the order they were written. Several runs may share a file.
struct RowRun {
    struct Block {
        std::uint64_t offset;
        std::uint64_t bytes;
        std::uint64_t rows;  ///< at most kVectorSize, read as one chunk
    };
    std::shared_ptr<TempFile> file;
    std::vector<Block> blocks;
    std::uint64_t rows = 0;
};

/// Writes a run through a buffer of about `block_bytes`.
class RowWriter {
  public:
    RowWriter(std::shared_ptr<TempFile> file, std::size_t block_bytes) : block_bytes_(block_bytes) {
        run_.file = std::move(file);
    }

    Status add(const Chunk& rows);
    Result<RowRun> finish();
    std::uint64_t rows() const { return run_.rows; }

  private:
    Status flush();
    std::size_t block_bytes_;
    std::string buffer_;
    std::uint64_t buffered_rows_ = 0;
    RowRun run_;
};

/// Reads a run back, a block at a time, in chunks of flat vectors.
class RowReader {
  public:
    RowReader(RowRun run, std::vector<Type> types)
        : run_(std::move(run)), types_(std::move(types)) {}

    /// Reads the next block, at most kVectorSize rows. An empty chunk marks the end.
    Status next(Chunk& out);
    /// Pushes all remaining rows. Returns false if `target` stopped early.
    Result<bool> push_all(PushTarget& target, EvalContext& eval);

  private:
    RowRun run_;
    std::vector<Type> types_;
    std::size_t block_ = 0;
};

/// Reads one block of a run as flat vectors.
Result<Chunk> read_block(const RowRun& run, std::size_t block, const std::vector<Type>& types);

/// Returns the size of each of `parts` buffers that share `memory`, clamped to between 4 and 64 KiB.
inline std::size_t spill_block_bytes(std::size_t memory, std::size_t parts) {
    return std::clamp<std::size_t>(memory / parts, 4096, 64 * 1024);
}

}  // namespace aerolith
