#include "portal/cursor_rows.h"

namespace aerolith {

// Half of the memory holds the first rows, and the other half caches pages read back from disk.
Status CursorRows::add(const Chunk& rows) {
    if (!spool_) {
        std::vector<Type> types;
        types.reserve(rows.columns.size());
        for (const Vector& column : rows.columns) types.push_back(column.type());
        spool_.emplace(std::move(types), temp_, memory_ / 2);
    }
    return spool_->add(rows);
}

Status CursorRows::read_all(CursorRun& run) {
    for (;;) {
        Chunk rows = TRY(run.fetch(kVectorSize));
        if (rows.size == 0) return finish();
        TRY(add(rows));
    }
}

Status CursorRows::finish() {
    if (!spool_) return {};
    TRY(spool_->finish());
    pages_.emplace(*spool_, memory_ / 2);
    return {};
}

Status CursorRows::send(std::uint64_t first, int step, std::uint64_t count,
                        const std::function<Status(Chunk&)>& send) {
    if (count == 0) return {};
    SpoolCursor cursor(*pages_);
    std::uint64_t row = first - 1;
    while (count > 0) {
        TRY(cursor.seek(row));
        const RowPage& page = cursor.page();
        auto selection = std::make_shared<Selection>();
        while (count > 0 && row >= page.begin && row < page.end &&
               selection->size() < kVectorSize) {
            selection->push_back(static_cast<std::uint32_t>(row - page.begin));
            row += static_cast<std::uint64_t>(step);
            --count;
        }
        Chunk part = page.rows;
        part.select(selection);
        TRY(send(part));
    }
    return {};
}

Result<Chunk> CursorRows::next(std::uint64_t max_rows) {
    Chunk rows;
    if (position_ >= size()) {
        position_ = size() + 1;
        return rows;
    }
    const std::uint64_t in_page = TRY(pages_->page_with(position_))->end - position_;
    TRY(send(position_ + 1, 1, std::min<std::uint64_t>({max_rows, in_page, kVectorSize}),
             [&](Chunk& part) {
                 rows = std::move(part);
                 return Status();
             }));
    position_ += rows.size;
    return rows;
}

}  // namespace aerolith
