#include "storage/segments/delta.h"

namespace aerolith {

Delta::Size Delta::add(const RowChange& change) {
    std::lock_guard lock(mutex_);
    unplaced_.push_back(
        {arena_.copy(change.key), arena_.copy(change.row), change.commit, change.deleted});
    ++size_.changes;
    size_.bytes += sizeof(Change) + change.key.size() + change.row.size();
    return size_;
}

Delta::Size Delta::size() const {
    std::lock_guard lock(mutex_);
    return size_;
}

Delta::Changes Delta::changes(const Segment& segment) {
    std::lock_guard placing(placing_);
    std::vector<RowChange> news;
    {
        std::lock_guard lock(mutex_);
        news.swap(unplaced_);
    }
    if (news.empty()) return placed_;
    auto all = std::make_shared<std::vector<Change>>(*placed_);
    // Where the segment would end was not known when its build began.
    for (const RowChange& change : news)
        if (segment.span().contains(change.key)) all->push_back({change, segment.find(change.key)});
    auto before = [](const Change& left, const Change& right) {
        return std::tie(left.place.row, left.key, left.commit) <
               std::tie(right.place.row, right.key, right.commit);
    };
    const auto first_new = all->begin() + std::ssize(*placed_);
    std::stable_sort(first_new, all->end(), before);
    std::inplace_merge(all->begin(), first_new, all->end(), before);
    return placed_ = std::move(all);
}

}  // namespace aerolith
