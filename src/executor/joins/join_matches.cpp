#include "executor/joins/join_matches.h"

#include "executor/expression/slices.h"

namespace aerolith {

void JoinMatches::add(std::size_t left, std::span<const Vector> columns, std::size_t rows) {
    if (empty())
        for (const Vector& column : columns)
            right_.emplace_back(column.type(), column.physical(), capacity_);
    bytes_ = 0;
    for (std::size_t i = 0; i < right_.size(); ++i) {
        copy_rows(columns[i], 0, rows, right_[i], left_rows_.size());
        if (right_[i].physical() == Physical::kBytes) bytes_ += right_[i].bytes_reserved();
    }
    left_rows_.insert(left_rows_.end(), rows, static_cast<std::uint32_t>(left));
}

Chunk JoinMatches::take(const Chunk& left) {
    Chunk pairs = select_rows(left, std::exchange(left_rows_, {}));
    std::ranges::move(right_, std::back_inserter(pairs.columns));
    right_.clear();
    bytes_ = 0;
    return pairs;
}

}  // namespace aerolith
