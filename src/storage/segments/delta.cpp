#include "storage/segments/delta.h"

namespace aerolith {

Delta::Size Delta::add(const RowChange& change) {
    std::lock_guard lock(mutex_);
    unplaced_.push_back(
        {arena_.copy(change.key), arena_.copy(change.row), change.commit, change.deleted});
    ++size_.changes;
    size_.bytes += sizeof(PlacedChange) + change.key.size() + change.row.size();
    return size_;
}

Delta::Size Delta::size() const {
    std::lock_guard lock(mutex_);
    return size_;
}

std::vector<RowChange> Delta::list() {
    const std::lock_guard placing(placing_);
    const std::lock_guard lock(mutex_);
    std::vector<RowChange> all(placed_->all.begin(), placed_->all.end());
    all.insert(all.end(), unplaced_.begin(), unplaced_.end());
    return all;
}

Delta::ChangesPtr Delta::changes(const Segment& segment) {
    std::lock_guard placing(placing_);
    std::vector<RowChange> news;
    {
        std::lock_guard lock(mutex_);
        news.swap(unplaced_);
    }
    if (news.empty()) return placed_;
    auto next = std::make_shared<Changes>(Changes{{}, placed_->differ, placed_->are_updates});
    std::vector<PlacedChange> fresh;
    for (const RowChange& change : news) {
        // The segment's end was not yet known when its build began, so the delta may cover more keys.
        if (!segment.span.contains(change.key)) continue;
        next->differ.add(fresh.emplace_back(segment.place(change)).differs);
        next->are_updates &= fresh.back().is_update();
    }
    auto before = [](const PlacedChange& left, const PlacedChange& right) {
        return std::tie(left.place.row, left.key, left.commit) <
               std::tie(right.place.row, right.key, right.commit);
    };
    std::ranges::stable_sort(fresh, before);
    next->all.reserve(placed_->all.size() + fresh.size());
    std::ranges::merge(placed_->all, fresh, std::back_inserter(next->all), before);
    return placed_ = std::move(next);
}

}  // namespace aerolith
