#pragma once

#include <optional>

#include "executor/spill/spool_pages.h"
#include "portal/cursor_run.h"

namespace aerolith {

/// The materialized result of a cursor, and the cursor's position in it. Rows beyond `memory` bytes spill to disk.
/// Position 0 is before the first row, and size() + 1 is after the last.
class CursorRows {
  public:
    CursorRows(TempSpace& temp, std::size_t memory) : temp_(temp), memory_(memory) {}

    /// Runs the plan of `run` to completion, stores its remaining rows and calls finish().
    Status read_all(CursorRun& run);
    /// Appends rows. Call finish() after the last chunk and before send().
    Status add(const Chunk& rows);
    Status finish();
    std::uint64_t size() const { return spool_ ? spool_->rows() : 0; }
    std::uint64_t position() const { return position_; }
    void move_to(std::uint64_t position) { position_ = position; }
    /// Returns up to `max_rows` rows after position() and moves past them. Returns an empty chunk at the end.
    Result<Chunk> next(std::uint64_t max_rows);
    /// Passes `count` rows to `send` in chunks: rows `first`, `first + step`, and so on. Rows are numbered from 1. Does
    /// not change position().
    Status send(std::uint64_t first, int step, std::uint64_t count,
                const std::function<Status(Chunk&)>& send);

  private:
    TempSpace& temp_;
    std::size_t memory_;
    std::optional<RowSpool> spool_;
    std::optional<SpoolPages> pages_;
    std::uint64_t position_ = 0;
};

}  // namespace aerolith
