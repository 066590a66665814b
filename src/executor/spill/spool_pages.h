#pragma once

#include <list>
#include <unordered_map>

#include "executor/spill/row_spool.h"

namespace aerolith {

/// Random access to the rows of a finished RowSpool, with an LRU cache for the pages on disk.
class SpoolPages {
  public:
    /// `memory` limits the cache, in bytes.
    SpoolPages(const RowSpool& spool, std::size_t memory);

    /// Returns the page that contains `row`. REQUIRES: row < rows().
    Result<RowPagePtr> page_with(std::uint64_t row);
    std::uint64_t rows() const { return spool_.rows(); }

  private:
    struct Cached {
        std::size_t number;
        RowPagePtr page;
        std::size_t bytes;
    };
    const RowSpool& spool_;
    std::vector<RowPagePtr> in_memory_;
    MemoryBudget budget_;
    std::list<Cached> from_disk_;  // most recently used first
    std::unordered_map<std::size_t, std::list<Cached>::iterator> places_;
    std::size_t bytes_ = 0;
};

/// A cursor over a spool's rows. Fastest when successive rows are close together.
class SpoolCursor {
  public:
    explicit SpoolCursor(SpoolPages& pages) : pages_(pages) {}

    /// Loads the page that contains `row` and returns the row's position in rows(). REQUIRES: the row exists.
    Result<std::size_t> seek(std::uint64_t row) {
        if (!page_ || row < page_->begin || row >= page_->end) page_ = TRY(pages_.page_with(row));
        return static_cast<std::size_t>(row - page_->begin);
    }
    const RowPage& page() const { return *page_; }
    const Chunk& rows() const { return page_->rows; }

  private:
    SpoolPages& pages_;
    RowPagePtr page_;
};

}  // namespace aerolith
